//go:build linux

package backups

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// jobQueue works out which backups are due, lists those that are running, and knows whether one more may run.
type jobQueue struct {
	*loopState

	outbox    *outbox
	inventory *inventory
	terms     *termTracker
	store     *storeConnection
	foreign   *foreignTracker

	running []*job
	// wantedLogs and wantedData are the scheduled backups that are due, the most urgent first. A data backup is a full
	// or a differential one.
	wantedLogs, wantedData []rules.Choice
}

// job is one running BACKUP statement.
type job struct {
	rules.Choice
	db *database
	// facts is the state of the database when the backup was chosen.
	facts rules.Facts
	// set is the manifest as far as it is known before the statement.
	set   chain.Set
	epoch int64
	// certificate is the name of the certificate that encrypts the backup.
	certificate string
	spaceBudget
	// request is nil for a scheduled backup.
	request *request
	began   time.Duration
	percent int
	// advancedAt is when percent last changed or was first reported, or zero.
	advancedAt time.Duration
	cancel     context.CancelCauseFunc
}

func (j *job) String() string { return "the " + kindLabel(j.Kind) + " backup of " + j.facts.Name }

// planBackups works out which scheduled backups are due, and lists them in wantedLogs and wantedData, the most urgent
// first. A database that has not been surveyed since its last backup is skipped, because its facts do not show that
// backup yet.
func (q *jobQueue) planBackups() {
	q.wantedLogs = nil
	q.wantedData = nil
	q.foreign.isIncludedInPlan = true

	if q.inventory.currentSurveyNumber == 0 || q.policy.Mode == backup.ModeExternal {
		return
	}

	situation := q.currentSituation()
	q.markDataBackupsUnderway()

	for _, db := range q.inventory.databases {
		if db.skipReason != "" {
			continue
		}

		db.DeclaredTDE = q.deps.Encryption.Encrypted(db.Name)

		logBackup, logIsDue := db.nextLogBackupOrRetry(situation)
		if logIsDue && q.inventory.currentSurveyNumber >= db.minSurveyForLogBackup &&
			!q.wouldDisturbSeeding(logBackup) {
			q.wantedLogs = append(q.wantedLogs, logBackup)
		}

		dataBackup, dataIsDue := db.NextDataBackup(situation)
		if dataIsDue && q.inventory.currentSurveyNumber >= db.minSurveyForDataBackup &&
			!q.wouldDisturbSeeding(dataBackup) {
			q.wantedData = append(q.wantedData, dataBackup)
		}

		// A failed log backup stops counting once no other attempt will follow.
		hasNothingToDiscard := situation.Mode == backup.ModeDiscardLog && !logIsDue && db.State == ""
		if !db.HasLogs() || (hasNothingToDiscard && !db.LogFailure.IsBackingOff(situation.Now)) {
			db.LogFailure = rules.Failure{}
		}

		// A canceled backup stops counting as a failure once it is no longer needed.
		needsNoDataBackup := !dataIsDue && !db.DataUnderway
		if needsNoDataBackup &&
			db.DataFailure.Reason == rules.ReasonCanceled &&
			!db.DataFailure.IsBackingOff(situation.Now) {
			db.DataFailure = rules.Failure{}
		}
	}

	rules.SortByUrgency(q.wantedLogs, situation.LogVolumeFree)
	rules.SortByUrgency(q.wantedData, situation.LogVolumeFree)
}

// wouldDisturbSeeding reports whether a scheduled backup must wait, because secondaries are being seeded with its
// database from the store and the backup would set them back.
func (q *jobQueue) wouldDisturbSeeding(choice rules.Choice) bool {
	if choice.Why != rules.Scheduled {
		return false
	}

	isLog := choice.Kind == chain.Log
	// Before the database joins the group, a newer data backup makes the secondaries start again.
	restartsCopies := !isLog && !choice.Database.InGroup
	// In the group, a log backup takes away log that a copy still needs in order to join (Msg 1478).
	takesNeededLog := isLog && choice.Database.InGroup

	return (restartsCopies || takesNeededLog) && q.deps.Seeding.Copying(choice.Database.Name)
}

// markDataBackupsUnderway sets DataUnderway for each database whose full or differential backup is running or is still
// in the spool.
func (q *jobQueue) markDataBackupsUnderway() {
	for _, db := range q.inventory.databases {
		db.DataUnderway = false
	}

	for _, job := range q.running {
		job.db.DataUnderway = job.db.DataUnderway || job.Kind != chain.Log
	}

	for _, entry := range q.outbox.backups {
		if db := q.inventory.databaseOf(entry.set); db != nil && entry.set.Kind != chain.Log {
			db.DataUnderway = true
		}
	}
}

// runningDataBackup returns the oldest running full or differential backup, or nil.
func (q *jobQueue) runningDataBackup() *job {
	if i := slices.IndexFunc(q.running, func(j *job) bool { return j.Kind != chain.Log }); i >= 0 {
		return q.running[i]
	}

	return nil
}

// hasPendingDataBackup reports whether a full or differential backup is due, is running, or waits for its upload.
func (q *jobQueue) hasPendingDataBackup() bool {
	return len(q.wantedData) > 0 || q.runningDataBackup() != nil || q.outbox.oldestDataBackup() != nil
}

// dataBackupProgress returns the progress of the full or differential backup that is being taken or uploaded, or nil if
// there is none.
func (q *jobQueue) dataBackupProgress() *backup.Progress {
	if job := q.runningDataBackup(); job != nil {
		return &backup.Progress{Database: job.facts.Name, Step: kindLabel(job.Kind) + " backup", Percent: job.percent}
	}

	if entry := q.outbox.oldestDataBackup(); entry != nil && entry.isInUse {
		return &backup.Progress{
			Database: entry.set.Database,
			Step:     "upload of the " + kindLabel(entry.set.Kind) + " backup",
			Percent:  entry.percent,
		}
	}

	return nil
}

// currentSituation collects the facts about the server and the store from which package rules decides which backups are
// due.
func (q *jobQueue) currentSituation() rules.Situation {
	spoolVolume := q.inventory.volumes.SpaceFor(v1alpha1.VolumeBackup)
	certificate, awaitsCertificate := q.inventory.currentEncryptor()

	return rules.Situation{
		LogVolumeFree:        q.inventory.volumes.SpaceFor(v1alpha1.VolumeLog).Free,
		SpoolFree:            spoolVolume.Free,
		SpoolTotal:           spoolVolume.Total,
		Backlog:              q.outbox.logBacklog() > q.inventory.slots.Interval,
		ArchiveHasOtherOwner: q.store.hasConflict(),
		Now:                  q.now(),
		Mode:                 q.policy.Mode,
		Replica:              q.Identity.Pod,
		RunsRestores:         q.inventory.currentSurveyNumber != 0 && q.inventory.hasAllDatabases(),
		Commands:             advice.For(q.Config.Namespace, q.Config.Name),
		Slots:                q.inventory.slots,
		Epoch:                q.terms.current.Epoch,
		StoreFailure:         q.store.failure,
		LastForcedTerm:       q.terms.lastForced,
		Omits:                q.Omit.Has,
		Encrypts:             certificate != "",
		WaitsForEncryption:   awaitsCertificate,
	}
}

// nextLogBackupOrRetry is like NextLogBackup, but a failed log backup is due again even if the database is idle,
// because only a success ends the failure.
func (db *database) nextLogBackupOrRetry(situation rules.Situation) (rules.Choice, bool) {
	if db.LogFailure.Failing() {
		situation.Slots.IdleLog = situation.Now
	}

	return db.NextLogBackup(situation)
}
