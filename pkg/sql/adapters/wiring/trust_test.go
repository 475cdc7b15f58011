package wiring

import (
	"crypto/x509"
	"encoding/pem"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A company's CA that signs SQL Server's certificate must not be able to sign an instance manager's.
func TestAUsersAuthorityIsTrustedForSQLServerOnly(t *testing.T) {
	t.Parallel()
	certPEM, keyPEM := authority(t)
	company, _ := authority(t)
	secret := func(name string, data map[string][]byte) *corev1.Secret {
		return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name}, Data: data}
	}
	api := fake.NewClientBuilder().WithObjects(
		secret("ag1-ca", map[string][]byte{
			corev1.TLSCertKey:       certPEM,
			corev1.TLSPrivateKeyKey: keyPEM,
			v1alpha1.TrustedKey:     company,
		}),
		secret("ag1-operator", map[string][]byte{"password": []byte("x")}),
	).Build()
	c := &credentialCache{reader: api, clock: clocktesting.NewFakeClock(now), entries: map[ag.Key]cacheEntry{}}

	m, err := c.getCurrent(t.Context(), ag.Key{Namespace: "ns", Name: "ag1"})
	if err != nil {
		t.Fatal(err)
	}

	for name, x := range map[string]struct {
		authority         []byte
		servers, managers bool
	}{
		"operator's": {authority: certPEM, servers: true, managers: true},
		"company's":  {authority: company, servers: true, managers: false},
	} {
		block, _ := pem.Decode(x.authority)

		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			t.Fatal(err)
		}

		trusts := func(roots *x509.CertPool) bool {
			_, err := cert.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now})
			return err == nil
		}
		if trusts(m.serverRoots) != x.servers || trusts(m.managerRoots) != x.managers {
			t.Errorf("the %s CA: trusted for servers %v, for managers %v",
				name, trusts(m.serverRoots), trusts(m.managerRoots))
		}
	}
}
