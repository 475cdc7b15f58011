package group

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// backupView extracts what the backup phase needs from the engine's report: the primary, its epoch and the replicas.
// The view is empty if there is no report, or if the group is not initialized.
func backupView(facts status.GroupFacts) backups.View {
	if facts.Report == nil || !facts.Initialized() {
		return backups.View{}
	}

	return backups.View{
		Primary:      facts.Holder(),
		Epoch:        facts.Report.Authority.Epoch,
		RoleChanging: facts.Operation() != nil,
		Replicas:     facts.Report.Snapshot.Replicas,
	}
}
