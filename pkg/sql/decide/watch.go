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

// updateWatch returns the watch after this pass has read the Lease.
func (v *view) updateWatch() ag.Watch {
	return UpdateWatch(v.input.Watch, v.authority, v.input.Clock, v.timing.RenewInterval)
}

// UpdateWatch returns the watch, which records when this process first saw each part of the Lease record, after one
// more reading of the Lease. clock says when the reading began and ended. Whatever is new in the record counts as first
// seen at the end of the reading. Whatever was seen before keeps its time.
//
// A caller that receives the Lease's events calls UpdateWatch for each of them with a renewInterval of 0, so that an
// event does not count as a reading of its own.
func UpdateWatch(old ag.Watch, record ag.Authority, clock ag.Clock, renewInterval time.Duration) ag.Watch {
	now := clock.Ended

	watch := old
	watch.RenewalStamp = record.RenewalStamp
	watch.Epoch = record.Epoch
	watch.RenewalSeenAt = now
	watch.Reads = ag.Reads{From: now, Last: now, Counted: 1, CountedAt: now}

	// The holder has not renewed the Lease since the last reading, so the time without a renewal keeps counting.
	if hasSeenRenewal(old, record.Epoch, record.RenewalStamp, now) {
		watch.RenewalSeenAt = old.RenewalSeenAt
		watch.Reads = countReading(old.Reads, watch.Reads, clock, renewInterval)
	}

	// Unfenced lists the former holders of the Lease. Each has its own failover wait.
	watch.UnfencedGrants = nil
	for _, grant := range record.UnfencedGrants {
		watch.UnfencedGrants = append(watch.UnfencedGrants, sightRevokedGrant(old, grant, now))
	}

	return withOperationSighting(watch, record, now)
}

// hasSeenRenewal reports whether the watch already knows this renewal of the Lease as the newest one. epoch identifies
// the holder, and renewals changes with each renewal. A time of first sight that lies after now is not trusted.
func hasSeenRenewal(watch ag.Watch, epoch int64, renewals string, now time.Duration) bool {
	return watch.Epoch == epoch && watch.RenewalStamp == renewals && watch.RenewalSeenAt <= now
}

// sightRevokedGrant returns two times for a former holder of the Lease, which grant describes. Seen is when this
// process first saw that the holder had lost the Lease. From is when the failover wait for that holder began.
func sightRevokedGrant(old ag.Watch, grant ag.Grant, now time.Duration) ag.GrantSighting {
	sighting := ag.GrantSighting{Epoch: grant.Epoch, Seen: now, From: now}

	// grant.Renewals is the last renewal before the grant was revoked. If this process has seen that very renewal
	// earlier, the holder has not renewed since, and the wait can count from then.
	if grant.RenewalStamp != "" && hasSeenRenewal(old, grant.Epoch, grant.RenewalStamp, now) {
		sighting.From = old.RenewalSeenAt
	}

	// A grant that was seen before keeps its times.
	for _, earlier := range old.UnfencedGrants {
		if earlier.Epoch == grant.Epoch && earlier.Seen <= now {
			sighting = earlier
		}
	}

	return sighting
}

// withOperationSighting returns the watch with the times at which this process first saw the role change in progress
// (OperationSeen) and its current phase (OperationPhase). The observations of a phase (Offline, Promotion) are dropped
// when the phase changes, or when the Lease gets a new holder and so a new epoch.
func withOperationSighting(old ag.Watch, record ag.Authority, now time.Duration) ag.Watch {
	watch := old
	watch.Operation = ""
	watch.OperationSeenAt = 0
	watch.PhaseSeenAt = 0
	watch.OldPrimaryOfflineSince = 0
	watch.Promotion = ag.PromotionSighting{}

	op := record.Operation
	if op == nil {
		return watch
	}

	watch.Operation = fmt.Sprintf("%s/%s/%d", op.ID, op.Phase, record.Epoch)
	watch.OperationSeenAt = now
	watch.PhaseSeenAt = now

	isSameOperation := operationID(old.Operation) == op.ID && old.OperationSeenAt <= now
	if !isSameOperation {
		return watch
	}

	if old.Operation == watch.Operation {
		return old // The phase and the epoch are the same too.
	}

	watch.OperationSeenAt = old.OperationSeenAt

	return watch
}

// countReading adds one reading of the Lease to a series of readings that have all found no new renewal. The count
// shows how often the holder was seen to miss a renewal. newSeries consists of this reading alone.
func countReading(series, newSeries ag.Reads, clock ag.Clock, renewInterval time.Duration) ag.Reads {
	maxGap := max(maxReadingGapRenewals*renewInterval, minAllowedReadingGap)
	// The series starts again after a long gap. An outage of the API server may have kept the holder from renewing too.
	if series.Counted == 0 || series.Last > clock.Ended || clock.Began-series.Last > maxGap {
		return newSeries
	}

	// A reading counts only if the holder has had time to renew since the last counted one.
	if renewInterval > 0 && clock.Began-series.CountedAt >= strikeRenewals*renewInterval {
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

// timeSince returns the time from a moment on the monotonic clock to the start of this pass. It never overstates how
// long something has lasted, because the snapshot was taken after that start.
func (v *view) timeSince(firstSeen time.Duration) time.Duration {
	return max(v.input.Clock.Began-firstSeen, 0)
}
