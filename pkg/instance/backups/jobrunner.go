//go:build linux

package backups

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// logBackupTimeout and dataBackupTimeout cancel a backup that hangs.
	logBackupTimeout  = 12 * time.Hour
	dataBackupTimeout = 72 * time.Hour
	// cheapAttemptTime is how soon a backup must fail to count as refused before it has done any work.
	cheapAttemptTime = 5 * time.Second
)

// jobRunner starts the requested and the scheduled backups, cancels those that must yield, and records their results.
// It keeps the running ones in the jobQueue.
type jobRunner struct {
	*loopState

	files        *spoolFiles
	writer       *backupWriter
	outbox       *outbox
	inventory    *inventory
	openRequests *requestList
	terms        *termTracker
	foreign      *foreignTracker
	queue        *jobQueue
	requests     *requestTracker
}

// beginJobs starts as many backups as there is capacity for: first the requested ones, then the scheduled ones. Nothing
// starts until the databases have been surveyed and the spool has been read.
func (r *jobRunner) beginJobs() {
	if r.inventory.currentSurveyNumber == 0 || !r.outbox.wasScanned {
		return
	}

	r.beginRequests()
	r.queue.wantedLogs = r.beginScheduled(r.queue.wantedLogs)
	r.queue.wantedData = r.beginScheduled(r.queue.wantedData)
}

// beginScheduled starts those of the wanted backups that can begin now, and returns the others.
func (r *jobRunner) beginScheduled(wanted []rules.Choice) []rules.Choice {
	for i := 0; i < len(wanted); {
		choice := wanted[i]

		// If not even an empty database fits, none of the remaining ones does.
		if !r.queue.hasCapacityFor(choice.Kind, 0) {
			break
		}

		if r.queue.hasCapacityFor(choice.Kind, choice.Database.DataBytes) && r.tryBeginJob(choice, nil) {
			wanted = slices.Delete(wanted, i, i+1)
		} else {
			i++
		}
	}

	return wanted
}

// tryBeginJob starts the chosen backup and returns true, or returns false if the backup has to wait. req is the request
// that asked for it, or nil for a scheduled backup.
func (r *jobRunner) tryBeginJob(choice rules.Choice, req *request) bool {
	db := r.inventory.databasesByName[choice.Database.Name]
	isLog := choice.Kind == chain.Log
	encryptor, awaitsCertificate := r.inventory.currentEncryptor()

	// A survey may have replaced the database since the backup was chosen.
	if db == nil || &db.Database != choice.Database {
		return false
	}

	if !r.mayBeginBackup(choice.Kind, db.InGroup) {
		return false
	}

	// Until backups can be encrypted, the only one that runs is a scheduled log backup whose log can be discarded.
	if awaitsCertificate {
		canDiscardLog := isLog && req == nil && db.NeedsNoLog()
		if !canDiscardLog {
			return false
		}
	}

	// A backup of the group's database is filed under the primary's term, so that term must have been read.
	if r.isManaged() && db.InGroup && !r.terms.hasCurrentTerm() {
		return false
	}

	if db.isBackupRunning(choice.Kind) || !r.foreign.ensureForeignBackupsAreKnown(db, choice.Kind) {
		return false
	}

	keepsBackup := r.isManaged() && !awaitsCertificate
	r.startJob(r.newJob(db, choice, req, encryptor), keepsBackup)

	return true
}

// startJob marks a backup as running, and takes it in a worker. If keepsBackup is false, the worker only discards the
// transaction log, so that the log does not fill up on a server whose backups cannot be stored.
func (r *jobRunner) startJob(job *job, keepsBackup bool) {
	db := job.db
	timeout := logBackupTimeout

	if job.Kind == chain.Log {
		db.minSurveyForLogBackup = backupInProgress
	} else {
		db.minSurveyForDataBackup = backupInProgress
		timeout = dataBackupTimeout
		// Only TaskLoop sets onlyScheduledDatabases, for the backups that the operator has requested as tasks.
		isRequestedByUser := job.request != nil && job.request.onlyScheduledDatabases
		job.forecast = db.Forecast(job.Kind, isRequestedByUser)
		job.reserve = rules.Reserve(
			r.inventory.volumes.SpaceFor(v1alpha1.VolumeBackup).Total,
			r.inventory.scheduledDatabases,
		)
		r.Log.Info("Backup was started", "database", db.Name, "kind", string(job.Kind), "copyOnly", job.CopyOnly,
			"why", job.Why.String())
	}

	// Canceling the job cancels only the statement, so that the worker can still describe a backup that has finished.
	var statementCtx context.Context
	statementCtx, job.cancel = context.WithCancelCause(r.ctx)
	r.queue.running = append(r.queue.running, job)
	r.needsReplan = true

	r.startWorker(timeout, func(ctx context.Context) func() {
		defer job.cancel(nil)

		stopForwardingTimeout := context.AfterFunc(ctx, func() { job.cancel(ctx.Err()) })
		defer stopForwardingTimeout()

		if !keepsBackup {
			err := r.writer.discardLog(statementCtx, job)
			return func() { r.recordJobResult(job, nil, err) }
		}

		entry, err := r.writer.takeBackup(ctx, statementCtx, job)

		return func() { r.recordJobResult(job, entry, err) }
	})
}

// isBackupRunning reports whether a backup of that kind is running for the database. Full and differential backups
// count as one kind.
func (db *database) isBackupRunning(kind chain.Kind) bool {
	if kind == chain.Log {
		return db.minSurveyForLogBackup == backupInProgress
	}

	return db.minSurveyForDataBackup == backupInProgress
}

// newJob returns the job for a backup that begins now. encryptor is the thumbprint of the certificate for it, or "".
func (r *jobRunner) newJob(db *database, choice rules.Choice, req *request, encryptor string) *job {
	job := &job{
		Choice:  choice,
		db:      db,
		facts:   db.Facts,
		epoch:   r.serverState.primaryTerm.Epoch,
		request: req,
		began:   r.monotonicNow(),
		set:     r.draftManifest(db, choice),
	}
	job.set.Encryptor = encryptor

	// The backup of a database that is about to join the group is filed with the group's backups.
	if req != nil && req.forGroup && !db.InGroup {
		copyTermInto(&job.set, r.terms.current)
		job.set.Server = ""
	}

	return job
}

// backupInProgress is the value of minSurveyForLogBackup or minSurveyForDataBackup during a backup. No
// survey reaches it.
const backupInProgress = math.MaxInt

// draftManifest returns the manifest of a new backup, with all that is known before the BACKUP statement runs.
func (r *jobRunner) draftManifest(db *database, choice rules.Choice) chain.Set {
	set := chain.Set{
		ID:            r.newID(),
		Kind:          choice.Kind,
		Database:      db.Name,
		Family:        db.Family,
		Server:        r.serverNameInArchive(db),
		CopyOnly:      choice.CopyOnly,
		Zone:          r.policy.Zone,
		Replica:       r.Identity.Pod,
		Run:           r.Run.Nonce,
		DatabaseBytes: db.DataBytes + db.Log.Size,
		LogBytes:      db.Log.Size,
	}
	if db.InGroup {
		copyTermInto(&set, r.terms.current)
	}

	if choice.Kind == chain.Log {
		set.InterimTDE = db.certificatesToName()
	}

	if archive.DatabaseOf(set).HoldsServerSecrets() {
		set.Sealed.Recipient = r.policy.Recipient
	}

	if r.deps.NewestServerSet != nil {
		set.ServerSet = r.deps.NewestServerSet(r.policy.Archive)
	}

	return set
}

// canceledError is the cause of a backup that was canceled for a failover or a shutdown. Its value is the reason.
type canceledError string

func (c canceledError) Error() string { return "the backup was canceled because " + string(c) }

// cancelJobsThatMustYield cancels the backups that would delay a failover or a shutdown, or fill a volume.
func (r *jobRunner) cancelJobsThatMustYield() {
	for _, job := range r.queue.running {
		if why := r.whyMustCancel(job); why != "" {
			job.cancel(canceledError(why))
		}
	}

	r.freeSpaceForWrites()
}

// recordJobResult records the outcome of a BACKUP statement that has ended, and removes its job. spooled is the backup
// that it has left in the spool, or nil. A request for the backup learns of a failure now, but of a success only after
// the upload.
func (r *jobRunner) recordJobResult(endedJob *job, spooled *spooledBackup, err error) {
	r.queue.running = slices.DeleteFunc(r.queue.running, func(j *job) bool { return j == endedJob })

	// A survey reads the state of the databases. The next backup of this kind waits for a survey that shows the effect
	// of the ended one.
	db := endedJob.db
	if endedJob.Kind == chain.Log {
		db.minSurveyForLogBackup = r.inventory.surveysBegun + 1
	} else {
		db.minSurveyForDataBackup = r.inventory.surveysBegun + 1
		db.neededSizes = endedJob.neededVolumeSizes
	}

	if spooled != nil {
		r.outbox.addBackup(spooled)
		db.unnamedTDE = without(db.unnamedTDE, spooled.set.Certificates()...)
	}

	switch {
	case err == nil && spooled == nil: // The log was discarded.
		db.RecordBackup(endedJob.Choice, chain.Set{Start: r.now()}, chain.LSN{})
		return
	case err == nil:
		spooled.request = endedJob.request
		db.RecordBackup(endedJob.Choice, spooled.set, endedJob.facts.Log.End)

		return
	case errors.Is(err, errRestoredCopy):
		db.isRestoredCopy = true
	case isPostponed(err):
		r.Log.Info(
			"Backup is postponed", "database", endedJob.facts.Name, "kind", string(endedJob.Kind), "err", err.Error(),
		)
	default:
		err = r.recordJobFailure(endedJob, err)
	}

	r.requests.recordRequestResult(endedJob.request, chain.Set{}, err)
}

// recordJobFailure records a failed backup in the status, the metrics and the log. It returns the error as the status
// shows it, with a remedy.
func (r *jobRunner) recordJobFailure(job *job, err error) error {
	explained := r.explainFailure(job, err)
	isData := job.Kind != chain.Log

	// A lack of space raises the estimate for the next attempt. Msg 3202 can also mean a failing disk, so it raises the
	// estimate only up to the size of the database.
	wasCanceledForSpace := job.costAtCancel.Takes > 0
	mayHaveFilledVolume := isData && hasMessage(err, msgCannotWrite) && job.expectedCost.File < job.facts.DataBytes
	if wasCanceledForSpace || mayHaveFilledVolume {
		job.db.RecordCanceledForSpace(job.Kind, job.expectedCost, job.costAtCancel)
	}

	failure := &job.db.LogFailure
	if isData {
		failure = &job.db.DataFailure
	}

	// A cancellation is recorded only for a scheduled data backup, and never replaces the report of damaged pages.
	recordsCancellation := isData && job.request == nil && failure.Reason != rules.ReasonDamagedPages
	if explained.reason != rules.ReasonCanceled || recordsCancellation {
		isDamaged := explained.reason == rules.ReasonDamagedPages
		hasTakenSpace := wasCanceledForSpace || hasMessage(err, msgCannotWrite)
		failure.IsCostly = isDamaged || hasTakenSpace || r.monotonicNow()-job.began > cheapAttemptTime
		explained.recordIn(failure, r.now())

		// Another backup is no cure for damage, and would hide the restore.
		if !isDamaged {
			failure.OfferRetry(advice.For(r.Config.Namespace, r.Config.Name).BackUpDatabase(job.facts.Name))
		}
	}

	r.failureCounter.WithLabelValues(kindLabel(job.Kind), explained.reason).Inc()
	r.Log.Warn("Backup failed", "database", job.facts.Name, "kind", string(job.Kind), "err", err.Error())

	return explained
}

// isPostponed reports whether a backup failed only because the database's state has changed since the survey, or
// another operation is using it. That does not count as a failure, because the next survey shows which backup to take.
func isPostponed(err error) bool {
	return mssql.AsError(err).Kind == ag.ErrGuard ||
		hasMessage(err, msgOtherOperationRunning, msgNoDifferentialBase, msgSimpleRecovery, msgNoLogChain)
}

// explainFailure turns the error of a backup into a message and a remedy for the status. The text leaves out the
// backup's ID, so that it stays the same while the failure repeats.
func (r *jobRunner) explainFailure(job *job, err error) *explainedError {
	var explained *explainedError

	var canceled canceledError
	what := job.String()
	commands := advice.For(r.Config.Namespace, r.Config.Name)

	switch {
	case errors.As(err, &explained):
		return explained
	case errors.As(err, &canceled):
		return &explainedError{
			reason:  rules.ReasonCanceled,
			message: what + " was canceled because " + string(canceled),
		}
	case hasMessage(err, msgDamagedPage, msgDamagedLog):
		return r.explainDamage(job, hasMessage(err, msgDamagedLog))
	case hasMessage(err, msgCertificateExpired):
		return &explainedError{
			reason:  rules.ReasonBackupFailed,
			message: what + " cannot be encrypted, because the certificate has expired",
			steps: []advice.Step{
				advice.Do("Put a valid one into the Secret of spec.encryption.certificateSecretRef", ""),
			},
		}
	case errors.Is(err, syscall.ENOSPC), hasMessage(err, msgCannotWrite):
		return &explainedError{
			reason: rules.ReasonNoSpace,
			message: fmt.Sprintf("%s cannot be written: the %s volume of %s is full or fails",
				what, r.volumeFor(v1alpha1.VolumeBackup), r.Identity.Pod),
			steps: r.stepsToExpand(v1alpha1.VolumeBackup),
		}
	}

	// Keep only SQL Server's first message, and hide the backup's ID.
	cause, _, _ := strings.Cut(strings.ReplaceAll(err.Error(), job.set.ID, "*"), " | ")

	return &explainedError{
		reason:  rules.ReasonBackupFailed,
		message: what + " fails: " + cause,
		steps:   []advice.Step{advice.Look("Read the error log", commands.Logs())},
	}
}

// beginRequests starts as many of the requested backups as there is capacity for. Within one request, the databases are
// backed up in order.
func (r *jobRunner) beginRequests() {
	for _, req := range slices.Clone(r.openRequests.all) {
		// A new request gets its list of databases from the first survey that began after it.
		if r.inventory.currentSurveyNumber >= req.minSurveyNumber && req.backupCount == 0 {
			r.requests.resolveDatabases(req)
		}

		for len(req.waitingDatabases) > 0 && slices.Contains(r.openRequests.all, req) {
			next := req.waitingDatabases[0]
			if !r.queue.hasCapacityFor(req.kindFor(next), next.DataBytes) || !r.beginNextBackupOf(req) {
				break
			}

			req.waitingDatabases = req.waitingDatabases[1:]
		}
	}
}

// beginNextBackupOf starts the backup of the next database that waits in a request. If that backup is impossible, it
// records the failure instead. In both cases it returns true, and the caller moves on to the next database. It returns
// false if the backup has to wait.
func (r *jobRunner) beginNextBackupOf(req *request) bool {
	db := req.waitingDatabases[0]
	situation := r.queue.currentSituation()
	kind := req.kindFor(db)

	choice := rules.Choice{Database: &db.Database, Kind: chain.Log}
	if kind == chain.Full {
		choice = db.FullBackup(situation, rules.Requested)
		// A copy-only backup starts no log chain, so the moments after it could not be restored.
		isFirst := db.History != nil && db.History.Empty()
		startsLogChain := db.HasLogs() && (db.NextLogBackupLSN.IsZero() || isFirst)
		choice.CopyOnly = choice.CopyOnly || (req.copyOnly && !startsLogChain)
	}

	if why := r.requests.whyImpossible(req, db, situation); why != "" {
		err := fmt.Errorf("cannot take a %s backup of %s: %s", kindLabel(kind), db.Name, why)
		r.requests.recordRequestResult(req, chain.Set{}, err)

		return true
	}

	// A backup that is filed with the group's backups needs the primary's current term.
	if req.forGroup && (!r.serverState.hasAuthority || !r.terms.hasCurrentTerm()) {
		return false
	}

	if !r.tryBeginJob(choice, req) {
		return false
	}

	if req.progress != nil {
		req.progress("backing up "+db.Name, 100*req.endedCount/req.backupCount)
	}

	return true
}
