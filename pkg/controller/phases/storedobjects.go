package phases

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// phaseStoredObjects finds out which pods can be created although an earlier phase has failed to write its objects. A
// pod can start with the objects as they are stored. It returns an error if one is missing that all pods need.
func (r *Runner) phaseStoredObjects(ctx context.Context, sc *scope.Scope) error {
	if !sc.HasFailedPhase || sc.BlocksPodCreation {
		return nil
	}

	configMap := &corev1.ConfigMap{}
	for _, needed := range []struct {
		name string
		into client.Object
	}{
		{name: sc.Server.ServiceAccount().Name, into: &corev1.ServiceAccount{}},
		{name: sc.Server.Role().Name, into: &rbacv1.Role{}},
		{name: sc.Server.RoleBinding().Name, into: &rbacv1.RoleBinding{}},
		{name: v1alpha1.ConfigMapName(sc.Server.Name), into: configMap},
	} {
		if err := r.readOwnObject(ctx, sc, needed.name, needed.into); err != nil {
			return err
		}
	}

	for _, replica := range sc.Server.Replicas {
		name := v1alpha1.ReplicaTLSSecretName(replica)
		if err := r.readOwnObject(ctx, sc, name, &corev1.Secret{}); err != nil {
			sc.UnwrittenObjects[replica] = "Secret " + name
		}
	}

	return sc.UseStoredConfig(configMap.Data[configKey])
}

// readOwnObject reads an object, and returns an error unless it belongs to the resource.
func (r *Runner) readOwnObject(ctx context.Context, sc *scope.Scope, name string, into client.Object) error {
	if err := r.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, into); err != nil {
		return err
	}

	if !metav1.IsControlledBy(into, sc.Resource) {
		return fmt.Errorf("%s does not belong to %s", name, sc.Server.Name)
	}

	return nil
}

// reportUnwrittenObject says for which object a replica without a pod waits, if there is one.
func reportUnwrittenObject(sc *scope.Scope, replica string) {
	if object := sc.UnwrittenObjects[replica]; object != "" {
		sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonControllerError, replica,
			advice.Say("it gets no pod until the operator can write "+object)))
	}
}
