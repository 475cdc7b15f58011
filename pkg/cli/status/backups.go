package status

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// backupFacts is what the state of the backups is derived from, for a group or an instance.
type backupFacts struct {
	name        string
	policy      *v1alpha1.BackupSpec
	status      *v1alpha1.BackupStatus
	restoreTest *v1alpha1.RestoreTestStatus
	conditions  []metav1.Condition
	// outdated is true if the resource's status cannot be trusted.
	outdated bool
	// replicas lists those with data. primary is the one that backs up the group's databases, or empty.
	replicas         []string
	primary          string
	reports          map[string]managerapi.Report
	recoveryKeySaved *bool
	self             cmdline.Program
}

func (d *Document) setBackups(in Input) {
	g := in.Group
	f := backupFacts{
		name:             g.Name,
		policy:           g.Spec.Backup,
		status:           g.Status.Backup,
		restoreTest:      g.Status.RestoreTest,
		conditions:       g.Status.Conditions,
		outdated:         d.isStatusUntrusted(in),
		primary:          d.Primary,
		reports:          in.Reports,
		recoveryKeySaved: in.RecoveryKeySaved,
		self:             in.Self,
	}
	if r, answered := in.Reports[f.primary]; answered && r.Role != ag.RolePrimary {
		f.primary = "" // its summary does not cover the group's databases
	}

	for i, r := range g.Replicas() {
		if r.AvailabilityMode != v1alpha1.ConfigurationOnly {
			f.replicas = append(f.replicas, g.ReplicaName(i))
		}
	}

	d.Backups = f.buildBackups()
	d.Problems = append(d.Problems, d.Backups.worstAsProblems(in.Self)...)
}

func (d *InstanceDocument) setBackups(in InstanceInput) {
	i := in.Instance
	d.Backups = backupFacts{
		name:             i.Name,
		policy:           i.Spec.Backup,
		status:           i.Status.Backup,
		restoreTest:      i.Status.RestoreTest,
		conditions:       i.Status.Conditions,
		outdated:         d.Doubt != nil || (in.Operator != nil && in.Operator.Ready == 0),
		replicas:         []string{i.ReplicaName()},
		primary:          i.ReplicaName(),
		reports:          in.Reports,
		recoveryKeySaved: in.RecoveryKeySaved,
		self:             in.Self,
	}.buildBackups()
	d.Problems = append(d.Problems, d.Backups.worstAsProblems(in.Self)...)
}

func (f backupFacts) buildBackups() Backups {
	b := Backups{
		Mode:             f.policy.Effective().Mode,
		RecoveryKeySaved: f.recoveryKeySaved,
		RestoreTest:      f.restoreTest,
		Running:          []BackupProgress{},
		Problems:         []BackupProblem{},
		NotChecked:       []string{},
	}
	if f.status != nil {
		b.Archive = f.status.Archive
	}

	for _, replica := range f.replicas {
		if s := f.relevantSummary(replica); s != nil && string(s.Mode) == string(b.Mode) {
			b.mergeSummary(replica, s, replica == f.primary)
		}
	}

	switch b.Mode {
	case v1alpha1.BackupManaged:
		f.recordUnconfirmed(&b)
	case v1alpha1.BackupExternal:
		b.Message = f.externalHistoryText()
	case v1alpha1.BackupDiscardLog:
	}

	f.addConditionProblem(&b)
	slices.SortStableFunc(b.Problems, func(x, y BackupProblem) int {
		return cmp.Or(severityRank(x.Severity)-severityRank(y.Severity), y.urgencyScore()-x.urgencyScore())
	})
	b.State = b.overallState()

	return b
}

// relevantSummary returns what counts of a replica's summary, or nil. Only the primary speaks for the group's databases.
func (f backupFacts) relevantSummary(replica string) *backup.Summary {
	r := f.reports[replica]
	if r.Backups == nil || f.primary == "" || replica == f.primary {
		return r.Backups
	}

	return r.Backups.OutsideGroup(r.Role == ag.RolePrimary, func(database string) bool {
		return slices.ContainsFunc(f.reports[f.primary].Copies, func(c managerapi.Copy) bool {
			return c.Database == database
		})
	})
}

// mergeSummary adds the summary of one instance manager. The window shrinks to the time that all of them cover.
func (b *Backups) mergeSummary(replica string, s *backup.Summary, primary bool) {
	if primary {
		b.Store = s.Store
		b.Archive = cmp.Or(s.Archive, b.Archive)
	}

	b.Databases = b.Databases + s.Databases
	b.Waiting = b.Waiting + s.Waiting
	b.SpoolFiles = b.SpoolFiles + s.SpoolFiles

	b.SpoolBytes = b.SpoolBytes + s.SpoolBytes
	b.MoreProblems += s.MoreProblems
	if b.From == nil || s.From.After(*b.From) {
		b.From = humanize.Instant(s.From)
	}

	b.Until, b.LastFull, b.NextTry = earlierTime(b.Until, s.Until), earlierTime(b.LastFull, s.LastFull),
		earlierTime(b.NextTry, s.NextTry)
	if r := s.Running; r != nil {
		b.Running = append(b.Running, BackupProgress{
			Replica:  replica,
			Database: r.Database,
			Step:     r.Step,
			Percent:  r.Percent,
		})
	}

	for _, p := range s.Problems {
		x := BackupProblem{
			Severity:   p.Severity,
			Reason:     p.Reason,
			Database:   p.Database,
			Message:    p.Message,
			Remedy:     p.Remedy,
			Since:      humanize.Instant(p.Since),
			LogPercent: nil,
			LogFullAt:  humanize.Instant(p.LogFullAt),
		}
		if p.LogPercent > 0 {
			x.LogPercent = &p.LogPercent
		}

		b.addProblem(x)
	}
}

// addProblem keeps one of the problems that several replicas report, with the worst severity.
func (b *Backups) addProblem(p BackupProblem) {
	switch i := slices.IndexFunc(b.Problems, func(x BackupProblem) bool {
		return x.Database == p.Database && x.Message == p.Message
	}); {
	case i < 0:
		b.Problems = append(b.Problems, p)
	case severityRank(p.Severity) < severityRank(b.Problems[i].Severity):
		b.Problems[i] = p
	}
}

func earlierTime(have *time.Time, t time.Time) *time.Time {
	if have == nil || (!t.IsZero() && t.Before(*have)) {
		return humanize.Instant(t)
	}

	return have
}

// recordUnconfirmed records which instance managers have not vouched for their backups. Without the primary's word, or while a
// database has no full backup, there is no time to which all databases can be restored.
func (f backupFacts) recordUnconfirmed(b *Backups) {
	if f.primary == "" {
		b.Message = "there is no primary"
	}

	for _, replica := range f.replicas {
		r, answered := f.reports[replica]
		why := ""
		switch {
		case !answered:
			why = "there is no report from " + replica
		case r.Level < ag.LevelBackups:
			why = replica + " runs an older instance manager"
			b.addProblem(f.olderManagerProblem(replica))
		case r.Backups == nil || r.Backups.Mode != backup.ModeManaged:
			why = "the backup policy has not reached " + replica + " yet"
		case !f.relevantSummary(replica).Known && (replica == f.primary || r.Backups.Databases > 0):
			why = replica + " has not compared its databases with the store yet"
		}

		if replica == f.primary {
			b.Message = why
		} else if why != "" {
			b.NotChecked = append(b.NotChecked, replica)
		}
	}

	if b.Message != "" || b.Waiting > 0 {
		b.From = nil
		b.Until = nil
		b.LastFull = nil
	}
}

func (f backupFacts) olderManagerProblem(replica string) BackupProblem {
	p := BackupProblem{
		Severity: backup.SeverityNote,
		Reason:   v1alpha1.ReasonManagerTooOld,
		Remedy:   f.self.Command("restart", f.name),
		Message:  "backups stop after a failover to " + replica + ": it runs an older instance manager",
	}
	if replica == f.primary {
		p.Severity = backup.SeverityFailing
		p.Message = "no backups are taken: " + replica + " runs an older instance manager"
	}

	return p
}

// externalHistoryText returns what the operator has read in the backup history of the servers, or "" if it has not reported that.
func (f backupFacts) externalHistoryText() string {
	switch c := meta.FindStatusCondition(f.conditions, v1alpha1.ConditionDatabasesBackedUp); {
	case c == nil:
		return ""
	case f.outdated:
		return "unknown: the reported state may be out of date"
	case c.Status == metav1.ConditionUnknown:
		return "unknown: " + c.Message
	default:
		return c.Message
	}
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

// severityRank orders severities, the worst first. One of a later release counts as failing.
func severityRank(s backup.Severity) int {
	switch s {
	case backup.SeverityMissing:
		return 0
	case backup.SeverityConflict:
		return 2
	case backup.SeverityNote:
		return 3
	default:
		return 1
	}
}

// addConditionProblem adds what the condition BackupsHealthy says, unless the instance managers have reported a
// problem themselves.
// Only the operator knows of some problems, and a user may not be allowed to ask the instance managers.
func (f backupFacts) addConditionProblem(b *Backups) {
	c := meta.FindStatusCondition(f.conditions, v1alpha1.ConditionBackupsHealthy)
	if c == nil || c.Status != metav1.ConditionFalse || slices.ContainsFunc(b.Problems, BackupProblem.Serious) {
		return
	}

	if f.outdated && b.Mode == v1alpha1.BackupManaged && b.Message == "" {
		return // the instance managers know better
	}

	p := BackupProblem{Severity: backup.SeverityFailing, Reason: c.Reason, Message: c.Message}
	for _, x := range conditionReasons {
		if x.reason == c.Reason {
			p.Severity = x.severity
		}
	}

	if f.status != nil && len(f.status.Problems) > 0 && f.status.Problems[0].Remedy != "" {
		p.Remedy = f.status.Problems[0].Remedy
		p.Message = strings.ReplaceAll(p.Message, "; "+p.Remedy, "")
	}

	b.addProblem(p)
}

// urgencyScore orders problems of one severity: first those of all databases, then those with the fullest transaction log.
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

func (b Backups) overallState() BackupState {
	switch {
	case slices.ContainsFunc(b.Problems, BackupProblem.Serious):
		return BackupsFailing
	case b.Mode != v1alpha1.BackupManaged:
		return BackupsNotManaged
	case b.Message != "":
		return BackupsUnknown
	case b.Waiting > 0:
		return BackupsWaiting
	}

	return BackupsHealthy
}

// worstAsProblems returns the worst problem as an entry of the document's problems, with the code of the condition.
func (b Backups) worstAsProblems(self cmdline.Program) []Problem {
	if b.State != BackupsFailing {
		return nil
	}

	worst := b.Problems[0]
	reason := conditionReasons[severityRank(worst.Severity)].reason
	if worst.Reason == v1alpha1.ReasonRestoreUnproven {
		reason = worst.Reason
	}

	return []Problem{{
		Code:    reasons.Code(reason),
		Reason:  reason,
		Message: worst.Message,
		Fix:     []string{self.Name + " explain " + reason},
		Topic:   "",
	}}
}

// OfBackups reports whether the problem repeats the worst one of the backups.
func (p Problem) OfBackups() bool {
	return slices.Contains([]string{
		v1alpha1.ReasonBackupsMissing, v1alpha1.ReasonBackupsFailing, v1alpha1.ReasonBackupConflict,
		v1alpha1.ReasonRestoreUnproven,
	}, p.Reason)
}

// withoutVolatile returns a copy without the values that change with every backup.
func (b Backups) withoutVolatile() Backups {
	b.From = nil
	b.Until = nil
	b.NextTry = nil
	b.SpoolFiles = 0
	b.SpoolBytes = 0

	b.Running = slices.Clone(b.Running)
	b.Problems = slices.Clone(b.Problems)
	for i := range b.Running {
		b.Running[i].Percent = 0
	}

	for i := range b.Problems {
		b.Problems[i].LogPercent, b.Problems[i].LogFullAt = nil, nil
	}

	return b
}
