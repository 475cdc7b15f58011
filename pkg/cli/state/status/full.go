package status

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// findFullVolume returns a full volume that the primary needs for writes, and its use in percent. The instance
// manager's measurements count if there are any, because they are newer than the status.
func findFullVolume(view server.View, primary string, report managerapi.Report) (v1alpha1.VolumeKind, float64) {
	for _, usage := range report.Volumes {
		if usage.Full() && usage.Kind != string(v1alpha1.VolumeBackup) {
			return v1alpha1.VolumeKind(usage.Kind), usage.Percent()
		}
	}

	if len(report.Volumes) > 0 {
		return "", 0
	}

	return server.FullVolumeForWrites(view.VolumesOf(primary)), 100
}
