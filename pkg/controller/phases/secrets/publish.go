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

// publishAuthority writes the certificates that clients must trust into a ConfigMap: the authority, and the issuers of
// a user's certificate. A replaced authority stays there until every pod is newer than its successor, because older
// servers still present certificates that it has signed.
func (s *Reconciler) publishAuthority(
	ctx context.Context,
	sc *scope.Scope,
	authority *certs.Authority,
	trusted []byte,
) error {
	published, err := s.publishedAuthorities(ctx, sc)
	if err != nil {
		return err
	}

	bundle := slices.Concat(authority.PEM(), trusted)
	if previous := certs.Without([]byte(published), bundle); len(previous) > 0 {
		pods, err := s.listPods(ctx, sc)
		if err != nil {
			return err
		}

		predatesAuthority := func(pod corev1.Pod) bool { return pod.CreationTimestamp.Time.Before(authority.Since()) }
		if slices.ContainsFunc(pods, predatesAuthority) {
			bundle = slices.Concat(bundle, previous)
		}
	}

	store, err := certs.TrustStore(bundle)
	if err != nil {
		return err
	}

	return s.ApplyOrReport(ctx, sc, sc.Server.CAConfigMap(bundle, store), false)
}

// publishedAuthorities returns the certificates in the ConfigMap for clients, or "" if it does not exist.
func (s *Reconciler) publishedAuthorities(ctx context.Context, sc *scope.Scope) (string, error) {
	var live corev1.ConfigMap
	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.CAConfigMapName(sc.Server.Name)}
	if err := s.Get(ctx, key, &live); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read ConfigMap %s: %w", key.Name, err)
	}

	return live.Data[desired.KeyCA], nil
}
