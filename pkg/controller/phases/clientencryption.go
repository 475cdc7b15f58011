package phases

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// phaseClientEncryption finds out whether clients must encrypt. They must, unless the spec says otherwise or the server
// has always run without the setting. The PVCs remember that when the resource is deleted, and the status when the
// volumes are lost.
func phaseClientEncryption(_ context.Context, sc *scope.Scope) error {
	if sc.BlocksPodCreation {
		return nil // A PVC may be unread, and its server would look new.
	}

	stored := server.Of(sc.Resource).Status().ClientEncryption
	hasRun := stored != "" || scope.HasStarted(sc.Server)
	hadSetting := stored != "" && stored != v1alpha1.ClientEncryptionPending

	for _, claim := range sc.Claims {
		// The workload phase reports a record that is unreadable.
		lastPod, err := workload.ParseLastPod(claim)
		hasRun = hasRun || err != nil || lastPod.UID != ""
		hadSetting = hadSetting || lastPod.HasEncryptionSetting
	}

	settings, _ := config.UsableSettings(sc.Server.Spec.MSSQLConf)

	switch value, isInSpec := settings[config.SettingForceEncryption]; {
	case isInSpec && !config.IsOn(value):
		sc.ClientEncryption = v1alpha1.ClientEncryptionOptional
	case isInSpec, hadSetting, !hasRun:
		sc.ClientEncryption = v1alpha1.ClientEncryptionForced
	default:
		sc.ClientEncryption = v1alpha1.ClientEncryptionPending
	}

	return nil
}
