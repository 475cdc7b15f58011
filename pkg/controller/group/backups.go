package group

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// backupView returns what the engine has seen of the servers.
func backupView(f status.GroupFacts) backups.View {
	if f.Report == nil || !f.Initialized() {
		return backups.View{}
	}

	return backups.View{
		Primary:  f.Holder(),
		Epoch:    f.Report.Authority.Epoch,
		Moving:   f.Operation() != nil,
		Replicas: f.Report.Snapshot.Replicas,
	}
}
