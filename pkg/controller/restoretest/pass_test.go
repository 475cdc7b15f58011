package restoretest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

type sqlGroup = v1alpha1.SQLServerAvailabilityGroup

func named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "data", Name: name, UID: types.UID("uid-" + name)}
}

func group(name string) *sqlGroup {
	g := &sqlGroup{ObjectMeta: named(name)}
	g.Spec.Backup = &v1alpha1.BackupSpec{Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}}}
	g.Status.Phase = v1alpha1.PhaseHealthy
	g.Status.PrimaryReplica = name + "-0"
	g.Status.Backup = &v1alpha1.BackupStatus{Archive: "archive-1", LastFullTime: daysAgo(1)}

	return g
}

func runningPod(name string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: named(name),
		Spec:       corev1.PodSpec{NodeName: "n"},
		Status:     corev1.PodStatus{PodIP: "127.0.0.1"},
	}
}

// world has the group demo. The test plays the other reconcilers and the instance managers.
type world struct {
	*kube.Client
	t        *testing.T
	clock    *clocktesting.FakePassiveClock
	events   *events.FakeRecorder
	registry *prometheus.Registry
	metrics  *metrics.Metrics
	// answers replace those of instance managers that succeed.
	answers map[ag.ProofStep]ag.TaskAnswer
	// recheck is the last request to the source to check its backups.
	recheck ag.ProofTask
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{
		t:        t,
		clock:    clocktesting.NewFakePassiveClock(saturday),
		events:   events.NewFakeRecorder(99),
		registry: prometheus.NewRegistry(),
		answers:  map[ag.ProofStep]ag.TaskAnswer{},
	}
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(
		corev1.SchemeGroupVersion,
		&corev1.Pod{},
		&corev1.Secret{},
		&corev1.ServiceAccount{},
		&corev1.PersistentVolumeClaim{},
	)
	w.must(v1alpha1.AddToScheme(scheme))
	c := fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&sqlGroup{}, &v1alpha1.SQLServerInstance{}).
		WithObjects(group("demo"), group("two"), group("three"), runningPod("demo-0")).Build()
	w.Client = &kube.Client{Client: c, Live: c, Clock: w.clock, Recorder: w.events}
	var err error
	w.metrics, err = metrics.New(w.registry)
	w.must(err)

	return w
}

func (w *world) must(err error) {
	w.t.Helper()

	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) Task(_ context.Context, _ ag.Key, replica string, _ ag.Pod, t ag.Task) (ag.TaskAnswer, error) {
	if (replica == "demo-0") == (t.Proof.Step == ag.ProofCheck) {
		return ag.TaskAnswer{}, errors.New("the wrong server")
	}

	if t.Proof.Step == ag.ProofRecheck {
		w.recheck = *t.Proof
	}

	if a, ok := w.answers[t.Proof.Step]; ok {
		return a, nil
	}

	return ag.TaskAnswer{
		State:    ag.TaskDone,
		Testable: []backup.Testable{{Name: "hr", Bytes: gib}, {Name: "orders", Bytes: 2 * gib}},
		Proofs:   []backup.Proof{{Name: "hr"}, {Name: "orders", Marked: true}},
	}, nil
}

func (w *world) group(name string) *sqlGroup {
	g := &sqlGroup{}
	w.must(w.Get(w.t.Context(), client.ObjectKey{Namespace: "data", Name: name}, g))

	return g
}

// passes runs each pass in a new process, and returns the status of a group.
func (w *world) passes(name string, n int) *v1alpha1.RestoreTestStatus {
	w.t.Helper()

	for range n {
		_, err := (&Reconciler{Client: w.Client, Tasks: w, Metrics: w.metrics}).Pass(w.t.Context(), client.ObjectKey{
			Namespace: "data",
			Name:      name,
		}, &sqlGroup{})
		w.must(err)
	}

	return w.group(name).Status.RestoreTest
}

func (w *world) after(d time.Duration) *v1alpha1.RestoreTestStatus {
	w.t.Helper()
	w.clock.SetTime(w.clock.Now().Add(d))

	return w.passes("demo", 5)
}

func (w *world) edit(f func(*sqlGroup)) {
	g := w.group("demo")
	f(g)
	status := g.Status.DeepCopy()
	w.must(w.Update(w.t.Context(), g))
	g.Status = *status
	w.must(w.Status().Update(w.t.Context(), g))
}

func (w *world) request() {
	w.edit(func(g *sqlGroup) {
		metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationRestoreTest, "test-1")
	})
}

func instanceName() string { return sourceOf(group("demo")).instanceName() }

// instance returns the temporary instance, or nil.
func (w *world) instance() *v1alpha1.SQLServerInstance {
	i := &v1alpha1.SQLServerInstance{}

	err := w.Get(w.t.Context(), client.ObjectKey{Namespace: "data", Name: instanceName()}, i)
	if apierrors.IsNotFound(err) {
		return nil
	}

	w.must(err)

	return i
}

func (w *world) restored(r v1alpha1.ServerRestoreStatus) {
	i := w.instance()
	i.Status.Restore = &r
	w.must(w.Status().Update(w.t.Context(), i))
	w.must(client.IgnoreAlreadyExists(w.Create(w.t.Context(), runningPod(i.ReplicaName()))))
}

func (w *world) restoredAll() {
	w.restored(v1alpha1.ServerRestoreStatus{Phase: v1alpha1.ServerRestoreDone})
}

func (w *world) wantEnd(s *v1alpha1.RestoreTestStatus, result v1alpha1.RestoreTestOutcome, says string) {
	w.t.Helper()

	if s.Current != nil {
		w.t.Fatalf("the test is still running: %+v", s.Current)
	}

	if s.Last == nil {
		w.t.Fatal("no test has ended")
	}

	if s.Last.Result != result {
		w.t.Fatalf("want %s: %+v", result, s.Last)
	}

	if !strings.Contains(s.Last.Message, says) {
		w.t.Fatalf("want a message with %q: %+v", says, s.Last)
	}

	if i := w.instance(); i.IsRestoreTest() || (result == v1alpha1.RestoreTestFailed) != (s.Unproven != "") {
		w.t.Errorf("instance %v, unproven %q", i, s.Unproven)
	}
}

func (w *world) gauge(name string) (values []float64) {
	families, err := w.registry.Gather()
	w.must(err)

	for _, f := range families {
		if f.GetName() == name {
			for _, m := range f.GetMetric() {
				values = append(values, m.GetGauge().GetValue())
			}
		}
	}

	return values
}

func TestPass_RunsOnScheduleAndCleansUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.after(0)

	version := w.group("demo").ResourceVersion
	if s := w.after(day - time.Second); s.Current != nil || w.group("demo").ResourceVersion != version {
		t.Fatalf("before the slot: %+v", s)
	}

	if s := w.after(time.Second); s.Current.Phase != v1alpha1.RestoreTestRestoring ||
		s.Current.Databases[0].Marked ||
		!s.Current.Databases[1].Marked {
		t.Fatalf("at the slot: %+v", s.Current)
	}

	w.restoredAll()
	s := w.after(4 * time.Minute)
	w.wantEnd(s, v1alpha1.RestoreTestSucceeded, "2 databases (3.0GB); without a marker: hr")

	at := w.gauge("mssql_restore_test_timestamp_seconds")
	period := w.gauge("mssql_restore_test_period_seconds")

	if s.Databases[0].ProvenAt == nil {
		t.Errorf("the database is not proven: %+v", s.Databases)
	}

	if len(w.events.Events) != 2 {
		t.Errorf("%d events, want 2", len(w.events.Events))
	}

	if len(at) != 1 {
		t.Fatalf("the timestamps are %v, want one", at)
	}

	if at[0] != float64(w.clock.Now().Unix()) {
		t.Errorf("the timestamp is %v, want the current time", at[0])
	}

	if period[0] != week.Seconds() {
		t.Errorf("the period is %v, want a week", period[0])
	}

	version = w.group("demo").ResourceVersion
	if w.after(6 * day); w.group("demo").ResourceVersion != version {
		t.Error("the status was written at rest")
	}

	w.edit(func(g *sqlGroup) { g.Status.Backup.Archive = "archive-2" })

	if s := w.after(0); s.LastSuccess != nil || len(s.Databases) > 0 {
		t.Errorf("a new archive is proven: %+v", s)
	}

	w.after(week)
	w.edit(func(g *sqlGroup) { g.Spec.Backup = nil })

	if w.instance() == nil {
		t.Fatal("there is no temporary instance to remove")
	}

	if w.after(0) != nil {
		t.Error("the status remains after the removal of the policy")
	}

	if w.instance() != nil {
		t.Error("the temporary instance remains after the removal of the policy")
	}

	if len(w.gauge("mssql_restore_test_timestamp_seconds")) > 0 {
		t.Error("the metric remains after the removal of the policy")
	}
}

func TestPass_FailsWithTheDatabaseAndTheStep(t *testing.T) {
	t.Parallel()

	checked := func(proofs ...backup.Proof) func(*world) {
		return func(w *world) {
			w.answers[ag.ProofCheck] = ag.TaskAnswer{State: ag.TaskDone, Proofs: proofs}
			w.restoredAll()
		}
	}
	for says, c := range map[string]struct {
		change func(*world)
		proven bool
	}{
		"orders: DBCC CHECKDB: Msg 8928": {
			change: checked(backup.Proof{Name: "hr"}, backup.Proof{Name: "orders", Failure: "DBCC CHECKDB: Msg 8928"}),
			proven: true,
		},
		"; also failed: orders": {change: checked(), proven: false},
		"orders: restore: Msg 3183": {
			change: func(w *world) {
				w.restored(v1alpha1.ServerRestoreStatus{
					Phase:     v1alpha1.ServerRestoreRunning,
					Reason:    v1alpha1.ReasonRestoreIncomplete,
					Databases: []v1alpha1.RestoredDatabase{{Name: "orders", State: "Failed", Message: "Msg 3183"}},
				})
			},
			proven: true,
		},
		"restore: the store refuses": {
			change: func(w *world) {
				w.restored(v1alpha1.ServerRestoreStatus{
					Phase:   v1alpha1.ServerRestorePending,
					Reason:  v1alpha1.ReasonServerRestoreBlocked,
					Message: "the store refuses",
				})
			},
			proven: false,
		},
		"timeoutSeconds (1m0s); last step: restoring 2 databases (30%)": {
			change: func(w *world) {
				w.edit(func(g *sqlGroup) { g.Spec.Backup.RestoreTest = &v1alpha1.RestoreTestSpec{TimeoutSeconds: 60} })
				w.restored(v1alpha1.ServerRestoreStatus{
					Phase:      v1alpha1.ServerRestoreRunning,
					Reason:     v1alpha1.ReasonRestoringServer,
					Bytes:      37,
					TotalBytes: 100,
				})
			},
			proven: false,
		},
	} {
		w := newWorld(t)
		w.request()
		w.after(0)
		c.change(w)
		w.after(0)
		s := w.after(errorGracePeriod)
		w.wantEnd(s, v1alpha1.RestoreTestFailed, says)

		if entries := byName(s.Databases); (entries["hr"].ProvenAt != nil) != c.proven ||
			entries["orders"].ProvenAt != nil {
			t.Errorf("%s: %+v", says, s.Databases)
		}
	}
}

func TestPass_AFailedLogBackupIsTriedAgainAndASuccessClearsIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.answers[ag.ProofMark] = ag.TaskAnswer{State: ag.TaskFailed, Error: &ag.Error{Message: "orders: log backup: 403"}}
	w.request()

	if s := w.after(0); s.Current == nil {
		t.Fatalf("failed at once: %+v", s.Last)
	}

	w.wantEnd(w.after(errorGracePeriod), v1alpha1.RestoreTestFailed, "orders: log backup: 403")
	clear(w.answers)
	w.after(day)
	w.restoredAll()
	w.wantEnd(w.after(0), v1alpha1.RestoreTestSucceeded, "")
}

func TestPass_SkipsWhatCannotRun(t *testing.T) {
	t.Parallel()

	nothing := func(*world) {}
	for says, c := range map[string]struct {
		before, during func(*world)
		takes          time.Duration
	}{
		"after 1h: waiting for a node": {before: nothing, during: nothing, takes: time.Hour},
		"exceeded quota": {
			before: nothing,
			during: func(w *world) {
				i := w.instance()
				i.Status.Conditions = []metav1.Condition{{
					Type:    v1alpha1.ConditionConfigured,
					Reason:  v1alpha1.ReasonInvalidSpec,
					Message: "exceeded quota",
				}}
				w.must(w.Status().Update(t.Context(), i))
			},
			takes: 0,
		},
		"was paused": {
			before: nothing,
			during: func(w *world) { w.edit(func(g *sqlGroup) { g.Annotations[v1alpha1.AnnotationPaused] = "true" }) },
			takes:  0,
		},
		"was deleted": {
			before: nothing,
			during: func(w *world) { w.must(w.Delete(t.Context(), w.instance())) },
			takes:  0,
		},
		"hr: 1.0GB is above restoreTest.maxSize": {
			before: func(w *world) {
				w.edit(func(g *sqlGroup) {
					g.Spec.Backup.RestoreTest = &v1alpha1.RestoreTestSpec{MaxSize: new(resource.MustParse("1Mi"))}
				})
			},
			during: nothing,
			takes:  0,
		},
		"waiting for PVC": {
			before: func(w *world) {
				w.must(w.Create(t.Context(), &corev1.PersistentVolumeClaim{
					ObjectMeta: named("data-" + instanceName() + "-0"),
				}))
			},
			during: nothing,
			takes:  time.Hour,
		},
		"waiting for ServiceAccount": {
			before: func(w *world) {
				w.must(w.Create(t.Context(), &corev1.ServiceAccount{ObjectMeta: named(instanceName() + "-mssql")}))
			},
			during: nothing,
			takes:  time.Hour,
		},
		"waiting for instance": {
			before: func(w *world) {
				w.must(w.Create(t.Context(), &v1alpha1.SQLServerInstance{ObjectMeta: named(instanceName())}))
			},
			during: nothing,
			takes:  time.Hour,
		},
	} {
		w := newWorld(t)
		c.before(w)
		foreign := w.instance() != nil
		w.request()
		w.after(0)
		c.during(w)

		if c.takes > 0 && w.after(c.takes-time.Second).Current == nil {
			t.Errorf("%s: skipped too early", says)
		}

		w.wantEnd(w.after(time.Second), v1alpha1.RestoreTestSkipped, says)

		if foreign && w.instance() == nil {
			t.Error("another's instance was deleted")
		}
	}
}

func TestPass_WaitsForTheSource(t *testing.T) {
	t.Parallel()

	for says, change := range map[string]func(*sqlGroup){
		"resumed":     func(g *sqlGroup) { g.Annotations[v1alpha1.AnnotationPaused] = "true" },
		"writes":      func(g *sqlGroup) { g.Status.Phase = v1alpha1.PhaseFailingOver },
		"full backup": func(g *sqlGroup) { g.Status.Backup.LastFullTime = nil },
	} {
		w := newWorld(t)
		w.request()
		w.edit(change)

		if s := w.after(0); s.Current != nil || !strings.Contains(s.Waiting, says) {
			t.Errorf("%s: %+v", says, s)
		}
	}
}

func TestPass_RunsTwoTestsAtATime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.passes("two", 1)
	w.passes("three", 1)
	w.after(0)
	w.after(day)

	if w.passes("two", 1).Current == nil || w.passes("three", 1).Waiting == "" {
		t.Fatal("expected the second test to run, and the third to wait")
	}

	w.restoredAll()

	if w.after(0); w.passes("three", 1).Current == nil {
		t.Error("the third test does not follow the first")
	}

	// The cache does not show these yet.
	r := &Reconciler{Client: newWorld(t).Client}
	for i, name := range []string{"demo", "two", "three"} {
		if free, err := r.reserveTestSlot(t.Context(), sourceOf(group(name))); err != nil ||
			free != (i < maxConcurrentTests) {
			t.Errorf("%s: %t, %v", name, free, err)
		}
	}
}

func TestPass_FailsAtOnceUnlessWaitingCanHelp(t *testing.T) {
	t.Parallel()

	for _, r := range []v1alpha1.ServerRestoreStatus{
		{
			Reason:    v1alpha1.ReasonRestoreIncomplete,
			Databases: []v1alpha1.RestoredDatabase{{Name: "orders", State: "Failed", Message: "no usable full backup"}},
		},
		{
			Reason:   v1alpha1.ReasonServerRestoreBlocked,
			Obstacle: string(backup.ObstacleArchive),
			Message:  "no usable full backup",
		},
	} {
		w := newWorld(t)
		w.request()
		w.after(0)
		w.restored(v1alpha1.ServerRestoreStatus{
			Reason:   v1alpha1.ReasonServerRestoreBlocked,
			Obstacle: string(backup.ObstacleStore),
		})

		if s := w.after(0); s.Current == nil {
			t.Fatalf("does not wait for the store: %+v", s.Last)
		}

		w.restored(r)

		// An instance manager rejects a task without a marker.
		if w.wantEnd(w.after(0), v1alpha1.RestoreTestFailed, "no usable full backup"); w.recheck.Marker == "" {
			t.Error("the source was not told")
		}

		if len(w.recheck.Databases) != len(r.Databases) {
			t.Errorf("the source is to back up %+v", w.recheck.Databases)
		}
	}
}

func TestPass_NamesTheDamagedFilesThatASuccessfulTestWentAround(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	w.answers = map[ag.ProofStep]ag.TaskAnswer{ag.ProofCheck: {
		State:        ag.TaskDone,
		Proofs:       []backup.Proof{{Name: "hr"}, {Name: "orders"}},
		DamagedFiles: []string{"archive-1/data/a.bak"},
	}}
	w.request()
	w.after(0)
	w.restoredAll()

	if w.wantEnd(w.after(0), v1alpha1.RestoreTestSucceeded, ""); len(w.recheck.DamagedFiles) != 1 {
		t.Errorf("the source was told %+v", w.recheck)
	}
}

func TestPass_CountsTheDatabasesThatItLeavesOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.answers[ag.ProofList] = ag.TaskAnswer{
		State:          ag.TaskDone,
		Testable:       []backup.Testable{{Name: "hr"}, {Name: "orders"}},
		TotalDatabases: 6,
	}
	w.request()
	w.after(0)
	w.restoredAll()
	w.wantEnd(w.after(0), v1alpha1.RestoreTestSucceeded, "checked 2 of 6 databases")
}

func TestPass_ASmallDatabaseDoesNotProveALargeOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.answers[ag.ProofList] = ag.TaskAnswer{
		State:    ag.TaskDone,
		Testable: []backup.Testable{{Name: "hr", Bytes: gib}, {Name: "ledger", Bytes: 2048 * gib}},
	}
	w.after(0)

	for n := range 3 {
		w.after(week)
		w.restoredAll()

		if s := w.after(time.Minute); s.Last.Result != v1alpha1.RestoreTestSucceeded ||
			strings.Contains(s.Unproven, "proven ledger: 2.0TB is above") != (n == 2) {
			t.Errorf("after test %d: %+v, unproven %q", n, s.Last, s.Unproven)
		}
	}

	released.Check(t, "restore tests", func(_ *testing.T, r *released.Release) {
		if why := w.after(0).Unproven; why != "" {
			r.Broken("a database that no test takes", why)
		}
	})
}

func TestPass_TimesOutOnlyWithoutProgress(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request()
	w.after(0)

	for n := range int64(6) {
		w.answers[ag.ProofCheck] = (ag.TaskAnswer{State: ag.TaskRunning, Step: "checking hr", Advances: n})
		if n < 3 {
			w.restored(v1alpha1.ServerRestoreStatus{
				Phase:      v1alpha1.ServerRestoreRunning,
				Reason:     v1alpha1.ReasonRestoringServer,
				Bytes:      n + 1,
				TotalBytes: 100,
			})
		} else {
			w.restoredAll()
		}

		if s := w.after(3 * time.Hour); s.Current == nil {
			t.Fatalf("ended in round %d: %+v", n, s.Last)
		}
	}

	w.wantEnd(w.after(4*time.Hour), v1alpha1.RestoreTestFailed, "no progress for 4h")
}

// unansweringReader returns its error, and leaves the object empty.
type unansweringReader struct {
	client.Reader
	err error
}

func (r unansweringReader) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return r.err
}

func TestPass_KeepsItsInstanceWhileTheAPIServerDoesNotAnswer(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	w.after(0)
	w.after(day)

	for _, err := range []error{errors.New("refused"), context.DeadlineExceeded} {
		w.Live = unansweringReader{Reader: w, err: err}
		r := &Reconciler{Client: w.Client, Tasks: w, Metrics: w.metrics}

		_, passErr := r.Pass(t.Context(), client.ObjectKey{Namespace: "data", Name: "demo"}, &sqlGroup{})
		if passErr == nil || w.instance() == nil {
			t.Fatalf("after %q, the pass returns %v, and the instance is %v", err, passErr, w.instance())
		}
	}
}
