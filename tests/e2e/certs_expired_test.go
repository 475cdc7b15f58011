package e2e

import (
	"crypto/x509"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/authorities"
)

// TestDayTwoExpiredRoot loses the primary after the root of the servers' certificate has expired. A valid Secret must
// end that outage, with every acknowledged row.
func TestDayTwoExpiredRoot(t *testing.T) {
	e := dayTwo(t)
	top := topology{group: "root", flags: three.flags, secondaries: three.secondaries}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)

	root := authorities.New(t, "first root", nil, nil, nil)
	e.issueCertificate(t, top.group, root)
	e.kubectl(t, "patch", "sqlag", top.group, "-n", namespace, "--type", "merge",
		"-p", `{"spec":{"tls":{"secretName":"`+top.group+`-cert"}}}`).must(t, 0)
	e.waitGroup(t, top.group, "rolled out", 6*time.Minute, hasRolledOut)

	s := e.scene(t, top, false, false)

	// The same root with a short life restarts no server. The operator reads its Secrets again within 30 s.
	ending := authorities.New(t, "first root", nil, root.Key, func(c *x509.Certificate) {
		c.NotAfter = time.Now().Add(40 * time.Second)
	})
	e.writeTLSSecret(t, top.group, map[string][]byte{"ca.crt": ending.Data(t)["ca.crt"]})
	e.waitGroup(t, top.group, "past the root's expiry", 2*time.Minute, func(*v1alpha1.SQLServerAvailabilityGroup) bool {
		return time.Now().After(ending.Cert.NotAfter)
	})

	s.client.waitCount(t, 20, time.Minute)
	e.deletePod(t, s.primary, nil)
	e.waitGroup(t, top.group, "down", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		outage := g.Status.OngoingOutage()
		return outage != nil && time.Since(outage.StartedAt.Time) > time.Minute
	})

	screen := e.plugin(t, time.Minute, "status", top.group, "-n", namespace).stdout
	if !strings.Contains(screen, "MSSQL3173") || strings.Contains(screen, "--allow-data-loss") {
		t.Errorf("status must name the certificate, and offer no loss of data:\n%s", screen)
	}

	repairedAt := time.Now()
	e.issueCertificate(t, top.group, authorities.New(t, "second root", nil, nil, nil))
	s.client.waitCount(t, 1, 2*time.Minute)
	t.Logf("writes are back %s after the valid Secret", time.Since(repairedAt).Round(time.Second))

	e.waitGroup(t, top.group, "healthy with the new certificate", 5*time.Minute, hasRolledOut)
	s.client.waitCount(t, 20, time.Minute)
	s.client.check(t)
}

// hasRolledOut reports whether the group is healthy, and all its pods have the present spec.
func hasRolledOut(g *v1alpha1.SQLServerAvailabilityGroup) bool {
	for _, replica := range g.Status.ReplicaStatuses {
		if replica.Outdated {
			return false
		}
	}

	return healthy(g) && g.Status.ObservedGeneration == g.Generation
}

// issueCertificate writes a certificate for the group's servers, as cert-manager would.
func (e *env) issueCertificate(t *testing.T, group string, root *authorities.Authority) {
	t.Helper()

	data := root.Data(t)

	issuer, err := certs.ParseAuthority(data["tls.crt"], data["tls.key"])
	if err != nil {
		t.Fatal(err)
	}

	data["tls.crt"], data["tls.key"], err = issuer.Issue(certs.Leaf{
		CommonName: group,
		DNSNames:   []string{"*." + group + "." + namespace + ".svc", "*." + namespace + ".svc"},
		Server:     true,
		RSA:        true,
		Validity:   2 * certs.OwnValidity,
	}, time.Now())
	if err != nil {
		t.Fatal(err)
	}

	e.writeTLSSecret(t, group, data)
}

// writeTLSSecret sets these keys of the Secret GROUP-cert, and keeps the others.
func (e *env) writeTLSSecret(t *testing.T, group string, data map[string][]byte) {
	t.Helper()

	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: group + "-cert"}}
	if _, err := controllerutil.CreateOrUpdate(t.Context(), e.client, secret, func() error {
		secret.StringData = map[string]string{}
		for key, value := range data {
			secret.StringData[key] = string(value)
		}

		return nil
	}); err != nil {
		t.Fatal(err)
	}
}
