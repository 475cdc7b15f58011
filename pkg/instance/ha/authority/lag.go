//go:build linux

package authority

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// buildLagReport returns the report for a renewal or a failsafe question that is sent at that time, or nil.
// Only the loop of the Lease calls it.
func (g *Guard) buildLagReport(sent lease.Instant) *ag.LagReport {
	if g.Omit.Has("lag") {
		return nil
	}

	v := g.View.Snapshot()
	s := g.State()

	r := g.lags.Report(s, v.ForLease().Role, v.Local.Lag, sent)
	if r == nil {
		return nil
	}

	r.Sequence = v.Local.Sequence
	r.Peers, r.Need = g.failsafePeers(v, s)
	for i, name := range r.Peers {
		r.Peers[i] = strings.ToLower(name)
	}

	return r
}
