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
	Object func(context.Context) (seen, want T, err error)
	// Plan adds the lines that are specific to the kind.
	Plan func(*change.Result, *change.Plan, T)
	// Beside returns the ConfigMaps that belong to the manifest, and Before writes them. Both can be nil.
	Beside func(T) []*corev1.ConfigMap
	Before func(context.Context, T) error
	// Follow waits until the operator has reconciled the object.
	Follow func(ctx context.Context, r *change.Result, o T, existed bool) error
}

// Run creates or updates the object that declares name for the call's server. With --dry-run=client and -o yaml or json
// it prints only the manifest, for use in Git.
func (a Add[T]) Run(ctx context.Context, o *change.Call, name string) error {
	if o.DryRun == change.DryRunClient && o.Output.JSONOrYAML() {
		if err := o.Validate(); err != nil {
			return err
		}

		if err := o.LoadAny(ctx); err != nil {
			return err
		}

		_, want, err := a.Object(ctx)
		if err != nil {
			return err
		}

		manifest := change.Manifest(want)
		if a.Beside != nil {
			var items []any
			for _, m := range a.Beside(want) {
				items = append(items, m)
			}

			manifest = map[string]any{"apiVersion": "v1", "kind": "List", "items": append(items, manifest)}
		}

		return o.Output.Write(o.Streams.Out, manifest, false)
	}

	return o.Do(ctx, &change.Result{Target: name}, func(ctx context.Context, r *change.Result) error {
		return a.planAndApply(ctx, o, r)
	})
}

func (a Add[T]) planAndApply(ctx context.Context, o *change.Call, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	seen, want, err := a.Object(ctx)
	if err != nil {
		return err
	}

	if err := o.Held(); err != nil {
		return err
	}

	var none T

	d, exists, changed := want.Declaration(), seen != none, !equality.Semantic.DeepEqual(seen, want)
	p := &change.Plan{
		Title: fmt.Sprintf("Add %s %s to %s/%s", d.What, r.Target, o.Namespace, o.Name),
		Level: change.Reversible,
	}
	switch {
	case !exists:
		p.Add("object", "%s is created, of the kind %s", want.GetName(), d.Kind)
	case changed:
		p.Add("object", "%s declares it, and is changed", want.GetName())
	default:
		p.Add("object", "%s declares it", want.GetName())
	}

	a.Plan(r, p, want)

	if exists {
		err = o.PlanSpec(p, seen, want)
	} else {
		err = o.PlanCreation(p, want)
	}

	if err != nil {
		return err
	}

	applied, err := o.Apply(r, p, "", func() error {
		if a.Before != nil {
			if err := a.Before(ctx, want); err != nil {
				return err
			}
		}

		switch {
		case !changed:
			return nil
		case !exists:
			return o.Create(ctx, want)
		}

		return o.PatchObject(ctx, want, seen)
	})
	if !applied {
		return err
	}

	r.Plan = p.Lines

	return a.Follow(ctx, r, want, exists)
}
