package status

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// integrityStatus returns status.integrity, which names the primary's databases that neither a recent integrity check
// nor a recent restore test covers. It returns nil for a server that has never reported. While the server does not
// report, the previous names stay and the result is marked Unknown. expected lists databases that are known to exist.
func integrityStatus(
	before *v1alpha1.IntegrityStatus,
	manager ag.ManagerStatus,
	tests *v1alpha1.RestoreTestStatus,
	now time.Time,
	expected ...string,
) *v1alpha1.IntegrityStatus {
	if before == nil && manager.Backups == nil {
		return nil
	}

	if whyBackupHistoryUnknown("", manager) != "" {
		last := *cmp.Or(before, &v1alpha1.IntegrityStatus{})
		last.Unknown = true

		return &last
	}

	since := now.Add(-v1alpha1.CheckedWithin)
	proven := map[string]bool{}
	for _, db := range tests.Proofs() {
		proven[db.Name] = db.Failure == "" && db.ProvenAt != nil && db.ProvenAt.After(since)
	}

	status := &v1alpha1.IntegrityStatus{}
	seen := map[string]bool{}
	for _, db := range manager.Backups.Databases {
		if manager.Restores.Has(db.Name) {
			continue
		}

		seen[strings.ToLower(db.Name)] = true
		if proven[db.Name] || manager.Backups.Checked[db.Name].After(since) {
			continue
		}

		status.UncheckedCount++
		if len(status.Unchecked) < v1alpha1.MostProvenDatabases {
			status.Unchecked = append(status.Unchecked, db.Name)
		}
	}

	// The report can be a minute old, so it may have no database yet, or lack a new one.
	isUnreported := func(name string) bool { return !seen[strings.ToLower(name)] && !manager.Restores.Has(name) }
	status.Unknown = len(seen) == 0 || slices.ContainsFunc(expected, isUnreported)

	return status
}

// recentRestore is how long after the end of a server's restore its databases are expected in the integrity status.
const recentRestore = 5 * time.Minute

// expectedDatabases returns the names of the databases that the integrity status must cover: those that this pass has
// seen on the server, and those of a restore that is running or has just ended.
func expectedDatabases(
	seenDatabases []ag.UserDatabase,
	restore *v1alpha1.ServerRestoreStatus,
	now time.Time,
) (names []string) {
	for _, db := range seenDatabases {
		names = append(names, db.Name)
	}

	if restore != nil && (restore.CompletedAt == nil || now.Sub(restore.CompletedAt.Time) < recentRestore) {
		for _, db := range restore.Databases {
			names = append(names, db.Name)
		}
	}

	return names
}
