package controller

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/standalone"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const aDay = 24 * time.Hour

// instanceWithWindow is the running instance db, whose window opens on the first of each month at 03:00, for an hour.
type instanceWithWindow struct {
	apiServer
	t            *testing.T
	ns, nodeName string
	r            *standalone.Reconciler
	clock        *clocktesting.FakeClock
	manager      ag.ManagerStatus
	// opens is the start of the next window, 20 days from now.
	opens time.Time
}

func newWindowed(t *testing.T) *instanceWithWindow {
	t.Helper()
	w := &instanceWithWindow{
		apiServer: needAPIServer(t),
		t:         t,
		opens:     time.Date(time.Now().Year()+1, time.April, 1, 3, 0, 0, 0, time.UTC),
	}

	w.ns, w.nodeName, w.clock = w.namespace(t), w.node(t, "boot-1", true),
		clocktesting.NewFakeClock(w.opens.Add(-20*aDay))
	spec := `{acceptEula: "Y", restartWindow: {schedule: "0 3 1 * *"}, storage: {storageClassName: ` +
		w.storageClass(t, true) + `}}`
	if err := w.cli.Create(t.Context(),
		object(t, "kind: SQLServerInstance\nmetadata: {name: db}\nspec: "+spec, w.ns)); err != nil {
		t.Fatal(err)
	}

	w.r, _ = instanceReconciler(w.cli, w.cli)
	w.r.Clock = w.clock
	w.r.Manager = func(context.Context, ag.Key, string, ag.Pod) (ag.ManagerStatus, error) { return w.manager, nil }
	w.r.Version = func(context.Context, ag.Key, string, ag.Pod) (string, error) { return "16.0.4135.4", nil }
	pass(t, w.r, w.ns, "db", 1)
	w.bind(t, w.ns, "data-db-0")
	w.run(t, w.ns, "db-0", w.nodeName)
	pod := w.pod(t, w.ns, "db-0")
	w.podStatus(t, pod, func(s *corev1.PodStatus) {
		s.PodIP = "127.0.0.1"
		s.PodIPs = nil
	})
	w.manager = ag.ManagerStatus{
		Reach:      ag.ReachOK,
		Level:      ag.ManagerLevel,
		PodUID:     string(pod.UID),
		StartedAgo: time.Hour,
	}
	w.wants(v1alpha1.ReasonRolloutComplete)

	return w
}

func (w *instanceWithWindow) patch(text string) {
	w.t.Helper()

	if err := w.cli.Patch(
		w.t.Context(), w.instance(w.t, w.ns, "db"), client.RawPatch(types.MergePatchType, []byte(text)),
	); err != nil {
		w.t.Fatal(err)
	}
}

func (w *instanceWithWindow) condition(kind string) metav1.Condition {
	return status.FindCondition(w.instance(w.t, w.ns, "db").Status.Conditions, kind)
}

// wants runs passes, and checks the condition RollingChange and that the pod stops only if the rollout is in progress.
func (w *instanceWithWindow) wants(reason string, texts ...string) {
	w.t.Helper()
	pass(w.t, w.r, w.ns, "db", 2)

	c := w.condition(v1alpha1.ConditionRollingChange)
	stopping := w.pod(w.t, w.ns, "db-0").DeletionTimestamp != nil
	if c.Reason != reason || stopping != (reason == v1alpha1.ReasonRolloutInProgress) {
		w.t.Fatalf("want %s; the pod stops: %t, %+v", reason, stopping, c)
	}

	for _, text := range texts {
		if !strings.Contains(c.Message, text) {
			w.t.Errorf("%q lacks %q", c.Message, text)
		}
	}
}

// rests checks that a pass writes nothing, and returns the time until the next one.
func (w *instanceWithWindow) rests() time.Duration {
	w.t.Helper()

	before := w.instance(w.t, w.ns, "db").ResourceVersion
	result, err := w.r.Reconcile(w.t.Context(), requestFor(w.ns, "db"))
	if err != nil || w.instance(w.t, w.ns, "db").ResourceVersion != before {
		w.t.Errorf("the pass has written, or failed: %v", err)
	}

	return result.RequeueAfter
}

func TestWindow_AChangeWaitsUntilItOpens(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)
	idle := w.rests()
	w.patch(moreMemory)
	w.wants(v1alpha1.ReasonRestartScheduled, "not applied yet", humanize.RFC3339(w.opens),
		"kubectl mssql restart db -n "+w.ns)

	if c := w.condition(v1alpha1.ConditionProblemFound); c.Status == metav1.ConditionTrue {
		t.Errorf("%+v", c)
	}

	w.clock.Step(aDay)

	if again := w.rests(); again != idle {
		t.Errorf("the next pass is due in %s, and without a change in %s", again, idle)
	}

	w.clock.SetTime(w.opens.Add(-3 * time.Second))

	if again := w.rests(); again != 3*time.Second {
		t.Errorf("3s before the window, the next pass is due in %s", again)
	}

	w.clock.SetTime(w.opens)
	w.wants(v1alpha1.ReasonRolloutInProgress)
	w.clock.Step(2 * time.Hour) // the new pod does not wait for the next window
	w.replaced(t, w.r, w.ns, "db-0", w.nodeName)
	w.wants(v1alpha1.ReasonRolloutComplete)
}

func TestWindow_WhatDoesNotWait(t *testing.T) {
	t.Parallel()

	for name, then := range map[string]func(*instanceWithWindow){
		"a request": func(w *instanceWithWindow) {
			w.patch(`{"metadata":{"annotations":{"kubectl-mssql.io/request":"{\"id\":\"r1\",\"kind\":\"restart\"}"}}}`)
		},
		"a server that is down": func(w *instanceWithWindow) {
			w.podStatus(w.t, w.pod(w.t, w.ns, "db-0"), func(s *corev1.PodStatus) { s.Conditions = nil })
		},
		"a certificate that expires first": func(w *instanceWithWindow) {
			w.manager.ServesUntil = w.opens.Add(aDay)
			w.wants(v1alpha1.ReasonRestartScheduled)
			w.manager.ServesUntil = w.opens.Add(-aDay)
		},
		"a removed window": func(w *instanceWithWindow) { w.patch(`{"spec":{"restartWindow":null}}`) },
		"a longer window": func(w *instanceWithWindow) {
			w.clock.SetTime(w.opens.Add(time.Hour))
			w.wants(v1alpha1.ReasonRestartScheduled)
			w.patch(`{"spec":{"restartWindow":{"durationSeconds":7200}}}`)
		},
		"another time zone": func(w *instanceWithWindow) {
			w.clock.SetTime(w.opens.Add(-2 * time.Hour))
			w.patch(`{"spec":{"timezone":"Europe/Berlin"}}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWindowed(t)
			w.patch(moreMemory)
			w.wants(v1alpha1.ReasonRestartScheduled)
			then(w)
			w.wants(v1alpha1.ReasonRolloutInProgress)
		})
	}
}

func TestWindow_ARenewedCertificateUsesTheLastWindowBeforeTheExpiry(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)
	w.manager.ServesUntil = w.opens.Add(20 * aDay)
	w.wants(v1alpha1.ReasonRolloutComplete)
	w.clock.SetTime(w.opens)
	w.wants(v1alpha1.ReasonRolloutInProgress)
}

func TestWindow_ThatNeverOpensRestartsNothing(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)
	w.patch(`{"spec":{"restartWindow":{"schedule":"0 3 31 4 *"}}}`)
	w.wants(v1alpha1.ReasonRolloutComplete)

	if c := w.condition(v1alpha1.ConditionConfigured); c.Reason != v1alpha1.ReasonInvalidSpec ||
		!strings.Contains(c.Message, "spec.restartWindow never opens") {
		t.Errorf("%+v", c)
	}

	w.patch(moreMemory)
	w.wants(v1alpha1.ReasonRolloutWaits, "spec.restartWindow is invalid", "restart db")
	w.manager.ServesUntil = w.clock.Now().Add(aDay)
	w.wants(v1alpha1.ReasonRolloutInProgress)
}

func TestWindow_AChangeThatCannotWorkIsReportedBeforeIt(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)
	w.patch(`{"spec":{"priorityClassName":"no-such-class"}}`)
	w.wants(v1alpha1.ReasonRolloutWaits, "a new pod could not start")
}

func TestWindow_RunningWorkCostsOneWindowAtMost(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)
	idle := w.rests()
	next := w.opens.AddDate(0, 1, 0)
	w.manager.Archive = &backup.Summary{Running: &backup.Progress{Database: "erp"}}
	w.patch(moreMemory)
	w.clock.SetTime(w.opens)
	w.wants(v1alpha1.ReasonRolloutWaits, "backup of database erp",
		"window closes at "+humanize.RFC3339(w.opens.Add(time.Hour)))
	w.clock.Step(7 * time.Hour)
	w.wants(v1alpha1.ReasonRestartScheduled, humanize.RFC3339(next))

	if again := w.rests(); again != idle {
		t.Errorf("the next pass is due in %s, and without a change in %s", again, idle)
	}

	w.clock.SetTime(next)
	w.wants(v1alpha1.ReasonRolloutWaits, humanize.RFC3339(next.Add(30*time.Minute))+" at the latest")
	w.clock.Step(30 * time.Minute)
	w.wants(v1alpha1.ReasonRolloutInProgress)
}

func TestWindow_AVolumeThatNeedsARemountWaitsUntilItIsAlmostFull(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)
	w.patch(`{"spec":{"storage":{"dataVolumeSize":"20Gi"}}}`)
	w.wants(v1alpha1.ReasonRolloutComplete)

	claim := &corev1.PersistentVolumeClaim{}
	if err := w.cli.Get(t.Context(), types.NamespacedName{Namespace: w.ns, Name: "data-db-0"}, claim); err != nil {
		t.Fatal(err)
	}

	claim.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
		Type:               corev1.PersistentVolumeClaimFileSystemResizePending,
		Status:             corev1.ConditionTrue,
		LastTransitionTime: metav1.NewTime(w.clock.Now().Add(-time.Hour)),
	}}
	if err := w.cli.Status().Update(t.Context(), claim); err != nil {
		t.Fatal(err)
	}

	w.wants(v1alpha1.ReasonRestartScheduled, "mounted again")

	if c := w.condition(v1alpha1.ConditionProgressing); c.Status != metav1.ConditionFalse ||
		w.condition(v1alpha1.ConditionStorageResizing).Reason != v1alpha1.ReasonRestartScheduled {
		t.Errorf("%+v", c)
	}

	w.manager.Volumes = []ag.VolumeUse{{Kind: "data", TotalBytes: 10 << 30, UsedBytes: 10 << 30}}
	w.wants(v1alpha1.ReasonRolloutInProgress)
}

func TestWindow_AFailedPassDoesNotAnnounceARestart(t *testing.T) {
	t.Parallel()
	w := newWindowed(t)
	w.patch(moreMemory)
	w.wants(v1alpha1.ReasonRestartScheduled)
	i := w.instance(t, w.ns, "db")
	sc := scope.New(desired.For(i), i)
	sc.Pods["db-0"], sc.Outdated = w.pod(t, w.ns, "db-0"), []string{"db-0"}
	status.InstanceFacts{Instance: i, Scope: sc, Err: context.DeadlineExceeded, Now: w.clock.Now()}.Fill(&i.Status)

	if c := status.FindCondition(
		i.Status.Conditions, v1alpha1.ConditionRollingChange,
	); c.Reason != v1alpha1.ReasonRestartScheduled {
		t.Errorf("%+v", c)
	}
}
