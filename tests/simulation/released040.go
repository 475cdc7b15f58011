//go:build linux

package simulation

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A manager of 0.4.0 keeps the members of the Lease that it does not know. It differs from today's only in what it
// answers and in the duties that came later.

// dutiesSince040 names what managers have learned to do since 0.4.0. A new duty asks ag.Omit for its name and is
// entered here. Managers of all earlier releases then run without it.
func dutiesSince040() []string {
	return []string{
		ag.FeatureEndWaitingFailover,
		ag.FeatureAwaitLateGrant,
		ag.FeatureWriteMAC,
		ag.FeatureCheckMAC,
		ag.FeatureWaitForFill,
	}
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

// handler040 answers as a manager of 0.4.0.
type handler040 struct{ managerapi.Handler }

// Status implements managerapi.Handler.
func (h handler040) Status(ctx context.Context) ag.ManagerStatus {
	return status040(h.Handler.Status(ctx))
}

// Seal implements managerapi.Handler.
func (h handler040) Seal(ctx context.Context, r managerapi.SealRequest) (managerapi.SealAnswer, error) {
	answer, err := h.Handler.Seal(ctx, r)
	answer.Manager = status040(answer.Manager)

	return answer, err
}

// Task implements managerapi.Handler. It refuses the kinds that came later.
func (h handler040) Task(ctx context.Context, t ag.Task) (ag.TaskAnswer, error) {
	return taskAmong(ctx, h.Handler, t, "member", "database", "step-aside", "objects", "login",
		"backup", "restore", "replace", "recover", "proof", "init", "certificate", "reconnect",
		"export-certificate", "windows-login", "monitoring-login", "master-key", "init-with-master-key")
}

func status040(m ag.ManagerStatus) ag.ManagerStatus {
	m = statusAs[manager040](m)
	m.Version = "0.4.0"
	m.Level = 4

	return m
}

// seedsBefore040 is the last seed without managers of 0.4.0.
const seedsBefore040 = 10_000_000

// with040 gives all replicas managers of 0.4.0 in one schedule of three. In another, about half of those that have
// today's get one, so that the releases meet.
func with040(p plan) plan {
	if p.seed <= seedsBefore040 {
		return p
	}

	dice := p.dice("0.4.0")

	switch dice.IntN(3) {
	case 0:
		p.released = nil
		p.of020 = nil
		p.of030 = nil

		for i := range p.topology.modes {
			p.of040 = append(p.of040, i)
		}
	case 1:
		older := slices.Concat(p.released, p.of020, p.of030)

		for i := range p.topology.modes {
			if dice.IntN(2) == 0 && !slices.Contains(older, i) {
				p.of040 = append(p.of040, i)
			}
		}
	}

	return p
}
