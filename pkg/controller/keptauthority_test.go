package controller

import (
	"bytes"
	"os"
	"regexp"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestTheRecipeForAnotherEditionKeepsTheAuthority(t *testing.T) {
	t.Parallel()

	manual, err := os.ReadFile("../../docs/tasks/upgrade-sql-server.md")
	recipe := regexp.MustCompile(`kubectl patch secret demo-ca --type merge -p '(.*)'`).FindSubmatch(manual)
	if recipe == nil {
		t.Fatalf("the manual has no command that keeps the CA: %v", err)
	}

	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "demo", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "demo", 2)

	before := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "demo-ca"}}
	if err := a.cli.Patch(t.Context(), before, client.RawPatch(types.MergePatchType, recipe[1])); err != nil {
		t.Fatal(err)
	}

	// To a new operator, the Secret looks like that of an earlier resource.
	r, _ = groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "demo", 2)

	var after corev1.Secret
	if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(before), &after); err != nil {
		t.Fatal(err)
	}

	if len(after.OwnerReferences) > 0 {
		t.Error("the CA would be deleted with the group")
	}

	if !bytes.Equal(before.Data[corev1.TLSCertKey], after.Data[corev1.TLSCertKey]) {
		t.Error("the CA was replaced")
	}
}
