package controller

import (
	"net/http"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestReadsAndWritesOfTheControllerHaveADeadline(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	var timeouts sync.Map
	cfg := rest.CopyConfig(a.cfg)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			timeouts.Store(r.Method, r.URL.Query().Get("timeout"))
			return next.RoundTrip(r)
		})
	})

	mgr, err := NewManager(cfg, Options{MetricsAddress: "0", HealthAddress: "0"})
	if err != nil {
		t.Fatal(err)
	}

	o := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "x"}}
	if err := mgr.GetClient().Create(t.Context(), o); err != nil {
		t.Fatal(err)
	}

	if err := mgr.GetAPIReader().Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
		t.Fatal(err)
	}

	for method, want := range map[string]string{http.MethodGet: "5s", http.MethodPost: "15s"} {
		if got, _ := timeouts.Load(method); got != want {
			t.Errorf("%s has the deadline %q, want %s", method, got, want)
		}
	}
}
