package wiring

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/authorities"
)

func TestCertificateCheck_AcceptsOnlyAValidChainForTheReplica(t *testing.T) {
	t.Parallel()

	expired := func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }
	unchanged := func(*x509.Certificate) {}

	for name, c := range map[string]struct {
		root, leaf  func(*x509.Certificate)
		isOtherRoot bool
		fault       string
	}{
		"valid":        {root: unchanged, leaf: unchanged},
		"expired root": {root: expired, leaf: unchanged, fault: "has expired"},
		"expired leaf": {root: unchanged, leaf: expired, fault: "has expired"},
		"another CA":   {root: unchanged, leaf: unchanged, isOtherRoot: true, fault: "trusted CA"},
		"another name": {root: unchanged, leaf: func(c *x509.Certificate) { c.DNSNames[0] = "g-1" }, fault: "name g-0"},
	} {
		root := authorities.New(t, "root", nil, nil, c.root)
		issuer := authorities.New(t, "issuer", root, nil, nil)
		leaf := authorities.New(t, "leaf", issuer, nil, func(leaf *x509.Certificate) {
			leaf.DNSNames = []string{"g-0"}
			c.leaf(leaf)
		})

		if c.isOtherRoot {
			root = authorities.New(t, "other root", nil, nil, nil)
		}

		check := certificateCheck{roots: x509.NewCertPool(), hostName: "g-0"}
		check.roots.AddCert(root.Cert)

		handshake := tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf.Cert, issuer.Cert}}
		err := check.tlsConfig().VerifyConnection(handshake)

		switch rejection := check.rejection.Load(); {
		case (err != nil) != (c.fault != ""), (err != nil) != (rejection != nil):
			t.Errorf("%s: error %v, rejection %v", name, err, rejection)
		case err != nil && !strings.Contains(rejection.Message, c.fault):
			t.Errorf("%s: %v", name, rejection)
		}
	}
}

func TestCertificateRejections_HoldForOnePodUntilItsNextLogin(t *testing.T) {
	t.Parallel()

	var rejections certificateRejections

	key := ag.Key{Namespace: "ns", Name: "g"}
	rejection := &ag.Error{Cause: ag.CauseCertificateRejected, Message: "expired"}

	for _, next := range []error{nil, errors.New("refused")} {
		rejections.noteLogin(key, "g-0", "old", rejection)

		if rejections.faultOf(key, "g-0", "old") != "expired" || rejections.faultOf(key, "g-0", "new") != "" {
			t.Error("the rejection does not belong to its pod")
		}

		if rejections.noteLogin(key, "g-0", "old", next); rejections.faultOf(key, "g-0", "old") != "" {
			t.Errorf("the rejection outlasts a login with the result %v", next)
		}
	}
}
