package controller

import (
	"context"
	"fmt"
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/group"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

const moreMemory = `{"spec":{"resources":{"limits":{"memory":"5Gi"}}}}`

// rolloutGroup is the healthy group shop, whose primary is shop-0.
type rolloutGroup struct {
	apiServer
	t            *testing.T
	ns, nodeName string
	r            *group.Reconciler
	report       agops.Report
	clock        *clocktesting.FakeClock
}

func newRolling(t *testing.T) *rolloutGroup {
	t.Helper()
	w := &rolloutGroup{
		apiServer: needAPIServer(t),
		t:         t,
		report:    healthyReport("shop-0"),
		clock:     clocktesting.NewFakeClock(time.Now()),
	}
	w.ns, w.nodeName = w.namespace(t), w.node(t, "boot-1", true)
	w.createGroup(t, w.ns, "shop", goodPassword)
	w.r, _ = groupReconciler(w.cli, w.cli, &fakeEngine{
		answer: func(ag.Key) (agops.Report, error) { return w.report, nil },
	})
	w.r.Clock = w.clock
	w.passes()

	for i := range 3 {
		w.run(t, w.ns, fmt.Sprintf("shop-%d", i), w.nodeName)
	}

	w.publish(t, w.ns, "shop-0")
	w.passes()

	return w
}

func (w *rolloutGroup) passes() { pass(w.t, w.r, w.ns, "shop", 2) }

func (w *rolloutGroup) patch(text string) {
	w.t.Helper()

	if err := w.cli.Patch(
		w.t.Context(), w.group(w.t, w.ns, "shop"), client.RawPatch(types.MergePatchType, []byte(text)),
	); err != nil {
		w.t.Fatal(err)
	}

	w.passes()
}

func (w *rolloutGroup) annotate(key, value string) {
	w.patch(fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, key, value))
}

func (w *rolloutGroup) stopping(name string) bool {
	return w.pod(w.t, w.ns, name).DeletionTimestamp != nil
}

// restart lets a deleted pod stop, and runs its successor.
func (w *rolloutGroup) restart(name string) {
	w.t.Helper()
	w.end(w.t, w.ns, name)
	w.passes()
	w.deletePod(w.t, w.ns, name, 0)

	if w.passes(); w.pod(w.t, w.ns, name) == nil {
		w.t.Fatalf("%s does not come back", name)
	}

	w.run(w.t, w.ns, name, w.nodeName)
	w.passes()
}

func (w *rolloutGroup) wantPaused(want bool) {
	w.t.Helper()

	g := w.group(w.t, w.ns, "shop")
	if policy, err := kubestore.PolicyFromGroup(g); err != nil ||
		policy.Paused != want ||
		(g.Status.Phase == v1alpha1.PhasePaused) != want {
		w.t.Errorf("phase %s, the engine is paused: %t, want %t (%v)", g.Status.Phase, policy.Paused, want, err)
	}
}

func TestRunning_APauseLetsTheReplacedReplicaComeBack(t *testing.T) {
	t.Parallel()

	for name, then := range map[string]func(*rolloutGroup){
		"it comes back": func(w *rolloutGroup) {
			r := w.report.Snapshot.Find("shop-2")
			// only the engine ends that
			r.Local.Role = ag.RoleResolving
			r.SeenByPrimary.Connected = false
			w.restart("shop-2")
			w.wantPaused(false)
			w.report = healthyReport("shop-0")
		},
		"it takes too long": func(w *rolloutGroup) { w.clock.Step(11 * time.Minute) },
		"a person insists":  func(w *rolloutGroup) { w.annotate(v1alpha1.AnnotationPauseNote, `{"now":true}`) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newRolling(t)
			w.patch(moreMemory)
			w.annotate(v1alpha1.AnnotationPaused, "true")
			w.wantPaused(false)
			then(w)
			w.passes()

			if w.wantPaused(true); w.stopping("shop-1") {
				t.Error("the rollout has continued")
			}
		})
	}
}

func TestRunning_ARolloutWaitsForAnInitScript(t *testing.T) {
	t.Parallel()
	type database = v1alpha1.SQLServerDatabase

	for name, then := range map[string]func(*rolloutGroup, *database){
		"it fails": func(w *rolloutGroup, d *database) {
			d.Status.Init.Phase = v1alpha1.InitFailed
			if err := w.cli.Status().Update(w.t.Context(), d); err != nil {
				w.t.Fatal(err)
			}

			w.passes()

			if c := status.FindCondition(
				w.group(w.t, w.ns, "shop").Status.Conditions, v1alpha1.ConditionDatabasesJoined,
			); c.Reason != v1alpha1.ReasonInitFailed {
				w.t.Errorf("%+v", c)
			}
		},
		"the primary fails": func(w *rolloutGroup, _ *database) {
			w.end(w.t, w.ns, "shop-0")

			w.report = healthyReport("shop-1")
			if pass(w.t, w.r, w.ns, "shop", 1); w.group(w.t, w.ns, "shop").Status.PrimaryReplica != "shop-1" {
				w.t.Error("the failover is held up")
			}
		},
		"it takes too long": func(w *rolloutGroup, _ *database) {
			w.clock.Step(2 * time.Hour) // which the rollout may have spent on other work

			if w.passes(); w.stopping("shop-0") {
				w.t.Error("the script is interrupted early")
			}

			w.clock.Step(5 * time.Hour)
		},
		"an answer is lost": func(w *rolloutGroup, d *database) {
			for _, reason := range []string{v1alpha1.ReasonServerUnavailable, v1alpha1.ReasonInitFailed} {
				if w.passes(); w.stopping("shop-0") {
					w.t.Fatal("the script is interrupted")
				}

				d.Status.Conditions[0].Reason = reason
				if err := w.cli.Status().Update(w.t.Context(), d); err != nil {
					w.t.Fatal(err)
				}
			}
		},
		"a person insists": func(w *rolloutGroup, _ *database) {
			w.annotate(v1alpha1.AnnotationRequest, `{"id":"r1","kind":"restart","target":"shop-0"}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newRolling(t)

			d := &database{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "erp"}}
			d.Spec.ServerRef.Name = "shop"
			if err := w.cli.Create(t.Context(), d); err != nil {
				t.Fatal(err)
			}

			d.Status.Init = &v1alpha1.DatabaseInitStatus{ID: "run", Phase: v1alpha1.InitRunning, Replica: "shop-0"}
			d.Status.Conditions = []metav1.Condition{{
				Type:               "Ready",
				Status:             "False",
				Reason:             v1alpha1.ReasonInitializing,
				LastTransitionTime: metav1.Now(),
			}}
			if err := w.cli.Status().Update(t.Context(), d); err != nil {
				t.Fatal(err)
			}

			w.report.Snapshot.Find("shop-0").Local.UserDatabases = []ag.UserDatabase{{Name: "erp"}}
			w.patch(moreMemory)
			w.restart("shop-2")
			w.restart("shop-1")
			w.passes()

			s := w.group(t, w.ns, "shop").Status
			if s.OutsideDatabases[0].Reason != v1alpha1.ReasonJoining {
				t.Errorf("%+v", s.OutsideDatabases)
			}

			says := status.FindCondition(s.Conditions, v1alpha1.ConditionRollingChange).Message
			if w.stopping("shop-0") ||
				!strings.Contains(says, "init scripts of database erp") ||
				!strings.Contains(says, "restart shop shop-0 -n "+w.ns) {
				t.Fatalf("it does not wait: %s", says)
			}

			old := w.pod(t, w.ns, "shop-0").UID
			then(w, d)

			if w.passes(); !w.stopping("shop-0") && w.pod(t, w.ns, "shop-0").UID == old {
				t.Error("it still waits")
			}
		})
	}
}

func TestRunning_AnInstanceKeepsItsPodForABackupAndForUpgradeScripts(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	if err := a.cli.Create(t.Context(),
		object(t, "kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\"}", ns)); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	var login, lost error
	manager := ag.ManagerStatus{Archive: &backup.Summary{Running: &backup.Progress{Database: "erp"}}}
	r.Manager = func(context.Context, ag.Key, string, ag.Pod) (ag.ManagerStatus, error) { return manager, lost }
	r.Version = func(context.Context, ag.Key, string, ag.Pod) (string, error) { return "16.0.4135.4", login }
	pass(t, r, ns, "db", 1)
	a.run(t, ns, "db-0", a.node(t, "boot-1", true))
	a.podStatus(t, a.pod(t, ns, "db-0"), func(s *corev1.PodStatus) {
		s.PodIP = "127.0.0.1"
		s.PodIPs = nil
	})
	pass(t, r, ns, "db", 2)

	if err := a.cli.Patch(
		t.Context(), a.instance(t, ns, "db"), client.RawPatch(types.MergePatchType, []byte(moreMemory)),
	); err != nil {
		t.Fatal(err)
	}

	wants := func(stopping bool, text string) {
		t.Helper()
		pass(t, r, ns, "db", 2)

		says := status.FindCondition(a.instance(t, ns, "db").Status.Conditions, v1alpha1.ConditionRollingChange).Message
		if (a.pod(t, ns, "db-0").DeletionTimestamp != nil) != stopping || !strings.Contains(says, text) {
			t.Fatalf("%q lacks %q, or the pod is not as it says", says, text)
		}
	}
	wants(false, "backup of database erp")
	manager, lost = ag.ManagerStatus{}, context.DeadlineExceeded
	wants(false, "does not respond")
	lost, login = nil, &ag.Error{Kind: ag.ErrMsg, Number: ag.MsgUpgradeScripts}
	a.podStatus(t, a.pod(t, ns, "db-0"), func(s *corev1.PodStatus) { s.Conditions = nil })
	wants(false, "upgrade scripts")
	login, manager.NotOnline = nil, []ag.NotOnline{{Name: "erp", State: ag.DatabaseRecovering}}
	wants(false, "recovering a database")
	manager.NotOnline = nil
	wants(true, "is being replaced")
}
