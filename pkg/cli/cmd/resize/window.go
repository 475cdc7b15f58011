package resize

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// windowLine returns what a plan says about the restart window, or "" if a restart does not wait for one.
func (o *Options) windowLine(i *v1alpha1.SQLServerInstance) (string, error) {
	spec := i.Spec.RestartWindow
	if spec == nil {
		return "", nil
	}

	restart := o.Command("restart", i.Name)
	all, err := cron.ParseWindows(spec.Schedule, i.Spec.Timezone, spec.Duration())
	switch now := o.Now().Time; {
	case err != nil && (o.cpu != nil || o.memory != nil):
		return "", exit.Errorf(exit.Refused, "correct or remove spec.restartWindow",
			"cannot resize %s, because its restart window never opens: %v", i.Name, err)
	case err != nil:
		return "a restart waits until you correct spec.restartWindow, or run: " + restart, nil //nolint:nilerr // the plan says it
	case all.At(now).Open(now) || i.Status.Phase != v1alpha1.PhaseRunning:
		return "", nil
	default:
		return "a restart waits for the window that opens at " + humanize.RFC3339(all.At(now).Start) +
			". To restart earlier: " + restart, nil
	}
}

// findScheduledRestart returns the condition that says so if all that is left of the change waits for the restart
// window, and otherwise nil.
func findScheduledRestart(i *v1alpha1.SQLServerInstance, expanding bool) *metav1.Condition {
	for _, kind := range []string{v1alpha1.ConditionStorageResizing, v1alpha1.ConditionRollingChange} {
		c := meta.FindStatusCondition(i.Status.Conditions, kind)
		if c != nil &&
			c.Reason == v1alpha1.ReasonRestartScheduled &&
			(!expanding || kind == v1alpha1.ConditionStorageResizing) {
			return c
		}
	}

	return nil
}
