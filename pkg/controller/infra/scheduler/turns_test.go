package scheduler

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func numbered(i int) *v1alpha1.SQLServerAvailabilityGroup {
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	g.Name = fmt.Sprint(i)

	return g
}

func (w *world) admits(g *v1alpha1.SQLServerAvailabilityGroup) bool {
	return w.Admit(g, false, statustest.Now) == nil
}

// fill gives all turns to other groups.
func (w *world) fill(t *testing.T) {
	t.Helper()

	for i := range maxActiveTurns {
		if !w.admits(numbered(i)) {
			t.Fatalf("group %d waits although a turn is free", i)
		}
	}
}

func TestAdmit_GroupsTakeTurnsInTheOrderInWhichTheyCame(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	now := statustest.Now

	if w.fill(t); w.HasWaitingGroups() {
		t.Error("groups that have a turn count as waiting")
	}

	for _, i := range []int{20, 21, 22, 23, 21, 20} { // an event neither ends the wait nor costs the place
		if w.admits(numbered(i)) {
			t.Errorf("group %d does not wait", i)
		}
	}

	if got := w.shown(t); got != [3]float64{0, 0, 4} || len(w.GroupsWithoutPasses()) != 4 || !w.HasWaitingGroups() {
		t.Errorf("gauges %v, and the Leases of %v are watched", got, w.GroupsWithoutPasses())
	}

	if w.Admit(numbered(22), true, now) != nil {
		t.Error("a pressing group waits")
	}

	w.Done(keyOf(numbered(22)), now) // it had no turn to give
	w.Done(keyOf(numbered(0)), now)

	if w.admits(numbered(0)) {
		t.Error("a group has passed those that came before it")
	}

	w.Forget(keyOf(numbered(20))) // it had the turn
	w.Done(keyOf(numbered(1)), now)

	if want := []string{"20 0", "21 0", "23 0"}; !slices.Equal(w.queued, want) {
		t.Errorf("queued %q, want %q", w.queued, want)
	}

	if !w.admits(numbered(21)) || !w.admits(numbered(23)) || w.admits(numbered(0)) {
		t.Error("a turn is lost or given twice")
	}
}

func TestAdmit_PassesThatWaitForServersDoNotStopTheOthers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fill(t)

	var due []time.Duration
	for i := range 3 * maxActiveTurns {
		due = append(due, w.Admit(numbered(maxActiveTurns+i), false, statustest.Now).RequeueAfter)
	}

	for i, after := range due { // no pass ever ends
		if w.Admit(numbered(maxActiveTurns+i), false, statustest.Now.Add(after)) != nil {
			t.Errorf("group %d is told to come back after %s, and then still waits", i, after)
		}
	}

	if want := []time.Duration{
		2 * time.Second,
		4 * time.Second,
		6 * time.Second,
	}; !slices.Equal(slices.Compact(due), want) {
		t.Errorf("the groups are told to come back after %v, want %v", due, want)
	}
}

func TestAdmit_AWakeWaitsOnlyIfAnOverloadCanHaveCausedIt(t *testing.T) {
	t.Parallel()

	for cause, want := range map[idle.Cause]bool{
		idle.Changed:     true,
		idle.Failed:      true,
		idle.Unreachable: false,
	} {
		w := newWorld(t)
		w.pass(t, healthy())
		w.fill(t)
		w.Wake(shop, cause)

		if got := w.admits(healthy().Group); got != want {
			t.Errorf("%s: admitted %v", cause, got)
		}

		if w.Done(shop, statustest.Now); w.admits(healthy().Group) {
			t.Errorf("%s: the pass after the next does not wait either", cause)
		}
	}
}

func TestAdmit_ALeaseThatIsLongOverdueEndsTheWait(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.pass(t, healthy())
	w.fill(t)

	if w.admits(healthy().Group) || w.GroupsWithoutPasses()[shop] != 3*time.Second {
		t.Fatalf("a resting group whose routine pass is due: Leases %v", w.GroupsWithoutPasses())
	}

	if w.WakeOverdue(shop, 5*time.Second); w.admits(healthy().Group) || w.GroupsWithoutPasses()[shop] != 6*time.Second {
		t.Fatalf("after one late renewal: Leases %v", w.GroupsWithoutPasses())
	}

	if w.WakeOverdue(shop, 6*time.Second); !w.admits(healthy().Group) || len(w.GroupsWithoutPasses()) > 0 {
		t.Errorf("the group still waits: Leases %v", w.GroupsWithoutPasses())
	}
}

func TestAdmit_AGroupWhoseClientsWaitNeedsNoTurn(t *testing.T) {
	t.Parallel()

	lost := func(reach ag.Reach, unrenewed time.Duration) func(*Pass) {
		return func(p *Pass) {
			p.Report.Snapshot.Replicas[0].Local = ag.Local{Reach: reach}
			p.Report.Memory.PrimaryFailure = &ag.Failure{}
			p.Report.Decision.Watch.Reads.Last = p.Report.Decision.Watch.RenewalSeenAt + unrenewed
		}
	}
	for name, c := range map[string]struct {
		change func(*Pass)
		want   bool
	}{
		"degraded":            {change: func(*Pass) {}, want: false},
		"the pass has failed": {change: func(p *Pass) { p.Report = nil }, want: false},
		"a role change":       {change: func(p *Pass) { p.Report.Authority.Operation = &ag.Operation{} }, want: true},
		"commits are blocked": {
			change: func(p *Pass) {
				p.Report.Decision.Blocks = []ag.Block{{
					Reason:  ag.ReasonCommitsWait,
					Replica: "shop-0",
					Message: "no secondary responds",
				}}
			},
			want: true,
		},
		"the Service does not route to the primary": {
			change: func(p *Pass) {
				p.Report.Snapshot.Replicas[0].Pod.RoleLabel = ag.RoleUnknown
			},
			want: true,
		},
		"the primary is cut off": {
			change: func(p *Pass) { lost(ag.ReachTimeout, 0)(p); p.Report.Decision.Watch.IsolatedSince = 1 },
			want:   true,
		},
		"its node is being drained": {
			change: func(p *Pass) { p.Report.Decision.Watch.Drain.Replica = "shop-0" },
			want:   true,
		},
		"slow, and nothing renews its Lease": {
			change: func(p *Pass) {
				lost(ag.ReachTimeout, time.Hour)(p)
				p.Group.Spec.ClusterType = v1alpha1.ClusterTypeNone
			},
			want: false,
		},
		"the primary refuses":           {change: lost(ag.ReachRefused, 0), want: true},
		"the primary is slow":           {change: lost(ag.ReachTimeout, 5*time.Second), want: false},
		"and its Lease is long overdue": {change: lost(ag.ReachTimeout, 6*time.Second), want: true},
	} {
		w := newWorld(t)
		p := healthy()
		p.Group.Status.Phase = v1alpha1.PhaseDegraded
		c.change(&p)
		w.pass(t, p)
		w.fill(t)

		if got := w.admits(p.Group); got != c.want {
			t.Errorf("%s: admitted %v", name, got)
		}
	}
}

func TestAdmit_AChangedAnnotationNeedsNoTurn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	p := healthy()
	p.Group.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}
	w.fill(t)

	if w.admits(p.Group) {
		t.Error("an annotation that is older than the process ends the wait")
	}

	if w.pass(t, p); w.admits(p.Group) || !w.admits(healthy().Group) {
		t.Error("the group must wait, but not after its annotation is removed")
	}
}

func TestAdmit_SlowPassesLeaveWorkersToThePressingGroups(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	admitted := 0
	for i := range 2 * maxTurns { // no pass ever ends
		if w.Admit(numbered(i), false, statustest.Now.Add(time.Duration(i)*activeTurnDuration)) == nil {
			admitted++
		}
	}

	if admitted != maxTurns {
		t.Errorf("%d passes are in progress", admitted)
	}
}

func TestAdmit_ALeaseThatNothingRenewsIsNeverOverdue(t *testing.T) {
	t.Parallel()
	w := newWorld(t)

	g := healthy().Group
	g.Spec.ClusterType = v1alpha1.ClusterTypeNone
	if w.fill(t); w.admits(g) || len(w.GroupsWithoutPasses()) > 0 {
		t.Errorf("the Leases of %v are watched", w.GroupsWithoutPasses())
	}
}

// Workers read the clock before they get the lock, so an earlier time can follow a later one.
func TestAdmit_AnEarlierTimeGivesNoFurtherTurn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fill(t)

	if w.Admit(numbered(maxActiveTurns), false, statustest.Now.Add(activeTurnDuration)) != nil ||
		w.admits(numbered(maxActiveTurns+1)) {
		t.Error("the first group must get a turn, and the second must wait")
	}
}
