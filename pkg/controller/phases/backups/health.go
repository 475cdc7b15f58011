package backups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// conflictLasts is how long the condition reports that another cluster wrote to the previous archive.
const conflictLasts = 24 * time.Hour

// precedence lists the reasons for which BackupsHealthy is false. The first that applies wins.
var precedence = []string{
	v1alpha1.ReasonBackupsMissing, v1alpha1.ReasonBackupsFailing, v1alpha1.ReasonBackupConflict,
	v1alpha1.ReasonManagerTooOld,
	v1alpha1.ReasonRestoreUnproven,
}

// finding is a problem with the reason that it gives the condition. A note has no reason.
type finding struct {
	reason string
	v1alpha1.BackupProblem
}

func (x finding) rank() int {
	if i := slices.Index(precedence, x.reason); i >= 0 {
		return i
	}

	return len(precedence)
}

// totals adds up the summaries of all instance managers.
type totals struct {
	databases, waiting, moreProblems int
	lastFull                         time.Time
	// unknown says why the primary's summary proves nothing, or is "". unchecked lists the other replicas
	// for which that is so.
	unknown   string
	unchecked []string
}

// health returns the conditions and status.backup. No text has an age or a time that moves with log backups.
func (f facts) health() scope.BackupReport {
	before := f.server.Status()
	t := f.totals()
	found := f.findings()
	was := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionBackupsHealthy)

	healthy := f.healthy(t, found)
	report := scope.BackupReport{Status: f.status(t, found, before.Backup)}
	switch unproven := healthy.Status == metav1.ConditionUnknown; {
	case unproven && was == nil && !f.wanted():
		// Without a policy, the condition begins with the first report, which older instance managers never send.
		return report
	case unproven && was != nil && was.Status == metav1.ConditionFalse && f.primary() == nil && scope.Started(f.server):
		// A problem is not solved by being unchecked.
		healthy, report.Status = *was, f.status(t, nil, before.Backup)
		if before.Backup != nil {
			report.Status = cmp.Or(report.Status, &v1alpha1.BackupStatus{})
			report.Status.Problems = before.Backup.Problems
		}
	}

	healthy.Type = v1alpha1.ConditionBackupsHealthy
	report.Conditions = append(f.databasesBackedUp(t, healthy), healthy)
	if f.wanted() && scope.Started(f.server) {
		failing := healthy.Reason == v1alpha1.ReasonBackupsFailing || t.unknown != ""
		report.Failing = &failing
	}

	return report
}

// wanted reports whether the operator takes the backups, or is asked to.
func (f facts) wanted() bool { return managed(f.Policy) || f.server.Spec.Backup.Managed() }

func (f facts) totals() totals {
	t := totals{unknown: f.whyUnknown()}
	for _, r := range f.withData() {
		s := f.summary(r)
		if s != nil {
			t.moreProblems += s.MoreProblems
		}

		if s == nil || !s.Known {
			t.unchecked = append(t.unchecked, r.Name)
			continue
		}

		t.databases = t.databases + s.Databases
		t.waiting = t.waiting + s.Waiting
		if !s.LastFull.IsZero() && (t.lastFull.IsZero() || s.LastFull.Before(t.lastFull)) {
			t.lastFull = s.LastFull
		}
	}

	return t
}

// whyUnknown says why the absence of problems proves nothing, or returns "".
func (f facts) whyUnknown() string {
	p := f.primary()
	switch {
	case f.wanted() && !managed(f.Policy):
		return "the instance managers do not have the backup policy yet"
	case f.Primary == "" || f.Moving:
		return "the backups cannot be checked, because there is no primary now"
	case p == nil:
		return "the backups cannot be checked, because " + f.Primary + " does not respond"
	}

	s := f.summary(p)
	if s == nil {
		return p.Name + " has not reported on the current backup policy yet"
	}

	// Right after a promotion, the summary can still be that of a secondary.
	if !s.Known ||
		(managed(f.Policy) &&
			s.Databases == 0 &&
			slices.ContainsFunc(p.Local.UserDatabases, func(d ag.UserDatabase) bool {
				return d.Grouped &&
					!slices.ContainsFunc(f.Policy.Excluded, func(name string) bool {
						return strings.EqualFold(name, d.Name)
					})
			})) {
		return p.Name + " has not checked the backups of its databases yet" + obstacle(s)
	}

	return ""
}

// obstacle returns the first problem of all databases as the end of a sentence, or "". A store that fails
// is only a note at first.
func obstacle(s *backup.Summary) string {
	if i := slices.IndexFunc(s.Problems, func(p backup.Problem) bool { return p.Database == "" }); i >= 0 {
		return ": " + sentence(s.Problems[i].Message, s.Problems[i].Remedy)
	}

	return ""
}

// findings returns all problems, the worst first.
func (f facts) findings() []finding {
	var found []finding

	add := func(reason string, p v1alpha1.BackupProblem) {
		if x := (finding{reason: reason, BackupProblem: p}); !slices.Contains(found, x) {
			found = append(found, x)
		}
	}
	if f.Rejected != "" && !managed(f.Policy) {
		add(v1alpha1.ReasonBackupsFailing, v1alpha1.BackupProblem{
			Reason:  v1alpha1.ReasonInvalidSpec,
			Message: "no backups are taken",
			Remedy:  f.Rejected,
		})
	}

	for _, r := range f.withData() {
		if message, restart := f.older(r); message != "" &&
			(f.wanted() || (f.Policy != nil && f.Policy.Mode == backup.ModeDiscardLog)) {
			reason := v1alpha1.ReasonManagerTooOld
			if r.Name == f.Primary && f.wanted() {
				reason = v1alpha1.ReasonBackupsFailing
			}

			add(reason, v1alpha1.BackupProblem{Reason: v1alpha1.ReasonManagerTooOld, Message: message, Remedy: restart})
		}

		if s := f.summary(r); s != nil {
			for _, p := range s.Problems {
				add(reasonOf(p.Severity), v1alpha1.BackupProblem{
					Database: p.Database,
					Reason:   p.Reason,
					Message:  p.Message,
					Remedy:   p.Remedy,
				})
			}
		}
	}

	if managed(f.Policy) && f.now.Sub(f.ConflictAt) < conflictLasts {
		add(v1alpha1.ReasonBackupConflict, v1alpha1.BackupProblem{
			Reason: v1alpha1.ReasonBackupConflict,
			Message: "another cluster wrote to the previous archive, so archive " + f.Policy.Archive +
				" was started at " + humanize.RFC3339(f.ConflictAt),
			Remedy: "if this cluster is a clone, or has one, nothing is needed",
		})
	}

	if tests := f.server.Status().RestoreTest; managed(f.Policy) && tests != nil && tests.Unproven != "" {
		add(v1alpha1.ReasonRestoreUnproven, v1alpha1.BackupProblem{
			Reason:  v1alpha1.ReasonRestoreUnproven,
			Message: tests.Unproven,
			Remedy:  "remove the cause, and test again: " + advice.For(f.server.Namespace, f.server.Name).TestBackups(),
		})
	}

	slices.SortStableFunc(found, func(a, b finding) int { return a.rank() - b.rank() })

	return found
}

// older names a replica whose instance manager cannot take backups, and the command that restarts it.
func (f facts) older(r *ag.Replica) (message, remedy string) {
	message, restart := ag.OlderManager(r, ag.LevelBackups, advice.For(f.server.Namespace, f.server.Name))
	if message == "" {
		return "", ""
	}

	return message + ", which takes no backups", "restart it: " + restart
}

func reasonOf(s backup.Severity) string {
	switch s {
	case backup.SeverityNote:
		return ""
	case backup.SeverityMissing:
		return v1alpha1.ReasonBackupsMissing
	case backup.SeverityConflict:
		return v1alpha1.ReasonBackupConflict
	case backup.SeverityFailing:
	}

	return v1alpha1.ReasonBackupsFailing // a severity of a later release is no all-clear
}

func (f facts) healthy(t totals, found []finding) metav1.Condition {
	switch {
	case len(found) > 0 && found[0].reason != "":
		return verdict(metav1.ConditionFalse, found[0].reason, allProblems(found, t.moreProblems))
	case t.unknown != "":
		return verdict(metav1.ConditionUnknown, v1alpha1.ReasonBackupsUnknown, t.unknown)
	case managed(f.Policy) && t.waiting > 0:
		return verdict(metav1.ConditionUnknown, v1alpha1.ReasonFirstBackupPending, f.withoutFull(t))
	}

	var message string
	switch {
	case managed(f.Policy) && t.databases == 0:
		message = "there is no database to back up"
	case managed(f.Policy):
		message = "no backup to " + f.Policy.Store.Host() + " is overdue" + notProven(f.server.Status().RestoreTest)
	case f.Policy != nil && f.Policy.Mode == backup.ModeDiscardLog:
		message = "the transaction log is discarded, so nothing can be restored"
	default:
		message = "the operator takes no backups, and no transaction log is filling for lack of them"
	}

	if len(t.unchecked) > 0 {
		message += "; databases outside the group are not checked on " + strings.Join(t.unchecked, ", ")
	}

	return verdict(metav1.ConditionTrue, v1alpha1.ReasonAsExpected, message)
}

// notProven names the databases that the restore tests have left out so far.
func notProven(tests *v1alpha1.RestoreTestStatus) string {
	var names []string
	for _, d := range tests.Proofs() {
		if d.ProvenAt == nil || d.Omitted != "" {
			names = append(names, d.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return "; not proven by a restore test: " + humanize.Some(names, 5)
}

func verdict(status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Status: status, Reason: reason, Message: message}
}

func (f facts) withoutFull(t totals) string {
	return fmt.Sprintf("%d of %d databases without a full backup in %s yet",
		t.waiting, t.databases, f.Policy.Store.Host())
}

// allProblems has one line for each problem that is not a note.
func allProblems(found []finding, more int) string {
	var lines []string
	for _, x := range found {
		line := sentence(x.Message, x.Remedy)
		if !strings.Contains(x.Message, x.Database) {
			line = x.Database + ": " + line
		}

		switch {
		case x.reason == "":
		case len(lines) < backup.MaxProblems:
			lines = append(lines, line)
		default:
			more++
		}
	}

	if more > 0 {
		lines = append(lines, "there are more problems")
	}

	return strings.Join(lines, "\n")
}

// databasesBackedUp returns that condition for managed backups, or nothing where the servers' backup history decides.
// That history counts a backup that never reached the store, and misses one that is older than a week by schedule.
func (f facts) databasesBackedUp(t totals, healthy metav1.Condition) []metav1.Condition {
	p := f.primary()
	var c metav1.Condition
	switch {
	case !managed(f.Policy) || p == nil || p.Manager.Level < ag.LevelBackups:
		return nil
	case t.unknown != "":
		c = verdict(metav1.ConditionUnknown, v1alpha1.ReasonBackupsUnknown, t.unknown)
	case t.waiting > 0:
		c = verdict(metav1.ConditionFalse, v1alpha1.ReasonFullBackupMissing, f.withoutFull(t))
	case t.databases > 0 &&
		healthy.Reason == v1alpha1.ReasonBackupsFailing &&
		f.now.Sub(t.lastFull) > objectsync.RecentBackup:
		c = verdict(metav1.ConditionFalse, v1alpha1.ReasonFullBackupMissing,
			"a database has no full backup in "+f.Policy.Store.Host()+" after "+humanize.RFC3339(t.lastFull))
	case t.databases == 0 || len(f.Policy.Excluded) > 0:
		return nil // only the history knows about the backups of excluded databases
	default:
		c = verdict(metav1.ConditionTrue, v1alpha1.ReasonAsExpected,
			f.Policy.Store.Host()+" has a full backup of every database")
	}

	c.Type = v1alpha1.ConditionDatabasesBackedUp

	return []metav1.Condition{c}
}

// status returns status.backup, or nil if there is nothing to say.
func (f facts) status(t totals, found []finding, before *v1alpha1.BackupStatus) *v1alpha1.BackupStatus {
	s := &v1alpha1.BackupStatus{}
	before = cmp.Or(before, &v1alpha1.BackupStatus{})

	for _, x := range found[:min(len(found), backup.MaxProblems)] {
		s.Problems = append(s.Problems, x.BackupProblem)
	}

	switch {
	case managed(f.Policy):
		s.Archive = f.Policy.Archive
		s.EarlierArchives = f.Earlier
	case f.wanted():
		// No PVC may be left that records these archives.
		s.Archive = before.Archive
		s.EarlierArchives = before.EarlierArchives
	case len(s.Problems) == 0:
		return nil
	}

	switch {
	case t.unknown != "" && s.Archive == before.Archive:
		s.LastFullTime = before.LastFullTime
	case t.unknown == "" && managed(f.Policy) && t.waiting == 0 && !t.lastFull.IsZero():
		s.LastFullTime = new(metav1.NewTime(t.lastFull.Truncate(time.Second)))
	}

	return s
}
