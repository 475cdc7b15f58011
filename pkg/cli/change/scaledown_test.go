package change_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// recordReplicas does what an operator does that can remove replicas.
func recordReplicas(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.Memory = &v1alpha1.MemoryStatus{}
	for i, r := range g.Spec.Replicas {
		g.Status.Memory.Replicas = append(g.Status.Memory.Replicas,
			v1alpha1.KnownReplica{Replica: g.ReplicaName(i), DisplayName: r.Name, AvailabilityMode: r.AvailabilityMode, FailoverMode: r.FailoverMode, Generation: 1})
	}
}

// removes responds as an operator does: it removes the replicas for which it has a valid confirmation.
func removes(t *testing.T, a *clitest.API, before v1alpha1.SQLServerAvailabilityGroupSpec) {
	a.React(func(_ string, u *unstructured.Unstructured) {
		var g v1alpha1.SQLServerAvailabilityGroup
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &g); err != nil || g.Status.Memory == nil {
			return
		}
		if len(g.Spec.Replicas) != len(before.Replicas) || g.Spec.PreferredPrimary != before.PreferredPrimary {
			g.Generation, before = g.Generation+1, g.Spec // as the API server does
		}
		for n := len(g.KnownReplicas()) - 1; g.Leaves(n); n-- {
			g.Status.Memory.Replicas, g.Status.ReplicaStatuses = g.Status.Memory.Replicas[:n], g.Status.ReplicaStatuses[:n]
		}
		g.Status.ObservedGeneration = g.Generation
		var err error
		if u.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(&g); err != nil {
			t.Error(err)
		}
	})
}

func TestScaleRemovesReplicasAfterItsPlan(t *testing.T) {
	t.Parallel()
	type G = *v1alpha1.SQLServerAvailabilityGroup
	oldManifest := func(g G) { g.Spec.Replicas = g.Spec.Replicas[:1] }
	two := int32(2)
	for name, c := range map[string]struct {
		change func(G)
		args   string
		code   exit.Code
		says   string
		// spec and has are the numbers of replicas afterwards.
		spec, has int
	}{
		"not asked":               {func(G) {}, "2", exit.NotConfirmed, "sales-2 (synchronized); its volume of 10Gi is retained downtime none", 3, 3},
		"one fewer":               {func(G) {}, "2 --yes", exit.OK, "sales-2 removed; its volumes are kept", 2, 2},
		"the last copy":           {func(G) {}, "1 --yes", exit.NotConfirmed, "none: sales-0 is the only copy", 3, 3},
		"the last copy, typed":    {func(G) {}, "1 --yes --confirm sales", exit.OK, "scaled to 1 replica", 1, 1},
		"a trial":                 {func(G) {}, "2 --dry-run=server", exit.OK, "2 of 2 voters", 3, 3},
		"as a document":           {func(G) {}, "2 --yes -o json", exit.OK, `"removed": [ "sales-2" ]`, 2, 2},
		"the primary":             {func(g G) { g.Status.PrimaryReplica = "sales-2" }, "2", exit.NotConfirmed, "one switchover: writes stop", 3, 3},
		"the preferred primary":   {func(g G) { g.Spec.PreferredPrimary = "sales-2" }, "2 --yes", exit.OK, "preferredPrimary is sales-2", 2, 2},
		"a preferred primary":     {func(g G) { g.Spec.PreferredPrimaries = []string{"sales-2", "sales-0"} }, "2 --yes", exit.OK, "preferredPrimaries loses sales-2", 2, 2},
		"durability Required":     {func(g G) { g.Spec.Durability = v1alpha1.DurabilityRequired }, "2", exit.NotConfirmed, "blocked whenever one replica is down", 3, 3},
		"too few for the commits": {func(g G) { g.Spec.RequiredSynchronizedSecondariesToCommit = &two }, "2 --yes", exit.Refused, "ToCommit to 1 or less", 3, 3},
		"an operator 0.2.0":       {func(g G) { g.Status.Memory = nil }, "2 --yes", exit.Incompatible, "0.3.0", 3, 3},
		"an old manifest":         {oldManifest, "1 --yes --confirm sales", exit.OK, "from 3 to 1 replica", 1, 1},
		"an old manifest, partly": {oldManifest, "2 --yes", exit.OK, "from 3 to 2 replicas", 2, 2},
		"an old manifest, undone": {oldManifest, "3", exit.OK, "lists sales-1 and sales-2 again", 3, 3},
		"a witness beside the primary alone": {func(g G) {
			g.Spec.Replicas = g.Spec.Replicas[:2]
			g.Spec.Replicas[1].AvailabilityMode = v1alpha1.ConfigurationOnly
			recordReplicas(g)
		}, "1 --yes --confirm sales", exit.Refused, "needs two synchronous replicas", 2, 2},
		"reordered": {func(g G) {
			g.Status.Memory.Replicas[2].DisplayName, g.Spec.Replicas[1].Name = "c", "c"
		}, "2 --yes", exit.Refused, `"c" was replicas[2]`, 3, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			before := sales(recordReplicas, c.change)
			a.Add(t, before)
			removes(t, a, before.Spec)
			got := quiet(t, a, strings.Fields("scale sales --timeout 1m --replicas "+c.args)...)
			if got.code != c.code || !strings.Contains(oneLine(got.errOut+got.out), c.says) {
				t.Errorf("want exit %d and %q\n%s", c.code, c.says, got)
			}
			var g v1alpha1.SQLServerAvailabilityGroup
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(a.Get(groups, "prod", "sales").Object, &g); err != nil {
				t.Fatal(err)
			}
			if len(before.Spec.PreferredPrimaries) > 0 && strings.Join(g.Spec.PreferredPrimaries, " ") != "sales-0" {
				t.Errorf("preferred are %v, want the one that stays", g.Spec.PreferredPrimaries)
			}
			if len(g.Spec.Replicas) != c.spec || len(g.Replicas()) != c.has || c.has < 3 && g.Spec.PreferredPrimary != "" {
				t.Errorf("the spec has %d replicas, and the group %d; preferred %q", len(g.Spec.Replicas), len(g.Replicas()), g.Spec.PreferredPrimary)
			}
		})
	}
}

func TestFence_DoesNotCountOnAReplicaThatLeaves(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		stay   int
		target string
		code   exit.Code
	}{
		"one of two that stay":   {2, "sales-1", exit.Refused},
		"the other one":          {2, "sales-0", exit.Refused},
		"one of two that leave":  {1, "sales-2", exit.OK},
		"one of three that stay": {3, "sales-2", exit.OK},
	} {
		g := sales()
		recordReplicas(g)
		g.Spec.Replicas, g.Spec.ScaleDown, g.Spec.Durability = g.Spec.Replicas[:c.stay], v1alpha1.ScaleDownAllowed, v1alpha1.DurabilityRequired
		a := clitest.Start(t)
		a.Add(t, g)
		got := quiet(t, a, "fence", "on", "sales", c.target, "--dry-run")
		if got.code != c.code || c.code == exit.Refused && !strings.Contains(strings.Join(strings.Fields(got.String()), " "), "the removal of sales-2") {
			t.Errorf("%s: want exit %d\n%s", name, c.code, got)
		}
	}
}
