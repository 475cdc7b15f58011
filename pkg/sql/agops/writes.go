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

// Writes returns whether an application can commit through the write Service at the end of the pass. If the snapshot
// shows no problem, but a later reading of the primary did (r.Doubt), that problem is returned.
func (r *Report) Writes() ag.Writes {
	writes := r.Pass().Writes()
	if writes.State == ag.WritesOK && r.LaterWriteProblem != nil {
		return *r.LaterWriteProblem
	}

	return writes
}

// IsOutdated reports whether the pass met a conflict with another process before it made its decision, so that
// Decision.Readiness is still empty. No status should be built from such a report. The next pass is due at once.
func (r *Report) IsOutdated() bool { return r.Conflict && len(r.Decision.Readiness) == 0 }
