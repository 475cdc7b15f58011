package events

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestADatabaseThatStaysBehindGetsOneWarning(t *testing.T) {
	t.Parallel()

	statusWith := func(reason string, replicas ...string) v1alpha1.SQLServerAvailabilityGroupStatus {
		var status v1alpha1.SQLServerAvailabilityGroupStatus
		status.OutsideDatabases = []v1alpha1.OutsideDatabase{{Name: "crm", Reason: reason, Replicas: replicas}}
		status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionDatabasesJoined, Status: metav1.ConditionFalse, Reason: reason},
		}

		return status
	}

	before := statusWith(v1alpha1.ReasonJoining, "shop-0")
	before.OutsideDatabases[0].BlocksSwitchover = true

	for name, after := range map[string]v1alpha1.SQLServerAvailabilityGroupStatus{
		"the new primary lacks it":  statusWith(v1alpha1.ReasonStranded, "shop-0"),
		"it has an unfinished copy": statusWith(v1alpha1.ReasonJoining, "shop-1", "shop-0"),
	} {
		got := OfGroup(before, after, nil)
		if len(got) != 1 || got[0].Kind != corev1.EventTypeWarning || !strings.Contains(got[0].Note, "crm") {
			t.Errorf("%s: %v", name, got)
		}

		if got := append(OfGroup(before, before, nil), OfGroup(after, after, nil)...); len(got) > 0 {
			t.Errorf("%s, without a change: %v", name, got)
		}
	}
}
