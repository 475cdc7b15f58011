package phases

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// configKey is the instance manager's file in the ConfigMap.
const configKey = "instance.json"

// phaseConfiguration keeps the pods' account, its rights, and the instance manager's file.
func (s *Runner) phaseConfiguration(ctx context.Context, sc *scope.Scope) error {
	return s.applyAll(ctx, sc, []client.Object{
		sc.Server.ServiceAccount(), sc.Server.Role(), sc.Server.RoleBinding(),
		sc.Server.ConfigMap(configKey, sc.Config),
	})
}

// phasePause tells the instance managers of a group that it is paused. Their other settings stay as they
// are until the pause ends: then phaseConfiguration writes the whole file.
func (s *Runner) phasePause(ctx context.Context, sc *scope.Scope) error {
	if !sc.Paused || !sc.Server.External() {
		return nil
	}
	var live corev1.ConfigMap
	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.ConfigMapName(sc.Server.Name)}
	if err := s.Get(ctx, key, &live); err != nil {
		return client.IgnoreNotFound(err)
	}
	text, err := config.WithPaused(live.Data[configKey])
	if err != nil {
		return err
	}
	return s.applyAll(ctx, sc, []client.Object{sc.Server.ConfigMap(configKey, text)})
}

// applyAll goes on after a failure: a Service that cannot be made must not keep the others from being made.
func (s *Runner) applyAll(ctx context.Context, sc *scope.Scope, objects []client.Object) error {
	var errs []error
	for _, o := range objects {
		if err := s.ApplyOrRefuse(ctx, sc, o); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
