package reasons

// standbyEntries explains the states of a standby in another cluster, and its cutover. Codes from 3260 to 3269.
func standbyEntries() []Entry {
	status := []string{"kubectl mssql status NAME"}

	return []Entry{
		{
			Code:  "MSSQL3260",
			Name:  "Standby",
			Title: "The server is a standby",
			Summary: "Its databases are RESTORING, and take each new backup of the source. " +
				"No client is routed to it, and no group, database, login or backup is created. " +
				"This is its normal state.",
			Look: status,
			Do:   []string{"Nothing. To open it: kubectl mssql cutover NAME --source-context CONTEXT"},
		},
		{
			Code:  "MSSQL3261",
			Name:  "StandbyBehind",
			Title: "A standby cannot take the newest backups",
			Summary: "The store cannot be read, a backup is missing or damaged, a database has none yet, " +
				"or this server cannot restore it. The message says which. " +
				"A cutover without the source would lose more with every minute.",
			Look: []string{
				"kubectl mssql status NAME",
				"See what the store has: kubectl mssql backup list --store URL",
			},
			Do: []string{
				"Correct the Secret, the size of the volume or the version of SQL Server. " +
					"The standby then continues by itself.",
				"After a missing or damaged backup, take a full one on the source, from which the standby starts " +
					"again: kubectl mssql backup create NAME",
			},
		},
		{
			Code:  "MSSQL3262",
			Name:  "SourceSilent",
			Title: "The source of a standby writes no backups",
			Summary: "The archive has no new backup of a database for more than an hour, and even an idle database " +
				"gets one every hour. The source is down, its backups fail, or it has begun another archive.",
			Look: []string{
				"In the source's cluster: kubectl mssql status NAME",
				"See what the store has: kubectl mssql backup list --store URL",
			},
			Do: []string{
				"If the source is lost: kubectl mssql cutover NAME --allow-data-loss",
				"If it has a new archive, delete the standby and its volumes, and create it again.",
			},
		},
		{
			Code:  "MSSQL3263",
			Name:  "CuttingOver",
			Title: "A standby is opening",
			Summary: "The instance manager is restoring the logins and recovering the databases. " +
				"That cannot be undone, and continues after a restart.",
			Look: status,
			Do:   []string{"Wait."},
		},
		{
			Code:  "MSSQL3264",
			Name:  "ClosedForCutover",
			Title: "The server is closed for a cutover",
			Summary: "Its Services route to no pod, and its instance managers end the sessions of clients, " +
				"so that a standby can take its place. The annotation kubectl-mssql.io/closed keeps it so.",
			Look: status,
			Do: []string{
				"If the cutover was interrupted, run it again in the standby's cluster.",
				"To move a database that no standby has taken over, create a standby with --restore-database, " +
					"and cut over to it too: kubectl mssql cutover STANDBY --source-context CONTEXT",
				"If standbys have taken over all databases, delete this server when you no longer need it.",
				"To use this server again: kubectl mssql reopen NAME",
			},
		},
		{
			Code:  "MSSQL3265",
			Name:  "CutoverRefused",
			Title: "The server was not closed for a cutover",
			Summary: "Its primary has not shown that it can take the last backup of each database that the standby " +
				"waits for. The server still takes writes, and the standby keeps following.",
			Look: status,
			Do: []string{
				"Do what the event says, and run the cutover again.",
				"If a database is being recovered or backed up, wait for that.",
				"After a hole in the log backups, take a full backup: kubectl mssql backup create NAME",
				"To give up a database that is OFFLINE, RESTORING or dropped, add --without DATABASE to the cutover.",
				"To give up one whose backup fails, add it to spec.backup.excludedDatabases.",
			},
		},
		{
			Code:  "MSSQL3266",
			Name:  "CutoverUnfinished",
			Title: "A cutover to this standby has not finished",
			Summary: "The standby holds the request of a planned cutover, and only the cutover command " +
				"moves that on. " +
				"If the source is closed, neither server takes writes.",
			Look: []string{"kubectl mssql status NAME", "In the source's cluster: kubectl mssql status NAME"},
			Do: []string{
				"If the command has stopped, run it again with the same flags.",
				"To give up, unless another standby has taken over, run this in the source's cluster: " +
					"kubectl mssql reopen NAME",
				"If the standby still has the request, remove it: kubectl mssql cancel ID",
			},
		},
	}
}
