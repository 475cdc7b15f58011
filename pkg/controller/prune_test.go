package controller

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func (a apiServer) claim(t *testing.T, ns, name string) *corev1.PersistentVolumeClaim {
	t.Helper()

	claim := &corev1.PersistentVolumeClaim{}
	if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, claim); err != nil {
		t.Fatal(err)
	}

	return claim
}

func TestWhatHasNoOwnerIsMarkedAgainstPruning(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	r, _ := a.running(t, ns, "")
	marks := map[string]string{
		"argocd.argoproj.io/sync-options":    "Prune=false,Delete=false",
		"argocd.argoproj.io/compare-options": "IgnoreExtraneous",
		"kustomize.toolkit.fluxcd.io/prune":  "disabled",
	}
	for _, when := range []string{"new", "of an earlier release"} {
		for _, o := range []client.Object{
			a.secret(t, ns, "shop-sa"),
			a.claim(t, ns, "data-shop-0"),
			a.claim(t, ns, "data-shop-2"),
		} {
			for key, want := range marks {
				if got := o.GetAnnotations()[key]; got != want {
					t.Errorf("%s, %s: %s is %q", o.GetName(), when, key, got)
				}

				a.patch(t, o, `{"metadata":{"annotations":{"`+key+`":null}}}`)
			}
		}

		pass(t, r, ns, "shop", 1)
	}

	a.patch(t, a.claim(t, ns, "data-shop-0"),
		`{"metadata":{"annotations":{"argocd.argoproj.io/sync-options":"Prune=confirm"}}}`)
	pass(t, r, ns, "shop", 1)

	if got := a.claim(t, ns, "data-shop-0").Annotations["argocd.argoproj.io/sync-options"]; got != "Prune=confirm" {
		t.Errorf("the user's own choice became %q", got)
	}
}
