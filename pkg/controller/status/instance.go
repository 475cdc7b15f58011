package status

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/ignoredsettings"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/conditions"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// InstanceFacts holds all inputs of an instance's status.
type InstanceFacts struct {
	Instance *v1alpha1.SQLServerInstance
	Scope    *scope.Scope
	Manager  ag.ManagerStatus
	Version  string
	Err      error
	Now      time.Time
	// CutOff is set while the Service for clients is not known to select the ready pod.
	CutOff  *Verdict
	Backups scope.BackupReport
}

// Fill updates s from the facts. s must hold the previous status, because transition times and unchecked
// values carry over.
func (f InstanceFacts) Fill(s *v1alpha1.SQLServerInstanceStatus) {
	before := s.DeepCopy()
	s.ObservedGeneration = f.Instance.Generation
	s.Version = f.Version

	port := f.Instance.Spec.Service.Port
	if port == 0 {
		port = v1alpha1.PortTDS
	}

	s.Endpoint = fmt.Sprintf("%s.%s.svc:%d", f.Instance.ServiceName(), f.Instance.Namespace, port)
	configured := judgeConfigured(f.Scope, f.Err)

	up := f.Scope.ReadyPods() > 0
	available := falseVerdict(v1alpha1.ReasonStarting, notReadyText(f))
	switch {
	case f.Scope.Move.Step != "":
		up = false
		available = falseVerdict(v1alpha1.ReasonMoving, f.Scope.Move.Step)
	case up:
		available = trueVerdict(v1alpha1.ReasonAsExpected, "the server accepts logins; clients connect to "+s.Endpoint)
	case len(f.Scope.NodesDown) > 0 && configured.reason != v1alpha1.ReasonEndNotProven: // which has the same advice
		node := f.Scope.NodesDown[0]
		available = falseVerdict(v1alpha1.ReasonNodeNotReady,
			"node "+node+" is not Ready, and the server stays down until it returns. "+
				"If the machine is certainly powered off, confirm it: "+advice.TaintOutOfService(node))
	case configured.status != "True":
		available = falseVerdict(configured.reason, configured.message)
	}

	if f.CutOff != nil {
		available = *cmp.Or(closedVerdict(f.Instance, *f.CutOff), f.CutOff)
	}

	verdicts := map[string]Verdict{
		v1alpha1.ConditionConfigured:      configured,
		v1alpha1.ConditionAvailable:       available,
		v1alpha1.ConditionStorageResizing: judgeStorageResizing(f.Scope),
		v1alpha1.ConditionRollingChange:   judgeInstanceRollingChange(f),
	}
	if f.Instance.Spec.NodeLoss.Moves() {
		verdicts[v1alpha1.ConditionMoveReady] = judgeMoveReady(f.Scope)
	} else {
		meta.RemoveStatusCondition(&s.Conditions, v1alpha1.ConditionMoveReady)
	}

	addImage(verdicts, f.Scope, s.Conditions)
	fillImage(f.Scope, &s.Image)

	if v, known := judgeServerLogsBackedUp(f.Instance.ReplicaName(), f.Manager); known {
		verdicts[v1alpha1.ConditionLogsBackedUp] = v
	}

	if v, known := judgeInstanceBackedUp(f.Instance.ReplicaName(), f.Manager, f.Now); known {
		verdicts[v1alpha1.ConditionDatabasesBackedUp] = v
	}

	if f.Manager.Users != nil {
		verdicts[v1alpha1.ConditionUsersHaveLogins] = judgeOrphanedUsers(*f.Manager.Users, nil)
	}

	withdrawUnchecked(verdicts, s.Conditions, f.Now, notReportedText(f.Instance.ReplicaName()), primaryConditions()...)

	if v, told := judgeDefinitionOutdated(f.Scope, s.Conditions); told {
		verdicts[v1alpha1.ConditionDefinitionOutdated] = v
	}

	if v, told := judgeSettingsIgnored(ignoredsettings.OfInstance(f.Instance, f.Scope.Running())); told {
		verdicts[v1alpha1.ConditionSettingsIgnored] = v
	}

	restoring := serverRestore{from: f.Instance.Spec.RestoreFrom, status: s.Restore}
	setConditions(&s.Conditions, f.Instance.Generation, f.Now, restoring.overrideVerdicts(withBackups(verdicts, f.Backups)))

	s.Backup = f.Backups.Status.DeepCopy()
	if !f.Instance.IsRestoreTest() {
		s.Integrity = integrityStatus(
			s.Integrity, f.Manager, s.RestoreTest, f.Now, expectedDatabases(nil, s.Restore, f.Now)...,
		)
	}

	if p := f.Manager.Product; p != nil {
		s.AutoCloseDatabases = p.AutoClose
	}

	s.Volume, s.Volumes = volumeStatus(f.Scope, f.Instance.ReplicaName(), v1alpha1.VolumeData),
		otherVolumes(f.Scope, f.Instance.ReplicaName())
	s.Drain = drainStatus(f.Scope, s.Drain, f.Now, func(string) string { return "" })
	f.fillStorage(before, s)

	switch {
	case f.Scope.Paused:
		s.Phase = v1alpha1.PhasePaused
		s.Reason = "the annotation " + v1alpha1.AnnotationPaused + " stops all changes; the server keeps running"
	case available.reason == v1alpha1.ReasonClosedForCutover:
		s.Phase = v1alpha1.PhaseClosed
		s.Reason = available.message
	case up:
		s.Phase = v1alpha1.PhaseRunning
		s.Reason = available.message
	case available.reason == v1alpha1.ReasonNodeNotReady, available.reason == v1alpha1.ReasonMoving:
		s.Phase = v1alpha1.PhasePending
		s.Reason = available.message
	case configured.status == "True":
		s.Phase = v1alpha1.PhaseStarting
		s.Reason = available.message
	case configured.reason == v1alpha1.ReasonServerDoesNotStart,
		configured.reason == v1alpha1.ReasonVolumeLost && len(f.Scope.Lost) > 0:
		s.Phase = v1alpha1.PhaseFailed
		s.Reason = configured.message
	default:
		s.Phase = v1alpha1.PhasePending
		s.Reason = configured.message
	}

	s.Phase, s.Reason = restoring.overridePhase(s.Phase, s.Reason)
	s.UnavailableDatabases = unavailableDatabases(f.Scope, f.Instance.ReplicaName(), &f.Manager, s.UnavailableDatabases)
	conditions.Instance(s, f.Instance.ReplicaName(), before.Conditions, f.Now)
}

// notReadyText returns why the server is not ready, judging by its pod.
func notReadyText(f InstanceFacts) string {
	pod := f.Scope.Pods[f.Instance.ReplicaName()]
	switch {
	case pod == nil:
		return "the server has no pod yet"
	case pod.DeletionTimestamp != nil:
		return "the server's pod is stopping"
	case pod.Spec.NodeName == "":
		return "the server's pod is waiting for a node"
	case workload.Runs(pod): // a node that is not Ready has a reason of its own
		return "the server does not accept logins"
	}

	return "the server does not accept logins yet"
}

// judgeInstanceRollingChange returns the verdict for RollingChange of an instance. It stays True until the new pod is ready.
func judgeInstanceRollingChange(f InstanceFacts) Verdict {
	name := f.Instance.ReplicaName()
	was := FindCondition(f.Instance.Status.Conditions, v1alpha1.ConditionRollingChange)
	switch {
	case len(f.Scope.Outdated) > 0 && f.Scope.Paused:
		return trueVerdict(v1alpha1.ReasonRolloutWaits, name+" must be replaced; the instance is paused")
	case f.Scope.Window.Scheduled != "":
		return trueVerdict(v1alpha1.ReasonRestartScheduled, f.Scope.Window.Scheduled)
	case len(f.Scope.Outdated) > 0 && f.Scope.Waits != "":
		return trueVerdict(v1alpha1.ReasonRolloutWaits, name+" must be replaced; waiting because "+f.Scope.Waits)
	// the pass has not looked at the window
	case was.Reason == v1alpha1.ReasonRestartScheduled && f.Err != nil && f.Scope.Next == "":
		return trueVerdict(was.Reason, was.Message)
	case len(f.Scope.Outdated) > 0:
		return trueVerdict(v1alpha1.ReasonRolloutInProgress, name+" is being replaced")
	case f.Scope.ReadyPods() == 0 && was.Status == metav1.ConditionTrue:
		return trueVerdict(v1alpha1.ReasonRolloutInProgress, "the new pod of "+name+" is not ready yet")
	}

	return falseVerdict(v1alpha1.ReasonRolloutComplete, "the pod is up to date with the spec")
}

func judgeMoveReady(sc *scope.Scope) Verdict {
	switch {
	case sc.PauseAsked:
		return falseVerdict(v1alpha1.ReasonPaused, "the instance does not move while it is paused")
	case sc.Move.Obstacle != "":
		return falseVerdict(v1alpha1.ReasonMoveBlocked, "the instance cannot leave a lost node: "+sc.Move.Obstacle)
	case !sc.Move.Recorded:
		return Verdict{
			status:  metav1.ConditionUnknown,
			reason:  v1alpha1.ReasonStarting,
			message: "the volumes are checked when the pod has started",
		}
	}

	return trueVerdict(v1alpha1.ReasonAsExpected, "if its node is lost, the instance moves to another with its volumes")
}
