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

// closedVerdict explains why no Service routes to a server that is closed for a cutover. It returns nil
// for any other server or cause.
func closedVerdict(o metav1.Object, cut Verdict) *Verdict {
	c := v1alpha1.Closed(o.GetAnnotations())
	if c == nil || cut.status != metav1.ConditionFalse {
		return nil
	}

	standby := cmp.Or(c.Standby, "a standby")
	text := "closed for a cutover to " + standby + ", which has not opened. To undo that"
	if c.Stage == v1alpha1.ClosureHandedOver {
		text = "closed, because " + standby + " has taken over. Only if that one takes no writes"
	}

	return new(falseVerdict(v1alpha1.ReasonClosedForCutover, text+": "+advice.For(o.GetNamespace(), o.GetName()).Reopen()))
}
