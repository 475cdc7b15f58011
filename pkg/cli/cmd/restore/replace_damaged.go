package restore

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// replacedDatabase returns the online or damaged database that a plan would replace, or nil.
func replacedDatabase(plan backup.RestorePlan) *backup.LiveDatabase {
	return cmp.Or(plan.Replaces, plan.Damaged)
}

// describeDamaged says what is cheaper than replacing a damaged database, what that loses, and what is kept.
func (r *restore) describeDamaged(userPlan *change.Plan, plan backup.RestorePlan, task ag.ReplaceTask) {
	name := backups.Printable(r.database)
	userPlan.Add("cheaper", "%s is %s. If a volume is full, expand it and restart instead: %s",
		name, plan.LiveState, r.restartCommand(plan.Replica))

	userPlan.KeepsAllCommits = plan.LogFirst && r.moment.At.IsZero()
	if userPlan.KeepsAllCommits {
		userPlan.Add(
			"lost",
			"nothing: its log is backed up first. If that fails, the command stops and changes nothing",
		)
	} else {
		userPlan.Add("lost", "every commit in %s after %s", name, r.formatLocalTime(plan.Until))
	}

	userPlan.Add("kept", "the damaged database is dropped after the restore; its files stay on %s as *%s",
		plan.Replica, ag.DamagedFileSuffix(task.At))
}

func (r *restore) restartCommand(replica string) string {
	if r.Group == nil {
		return r.Command("restart", r.Name)
	}

	return r.Command("restart", r.Name, replica)
}

// adviseAfterFailure returns the hint for a replacement that has failed. If a group's damaged database could be
// restored but not swapped, the way that remains is a new server. replacement may be nil.
func (r *restore) adviseAfterFailure(replacement *v1alpha1.DatabaseReplacementStatus) string {
	status := r.Command("status", r.Name)
	if replacement == nil || r.Group == nil || replacement.Stage != string(ag.ReplaceSwap) {
		return status
	}

	request := replacement.Request
	if wasDamaged := (backup.LiveDatabase{GUID: request.DatabaseGUID}).IsDamaged(); !wasDamaged || !request.InGroup {
		return status
	}

	return joinIndented(
		"if it cannot leave the group, stop the applications, and wait for one log backup of the other databases.",
		"Then recover into a new group, adding your other options, such as --memory:",
		r.recoveryCommand())
}

// recoveryCommand returns the command that creates a new group from the latest backups of this one.
func (r *restore) recoveryCommand() string {
	spec := r.ServerSpec()
	args := []string{advice.StandbyName(r.Name), "--accept-eula"}
	addFlag := func(flag, value string) {
		if value != "" {
			args = append(args, flag, value)
		}
	}

	addFlag("--edition", string(spec.Edition))
	addFlag("--image", spec.Image)

	for _, secret := range spec.ImagePullSecrets {
		addFlag("--image-pull-secret", secret.Name)
	}

	if size := spec.Storage.DataVolumeSize; !size.IsZero() {
		addFlag("--storage", size.String())
	}

	if r.Group.Spec.Contained {
		args = append(args, "--contained")
	}

	if r.EncryptsBackups() {
		args = append(args, "--encrypt-backups")
	}

	toRestoreFlag := strings.NewReplacer("--store", "--restore-from", "--", "--restore-")
	for flagAndValue := range slices.Chunk(backups.Arguments(spec.Backup.Store), 2) {
		addFlag(toRestoreFlag.Replace(flagAndValue[0]), flagAndValue[1])
	}

	secret, ca := spec.Backup.Store.References()
	if secret != nil {
		addFlag("--restore-secret", secret.Name)
	}

	if ca != nil {
		addFlag("--restore-ca-configmap", strings.TrimSuffix(ca.Name+"/"+ca.Key, "/"))
	}

	if cluster.HasRecoveryKey(spec.Backup) || spec.Backup.RecoveryKeySecretRef != nil {
		addFlag("--recovery-key-secret", spec.Backup.RecoveryKeySecret(r.Name))
	} else {
		addFlag("--recovery-key-file", "FILE")
	}

	return r.Command("create ag",
		append(args, "--restore-server", r.Name, "--restore-jobs", "Enabled", "--"+backups.SameStoreFlag)...)
}
