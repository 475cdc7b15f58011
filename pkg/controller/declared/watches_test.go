package declared_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlconfig "sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/database"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/apiserver"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// startQueues runs both reconcilers on an API server. create stores an object in the namespace default.
func startQueues(t *testing.T, m tasks.Sender) (api client.Client, create func(name string, o client.Object)) {
	t.Helper()
	ctrl.SetLogger(logr.Discard())
	scheme := declaredtest.Scheme(t)

	env := apiserver.New()
	env.Scheme = scheme
	env.CRDDirectoryPaths = []string{"../../manifests/crd"}
	apiserver.Run(t, env)
	config := env.Config

	options := ctrlconfig.Controller{SkipNameValidation: new(true), EnableWarmup: new(true)}

	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme:     scheme,
		Metrics:    metricsserver.Options{BindAddress: "0"},
		Controller: options,
	})
	if err != nil {
		t.Fatal(err)
	}

	recorder := events.NewFakeRecorder(100)
	for _, r := range []interface{ SetupWithManager(ctrl.Manager) error }{
		&database.Reconciler{Client: mgr.GetClient(), Tasks: m, Clock: clock.RealClock{}, Recorder: recorder},
		&login.Reconciler{
			Client:   mgr.GetClient(),
			Live:     mgr.GetAPIReader(),
			Tasks:    m,
			Clock:    clock.RealClock{},
			Recorder: recorder,
		},
	} {
		if err := r.SetupWithManager(mgr); err != nil {
			t.Fatal(err)
		}
	}

	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan error, 1)
	go func() { stopped <- mgr.Start(ctx) }()
	t.Cleanup(func() {
		cancel()

		if err := <-stopped; err != nil {
			t.Error(err)
		}
	})

	api, err = client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}

	return api, func(name string, o client.Object) {
		t.Helper()
		o.SetNamespace("default")
		o.SetName(name)

		if err := api.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
}

// What is declared on a server is looked at when the server appears, long before the next look.
func TestQueue_AServerWakesItsObjects(t *testing.T) {
	t.Parallel()
	api, create := startQueues(t, &declaredtest.Manager{})
	db := &v1alpha1.SQLServerDatabase{}
	l := &v1alpha1.SQLServerLogin{}
	db.Spec.ServerRef.Name = "single"
	l.Spec.ServerRef.Name = "single"
	db.Spec.DeletionPolicy = v1alpha1.DeletionDelete // it gets a finalizer first
	says := func(text string, within time.Duration) {
		t.Helper()

		for _, o := range []declared.Object{db, l} {
			err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, within, true,
				func(ctx context.Context) (bool, error) {
					err := api.Get(ctx, client.ObjectKeyFromObject(o), o)
					return strings.Contains(declared.StoredReady(o, declared.ReadyUnknown("", "")).Message, text), err
				})
			if err != nil {
				t.Fatalf("%s does not say %q: %v, %+v", o.GetName(), text, err, o.Declaration().Conditions)
			}
		}
	}
	create("orders", db)
	create("web", l)
	// This wait includes the start of the controllers.
	says("there is no availability group or instance single", time.Minute)

	for _, f := range db.ManagedFields { // Flux removes what such a manager has written beside Git: the finalizer
		if strings.HasPrefix(f.Manager, "kubectl") && f.Subresource == "" {
			t.Errorf("%s has written %s", f.Manager, f.FieldsV1)
		}
	}

	i := &v1alpha1.SQLServerInstance{}
	i.Spec.AcceptEula, i.Spec.Storage.DataVolumeSize = "Y", resource.MustParse("1Gi")
	create("single", i)
	says("single-0 is not running", declared.RetryDelay/2)
}

func TestQueue_AUsersSecretWakesItsLogin(t *testing.T) {
	long.Only(t, "waits for a poll of the Secret")
	t.Parallel()
	api, create := startQueues(t, &declaredtest.Manager{
		Answer: ag.TaskAnswer{State: ag.TaskDone, Login: &ag.LoginResult{SID: "A1B2"}},
	})
	i := &v1alpha1.SQLServerInstance{}
	i.Spec.AcceptEula, i.Spec.Storage.DataVolumeSize = "Y", resource.MustParse("1Gi")
	create("single", i)
	create("single-ca", &corev1.ConfigMap{Data: map[string]string{"ca.crt": "the CA"}})
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "mssql", Image: "mssql"}}}}
	create("single-0", pod)

	pod.Status.PodIP = "127.0.0.1"
	if err := api.Status().Update(t.Context(), pod); err != nil {
		t.Fatal(err)
	}

	mine := &corev1.Secret{StringData: map[string]string{"password": "First-1234"}}
	create("mine", mine)
	l := &v1alpha1.SQLServerLogin{}
	l.Spec.ServerRef.Name = "single"
	l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
		LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
		Key:                  "password",
	}
	create("web", l)
	published := func(password string) {
		t.Helper()

		err := wait.PollUntilContextTimeout(t.Context(), time.Second, declared.IdleDelay/4, false,
			func(ctx context.Context) (bool, error) {
				s := &corev1.Secret{}
				err := api.Get(ctx, client.ObjectKey{Namespace: "default", Name: l.ConnectionSecretName()}, s)

				return string(s.Data["password"]) == password, client.IgnoreNotFound(err)
			})
		if err != nil {
			t.Fatalf("the connection Secret lacks the password: %v", err)
		}
	}
	published("First-1234")

	mine.StringData = map[string]string{"password": "Second-1234"}
	if err := api.Update(t.Context(), mine); err != nil {
		t.Fatal(err)
	}

	published("Second-1234")
}
