package agops_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestOnServersADeletedDatabaseStaysInItsGroupDuringAnEncryptionScan(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := startSimulatedGroup(t, 2, "app")
		b.until("the database on both", b.engine(), 90*time.Second, isSynchronizedUnder("ag1-0"))
		b.policy.Databases = nil

		// The secondary lacks the certificate, so it must not get this log.
		b.asSA(1, "ALTER DATABASE [app] SET HADR SUSPEND")
		b.asSA(0, tsql.CreateEncryptionCertificate("tde"), "USE [app]; "+tsql.CreateEncryptionKey("tde")+" USE master",
			tsql.TurnEncryptionOn("app")+" ALTER DATABASE [app] SET ENCRYPTION SUSPEND")

		drop := ag.DatabaseTask{Group: "ag1", Name: "app", Delete: true}

		a := b.finish("ag1-0", drop)
		if a.State != ag.TaskFailed || !strings.HasPrefix(a.Error.Message, ag.ReasonInUse) {
			t.Errorf("during the scan: %+v, %v", a, a.Error)
		}

		if b.ask(0, "SELECT COUNT(*) FROM sys.databases WHERE name = N'app' AND replica_id IS NOT NULL") != "1" {
			t.Error("it has left the group")
		}

		b.asSA(0, tsql.ResumeEncryptionManually("app"), "WAITFOR DELAY '00:00:03'")

		if a := b.finish("ag1-0", drop); a.State != ag.TaskDone {
			t.Errorf("afterwards: %+v, %v", a, a.Error)
		}
	})
}
