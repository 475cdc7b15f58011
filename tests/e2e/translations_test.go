package e2e

import (
	"context"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

// TestOptionsTranslations applies the examples for users of other operators. Only their image is replaced.
func TestOptionsTranslations(t *testing.T) {
	e := suite(t, "options")
	for _, example := range printed.YAML(t, "docs/coming-from-another-operator.md", "apiVersion:") {
		objects, err := manifests.Parse([]byte(example))
		if err != nil {
			t.Fatal(err)
		}

		t.Run(objects[0].GetName(), func(t *testing.T) {
			for _, o := range objects {
				o.SetNamespace(namespace)

				if spec, ok := o.Object["spec"].(map[string]any); ok && spec["acceptEula"] != nil {
					spec["image"], spec["imagePullPolicy"] = e.image, "IfNotPresent"
				}

				e.createForTest(t, o)
			}

			for _, o := range objects {
				if o.GroupVersionKind().Group == v1alpha1.GroupVersion.Group {
					e.waitSettled(t, o)
				}
			}
		})
	}
}

// waitSettled waits until a resource of any kind is ready, has nothing left to do, and ignores none of its fields.
func (e *env) waitSettled(t *testing.T, o *unstructured.Unstructured) {
	t.Helper()

	var conditions []any
	err := wait.PollUntilContextTimeout(t.Context(), time.Second, 4*time.Minute, true,
		func(ctx context.Context) (bool, error) {
			if err := e.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
				return false, err
			}

			conditions, _, _ = unstructured.NestedSlice(o.Object, "status", "conditions")
			is := map[any]any{}
			for _, c := range conditions {
				if c, ok := c.(map[string]any); ok {
					is[c["type"]] = c["status"]
				}
			}

			return is[v1alpha1.ConditionReady] == "True" &&
				is[v1alpha1.ConditionProgressing] == "False" &&
				is[v1alpha1.ConditionDegraded] == "False" &&
				is[v1alpha1.ConditionHealthy] != "False" &&
				is[v1alpha1.ConditionSettingsIgnored] != "True", nil
		})
	if err != nil {
		t.Errorf("%s %s is not healthy: %v\n%v", o.GetKind(), o.GetName(), err, conditions)
	}
}
