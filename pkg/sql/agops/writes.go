package agops

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

// Pass returns the report in the form that package decide evaluates.
func (r *Report) Pass() decide.Pass {
	return decide.Pass{
		Now:       r.Now,
		Policy:    r.Policy,
		Snapshot:  r.Snapshot,
		Decision:  r.Decision,
		Outcomes:  r.Outcomes,
		Authority: r.Authority,
		Memory:    r.Memory,
	}
}

// Writes returns whether an application can commit through the write Service at the end of the pass.
func (r *Report) Writes() ag.Writes {
	writes := r.Pass().Writes()
	if writes.State == ag.WritesOK && r.Doubt != nil {
		return *r.Doubt
	}

	return writes
}

// IsOutdated reports whether the record changed while the pass observed the servers. Such a pass has decided nothing,
// so a status built from it would have no reasons. The next pass is due at once.
func (r *Report) IsOutdated() bool { return r.Conflict && len(r.Decision.Readiness) == 0 }
