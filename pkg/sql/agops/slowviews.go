package agops

import (
	"context"
	"reflect"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

// slowViewObserver is an [Observer] that can complete a snapshot with the results of system views that respond slowly.
type slowViewObserver interface {
	Complete(
		ctx context.Context,
		key ag.Key,
		policy ag.Policy,
		holder string,
		snapshot ag.Snapshot,
		keepWaiting func(ag.Snapshot) bool,
	) (ag.Snapshot, error)
}

// takeSnapshot reads the state of all replicas. If some system views of SQL Server are slow, the first snapshot is
// incomplete. takeSnapshot then waits for those views, but only while the decision needs them.
//
// inputChanged is true if the Lease, the spec or the request changed during that wait, which makes the pass outdated.
func (e *Engine) takeSnapshot(
	ctx context.Context,
	key ag.Key,
	loaded Loaded,
	began time.Duration,
) (snapshot ag.Snapshot, inputChanged bool, err error) {
	needsSlowViews := func(partial ag.Snapshot) bool {
		return decide.AwaitsSlowViews(decide.Input{
			Now:       e.clock.Now().UTC().Truncate(time.Second),
			Clock:     ag.Clock{Began: began, Ended: e.clock.Since(e.started)},
			Observer:  e.identity,
			Authority: loaded.Authority,
			Snapshot:  partial,
			Policy:    loaded.Policy,
			Memory:    loaded.Memory,
			Watch:     e.watchOf(loaded.Policy.UID),
			Request:   loaded.Request,
			Omit:      e.omittedRules,
		})
	}
	holder := loaded.Authority.Holder.Replica

	snapshot, err = e.observer.Observe(ctx, key, loaded.Policy, holder)
	observer, canWait := e.observer.(slowViewObserver)
	if err != nil || !canWait || !needsSlowViews(snapshot) {
		return snapshot, false, err
	}

	keepWaiting := func(partial ag.Snapshot) bool {
		inputChanged = e.hasInputChanged(ctx, key, loaded)
		return !inputChanged && needsSlowViews(partial)
	}
	snapshot, err = observer.Complete(ctx, key, loaded.Policy, holder, snapshot, keepWaiting)

	return snapshot, inputChanged, err
}

// hasInputChanged reports whether the record, the request or the spec differs from what the pass has loaded. A failure
// to read them counts as a change.
func (e *Engine) hasInputChanged(ctx context.Context, key ag.Key, loaded Loaded) bool {
	current, err := e.store.Load(ctx, key)
	if err != nil {
		return true
	}

	return current.Authority.StoredText != loaded.Authority.StoredText ||
		!reflect.DeepEqual(current.Request, loaded.Request) ||
		!reflect.DeepEqual(e.setup.omitDatabasesWithObjects(ctx, key, current.Policy), loaded.Policy)
}
