package observe

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// minSlowReadAttempts is how often one pass starts to read the slow servers before it gives up. Each change in the
	// group makes the readings start again.
	minSlowReadAttempts = 3
	// outageInterval is the pause between two snapshots during slow readings, while no primary takes clients.
	outageInterval = 200 * time.Millisecond
)

// Complete fills in a snapshot in which slow servers have reported only their role. It reads those servers in full,
// which can take long, and returns a newer snapshot with the results.
//
// Meanwhile it keeps taking ordinary snapshots. If one shows that the group has changed, the slow readings start again.
// If shouldKeepWaiting rejects one, that snapshot is returned at once.
//
// deadPrimary names the replica of the only primary if a snapshot proves its death, and is "" otherwise. No commit is
// acknowledged after such a snapshot. Readings that begin after it therefore outlast a restart of that replica, and
// serve the next call too.
func (o Observer) Complete(
	ctx context.Context,
	key ag.Key,
	policy ag.Policy,
	holder string,
	snapshot ag.Snapshot,
	shouldKeepWaiting func(ag.Snapshot) bool,
	deadPrimary func(ag.Snapshot) string,
) (ag.Snapshot, error) {
	if completed, ok := o.completeFromKeptReadings(key, snapshot, deadPrimary); ok && !shouldKeepWaiting(completed) {
		return completed, nil
	}

	slowCtx, cancel := context.WithTimeout(ctx, maxSlowWait)
	defer cancel()

	// Overdue shortens a replica's timeout by the time that a change poll has already waited for that replica. That
	// applies only to the first snapshot of a pass, which the caller has taken.
	o.Overdue = nil
	timeout := o.replicaTimeout(policy)

	// A promotion changes the group several times in quick succession, so the attempts also get a minimum of time.
	began := o.Clock.Now()
	mayStartAttempt := func(attempt int) bool {
		return attempt < minSlowReadAttempts || o.Clock.Since(began) < minSlowReadAttempts*timeout
	}

	for attempt := 0; snapshot.IsPartial() && mayStartAttempt(attempt); attempt++ {
		readings := o.startSlowReadings(slowCtx, key, policy.GroupName, snapshot)
		defer readings.stop()

		dead := deadPrimary(readings.before)

		for {
			readingsAreDone := readings.wait(pauseBetweenSnapshots(snapshot, timeout))

			next, views, err := o.takeSnapshot(ctx, key, policy, holder)
			snapshot = next
			if err != nil || !shouldKeepWaiting(snapshot) {
				return snapshot, err
			}

			if !isGroupUnchanged(readings.before, snapshot, dead) || hasBegunToServe(readings.before, snapshot) {
				break // The readings may be outdated, so the next attempt starts them again.
			}

			if !readingsAreDone {
				continue
			}

			o.adjustReadTimeouts(readings, snapshot.Replicas, timeout)
			readings.applyTo(snapshot.Replicas, views)
			applyPrimaryView(&snapshot, views, holder)

			if dead != "" {
				o.Slow.keepReadings(key, readings, o.Clock.Now())
			}

			return snapshot, nil
		}

		readings.stop()
	}

	return snapshot, nil
}

// pauseBetweenSnapshots returns how long to wait for slow readings before the next look at the group. The pause is
// short while clients have no primary, because each change that is seen late prolongs that outage.
func pauseBetweenSnapshots(snapshot ag.Snapshot, usualPause time.Duration) time.Duration {
	takesClients := func(replica ag.Replica) bool {
		return replica.Pod.RoleLabel == ag.RolePrimary && roleAndSequence(replica.Local).Role == ag.RolePrimary
	}
	if slices.ContainsFunc(snapshot.Replicas, takesClients) {
		return usualPause
	}

	return outageInterval
}

// hasBegunToServe reports whether a new primary has opened its databases between two snapshots. A slow reading from
// before that would show them as recovering.
func hasBegunToServe(before, after ag.Snapshot) bool {
	canServe := func(replica ag.Replica) bool { return replica.Local.RoleOnly() && replica.Local.SlowViews.CanServe }

	return !slices.ContainsFunc(before.Replicas, canServe) && slices.ContainsFunc(after.Replicas, canServe)
}

// isGroupUnchanged reports whether two snapshots show the same roles, processes and nodes. Only then is a slow reading
// that was made between them still valid.
//
// deadPrimary names a replica whose death the first snapshot proves, or is "". It may restart, but not as PRIMARY.
func isGroupUnchanged(before, after ag.Snapshot, deadPrimary string) bool {
	leavesReadingsValid := func(before, after ag.Replica) bool {
		staysOutOfRole := after.Name == deadPrimary && roleAndSequence(after.Local).Role != ag.RolePrimary
		return before.Name == after.Name && (staysOutOfRole || isReplicaUnchanged(before, after))
	}

	return slices.EqualFunc(before.Replicas, after.Replicas, leavesReadingsValid) &&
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
