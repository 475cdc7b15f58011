package controller

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/secrets"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// asOperator is a client with the rights that an installation gives the operator, and no others.
func (a apiServer) asOperator(t *testing.T) client.Client {
	t.Helper()

	objects, err := manifests.Render(manifests.Default())
	if err != nil {
		t.Fatal(err)
	}

	for _, u := range objects {
		if u.GetKind() != "ClusterRole" {
			continue
		}

		if err := a.cli.Create(t.Context(), u); err != nil && !apierrors.IsAlreadyExists(err) {
			t.Fatal(err)
		}
	}

	err = a.cli.Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "operator"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: manifests.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "operator"}},
	})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		t.Fatal(err)
	}

	cfg := rest.CopyConfig(a.cfg)
	cfg.Impersonate = rest.ImpersonationConfig{UserName: "operator"}

	c, err := client.New(cfg, client.Options{Scheme: a.cli.Scheme()})
	if err != nil {
		t.Fatal(err)
	}

	return c
}

// loginTasks answers that every replica has the login.
type loginTasks struct{}

func (loginTasks) Task(context.Context, ag.Key, string, ag.Pod, ag.Task) (ag.TaskAnswer, error) {
	return ag.TaskAnswer{
		State: ag.TaskDone,
		Login: &ag.LoginResult{
			SID:         "A1B2",
			Differences: []string{"user web is also in role db_ddladmin of database orders"},
		},
	}, nil
}

func TestLogins_TheOperatorsRightsAreEnough(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	i := object(t, goodInstance, ns)
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "shop-0"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "mssql", Image: "x"}}},
	}

	ca := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "shop-ca"},
		Data:       map[string]string{"ca.crt": "the CA"},
	}
	l := object(t,
		"kind: SQLServerLogin\nmetadata: {name: web}\nspec: {serverRef: {name: shop}, databases: [{name: "+
			"orders, roles: [db_datareader]}]}", ns)
	for _, o := range []client.Object{i, pod, ca, l} {
		if err := a.cli.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	pod.Status.PodIP = "10.0.0.1"
	pod.Status.PodIPs = []corev1.PodIP{{IP: "10.0.0.1"}}
	if err := a.cli.Status().Update(t.Context(), pod); err != nil {
		t.Fatal(err)
	}

	operator := a.asOperator(t)
	r := &login.Reconciler{
		Client:      operator,
		Live:        operator,
		Tasks:       loginTasks{},
		Clock:       clocktesting.NewFakePassiveClock(time.Unix(1800000000, 0)),
		Recorder:    events.NewFakeRecorder(10),
		NewPassword: secrets.NewPassword,
	}
	key := client.ObjectKey{Namespace: ns, Name: "web"}
	pass := func() {
		t.Helper()

		for range 3 {
			if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err != nil {
				t.Fatal(err)
			}
		}
	}
	password := func(name string) string {
		t.Helper()

		s := &corev1.Secret{}
		if err := a.cli.Get(
			t.Context(), client.ObjectKey{Namespace: ns, Name: name}, s,
		); client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}

		return string(s.Data["password"])
	}
	pass()

	first := password("web-connection")
	got := &v1alpha1.SQLServerLogin{}
	if err := a.cli.Get(t.Context(), key, got); err != nil ||
		!meta.IsStatusConditionTrue(got.Status.Conditions, v1alpha1.ConditionReady) ||
		len(first) != 32 {
		t.Fatalf("%v, status %+v", err, got.Status)
	}

	got.Annotations = map[string]string{
		v1alpha1.AnnotationRequest: v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRotate}.String(),
	}
	got.Spec.DeletionPolicy = v1alpha1.DeletionDelete
	if err := a.cli.Update(t.Context(), got); err != nil {
		t.Fatal(err)
	}

	pass()

	for _, name := range []string{"web-connection", "web-password"} {
		if now := password(name); now == first || len(now) != 32 {
			t.Errorf("%s: the password has changed: %t", name, now != first)
		}
	}

	if err := a.cli.Delete(t.Context(), got); err != nil {
		t.Fatal(err)
	}

	pass()

	if err := a.cli.Get(t.Context(), key, got); !apierrors.IsNotFound(err) {
		t.Errorf("the object is still there: %v", err)
	}

	if password("web-connection") != "" || password("web-password") != "" {
		t.Error("its Secrets are still there")
	}
}
