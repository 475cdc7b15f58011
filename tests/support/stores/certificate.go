package stores

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"testing"
	"time"
)

// Certificate returns, as PEM, a new private CA and a certificate of it for 127.0.0.1 with its key.
func Certificate(t testing.TB) (ca, certificate, key []byte) {
	t.Helper()
	encode := func(kind string) func([]byte, error) []byte {
		return func(der []byte, err error) []byte {
			if err != nil {
				t.Fatal(err)
			}

			return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
		}
	}

	var keys [2]*ecdsa.PrivateKey
	for i := range keys {
		var err error
		if keys[i], err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			t.Fatal(err)
		}
	}

	from := time.Now().Add(-time.Hour)
	to := time.Now().Add(24 * time.Hour)
	root := &x509.Certificate{
		Subject:               pkix.Name{CommonName: "test CA"},
		NotBefore:             from,
		NotAfter:              to,
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	}
	leaf := &x509.Certificate{
		Subject:     pkix.Name{CommonName: "store"},
		NotBefore:   from,
		NotAfter:    to,
		IPAddresses: []net.IP{net.ParseIP(loopback)},
	}

	return encode("CERTIFICATE")(x509.CreateCertificate(rand.Reader, root, root, keys[0].Public(), keys[0])),
		encode("CERTIFICATE")(x509.CreateCertificate(rand.Reader, leaf, root, keys[1].Public(), keys[0])),
		encode("PRIVATE KEY")(x509.MarshalPKCS8PrivateKey(keys[1]))
}
