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

// extendAuthorityIfDue returns the authority of the Secret, after it has extended its validity if that is due. It returns nil if
// the Secret has changed since it was read.
func (s *Reconciler) extendAuthorityIfDue(
	ctx context.Context,
	sc *scope.Scope,
	secret *corev1.Secret,
	a *certs.Authority,
) (*certs.Authority, error) {
	if !a.NeedsExtension(s.Clock.Now()) {
		sc.NotePreviousAuthority(secret.Annotations[v1alpha1.AnnotationPreviousExpiry])
		return a, nil
	}

	longer, err := a.Extend(s.Clock.Now())
	if err != nil {
		return nil, err
	}

	previous := a.NotAfter().UTC()
	next := secret.DeepCopy()
	next.Data[desired.KeyTLSCert] = longer.PEM()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationPreviousExpiry, previous.Format(time.RFC3339))

	err = s.Patch(
		ctx,
		next,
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

	sc.NotePreviousAuthority(next.Annotations[v1alpha1.AnnotationPreviousExpiry])
	s.Event(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventAuthorityRenewed, "Renew",
		"the certificate authority was renewed with the same key. Clients with a copy of the old ca.crt need the new "+
			"one from ConfigMap %s before %s",
		v1alpha1.CAConfigMapName(sc.Server.Name), humanize.RFC3339(previous))

	return longer, nil
}

// whyRenew returns why a certificate that the authority issues must be replaced, or "". A request counts as a reason.
func whyRenew(a *certs.Authority, cert, key []byte, l certs.Leaf, requested, now time.Time) string {
	if why := a.WhyRenew(cert, key, l, now); why != "" {
		return why
	}

	if parsed, err := certs.ParseCertificate(cert); err == nil && certs.Issued(parsed).Before(requested) {
		return "a rotation was requested"
	}

	return ""
}
