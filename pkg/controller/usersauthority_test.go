package controller

import (
	"bytes"
	"crypto/x509"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/authorities"
)

func TestAUsersAuthoritySignsTheCertificatesOfServersOnly(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	a.change(t, ns, "shop", `{"tls":{"authoritySecretName":"company","dnsNames":["sql.example.com"]}}`)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	says := func(condition, reason, words string) {
		t.Helper()
		pass(t, r, ns, "shop", 1)

		if c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, condition); c.Reason != reason ||
			!strings.Contains(c.Message, words) {
			t.Errorf("want %s with %q: %+v", reason, words, c)
		}
	}
	must := func(err error) {
		t.Helper()

		if err != nil {
			t.Fatal(err)
		}
	}
	served := func(key string) *x509.Certificate {
		t.Helper()
		cert, err := certs.ParseCertificate(a.secretData(t, ns, "shop-0-tls")[key])
		must(err)

		return cert
	}
	trusted := func(ca *authorities.Authority) bool {
		t.Helper()
		var m corev1.ConfigMap
		must(a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "shop-ca"}, &m))

		return strings.Contains(m.Data["ca.crt"], string(ca.Data(t)["tls.crt"])) &&
			bytes.Contains(a.secretData(t, ns, "shop-ca")["ca.crt"], ca.Data(t)["tls.crt"])
	}

	says(v1alpha1.ConditionConfigured, v1alpha1.ReasonSecretMissing, "company")
	root := authorities.New(t, "root", nil, nil, nil)
	ca := authorities.New(t, "sql", root, nil, func(c *x509.Certificate) {
		c.NotBefore = time.Now().AddDate(0, 0, -70)
		c.NotAfter = time.Now().AddDate(0, 0, 20)
	})
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: ns,
			Name:      "company",
			Labels:    map[string]string{v1alpha1.LabelUsable: "true"},
		},
		Data: ca.Data(t),
	}
	must(a.cli.Create(t.Context(), secret))
	says(v1alpha1.ConditionConfigured, v1alpha1.ReasonInvalidSpec,
		"kubectl label secret company kubectl-mssql.io/usable=authority --overwrite -n "+ns)

	if n := len(a.pods(t, ns)); n > 0 {
		t.Errorf("%d servers start without the authority", n)
	}

	secret.Labels[v1alpha1.LabelUsable] = v1alpha1.UsableAsAuthority
	must(a.cli.Update(t.Context(), secret))
	says(v1alpha1.ConditionConfigured, v1alpha1.ReasonInvalidSpec, "lack sql.example.com")
	says(v1alpha1.ConditionCertificatesCurrent, v1alpha1.ReasonCertificateExpires,
		"Put a renewed CA into Secret company")

	first := served("tls.crt")
	switch {
	case first.CheckSignatureFrom(ca.Cert) != nil:
		t.Errorf("not signed by the user's CA: issuer %s, names %q, trusted: %t",
			first.Issuer, first.DNSNames, trusted(ca))
	case !trusted(root):
		t.Errorf("the root is not trusted: issuer %s, names %q, trusted: %t", first.Issuer, first.DNSNames, trusted(ca))
	case !trusted(ca):
		t.Errorf("the CA is not trusted: issuer %s, names %q, trusted: %t", first.Issuer, first.DNSNames, trusted(ca))
	case len(a.pods(t, ns)) != 3:
		t.Errorf("want three pods: issuer %s, names %q, trusted: %t", first.Issuer, first.DNSNames, trusted(ca))
	case slices.ContainsFunc(first.DNSNames, func(name string) bool { return !strings.Contains(name, "."+ns+".svc") }):
		t.Errorf("a name is outside the namespace: issuer %s, names %q, trusted: %t",
			first.Issuer, first.DNSNames, trusted(ca))
	}

	if own := served("ca.crt"); served("manager.crt").CheckSignatureFrom(own) != nil ||
		own.Equal(ca.Cert) ||
		bytes.Count(a.secretData(t, ns, "shop-0-tls")["ca.crt"], []byte("BEGIN")) != 1 {
		t.Error("the instance managers trust the company's CA")
	}

	var all corev1.SecretList
	must(a.cli.List(t.Context(), &all, client.InNamespace(ns)))

	for _, s := range all.Items {
		for key, value := range s.Data {
			if s.Name != "company" && bytes.Contains(value, secret.Data["tls.key"]) {
				t.Errorf("%s of Secret %s has the key of the CA", key, s.Name)
			}
		}
	}

	// A renewal with the same key restarts nothing.
	secret.Data = authorities.New(t, "sql", root, ca.Key, nil).Data(t)
	must(a.cli.Update(t.Context(), secret))
	pass(t, r, ns, "shop", 1)

	g := a.group(t, ns, "shop")
	if !slices.ContainsFunc(g.Status.Certificates.Expiries, func(e v1alpha1.CertificateExpiry) bool {
		return e.Kind == v1alpha1.CertificateServerAuthority && e.Expires.After(ca.Cert.NotAfter)
	}) || !served("tls.crt").NotAfter.After(first.NotAfter) || a.outdated(t, ns) != 0 {
		t.Errorf("%d outdated pods, expiries %+v", a.outdated(t, ns), g.Status.Certificates.Expiries)
	}

	// A new key does, and the old one stays trusted until then.
	old := served("tls.crt")
	next := authorities.New(t, "sql", root, nil, nil)
	secret.Data = next.Data(t)
	must(a.cli.Update(t.Context(), secret))
	pass(t, r, ns, "shop", 1)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(a.secretData(t, ns, "shop-ca")["ca.crt"])

	if _, err := old.Verify(x509.VerifyOptions{Roots: pool}); err != nil || !trusted(next) || a.outdated(t, ns) != 3 {
		t.Errorf("%d outdated pods; the running servers: %v", a.outdated(t, ns), err)
	}

	secret.Annotations = map[string]string{v1alpha1.AnnotationAllowedNames: "other.example.org, *.example.com"}
	must(a.cli.Update(t.Context(), secret))
	says(v1alpha1.ConditionConfigured, v1alpha1.ReasonAsExpected, "")
	last := served("tls.crt")
	must(last.VerifyHostname("sql.example.com"))

	must(a.cli.Delete(t.Context(), secret))
	says(v1alpha1.ConditionConfigured, v1alpha1.ReasonSecretMissing, "company")

	if !served("tls.crt").Equal(last) || !trusted(next) {
		t.Error("the loss of the Secret has changed the certificates")
	}
}

func TestSessionAffinityAndTheHealthPortReachTheServices(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	for _, c := range []struct {
		change, service string
		affinity        corev1.ServiceAffinity
		port            int32
		says            string
	}{
		{
			change:   `{"readOnlyListener":{"sessionAffinity":"None"}}`,
			service:  "shop-ro",
			affinity: "None",
			port:     0,
			says:     "",
		},
		{
			change:   `{"readOnlyListener":{"sessionAffinity":"ClientIP","serviceType":"LoadBalancer"}}`,
			service:  "shop-ro",
			affinity: "ClientIP",
			port:     0,
			says:     "",
		},
		{
			change:   `{"listener":{"serviceType":"LoadBalancer","healthCheckNodePort":30041}}`,
			service:  "shop-rw",
			affinity: "None",
			port:     0,
			says:     "no externalTrafficPolicy Local",
		},
		{
			change:   `{"listener":{"externalTrafficPolicy":"Local"}}`,
			service:  "shop-rw",
			affinity: "None",
			port:     30041,
			says:     "",
		},
		{
			change:   `{"listener":{"healthCheckNodePort":30042,"sessionAffinity":"ClientIP"}}`,
			service:  "shop-rw",
			affinity: "ClientIP",
			port:     30041,
			says:     "keeps healthCheckNodePort 30041",
		},
		{
			change:   `{"listener":{"externalTrafficPolicy":"Cluster"}}`,
			service:  "shop-rw",
			affinity: "ClientIP",
			port:     0,
			says:     "no externalTrafficPolicy Local",
		},
		{
			change:   `{"listener":{"externalTrafficPolicy":"Local"}}`,
			service:  "shop-rw",
			affinity: "ClientIP",
			port:     30042,
			says:     "",
		},
		{
			change:   `{"listener":{"healthCheckNodePort":null,"sessionAffinity":null}}`,
			service:  "shop-rw",
			affinity: "None",
			port:     30042,
			says:     "",
		},
	} {
		a.change(t, ns, "shop", c.change)
		pass(t, r, ns, "shop", 1)

		var svc corev1.Service
		if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: c.service}, &svc); err != nil {
			t.Fatal(err)
		}

		conditions := a.group(t, ns, "shop").Status.Conditions
		told := status.FindCondition(conditions, v1alpha1.ConditionSettingsIgnored).Message
		if configured := status.FindCondition(conditions,
			v1alpha1.ConditionConfigured); configured.Status != metav1.ConditionTrue {
			told += configured.Message
		}

		switch {
		case svc.Spec.SessionAffinity != c.affinity:
			t.Errorf("wrong session affinity: %s: %s, port %d, and %q",
				c.change, svc.Spec.SessionAffinity, svc.Spec.HealthCheckNodePort, told)
		case svc.Spec.HealthCheckNodePort != c.port:
			t.Errorf("wrong health check port: %s: %s, port %d, and %q",
				c.change, svc.Spec.SessionAffinity, svc.Spec.HealthCheckNodePort, told)
		case !strings.Contains(told, c.says):
			t.Errorf("a message is missing: %s: %s, port %d, and %q",
				c.change, svc.Spec.SessionAffinity, svc.Spec.HealthCheckNodePort, told)
		case c.says == "" && told != "":
			t.Errorf("unexpected message: %s: %s, port %d, and %q",
				c.change, svc.Spec.SessionAffinity, svc.Spec.HealthCheckNodePort, told)
		}
	}
}
