package phases

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// keepHealthPort edits svc, a Service that is about to be applied, so that it keeps its present healthCheckNodePort.
// Kubernetes does not let that port change, and would reject the whole update. A spec that asks for another port is
// reported as a problem.
func (r *Runner) keepHealthPort(ctx context.Context, sc *scope.Scope, svc *corev1.Service) error {
	wantedPort := svc.Spec.HealthCheckNodePort
	if wantedPort == 0 {
		return nil
	}

	live := &corev1.Service{}
	if err := r.Get(ctx, client.ObjectKeyFromObject(svc), live); err != nil {
		return client.IgnoreNotFound(err)
	}

	if currentPort := live.Spec.HealthCheckNodePort; currentPort != 0 && currentPort != wantedPort {
		svc.Spec.HealthCheckNodePort = currentPort
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidSpec,
			fmt.Sprintf(
				"Service %s keeps healthCheckNodePort %d, because Kubernetes does not let it change to %d",
				svc.Name, currentPort, wantedPort),
			advice.Do(fmt.Sprintf(
				"Put %d into the spec, or set externalTrafficPolicy to Cluster and then to Local again", currentPort,
			), sc.EditCommand())))
	}

	return nil
}
