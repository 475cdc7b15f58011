package tsql_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestServerName_IsRegisteredAnew(t *testing.T) {
	t.Parallel()

	for _, tt := range []struct{ name, registered, want string }{
		{
			name:       "with an old name",
			registered: "it's",
			want:       "EXEC sp_dropserver N'it''s';\nEXEC sp_addserver N'ag1-0', N'local';",
		},
		{name: "without one", registered: "", want: "EXEC sp_addserver N'ag1-0', N'local';"},
	} {
		if diff := cmp.Diff(tt.want, tsql.WithoutName(tsql.RenameServer(tt.registered, "ag1-0"))); diff != "" {
			t.Errorf("%s:\n%s", tt.name, diff)
		}
	}
}

func TestManagersReadings_AskForTheirSetsOfOneGroup(t *testing.T) {
	t.Parallel()

	for _, tt := range []struct {
		name, text    string
		sets, ofGroup int
	}{
		{name: "state", text: tsql.ManagerState("a'g"), sets: tsql.ManagerStateSets, ofGroup: 2},
		{name: "databases", text: tsql.ManagerDatabases("a'g"), sets: tsql.ManagerDatabasesSets, ofGroup: 2},
		{name: "copies", text: tsql.ManagerCopies("a'g"), sets: tsql.ManagerCopiesSets, ofGroup: 2},
	} {
		if got := strings.Count(tt.text, "SELECT ") - strings.Count(tt.text, "(SELECT "); got != tt.sets {
			t.Errorf("%s: %d result sets, want %d", tt.name, got, tt.sets)
		}

		if got := strings.Count(tt.text, "WHERE g.name = N'a''g'"); got != tt.ofGroup {
			t.Errorf("%s: the group is named %d times:\n%s", tt.name, got, tt.text)
		}

		if strings.Contains(tt.text, "ALTER") || strings.Contains(tt.text, "INSERT") {
			t.Errorf("%s: reading changes something", tt.name)
		}
	}
}

// The write lease waits for this answer, and that view has a row for each database and replica.
func TestManagerState_DoesNotReadTheStatesOfDatabases(t *testing.T) {
	t.Parallel()

	if text := tsql.ManagerState("ag1"); strings.Contains(text, "database_replica") ||
		strings.Contains(text, "availability_databases") {
		t.Errorf("it takes longer with each database:\n%s", text)
	}
}
