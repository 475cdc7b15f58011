package kube

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// RecordFinding sets an annotation of an object, or removes it if value is "". Unlike WriteMetadata, it also writes
// during a pause, because a finding that is out of date could permit a deletion afterwards. If the object has changed
// since it was read, the next pass tries again.
func (c *Client) RecordFinding(ctx context.Context, sc *scope.Scope, object client.Object, key, value string) error {
	if object.GetAnnotations()[key] == value {
		return nil
	}

	before, _ := object.DeepCopyObject().(client.Object)

	annotations := labels.Merge(object.GetAnnotations(), labels.Set{key: value})
	if value == "" {
		delete(annotations, key)
	}

	object.SetAnnotations(annotations)

	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	switch err := c.Patch(ctx, object, patch, client.FieldOwner(FieldManager)); {
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		sc.Requeue(scope.AfterWrite)
	case err != nil:
		return fmt.Errorf("set annotation %s of %s: %w", key, object.GetName(), err)
	}

	return nil
}
