package agops

import (
	"context"
	"reflect"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

// slowViewObserver is an [Observer] that can wait for slow views.
type slowViewObserver interface {
	Complete(
		ctx context.Context,
		key ag.Key,
		p ag.Policy,
		holder string,
		s ag.Snapshot,
		wanted func(ag.Snapshot) bool,
	) (ag.Snapshot, error)
}

// takeSnapshot takes the snapshot of a pass, and waits for slow views while the decision needs them. outdated means
// that the record, the spec or the request has changed meanwhile.
func (e *Engine) takeSnapshot(
	ctx context.Context,
	key ag.Key,
	l Loaded,
	began time.Duration,
) (s ag.Snapshot, outdated bool, err error) {
	needed := func(s ag.Snapshot) bool {
		return decide.AwaitsSlowViews(decide.Input{
			Now:       e.clock.Now().UTC().Truncate(time.Second),
			Clock:     ag.Clock{Began: began, Ended: e.clock.Since(e.started)},
			Observer:  e.identity,
			Authority: l.Authority,
			Snapshot:  s,
			Policy:    l.Policy,
			Memory:    l.Memory,
			Watch:     e.watchOf(l.Policy.UID),
			Request:   l.Request,
			Omit:      e.omit,
		})
	}

	s, err = e.observer.Observe(ctx, key, l.Policy, l.Authority.Holder.Replica)
	c, ok := e.observer.(slowViewObserver)
	if err != nil || !ok || !needed(s) {
		return s, false, err
	}

	s, err = c.Complete(ctx, key, l.Policy, l.Authority.Holder.Replica, s, func(s ag.Snapshot) bool {
		now, err := e.store.Load(ctx, key)
		outdated = err != nil ||
			now.Authority.Stored != l.Authority.Stored ||
			!reflect.DeepEqual(now.Request, l.Request) ||
			!reflect.DeepEqual(e.setup.omitDatabasesWithObjects(ctx, key, now.Policy), l.Policy)

		return !outdated && needed(s)
	})

	return s, outdated, err
}
