package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

const (
	protectedGroup = "protected"
	liftProtection = `{"spec":{"deletionProtection":false}}`
)

// TestPlatform_DeletionProtection checks that a protected group survives attempts to delete it, and that a protected
// resource does not hold up the deletion of its namespace.
func TestPlatform_DeletionProtection(t *testing.T) {
	e := suite(t, "platform")
	group := &v1alpha1.SQLServerAvailabilityGroup{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: protectedGroup},
	}

	t.Cleanup(func() {
		e.reportIfFailed(t)
		_ = e.patchWithin(group, liftProtection) // The group is gone if the test has passed.
		e.dropWithin(protectedGroup)
	})

	e.plugin(t, 5*time.Minute, "create", "ag", protectedGroup, "-n", namespace, "--deletion-protection",
		"--replicas", "2", "--database", "orders", "--accept-eula",
		"--image", e.image, "--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m").must(t, 0)

	created := e.waitGroup(t, protectedGroup, "healthy", 3*time.Minute, healthy)
	if ignored := meta.FindStatusCondition(
		created.Status.Conditions, v1alpha1.ConditionSettingsIgnored,
	); ignored != nil {
		t.Errorf("settings without effect: %s", ignored.Message)
	}

	t.Run("under a writer", func(t *testing.T) {
		w := e.startWriter(t, protectedGroup, "protected", "")
		w.waitCount(t, 20, time.Minute)

		e.checkDeletionsAreRefused(t)
		t.Run("without the operator", func(t *testing.T) {
			e.stopOperatorDuring(t)
			e.checkDeletionsAreRefused(t)
			e.checkNamespaceCanBeDeleted(t)
		})

		eventually(t, "with controllers", time.Second, time.Minute, func() bool { return len(e.controllers(t)) > 0 })
		e.freshControllers(t)
		w.waitCount(t, 20, time.Minute)
		w.check(t)
	})

	if after := e.group(t, protectedGroup); after.UID != created.UID || after.DeletionTimestamp != nil {
		t.Fatal("the group was deleted")
	}

	e.kubectl(t, "patch", "sqlag", protectedGroup, "-n", namespace, "--type", "merge", "-p", liftProtection).must(t, 0)
	e.kubectl(t, "delete", "sqlag", protectedGroup, "-n", namespace).must(t, 0)
}

// checkDeletionsAreRefused deletes the group by its name, and with all other groups of the namespace.
func (e *env) checkDeletionsAreRefused(t *testing.T) {
	t.Helper()

	for _, target := range []string{protectedGroup, "--all"} {
		refusal := e.kubectl(t, "delete", "sqlag", target, "-n", namespace, "--wait=false").must(t, 1).stderr
		if !strings.Contains(refusal, liftProtection) {
			t.Errorf("the refusal of %s does not say how to lift the protection: %s", target, refusal)
		}
	}
}

// checkNamespaceCanBeDeleted deletes a namespace with a protected instance.
func (e *env) checkNamespaceCanBeDeleted(t *testing.T) {
	t.Helper()

	doomed := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "protected-"}}
	if err := e.client.Create(t.Context(), doomed); err != nil {
		t.Fatal(err)
	}

	defer func() { e.kubectl(t, "delete", "namespace", doomed.Name, "--timeout", "50s").must(t, 0) }()

	instance := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: doomed.Name, Name: "doomed"}}
	instance.Spec.AcceptEula = "Y"
	instance.Spec.DeletionProtection = true
	instance.Spec.Storage.DataVolumeSize = resource.MustParse("1Gi")

	if err := e.client.Create(t.Context(), instance); err != nil {
		t.Fatal(err)
	}

	e.kubectl(t, "delete", "sqli", instance.Name, "-n", doomed.Name).must(t, 1)
}

// stopOperatorDuring scales the operator to zero until the end of a test.
func (e *env) stopOperatorDuring(t *testing.T) {
	t.Helper()

	scale := func(replicas int32) {
		operator := &appsv1.Deployment{
			ObjectMeta: metav1.ObjectMeta{Namespace: manifests.DefaultNamespace, Name: manifests.Name},
		}
		if err := e.patchWithin(operator, fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas)); err != nil {
			t.Fatal(err)
		}
	}

	t.Cleanup(func() { scale(manifests.Default().Replicas) })
	scale(0)
	eventually(t, "without controllers", time.Second, time.Minute, func() bool { return len(e.controllers(t)) == 0 })
}

// patchWithin sends a merge patch with a deadline of its own, so that it also works after the test's context has ended.
func (e *env) patchWithin(object client.Object, patch string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()

	return e.client.Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte(patch)))
}
