package secrets

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// certificateRecheck is the longest time between two checks of the certificates.
const certificateRecheck = 24 * time.Hour

// EnsureCertificates creates the certificate authority, issues or renews the certificates of every replica, and
// publishes what clients must trust.
func (r *Reconciler) EnsureCertificates(ctx context.Context, sc *scope.Scope) error {
	sc.Requeue(certificateRecheck)

	authority, err := r.ensureAuthority(ctx, sc)
	if err != nil || authority == nil {
		return err
	}

	userCert, err := r.readUserCertificate(ctx, sc)
	if err != nil {
		return err
	}

	userAuthority, err := r.readUserAuthority(ctx, sc)
	if err != nil {
		return err
	}

	// No server must begin with a certificate that its clients do not trust.
	if sc.Expiries.AuthorityProblem != "" && !scope.HasStarted(sc.Server) {
		return nil
	}

	// The anchors are the issuers that a client must trust to accept what the user has provided.
	var anchors []byte
	switch {
	case userCert != nil:
		anchors = userCert.Anchors
	case userAuthority != nil:
		anchors = userAuthority.Anchors()
	}

	if len(anchors) > 0 { // trust them before any server can present a certificate that needs them
		if _, err := r.storeTrustAnchors(ctx, sc, anchors, authority); err != nil {
			return err
		}
	}

	for _, replica := range sc.Server.Replicas {
		err = errors.Join(err, r.ensureReplicaCertificates(ctx, sc, authority, userCert, userAuthority, replica))
	}

	if err != nil {
		return err
	}

	// Now that the certificates are renewed, anchors that no server needs any more can be dropped.
	trusted, err := r.storeTrustAnchors(ctx, sc, anchors, authority)
	if err != nil {
		return err
	}

	return r.publishAuthority(ctx, sc, authority, trusted)
}

// KeepAuthority frees an authority that an earlier release has generated from its owner, so that it outlives the
// resource. A hibernated server can be pruned too, so only a pause holds this back.
func (r *Reconciler) KeepAuthority(ctx context.Context, sc *scope.Scope) error {
	if sc.Server.Instance.IsRestoreTest() || (sc.Paused && !sc.Lifecycle.KeepsServersDown()) {
		return nil
	}

	// The cache has every Secret that the operator has generated.
	secret := &corev1.Secret{}

	key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: v1alpha1.CASecretName(sc.Server.Name)}
	if err := r.Get(ctx, key, secret); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read Secret %s: %w", key.Name, err)
	}

	if !metav1.IsControlledBy(secret, sc.Resource) {
		return nil
	}

	patch := client.MergeFrom(secret.DeepCopy())
	secret.OwnerReferences = nil
	desired.KeepFromPruning(&secret.ObjectMeta)

	if err := r.Patch(ctx, secret, patch, client.FieldOwner(kube.FieldManager)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("remove the owner of Secret %s: %w", key.Name, err)
	}

	return nil
}

// ensureAuthority returns the resource's certificate authority, after creating or extending it if necessary. It returns
// nil without an error if the Secret is unusable, which it records as a problem, or has just been changed by another
// writer.
func (r *Reconciler) ensureAuthority(ctx context.Context, sc *scope.Scope) (*certs.Authority, error) {
	name := v1alpha1.CASecretName(sc.Server.Name)

	secret, err := r.readSecret(ctx, sc.Server.Namespace, name)
	if err != nil {
		return nil, err
	}

	if secret == nil {
		if secret, err = r.createAuthority(ctx, sc); secret == nil {
			return nil, err
		}
	}

	authority, err := certs.ParseAuthority(secret.Data[desired.KeyTLSCert], secret.Data[desired.KeyTLSKey])
	if err != nil {
		damaged := advice.On(sc.Server.Namespace, "secret", name)
		sc.Refuse(v1alpha1.ReasonCertificateFailed,
			fmt.Sprintf("Secret %s does not hold a usable certificate authority: %v", name, err),
			advice.Do("Restore tls.crt, tls.key and ca.crt from your copy", damaged.Edit()),
			advice.Do("Without a copy, delete the Secret to get a new authority. Each server uses it after its next "+
				"restart, and clients then need the new ca.crt", damaged.Delete()))

		return nil, nil
	}

	return r.extendAuthorityIfDue(ctx, sc, secret, authority)
}

// createAuthority generates a certificate authority, and returns the new Secret that holds it. If servers have run
// before, their authority was lost, and an event warns of that. It returns nil without an error if the Secret turns out
// to exist.
func (r *Reconciler) createAuthority(ctx context.Context, sc *scope.Scope) (*corev1.Secret, error) {
	name := v1alpha1.CASecretName(sc.Server.Name)
	longName := certs.AuthorityPrefix + sc.Server.Namespace + "/" + sc.Server.Name
	shortName := certs.AuthorityPrefix + sc.Server.Name

	cert, key, err := certs.NewAuthority(certs.CommonName(longName, shortName), r.Clock.Now())
	if err != nil {
		return nil, err
	}

	secret := sc.Server.CASecret(cert, key)
	// Running servers still present certificates from the lost authority. The operator must keep
	// trusting it to connect.
	configMap, err := r.readPublished(ctx, sc)
	if err != nil {
		return nil, err
	}

	published := configMap.Data[desired.KeyCA]
	if published != "" {
		secret.Data[v1alpha1.TrustedKey] = []byte(published)
	}

	if created, err := r.createSecret(ctx, secret); !created {
		sc.Requeue(time.Second)
		return nil, err
	}

	if scope.HasStarted(sc.Server) {
		r.RecordEvent(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventSecretRecreated, "Create",
			"Secret %s was missing, and was created again with a new certificate authority, "+
				"which each server uses after its next restart. "+
				"Restore the Secret before then, or let applications trust the new authority in ConfigMap %s",
			name, v1alpha1.CAConfigMapName(sc.Server.Name))
	}

	return secret, nil
}

// ensureReplicaCertificates issues or renews the two certificates of a replica, one for SQL Server and one for the
// instance manager, and records them in the scope. userCert and userAuthority are nil unless the spec names them and
// they are usable.
func (r *Reconciler) ensureReplicaCertificates(
	ctx context.Context,
	sc *scope.Scope,
	authority *certs.Authority,
	userCert *certs.UsersCertificate,
	userAuthority *signer,
	replica string,
) error {
	secret, err := r.readSecret(ctx, sc.Server.Namespace, v1alpha1.ReplicaTLSSecretName(replica))
	if err != nil {
		return err
	}

	stored := dataOf(secret)
	now := r.Clock.Now()

	rotationRequestedAt := sc.Server.Status().Certificates.Since()
	if now.Before(rotationRequestedAt) { // the clock of the controller that accepted the request was ahead
		now = rotationRequestedAt
	}

	serverLeaf, managerLeaf := r.wantedCertificates(sc, replica)
	tls := desired.ReadReplicaTLS(stored)
	tls.CA = authority.PEM()

	// A user's authority signs only SQL Server's certificate. The instance managers keep the resource's own authority,
	// because any client of their authority can give them tasks.
	serverIssuer := authority
	if userAuthority != nil {
		serverIssuer = userAuthority.Authority
		serverLeaf.DNSNames = userAuthority.signableNames(serverLeaf.DNSNames)
	}

	whyRenewServer := whyRenew(serverIssuer, tls.ServerCert, tls.ServerKey, serverLeaf, rotationRequestedAt, now)
	switch {
	case userCert != nil:
		whyRenewServer = whyCopyUserCertificate(sc, userCert, tls)
	case userAuthority == nil && wantsUserCertificates(sc) && len(tls.ServerCert) > 0:
		whyRenewServer = "" // the user's certificate or authority is unusable, so keep the current one
	}

	whyRenewManager := whyRenew(authority, tls.ManagerCert, tls.ManagerKey, managerLeaf, rotationRequestedAt, now)
	if whyRenewServer == "" && whyRenewManager == "" && bytes.Equal(stored[desired.KeyCA], tls.CA) {
		sc.NoteSecret(replica, tls)
		return nil
	}

	// Replace only the certificates that need it.
	switch {
	case whyRenewServer != "" && userCert != nil:
		tls.ServerCert = userCert.Cert
		tls.ServerKey = userCert.Key
	case whyRenewServer != "":
		if tls.ServerCert, tls.ServerKey, err = serverIssuer.Issue(serverLeaf, now); err != nil {
			return err
		}
	}

	if whyRenewManager != "" {
		if tls.ManagerCert, tls.ManagerKey, err = authority.Issue(managerLeaf, now); err != nil {
			return err
		}
	}

	why := firstNonEmpty(whyRenewServer, whyRenewManager, "the authority has changed")

	return r.storeCertificates(ctx, sc, replica, secret, tls, why)
}

// whyCopyUserCertificate returns why the user's certificate must be copied into a replica's Secret, or "" if the
// replica already has that certificate and its key.
func whyCopyUserCertificate(sc *scope.Scope, userCert *certs.UsersCertificate, tls desired.ReplicaTLS) string {
	if bytes.Equal(userCert.Cert, tls.ServerCert) && bytes.Equal(userCert.Key, tls.ServerKey) {
		return ""
	}

	return "Secret " + sc.Server.Spec.TLS.SecretName + " has another one"
}

// storeCertificates writes a replica's new certificates to its Secret, and records them in the scope. oldSecret is nil
// for the first certificates. For a renewal, an event gives the cause.
func (r *Reconciler) storeCertificates(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	oldSecret *corev1.Secret,
	tls desired.ReplicaTLS,
	cause string,
) error {
	problemsBefore := len(sc.Problems)
	if err := r.ApplyOrRefuse(ctx, sc, sc.Server.ReplicaTLSSecret(replica, tls)); err != nil {
		return err
	}

	if len(sc.Problems) > problemsBefore {
		// The Secret has another owner and was not written, so its certificates stay in use.
		sc.NoteSecret(replica, desired.ReadReplicaTLS(dataOf(oldSecret)))
		sc.NoteCertificate(replica, tls.ServerCert, tls.CA)

		return nil
	}

	sc.NoteSecret(replica, tls)

	if oldSecret != nil {
		r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventCertificateIssued, "Renew",
			"certificates of %s were renewed: %s",
			replica, cause)
	}

	return nil
}

// dataOf returns the data of a Secret, or nil if secret is nil.
func dataOf(secret *corev1.Secret) map[string][]byte {
	if secret == nil {
		return nil
	}

	return secret.Data
}

// wantedCertificates describes the certificates that a replica's SQL Server and its instance manager need.
func (r *Reconciler) wantedCertificates(sc *scope.Scope, replica string) (server, manager certs.Leaf) {
	dnsNames := sc.Server.DNSNames(replica, r.ClusterDomain)
	server = certs.Leaf{
		CommonName: certs.CommonName(sc.Server.HostName(replica), replica),
		DNSNames:   dnsNames,
		Server:     true,
		RSA:        true,
		Validity:   certs.ServerValidity,
	}
	manager = certs.Leaf{
		CommonName: replica,
		DNSNames:   dnsNames,
		Server:     true,
		Client:     true,
		Validity:   certs.ManagerValidity,
	}

	return server, manager
}

func firstNonEmpty(texts ...string) string {
	for _, t := range texts {
		if t != "" {
			return t
		}
	}

	return ""
}
