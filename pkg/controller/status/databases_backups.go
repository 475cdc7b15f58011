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
	primaryResponds := primary != nil && primary.Manager.Reach == ag.ReachOK && primary.Local.Reach == ag.ReachOK
	if !f.Initialized() || !primaryResponds {
		return Verdict{}, false
	}

	if why := whyBackupHistoryUnknown(primary.Name, primary.Manager); why != "" {
		return unknownVerdict(v1alpha1.ReasonBackupsUnknown, why), true
	}

	backups := backupFacts{primary: *primary.Manager.Backups}
	for _, db := range primary.Local.UserDatabases {
		needsBackup := db.InGroup ||
			(!objectsync.MatchesNameList(f.Report.Policy.IgnoredDatabases, db.Name) &&
				!primary.Manager.Restores.Has(db.Name))
		if needsBackup {
			backups.databases = append(backups.databases, db.Name)
		}
	}

	for _, replica := range f.Report.Snapshot.Replicas {
		if replica.Name == primary.Name || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}

		if why := whyBackupHistoryUnknown(replica.Name, replica.Manager); why != "" {
			backups.whyUnknown = append(backups.whyUnknown, why)
		} else {
			backups.others = append(backups.others, *replica.Manager.Backups)
		}
	}

	return backups.judgeBackedUp(f.Now), true
}

// withBackups adds the conditions about backups to the verdicts.
func withBackups(verdicts map[string]Verdict, report scope.BackupReport) map[string]Verdict {
	for _, c := range report.Conditions {
		verdicts[c.Type] = Verdict{status: c.Status, reason: c.Reason, message: c.Message}
	}

	return verdicts
}

// judgeInstanceBackedUp is judgeDatabasesBackedUp for a standalone server.
func judgeInstanceBackedUp(server string, manager ag.ManagerStatus, now time.Time) (Verdict, bool) {
	if manager.Reach != ag.ReachOK {
		return Verdict{}, false
	}

	if why := whyBackupHistoryUnknown(server, manager); why != "" {
		return unknownVerdict(v1alpha1.ReasonBackupsUnknown, why), true
	}

	backups := backupFacts{primary: *manager.Backups}
	for _, db := range manager.Backups.Databases {
		if !manager.Restores.Has(db.Name) {
			backups.databases = append(backups.databases, db.Name)
		}
	}

	return backups.judgeBackedUp(now), true
}

// whyBackupHistoryUnknown returns why a server's backup history is unknown, or "" if it is known.
func whyBackupHistoryUnknown(server string, manager ag.ManagerStatus) string {
	switch {
	case manager.Reach != ag.ReachOK:
		return server + " does not respond"
	case manager.Backups == nil:
		return server + " has not reported its backup history, because it is starting or its instance manager is " +
			"older than 0.3.0"
	case manager.Backups.Problem != "":
		return "the backup history of " + server + " cannot be read: " + manager.Backups.Problem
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
// status does not change as time passes.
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
