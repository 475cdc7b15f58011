package controller

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

// The API server accepts more than the operator does: a sample must get its pods, and every field of it
// must have an effect.
func TestSamplesOfServersGetTheirPods(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	for file, pods := range map[string]int{
		"availabilitygroup.yaml":              3,
		"availabilitygroup-minimal.yaml":      3,
		"availabilitygroup-loadbalancer.yaml": 3,
		"instance.yaml":                       1,
	} {
		text, err := os.ReadFile(filepath.Join("../../deploy/samples", file))
		if err != nil {
			t.Fatal(err)
		}

		ns := a.namespace(t)
		u := object(t, string(text), ns)
		if ref, set, _ := unstructured.NestedStringMap(u.Object, "spec", "saPasswordSecretRef"); set {
			m := regexp.MustCompile(`--from-literal=` + ref["key"] + `=(.*)`).FindSubmatch(text)
			if m == nil {
				t.Fatalf("%s does not say how to create its Secret", file)
			}

			a.createSecret(t, ns, ref["name"], map[string]string{
				ref["key"]: printed.NewShell(t, "").Run(t, "printf %s "+string(m[1])),
			})
		}

		if err := a.cli.Create(t.Context(), u); err != nil {
			t.Fatal(err)
		}

		var conditions []metav1.Condition
		if u.GetKind() == "SQLServerInstance" {
			r, _ := instanceReconciler(a.cli, a.cli)
			pass(t, r, ns, u.GetName(), 1)

			var i v1alpha1.SQLServerInstance
			if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(u), &i); err != nil {
				t.Fatal(err)
			}

			conditions = i.Status.Conditions
		} else {
			r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
			pass(t, r, ns, u.GetName(), 1)
			conditions = a.group(t, ns, u.GetName()).Status.Conditions
		}

		if got := len(a.pods(t, ns)); got != pods {
			t.Errorf("%s has %d pods, want %d", file, got, pods)
		}

		for _, c := range conditions {
			switch {
			case c.Type == v1alpha1.ConditionConfigured && c.Status != metav1.ConditionTrue:
				t.Errorf("not configured: %s: %s: %s", file, c.Type, c.Message)
			case c.Type == v1alpha1.ConditionSettingsIgnored && c.Status == metav1.ConditionTrue:
				t.Errorf("settings are ignored: %s: %s: %s", file, c.Type, c.Message)
			}
		}
	}
}
