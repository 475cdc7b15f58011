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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
)

// policyPrefix begins the name of every flag of a policy.
const policyPrefix = "backup-"

var publicKeyForm = regexp.MustCompile(`^age1[02-9ac-hj-np-z]{58}$`)

var ifArchiveExistsValues = []string{
	string(v1alpha1.IfArchiveExistsRestore),
	string(v1alpha1.IfArchiveExistsWait),
	string(v1alpha1.IfArchiveExistsStartEmpty),
}

// PolicyFlags are the flags --backup-…, --keep-… and --encrypt-…, which set or change spec.backup and spec.encryption.
type PolicyFlags struct {
	store                              StoreFlags
	mode, secret, ca                   string
	fullSchedule, differentialSchedule string
	logInterval                        time.Duration
	retentionDays                      int32
	keep                               backup.Keep
	excluded                           []string
	publicKey, keySecret               string
	ifArchiveExists                    string
	encryptBackups                     bool
	encryptedDatabases                 []string
}

// AddTo registers the flags.
func (f *PolicyFlags) AddTo(cmd *cobra.Command) {
	f.store.AddTo(cmd, policyPrefix)
	flags := cmd.Flags()
	flags.StringVar(&f.mode, "backup-mode", "",
		"Who takes backups. Managed: the operator, as with a store; External: other software; DiscardLog: "+
			"none are taken")
	flags.StringVar(&f.secret, "backup-secret", "",
		"Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or with AZURE_STORAGE_SAS_TOKEN; without one, "+
			"the pods' cloud identity is used")
	flags.StringVar(&f.ca, "backup-ca-configmap", "",
		"ConfigMap with the CA certificate of the store, as NAME or NAME/KEY; the default key is "+
			v1alpha1.DefaultCAKey)
	flags.StringVar(&f.fullSchedule, "backup-full-schedule", v1alpha1.DefaultFullSchedule,
		"When to take full backups: five cron fields in the servers' time zone, or Never")
	flags.StringVar(&f.differentialSchedule, "backup-differential-schedule", v1alpha1.DefaultDifferentialSchedule,
		"When to take differential backups: five cron fields, or Never")
	flags.DurationVar(&f.logInterval, "backup-log-interval", v1alpha1.DefaultLogIntervalSeconds*time.Second,
		"Time between two log backups, 30s to 1h; about this much can be lost with the whole cluster")
	flags.Int32Var(&f.retentionDays, "backup-retention-days", v1alpha1.DefaultRetentionDays,
		"Days back to which every moment can be restored; older backups are deleted")
	f.addKeepFlags(flags)
	flags.StringArrayVar(&f.excluded, "backup-exclude", nil,
		"Database that is not backed up; can be repeated, and replaces the whole list")
	flags.StringVar(&f.publicKey, "backup-recovery-public-key", "",
		"Public half of your own recovery key (age1…); by default the operator creates a key")
	flags.StringVar(&f.keySecret, "backup-recovery-key-secret", "",
		"Secret of your own with the recovery key in its entry \"key\"; by default the operator creates a key")
	flags.StringVar(&f.ifArchiveExists, "backup-if-archive-exists", "",
		"What a new server does if the store has backups of its namespace and name: "+
			"Restore, StartEmpty or, by default, Wait")
	flags.BoolVar(&f.encryptBackups, "encrypt-backups", false,
		"Have SQL Server encrypt each backup, once the recovery key is saved; =false turns that off")
	flags.StringSliceVar(&f.encryptedDatabases, "encrypt-databases", nil,
		"Databases that get TDE once the recovery key is saved, as NAME,… or '*'; replaces the whole list")
	offerCompletions(
		cmd,
		"backup-mode",
		string(v1alpha1.BackupManaged),
		string(v1alpha1.BackupExternal),
		string(v1alpha1.BackupDiscardLog),
	)
	offerCompletions(cmd, "backup-if-archive-exists", ifArchiveExistsValues...)
}

// givenNames returns the names of the flags on the command line that set a part of the backup policy.
func (f *PolicyFlags) givenNames() []string {
	var names []string
	f.store.cmd.Flags().Visit(func(flag *pflag.Flag) {
		// These have the same prefix, but are not part of the policy: --backup-storage and --backup-storage-class
		// describe a volume, and --backup-same-store only sets other flags.
		if strings.HasPrefix(flag.Name, policyPrefix) &&
			!strings.HasPrefix(flag.Name, v1alpha1.VolumeBackup.SizeFlag()) &&
			flag.Name != SameStoreFlag {
			names = append(names, flag.Name)
		}

		if strings.HasPrefix(flag.Name, keepPrefix) {
			names = append(names, flag.Name)
		}
	})

	return names
}

// Given reports whether any of the flags is on the command line.
func (f *PolicyFlags) Given() bool {
	return len(f.givenNames()) > 0 ||
		slices.ContainsFunc([]string{"encrypt-backups", "encrypt-databases"}, f.store.cmd.Flags().Changed)
}

// Apply returns a copy of a server's backup policy with the changes that the flags ask for. current is nil
// if the server has no policy yet.
func (f *PolicyFlags) Apply(serverName string, current *v1alpha1.BackupSpec) (*v1alpha1.BackupSpec, error) {
	if len(f.givenNames()) == 0 {
		return current.DeepCopy(), nil
	}

	policy := cmp.Or(current.DeepCopy(), &v1alpha1.BackupSpec{})
	if f.store.isGiven("exclude") {
		policy.ExcludedDatabases = slices.Compact(slices.Sorted(slices.Values(f.excluded)))
		policy.ExcludedDatabases = slices.DeleteFunc(policy.ExcludedDatabases, func(name string) bool {
			return name == ""
		})
	}

	switch {
	case f.store.isGiven("mode"):
		policy.Mode = v1alpha1.BackupMode(f.mode)
	case f.store.isGiven("store") && policy.Mode != v1alpha1.BackupManaged:
		// Naming a store turns the backups on: with a store, the default mode is Managed.
		policy.Mode = ""
	}

	switch policy.Mode {
	case "", v1alpha1.BackupManaged:
		// The operator takes the backups, so the settings below apply.
	case v1alpha1.BackupExternal, v1alpha1.BackupDiscardLog:
		return f.policyWithoutStore(policy)
	default:
		return nil, usageError("use Managed, External or DiscardLog", "unknown backup mode %q", f.mode)
	}

	var err error
	if policy.Store, err = f.applyStore(serverName, policy.Store); err != nil {
		return nil, err
	}

	if err := f.applySchedules(policy); err != nil {
		return nil, err
	}

	if err := f.applyKeep(policy); err != nil {
		return nil, err
	}

	if err := f.applyIfArchiveExists(policy); err != nil {
		return nil, err
	}

	return policy, f.applyLimits(policy)
}

// applyIfArchiveExists sets that field if its flag is on the command line. An empty value removes it.
func (f *PolicyFlags) applyIfArchiveExists(policy *v1alpha1.BackupSpec) error {
	if f.ifArchiveExists != "" && !slices.Contains(ifArchiveExistsValues, f.ifArchiveExists) {
		return usageError("use Restore, Wait or StartEmpty", "unknown value %q of --backup-if-archive-exists",
			f.ifArchiveExists)
	}

	if f.store.isGiven("if-archive-exists") {
		policy.IfArchiveExists = v1alpha1.IfArchiveExists(f.ifArchiveExists)
	}

	return nil
}

// policyWithoutStore returns the policy for a mode in which the operator takes no backups. It keeps only the mode and
// the excluded databases, and refuses the flags of all other settings.
func (f *PolicyFlags) policyWithoutStore(policy *v1alpha1.BackupSpec) (*v1alpha1.BackupSpec, error) {
	for _, name := range f.givenNames() {
		if name != "backup-mode" && name != "backup-exclude" {
			return nil, usageError("leave it out, or name a store and no other mode",
				"--%s has no effect with the backup mode %s", name, policy.Mode)
		}
	}

	// The operator reports every other setting as being without effect.
	return &v1alpha1.BackupSpec{Mode: policy.Mode, ExcludedDatabases: policy.ExcludedDatabases}, nil
}

// applyStore returns a copy of the backup store with the changes that the flags ask for, including its Secret and its
// CA. current is nil if the server has no store yet.
func (f *PolicyFlags) applyStore(serverName string, current *v1alpha1.StoreSpec) (*v1alpha1.StoreSpec, error) {
	updated, err := f.store.Apply(current)
	if err != nil {
		return nil, err
	}

	secret, ca := referencesWithoutDefaults(current)
	hostChanged := current != nil && current.Location().Host() != updated.Location().Host()
	switch {
	case f.store.isGiven("secret"):
		if secret, err = f.parseSecretFlag(serverName); err != nil {
			return nil, err
		}
	case hostChanged && secret != nil:
		// The keys of one host must not be sent to another.
		return nil, usageError("add --backup-secret with the keys of the new store",
			"the keys in Secret %s are for %s, not for %s",
			secret.Name, current.Location().Host(), updated.Location().Host())
	}

	if f.store.isGiven("ca-configmap") {
		ca = nil
		if name, key, _ := strings.Cut(f.ca, "/"); name != "" {
			ca = &v1alpha1.ConfigMapKeyReference{Name: name, Key: key}
		}
	}

	setReferences(updated, secret, ca)

	return updated, nil
}

// parseSecretFlag returns the Secret that --backup-secret names, or nil if the flag is empty. It refuses the names of
// the Secrets that the operator writes for this server.
func (f *PolicyFlags) parseSecretFlag(serverName string) (*v1alpha1.SecretReference, error) {
	switch f.secret {
	case "":
		return nil, nil
	case v1alpha1.BackupSecretName(serverName), v1alpha1.RecoverySecretName(serverName):
		return nil, usageError("give your Secret another name, such as "+serverName+"-store",
			"the operator writes Secret %s itself", f.secret)
	}

	return &v1alpha1.SecretReference{Name: f.secret}, nil
}

// referencesWithoutDefaults returns a store's references to its Secret and its CA ConfigMap. It clears the ConfigMap's
// key if that is the default, because a manifest leaves the default out.
func referencesWithoutDefaults(spec *v1alpha1.StoreSpec) (*v1alpha1.SecretReference, *v1alpha1.ConfigMapKeyReference) {
	secret, ca := spec.References()
	if ca != nil && ca.Key == v1alpha1.DefaultCAKey {
		ca.Key = ""
	}

	return secret, ca
}

// applySchedules validates the cron schedules of full and differential backups, and writes those that are on the
// command line into the policy.
func (f *PolicyFlags) applySchedules(policy *v1alpha1.BackupSpec) error {
	schedules := []struct {
		flag, text string
		field      *string
	}{
		{flag: "full-schedule", text: f.fullSchedule, field: &policy.FullSchedule},
		{flag: "differential-schedule", text: f.differentialSchedule, field: &policy.DifferentialSchedule},
	}

	for _, schedule := range schedules {
		if !f.store.isGiven(schedule.flag) {
			continue
		}

		if _, err := cron.Parse(schedule.text); err != nil {
			return usageError("write minute, hour, day, month and weekday in quotes, such as '0 1 * * 0', or Never",
				"invalid --%s%s: %w", policyPrefix, schedule.flag, err)
		}

		*schedule.field = schedule.text
	}

	return nil
}

// applyLimits validates and sets the log interval, the retention and the recovery key.
func (f *PolicyFlags) applyLimits(policy *v1alpha1.BackupSpec) error {
	switch {
	case f.logInterval < 30*time.Second || f.logInterval > time.Hour || f.logInterval%time.Second != 0:
		return usageError("write it as 30s or 5m", "--backup-log-interval must be whole seconds from 30s to 1h, got %s",
			f.logInterval)
	case f.retentionDays < 1 || f.retentionDays > 3650:
		return usageError("choose 1 to 3650", "--backup-retention-days must be from 1 to 3650, got %d", f.retentionDays)
	case f.publicKey != "" && !publicKeyForm.MatchString(f.publicKey):
		// The error does not quote the value, which may be the private key.
		return usageError("age-keygen -y FILE prints it",
			"--backup-recovery-public-key must be a public key of age, which begins with age1")
	}

	if f.store.isGiven("log-interval") {
		policy.LogIntervalSeconds = int32(f.logInterval / time.Second)
	}

	if f.store.isGiven("retention-days") {
		policy.RetentionDays = f.retentionDays
	}

	if f.store.isGiven("recovery-public-key") {
		policy.RecoveryPublicKey = f.publicKey
	}

	if f.store.isGiven("recovery-key-secret") {
		policy.RecoveryKeySecretRef = nil
		if f.keySecret != "" {
			policy.RecoveryKeySecretRef = &v1alpha1.SecretReference{Name: f.keySecret}
		}
	}

	return nil
}
