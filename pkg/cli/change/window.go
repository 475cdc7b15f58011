package change

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// AddRestartWindow says in the plan that a restart waits for spec.restartWindow, if it would. If the window is invalid,
// it refuses a change that is certain to need a restart.
func (c *Call) AddRestartWindow(plan *Plan, needsRestart bool) error {
	spec := c.RestartWindow()
	if spec == nil {
		return nil
	}

	// A server that is down, or a group that is still being created, does not wait.
	hasClients := c.Status().Phase == v1alpha1.PhaseRunning || (c.Group != nil && c.Group.Status.InitializationComplete)

	restartCommand := c.Command("restart", c.Name)
	windows, err := cron.ParseWindows(spec.Schedule, c.ServerSpec().Timezone, spec.Duration())
	now := c.Now().Time

	switch {
	case err != nil && needsRestart:
		return exit.Errorf(exit.Refused, "correct or remove spec.restartWindow",
			"cannot %s %s, because its restart window never opens: %v", c.Verb, c.Name, err)
	case err != nil:
		plan.Add("waits", "a restart waits until you correct spec.restartWindow, or run: %s", restartCommand)
	case !windows.At(now).IsOpenAt(now) && hasClients:
		plan.Add("waits", "a restart waits for the window that opens at %s. To restart earlier: %s",
			humanize.RFC3339(windows.At(now).Start), restartCommand)
	}

	return nil
}

// FindScheduledRestart returns the condition that says that a change waits for a restart in the restart window, or nil.
// While volumes are expanding, a scheduled rollout is ignored, so that the command keeps following the expansion.
func FindScheduledRestart(view server.View, volumesAreExpanding bool) *metav1.Condition {
	for _, conditionType := range []string{v1alpha1.ConditionStorageResizing, v1alpha1.ConditionRollingChange} {
		condition := meta.FindStatusCondition(view.Status().Conditions, conditionType)
		isScheduled := condition != nil && condition.Reason == v1alpha1.ReasonRestartScheduled
		if isScheduled && (!volumesAreExpanding || conditionType == v1alpha1.ConditionStorageResizing) {
			return condition
		}
	}

	return nil
}

// Postpone ends the wait for a change that continues later, in its restart window or after a command of the user.
func (p *Progress) Postpone(reason, message string) {
	p.Warn("%s", message)
	p.StopTracking()

	p.result.Result = ResultRunning
	p.result.Reason = reason
	p.result.Message = message
}
