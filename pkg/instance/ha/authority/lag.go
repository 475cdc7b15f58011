//go:build linux

package authority

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// buildLagReport returns how far the secondaries are behind, or nil if there is nothing to report. The report is sent
// at sentAt with a renewal of the Lease or with a failsafe question. Only LeaseLoop may call it.
func (g *Guard) buildLagReport(sentAt lease.Instant) *ag.LagReport {
	if g.Omit.Has(ag.FeatureReportLag) {
		return nil
	}

	facts := g.View.Snapshot()
	state := g.State()

	report := g.lags.Report(state, facts.ForLease().Role, facts.Local.Lag, sentAt)
	if report == nil {
		return nil
	}

	report.Sequence = facts.Local.Sequence
	report.Peers, report.Need = g.failsafePeers(facts, state)
	for i, name := range report.Peers {
		report.Peers[i] = strings.ToLower(name)
	}

	return report
}
