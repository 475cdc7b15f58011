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
	// longestLog and longestData end a backup that hangs.
	longestLog  = 12 * time.Hour
	longestData = 72 * time.Hour
)

// lanes holds the backups that run, and those that wait.
type lanes struct {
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
	// keyed is true if the database may have got an encryption key since the survey. certificate names
	// the one for the backup.
	keyed       bool
	certificate string
	budget
	request *request
	began   time.Duration
	percent int
	cancel  context.CancelCauseFunc
}

func (j *job) String() string { return "the " + kindLabel(j.Kind) + " backup of " + j.facts.Name }

// plan chooses the scheduled backups. It passes over a database whose facts are older than its last backup.
func (d *archiver) plan() {
	d.wantedLogs = nil

	d.wantedData = nil
	d.foreignPlanned = true
	if d.seen == 0 || d.policy.Mode == backup.ModeExternal {
		return
	}

	s := d.situation()
	d.noteUnderway()

	for _, db := range d.databases {
		if db.skipped != "" {
			continue
		}

		db.DeclaredTDE = d.DeclaredTDE(db.Name)
		if c, ok := db.NextLogBackup(s); ok && d.seen >= db.logFrom && !d.disturbsCopies(c) {
			d.wantedLogs = append(d.wantedLogs, c)
		}

		if c, ok := db.NextDataBackup(s); ok && d.seen >= db.dataFrom && !d.disturbsCopies(c) {
			d.wantedData = append(d.wantedData, c)
		} else if f := &db.DataFailure; !ok && f.Reason == rules.ReasonCanceled && !f.Waits(s.Now) && !db.DataUnderway {
			*f = rules.Failure{} // it is not needed any more
		}
	}

	rules.Order(d.wantedLogs, s.Free)
	rules.Order(d.wantedData, s.Free)
}

// disturbsCopies reports whether a scheduled backup must wait for the secondaries that restore its
// database. After a newer data backup they would start again, and a log backup in the group takes log
// that one still needs to join (1478).
func (d *archiver) disturbsCopies(c rules.Choice) bool {
	return c.Why == rules.Scheduled &&
		(c.Kind == chain.Log) == c.Database.Grouped &&
		d.Copying != nil &&
		d.Copying(c.Database.Name)
}

func (d *archiver) noteUnderway() {
	for _, db := range d.databases {
		db.DataUnderway = false
	}

	for _, j := range d.jobs {
		j.db.DataUnderway = j.db.DataUnderway || j.Kind != chain.Log
	}

	for _, e := range d.entries {
		if db := d.databaseOf(e.set); db != nil && e.set.Kind != chain.Log {
			db.DataUnderway = true
		}
	}
}

func (d *archiver) dataJob() *job {
	if i := slices.IndexFunc(d.jobs, func(j *job) bool { return j.Kind != chain.Log }); i >= 0 {
		return d.jobs[i]
	}

	return nil
}

// beginJobs fills the lanes: requests first.
func (d *archiver) beginJobs() {
	if d.seen == 0 || !d.scanned {
		return
	}

	d.beginRequests()

	for _, wanted := range []*[]rules.Choice{&d.wantedLogs, &d.wantedData} {
		for i := 0; i < len(*wanted) && d.hasRoom((*wanted)[i].Kind, 0); {
			if c := (*wanted)[i]; d.hasRoom(c.Kind, c.Database.DataBytes) && d.begin(c, nil) {
				*wanted = slices.Delete(*wanted, i, i+1)
			} else {
				i++
			}
		}
	}
}

// begin starts a backup, unless it has to wait.
func (d *archiver) begin(c rules.Choice, r *request) bool {
	db := d.byName[c.Database.Name]

	isLog := c.Kind == chain.Log
	certificate, held := d.encryptor()
	switch {
	case db == nil || &db.Database != c.Database,
		!d.mayBegin(c.Kind, db.Grouped),
		held && (!isLog || r != nil || !db.NeedsNoLog()):
		return false
	case d.managed() && db.Grouped && d.term.Epoch != d.standing.office.Epoch:
		return false
	case isLog && db.logFrom == running, !isLog && db.dataFrom == running, !d.knowsForeign(db, c.Kind):
		return false
	}

	j := &job{
		Choice:  c,
		db:      db,
		facts:   db.Facts,
		epoch:   d.standing.office.Epoch,
		request: r,
		began:   d.mono(),
		set:     d.draft(db, c),
	}
	j.set.Encryptor, j.keyed = certificate, d.newestCertificate() != ""
	if d.Omit.Has("quiet") {
		j.facts.Quiet = chain.Quiet{}
	}

	if r != nil && r.forGroup && !db.Grouped {
		inTerm(&j.set, d.term)
		j.set.Server = ""
	}

	limit := longestLog
	if isLog {
		db.logFrom = running
	} else {
		db.dataFrom = running
		limit = longestData
		j.forecast, j.reserve = db.Forecast(c.Kind, r != nil && r.scheduled),
			rules.Reserve(d.space.Of(v1alpha1.VolumeBackup).Total, d.active)
		d.Log.Info("Backup was started", "database", db.Name, "kind", string(c.Kind), "copyOnly", c.CopyOnly, "why",
			c.Why.String())
	}

	var statement context.Context
	statement, j.cancel = context.WithCancelCause(d.ctx)
	d.jobs = append(d.jobs, j)
	d.changed = true
	managed := d.managed() && !held
	d.spawn(limit, func(ctx context.Context) func() {
		defer j.cancel(nil)
		defer context.AfterFunc(ctx, func() { j.cancel(ctx.Err()) })()

		if !managed {
			err := d.discard(statement, j)
			return func() { d.ended(j, nil, err) }
		}

		e, err := d.take(ctx, statement, j)

		return func() { d.ended(j, e, err) }
	})

	return true
}

// running is the value of logFrom and dataFrom during a backup.
const running = math.MaxInt

// draft returns what is known of a manifest before the statement.
func (d *archiver) draft(db *database, c rules.Choice) chain.Set {
	s := chain.Set{
		ID:            d.newID(),
		Kind:          c.Kind,
		Database:      db.Name,
		Family:        db.Family,
		Server:        d.serverOf(db),
		CopyOnly:      c.CopyOnly,
		Zone:          d.policy.Zone,
		Replica:       d.Identity.Pod,
		Run:           d.Run.Nonce,
		DatabaseBytes: db.DataBytes + db.Log.Size,
		LogBytes:      db.Log.Size,
	}
	if db.Grouped {
		inTerm(&s, d.term)
	}

	return s
}

// serverOf names the server of a database outside the group. The databases of an instance have none.
func (d *archiver) serverOf(db *database) string {
	if db.Grouped || d.Config.Group == "" {
		return ""
	}

	return d.Identity.Pod
}

// databaseOf returns the database of a set, if this server has it.
func (d *archiver) databaseOf(s chain.Set) *database {
	if db := d.byName[s.Database]; db != nil && db.Family == s.Family && d.serverOf(db) == s.Server {
		return db
	}

	return nil
}

// canceled is the cause of a backup that gave way.
type canceled string

func (c canceled) Error() string { return "the backup was canceled because " + string(c) }

// watchJobs cancels the backups that must give way.
func (d *archiver) watchJobs() {
	for _, j := range d.jobs {
		if why := d.mustEnd(j); why != "" {
			j.cancel(canceled(why))
		}
	}

	d.watchSpace()
}

// ended enters the result of a job. e is what it has left in the spool, or nil.
func (d *archiver) ended(j *job, e *entry, err error) {
	d.jobs = slices.DeleteFunc(d.jobs, func(x *job) bool { return x == j })

	from := &j.db.logFrom
	failure := &j.db.LogFailure
	if j.Kind != chain.Log {
		from = &j.db.dataFrom
		failure = &j.db.DataFailure
		j.db.sizes = j.sizes
	}

	*from = d.surveys + 1
	if e != nil {
		d.add(e)
	}

	switch {
	case err == nil && e == nil:
		j.db.Took(j.Choice, chain.Set{Start: d.now()}, chain.LSN{})
		return
	case err == nil:
		e.request = j.request
		j.db.Took(j.Choice, e.set, j.facts.Log.End)

		return
	case errors.Is(err, errRestoredCopy):
		j.db.restored = true
	case givesWay(err):
		d.Log.Info("Backup is postponed", "database", j.facts.Name, "kind", string(j.Kind), "err", err.Error())
	default:
		r := d.explain(j, err)
		// Msg 3202 can also mean a failing disk, so it raises the estimate only up to the size of the database.
		if j.took.Takes > 0 ||
			(j.Kind != chain.Log && has(err, msgCannotWrite) && j.expected.File < j.facts.DataBytes) {
			j.db.GaveWay(j.Kind, j.expected, j.took)
		}

		if r.reason != rules.ReasonCanceled ||
			(j.Kind != chain.Log && j.request == nil && failure.Reason != rules.ReasonDamagedPages) {
			failure.Record(d.now(), r.reason, r.message, r.remedy)
		}

		d.failures.WithLabelValues(kindLabel(j.Kind), r.reason).Inc()
		d.Log.Warn("Backup failed", "database", j.facts.Name, "kind", string(j.Kind), "err", err.Error())
		err = r
	}

	d.answer(j.request, chain.Set{}, err)
}
