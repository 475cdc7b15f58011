package scheduler

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// world is a Pacer with an engine that lets every group rest for a minute.
type world struct {
	*Scheduler
	registry *prometheus.Registry
	polling  bool
	queued   []string
}

func (w *world) AfterPass(*agops.Report) idle.Verdict {
	w.polling = true
	return idle.Verdict{IdleFor: time.Minute}
}

func (w *world) Stop(ag.Key) { w.polling = false }

// recorder is a queue that only lists what is added.
type recorder struct {
	priorityqueue.PriorityQueue[reconcile.Request]
	w *world
}

func (r recorder) AddWithOpts(o priorityqueue.AddOpts, items ...reconcile.Request) {
	r.w.queued = append(r.w.queued, fmt.Sprint(items[0].Name, " ", *o.Priority))
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{registry: prometheus.NewRegistry()}

	m, err := metrics.New(w.registry)
	if err != nil {
		t.Fatal(err)
	}

	w.Scheduler = &Scheduler{IdleWatcher: w, Metrics: m, queue: recorder{w: w}}

	return w
}

// shown returns groups_watched, groups_resting and groups_waiting.
func (w *world) shown(t *testing.T) (gauges [3]float64) {
	t.Helper()

	families, err := w.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range families {
		if i := slices.Index([]string{"watched", "resting", "waiting"},
			strings.TrimPrefix(f.GetName(), "kubectl_mssql_controller_groups_")); i >= 0 {
			gauges[i] = f.GetMetric()[0].GetGauge().GetValue()
		}
	}

	return gauges
}

// pass does what the reconciler does around a pass that has found this.
func (w *world) pass(t *testing.T, p Pass) {
	t.Helper()
	w.Admit(p.Group, true, p.Now)
	w.ScheduleNextPass(t.Context(), p, time.Second)
	w.Done(shop, p.Now)
}

var shop = ag.Key{Namespace: "sales", Name: "shop"}

func healthy() Pass {
	g, sc, report := statustest.HealthyGroup()
	g.Status.Phase = v1alpha1.PhaseHealthy
	g.Status.Conditions = []metav1.Condition{{LastTransitionTime: metav1.NewTime(statustest.Now.Add(-time.Hour))}}

	return Pass{GroupFacts: status.GroupFacts{Group: g, Scope: sc, Report: report, Now: statustest.Now}, Complete: true}
}

func TestAfter_AGroupRestsUnlessTheOperatorHasWorkForIt(t *testing.T) {
	t.Parallel()

	const awake = 1900 * time.Millisecond
	used := func(p *Pass, percent int64) {
		p.Report.Snapshot.Replicas[1].Manager.Volumes = []ag.VolumeUse{{
			Kind:           "data",
			UsedBytes:      percent << 30,
			AvailableBytes: (100 - percent) << 30,
		}}
	}
	for name, c := range map[string]struct {
		change   func(*Pass)
		after    time.Duration
		priority int
	}{
		"nothing": {change: func(p *Pass) { used(p, 10) }, after: time.Minute, priority: priorityRoutine},
		"a routine check": {
			change:   func(p *Pass) { p.Scope.RequeueUnlessIdle(15 * time.Second) },
			after:    time.Minute,
			priority: priorityRoutine,
		},
		"backups fail": {
			change:   func(p *Pass) { p.Scope.RequeueUnlessIdle(15 * time.Second); p.Backups.Failing = new(true) },
			after:    15 * time.Second,
			priority: priorityRoutine,
		},
		"a Secret is missing": {
			change:   func(p *Pass) { p.Scope.Requeue(5 * time.Second) },
			after:    5 * time.Second,
			priority: priorityRoutine,
		},
		"a volume is filling": {
			change:   func(p *Pass) { used(p, 82) },
			after:    15 * time.Second,
			priority: priorityRoutine,
		},
		"a recent transition": {
			change: func(p *Pass) {
				p.Group.Status.Conditions[0].LastTransitionTime.Time = p.Now.Add(-8 * time.Second)
			},
			after:    8 * time.Second,
			priority: priorityRoutine,
		},
		"another clock is fast": {
			change:   func(p *Pass) { p.Group.Status.Conditions[0].LastTransitionTime.Time = p.Now.Add(time.Hour) },
			after:    activeInterval,
			priority: priorityRoutine,
		},
		"a volume can grow": {
			change: func(p *Pass) {
				used(p, 10)
				p.Group.Spec.Storage.Growth = &v1alpha1.GrowthSpec{MaxSize: new(resource.MustParse("1Ti"))}
				p.Scope.Server = desired.For(p.Group)
			},
			after:    15 * time.Second,
			priority: priorityRoutine,
		},

		"no report": {change: func(p *Pass) { p.Report = nil }, after: awake, priority: priorityUsual},
		"a phase has failed": {
			change:   func(p *Pass) { p.Err = errors.New("x") },
			after:    awake,
			priority: priorityUsual,
		},
		"the status is old": {change: func(p *Pass) { p.Complete = false }, after: awake, priority: priorityUsual},
		"degraded": {
			change:   func(p *Pass) { p.Group.Status.Phase = v1alpha1.PhaseDegraded },
			after:    awake,
			priority: priorityUsual,
		},
		"the Service is late": {
			change:   func(p *Pass) { p.MissingRoute = &status.CutOff{WithinGrace: true} },
			after:    awake,
			priority: priorityUsual,
		},
		"a rollout": {
			change:   func(p *Pass) { p.Scope.Outdated = []string{"shop-1"} },
			after:    awake,
			priority: priorityUsual,
		},
		"a removal": {
			change:   func(p *Pass) { p.Scope.Retiring = []*corev1.Pod{{}} },
			after:    awake,
			priority: priorityUsual,
		},
		"a drain": {
			change:   func(p *Pass) { p.Scope.Draining = []string{"node"} },
			after:    awake,
			priority: priorityUsual,
		},
		"a request": {
			change: func(p *Pass) {
				p.Group.Status.LastRequest = &v1alpha1.LastRequestStatus{Result: v1alpha1.RequestRunning}
			},
			after:    awake,
			priority: priorityUsual,
		},
		"a restore": {
			change: func(p *Pass) {
				p.Group.Status.Restore = &v1alpha1.ServerRestoreStatus{Phase: v1alpha1.ServerRestoreJoining}
			},
			after:    awake,
			priority: priorityUsual,
		},
		"readers by their lag": {
			change:   func(p *Pass) { p.Group.Spec.ReadOnlyListener.MaxLagSeconds = new(int32(5)) },
			after:    awake,
			priority: priorityUsual,
		},
		"a write": {change: func(p *Pass) { p.Scope.Requeue(time.Second) }, after: awake, priority: priorityUsual},
		"a failover": {
			change: func(p *Pass) {
				p.Group.Status.Phase = v1alpha1.PhaseFailingOver
				p.Report.Authority.Operation = &ag.Operation{}
			},
			after:    awake,
			priority: priorityUrgent,
		},
	} {
		w := newWorld(t)
		p := healthy()
		w.pass(t, healthy())
		c.change(&p)

		got := w.ScheduleNextPass(t.Context(), p, awake)
		if got.RequeueAfter != c.after {
			t.Errorf("%s: next pass after %s, want %s", name, got.RequeueAfter, c.after)
		}

		if *got.Priority != c.priority {
			t.Errorf("%s: priority %d, want %d", name, *got.Priority, c.priority)
		}

		wantIdle := c.priority == priorityRoutine
		if w.polling != wantIdle {
			t.Errorf("%s: change polls run: %v, want %v", name, w.polling, wantIdle)
		}

		if (len(w.GroupsWithoutPasses()) == 1) != wantIdle {
			t.Errorf("%s: groups without passes %v, want idle: %v", name, w.GroupsWithoutPasses(), wantIdle)
		}
	}
}

func TestAfter_RestsGrowAfterAChangeOfTheSpec(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	p := healthy()
	w.ScheduleNextPass(t.Context(), p, time.Second)

	p.Group.Generation++
	var rests []int
	for range 8 {
		after := w.ScheduleNextPass(t.Context(), p, time.Second).RequeueAfter
		rests = append(rests, int(after.Seconds()))
		p.Now = p.Now.Add(after)
	}

	if want := []int{2, 2, 4, 8, 16, 32, 60, 60}; !slices.Equal(rests, want) {
		t.Errorf("rests of %v seconds, want %v", rests, want)
	}
}

func TestWakeAndForget_EndTheRest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.pass(t, healthy())

	if got := w.shown(t); got != [3]float64{1, 1} || w.GroupsWithoutPasses()[shop] != 3*time.Second {
		t.Errorf("at rest: watched and resting %v, Leases %v", got, w.GroupsWithoutPasses())
	}

	w.WakeOverdue(shop, 3*time.Second)

	if got := w.shown(t); got != [3]float64{1, 0} ||
		len(w.GroupsWithoutPasses()) > 0 ||
		!slices.Equal(w.queued, []string{"shop 10"}) {
		t.Errorf("woken: watched and resting %v, Leases %v, queued %q", got, w.GroupsWithoutPasses(), w.queued)
	}

	w.ScheduleNextPass(t.Context(), healthy(), time.Second)
	w.Forget(shop)

	if got := w.shown(t); got != [3]float64{} || len(w.GroupsWithoutPasses()) > 0 || w.polling {
		t.Errorf("deleted: watched and resting %v, Leases %v, glances %v", got, w.GroupsWithoutPasses(), w.polling)
	}
}

func TestArrivals_AGroupWithoutAPassComesBeforeOnesThatWantTheirNext(t *testing.T) {
	t.Parallel()
	q := priorityqueue.New[reconcile.Request](t.Name())
	defer q.ShutDown()
	degraded := reconcile.Request{}
	degraded.Name = "degraded"
	q.AddWithOpts(priorityqueue.AddOpts{Priority: new(priorityUsual)}, degraded)

	listed := event.CreateEvent{
		IsInInitialList: true,
		Object:          &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Name: "listed"}},
	}
	for _, h := range []handler.EventHandler{&handler.EnqueueRequestForObject{}, Arrivals()} {
		h.Create(t.Context(), listed, q)
	}

	if n := q.Len(); n != 2 {
		t.Fatalf("%d groups are queued", n)
	}

	if first, _ := q.Get(); first.Name != "listed" {
		t.Errorf("%s is first", first.Name)
	}
}
