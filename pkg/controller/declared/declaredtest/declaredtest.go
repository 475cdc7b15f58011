// Package declaredtest provides fakes and helpers for the tests of the reconcilers of databases and logins.
package declaredtest

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clienttesting "k8s.io/client-go/testing"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Namespace is the namespace of all test objects.
const Namespace = "data"

// Manager is a fake instance manager that responds to tasks.
type Manager struct {
	Answer ag.TaskAnswer
	Err    error
	Asked  []ag.Task
}

// Task records the task and returns the response that the test has set.
func (m *Manager) Task(_ context.Context, _ ag.Key, _ string, _ ag.Pod, t ag.Task) (ag.TaskAnswer, error) {
	m.Asked = append(m.Asked, t)
	return m.Answer, m.Err
}

// Last returns the most recent task.
func (m *Manager) Last() ag.Task { return m.Asked[len(m.Asked)-1] }

// Scheme returns a scheme with the built-in kinds of Kubernetes and those of the operator.
func Scheme(t testing.TB) *runtime.Scheme {
	t.Helper()

	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(s); err != nil {
			t.Fatal(err)
		}
	}

	return s
}

// Client returns a fake client that holds the group demo with its primary demo-0, the instance single,
// and the given objects.
func Client(t testing.TB, objects ...client.Object) client.Client {
	t.Helper()
	g := &v1alpha1.SQLServerAvailabilityGroup{
		ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: "demo", UID: "g"},
	}
	g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 3)
	g.Status.PrimaryReplica = "demo-0"

	g.Status.Authority = &v1alpha1.AuthorityStatus{Epoch: 4}
	objects = append(objects, g, &v1alpha1.SQLServerInstance{
		ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: "single", UID: "i"},
	})
	for _, server := range []string{"demo", "single"} {
		objects = append(objects,
			&corev1.Pod{
				ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: server + "-0"},
				Status:     corev1.PodStatus{PodIP: "127.0.0.1"},
			},
			&corev1.ConfigMap{
				ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: server + "-ca"},
				Data:       map[string]string{"ca.crt": "the CA"},
			})
	}

	// The default tracker keeps managed fields, which makes each write many times slower.
	scheme := Scheme(t)
	tracker := clienttesting.NewObjectTracker(scheme, serializer.NewCodecFactory(scheme).UniversalDecoder())

	return fake.NewClientBuilder().WithScheme(scheme).WithObjectTracker(tracker).WithObjects(objects...).
		WithStatusSubresource(
			&v1alpha1.SQLServerDatabase{},
			&v1alpha1.SQLServerLogin{},
			&v1alpha1.SQLServerAvailabilityGroup{},
			&v1alpha1.SQLServerInstance{},
		).Build()
}

// Pass reconciles the named object three times, so that it settles, and then reads it into object. It returns nil if
// the object no longer exists.
func Pass[T client.Object](t *testing.T, r interface {
	client.Client
	reconcile.Reconciler
}, name string, object T,
) T {
	t.Helper()
	var none T

	key := client.ObjectKey{Namespace: Namespace, Name: name}
	for range 3 {
		if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err != nil {
			t.Fatal(err)
		}
	}

	if err := r.Get(t.Context(), key, object); client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	} else if err != nil {
		return none
	}

	return object
}

// EnterHibernationStep sets status.hibernation of the group demo and of the instance single.
func EnterHibernationStep(t *testing.T, c client.Client, step v1alpha1.HibernationStep) {
	t.Helper()

	for _, name := range []string{"demo", "single"} {
		server, err := declared.FindServer(t.Context(), c, client.ObjectKey{Namespace: Namespace, Name: name})
		if err != nil {
			t.Fatal(err)
		}

		*server.StatusFields().Hibernation = &v1alpha1.HibernationStatus{Step: step}
		if err := c.Status().Update(t.Context(), server.Object()); err != nil {
			t.Fatal(err)
		}
	}
}

// Wants fails the test unless the object's condition Ready is of the current generation, has the given status and
// reason, and contains text in its message.
func Wants(t *testing.T, o declared.Object, status metav1.ConditionStatus, reason, text string) {
	t.Helper()

	c := meta.FindStatusCondition(*o.Declaration().Conditions, v1alpha1.ConditionReady)

	isCurrent := c != nil && c.ObservedGeneration == o.GetGeneration()
	hasState := isCurrent && c.Status == status && c.Reason == reason
	if !hasState || !strings.Contains(c.Message, text) {
		t.Errorf("%s: got %+v, want %s %s %q", o.GetName(), c, status, reason, text)
	}
}

// BusyStart returns a declared.Start for a newly started operator whose groups are still waiting for their first pass.
// It also marks the group demo as healthy, so that the checks of its databases and logins can be postponed.
func BusyStart(t *testing.T, c client.Client) *declared.Start {
	t.Helper()

	g := &v1alpha1.SQLServerAvailabilityGroup{}
	if err := c.Get(t.Context(), client.ObjectKey{Namespace: Namespace, Name: "demo"}, g); err != nil {
		t.Fatal(err)
	}

	g.Status.Phase = v1alpha1.PhaseHealthy
	if err := c.Status().Update(t.Context(), g); err != nil {
		t.Fatal(err)
	}

	return &declared.Start{
		Clock:            clocktesting.NewFakePassiveClock(time.Unix(1e9, 0)),
		AreGroupsWaiting: func() bool { return true },
	}
}

// ReceivesTaskInPass reconciles the named object once, and reports whether the fake instance manager has received a
// task. It fails the test unless the pass schedules another one.
func (m *Manager) ReceivesTaskInPass(t *testing.T, r reconcile.Reconciler, name string) bool {
	t.Helper()
	before := len(m.Asked)

	result, err := r.Reconcile(t.Context(), ctrl.Request{
		NamespacedName: client.ObjectKey{Namespace: Namespace, Name: name},
	})
	if err != nil || result.RequeueAfter <= 0 {
		t.Fatalf("the pass has returned %+v and the error %v", result, err)
	}

	return len(m.Asked) > before
}

// Protect sets spec.deletionProtection of a server.
func Protect(t *testing.T, c client.Client, name string) {
	t.Helper()

	server, err := declared.FindServer(t.Context(), c, client.ObjectKey{Namespace: Namespace, Name: name})
	if err != nil {
		t.Fatal(err)
	}

	patch := client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"deletionProtection":true}}`))
	if err := c.Patch(t.Context(), server.Object(), patch); err != nil {
		t.Fatal(err)
	}
}

// WantsFreshCheck requests a check of a ready object whose database or login was dropped. It fails the test unless a
// new task runs, and the request stays until the status has that task's result.
func WantsFreshCheck(t *testing.T, r interface {
	client.Client
	reconcile.Reconciler
}, m *Manager, object declared.Object,
) {
	t.Helper()

	earlierTask := m.Last().ID
	object.SetAnnotations(map[string]string{v1alpha1.AnnotationCheck: "c1"})

	if err := r.Update(t.Context(), object); err != nil {
		t.Fatal(err)
	}

	m.Answer = ag.TaskAnswer{State: ag.TaskRunning, Step: ag.StepBeginning}

	annotations := Pass(t, r, object.GetName(), object).GetAnnotations()
	if annotations[v1alpha1.AnnotationChecking] != "c1" || m.Last().ID == earlierTask {
		t.Errorf("while task %q runs, the annotations are %v", m.Last().ID, annotations)
	}

	m.Answer = ag.TaskAnswer{State: ag.TaskFailed, Error: ag.NewPersonError(ag.ReasonDropped, "it was dropped")}

	if left := Pass(t, r, object.GetName(), object).GetAnnotations(); len(left) > 0 {
		t.Errorf("after the check, the annotations are %v", left)
	}

	Wants(t, object, metav1.ConditionFalse, v1alpha1.ReasonDropped, "")
}
