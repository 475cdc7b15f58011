package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// operatorProcess is one life of the process, of which the test plays the controller.
type operatorProcess struct {
	started chan Options
	ended   chan error
}

func serve(t *testing.T, cfg *rest.Config, namespaces ...string) operatorProcess {
	t.Helper()
	s := operatorProcess{started: make(chan Options, 1), ended: make(chan error, 1)}
	go func() {
		s.ended <- runInPermittedNamespaces(t.Context(), cfg, Options{Namespaces: namespaces}, logr.Discard(),
			50*time.Millisecond,
			func(ctx context.Context, o Options) error {
				s.started <- o
				<-ctx.Done()

				return nil
			})
	}()

	return s
}

func (s operatorProcess) restarts(t *testing.T) {
	t.Helper()
	eventually(t, "the process restarts", func(context.Context) (bool, string) { return len(s.ended) > 0, "it runs" })

	if err := <-s.ended; !errors.Is(err, ErrNamespacesChanged) {
		t.Fatal(err)
	}
}

func (s operatorProcess) serves(t *testing.T, want ...string) Options {
	t.Helper()
	eventually(t, "the controller starts", func(context.Context) (bool, string) {
		return len(s.started) > 0, "it has not"
	})

	o := <-s.started
	if slices.Sort(want); !slices.Equal(o.Namespaces, want) {
		t.Fatalf("it serves %v, want %v", o.Namespaces, want)
	}

	return o
}

func TestADeletedNamespaceGoesAwayAndTheOthersKeepTheirFailover(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	stays := a.namespace(t)
	deleted := a.namespace(t)
	revoked := a.namespace(t)
	all := []string{stays, deleted, revoked}
	install := manifests.Default()
	install.Namespace = a.namespace(t)
	install.WatchNamespaces = all

	cfg := a.userWith(t, install)
	operator, err := newUncachedClient(cfg)
	if err != nil {
		t.Fatal(err)
	}

	allowed := func(ns string, want bool) {
		t.Helper()
		eventually(t, "the API server follows the Role in "+ns, func(ctx context.Context) (bool, string) {
			err := operator.List(ctx, &v1alpha1.SQLServerAvailabilityGroupList{}, client.InNamespace(ns))
			return (err == nil) == want, fmt.Sprint(err)
		})
	}
	for _, ns := range all {
		allowed(ns, true)
	}

	a.createGroup(t, stays, "shop", goodPassword)
	first := serve(t, cfg, all...)
	first.serves(t, all...)

	// As the namespace controller does, which this API server lacks. In the other namespace only the rights go.
	held := map[string][]client.Object{}
	roles := map[string]*rbacv1.Role{}
	for _, ns := range []string{revoked, deleted} {
		for kind, finalizer := range map[string]string{
			"SQLServerDatabase": v1alpha1.FinalizerDatabase,
			"SQLServerLogin":    v1alpha1.FinalizerLogin,
		} {
			o := object(t,
				"kind: "+kind+"\nmetadata: {name: x, finalizers: ["+finalizer+
					"]}\nspec: {serverRef: {name: shop}, deletionPolicy: Delete}", ns)
			if err := errors.Join(a.cli.Create(t.Context(), o), a.cli.Delete(t.Context(), o)); err != nil {
				t.Fatal(err)
			}

			held[ns] = append(held[ns], o)
		}

		var list rbacv1.RoleList
		if err := a.cli.List(t.Context(), &list, client.InNamespace(ns)); err != nil || len(list.Items) != 1 {
			t.Fatal(err, list.Items)
		}

		roles[ns] = &list.Items[0]
		if err := a.cli.Delete(t.Context(), roles[ns]); err != nil {
			t.Fatal(err)
		}

		allowed(ns, false)
	}

	if err := a.cli.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: deleted}}); err != nil {
		t.Fatal(err)
	}

	first.restarts(t)

	second := serve(t, cfg, all...)
	engine := &fakeEngine{}
	startController(t, cfg, second.serves(t, stays), engine)
	eventually(t, "the group in the other namespace is looked at", func(context.Context) (bool, string) {
		return engine.count(stays, "shop") > 0, "no step"
	})

	for _, o := range held[deleted] {
		eventually(t, "nothing holds the namespace", func(ctx context.Context) (bool, string) {
			return apierrors.IsNotFound(a.cli.Get(ctx, client.ObjectKeyFromObject(o), o)), fmt.Sprint(o.GetFinalizers())
		})
	}

	for _, o := range held[revoked] {
		if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
			t.Errorf("an object whose server is still there was let go: %v", err)
		}
	}

	// With none of its namespaces a controller must not watch all. It waits for a Role.
	none := serve(t, cfg, revoked)
	eventually(t, "more steps", func(context.Context) (bool, string) {
		return engine.count(stays, "shop") > 5, "too few"
	})

	roles[revoked].ResourceVersion = ""
	roles[revoked].UID = ""
	if err := a.cli.Create(t.Context(), roles[revoked]); err != nil {
		t.Fatal(err)
	}

	second.restarts(t)

	select {
	case o := <-none.started:
		if len(o.Namespaces) == 0 {
			t.Error("a controller without a namespace was started")
		}
	default:
	}

	serve(t, cfg, all...).serves(t, stays, revoked)
}
