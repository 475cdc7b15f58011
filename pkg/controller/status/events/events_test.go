package events

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestWhatPeopleOrderIsToldOnceWithWhoAndWhy(t *testing.T) {
	t.Parallel()
	quiet := v1alpha1.SQLServerAvailabilityGroupStatus{
		ReplicaStatuses: []v1alpha1.ReplicaStatus{{Name: "shop-0"}, {Name: "shop-1"}, {Name: "shop-2"}},
	}
	fenced := *quiet.DeepCopy()
	fenced.ReplicaStatuses[2].Fenced = true
	fenced.ReplicaStatuses[2].Fence = &v1alpha1.FenceStatus{By: "ann", Reason: "disk"}
	restart := &v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRestart, By: "ann", Reason: "kernel"}

	answered := func(result, message string) v1alpha1.SQLServerAvailabilityGroupStatus {
		s := *quiet.DeepCopy()
		s.LastRequest = &v1alpha1.LastRequestStatus{ID: "r1", Kind: "restart", Result: result, Message: message}

		return s
	}
	asked := Event{
		Kind:   corev1.EventTypeNormal,
		Reason: v1alpha1.EventRestartRequested,
		Note:   "A restart of all replicas was requested by ann: kernel",
	}
	for name, c := range map[string]struct {
		before, after v1alpha1.SQLServerAvailabilityGroupStatus
		want          []Event
	}{
		"nothing": {before: quiet, after: quiet, want: nil},
		"a fence": {
			before: quiet,
			after:  fenced,
			want: []Event{{
				Kind:   corev1.EventTypeWarning,
				Reason: v1alpha1.EventReplicaFenced,
				Note:   "shop-2 is fenced by ann: disk",
			}},
		},
		"it stands": {before: fenced, after: fenced, want: nil},
		"it is taken away": {
			before: fenced,
			after:  quiet,
			want: []Event{{
				Kind:   corev1.EventTypeNormal,
				Reason: v1alpha1.EventReplicaUnfenced,
				Note:   "shop-2 is no longer fenced",
			}},
		},
		"a new resource": {before: v1alpha1.SQLServerAvailabilityGroupStatus{}, after: fenced, want: nil},
		"a restart":      {before: quiet, after: answered(v1alpha1.RequestRunning, ""), want: []Event{asked}},
		"it goes on": {
			before: answered(v1alpha1.RequestRunning, "a"),
			after:  answered(v1alpha1.RequestRunning, "b"),
			want:   nil,
		},
		"it is done": {
			before: answered(v1alpha1.RequestRunning, ""),
			after:  answered(v1alpha1.RequestDone, "restarted"),
			want: []Event{{
				Kind:   corev1.EventTypeNormal,
				Reason: v1alpha1.EventRestarted,
				Note:   "The restart of all replicas (r1): restarted",
			}},
		},
		"it is refused at once": {
			before: quiet,
			after:  answered(v1alpha1.RequestRefused, "no"),
			want: []Event{
				asked,
				{
					Kind:   corev1.EventTypeWarning,
					Reason: v1alpha1.EventRefused,
					Note:   "The restart of all replicas (r1): no",
				},
			},
		},
		"it was done before": {
			before: answered(v1alpha1.RequestDone, ""),
			after:  answered(v1alpha1.RequestDone, ""),
			want:   nil,
		},
	} {
		if diff := cmp.Diff(c.want, requestEvents(c.before, c.after, restart)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestOneStatusTellsAllItsNews(t *testing.T) {
	t.Parallel()
	before := v1alpha1.SQLServerAvailabilityGroupStatus{
		Phase:           v1alpha1.PhaseFailingOver,
		ReplicaStatuses: []v1alpha1.ReplicaStatus{{Name: "shop-0"}},
		RunningJobs:     &v1alpha1.RunningJobs{Replica: "shop-0", Names: []string{"etl"}},
		Conditions: []metav1.Condition{{
			Type:   v1alpha1.ConditionAvailable,
			Status: metav1.ConditionFalse,
			Reason: v1alpha1.ReasonNoPrimary,
		}},
	}

	after := v1alpha1.SQLServerAvailabilityGroupStatus{
		Phase:           v1alpha1.PhaseHealthy,
		PrimaryReplica:  "shop-1",
		ReplicaStatuses: []v1alpha1.ReplicaStatus{{Name: "shop-0", Fenced: true, Fence: &v1alpha1.FenceStatus{}}},
		LoginNotices: []v1alpha1.LoginNotice{{
			Reason:  v1alpha1.EventLoginDropped,
			Replica: "shop-1",
			Names:   []string{"web"},
		}},
		Conditions: []metav1.Condition{{
			Type:   v1alpha1.ConditionAvailable,
			Status: metav1.ConditionTrue,
			Reason: v1alpha1.ReasonAsExpected,
		}},
	}
	var got []string
	for _, e := range OfGroup(before, after, nil) {
		got = append(got, e.Reason)
	}

	want := []string{
		v1alpha1.EventReplicaFenced, v1alpha1.EventLoginDropped, v1alpha1.EventJobInterrupted,
		v1alpha1.ReasonAsExpected, v1alpha1.EventPhaseChanged,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	if again := OfGroup(after, after, nil); len(again) != 0 {
		t.Errorf("told again: %+v", again)
	}
}

func TestOnlyBeginningAndEndOfARollingChangeAreNews(t *testing.T) {
	t.Parallel()
	of := func(status metav1.ConditionStatus, reason string) []metav1.Condition {
		return []metav1.Condition{{Type: v1alpha1.ConditionRollingChange, Status: status, Reason: reason, Message: "m"}}
	}
	done := of(metav1.ConditionFalse, v1alpha1.ReasonRolloutComplete)

	begun := of(metav1.ConditionTrue, v1alpha1.ReasonRolloutInProgress)
	waits := of(metav1.ConditionTrue, v1alpha1.ReasonRolloutWaits)
	for name, c := range map[string]struct {
		before, after []metav1.Condition
		want          []Event
	}{
		"it begins": {
			before: done,
			after:  begun,
			want:   []Event{{Kind: corev1.EventTypeNormal, Reason: v1alpha1.ReasonRolloutInProgress, Note: "m"}},
		},
		"it waits": {before: begun, after: waits, want: nil},
		"it ends": {
			before: waits,
			after:  done,
			want:   []Event{{Kind: corev1.EventTypeNormal, Reason: v1alpha1.ReasonRolloutComplete, Note: "m"}},
		},
	} {
		if diff := cmp.Diff(c.want, Transitions(c.before, c.after, "", "", "")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
