//go:build linux

package backups

import (
	"errors"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// firstRetentionDelay lets the first search for another cluster's backups come before the first retention.
const firstRetentionDelay = startupDelay + time.Minute

// retentionTiming is what decides on a run of the retention before the daily one.
type retentionTiming struct {
	runs rules.RetentionRuns
	// firstAt is when the first run after the start or the promotion is due.
	firstAt time.Duration
	// owesRun is true after an extra run that could not write, and so may have left notes and names unwritten.
	owesRun bool
}

// mayBeFull reports whether the store as a whole refuses writes in a way that deleting backups can end. Some stores
// report only an internal error when they are full, and differ from a broken store in that they can still be read.
func (s *storeConnection) mayBeFull() bool {
	reason := store.Reason(s.failure.Reason)
	isFull := reason == store.ReasonFull || (reason == store.ReasonUnavailable && s.archiveIsOpen)
	knowsTerm := s.Config.Group == "" || s.terms.hasCurrentTerm()

	return isFull && knowsTerm && s.own.Store != nil
}

// fullSince returns since when the store has had no space for all uploads or for a large one, or else zero.
func (s *storeConnection) fullSince() time.Time {
	if store.Reason(s.failure.Reason) == store.ReasonFull {
		return s.failure.Since
	}

	for _, entry := range s.outbox.backups {
		if store.Reason(entry.failure.Reason) == store.ReasonFull {
			return entry.failure.Since
		}
	}

	return time.Time{}
}

// isRetentionDue reports whether the retention is due: once a day, when the store has become full, and when the
// retention period was lowered.
func (k *keeper) isRetentionDue() bool {
	job, timing := &k.retentionJob, &k.retentionTiming
	now := k.monotonicNow()

	if job.dueAt == 0 {
		job.dueAt = now + firstRetentionDelay
		*timing = retentionTiming{firstAt: job.dueAt, runs: rules.RetentionRuns{Days: k.policy.RetentionDays}}
	}

	if timing.owesRun && k.store.isReady() {
		timing.owesRun = false
		job.dueAt = min(job.dueAt, now+firstRetentionDelay)
	}

	// The first run waits for another cluster to show itself by writing, which it cannot do in a full store.
	mayRunEarly := !job.isRunning && (now >= timing.firstAt || k.store.mayBeFull())

	return k.isDue(job) ||
		(mayRunEarly && timing.runs.CanFreeMore(k.now(), k.policy.RetentionDays, k.store.fullSince()))
}

// recordRetentionStart notes that a run begins. Call it before the job is started.
func (k *keeper) recordRetentionStart() {
	k.retentionTiming.owesRun = k.store.mayBeFull() && !k.isDue(&k.retentionJob)
	k.retentionTiming.runs.Record(k.now(), k.policy.RetentionDays, k.store.fullSince())
}

// holdRetentionForForcedTerm reports whether a forced failover is still to be recorded in the archive, and says so in
// the status. Until it is, the retention could keep abandoned backups in place of those that the new primary continues.
func (k *keeper) holdRetentionForForcedTerm() bool {
	isForced := func(term chain.Term) bool { return term.Forced }
	hasForced := func(term chain.Term) bool { return isForced(term) || slices.ContainsFunc(term.Earlier, isForced) }

	if !slices.ContainsFunc(k.outbox.pendingTerms, hasForced) {
		return false
	}

	k.recordProblem(reasonRetentionHeld, backup.SeverityNote, "no expired backup is deleted",
		"add a little space to the store, or raise its quota",
		errors.New("the store has no room for the record of a forced failover, which decides what restores need"))

	return true
}
