package status

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// usualWritePause is how long after the start of a switchover, or of a group, its primary may still refuse writes.
const usualWritePause = 30 * time.Second

// plan tells the trouble that planned steps have asked for from faults.
type plan struct {
	GroupFacts
	// steps are those that are within their usual time.
	steps []v1alpha1.PlannedStep
}

func newPlan(f GroupFacts, steps []v1alpha1.PlannedStep) plan {
	isOverdue := func(step v1alpha1.PlannedStep) bool { return !f.Now.Before(step.Until.Time) }

	return plan{GroupFacts: f, steps: slices.DeleteFunc(slices.Clone(steps), isOverdue)}
}

// explainsEverything reports whether the steps have asked for all that keeps the group from being healthy.
func (p plan) explainsEverything(conditions []metav1.Condition) bool {
	if op := p.Operation(); len(p.steps) == 0 || (op != nil && !isPlannedMove(op)) {
		return false
	}

	explainsReplicas := len(p.faultyReplicas()) == 0 && p.explainsMissingCopies()

	return explainsReplicas && p.explainsWrites() && p.explainsProblems() && !p.hasFailedWork(conditions)
}

// faultyReplicas returns the replicas with trouble that no step has asked for.
func (p plan) faultyReplicas() []*ag.Replica {
	var faulty []*ag.Replica
	for i := range p.Report.Snapshot.Replicas {
		replica := &p.Report.Snapshot.Replicas[i]
		if _, explained := p.stepThatExplains(replica); p.isInTrouble(replica.Name) && !explained {
			faulty = append(faulty, replica)
		}
	}

	return faulty
}

// stepThatExplains returns the step that has asked for the present state of a replica, if there is one.
func (p plan) stepThatExplains(replica *ag.Replica) (v1alpha1.PlannedStep, bool) {
	for _, step := range p.steps {
		if step.Replica == replica.Name && p.isGivingUpVolume(step) {
			return step, true
		}
	}

	if replica.Fenced || p.Scope.Lost[replica.Name] != nil || describeDamage(p.GroupFacts, replica) != "" {
		return v1alpha1.PlannedStep{}, false
	}

	for _, step := range p.steps {
		if step.Replica != replica.Name || p.isLosingNewPod(step) {
			continue
		}

		if excuses := operationOf(step).excuses; excuses != nil && !excuses(p.GroupFacts, replica) {
			continue
		}

		if p.isRunning(replica) || (operationOf(step).stopsServer && !p.hasCrashedDuring(step)) {
			return step, true
		}
	}

	return v1alpha1.PlannedStep{}, false
}

// isLosingNewPod reports whether the pod that a step has started is being deleted, or has been replaced by another.
func (p plan) isLosingNewPod(step v1alpha1.PlannedStep) bool {
	pod := p.Scope.Pods[step.Replica]
	if step.PodUID == "" || pod == nil {
		return false
	}

	return pod.DeletionTimestamp != nil || string(pod.UID) != step.PodUID
}

// isRunning reports whether the replica's server responds, and is not being stopped. A server that is changing its role
// closes sessions, so its ready pod is enough.
func (p plan) isRunning(replica *ag.Replica) bool {
	pod := p.Scope.Pods[replica.Name]
	if pod == nil || pod.DeletionTimestamp != nil {
		return false
	}

	op := p.Operation()
	isChangingRole := op != nil && (op.From == replica.Name || op.Target == replica.Name)

	return replica.Local.Reach == ag.ReachOK || (isChangingRole && workload.Ready(pod))
}

// hasCrashed reports whether SQL Server's container has exited although its pod was not deleted. pod may be nil.
func hasCrashed(pod *corev1.Pod) bool {
	if pod == nil || pod.DeletionTimestamp != nil {
		return false
	}

	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(container corev1.ContainerStatus) bool {
		hasExited := container.RestartCount > 0 || container.State.Terminated != nil
		return container.Name == v1alpha1.ContainerName && hasExited
	})
}

// explainsWrites reports whether writes work, or pause as the steps have asked. Slow commits need no explanation,
// because they count as blocked after a few seconds.
func (p plan) explainsWrites() bool {
	if p.Operation() != nil {
		return true
	}

	if p.MissingRoute != nil && !p.MissingRoute.WithinGrace {
		return false
	}

	if state := p.Writes().State; state == ag.WritesOK || state == ag.WritesSlow {
		return true
	}

	return slices.ContainsFunc(p.steps, func(step v1alpha1.PlannedStep) bool {
		operation := operationOf(step)
		began := step.Until.Add(-operation.usualTime)

		return operation.pausesWrites && p.Now.Sub(began) < usualWritePause
	})
}

// explainsProblems reports whether all that Kubernetes has to say is that a new pod waits for its volume, or an evicted
// one for a node.
func (p plan) explainsProblems() bool {
	for _, problem := range p.Scope.Problems {
		if !slices.ContainsFunc(p.steps, func(step v1alpha1.PlannedStep) bool { return isUsualWait(problem, step) }) {
			return false
		}
	}

	return len(p.Scope.NodesDown) == 0
}

func isUsualWait(problem scope.Problem, step v1alpha1.PlannedStep) bool {
	if problem.Replica() == "" || problem.Replica() != step.Replica {
		return false
	}

	waitsForVolume := problem.Reason == v1alpha1.ReasonVolumePending && operationOf(step).stopsServer
	waitsForNode := problem.Reason == v1alpha1.ReasonUnschedulable && step.Reason == v1alpha1.ReasonNodeDraining

	return waitsForVolume || waitsForNode
}

// hasFailedWork reports whether a join, a seeding or a repair has failed or waits for a person.
func (p plan) hasFailedWork(conditions []metav1.Condition) bool {
	for _, conditionType := range []string{v1alpha1.ConditionBootstrapFailed, v1alpha1.ConditionRecoveryBlocked} {
		if FindCondition(conditions, conditionType).Status == metav1.ConditionTrue {
			return true
		}
	}

	databases := FindCondition(conditions, v1alpha1.ConditionDatabasesReady)
	seedingFailed := databases.Status == metav1.ConditionFalse && databases.Reason != v1alpha1.ReasonDatabasesMissing

	return seedingFailed || len(p.setupBlockMessages()) > 0
}
