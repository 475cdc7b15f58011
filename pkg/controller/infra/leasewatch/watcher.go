// Package leasewatch shows the failover engine the renewals of the groups' Leases, even while this
// process is not the leader.
// In the leader, it wakes an idle group whose Lease is not renewed.
package leasewatch

import (
	"context"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Witness records observations of the groups' Leases. *agops.Engine implements it.
type Witness interface {
	// NoteLeaseEvent records a Lease record that a watch event has delivered.
	NoteLeaseEvent(a ag.Authority)
	// ReadRecord reads the Lease record of one group from the API server.
	ReadRecord(ctx context.Context, key ag.Key) error
	Forget(uid string)
}

const (
	// readInterval is how often a Lease that is not renewed is read.
	readInterval = 2 * time.Second
	// unrenewedAfter is how long a Lease must be unchanged before it is read. A primary renews every two seconds by
	// default; with a longer interval, the reads are unnecessary but harmless.
	unrenewedAfter = 3 * time.Second
	// readTimeout is the deadline of one read, and maxConcurrentReads the number of concurrent reads.
	readTimeout        = 3 * time.Second
	maxConcurrentReads = 16
)

// Watcher passes every Lease renewal to the engine as it happens, in every operator process, leader or not. If one node
// takes down both the primary and the leader, the new leader has therefore already been timing the primary's silence,
// and the failover does not start its wait from zero.
//
// The absence of a watch event proves nothing. So while this process is not the leader, the Watcher also
// reads the Leases that are not being renewed, as the passes do in the leader. The leader reads those of
// the groups that get no passes.
type Watcher struct {
	cache  cache.Cache
	engine Witness
	clock  clock.Clock
	// elected is closed when this process becomes the leader.
	elected <-chan struct{}
	alarm   Alarm

	mu     sync.Mutex
	leases map[ag.Key]*lease
}

// lease is what the Watcher knows of one Lease.
type lease struct {
	decoder kubestore.Decoder
	// newestRecord is the newest record, and recordWhenOverdue the one that was the newest at readAt.
	newestRecord, recordWhenOverdue ag.Authority
	// changedAt is when it was last seen to change, and readAt when the leader last read it because a
	// renewal was overdue.
	changedAt, readAt time.Time
}

// New returns a Watcher, which does nothing until Start is called.
func New(c cache.Cache, w Witness, clk clock.Clock, elected <-chan struct{}, alarm Alarm) *Watcher {
	return &Watcher{cache: c, engine: w, clock: clk, elected: elected, alarm: alarm, leases: map[ag.Key]*lease{}}
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (*Watcher) NeedLeaderElection() bool { return false }

// Start passes all changes of the groups' Leases to the engine, until ctx is done. Before this process is the leader,
// it also reads the Leases that are not being renewed. As the leader, it wakes idle groups whose Lease is overdue. It
// implements manager.Runnable.
func (w *Watcher) Start(ctx context.Context) error {
	informer, err := w.cache.GetInformer(ctx, &coordinationv1.Lease{})
	if err != nil {
		return fmt.Errorf("watch Leases: %w", err)
	}

	registration, err := informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) { w.recordLease(o) },
		UpdateFunc: func(before, o any) {
			if !isResync(before, o) {
				w.recordLease(o)
			}
		},
		DeleteFunc: func(o any) { w.forgetLease(o) },
	})
	if err != nil {
		return fmt.Errorf("watch Leases: %w", err)
	}

	w.readUntilElected(ctx)
	w.wakeOverdue(ctx)

	return informer.RemoveEventHandler(registration)
}

// isResync reports whether an update event only repeats the cached object, and so says nothing about the API server.
func isResync(before, after any) bool {
	a, ok1 := before.(*coordinationv1.Lease)
	b, ok2 := after.(*coordinationv1.Lease)

	return ok1 && ok2 && a.ResourceVersion == b.ResourceVersion
}

// groupOf returns the group that a Lease belongs to, or false if it is not the Lease of a group.
func groupOf(l *coordinationv1.Lease) (ag.Key, bool) {
	name := l.Labels[v1alpha1.LabelInstance]
	return ag.Key{Namespace: l.Namespace, Name: name}, name != "" && l.Name == v1alpha1.LeaseName(name)
}

// recordLease passes a group's Lease that was created or changed to the engine, and notes the time. It ignores other
// objects.
func (w *Watcher) recordLease(o any) {
	object, ok := o.(*coordinationv1.Lease)
	if !ok {
		return
	}

	key, isGroupLease := groupOf(object)
	if !isGroupLease {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	known := w.leases[key]
	if known == nil {
		known = &lease{}
	}

	// The empty UID accepts the record of any group resource.
	record, why := known.decoder.Decode(object, "")
	if why != "" {
		return // an invalid record proves nothing
	}

	w.engine.NoteLeaseEvent(record)
	known.newestRecord = record
	known.changedAt = w.clock.Now()
	w.leases[key] = known
}

// forgetLease drops what the Watcher and the engine know about a group's Lease that was deleted.
func (w *Watcher) forgetLease(o any) {
	if last, ok := o.(toolscache.DeletedFinalStateUnknown); ok {
		o = last.Obj
	}

	object, ok := o.(*coordinationv1.Lease)
	if !ok {
		return
	}

	key, isGroupLease := groupOf(object)
	if !isGroupLease {
		return
	}

	w.mu.Lock()
	delete(w.leases, key)
	w.mu.Unlock()
	// If the group still exists, forgetting it only restarts the engine's timers, which is safe.
	if record, why := kubestore.Decode(object, ""); why == "" {
		w.engine.Forget(record.AGUID)
	}
}

// unrenewedGroups returns the groups whose Lease has not changed for the time unrenewedAfter.
func (w *Watcher) unrenewedGroups() []ag.Key {
	w.mu.Lock()
	defer w.mu.Unlock()

	var out []ag.Key
	for key, l := range w.leases {
		if w.clock.Since(l.changedAt) >= unrenewedAfter {
			out = append(out, key)
		}
	}

	return out
}

// readUntilElected periodically has the engine read the Leases that are not being renewed. It returns when this process
// becomes the leader, or when ctx is done.
func (w *Watcher) readUntilElected(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.elected:
			return
		case <-w.clock.After(readInterval):
		}

		readAll(ctx, w.unrenewedGroups(), w.engine.ReadRecord)
	}
}

// readAll calls read for each group, a few at a time and each with a deadline, and waits for the calls.
func readAll(ctx context.Context, keys []ag.Key, read func(context.Context, ag.Key) error) {
	slots := make(chan struct{}, maxConcurrentReads)
	var wait sync.WaitGroup
	for _, key := range keys {
		slots <- struct{}{}
		wait.Go(func() {
			defer func() { <-slots }()
			ctx, cancel := context.WithTimeout(ctx, readTimeout)
			defer cancel()

			if err := read(ctx, key); err != nil {
				ctrl.LoggerFrom(ctx).
					V(1).
					Info("A Lease could not be read", "group", types.NamespacedName(key), "error", err.Error())
			}
		})
	}

	wait.Wait()
}
