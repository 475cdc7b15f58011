package scheduler

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

const (
	// firstReportWithin is how long the status may still say "writes OK" once a pass has found an outage.
	firstReportWithin = time.Second
	// reportInterval is the least time between two writes of the status while other work waits.
	reportInterval = 2 * time.Second
	// maxDeferral is how long other work waits for the writes to return.
	maxDeferral = 5 * time.Second

	// These three apply instead when many groups fail over at once, as after the loss of a zone.
	firstReportOfManyWithin = 4 * time.Second
	reportIntervalOfMany    = 5 * time.Second
	maxDeferralOfMany       = 10 * time.Second
)

// outage is a group whose clients wait for a switchover or a failover.
type outage struct {
	began time.Time
	// reportedAt is when a status was last written during the outage, or zero.
	reportedAt time.Time
	// endedAt is zero until the group accepts writes again.
	endedAt     time.Time
	isOneOfMany bool
}

// Deferral says what a pass leaves to a later one, so that clients get their writes back sooner. The engine's own
// requests are never deferred. The zero value defers nothing.
type Deferral struct {
	// Status is true if the pass must not write the status.
	Status bool
	// StatusDueIn is the time until the status must report the outage, or 0 if that is no longer needed.
	StatusDueIn time.Duration
	// OtherWork is true if the pass holds its events back, and does not wait for the upkeep of the group's objects.
	OtherWork bool
}

// Defer returns what the pass with this report leaves to a later one. It must be called once for each pass.
//
// The first status of an outage is written when FAILOVER has been sent, because the operator must then wait anyway, or
// after firstReportWithin. A block is reported at once. When many groups fail over, those that are done wait for the
// others too, until their own status is due.
func (s *Scheduler) Defer(key ag.Key, report *agops.Report, now time.Time) Deferral {
	if s == nil {
		return Deferral{}
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	known := s.outages[key]

	if isEndingOutage(report, known, now) {
		return s.noteOutage(key, now).deferral(report, now)
	}

	if s.yieldsToOtherOutages(known, report, now) {
		return known.deferral(report, now)
	}

	delete(s.outages, key)

	return Deferral{}
}

// NoteStatusWritten records that the stored status of a group now shows these writes.
func (s *Scheduler) NoteStatusWritten(key ag.Key, writes ag.Writes, now time.Time) {
	if s == nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	switch current := s.outages[key]; {
	case current == nil:
	case !current.endedAt.IsZero():
		delete(s.outages, key)
	case writes.State != ag.WritesOK:
		current.reportedAt = now
	}
}

// noteOutage returns the group's outage, which begins now unless one is in progress. The caller must hold the lock.
func (s *Scheduler) noteOutage(key ag.Key, now time.Time) *outage {
	if s.outages == nil {
		s.outages = map[ag.Key]*outage{}
	}

	current := s.outages[key]
	if current == nil || !current.endedAt.IsZero() {
		current = &outage{began: now}
		s.outages[key] = current
	}

	current.isOneOfMany = current.isOneOfMany || len(s.outages) > maxActiveTurns

	return current
}

// yieldsToOtherOutages reports whether a group that accepts writes again still defers its work, because it has failed
// over with many others, of which some are not done. The caller must hold the lock.
func (s *Scheduler) yieldsToOtherOutages(own *outage, report *agops.Report, now time.Time) bool {
	isDone := report != nil && len(report.Decision.Blocks) == 0 && report.Writes().State == ag.WritesOK
	if own == nil || !own.isOneOfMany || !isDone {
		return false
	}

	if own.endedAt.IsZero() {
		own.endedAt = now
	}

	for _, other := range s.outages {
		if other.isRecent(now) {
			return now.Before(own.nextReportAt(report, now))
		}
	}

	return false
}

// deferral returns what a pass during this outage defers.
func (o *outage) deferral(report *agops.Report, now time.Time) Deferral {
	dueIn := o.nextReportAt(report, now).Sub(now)

	deferral := Deferral{Status: dueIn > 0, OtherWork: o.isRecent(now) || !o.endedAt.IsZero()}
	if deferral.Status && o.reportedAt.IsZero() {
		deferral.StatusDueIn = dueIn
	}

	return deferral
}

// isRecent reports whether the outage is in progress, and has lasted so briefly that other work still waits for it.
func (o *outage) isRecent(now time.Time) bool {
	limit := maxDeferral
	if o.isOneOfMany {
		limit = maxDeferralOfMany
	}

	return o.endedAt.IsZero() && now.Sub(o.began) < limit
}

// nextReportAt returns the time from which the status of this group is written again.
func (o *outage) nextReportAt(report *agops.Report, now time.Time) time.Time {
	wasReported := !o.reportedAt.IsZero()
	operation := report.Authority.Operation

	switch {
	case o.isOneOfMany && wasReported:
		return o.reportedAt.Add(reportIntervalOfMany)
	case o.isOneOfMany:
		return o.began.Add(firstReportOfManyWithin)
	case !o.isRecent(now):
		return now
	case wasReported:
		return o.reportedAt.Add(reportInterval)
	case operation != nil && operation.Phase == ag.PhasePromoting:
		return o.began
	}

	return o.began.Add(firstReportWithin)
}

// isEndingOutage reports whether clients cannot write, and the operator is about to end that. known is the outage that
// earlier passes have found, or nil.
func isEndingOutage(report *agops.Report, known *outage, now time.Time) bool {
	if report == nil || len(report.Decision.Blocks) > 0 {
		return false
	}

	if operation := report.Authority.Operation; operation != nil {
		return operation.Phase != ag.PhaseCreating
	}

	if report.Writes().State == ag.WritesOK {
		return false
	}

	// The pass that ends a role change can leave commits waiting for a secondary. The next pass makes that one follow.
	if report.Memory.PrimaryFailure == nil {
		return known != nil && known.isRecent(now) && len(report.Outcomes) > 0
	}

	// A primary whose requests time out is replaced only after a long wait, so deferring that news gains nothing.
	primary := report.Snapshot.Find(report.Authority.Holder.Replica)

	return primary == nil || primary.Local.Reach != ag.ReachTimeout
}
