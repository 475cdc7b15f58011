package controller

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// Claims outlive their resource, also those that never had a volume.
func TestAClaimOfAnEarlierResourceGetsTheStorageClassOfTheSpec(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	for name, c := range map[string]struct {
		had   string // kept by the claim; empty for none
		bound bool
		class string
		told  string
	}{
		"no class":                    {class: "right"},
		"another class":               {had: "wrong", class: "wrong", told: "kubectl delete pvc data-db-0"},
		"another class, and a volume": {had: "wrong", class: "wrong", bound: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := a.namespace(t)

			claim := object(t, `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-0},
				spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}}`, ns)
			if c.had != "" {
				claim.Object["spec"].(map[string]any)["storageClassName"] = c.had //nolint:forcetypeassert // written above
			}

			if err := a.cli.Create(t.Context(), claim); err != nil {
				t.Fatal(err)
			}

			if c.bound {
				a.bind(t, ns, "data-db-0")
			}

			if err := a.cli.Create(t.Context(), object(t,
				"kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\", storage: "+
					"{storageClassName: right}}", ns)); err != nil {
				t.Fatal(err)
			}

			r, _ := instanceReconciler(a.cli, a.cli)
			pass(t, r, ns, "db", 1)

			live := &corev1.PersistentVolumeClaim{}
			if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "data-db-0"}, live); err != nil {
				t.Fatal(err)
			}

			if got := live.Spec.StorageClassName; got == nil || *got != c.class {
				t.Errorf("the claim has the class %v, want %s", got, c.class)
			}

			i := &v1alpha1.SQLServerInstance{}
			if err := a.cli.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "db"}, i); err != nil {
				t.Fatal(err)
			}

			told := status.FindCondition(i.Status.Conditions, v1alpha1.ConditionConfigured)
			if (told.Reason == v1alpha1.ReasonVolumePending) != (c.told != "") ||
				!strings.Contains(told.Message, c.told) {
				t.Errorf("%+v, want %q", told, c.told)
			}
		})
	}
}
