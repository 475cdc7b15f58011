package status

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// sameButForTheType fails unless Ready says all that Available says.
func sameButForTheType(t *testing.T, name string, conditions []metav1.Condition) {
	t.Helper()
	want := FindCondition(conditions, v1alpha1.ConditionAvailable)

	got := FindCondition(conditions, v1alpha1.ConditionReady)
	want.Type = v1alpha1.ConditionReady
	if diff := cmp.Diff(want, got); diff != "" || want.Reason == "" {
		t.Errorf("%s: Ready is not what Available is\n%s", name, diff)
	}
}

func TestReadyIsTheSameAsAvailable(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()
	sameButForTheType(t, "writable group", statusOf(f).Conditions)

	f.Report.Snapshot.Replicas[0].Local.Role = "RESOLVING"
	sameButForTheType(t, "group without a primary", statusOf(f).Conditions)

	// Of an operator that did not know Ready yet, and nothing new is known of the servers.
	f = healthyGroupFacts()
	f.Group.Status.Conditions = []metav1.Condition{{
		Type:               v1alpha1.ConditionAvailable,
		Status:             metav1.ConditionTrue,
		Reason:             v1alpha1.ReasonAsExpected,
		Message:            "as it was",
		LastTransitionTime: metav1.NewTime(statustest.Now),
	}}
	f.Report = nil
	sameButForTheType(t, "group that could not be checked", statusOf(f).Conditions)

	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "tools", Namespace: "sales", Generation: 2}}
	sc := scope.New(desired.For(i), i)
	for _, ready := range []corev1.ConditionStatus{corev1.ConditionFalse, corev1.ConditionTrue} {
		sc.Pods[i.ReplicaName()] = &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: i.ReplicaName()},
			Spec:       corev1.PodSpec{NodeName: "node"},
			Status:     corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}}},
		}
		var s v1alpha1.SQLServerInstanceStatus
		InstanceFacts{Instance: i, Scope: sc, Now: statustest.Now}.Fill(&s)
		sameButForTheType(t, "instance", s.Conditions)
	}
}

// The condition speaks only of a primary that is known to be alive: silence alone does not mean that it is cut off.
func TestASilentPrimaryIsNotCalledCutOff(t *testing.T) {
	t.Parallel()

	const alive = "shop-0 responds, but it cannot renew its Lease"
	for name, c := range map[string]struct {
		blocks []ag.Block
		status metav1.ConditionStatus
		says   string
	}{
		"silent": {
			blocks: nil,
			status: metav1.ConditionFalse,
			says:   "no primary is known to be cut off from the API server",
		},
		"it speaks": {
			blocks: []ag.Block{{Reason: v1alpha1.ConditionPrimaryCutOff, Message: alive}},
			status: metav1.ConditionTrue,
			says:   alive,
		},
	} {
		f := healthyGroupFacts()

		f.Report.Snapshot.Replicas[0].Local = ag.Local{Reach: ag.ReachTimeout}
		f.Report.Decision.Blocks = c.blocks
		if got := FindCondition(statusOf(f).Conditions, v1alpha1.ConditionPrimaryCutOff); got.Status != c.status ||
			got.Message != c.says {
			t.Errorf("%s: %s, %q", name, got.Status, got.Message)
		}
	}
}

func TestReadyIsNotToldASecondTime(t *testing.T) {
	t.Parallel()

	condition := func(status metav1.ConditionStatus) []metav1.Condition {
		return []metav1.Condition{
			{Type: v1alpha1.ConditionAvailable, Status: status},
			{Type: v1alpha1.ConditionReady, Status: status},
		}
	}
	for _, pair := range [][2]metav1.ConditionStatus{
		{metav1.ConditionTrue, metav1.ConditionFalse},
		{metav1.ConditionFalse, metav1.ConditionTrue},
	} {
		if got := events.Transitions(condition(pair[0]), condition(pair[1]), "", "", ""); len(got) != 1 {
			t.Errorf("%s to %s: %+v", pair[0], pair[1], got)
		}
	}
}

func TestTheConditionEndsWithWhatIsIgnored(t *testing.T) {
	t.Parallel()
	f := healthyGroupFacts()

	f.Group.Spec.AutomaticFailover.FailoverThresholdSeconds = 90
	f.Group.Status = statusOf(f)
	if FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionSettingsIgnored).Reason == "" {
		t.Fatal("nothing is said")
	}

	f.Group.Spec.AutomaticFailover.FailoverThresholdSeconds = 12
	if c := FindCondition(statusOf(f).Conditions, v1alpha1.ConditionSettingsIgnored); c.Reason != "" {
		t.Errorf("it stays: %+v", c)
	}
}

// The API server refuses a whole status for one message that is too long.
func TestALongMessageFitsIntoACondition(t *testing.T) {
	t.Parallel()
	var list []metav1.Condition
	setConditions(&list, new(*v1alpha1.Diagnosis), 1, time.Unix(1800000000, 0), map[string]Verdict{
		"Healthy": falseVerdict("Any", strings.Repeat("база, ", 20000)),
	})

	if got := list[0].Message; len(got) > 32768 || !utf8.ValidString(got) || !strings.HasPrefix(got, "база, база") {
		t.Errorf("%d bytes: %.40s", len(got), got)
	}
}
