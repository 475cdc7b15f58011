package secrets

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// certificateRecheck is the longest time between two checks of the certificates.
const certificateRecheck = 24 * time.Hour

// EnsureCertificates creates the certificate authority, issues or renews the certificates of every replica, and
// publishes what clients must trust.
func (s *Reconciler) EnsureCertificates(ctx context.Context, sc *scope.Scope) error {
	sc.Requeue(certificateRecheck)

	authority, err := s.ensureAuthority(ctx, sc)
	if err != nil || authority == nil {
		return err
	}

	own, err := s.readUserCertificate(ctx, sc)
	if err != nil {
		return err
	}

	users, err := s.readUserAuthority(ctx, sc)
	if err != nil || (sc.Expiries.AuthorityProblem != "" && !scope.Started(sc.Server)) {
		return err
	}

	var anchors []byte
	switch {
	case own != nil:
		anchors = own.Anchors
	case users != nil:
		anchors = users.Anchors()
	}

	if len(anchors) > 0 { // trust them before any server can present a certificate that needs them
		if _, err := s.storeTrustAnchors(ctx, sc, anchors, authority); err != nil {
			return err
		}
	}

	for _, replica := range sc.Server.Replicas {
		if err := s.ensureReplicaCertificates(ctx, sc, authority, own, users, replica); err != nil {
			return err
		}
	}

	trusted, err := s.storeTrustAnchors(ctx, sc, anchors, authority)
	if err != nil {
		return err
	}

	return s.publishAuthority(ctx, sc, authority, trusted)
}

func (s *Reconciler) ensureAuthority(ctx context.Context, sc *scope.Scope) (*certs.Authority, error) {
	name := v1alpha1.CASecretName(sc.Server.Name)

	secret, err := s.readSecret(ctx, sc.Server.Namespace, name)
	if err != nil {
		return nil, err
	}

	if secret == nil {
		cert, key, err := certs.NewAuthority(certs.CommonName(
			certs.AuthorityPrefix+sc.Server.Namespace+"/"+sc.Server.Name, certs.AuthorityPrefix+sc.Server.Name),
			s.Clock.Now())
		if err != nil {
			return nil, err
		}

		secret = sc.Server.CASecret(cert, key)
		// Running servers still present certificates from the lost authority. The operator must keep
		// trusting it to connect.
		published, err := s.publishedAuthorities(ctx, sc)
		if err != nil {
			return nil, err
		}

		if published != "" {
			secret.Data[v1alpha1.TrustedKey] = []byte(published)
		}

		if created, err := s.createSecret(ctx, secret); !created {
			sc.Requeue(time.Second)
			return nil, err
		}

		if scope.Started(sc.Server) {
			s.Event(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventSecretRecreated, "Create",
				"Secret %s was missing, and was created again with a new certificate authority, "+
					"which each server uses after its next restart. "+
					"Restore the Secret before then, or let applications trust the new authority in ConfigMap %s",
				name, v1alpha1.CAConfigMapName(sc.Server.Name))
		}
	}

	a, err := certs.ParseAuthority(secret.Data[desired.KeyTLSCert], secret.Data[desired.KeyTLSKey])
	if err != nil {
		sc.Refuse(v1alpha1.ReasonCertificateFailed, fmt.Sprintf(
			"Secret %s does not hold a usable certificate authority: %v. Restore the Secret. "+
				"If you delete it, the operator creates a new authority, which each server uses after its next restart",
			name, err))

		return nil, nil
	}

	return s.extendAuthorityIfDue(ctx, sc, secret, a)
}

func (s *Reconciler) ensureReplicaCertificates(
	ctx context.Context,
	sc *scope.Scope,
	authority *certs.Authority,
	own *certs.Own,
	users *signer,
	replica string,
) error {
	name := v1alpha1.ReplicaTLSSecretName(replica)

	secret, err := s.readSecret(ctx, sc.Server.Namespace, name)
	if err != nil {
		return err
	}

	var data map[string][]byte
	if secret != nil {
		data = secret.Data
	}

	now := s.Clock.Now()
	requested := sc.Server.Status().Certificates.Since()
	if now.Before(requested) { // the clock of the controller that accepted the request was ahead
		now = requested
	}

	dns := sc.Server.DNSNames(replica, s.ClusterDomain)
	server := certs.Leaf{
		CommonName: certs.CommonName(sc.Server.HostName(replica), replica),
		DNSNames:   dns,
		Server:     true,
		RSA:        true,
		Validity:   certs.ServerValidity,
	}
	manager := certs.Leaf{
		CommonName: replica,
		DNSNames:   dns,
		Server:     true,
		Client:     true,
		Validity:   certs.ManagerValidity,
	}
	tls := desired.ReadReplicaTLS(data)
	tls.CA = authority.PEM()

	issuer := authority
	if users != nil { // the instance managers keep the resource's own authority, whose clients can give them tasks
		issuer, server.DNSNames = users.Authority, users.signableNames(dns)
	}

	whyServer := whyRenew(issuer, tls.ServerCert, tls.ServerKey, server, requested, now)
	switch {
	case own != nil && string(own.Cert) == string(tls.ServerCert) && string(own.Key) == string(tls.ServerKey):
		whyServer = ""
	case own != nil:
		whyServer = "Secret " + sc.Server.Spec.TLS.SecretName + " has another one"
	case users == nil && wantsUserCertificates(sc) && len(tls.ServerCert) > 0:
		whyServer = "" // the user's certificate or authority is unusable, so keep the current one
	}

	whyManager := whyRenew(authority, tls.ManagerCert, tls.ManagerKey, manager, requested, now)
	if whyServer == "" && whyManager == "" && string(data[desired.KeyCA]) == string(tls.CA) {
		sc.NoteSecret(replica, tls)
		return nil
	}

	switch {
	case whyServer != "" && own != nil:
		tls.ServerCert = own.Cert
		tls.ServerKey = own.Key
	case whyServer != "":
		if tls.ServerCert, tls.ServerKey, err = issuer.Issue(server, now); err != nil {
			return err
		}
	}

	if whyManager != "" {
		if tls.ManagerCert, tls.ManagerKey, err = authority.Issue(manager, now); err != nil {
			return err
		}
	}

	refused := len(sc.Problems)
	if err := s.ApplyOrRefuse(ctx, sc, sc.Server.ReplicaTLSSecret(replica, tls)); err != nil {
		return err
	}

	if len(sc.Problems) > refused {
		sc.NoteSecret(replica, desired.ReadReplicaTLS(data)) // these stay in use
		sc.NoteCertificate(replica, tls.ServerCert, tls.CA)

		return nil
	}

	sc.NoteSecret(replica, tls)

	if secret != nil {
		s.Event(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventCertificateIssued, "Renew",
			"certificates of %s were renewed: %s",
			replica, firstNonEmpty(whyServer, whyManager, "the authority has changed"))
	}

	return nil
}

func firstNonEmpty(texts ...string) string {
	for _, t := range texts {
		if t != "" {
			return t
		}
	}

	return ""
}
