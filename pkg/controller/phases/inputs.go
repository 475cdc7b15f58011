package phases

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/requests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// phaseInputs validates what admission cannot: annotations, combinations of settings, and the Secret of sa. Without it,
// these faults would appear only as a pod that hangs or crashes repeatedly.
func (r *Runner) phaseInputs(ctx context.Context, sc *scope.Scope) error {
	if group := sc.Server.Group; group != nil {
		reportInvalidGroupSettings(group, sc)
		reportIgnoredReplicaChanges(group, sc)
		reportListedSystemDatabases(group, sc)

		if err := r.refuseImpossibleGroup(ctx, group, sc); err != nil {
			return err
		}
	} else if _, err := v1alpha1.ParseRequest(sc.Resource.GetAnnotations()[v1alpha1.AnnotationRequest]); err != nil {
		sc.AddProblem(scope.Problem{
			Reason:  v1alpha1.ReasonInvalidAnnotation,
			Message: err.Error() + ". The request is ignored",
		})
	}

	return r.Secrets.CheckSASecret(ctx, sc)
}

// reportInvalidGroupSettings validates the annotations of a group, and those settings that the CRD's CEL rules cannot
// check because they depend on defaults.
func reportInvalidGroupSettings(group *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	if err := group.Spec.AutomaticFailover.Timing.Effective().Validate(); err != nil {
		sc.Refuse(v1alpha1.ReasonInvalidSpec,
			fmt.Sprintf("the values in spec.automaticFailover.timing contradict each other: %v", err))
	}

	if preferred := group.Spec.PreferredPrimary; preferred != "" && !slices.Contains(group.ReplicaNames(), preferred) {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonInvalidSpec,
			Message: fmt.Sprintf(
				"spec.preferredPrimary is %q, which is not a replica. The replicas are %v",
				preferred, group.ReplicaNames()),
		})
	}

	if _, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced]); err != nil {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonInvalidAnnotation,
			Message: err.Error() +
				". No replica is promoted until the annotation is readable",
		})
	}

	request, err := v1alpha1.ParseRequest(group.Annotations[v1alpha1.AnnotationRequest])
	if err != nil {
		sc.AddProblem(scope.Problem{
			Reason:  v1alpha1.ReasonInvalidAnnotation,
			Message: err.Error() + ". The request is ignored",
		})
	}

	if request != nil && !requests.Supported(server.Of(group), request.Kind) {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonInvalidAnnotation,
			Message: fmt.Sprintf(
				"annotation %s has a request of the kind %q, which this operator does not support. "+
					"The request is ignored",
				v1alpha1.AnnotationRequest, request.Kind),
		})
	}
}
