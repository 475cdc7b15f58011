package certs

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/x509"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/authorities"
)

func TestReadAuthority_TakesWhatCertManagerWrites(t *testing.T) {
	t.Parallel()

	rsaKey, err := NewRSAKey(2048)
	if err != nil {
		t.Fatal(err)
	}

	root := authorities.New(t, "root", nil, nil, func(c *x509.Certificate) {
		c.NotAfter = c.NotAfter.AddDate(0, -1, 0)
	})
	below := func(change func(*x509.Certificate)) map[string][]byte {
		return authorities.New(t, "sql", root, nil, change).Data(t)
	}
	with := func(data map[string][]byte, key string, value []byte) map[string][]byte {
		data[key] = value
		return data
	}

	ec, err := x509.MarshalECPrivateKey(root.Key.(*ecdsa.PrivateKey))
	if err != nil {
		t.Fatal(err)
	}

	last := authorities.New(t, "last", nil, nil, func(c *x509.Certificate) { c.MaxPathLenZero = true })
	for name, c := range map[string]struct {
		data map[string][]byte
		says string
	}{
		"an intermediate, PKCS #8": {data: below(nil), says: ""},
		"RSA, PKCS #1": {
			data: with(
				authorities.New(t, "sql", root, rsaKey, nil).Data(t),
				"tls.key",
				authorities.PEM("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(rsaKey)),
			),
			says: "",
		},
		"a root, EC, no ca.crt": {
			data: with(with(root.Data(t), "tls.key", authorities.PEM("EC PRIVATE KEY", ec)), "ca.crt", nil),
			says: "",
		},
		"no root":     {data: with(below(nil), "ca.crt", nil), says: "the root to ca.crt"},
		"another key": {data: with(below(nil), "tls.key", root.Data(t)["tls.key"]), says: "does not fit"},
		"empty":       {data: nil, says: "no certificate"},
		"no CA":       {data: below(func(c *x509.Certificate) { c.IsCA = false }), says: "isCA"},
		"expired": {
			data: below(func(c *x509.Certificate) { c.NotAfter = c.NotBefore.Add(time.Minute) }),
			says: "expired on",
		},
		"short-lived": {
			data: below(func(c *x509.Certificate) { c.NotAfter = c.NotBefore.Add(10 * day) }),
			says: "at least 60d",
		},
		"only for clients": {
			data: below(func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} }),
			says: "key usage",
		},
		"below the last CA": {data: authorities.New(t, "sql", last, nil, nil).Data(t), says: "path length"},
		"Ed25519": {
			data: authorities.New(t, "sql", root, ed25519.NewKeyFromSeed(make([]byte, 32)), nil).Data(t),
			says: "neither RSA nor ECDSA",
		},
	} {
		a, err := ReadAuthority(c.data["tls.crt"], c.data["tls.key"], c.data["ca.crt"], time.Now())
		if (err != nil) != (c.says != "") || (err != nil && !strings.Contains(err.Error(), c.says)) {
			t.Errorf("%s: %v", name, err)
		}

		if err != nil {
			continue
		}

		text, _, err := a.Issue(Leaf{
			CommonName: "demo",
			DNSNames:   []string{"demo"},
			Server:     true,
			Validity:   ServerValidity,
		}, time.Now())
		if err != nil {
			t.Fatal(err)
		}

		leaf, _ := ParseCertificate(text)
		anchors, _ := ParseBundle(a.Anchors())
		if _, err := verifyChain(leaf, anchors, time.Now()); err != nil ||
			!IsIssuedByUsersAuthority(leaf) ||
			!a.Expires().Equal(root.Cert.NotAfter) {
			t.Errorf("%s: %v, expires %s", name, err, a.Expires())
		}
	}
}

func TestUsersAuthority_KeepsToNameConstraints(t *testing.T) {
	t.Parallel()
	root := authorities.New(t, "root", nil, nil, func(c *x509.Certificate) {
		c.PermittedDNSDomains = []string{"svc", ".example.com"}
	})

	data := authorities.New(t, "sql", root, nil, func(c *x509.Certificate) {
		c.ExcludedDNSDomains = []string{"hr.svc"}
	}).Data(t)
	a, err := ReadAuthority(data["tls.crt"], data["tls.key"], data["ca.crt"], time.Now())
	if err != nil {
		t.Fatal(err)
	}

	for name, want := range map[string]bool{
		"a.prod.svc":    true,
		"a.example.com": true,
		"example.com":   false,
		"a.hr.svc":      false,
		"localhost":     false,
		"nosvc":         false,
	} {
		if a.Permits(name) != want {
			t.Errorf("%s: permitted is %t", name, !want)
		}
	}
}
