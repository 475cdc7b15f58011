package secrets

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// extendAuthorityIfDue returns the authority that the Secret holds. If that expires soon, it first extends its validity
// with the same key, and writes it to the Secret. It returns nil if the Secret has changed since it was read.
func (r *Reconciler) extendAuthorityIfDue(
	ctx context.Context,
	sc *scope.Scope,
	secret *corev1.Secret,
	authority *certs.Authority,
) (*certs.Authority, error) {
	if !authority.NeedsExtension(r.Clock.Now()) {
		sc.NotePreviousAuthority(secret.Annotations[v1alpha1.AnnotationPreviousExpiry])
		return authority, nil
	}

	extended, err := authority.Extend(r.Clock.Now())
	if err != nil {
		return nil, err
	}

	previousExpiry := authority.NotAfter().UTC()
	updated := secret.DeepCopy()
	updated.Data[desired.KeyTLSCert] = extended.PEM()
	metav1.SetMetaDataAnnotation(
		&updated.ObjectMeta, v1alpha1.AnnotationPreviousExpiry, previousExpiry.Format(time.RFC3339),
	)

	err = r.Patch(
		ctx,
		updated,
		client.MergeFromWithOptions(secret, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(kube.FieldManager),
	)
	if apierrors.IsConflict(err) {
		sc.Requeue(scope.AfterWrite)
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("write the renewed authority to Secret %s: %w", secret.Name, err)
	}

	sc.NotePreviousAuthority(updated.Annotations[v1alpha1.AnnotationPreviousExpiry])
	r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventAuthorityRenewed, "Renew",
		"the certificate authority was renewed with the same key. Clients with a copy of the old ca.crt need the new "+
			"one from ConfigMap %s before %s",
		v1alpha1.CAConfigMapName(sc.Server.Name), humanize.RFC3339(previousExpiry))

	return extended, nil
}

// whyRenew returns why a certificate that the authority issues must be replaced, or "". A certificate that was issued
// before requestedAt, the time of the last request for a rotation, is replaced too.
func whyRenew(authority *certs.Authority, cert, key []byte, leaf certs.Leaf, requestedAt, now time.Time) string {
	if why := authority.WhyRenew(cert, key, leaf, now); why != "" {
		return why
	}

	if parsed, err := certs.ParseCertificate(cert); err == nil && certs.IssuedAt(parsed).Before(requestedAt) {
		return "a rotation was requested"
	}

	return ""
}
