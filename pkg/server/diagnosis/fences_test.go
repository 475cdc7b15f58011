package diagnosis

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func fencedGroup(t *testing.T, fences ...v1alpha1.FencedReplica) *v1alpha1.SQLServerAvailabilityGroup {
	t.Helper()

	text, err := json.Marshal(fences)
	if err != nil {
		t.Fatal(err)
	}

	group := healthyGroup()
	group.Annotations = map[string]string{v1alpha1.AnnotationFenced: string(text)}

	return group
}

func TestOf_CountsAFenceOnlyWhileTheGroupHasTheReplica(t *testing.T) {
	t.Parallel()

	group := fencedGroup(t, v1alpha1.FencedReplica{Replica: "shop-3"})
	if got := Of(server.Of(group)); got.Health != Healthy || len(got.Causes) > 0 {
		t.Errorf("the fence of a removed replica gives the verdict %q", got.Verdict())
	}

	group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 4)
	if !Of(server.Of(group)).Has(v1alpha1.ReasonReplicaFenced) {
		t.Error("the fence is not reported when the replica is added again")
	}
}

func TestFenceFindings_AdviseTheStepThatFits(t *testing.T) {
	t.Parallel()

	commands := advice.For("prod", "shop")
	lift := advice.Do("Lift the fence when you are done", commands.Unfence("shop-2"))
	endOutage := advice.Do("Lifting the fence can end the outage, because the failover lacks replicas", lift.Command)
	goOn := advice.Do("If the rebuild was interrupted, continue it", commands.Reinit("shop-2"))

	byHand := []v1alpha1.FencedReplica{{Replica: "shop-2"}}
	forRebuild := []v1alpha1.FencedReplica{server.NewRebuildFence("shop-2", "uid", "")}

	blockedBy := func(reason string) func(*groupStatus) {
		return func(status *groupStatus) {
			status.Phase = v1alpha1.PhaseBlocked
			status.Blocks = []v1alpha1.CurrentBlock{{Reason: reason, Topic: v1alpha1.TopicFailover}}
		}
	}

	for name, c := range map[string]struct {
		fences []v1alpha1.FencedReplica
		change func(*groupStatus)
		want   advice.Step
	}{
		"a fence by hand": {fences: byHand, want: lift},
		"a rebuild":       {fences: forRebuild, want: goOn},
		"a rebuild whose replica has become the primary": {
			fences: forRebuild,
			change: func(status *groupStatus) { status.PrimaryReplica = "shop-2" },
			want:   lift,
		},
		"a rebuild without a primary": {
			fences: forRebuild,
			change: func(status *groupStatus) { status.PrimaryReplica = "" },
			want:   lift,
		},
		"a rebuild whose fence is left only in the status": {
			change: func(status *groupStatus) {
				status.ReplicaStatuses[2].Fenced = true
				status.ReplicaStatuses[2].Fence = &v1alpha1.FenceStatus{Reason: forRebuild[0].Reason}
			},
			want: lift,
		},
		"a failover that lacks replicas": {byHand, blockedBy(ag.ReasonNotEnoughAnswers), endOutage},
		"a rebuild during that failover": {forRebuild, blockedBy(ag.ReasonNotEnoughAnswers), endOutage},
		"a failover with another block":  {byHand, blockedBy(ag.ReasonOldPrimaryNotFenced), lift},
		"an asynchronous replica, which a failover does not need": {
			fences: byHand,
			change: func(status *groupStatus) {
				blockedBy(ag.ReasonNotEnoughAnswers)(status)
				status.ReplicaStatuses[2].AvailabilityMode = v1alpha1.AsynchronousCommit
			},
			want: lift,
		},
	} {
		group := fencedGroup(t, c.fences...)
		if c.change != nil {
			c.change(&group.Status)
		}

		if diff := cmp.Diff([]advice.Step{c.want}, fenceFindings(server.Of(group))[0].Steps); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
