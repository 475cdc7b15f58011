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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// conflictReportPeriod is how long the condition reports that another cluster wrote to the previous archive.
const conflictReportPeriod = 24 * time.Hour

// maxNames is how many databases a message names.
const maxNames = 5

// reasonPrecedence lists the reasons for which BackupsHealthy is false. The first that applies wins.
var reasonPrecedence = []string{
	v1alpha1.ReasonBackupsMissing, v1alpha1.ReasonBackupsFailing, v1alpha1.ReasonBackupConflict,
	v1alpha1.ReasonRestoreUnproven,
}

// finding is a problem of the backups, with the reason that it gives the condition BackupsHealthy. A finding without a
// reason is only a note, which leaves the condition true.
type finding struct {
	reason string
	// isTolerated is true for a note about a failure that has not lasted long yet.
	isTolerated bool
	backup.Problem
}

func (f finding) forStatus() v1alpha1.BackupProblem {
	return v1alpha1.BackupProblem{Database: f.Database, Reason: f.Reason, Message: f.Message, Remedy: f.Remedy}
}

// precedenceRank returns the position of the finding's reason in reasonPrecedence. Notes come last.
func (f finding) precedenceRank() int {
	if i := slices.Index(reasonPrecedence, f.reason); i >= 0 {
		return i
	}

	return len(reasonPrecedence)
}

// totals adds up the summaries of all instance managers.
type totals struct {
	// databases counts the databases to back up, and withoutFullBackup those that have no full backup yet.
	databases, withoutFullBackup int
	// moreProblems counts the problems that the summaries leave out.
	moreProblems int
	// oldestLastFull is the oldest of the summaries' times of the last full backup.
	oldestLastFull time.Time
	// whyHealthIsUnknown says why the primary's summary proves nothing, or is "".
	whyUnknown string
	// uncheckedReplicas lists the replicas without a usable summary.
	uncheckedReplicas []string
}

// healthReport returns the backup conditions and status.backup. Their texts contain no age and no time of a log backup,
// because every change of a text causes a write of the status.
func (f facts) healthReport() scope.BackupReport {
	oldStatus := f.server.Status()
	sums := f.sumSummaries()
	findings := f.collectFindings()
	oldCondition := meta.FindStatusCondition(oldStatus.Conditions, v1alpha1.ConditionBackupsHealthy)

	condition := f.healthyCondition(sums, findings)
	report := scope.BackupReport{
		Status:   f.backupStatus(sums, findings, oldStatus.Backup),
		Findings: f.diagnose(findings),
	}

	isUnknown := condition.Status == metav1.ConditionUnknown
	if isUnknown && oldCondition == nil && !f.backupsWanted() {
		// Without a policy, the condition begins with the first report.
		return report
	}

	// A problem is not solved just because it cannot be checked, so it stays while no primary responds.
	wasUnhealthy := oldCondition != nil && oldCondition.Status == metav1.ConditionFalse
	primaryIsDown := f.respondingPrimary() == nil && scope.HasStarted(f.server)
	if isUnknown && wasUnhealthy && primaryIsDown {
		condition = *oldCondition
		report.Status = f.statusWithOldProblems(sums, oldStatus.Backup)
	}

	condition.Type = v1alpha1.ConditionBackupsHealthy
	report.Conditions = append(report.Conditions, append(f.databasesBackedUpCondition(sums, condition), condition)...)

	// The backups of a server that is down on purpose neither fail nor work, so the metric has no value.
	if f.backupsWanted() && scope.HasStarted(f.server) && f.server.Lifecycle().ExpectsServers() {
		failing := condition.Reason == v1alpha1.ReasonBackupsFailing || sums.whyUnknown != ""
		report.Failing = &failing
	}

	return report
}

// diagnose returns the worst failures as findings of the diagnosis.
func (f facts) diagnose(findings []finding) map[diagnosis.Source][]diagnosis.Finding {
	bySource := map[diagnosis.Source][]diagnosis.Finding{}

	failures := 0

	for _, found := range findings {
		source := diagnosis.InBackups(found.forStatus())
		reported := bySource[source] // An empty entry clears an earlier finding.

		if (found.reason != "" || found.isTolerated) && failures < diagnosis.MaxBackupFindings {
			before := len(reported)
			finding := diagnosis.OfBackupProblem(f.server.View, found.reason, found.Problem)
			reported = diagnosis.Merge(append(reported, finding))
			failures += len(reported) - before
		}

		bySource[source] = reported
	}

	return bySource
}

// statusWithOldProblems returns status.backup for a pass that cannot check the backups. It keeps the problems of
// oldStatus, which may be nil.
func (f facts) statusWithOldProblems(sums totals, oldStatus *v1alpha1.BackupStatus) *v1alpha1.BackupStatus {
	status := f.backupStatus(sums, nil, oldStatus)
	if oldStatus != nil {
		status = cmp.Or(status, &v1alpha1.BackupStatus{})
		status.Problems = oldStatus.Problems
	}

	return status
}

// backupsWanted reports whether the operator takes the backups, or is asked to.
func (f facts) backupsWanted() bool { return isManaged(f.Policy) || f.server.Spec.Backup.Managed() }

// sumSummaries adds up the backup summaries of all data replicas, and lists the replicas that have none.
func (f facts) sumSummaries() totals {
	sums := totals{whyUnknown: f.whyHealthIsUnknown()}
	for _, replica := range f.dataReplicas() {
		summary := f.summaryOf(replica)
		if summary != nil {
			sums.moreProblems += summary.MoreProblems
		}

		if summary == nil || !summary.Known {
			sums.uncheckedReplicas = append(sums.uncheckedReplicas, replica.Name)
			continue
		}

		sums.databases += summary.Databases
		sums.withoutFullBackup += summary.Waiting
		if !summary.LastFull.IsZero() &&
			(sums.oldestLastFull.IsZero() || summary.LastFull.Before(sums.oldestLastFull)) {
			sums.oldestLastFull = summary.LastFull
		}
	}

	return sums
}

// whyHealthIsUnknown returns why the operator cannot tell whether the backups work, or "". It can tell once the primary
// has checked its databases under the current policy.
func (f facts) whyHealthIsUnknown() string {
	primary := f.respondingPrimary()
	switch {
	case f.backupsWanted() && !isManaged(f.Policy):
		return "the instance managers do not have the backup policy yet"
	case primary == nil && f.server.Lifecycle().KeepsServersDown():
		return "no backups are taken while " + f.server.Name + " is " + f.server.Lifecycle().Hold().State
	case f.Primary == "" || f.RoleChanging:
		return "the backups cannot be checked, because there is no primary now"
	case primary == nil:
		return "the backups cannot be checked, because " + f.Primary + " does not respond"
	}

	summary := f.summaryOf(primary)
	if summary == nil {
		return primary.Name + " has not reported on the current backup policy yet"
	}

	// Right after a promotion, the summary can still be that of a secondary, which has none of the group's databases.
	isFromSecondary := isManaged(f.Policy) && summary.Databases == 0 && f.hasGroupDatabaseToBackUp(primary)
	if !summary.Known || isFromSecondary {
		return primary.Name + " has not checked the backups of its databases yet" + serverWideProblemSuffix(summary)
	}

	return ""
}

// hasGroupDatabaseToBackUp reports whether the replica has a database of the group that the policy does not exclude.
func (f facts) hasGroupDatabaseToBackUp(replica *ag.Replica) bool {
	return slices.ContainsFunc(replica.Local.UserDatabases, func(database ag.UserDatabase) bool {
		isThisDatabase := func(name string) bool { return strings.EqualFold(name, database.Name) }
		return database.InGroup && !slices.ContainsFunc(f.Policy.Excluded, isThisDatabase)
	})
}

// serverWideProblemSuffix returns ": " and the summary's first problem that is not about a single database, or "". An
// example is a store that fails. At first that is only a note, which the condition BackupsHealthy would not show
// otherwise.
func serverWideProblemSuffix(summary *backup.Summary) string {
	for _, problem := range summary.Problems {
		if problem.Database == "" {
			return ": " + withRemedy(problem.Message, problem.Remedy)
		}
	}

	return ""
}

// collectFindings returns all problems of the backups, without duplicates and the worst first.
func (f facts) collectFindings() []finding {
	var all []finding
	if f.Rejected != "" && !isManaged(f.Policy) { // spec.backup has a fault, and no earlier policy applies
		all = append(all, finding{
			reason: v1alpha1.ReasonBackupsFailing,
			Problem: backup.Problem{
				Reason:  v1alpha1.ReasonInvalidSpec,
				Message: "no backups are taken",
				Remedy:  f.Rejected,
			},
		})
	}

	for _, replica := range f.dataReplicas() {
		all = append(all, f.replicaFindings(replica)...)
	}

	all = append(all, f.archiveFindings()...)

	// Several replicas can report the same problem.
	var found []finding
	for _, candidate := range all {
		isSame := func(known finding) bool {
			return known.reason == candidate.reason && known.forStatus() == candidate.forStatus()
		}
		if !slices.ContainsFunc(found, isSame) {
			found = append(found, candidate)
		}
	}

	slices.SortStableFunc(found, func(a, b finding) int { return a.precedenceRank() - b.precedenceRank() })

	// The first one gives the condition its reason. Those that can stop writes follow it, even if they are notes.
	slices.SortStableFunc(found[min(1, len(found)):], func(a, b finding) int {
		return diagnosis.CompareBackupProblems(f.server.View, a.Reason, b.Reason)
	})

	return found
}

// replicaFindings returns the problems in the backup summary of one replica.
func (f facts) replicaFindings(replica *ag.Replica) []finding {
	var found []finding

	if summary := f.summaryOf(replica); summary != nil {
		for _, problem := range summary.Problems {
			found = append(found, finding{
				reason:  reasonOf(problem.Severity),
				Problem: problem,
				isTolerated: problem.Severity == backup.SeverityNote &&
					diagnosis.IsBackupFailure(problem, !summary.NextTry.IsZero()),
			})
		}
	}

	return found
}

// archiveFindings returns the problems of the archive as a whole: another cluster has recently written to the previous
// archive, or restore tests have not proven the backups.
func (f facts) archiveFindings() []finding {
	var found []finding

	if isManaged(f.Policy) && f.now.Sub(f.ConflictAt) < conflictReportPeriod {
		found = append(found, finding{
			reason: v1alpha1.ReasonBackupConflict,
			Problem: backup.Problem{
				Reason: v1alpha1.ReasonBackupConflict,
				Message: "another cluster wrote to the previous archive, so archive " + f.Policy.Archive +
					" was started at " + humanize.RFC3339(f.ConflictAt),
				Remedy: "if this cluster is a clone, or has one, nothing is needed",
			},
		})
	}

	if tests := f.server.Status().RestoreTest; isManaged(f.Policy) && tests != nil && tests.Unproven != "" {
		found = append(found, finding{
			reason: v1alpha1.ReasonRestoreUnproven,
			Problem: backup.Problem{
				Reason:  v1alpha1.ReasonRestoreUnproven,
				Message: tests.Unproven,
			}.WithSteps(advice.Do("Remove the cause, and test again",
				advice.For(f.server.Namespace, f.server.Name).TestBackups())),
		})
	}

	return found
}

// reasonOf returns the reason that a problem of this severity gives the condition, or "" for a note.
func reasonOf(severity backup.Severity) string {
	switch severity {
	case backup.SeverityNote:
		return ""
	case backup.SeverityMissing:
		return v1alpha1.ReasonBackupsMissing
	case backup.SeverityConflict:
		return v1alpha1.ReasonBackupConflict
	case backup.SeverityFailing: // see below
	}

	return v1alpha1.ReasonBackupsFailing // an unknown severity, from a later release, also counts as a failure
}

// healthyCondition returns the condition BackupsHealthy, without its type. findings must have the worst first.
func (f facts) healthyCondition(sums totals, findings []finding) metav1.Condition {
	switch {
	case len(findings) > 0 && findings[0].reason != "":
		return newCondition(metav1.ConditionFalse, findings[0].reason, allProblems(findings, sums.moreProblems))
	case sums.whyUnknown != "":
		return newCondition(metav1.ConditionUnknown, v1alpha1.ReasonBackupsUnknown, sums.whyUnknown)
	case isManaged(f.Policy) && sums.withoutFullBackup > 0:
		return newCondition(metav1.ConditionUnknown, v1alpha1.ReasonFirstBackupPending, f.missingFullBackupsText(sums))
	}

	return newCondition(metav1.ConditionTrue, v1alpha1.ReasonAsExpected, f.healthyMessage(sums))
}

// healthyMessage returns the message of the condition BackupsHealthy when it is true. It says what that means under the
// current policy, and names the replicas that could not be checked.
func (f facts) healthyMessage(sums totals) string {
	var message string
	switch {
	case isManaged(f.Policy) && sums.databases == 0:
		message = "no database is backed up"
		if len(f.Policy.Excluded) == 0 {
			message = "there is no database to back up"
		}
	case isManaged(f.Policy):
		message = "no backup to " + f.Policy.Store.Host() + " is overdue" +
			unprovenDatabasesSuffix(f.server.Status().RestoreTest)
	case f.Policy != nil && f.Policy.Mode == backup.ModeDiscardLog:
		message = "the transaction log is discarded, so nothing can be restored"
	default:
		message = "the operator takes no backups, and no transaction log is filling for lack of them"
	}

	if isManaged(f.Policy) && len(f.Policy.Excluded) > 0 {
		message += "; excluded: " + humanize.Some(f.Policy.Excluded, maxNames)
	}

	if len(sums.uncheckedReplicas) > 0 {
		message += "; databases outside the group are not checked on " + strings.Join(sums.uncheckedReplicas, ", ")
	}

	return message
}

// unprovenDatabasesSuffix returns the end of a message that names the databases which no restore test has proven, or ""
// if there are none.
func unprovenDatabasesSuffix(tests *v1alpha1.RestoreTestStatus) string {
	var names []string
	for _, proof := range tests.Proofs() {
		if proof.ProvenAt == nil || proof.Omitted != "" {
			names = append(names, proof.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return "; not proven by a restore test: " + humanize.Some(names, maxNames)
}

func newCondition(status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Status: status, Reason: reason, Message: message}
}

func (f facts) missingFullBackupsText(sums totals) string {
	return fmt.Sprintf("%d of %d databases without a full backup in %s yet",
		sums.withoutFullBackup, sums.databases, f.Policy.Store.Host())
}

// allProblems returns the message of the condition BackupsHealthy: one line for each problem, up to a limit.
// omittedCount is the number of problems that the instance managers have already left out of their summaries.
func allProblems(findings []finding, omittedCount int) string {
	var lines []string
	for _, problem := range findings {
		switch {
		case problem.reason == "": // a note gets no line
		case len(lines) < backup.MaxProblems:
			lines = append(lines, withRemedy(problem.Message, problem.Remedy))
		default:
			omittedCount++
		}
	}

	if omittedCount > 0 {
		lines = append(lines, "there are more problems")
	}

	return strings.Join(lines, "\n")
}

// databasesBackedUpCondition returns the condition DatabasesBackedUp, which says whether the store has a full backup of
// every database. It returns nil if the instance managers cannot tell, and SQL Server's own backup history then
// decides. That history is less exact: it counts a backup that never reached the store, and ignores one that is older
// than a week.
func (f facts) databasesBackedUpCondition(sums totals, healthy metav1.Condition) []metav1.Condition {
	if !isManaged(f.Policy) || f.respondingPrimary() == nil {
		return nil
	}

	failingForLong := healthy.Reason == v1alpha1.ReasonBackupsFailing &&
		f.now.Sub(sums.oldestLastFull) > objectsync.RecentBackup

	var condition metav1.Condition
	switch {
	case sums.whyUnknown != "":
		condition = newCondition(metav1.ConditionUnknown, v1alpha1.ReasonBackupsUnknown, sums.whyUnknown)
	case sums.withoutFullBackup > 0:
		condition = newCondition(
			metav1.ConditionFalse, v1alpha1.ReasonFullBackupMissing, f.missingFullBackupsText(sums),
		)
	case sums.databases > 0 && failingForLong:
		condition = newCondition(metav1.ConditionFalse, v1alpha1.ReasonFullBackupMissing,
			"a database has no full backup in "+f.Policy.Store.Host()+" after "+humanize.RFC3339(sums.oldestLastFull))
	case sums.databases == 0 || len(f.Policy.Excluded) > 0:
		return nil // only the history knows about the backups of excluded databases
	default:
		condition = newCondition(metav1.ConditionTrue, v1alpha1.ReasonAsExpected,
			f.Policy.Store.Host()+" has a full backup of every database")
	}

	condition.Type = v1alpha1.ConditionDatabasesBackedUp

	return []metav1.Condition{condition}
}

// backupStatus returns status.backup, or nil if there is nothing to say.
func (f facts) backupStatus(sums totals, findings []finding, oldStatus *v1alpha1.BackupStatus) *v1alpha1.BackupStatus {
	status := &v1alpha1.BackupStatus{RejectedGeneration: f.RejectedGeneration}
	oldStatus = cmp.Or(oldStatus, &v1alpha1.BackupStatus{})
	status.SourceEncrypted = f.SourceEncrypted || oldStatus.SourceEncrypted

	for _, problem := range findings[:min(len(findings), backup.MaxProblems)] {
		status.Problems = append(status.Problems, problem.forStatus())
	}

	switch {
	case isManaged(f.Policy):
		status.Archive = f.Policy.Archive
		status.EarlierArchives = f.earlierArchives()
	case f.backupsWanted():
		// The status keeps these archives, because it may be the only record of them if the PVCs are gone.
		status.Archive = oldStatus.Archive
		status.EarlierArchives = oldStatus.EarlierArchives
	case len(status.Problems) == 0 && status.RejectedGeneration == 0:
		return nil
	}

	// While the health is unknown, the time of the last full backup stays as it was for the same archive.
	everyDatabaseHasFull := isManaged(f.Policy) && sums.withoutFullBackup == 0 && !sums.oldestLastFull.IsZero()
	switch {
	case sums.whyUnknown != "" && status.Archive == oldStatus.Archive:
		status.LastFullTime = oldStatus.LastFullTime
	case sums.whyUnknown == "" && everyDatabaseHasFull:
		status.LastFullTime = new(metav1.NewTime(sums.oldestLastFull.Truncate(time.Second)))
	}

	return status
}
