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
		reportInvalidGroupAnnotations(group, sc)
		reportIgnoredReplicaChanges(group, sc)
		reportListedSystemDatabases(group, sc)

		if err := r.refuseImpossibleGroup(ctx, group, sc); err != nil {
			return err
		}
	} else if _, err := v1alpha1.ParseRequest(sc.Resource.GetAnnotations()[v1alpha1.AnnotationRequest]); err != nil {
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidAnnotation,
			err.Error()+". The request is ignored"))
	}

	return r.Secrets.CheckSASecret(ctx, sc)
}

// reportInvalidGroupSettings records a problem if a group's failover timing contradicts itself, or if a preferred
// primary is not a replica. The CRD's validation rules cannot check these, because they depend on defaults or a hash.
func reportInvalidGroupSettings(group *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	if err := group.Spec.AutomaticFailover.Timing.Effective().Validate(); err != nil {
		sc.Refuse(v1alpha1.ReasonInvalidSpec,
			fmt.Sprintf("the values in spec.automaticFailover.timing contradict each other: %v", err))
	}

	preferred, field := group.Spec.Preference()

	verb := "has"
	if group.Spec.PreferredPrimary != "" {
		verb = "is"
	}

	for _, name := range preferred {
		if !slices.Contains(group.ReplicaNames(), name) {
			sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidSpec,
				fmt.Sprintf("spec.%s %s %q, which is not a replica. The replicas are %v",
					field, verb, name, group.ReplicaNames())))
		}
	}
}

// reportInvalidGroupAnnotations records a problem if the list of fenced replicas or the request in a group's
// annotations cannot be parsed, or if the request is of an unsupported kind.
func reportInvalidGroupAnnotations(group *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	if _, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced]); err != nil {
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidAnnotation,
			err.Error()+
				". No replica is promoted until the annotation is readable"))
	}

	request, err := v1alpha1.ParseRequest(group.Annotations[v1alpha1.AnnotationRequest])
	if err != nil {
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidAnnotation,
			err.Error()+". The request is ignored"))
	}

	if request != nil && !requests.Supported(server.Of(group), request.Kind) {
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidAnnotation,
			fmt.Sprintf(
				"annotation %s has a request of the kind %q, which this operator does not support. "+
					"The request is ignored",
				v1alpha1.AnnotationRequest, request.Kind)))
	}
}
