package secrets

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// publishAuthority writes the certificates that clients must trust into a ConfigMap: the resource's own authority, and
// trustAnchors. A replaced authority stays there as long as a pod is older than the current authority, because that
// pod's server still presents a certificate from the replaced one.
func (r *Reconciler) publishAuthority(
	ctx context.Context,
	sc *scope.Scope,
	authority *certs.Authority,
	trustAnchors []byte,
) error {
	published, err := r.publishedAuthorities(ctx, sc)
	if err != nil {
		return err
	}

	bundle := slices.Concat(authority.PEM(), trustAnchors)
	if replacedAuthorities := certs.Without([]byte(published), bundle); len(replacedAuthorities) > 0 {
		pods, err := r.listPods(ctx, sc)
		if err != nil {
			return err
		}

		predatesAuthority := func(pod corev1.Pod) bool {
			return pod.CreationTimestamp.Time.Before(authority.CreatedAt())
		}
		if slices.ContainsFunc(pods, predatesAuthority) {
			bundle = slices.Concat(bundle, replacedAuthorities)
		}
	}

	store, err := certs.TrustStore(bundle)
	if err != nil {
		return err
	}

	const neededByPods = false

	return r.ApplyOrReport(ctx, sc, sc.Server.CAConfigMap(bundle, store), neededByPods)
}

// publishedAuthorities returns the certificates in the ConfigMap for clients, or "" if it does not exist.
func (r *Reconciler) publishedAuthorities(ctx context.Context, sc *scope.Scope) (string, error) {
	var live corev1.ConfigMap
	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.CAConfigMapName(sc.Server.Name)}
	if err := r.Get(ctx, key, &live); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read ConfigMap %s: %w", key.Name, err)
	}

	return live.Data[desired.KeyCA], nil
}
