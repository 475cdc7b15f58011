package reinit

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// describeLostBackups describes the backups that are lost with the volume because they are not in the store yet (B9).
// It returns "" only if the operator takes no backups, if they wait on a backup volume that stays, or if the replica's
// instance manager reports none.
func (o *Options) describeLostBackups(ctx context.Context) string {
	backupVolumeStays := o.Group.Spec.Storage.Volumes.Of(v1alpha1.VolumeBackup) != nil &&
		!o.oldVolumes.hasName(v1alpha1.VolumeBackup.ClaimName(o.Target))
	if !o.Group.Spec.Backup.Managed() || backupVolumeStays {
		return ""
	}

	const effect = "lost with the volume, and the times that they cover cannot be restored"

	var answer cluster.Answer
	if managers, err := backups.Managers(&o.Call); err != nil {
		answer.Err = err
	} else {
		answer = cluster.AskManagers(ctx, managers, o.Namespace, []string{o.Target})[o.Target]
	}

	summary := answer.Report.Backups
	switch {
	case answer.Err != nil:
		return fmt.Sprintf("unknown whether %s has backups that are not in the store yet (%s); if so, they are %s",
			o.Target, status.ShortError(answer.Err), effect)
	case summary == nil || summary.SpoolFiles == 0:
		return ""
	default:
		return fmt.Sprintf(
			"not in the store yet: %s on %s (%s); they are %s; to keep them, wait until the store has them: %s",
			humanize.Count(summary.SpoolFiles, "backup"), o.Target, humanize.Size(summary.SpoolBytes), effect,
			o.Command("status", o.Name, "-v"),
		)
	}
}
