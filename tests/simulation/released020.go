//go:build linux

package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A manager of 0.2.0 keeps the members of the Lease that it does not know, so it needs no view of its own.
// It differs from today's in what it answers and in the duties that came later. The structs are copies of
// that release and are never changed.

// dutiesSince020 names what managers have learned to do since 0.2.0. Managers of 0.2.0 and of 0.1.0 run without it.
func dutiesSince020() []string {
	return append(dutiesSince030(), ag.FeatureKeepKInMinority, ag.FeatureReportReachableReplicas, ag.FeatureBackups,
		ag.FeatureReportLag)
}

type manager020 struct {
	manager010
	Version     string          `json:"version,omitempty"`
	Level       int32           `json:"level,omitempty"`
	BootID      string          `json:"bootID,omitempty"`
	Timing      timing020       `json:"timing,omitzero"`
	Problems    []string        `json:"problems,omitempty"`
	CutOffFrom  string          `json:"cutOffFrom,omitempty"`
	Suspended   []string        `json:"suspended,omitempty"`
	Removed     []string        `json:"removed,omitempty"`
	UnsavedLogs []unsavedLog020 `json:"unsavedLogs,omitempty"`
	// Objects is passed on as it is: logins and jobs are not copied in the simulation.
	Objects json.RawMessage `json:"objects,omitempty"`
}

type timing020 struct {
	Renew time.Duration `json:"renew"`
	Call  time.Duration `json:"call"`
	A     time.Duration `json:"a"`
	Q     time.Duration `json:"q"`
	L     time.Duration `json:"l"`
	M     time.Duration `json:"m"`
}

type unsavedLog020 struct {
	Database string `json:"database"`
	Percent  int    `json:"percent"`
}

// newHandler020 returns a handler that answers as a manager of 0.2.0.
func newHandler020(h managerapi.Handler) olderHandler {
	tasks := []ag.TaskKind{"member", "database", "step-aside", "objects", "login"}

	return olderHandler{Handler: h, status: status020, tasks: tasks}
}

// olderHandler answers as a manager of a release from 0.2.0 on.
type olderHandler struct {
	managerapi.Handler
	// status reduces today's status to that of the release.
	status func(ag.ManagerStatus) ag.ManagerStatus
	tasks  []ag.TaskKind
	// hasFinalList is true if the release serves the final list of logins and jobs, as all do since 0.8.0.
	hasFinalList bool
}

// Status implements managerapi.Handler. It reports the status as the older release does.
func (h olderHandler) Status(ctx context.Context) ag.ManagerStatus {
	return h.status(h.Handler.Status(ctx))
}

// Seal implements managerapi.Handler. The answer has the status as the older release reports it.
func (h olderHandler) Seal(ctx context.Context, r managerapi.SealRequest) (managerapi.SealAnswer, error) {
	answer, err := h.Handler.Seal(ctx, r)
	answer.Manager = h.status(answer.Manager)

	return answer, err
}

// Task implements managerapi.Handler. It refuses the kinds that came later.
func (h olderHandler) Task(ctx context.Context, t ag.Task) (ag.TaskAnswer, error) {
	if !slices.Contains(h.tasks, t.Kind) {
		why := fmt.Sprintf("the instance manager is too old for the task %q; restart the replica to update it", t.Kind)
		return ag.TaskAnswer{State: ag.TaskRefused, Error: &ag.Error{Kind: ag.ErrConflict, Message: why}}, nil
	}

	return h.Handler.Task(ctx, t)
}

// Objects implements managerapi.Handler. It has no path for the final list unless the release has one.
func (h olderHandler) Objects(ctx context.Context, replica string, r managerapi.ObjectsRequest) ([]byte, error) {
	if r.Final && !h.hasFinalList {
		return nil, &managerapi.StatusError{Status: http.StatusNotFound, Message: "no reason given"}
	}

	return h.Handler.Objects(ctx, replica, r)
}

func status020(m ag.ManagerStatus) ag.ManagerStatus {
	m = statusAs[manager020](m)
	m.Version = "0.2.0"
	m.Level = 2

	return m
}

// seedsBefore020 is the last seed in which every earlier manager is of 0.1.0.
const seedsBefore020 = 80_000

// drawManagers020 puts managers of 0.2.0 in the place of those of 0.1.0 in four schedules of five. In half of the
// rest, some of the other replicas get managers of 0.2.0, so that all three releases meet.
func drawManagers020(r *rand.Rand, p *plan) {
	switch roll := r.IntN(10); {
	case roll < 8:
		p.managers020 = p.managers010
		p.managers010 = nil
	case roll == 8 && len(p.managers010) > 0:
		for i := range p.topology.modes {
			if !slices.Contains(p.managers010, i) && r.IntN(2) == 0 {
				p.managers020 = append(p.managers020, i)
			}
		}
	}
}
