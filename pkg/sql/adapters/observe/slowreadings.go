package observe

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// slowReadings are the full readings of a group's slow servers, which run in parallel.
type slowReadings struct {
	// before is the snapshot from before the readings began.
	before ag.Snapshot
	// results is in the order of the snapshot's replicas, and must not be used until done is closed.
	results []slowReading
	done    chan struct{}
	// failures receives a value for each reading that fails.
	failures chan struct{}
	stop     context.CancelFunc
}

// slowReading is the result of reading a slow server in full.
type slowReading struct {
	local ag.Local
	view  remoteView
	took  time.Duration
}

// startSlowReadings starts a full reading of each server that has reported only its role.
func (o Observer) startSlowReadings(ctx context.Context, key ag.Key, group string, snapshot ag.Snapshot) *slowReadings {
	ctx, cancel := context.WithCancel(ctx)

	readings := &slowReadings{
		before:   snapshot,
		results:  make([]slowReading, len(snapshot.Replicas)),
		done:     make(chan struct{}),
		failures: make(chan struct{}, len(snapshot.Replicas)),
		stop:     cancel,
	}
	began := o.Clock.Now()

	var readers sync.WaitGroup
	for i, replica := range snapshot.Replicas {
		if !replica.Local.RoleOnly() {
			continue
		}

		wait := max(o.Slow.lookUp(replica.Pod.UID, began).readTimeout, initialSlowWait)
		o.Slow.remember(replica.Pod.UID, slowServer{readTimeout: wait, updatedAt: began})

		readers.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, wait)
			defer cancel()

			local, view := o.readServerInHalves(ctx, key, group, replica)
			readings.results[i] = slowReading{local: local, view: view, took: o.Clock.Since(began)}

			if local.Reach != ag.ReachOK {
				readings.failures <- struct{}{}
			}
		})
	}

	go func() {
		readers.Wait()
		close(readings.done)
	}()

	return readings
}

// secondHalfDelay lets the first half of a reading, which has the log positions, take the session that is already open.
const secondHalfDelay = 10 * time.Millisecond

// readServerInHalves reads a server in full on two sessions, so that its two slow queries run at the same time.
func (o Observer) readServerInHalves(
	ctx context.Context,
	key ag.Key,
	group string,
	replica ag.Replica,
) (ag.Local, remoteView) {
	firstQuery, secondQuery := halfQueries(group)

	var secondHalf []mssql.Result

	secondResult := make(chan error, 1)
	time.AfterFunc(secondHalfDelay, func() {
		var err error
		secondHalf, err = o.runQueryWithRetry(ctx, key, secondQuery, replica)
		secondResult <- err
	})

	firstHalf, firstErr := o.runQueryWithRetry(ctx, key, firstQuery, replica)
	secondErr := <-secondResult

	if err := cmp.Or(firstErr, secondErr); err != nil {
		return failedReading(err), remoteView{}
	}

	return parseObservation(slices.Concat(firstHalf, secondHalf), replica.Name)
}

// wait reports whether all readings end within the timeout. It returns early if one fails, because that server may
// have crashed.
func (r *slowReadings) wait(timeout time.Duration) bool {
	select {
	case <-r.done:
		return true // This goes before a failure that is not yet reported.
	default:
	}

	timer := time.NewTimer(timeout)
	defer timer.Stop()

	select {
	case <-r.done:
		return true
	case <-r.failures:
		return false
	case <-timer.C:
		return false
	}
}

// adjustReadTimeouts sets how long the next reading of each slow server may take, from how long this one took. replicas
// are those of a snapshot from after the readings.
func (o Observer) adjustReadTimeouts(readings *slowReadings, replicas []ag.Replica, usualTimeout time.Duration) {
	for i, reading := range readings.results {
		wasRead := reading.local.Reach != ag.ReachUnknown
		if !replicas[i].Local.RoleOnly() || !wasRead {
			continue
		}

		// A server that has failed after using up nearly the longest wait is hung, and is not waited for again.
		isHung := reading.local.Reach != ag.ReachOK && reading.took > maxSlowWait-usualTimeout
		server := slowServer{updatedAt: o.Clock.Now(), hung: isHung}

		// An ordinary reading runs the two halves one after the other.
		ordinaryReadingTime := 2 * reading.took
		if ordinaryReadingTime > usualTimeout/2 && !isHung {
			server.readTimeout = min(slowWaitFactor*reading.took, maxSlowWait)
		}

		o.Slow.remember(replicas[i].Pod.UID, server)
	}
}

// applyTo stores the readings in the replicas and views of a later snapshot. It drops a reading that has failed, or
// whose replica has changed since.
func (r *slowReadings) applyTo(replicas []ag.Replica, views []remoteView) {
	for i, reading := range r.results {
		before := r.before.Replicas[i]
		replica := &replicas[i]

		// An election needs readings from after the old primary was fenced (R10). The age of the grant is evidence of
		// that fence, so it must be the age from before the slow readings began.
		replica.Manager.GrantedAgo = before.Manager.GrantedAgo

		isCurrent := isReplicaUnchanged(before, *replica) &&
			roleAndSequence(reading.local) == roleAndSequence(replica.Local)
		if !replica.Local.RoleOnly() || reading.local.Reach != ag.ReachOK || !isCurrent {
			continue
		}

		latest := replica.Local.SlowViews

		views[i] = reading.view
		replica.Local = reading.local
		// These values are newer than the slow reading.
		replica.Local.SlowViews = latest
		replica.Local.At = latest.At
		replica.Local.CommitWait = latest.CommitWait
	}
}
