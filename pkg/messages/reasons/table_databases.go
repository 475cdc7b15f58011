package reasons

// databaseEntries explains missing backups, and databases that are not where they belong. Codes from 3040 to 3059.
func databaseEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL3040",
			Name:  "FullBackupMissing",
			Title: "No recent full backup",
			Summary: "The backup history of the servers has no full backup of a database from the last 8 days. " +
				"Backups to NUL do not count, nor do those below /tmp, /var/tmp or /dev/shm, " +
				"which are lost with the pod. Neither do the backups that the operator takes so that a database can " +
				"join its group. That of a new database goes to NUL: later log and differential backups succeed, " +
				"but cannot be restored until you take a full backup.",
			Look: []string{
				"See the full backups of the primary and where they went: kubectl mssql sql NAME -Q \"SELECT " +
					"b.database_name, b.backup_finish_date, m.physical_device_name FROM msdb.dbo.backupset b JOIN " +
					"msdb.dbo.backupmediafamily m ON m.media_set_id = b.media_set_id WHERE b.type = 'D'\"",
			},
			Do: []string{
				"Take a full backup now with BACKUP DATABASE, to a place outside the data volume.",
				"Schedule full backups and log backups, and try a restore.",
			},
		},
		{
			Code:  "MSSQL3041",
			Name:  "BackupsUnknown",
			Title: "Backups unknown",
			Summary: "The operator cannot tell whether the databases are backed up. " +
				"Each server records only the backups that were taken on it, and the history of one is missing, " +
				"or there is no user database yet. The message says which.",
			Look: []string{"kubectl mssql version"},
			Do: []string{
				"If the operator is older than the plugin: kubectl mssql upgrade",
				"If an instance manager is older than the operator: kubectl mssql restart NAME",
				"If a replica does not respond: kubectl mssql status NAME",
			},
		},
		{
			Code:  "MSSQL3042",
			Name:  "Stranded",
			Title: "Database stranded on a secondary",
			Summary: "A secondary has a database outside the group, and the primary has none of that name, " +
				"so applications cannot use it. Either it was not in the group when the primary moved, " +
				"or it is the copy that a dropped database has left. Such a copy cannot be opened (Msg 927 or 983).",
			Look: []string{
				"kubectl mssql database list NAME",
				"Look at it on the replica in the message: kubectl mssql sql NAME --replica REPLICA",
			},
			Do: []string{
				"To keep it, make that replica the primary: kubectl mssql failover NAME --to REPLICA",
				"Then, if the group has no database yet or is not on Standard edition, add it: " +
					"kubectl mssql database add NAME DATABASE",
				"A group on Standard edition holds one database. To move a second one to a group of its own: " +
					"kubectl mssql explain OneDatabaseOnly",
				"If you do not need it, run DROP DATABASE on each replica in the message.",
				"If it belongs on that server only, add its name to spec.ignoredDatabases.",
			},
		},
		{
			Code:  "MSSQL3043",
			Name:  "OrphanedUsers",
			Title: "Database users without a login",
			Summary: "A database user belongs to its login by SID, and the server has no login with that SID. " +
				"This is usual after a restore from another server, or after a login was dropped. " +
				"A login of the same name does not get the user's rights and fails with Msg 916. " +
				"The operator changes nothing, because you must decide which login gets those rights.",
			Look: []string{
				"The condition UsersHaveLogins names each user and the statement that mends it. " +
					"The server is read once a minute.",
			},
			Do: []string{
				"To give the user's rights to a login: kubectl mssql sql NAME -d DATABASE -Q 'ALTER USER [web] WITH " +
					"LOGIN = [web]'",
				"If the user is not needed: kubectl mssql sql NAME -d DATABASE -Q 'DROP USER [web]'",
			},
		},
		{
			Code:  "MSSQL3044",
			Name:  "NotChecked",
			Title: "Condition not checked",
			Summary: "The operator cannot check the condition now: there is no primary, the server does not respond, " +
				"a query has failed, or the instance manager is too old. The message says which.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"Solve the problem that status names. The condition is checked again as soon as the server responds.",
			},
		},
	}
}
