package decide

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The watch (ag.Watch) records when this process first saw something, on its own monotonic clock. The waits that
// safety depends on are computed from it, so that the clocks of two machines are never compared.

const (
	// maxReadingGapRenewals is the longest gap between two consecutive readings of the Lease, in renew intervals.
	maxReadingGapRenewals = 5
	// minAllowedReadingGap is a gap that is always allowed, because a pass over a group with an unreachable replica
	// takes several seconds.
	minAllowedReadingGap = 10 * time.Second
	// maxCountedReadings is where the count of consecutive readings stops growing.
	maxCountedReadings = 1000
)

// updateWatch returns this process's timers (the watch), updated with the Lease record that this pass has read.
func (v *view) updateWatch() ag.Watch {
	return UpdateWatch(v.input.Watch, v.authority, v.input.Clock, v.timing.RenewInterval)
}

// UpdateWatch returns the watch after one more reading of the Lease. The watch holds the times at which this process
// first saw each renewal, revoked grant and operation, and the waits of a failover count from them. Whatever is new in
// the record gets the time at which the reading ended. Whatever was seen before keeps its time.
//
// A caller that reacts to the Lease's events passes a renewInterval of 0. An event then does not add to the count of
// readings without a renewal.
func UpdateWatch(previous ag.Watch, record ag.Authority, clock ag.Clock, renewInterval time.Duration) ag.Watch {
	now := clock.Ended

	// Begin by assuming that the holder has renewed the Lease since the last reading.
	watch := previous
	watch.RenewalStamp = record.RenewalStamp
	watch.Epoch = record.Epoch
	watch.RenewalSeenAt = now
	watch.Reads = ag.Reads{From: now, Last: now, Counted: 1, CountedAt: now}

	// If it has not, the time without a renewal keeps counting.
	if hasSeenRenewal(previous, record.Epoch, record.RenewalStamp, now) {
		watch.RenewalSeenAt = previous.RenewalSeenAt
		watch.Reads = countReading(previous.Reads, watch.Reads, clock, renewInterval)
	}

	// Each former holder of the Lease has its own failover wait.
	watch.UnfencedGrants = nil
	for _, grant := range record.UnfencedGrants {
		watch.UnfencedGrants = append(watch.UnfencedGrants, updateGrantSighting(previous, grant, now))
	}

	return withOperationSighting(watch, record, now)
}

// hasSeenRenewal reports whether this renewal of the Lease is the one that the watch saw last, which
// means that the holder has not renewed since. The epoch and the stamp identify a renewal. A watch with a
// time in the future is not trusted.
func hasSeenRenewal(watch ag.Watch, epoch int64, renewalStamp string, now time.Duration) bool {
	return watch.Epoch == epoch && watch.RenewalStamp == renewalStamp && watch.RenewalSeenAt <= now
}

// updateGrantSighting returns the two times that this process keeps for a revoked grant. RevocationSeenAt is when it
// first saw that the grant was revoked. WaitStartsAt is when the failover wait for that grant began. Both are now,
// unless the previous watch has an earlier time.
func updateGrantSighting(previous ag.Watch, grant ag.Grant, now time.Duration) ag.GrantSighting {
	sighting := ag.GrantSighting{Epoch: grant.Epoch, RevocationSeenAt: now, WaitStartsAt: now}

	// The grant names its holder's last renewal. If this process saw that renewal earlier, the wait can
	// count from then.
	if grant.RenewalStamp != "" && hasSeenRenewal(previous, grant.Epoch, grant.RenewalStamp, now) {
		sighting.WaitStartsAt = previous.RenewalSeenAt
	}

	// A grant that was seen before keeps its times. A time in the future is not trusted.
	for _, earlier := range previous.UnfencedGrants {
		if earlier.Epoch == grant.Epoch && earlier.RevocationSeenAt <= now {
			sighting = earlier
		}
	}

	return sighting
}

// withOperationSighting returns the watch with updated timers for the operation in the Lease record: when this process
// first saw the operation, and when it first saw the current phase. A new operation restarts both timers. A new phase
// or epoch restarts only the second one, and drops what was observed in the previous phase.
func withOperationSighting(previous ag.Watch, record ag.Authority, now time.Duration) ag.Watch {
	// Begin without any operation.
	watch := previous
	watch.Operation = ""
	watch.OperationSeenAt = 0
	watch.PhaseSeenAt = 0
	watch.OldPrimaryOfflineSince = 0
	watch.Promotion = ag.PromotionSighting{}

	op := record.Operation
	if op == nil {
		return watch
	}

	// Assume that the operation is new. This key changes with the operation, its phase and the epoch.
	watch.Operation = fmt.Sprintf("%s/%s/%d", op.ID, op.Phase, record.Epoch)
	watch.OperationSeenAt = now
	watch.PhaseSeenAt = now

	// An operation that was seen before keeps its time. A time in the future is not trusted.
	isSameOperation := operationID(previous.Operation) == op.ID && previous.OperationSeenAt <= now
	if !isSameOperation {
		return watch
	}

	if previous.Operation == watch.Operation {
		return previous // The phase and the epoch are the same too.
	}

	watch.OperationSeenAt = previous.OperationSeenAt

	return watch
}

// countReading adds one reading of the Lease to a series of readings that have all found no new renewal. The length of
// the series shows how often the holder has missed a renewal. If the series is broken, the result is newSeries, which
// has only this reading.
func countReading(series, newSeries ag.Reads, clock ag.Clock, renewInterval time.Duration) ag.Reads {
	maxGap := max(maxReadingGapRenewals*renewInterval, minAllowedReadingGap)
	// The series is broken if it is empty, has a long gap, or has a time in the future, which is not trusted. A gap can
	// be an outage of the API server, which has kept the holder from renewing too.
	if series.Counted == 0 || series.Last > clock.Ended || clock.Began-series.Last > maxGap {
		return newSeries
	}

	// A reading counts only if the holder has had time to renew since the last counted one.
	if renewInterval > 0 && clock.Began-series.CountedAt >= renewalsPerFailedCheck*renewInterval {
		series.Counted = min(series.Counted+1, maxCountedReadings)
		series.CountedAt = clock.Ended
	}

	series.Last = clock.Ended

	return series
}

// operationID returns the ID in a key of the form "<id>/<phase>/<epoch>", or "".
func operationID(key string) string {
	if id, _, found := strings.Cut(key, "/"); found {
		return id
	}

	return ""
}

// timeSince returns how long before the start of this pass something was first seen. firstSeen is a
// reading of this process's monotonic clock. Counting only to the start of the pass never overstates a
// wait, because the replicas were read after that.
func (v *view) timeSince(firstSeen time.Duration) time.Duration {
	return max(v.input.Clock.Began-firstSeen, 0)
}
