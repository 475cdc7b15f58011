package tsql_test

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql"
)

const (
	tenGigabytes = "EXEC mssqlsim.load @database = 'shop', @rate = 1073741824, @seconds = 10"
	stillOpen    = "EXEC mssqlsim.load @database = 'shop', @rate = 1073741824, @seconds = 100, @open = 1; " +
		"WAITFOR DELAY '00:00:09.5'"
	takeOffline = "ALTER AVAILABILITY GROUP ag1 OFFLINE"
	takeOver    = "EXEC sp_set_session_context 'external_cluster', 'yes'; ALTER AVAILABILITY GROUP ag1 FAILOVER"
	takeSeat    = "ALTER AVAILABILITY GROUP ag1 SET (ROLE = SECONDARY)"
	ownRole     = "SELECT role_desc FROM sys.dm_hadr_availability_replica_states WHERE is_local = 1"
	userStates  = "SELECT state_desc FROM sys.databases WHERE database_id > 4 ORDER BY name"
	ofShop      = " FROM sys.dm_hadr_database_replica_states WHERE database_id = DB_ID('shop') AND " +
		"is_primary_replica = 0"
	undoCounters = "SELECT cntr_value / 1048576 FROM sys.dm_os_performance_counters WHERE instance_name = 'shop' AND " +
		"counter_name LIKE '%undo%' ORDER BY counter_name"
	progressing = "SELECT command, ROUND(percent_complete, -1), estimated_completion_time / 10000 FROM " +
		"sys.dm_exec_requests WHERE percent_complete > 0"
)

// costlyPair is a group with the databases shop and tiny.
func costlyPair(t *testing.T, costs engine.Costs, readings engine.Readings) (c *vcluster, a, b *vnode) {
	t.Helper()
	c = newVCluster()
	c.readings = readings
	trust(t, c, func(cfg *engine.Config) { cfg.Timings.Costs = costs }, "a", "b")
	makeGroup(t, c, "", "a", "b")

	for _, name := range []string{"shop", "tiny"} {
		c.nodes["a"].sql(t,
			"CREATE DATABASE "+name+"; BACKUP DATABASE "+name+
				" TO DISK = 'NUL'; ALTER AVAILABILITY GROUP ag1 ADD DATABASE "+name)
	}

	c.wait(20 * time.Second)

	return c, c.nodes["a"], c.nodes["b"]
}

func TestSize_QueuesDrainAtTheirRates(t *testing.T) {
	t.Parallel()
	c, a, b := costlyPair(t, engine.Costs{
		ShipGigabyte: 2 * time.Second,
		RedoGigabyte: 16 * time.Second,
	}, engine.Readings{})
	const queues = "SELECT synchronization_state_desc, log_send_queue_size / 1048576, redo_queue_size / 1048576, " +
		"redo_rate, SIGN(last_hardened_lsn - last_redone_lsn)" + ofShop
	b.sql(t, "ALTER DATABASE shop SET HADR SUSPEND")
	a.sql(t, tenGigabytes+"; WAITFOR DELAY '00:00:20'")
	b.sql(t, "ALTER DATABASE shop SET HADR RESUME")
	c.wait(9 * time.Second)
	a.is(t, queues, "SYNCHRONIZING|5|4|65536|1")
	c.wait(45 * time.Second)
	a.is(t, queues, "SYNCHRONIZED|0|6|65536|1")
	b.kill()
	b.start()
	c.wait(time.Minute)
	b.is(t, "SELECT redo_queue_size / 1048576"+ofShop, "7") // from its checkpoint
	b.sql(t, takeSeat)
	c.wait(2 * time.Minute)
	a.is(t, queues, "SYNCHRONIZED|0|0|65536|0")
}

func TestSize_APromotionWaitsForRedo(t *testing.T) {
	t.Parallel()

	for role, readings := range map[string]engine.Readings{
		"PRIMARY":   {},
		"RESOLVING": {RedoBeforeRole: true},
		"SECONDARY": {FailoverWaitsForRedo: true},
	} {
		c, a, b := costlyPair(t, engine.Costs{RedoGigabyte: 10 * time.Second}, readings)
		a.sql(t, tenGigabytes+"; WAITFOR DELAY '00:00:10'; "+takeOffline)
		b.begin(b.sa(t), tsql.Request{SQL: takeOver})
		c.wait(45 * time.Second)
		b.is(t, ownRole, role)

		switch role {
		case "PRIMARY":
			b.is(t, userStates, "RECOVERING;ONLINE")
			b.is(t, progressing, "DB STARTUP|50|4")
		case "SECONDARY":
			b.is(t, "SELECT command FROM sys.dm_exec_requests WHERE wait_type = 'HADR_DATABASE_WAIT_FOR_RECOVERY'",
				"ALTER AVAILABILITY GROUP")
		}

		c.wait(50 * time.Second)
		b.is(t, ownRole, "PRIMARY")
		b.is(t, userStates, "ONLINE;ONLINE")
	}
}

func TestSize_AnOpenTransactionIsRolledBackAndReverted(t *testing.T) {
	t.Parallel()

	for role, readings := range map[string]engine.Readings{"SECONDARY": {}, "RESOLVING": {RollbackBeforeRole: true}} {
		c, a, b := costlyPair(t, engine.Costs{UndoGigabyte: 10 * time.Second}, readings)
		a.sql(t, stillOpen)
		a.is(t,
			"SELECT database_transaction_log_bytes_used / 1073741824, DATEDIFF(ms, database_transaction_begin_time, "+
				"GETDATE()) / 1000 FROM sys.dm_tran_database_transactions", "10|9")
		a.sql(t, takeOffline)
		b.sql(t, takeOver+"; WAITFOR DELAY '00:00:03'")
		b.is(t, userStates, "ONLINE;ONLINE")
		a.sql(t, takeSeat)
		c.wait(50 * time.Second)
		a.is(t, ownRole, role)
		a.is(t, progressing, "KILLED/ROLLBACK|50|4")
		c.wait(100 * time.Second)
		a.is(t, "SELECT synchronization_state_desc, database_state_desc"+ofShop, "REVERTING|RECOVERING")
		b.is(t, "SELECT synchronization_state_desc"+ofShop, "NOT SYNCHRONIZING")
		a.is(t, undoCounters, "4;10")
		a.says(t, 922, "USE shop")
		a.says(t, 41142, takeOver)
		a.sql(t, takeOffline+"; "+takeSeat)
		c.wait(5 * time.Second)
		a.is(t, undoCounters, "9;10")
		c.wait(100 * time.Second)
		a.is(t, undoCounters, "0;0")
		b.is(t, "SELECT synchronization_state_desc"+ofShop, "SYNCHRONIZED")
	}
}

func TestSize_OfflineCanWaitForTheRollback(t *testing.T) {
	t.Parallel()
	c, a, _ := costlyPair(t, engine.Costs{UndoGigabyte: 10 * time.Second}, engine.Readings{
		OfflineWaitsForRollback: true,
	})
	a.sql(t, stillOpen)

	began := c.now
	if a.sql(t, takeOffline); c.now.Sub(began) != 100*time.Second {
		t.Errorf("OFFLINE took %s, want 100 s", c.now.Sub(began))
	}
}

func TestSize_CrashRecoveryOfAnInstance(t *testing.T) {
	t.Parallel()
	c, a := shop(t, func(cfg *engine.Config) {
		cfg.Timings.Costs = engine.Costs{RedoGigabyte: 4 * time.Second, UndoGigabyte: 6 * time.Second}
		cfg.Readings.UndoBeforeOnline = true
	})
	a.says(t, 50000, "EXEC mssqlsim.load @database = 'shop', @seconds = 1")
	a.sql(t, stillOpen)
	a.kill()
	a.start()
	c.wait(72 * time.Second)
	a.is(t, progressing, "DB STARTUP|70|2")
	a.says(t, 922, "USE shop")
	c.wait(30 * time.Second)
	a.is(t, "SELECT v FROM shop.dbo.t", "1")
}

func TestSize_OnlyViewsOfDatabasesAreSlow(t *testing.T) {
	t.Parallel()

	c, a, _ := costlyPair(t, engine.Costs{ViewDatabase: time.Second}, engine.Readings{})
	for query, want := range map[string]time.Duration{ownRole: 0, "SELECT 1" + ofShop: 2 * time.Second} {
		began := c.now
		if a.sql(t, query); c.now.Sub(began) != want {
			t.Errorf("%s took %s, want %s", query, c.now.Sub(began), want)
		}
	}
}

func TestSize_SeveralFilesAreSeededAndRestored(t *testing.T) {
	t.Parallel()
	c, a, b := costlyPair(t, engine.Costs{}, engine.Readings{})
	a.sql(t,
		"CREATE DATABASE big ON (NAME = one, FILENAME = '/1', SIZE = 100 GB), (NAME = two, FILENAME = '/2', "+
			"SIZE = 200 GB); BACKUP DATABASE big TO DISK = '/big'")
	const restore = "RESTORE DATABASE twin FROM DISK = '/big' WITH MOVE 'one' TO '/3', MOVE 'big_log' TO '/4'"
	const files = "SELECT physical_name, size / 131072 FROM sys.master_files WHERE type = 0 AND database_id = "
	a.says(t, 1834, restore)
	a.is(t, restore+", MOVE 'two' TO '/5'; "+files+"DB_ID('twin')", "/3|100;/5|200")
	a.sql(t, "ALTER AVAILABILITY GROUP ag1 ADD DATABASE big; WAITFOR DELAY '00:00:45'")
	a.is(t,
		"SELECT transferred_size_bytes / 1073741824, database_size_bytes / 1073741824 FROM "+
			"sys.dm_hadr_physical_seeding_stats", "4|300")
	c.wait(45 * time.Minute)
	b.is(t, files+"DB_ID('big')", "/1|100;/2|200")
}
