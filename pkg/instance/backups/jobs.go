//go:build linux

package backups

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

const (
	// logBackupTimeout and dataBackupTimeout end a backup that hangs.
	logBackupTimeout  = 12 * time.Hour
	dataBackupTimeout = 72 * time.Hour
)

// jobQueue holds the backups that run, and those that wait.
type jobQueue struct {
	jobs []*job
	// wanted are the scheduled backups, the most urgent first.
	wantedLogs, wantedData []rules.Choice
}

// job is one BACKUP statement.
type job struct {
	rules.Choice
	db *database
	// facts are those on which it was chosen.
	facts rules.Facts
	// set is the manifest as far as it is known before the statement.
	set   chain.Set
	epoch int64
	// mayHaveNewKey is true if the database may have got an encryption key since the survey. certificate names
	// the one for the backup.
	mayHaveNewKey bool
	certificate   string
	spaceBudget
	request *request
	began   time.Duration
	percent int
	cancel  context.CancelCauseFunc
}

func (j *job) String() string { return "the " + kindLabel(j.Kind) + " backup of " + j.facts.Name }

// planBackups chooses the scheduled backups. It passes over a database whose facts are older than its last backup.
func (a *archiver) planBackups() {
	a.wantedLogs = nil

	a.wantedData = nil
	a.foreignPlanned = true
	if a.currentSurvey == 0 || a.policy.Mode == backup.ModeExternal {
		return
	}

	s := a.currentSituation()
	a.markDataBackupsUnderway()

	for _, db := range a.databases {
		if db.skipReason != "" {
			continue
		}

		db.DeclaredTDE = a.DeclaredTDE(db.Name)
		if c, ok := db.NextLogBackup(s); ok && a.currentSurvey >= db.nextLogFromSurvey && !a.wouldDisturbCopies(c) {
			a.wantedLogs = append(a.wantedLogs, c)
		}

		if c, ok := db.NextDataBackup(s); ok && a.currentSurvey >= db.nextDataFromSurvey && !a.wouldDisturbCopies(c) {
			a.wantedData = append(a.wantedData, c)
		} else if f := &db.DataFailure; !ok && f.Reason == rules.ReasonCanceled && !f.Waits(s.Now) && !db.DataUnderway {
			*f = rules.Failure{} // it is not needed any more
		}
	}

	rules.Order(a.wantedLogs, s.Free)
	rules.Order(a.wantedData, s.Free)
}

// wouldDisturbCopies reports whether a scheduled backup must wait for the secondaries that restore its
// database. After a newer data backup they would start again, and a log backup in the group takes log
// that one still needs to join (1478).
func (a *archiver) wouldDisturbCopies(c rules.Choice) bool {
	return c.Why == rules.Scheduled &&
		(c.Kind == chain.Log) == c.Database.Grouped &&
		a.Copying != nil &&
		a.Copying(c.Database.Name)
}

func (a *archiver) markDataBackupsUnderway() {
	for _, db := range a.databases {
		db.DataUnderway = false
	}

	for _, j := range a.jobs {
		j.db.DataUnderway = j.db.DataUnderway || j.Kind != chain.Log
	}

	for _, e := range a.entries {
		if db := a.databaseOf(e.set); db != nil && e.set.Kind != chain.Log {
			db.DataUnderway = true
		}
	}
}

func (a *archiver) dataJob() *job {
	if i := slices.IndexFunc(a.jobs, func(j *job) bool { return j.Kind != chain.Log }); i >= 0 {
		return a.jobs[i]
	}

	return nil
}

// beginJobs fills the lanes: requests first.
func (a *archiver) beginJobs() {
	if a.currentSurvey == 0 || !a.scanned {
		return
	}

	a.beginRequests()

	for _, wanted := range []*[]rules.Choice{&a.wantedLogs, &a.wantedData} {
		for i := 0; i < len(*wanted) && a.hasCapacityFor((*wanted)[i].Kind, 0); {
			if c := (*wanted)[i]; a.hasCapacityFor(c.Kind, c.Database.DataBytes) && a.tryBeginJob(c, nil) {
				*wanted = slices.Delete(*wanted, i, i+1)
			} else {
				i++
			}
		}
	}
}

// tryBeginJob starts a backup, unless it has to wait.
func (a *archiver) tryBeginJob(c rules.Choice, r *request) bool {
	db := a.byName[c.Database.Name]

	isLog := c.Kind == chain.Log
	certificate, held := a.currentEncryptor()
	switch {
	case db == nil || &db.Database != c.Database,
		!a.mayBegin(c.Kind, db.Grouped),
		held && (!isLog || r != nil || !db.NeedsNoLog()):
		return false
	case a.isManaged() && db.Grouped && a.term.Epoch != a.serverState.primaryTerm.Epoch:
		return false
	case isLog && db.nextLogFromSurvey == backupInProgress,
		!isLog && db.nextDataFromSurvey == backupInProgress,
		!a.ensureForeignIsCurrent(db, c.Kind):
		return false
	}

	j := &job{
		Choice:  c,
		db:      db,
		facts:   db.Facts,
		epoch:   a.serverState.primaryTerm.Epoch,
		request: r,
		began:   a.monotonicNow(),
		set:     a.draftManifest(db, c),
	}
	j.set.Encryptor, j.mayHaveNewKey = certificate, a.newestCertificate() != ""
	if a.Omit.Has("quiet") {
		j.facts.Quiet = chain.Quiet{}
	}

	if r != nil && r.forGroup && !db.Grouped {
		copyTermInto(&j.set, a.term)
		j.set.Server = ""
	}

	limit := logBackupTimeout
	if isLog {
		db.nextLogFromSurvey = backupInProgress
	} else {
		db.nextDataFromSurvey = backupInProgress
		limit = dataBackupTimeout
		j.forecast, j.reserve = db.Forecast(c.Kind, r != nil && r.scheduled),
			rules.Reserve(a.space.Of(v1alpha1.VolumeBackup).Total, a.active)
		a.Log.Info("Backup was started", "database", db.Name, "kind", string(c.Kind), "copyOnly", c.CopyOnly, "why",
			c.Why.String())
	}

	var statement context.Context
	statement, j.cancel = context.WithCancelCause(a.ctx)
	a.jobs = append(a.jobs, j)
	a.needsReplan = true
	managed := a.isManaged() && !held
	a.startWorker(limit, func(ctx context.Context) func() {
		defer j.cancel(nil)
		defer context.AfterFunc(ctx, func() { j.cancel(ctx.Err()) })()

		if !managed {
			err := a.discardLog(statement, j)
			return func() { a.recordJobResult(j, nil, err) }
		}

		e, err := a.takeBackup(ctx, statement, j)

		return func() { a.recordJobResult(j, e, err) }
	})

	return true
}

// backupInProgress is the value of nextLogFromSurvey and nextDataFromSurvey during a backup.
const backupInProgress = math.MaxInt

// draftManifest returns what is known of a manifest before the statement.
func (a *archiver) draftManifest(db *database, c rules.Choice) chain.Set {
	s := chain.Set{
		ID:            a.newID(),
		Kind:          c.Kind,
		Database:      db.Name,
		Family:        db.Family,
		Server:        a.serverOf(db),
		CopyOnly:      c.CopyOnly,
		Zone:          a.policy.Zone,
		Replica:       a.Identity.Pod,
		Run:           a.Run.Nonce,
		DatabaseBytes: db.DataBytes + db.Log.Size,
		LogBytes:      db.Log.Size,
	}
	if db.Grouped {
		copyTermInto(&s, a.term)
	}

	return s
}

// serverOf names the server of a database outside the group. The databases of an instance have none.
func (a *archiver) serverOf(db *database) string {
	if db.Grouped || a.Config.Group == "" {
		return ""
	}

	return a.Identity.Pod
}

// databaseOf returns the database of a set, if this server has it.
func (a *archiver) databaseOf(s chain.Set) *database {
	if db := a.byName[s.Database]; db != nil && db.Family == s.Family && a.serverOf(db) == s.Server {
		return db
	}

	return nil
}

// canceledError is the cause of a backup that gave way.
type canceledError string

func (c canceledError) Error() string { return "the backup was canceled because " + string(c) }

// cancelJobsThatMustYield cancels the backups that must give way.
func (a *archiver) cancelJobsThatMustYield() {
	for _, j := range a.jobs {
		if why := a.whyMustCancel(j); why != "" {
			j.cancel(canceledError(why))
		}
	}

	a.watchSpace()
}

// recordJobResult enters the result of a job. e is what it has left in the spool, or nil.
func (a *archiver) recordJobResult(j *job, e *entry, err error) {
	a.jobs = slices.DeleteFunc(a.jobs, func(x *job) bool { return x == j })

	from := &j.db.nextLogFromSurvey
	failure := &j.db.LogFailure
	if j.Kind != chain.Log {
		from = &j.db.nextDataFromSurvey
		failure = &j.db.DataFailure
		j.db.neededSizes = j.sizes
	}

	*from = a.surveysBegun + 1
	if e != nil {
		a.addEntry(e)
	}

	switch {
	case err == nil && e == nil:
		j.db.Took(j.Choice, chain.Set{Start: a.now()}, chain.LSN{})
		return
	case err == nil:
		e.request = j.request
		j.db.Took(j.Choice, e.set, j.facts.Log.End)

		return
	case errors.Is(err, errRestoredCopy):
		j.db.restored = true
	case isPostponed(err):
		a.Log.Info("Backup is postponed", "database", j.facts.Name, "kind", string(j.Kind), "err", err.Error())
	default:
		r := a.explainFailure(j, err)
		// Msg 3202 can also mean a failing disk, so it raises the estimate only up to the size of the database.
		if j.costAtCancel.Takes > 0 ||
			(j.Kind != chain.Log && hasMessage(err, msgCannotWrite) && j.expected.File < j.facts.DataBytes) {
			j.db.GaveWay(j.Kind, j.expected, j.costAtCancel)
		}

		if r.reason != rules.ReasonCanceled ||
			(j.Kind != chain.Log && j.request == nil && failure.Reason != rules.ReasonDamagedPages) {
			failure.Record(a.now(), r.reason, r.message, r.remedy)
		}

		a.failures.WithLabelValues(kindLabel(j.Kind), r.reason).Inc()
		a.Log.Warn("Backup failed", "database", j.facts.Name, "kind", string(j.Kind), "err", err.Error())
		err = r
	}

	a.recordRequestResult(j.request, chain.Set{}, err)
}
