//go:build linux

package simulation

import (
	"reflect"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A manager of 0.8.0 differs from today's only in what it answers and in the duties that came later.

// dutiesSince080 names what managers have learned to do since 0.8.0. A new duty asks ag.Omit for its name and is
// entered here. Managers of all earlier releases then run without it.
func dutiesSince080() []string { return nil }

// statusMembers080 are the members of /v1/status in that release. Their values are passed on as they are.
var statusMembers080 = strings.Fields(`
	reach error version level bootID timing nonce podUID startedAgo startedAt hasVolumeLock highestEpoch highestRule
	highestSwaps lastHolder term nominatedIn earlierNominations contact grantedAgo lastFailsafeAgo sealedEpoch
	server foreignVolume tookOverVolume takeover problems refused refusedRequests staysAtZero cutOffFrom reaches
	dnsSilent suspended removed missing releasedVolumes unsavedLogs volumes restores seeds rebuilds recovered
	backups archive users damaged notOnline statesUnread access fileLimits blocking product servesUntil settings
	strayFiles collation objects ownLoginProblem operatorLoginDisabled keys encryption diagnostics reloadsDurability
	healthCheckOff uploading backlog lag change measuredAgo`)

// newHandler080 returns a handler that answers as a manager of 0.8.0.
func newHandler080(h managerapi.Handler) olderHandler {
	return olderHandler{Handler: h, status: status080, hasFinalList: true, tasks: []ag.TaskKind{
		"backup", "certificate", "database", "dry-run", "export-certificate", "final-copy", "init",
		"init-with-master-key", "login", "master-key", "member", "monitoring-login", "objects", "proof",
		"reconnect", "recover", "replace", "restore", "step-aside", "windows-login",
	}}
}

func status080(m ag.ManagerStatus) ag.ManagerStatus {
	m = withOnlyMembers(m, statusMembers080)
	m.Version = "0.8.0"
	m.Level = 5

	return m
}

// withOnlyMembers clears the fields of a status that have another name in JSON.
func withOnlyMembers(m ag.ManagerStatus, members []string) ag.ManagerStatus {
	for field, value := range reflect.ValueOf(&m).Elem().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); !slices.Contains(members, name) {
			value.SetZero()
		}
	}

	return m
}

// seedsBefore080 is the last seed without managers of 0.8.0.
const seedsBefore080 = 200_000_000_000

// withManagers080 gives managers of 0.8.0 to all replicas in one schedule of three. In another, about half of the
// replicas get them, and the others today's. The third keeps the managers that it has.
func withManagers080(p plan) plan {
	const keepsManagers, upgradesNone = 0, 1

	dice := p.diceFor("0.8.0")

	roll := dice.IntN(3)
	if p.seed <= seedsBefore080 || roll == keepsManagers {
		return p
	}

	p.managers010, p.managers020, p.managers030, p.managers040 = nil, nil, nil, nil
	p.managers050, p.managers060, p.managers070 = nil, nil, nil

	for i := range p.topology.modes {
		if roll == upgradesNone || dice.IntN(2) == 0 {
			p.managers080 = append(p.managers080, i)
		}
	}

	return p
}
