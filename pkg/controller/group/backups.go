package group

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// backupView returns what the engine has seen of the servers.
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
