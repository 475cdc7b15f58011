package agops

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// sessionWithoutRows answers every query with an empty result set.
type sessionWithoutRows struct{ mssql.Conn }

func (sessionWithoutRows) Query(context.Context, string) ([]mssql.Result, error) {
	return []mssql.Result{{}}, nil
}

func (sessionWithoutRows) Close() error { return nil }

func TestDescribeImportedSettings_SaysWhyTheyAreUnknownWithoutARow(t *testing.T) {
	t.Parallel()

	joining := &Joining{
		Dial:       func(context.Context) (mssql.Conn, error) { return sessionWithoutRows{}, nil },
		Task:       ag.DatabaseTask{Name: "shop", Imported: true},
		IsSysadmin: true,
	}

	want := []string{
		"the settings that the database has kept from its source are unknown: SQL Server does not list the database",
	}
	if diff := cmp.Diff(want, joining.describeImportedSettings(t.Context())); diff != "" {
		t.Error(diff)
	}
}
