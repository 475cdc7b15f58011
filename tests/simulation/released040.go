//go:build linux

package simulation

import (
	"encoding/json"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A manager of 0.4.0 keeps the members of the Lease that it does not know. It differs from today's only in what it
// answers and in the duties that came later.

// dutiesSince040 names what managers have learned to do since 0.4.0. Managers of 0.4.0 run without it.
func dutiesSince040() []string {
	return append(dutiesSince050(),
		ag.FeatureEndWaitingFailover,
		ag.FeatureAwaitLateGrant,
		ag.FeatureWriteMAC,
		ag.FeatureCheckMAC,
		ag.FeatureWaitForFill,
	)
}

// manager040 has the members of /v1/status in that release, and is never changed. Their values are passed on as
// they are.
type manager040 struct {
	manager030
	Seeds        json.RawMessage `json:"seeds,omitempty"`
	Rebuilds     json.RawMessage `json:"rebuilds,omitempty"`
	NotOnline    json.RawMessage `json:"notOnline,omitempty"`
	StatesUnread json.RawMessage `json:"statesUnread,omitempty"`
	Keys         json.RawMessage `json:"keys,omitempty"`
	Encryption   json.RawMessage `json:"encryption,omitempty"`
	Uploading    json.RawMessage `json:"uploading,omitempty"`
	Backlog      json.RawMessage `json:"backlog,omitempty"`
}

// newHandler040 returns a handler that answers as a manager of 0.4.0.
func newHandler040(h managerapi.Handler) olderHandler {
	tasks := append(newHandler030(h).tasks,
		"export-certificate", "windows-login", "monitoring-login", "master-key", "init-with-master-key")

	return olderHandler{Handler: h, status: status040, tasks: tasks}
}

func status040(m ag.ManagerStatus) ag.ManagerStatus {
	m = statusAs[manager040](m)
	m.Version = "0.4.0"
	m.Level = 4

	return m
}

// seedsBefore040 is the last seed without managers of 0.4.0.
const seedsBefore040 = 10_000_000

func withManagers040(p plan) plan {
	if p.seed > seedsBefore040 {
		p.managers040 = drawManagersOf("0.4.0", &p)
	}

	return p
}

// drawManagersOf returns the replicas that get managers of a release. In one schedule of three those are all, and it
// removes the earlier releases from the plan. In another, they are about half of those that have today's, so that the
// releases meet.
func drawManagersOf(release string, p *plan) (replicas []int) {
	dice := p.diceFor(release)

	switch dice.IntN(3) {
	case 0:
		p.managers010 = nil
		p.managers020 = nil
		p.managers030 = nil
		p.managers040 = nil
		p.managers050 = nil
		p.managers060 = nil

		for i := range p.topology.modes {
			replicas = append(replicas, i)
		}
	case 1:
		older := slices.Concat(
			p.managers010, p.managers020, p.managers030, p.managers040, p.managers050, p.managers060,
		)

		for i := range p.topology.modes {
			if dice.IntN(2) == 0 && !slices.Contains(older, i) {
				replicas = append(replicas, i)
			}
		}
	}

	return replicas
}
