package scheduler

import (
	"strconv"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestDefers_OnlyTheProgressOfManyFailovers(t *testing.T) {
	t.Parallel()
	in := func(kind ag.OperationKind, phase ag.OperationPhase, blocks ...ag.Block) *agops.Report {
		return &agops.Report{
			Authority: ag.Authority{Operation: &ag.Operation{Kind: kind, Phase: phase}},
			Decision:  ag.Decision{Blocks: blocks},
		}
	}
	suspected := &agops.Report{Memory: ag.Memory{PrimaryFailure: &ag.Failure{}}}
	fencing := in(ag.OperationFailover, ag.PhaseFencing)

	promoting := in(ag.OperationFailover, ag.PhasePromoting)
	type pass struct {
		at       time.Duration
		report   *agops.Report
		deferred bool
	}
	for name, c := range map[string]struct {
		others int
		passes []pass
	}{
		"few failovers": {
			others: maxActiveTurns - 1,
			passes: []pass{
				{at: 0, report: suspected, deferred: false},
				{at: 0, report: fencing, deferred: false},
				{at: 0, report: promoting, deferred: false},
				{at: 0, report: promoting, deferred: false},
			},
		},
		"one write during the promotion, and one at the end": {
			others: maxActiveTurns,
			passes: []pass{
				{at: 0, report: suspected, deferred: true},
				{at: 0, report: fencing, deferred: true},
				{at: 0, report: promoting, deferred: false},
				{at: 0, report: promoting, deferred: true},
				{at: 0, report: &agops.Report{}, deferred: false},
			},
		},
		"a long wait": {
			others: maxActiveTurns,
			passes: []pass{
				{at: 0, report: fencing, deferred: true},
				{at: 4 * time.Second, report: fencing, deferred: true},
				{at: 5 * time.Second, report: fencing, deferred: false},
				{at: 9 * time.Second, report: fencing, deferred: true},
				{at: 10 * time.Second, report: fencing, deferred: false},
			},
		},
		"a block": {
			others: maxActiveTurns,
			passes: []pass{{at: 0, report: in(ag.OperationFailover, ag.PhaseFencing, ag.Block{}), deferred: false}},
		},
		"a switchover": {
			others: maxActiveTurns,
			passes: []pass{{at: 0, report: in(ag.OperationSwitchover, ag.PhaseDemoting), deferred: false}},
		},
		"a silent primary": {
			others: maxActiveTurns,
			passes: []pass{{
				at: 0,
				report: &agops.Report{
					Memory:   suspected.Memory,
					Snapshot: ag.Snapshot{Replicas: []ag.Replica{{Local: ag.Local{Reach: ag.ReachTimeout}}}},
				},
				deferred: false,
			}},
		},
		"a failed step": {others: maxActiveTurns, passes: []pass{{at: 0, report: nil, deferred: false}}},
	} {
		p := &Scheduler{}
		began := time.Now()
		for i := range c.others {
			p.DefersStatus(ag.Key{Name: strconv.Itoa(i)}, suspected, began)
		}

		for i, x := range c.passes {
			if got := p.DefersStatus(ag.Key{Name: "shop"}, x.report, began.Add(x.at)); got != x.deferred {
				t.Errorf("%s, pass %d: deferred is %t, want %t", name, i, got, x.deferred)
			}
		}
	}
}

func TestDefers_CountsOnlyFailoversInProgress(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	suspected := &agops.Report{Memory: ag.Memory{PrimaryFailure: &ag.Failure{}}}
	for i := range maxActiveTurns + 1 {
		w.DefersStatus(ag.Key{Name: strconv.Itoa(i)}, suspected, time.Now())
	}

	w.Forget(ag.Key{Name: "0"})
	w.DefersStatus(ag.Key{Name: "1"}, &agops.Report{}, time.Now())

	if w.DefersStatus(ag.Key{Name: "shop"}, suspected, time.Now()) {
		t.Error("a deleted group or a finished failover still counts")
	}
}
