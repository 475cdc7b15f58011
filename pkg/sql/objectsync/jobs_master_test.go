package objectsync_test

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func TestUsed_OnlyWhatJobsNameInMasterIsMissed(t *testing.T) {
	t.Parallel()
	jobs := []ag.Job{
		job("backup", "EXECUTE [dbo].[databasebackup] @Databases = 'USER_DATABASES', @LogToTable = 'Y'", true),
		job("old", "SELECT * FROM sp_Blitz2", true),
	}

	used := objectsync.MasterObjectsUsedByJobs(jobs, []string{"dbo.CommandLog", "dbo.DatabaseBackup", "dbo.sp_Blitz"})
	if !slices.Equal(used, []string{"dbo.DatabaseBackup"}) {
		t.Errorf("jobs use %q", used)
	}

	if l := objectsync.MissingFrom(used, []string{"DBO.DatabaseBackup"}); len(l) > 0 {
		t.Errorf("a server that has it lacks %q", l)
	}

	if l := objectsync.MissingFrom(used, []string{"dbo.CommandLog"}); !slices.Equal(l, used) {
		t.Errorf("a server without it lacks %q", l)
	}
}
