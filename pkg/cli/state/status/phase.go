package status

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Only the plugin sets these phases.
const (
	// PhaseUnattended means that no operator is running, so the status may be out of date and no failover happens.
	PhaseUnattended = "Unattended"
	// PhaseUnknown means that the resource's status is out of date, or that the servers contradict it.
	PhaseUnknown = "Unknown"
)

// judgment is what the plugin concludes from its observations, before it builds a document from them.
type judgment struct {
	// doubt is nil if nothing contradicts the status.
	doubt  *Doubt
	writes writeState
	// roleChange is one that the Lease records and the status does not show yet, or nil.
	roleChange *ag.Operation
	// laggingReplica has fallen behind since the status of a healthy group was written, or is "".
	laggingReplica string
}

func judgeGroup(in Input) judgment {
	doubt := doubtAboutGroup(in)

	return judgment{
		doubt:          doubt,
		writes:         writesOfGroup(in, doubt),
		roleChange:     unreportedRoleChange(in),
		laggingReplica: findLaggingReplica(in),
	}
}

func judgeInstance(in InstanceInput) judgment {
	doubt := doubtAboutInstance(in)

	return judgment{doubt: doubt, writes: writesOfInstance(in, doubt)}
}

// decidePhase returns the phase of a server and the reason for it. The first rule that applies wins.
func (j judgment) decidePhase(view server.View, in CommonInput) (phase v1alpha1.Phase, reason string) {
	status := view.Status()
	hibernation := hibernationOf(view, in.Self)
	pause := pauseOf(view)

	switch {
	case in.isOperatorDown() && view.Group != nil:
		return PhaseUnattended, "no operator is running, no failover"
	case in.isOperatorDown():
		return PhaseUnattended, "no operator is running"
	case j.doubt != nil:
		return PhaseUnknown, j.doubt.Message + " (last: " + PhaseDisplayName(j.doubt.LastPhase) + ")"
	case status.Phase == "":
		return v1alpha1.PhasePending, "the operator has not processed it yet"
	case j.roleChange != nil:
		return phaseDuring(j.roleChange, status.Phase),
			fmt.Sprintf("%s to %s: %s", j.roleChange.Kind, cmp.Or(j.roleChange.Target, "?"), j.roleChange.Phase)
	case j.writes.isMisrouted && isSteadyPhase(string(status.Phase)):
		return v1alpha1.PhaseDegraded, j.writes.obstacles[0].Sentence
	case j.laggingReplica != "" && unfinishedChange(view).RunningChange != "":
		return v1alpha1.PhaseProgressing, j.laggingReplica + " is not synchronized"
	case j.laggingReplica != "":
		return v1alpha1.PhaseDegraded, j.laggingReplica + " is not synchronized"
	case hibernation.isAsleepAsRequested():
		return status.Phase, hibernation.summaryText(in.Now)
	case status.Phase == v1alpha1.PhasePaused && pause != nil:
		return status.Phase, pause.summaryText(in.Now)
	case status.Phase == v1alpha1.PhaseStandby && status.Restore != nil:
		return status.Phase, StandbyText(status.Restore, in.Now)
	}

	return status.Phase, status.Reason
}

// phaseDuring returns the phase that the operator stores for a role change. Without one, it returns the stored phase.
func phaseDuring(roleChange *ag.Operation, stored v1alpha1.Phase) v1alpha1.Phase {
	switch {
	case roleChange == nil:
		return stored
	case roleChange.Kind == ag.OperationSwitchover, roleChange.Kind == ag.OperationHandover:
		return v1alpha1.PhaseSwitchingOver
	case roleChange.Kind == ag.OperationFailover, roleChange.Kind == ag.OperationForced:
		return v1alpha1.PhaseFailingOver
	}

	return stored
}

// chooseReason returns the worst cause of a server in trouble, unless the phase says more than that there is trouble.
func chooseReason(phase v1alpha1.Phase, reasonOfPhase string, found diagnosis.Diagnosis) string {
	isExplainedByCause := slices.Contains([]v1alpha1.Phase{
		v1alpha1.PhaseHealthy, v1alpha1.PhaseRunning, v1alpha1.PhaseDegraded, v1alpha1.PhaseBlocked,
		v1alpha1.PhaseHibernated,
	}, phase)

	if isExplainedByCause && found.Health != diagnosis.Healthy && len(found.Causes) > 0 {
		return found.Causes[0].Facts()[0].Statement()
	}

	return reasonOfPhase
}
