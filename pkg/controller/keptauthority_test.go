package controller

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

// secretsThatARevertRenews says why no client notices, and nothing is lost.
var secretsThatARevertRenews = map[string]string{
	"shop-operator": "the instance managers give the operator's login the new password",
	"shop-backup":   "it has a copy of the store's keys, and a key without which a replica is seeded from the primary",
	"shop-0-tls":    "the same authority signs the new certificates",
	"shop-1-tls":    "the same authority signs the new certificates",
	"shop-2-tls":    "the same authority signs the new certificates",
}

func TestAPruneAndItsRevertChangeNoSecretThatMatters(t *testing.T) {
	t.Parallel()

	const spec = "contained: true, backup: {" + ownStore + ", ifArchiveExists: StartEmpty}"

	a := needAPIServer(t)
	ns := a.namespace(t)
	r, _ := a.running(t, ns, spec)

	var secrets corev1.SecretList
	if err := a.cli.List(t.Context(), &secrets, client.InNamespace(ns)); err != nil {
		t.Fatal(err)
	}

	for _, secret := range secrets.Items {
		if len(secret.OwnerReferences) == 0 {
			continue
		}

		if secretsThatARevertRenews[secret.Name] == "" {
			t.Errorf("Secret %s is deleted with the group", secret.Name)
		}

		a.deleteSecret(t, ns, secret.Name) // This API server has no garbage collector.
	}

	published := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: ns, Name: v1alpha1.CAConfigMapName("shop")}

	if err := a.cli.Get(t.Context(), key, published); err != nil {
		t.Fatal(err)
	}

	for _, o := range []client.Object{published, a.group(t, ns, "shop")} {
		if err := a.cli.Delete(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	if err := a.cli.Create(t.Context(), object(t, "kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\n"+
		`spec: {acceptEula: "Y", replicas: [{}, {}, {}], `+spec+"}", ns)); err != nil {
		t.Fatal(err)
	}

	pass(t, r, ns, "shop", 2)

	again := &corev1.ConfigMap{}
	if err := a.cli.Get(t.Context(), key, again); err != nil || !reflect.DeepEqual(again.Data, published.Data) {
		t.Errorf("clients must trust another authority: %v", err)
	}
}

func TestTheAuthorityOfAnEarlierReleaseLosesItsOwner(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]string{
		"running":    `{}`,
		"hibernated": `{"status":{"hibernation":{"step":"Asleep","since":"2026-12-17T14:00:00Z"}}}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			a := needAPIServer(t)
			ns := a.namespace(t)
			r, _ := a.running(t, ns, "")
			group := a.group(t, ns, "shop")

			if err := a.cli.Status().Patch(t.Context(), group,
				client.RawPatch("application/merge-patch+json", []byte(change))); err != nil {
				t.Fatal(err)
			}

			before := a.secret(t, ns, "shop-ca")
			before.Annotations = nil
			before.OwnerReferences = []metav1.OwnerReference{desired.For(group).Owner()}

			if err := a.cli.Update(t.Context(), before); err != nil {
				t.Fatal(err)
			}

			pass(t, r, ns, "shop", 1)

			after := a.secret(t, ns, "shop-ca")
			if len(after.OwnerReferences) > 0 || after.Annotations["kustomize.toolkit.fluxcd.io/prune"] == "" {
				t.Errorf("the authority would be deleted with the group: %+v", after.ObjectMeta)
			}

			if !reflect.DeepEqual(before.Data, after.Data) {
				t.Error("the authority was replaced")
			}
		})
	}
}
