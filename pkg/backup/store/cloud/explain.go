package cloud

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"syscall"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// permission is a kind of request, with what a user grants to allow it.
type permission struct{ verb, s3, sas string }

var (
	permissionList   = permission{verb: "list", s3: "s3:ListBucket", sas: "l"}
	permissionWrite  = permission{verb: "write to", s3: "s3:PutObject", sas: "w"}
	permissionRead   = permission{verb: "read from", s3: "s3:GetObject", sas: "r"}
	permissionDelete = permission{verb: "delete from", s3: "s3:DeleteObject", sas: "d"}
	permissionAbort  = permission{
		verb: "abort uploads in",
		s3:   "s3:ListBucketMultipartUploads and s3:AbortMultipartUpload",
		sas:  "d",
	}
)

// operation is what a call does, for messages: the permission that it needs, and the key or prefix that it is about.
type operation struct {
	permission
	key string
}

func newStoreError(reason store.Reason, remedy, format string, args ...any) *store.Error {
	return &store.Error{Reason: reason, Message: fmt.Sprintf(format, args...), Remedy: remedy}
}

// explainError turns the error of a client into one sentence. It never quotes that error, which can hold
// a URL with a token.
func (p storeInfo) explainError(op operation, call *callState, err error) *store.Error {
	var noIdentity *identityError
	switch {
	case errors.As(err, &noIdentity):
		return p.explainIdentityError(noIdentity)
	case call.refusal != nil:
		return p.explainRefusal(op, call.refusal)
	case s3Refusal(err) != nil:
		return p.explainRefusal(op, s3Refusal(err))
	case call.failure != nil:
		return p.explainConnectionError(call.failure)
	case errors.Is(err, context.DeadlineExceeded):
		return p.explainConnectionError(err)
	case errors.Is(err, store.ErrNoRanges):
		return newStoreError(store.ReasonOther, "check the network to the store",
			"the download of %s broke, and %s cannot continue it", op.key, p.hostName())
	}

	return newStoreError(store.ReasonProtocol, "check "+p.addressField(), "%s does not answer like %s",
		p.hostName(), p.textForKind("an S3 store", "Azure Blob Storage"))
}

// explainIdentityError explains why the pod got no credentials. An identity provider that refuses needs another remedy
// than one that cannot be reached.
func (p storeInfo) explainIdentityError(e *identityError) *store.Error {
	problem := fmt.Sprintf("the pod gets no credentials for %s from %s", p.hostName(), e.source)
	addCredentials := "give the pod's ServiceAccount a cloud identity, or name a Secret in " +
		p.textForKind("store.s3", "store.azure") + ".credentialsSecretRef"

	if e.unreachableHost == nil {
		return newStoreError(store.ReasonKey, addCredentials, "%s%s", problem, identityCode(e.cause))
	}

	reason := store.ReasonUnreachable
	remedy := "check that the network policies and any proxy let the pod reach " + *e.unreachableHost

	// The node's identity is only the fallback, so the likely cause is that no credentials are configured.
	if e.isNodeIdentity {
		reason = store.ReasonKey
		remedy = addCredentials + "; to use the node's identity, " + remedy
	}

	return newStoreError(reason, remedy, "%s: %s does not answer", problem, *e.unreachableHost)
}

var identityCodes = regexp.MustCompile(
	`AADSTS\d+|AccessDenied|InvalidIdentityToken|ExpiredToken|Not authorized to perform sts:\w+`,
)

// identityCode returns the part of an identity provider's error that a user can search for.
func identityCode(err error) string {
	if code := identityCodes.FindString(err.Error()); code != "" {
		return " (" + code + ")"
	}

	return ""
}

// explainConnectionError explains a request that got no complete response.
func (p storeInfo) explainConnectionError(err error) *store.Error {
	var (
		dnsErr         *net.DNSError
		networkErr     *net.OpError
		certificateErr *tls.CertificateVerificationError
		tlsRecordErr   tls.RecordHeaderError
		netErr         net.Error
	)
	host := p.hostName()

	field := p.addressField()
	checkNetwork := "check that the store runs, and that " + field + " and the network policies lead to it"
	switch {
	case errors.As(err, &certificateErr):
		return p.explainCertificateError(certificateErr.Err)
	case errors.As(err, &networkErr) && networkErr.Op == "proxyconnect":
		return newStoreError(store.ReasonUnreachable, "check HTTPS_PROXY, HTTP_PROXY and NO_PROXY",
			"the proxy for %s is unreachable", host)
	case errors.As(err, &tlsRecordErr), errors.Is(err, http.ErrSchemeMismatch):
		return newStoreError(store.ReasonProtocol, "write "+field+" with http://, or with the port that has TLS",
			"%s does not use TLS", host)
	case errors.As(err, &dnsErr) && dnsErr.IsNotFound:
		remedy := "correct " + field
		if p.location.S3 != nil && strings.HasPrefix(dnsErr.Name, p.location.S3.Bucket+".") {
			remedy += ", or set store.s3.addressingStyle to Path"
		}

		return newStoreError(store.ReasonDNS, remedy, "the host name %s does not exist", dnsErr.Name)
	case errors.As(err, &dnsErr):
		return newStoreError(store.ReasonDNS, "check the cluster's DNS",
			"the DNS server does not resolve %s", dnsErr.Name)
	case errors.Is(err, syscall.ECONNREFUSED):
		return newStoreError(store.ReasonUnreachable, checkNetwork, "%s refuses the connection", host)
	case errors.Is(err, errStalled), errors.As(err, &netErr) && netErr.Timeout():
		return newStoreError(store.ReasonTimeout, checkNetwork, "%s does not respond in time", host)
	case errors.As(err, &networkErr) && networkErr.Op == "dial":
		return newStoreError(store.ReasonUnreachable, checkNetwork, "%s is unreachable", host)
	case strings.HasPrefix(p.configuredAddress(), "http://"):
		// A server that expects TLS can close the connection without a response.
		checkNetwork += "; if the store uses TLS, write https://"
	}

	return newStoreError(store.ReasonUnreachable, checkNetwork, "the connection to %s broke", host)
}

func (p storeInfo) configuredAddress() string {
	if p.location.S3 != nil {
		return p.location.S3.Endpoint
	}

	return p.location.Azure.ContainerURL
}

func (p storeInfo) explainCertificateError(err error) *store.Error {
	var name x509.HostnameError
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &name):
		return newStoreError(store.ReasonCertificate, "use a name from the certificate in "+p.addressField(),
			"the certificate of %s is not valid for the name %s", p.hostName(), name.Host)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return newStoreError(store.ReasonCertificate, "renew the store's certificate, or correct the clock of the node",
			"the certificate of %s is valid only from %s to %s",
			p.hostName(), humanize.RFC3339(invalid.Cert.NotBefore), humanize.RFC3339(invalid.Cert.NotAfter))
	}

	remedy := p.textForKind("put the certificate of that CA in a ConfigMap and name it in store.s3.caConfigMapRef",
		"check store.azure.containerURL and any proxy that inspects TLS")
	if p.credentials.CA != "" {
		return newStoreError(store.ReasonCertificate, remedy,
			"the certificate of %s is signed by another CA than the configured one", p.hostName())
	}

	return newStoreError(store.ReasonCertificate, remedy, "the certificate of %s is signed by an unknown CA",
		p.hostName())
}
