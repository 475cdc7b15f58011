package status

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestARestartIsRefusedWhenItCannotWorkOrItsAuthorSawAnotherPrimary(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		order  v1alpha1.Request
		change func(*v1alpha1.SQLServerAvailabilityGroup)
		want   string
	}{
		"all is well": {
			order:  v1alpha1.Request{},
			change: func(*v1alpha1.SQLServerAvailabilityGroup) {},
			want:   "",
		},
		"the primary is the expected one": {
			order:  v1alpha1.Request{ExpectedPrimary: "shop-0"},
			change: func(*v1alpha1.SQLServerAvailabilityGroup) {},
			want:   "",
		},
		"the primary has moved": {
			order:  v1alpha1.Request{ExpectedPrimary: "shop-1"},
			change: func(*v1alpha1.SQLServerAvailabilityGroup) {},
			want:   ag.ReasonStaleView,
		},
		"the primary has moved since it began": {
			order: v1alpha1.Request{ExpectedPrimary: "shop-1"},
			change: func(g *v1alpha1.SQLServerAvailabilityGroup) {
				g.Status.LastRequest = &v1alpha1.LastRequestStatus{ID: "r1", Result: v1alpha1.RequestRunning}
			},
			want: "",
		},
		"no such replica": {
			order:  v1alpha1.Request{Target: "shop-7"},
			change: func(*v1alpha1.SQLServerAvailabilityGroup) {},
			want:   ag.ReasonUnknownReplica,
		},
		"its target is fenced": {
			order:  v1alpha1.Request{Target: "shop-2"},
			change: fence("shop-2"),
			want:   v1alpha1.ReasonReplicaFenced,
		},
		"another is fenced": {
			order:  v1alpha1.Request{Target: "shop-1"},
			change: fence("shop-2"),
			want:   "",
		},
		"one of all is fenced": {
			order:  v1alpha1.Request{},
			change: fence("shop-2"),
			want:   v1alpha1.ReasonReplicaFenced,
		},
		"a replica that is gone is fenced": {order: v1alpha1.Request{}, change: fence("shop-9"), want: ""},
	} {
		g := healthyGroupFacts().Group
		g.Status.PrimaryReplica = "shop-0"
		c.change(g)
		c.order.ID = "r1"

		c.order.Kind = v1alpha1.RequestRestart
		got := ""
		if p := scope.RestartRefusal(&c.order, g); p != nil {
			got = p.Reason
		}

		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func fence(replica string) func(*v1alpha1.SQLServerAvailabilityGroup) {
	return func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Annotations = map[string]string{
			v1alpha1.AnnotationFenced: `[{"replica":"` + replica + `","by":"ann","reason":"disk"}]`,
		}
	}
}

func TestWhoFencedAReplicaAndWhyStandsInTheStatus(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	fence("shop-2")(f.Group)
	f.Report.Snapshot.Replicas[2].Fenced = true
	f.Report.Snapshot.Replicas[2].Local = ag.Local{Reach: ag.ReachRefused}

	s := statusOf(f).ReplicaStatuses[2]
	if s.State != "fenced" {
		t.Errorf("the state is %q, want %q", s.State, "fenced")
	}

	if !s.Fenced {
		t.Error("the replica is not marked as fenced")
	}

	if s.Fence == nil {
		t.Fatal("the status has no fence")
	}

	if s.Fence.By != "ann" {
		t.Errorf("the author of the fence is %q, want %q", s.Fence.By, "ann")
	}

	if s.Fence.Reason != "disk" {
		t.Errorf("the reason of the fence is %q, want %q", s.Fence.Reason, "disk")
	}

	if s.Message != "fenced by ann: disk" {
		t.Errorf("the message is %q, want %q", s.Message, "fenced by ann: disk")
	}

	f.Group.Annotations = nil
	f.Report.Snapshot.Replicas[2].Fenced = false
	if s := statusOf(f).ReplicaStatuses[2]; s.Fenced || s.Fence != nil || s.State == "fenced" {
		t.Errorf("not fenced any more: %+v", s)
	}
}

func TestAnAnsweredRestartIsNotCarriedOutAgain(t *testing.T) {
	t.Parallel()

	f := healthyGroupFacts()
	f.Group.Annotations = map[string]string{
		v1alpha1.AnnotationRequest: v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRestart}.String(),
	}
	if scope.GroupRestart(f.Group) == nil {
		t.Fatal("a new order is not seen")
	}

	f.Group.Status.LastRequest = &v1alpha1.LastRequestStatus{ID: "r1", Result: v1alpha1.RequestRunning}
	if scope.GroupRestart(f.Group) == nil {
		t.Error("an order under way is forgotten")
	}

	f.Group.Status.Memory = &v1alpha1.MemoryStatus{HandledRequest: "r1"}
	if scope.GroupRestart(f.Group) != nil {
		t.Error("an answered order is carried out again")
	}

	f.Group.Annotations[v1alpha1.AnnotationRequest] = v1alpha1.Request{
		ID:   "r2",
		Kind: v1alpha1.RequestFailover,
	}.String()
	if scope.GroupRestart(f.Group) != nil {
		t.Error("another kind of order is taken for a restart")
	}
}
