//go:build linux

package backups

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestSurvey_LeavesOutNoMoreThanAWrongColumnRequires(t *testing.T) {
	t.Parallel()

	for wrong, want := range map[string]string{
		"no such text":        "SurveyForBackups",
		"database_size_bytes": "SurveyWithoutProgress",
		"log_backup_time":     "SurveyWithoutLogs",
	} {
		conn := mssqltest.New(mssqltest.Rule{Contains: wrong, Answer: mssqltest.Answer{Err: mssqltest.Msg(207, wrong)}})

		_, err := querySurvey(t.Context(), conn, tsql.BackupSurvey{IncludeGroupDatabases: true})
		if got := tsql.NameOf(conn.Sent()[len(conn.Sent())-1]); err != nil || got != want {
			t.Errorf("%s: got %s, want %s: %v", wrong, got, want, err)
		}
	}
}
