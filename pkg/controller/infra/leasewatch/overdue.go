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
	// GroupsWithoutPasses returns those groups, each with the time after which a renewal is overdue.
	GroupsWithoutPasses func() map[ag.Key]time.Duration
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
		due, pause = w.takeOverdueGroups(w.alarm.GroupsWithoutPasses())
		if len(due) > 0 {
			readAll(ctx, due, w.confirmOverdue)
		}
	}
}

// takeOverdueGroups returns the groups whose Lease was not renewed in time and must be read now, and the pause until
// the next call. overdueAfter says for each group how long its Lease may stay unchanged. The returned groups are marked
// as read, so that each Lease is read at most once in readInterval.
func (w *Watcher) takeOverdueGroups(overdueAfter map[ag.Key]time.Duration) (due []ag.Key, pause time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	now := w.clock.Now()
	pause = longestPause
	for key, limit := range overdueAfter {
		state := w.leases[key]
		if state == nil {
			continue
		}

		untilOverdue := limit - now.Sub(state.changedAt)
		pause = min(pause, untilOverdue)
		if untilOverdue <= 0 && now.Sub(state.readAt) >= readInterval {
			// wasOnlyRenewed compares the Lease that is read next with this record.
			state.recordWhenOverdue = state.newestRecord
			state.readAt = now
			due = append(due, key)
		}
	}

	return due, max(pause, shortestPause)
}

// confirmOverdue checks a Lease that looks overdue by reading it from the API server. If the Lease was in fact renewed,
// the watch is only late. Otherwise the group is woken for a pass. A failed read wakes no group: while the API server
// is down, every Lease looks overdue, and no pass could act.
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

// unchangedFor returns the time since a group's Lease was last seen to change, or 0 for an unknown group.
func (w *Watcher) unchangedFor(key ag.Key) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()

	if l := w.leases[key]; l != nil {
		return w.clock.Since(l.changedAt)
	}

	return 0
}

// wasOnlyRenewed reports whether a group's Lease has been renewed since it was found overdue, and nothing else in it
// has changed.
func (w *Watcher) wasOnlyRenewed(key ag.Key, live *coordinationv1.Lease) bool {
	record, _ := kubestore.Decode(live, "")
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.leases[key]

	return l != nil &&
		kubestore.DiffersOnlyByRenewals(l.recordWhenOverdue, record) &&
		record.RenewalStamp != l.recordWhenOverdue.RenewalStamp
}
