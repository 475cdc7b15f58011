package backups

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
)

// policyPrefix begins the name of every flag of a policy.
const policyPrefix = "backup-"

var publicKeyForm = regexp.MustCompile(`^age1[02-9ac-hj-np-z]{58}$`)

// PolicyFlags are the flags --backup-… and --encrypt-…, which set or change spec.backup and spec.encryption.
type PolicyFlags struct {
	store                              StoreFlags
	mode, secret, ca                   string
	fullSchedule, differentialSchedule string
	logInterval                        time.Duration
	retentionDays                      int32
	excluded                           []string
	publicKey                          string
	encryptBackups                     bool
	encryptedDatabases                 []string
}

// AddTo registers the flags.
func (f *PolicyFlags) AddTo(cmd *cobra.Command) {
	f.store.AddTo(cmd, policyPrefix)
	fl := cmd.Flags()
	fl.StringVar(&f.mode, "backup-mode", "",
		"Who takes backups. Managed: the operator, as with a store; External: other software; DiscardLog: "+
			"none are taken")
	fl.StringVar(&f.secret, "backup-secret", "",
		"Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or with AZURE_STORAGE_SAS_TOKEN; without one, "+
			"the pods' cloud identity is used")
	fl.StringVar(&f.ca, "backup-ca-configmap", "",
		"ConfigMap with the CA certificate of the store, as NAME or NAME/KEY; the default key is "+
			v1alpha1.DefaultCAKey)
	fl.StringVar(&f.fullSchedule, "backup-full-schedule", v1alpha1.DefaultFullSchedule,
		"When to take full backups: five cron fields in the servers' time zone, or Never")
	fl.StringVar(&f.differentialSchedule, "backup-differential-schedule", v1alpha1.DefaultDifferentialSchedule,
		"When to take differential backups: five cron fields, or Never")
	fl.DurationVar(&f.logInterval, "backup-log-interval", v1alpha1.DefaultLogIntervalSeconds*time.Second,
		"Time between two log backups, 30s to 1h; about this much can be lost with the whole cluster")
	fl.Int32Var(&f.retentionDays, "backup-retention-days", v1alpha1.DefaultRetentionDays,
		"Days back to which every moment can be restored; older backups are deleted")
	fl.StringArrayVar(&f.excluded, "backup-exclude", nil,
		"Database that is not backed up; can be repeated, and replaces the whole list")
	fl.StringVar(&f.publicKey, "backup-recovery-public-key", "",
		"Public half of your own recovery key (age1…); by default the operator creates a key")
	fl.BoolVar(&f.encryptBackups, "encrypt-backups", false,
		"Have SQL Server encrypt each backup, once the recovery key is saved; =false turns that off")
	fl.StringSliceVar(&f.encryptedDatabases, "encrypt-databases", nil,
		"Databases that get TDE once the recovery key is saved, as NAME,… or '*'; replaces the whole list")
	offerCompletions(
		cmd,
		"backup-mode",
		string(v1alpha1.BackupManaged),
		string(v1alpha1.BackupExternal),
		string(v1alpha1.BackupDiscardLog),
	)
}

// givenNames lists the flags of the policy that are on the command line.
func (f *PolicyFlags) givenNames() []string {
	var names []string
	f.store.cmd.Flags().Visit(func(x *pflag.Flag) {
		// create also has --backup-storage and --backup-storage-class, which describe a volume, and a
		// flag that only sets others.
		if strings.HasPrefix(x.Name, policyPrefix) &&
			!strings.HasPrefix(x.Name, v1alpha1.VolumeBackup.SizeFlag()) &&
			x.Name != SameStoreFlag {
			names = append(names, x.Name)
		}
	})

	return names
}

// Given reports whether any of the flags is on the command line.
func (f *PolicyFlags) Given() bool {
	return len(f.givenNames()) > 0 ||
		slices.ContainsFunc([]string{"encrypt-backups", "encrypt-databases"}, f.store.cmd.Flags().Changed)
}

// Apply returns a copy of the policy of the named server with the changes that the flags name. The policy can be nil.
func (f *PolicyFlags) Apply(server string, to *v1alpha1.BackupSpec) (*v1alpha1.BackupSpec, error) {
	if len(f.givenNames()) == 0 {
		return to.DeepCopy(), nil
	}

	p := cmp.Or(to.DeepCopy(), &v1alpha1.BackupSpec{})
	if f.store.isGiven("exclude") {
		p.ExcludedDatabases = slices.Compact(slices.Sorted(slices.Values(f.excluded)))
		p.ExcludedDatabases = slices.DeleteFunc(p.ExcludedDatabases, func(name string) bool { return name == "" })
	}

	switch {
	case f.store.isGiven("mode"):
		p.Mode = v1alpha1.BackupMode(f.mode)
	case f.store.isGiven("store") && p.Mode != v1alpha1.BackupManaged:
		p.Mode = ""
	}

	switch p.Mode {
	case "", v1alpha1.BackupManaged:
	case v1alpha1.BackupExternal, v1alpha1.BackupDiscardLog:
		return f.withoutStore(p)
	default:
		return nil, usageError("use Managed, External or DiscardLog", "unknown backup mode %q", f.mode)
	}

	var err error
	if p.Store, err = f.applyStore(server, p.Store); err != nil {
		return nil, err
	}

	if err := f.applySchedules(p); err != nil {
		return nil, err
	}

	return p, f.applyLimits(p)
}

// withoutStore keeps the other settings, so that they apply again when the mode is Managed again.
func (f *PolicyFlags) withoutStore(p *v1alpha1.BackupSpec) (*v1alpha1.BackupSpec, error) {
	for _, name := range f.givenNames() {
		if name != "backup-mode" && name != "backup-exclude" {
			return nil, usageError("leave it out, or name a store and no other mode",
				"--%s has no effect with the backup mode %s", name, p.Mode)
		}
	}

	// The operator reports every other setting as being without effect.
	return &v1alpha1.BackupSpec{Mode: p.Mode, ExcludedDatabases: p.ExcludedDatabases}, nil
}

func (f *PolicyFlags) applyStore(server string, was *v1alpha1.StoreSpec) (*v1alpha1.StoreSpec, error) {
	s, err := f.store.Apply(was)
	if err != nil {
		return nil, err
	}

	secret, ca := referencesWithoutDefaults(was)
	moved := was != nil && was.Location().Host() != s.Location().Host()
	switch {
	case f.store.isGiven("secret") && f.secret == "":
		secret = nil
	case f.store.isGiven("secret") &&
		(f.secret == v1alpha1.BackupSecretName(server) || f.secret == v1alpha1.RecoverySecretName(server)):
		return nil, usageError("give your Secret another name, such as "+server+"-store",
			"the operator writes Secret %s itself", f.secret)
	case f.store.isGiven("secret"):
		secret = &v1alpha1.SecretReference{Name: f.secret}
	case moved && secret != nil:
		return nil, usageError("add --backup-secret with the keys of the new store",
			"the keys in Secret %s are for %s, not for %s", secret.Name, was.Location().Host(), s.Location().Host())
	}

	if f.store.isGiven("ca-configmap") {
		ca = nil
		if name, key, _ := strings.Cut(f.ca, "/"); name != "" {
			ca = &v1alpha1.ConfigMapKeyReference{Name: name, Key: key}
		}
	}

	setReferences(s, secret, ca)

	return s, nil
}

// referencesWithoutDefaults returns the references of a store without the default key, which a manifest leaves out.
func referencesWithoutDefaults(s *v1alpha1.StoreSpec) (*v1alpha1.SecretReference, *v1alpha1.ConfigMapKeyReference) {
	secret, ca := s.References()
	if ca != nil && ca.Key == v1alpha1.DefaultCAKey {
		ca.Key = ""
	}

	return secret, ca
}

func (f *PolicyFlags) applySchedules(p *v1alpha1.BackupSpec) error {
	for _, x := range []struct {
		flag, text string
		field      *string
	}{
		{flag: "full-schedule", text: f.fullSchedule, field: &p.FullSchedule},
		{flag: "differential-schedule", text: f.differentialSchedule, field: &p.DifferentialSchedule},
	} {
		if !f.store.isGiven(x.flag) {
			continue
		}

		if _, err := cron.Parse(x.text); err != nil {
			return usageError("write minute, hour, day, month and weekday in quotes, such as '0 1 * * 0', or Never",
				"invalid --%s%s: %w", policyPrefix, x.flag, err)
		}

		*x.field = x.text
	}

	return nil
}

func (f *PolicyFlags) applyLimits(p *v1alpha1.BackupSpec) error {
	switch {
	case f.logInterval < 30*time.Second || f.logInterval > time.Hour || f.logInterval%time.Second != 0:
		return usageError("write it as 30s or 5m", "--backup-log-interval must be whole seconds from 30s to 1h, got %s",
			f.logInterval)
	case f.retentionDays < 1 || f.retentionDays > 3650:
		return usageError("choose 1 to 3650", "--backup-retention-days must be from 1 to 3650, got %d", f.retentionDays)
	case f.publicKey != "" && !publicKeyForm.MatchString(f.publicKey): // not quoted: it may be the private half
		return usageError("age-keygen -y FILE prints it",
			"--backup-recovery-public-key must be a public key of age, which begins with age1")
	}

	if f.store.isGiven("log-interval") {
		p.LogIntervalSeconds = int32(f.logInterval / time.Second)
	}

	if f.store.isGiven("retention-days") {
		p.RetentionDays = f.retentionDays
	}

	if f.store.isGiven("recovery-public-key") {
		p.RecoveryPublicKey = f.publicKey
	}

	return nil
}
