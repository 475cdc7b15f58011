package change_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
)

// Flux removes what a manager whose name begins with kubectl has written beside Git.
func TestFluxLeavesWhatVerbsWrite(t *testing.T) {
	t.Parallel()

	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	db := &v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "orders"}}
	c := change.Call{
		Factory: factory.New(nil, "kubectl mssql"),
		Client:  fake.NewClientBuilder().WithScheme(scheme).WithReturnManagedFields().Build(),
	}
	if err := c.Client.Create(t.Context(), db); err != nil {
		t.Fatal(err)
	}

	next := db.DeepCopy()
	next.Annotations = map[string]string{v1alpha1.AnnotationRequest: "x"}
	if err := c.PatchObject(t.Context(), next, db); err != nil {
		t.Fatal(err)
	}

	wrote := false
	for _, f := range next.ManagedFields {
		if strings.Contains(f.FieldsV1.String(), v1alpha1.AnnotationRequest) {
			wrote = true

			if strings.HasPrefix(f.Manager, "kubectl") {
				t.Errorf("the annotation belongs to %s", f.Manager)
			}
		}
	}

	if !wrote {
		t.Errorf("the annotation belongs to no manager: %+v", next.ManagedFields)
	}
}
