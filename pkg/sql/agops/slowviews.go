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
		deadPrimary func(ag.Snapshot) string,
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
	wait := slowViewWait{engine: e, key: key, loaded: loaded, passBegan: began, inputReadAt: e.clock.Now()}
	holder := loaded.Authority.Holder.Replica

	snapshot, err = e.observer.Observe(ctx, key, loaded.Policy, holder)
	observer, canWait := e.observer.(slowViewObserver)
	if err != nil || !canWait || !decide.AwaitsSlowViews(wait.inputFor(snapshot)) {
		return snapshot, false, err
	}

	wait.labelNewPrimary(ctx, snapshot)

	keepWaiting := func(partial ag.Snapshot) bool {
		wait.labelNewPrimary(ctx, partial)
		return wait.shouldContinue(ctx, partial)
	}
	deadPrimary := func(partial ag.Snapshot) string { return decide.DeadPrimary(wait.inputFor(partial)) }

	snapshot, err = observer.Complete(ctx, key, loaded.Policy, holder, snapshot, keepWaiting, deadPrimary)
	if err != nil {
		return snapshot, false, err
	}

	return snapshot, wait.checkInputChanged(ctx), nil
}

// inputCheckInterval is the least time between two checks of the Lease and the spec that only serve to
// end a wait early.
const inputCheckInterval = time.Second

// slowViewWait is the state of one pass's wait for slow views.
type slowViewWait struct {
	engine    *Engine
	key       ag.Key
	loaded    Loaded
	passBegan time.Duration

	inputReadAt  time.Time
	inputChanged bool
	triedLabel   bool
}

// inputFor returns the input of a decision about a snapshot that was taken during the wait.
func (w *slowViewWait) inputFor(partial ag.Snapshot) decide.Input {
	e := w.engine

	return decide.Input{
		Now:       e.clock.Now().UTC().Truncate(time.Second),
		Clock:     ag.Clock{Began: w.passBegan, Ended: e.clock.Since(e.started)},
		Observer:  e.identity,
		Authority: w.loaded.Authority,
		Snapshot:  partial,
		Policy:    w.loaded.Policy,
		Memory:    w.loaded.Memory,
		Watch:     e.watchOf(w.loaded.Policy.UID),
		Request:   w.loaded.Request,
		Omit:      e.omittedRules,
	}
}

// shouldContinue reports whether the decision still needs the slow views, and the pass is not known to be outdated.
func (w *slowViewWait) shouldContinue(ctx context.Context, partial ag.Snapshot) bool {
	if w.engine.clock.Since(w.inputReadAt) >= inputCheckInterval {
		w.checkInputChanged(ctx)
	}

	return !w.inputChanged && decide.AwaitsSlowViews(w.inputFor(partial))
}

// checkInputChanged reads the Lease, the spec and the request again, and reports whether they have changed at any time
// during the wait.
func (w *slowViewWait) checkInputChanged(ctx context.Context) bool {
	w.inputChanged = w.inputChanged || w.engine.hasInputChanged(ctx, w.key, w.loaded)
	w.inputReadAt = w.engine.clock.Now()

	return w.inputChanged
}

// labelNewPrimary sends clients to a new primary as soon as it can serve them, so that they do not wait for its slow
// views. It tries once. If that fails, the decision sets the label after the wait.
func (w *slowViewWait) labelNewPrimary(ctx context.Context, partial ag.Snapshot) {
	label, isDue := decide.LabelForSlowPrimary(w.inputFor(partial))
	if !isDue || w.triedLabel || w.checkInputChanged(ctx) {
		return
	}

	w.triedLabel = true

	e := w.engine
	started := e.clock.Now()
	pass := Pass{Key: w.key, Policy: w.loaded.Policy, Snapshot: partial, Authority: w.loaded.Authority}

	failure := e.executor.Execute(ctx, pass, label)
	e.reportProgress(Done{Key: w.key, What: label.String(), Err: failure, Took: e.clock.Since(started)})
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
