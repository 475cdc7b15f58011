package rules

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Foreign is what other software has backed up of one database, on all replicas together (B7).
type Foreign struct{ Logs, Differentials Series }

// Series describes backups of one kind. Login, File and Replica are those of the newest.
type Series struct {
	Count                int
	Oldest, Newest       time.Time
	Login, File, Replica string
}

// Add merges the backups of one kind that one replica knows of into those of all replicas.
func (f *Foreign) Add(kind chain.Kind, added Series) {
	total := &f.Logs
	if kind == chain.Differential {
		total = &f.Differentials
	}

	count := total.Count + added.Count
	oldest := total.Oldest
	if total.Count == 0 || added.Oldest.Before(oldest) {
		oldest = added.Oldest
	}

	// The login, the file and the replica are those of the newest backup.
	if total.Count == 0 || added.Newest.After(total.Newest) {
		*total = added
	}

	total.Count = count
	total.Oldest = oldest
}

// hasForeignDifferentials reports whether other software has taken a differential within the last 14 days. A full
// backup that is not copy-only would then take the base away from its next ones (B7).
func (d *Database) hasForeignDifferentials(situation Situation) bool {
	foreign := d.Foreign.Differentials

	return !situation.omitsRule(ruleYieldToOtherBackupSoftware) &&
		foreign.Count > 0 &&
		situation.Now.Sub(foreign.Newest) < 14*day
}

// LogsPaused reports whether the operator's log backups pause, because other software takes log backups regularly (B7).
// The pause ends when that software has missed two backups, because the log must not grow for a day after its job was
// stopped.
func (d *Database) LogsPaused(situation Situation) bool {
	const minRegularBackups = 3

	foreign := d.Foreign.Logs
	newestIsOwn := d.NextLogBackupLSN == d.LastLog.Last
	if situation.omitsRule(ruleYieldToOtherBackupSoftware) || foreign.Count < minRegularBackups || newestIsOwn {
		return false
	}

	averageInterval := foreign.Newest.Sub(foreign.Oldest) / time.Duration(foreign.Count-1)

	return situation.Now.Sub(foreign.Newest) < min(2*averageInterval+ForeignAge, day)
}

// ForeignAge is how old the knowledge about other software's backups may be when the choice of a backup depends on it.
const ForeignAge = time.Minute

// MayHaveForeignLogBackup reports whether other software or another replica may have taken the newest log backup. The
// sign is that the next log backup does not begin where this instance manager's last one ended.
func (d *Database) MayHaveForeignLogBackup() bool {
	return !d.NextLogBackupLSN.IsZero() && d.NextLogBackupLSN != d.LastLog.Last
}
