package status

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// integrityStatus returns status.integrity, which names a server's databases that have no recent integrity check or
// restore test. It returns nil if the server has never reported. While the server does not report, the stored names
// stay and the result is marked Unknown.
func integrityStatus(
	stored *v1alpha1.IntegrityStatus,
	manager ag.ManagerStatus,
	restoreTests *v1alpha1.RestoreTestStatus,
	now time.Time,
	expectedNames ...string,
) *v1alpha1.IntegrityStatus {
	if stored == nil && manager.Backups == nil {
		return nil
	}

	const anyServerName = "" // only the message would show it
	if whyBackupHistoryUnknown(anyServerName, manager) != "" {
		last := *cmp.Or(stored, &v1alpha1.IntegrityStatus{})
		last.Unknown = true

		return &last
	}

	status := listUncheckedDatabases(manager, restoreTests, now)
	status.Unknown = isDatabaseListIncomplete(manager, expectedNames)

	return status
}

// listUncheckedDatabases counts the databases of a server that have passed neither an integrity check nor a restore
// test within CheckedWithin, and names the first of them. It skips databases that are being restored.
func listUncheckedDatabases(
	manager ag.ManagerStatus,
	restoreTests *v1alpha1.RestoreTestStatus,
	now time.Time,
) *v1alpha1.IntegrityStatus {
	since := now.Add(-v1alpha1.CheckedWithin)
	passedRestoreTest := map[string]bool{}
	for _, db := range restoreTests.Proofs() {
		passedRestoreTest[db.Name] = db.Failure == "" && db.ProvenAt != nil && db.ProvenAt.After(since)
	}

	status := &v1alpha1.IntegrityStatus{}
	for _, db := range manager.Backups.Databases {
		if manager.Restores.Has(db.Name) {
			continue
		}

		if passedRestoreTest[db.Name] || manager.Backups.Checked[db.Name].After(since) {
			continue
		}

		status.UncheckedCount++
		if len(status.Unchecked) < v1alpha1.MostProvenDatabases {
			status.Unchecked = append(status.Unchecked, db.Name)
		}
	}

	return status
}

// isDatabaseListIncomplete reports whether an instance manager's backup history has no database, or lacks one that is
// known to exist. That happens because the history can be a minute old. Databases that are being restored do not count.
func isDatabaseListIncomplete(manager ag.ManagerStatus, expectedNames []string) bool {
	reported := map[string]bool{}
	for _, db := range manager.Backups.Databases {
		if !manager.Restores.Has(db.Name) {
			reported[strings.ToLower(db.Name)] = true
		}
	}

	isUnreported := func(name string) bool { return !reported[strings.ToLower(name)] && !manager.Restores.Has(name) }

	return len(reported) == 0 || slices.ContainsFunc(expectedNames, isUnreported)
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
