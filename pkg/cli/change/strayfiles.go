package change

import (
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// AddLossOfFiles adds the files that are outside the volumes to the plan of a change that deletes pods, and reports
// whether there are any. The user must then type the name. change is a noun, such as "restart".
func (c *Call) AddLossOfFiles(plan *Plan, change string) bool {
	configured := meta.FindStatusCondition(c.Status().Conditions, v1alpha1.ConditionConfigured)
	if configured == nil || configured.Reason != v1alpha1.ReasonFilesOutsideVolumes {
		return false
	}

	plan.Add("loss", "a database with files outside the volumes does not survive the %s of its replica. %s",
		change, configured.Message)
	plan.Raise(Loss)

	return true
}
