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
	// userDatabaseCount counts the user databases, with or without backups.
	userDatabaseCount int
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
func (s *Scheduler) Summary() *backup.Summary {
	r := s.published.Load()
	if r == nil {
		return nil
	}

	current := r.Summary
	if v := s.View.Snapshot(); r.primary != (v.LastRole == ag.RolePrimary) {
		current.Known = false
	}

	return &current
}

func (a *archiver) publishReport() {
	a.markDataBackupsUnderway()

	s := a.currentSituation()
	if i := slices.IndexFunc(a.entries, func(e *entry) bool { return e.isFinished() && e.failure.Failing() }); i >= 0 &&
		!s.Store.Failing() {
		s.Store = a.entries[i].failure
	}

	problems := slices.Concat(a.generalProblems(s), a.lossProblems(), a.certificateProblems(), a.rightsProblems())
	held := a.awaitsEncryptionProblem(s)
	if held.Reason != "" && len(a.active) > 0 {
		problems = slices.Insert(problems, 0, held)
	}

	problems = a.addProblemsOfTemporarilySkipped(problems)
	r := &report{
		Summary: rules.Summarize(s, a.active, problems...),
		primary: a.surveyedScope.primary,
		seeds:   a.computeSeeds(s),
	}
	// What was read of the archive stays true while the store fails.
	r.Known = r.Known && a.currentSurvey != 0 && a.scanned && (!a.isManaged() || a.archive != nil)
	if a.isManaged() {
		r.Store, r.Place = a.policy.Store.Host(), a.policy.Store.Digest()

		r.Archive, r.NeedsNewArchive, r.Running = a.policy.Archive, a.needsNewArchive(), a.dataBackupProgress()
		r.Access, r.NeededSizes, r.Encryption = new(a.access), a.neededSizes(s), a.encryptionReport(s)
		if held.Reason != "" {
			r.Obstacles = []backup.Problem{held}
		}

		r.tolerance = max(a.slots.Tolerance(), a.policy.Tolerance())
		if !a.hasConflict() {
			r.NextTry = s.Store.Retry
		}
	}

	for _, e := range a.entries {
		if e.isFinished() {
			r.SpoolFiles = r.SpoolFiles + 1
			r.SpoolBytes = r.SpoolBytes + e.bytes
		}
	}

	for _, db := range a.active {
		if !db.System {
			r.databases = append(r.databases, a.reportOn(db, s))
		}
	}

	for _, db := range a.databases {
		if !db.System && !db.restored && !a.Config.Containment().System(db.Name) {
			r.userDatabaseCount++
		}
	}

	a.published.Store(r)
}

// addProblemsOfTemporarilySkipped adds the last problems of the databases that are away. A problem is not
// solved by being unchecked.
func (a *archiver) addProblemsOfTemporarilySkipped(problems []backup.Problem) []backup.Problem {
	for _, p := range cmp.Or(a.published.Load(), &report{}).Problems {
		same := func(x backup.Problem) bool { return x.Database == p.Database && x.Reason == p.Reason }
		if a.containsName(a.temporarilySkipped, p.Database) && !slices.ContainsFunc(problems, same) {
			problems = append(problems, p)
		}
	}

	return problems
}

func (a *archiver) reportOn(db *rules.Database, s rules.Situation) databaseReport {
	out := databaseReport{
		name:    db.Name,
		hasLogs: db.HasLogs(),
		online:  db.State == "",
		testable: backup.Testable{
			Name:      db.Name,
			Bytes:     db.DataBytes + db.Log.Size,
			Encrypted: db.Encrypted || s.Encrypts || len(a.byName[db.Name].tailThumbprints()) > 0,
			ReadOnly:  db.ReadOnly,
			Logged:    db.HasLogs() && !db.NextLog.IsZero() && !db.LogsPaused(s),
		},
	}
	out.fullHasTDE = db.History != nil && (db.History.Full.TDE || (db.History.Empty() && !db.DataUnderway))
	if lasts, grows := db.UntilFull(s.Free); grows {
		out.untilFull = max(lasts, time.Second)
	}

	switch h := db.History; {
	case !a.isManaged() || db.State == rules.StateOffline:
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
func (a *archiver) generalProblems(s rules.Situation) (problems []backup.Problem) {
	if s.Store.Failing() && !a.hasConflict() {
		// The spool remembers how long that has lasted before this run.
		severity := backup.SeverityNote
		if s.Now.Sub(s.Store.Since) > a.policy.Tolerance() || a.logBacklog() > a.policy.Tolerance() {
			severity = backup.SeverityFailing
		}

		problems = append(problems, s.Store.Problem(severity))
	}

	if p, ok := a.conflict.asProblem(s.Now, a.hasConflict()); ok {
		problems = append(problems, p)
	}

	for _, reason := range slices.Sorted(maps.Keys(a.problemsByReason)) {
		p := a.problemsByReason[reason]
		if reason == reasonSurvey && a.isManaged() && s.Now.Sub(p.Since) > a.policy.Tolerance() {
			p.Severity = backup.SeverityFailing
		}

		problems = append(problems, p)
	}

	return problems
}

func (a *archiver) dataBackupProgress() *backup.Progress {
	if j := a.dataJob(); j != nil {
		return &backup.Progress{Database: j.facts.Name, Step: kindLabel(j.Kind) + " backup", Percent: j.percent}
	}

	if e := a.dataEntry(); e != nil && e.busy {
		return &backup.Progress{
			Database: e.set.Database,
			Step:     "upload of the " + kindLabel(e.set.Kind) + " backup",
			Percent:  e.percent,
		}
	}

	return nil
}
