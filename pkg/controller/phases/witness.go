package phases

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// refuseVolumeOfOtherEdition records a problem and returns true if a kept volume would change between an Express
// witness and a replica with data. A server can keep the edition of its first start, and keeps its databases and the
// role of its mirroring endpoint.
func refuseVolumeOfOtherEdition(sc *scope.Scope, replica string, claim *corev1.PersistentVolumeClaim) bool {
	group := sc.Server.Group
	if group == nil || claim == nil {
		return false
	}

	ordinal := slices.Index(group.ReplicaNames(), replica)
	holdsData := ordinal >= 0 && group.Replicas()[ordinal].AvailabilityMode != v1alpha1.ConfigurationOnly
	isExpressVolume := claim.Annotations[desired.AnnotationExpressWitness] != ""

	volume := advice.On(claim.Namespace, "pvc", claim.Name)

	var why string
	var keep advice.Step

	switch {
	case isExpressVolume && holdsData:
		why = "was created for an Express witness, whose server cannot hold the group's databases"
		keep = advice.Do("If it has held some since, remove its annotation",
			volume.RemoveAnnotation(desired.AnnotationExpressWitness))
	case !isExpressVolume && group.IsExpressWitness(replica):
		why = "was not created for an Express witness, and may have a paid edition or old copies of databases"
		keep = advice.Do("To use it anyway", volume.Confirm(desired.AnnotationExpressWitness))
	default:
		return false
	}

	// Only a person knows whether the volume is fit, and a safe cure would hide the other step.
	keep.Risk = advice.RiskDataLoss

	sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonInvalidSpec, replica, advice.Say(
		"PVC "+claim.Name+" "+why,
		keep,
		advice.Do("Otherwise replace it", volume.Delete()).Losing("that deletes what it holds"))))
	sc.Requeue(scope.InputRecheck)

	return true
}

// findWitnessWithoutEvidence returns the index of an Express witness's pod that must not count as having tried the
// changed settings, or -1. It gets no product key, so another pod must first be ready with a changed one. Its failure
// counts if other settings have changed too.
func findWitnessWithoutEvidence(sc *scope.Scope, record *v1alpha1.TemplateStatus, updated []*corev1.Pod) int {
	proven, found := provenTemplate(record)
	if !found || ptr.Equal(proven.ProductKey, sc.Server.Spec.ProductKeySecretRef) {
		return -1
	}

	isWitness := func(pod *corev1.Pod) bool { return sc.Server.Group.IsExpressWitness(pod.Name) }
	if slices.ContainsFunc(updated, func(pod *corev1.Pod) bool { return !isWitness(pod) && workload.Ready(pod) }) {
		return -1
	}

	return slices.IndexFunc(updated, func(pod *corev1.Pod) bool {
		return isWitness(pod) && (workload.Ready(pod) || sc.IsBuiltFrom(pod, sc.Server.WithTemplate(proven)))
	})
}
