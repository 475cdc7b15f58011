package controller

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestAnInstanceThatHasRunNeverGetsAnEmptyVolume(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	must := func(err error) {
		t.Helper()

		if err != nil {
			t.Fatal(err)
		}
	}
	must(a.cli.Create(t.Context(),
		object(t, "kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\"}", ns)))
	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "db", 2)
	a.run(t, ns, "db-0", a.node(t, "boot-1", true))
	i := &v1alpha1.SQLServerInstance{}
	claim := &corev1.PersistentVolumeClaim{}
	instanceKey := client.ObjectKey{Namespace: ns, Name: "db"}
	claimKey := client.ObjectKey{Namespace: ns, Name: "data-db-0"}
	must(a.cli.Get(t.Context(), instanceKey, i))
	i.Status.Version = "16.0.1"
	must(a.cli.Status().Update(t.Context(), i))

	// The API server has given the PVC its finalizer. A rollout would now destroy the data.
	must(a.cli.Get(t.Context(), claimKey, claim))
	must(a.cli.Delete(t.Context(), claim))
	i.Spec.Image = "example.com/another"
	must(a.cli.Update(t.Context(), i))
	pass(t, r, ns, "db", 2)
	must(a.cli.Get(t.Context(), instanceKey, i))

	if pod := a.pod(t, ns, "db-0"); pod == nil ||
		pod.DeletionTimestamp != nil ||
		i.Status.Phase != v1alpha1.PhaseRunning {
		t.Errorf("the pod on the last copy is stopped: %s", i.Status.Reason)
	}

	a.deletePod(t, ns, "db-0", 0)
	must(a.cli.Get(t.Context(), claimKey, claim))
	claim.Finalizers = nil
	must(a.cli.Update(t.Context(), claim))
	pass(t, r, ns, "db", 2)
	must(a.cli.Get(t.Context(), instanceKey, i))

	if err := a.cli.Get(t.Context(), claimKey, claim); !apierrors.IsNotFound(err) || a.pod(t, ns, "db-0") != nil {
		t.Errorf("it has a PVC or a pod again: %v", err)
	}

	if i.Status.Phase != v1alpha1.PhaseFailed ||
		!strings.Contains(i.Status.Reason, "does not start the instance on an empty volume") {
		t.Errorf("%s: %s", i.Status.Phase, i.Status.Reason)
	}
}
