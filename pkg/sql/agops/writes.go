package agops

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

// Pass is the report as pkg/sql/decide judges it.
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

// Writes tells whether an application can commit through the write Service at the end of the pass.
func (r *Report) Writes() ag.Writes {
	w := r.Pass().Writes()
	if w.State == ag.WritesOK && r.Doubt != nil {
		return *r.Doubt
	}

	return w
}

// Overtaken tells whether the record changed while the pass looked at the servers: nothing was decided, and the
// next pass is due at once. A status from it would lack every reason.
func (r *Report) Overtaken() bool { return r.Conflict && len(r.Decision.Readiness) == 0 }
