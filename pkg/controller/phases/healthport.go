package phases

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// keepHealthPort keeps the healthCheckNodePort that a Service has, and reports a spec that asks for another one.
// Kubernetes does not let it change, and would reject every other change of the Service with it.
func (s *Runner) keepHealthPort(ctx context.Context, sc *scope.Scope, svc *corev1.Service) error {
	want := svc.Spec.HealthCheckNodePort
	if want == 0 {
		return nil
	}

	live := &corev1.Service{}
	if err := s.Get(ctx, client.ObjectKeyFromObject(svc), live); err != nil {
		return client.IgnoreNotFound(err)
	}

	if has := live.Spec.HealthCheckNodePort; has != 0 && has != want {
		svc.Spec.HealthCheckNodePort = has
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonInvalidSpec,
			Message: fmt.Sprintf(
				"Service %s keeps healthCheckNodePort %d, because Kubernetes does not let it change to %d. "+
					"Put %[2]d into the spec, or set externalTrafficPolicy to Cluster and then to Local again",
				svc.Name, has, want),
		})
	}

	return nil
}
