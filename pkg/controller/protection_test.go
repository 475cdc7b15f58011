package controller

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

const protectedInstance = `
kind: SQLServerInstance
metadata: {name: shop}
spec: {acceptEula: "Y", deletionProtection: true}
`

const protectedGroup = goodGroup + "  deletionProtection: true\n"

// TestDeletionProtection runs its parts in order, because the policy applies to the whole API server.
func TestDeletionProtection(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)

	options := manifests.Default()
	options.Namespace = a.namespace(t)

	rendered, err := manifests.Render(options)
	if err != nil {
		t.Fatal(err)
	}

	objects := slices.DeleteFunc(rendered, func(u *unstructured.Unstructured) bool {
		return !slices.Contains(manifests.ProtectionKinds(), u.GroupVersionKind())
	})

	t.Run("a condition says while it has no effect", func(t *testing.T) {
		a.checkProtectionWarning(t, options, objects)
	})
	t.Run("a second apply changes nothing", func(t *testing.T) {
		for _, applied := range a.applyManifests(t, objects...) {
			if applied.Result != manifests.Unchanged {
				t.Errorf("%s is %s", manifests.Describe(applied.Object), applied.Result)
			}
		}
	})

	for kind, manifest := range map[string]string{"group": protectedGroup, "instance": protectedInstance} {
		t.Run(kind+" stays until the field is false", func(t *testing.T) { a.checkDeletionIsRefused(t, manifest) })
		t.Run(kind+" goes with its namespace", func(t *testing.T) { a.checkProtectionYieldsToNamespace(t, manifest) })
	}

	t.Run("a resource without the field can be deleted", func(t *testing.T) {
		if err := a.cli.Delete(t.Context(), a.createFromYAML(t, goodGroup)); err != nil {
			t.Error(err)
		}
	})
}

func (a apiServer) applyManifests(t *testing.T, objects ...*unstructured.Unstructured) []manifests.Applied {
	t.Helper()

	applied, err := manifests.Apply(t.Context(), a.cli, objects, manifests.ApplyOptions{})
	if err != nil {
		t.Fatal(err)
	}

	return applied
}

// createFromYAML creates a resource in a new namespace.
func (a apiServer) createFromYAML(t *testing.T, manifest string) *unstructured.Unstructured {
	t.Helper()

	resource := object(t, manifest, a.namespace(t))
	if err := a.cli.Create(t.Context(), resource); err != nil {
		t.Fatal(err)
	}

	return resource
}

// checkProtectionWarning applies the policy and then its binding, beside an operator with the installation's rights.
func (a apiServer) checkProtectionWarning(t *testing.T, o manifests.Options, objects []*unstructured.Unstructured) {
	t.Helper()

	operator, err := client.NewWithWatch(a.userWith(t, o), client.Options{Scheme: a.cli.Scheme()})
	if err != nil {
		t.Fatal(err)
	}

	var (
		policyReads int
		readErr     error
	)

	live := interceptor.NewClient(a.cli, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			switch list.(type) {
			case *admissionv1.ValidatingAdmissionPolicyList, *admissionv1.ValidatingAdmissionPolicyBindingList:
				policyReads++

				if readErr != nil {
					return readErr
				}

				return operator.List(ctx, list, opts...)
			default:
				return c.List(ctx, list, opts...)
			}
		},
	})
	clock := clocktesting.NewFakeClock(time.Now())
	reconciler, _ := instanceReconciler(a.cli, live)
	reconciler.Clock = clock

	pass(t, reconciler, a.createFromYAML(t, goodInstance).GetNamespace(), "shop", 1)

	if policyReads != 0 {
		t.Errorf("%d reads of the policies for an instance without the field", policyReads)
	}

	key := client.ObjectKeyFromObject(a.createFromYAML(t, protectedInstance))
	warningAfterAMinute := func() string {
		clock.Step(time.Minute)
		pass(t, reconciler, key.Namespace, key.Name, 1)

		var instance v1alpha1.SQLServerInstance
		if err := a.cli.Get(t.Context(), key, &instance); err != nil {
			t.Fatal(err)
		}

		if ignored := meta.FindStatusCondition(
			instance.Status.Conditions, v1alpha1.ConditionSettingsIgnored,
		); ignored != nil {
			return ignored.Message
		}

		return ""
	}

	for _, missing := range objects {
		if got := warningAfterAMinute(); !strings.Contains(got, "deletionProtection has no effect") {
			t.Errorf("without the %s: %q", missing.GetKind(), got)
		}

		a.applyManifests(t, missing)
	}

	if got := warningAfterAMinute(); got != "" {
		t.Errorf("with the policy and its binding: %q", got)
	}

	policyReads = 0
	pass(t, reconciler, key.Namespace, key.Name, 1)

	if policyReads != 0 {
		t.Errorf("%d more reads of the policies within a minute", policyReads)
	}

	readErr = apierrors.NewServiceUnavailable("busy")

	if got := warningAfterAMinute(); !strings.Contains(got, "deletionProtection may have no effect") {
		t.Errorf("when the policies cannot be read: %q", got)
	}
}

// awaitDeletionRefusal returns the refusal to delete a resource, once the API server has loaded the policy.
func (a apiServer) awaitDeletionRefusal(t *testing.T, resource client.Object) (refusal error) {
	t.Helper()

	eventually(t, "a refusal", func(ctx context.Context) (bool, string) {
		refusal = a.cli.Delete(ctx, resource, client.DryRunAll)
		return apierrors.IsForbidden(refusal), fmt.Sprint(refusal)
	})

	return refusal
}

func (a apiServer) checkDeletionIsRefused(t *testing.T, manifest string) {
	t.Helper()

	const lift = `{"spec":{"deletionProtection":false}}`

	resource := a.createFromYAML(t, manifest)
	command := fmt.Sprintf("kubectl patch %ss shop -n %s --type merge -p '%s'",
		strings.ToLower(resource.GetKind()), resource.GetNamespace(), lift)

	if err := a.awaitDeletionRefusal(t, resource); !contains(err, command) {
		t.Errorf("the refusal lacks %s: %v", command, err)
	}

	err := a.cli.DeleteAllOf(t.Context(), resource, client.InNamespace(resource.GetNamespace()))
	if !contains(err, command) {
		t.Errorf("deleting the collection: %v", err)
	}

	if err := a.cli.Patch(t.Context(), resource, client.RawPatch(types.MergePatchType, []byte(lift))); err != nil {
		t.Fatal(err)
	}

	if err := a.cli.Delete(t.Context(), resource); err != nil {
		t.Errorf("with the field set to false: %v", err)
	}
}

// checkProtectionYieldsToNamespace deletes the collection, as the controller of namespaces does.
func (a apiServer) checkProtectionYieldsToNamespace(t *testing.T, manifest string) {
	t.Helper()

	resource := a.createFromYAML(t, manifest)
	_ = a.awaitDeletionRefusal(t, resource)

	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: resource.GetNamespace()}}
	if err := a.cli.Delete(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}

	eventually(t, "the deletion", func(ctx context.Context) (bool, string) {
		err := a.cli.DeleteAllOf(ctx, resource, client.InNamespace(namespace.Name))
		return err == nil, fmt.Sprint(err)
	})

	if err := a.cli.Delete(t.Context(), resource); !apierrors.IsNotFound(err) {
		t.Errorf("it is still there: %v", err)
	}
}
