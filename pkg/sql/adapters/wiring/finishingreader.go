package wiring

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// finishingReader lets the write probe's reading finish in the background when the pass ends first. Canceling the
// reading would close the primary's pooled session, so a slow pass would cost the next one a login.
type finishingReader struct{ observer observe.Observer }

// RereadPrimary reads the primary again, and returns the updated snapshot. If ctx ends first, it returns the old
// snapshot, and lets the reading finish in the background within the observer's timeout. Canceling it would close the
// pooled session, and cost the next pass a login.
func (r finishingReader) RereadPrimary(
	ctx context.Context,
	key ag.Key,
	policy ag.Policy,
	snapshot ag.Snapshot,
	primary string,
) ag.Snapshot {
	result := make(chan ag.Snapshot, 1)
	go func() { result <- r.observer.RereadPrimary(context.WithoutCancel(ctx), key, policy, snapshot, primary) }()

	select {
	case next := <-result:
		return next
	case <-ctx.Done():
		return snapshot
	}
}
