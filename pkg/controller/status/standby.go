package status

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// isStandbyReason reports whether a reason of the condition Restored is that of a standby that has its first backups.
func isStandbyReason(reason string) bool {
	return slices.Contains([]string{
		v1alpha1.ReasonStandby, v1alpha1.ReasonStandbyBehind, v1alpha1.ReasonSourceSilent,
	}, reason)
}

// closedVerdict returns the verdict that replaces cutOff if no Service routes to the server because it is closed for a
// cutover. It returns nil if the server is not closed, or if the route is only unknown.
func closedVerdict(resource metav1.Object, cutOff Verdict) *Verdict {
	closure := v1alpha1.Closed(resource.GetAnnotations())
	if closure == nil || cutOff.status != metav1.ConditionFalse {
		return nil
	}

	standby := cmp.Or(closure.Standby, "a standby")
	text := "closed for a cutover to " + standby + ", which has not opened. To undo that"
	if closure.Stage == v1alpha1.ClosureHandedOver {
		text = "closed, because " + standby + " has taken over. Only if that one takes no writes"
	}

	return new(falseVerdict(v1alpha1.ReasonClosedForCutover,
		text+": "+advice.For(resource.GetNamespace(), resource.GetName()).Reopen()))
}
