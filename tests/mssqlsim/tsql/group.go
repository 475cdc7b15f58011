package tsql

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// groupContext is what every availability group statement needs: master (35208) and no
// transaction (574).
func (ex *exec) groupContext(what string) error {
	if ex.s.tranCount > 0 {
		return errs.New(574, 16, 0, "%s statement cannot be used inside a user transaction.", what)
	}

	return ex.do(func() error {
		if db, _ := ex.in.CurrentDatabase(ex.s.id); db != engine.MasterID {
			return errs.New(35208, 16, 1,
				"Availability-group DDL operations are permitted only when you are using the master database. "+
					"Run the USE master statement, and retry your availability-group DDL command.")
		}

		return nil
	})
}

// known refuses option names that the product's version does not have (102, FG 1.1).
func (ex *exec) known(keywords []string, line int) error {
	major, _ := ex.major()
	for _, k := range keywords {
		since := 11
		switch k {
		case "DB_FAILOVER", "DTC_SUPPORT", "BASIC", "DISTRIBUTED":
			since = 13
		case "CLUSTER_TYPE", "REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT":
			since = 14
		case "WRITE_LEASE_VALIDITY":
			since = 15
		case "CONTAINED", "REUSE_SYSTEM_DATABASES", "AUTOSEEDING_SYSTEM_DATABASES":
			since = 16
		case "CLUSTER_CONNECTION_OPTIONS":
			since = 17
		}

		if major < since {
			return errs.Syntax(102, 15, 1, line, "Incorrect syntax near '%s'.", k)
		}
	}

	return nil
}

func (ex *exec) createGroup(s *parse.CreateGroupStmt) error {
	if err := ex.known(s.Keywords, s.Line); err != nil {
		return err
	}

	if err := ex.groupContext("CREATE AVAILABILITY GROUP"); err != nil {
		return err
	}

	if s.C.Options.Distributed {
		return errs.New(41199, 16, 1,
			"The specified command is invalid because the Always On Availability Groups feature 'distributed "+
				"availability group' is not supported by this edition of SQL Server. "+
				"For information about features supported by the editions of SQL Server, see SQL Server Books Online.")
	}

	return ex.blocking(func() (engine.WaitID, error) { return ex.in.CreateAvailabilityGroup(ex.hst, ex.s.id, s.C) })
}

func (ex *exec) alterGroup(s *parse.AlterGroupStmt) error {
	if err := ex.known(s.Keywords, s.Line); err != nil {
		return err
	}

	if err := ex.groupContext("ALTER AVAILABILITY GROUP"); err != nil {
		return err
	}

	id := ex.s.id

	return ex.blocking(func() (engine.WaitID, error) {
		in := ex.in
		now := ex.hst
		switch s.Verb {
		case "LEASE", "ROLE", "FAILOVER", "FORCE", "OFFLINE", "JOIN":
		default:
			if err := in.MayChangeGroup(now, id, s.Name); err != nil {
				return 0, err
			}
		}

		switch s.Verb {
		case "SET":
			return in.SetGroupOptions(now, id, s.Name, s.Opts)
		case "LEASE":
			return in.RenewWriteLease(now, id, s.Name, s.Lease)
		case "ROLE":
			return in.SetRoleSecondary(now, id, s.Name)
		case "ADD DATABASE":
			return in.AddDatabase(now, id, s.Name, s.Names)
		case "REMOVE DATABASE":
			return in.RemoveDatabase(now, id, s.Name, s.Names)
		case "ADD REPLICA":
			return in.AddReplica(now, id, s.Name, s.Replicas)
		case "MODIFY REPLICA":
			if len(s.Replicas) != 1 {
				break
			}

			return in.ModifyReplica(now, id, s.Name, s.Replicas[0])
		case "REMOVE REPLICA":
			return in.RemoveReplica(now, id, s.Name, s.Names)
		case "JOIN":
			return in.JoinAvailabilityGroup(now, id, s.Name, s.Cluster)
		case "GRANT", "DENY":
			return 0, in.GrantCreateAnyDatabase(now, id, s.Name, s.Verb == "GRANT")
		case "OWNER":
			return 0, in.SetGroupOwner(now, id, s.Name, s.Names[0])
		case "FAILOVER", "FORCE":
			return in.Failover(now, id, s.Name, s.Verb == "FORCE")
		case "OFFLINE":
			return in.Offline(now, id, s.Name)
		case "ADD LISTENER":
			return in.AlterListener(now, id, s.Name, engine.ListenerAdd, s.Listener)
		case "MODIFY LISTENER":
			return in.AlterListener(now, id, s.Name, engine.ListenerModify, s.Listener)
		case "RESTART LISTENER":
			return in.AlterListener(now, id, s.Name, engine.ListenerRestart, s.Listener)
		case "REMOVE LISTENER":
			return in.AlterListener(now, id, s.Name, engine.ListenerRemove, s.Listener)
		}

		return 0, errs.New(102, 15, 1, "Incorrect syntax near ','.")
	})
}
