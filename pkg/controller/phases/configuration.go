package phases

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// configKey is the key of the instance manager's configuration file in the ConfigMap.
const configKey = "instance.json"

// phaseConfiguration applies the pods' ServiceAccount, its Role and RoleBinding, and the instance
// manager's configuration file.
func (r *Runner) phaseConfiguration(ctx context.Context, sc *scope.Scope) error {
	objects := []client.Object{sc.Server.ServiceAccount(), sc.Server.Role(), sc.Server.RoleBinding()}

	tokenErr := r.keepViewToken(ctx, sc)
	if tokenErr == nil && sc.Config != "" {
		objects = append(objects, sc.Server.ConfigMap(configKey, sc.Config))
	}

	return errors.Join(tokenErr, r.applyAll(ctx, sc, objects))
}

// keepViewToken carries the token over from the stored configuration file. So a person who deletes the ConfigMap
// replaces the token.
func (r *Runner) keepViewToken(ctx context.Context, sc *scope.Scope) error {
	var stored corev1.ConfigMap

	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.ConfigMapName(sc.Server.Name)}
	if err := r.Read(ctx, key, &stored); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read ConfigMap %s: %w", key.Name, err)
	}

	if !metav1.IsControlledBy(&stored, sc.Resource) {
		return sc.KeepViewToken("")
	}

	return sc.KeepViewToken(stored.Data[configKey])
}

// phasePause marks a paused server as paused in the instance managers' configuration file. All other settings stay
// unchanged until it is resumed and phaseConfiguration writes the whole file.
func (r *Runner) phasePause(ctx context.Context, sc *scope.Scope) error {
	if !sc.Paused {
		return nil
	}

	var live corev1.ConfigMap
	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.ConfigMapName(sc.Server.Name)}
	if err := r.Get(ctx, key, &live); err != nil {
		return client.IgnoreNotFound(err)
	}

	text, err := config.WithPaused(live.Data[configKey])
	if err != nil {
		return err
	}

	return r.applyAll(ctx, sc, []client.Object{sc.Server.ConfigMap(configKey, text)})
}

// applyAll applies every object, even if an earlier one fails, and returns all errors.
func (r *Runner) applyAll(ctx context.Context, sc *scope.Scope, objects []client.Object) error {
	var errs []error
	for _, o := range objects {
		if err := r.ApplyOrRefuse(ctx, sc, o); err != nil {
			errs = append(errs, err)
		}
	}

	return errors.Join(errs...)
}
