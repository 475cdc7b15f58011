//go:build linux

package backups

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// report is what the loop has published.
type report struct {
	backup.Summary
	seeds ag.Seeds
	// primary is the role of which it is true.
	primary   bool
	tolerance time.Duration
	databases []databaseReport
	// all counts the user databases, with or without backups.
	all int
}

// databaseReport has the values of one database's metrics.
type databaseReport struct {
	name string
	// known is true if the archive was read. A zero time then means that there is no such backup.
	known, hasLogs                 bool
	full, differential, log, until time.Time
	// untilFull is zero if the log does not grow.
	untilFull time.Duration
	// testable is what a restore test needs to know, if the database is online.
	testable backup.Testable
	online   bool
	// fullHasTDE is false if the store has, or may have, a newest full backup from before TDE.
	fullHasTDE bool
}

// Summary returns the state of the backups from memory, or nil before the loop has run.
func (k *Scheduler) Summary() *backup.Summary {
	r := k.published.Load()
	if r == nil {
		return nil
	}

	s := r.Summary
	if v := k.View.Snapshot(); r.primary != (v.LastRole == ag.RolePrimary) {
		s.Known = false
	}

	return &s
}

func (d *archiver) publish() {
	d.noteUnderway()

	s := d.situation()
	if i := slices.IndexFunc(d.entries, func(e *entry) bool { return e.finished() && e.failure.Failing() }); i >= 0 &&
		!s.Store.Failing() {
		s.Store = d.entries[i].failure
	}

	problems := slices.Concat(d.generalProblems(s), d.lossProblems(), d.certificateProblems(), d.rightsProblems())
	held := d.heldProblem(s)
	if held.Reason != "" && len(d.active) > 0 {
		problems = slices.Insert(problems, 0, held)
	}

	problems = d.withAway(problems)
	r := &report{Summary: rules.Summarize(s, d.active, problems...), primary: d.seenAs.primary, seeds: d.seeds(s)}
	// What was read of the archive stays true while the store fails.
	r.Known = r.Known && d.seen != 0 && d.scanned && (!d.managed() || d.archive != nil)
	if d.managed() {
		r.Store, r.Place = d.policy.Store.Host(), d.policy.Store.Digest()

		r.Archive, r.NeedsNewArchive, r.Running = d.policy.Archive, d.needsNewArchive(), d.progress()
		r.Access, r.NeededSizes, r.Encryption = new(d.access), d.neededSizes(s), d.encryptionReport(s)
		if held.Reason != "" {
			r.Obstacles = []backup.Problem{held}
		}

		r.tolerance = max(d.slots.Tolerance(), d.policy.Tolerance())
		if !d.conflicted() {
			r.NextTry = s.Store.Retry
		}
	}

	for _, e := range d.entries {
		if e.finished() {
			r.SpoolFiles = r.SpoolFiles + 1
			r.SpoolBytes = r.SpoolBytes + e.bytes
		}
	}

	for _, db := range d.active {
		if !db.System {
			r.databases = append(r.databases, d.reportOn(db, s))
		}
	}

	for _, db := range d.databases {
		if !db.System && !db.restored && !d.Config.Containment().System(db.Name) {
			r.all++
		}
	}

	d.published.Store(r)
}

// withAway adds the last problems of the databases that are away. A problem is not solved by being unchecked.
func (d *archiver) withAway(problems []backup.Problem) []backup.Problem {
	for _, p := range cmp.Or(d.published.Load(), &report{}).Problems {
		same := func(x backup.Problem) bool { return x.Database == p.Database && x.Reason == p.Reason }
		if d.names(d.away, p.Database) && !slices.ContainsFunc(problems, same) {
			problems = append(problems, p)
		}
	}

	return problems
}

func (d *archiver) reportOn(db *rules.Database, s rules.Situation) databaseReport {
	out := databaseReport{
		name:    db.Name,
		hasLogs: db.HasLogs(),
		online:  db.State == "",
		testable: backup.Testable{
			Name:      db.Name,
			Bytes:     db.DataBytes + db.Log.Size,
			Encrypted: db.Encrypted || s.Encrypts || len(d.byName[db.Name].thumbprints()) > 0,
			ReadOnly:  db.ReadOnly,
			Logged:    db.HasLogs() && !db.NextLog.IsZero() && !db.LogsPaused(s),
		},
	}
	out.fullHasTDE = db.History != nil && (db.History.Full.TDE || (db.History.Empty() && !db.DataUnderway))
	if lasts, grows := db.UntilFull(s.Free); grows {
		out.untilFull = max(lasts, time.Second)
	}

	switch h := db.History; {
	case !d.managed() || db.State == rules.StateOffline:
	case h == nil:
		// A store that cannot be read proves no backup, and an alert must not depend on reading it.
		out.known = s.Store.Failing()
	case h.Empty():
		out.known = true
	default:
		out.known = true
		out.full = h.Full.Finish
		out.differential = h.Differential.Finish
		out.log = h.Log.Finish
		out.until = h.Until
	}

	return out
}

// generalProblems are those that concern no single database.
func (d *archiver) generalProblems(s rules.Situation) (problems []backup.Problem) {
	if s.Store.Failing() && !d.conflicted() {
		// The spool remembers how long that has lasted before this run.
		severity := backup.SeverityNote
		if s.Now.Sub(s.Store.Since) > d.policy.Tolerance() || d.backlog() > d.policy.Tolerance() {
			severity = backup.SeverityFailing
		}

		problems = append(problems, s.Store.Problem(severity))
	}

	if p, ok := d.conflict.problem(s.Now, d.conflicted()); ok {
		problems = append(problems, p)
	}

	for _, reason := range slices.Sorted(maps.Keys(d.troubles)) {
		p := d.troubles[reason]
		if reason == reasonSurvey && d.managed() && s.Now.Sub(p.Since) > d.policy.Tolerance() {
			p.Severity = backup.SeverityFailing
		}

		problems = append(problems, p)
	}

	return problems
}

func (d *archiver) progress() *backup.Progress {
	if j := d.dataJob(); j != nil {
		return &backup.Progress{Database: j.facts.Name, Step: kindLabel(j.Kind) + " backup", Percent: j.percent}
	}

	if e := d.dataEntry(); e != nil && e.busy {
		return &backup.Progress{
			Database: e.set.Database,
			Step:     "upload of the " + kindLabel(e.set.Kind) + " backup",
			Percent:  e.percent,
		}
	}

	return nil
}
