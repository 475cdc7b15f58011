package controller

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	registrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/database"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/secrets"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/standalone"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// writeLog lists the requests of a client that write, whether they change something or not.
type writeLog struct {
	mu   sync.Mutex
	sent []string
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// take returns the requests since the last call.
func (w *writeLog) take() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	sent := w.sent
	w.sent = nil

	return sent
}

// logged is a client of the API server with its log.
func (a apiServer) logged(t *testing.T) (client.Client, *writeLog) {
	t.Helper()
	w, cfg := &writeLog{}, rest.CopyConfig(a.cfg)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodGet {
				w.mu.Lock()
				w.sent = append(w.sent, r.Method+" "+r.URL.Path)
				w.mu.Unlock()
			}

			return next.RoundTrip(r)
		})
	})

	cli, err := client.New(cfg, client.Options{Scheme: a.cli.Scheme()})
	if err != nil {
		t.Fatal(err)
	}

	return cli, w
}

func TestAtRestNoRequestWrites(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)

	ns := a.namespace(t)
	first, _ := a.running(t, ns,
		"listener: {serviceType: NodePort, annotations: {a: b}}, additionalServices: [{name: outside, role: "+
			"Any, serviceType: LoadBalancer}]")
	for _, text := range []string{
		"kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\"}",
		"kind: SQLServerDatabase\nmetadata: {name: orders}\nspec: {serverRef: {name: shop}, deletionPolicy: Delete}",
		"kind: SQLServerLogin\nmetadata: {name: web}\nspec: {serverRef: {name: shop}, deletionPolicy: " +
			"Delete, databases: [{name: orders, roles: [db_datareader]}]}",
	} {
		if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
			t.Fatal(err)
		}
	}

	a.podStatus(t, a.pod(t, ns, "shop-0"), func(s *corev1.PodStatus) {
		s.PodIP = "127.0.0.1"
		s.PodIPs = []corev1.PodIP{{IP: "127.0.0.1"}}
	})
	cli, writes := a.logged(t)
	// round is a controller that has just started.
	round := func() []string {
		groups, rec := groupReconciler(cli, cli, first.Engine)
		pass(t, groups, ns, "shop", 3)
		pass(t, &standalone.Reconciler{Client: groups.Client, Phases: groups.Phases}, ns, "db", 3)
		pass(t, &database.Reconciler{
			Client:   cli,
			Tasks:    loginTasks{},
			Clock:    clock.RealClock{},
			Recorder: rec,
		}, ns, "orders", 3)
		pass(t, &login.Reconciler{
			Client:      cli,
			Live:        cli,
			Tasks:       loginTasks{},
			Clock:       clock.RealClock{},
			Recorder:    rec,
			NewPassword: secrets.NewPassword,
		}, ns, "web", 3)

		return append(writes.take(), rec.all()...)
	}

	work := strings.Join(round(), "\n")
	for _, want := range []string{
		"sqlserverinstances/db/status", "sqlserverdatabases/orders/status", "sqlserverlogins/web/status",
	} {
		if !strings.Contains(work, want) {
			t.Errorf("no request for %s was counted in:\n%s", want, work)
		}
	}

	if a.secret(t, ns, "web-connection") == nil {
		t.Error("the login is not ready")
	}

	if sent := round(); len(sent) > 0 {
		t.Errorf("%d writes and events at rest:\n%s", len(sent), strings.Join(sent, "\n"))
	}
}

func TestChangesToObjectsAreSetBackWithOneRequest(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	first, _ := a.running(t, ns, "listener: {annotations: {old: x}}")
	cli, writes := a.logged(t)
	r, _ := groupReconciler(cli, cli, first.Engine)
	svc := &corev1.Service{}
	role := &rbacv1.Role{}
	read := func() {
		t.Helper()

		for name, o := range map[string]client.Object{"shop-rw": svc, "shop-mssql": role} {
			if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, o); err != nil {
				t.Fatal(err)
			}
		}
	}
	read()

	for _, c := range []struct {
		name   string
		object client.Object
		patch  string
		holds  func() bool
	}{
		{
			name:   "one more label in the selector",
			object: svc,
			patch:  `{"spec":{"selector":{"a":"b"}}}`,
			holds:  func() bool { return svc.Spec.Selector["a"] == "" },
		},
		{
			name:   "a field is turned off",
			object: svc,
			patch:  `{"spec":{"publishNotReadyAddresses":false}}`,
			holds:  func() bool { return svc.Spec.PublishNotReadyAddresses },
		},
		{
			name:   "one more rule",
			object: role,
			patch: `{"rules":[{"apiGroups":["kubectl-mssql.io"],"resources":["sqlserveravailabilitygroups"],"resourceNames":["shop"],"verbs":["get"]},
			{"apiGroups":["coordination.k8s.io"],"resources":["leases"],"resourceNames":["shop-primary"],"verbs":["get","update","watch"]},
			{"apiGroups":[""],"resources":["pods"],"verbs":["get"]}]}`,
			holds: func() bool { return len(role.Rules) == 2 },
		},
		{
			name:   "a field leaves the spec",
			object: a.group(t, ns, "shop"),
			patch:  `{"spec":{"listener":{"annotations":null}}}`,
			holds:  func() bool { return svc.Annotations["old"] == "" },
		},
		{
			name:   "a port of the user's own stays",
			object: svc,
			patch:  `{"spec":{"ports":[{"name":"tds","port":1433,"targetPort":"tds"},{"name":"mine","port":80}]}}`,
			holds:  func() bool { return len(svc.Spec.Ports) == 2 },
		},
	} {
		a.patch(t, c.object, c.patch)
		pass(t, r, ns, "shop", 3)
		svc.Annotations = nil
		svc.Spec.Selector = nil
		read()

		if !c.holds() {
			t.Errorf("%s: %+v %+v", c.name, svc, role.Rules)
		}

		applies := 0
		for _, line := range writes.take() {
			if strings.Contains(line, "/services/") || strings.Contains(line, "/roles/") {
				applies++
			}
		}

		if applies != 1 {
			t.Errorf("%s: %d applies, want 1", c.name, applies)
		}
	}
}

// hangingWebhook answers no request about an object of the kinds that the operator applies in a namespace.
type hangingWebhook struct {
	// asked counts the requests about the operator's objects, ended those that their sender has given up.
	asked, ended atomic.Int32
}

func (a apiServer) hang(t *testing.T, ns string) *hangingWebhook {
	t.Helper()
	h := &hangingWebhook{}
	release := make(chan struct{})
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), `"dryRun":true`) {
			http.Error(w, "the webhook is in force", http.StatusTeapot)
			return
		}

		h.asked.Add(1)
		defer h.ended.Add(1)

		select {
		case <-release:
		case <-r.Context().Done():
		}
	}))

	config := &registrationv1.ValidatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: ns},
		Webhooks: []registrationv1.ValidatingWebhook{{
			Name:                    "hangs.example.com",
			AdmissionReviewVersions: []string{"v1"},
			SideEffects:             ptr.To(registrationv1.SideEffectClassNone),
			TimeoutSeconds:          ptr.To[int32](30),
			ClientConfig: registrationv1.WebhookClientConfig{
				URL:      &server.URL,
				CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: ns}},
			Rules: []registrationv1.RuleWithOperations{{
				Operations: []registrationv1.OperationType{registrationv1.Create, registrationv1.Update},
				Rule: registrationv1.Rule{
					APIGroups:   []string{"*"},
					APIVersions: []string{"*"},
					Resources: []string{
						"services", "configmaps", "secrets", "serviceaccounts", "roles", "rolebindings",
						"poddisruptionbudgets",
					},
				},
			}},
		}},
	}
	if err := a.cli.Create(t.Context(), config); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		close(release)
		server.Close()
	})
	eventually(t, "the webhook is in force", func(ctx context.Context) (bool, string) {
		err := a.cli.Create(ctx, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "probe"},
		}, client.DryRunAll)

		return contains(err, "hangs.example.com"), fmt.Sprint(err)
	})

	return h
}

// failoverSteps is how many steps it takes to replace shop-0 by shop-1.
const failoverSteps = 6

// failingOver is an engine whose primary shop-0 can be killed.
type failingOver struct {
	killed atomic.Bool
	steps  atomic.Int32
}

func (f *failingOver) step(ag.Key) (agops.Report, error) {
	switch {
	case !f.killed.Load():
		return healthyReport("shop-0"), nil
	case f.steps.Add(1) < failoverSteps:
		r := healthyReport("shop-0")
		r.Snapshot.Replicas[0].Local = ag.Local{Reach: ag.ReachTimeout}
		r.Authority.Operation = &ag.Operation{
			ID:        "1",
			Kind:      ag.OperationFailover,
			Target:    "shop-1",
			StartedAt: statustest.Now,
			Deadline:  statustest.Now.Add(time.Minute),
		}

		return r, nil
	}

	return healthyReport("shop-1"), nil
}

func TestAKilledPrimaryIsReplacedWhileAWebhookHangs(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	const change = `{"spec":{"listener":{"annotations":{"new":"x"}}}}`
	for name, c := range map[string]struct {
		before, after string // changes of the spec before and after the controller starts
		applies       int32
	}{
		"nothing is to be applied":           {before: `{}`, after: `{}`, applies: 0},
		"an apply hangs":                     {before: `{}`, after: change, applies: 1},
		"the controller's first apply hangs": {before: change, after: `{}`, applies: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)
			a.running(t, ns, "")
			webhook := a.hang(t, ns)
			servers := &failingOver{}
			engine := &fakeEngine{answer: servers.step}
			a.patch(t, a.group(t, ns, "shop"), c.before)
			startController(t, a.cfg, Options{Namespaces: []string{ns}}, engine)
			eventually(t, "some steps", func(context.Context) (bool, string) {
				return engine.count(ns, "shop") >= 3, fmt.Sprintf(
					"%d steps, %d applies", engine.count(ns, "shop"), webhook.asked.Load(),
				)
			})
			a.patch(t, a.group(t, ns, "shop"), c.after)
			eventually(t, "the webhook holds what is to be applied", func(context.Context) (bool, string) {
				return webhook.asked.Load() >= c.applies, "no request"
			})

			if asked := webhook.asked.Load(); c.applies == 0 && asked > 0 {
				t.Errorf("%d applies had begun before the kill", asked)
			}

			servers.killed.Store(true) // the failover itself causes an apply: the budget holds evictions
			eventually(t, "the status names the new primary", func(context.Context) (bool, string) {
				return a.group(t, ns, "shop").Status.PrimaryReplica == "shop-1",
					fmt.Sprintf("%d steps since the kill", servers.steps.Load())
			})
			// An apply ends only at its deadline. Steps that waited for applies would have seen one end
			// between each two of them.
			if asked, ended := webhook.asked.Load(), webhook.ended.Load(); ended >= failoverSteps-1 {
				t.Errorf("the primary was replaced in %d steps, after %d applies had begun and %d had ended",
					failoverSteps, asked, ended)
			}

			g := a.group(t, ns, "shop")
			if configured := status.FindCondition(g.Status.Conditions, "Configured"); c.applies > 0 &&
				configured.ObservedGeneration == g.Generation &&
				configured.Status == metav1.ConditionTrue {
				t.Error("the status says Configured of a generation whose Service is not applied")
			}
		})
	}
}

func TestAServiceThatCannotBeAppliedDelaysNoStepAndKeepsNoPodAway(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	first, _ := a.running(t, ns, "")
	failing := interceptor.NewClient(a.cli, interceptor.Funcs{
		Apply: func(
			ctx context.Context,
			c client.WithWatch,
			o runtime.ApplyConfiguration,
			opts ...client.ApplyOption,
		) error {
			if u, ok := o.(interface{ GetKind() string }); ok && u.GetKind() == "Service" {
				return errors.New("failed calling webhook")
			}

			return c.Apply(ctx, o, opts...)
		},
	})
	r, _ := groupReconciler(failing, a.cli, first.Engine)
	a.patch(t, a.group(t, ns, "shop"), `{"spec":{"listener":{"annotations":{"new":"x"}}}}`)
	a.deletePod(t, ns, "shop-1", 0)

	result, err := r.Reconcile(t.Context(), requestFor(ns, "shop"))
	if next := healthyReport("shop-0").Next; err != nil || result.RequeueAfter <= 0 || result.RequeueAfter > next {
		t.Errorf("the next step is due in %s; got %+v, %v", next, result, err)
	}

	if a.pod(t, ns, "shop-1") == nil {
		t.Error("the lost pod was not created again")
	}

	if c := a.condition(t, ns, "Configured"); !strings.Contains(c.Message, "failed calling webhook") {
		t.Errorf("%+v", c)
	}
}
