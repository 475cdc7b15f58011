package status

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// backupFacts is what the state of the backups is derived from, for a group or an instance.
type backupFacts struct {
	namespace   string
	serverName  string
	policy      *v1alpha1.BackupSpec
	status      *v1alpha1.BackupStatus
	restoreTest *v1alpha1.RestoreTestStatus
	conditions  []metav1.Condition
	// statusUntrusted is true if the resource's status cannot be trusted.
	statusUntrusted bool
	// dataReplicas lists those with data. primary is the one that backs up the group's databases, or empty.
	dataReplicas     []string
	primary          string
	reports          map[string]managerapi.Report
	recoveryKeySaved *bool
	self             cmdline.Program
	now              time.Time
}

// setBackups sets the state of the group's backups.
func (d *Document) setBackups(in Input) {
	group := in.Group

	primary := d.Primary
	if report, responded := in.Reports[primary]; responded && report.Role != ag.RolePrimary {
		primary = "" // its summary does not cover the group's databases
	}

	var dataReplicas []string
	for i, replica := range group.Replicas() {
		if replica.AvailabilityMode != v1alpha1.ConfigurationOnly {
			dataReplicas = append(dataReplicas, group.ReplicaName(i))
		}
	}

	d.common().setBackupsFrom(server.Of(group), in.CommonInput, primary, dataReplicas)
}

// setBackups sets the state of the instance's backups.
func (d *InstanceDocument) setBackups(in InstanceInput) {
	pod := in.Instance.ReplicaName()
	d.common().setBackupsFrom(server.Of(in.Instance), in.CommonInput, pod, []string{pod})
}

// setBackupsFrom derives the state of the backups from the resource's status and the reports of the replicas that have
// data. primary is "" if there is no primary.
func (p commonParts) setBackupsFrom(view server.View, in CommonInput, primary string, dataReplicas []string) {
	status := view.Status()
	facts := backupFacts{
		namespace:        view.Meta().Namespace,
		serverName:       view.Meta().Name,
		policy:           view.ServerSpec().Backup,
		status:           status.Backup,
		restoreTest:      status.RestoreTest,
		conditions:       status.Conditions,
		statusUntrusted:  p.isStatusUntrusted(in),
		dataReplicas:     dataReplicas,
		primary:          primary,
		reports:          in.Reports,
		recoveryKeySaved: in.RecoveryKeySaved,
		self:             in.Self,
		now:              in.Now,
	}

	p.Backups = facts.buildBackups()
	if p.Hibernation.IsInEffect() && p.Backups.Mode == v1alpha1.BackupManaged {
		p.Backups.Message = "no server reports on them during hibernation"
	}
}

// buildBackups merges the reports of the instance managers and the resource's status into one state of
// the backups, with the worst problem first. After a change of the backup mode, a manager may still
// report the old mode. Its summary is ignored.
func (f backupFacts) buildBackups() Backups {
	backups := Backups{
		Mode:             f.policy.Effective().Mode,
		Keep:             f.policy.KeepPolicy(),
		RecoveryKeySaved: f.recoveryKeySaved,
		RestoreTest:      f.restoreTest,
		Restorable:       []backup.Restorable{},
		Running:          []BackupProgress{},
		Problems:         []BackupProblem{},
		NotChecked:       []string{},
	}
	if f.status != nil {
		backups.Archive = f.status.Archive
	}

	for _, replica := range f.dataReplicas {
		if summary := f.relevantSummary(replica); summary != nil && string(summary.Mode) == string(backups.Mode) {
			backups.mergeSummary(replica, summary, replica == f.primary)
			backups.mergeRestorable(replica, f.reports[replica], summary, replica == f.primary)
		}
	}

	switch backups.Mode {
	case v1alpha1.BackupManaged:
		f.recordUnconfirmed(&backups)
		backups.setHeadline(f.reports[f.primary], f.now)
	case v1alpha1.BackupExternal:
		backups.Message = f.externalHistoryText()
		backups.IsExternal = f.hasExternalBackups()
	case v1alpha1.BackupDiscardLog: // no backups are taken, so there is nothing to describe
	}

	f.addConditionProblem(&backups)
	slices.SortStableFunc(backups.Problems, func(x, y BackupProblem) int {
		return cmp.Or(severityRank(x.Severity)-severityRank(y.Severity), y.urgencyScore()-x.urgencyScore())
	})
	backups.State = backups.overallState()

	return backups
}

// relevantSummary returns the part of a replica's backup summary that counts, or nil. Only the primary reports on the
// group's databases, so the summary of any other replica is reduced to its databases outside the group.
func (f backupFacts) relevantSummary(replica string) *backup.Summary {
	report := f.reports[replica]
	if report.Backups == nil || f.primary == "" || replica == f.primary {
		return report.Backups
	}

	return report.Backups.OutsideGroup(report.Role == ag.RolePrimary, func(database string) bool {
		return slices.ContainsFunc(f.reports[f.primary].Copies, func(c managerapi.Copy) bool {
			return c.Database == database
		})
	})
}

// mergeSummary adds the backup summary of one instance manager to the totals.
func (b *Backups) mergeSummary(replica string, summary *backup.Summary, isPrimary bool) {
	if isPrimary {
		b.Store = summary.Store
		b.Archive = cmp.Or(summary.Archive, b.Archive)
	}

	b.Databases += summary.Databases
	b.Waiting += summary.Waiting
	b.SpoolFiles += summary.SpoolFiles
	b.SpoolBytes += summary.SpoolBytes
	b.MoreProblems += summary.MoreProblems

	b.LastFull = earlierTime(b.LastFull, summary.LastFull)
	b.NextTry = earlierTime(b.NextTry, summary.NextTry)

	if running := summary.Running; running != nil {
		b.Running = append(b.Running, BackupProgress{
			Replica:  replica,
			Database: running.Database,
			Step:     running.Step,
			Percent:  running.Percent,
		})
	}

	for _, reported := range summary.Problems {
		problem := BackupProblem{
			Severity:   reported.Severity,
			Reason:     reported.Reason,
			Database:   reported.Database,
			Message:    reported.Message,
			Remedy:     reported.Remedy,
			Steps:      reported.Steps,
			Since:      humanize.Instant(reported.Since),
			LogPercent: nil,
			LogFullAt:  humanize.Instant(reported.LogFullAt),
		}
		if reported.LogPercent > 0 {
			problem.LogPercent = &reported.LogPercent
		}

		b.addProblem(problem)
	}
}

// addProblem adds a problem. If several replicas report the same problem, it keeps the one with the worst severity.
func (b *Backups) addProblem(problem BackupProblem) {
	i := slices.IndexFunc(b.Problems, func(known BackupProblem) bool {
		return known.Database == problem.Database && known.Message == problem.Message
	})

	switch {
	case i < 0:
		b.Problems = append(b.Problems, problem)
	case severityRank(problem.Severity) < severityRank(b.Problems[i].Severity):
		b.Problems[i] = problem
	}
}

// earlierTime returns the earlier of two times. If one is missing (nil or zero), it returns the other.
func earlierTime(current *time.Time, candidate time.Time) *time.Time {
	if current == nil || (!candidate.IsZero() && candidate.Before(*current)) {
		return humanize.Instant(candidate)
	}

	return current
}

// recordUnconfirmed notes the replicas whose instance manager has not confirmed that its backups work. For the primary,
// the reason goes into Message. Other replicas are listed in NotChecked.
func (f backupFacts) recordUnconfirmed(backups *Backups) {
	if f.primary == "" {
		backups.Message = "there is no primary"
	}

	for _, replica := range f.dataReplicas {
		report, responded := f.reports[replica]
		whyUnconfirmed := ""
		switch {
		case !responded:
			whyUnconfirmed = "there is no report from " + replica
		case report.Backups == nil || report.Backups.Mode != backup.ModeManaged:
			whyUnconfirmed = "the backup policy has not reached " + replica + " yet"
		// A secondary counts only if it reports databases of its own to back up.
		case !f.relevantSummary(replica).Known && (replica == f.primary || report.Backups.Databases > 0):
			whyUnconfirmed = replica + " has not compared its databases with the store yet"
		}

		if replica == f.primary {
			backups.Message = whyUnconfirmed
		} else if whyUnconfirmed != "" {
			backups.NotChecked = append(backups.NotChecked, replica)
		}
	}

	if backups.Message != "" || backups.Waiting > 0 {
		backups.LastFull = nil
	}
}

// externalHistoryText describes the backups that another tool takes. The operator reads SQL Server's backup history and
// reports it in the condition DatabasesBackedUp. Without that condition, the result is "".
func (f backupFacts) externalHistoryText() string {
	switch condition := meta.FindStatusCondition(f.conditions, v1alpha1.ConditionDatabasesBackedUp); {
	case condition == nil:
		return ""
	case f.statusUntrusted:
		return "unknown: the reported state may be out of date"
	case condition.Status == metav1.ConditionUnknown:
		return "unknown: " + condition.Message
	default:
		return condition.Message
	}
}

// hasExternalBackups reports whether SQL Server's history shows recent backups. While that is unknown, it reports
// whether the spec leaves them to other software.
func (f backupFacts) hasExternalBackups() bool {
	return meta.IsStatusConditionTrue(f.conditions, v1alpha1.ConditionDatabasesBackedUp) ||
		(f.policy != nil && !meta.IsStatusConditionFalse(f.conditions, v1alpha1.ConditionDatabasesBackedUp))
}

// conditionReasons has the reason of the condition BackupsHealthy for each severity, the worst first.
var conditionReasons = []struct {
	severity backup.Severity
	reason   string
}{
	{severity: backup.SeverityMissing, reason: v1alpha1.ReasonBackupsMissing},
	{severity: backup.SeverityFailing, reason: v1alpha1.ReasonBackupsFailing},
	{severity: backup.SeverityConflict, reason: v1alpha1.ReasonBackupConflict},
}

// severityRank returns a sort key that puts the worst severity first. Except for a note, the key is also the severity's
// index in conditionReasons.
func severityRank(severity backup.Severity) int {
	switch severity {
	case backup.SeverityMissing:
		return 0
	case backup.SeverityConflict:
		return 2
	case backup.SeverityNote:
		return 3
	default: // SeverityFailing, or an unknown severity from a later release
		return 1
	}
}

// addConditionProblem adds the problem in the operator's condition BackupsHealthy, unless an instance manager has
// already reported a serious one. The condition is needed because only the operator knows of some problems, and because
// a user may not be allowed to ask the instance managers.
func (f backupFacts) addConditionProblem(backups *Backups) {
	condition := meta.FindStatusCondition(f.conditions, v1alpha1.ConditionBackupsHealthy)
	if condition == nil ||
		condition.Status != metav1.ConditionFalse ||
		slices.ContainsFunc(backups.Problems, BackupProblem.Serious) {
		return
	}

	if f.statusUntrusted && backups.Mode == v1alpha1.BackupManaged && backups.Message == "" {
		return // the instance managers have confirmed the backups, and the condition may be out of date
	}

	problem := BackupProblem{Severity: backup.SeverityFailing, Reason: condition.Reason, Message: condition.Message}
	problem.IsOfCondition = true

	for _, known := range conditionReasons {
		if known.reason == condition.Reason {
			problem.Severity = known.severity
		}
	}

	// The condition's message includes the remedies. The status has them apart, so that none is shown twice.
	if f.status != nil && len(f.status.Problems) > 0 && f.status.Problems[0].Remedy != "" {
		var messages []string
		for _, stored := range f.status.Problems {
			messages = append(messages, stored.Message)
		}

		problem.Message = strings.Join(messages, "\n")
		problem.Remedy = f.status.Problems[0].Remedy
	}

	backups.addProblem(problem)
}

// urgencyScore ranks problems of the same severity, and is highest for the most urgent. A problem that affects all
// databases comes first, and then the database with the fullest transaction log.
func (p BackupProblem) urgencyScore() int {
	switch {
	case p.Database == "":
		return math.MaxInt32
	case p.LogPercent != nil:
		return *p.LogPercent
	}

	return 0
}

// Serious reports whether the problem is more than a note.
func (p BackupProblem) Serious() bool { return p.Severity != backup.SeverityNote }

// overallState reduces the problems, the mode and the progress of the backups to one state.
func (b Backups) overallState() BackupState {
	switch {
	case slices.ContainsFunc(b.Problems, BackupProblem.Serious), slices.ContainsFunc(b.Problems, b.IsFailure):
		return BackupsFailing
	case b.Mode != v1alpha1.BackupManaged:
		return BackupsNotManaged
	case b.Message != "": // it says why the primary has not confirmed its backups
		return BackupsUnknown
	case b.Waiting > 0: // databases wait for their first full backup
		return BackupsWaiting
	}

	return BackupsHealthy
}

// IsFailure reports whether backups fail because of the problem, even if the policy still tolerates that.
func (b Backups) IsFailure(problem BackupProblem) bool {
	return diagnosis.IsBackupFailure(problem.asReported(), b.NextTry != nil)
}

func (p BackupProblem) asReported() backup.Problem {
	return backup.Problem{
		Severity: p.Severity,
		Reason:   p.Reason,
		Database: p.Database,
		Message:  p.Message,
		Remedy:   p.Remedy,
		Steps:    p.Steps,
		Since:    ptr.Deref(p.Since, time.Time{}),
	}
}

// findings returns the worst failures of the backups, under the reasons that the condition BackupsHealthy would have.
// The operator's findings count if only it knows of a problem, or if the primary has not confirmed its backups.
func (b Backups) findings(view server.View, in CommonInput) (findings []diagnosis.Finding) {
	isOfCondition := func(p BackupProblem) bool { return p.IsOfCondition }
	needsOperator := slices.ContainsFunc(b.Problems, isOfCondition) || (b.Message != "" && len(b.Problems) == 0)

	if stored := diagnosis.OfBackups(view); needsOperator && len(stored) > 0 {
		return adoptCommands(in.Self, stored...)
	}

	failures := slices.DeleteFunc(slices.Clone(b.Problems), func(p BackupProblem) bool { return !b.IsFailure(p) })

	slices.SortStableFunc(failures, func(x, y BackupProblem) int {
		return diagnosis.CompareBackupProblems(view, x.Reason, y.Reason)
	})

	for i, problem := range failures {
		isSame := func(other BackupProblem) bool { return other.Message == problem.Message }
		if slices.ContainsFunc(failures[:i], isSame) || len(findings) == diagnosis.MaxBackupFindings {
			continue
		}

		reason := v1alpha1.ReasonBackupsFailing
		if problem.Reason == v1alpha1.ReasonRestoreUnproven {
			reason = problem.Reason
		} else if problem.Serious() {
			reason = conditionReasons[severityRank(problem.Severity)].reason
		}

		finding := diagnosis.OfBackupProblem(view, reason, problem.asReported())
		if i == 0 {
			finding.Outlook = b.outlook(failures, in.Now)
		}

		findings = append(findings, finding)
	}

	return adoptCommands(in.Self, findings...)
}

// outlook says how full the fullest transaction log is that waits for a backup, and when the store is tried again.
func (b Backups) outlook(failures []BackupProblem, now time.Time) string {
	var sentences []string

	fullest := slices.MaxFunc(failures, func(x, y BackupProblem) int {
		return cmp.Compare(ptr.Deref(x.LogPercent, -1), ptr.Deref(y.LogPercent, -1))
	})
	if fullest.LogPercent != nil {
		sentence := fmt.Sprintf("The transaction log is %d%% full", *fullest.LogPercent)
		if fullest.LogFullAt != nil {
			sentence += " and lasts about " + humanize.Age(fullest.LogFullAt.Sub(now))
		}

		sentences = append(sentences, sentence+".")
	}

	if b.NextTry != nil && b.NextTry.After(now) {
		sentences = append(sentences,
			"New backups do not reach the store. It is tried again in "+humanize.Age(b.NextTry.Sub(now))+".")
	}

	return strings.Join(sentences, " ")
}

// withoutVolatile returns a copy without the values that change with every backup, so that a watch does
// not take them for a new state.
func (b Backups) withoutVolatile() Backups {
	b.From = nil
	b.Until = nil
	b.PossibleLossSeconds = nil
	b.Restorable = withoutTimes(b.Restorable)
	b.NextTry = nil
	b.SpoolFiles = 0
	b.SpoolBytes = 0

	b.Running = slices.Clone(b.Running)
	b.Problems = slices.Clone(b.Problems)
	for i := range b.Running {
		b.Running[i].Percent = 0
	}

	for i := range b.Problems {
		b.Problems[i].LogPercent = nil
		b.Problems[i].LogFullAt = nil
	}

	return b
}
