//go:build linux

package simulation

import (
	"encoding/json"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A manager of 0.6.0 differs from today's only in what it answers and in the duties that came later.

// dutiesSince060 names what managers have learned to do since 0.6.0. Managers of 0.6.0 run without it.
func dutiesSince060() []string { return append(dutiesSince070(), ag.FeatureRecordTerm) }

// manager060 has the members of /v1/status in that release, and is never changed. Their values are passed on as
// they are.
type manager060 struct {
	manager050
	LastHolder        json.RawMessage `json:"lastHolder,omitempty"`
	Refused           json.RawMessage `json:"refused,omitempty"`
	OwnLoginProblem   json.RawMessage `json:"ownLoginProblem,omitempty"`
	ReloadsDurability json.RawMessage `json:"reloadsDurability,omitempty"`
}

// newHandler060 returns a handler that answers as a manager of 0.6.0, which added no kind of task.
func newHandler060(h managerapi.Handler) olderHandler {
	return olderHandler{Handler: h, status: status060, tasks: newHandler050(h).tasks}
}

func status060(m ag.ManagerStatus) ag.ManagerStatus {
	m = statusAs[manager060](m)
	m.Version = "0.6.0"
	m.Level = 5 // That release did not raise the level.

	return m
}

// seedsBefore060 is the last seed without managers of 0.6.0.
const seedsBefore060 = 40_000_000_000

func withManagers060(p plan) plan {
	if p.seed > seedsBefore060 {
		p.managers060 = drawManagersOf("0.6.0", &p)
	}

	return p
}
