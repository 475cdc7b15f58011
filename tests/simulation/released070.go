//go:build linux

package simulation

import (
	"encoding/json"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A manager of 0.7.0 differs from today's only in what it answers and in the duties that came later.

// dutiesSince070 names what managers have learned to do since 0.7.0. Managers of 0.7.0 run without it.
func dutiesSince070() []string {
	return append(dutiesSince080(), ag.FeatureKeepNominations, ag.FeatureClaimPreviousTerm)
}

// manager070 has the members of /v1/status in that release, and is never changed. Their values are passed on as
// they are.
type manager070 struct {
	manager060
	Term            json.RawMessage `json:"term,omitempty"`
	NominatedIn     json.RawMessage `json:"nominatedIn,omitempty"`
	Contact         json.RawMessage `json:"contact,omitempty"`
	RefusedRequests json.RawMessage `json:"refusedRequests,omitempty"`
	StaysAtZero     json.RawMessage `json:"staysAtZero,omitempty"`
}

// newHandler070 returns a handler that answers as a manager of 0.7.0, which added one kind of task.
func newHandler070(h managerapi.Handler) olderHandler {
	return olderHandler{Handler: h, status: status070, tasks: append(newHandler060(h).tasks, "dry-run")}
}

func status070(m ag.ManagerStatus) ag.ManagerStatus {
	m = statusAs[manager070](m)
	m.Version = "0.7.0"
	m.Level = 5 // That release did not raise the level.

	return m
}

// seedsBefore070 is the last seed without managers of 0.7.0.
const seedsBefore070 = 80_000_000_000

func withManagers070(p plan) plan {
	if p.seed > seedsBefore070 {
		p.managers070 = drawManagersOf("0.7.0", &p)
	}

	return p
}
