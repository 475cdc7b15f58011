package leasewatch

import (
	"context"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The leader looks for overdue renewals when the next one can be so, within these bounds. The longer one is for groups
// that become unattended meanwhile: a renewal is overdue a second after it was due.
const shortestPause, longestPause = 250 * time.Millisecond, time.Second

// Alarm wakes groups that get no passes when their Lease is not renewed.
type Alarm struct {
	// Unattended returns those groups, each with the time after which a renewal is overdue.
	Unattended func() map[ag.Key]time.Duration
	// Live reads from the API server itself.
	Live client.Reader
	// Wake is told how long the Lease had been unchanged when the read began.
	Wake func(ag.Key, time.Duration)
}

// wakeOverdue checks the Leases of unattended groups until ctx is done.
func (w *Watcher) wakeOverdue(ctx context.Context) {
	for pause := shortestPause; ; {
		select {
		case <-ctx.Done():
			return
		case <-w.clock.After(pause):
		}

		var due []ag.Key
		due, pause = w.takeOverdueGroups(w.alarm.Unattended())
		if len(due) > 0 {
			readAll(ctx, due, w.confirmOverdue)
		}
	}
}

// takeOverdueGroups returns the groups whose Lease must be read now, and notes that it is. pause is the
// time until the next call.
func (w *Watcher) takeOverdueGroups(limits map[ag.Key]time.Duration) (out []ag.Key, pause time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	now := w.clock.Now()
	pause = longestPause
	for key, limit := range limits {
		l := w.leases[key]
		if l == nil {
			continue
		}

		left := limit - now.Sub(l.changedAt)
		pause = min(pause, left)
		if left <= 0 && now.Sub(l.readAt) >= readInterval {
			l.overdue = l.last
			l.readAt = now
			out = append(out, key)
		}
	}

	return out, max(pause, shortestPause)
}

// confirmOverdue reads an overdue Lease, and wakes its group unless the watch has only missed renewals. A read that
// fails wakes no group: while the API server is unavailable, every Lease is overdue, and no pass could act.
func (w *Watcher) confirmOverdue(ctx context.Context, key ag.Key) error {
	live, since := &coordinationv1.Lease{}, w.unchangedFor(key)
	switch err := w.alarm.Live.Get(ctx, client.ObjectKey{
		Namespace: key.Namespace,
		Name:      v1alpha1.LeaseName(key.Name),
	}, live); {
	case apierrors.IsNotFound(err):
	case err != nil:
		return err
	default:
		if w.wasOnlyRenewed(key, live) {
			w.recordLease(live)
			return nil
		}
	}

	w.alarm.Wake(key, since)

	return nil
}

func (w *Watcher) unchangedFor(key ag.Key) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()

	if l := w.leases[key]; l != nil {
		return w.clock.Since(l.changedAt)
	}

	return 0
}

// wasOnlyRenewed reports whether a Lease differs from the one that was overdue, and only by renewals.
func (w *Watcher) wasOnlyRenewed(key ag.Key, live *coordinationv1.Lease) bool {
	now, _ := kubestore.Decode(live, "")
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.leases[key]

	return l != nil && kubestore.SameButRenewed(l.overdue, now) && now.Renewals != l.overdue.Renewals
}
