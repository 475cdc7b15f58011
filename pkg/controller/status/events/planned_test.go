package events

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestOrdinaryOperationsRaiseNoWarning(t *testing.T) {
	t.Parallel()

	degraded := metav1.Condition{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue}
	firstBackup := metav1.Condition{
		Type:   v1alpha1.ConditionBackupsHealthy,
		Status: metav1.ConditionUnknown,
		Reason: v1alpha1.ReasonFirstBackupPending,
	}

	for _, c := range []struct {
		condition, from, to string
		beside              metav1.Condition
		phase               v1alpha1.Phase
		warns               bool
	}{
		{condition: "Restored", from: "RestoringServer", to: "Standby"},
		{condition: "Restored", from: "Standby", to: "CuttingOver"},
		{condition: "Restored", from: "Standby", to: "StandbyBehind", warns: true},
		{condition: "Available", to: "ClosedForCutover"},
		{condition: "Encrypted", to: "Encrypting"},
		{condition: "MoveReady", to: "Paused"},
		{condition: "FailoverReady", to: "AutomaticFailoverOff"},
		{condition: "FailoverReady", to: "NoSafeCandidate", phase: v1alpha1.PhasePaused},
		{condition: "FailoverReady", to: "NoSafeCandidate", phase: v1alpha1.PhasePaused, beside: degraded, warns: true},
		{condition: "DatabasesBackedUp", to: "FullBackupMissing", beside: firstBackup},
		{condition: "DatabasesBackedUp", to: "FullBackupMissing", warns: true},
		{condition: "Healthy", from: "ReplicasMissing", to: "ReplicasBehind", beside: degraded},
		{condition: "Healthy", from: "ReplicasBehind", to: "ReplicasMissing", beside: degraded, warns: true},
	} {
		before := []metav1.Condition{{Type: c.condition, Status: metav1.ConditionFalse, Reason: c.from}, c.beside}
		after := []metav1.Condition{{Type: c.condition, Status: metav1.ConditionFalse, Reason: c.to}, c.beside}

		got := Transitions(before, after, c.phase, c.phase, "")
		if len(got) != 1 || (got[0].Kind == corev1.EventTypeWarning) != c.warns {
			t.Errorf("%s from %q to %s: got %+v, want a warning: %t", c.condition, c.from, c.to, got, c.warns)
		}
	}
}
