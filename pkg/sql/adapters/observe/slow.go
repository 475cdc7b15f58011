package observe

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// initialSlowWait is how long the first reading of a slow server may take.
	initialSlowWait = 10 * time.Second
	// slowWaitFactor sets the time for each later reading, as a multiple of what the previous one took.
	slowWaitFactor = 4
	// maxSlowWait limits the wait for slow servers, so that a pass of the controller still has time to act.
	maxSlowWait = 100 * time.Second
	// slowServerRetention is how long a slow server is remembered. If it has exceeded maxSlowWait, no pass waits
	// for it meanwhile.
	slowServerRetention = 5 * time.Minute
	// maxSlowReadAttempts limits how often one pass starts to read the slow servers. Each change in the group makes the
	// readings start again.
	maxSlowReadAttempts = 3
)

// SlowServers remembers the slow servers: those that report their role at once, but need longer than a pass usually
// waits for the system views that describe their databases. The zero value is ready for use, and serves many groups.
type SlowServers struct {
	mu      sync.Mutex
	servers map[string]slowServer // by pod UID
}

// slowServer is what is remembered about one slow server.
type slowServer struct {
	// readTimeout is how long the next full reading may take. It is 0 if the server gets no extra time.
	readTimeout time.Duration
	// hung is true if even maxSlowWait was not enough. The server then counts as unreachable.
	hung      bool
	updatedAt time.Time
}

// lookUp returns what is remembered about the slowness of the server in a pod, or the zero value. It also drops expired
// entries. A nil receiver turns the waiting for slow servers off, by reporting every server as hung.
func (s *SlowServers) lookUp(podUID string, now time.Time) slowServer {
	if s == nil {
		return slowServer{hung: true}
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	for uid, server := range s.servers {
		if now.Sub(server.updatedAt) > slowServerRetention {
			delete(s.servers, uid)
		}
	}

	return s.servers[podUID]
}

func (s *SlowServers) remember(podUID string, server slowServer) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.servers == nil {
		s.servers = map[string]slowServer{}
	}

	s.servers[podUID] = server
}

// readServerOrRole reads one server in full, or only its role if the server is slow. timeout must be that of ctx.
//
// If half of the timeout passes and the replica's instance manager responds, a second query asks for the role alone.
// That distinguishes a slow server from an unreachable one without waiting longer for either.
func (o Observer) readServerOrRole(
	ctx context.Context,
	key ag.Key,
	group string,
	replica ag.Replica,
	timeout time.Duration,
	managerResponds func() bool,
) (ag.Local, remoteView) {
	known := o.Slow.lookUp(replica.Pod.UID, o.Clock.Now())
	if known.readTimeout > 0 { // The server is known to be slow.
		return o.readRoleOnly(ctx, key, group, replica), remoteView{}
	}

	roleResult := make(chan ag.Local, 1)
	roleTimer := time.AfterFunc(timeout/2, func() {
		defer close(roleResult)

		if !known.hung && managerResponds() {
			roleResult <- o.readRoleOnly(ctx, key, group, replica)
		}
	})

	local, view := o.readServer(ctx, key, fullQuery(group), replica)

	finishedInFirstHalf := roleTimer.Stop()
	if finishedInFirstHalf || local.Reach != ag.ReachTimeout {
		return local, view
	}

	if role := <-roleResult; role.RoleOnly() {
		o.Slow.remember(replica.Pod.UID, slowServer{readTimeout: initialSlowWait, updatedAt: o.Clock.Now()})
		return role, view
	}

	return local, view
}

// readRoleOnly asks a slow server only for its role, and returns that in the field SlowViews. The result still counts
// as a timeout, so that no rule mistakes the unread databases for healthy ones.
func (o Observer) readRoleOnly(ctx context.Context, key ag.Key, group string, replica ag.Replica) ag.Local {
	query := observationQuery{batch: tsql.ObserveRole(group), resultSets: tsql.ObserveRoleSets}

	local, _ := o.readServer(ctx, key, query, replica)
	if local.Reach != ag.ReachOK {
		return local
	}

	return ag.Local{
		Reach: ag.ReachTimeout,
		SlowViews: &ag.RoleReading{
			At:         local.At,
			Role:       local.Role,
			Sequence:   local.Sequence,
			CommitWait: local.CommitWait,
		},
		Err: &ag.Error{
			Kind:    ag.ErrTimeout,
			Message: "SQL Server responds, but has not reported the state of its databases in time",
		},
	}
}

// slowReading is the result of reading a slow server in full.
type slowReading struct {
	local ag.Local
	view  remoteView
	took  time.Duration
}

// Complete fills in a snapshot in which slow servers have reported only their role. It reads those servers in full,
// which can take long, and returns a newer snapshot with the results.
//
// Meanwhile it keeps taking ordinary snapshots. If one shows that the group has changed, the slow readings start again.
// If shouldKeepWaiting rejects one, that snapshot is returned at once.
func (o Observer) Complete(
	ctx context.Context,
	key ag.Key,
	policy ag.Policy,
	holder string,
	snapshot ag.Snapshot,
	shouldKeepWaiting func(ag.Snapshot) bool,
) (ag.Snapshot, error) {
	slowCtx, cancel := context.WithTimeout(ctx, maxSlowWait)
	defer cancel()

	// Overdue shortens a replica's timeout by the time that a change poll has already waited for that replica. That
	// applies only to the first snapshot of a pass, which the caller has taken.
	o.Overdue = nil
	timeout := o.replicaTimeout(policy)

	for range maxSlowReadAttempts {
		if !snapshot.IsPartial() {
			break
		}

		before := snapshot
		readings, done, stopReadings := o.startSlowReadings(slowCtx, key, policy.GroupName, before)
		defer stopReadings()

		for {
			readingsAreDone := waitUntilClosed(done, timeout)

			next, views, err := o.takeSnapshot(ctx, key, policy, holder)
			snapshot = next
			if err != nil || !shouldKeepWaiting(snapshot) {
				return snapshot, err
			}

			if !isGroupUnchanged(before, snapshot) {
				break // The readings may be outdated, so the next attempt starts them again.
			}

			if !readingsAreDone {
				continue
			}

			o.applySlowReadings(before, snapshot.Replicas, views, readings, timeout)

			applyPrimaryView(&snapshot, views, holder)

			return snapshot, nil
		}

		stopReadings()
	}

	return snapshot, nil
}

// applySlowReadings stores the full readings of slow servers in replicas and views. The three slices are in the same
// order. before is the snapshot from before those readings began.
func (o Observer) applySlowReadings(
	before ag.Snapshot,
	replicas []ag.Replica,
	views []remoteView,
	readings []slowReading,
	usualTimeout time.Duration,
) {
	for i, reading := range readings {
		o.applySlowReading(&replicas[i], &views[i], reading, usualTimeout)

		// An election needs readings from after the old primary was fenced (R10). The age of the grant is evidence of
		// that fence, so it must be the age from before the slow readings began.
		replicas[i].Manager.GrantedAgo = before.Replicas[i].Manager.GrantedAgo
	}
}

// startSlowReadings starts a full reading of each server that has reported only its role. The readings are in the
// order of the snapshot's replicas, and must not be used until done is closed. stop cancels them.
func (o Observer) startSlowReadings(
	ctx context.Context,
	key ag.Key,
	group string,
	snapshot ag.Snapshot,
) (readings []slowReading, done chan struct{}, stop func()) {
	ctx, cancel := context.WithCancel(ctx)

	readings = make([]slowReading, len(snapshot.Replicas))
	done = make(chan struct{})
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

			local, view := o.readServer(ctx, key, fullQuery(group), replica)
			readings[i] = slowReading{local: local, view: view, took: o.Clock.Since(began)}
		})
	}

	go func() {
		readers.Wait()
		close(done)
	}()

	return readings, done, cancel
}

// waitUntilClosed reports whether done is closed within the timeout.
func waitUntilClosed(done <-chan struct{}, timeout time.Duration) bool {
	timer := time.NewTimer(timeout)
	defer timer.Stop()

	select {
	case <-done:
		return true
	case <-timer.C:
		return false
	}
}

// applySlowReading stores the full reading of a slow server in replica and view. It drops a reading that has failed, or
// whose role or configuration differs from what the server has reported since. Whether it stores or drops the reading,
// it adjusts the server's timeout for the next one.
func (o Observer) applySlowReading(
	replica *ag.Replica,
	view *remoteView,
	reading slowReading,
	usualTimeout time.Duration,
) {
	wasRead := reading.local.Reach != ag.ReachUnknown
	if !replica.Local.RoleOnly() || !wasRead {
		return
	}

	succeeded := reading.local.Reach == ag.ReachOK

	// A server that has failed after using up nearly the longest wait is hung, and is not waited for again.
	server := slowServer{updatedAt: o.Clock.Now(), hung: !succeeded && reading.took > maxSlowWait-usualTimeout}
	if isStillSlow := reading.took > usualTimeout/2; isStillSlow && !server.hung {
		server.readTimeout = min(slowWaitFactor*reading.took, maxSlowWait)
	}

	o.Slow.remember(replica.Pod.UID, server)

	latest := replica.Local.SlowViews
	if !succeeded || reading.local.Role != latest.Role || reading.local.Sequence != latest.Sequence {
		return
	}

	*view = reading.view
	replica.Local = reading.local
	// These values are newer than the slow reading.
	replica.Local.SlowViews = latest
	replica.Local.At = latest.At
	replica.Local.CommitWait = latest.CommitWait
}

// isGroupUnchanged reports whether two snapshots show the same roles, processes and nodes. Only then is a slow reading
// that was made between them still valid.
func isGroupUnchanged(before, after ag.Snapshot) bool {
	return slices.EqualFunc(before.Replicas, after.Replicas, isReplicaUnchanged) &&
		slices.Equal(before.Nodes, after.Nodes)
}

// isReplicaUnchanged reports whether a replica has the same role, configuration, instance manager and container in two
// snapshots. After a change in one of those, log positions that were read earlier may be too low for an election.
func isReplicaUnchanged(before, after ag.Replica) bool {
	sameRole := roleAndSequence(before.Local) == roleAndSequence(after.Local)
	sameManager := before.Manager.Nonce == after.Manager.Nonce &&
		before.Manager.HasVolumeLock == after.Manager.HasVolumeLock
	sameContainer := before.Pod.UID == after.Pod.UID &&
		before.Pod.Container.TerminatedID == after.Pod.Container.TerminatedID

	return sameRole && sameManager && sameContainer
}

// roleAndSequence returns a server's role and configuration sequence number, whether or not it was read in full.
func roleAndSequence(local ag.Local) ag.RoleReading {
	if local.SlowViews != nil {
		return ag.RoleReading{Role: local.SlowViews.Role, Sequence: local.SlowViews.Sequence}
	}

	return ag.RoleReading{Role: local.Role, Sequence: local.Sequence}
}
