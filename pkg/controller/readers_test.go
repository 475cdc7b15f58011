package controller

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/group"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/readers"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// readingGroup has shop-0 as primary and two readable secondaries, all of them running.
type readingGroup struct {
	apiServer
	ns    string
	clock *clocktesting.FakeClock
	r     *group.Reconciler
	// stale secondaries are those whose databases do not move.
	stale map[string]bool
	// served is checked after each write.
	served func()
}

func startReading(t *testing.T) *readingGroup {
	t.Helper()
	a := needAPIServer(t)
	g := &readingGroup{
		apiServer: a,
		ns:        a.namespace(t),
		clock:     clocktesting.NewFakeClock(statustest.Now),
		stale:     map[string]bool{},
		served:    func() {},
	}
	a.createGroup(t, g.ns, "shop", goodPassword)
	engine := &fakeEngine{answer: func(ag.Key) (agops.Report, error) { return g.report(), nil }}
	watched := interceptor.NewClient(a.cli, interceptor.Funcs{
		Patch: func(
			ctx context.Context,
			c client.WithWatch,
			o client.Object,
			p client.Patch,
			opts ...client.PatchOption,
		) error {
			defer g.served()
			return c.Patch(ctx, o, p, opts...)
		},
	})
	g.r, _ = groupReconciler(watched, a.cli, engine)
	g.r.Clock = g.clock
	pass(t, g.r, g.ns, "shop", 1)

	node := a.node(t, "boot-1", true)
	for i, role := range []string{v1alpha1.RolePrimary, v1alpha1.RoleSecondary, v1alpha1.RoleSecondary} {
		name := fmt.Sprintf("shop-%d", i)
		a.run(t, g.ns, name, node)
		p := a.pod(t, g.ns, name)

		before := p.DeepCopy()
		p.Labels[v1alpha1.LabelRole] = role
		if role == v1alpha1.RoleSecondary {
			p.Labels[v1alpha1.LabelReadable] = "true"
		}

		if err := a.cli.Patch(t.Context(), p, client.MergeFrom(before)); err != nil {
			t.Fatal(err)
		}
	}

	g.clock.Step(readers.ReturnsAfter) // they were not ready in the first pass

	return g
}

func (g *readingGroup) report() agops.Report {
	rep := agops.Report{Next: time.Second}

	primary := ag.Replica{Name: "shop-0", Readable: true, Local: ag.Local{Reach: ag.ReachOK, Role: ag.RolePrimary}}
	rep.Snapshot.Replicas = []ag.Replica{primary}
	for _, name := range []string{"shop-1", "shop-2"} {
		d := ag.Database{Name: "orders", Joined: true, Sync: ag.SyncSynchronized, Suspended: g.stale[name]}
		rep.Snapshot.Replicas = append(rep.Snapshot.Replicas, ag.Replica{
			Name:          name,
			Readable:      true,
			SeenByPrimary: &ag.Remote{Connected: true, Databases: []ag.Database{d}},
		})
	}

	return rep
}

// readers are the pods that the read-only Service selects.
func (g *readingGroup) readers(t *testing.T) string {
	t.Helper()
	svc := g.service(t, g.ns, "shop-ro")
	var pods corev1.PodList

	err := g.cli.List(t.Context(), &pods, client.InNamespace(g.ns), client.MatchingLabelsSelector{
		Selector: labels.SelectorFromSet(svc.Spec.Selector),
	})
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, p := range pods.Items {
		names = append(names, p.Name)
	}

	slices.Sort(names)

	return strings.Join(names, " ")
}

func TestTheReadOnlyServiceLeavesOutWhoDoesNotFollowAndIsNeverEmpty(t *testing.T) {
	t.Parallel()
	g := startReading(t)
	pass(t, g.r, g.ns, "shop", 1)

	if got := g.readers(t); got != "shop-1 shop-2" {
		t.Fatalf("readers go to %q", got)
	}

	g.served = func() {
		if g.readers(t) == "" {
			t.Error("the Service was empty for a moment")
		}
	}
	for _, c := range []struct {
		stale []string
		after time.Duration
		want  string
	}{
		{stale: []string{"shop-1"}, after: 0, want: "shop-2"},
		{stale: []string{"shop-1", "shop-2"}, after: 0, want: "shop-0"},
		{stale: nil, after: time.Second, want: "shop-0"},
		{stale: nil, after: readers.ReturnsAfter, want: "shop-1 shop-2"},
	} {
		clear(g.stale)

		for _, s := range c.stale {
			g.stale[s] = true
		}

		g.clock.Step(c.after)
		pass(t, g.r, g.ns, "shop", 1)

		if got := g.readers(t); got != c.want {
			t.Errorf("stale %v, %s later: readers go to %q, want %q", c.stale, c.after, got, c.want)
		}
	}
}

func TestAnUpgradedOperatorKeepsTheReaders(t *testing.T) {
	t.Parallel()
	g := startReading(t)
	g.restartOperator()
	// As release 0.1.0 left it: the Service selects by role and readable, and no pod has the new label.
	svc := g.service(t, g.ns, "shop-ro")

	released := desired.For(g.group(t, g.ns, "shop")).LegacyReaderSelector()
	svc.Spec.Selector = released
	if err := g.cli.Update(t.Context(), svc); err != nil {
		t.Fatal(err)
	}

	check := func(when string) {
		if got := g.readers(t); got != "shop-1 shop-2" {
			t.Errorf("%s: readers go to %q", when, got)
		}
	}
	g.served = func() { check("on the way") }
	uid := g.pod(t, g.ns, "shop-1").UID
	pass(t, g.r, g.ns, "shop", 2)
	check("with the first labels")

	if got := g.service(t, g.ns, "shop-ro").Spec.Selector; !maps.Equal(got, released) {
		t.Errorf("the Service selects by the new label before Kubernetes knows it: %v", got)
	}

	g.clock.Step(readers.LabelsSettle)
	pass(t, g.r, g.ns, "shop", 1)
	check("in the end")

	if got := g.service(t, g.ns, "shop-ro").Spec.Selector; got[v1alpha1.LabelServesReads] != "true" {
		t.Errorf("the Service still selects by %v", got)
	}

	if g.pod(t, g.ns, "shop-1").UID != uid {
		t.Error("a pod was replaced")
	}
}

func TestANewOperatorLetsASecondaryWaitBeforeItReturns(t *testing.T) {
	t.Parallel()
	g := startReading(t)
	pass(t, g.r, g.ns, "shop", 1)
	g.stale["shop-1"] = true
	pass(t, g.r, g.ns, "shop", 1)
	clear(g.stale)
	g.restartOperator()

	for _, c := range []struct {
		after time.Duration
		want  string
	}{
		{after: time.Second, want: "shop-2"},
		{after: readers.ReturnsAfter - time.Second, want: "shop-2"},
		{after: time.Second, want: "shop-1 shop-2"},
	} {
		g.clock.Step(c.after)
		pass(t, g.r, g.ns, "shop", 1)

		if got := g.readers(t); got != c.want {
			t.Errorf("%s later: readers go to %q, want %q", c.after, got, c.want)
		}
	}
}

func TestTheReadOnlyServiceCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	g := startReading(t)
	g.change(t, g.ns, "shop", `{"readOnlyListener":{"enabled":false}}`)
	pass(t, g.r, g.ns, "shop", 1)

	if g.service(t, g.ns, "shop-ro") != nil {
		t.Error("the Service is still there")
	}

	g.change(t, g.ns, "shop", `{"readOnlyListener":{"enabled":true}}`)
	pass(t, g.r, g.ns, "shop", 1)

	if g.service(t, g.ns, "shop-ro") == nil {
		t.Error("the Service does not return")
	}
}

// restartOperator replaces the reconciler with one that remembers nothing, as in a new process.
func (g *readingGroup) restartOperator() {
	g.r = &group.Reconciler{Client: g.r.Client, Phases: g.r.Phases, Engine: g.r.Engine}
}
