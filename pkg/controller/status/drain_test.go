package status

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
)

func onDrainedNode(replica string) GroupFacts {
	f := healthyGroupFacts()
	f.Group.Status = statusOf(f)
	f.Scope.Pods[replica].Spec.NodeName = "leaving"
	f.Scope.Draining = []string{"leaving"}

	return f
}

func TestADrainSaysWhyAPodStays(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		replica string
		change  func(*GroupFacts)
		stays   string
	}{
		"nothing is in the way": {replica: "shop-1", change: func(*GroupFacts) {}, stays: ""},
		"only the primary stays": {
			replica: "shop-1",
			change:  func(f *GroupFacts) { f.Report.Decision.PrimaryStays = "no target" },
			stays:   "",
		},
		"the primary cannot move": {
			replica: "shop-0",
			change:  func(f *GroupFacts) { f.Report.Decision.PrimaryStays = "no target" },
			stays:   "no target",
		},
		"the budget": {
			replica: "shop-1",
			change:  func(f *GroupFacts) { f.Scope.EvictionsBlocked = "shop-2 is not ready" },
			stays:   "shop-2 is not ready",
		},
		"a pod that is not ready": {
			replica: "shop-1",
			change: func(f *GroupFacts) {
				f.Scope.EvictionsBlocked = "shop-1 is not ready"
				f.Scope.Pods["shop-1"].Status.Conditions = nil
			},
			stays: "",
		},
		"a pause": {
			replica: "shop-0",
			change:  func(f *GroupFacts) { f.Scope.Paused = true },
			stays:   "the group is paused",
		},
	} {
		f := onDrainedNode(c.replica)
		c.change(&f)

		want := c.replica + " is on node leaving, which is being drained"
		if c.stays != "" {
			want = c.replica + " stays on node leaving, which is being drained: " + c.stays
		}

		if d := statusOf(f).Drain; d == nil ||
			!strings.HasPrefix(d.Message, want) ||
			(d.BlockedSince != nil) != (c.stays != "") {
			t.Errorf("%s: got %+v, want %q", name, d, want)
		}
	}
}

func TestABlockedDrainRaisesOneEventAfterFiveMinutes(t *testing.T) {
	t.Parallel()
	f := onDrainedNode("shop-0")
	f.Report.Decision.PrimaryStays = "no target"
	after := func(d time.Duration) (changed bool, told []events.Event) {
		f.Now = f.Now.Add(d)
		before, next := f.Group.Status, statusOf(f)
		f.Group.Status = next

		return !equality.Semantic.DeepEqual(before, next), events.OfGroup(before, next, nil)
	}
	rolling := func() metav1.Condition {
		return FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionRollingChange)
	}
	after(0)

	if changed, _ := after(drainTimeout - time.Second); changed {
		t.Error("the status changed while nothing happened")
	}

	if _, told := after(time.Second); len(told) != 1 ||
		told[0].Reason != v1alpha1.ReasonDrainWaits ||
		told[0].Kind != corev1.EventTypeWarning {
		t.Errorf("events: %v", told)
	}

	if c := rolling(); c.Status != metav1.ConditionTrue ||
		c.Reason != v1alpha1.ReasonDrainWaits ||
		!strings.HasSuffix(c.Message, "no target") {
		t.Errorf("RollingChange is %+v", c)
	}

	if changed, _ := after(time.Hour); changed {
		t.Error("the status changed while nothing happened")
	}

	f.Scope.Draining = nil
	if _, told := after(time.Second); len(told) > 0 ||
		f.Group.Status.Drain != nil ||
		rolling().Status != metav1.ConditionFalse {
		t.Errorf("after the drain: events %v, %+v, %+v", told, f.Group.Status.Drain, rolling())
	}
}
