package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// The reasons of the checks that ask whether applications can write to the databases of a server.
const (
	NoWritableDatabase = "NoWritableDatabase"
	DatabaseReadOnly   = "DatabaseReadOnly"
	DatabaseRestoring  = "DatabaseNotRecovered"
	DatabaseRestricted = "DatabaseRestricted"
	NoOpenDatabase     = "NoOpenDatabase"
	DatabaseFileFull   = "DatabaseFileFull"
	SecondarySlow      = "SecondarySlow"
	SessionBlocks      = "SessionBlocks"
	WritesNotChecked   = "WritesNotChecked"
)

// writableEntries explains what keeps applications from writing to a server that runs, or slows them down.
func writableEntries() []Entry {
	const checkOfAccess = "database access"

	alterDatabase := func(change string) command {
		return plugin("sql", atServer, "--outside", "-Q", "ALTER DATABASE "+atIdentifier+" "+change)
	}

	return []Entry{
		{
			Code:  "MSSQL3050",
			Name:  NoWritableDatabase,
			Title: "No writable database",
			Summary: "The server runs, but each of its user databases is read-only or not online. " +
				"The pod stays ready, and this starts no failover.",
			Steps: []Step{
				do("Set the database online and writable", plugin("sql", atServer, "--outside", "-Q",
					"ALTER DATABASE "+atIdentifier+" SET ONLINE; ALTER DATABASE "+atIdentifier+" SET READ_WRITE")),
			},
			Look: []string{"kubectl mssql database list NAME"},
			Meaning: Meaning{
				Impact:  WritesDown,
				EndedBy: v1alpha1.WaitsForUser,
				Check:   checkOfAccess,
				ExplainedBy: []string{
					v1alpha1.ReasonDatabaseUnusable, v1alpha1.ReasonDatabaseRecovering, v1alpha1.ReasonDatabaseOffline,
					DatabaseRestoring, DatabaseReadOnly,
				},
				AsEffect: "No database of the server accepts writes.",
			},
		},
		{
			Code:  "MSSQL3051",
			Name:  DatabaseReadOnly,
			Title: "Database read-only",
			Summary: "Every user database of the server is READ_ONLY, so each write fails with Msg 3906. This is not " +
				"reported while at least one user database is writable.",
			Steps: []Step{
				do("Allow writes", alterDatabase("SET READ_WRITE WITH ROLLBACK IMMEDIATE")).
					interrupting("the sessions in the database are closed"),
			},
			Meaning: Meaning{Impact: DatabaseDown, EndedBy: v1alpha1.WaitsForUser, Check: checkOfAccess},
		},
		{
			Code:  "MSSQL3052",
			Name:  DatabaseRestoring,
			Title: "Database left restoring",
			Summary: "A database is RESTORING, and the operator is not restoring it. Clients cannot open it. " +
				"A RESTORE or BACKUP LOG with NORECOVERY leaves a database in this state.",
			Steps: []Step{
				do("Once its last backup is restored, open the database", plugin("sql", atServer, "--outside", "-Q",
					"RESTORE DATABASE "+atIdentifier+" WITH RECOVERY")),
			},
			Do: []string{"If it is no longer needed, drop it with DROP DATABASE."},
			Meaning: Meaning{
				Standing:   Warning,
				EndedBy:    v1alpha1.WaitsForUser,
				Check:      checkOfAccess,
				ToDatabase: WritesDown,
			},
		},
		{
			Code:  "MSSQL3053",
			Name:  DatabaseRestricted,
			Title: "Database access restricted",
			Summary: "A database is set to SINGLE_USER or RESTRICTED_USER. SINGLE_USER admits one session, and the " +
				"others get Msg 924. RESTRICTED_USER admits only members of db_owner, dbcreator and sysadmin, and " +
				"the others get Msg 923. The operator cannot tell whether your applications are admitted.",
			Steps: []Step{do("Admit all users", alterDatabase("SET MULTI_USER"))},
			Do:    []string{"If another session occupies a database with SINGLE_USER, end it with KILL first."},
			Meaning: Meaning{
				Standing:   Warning,
				EndedBy:    v1alpha1.WaitsForUser,
				Check:      checkOfAccess,
				ToDatabase: WritesMayFail,
			},
		},
		{
			Code:  "MSSQL3054",
			Name:  NoOpenDatabase,
			Title: "No database open to all users",
			Summary: "Each user database that accepts writes is SINGLE_USER, which admits one session, or " +
				"RESTRICTED_USER, which admits only privileged users. Applications may be locked out.",
			Steps: []Step{do("Admit all users", alterDatabase("SET MULTI_USER"))},
			Meaning: Meaning{
				Impact:      WritesMayFail,
				EndedBy:     v1alpha1.WaitsForUser,
				Check:       checkOfAccess,
				ExplainedBy: []string{DatabaseRestricted},
				AsEffect:    "An application that is not admitted cannot write to any database.",
			},
		},
		{
			Code:  "MSSQL3055",
			Name:  DatabaseFileFull,
			Title: "Database file at its size limit",
			Summary: "A filegroup or a transaction log is full, and MAXSIZE or FILEGROWTH = 0 keeps its files from " +
				"growing. Writes that need space fail with Msg 1105 or 9002, even if the volume has room.",
			Steps: []Step{
				do("Let the file grow",
					alterDatabase("MODIFY FILE (NAME = [FILE], MAXSIZE = UNLIMITED, FILEGROWTH = 64MB)")),
			},
			Do: []string{
				"To keep a limit, give MAXSIZE a larger size instead.",
				"For a transaction log, log_reuse_wait_desc in sys.databases says why its space is not reused.",
			},
			Meaning: Meaning{Impact: WritesMayFail, EndedBy: v1alpha1.WaitsForUser, Check: "file sizes"},
		},
		{
			Code:  "MSSQL3056",
			Name:  SecondarySlow,
			Title: "Slow secondary",
			Summary: "Commits succeed, but take more than a second. Each must wait until a synchronous secondary has " +
				"written it to disk, and that secondary is slow. The condition Available is Unknown meanwhile.",
			Steps: []Step{
				do("Check the replica's disk, and its network to the primary. Until they are repaired, stop the "+
					"replica, so that commits do not wait for it", plugin("fence", "on", atServer, atReplica)),
			},
			Do: []string{"After the repair, start the replica again: kubectl mssql fence off NAME REPLICA"},
			Meaning: Meaning{
				Impact:   SlowCommits,
				EndedBy:  v1alpha1.WaitsForRepair,
				Check:    "commit time",
				Explains: []string{v1alpha1.ReasonCommitsSlow},
			},
		},
		{
			Code:  "MSSQL3057",
			Name:  SessionBlocks,
			Title: "A session blocks others",
			Summary: "One session has kept others waiting for its locks for over a minute, as a forgotten open " +
				"transaction does. Statements that need those rows or tables wait or time out. " +
				"The operator ends no session, and this starts no failover.",
			Steps: []Step{
				do("Have its client commit or roll back, or end the session with KILL", plugin("sql", atServer)).
					interrupting("its open transaction is rolled back"),
			},
			Meaning: Meaning{
				Standing:   Warning,
				EndedBy:    v1alpha1.WaitsForUser,
				Check:      "blocking",
				ToDatabase: WritesMayFail,
			},
		},
		{
			Code:  "MSSQL3783",
			Name:  WritesNotChecked,
			Title: "Blocking or full files unknown",
			Summary: "The query for blocking sessions, or for files at their size limit, has failed. Either may keep " +
				"applications from writing without a report. The instance manager tries again every ten seconds.",
			Steps: []Step{do("Remove the cause that the log names. To read it", plugin("logs", atServer))},
			Meaning: Meaning{
				Standing:    Warning,
				EndedBy:     v1alpha1.WaitsForRepair,
				Check:       "obstacles to writes",
				ExplainedBy: []string{ServerFrozen, NoWorkerThreads},
			},
		},
	}
}
