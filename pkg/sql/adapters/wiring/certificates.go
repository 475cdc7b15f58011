package wiring

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// certificateCheck verifies the server's certificate in one login, as package tls would. It keeps the result, because
// the driver turns the error of a handshake into plain text.
type certificateCheck struct {
	roots    *x509.CertPool
	hostName string
	// rejection is nil unless the certificate was rejected.
	rejection atomic.Pointer[ag.Error]
}

func (c *certificateCheck) tlsConfig() *tls.Config {
	return &tls.Config{
		ServerName:         c.hostName,
		MinVersion:         tls.VersionTLS12,
		InsecureSkipVerify: true, //nolint:gosec // replaced by VerifyConnection
		VerifyConnection:   c.verify,
	}
}

// verify is the callback VerifyConnection. A handshake does not get there without a certificate.
func (c *certificateCheck) verify(handshake tls.ConnectionState) error {
	options := x509.VerifyOptions{Roots: c.roots, Intermediates: x509.NewCertPool(), DNSName: c.hostName}
	for _, certificate := range handshake.PeerCertificates[1:] {
		options.Intermediates.AddCert(certificate)
	}

	_, err := handshake.PeerCertificates[0].Verify(options)
	if err != nil {
		c.rejection.Store(&ag.Error{
			Kind:    ag.ErrUnreachable,
			Cause:   ag.CauseCertificateRejected,
			Message: describeRejection(err),
		})
	}

	return err
}

// describeRejection says why a certificate is not trusted. The error of package x509 can contain the current time,
// which would change the status in every pass.
func describeRejection(err error) string {
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return "the TDS certificate or one of its issuers has expired, or is not valid yet"
	}

	if wrongName, ok := errors.AsType[x509.HostnameError](err); ok {
		return "the TDS certificate lacks the name " + wrongName.Host
	}

	return "the TDS certificate has no valid chain to a trusted CA"
}

func isCertificateRejected(err error) bool {
	return mssql.AsError(err).HasCause(ag.CauseCertificateRejected)
}

// certificateRejections remembers the replicas whose certificates the last login has rejected.
type certificateRejections struct {
	// byReplica maps a replicaKey to a rejectedPod.
	byReplica sync.Map
}

type replicaKey struct {
	group   ag.Key
	replica string
}

type rejectedPod struct{ uid, fault string }

// noteLogin records the result of a login. err is nil if it has succeeded.
func (r *certificateRejections) noteLogin(key ag.Key, replica, podUID string, err error) {
	if isCertificateRejected(err) {
		r.byReplica.Store(replicaKey{key, replica}, rejectedPod{uid: podUID, fault: mssql.AsError(err).Message})
	} else {
		r.byReplica.Delete(replicaKey{key, replica})
	}
}

// faultOf returns why the last login has rejected the certificate of this pod, or "".
func (r *certificateRejections) faultOf(key ag.Key, replica, podUID string) string {
	stored, _ := r.byReplica.Load(replicaKey{key, replica})
	if pod, found := stored.(rejectedPod); found && pod.uid == podUID {
		return pod.fault
	}

	return ""
}
