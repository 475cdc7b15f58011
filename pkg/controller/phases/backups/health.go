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

// conflictReportPeriod is how long the condition reports that another cluster wrote to the previous archive.
const conflictReportPeriod = 24 * time.Hour

// reasonPrecedence lists the reasons for which BackupsHealthy is false. The first that applies wins.
var reasonPrecedence = []string{
	v1alpha1.ReasonBackupsMissing, v1alpha1.ReasonBackupsFailing, v1alpha1.ReasonBackupConflict,
	v1alpha1.ReasonManagerTooOld,
	v1alpha1.ReasonRestoreUnproven,
}

// finding is a problem with the reason that it gives the condition. A note has no reason.
type finding struct {
	reason string
	v1alpha1.BackupProblem
}

func (x finding) precedenceRank() int {
	if i := slices.Index(reasonPrecedence, x.reason); i >= 0 {
		return i
	}

	return len(reasonPrecedence)
}

// totals adds up the summaries of all instance managers.
type totals struct {
	databases, waiting, moreProblems int
	lastFull                         time.Time
	// whyUnknown says why the primary's summary proves nothing, or is "". unchecked lists the other replicas
	// for which that is so.
	whyUnknown string
	unchecked  []string
}

// healthReport returns the conditions and status.backup. No text has an age or a time that moves with log backups.
func (f facts) healthReport() scope.BackupReport {
	before := f.server.Status()
	t := f.sumSummaries()
	found := f.collectFindings()
	was := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionBackupsHealthy)

	healthy := f.healthyCondition(t, found)
	report := scope.BackupReport{Status: f.backupStatus(t, found, before.Backup)}
	switch unproven := healthy.Status == metav1.ConditionUnknown; {
	case unproven && was == nil && !f.backupsWanted():
		// Without a policy, the condition begins with the first report, which older instance managers never send.
		return report
	case unproven && was != nil && was.Status == metav1.ConditionFalse && f.respondingPrimary() == nil && scope.Started(f.server):
		// A problem is not solved by being unchecked.
		healthy, report.Status = *was, f.backupStatus(t, nil, before.Backup)
		if before.Backup != nil {
			report.Status = cmp.Or(report.Status, &v1alpha1.BackupStatus{})
			report.Status.Problems = before.Backup.Problems
		}
	}

	healthy.Type = v1alpha1.ConditionBackupsHealthy
	report.Conditions = append(f.databasesBackedUp(t, healthy), healthy)
	if f.backupsWanted() && scope.Started(f.server) {
		failing := healthy.Reason == v1alpha1.ReasonBackupsFailing || t.whyUnknown != ""
		report.Failing = &failing
	}

	return report
}

// backupsWanted reports whether the operator takes the backups, or is asked to.
func (f facts) backupsWanted() bool { return isManaged(f.Policy) || f.server.Spec.Backup.Managed() }

func (f facts) sumSummaries() totals {
	t := totals{whyUnknown: f.whyUnknown()}
	for _, r := range f.dataReplicas() {
		s := f.summaryOf(r)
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
	p := f.respondingPrimary()
	switch {
	case f.backupsWanted() && !isManaged(f.Policy):
		return "the instance managers do not have the backup policy yet"
	case f.Primary == "" || f.Moving:
		return "the backups cannot be checked, because there is no primary now"
	case p == nil:
		return "the backups cannot be checked, because " + f.Primary + " does not respond"
	}

	s := f.summaryOf(p)
	if s == nil {
		return p.Name + " has not reported on the current backup policy yet"
	}

	// Right after a promotion, the summary can still be that of a secondary.
	if !s.Known ||
		(isManaged(f.Policy) &&
			s.Databases == 0 &&
			slices.ContainsFunc(p.Local.UserDatabases, func(d ag.UserDatabase) bool {
				return d.Grouped &&
					!slices.ContainsFunc(f.Policy.Excluded, func(name string) bool {
						return strings.EqualFold(name, d.Name)
					})
			})) {
		return p.Name + " has not checked the backups of its databases yet" + serverWideProblemSuffix(s)
	}

	return ""
}

// serverWideProblemSuffix returns the first problem of all databases as the end of a sentence, or "". A store that fails
// is only a note at first.
func serverWideProblemSuffix(s *backup.Summary) string {
	if i := slices.IndexFunc(s.Problems, func(p backup.Problem) bool { return p.Database == "" }); i >= 0 {
		return ": " + withRemedy(s.Problems[i].Message, s.Problems[i].Remedy)
	}

	return ""
}

// collectFindings returns all problems, the worst first.
func (f facts) collectFindings() []finding {
	var found []finding

	add := func(reason string, p v1alpha1.BackupProblem) {
		if x := (finding{reason: reason, BackupProblem: p}); !slices.Contains(found, x) {
			found = append(found, x)
		}
	}
	if f.Rejected != "" && !isManaged(f.Policy) {
		add(v1alpha1.ReasonBackupsFailing, v1alpha1.BackupProblem{
			Reason:  v1alpha1.ReasonInvalidSpec,
			Message: "no backups are taken",
			Remedy:  f.Rejected,
		})
	}

	for _, r := range f.dataReplicas() {
		if message, restart := f.describeOldManager(r); message != "" &&
			(f.backupsWanted() || (f.Policy != nil && f.Policy.Mode == backup.ModeDiscardLog)) {
			reason := v1alpha1.ReasonManagerTooOld
			if r.Name == f.Primary && f.backupsWanted() {
				reason = v1alpha1.ReasonBackupsFailing
			}

			add(reason, v1alpha1.BackupProblem{Reason: v1alpha1.ReasonManagerTooOld, Message: message, Remedy: restart})
		}

		if s := f.summaryOf(r); s != nil {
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

	if isManaged(f.Policy) && f.now.Sub(f.ConflictAt) < conflictReportPeriod {
		add(v1alpha1.ReasonBackupConflict, v1alpha1.BackupProblem{
			Reason: v1alpha1.ReasonBackupConflict,
			Message: "another cluster wrote to the previous archive, so archive " + f.Policy.Archive +
				" was started at " + humanize.RFC3339(f.ConflictAt),
			Remedy: "if this cluster is a clone, or has one, nothing is needed",
		})
	}

	if tests := f.server.Status().RestoreTest; isManaged(f.Policy) && tests != nil && tests.Unproven != "" {
		add(v1alpha1.ReasonRestoreUnproven, v1alpha1.BackupProblem{
			Reason:  v1alpha1.ReasonRestoreUnproven,
			Message: tests.Unproven,
			Remedy:  "remove the cause, and test again: " + advice.For(f.server.Namespace, f.server.Name).TestBackups(),
		})
	}

	slices.SortStableFunc(found, func(a, b finding) int { return a.precedenceRank() - b.precedenceRank() })

	return found
}

// describeOldManager names a replica whose instance manager cannot take backups, and the command that restarts it.
func (f facts) describeOldManager(r *ag.Replica) (message, remedy string) {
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

func (f facts) healthyCondition(t totals, found []finding) metav1.Condition {
	switch {
	case len(found) > 0 && found[0].reason != "":
		return newCondition(metav1.ConditionFalse, found[0].reason, allProblems(found, t.moreProblems))
	case t.whyUnknown != "":
		return newCondition(metav1.ConditionUnknown, v1alpha1.ReasonBackupsUnknown, t.whyUnknown)
	case isManaged(f.Policy) && t.waiting > 0:
		return newCondition(metav1.ConditionUnknown, v1alpha1.ReasonFirstBackupPending, f.missingFullBackupsText(t))
	}

	var message string
	switch {
	case isManaged(f.Policy) && t.databases == 0:
		message = "there is no database to back up"
	case isManaged(f.Policy):
		message = "no backup to " + f.Policy.Store.Host() + " is overdue" + unprovenDatabasesSuffix(f.server.Status().RestoreTest)
	case f.Policy != nil && f.Policy.Mode == backup.ModeDiscardLog:
		message = "the transaction log is discarded, so nothing can be restored"
	default:
		message = "the operator takes no backups, and no transaction log is filling for lack of them"
	}

	if len(t.unchecked) > 0 {
		message += "; databases outside the group are not checked on " + strings.Join(t.unchecked, ", ")
	}

	return newCondition(metav1.ConditionTrue, v1alpha1.ReasonAsExpected, message)
}

// unprovenDatabasesSuffix names the databases that the restore tests have left out so far.
func unprovenDatabasesSuffix(tests *v1alpha1.RestoreTestStatus) string {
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

func newCondition(status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Status: status, Reason: reason, Message: message}
}

func (f facts) missingFullBackupsText(t totals) string {
	return fmt.Sprintf("%d of %d databases without a full backup in %s yet",
		t.waiting, t.databases, f.Policy.Store.Host())
}

// allProblems has one line for each problem that is not a note.
func allProblems(found []finding, more int) string {
	var lines []string
	for _, x := range found {
		line := withRemedy(x.Message, x.Remedy)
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
	p := f.respondingPrimary()
	var c metav1.Condition
	switch {
	case !isManaged(f.Policy) || p == nil || p.Manager.Level < ag.LevelBackups:
		return nil
	case t.whyUnknown != "":
		c = newCondition(metav1.ConditionUnknown, v1alpha1.ReasonBackupsUnknown, t.whyUnknown)
	case t.waiting > 0:
		c = newCondition(metav1.ConditionFalse, v1alpha1.ReasonFullBackupMissing, f.missingFullBackupsText(t))
	case t.databases > 0 &&
		healthy.Reason == v1alpha1.ReasonBackupsFailing &&
		f.now.Sub(t.lastFull) > objectsync.RecentBackup:
		c = newCondition(metav1.ConditionFalse, v1alpha1.ReasonFullBackupMissing,
			"a database has no full backup in "+f.Policy.Store.Host()+" after "+humanize.RFC3339(t.lastFull))
	case t.databases == 0 || len(f.Policy.Excluded) > 0:
		return nil // only the history knows about the backups of excluded databases
	default:
		c = newCondition(metav1.ConditionTrue, v1alpha1.ReasonAsExpected,
			f.Policy.Store.Host()+" has a full backup of every database")
	}

	c.Type = v1alpha1.ConditionDatabasesBackedUp

	return []metav1.Condition{c}
}

// backupStatus returns status.backup, or nil if there is nothing to say.
func (f facts) backupStatus(t totals, found []finding, before *v1alpha1.BackupStatus) *v1alpha1.BackupStatus {
	s := &v1alpha1.BackupStatus{}
	before = cmp.Or(before, &v1alpha1.BackupStatus{})

	for _, x := range found[:min(len(found), backup.MaxProblems)] {
		s.Problems = append(s.Problems, x.BackupProblem)
	}

	switch {
	case isManaged(f.Policy):
		s.Archive = f.Policy.Archive
		s.EarlierArchives = f.Earlier
	case f.backupsWanted():
		// No PVC may be left that records these archives.
		s.Archive = before.Archive
		s.EarlierArchives = before.EarlierArchives
	case len(s.Problems) == 0:
		return nil
	}

	switch {
	case t.whyUnknown != "" && s.Archive == before.Archive:
		s.LastFullTime = before.LastFullTime
	case t.whyUnknown == "" && isManaged(f.Policy) && t.waiting == 0 && !t.lastFull.IsZero():
		s.LastFullTime = new(metav1.NewTime(t.lastFull.Truncate(time.Second)))
	}

	return s
}
