package certs

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

func TestTrustStoresHoldTheAuthorities(t *testing.T) {
	t.Parallel()

	first, _, err := NewAuthority("kubectl-mssql sales/shop", start)
	if err != nil {
		t.Fatal(err)
	}

	next, _, err := NewAuthority("kubectl-mssql sales/shop", start)
	if err != nil {
		t.Fatal(err)
	}

	bundle := append(bytes.Clone(first), next...)

	store, err := TrustStore(bundle)
	if err != nil {
		t.Fatal(err)
	}

	if again, err := TrustStore(bundle); err != nil || !bytes.Equal(again, store) {
		t.Errorf("the same authorities give another file: %v", err)
	}

	want, err := ParseBundle(bundle)
	if err != nil {
		t.Fatal(err)
	}

	got, err := pkcs12.DecodeTrustStore(store, "")
	switch {
	case err != nil:
		t.Fatalf("cannot decode the trust store: %d certificates, %v", len(got), err)
	case len(got) != 2:
		t.Fatalf("want two certificates: %d certificates, %v", len(got), err)
	case !got[0].Equal(want[0]):
		t.Fatalf("wrong first certificate: %d certificates, %v", len(got), err)
	case !got[1].Equal(want[1]):
		t.Fatalf("wrong second certificate: %d certificates, %v", len(got), err)
	}

	// Java is the reader that counts.
	keytool := clients.Optional(t, "keytool", "default-jre-headless")
	file := filepath.Join(t.TempDir(), "truststore.p12")
	if err := os.WriteFile(file, store, 0o600); err != nil {
		t.Fatal(err)
	}

	out, err := exec.CommandContext(
		t.Context(), keytool, "-J-Duser.language=en", "-list", "-keystore", file, "-storetype", "PKCS12",
	).CombinedOutput()
	if err != nil || strings.Count(string(out), "trustedCertEntry") != 2 {
		t.Errorf("%v\n%s", err, out)
	}

	for _, c := range want {
		sum := strings.ToUpper(strings.ReplaceAll(fmt.Sprintf("% x", sha256.Sum256(c.Raw)), " ", ":"))
		if !strings.Contains(string(out), sum) {
			t.Errorf("Java does not see the certificate %s:\n%s", sum, out)
		}
	}
}

func TestABundleThatIsNoPEMIsRefused(t *testing.T) {
	t.Parallel()

	if _, err := TrustStore([]byte("nothing")); err == nil {
		t.Error("accepted")
	}
}
