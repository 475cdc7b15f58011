package leader

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

type lockKey struct{}

// Context returns the context from which the contexts of all reconcilers must descend. It carries the lock. A context
// without a lock means that there is no election, so the process always counts as the leader.
func (l *Lock) Context() context.Context {
	return context.WithValue(context.Background(), lockKey{}, l)
}

// IsLeadershipInDoubt reports whether another controller may lead by now.
func IsLeadershipInDoubt(ctx context.Context) bool {
	l, ok := ctx.Value(lockKey{}).(*Lock)
	return ok && l.heldContext() == nil
}

// WhileLeading returns a context that is canceled as soon as another controller may lead.
func WhileLeading(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	lock, ok := ctx.Value(lockKey{}).(*Lock)
	if !ok {
		return ctx, cancel
	}

	held := lock.heldContext()
	if held == nil {
		cancel()
		return ctx, cancel
	}

	stop := context.AfterFunc(held, cancel)

	return ctx, func() {
		stop()
		cancel()
	}
}

// OnlyWhileLeading lets a reconciler work only while no other controller can lead. A pass that is skipped
// or canceled is repeated.
func OnlyWhileLeading(r reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		leading, cancel := WhileLeading(ctx)
		defer cancel()

		if leading.Err() == nil {
			result, err := r.Reconcile(leading, req)

			lostLeadership := leading.Err() != nil && ctx.Err() == nil
			if !lostLeadership {
				return result, err
			}
		}

		return reconcile.Result{RequeueAfter: RetryPeriod}, nil
	})
}
