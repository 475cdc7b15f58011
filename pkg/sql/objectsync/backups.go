package objectsync

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RecentBackup is the age up to which a full backup counts: a weekly schedule, and a day for a run that is late.
const RecentBackup = 8 * 24 * time.Hour

// LastFullBackup is when a database of the primary was last backed up on any server; zero if never.
// Backups of an earlier database of that name have another family. Where the primary does not tell the
// family, only its own history counts.
func LastFullBackup(name string, primary ag.BackupHistory, others []ag.BackupHistory) time.Time {
	var last time.Time
	for _, d := range primary.Databases {
		if d.Name != name {
			continue
		}

		histories := []ag.BackupHistory{primary}
		if d.Family != "" {
			histories = append(histories, others...)
		}

		for _, h := range histories {
			for _, b := range h.Full {
				if b.Name == name && (d.Family == "" || strings.EqualFold(b.Family, d.Family)) && b.At.After(last) {
					last = b.At
				}
			}
		}
	}

	return last
}
