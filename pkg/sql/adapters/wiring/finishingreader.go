package wiring

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// finishingReader lets the lookout's reading finish in the background when the pass ends first. Canceling the reading
// would close the primary's kept session, so a slow pass would cost the next one a login.
type finishingReader struct{ observer observe.Observer }

// Again implements lookout.Reader. It returns s unchanged if ctx ends first. The observer limits the time
// of the reading.
func (r finishingReader) Again(
	ctx context.Context,
	key ag.Key,
	p ag.Policy,
	s ag.Snapshot,
	primary string,
) ag.Snapshot {
	read := make(chan ag.Snapshot, 1)
	go func() { read <- r.observer.Again(context.WithoutCancel(ctx), key, p, s, primary) }()

	select {
	case next := <-read:
		return next
	case <-ctx.Done():
		return s
	}
}
