package change

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// Object declares a database or a login of a server.
type Object interface {
	client.Object
	Declaration() v1alpha1.Declaration
}

// ListObjects lists the objects of one kind in a namespace.
func ListObjects(ctx context.Context, kube client.Client, namespace, pluralNoun string, list client.ObjectList) error {
	if err := kube.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("list the %s of namespace %s: %w", pluralNoun, namespace, err)
	}

	return nil
}

var invalidNameCharacters = regexp.MustCompile(`[^a-z0-9]+`)

// ObjectName derives the name of a Kubernetes object from the name of a database or login: "Sales_DB" gives "sales-db".
// A name without any usable character, such as заказы, gives a checksum. specName is the original name for spec.name,
// or "" if both names are equal.
func ObjectName(name string) (objectName, specName string) {
	objectName = strings.Trim(invalidNameCharacters.ReplaceAllString(strings.ToLower(name), "-"), "-")
	switch objectName {
	case "":
		sum := sha256.Sum256([]byte(name))
		objectName = "sql-" + hex.EncodeToString(sum[:4])
	case name:
		return objectName, ""
	}

	return objectName, name
}

// Manifest returns the object without the fields that the API server adds, for use in Git.
func Manifest(object Object) any {
	declaration := object.Declaration()

	return map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       declaration.Kind,
		"metadata":   map[string]any{"name": object.GetName(), "namespace": object.GetNamespace()},
		"spec":       declaration.Spec,
	}
}

// Create sends a new object. A server-side dry run changes nothing.
func (c *Call) Create(ctx context.Context, object Object) error {
	var opts []client.CreateOption
	if c.DryRun == DryRunServer {
		opts = append(opts, client.DryRunAll)
	}

	c.addNote(ctx, nil, object)

	sent := copyObject(object)

	err := c.Client.Create(ctx, object, opts...)
	if err == nil {
		return c.rememberWrite(nil, sent, object)
	}

	if apierrors.IsAlreadyExists(err) {
		noun := object.Declaration().What

		return exit.Errorf(exit.Conflict,
			"run the command again, or create an object with another name, and name the "+noun+" in spec.name",
			"cannot create the object %s: it exists and declares another %s", object.GetName(), noun)
	}

	return c.explainObjectError(err, object, "create")
}

// Delete deletes a database or login, unless it was recreated since it was read. A dry run changes nothing.
func (c *Call) Delete(ctx context.Context, object Object) error {
	if c.Dry() {
		return c.Client.Delete(ctx, object, client.DryRunAll)
	}

	c.NoteReason(ctx, object)

	if err := c.Client.Delete(ctx, object, client.Preconditions{UID: new(object.GetUID())}); err != nil {
		return err
	}

	c.recordOf(object).isDeleted = true

	return nil
}

// RefuseInvalidObject has the API server validate a database or login for --dry-run=client, which sends no write that
// could be refused. original is the stored object, and is not used if desired has never been stored. Only a verdict
// on the object counts, so a plan needs no right to write.
func (c *Call) RefuseInvalidObject(ctx context.Context, desired Object, original client.Object) error {
	// The API server's response overwrites the object that was sent.
	probe, isObject := desired.DeepCopyObject().(client.Object)
	if c.DryRun != DryRunClient || !isObject {
		return nil
	}

	var err error
	if desired.GetResourceVersion() == "" {
		err = c.Client.Create(ctx, probe, client.DryRunAll)
	} else {
		err = c.Client.Patch(ctx, probe, client.MergeFrom(original), client.DryRunAll)
	}

	if !apierrors.IsInvalid(err) {
		return nil
	}

	return c.explainObjectError(err, desired, "create")
}

// PatchObject sends the differences between a database or login and its original, as it was read. It returns a Conflict
// error if the object has changed in the cluster since then.
func (c *Call) PatchObject(ctx context.Context, object Object, original client.Object) error {
	if err := c.checkPlanned(original, object); err != nil {
		return err
	}

	err := c.sendLockedPatch(ctx, original, object)
	if apierrors.IsConflict(err) {
		return exit.Errorf(exit.Conflict, "run the command again",
			"cannot change the object %s: it has changed since it was read", object.GetName())
	}

	return c.explainObjectError(err, object, "patch")
}

// AnnotateObject sets one annotation of an object, even if the object has changed since it was read.
func (c *Call) AnnotateObject(ctx context.Context, object client.Object, key, value string) error {
	body, err := json.Marshal(map[string]metav1.ObjectMeta{"metadata": {Annotations: map[string]string{key: value}}})
	if err != nil {
		return err
	}

	return c.Client.Patch(ctx, object, client.RawPatch(types.MergePatchType, body), client.FieldOwner(FieldOwner))
}

// explainObjectError adds an exit code and a hint to an error of the API server about a database or a login.
// It returns nil if err is nil.
func (c *Call) explainObjectError(err error, object Object, verb string) error {
	declaration := object.Declaration()
	switch {
	case err == nil:
		return nil
	case apierrors.IsInvalid(err):
		return exit.With(exit.Refused, "", fmt.Errorf("the API server refuses the %s: %w", declaration.What, err))
	case apierrors.IsForbidden(err):
		return exit.With(exit.Forbidden,
			fmt.Sprintf("ask for the verb %s on %ss.%s in namespace %s",
				verb, strings.ToLower(declaration.Kind), v1alpha1.Group, c.Namespace),
			fmt.Errorf("cannot %s the object %s: %w", verb, object.GetName(), err))
	}

	return fmt.Errorf("%s the object %s: %w", verb, object.GetName(), err)
}

// Request sends a request to the operator about a database or login, by writing it into the object's request
// annotation.
func (c *Call) Request(ctx context.Context, object Object, request v1alpha1.Request) error {
	original, ok := object.DeepCopyObject().(client.Object)
	if !ok {
		return fmt.Errorf("the copy of %s is %T", object.GetName(), object.DeepCopyObject())
	}

	annotations := map[string]string{v1alpha1.AnnotationRequest: request.String()}
	for key, value := range original.GetAnnotations() {
		if key != v1alpha1.AnnotationRequest {
			annotations[key] = value
		}
	}

	object.SetAnnotations(annotations)

	return c.PatchObject(ctx, object, original)
}

// FollowObject polls an object until isDone returns true or an error, or until the timeout or Ctrl-C. T is a pointer to
// the struct S, so that each read can fill a new object.
func FollowObject[S any, T interface {
	*S
	client.Object
}](ctx context.Context, call *Call, progress *Progress, object T, isDone func(T) (bool, error)) error {
	read := func(ctx context.Context) (T, error) {
		current := T(new(S))
		return current, call.Client.Get(ctx, client.ObjectKeyFromObject(object), current)
	}

	return pollUntilDone(ctx, call, progress, object, read, isDone)
}

// ReadyOf returns the object's condition Ready, or nil if the operator has not set it for the current generation.
func ReadyOf(object Object) *metav1.Condition {
	ready := meta.FindStatusCondition(*object.Declaration().Conditions, v1alpha1.ConditionReady)
	if ready != nil &&
		ready.ObservedGeneration == object.GetGeneration() {
		return ready
	}

	return nil
}
