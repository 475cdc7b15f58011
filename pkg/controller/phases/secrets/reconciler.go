package secrets

import (
	"context"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
)

// createSecret creates a Secret, and reports false if it already exists. It does not use apply, which would overwrite a
// Secret that the cache does not show yet.
func (r *Reconciler) createSecret(ctx context.Context, secret *corev1.Secret) (created bool, err error) {
	err = r.Create(ctx, secret, client.FieldOwner(kube.FieldManager))
	if client.IgnoreAlreadyExists(err) != nil {
		return false, fmt.Errorf("create Secret %s: %w", secret.Name, err)
	}

	return err == nil, nil
}

// readSecret reads a Secret. It returns nil if the Secret does not exist.
func (r *Reconciler) readSecret(ctx context.Context, namespace, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}

	err := r.Read(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}

	return secret, nil
}

// resourceKey names a group or an instance.
type resourceKey struct {
	kind string
	name types.NamespacedName
}

// Reconciler creates and renews the Secrets of groups and instances. It is safe for concurrent use on
// different resources.
type Reconciler struct {
	*kube.Client
	// ClusterDomain is the cluster's DNS domain, for the names in certificates.
	ClusterDomain string

	// operatorPasswords maps a resourceKey to its seenPassword.
	operatorPasswords sync.Map
}

// Forget drops the remembered operator password of a resource that was deleted.
func (r *Reconciler) Forget(kind string, name types.NamespacedName) {
	r.operatorPasswords.Delete(resourceKey{kind: kind, name: name})
}
