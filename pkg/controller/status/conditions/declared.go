package conditions

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// SummarizeDeclared sets Progressing, Degraded, Reconciling and Stalled of a database or a login object,
// from its condition Ready. The reason of a False Ready decides whether the object counts as in progress,
// as failed, or as failed permanently.
func SummarizeDeclared(declaration v1alpha1.Declaration, now time.Time) {
	existing := conditions(*declaration.Conditions)
	notReady := existing.causeIfFalse(v1alpha1.ConditionReady)
	readyUnknown := existing.causeWithStatus(v1alpha1.ConditionReady, metav1.ConditionUnknown)

	result := summary{
		change:         cmp.Or(readyUnknown, notReady.onlyIfGitOps(reasons.InProgress, reasons.AwaitsDependency)),
		fault:          notReady.unlessGitOps(reasons.InProgress, reasons.AwaitsDependency),
		permanentFault: notReady.onlyIfPermanent(),
	}
	result.writeConditions(declaration.Conditions, *declaration.ObservedGeneration, now)
}
