package reasons

// restores: restoring a database. Codes from 3080 to 3089.
func restores() []Entry {
	return []Entry{
		{
			"MSSQL3080", "Restoring", "A database is being restored",
			"The operator is creating the database from backups, as spec.restoreFrom of its SQLServerDatabase says. No other database is changed. After a restart of the server the restore continues where it was.",
			[]string{"See the step, the bytes and the time left: kubectl get sqldb OBJECT -o yaml"},
			[]string{"Wait. To follow it, run the restore command again.", "To cancel it, delete the object or remove its spec.restoreFrom. The unfinished database is dropped."},
		},
		{
			"MSSQL3081", "RestoreBlocked", "A restore cannot start",
			"The checks before a restore have found obstacles, such as a time that no backups reach, a missing file or too little space. The message names all of them. Nothing was created, and the operator checks again twice a minute.",
			[]string{"See to which times each database can be restored: kubectl mssql backup list NAME", "See the plan: kubectl mssql restore NAME --database DATABASE --dry-run"},
			[]string{
				"If space is missing, enlarge the volumes: kubectl mssql resize NAME --storage SIZE",
				"To restore to another time, remove spec.restoreFrom, and add it again with that time.",
			},
		},
		{
			"MSSQL3082", "RestoreFailed", "A restore has failed",
			"A restore stopped after it had started, or was canceled. The message names the step, the file and the message of SQL Server. The unfinished database was dropped, and no other database was changed. The operator does not try again by itself, and creates no empty database.",
			[]string{"kubectl get sqldb OBJECT -o yaml", "kubectl mssql logs NAME"},
			[]string{
				"If a file is damaged, recover it from a version or a copy of the bucket, or choose a time that does not need it.",
				"To try again: kubectl mssql restore NAME --database DATABASE",
			},
		},
		{
			"MSSQL3083", "DatabaseExists", "The name for a restore is taken",
			"A replica already has a database with the name that a restore was to create. The operator never overwrites a database. It does not start this restore later either, even if that database is dropped.",
			[]string{"kubectl mssql database list NAME"},
			[]string{
				"To use the existing database as it is, remove spec.restoreFrom or spec.importFrom from the SQLServerDatabase.",
				"To restore beside it: kubectl mssql restore NAME --database DATABASE --new-name OTHER",
			},
		},
		{
			"MSSQL3084", "Replacing", "A database is being replaced from its backups",
			"The operator restores the database under another name, and then exchanges the names. Until that swap the live database works as before. Afterwards the old one stays read-only, and the restored one joins the group.",
			[]string{"See status.step and status.replacement: kubectl get sqldb OBJECT -o yaml"},
			[]string{"Wait. To follow it, run the restore command again.", "To cancel it before the swap: kubectl annotate sqldb OBJECT kubectl-mssql.io/request-"},
		},
	}
}
