package status

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// integrityStatus names the databases of a primary that no recent check covers. While it does not report, the last names
// stay, and the others are unknown. A server that has never answered has no status. Its report can be a minute old, so
// the result is also unknown while that has no database, or lacks one of expected.
func integrityStatus(
	was *v1alpha1.IntegrityStatus,
	m ag.ManagerStatus,
	tests *v1alpha1.RestoreTestStatus,
	now time.Time,
	expected ...string,
) *v1alpha1.IntegrityStatus {
	if was == nil && m.Backups == nil {
		return nil
	}

	if whyBackupHistoryUnknown("", m) != "" {
		last := *cmp.Or(was, &v1alpha1.IntegrityStatus{})
		last.Unknown = true

		return &last
	}

	since := now.Add(-v1alpha1.CheckedWithin)
	proven := map[string]bool{}
	for _, d := range tests.Proofs() {
		proven[d.Name] = d.Failure == "" && d.ProvenAt != nil && d.ProvenAt.After(since)
	}

	s := &v1alpha1.IntegrityStatus{}
	seen := map[string]bool{}
	for _, d := range m.Backups.Databases {
		if m.Restores.Has(d.Name) {
			continue
		}

		seen[strings.ToLower(d.Name)] = true
		if proven[d.Name] || m.Backups.Checked[d.Name].After(since) {
			continue
		}

		if s.UncheckedCount++; len(s.Unchecked) < v1alpha1.MostProvenDatabases {
			s.Unchecked = append(s.Unchecked, d.Name)
		}
	}

	s.Unknown = len(seen) == 0 ||
		slices.ContainsFunc(expected, func(name string) bool {
			return !seen[strings.ToLower(name)] && !m.Restores.Has(name)
		})

	return s
}

// expectedDatabases are those that this pass has seen on a server, and those of a recovery that ended
// less than five minutes ago.
func expectedDatabases(seen []ag.UserDatabase, r *v1alpha1.ServerRestoreStatus, now time.Time) (names []string) {
	for _, d := range seen {
		names = append(names, d.Name)
	}

	if r != nil && (r.CompletedAt == nil || now.Sub(r.CompletedAt.Time) < 5*time.Minute) {
		for _, d := range r.Databases {
			names = append(names, d.Name)
		}
	}

	return names
}
