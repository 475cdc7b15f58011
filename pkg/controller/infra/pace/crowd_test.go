package pace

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
		return &agops.Report{Authority: ag.Authority{Operation: &ag.Operation{Kind: kind, Phase: phase}}, Decision: ag.Decision{Blocks: blocks}}
	}
	suspected := &agops.Report{Memory: ag.Memory{PrimaryFailure: &ag.Failure{}}}
	fencing, promoting := in(ag.OperationFailover, ag.PhaseFencing), in(ag.OperationFailover, ag.PhasePromoting)
	type pass struct {
		at       time.Duration
		report   *agops.Report
		deferred bool
	}
	for name, c := range map[string]struct {
		others int
		passes []pass
	}{
		"few failovers": {atOnce - 1, []pass{{0, suspected, false}, {0, fencing, false}, {0, promoting, false}, {0, promoting, false}}},
		"one write during the promotion, and one at the end": {atOnce, []pass{
			{0, suspected, true}, {0, fencing, true}, {0, promoting, false}, {0, promoting, true}, {0, &agops.Report{}, false},
		}},
		"a long wait": {atOnce, []pass{
			{0, fencing, true}, {4 * time.Second, fencing, true}, {5 * time.Second, fencing, false}, {9 * time.Second, fencing, true}, {10 * time.Second, fencing, false},
		}},
		"a block":      {atOnce, []pass{{0, in(ag.OperationFailover, ag.PhaseFencing, ag.Block{}), false}}},
		"a switchover": {atOnce, []pass{{0, in(ag.OperationSwitchover, ag.PhaseDemoting), false}}},
		"a silent primary": {atOnce, []pass{{0, &agops.Report{
			Memory: suspected.Memory, Snapshot: ag.Snapshot{Replicas: []ag.Replica{{Local: ag.Local{Reach: ag.ReachTimeout}}}},
		}, false}}},
		"a failed step": {atOnce, []pass{{0, nil, false}}},
	} {
		p, began := &Pacer{}, time.Now()
		for i := range c.others {
			p.Defers(ag.Key{Name: strconv.Itoa(i)}, suspected, began)
		}
		for i, x := range c.passes {
			if got := p.Defers(ag.Key{Name: "shop"}, x.report, began.Add(x.at)); got != x.deferred {
				t.Errorf("%s, pass %d: deferred is %t, want %t", name, i, got, x.deferred)
			}
		}
	}
}

func TestDefers_CountsOnlyFailoversInProgress(t *testing.T) {
	t.Parallel()
	w, suspected := newWorld(t), &agops.Report{Memory: ag.Memory{PrimaryFailure: &ag.Failure{}}}
	for i := range atOnce + 1 {
		w.Defers(ag.Key{Name: strconv.Itoa(i)}, suspected, time.Now())
	}
	w.Forget(ag.Key{Name: "0"})
	w.Defers(ag.Key{Name: "1"}, &agops.Report{}, time.Now())
	if w.Defers(ag.Key{Name: "shop"}, suspected, time.Now()) {
		t.Error("a deleted group or a finished failover still counts")
	}
}
