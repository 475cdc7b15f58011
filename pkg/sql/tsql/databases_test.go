package tsql_test

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// A snapshot would be told as a database that a failover leaves behind, and join a group again and again in vain.
func TestDatabaseSnapshotsAreNoDatabasesOfPeople(t *testing.T) {
	t.Parallel()

	for name, text := range map[string]string{
		"observe":        tsql.Observe("ag1"),
		"user databases": tsql.UserDatabases(),
		"unsaved logs":   tsql.UnsavedLogs(),
	} {
		if lists := strings.Count(text, "d.database_id > 4"); lists != 1 ||
			strings.Count(text, "d.source_database_id IS NULL") != lists {
			t.Errorf("%s lists snapshots\n%s", name, text)
		}
	}
}
