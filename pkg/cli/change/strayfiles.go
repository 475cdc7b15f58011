package change

import (
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// AddLossOfFiles warns in the plan if a database has files outside the persistent volumes, which are lost when a pod is
// deleted. The plan then needs the confirmation for data loss, and the result is true. changeNoun names the change,
// such as "restart".
func (c *Call) AddLossOfFiles(plan *Plan, changeNoun string) bool {
	configured := meta.FindStatusCondition(c.Status().Conditions, v1alpha1.ConditionConfigured)
	if configured == nil || configured.Reason != v1alpha1.ReasonFilesOutsideVolumes {
		return false
	}

	plan.Add("loss", "a database with files outside the volumes does not survive the %s of its replica. %s",
		changeNoun, configured.Message)
	plan.Raise(Loss)

	return true
}
