package manifests

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Result tells what applying one object did.
type Result string

const (
	Created    Result = "created"
	Configured Result = "configured"
	Unchanged  Result = "unchanged"
	// Skipped is the result for an optional object that could not be applied. See MaySkip.
	Skipped Result = "skipped"
)

// Applied is one object with its result.
type Applied struct {
	// Object as the API server answered it.
	Object *unstructured.Unstructured
	// Before is the object as it was; nil when there was none.
	Before *unstructured.Unstructured
	Result Result
	// WhySkipped is the error that made the result Skipped.
	WhySkipped error
}

// ApplyOptions of Apply.
type ApplyOptions struct {
	// ForceConflicts takes over fields that another manager owns.
	ForceConflicts bool
	// DryRun asks the server and changes nothing.
	DryRun bool
	// Report is told about each object as it is applied; may be nil.
	Report func(Applied)
}

// Apply applies the objects in the given order, with server-side apply. After the CRDs it waits until the API server
// serves them, so that later objects can rely on them. On an error it also returns what it has applied so far.
func Apply(
	ctx context.Context,
	c client.Client,
	objects []*unstructured.Unstructured,
	options ApplyOptions,
) ([]Applied, error) {
	var done []Applied
	mustWaitForCRDs := false
	for _, object := range objects {
		isCRD := object.GetKind() == "CustomResourceDefinition"
		if mustWaitForCRDs && !isCRD && !options.DryRun {
			if err := waitEstablished(ctx, c, objects); err != nil {
				return done, err
			}

			mustWaitForCRDs = false
		}

		mustWaitForCRDs = mustWaitForCRDs || isCRD

		applied, err := applyOne(ctx, c, object, options)
		if MaySkip(object.GroupVersionKind(), err) {
			applied = Applied{Object: object, Result: Skipped, WhySkipped: err}
		} else if err != nil {
			return done, err
		}

		done = append(done, applied)
		if options.Report != nil {
			options.Report(applied)
		}
	}

	if mustWaitForCRDs && !options.DryRun {
		return done, waitEstablished(ctx, c, objects)
	}

	return done, nil
}

// applyOne applies one object with server-side apply. It reads the object first, so that the result can say whether it
// was created, changed or left unchanged.
func applyOne(
	ctx context.Context,
	c client.Client,
	object *unstructured.Unstructured,
	options ApplyOptions,
) (Applied, error) {
	description := Describe(object)

	before := &unstructured.Unstructured{
		Object: map[string]any{"apiVersion": object.GetAPIVersion(), "kind": object.GetKind()},
	}
	err := c.Get(ctx, client.ObjectKeyFromObject(object), before)
	if apierrors.IsNotFound(err) {
		before = nil
	} else if err != nil {
		return Applied{}, fmt.Errorf("read %s: %w", description, err)
	}

	opts := []client.ApplyOption{client.FieldOwner(FieldManager)}
	if options.ForceConflicts {
		opts = append(opts, client.ForceOwnership)
	}

	if options.DryRun {
		opts = append(opts, client.DryRunAll)
	}

	// Apply overwrites sent with the API server's response.
	sent := object.DeepCopy()
	if err := c.Apply(ctx, client.ApplyConfigurationFromUnstructured(sent), opts...); err != nil {
		if options.DryRun && apierrors.IsNotFound(err) { // its namespace is not there yet
			return Applied{Object: object, Result: Created}, nil
		}

		return Applied{}, fmt.Errorf("apply %s: %w", description, err)
	}

	result := Configured
	switch {
	case before == nil:
		result = Created
	case isUnchanged(before, sent, options.DryRun):
		result = Unchanged
	}

	return Applied{Object: sent, Before: before, Result: result}, nil
}

// isUnchanged reports whether an apply has changed nothing. The resource version shows that, except in a dry run, which
// never changes the version. Then the contents are compared.
func isUnchanged(before, after *unstructured.Unstructured, dryRun bool) bool {
	if !dryRun {
		return after.GetResourceVersion() == before.GetResourceVersion()
	}

	return equality.Semantic.DeepEqual(WithoutServerFields(before).Object, WithoutServerFields(after).Object)
}

// WithoutServerFields returns a copy of an object without what Kubernetes maintains itself: versions, field owners and
// status. Two such copies differ only in what people have written.
func WithoutServerFields(u *unstructured.Unstructured) *unstructured.Unstructured {
	bare := u.DeepCopy()
	for _, field := range []string{
		"managedFields", "resourceVersion", "generation", "uid", "creationTimestamp", "selfLink",
	} {
		unstructured.RemoveNestedField(bare.Object, "metadata", field)
	}

	unstructured.RemoveNestedField(bare.Object, "metadata", "annotations", "deployment.kubernetes.io/revision")
	unstructured.RemoveNestedField(
		bare.Object, "metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration",
	)

	if len(bare.GetAnnotations()) == 0 {
		unstructured.RemoveNestedField(bare.Object, "metadata", "annotations")
	}

	unstructured.RemoveNestedField(bare.Object, "status")

	return bare
}

// Conflict is one field that another program owns.
type Conflict struct {
	Manager, Field string
}

var managerName = regexp.MustCompile(`^conflict with "([^"]+)"`)

// Conflicts returns the fields for which the API server refused a server-side apply, each with the field manager that
// owns it. The list is sorted, and is nil for any other error.
func Conflicts(err error) []Conflict {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || status.Status().Details == nil {
		return nil
	}

	var conflicts []Conflict
	for _, cause := range status.Status().Details.Causes {
		if cause.Type != metav1.CauseTypeFieldManagerConflict {
			continue
		}

		manager := cause.Message
		if match := managerName.FindStringSubmatch(cause.Message); match != nil {
			manager = match[1]
		}

		conflicts = append(conflicts, Conflict{Manager: manager, Field: strings.TrimPrefix(cause.Field, ".")})
	}

	slices.SortFunc(conflicts, func(a, b Conflict) int {
		return strings.Compare(a.Manager+"\x00"+a.Field, b.Manager+"\x00"+b.Field)
	})

	return slices.Compact(conflicts)
}

// Describe names an object for people: "Deployment mssql-system/kubectl-mssql-controller".
func Describe(u *unstructured.Unstructured) string {
	if u.GetNamespace() != "" {
		return fmt.Sprintf("%s %s/%s", u.GetKind(), u.GetNamespace(), u.GetName())
	}

	return fmt.Sprintf("%s %s", u.GetKind(), u.GetName())
}

// waitEstablished waits until the API server serves each CRD among the objects, for at most a minute each.
func waitEstablished(ctx context.Context, c client.Client, objects []*unstructured.Unstructured) error {
	for _, u := range objects {
		if u.GetKind() != "CustomResourceDefinition" {
			continue
		}

		const checkImmediately = true

		err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, time.Minute, checkImmediately,
			func(ctx context.Context) (bool, error) {
				var crd apiextensionsv1.CustomResourceDefinition
				if err := c.Get(ctx, client.ObjectKey{Name: u.GetName()}, &crd); err != nil {
					return false, client.IgnoreNotFound(err)
				}

				return IsEstablished(&crd), nil
			})
		if err != nil {
			return fmt.Errorf("wait until the API server serves %s: %w", u.GetName(), err)
		}
	}

	return nil
}

// IsEstablished reports whether the API server serves the kind of a CRD.
func IsEstablished(crd *apiextensionsv1.CustomResourceDefinition) bool {
	for _, cond := range crd.Status.Conditions {
		if cond.Type == apiextensionsv1.Established {
			return cond.Status == apiextensionsv1.ConditionTrue
		}
	}

	return false
}

// IsNoSuchKind reports whether an error means that the cluster lacks the operator's CRDs.
func IsNoSuchKind(err error) bool { return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) }
