package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

// originOf returns how the server began, if its spec or status shows that a person has meant it so.
func originOf(server desired.Server) backup.Origin {
	switch restore := server.Status().Restore; {
	case restore != nil && restore.Reason == v1alpha1.ReasonServerRestored:
		return backup.OriginRestore
	case server.Spec.Backup.Effective().IfArchiveExists == v1alpha1.IfArchiveExistsStartEmpty:
		return backup.OriginEmpty
	}

	return ""
}

// predecessors returns what the primary has found of earlier servers with this name, or nil if that is unknown.
func (f facts) predecessors() *backup.Predecessors {
	if !f.backupsWanted() {
		return &backup.Predecessors{} // without a store, there are none
	}

	if primary := f.respondingPrimary(); primary != nil {
		if summary := f.summaryOf(primary); summary != nil {
			return summary.Predecessors
		}
	}

	return nil
}

// earlierArchives returns the server's own earlier archives, and then those of its predecessors. The next pass takes
// them from the status into the policy, which lets the instance managers restore from them.
func (f facts) earlierArchives() []string {
	known := history{}
	if found := f.predecessors(); found != nil {
		known.statusArchives = found.Archives
	}

	return known.earlierArchives(f.Policy.Archive, f.Earlier)
}
