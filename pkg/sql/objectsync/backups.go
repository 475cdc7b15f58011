package objectsync

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RecentBackup is the age up to which a full backup counts: a weekly schedule, and a day for a run that is late.
const RecentBackup = 8 * 24 * time.Hour

// LastFullBackup returns when the named database last had a full backup on any replica, or the zero time if it had
// none. A backup counts only if it has the database's family (family_guid). That excludes the backups of an earlier
// database with the same name.
func LastFullBackup(name string, primary ag.BackupHistory, otherReplicas []ag.BackupHistory) time.Time {
	var newest time.Time
	for _, database := range primary.Databases {
		if database.Name != name {
			continue
		}

		// Without the family, backups on other replicas cannot be matched to this database, so they do not count.
		histories := []ag.BackupHistory{primary}
		if database.Family != "" {
			histories = append(histories, otherReplicas...)
		}

		for _, history := range histories {
			for _, backup := range history.Full {
				sameFamily := database.Family == "" || strings.EqualFold(backup.Family, database.Family)
				if backup.Name == name && sameFamily && backup.At.After(newest) {
					newest = backup.At
				}
			}
		}
	}

	return newest
}
