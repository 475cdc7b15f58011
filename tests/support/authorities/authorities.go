// Package authorities makes the certificate authorities of a company for tests, as cert-manager writes
// them into a Secret.
package authorities

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"testing"
	"time"
)

// Authority is a CA and the root above it, which can be itself.
type Authority struct {
	Cert *x509.Certificate
	Key  crypto.Signer
	Root *x509.Certificate
}

// New returns a CA that is valid for a year, below parent or, without one, self-signed. Without a key, it gets an ECDSA
// one. change can be nil.
func New(t testing.TB, name string, parent *Authority, key crypto.Signer, change func(*x509.Certificate)) *Authority {
	t.Helper()

	var err error
	if key == nil {
		if key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			t.Fatal(err)
		}
	}

	now := time.Now() // real servers check these dates

	template := &x509.Certificate{
		SerialNumber:          big.NewInt(now.UnixNano()),
		Subject:               pkix.Name{CommonName: name},
		NotBefore:             now.Add(-time.Hour),
		NotAfter:              now.AddDate(1, 0, 0),
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	}
	if change != nil {
		change(template)
	}

	a := &Authority{Key: key}
	signer := parent
	if parent == nil {
		signer = &Authority{Cert: template, Key: key}
	}

	der, err := x509.CreateCertificate(rand.Reader, template, signer.Cert, key.Public(), signer.Key)
	if err == nil {
		a.Cert, err = x509.ParseCertificate(der)
	}

	if err != nil {
		t.Fatal(err)
	}

	a.Root = signer.Root
	if parent == nil {
		a.Root = a.Cert
	}

	return a
}

// Data returns the keys tls.crt, tls.key and ca.crt.
func (a *Authority) Data(t testing.TB) map[string][]byte {
	t.Helper()

	der, err := x509.MarshalPKCS8PrivateKey(a.Key)
	if err != nil {
		t.Fatal(err)
	}

	return map[string][]byte{
		"tls.crt": PEM("CERTIFICATE", a.Cert.Raw),
		"tls.key": PEM("PRIVATE KEY", der),
		"ca.crt":  PEM("CERTIFICATE", a.Root.Raw),
	}
}

// PEM encodes one block.
func PEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}
