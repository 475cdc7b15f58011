package status

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// judgeDatabasesBackedUp returns the verdict that names the primary's databases for which no replica records a
// recent full backup.
// It returns false unless the primary responds.
func judgeDatabasesBackedUp(f GroupFacts) (Verdict, bool) {
	primary := f.Report.Snapshot.Find(f.Holder())
	if !f.Initialized() || primary == nil || primary.Manager.Reach != ag.ReachOK || primary.Local.Reach != ag.ReachOK {
		return Verdict{}, false
	}

	if why := whyBackupHistoryUnknown(primary.Name, primary.Manager); why != "" {
		return unknownVerdict(v1alpha1.ReasonBackupsUnknown, why), true
	}

	b := backupFacts{primary: *primary.Manager.Backups}
	for _, d := range primary.Local.UserDatabases {
		if d.Grouped ||
			(!objectsync.Ignored(f.Report.Policy.IgnoredDatabases, d.Name) && !primary.Manager.Restores.Has(d.Name)) {
			b.databases = append(b.databases, d.Name)
		}
	}

	for _, r := range f.Report.Snapshot.Replicas {
		switch why := whyBackupHistoryUnknown(r.Name, r.Manager); {
		case r.Name == primary.Name, r.Mode == ag.ModeConfigurationOnly:
		case why != "":
			b.whyUnknown = append(b.whyUnknown, why)
		default:
			b.others = append(b.others, *r.Manager.Backups)
		}
	}

	return b.judgeBackedUp(f.Now), true
}

// withBackups adds the conditions about backups to the verdicts.
func withBackups(verdicts map[string]Verdict, r scope.BackupReport) map[string]Verdict {
	for _, c := range r.Conditions {
		verdicts[c.Type] = Verdict{status: c.Status, reason: c.Reason, message: c.Message}
	}

	return verdicts
}

// judgeInstanceBackedUp is judgeDatabasesBackedUp for a standalone server.
func judgeInstanceBackedUp(server string, m ag.ManagerStatus, now time.Time) (Verdict, bool) {
	if m.Reach != ag.ReachOK {
		return Verdict{}, false
	}

	if why := whyBackupHistoryUnknown(server, m); why != "" {
		return unknownVerdict(v1alpha1.ReasonBackupsUnknown, why), true
	}

	b := backupFacts{primary: *m.Backups}
	for _, d := range m.Backups.Databases {
		if !m.Restores.Has(d.Name) {
			b.databases = append(b.databases, d.Name)
		}
	}

	return b.judgeBackedUp(now), true
}

// whyBackupHistoryUnknown returns why a server's backup history is unknown, or "" if it is known.
func whyBackupHistoryUnknown(server string, m ag.ManagerStatus) string {
	switch {
	case m.Reach != ag.ReachOK:
		return server + " does not respond"
	case m.Backups == nil:
		return server + " has not reported its backup history, because it is starting or its instance manager is " +
			"older than 0.3.0"
	case m.Backups.Problem != "":
		return "the backup history of " + server + " cannot be read: " + m.Backups.Problem
	}

	return ""
}

// backupFacts holds the databases that need backups, and the backup histories of the servers.
type backupFacts struct {
	databases []string
	primary   ag.BackupHistory
	others    []ag.BackupHistory
	// whyUnknown has one explanation for each replica whose history is unknown.
	whyUnknown []string
}

// judgeBackedUp returns the verdict for DatabasesBackedUp. Its message has dates instead of ages, so that the
// status does not change at rest.
func (b backupFacts) judgeBackedUp(now time.Time) Verdict {
	if len(b.databases) == 0 {
		return unknownVerdict(v1alpha1.ReasonBackupsUnknown, "there is no user database yet")
	}

	var missing []string
	for _, name := range b.databases {
		switch last := objectsync.LastFullBackup(name, b.primary, b.others); {
		case last.IsZero():
			missing = append(missing, name+" (none recorded)")
		case now.Sub(last) > objectsync.RecentBackup:
			missing = append(missing, name+" (last on "+humanize.RFC3339(last)+")")
		}
	}

	recent := "full backup from the last " + humanize.Age(objectsync.RecentBackup)
	switch {
	case len(missing) == 0:
		return trueVerdict(v1alpha1.ReasonAsExpected, "msdb records a "+recent+" of every database")
	case len(b.whyUnknown) > 0:
		return unknownVerdict(v1alpha1.ReasonBackupsUnknown,
			strings.Join(b.whyUnknown, "; ")+"; the other replicas record no "+recent+" of "+
				humanize.Some(missing, maxNamed))
	}

	return falseVerdict(v1alpha1.ReasonFullBackupMissing,
		countOfDatabasesText(len(missing), len(b.databases))+" without a "+recent+": "+humanize.Some(missing, maxNamed))
}
