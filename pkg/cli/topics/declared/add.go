package declared

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// Add implements the subcommand add for one kind of object.
type Add[T interface {
	comparable
	change.Object
}] struct {
	// Object returns the existing object that declares the name, or nil, and the desired object.
	Object func(context.Context) (existing, desired T, err error)
	// Plan adds the lines that are specific to the kind.
	Plan func(*change.Result, *change.Plan, T)
	// ConfigMaps returns the ConfigMaps that belong to the manifest, and WriteConfigMaps writes them. Both can be nil.
	ConfigMaps      func(T) []*corev1.ConfigMap
	WriteConfigMaps func(context.Context, T) error
	// WaitForOperator waits until the operator has reconciled the object.
	WaitForOperator func(ctx context.Context, r *change.Result, o T, existed bool) error
}

// Run creates or updates the SQLServerDatabase or SQLServerLogin for the database or login with this name. With
// --dry-run=client and -o yaml or json it only prints the manifest, for use in Git.
func (a Add[T]) Run(ctx context.Context, call *change.Call, name string) error {
	if call.DryRun == change.DryRunClient && call.Output.JSONOrYAML() {
		return a.printManifest(ctx, call)
	}

	return call.Do(ctx, &change.Result{Target: name}, func(ctx context.Context, result *change.Result) error {
		return a.planAndApply(ctx, call, result)
	})
}

// printManifest prints the manifest that the subcommand add would apply, and changes nothing. If this kind of object
// comes with ConfigMaps, it prints them and the object together as one List.
func (a Add[T]) printManifest(ctx context.Context, call *change.Call) error {
	if err := call.Validate(); err != nil {
		return err
	}

	if err := loadServerIfAny(ctx, call); err != nil {
		return err
	}

	_, desired, err := a.Object(ctx)
	if err != nil {
		return err
	}

	manifest := change.Manifest(desired)
	if a.ConfigMaps != nil {
		var items []any
		for _, configMap := range a.ConfigMaps(desired) {
			items = append(items, configMap)
		}

		manifest = map[string]any{"apiVersion": "v1", "kind": "List", "items": append(items, manifest)}
	}

	const compact = false

	return call.Output.Write(call.Streams.Out, manifest, compact)
}

// loadServerIfAny loads the group or instance for a manifest, which then includes what an existing object has. The
// first commit is written before the server exists, so a missing server or cluster is only a warning.
func loadServerIfAny(ctx context.Context, call *change.Call) error {
	err := call.LoadAny(ctx)
	warning := call.Streams.Mark(iostreams.MarkWarn)

	switch exit.Of(err) {
	case exit.NotFound:
		fmt.Fprintf(call.Streams.ErrOut, "%s %v; the manifest takes effect once it exists\n", warning, err)
	case exit.Unexpected, exit.Timeout:
		fmt.Fprintf(call.Streams.ErrOut, "%s %v\n%s the manifest lacks what an existing object may have\n",
			warning, err, warning)

		call.Client = emptyCluster{}
		call.Namespace = cmp.Or(call.Namespace, metav1.NamespaceDefault)
	default:
		return err
	}

	return nil
}

// emptyCluster takes the place of a cluster that cannot be reached. It can only be read, and has no objects.
type emptyCluster struct{ client.Client }

// Get finds no object.
func (emptyCluster) Get(_ context.Context, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

// List leaves the list empty.
func (emptyCluster) List(context.Context, client.ObjectList, ...client.ListOption) error { return nil }

// planAndApply shows the plan, creates or updates the object that declares a database or login, and waits until the
// operator has reconciled it.
func (a Add[T]) planAndApply(ctx context.Context, call *change.Call, result *change.Result) error {
	if err := call.LoadAny(ctx); err != nil {
		return err
	}

	existing, desired, err := a.Object(ctx)
	if err != nil {
		return err
	}

	if err := call.CheckNotPaused(); err != nil {
		return err
	}

	call.LookForOperator(ctx)

	var none T
	update := objectUpdate[T]{
		existing: existing,
		desired:  desired,
		exists:   existing != none,
		differs:  !equality.Semantic.DeepEqual(existing, desired),
	}

	if update.differs {
		if err := call.RefuseInvalidObject(ctx, desired, existing); err != nil {
			return err
		}
	}

	plan, err := a.buildPlan(call, result, update)
	if err != nil {
		return err
	}

	const noPreview = ""

	applied, err := call.Apply(ctx, result, plan, noPreview, func() error { return a.writeObjects(ctx, call, update) })
	if !applied { // It was a dry run, or it failed.
		return err
	}

	result.Plan = plan.Lines

	return a.WaitForOperator(ctx, result, desired, update.exists)
}

// objectUpdate is an object as it is in the cluster, if it exists, and as it should be.
type objectUpdate[T any] struct {
	existing, desired T
	exists, differs   bool
}

// buildPlan returns the plan that the user sees before a database or login is added. It says whether the declaring
// object is created, changed or left as it is.
func (a Add[T]) buildPlan(call *change.Call, result *change.Result, update objectUpdate[T]) (*change.Plan, error) {
	desired := update.desired
	declaration := desired.Declaration()
	plan := &change.Plan{
		Title: fmt.Sprintf("Add %s %s to %s/%s", declaration.What, result.Target, call.Namespace, call.Name),
		Level: change.Reversible,
	}

	switch {
	case !update.exists:
		plan.Add("object", "%s is created, of the kind %s", desired.GetName(), declaration.Kind)
	case update.differs:
		plan.Add("object", "%s declares it, and is changed", desired.GetName())
	default:
		plan.Add("object", "%s declares it", desired.GetName())
	}

	a.Plan(result, plan, desired) // adds the lines that are specific to databases or to logins

	if update.exists {
		return plan, call.PlanSpec(plan, update.existing, desired)
	}

	return plan, call.PlanCreation(plan, desired)
}

// writeObjects writes the object's ConfigMaps, if its kind has any. It then creates or patches the object, unless that
// is already as desired.
func (a Add[T]) writeObjects(ctx context.Context, call *change.Call, update objectUpdate[T]) error {
	if a.WriteConfigMaps != nil {
		if err := a.WriteConfigMaps(ctx, update.desired); err != nil {
			return err
		}
	}

	switch {
	case !update.differs:
		return nil
	case !update.exists:
		return call.Create(ctx, update.desired)
	}

	return call.PatchObject(ctx, update.desired, update.existing)
}
