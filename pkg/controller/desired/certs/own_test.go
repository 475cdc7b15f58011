package certs

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"strings"
	"testing"
	"time"
)

// company is a root with an intermediate authority that signs.
type company struct {
	t                  *testing.T
	key                *rsa.PrivateKey
	root, intermediate *x509.Certificate
}

func newCompany(t *testing.T) company {
	t.Helper()

	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}

	c := company{t: t, key: key}
	c.root = c.sign("root", nil, 3650*day, true)
	c.intermediate = c.sign("intermediate", c.root, 3000*day, true)

	return c
}

// sign uses one key for all, which is enough to tell chains apart.
func (c company) sign(
	name string,
	parent *x509.Certificate,
	life time.Duration,
	ca bool,
	names ...string,
) *x509.Certificate {
	c.t.Helper()

	template := &x509.Certificate{
		SerialNumber:          big.NewInt(int64(len(name))),
		Subject:               pkix.Name{CommonName: name},
		DNSNames:              names,
		NotBefore:             start.Add(-day),
		NotAfter:              start.Add(life - day),
		IsCA:                  ca,
		BasicConstraintsValid: true,
	}
	if parent == nil {
		parent = template
	}

	der, err := x509.CreateCertificate(rand.Reader, template, parent, c.key.Public(), c.key)
	if err != nil {
		c.t.Fatal(err)
	}

	cert, err := x509.ParseCertificate(der)
	if err != nil {
		c.t.Fatal(err)
	}

	return cert
}

func text(certs ...*x509.Certificate) []byte {
	var b []byte
	for _, c := range certs {
		b = append(b, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}

	return b
}

func TestAUsersCertificateIsCheckedBeforeSQLServerGetsIt(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	key := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(c.key)})

	_, otherKey, err := NewAuthority("other", start)
	if err != nil {
		t.Fatal(err)
	}

	a := authority(t)
	ecCert, ecKey, err := a.Issue(Leaf{CommonName: "ec", Server: true, Validity: ServerValidity}, start)
	if err != nil {
		t.Fatal(err)
	}

	names := []string{"shop-0.shop.sales.svc", "shop-rw.sales.svc", "sql.example.com"}
	good := c.sign("shop", c.intermediate, 90*day, false, "*.shop.sales.svc", "shop-rw.sales.svc", "sql.example.com")
	for name, x := range map[string]struct {
		chain, key, roots []byte
		want              string
	}{
		"complete":        {chain: text(good, c.intermediate), key: key, roots: text(c.root), want: ""},
		"all in one file": {chain: text(good, c.intermediate, c.root), key: key, roots: nil, want: ""},
		"no intermediate": {
			chain: text(good),
			key:   key,
			roots: text(c.root),
			want:  "intermediate certificates to tls.crt",
		},
		"no root": {
			chain: text(good, c.intermediate),
			key:   key,
			roots: nil,
			want:  "the root to ca.crt",
		},
		"another key": {
			chain: text(good, c.intermediate),
			key:   otherKey,
			roots: text(c.root),
			want:  "tls.key does not fit tls.crt",
		},
		"no key": {
			chain: text(good, c.intermediate),
			key:   nil,
			roots: text(c.root),
			want:  "tls.key",
		},
		"no certificate": {chain: nil, key: key, roots: text(c.root), want: "tls.crt has no certificate"},
		"no PEM": {
			chain: []byte("x"),
			key:   key,
			roots: text(c.root),
			want:  "tls.crt: certificate 1 is not PEM",
		},
		"an elliptic curve": {chain: ecCert, key: ecKey, roots: a.PEM(), want: "RSA"},
		"too short a life": {
			chain: text(c.sign("short", c.root, 59*day, false, names...)),
			key:   key,
			roots: text(c.root),
			want:  "valid for 59d",
		},
		"expired": {
			chain: text(c.sign("old", c.root, 60*day, false, names...)),
			key:   key,
			roots: text(c.root),
			want:  "not valid",
		},
		"a name is missing": {
			chain: text(c.sign("few", c.root, 90*day, false, names[1:]...)),
			key:   key,
			roots: text(c.root),
			want:  "lacks the names shop-0.shop.sales.svc.",
		},
		"self-signed, no authority": {
			chain: text(c.sign("self", nil, 90*day, false, names...)),
			key:   key,
			roots: nil,
			want:  "",
		},
	} {
		now := start
		if name == "expired" {
			now = start.Add(60 * day)
		}

		own, err := ReadUsersCertificate(x.chain, x.key, x.roots, names, now)
		if x.want != "" {
			if err == nil || !strings.Contains(err.Error(), x.want) {
				t.Errorf("%s: %v, want %q", name, err, x.want)
			}

			continue
		}

		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		if _, err := ParseAuthority(own.Cert, own.Key); err != nil && !strings.Contains(err.Error(), "not a CA") {
			t.Errorf("%s: certificate and key do not fit: %v", name, err)
		}

		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM(own.Anchors) {
			t.Errorf("%s: no anchors", name)
		}

		leaf, err := ParseCertificate(own.Cert)
		if err != nil {
			t.Fatal(err)
		}

		// Clients see the leaf alone.
		if _, err := leaf.Verify(x509.VerifyOptions{
			Roots:       roots,
			CurrentTime: now,
			DNSName:     "sql.example.com",
		}); err != nil {
			t.Errorf("%s: clients cannot verify it: %v", name, err)
		}

		if bytes.Count(own.Cert, []byte("BEGIN")) != 1 {
			t.Errorf("%s: more than the certificate itself", name)
		}
	}
}
