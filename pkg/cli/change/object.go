package change

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// Object declares a database or a login of a server.
type Object interface {
	client.Object
	Declaration() v1alpha1.Declaration
}

// ListObjects lists the objects of one kind in a namespace. If the operator is too old to have the kind, the list stays
// empty and there is no error.
func ListObjects(ctx context.Context, c client.Client, namespace, what string, all client.ObjectList) error {
	if err := c.List(ctx, all, client.InNamespace(namespace)); err != nil && !meta.IsNoMatchError(err) {
		return fmt.Errorf("list the %s of namespace %s: %w", what, namespace, err)
	}

	return nil
}

var invalidNameCharacters = regexp.MustCompile(`[^a-z0-9]+`)

// ObjectName derives a Kubernetes object name from a name in SQL Server: lower case, with - for invalid characters. A
// name without any valid character, such as заказы, gets a checksum instead. own is the value for spec.name, or empty
// if both names are equal.
func ObjectName(name string) (object, own string) {
	object = strings.Trim(invalidNameCharacters.ReplaceAllString(strings.ToLower(name), "-"), "-")
	switch object {
	case "":
		sum := sha256.Sum256([]byte(name))
		object = "sql-" + hex.EncodeToString(sum[:4])
	case name:
		return object, ""
	}

	return object, name
}

// Manifest returns the object without the fields that the API server adds, for use in Git.
func Manifest(o Object) any {
	d := o.Declaration()

	return map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       d.Kind,
		"metadata":   map[string]any{"name": o.GetName(), "namespace": o.GetNamespace()},
		"spec":       d.Spec,
	}
}

// Create sends a new object. A server-side dry run changes nothing.
func (c *Call) Create(ctx context.Context, o Object) error {
	var opts []client.CreateOption
	if c.DryRun == DryRunServer {
		opts = append(opts, client.DryRunAll)
	}

	err := c.Client.Create(ctx, o, opts...)
	if apierrors.IsAlreadyExists(err) {
		what := o.Declaration().What

		return exit.Errorf(exit.Conflict, "create one with another name, and name the "+what+" in spec.name",
			"cannot create the object %s: it exists and declares another %s", o.GetName(), what)
	}

	return c.explainObjectError(err, o, "create")
}

// PatchObject sends what has changed since the object was read.
func (c *Call) PatchObject(ctx context.Context, o Object, seen client.Object) error {
	if err := c.checkPlanned(seen, o); err != nil {
		return err
	}

	opts := []client.PatchOption{client.FieldOwner(FieldOwner)}
	if c.DryRun == DryRunServer {
		opts = append(opts, client.DryRunAll)
	}

	err := c.Client.Patch(ctx, o, client.MergeFromWithOptions(seen, client.MergeFromWithOptimisticLock{}), opts...)
	if apierrors.IsConflict(err) {
		return exit.Errorf(exit.Conflict, "run the command again",
			"cannot change the object %s: it has changed since it was read", o.GetName())
	}

	return c.explainObjectError(err, o, "patch")
}

func (c *Call) explainObjectError(err error, o Object, verb string) error {
	d := o.Declaration()
	switch {
	case err == nil:
		return nil
	case apierrors.IsInvalid(err):
		return exit.With(exit.Refused, "", fmt.Errorf("the API server refuses the %s: %w", d.What, err))
	case apierrors.IsForbidden(err):
		return exit.With(exit.Forbidden,
			fmt.Sprintf("ask for the verb %s on %ss.%s in namespace %s",
				verb, strings.ToLower(d.Kind), v1alpha1.Group, c.Namespace),
			fmt.Errorf("cannot %s the object %s: %w", verb, o.GetName(), err))
	case meta.IsNoMatchError(err):
		return exit.Errorf(exit.Refused, c.Factory.Program().Elsewhere("upgrade"),
			"the operator in this cluster is older and does not know %ss", d.What)
	}

	return fmt.Errorf("%s the object %s: %w", verb, o.GetName(), err)
}

// Request sets the request annotation of the object and patches it.
func (c *Call) Request(ctx context.Context, o Object, q v1alpha1.Request) error {
	seen, ok := o.DeepCopyObject().(client.Object)
	if !ok {
		return fmt.Errorf("the copy of %s is %T", o.GetName(), o.DeepCopyObject())
	}

	annotations := map[string]string{v1alpha1.AnnotationRequest: q.String()}
	for k, v := range seen.GetAnnotations() {
		if k != v1alpha1.AnnotationRequest {
			annotations[k] = v
		}
	}

	o.SetAnnotations(annotations)

	return c.PatchObject(ctx, o, seen)
}

// FollowObject reads an object until look reports that it is done, as Follow does for a group.
func FollowObject[S any, T interface {
	*S
	client.Object
}](ctx context.Context, c *Call, t *Progress, seen T, look func(T) (bool, error)) error {
	read := func(ctx context.Context) (T, error) {
		now := T(new(S))
		return now, c.Client.Get(ctx, client.ObjectKeyFromObject(seen), now)
	}

	return pollUntilDone(ctx, c, t, seen.GetUID(), read, look)
}

// ReadyOf returns the object's condition Ready, or nil if the operator has not set it for the current generation.
func ReadyOf(o Object) *metav1.Condition {
	if r := meta.FindStatusCondition(*o.Declaration().Conditions, v1alpha1.ConditionReady); r != nil &&
		r.ObservedGeneration == o.GetGeneration() {
		return r
	}

	return nil
}
