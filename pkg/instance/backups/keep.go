//go:build linux

package backups

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/keep"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

// namingInterval is the pause between two attempts to name backups that wait for other databases, or for the store.
const namingInterval = time.Hour

// keeper decides which backups stay in the archive. It names the weekly, monthly and yearly backups that
// spec.backup.keep asks for, notices their loss, and runs the retention, which deletes the expired backups.
type keeper struct {
	*loopState

	outbox       *outbox
	inventory    *inventory
	terms        *termTracker
	store        *storeConnection
	conflicts    *conflictDetector
	certificates *certificateTracker
	reader       *archiveReader
	queue        *jobQueue

	namingJob, lostKeptJob, retentionJob backgroundJob
	retentionTiming                      retentionTiming
	// namedFor is what the last naming was started for.
	namedFor namingScope
	// datesCheckedFor is the policy to which the dates of the existing backups were last extended.
	datesCheckedFor backup.Keep
	// gaps, unscheduledKinds and namingErr are from the last naming.
	gaps             []archive.Gap
	unscheduledKinds []keep.Kind
	namingErr        error
	// lostKeptBackups is from the last search or retention.
	lostKeptBackups []archive.LostBackup
	// lostSearchErr is why the last search had no result, or nil.
	lostSearchErr error
	// uncheckedSince and uncheckedUntil are the first and the last of the searches in a row that had no result.
	uncheckedSince, uncheckedUntil time.Time
	// releasedDuringSearch has the names that a running search or retention may still report as lost.
	releasedDuringSearch []string
	// isLostSearchOver is true once this term has had a search with a result, or a retention, which takes over from it.
	isLostSearchOver bool
}

// namingScope holds the facts whose change makes a naming due at once.
type namingScope struct {
	policy       backup.Keep
	fullSchedule string
	epoch        int64
}

func (k *keeper) keepsBackups() bool { return k.policy.Keep != backup.Keep{} }

// canNameBackups reports whether the last survey shows all the databases that a name must have, and the schedule is
// known.
func (k *keeper) canNameBackups() bool {
	seesAllDatabases := k.Config.Group == "" || k.inventory.surveyedScope.asPrimary

	return seesAllDatabases && !k.hasInvalidSchedule()
}

func (k *keeper) hasInvalidSchedule() bool {
	_, isInvalid := k.problemsByReason[reasonInvalidSchedule]
	return isInvalid
}

// nameKeptBackupsIfDue gives the first full backups of a week, month or year their name, in a worker. That is due after
// a round of full backups, a promotion or a change of the policy. Retention does the same before each of its runs, so
// the two never overlap.
func (k *keeper) nameKeptBackupsIfDue() {
	if !k.keepsBackups() {
		k.namedFor = namingScope{}
		return
	}

	scope := namingScope{policy: k.policy.Keep, fullSchedule: k.policy.Full, epoch: k.terms.current.Epoch}
	if scope != k.namedFor {
		k.namedFor = scope
		k.requestNaming()
	}

	if !k.isDue(&k.namingJob) || k.retentionJob.isRunning || !k.canNameBackups() {
		return
	}

	// A naming lists each database, so it first lets the archive be read and a round of backups end, unless that takes
	// long.
	isUnread := func(db *rules.Database) bool { return db.History == nil && db.State == "" }
	isTooEarly := k.queue.hasPendingDataBackup() || slices.ContainsFunc(k.inventory.scheduledDatabases, isUnread)

	if isTooEarly && k.monotonicNow() < k.namingJob.dueAt+namingInterval {
		return
	}

	arch := k.store.archive
	request := k.newKeepRequest()
	request.ChecksDates = request.Policy != k.datesCheckedFor

	k.startBackgroundJob(&k.namingJob, oneDay, time.Hour, func(ctx context.Context) func() {
		kept, err := arch.NameKeptBackups(ctx, request)

		return func() { k.recordNaming(request, kept, err) }
	})
}

// restartForNewTerm makes a new primary search for lost backups at once, and plan its first retention as after a start.
// It forgets the problems of its last retention, because another primary may have done that work since.
func (k *keeper) restartForNewTerm() {
	delete(k.problemsByReason, reasonRetentionFailed)
	delete(k.problemsByReason, reasonRetentionHeld)

	k.retentionJob.dueAt = 0
	k.lostKeptJob.dueAt = 0
	k.isLostSearchOver = false
	k.lostSearchErr = nil
}

// requestNaming makes a naming due now, unless one has been due for longer.
func (k *keeper) requestNaming() { k.requestNamingIn(0) }

func (k *keeper) requestNamingIn(pause time.Duration) {
	dueAt := k.monotonicNow() + pause
	if k.namingJob.dueAt == 0 || dueAt < k.namingJob.dueAt {
		k.namingJob.dueAt = dueAt
	}
}

// newKeepRequest describes the server's databases for a naming in a worker.
func (k *keeper) newKeepRequest() archive.KeepRequest {
	epoch := k.terms.current.Epoch

	request := archive.KeepRequest{
		Situation: k.keepSituation(),
		Confirm:   func(ctx context.Context) error { return k.confirmAuthority(ctx, epoch, acceptFailsafeProof) },
	}

	// While one upload fails, no other full backup begins.
	uploadFails := slices.ContainsFunc(k.outbox.backups, func(entry *spooledBackup) bool {
		return entry.failure.Failing()
	})

	for _, db := range k.inventory.databases {
		if db.skipReason != "" {
			continue
		}

		request.Databases = append(request.Databases, keep.Database{
			Name:         db.Name,
			Family:       db.Family,
			Server:       k.serverNameInArchive(db),
			System:       db.System || k.Config.Containment().IsSystemDatabase(db.Name),
			Offline:      db.State == rules.StateOffline,
			BackupIsNear: !uploadFails && db.ExpectsDataBackup(k.inventory.slots),
		})
	}

	return request
}

func (k *keeper) keepSituation() keep.Situation {
	return keep.Situation{
		Now:         k.now(),
		Zone:        k.schedule.Zone(),
		Policy:      k.policy.Keep,
		LastSlot:    k.inventory.slots.Full,
		OverdueSlot: k.inventory.slots.Overdue,
	}
}

// recordNaming logs the new names, remembers the problems for the status, and plans the next attempt.
func (k *keeper) recordNaming(request archive.KeepRequest, kept archive.Kept, err error) {
	for _, name := range kept.NewNames {
		k.Log.Info("Backup is kept", "name", name)
		k.timeline.allowImmediateListing()
	}

	k.LogOnce("backups: "+reasonBackupNotKept, err)
	k.namingErr = err
	k.unscheduledKinds = request.UnscheduledKinds(k.schedule.Full())

	if err == nil {
		k.gaps = kept.Gaps
		k.datesCheckedFor = request.Policy
	}

	if err != nil || !kept.IsSettled {
		k.requestNamingIn(namingInterval)
	}
}

// searchForLostBackupsIfDue looks for lost kept backups as soon as this server is in charge of the archive. The first
// retention would find them only minutes later, and the backups would count as healthy until then.
func (k *keeper) searchForLostBackupsIfDue() {
	// A kept backup can have become damaged, or whole again.
	if review := &k.reader.damageReview; review.hasNewsForKeeper && !k.lostKeptJob.isRunning {
		review.hasNewsForKeeper = false
		k.isLostSearchOver = false
	}

	if k.isLostSearchOver || !k.isDue(&k.lostKeptJob) {
		return
	}

	arch := k.store.archive
	now := k.now()

	k.startBackgroundJob(&k.lostKeptJob, time.Minute, time.Hour, func(ctx context.Context) func() {
		lost, err := arch.FindLostBackups(ctx, now)

		return func() {
			k.recordLostBackups(lost, err)

			// The pause begins now, so that the retention gets its turn between searches that fail slowly.
			if err != nil {
				k.lostKeptJob.dueAt = k.monotonicNow() + time.Minute
			}
		}
	})
}

// recordLostBackups remembers the result of a search or a retention. One that has ended early does not prove that a
// lost backup is back.
func (k *keeper) recordLostBackups(lost []archive.LostBackup, err error) {
	k.LogOnce("backups: "+reasonKeptBackupsUnchecked, err)

	if err == nil || len(lost) > 0 {
		k.lostKeptBackups = lost
		k.isLostSearchOver = true
		k.lostSearchErr = nil
	} else {
		if k.lostSearchErr == nil {
			k.uncheckedSince = k.now()
		}

		k.uncheckedUntil = k.now()
		k.lostSearchErr = err
	}

	k.dropLostBackups(k.releasedDuringSearch...)
	k.releasedDuringSearch = nil
}

func (k *keeper) dropLostBackups(names ...string) {
	k.lostKeptBackups = slices.DeleteFunc(k.lostKeptBackups, func(lost archive.LostBackup) bool {
		return slices.Contains(names, lost.Name)
	})
}

// recordRelease stops counting a released backup as lost, even if a running search still reports it.
func (k *keeper) recordRelease(name string) {
	k.dropLostBackups(name)
	k.needsReplan = true

	if k.lostKeptJob.isRunning || k.retentionJob.isRunning {
		k.releasedDuringSearch = append(k.releasedDuringSearch, name)
	}
}

// forgetLostBackup ends the problem of a lost backup that a person has released.
func (s *Scheduler) forgetLostBackup(name string) {
	s.postToLoop(func() { s.archiver.keeper.recordRelease(name) })
}
