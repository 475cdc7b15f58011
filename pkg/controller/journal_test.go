package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestJournal_OutlivesPodsAndObjectsAndNamesTheFieldManager(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	startController(t, a.cfg, Options{Namespaces: []string{ns}}, &fakeEngine{})
	startObjectControllers(t, a, ns)

	instance := object(t, goodInstance, ns)
	if err := a.cli.Create(t.Context(), instance); err != nil {
		t.Fatal(err)
	}

	pod := &corev1.Pod{}
	eventually(t, "the pod and the journal exist", func(ctx context.Context) (bool, string) {
		err := a.cli.Get(ctx, client.ObjectKey{Namespace: ns, Name: "shop-0"}, pod)
		return err == nil && a.instance(t, ns, "shop").Status.Journal != nil, fmt.Sprint(err)
	})

	crashed := pod.DeepCopy()
	crashed.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: v1alpha1.ContainerName,
		State: corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, FinishedAt: metav1.Now()},
		},
	}}
	if err := a.cli.Status().Patch(t.Context(), crashed, client.MergeFrom(pod)); err != nil {
		t.Fatal(err)
	}

	if err := a.cli.Delete(t.Context(), pod); client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}

	database := object(t, "kind: SQLServerDatabase\nmetadata: {name: web}\nspec: {serverRef: {name: shop}}", ns)
	if err := errors.Join(a.cli.Create(t.Context(), database), a.cli.Delete(t.Context(), database)); err != nil {
		t.Fatal(err)
	}

	patch := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"priorityClassName":"high"}}`))
	if err := a.cli.Patch(t.Context(), instance, patch, client.FieldOwner("kustomize-controller")); err != nil {
		t.Fatal(err)
	}

	eventually(t, "all is recorded, and the status is of the new spec", func(context.Context) (bool, string) {
		status := a.instance(t, ns, "shop").Status

		var got []string
		for _, entry := range status.Journal.Entries {
			got = append(got, entry.Subject+": "+entry.New+" "+entry.By)
		}

		slices.Sort(got)
		want := []string{
			"database web: its object was deleted ", "shop-0: exit code 137 ",
			"spec.priorityClassName: high kustomize-controller",
		}

		return slices.Equal(got, want) && status.ObservedGeneration == instance.GetGeneration(), fmt.Sprint(got)
	})
}
