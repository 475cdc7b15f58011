package certs

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"time"
)

// AuthorityPrefix begins the common name of every authority that the operator creates.
const AuthorityPrefix = "kubectl-mssql "

// NeedsExtension reports whether the authority's certificate must be issued again with a later expiry. That is due when
// it has less time left than a new server certificate needs, five years, which also gives clients time to fetch the new
// one. An authority that the operator has not created is never extended.
func (a *Authority) NeedsExtension(now time.Time) bool {
	createdByOperator := strings.HasPrefix(a.cert.Subject.CommonName, AuthorityPrefix) &&
		bytes.Equal(a.cert.RawIssuer, a.cert.RawSubject)

	return createdByOperator && a.cert.NotAfter.Sub(now) < ServerValidity
}

// Extend issues the authority's certificate again with a later expiry. Key, name and key identifier stay, so that the
// old certificate and the new one both verify every leaf, whenever it was issued.
func (a *Authority) Extend(now time.Time) (*Authority, error) {
	serial, err := newSerial()
	if err != nil {
		return nil, err
	}

	template := authorityTemplate(serial, a.cert.NotBefore, now)
	template.RawSubject = a.cert.RawSubject
	template.SubjectKeyId = a.cert.SubjectKeyId

	der, err := x509.CreateCertificate(rand.Reader, template, template, a.key.Public(), a.key)
	if err != nil {
		return nil, fmt.Errorf("sign the authority: %w", err)
	}

	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("read the authority: %w", err)
	}

	return &Authority{
		cert: cert,
		key:  a.key,
		pem:  bytes.TrimSpace(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
	}, nil
}
