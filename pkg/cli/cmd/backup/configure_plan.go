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

// planPolicyChange returns a plan with the settings that change, and their consequences. neededRestart is the result of
// describeNeededRestart.
func planPolicyChange(
	server backups.Server,
	policy *v1alpha1.BackupSpec,
	warnings []string,
	neededRestart string,
) *change.Plan {
	was := server.Spec.Backup.Effective()
	next := policy.Effective()
	plan := &change.Plan{
		Title: fmt.Sprintf("Configure the backups of %s/%s", server.GetNamespace(), server.GetName()),
		Level: change.Reversible,
	}

	before := describeSettings(was)
	defaults := describeSettings((&v1alpha1.BackupSpec{
		Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{}},
	}).Effective())
	for _, line := range describeSettings(next) {
		i := slices.IndexFunc(before, func(old change.Line) bool { return old.Label == line.Label })

		switch {
		case i < 0 && line.Text != none:
			// A minor setting that is new and has its default is shown only with -v.
			isMinorDefault := slices.Contains(defaults, line) &&
				slices.Contains([]string{"TLS", "full", "diff", "key"}, line.Label)
			plan.DetailIf(isMinorDefault, line.Label, "%s", line.Text)
		case i >= 0 && before[i].Text != line.Text:
			plan.Add(line.Label, "%s -> %s", before[i].Text, line.Text)
		}
	}

	if next.Store != nil && backups.Describe(was.Store) != backups.Describe(next.Store) {
		when := "at once"
		if neededRestart != "" {
			when = "after the restart at the latest"
		}

		plan.Add("effect", "every database gets a full backup %s, which needs its compressed size free on the volume",
			when)
	}

	for _, risk := range listRisks(was, next) {
		plan.Add("risk", "%s", risk)
		plan.Raise(change.Outage)
	}

	for _, warning := range warnings {
		plan.Add("note", "%s", warning)
	}

	plan.DetailIf(neededRestart == "" && was.Store == nil, "pods", "%s", cmp.Or(neededRestart, "none restarts"))

	return plan
}

// planEncryption adds the changes of the encryption to a plan, and says what is pending until the
// recovery key is saved.
func (o *configureOptions) planEncryption(
	ctx context.Context,
	plan *change.Plan,
	was, next *v1alpha1.ServerSpec,
	newStore bool,
) {
	addRisk := func(keyWait string) {
		plan.Add("risk", "%s", keyWait)
		plan.Raise(change.Outage)
	}
	if !was.Backup.Encrypts() && next.Backup.Encrypts() {
		plan.Add("encrypt",
			"all new backups, beginning with a full backup of each database; existing backups stay as they are")
	} else if was.Backup.Encrypts() && !next.Backup.Encrypts() {
		addRisk(
			"new backups are not encrypted, except by TDE; keep the recovery key, because the existing ones need it",
		)
	}

	before := was.EncryptedDatabases()
	after := next.EncryptedDatabases()

	if !slices.Equal(before, after) {
		plan.Add("TDE", "%s -> %s", cmp.Or(strings.Join(before, ", "), none), cmp.Or(strings.Join(after, ", "), none))
		addRisk(
			"removing a name decrypts nothing; TDE rewrites every page of a database once, and also encrypts tempdb",
		)
	}

	if was.EncryptionSecret() != next.EncryptionSecret() {
		plan.Add("note", "spec.encryption.certificateSecretRef is removed; keep Secret %s for the existing backups",
			was.EncryptionSecret())
	}

	keyWait, known := backups.DescribeWaitForKey(ctx, o.Client, client.ObjectKeyFromObject(o.Object()), next, newStore)
	if known {
		o.keyWait = keyWait
	}

	if keyWait != "" && newStore && next.Backup.Encrypts() {
		addRisk(keyWait)
	} else if keyWait != "" {
		plan.Add("note", "%s", keyWait)
	}
}

// describeNeededRestart returns a sentence about the pods that are known to be too old for the policy, or
// "" if there are none.
func (o *configureOptions) describeNeededRestart(
	ctx context.Context,
	server backups.Server,
	policy *v1alpha1.BackupSpec,
) string {
	managers, err := backups.Managers(&o.Call)
	if err != nil || policy.Effective().Mode == v1alpha1.BackupExternal {
		return ""
	}

	responses := cluster.AskManagers(ctx, managers, o.Namespace, server.Pods)

	older := slices.DeleteFunc(slices.Clone(server.Pods), func(pod string) bool {
		return !takesNoBackups(responses[pod])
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
func describeSettings(policy v1alpha1.BackupSpec) []change.Line {
	plan := &change.Plan{}
	plan.Add("mode", "%s", policy.Mode)

	if policy.Store != nil {
		secret, ca := policy.Store.References()
		keys := "the pods' cloud identity"
		authority := none

		if secret != nil {
			keys = "Secret " + secret.Name
		}

		if ca != nil {
			authority = fmt.Sprintf("key %s of ConfigMap %s", ca.Key, ca.Name)
		}

		plan.Add("store", "%s", backups.Describe(policy.Store))

		if s3 := policy.Store.S3; s3 != nil {
			plan.Add("TLS", "%s", describeTLS(s3.Endpoint))
			plan.Add("region", "%s", cmp.Or(s3.Region, none))
			plan.Add("style", "%s", cmp.Or(s3.AddressingStyle, none))
		}

		plan.Add("keys", "%s", keys)
		plan.Add("CA", "%s", authority)
		plan.Add("full", "%s", policy.FullSchedule)
		plan.Add("diff", "%s", policy.DifferentialSchedule)
		plan.Add("log", "every %s", humanize.Seconds(int64(policy.LogIntervalSeconds)))
		plan.Add("keep", "%s", humanize.Count(int(policy.RetentionDays), "day"))
		plan.Add("key", "%s", cmp.Or(policy.RecoveryPublicKey, "a recovery key that the operator creates"))
	}

	plan.Add("exclude", "%s", cmp.Or(strings.Join(policy.ExcludedDatabases, ", "), none))

	return plan.Lines
}

// listRisks returns what is lost by a change from one effective policy to another.
func listRisks(was, next v1alpha1.BackupSpec) []string {
	var risks []string

	add := func(format string, args ...any) { risks = append(risks, fmt.Sprintf(format, args...)) }
	switch {
	case was.Mode == next.Mode:
	case next.Mode == v1alpha1.BackupDiscardLog:
		add("the transaction log is discarded: no later time can be restored, also not with the backups of " +
			"other software")
	case next.Mode == v1alpha1.BackupExternal:
		add("other software must back up the transaction logs from now on, or they grow until the volume is full")
	}

	if was.Store == nil {
		return risks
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

	return risks
}
