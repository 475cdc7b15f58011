package declared

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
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

	if err := call.LoadAny(ctx); err != nil {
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

// planAndApply shows the plan, creates or updates the object, and waits until the operator has reconciled it.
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

	var none T
	declaration := desired.Declaration()
	exists := existing != none
	changed := !equality.Semantic.DeepEqual(existing, desired)

	plan := &change.Plan{
		Title: fmt.Sprintf("Add %s %s to %s/%s", declaration.What, result.Target, call.Namespace, call.Name),
		Level: change.Reversible,
	}
	switch {
	case !exists:
		plan.Add("object", "%s is created, of the kind %s", desired.GetName(), declaration.Kind)
	case changed:
		plan.Add("object", "%s declares it, and is changed", desired.GetName())
	default:
		plan.Add("object", "%s declares it", desired.GetName())
	}

	a.Plan(result, plan, desired)

	if exists {
		err = call.PlanSpec(plan, existing, desired)
	} else {
		err = call.PlanCreation(plan, desired)
	}

	if err != nil {
		return err
	}

	applied, err := call.Apply(result, plan, "", func() error {
		if a.WriteConfigMaps != nil {
			if err := a.WriteConfigMaps(ctx, desired); err != nil {
				return err
			}
		}

		switch {
		case !changed:
			return nil
		case !exists:
			return call.Create(ctx, desired)
		}

		return call.PatchObject(ctx, desired, existing)
	})
	if !applied {
		return err
	}

	result.Plan = plan.Lines

	return a.WaitForOperator(ctx, result, desired, exists)
}
