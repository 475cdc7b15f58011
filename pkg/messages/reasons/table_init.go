package reasons

// initScriptEntries explains the problems with scripts that run once in a new database. Codes from 3590 to 3599.
func initScriptEntries() []Entry {
	const status = "See the message of the condition Ready: kubectl get sqldb OBJECT -o yaml"

	return []Entry{
		{
			Code:  "MSSQL3590",
			Name:  "InitBlocked",
			Title: "The init scripts of a database cannot start",
			Summary: "A script in spec.initScripts is missing, is in a Secret without the label " +
				"kubectl-mssql.io/usable, or has a line that cannot run in an init script. " +
				"Then the database is not created. Or the group has already created the database from " +
				"spec.databases, and it is still empty. The operator checks again every 15 seconds.",
			Look: []string{status},
			Do: []string{
				"Correct what the message names. The scripts then start by themselves, unless the database exists: " +
					"run them there yourself, or remove spec.initScripts.",
			},
		},
		{
			Code:  "MSSQL3591",
			Name:  "InitFailed",
			Title: "An init script has failed or was interrupted",
			Summary: "The database exists on one replica with a part of its content, and is not Ready. " +
				"No script runs again by itself. The message has the script, the line and the number of SQL Server's " +
				"message, but not its text, which can quote the script.",
			Look: []string{status},
			Do: []string{
				"Correct the script, then drop the unfinished database and run all scripts again: " +
					"kubectl mssql database init NAME DATABASE --again",
				"To use the database as it is, remove spec.initScripts.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
	}
}
