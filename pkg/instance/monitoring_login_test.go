//go:build linux

package instance

import (
	"slices"
	"testing"
	"testing/synctest"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	seeState        = "SELECT COUNT(*) FROM sys.dm_os_performance_counters"
	countMonitoring = "SELECT COUNT(*) FROM sys.server_principals WHERE sid = 0x" + ag.SIDOfMonitoring
)

func (n *newServers) monitoring(i int, epoch int64, t ag.LoginTask) {
	n.t.Helper()
	n.until("the monitoring login is as the task says", func() bool {
		a, _ := handler{n.managers[i]}.Task(n.t.Context(), ag.Task{
			ID:    "monitoring",
			Kind:  ag.TaskMonitoringLogin,
			AGUID: n.managers[i].Config.UID,
			Epoch: epoch,
			Login: &t,
		})

		return a.State == ag.TaskDone
	})
}

func (n *newServers) watches(dial local.DialFunc, batch string) {
	n.t.Helper()
	n.works(batch, func() error {
		c, err := dial(n.t.Context(), "watcher", webPassword)
		if err != nil {
			return err
		}

		defer c.Close()

		return c.Exec(n.t.Context(), batch)
	})
}

func TestMonitoringLogin_IsOnBothSidesOfAContainedGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := startContained(t, storetest.New(), nil)
		n.makeContained()
		n.monitoring(0, n.epoch(), ag.LoginTask{Name: "watcher", Password: webPassword})
		n.watches(n.managers[0].Dial, seeState) // these managers copy no logins outside
		n.failover(0, 1)
		n.leads(1)
		n.watches(n.managers[1].DialContained, seeState)

		if n.monitoring(1, n.epoch(), ag.LoginTask{Delete: true}); n.inside(1, countMonitoring) != "0" {
			t.Error("the login stays inside")
		}
	})
}

func TestMonitoringLogin_ComesBackAfterARestoreOnlyIfItIsDeclared(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		key, _ := age.GenerateX25519Identity()
		task := ag.LoginTask{Name: "watcher", Password: webPassword}
		old := startNewServers(t, storetest.New(), 1, &backup.Policy{
			Mode:               backup.ModeManaged,
			Archive:            lostArchive,
			Full:               backup.Never,
			Differential:       backup.Never,
			LogIntervalSeconds: 3600,
			RetentionDays:      30,
			Recipient:          key.Recipient().String(),
		})
		old.monitoring(0, 0, task)
		old.run(0, "CREATE DATABASE orders", tsql.SetRecoveryFull("orders"),
			"EXEC (N'USE orders; CREATE USER watcher FOR LOGIN watcher')",
			"CREATE LOGIN clerk WITH PASSWORD = N'Clerk;Passw0rd'")
		m := old.managers[0]
		old.works("a backup", func() error {
			_, err := m.backups.BackUp(t.Context(), "orders", chain.Full, false)
			return err
		})
		old.until("the scheduler has saved a set", func() bool { return slices.ContainsFunc(old.store.Keys(), isSet) })
		old.stop()
		saveNow(t, m, old.store)

		n := startNewServers(t, old.store, 1, nil)
		n.recover(0, ag.RecoverTask{
			Step: ag.RecoverRestore,
			From: backup.Recovery{Archive: lostArchive},
			Key:  ag.Password(key.String()),
		}, backup.RecoveryDone)
		n.expect(map[string]string{
			countMonitoring: "0",
			"SELECT COUNT(*) FROM sys.server_principals WHERE name = N'clerk'": "1",
		})
		n.monitoring(0, 0, task)
		n.watches(n.managers[0].Dial, "USE orders; "+seeState) // its user is still its own
	})
}
