package controller

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"software.sslmate.com/src/go-pkcs12"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
)

func TestClientsFindTheAuthorityInAConfigMapAlsoWhileItIsReplaced(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	clock := clocktesting.NewFakeClock(time.Now())
	r.Clock = clock
	published := func() string {
		t.Helper()

		var m corev1.ConfigMap
		if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "shop-ca"}, &m); err != nil {
			t.Fatal(err)
		}

		text := m.Data["ca.crt"]

		all, err := certs.ParseBundle([]byte(text))
		if err != nil {
			t.Fatal(err)
		}

		store, err := pkcs12.DecodeTrustStore(m.BinaryData["truststore.p12"], "")
		if err != nil || len(store) != len(all) {
			t.Errorf("%d certificates for Java, %d in ca.crt: %v", len(store), len(all), err)
		}

		return text
	}
	var trusted string // by the operator, beside the authority
	authority := func() string {
		t.Helper()

		var s corev1.Secret
		if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "shop-ca"}, &s); err != nil {
			t.Fatal(err)
		}

		trusted = string(s.Data[v1alpha1.TrustedKey])

		return string(s.Data["tls.crt"])
	}
	pass(t, r, ns, "shop", 1)

	first := authority()
	if got := published(); got != first {
		t.Errorf("published:\n%s\nthe authority is:\n%s", got, first)
	}

	// Somebody deletes the Secret: servers that run still show what the old authority has signed.
	clock.Step(time.Hour)

	if err := a.cli.Delete(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "shop-ca"},
	}); err != nil {
		t.Fatal(err)
	}

	pass(t, r, ns, "shop", 2)

	second := authority()
	if got := published(); second == first || got != second+first {
		t.Errorf("published:\n%s\nwant the new authority, then the old one", got)
	}

	if trusted != first {
		t.Errorf("the operator trusts %q, and can connect to no server that runs", trusted)
	}

	for i := range 3 {
		a.deletePod(t, ns, fmt.Sprintf("shop-%d", i), 0)
	}

	pass(t, r, ns, "shop", 1)

	if got := published(); got != second {
		t.Errorf("published after all servers are new:\n%s", got)
	}

	if authority(); trusted != "" {
		t.Errorf("trusted after all servers are new:\n%s", trusted)
	}
}
