package upgrade

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// change is one object as it is and as it would be.
type change struct {
	object        *unstructured.Unstructured
	result        manifests.Result
	before, after string
}

// compareLocally predicts the changes without asking the API server to apply anything. It lays each
// rendered object over the live one.
func compareLocally(ctx context.Context, kube client.Client, objects []*unstructured.Unstructured) ([]change, error) {
	var changes []change
	for _, object := range objects {
		live := &unstructured.Unstructured{
			Object: map[string]any{"apiVersion": object.GetAPIVersion(), "kind": object.GetKind()},
		}
		err := kube.Get(ctx, client.ObjectKeyFromObject(object), live)
		if manifests.MaySkip(object.GroupVersionKind(), err) {
			continue
		}

		if apierrors.IsNotFound(err) {
			live = nil
		} else if err != nil {
			return nil, fmt.Errorf("read %s: %w", manifests.Describe(object), err)
		}

		after := manifests.WithoutServerFields(object)
		if live != nil {
			merged, _ := overlayValue(manifests.WithoutServerFields(live).Object, after.Object).(map[string]any)
			after = &unstructured.Unstructured{Object: merged}
		}

		compared, err := compareObjects(object, live, after)
		if err != nil {
			return nil, err
		}

		changes = append(changes, compared)
	}

	return changes, nil
}

// compareOnServer finds the changes by a dry run of the apply on the API server.
func compareOnServer(
	ctx context.Context,
	kube client.Client,
	objects []*unstructured.Unstructured,
	force bool,
) ([]change, error) {
	applied, err := manifests.Apply(ctx, kube, objects, manifests.ApplyOptions{DryRun: true, ForceConflicts: force})
	if err != nil {
		return nil, err
	}

	changes := make([]change, 0, len(applied))
	for _, outcome := range applied {
		if outcome.Result == manifests.Skipped {
			continue
		}

		compared, err := compareObjects(outcome.Object, outcome.Before, manifests.WithoutServerFields(outcome.Object))
		if err != nil {
			return nil, err
		}

		changes = append(changes, compared)
	}

	return changes, nil
}

// compareObjects returns an object's YAML before and after the upgrade. live is nil if the object does not exist yet.
func compareObjects(object, live, after *unstructured.Unstructured) (change, error) {
	compared := change{object: object, result: manifests.Created}
	text, err := yaml.Marshal(after.Object)
	if err != nil {
		return compared, fmt.Errorf("write %s: %w", manifests.Describe(object), err)
	}

	compared.after = string(text)
	if live == nil {
		return compared, nil
	}

	if text, err = yaml.Marshal(manifests.WithoutServerFields(live).Object); err != nil {
		return compared, fmt.Errorf("write %s: %w", manifests.Describe(object), err)
	}

	compared.before = string(text)
	compared.result = manifests.Configured
	if compared.before == compared.after {
		compared.result = manifests.Unchanged
	}

	return compared, nil
}

// overlayValue returns the live JSON value with the rendered one laid over it, so that the defaults of the API server
// survive.
func overlayValue(live, rendered any) any {
	switch rendered := rendered.(type) {
	case map[string]any:
		if liveMap, ok := live.(map[string]any); ok {
			return overlayMap(liveMap, rendered)
		}

		return rendered
	case []any:
		if liveList, ok := live.([]any); ok {
			return overlayList(liveList, rendered)
		}

		return rendered
	}

	return overlayScalar(live, rendered)
}

// overlayMap returns the keys of both maps, and overlays the values of those that both have.
func overlayMap(live, rendered map[string]any) map[string]any {
	merged := make(map[string]any, len(live))
	for key, value := range live {
		merged[key] = value
	}

	for key, value := range rendered {
		if liveValue, ok := live[key]; ok {
			merged[key] = overlayValue(liveValue, value)
		} else {
			merged[key] = value
		}
	}

	return merged
}

// overlayList returns the rendered items in their order, each laid over its live counterpart if it has one. Items with
// a name are matched by it. Others are matched by position, but only if both lists have the same length.
func overlayList(live, rendered []any) []any {
	liveByName := map[string]any{}
	for _, item := range live {
		if name, hasName := nameOf(item); hasName {
			liveByName[name] = item
		}
	}

	merged := make([]any, len(rendered))
	for i, item := range rendered {
		name, hasName := nameOf(item)

		switch {
		case hasName && liveByName[name] != nil:
			merged[i] = overlayValue(liveByName[name], item)
		case !hasName && len(live) == len(rendered):
			merged[i] = overlayValue(live[i], item)
		default:
			merged[i] = item
		}
	}

	return merged
}

// overlayScalar returns the rendered value, or the live one if both are the same number in different Go types.
func overlayScalar(live, rendered any) any {
	if fmt.Sprint(live) == fmt.Sprint(rendered) {
		return live
	}

	return rendered
}

// nameOf returns the field "name" of a list's item, and whether it has one.
func nameOf(item any) (string, bool) {
	fields, ok := item.(map[string]any)
	if !ok {
		return "", false
	}

	name, ok := fields["name"].(string)

	return name, ok
}
