package reasons

// standby: a standby in another cluster, and its cutover. Codes from 3260 to 3269.
func standby() []Entry {
	status := []string{"kubectl mssql status NAME"}
	return []Entry{
		{
			"MSSQL3260", "Standby", "The server is a standby",
			"Its databases are RESTORING, and take each new backup of the source. No client is routed to it, and no group, database, login or backup is created. This is its normal state.",
			status,
			[]string{"Nothing. To open it: kubectl mssql cutover NAME --source-context CONTEXT"},
		},
		{
			"MSSQL3261", "StandbyBehind", "A standby cannot take the newest backups",
			"The store cannot be read, a backup is missing or damaged, a database has none yet, or this server cannot restore it. The message says which. A cutover without the source would lose more with every minute.",
			[]string{"kubectl mssql status NAME", "See what the store has: kubectl mssql backup list --store URL"},
			[]string{
				"Correct the Secret, the size of the volume or the version of SQL Server. The standby then continues by itself.",
				"After a missing or damaged backup, take a full one on the source, from which the standby starts again: kubectl mssql backup create NAME",
			},
		},
		{
			"MSSQL3262", "SourceSilent", "The source of a standby writes no backups",
			"The archive has no new backup of a database for more than an hour, and even an idle database gets one every hour. The source is down, its backups fail, or it has begun another archive.",
			[]string{"In the source's cluster: kubectl mssql status NAME", "See what the store has: kubectl mssql backup list --store URL"},
			[]string{
				"If the source is lost: kubectl mssql cutover NAME --allow-data-loss",
				"If it has a new archive, delete the standby and its volumes, and create it again.",
			},
		},
		{
			"MSSQL3263", "CuttingOver", "A standby is opening",
			"The instance manager is restoring the logins and recovering the databases. That cannot be undone, and continues after a restart.",
			status,
			[]string{"Wait."},
		},
		{
			"MSSQL3264", "ClosedForCutover", "The server is closed for a cutover",
			"Its Services route to no pod, and its instance managers end the sessions of clients, so that a standby can take its place. The annotation kubectl-mssql.io/closed keeps it so.",
			status,
			[]string{
				"If the cutover was interrupted, run it again in the standby's cluster.",
				"If the standby has taken over, delete this server when you no longer need it.",
				"To use this server again: kubectl mssql reopen NAME",
			},
		},
	}
}
