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

// keepState is the state of the weekly, monthly and yearly backups that spec.backup.keep asks for.
type keepState struct {
	namingJob, lostKeptJob backgroundJob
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

func (a *archiver) keepsBackups() bool { return a.policy.Keep != backup.Keep{} }

// canNameBackups reports whether the last survey shows all the databases that a name must have, and the schedule is
// known.
func (a *archiver) canNameBackups() bool {
	seesAllDatabases := a.Config.Group == "" || a.surveyedScope.asPrimary

	return seesAllDatabases && !a.hasInvalidSchedule()
}

func (a *archiver) hasInvalidSchedule() bool {
	_, isInvalid := a.problemsByReason[reasonInvalidSchedule]
	return isInvalid
}

// nameKeptBackupsIfDue gives the first full backups of a week, month or year their name, in a worker. That is due after
// a round of full backups, a promotion or a change of the policy. Retention does the same before each of its runs, so
// the two never overlap.
func (a *archiver) nameKeptBackupsIfDue() {
	if !a.keepsBackups() {
		a.namedFor = namingScope{}
		return
	}

	scope := namingScope{policy: a.policy.Keep, fullSchedule: a.policy.Full, epoch: a.term.Epoch}
	if scope != a.namedFor {
		a.namedFor = scope
		a.requestNaming()
	}

	if !a.isDue(&a.namingJob) || a.retentionJob.isRunning || !a.canNameBackups() {
		return
	}

	// A naming lists each database, so it first lets the archive be read and a round of backups end, unless that takes
	// long.
	isUnread := func(db *rules.Database) bool { return db.History == nil && db.State == "" }
	isTooEarly := a.hasPendingDataBackup() || slices.ContainsFunc(a.scheduledDatabases, isUnread)

	if isTooEarly && a.monotonicNow() < a.namingJob.dueAt+namingInterval {
		return
	}

	arch := a.archive
	request := a.newKeepRequest()
	request.ChecksDates = request.Policy != a.datesCheckedFor

	a.startBackgroundJob(&a.namingJob, oneDay, time.Hour, func(ctx context.Context) func() {
		kept, err := arch.NameKeptBackups(ctx, request)

		return func() { a.recordNaming(request, kept, err) }
	})
}

// requestNaming makes a naming due now, unless one has been due for longer.
func (a *archiver) requestNaming() { a.requestNamingIn(0) }

func (a *archiver) requestNamingIn(pause time.Duration) {
	dueAt := a.monotonicNow() + pause
	if a.namingJob.dueAt == 0 || dueAt < a.namingJob.dueAt {
		a.namingJob.dueAt = dueAt
	}
}

// newKeepRequest describes the server's databases for a naming in a worker.
func (a *archiver) newKeepRequest() archive.KeepRequest {
	epoch := a.term.Epoch

	request := archive.KeepRequest{
		Situation: a.keepSituation(),
		Confirm:   func(ctx context.Context) error { return a.confirmAuthority(ctx, epoch, acceptFailsafeProof) },
	}

	// While one upload fails, no other full backup begins.
	uploadFails := slices.ContainsFunc(a.spooledBackups, func(entry *spooledBackup) bool {
		return entry.failure.Failing()
	})

	for _, db := range a.databases {
		if db.skipReason != "" {
			continue
		}

		request.Databases = append(request.Databases, keep.Database{
			Name:         db.Name,
			Family:       db.Family,
			Server:       a.serverNameInArchive(db),
			System:       db.System || a.Config.Containment().IsSystemDatabase(db.Name),
			Offline:      db.State == rules.StateOffline,
			BackupIsNear: !uploadFails && db.ExpectsDataBackup(a.slots),
		})
	}

	return request
}

func (a *archiver) keepSituation() keep.Situation {
	return keep.Situation{
		Now:         a.now(),
		Zone:        a.schedule.Zone(),
		Policy:      a.policy.Keep,
		LastSlot:    a.slots.Full,
		OverdueSlot: a.slots.Overdue,
	}
}

// recordNaming logs the new names, remembers the problems for the status, and plans the next attempt.
func (a *archiver) recordNaming(request archive.KeepRequest, kept archive.Kept, err error) {
	for _, name := range kept.NewNames {
		a.Log.Info("Backup is kept", "name", name)
		a.timeline.allowImmediateListing()
	}

	a.LogOnce("backups: "+reasonBackupNotKept, err)
	a.namingErr = err
	a.unscheduledKinds = request.UnscheduledKinds(a.schedule.Full())

	if err == nil {
		a.gaps = kept.Gaps
		a.datesCheckedFor = request.Policy
	}

	if err != nil || !kept.IsSettled {
		a.requestNamingIn(namingInterval)
	}
}

// searchForLostBackupsIfDue looks for lost kept backups as soon as this server is in charge of the archive. The first
// retention would find them only minutes later, and the backups would count as healthy until then.
func (a *archiver) searchForLostBackupsIfDue() {
	if a.isLostSearchOver || !a.isDue(&a.lostKeptJob) {
		return
	}

	arch := a.archive
	now := a.now()

	a.startBackgroundJob(&a.lostKeptJob, time.Minute, time.Hour, func(ctx context.Context) func() {
		lost, err := arch.FindLostBackups(ctx, now)

		return func() {
			a.recordLostBackups(lost, err)

			// The pause begins now, so that the retention gets its turn between searches that fail slowly.
			if err != nil {
				a.lostKeptJob.dueAt = a.monotonicNow() + time.Minute
			}
		}
	})
}

// recordLostBackups remembers the result of a search or a retention. One that has ended early does not prove that a
// lost backup is back.
func (a *archiver) recordLostBackups(lost []archive.LostBackup, err error) {
	a.LogOnce("backups: "+reasonKeptBackupsUnchecked, err)

	if err == nil || len(lost) > 0 {
		a.lostKeptBackups = lost
		a.isLostSearchOver = true
		a.lostSearchErr = nil
	} else {
		if a.lostSearchErr == nil {
			a.uncheckedSince = a.now()
		}

		a.uncheckedUntil = a.now()
		a.lostSearchErr = err
	}

	a.dropLostBackups(a.releasedDuringSearch...)
	a.releasedDuringSearch = nil
}

func (a *archiver) dropLostBackups(names ...string) {
	a.lostKeptBackups = slices.DeleteFunc(a.lostKeptBackups, func(lost archive.LostBackup) bool {
		return slices.Contains(names, lost.Name)
	})
}

// forgetLostBackup ends the problem of a lost backup that a person has released.
func (s *Scheduler) forgetLostBackup(name string) {
	s.postToLoop(func() {
		a := s.archiver
		a.dropLostBackups(name)
		a.needsReplan = true

		if a.lostKeptJob.isRunning || a.retentionJob.isRunning {
			a.releasedDuringSearch = append(a.releasedDuringSearch, name)
		}
	})
}
