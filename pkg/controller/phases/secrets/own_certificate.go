package secrets

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// readUserCertificate reads the user's certificate from spec.tls.secretName. It returns nil if the spec names none, or
// if the certificate is unusable; in that case it records a problem, and the servers keep their current certificates.
func (s *Reconciler) readUserCertificate(ctx context.Context, sc *scope.Scope) (*certs.Own, error) {
	if !sc.Server.HasOwnCertificate() {
		return nil, nil
	}

	name := sc.Server.Spec.TLS.SecretName
	refuse := func(reason, why string) {
		sc.Requeue(scope.InputRecheck)
		sc.AddProblem(scope.Problem{
			Reason: reason,
			Message: fmt.Sprintf("Secret %s in spec.tls.secretName %s. The servers keep their present certificates",
				name, why),
		})
	}

	secret, err := s.readUserSecret(ctx, sc.Server.Namespace, name, refuse)
	if secret == nil {
		return nil, err
	}

	userCert, err := certs.ReadOwn(
		secret.Data[desired.KeyTLSCert],
		secret.Data[desired.KeyTLSKey],
		secret.Data[desired.KeyCA],
		sc.Server.UserCertificateNames(),
		s.Clock.Now(),
	)
	if err != nil {
		refuse(v1alpha1.ReasonInvalidSpec, fmt.Sprintf("cannot be used: %v", err))
		return nil, nil
	}

	return userCert, nil
}

// readUserSecret reads a Secret that the cache does not have. If it is missing or forbidden, it calls refuse
// and returns nil.
func (s *Reconciler) readUserSecret(
	ctx context.Context,
	namespace, name string,
	refuse func(reason, why string),
) (*corev1.Secret, error) {
	var secret corev1.Secret
	switch err := s.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &secret); {
	case apierrors.IsNotFound(err):
		refuse(v1alpha1.ReasonSecretMissing, "does not exist")
	case apierrors.IsForbidden(err):
		refuse(v1alpha1.ReasonSecretMissing, fmt.Sprintf("cannot be read by the operator: %v", err))
	case err != nil:
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	default:
		return &secret, nil
	}

	return nil, nil
}

// storeTrustAnchors stores the certificates that must be trusted besides the resource's own authority, and returns
// them. They go into the authority's Secret, where the operator and the plugin read them. They consist of userAnchors,
// the issuers of a user's certificate or authority, and of earlier anchors, such as a lost authority. An earlier anchor
// stays as long as a server may present a certificate that needs it.
func (s *Reconciler) storeTrustAnchors(
	ctx context.Context,
	sc *scope.Scope,
	userAnchors []byte,
	authority *certs.Authority,
) ([]byte, error) {
	name := v1alpha1.CASecretName(sc.Server.Name)

	secret, err := s.readSecret(ctx, sc.Server.Namespace, name)
	if err != nil || secret == nil {
		return nil, err
	}

	stored := secret.Data[v1alpha1.TrustedKey]

	wanted := userAnchors
	if earlier := certs.Without(stored, wanted); len(earlier) > 0 {
		olderPodsRun, err := s.hasOlderPods(ctx, sc, authority.Since())
		if err != nil {
			return nil, err
		}

		// While the user's Secret is unusable, the servers keep their present certificates.
		userSecretUnusable := len(userAnchors) == 0 && wantsUserCertificates(sc)
		if olderPodsRun || userSecretUnusable {
			wanted = slices.Concat(wanted, earlier)
		}
	}

	if bytes.Equal(stored, wanted) {
		return wanted, nil
	}

	updated := secret.DeepCopy()
	updated.Data[v1alpha1.TrustedKey] = wanted

	if len(wanted) == 0 {
		delete(updated.Data, v1alpha1.TrustedKey)
	}

	if err := s.Patch(ctx, updated, client.MergeFrom(secret), client.FieldOwner(kube.FieldManager)); err != nil {
		return nil, fmt.Errorf("write the trusted certificates to Secret %s: %w", name, err)
	}

	return wanted, nil
}

// hasOlderPods reports whether any pod may present an earlier certificate, because it has an outdated digest or was
// created before since.
func (s *Reconciler) hasOlderPods(ctx context.Context, sc *scope.Scope, since time.Time) (bool, error) {
	pods, err := s.listPods(ctx, sc)
	if err != nil {
		return false, err
	}

	return slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
		isOutdated := pod.Annotations[v1alpha1.AnnotationDigest] != sc.PodDigest(pod.Name)
		return isOutdated || pod.CreationTimestamp.Time.Before(since)
	}), nil
}

// listPods returns the resource's pods from the cache. The scope has none yet when the phases of this package run.
func (s *Reconciler) listPods(ctx context.Context, sc *scope.Scope) ([]corev1.Pod, error) {
	var pods corev1.PodList

	err := s.List(ctx, &pods, client.InNamespace(sc.Server.Namespace), client.MatchingLabels(sc.Server.Selector()))
	if err != nil {
		return nil, fmt.Errorf("list pods: %w", err)
	}

	return pods.Items, nil
}

// NoteCertificate reads a replica's certificate into the scope, unless EnsureCertificates has already put it there. A
// paused pass needs this, because it skips EnsureCertificates.
func (s *Reconciler) NoteCertificate(ctx context.Context, sc *scope.Scope, replica string) error {
	if _, known := sc.Certificates[replica]; known {
		return nil
	}

	secret, err := s.readSecret(ctx, sc.Server.Namespace, v1alpha1.ReplicaTLSSecretName(replica))
	if err != nil {
		return err
	}

	if secret != nil {
		sc.NoteSecret(replica, desired.ReadReplicaTLS(secret.Data))
	}

	return nil
}

// wantsUserCertificates reports whether the spec asks for TDS certificates that the resource's own authority
// has not signed.
func wantsUserCertificates(sc *scope.Scope) bool {
	return sc.Server.HasOwnCertificate() || sc.Server.Spec.AuthoritySecretName() != ""
}
