package kube

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// PatchStatus reads a server from the API server into the empty object fresh, and lets fill update the
// status of a copy. If that changes it, PatchStatus writes it without a lock, and records the events. So
// no change is written or reported twice.
func (s *Client) PatchStatus(
	ctx context.Context,
	cached, fresh client.Object,
	fill func(next server.View),
	changes func(next server.View) []events.Event,
) error {
	if err := s.Live.Get(ctx, client.ObjectKeyFromObject(cached), fresh); err != nil ||
		fresh.GetUID() != cached.GetUID() {
		return client.IgnoreNotFound(err)
	}

	next := server.Of(fresh).Copy()
	fill(next)

	if equality.Semantic.DeepEqual(fresh, next.Object()) {
		return nil
	}

	if err := s.Status().Patch(
		ctx, next.Object(), client.MergeFrom(fresh), client.FieldOwner(FieldManager),
	); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("write the status: %w", err))
	}

	s.Events(next.Object(), changes(next))

	return nil
}
