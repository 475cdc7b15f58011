package controller

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

func TestViewToken_StaysUntilItsConfigMapIsDeletedAndRestartsNoPod(t *testing.T) {
	t.Parallel()
	w := newRolling(t)

	var configMap corev1.ConfigMap

	readToken := func() string {
		t.Helper()
		w.passes()

		key := client.ObjectKey{Namespace: w.ns, Name: v1alpha1.ConfigMapName("shop")}
		if err := w.cli.Get(t.Context(), key, &configMap); err != nil {
			t.Fatal(err)
		}

		settings, err := config.Parse([]byte(configMap.Data[config.Key]))
		if token := w.group(t, w.ns, "shop").Status.ViewToken; err != nil || token != settings.ViewToken {
			t.Fatalf("the status has %q, and the pods get %q (%v)", token, settings.ViewToken, err)
		}

		return settings.ViewToken
	}

	first := readToken()
	w.patch(`{"spec":{"ignoredDatabases":["scratch"]}}`)

	if second := readToken(); second != first || len(first) < 26 {
		t.Errorf("the token was %q, and is %q", first, second)
	}

	if err := w.cli.Delete(t.Context(), &configMap); err != nil {
		t.Fatal(err)
	}

	if readToken() == first || w.stopping("shop-2") {
		t.Errorf("the token has stayed, or a pod restarts: %t", w.stopping("shop-2"))
	}
}
