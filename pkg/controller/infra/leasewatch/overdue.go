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

// The leader checks for overdue renewals when the next one can become overdue, within these bounds. The upper bound is
// for groups that stop getting passes in the meantime, whose renewal is overdue a second after it was due.
const (
	shortestPause = 250 * time.Millisecond
	longestPause  = time.Second
)

// Alarm wakes groups that get no passes when their Lease is not renewed.
type Alarm struct {
	// Unattended returns those groups, each with the time after which a renewal is overdue.
	Unattended func() map[ag.Key]time.Duration
	// Live reads from the API server itself.
	Live client.Reader
	// Wake is told how long the Lease had been unchanged when the read began.
	Wake func(ag.Key, time.Duration)
}

// wakeOverdue checks the Leases of the groups that get no passes, until ctx is done.
func (w *Watcher) wakeOverdue(ctx context.Context) {
	pause := shortestPause
	for {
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

// takeOverdueGroups returns the groups whose Lease is overdue and must be read now. It notes the time, so that a Lease
// is read at most once in readInterval. limits has the time after which each group's renewal is overdue. pause is the
// time until the next call.
func (w *Watcher) takeOverdueGroups(limits map[ag.Key]time.Duration) (due []ag.Key, pause time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	now := w.clock.Now()
	pause = longestPause
	for key, limit := range limits {
		known := w.leases[key]
		if known == nil {
			continue
		}

		left := limit - now.Sub(known.changedAt)
		pause = min(pause, left)
		if left <= 0 && now.Sub(known.readAt) >= readInterval {
			known.overdue = known.last
			known.readAt = now
			due = append(due, key)
		}
	}

	return due, max(pause, shortestPause)
}

// confirmOverdue reads an overdue Lease, and wakes its group unless the watch has only missed renewals. A read that
// fails wakes no group: while the API server is unavailable, every Lease is overdue, and no pass could act.
func (w *Watcher) confirmOverdue(ctx context.Context, key ag.Key) error {
	unchangedFor := w.unchangedFor(key)
	name := client.ObjectKey{Namespace: key.Namespace, Name: v1alpha1.LeaseName(key.Name)}
	live := &coordinationv1.Lease{}

	err := w.alarm.Live.Get(ctx, name, live)
	if err != nil && !apierrors.IsNotFound(err) {
		return err
	}

	if err == nil && w.wasOnlyRenewed(key, live) {
		w.recordLease(live)
		return nil
	}

	w.alarm.Wake(key, unchangedFor)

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
	record, _ := kubestore.Decode(live, "")
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.leases[key]

	return l != nil &&
		kubestore.DiffersOnlyByRenewals(l.overdue, record) &&
		record.RenewalStamp != l.overdue.RenewalStamp
}
