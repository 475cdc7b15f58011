package controller

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestAPodWhoseImageCannotBePulledIsReplacedWhenPullSecretsChange(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	if err := a.cli.Create(t.Context(), object(t,
		"kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", replicas: [{}, {}]}",
		ns)); err != nil {
		t.Fatal(err)
	}

	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)
	a.run(t, ns, "shop-0", a.node(t, "boot-1", true))
	noImage := func() {
		t.Helper()
		a.podStatus(t, a.pod(t, ns, "shop-1"), func(s *corev1.PodStatus) {
			s.InitContainerStatuses = []corev1.ContainerStatus{{
				Name:  v1alpha1.InitContainerName,
				Image: "x",
				State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
			}}
		})
	}
	noImage()
	running := a.pod(t, ns, "shop-0")
	failing := a.pod(t, ns, "shop-1")
	pass(t, r, ns, "shop", 1)

	if p := a.pod(t, ns, "shop-1"); p == nil || p.UID != failing.UID {
		t.Fatal("replaced without a change")
	}

	a.change(t, ns, "shop", `{"imagePullSecrets":[{"name":"mirror"}]}`)
	pass(t, r, ns, "shop", 2)

	p := a.pod(t, ns, "shop-1")
	switch {
	case p == nil:
		t.Fatalf("no pod: %+v", p)
	case p.UID == failing.UID:
		t.Fatalf("still the failing pod: %+v", p)
	case len(p.Spec.ImagePullSecrets) != 1:
		t.Fatalf("want one pull secret: %+v", p)
	case p.Spec.ImagePullSecrets[0].Name != "mirror":
		t.Fatalf("wrong pull secret: %+v", p)
	}

	noImage()
	pass(t, r, ns, "shop", 1)

	if again := a.pod(t, ns, "shop-1"); again == nil || again.UID != p.UID {
		t.Error("replaced again, although nothing has changed since")
	}

	if p := a.pod(t, ns, "shop-0"); p == nil || p.UID != running.UID {
		t.Error("a running pod was replaced")
	}
}
