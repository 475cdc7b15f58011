package kube

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// PatchStatus updates the status of a group or an instance, and records events for the change. It starts from the API
// server's version, not from the cached one, so that no change is written or reported twice.
//
// fresh is an empty object to read into. updateStatus edits a copy of it, and eventsFor returns the events for that
// copy. Nothing is written if the status is unchanged, or if the resource was deleted or recreated.
func (c *Client) PatchStatus(
	ctx context.Context,
	cached, fresh client.Object,
	updateStatus func(next server.View),
	eventsFor func(next server.View) []events.Event,
) error {
	if err := c.Live.Get(ctx, client.ObjectKeyFromObject(cached), fresh); err != nil ||
		fresh.GetUID() != cached.GetUID() {
		return client.IgnoreNotFound(err)
	}

	next := server.Of(fresh).Copy()
	updateStatus(next)

	if equality.Semantic.DeepEqual(fresh, next.Object()) {
		return nil
	}

	if err := c.Status().Patch(
		ctx, next.Object(), client.MergeFrom(fresh), client.FieldOwner(FieldManager),
	); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("write the status: %w", err))
	}

	c.RecordEvents(next.Object(), eventsFor(next))

	return nil
}
