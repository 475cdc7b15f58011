package controller

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

func (a apiServer) secretData(t *testing.T, ns, name string) map[string][]byte {
	t.Helper()

	var s corev1.Secret
	if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, &s); err != nil {
		t.Fatal(err)
	}

	return s.Data
}

// outdated counts the pods that wait for a restart, by the group's status.
func (a apiServer) outdated(t *testing.T, ns string) int {
	t.Helper()

	n := 0
	for _, r := range a.group(t, ns, "shop").Status.ReplicaStatuses {
		if r.Outdated {
			n++
		}
	}

	return n
}

func TestFurtherNamesComeIntoTheCertificateWithARollout(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 2)
	// Kubernetes tells when it created something to the second.
	for end := time.Now().Add(30 * time.Second); ; {
		a.change(t, ns, "shop", `{"additionalServices":null}`)
		pass(t, r, ns, "shop", 1)
		a.change(t, ns, "shop", `{"additionalServices":[{"name":"sql"}]}`)
		pass(t, r, ns, "shop", 1)

		if c := status.FindCondition(
			a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionSettingsIgnored,
		); strings.Contains(c.Message, "Service sql yet") {
			break
		} else if time.Now().After(end) {
			t.Fatalf("nobody says that the certificates lack the name: %+v", c)
		}
	}

	if n := a.outdated(t, ns); n != 0 {
		t.Errorf("one more Service restarts %d servers", n)
	}

	a.change(t, ns, "shop", `{"tls":{"dnsNames":["sql.example.com"]}}`)
	pass(t, r, ns, "shop", 1)

	cert, err := certs.ParseCertificate(a.secretData(t, ns, "shop-0-tls")["tls.crt"])
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{"sql.example.com", "sql." + ns + ".svc", "shop-rw." + ns + ".svc.cluster.local"} {
		if err := cert.VerifyHostname(name); err != nil {
			t.Error(err)
		}
	}

	c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionRollingChange)
	if a.outdated(t, ns) != 3 || c.Status != metav1.ConditionTrue {
		t.Errorf("%d servers wait for a restart, %+v", a.outdated(t, ns), c)
	}
}

func TestAUsersCertificateReachesServersAndClients(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 2)
	before := string(a.secretData(t, ns, "shop-0-tls")["tls.crt"])
	configured := func(reason, word string) {
		t.Helper()
		pass(t, r, ns, "shop", 1)

		c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured)
		if c.Reason != reason || !strings.Contains(c.Message, word) {
			t.Errorf("want %s with %q: %+v", reason, word, c)
		}
	}
	a.change(t, ns, "shop", `{"tls":{"secretName":"company"}}`)
	configured(v1alpha1.ReasonSecretMissing, "company")

	caCert, caKey, err := certs.NewAuthority("company", time.Now())
	if err != nil {
		t.Fatal(err)
	}

	company, err := certs.ParseAuthority(caCert, caKey)
	if err != nil {
		t.Fatal(err)
	}

	names := desired.For(a.group(t, ns, "shop")).UserCertificateNames()
	cert, key, err := company.Issue(certs.Leaf{
		CommonName: "shop",
		DNSNames:   names,
		Server:     true,
		RSA:        true,
		Validity:   certs.ServerValidity,
	}, time.Now())
	if err != nil {
		t.Fatal(err)
	}

	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "company"},
		Type:       corev1.SecretTypeTLS,
		Data:       map[string][]byte{"tls.crt": cert, "tls.key": key},
	}
	if err := a.cli.Create(t.Context(), secret); err != nil {
		t.Fatal(err)
	}

	configured(v1alpha1.ReasonInvalidSpec, "the root to ca.crt")

	if got := string(a.secretData(t, ns, "shop-0-tls")["tls.crt"]); got != before || a.outdated(t, ns) != 0 {
		t.Error("a certificate that cannot be used changed something")
	}

	secret.Data["ca.crt"] = caCert
	if err := a.cli.Update(t.Context(), secret); err != nil {
		t.Fatal(err)
	}

	configured(v1alpha1.ReasonAsExpected, "")

	for i := range 3 {
		if got := a.secretData(t, ns, fmt.Sprintf("shop-%d-tls", i)); string(got["tls.crt"]) != string(cert) ||
			string(got["tls.key"]) != string(key) {
			t.Errorf("shop-%d does not have the certificate", i)
		}
	}

	if got := a.secretData(t, ns, "shop-ca")["ca.crt"]; string(got) != string(caCert) {
		t.Errorf("the operator does not trust the servers: %s", got)
	}

	published := func() string {
		t.Helper()

		var m corev1.ConfigMap
		if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "shop-ca"}, &m); err != nil {
			t.Fatal(err)
		}

		return m.Data["ca.crt"]
	}
	if n := a.outdated(t, ns); n != 3 || !strings.Contains(published(), string(caCert)) {
		t.Errorf("%d servers wait for a restart; published:\n%s", n, published())
	}

	// The pods are new now, and then the operator's own certificates return. Some are gone already: before
	// there is a group, outdated pods are replaced at once.
	renew := func() {
		t.Helper()

		for _, p := range a.pods(t, ns) {
			a.deletePod(t, ns, p.Name, 0)
		}

		pass(t, r, ns, "shop", 1)

		if n := a.outdated(t, ns); n != 0 || len(a.pods(t, ns)) != 3 {
			t.Errorf("%d of %d new pods are outdated", n, len(a.pods(t, ns)))
		}
	}
	renew()

	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "shop"}}
	if err := a.cli.Patch(t.Context(), g,
		client.RawPatch(types.MergePatchType, []byte(`{"spec":{"tls":null}}`))); err != nil {
		t.Fatal(err)
	}

	pass(t, r, ns, "shop", 1)

	if !strings.Contains(published(), string(caCert)) || len(a.secretData(t, ns, "shop-ca")["ca.crt"]) == 0 {
		t.Error("the company's CA is forgotten while servers still show its certificate")
	}

	renew()
	pass(t, r, ns, "shop", 1)

	if strings.Contains(published(), string(caCert)) || len(a.secretData(t, ns, "shop-ca")["ca.crt"]) != 0 {
		t.Error("the company's CA stays trusted")
	}
}
