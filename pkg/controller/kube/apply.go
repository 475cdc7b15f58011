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
)

// errNameTaken: an object of that name is there and belongs to somebody else.
var errNameTaken = errors.New("the name is already in use")

// applyChanges makes the object as desired and says whether it had to write. An object at
// rest costs a look into the cache and no call. What somebody else changed in the
// fields that we set is set back; their other fields stay.
func (s *Client) applyChanges(ctx context.Context, obj client.Object) (bool, error) {
	want, _, err := desired.Applicable(obj)
	if err != nil {
		return false, err
	}
	what := fmt.Sprintf("%s %s", want.GetKind(), want.GetName())
	live, err := s.live(obj)
	if err != nil {
		return false, fmt.Errorf("%s: %w", what, err)
	}
	err = s.Read(ctx, client.ObjectKeyFromObject(obj), live)
	switch {
	case apierrors.IsNotFound(err):
	case err != nil:
		return false, fmt.Errorf("read %s: %w", what, err)
	default:
		if err := sameOwner(obj, live); err != nil {
			return false, fmt.Errorf("%s: %w", what, err)
		}
		if s.atRest(want, live) {
			return false, nil
		}
	}
	result := want.DeepCopy()
	err = s.Apply(ctx, client.ApplyConfigurationFromUnstructured(result), client.FieldOwner(FieldManager), client.ForceOwnership)
	if err != nil {
		return false, fmt.Errorf("apply %s: %w", what, err)
	}
	if covers(want, result) {
		s.settled.Delete(result.GetUID())
	} else {
		s.settled.Store(result.GetUID(), result.GetResourceVersion())
	}
	return true, nil
}

func (s *Client) live(obj client.Object) (client.Object, error) {
	o, err := s.Scheme.New(obj.GetObjectKind().GroupVersionKind())
	if err != nil {
		return nil, err
	}
	live, ok := o.(client.Object)
	if !ok {
		return nil, fmt.Errorf("%T is not an object", o)
	}
	return live, nil
}

// sameOwner refuses to take over an object that is not ours: a Service of the same
// name that a user made stays theirs. One that lost its owner but carries our
// labels (restored from a backup) is adopted.
func sameOwner(want, live client.Object) error {
	wanted := metav1.GetControllerOf(want)
	if wanted == nil {
		return nil
	}
	have := metav1.GetControllerOf(live)
	if have != nil && have.UID == wanted.UID {
		return nil
	}
	if have != nil {
		return fmt.Errorf("%w by an object of %s %s", errNameTaken, have.Kind, have.Name)
	}
	l := live.GetLabels()
	if l[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy && l[v1alpha1.LabelInstance] == want.GetLabels()[v1alpha1.LabelInstance] {
		return nil
	}
	return fmt.Errorf("%w by an object that the operator did not create", errNameTaken)
}

// atRest tells whether an apply would change nothing. An object can differ from what was applied for good: admission
// has changed it, or a user has added to one of its lists. It is applied once after each of its changes.
func (s *Client) atRest(want *unstructured.Unstructured, live client.Object) bool {
	// The digest tells of fields that the spec no longer has.
	if live.GetAnnotations()[v1alpha1.AnnotationApplied] != want.GetAnnotations()[v1alpha1.AnnotationApplied] {
		return false
	}
	if version, ok := s.settled.Load(live.GetUID()); ok && version == live.GetResourceVersion() {
		return true
	}
	return covers(want, live)
}

// covers tells whether every field that want has is so in live.
func covers(want *unstructured.Unstructured, live runtime.Object) bool {
	have, err := runtime.DefaultUnstructuredConverter.ToUnstructured(live)
	if err != nil {
		return false
	}
	for name, value := range want.Object {
		// A client does not always fill in kind and version.
		if name != "apiVersion" && name != "kind" && !subset(value, have[name]) {
			return false
		}
	}
	return true
}

// subset compares values of JSON. Objects may have more members than are wanted, such as defaults. Selectors and lists
// may not: one more label or rule changes what they mean.
func subset(want, have any) bool {
	switch w := want.(type) {
	case nil:
		return true
	case map[string]any:
		h, _ := have.(map[string]any)
		for name, value := range w {
			if !subset(value, h[name]) || name == "selector" && !subset(h[name], value) {
				return false
			}
		}
		return true
	case []any:
		h, _ := have.([]any)
		return slices.EqualFunc(w, h, subset)
	}
	return want == have
}

// WriteMetadata writes labels and annotations that have changed, onto the version that was read. A failure is told, and
// keeps no pod from being created.
func (s *Client) WriteMetadata(ctx context.Context, sc *scope.Scope, kind string, before, after client.Object) {
	if equality.Semantic.DeepEqual(before.GetLabels(), after.GetLabels()) && equality.Semantic.DeepEqual(before.GetAnnotations(), after.GetAnnotations()) {
		return
	}
	var err error
	if !sc.Paused {
		if err = s.Patch(ctx, after, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldManager)); err == nil {
			return
		}
		sc.Requeue(scope.AfterWrite)
	}
	after.SetLabels(before.GetLabels())
	after.SetAnnotations(before.GetAnnotations())
	if err != nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) {
		sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonControllerError, Message: fmt.Sprintf("cannot set the labels and annotations of %s %s: %v", kind, after.GetName(), err)})
	}
}

// ApplyOrRefuse applies an object; a name that somebody else uses is a problem for a person, and no error.
func (s *Client) ApplyOrRefuse(ctx context.Context, sc *scope.Scope, obj client.Object) error {
	return s.ApplyOrReport(ctx, sc, obj, true)
}

// ApplyOrReport is the same for an object that pods may do without: when its name is taken they are created
// all the same.
func (s *Client) ApplyOrReport(ctx context.Context, sc *scope.Scope, obj client.Object, needed bool) error {
	_, err := s.applyChanges(ctx, obj)
	if !errors.Is(err, errNameTaken) {
		return err
	}
	sc.Fatal = sc.Fatal || needed
	sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonNameTaken, Message: err.Error() + ". Delete that object, or choose another name"})
	sc.Requeue(scope.InputRecheck)
	return nil
}

// Rejected tells whether the API server, a quota or a policy refuses what was sent: a problem for a person, because
// sending it again does not help. Policies answer with several codes.
func Rejected(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsForbidden(err) ||
		err != nil && strings.Contains(err.Error(), "admission webhook") && strings.Contains(err.Error(), "denied the request")
}
