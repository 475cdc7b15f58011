package scale_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// joinNewReplicas responds as an operator does: every replica of the spec is synchronized.
func joinNewReplicas(t *testing.T, a *clitest.API) {
	a.React(func(_ string, u *unstructured.Unstructured) {
		var g v1alpha1.SQLServerAvailabilityGroup
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &g); err != nil ||
			u.GetKind() != "SQLServerAvailabilityGroup" {
			return
		}

		for i := len(g.Status.ReplicaStatuses); i < len(g.Spec.Replicas); i++ {
			s := g.Status.ReplicaStatuses[1]
			s.Name = g.ReplicaName(i)
			s.AvailabilityMode = g.Spec.Replicas[i].AvailabilityMode
			g.Status.ReplicaStatuses = append(g.Status.ReplicaStatuses, s)
			g.Status.Unreplicated = append(g.Status.Unreplicated, v1alpha1.Unreplicated{
				Replica:         s.Name,
				ObjectsCompared: true,
			})
		}

		g.Status.ObservedGeneration = g.Generation

		m, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&g)
		if err != nil {
			t.Error(err)
			return
		}

		u.Object = m
	})
}

func TestAGroupGetsMoreReplicas(t *testing.T) {
	t.Parallel()

	witness := func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Spec.Replicas[1].ReadableSecondary = true
		g.Spec.Replicas[2].AvailabilityMode = v1alpha1.ConfigurationOnly
		g.Status.ReplicaStatuses[2].AvailabilityMode = v1alpha1.ConfigurationOnly
	}
	for name, c := range map[string]struct {
		group []verbtest.GroupEdit
		args  string
		code  exit.Code
		says  string
		// last is the last replica of the spec afterwards.
		count int
		last  v1alpha1.AGReplicaSpec
	}{
		"not asked": {
			group: nil,
			args:  "scale sales --replicas 4",
			code:  exit.NotConfirmed,
			says:  "scale sales --replicas 3",
			count: 3,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.SynchronousCommit,
				FailoverMode:     v1alpha1.FailoverAutomatic,
			},
		},
		"two more": {
			group: nil,
			args:  "scale sales --replicas 5 --yes",
			code:  exit.OK,
			says:  "scaled to 5 replicas, all caught up",
			count: 5,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.SynchronousCommit,
				FailoverMode:     v1alpha1.FailoverAutomatic,
			},
		},
		"far away": {
			group: nil,
			args:  "scale sales --replicas 4 --async --yes",
			code:  exit.OK,
			says:  "sales-3: asynchronous",
			count: 4,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.AsynchronousCommit,
				FailoverMode:     v1alpha1.FailoverManual,
			},
		},
		"no witness": {
			group: []verbtest.GroupEdit{witness},
			args:  "scale sales --replicas 4 --yes",
			code:  exit.OK,
			says:  "scaled to 4 replicas",
			count: 4,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode:  v1alpha1.SynchronousCommit,
				FailoverMode:      v1alpha1.FailoverAutomatic,
				ReadableSecondary: true,
			},
		},
		"so already": {
			group: nil,
			args:  "scale sales --replicas 3",
			code:  exit.OK,
			says:  "already has 3 replicas",
			count: 3,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.SynchronousCommit,
				FailoverMode:     v1alpha1.FailoverAutomatic,
			},
		},
		"too many": {
			group: nil,
			args:  "scale sales --replicas 10 --yes",
			code:  exit.Usage,
			says:  "1 to 9",
			count: 3,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.SynchronousCommit,
				FailoverMode:     v1alpha1.FailoverAutomatic,
			},
		},
		"none said": {
			group: nil,
			args:  "scale sales",
			code:  exit.Usage,
			says:  "--replicas",
			count: 3,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.SynchronousCommit,
				FailoverMode:     v1alpha1.FailoverAutomatic,
			},
		},
		"paused": {
			group: []verbtest.GroupEdit{verbtest.Paused},
			args:  "scale sales --replicas 4 --yes",
			code:  exit.Refused,
			says:  "resume sales",
			count: 3,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.SynchronousCommit,
				FailoverMode:     v1alpha1.FailoverAutomatic,
			},
		},
		"a trial only": {
			group: nil,
			args:  "scale sales --replicas 4 --dry-run=server",
			code:  exit.OK,
			says:  "",
			count: 3,
			last: v1alpha1.AGReplicaSpec{
				AvailabilityMode: v1alpha1.SynchronousCommit,
				FailoverMode:     v1alpha1.FailoverAutomatic,
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			a.Add(t, verbtest.Sales(c.group...))
			joinNewReplicas(t, a)

			got := verbtest.Run(t, a, strings.Fields(c.args)...)
			if got.Code != c.code || !strings.Contains(strings.Join(strings.Fields(got.Stderr), " "), c.says) {
				t.Errorf("want exit %d and %q\n%s", c.code, c.says, got)
			}

			var g v1alpha1.SQLServerAvailabilityGroup
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(
				a.Get(verbtest.GroupResource, "prod", "sales").Object, &g,
			); err != nil {
				t.Fatal(err)
			}

			if n := len(g.Spec.Replicas); n != c.count || g.Spec.Replicas[n-1] != c.last {
				t.Errorf("%d replicas, the last %+v", n, g.Spec.Replicas[n-1])
			}
		})
	}
}

func TestScaleReturnsBesideAFenceOnceTheNewReplicaIsIn(t *testing.T) {
	t.Parallel()

	api := verbtest.StartResponding(t, verbtest.Sales(verbtest.WithFencedSecondary), verbtest.WithFourthReplica)

	got := verbtest.Run(t, api, "scale", "sales", "--replicas", "4", "--yes", "--timeout", "2s")
	got.Want(t, exit.OK, "sales-3 added", "scaled to 4 replicas; sales-2 has not caught up")
	got.WantNo(t, "waiting for SQL Server to start")

	verbtest.Run(t, api, "scale", "sales", "--replicas", "4", "--timeout", "2s").Want(t, exit.OK, "already has 4")
}

func TestScaleSaysThatANewReplicaIsStillFenced(t *testing.T) {
	t.Parallel()

	verbtest.RunOnSales(t, "scale sales --replicas 4 --dry-run", verbtest.FencedForRebuild("sales-3")).
		Want(t, exit.OK, "sales-3 is still fenced", "fence off sales sales-3")
}
