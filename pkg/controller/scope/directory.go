package scope

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// DirectoryReport is what a pass has found of spec.activeDirectory.
type DirectoryReport struct {
	Status v1alpha1.ActiveDirectoryStatus
	// Fault is why the user's keytab is not used, or "".
	Fault string
}

// Fill updates status.activeDirectory and the condition DirectoryConfigured. r is nil if the pass has not looked.
func (r *DirectoryReport) Fill(v server.View, now time.Time) {
	s := v.StatusFields()
	if v.ServerSpec().ActiveDirectory == nil {
		*s.ActiveDirectory = nil
		meta.RemoveStatusCondition(s.Conditions, v1alpha1.ConditionDirectoryConfigured)

		return
	}

	if r == nil {
		return
	}

	c := metav1.Condition{
		Type:               v1alpha1.ConditionDirectoryConfigured,
		ObservedGeneration: v.Meta().Generation,
		LastTransitionTime: metav1.NewTime(now),
		Status:             metav1.ConditionTrue,
		Reason:             v1alpha1.ReasonAsExpected,
		Message:            fmt.Sprintf("the pods get the keytab with key version %d", r.Status.KeyVersion),
	}
	if r.Fault != "" {
		c.Status = metav1.ConditionFalse
		c.Reason = v1alpha1.ReasonKeytabUnusable
		c.Message = "the servers stay as they are, because " + r.Fault
	}

	*s.ActiveDirectory = r.Status.DeepCopy()
	meta.SetStatusCondition(s.Conditions, c)
}

// withoutLastKeytabs leaves out the ready pods that hold the last copies of a keytab, unless a person has
// requested their restart.
func (s *Scope) withoutLastKeytabs(names []string) []string {
	if s.Server.Spec.ActiveDirectory == nil || s.Server.Directory != nil {
		return names
	}

	left := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return workload.Ready(s.Pods[name]) &&
			desired.MountsDirectory(s.Pods[name]) &&
			!slices.Contains(s.Restarts, name)
	})
	if len(left) == 0 && len(names) > 0 {
		s.Waits = "a new pod would have no keytab"
	}

	return left
}
