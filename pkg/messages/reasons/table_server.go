package reasons

// ServerErrors lists the errors of SQL Server that users of a group meet, by number.
func ServerErrors() []Entry {
	const (
		name      = "SQL Server"
		toPrimary = "To write, connect to the Service NAME-rw, which routes to the primary: " +
			"kubectl mssql connection-string NAME"
		retry    = "During a failover this lasts for seconds: reconnect and retry."
		takeOut  = `Take the database out of the group, after which it has no failover. The statement is in docs/tasks/declare-databases.md.`
		putBack  = "Afterwards add it again, which seeds the secondaries: kubectl mssql database add NAME DATABASE"
		checkRow = "Check whether the transaction is in the database before you repeat it."
		importIt = "To restore a backup of another server, let the operator place the files: " +
			"kubectl mssql database import NAME FILE"
		grow = "If the volume is full, expand it; --log-storage does that for a separate log volume: " +
			"kubectl mssql resize NAME --storage SIZE"
		grant = "Give the login a user in the database: kubectl mssql login add NAME LOGIN --database DATABASE " +
			"--role db_datareader"
		replace = "To go back to an earlier state of the database: kubectl mssql restore NAME --database " +
			"DATABASE --replace"
	)
	status := []string{"kubectl mssql status NAME -v"}
	list := []string{"kubectl mssql database list NAME"}
	none := []string{}

	return []Entry{
		{
			Code:  serverErrorCode(596),
			Name:  name,
			Title: "Session ended by the server",
			Summary: "SQL Server ended the session. In a group, this happens when the replica changes its role, as " +
				"in a failover, or when a commit was waiting for a secondary that disconnected.",
			Look: []string{"kubectl mssql history NAME"},
			Do:   []string{retry, checkRow},
		},
		{
			Code:  serverErrorCode(916),
			Name:  name,
			Title: "Login has no access to the database",
			Summary: "The database has no user for this login. After a restore from another server, a user of that " +
				"name can exist but not be linked to the login, because its security ID (SID) differs.",
			Look: []string{"kubectl mssql login list NAME"},
			Do: []string{
				grant,
				"If the user exists, map it to the login. status.differences of the SQLServerDatabase has " +
					"the statement.",
			},
		},
		{
			Code:  serverErrorCode(927),
			Name:  name,
			Title: "Database is being restored",
			Summary: "This copy of the database is RESTORING. Either it is being restored, imported or copied from " +
				"the primary (seeded), or it was left on a secondary when the database left the group.",
			Look: list,
			Do: []string{
				"Wait for the restore, or use the copy on the primary.",
				"If an import keeps restoring log backups from another server, finish it to bring the database " +
					"online: kubectl mssql database cutover NAME DATABASE",
			},
		},
		{
			Code:  serverErrorCode(976),
			Name:  name,
			Title: "Secondary is not readable",
			Summary: "The connection reached a secondary that allows no queries, or whose copy of the database is " +
				"suspended or not connected to the primary.",
			Look: status,
			Do: []string{
				toPrimary,
				"To read on secondaries, set readableSecondary: true in spec.replicas, " +
					"and connect to the Service NAME-ro. Standard edition has no readable secondary.",
				retry,
			},
		},
		{
			Code:  serverErrorCode(978),
			Name:  name,
			Title: "Secondary needs read-only intent",
			Summary: "The connection reached a secondary that accepts only connections with " +
				"ApplicationIntent=ReadOnly.",
			Look: none,
			Do: []string{
				toPrimary,
				"To read, use the read-only connection string: kubectl mssql connection-string NAME --read-only",
			},
		},
		{
			Code:  serverErrorCode(979),
			Name:  name,
			Title: "Primary refuses read-only intent",
			Summary: "The connection has ApplicationIntent=ReadOnly, and reached a primary that is set to refuse " +
				"such connections.",
			Look: none,
			Do:   []string{"Remove ApplicationIntent from the connection string, or connect to the Service NAME-ro."},
		},
		{
			Code:  serverErrorCode(983),
			Name:  name,
			Title: "Replica has no role",
			Summary: "The replica is neither primary nor secondary: it is starting, was taken offline, " +
				"or is in a failover. A copy that is left on a secondary after its database was removed from the " +
				"group gives this error too.",
			Look: append(status, list...),
			Do:   []string{retry, "If it lasts, follow the runbook of the problem that status shows.", toPrimary},
		},
		{
			Code:  serverErrorCode(988),
			Name:  name,
			Title: "Primary cannot commit",
			Summary: "The primary refuses access to the database, because too few secondaries are synchronized or " +
				"because its write lease has expired. The write lease is a timer in SQL Server that the instance " +
				"manager must keep renewing. Acknowledged commits are not affected.",
			Look: status,
			Do: []string{
				retry,
				"If it lasts, bring back the replicas that status names, and check that the pods reach each " +
					"other on port 5022.",
			},
		},
		{
			Code:  serverErrorCode(1105),
			Name:  name,
			Title: "Data file is full",
			Summary: "A data file cannot grow: its volume is full, or the file has reached its MAXSIZE or does not " +
				"grow automatically.",
			Look: status,
			Do: []string{
				"If the volume is full, expand it: kubectl mssql resize NAME --storage SIZE",
				"Otherwise raise MAXSIZE or FILEGROWTH of the file.",
			},
		},
		{
			Code:    serverErrorCode(1465),
			Name:    name,
			Title:   "Recovery model is not FULL",
			Summary: "Only a database in the FULL recovery model can join a group.",
			Look:    list,
			Do:      []string{"Let the operator prepare and add it: kubectl mssql database add NAME DATABASE"},
		},
		{
			Code:  serverErrorCode(1468),
			Name:  name,
			Title: "Not allowed for a database in a group",
			Summary: "SQL Server refuses some changes while a database is in a group: SINGLE_USER, OFFLINE, " +
				"READ_ONLY, another recovery model, the Service Broker options, and detaching. Migration tools send " +
				"such statements before they drop a database, or to apply the database options of a project.",
			Look: none,
			Do: []string{
				"If a tool sent the statement, turn that step off. For SqlPackage, use /p:ScriptDatabaseOptions=False.",
				"If you need the change, plan for a time without failover. " + takeOut, putBack,
			},
		},
		{
			Code:  serverErrorCode(1475),
			Name:  name,
			Title: "Database needs a backup to join",
			Summary: "The database has had no full backup since it got the FULL recovery model, " +
				"or no log backup since a bulk-logged change.",
			Look: list,
			Do:   []string{"Let the operator take the backups and add it: kubectl mssql database add NAME DATABASE"},
		},
		{
			Code:  serverErrorCode(3059),
			Name:  name,
			Title: "Backup not allowed on a secondary",
			Summary: "A secondary does not allow this kind of backup. Before SQL Server 2025, " +
				"it allows only log backups and full backups with COPY_ONLY.",
			Look: none,
			Do:   []string{"Run the backup on the primary, or add COPY_ONLY to a full backup."},
		},
		{
			Code:    serverErrorCode(3104),
			Name:    name,
			Title:   "Cannot restore over a database in a group",
			Summary: "RESTORE cannot overwrite a database while it is in a group.",
			Look:    none,
			Do: []string{
				replace,
				"To restore a backup file of your own, import it under another database name: kubectl mssql database " +
					"import NAME FILE --new-name NEW",
			},
		},
		{
			Code:    serverErrorCode(3156),
			Name:    name,
			Title:   "File cannot be restored to its path",
			Summary: "The backup names a path that this server cannot use, such as a Windows path.",
			Look:    none,
			Do:      []string{importIt, "In a RESTORE of your own, add a MOVE for each file."},
		},
		{
			Code:  serverErrorCode(3303),
			Name:  name,
			Title: "Commit was not confirmed",
			Summary: "The commit was waiting for a secondary that was lost. Despite the error, the transaction may " +
				"have been committed.",
			Look: status,
			Do:   []string{checkRow},
		},
		{
			Code:  serverErrorCode(3702),
			Name:  name,
			Title: "Database is in use",
			Summary: "DROP DATABASE fails while any session uses the database, including your own and idle ones in a " +
				"connection pool.",
			Look: none,
			Do:   []string{"Stop the applications that use it, and run the statement from master."},
		},
		{
			Code:  serverErrorCode(3752),
			Name:  name,
			Title: "Cannot drop a database in a group",
			Summary: "A database must leave the group before it can be dropped. " +
				"Tools that drop and recreate their database fail here.",
			Look: list,
			Do: []string{
				"To drop it on every replica, set deletionPolicy: Delete in its SQLServerDatabase, " +
					"and delete that object.",
				"Or drop it on each replica yourself. " + takeOut,
				"For tests that recreate their database, use a standalone instance, or keep the database out of the " +
					"group by listing it in spec.ignoredDatabases.",
			},
		},
		{
			Code:  serverErrorCode(3906),
			Name:  name,
			Title: "Database is read-only",
			Summary: "The write reached a readable secondary, or a database that is set to READ_ONLY. A client that " +
				"connects to a specific pod stays with that pod after a failover, when it is no longer the primary.",
			Look: status,
			Do: []string{
				toPrimary,
				"Do not use the Service NAME-ro, or the Service NAME, which routes to any replica.",
			},
		},
		{
			Code:  serverErrorCode(4060),
			Name:  name,
			Title: "Cannot open the database of the login",
			Summary: "The database in the connection string does not exist on this replica, is not available, " +
				"or has no user for the login. After a failover, the usual cause is a database that was never added " +
				"to the group and stayed on the old primary.",
			Look: list,
			Do: []string{"If the database is listed as Stranded, another replica still has it, so do not create it " +
				"again: kubectl mssql explain Stranded", grant, retry},
		},
		{
			Code:  serverErrorCode(5069),
			Name:  name,
			Title: "ALTER DATABASE failed",
			Summary: "This error says only that the statement failed. SQL Server reports the cause in the error just " +
				"before it. In a group, that is often Msg 1468 or Msg 5070.",
			Look: none,
			Do:   []string{"Look up that earlier error by its number, for example: kubectl mssql explain Msg 1468"},
		},
		{
			Code:  serverErrorCode(5070),
			Name:  name,
			Title: "Other sessions use the database",
			Summary: "To change an option such as READ_COMMITTED_SNAPSHOT, SQL Server needs exclusive access to the " +
				"database, but other sessions are using it. You cannot force them out with SINGLE_USER, because a " +
				"database in a group refuses that.",
			Look: none,
			Do: []string{
				"For a new database, set the option in an init script, before the database joins the group.",
				"Otherwise stop the applications and try again. If it still fails, change the option while the " +
					"database is outside the group. " +
					takeOut,
				putBack,
			},
		},
		{
			Code:  serverErrorCode(5133),
			Name:  name,
			Title: "Directory does not exist",
			Summary: "The statement or the backup names a directory that this server does not have, such as a " +
				"Windows path. In a group, every replica needs the same directories.",
			Look: none,
			Do: []string{
				importIt,
				"In CREATE DATABASE, leave out the file names. In RESTORE, add a MOVE for each file.",
			},
		},
		{
			Code:  serverErrorCode(9002),
			Name:  name,
			Title: "Transaction log is full",
			Summary: "Writes to the database fail until its transaction log has space. The error says why SQL Server " +
				"cannot reuse the log's space. LOG_BACKUP means that a log backup is missing. AVAILABILITY_REPLICA " +
				"means that a secondary is behind or down. ACTIVE_TRANSACTION means that a transaction is still open.",
			Look: status,
			Do: []string{
				grow,
				"For LOG_BACKUP, set up or repair the backups: kubectl mssql backup configure NAME --backup-store URL",
				"For AVAILABILITY_REPLICA, bring back the secondary: kubectl mssql explain LogHeld",
				"Do not try the SIMPLE recovery model: a group refuses it.",
			},
		},
		{
			Code:  serverErrorCode(18456),
			Name:  name,
			Title: "Login failed",
			Summary: "The password is wrong, the login does not exist on this replica, or its database cannot be " +
				"opened. SQL Server does not tell the client which it is, but writes the cause to its error log.",
			Look: []string{"kubectl mssql logs NAME", "kubectl mssql login list NAME"},
			Do: []string{
				"If the password was rotated, have the application read its Secret again.",
				"If it began with a failover, the login may exist only on the old primary: kubectl mssql check NAME",
				"If Msg 4060 comes with it, the database is the cause: kubectl mssql explain Msg 4060",
			},
		},
		{
			Code:  serverErrorCode(18470),
			Name:  name,
			Title: "Login is disabled",
			Summary: "The password is right, but the login is disabled. A contained availability group has two " +
				"logins named sa: the server's and the group's own. When the server's sa is disabled, the operator " +
				"disables the group's too, and does not enable it again.",
			Look: status,
			Do: []string{
				"Enable the login that the error names. If that is the operator's login: kubectl mssql sql NAME -Q " +
					"'ALTER LOGIN kubectl_mssql ENABLE'",
				"To enable sa, log in as another member of sysadmin, here ADMIN: kubectl mssql sql NAME --login " +
					"ADMIN -Q 'ALTER LOGIN sa ENABLE'",
				"In a contained group, run that command twice: with --outside for the server's sa, and then without " +
					"it for the group's. If the group has no other administrator, log in as kubectl_mssql_contained. " +
					"Its password is under the key password in the Secret NAME-machine-key.",
			},
		},
		{
			Code:  serverErrorCode(35201),
			Name:  name,
			Title: "Replica cannot be reached",
			Summary: "A replica timed out while connecting to another replica's mirroring endpoint, the port on " +
				"which replicas exchange the transaction log. This is expected while that pod restarts.",
			Look: status,
			Do: []string{
				"If it lasts, check that network policies and service meshes allow port 5022 between the pods.",
			},
		},
		{
			Code:  serverErrorCode(35206),
			Name:  name,
			Title: "Connection between replicas timed out",
			Summary: "A connected replica stopped responding, because its pod stopped, its node is overloaded or the " +
				"network was interrupted.",
			Look: status,
			Do: []string{
				"The replicas reconnect by themselves. If it repeats, check the nodes and port 5022 between the pods.",
			},
		},
		{
			Code:  serverErrorCode(35250),
			Name:  name,
			Title: "Secondary is not connected to the primary",
			Summary: "The statement needs the primary, and this secondary has no connection to it. " +
				"This is expected shortly after a start or a role change.",
			Look: status,
			Do: []string{
				"The operator joins replicas and databases itself, and tries again.",
				"If it lasts, check that the pods reach each other on port 5022.",
			},
		},
		{
			Code:  serverErrorCode(41142),
			Name:  name,
			Title: "Replica cannot become the primary",
			Summary: "SQL Server refused a failover, because a database on the target is not synchronized or has not " +
				"joined. The target may lack commits.",
			Look: []string{"kubectl mssql failover NAME --dry-run"},
			Do: []string{
				"Wait until the replica is synchronized, or choose another one.",
				"Do not force a failover with T-SQL. Let the operator check the target: kubectl mssql failover NAME",
			},
		},
		{
			Code:  serverErrorCode(47114),
			Name:  name,
			Title: "A witness needs the cluster type EXTERNAL",
			Summary: "SQL Server refused to add a witness to a group with clusterType NONE. The cluster type of a " +
				"group cannot be changed. The other replicas are not affected.",
			Look: status,
			Do:   []string{removeWitness},
		},
	}
}
