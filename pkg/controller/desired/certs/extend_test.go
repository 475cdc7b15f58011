package certs

import (
	"crypto/x509"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// The old and the extended certificate of an authority both verify old and new leaves, each until its own expiry.
func TestAnExtendedAuthorityVerifiesTheSameLeaves(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	year := func(n float64) time.Time { return start.Add(time.Duration(n * 365 * float64(day))) }

	certPEM, keyPEM, err := NewAuthority(AuthorityPrefix+"prod/demo", start)
	if err != nil {
		t.Fatal(err)
	}

	old, _ := ParseAuthority(certPEM, keyPEM)
	if old.NeedsExtension(year(4.9)) || !old.NeedsExtension(year(5.1)) {
		t.Error("an authority is extended after five years")
	}

	longer, err := old.Extend(year(5.1))
	if err != nil {
		t.Fatal(err)
	}

	if _, err := ParseAuthority(longer.PEM(), keyPEM); err != nil ||
		!longer.CreatedAt().Equal(old.CreatedAt()) ||
		longer.NeedsExtension(year(9.9)) {
		t.Errorf("%v, since %s, until %s", err, longer.CreatedAt(), longer.NotAfter())
	}

	leaf := Leaf{CommonName: "demo-0", DNSNames: []string{"demo-0"}, Server: true, Validity: ServerValidity}

	before, _, _ := old.Issue(leaf, year(4))
	after, _, _ := longer.Issue(leaf, year(8))
	for name, c := range map[string]struct {
		root, leaf []byte
		at         time.Time
		valid      bool
	}{
		"old leaf, new authority":          {root: longer.PEM(), leaf: before, at: year(8.5), valid: true},
		"new leaf, old authority":          {root: old.PEM(), leaf: after, at: year(9.9), valid: true},
		"new leaf, old authority too late": {root: old.PEM(), leaf: after, at: year(10.1), valid: false},
		"new leaf, new authority":          {root: longer.PEM(), leaf: after, at: year(12), valid: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			roots := x509.NewCertPool()
			roots.AppendCertsFromPEM(c.root)

			cert, _ := ParseCertificate(c.leaf)
			if _, err := cert.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: c.at}); (err == nil) != c.valid {
				t.Errorf("crypto/x509: %v", err)
			}

			clients.Program(t, "openssl", "openssl")

			dir := t.TempDir()
			for file, text := range map[string][]byte{"ca.crt": c.root, "tls.crt": c.leaf} {
				if err := os.WriteFile(filepath.Join(dir, file), text, 0o600); err != nil {
					t.Fatal(err)
				}
			}

			verify := exec.CommandContext(t.Context(), "openssl", "verify", "-x509_strict", "-attime",
				strconv.FormatInt(c.at.Unix(), 10), "-CAfile", "ca.crt", "tls.crt")
			verify.Dir = dir
			if out, err := verify.CombinedOutput(); (err == nil) != c.valid {
				t.Errorf("openssl: %v: %s", err, out)
			}
		})
	}
}

func TestAnAuthorityOfAUserIsNotExtended(t *testing.T) {
	t.Parallel()

	a := &Authority{cert: &x509.Certificate{NotAfter: time.Unix(1, 0)}}
	a.cert.Subject.CommonName = "company"
	if a.NeedsExtension(time.Unix(0, 0)) {
		t.Error("it is")
	}
}
