package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// errNameTaken means that an object of that name exists and does not belong to the resource.
var errNameTaken = errors.New("the name is already in use")

// applyChanges brings an object into the desired state with server-side apply, and reports whether it had to write. An
// unchanged object costs only a cache read. Changes by others to the operator's fields are reverted;
// other fields are kept.
func (c *Client) applyChanges(ctx context.Context, obj client.Object) (bool, error) {
	want, _, err := desired.PrepareForApply(obj)
	if err != nil {
		return false, err
	}

	what := fmt.Sprintf("%s %s", want.GetKind(), want.GetName())
	live, err := c.newEmptyObject(obj)
	if err != nil {
		return false, fmt.Errorf("%s: %w", what, err)
	}

	err = c.Read(ctx, client.ObjectKeyFromObject(obj), live)
	switch {
	case apierrors.IsNotFound(err): // the apply below creates it
	case err != nil:
		return false, fmt.Errorf("read %s: %w", what, err)
	default:
		if err := checkSameOwner(obj, live); err != nil {
			return false, fmt.Errorf("%s: %w", what, err)
		}

		if c.isUpToDate(want, live) {
			return false, nil
		}
	}

	result := want.DeepCopy()

	err = c.Apply(
		ctx, client.ApplyConfigurationFromUnstructured(result), client.FieldOwner(FieldManager), client.ForceOwnership,
	)
	if err != nil {
		return false, fmt.Errorf("apply %s: %w", what, err)
	}

	// Admission may have changed the object. Remember such a version, so that every pass does not apply it again.
	if hasAllFields(want, result) {
		c.versionsThatStillDiffered.Delete(result.GetUID())
	} else {
		c.versionsThatStillDiffered.Store(result.GetUID(), result.GetResourceVersion())
	}

	return true, nil
}

// newEmptyObject returns an empty object of the same kind as obj, into which the live object can be read.
func (c *Client) newEmptyObject(obj client.Object) (client.Object, error) {
	o, err := c.Scheme.New(obj.GetObjectKind().GroupVersionKind())
	if err != nil {
		return nil, err
	}

	live, ok := o.(client.Object)
	if !ok {
		return nil, fmt.Errorf("%T is not an object", o)
	}

	return live, nil
}

// checkSameOwner returns errNameTaken unless the live object belongs to the resource, so that a user's Service
// of the same name is never taken over. An object that has no owner but has the resource's labels, as
// after a restore from a backup, is adopted.
func checkSameOwner(want, live client.Object) error {
	wantedOwner := metav1.GetControllerOf(want)
	if wantedOwner == nil {
		return nil
	}

	liveOwner := metav1.GetControllerOf(live)
	if liveOwner != nil && liveOwner.UID == wantedOwner.UID {
		return nil
	}

	if liveOwner != nil && liveOwner.Kind == wantedOwner.Kind && liveOwner.Name == wantedOwner.Name {
		return fmt.Errorf("%w by an object of an earlier %s %s. Wait until Kubernetes has removed it",
			errNameTaken, liveOwner.Kind, liveOwner.Name)
	}

	labels := live.GetLabels()

	hasOwnLabels := labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy &&
		labels[v1alpha1.LabelInstance] == want.GetLabels()[v1alpha1.LabelInstance]
	if liveOwner == nil && hasOwnLabels {
		return nil
	}

	return fmt.Errorf("%w %s", errNameTaken, DescribeNameHolder(live))
}

// isUpToDate reports whether an apply would change nothing. An object can differ permanently from what
// was applied, because admission has changed it or a user has extended one of its lists. Such an object
// is applied once after each of its changes.
func (c *Client) isUpToDate(want *unstructured.Unstructured, live client.Object) bool {
	// The digest also detects fields that were removed from the spec.
	if live.GetAnnotations()[v1alpha1.AnnotationApplied] != want.GetAnnotations()[v1alpha1.AnnotationApplied] {
		return false
	}

	if version, ok := c.versionsThatStillDiffered.Load(live.GetUID()); ok && version == live.GetResourceVersion() {
		return true
	}

	return hasAllFields(want, live)
}

// hasAllFields reports whether live has every field of want, with the same value.
func hasAllFields(want *unstructured.Unstructured, live runtime.Object) bool {
	have, err := runtime.DefaultUnstructuredConverter.ToUnstructured(live)
	if err != nil {
		return false
	}

	for name, value := range want.Object {
		// A client does not always fill in kind and version.
		if name != "apiVersion" && name != "kind" && !isSubset(value, have[name]) {
			return false
		}
	}

	return true
}

// isSubset reports whether every part of the first JSON value is also in the second. The second value's objects may
// have additional members, such as defaults. Its selectors and lists must match exactly, because one more label or rule
// changes their meaning.
func isSubset(want, have any) bool {
	switch wanted := want.(type) {
	case nil:
		return true
	case map[string]any:
		actual, _ := have.(map[string]any)
		for name, value := range wanted {
			if !isSubset(value, actual[name]) || (name == "selector" && !isSubset(actual[name], value)) {
				return false
			}
		}

		return true
	case []any:
		actual, _ := have.([]any)
		return slices.EqualFunc(wanted, actual, isSubset)
	}

	return want == have
}

// WriteMetadata stores changed labels and annotations. before is the object as it was read, and after is the changed
// copy. The patch fails if the object has changed in the meantime.
//
// If the resource is paused or the patch fails, the copy is reset to the old labels and annotations. An unexpected
// error is added to the scope as a problem, which does not block the creation of pods.
func (c *Client) WriteMetadata(ctx context.Context, sc *scope.Scope, kind string, before, after client.Object) {
	if equality.Semantic.DeepEqual(before.GetLabels(), after.GetLabels()) &&
		equality.Semantic.DeepEqual(before.GetAnnotations(), after.GetAnnotations()) {
		return
	}

	var err error
	if !sc.Paused {
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})

		err = c.Patch(ctx, after, patch, client.FieldOwner(FieldManager))
		if err == nil {
			return
		}

		sc.Requeue(scope.AfterWrite)
	}

	after.SetLabels(before.GetLabels())
	after.SetAnnotations(before.GetAnnotations())

	if err != nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) {
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonControllerError,
			fmt.Sprintf("cannot set the labels and annotations of %s %s: %v", kind, after.GetName(), err)))
	}
}

// ApplyOrRefuse applies an object that pods need. If another owner has an object of that name, it records a problem
// that blocks the creation of pods, and returns nil.
func (c *Client) ApplyOrRefuse(ctx context.Context, sc *scope.Scope, obj client.Object) error {
	const podsNeedIt = true

	return c.ApplyOrReport(ctx, sc, obj, podsNeedIt)
}

// ApplyOrReport applies an object. If another owner has an object of that name, it records a problem and returns nil.
// That problem blocks the creation of pods only if podsNeedIt is true.
func (c *Client) ApplyOrReport(ctx context.Context, sc *scope.Scope, obj client.Object, podsNeedIt bool) error {
	_, err := c.applyChanges(ctx, obj)
	if !errors.Is(err, errNameTaken) {
		return err
	}

	sc.AddProblem(scope.Problem{
		Finding:    diagnosis.New(v1alpha1.ReasonNameTaken, diagnosis.NoImpact, err.Error()),
		BlocksPods: podsNeedIt,
	})
	sc.Requeue(scope.InputRecheck)

	return nil
}

// ApplyIfOwned applies an object. It returns false, and changes nothing, if another owner has an object of that name.
func (c *Client) ApplyIfOwned(ctx context.Context, obj client.Object) (bool, error) {
	_, err := c.applyChanges(ctx, obj)
	if errors.Is(err, errNameTaken) {
		return false, nil
	}

	return true, err
}

// IsRejected reports whether the API server, a quota or an admission policy has refused a request, so that a person
// must act and a retry does not help. Admission webhooks use various status codes, so their message is matched too.
func IsRejected(err error) bool {
	if err == nil {
		return false
	}

	if apierrors.IsInvalid(err) || apierrors.IsForbidden(err) {
		return true
	}

	return strings.Contains(err.Error(), "admission webhook") && strings.Contains(err.Error(), "denied the request")
}
