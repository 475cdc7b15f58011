package scheduler

import (
	"strconv"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func inRoleChange(kind ag.OperationKind, phase ag.OperationPhase, blocks ...ag.Block) *agops.Report {
	return &agops.Report{
		Authority: ag.Authority{Operation: &ag.Operation{Kind: kind, Phase: phase}},
		Decision:  ag.Decision{Blocks: blocks},
	}
}

func TestDefer_WorkWaitsForTheWritesButTheOutageIsReported(t *testing.T) {
	t.Parallel()

	suspected := &agops.Report{Memory: ag.Memory{PrimaryFailure: &ag.Failure{}}}
	fencing := inRoleChange(ag.OperationFailover, ag.PhaseFencing)
	promoting := inRoleChange(ag.OperationFailover, ag.PhasePromoting)
	silent := &agops.Report{
		Memory:   suspected.Memory,
		Snapshot: ag.Snapshot{Replicas: []ag.Replica{{Local: ag.Local{Reach: ag.ReachTimeout}}}},
	}
	actedWithoutWrites := &agops.Report{Outcomes: []ag.Outcome{{Action: ag.Swap{}}}}

	writable := healthy().Report

	nothing := Deferral{}
	allButStatus := Deferral{OtherWork: true}
	all := Deferral{OtherWork: true, Status: true}
	allFor := func(d time.Duration) Deferral { return Deferral{OtherWork: true, Status: true, StatusDueIn: d} }

	type pass struct {
		at         time.Duration
		report     *agops.Report
		want       Deferral
		writeFails bool
	}
	for name, c := range map[string]struct {
		others int
		passes []pass
	}{
		"a quick failover is reported when FAILOVER is sent": {
			others: maxActiveTurns - 1,
			passes: []pass{
				{report: suspected, want: allFor(time.Second)},
				{report: fencing, want: allFor(time.Second)},
				{report: promoting, want: allButStatus, writeFails: true},
				{report: promoting, want: allButStatus},
				{report: promoting, want: all},
				{report: actedWithoutWrites, want: all},
				{report: &agops.Report{}, want: nothing},
			},
		},
		"a slow one is reported after a second, and soon defers nothing": {
			passes: []pass{
				{report: fencing, want: allFor(time.Second)},
				{at: time.Second, report: fencing, want: allButStatus},
				{at: 2 * time.Second, report: fencing, want: all},
				{at: 4 * time.Second, report: fencing, want: allButStatus},
				{at: 5 * time.Second, report: fencing, want: nothing},
				{at: 5 * time.Second, report: promoting, want: nothing},
			},
		},
		"one of many is reported every five seconds": {
			others: maxActiveTurns,
			passes: []pass{
				{report: fencing, want: allFor(4 * time.Second)},
				{at: 3 * time.Second, report: promoting, want: allFor(time.Second)},
				{at: 4 * time.Second, report: promoting, want: allButStatus},
				{at: 8 * time.Second, report: promoting, want: all},
				{at: 10 * time.Second, report: promoting, want: nothing},
				{at: 14 * time.Second, report: promoting, want: Deferral{Status: true}},
			},
		},
		"one of many that is done waits for the others": {
			others: maxActiveTurns + 1,
			passes: []pass{
				{report: promoting, want: allFor(4 * time.Second)},
				{at: 4 * time.Second, report: promoting, want: allButStatus},
				{at: 5 * time.Second, report: writable, want: all},
				{at: 9 * time.Second, report: writable, want: nothing},
			},
		},
		"its first status is not later for that": {
			others: maxActiveTurns + 1,
			passes: []pass{
				{report: promoting, want: allFor(4 * time.Second)},
				{at: 3 * time.Second, report: writable, want: allFor(time.Second)},
				{at: 4 * time.Second, report: writable, want: nothing},
			},
		},
		"one of few that is done does not": {
			others: 1,
			passes: []pass{{report: promoting, want: allButStatus}, {report: writable, want: nothing}},
		},
		"a switchover": {
			passes: []pass{
				{report: inRoleChange(ag.OperationSwitchover, ag.PhaseDemoting), want: allFor(time.Second)},
				{report: inRoleChange(ag.OperationSwitchover, ag.PhasePromoting), want: allButStatus},
			},
		},
		"a block": {
			others: maxActiveTurns,
			passes: []pass{{report: inRoleChange(ag.OperationFailover, ag.PhaseFencing, ag.Block{}), want: nothing}},
		},
		"a new group":                 {passes: []pass{{report: inRoleChange("", ag.PhaseCreating), want: nothing}}},
		"a repair without a failover": {passes: []pass{{report: actedWithoutWrites, want: nothing}}},
		"a silent primary":            {others: maxActiveTurns, passes: []pass{{report: silent, want: nothing}}},
		"a failed step":               {others: maxActiveTurns, passes: []pass{{report: nil, want: nothing}}},
	} {
		s := &Scheduler{}
		began := time.Now()

		for i := range c.others {
			s.Defer(ag.Key{Name: strconv.Itoa(i)}, suspected, began)
		}

		for i, p := range c.passes {
			if got := s.Defer(shop, p.report, began.Add(p.at)); got != p.want {
				t.Errorf("%s, pass %d: got %+v, want %+v", name, i, got, p.want)
			}

			if !p.want.Status && !p.writeFails {
				s.NoteStatusWritten(shop, ag.Writes{State: ag.WritesNoPrimary}, began.Add(p.at))
			}
		}
	}
}

func TestDefer_CountsOnlyFailoversInProgress(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	suspected := &agops.Report{Memory: ag.Memory{PrimaryFailure: &ag.Failure{}}}
	for i := range maxActiveTurns + 1 {
		w.Defer(ag.Key{Name: strconv.Itoa(i)}, suspected, time.Now())
	}

	w.Forget(ag.Key{Name: "0"})
	w.Defer(ag.Key{Name: "1"}, &agops.Report{}, time.Now())

	if w.Defer(shop, suspected, time.Now()).StatusDueIn > firstReportWithin {
		t.Error("a deleted group or a finished failover still counts")
	}
}
