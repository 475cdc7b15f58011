package objectsync

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RecentBackup is the age up to which a full backup counts: a weekly schedule, and a day for a run that is late.
const RecentBackup = 8 * 24 * time.Hour

// LastFullBackup returns when a database of the primary last had a full backup on any server, or zero. Backups of an
// earlier database of that name do not count: they have another family (family_guid). If the primary does not report
// the family, only the primary's own history counts.
func LastFullBackup(name string, primary ag.BackupHistory, others []ag.BackupHistory) time.Time {
	var last time.Time
	for _, database := range primary.Databases {
		if database.Name != name {
			continue
		}

		histories := []ag.BackupHistory{primary}
		if database.Family != "" {
			histories = append(histories, others...)
		}

		for _, history := range histories {
			for _, backup := range history.Full {
				sameFamily := database.Family == "" || strings.EqualFold(backup.Family, database.Family)
				if backup.Name == name && sameFamily && backup.At.After(last) {
					last = backup.At
				}
			}
		}
	}

	return last
}
