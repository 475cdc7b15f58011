package certs

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/savedtext"
)

func TestReadOwn_ReadsEachSavedForm(t *testing.T) {
	t.Parallel()

	c := newCompany(t)
	leaf := c.sign("shop", c.intermediate, 90*day, false)
	chain := text(leaf, c.intermediate)
	key := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(c.key)})

	keys := savedtext.Padded(string(key))
	roots := savedtext.Padded(string(text(c.root)))

	for name, saved := range savedtext.Padded(string(chain)) {
		own, err := ReadUsersCertificate([]byte(saved), []byte(keys[name]), []byte(roots[name]), nil, start)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		if !bytes.Equal(slices.Concat(own.Cert, own.Anchors), text(leaf, c.intermediate, c.root)) {
			t.Errorf("%s: got other certificates", name)
		}
	}

	for cause, content := range map[string][]byte{
		"is binary":               x509.MarshalPKCS1PrivateKey(c.key),
		"protected by a password": pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: []byte("x")}),
	} {
		if _, err := ReadUsersCertificate(
			chain, content, text(c.root), nil, start,
		); !strings.Contains(fmt.Sprint(err), cause) {
			t.Errorf("got %v, want %q", err, cause)
		}
	}
}
