package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// planPolicyChange lists the settings that change, and their consequences.
func planPolicyChange(
	server backups.Server,
	policy *v1alpha1.BackupSpec,
	warnings []string,
	restart string,
) *change.Plan {
	was := server.Spec.Backup.Effective()
	next := policy.Effective()
	p := &change.Plan{
		Title: fmt.Sprintf("Configure the backups of %s/%s", server.GetNamespace(), server.GetName()),
		Level: change.Reversible,
	}

	before := describeSettings(was)
	defaults := describeSettings((&v1alpha1.BackupSpec{
		Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{}},
	}).Effective())
	for _, l := range describeSettings(next) {
		switch i := slices.IndexFunc(before, func(b change.Line) bool { return b.Label == l.Label }); {
		case i < 0 && l.Text != none:
			p.DetailIf(slices.Contains(defaults, l) && slices.Contains([]string{"TLS", "full", "diff", "key"}, l.Label),
				l.Label, "%s", l.Text)
		case i >= 0 && before[i].Text != l.Text:
			p.Add(l.Label, "%s -> %s", before[i].Text, l.Text)
		}
	}

	if next.Store != nil && backups.Describe(was.Store) != backups.Describe(next.Store) {
		when := "at once"
		if restart != "" {
			when = "after the restart at the latest"
		}

		p.Add("effect", "every database gets a full backup %s, which needs its compressed size free on the volume",
			when)
	}

	for _, risk := range listRisks(was, next) {
		p.Add("risk", "%s", risk)
		p.Raise(change.Outage)
	}

	for _, w := range warnings {
		p.Add("note", "%s", w)
	}

	p.DetailIf(restart == "" && was.Store == nil, "pods", "%s", cmp.Or(restart, "none restarts"))

	return p
}

// planEncryption adds the changes of the encryption to a plan, and what waits for the recovery key.
func (o *configureOptions) planEncryption(
	ctx context.Context,
	p *change.Plan,
	was, next *v1alpha1.ServerSpec,
	newStore bool,
) {
	risk := func(text string) {
		p.Add("risk", "%s", text)
		p.Raise(change.Outage)
	}
	if !was.Backup.Encrypts() && next.Backup.Encrypts() {
		p.Add("encrypt",
			"all new backups, beginning with a full backup of each database; existing backups stay as they are")
	} else if was.Backup.Encrypts() && !next.Backup.Encrypts() {
		risk("new backups are not encrypted, except by TDE; keep the recovery key, because the existing ones need it")
	}

	if before, after := was.EncryptedDatabases(), next.EncryptedDatabases(); !slices.Equal(before, after) {
		p.Add("TDE", "%s -> %s", cmp.Or(strings.Join(before, ", "), none), cmp.Or(strings.Join(after, ", "), none))
		risk("removing a name decrypts nothing; TDE rewrites every page of a database once, and also encrypts tempdb")
	}

	if was.EncryptionSecret() != next.EncryptionSecret() {
		p.Add("note", "spec.encryption.certificateSecretRef is removed; keep Secret %s for the existing backups",
			was.EncryptionSecret())
	}

	text, known := backups.KeyWait(ctx, o.Client, client.ObjectKeyFromObject(o.Object()), next, newStore)
	if known {
		o.keyWait = text
	}

	if text != "" && newStore && next.Backup.Encrypts() {
		risk(text)
	} else if text != "" {
		p.Add("note", "%s", text)
	}
}

// describeNeededRestart names the pods that are known to be too old for the policy, or returns "".
func (o *configureOptions) describeNeededRestart(
	ctx context.Context,
	server backups.Server,
	policy *v1alpha1.BackupSpec,
) string {
	managers, err := backups.Managers(&o.Call)
	if err != nil || policy.Effective().Mode == v1alpha1.BackupExternal {
		return ""
	}

	answers := cluster.AskManagers(ctx, managers, o.Namespace, server.Pods)

	older := slices.DeleteFunc(slices.Clone(server.Pods), func(pod string) bool {
		return !takesNoBackups(answers[pod])
	})
	if len(older) == 0 {
		return ""
	}

	return "none restarts by itself, but the older instance manager of " + humanize.Names(older) +
		" takes no backups until you run: " + o.Command("restart", o.Name)
}

const none = "none"

func describeTLS(endpoint string) string {
	if strings.HasPrefix(endpoint, "http://") {
		return "off"
	}

	return "on"
}

// describeSettings returns a line for each setting of an effective policy.
func describeSettings(b v1alpha1.BackupSpec) []change.Line {
	p := &change.Plan{}
	p.Add("mode", "%s", b.Mode)

	if b.Store != nil {
		secret, ca := b.Store.References()
		keys := "the pods' cloud identity"
		authority := none

		if secret != nil {
			keys = "Secret " + secret.Name
		}

		if ca != nil {
			authority = fmt.Sprintf("key %s of ConfigMap %s", ca.Key, ca.Name)
		}

		p.Add("store", "%s", backups.Describe(b.Store))

		if s := b.Store.S3; s != nil {
			p.Add("TLS", "%s", describeTLS(s.Endpoint))
			p.Add("region", "%s", cmp.Or(s.Region, none))
			p.Add("style", "%s", cmp.Or(s.AddressingStyle, none))
		}

		p.Add("keys", "%s", keys)
		p.Add("CA", "%s", authority)
		p.Add("full", "%s", b.FullSchedule)
		p.Add("diff", "%s", b.DifferentialSchedule)
		p.Add("log", "every %s", humanize.Seconds(int64(b.LogIntervalSeconds)))
		p.Add("keep", "%s", humanize.Count(int(b.RetentionDays), "day"))
		p.Add("key", "%s", cmp.Or(b.RecoveryPublicKey, "a recovery key that the operator creates"))
	}

	p.Add("exclude", "%s", cmp.Or(strings.Join(b.ExcludedDatabases, ", "), none))

	return p.Lines
}

// listRisks lists what is lost by a change from one effective policy to another.
func listRisks(was, next v1alpha1.BackupSpec) []string {
	var out []string

	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	switch {
	case was.Mode == next.Mode:
	case next.Mode == v1alpha1.BackupDiscardLog:
		add("the transaction log is discarded: no later time can be restored, also not with the backups of " +
			"other software")
	case next.Mode == v1alpha1.BackupExternal:
		add("other software must back up the transaction logs from now on, or they grow until the volume is full")
	}

	if was.Store == nil {
		return out
	}

	if old := backups.Describe(was.Store); old != backups.Describe(next.Store) {
		add("the existing backups stay in %s, and are no longer deleted; "+
			"times until now can be restored only from there", old)
	} else if next.RetentionDays < was.RetentionDays {
		add("backups that only a restore to more than %s ago needs are deleted permanently",
			humanize.Count(int(next.RetentionDays), "day"))
	}

	added := slices.DeleteFunc(slices.Clone(next.ExcludedDatabases), func(name string) bool {
		return slices.Contains(was.ExcludedDatabases, name)
	})
	if next.Store != nil && len(added) > 0 {
		add("no more backups of %s; in the FULL recovery model, the transaction log then grows until the "+
			"volume is full", strings.Join(added, ", "))
	}

	if next.Store != nil && was.RecoveryPublicKey != next.RecoveryPublicKey {
		add("keep the present recovery key: the existing backups need it")
	}

	return out
}
