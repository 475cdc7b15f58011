//go:build linux

package backups

import (
	"context"
	"errors"
	"path"
	"reflect"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

const reasonInvalidSchedule = "InvalidSchedule"

// archiver does the backup work for one combination of mode, store and archive. The Scheduler replaces it when one of
// the three changes. It calls its parts in a fixed order, and no part refers back to it.
type archiver struct {
	*loopState

	files        *spoolFiles
	writer       *backupWriter
	outbox       *outbox
	inventory    *inventory
	openRequests *requestList
	terms        *termTracker
	store        *storeConnection
	conflicts    *conflictDetector
	certificates *certificateTracker
	foreign      *foreignTracker
	reader       *archiveReader
	queue        *jobQueue
	surveyor     *surveyor
	keeper       *keeper
	maintenance  *maintenance
	reporter     *reporter
	requests     *requestTracker
	runner       *jobRunner
	uploader     *uploader

	// plannedAt is when the plan and the report were computed.
	plannedAt time.Duration
	// termStartJob reads the term of a new primary.
	termStartJob backgroundJob
}

// newArchiver returns an archiver for a policy. Its work ends with ctx or with shutDown. Each part gets only parts that
// were built before it.
func newArchiver(ctx context.Context, env *environment, policy backup.Policy) *archiver {
	a := &archiver{loopState: &loopState{
		environment:      env,
		policy:           policy,
		problemsByReason: map[string]backup.Problem{},
		needsReplan:      true,
	}}
	a.ctx, a.cancel = context.WithCancel(ctx)

	a.files = &spoolFiles{environment: a.environment, folder: path.Join(outFolder, policy.Archive)}
	a.writer = &backupWriter{environment: a.environment, files: a.files}
	a.outbox = &outbox{loopState: a.loopState, files: a.files, writer: a.writer}
	a.inventory = &inventory{loopState: a.loopState}
	a.openRequests = &requestList{}
	a.terms = &termTracker{environment: a.environment, files: a.files}
	a.store = &storeConnection{loopState: a.loopState, outbox: a.outbox, openRequests: a.openRequests, terms: a.terms}
	a.conflicts = &conflictDetector{
		loopState: a.loopState,
		files:     a.files,
		outbox:    a.outbox,
		inventory: a.inventory,
		terms:     a.terms,
		store:     a.store,
	}
	a.certificates = &certificateTracker{loopState: a.loopState, inventory: a.inventory, store: a.store}
	a.foreign = &foreignTracker{loopState: a.loopState, inventory: a.inventory}
	a.reader = &archiveReader{
		loopState:    a.loopState,
		files:        a.files,
		outbox:       a.outbox,
		inventory:    a.inventory,
		terms:        a.terms,
		store:        a.store,
		certificates: a.certificates,
	}
	a.queue = &jobQueue{
		loopState: a.loopState,
		outbox:    a.outbox,
		inventory: a.inventory,
		terms:     a.terms,
		store:     a.store,
		foreign:   a.foreign,
	}
	a.surveyor = &surveyor{loopState: a.loopState, inventory: a.inventory, foreign: a.foreign, queue: a.queue}
	a.keeper = &keeper{
		loopState:    a.loopState,
		outbox:       a.outbox,
		inventory:    a.inventory,
		terms:        a.terms,
		store:        a.store,
		conflicts:    a.conflicts,
		certificates: a.certificates,
		reader:       a.reader,
		queue:        a.queue,
	}
	a.maintenance = &maintenance{loopState: a.loopState, inventory: a.inventory, store: a.store, queue: a.queue}
	a.reporter = &reporter{
		loopState:    a.loopState,
		outbox:       a.outbox,
		inventory:    a.inventory,
		store:        a.store,
		certificates: a.certificates,
		reader:       a.reader,
		queue:        a.queue,
		keeper:       a.keeper,
		maintenance:  a.maintenance,
	}
	a.requests = &requestTracker{
		loopState:    a.loopState,
		outbox:       a.outbox,
		inventory:    a.inventory,
		openRequests: a.openRequests,
		store:        a.store,
		certificates: a.certificates,
		reporter:     a.reporter,
	}
	a.runner = &jobRunner{
		loopState:    a.loopState,
		files:        a.files,
		writer:       a.writer,
		outbox:       a.outbox,
		inventory:    a.inventory,
		openRequests: a.openRequests,
		terms:        a.terms,
		foreign:      a.foreign,
		queue:        a.queue,
		requests:     a.requests,
	}
	a.uploader = &uploader{
		loopState:    a.loopState,
		files:        a.files,
		outbox:       a.outbox,
		openRequests: a.openRequests,
		store:        a.store,
		certificates: a.certificates,
		reader:       a.reader,
		keeper:       a.keeper,
		maintenance:  a.maintenance,
		requests:     a.requests,
	}

	return a
}

// shutDown cancels all work of the archiver and fails its requests. The files in the spool stay there. Until the
// next archiver reports, the status shows nextMode.
func (a *archiver) shutDown(nextMode backup.Mode) {
	a.cancel()
	a.timeline.setArchive(nil)
	a.openRequests.failAll(errPolicyChanged)
	a.publishedReport.Store(&report{
		Summary: backup.Summary{Mode: nextMode, SpoolFiles: len(a.outbox.backups)},
	})
}

// applyPolicy takes over a backup policy that has the same mode, store and archive as the current one. If anything else
// has changed, it has the databases surveyed again and rebuilds the schedule.
func (a *archiver) applyPolicy(policy backup.Policy) {
	if !reflect.DeepEqual(policy, a.policy) {
		a.inventory.requestSurvey()
	}

	// A dueAt of zero means "due at once". Every change of the policy causes that, and so renews the schedule.
	if a.isManaged() && (a.schedule.IsZero() || a.inventory.surveyJob.dueAt == 0) {
		var err error
		a.schedule, err = rules.NewSchedule(policy)
		a.recordProblem(reasonInvalidSchedule, backup.SeverityFailing, "cannot read the schedule of backups",
			"correct spec.backup", err)
	}

	// The certificates must be saved again for a new recovery key.
	if policy.Recipient != a.policy.Recipient {
		a.certificates.saveAllAgain()
	}

	a.policy = policy
	if a.isManaged() {
		a.store.refreshCredentials()
	}
}

// startDueWork is one step of the backup loop. It cancels work that must stop, refreshes what is known about the server
// and the store, and starts the backups and background jobs that are due. It returns the pause before the next step.
func (a *archiver) startDueWork() time.Duration {
	// The archiver was shut down. The loop checks again soon, to replace it once its workers have ended.
	if a.ctx.Err() != nil {
		return busyTick
	}

	a.runner.cancelJobsThatMustYield()
	a.requests.reviewRequests()
	a.surveyor.surveyIfDue()
	a.inventory.forgetGroupIfDeposed()
	a.outbox.scanSpoolIfDue()

	if a.isManaged() {
		a.beginTerm()
		a.startStoreWork()
		a.outbox.resolveUnfinishedBackup()
	}

	// Both the cost of a plan and the number of events that ask for one grow with the number of databases. A server
	// with many databases therefore pauses between two plans.
	hasFewDatabases := len(a.inventory.databases) < manyDatabases
	if a.needsReplan && (hasFewDatabases || a.monotonicNow()-a.plannedAt >= shortPause) {
		a.needsReplan = false
		a.plannedAt = a.monotonicNow()
		a.certificates.updateVerdicts()
		a.queue.planBackups()
		a.reporter.publishReport()
	}

	// In the mode External, other software takes the backups, so there is nothing to start.
	if a.policy.Mode == backup.ModeExternal {
		return policyInterval
	}

	a.runner.beginJobs()
	a.startBackgroundJobs()

	if len(a.queue.running) > 0 {
		return busyTick
	}

	return idleTick
}

const manyDatabases = 100

// startStoreWork starts the next work with the store, in a fixed order. The archive is opened first. Then the documents
// that describe the primary's terms are uploaded. Only then are backups uploaded, and the archive read.
func (a *archiver) startStoreWork() {
	a.store.clearConflictOfEndedTerm()

	canUseStore := a.store.own.Store != nil && a.outbox.wasScanned && !a.store.hasConflict()
	if !canUseStore || a.store.failure.IsBackingOff(a.now()) {
		return
	}

	if !a.store.archiveIsOpen {
		a.store.openArchive()
		return
	}

	if len(a.outbox.pendingTerms) > 0 {
		a.conflicts.uploadOldestTerm()
		return
	}

	// A store can respond and still refuse writes. So opening the archive ends a failure only if no log backup waits.
	if a.store.failure.Failing() && !slices.ContainsFunc(a.outbox.backups, (*spooledBackup).isFinishedLog) {
		a.store.clearFailure()
		a.needsReplan = true
	}

	a.uploader.beginUploads()
	// A database's tail is its newest backups, and its span is the time to which it can be restored.
	a.reader.beginTailReadings()
	a.reader.beginSpanReadings()
	a.conflicts.searchForOtherWriterIfDue()
}

// startBackgroundJobs starts the recurring maintenance that is due, such as cleaning msdb and deleting expired backups.
// Only the check of the store's permissions always runs. The rest waits until the databases have been surveyed, and
// does not start during a shutdown or a change of the primary.
func (a *archiver) startBackgroundJobs() {
	a.store.checkRightsIfDue()

	if a.inventory.currentSurveyNumber == 0 || a.serverState.disruption != "" {
		return
	}

	if a.isDue(&a.foreign.readJob) && len(a.inventory.scheduledDatabases) > 0 {
		a.foreign.readForeignBackups()
	}

	a.maintenance.setTraceFlagIfDue()
	a.maintenance.deleteHistoryIfDue()
	a.certificates.inspectIfDue()

	if !a.isManaged() || !a.ownsArchive() {
		return
	}

	if a.store.isReady() {
		a.maintenance.checkPredecessorsIfDue()
		a.maintenance.repairIfDue()
		a.maintenance.runHooks()
		a.certificates.saveIfDue()
		a.keeper.nameKeptBackupsIfDue()
		a.keeper.searchForLostBackupsIfDue()
	}

	if a.store.isReady() || a.store.mayBeFull() {
		a.keeper.expireIfDue()
	}
}

// beginTerm starts the term of a server that has just become the primary. In a worker, it reads the log position of
// each database at the promotion, and writes the term document to the spool. Backups of the group's databases wait for
// that. It does not wait for the store, because a later recovery of a database could change the positions.
func (a *archiver) beginTerm() {
	primaryTerm := a.serverState.primaryTerm
	isNewTerm := primaryTerm.Epoch != 0 && primaryTerm.Epoch != a.terms.current.Epoch
	if !isNewTerm || !a.outbox.wasScanned {
		return
	}

	if !a.mayBeginBackup(chain.Log, databaseInGroup) || !a.isDue(&a.termStartJob) {
		return
	}

	mayWait := a.monotonicNow()-a.serverState.primaryTermSeenAt < openTimeout

	// The archive shows the last term only if it can be read and no term document is still in the spool.
	var arch *archive.Archive
	if a.store.archiveIsOpen && !a.store.failure.Failing() && len(a.outbox.pendingTerms) == 0 {
		arch = a.store.archive
	}

	a.startBackgroundJob(&a.termStartJob, shortPause, 2*statementTimeout, func(ctx context.Context) func() {
		term, err := a.terms.readTerm(ctx, primaryTerm, arch, mayWait)

		return func() { a.recordTermResult(term, err) }
	})
}

// recordTermResult records the outcome of reading a new primary's term. On success the term becomes the current one,
// and its document is queued for the store. After a failure the reading is tried again.
func (a *archiver) recordTermResult(term chain.Term, err error) {
	if errors.Is(err, errNotReady) {
		return
	}

	a.recordProblem(reasonTermUnknown, backup.SeverityNote, "cannot read where the databases stood at the promotion",
		"", err)

	if err != nil {
		a.termStartJob.dueAt = a.monotonicNow() + rules.FirstPause
		return
	}

	a.outbox.addTerm(term)
	a.terms.current = term
	// A new primary starts its recurring jobs afresh.
	a.inventory.requestSurvey()
	a.maintenance.hooksJob.dueAt = 0
	a.keeper.restartForNewTerm()
	a.terms.rememberIfForced(term)

	for _, earlier := range term.Earlier {
		a.terms.rememberIfForced(earlier)
	}
}
