package tds_test

import (
	"crypto/tls"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
)

// A client that trusts the root alone fails on a real server whose file holds an intermediate certificate, too.
func TestHandshake_SendsTheServersCertificateAlone(t *testing.T) {
	t.Parallel()

	behind, err := tds.SelfSigned(time.Now(), "intermediate")
	if err != nil {
		t.Fatal(err)
	}

	addr := start(t, &fakeHandler{}, func(c *tds.Config) {
		c.Certificate.Certificate = append(c.Certificate.Certificate[:1:1], behind.Certificate[0])
	})
	dialer := tls.Dialer{
		Config: &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"tds/8.0"}},
	} //nolint:gosec // only what is sent counts

	conn, err := dialer.DialContext(t.Context(), "tcp", addr)
	if err != nil {
		t.Fatal(err)
	}

	defer func() { _ = conn.Close() }()

	c, ok := conn.(*tls.Conn)
	if !ok {
		t.Fatalf("%T", conn)
	}

	if n := len(c.ConnectionState().PeerCertificates); n != 1 {
		t.Errorf("%d certificates were sent, want the server's own", n)
	}
}
