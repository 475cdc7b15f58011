package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// initScriptEntries explains the problems with scripts that run once in a new database. Codes from 3590 to 3599.
func initScriptEntries() []Entry {
	const status = "See the message of the condition Ready: kubectl get sqldb OBJECT -o yaml"

	return []Entry{
		{
			Code:  "MSSQL3590",
			Name:  "InitBlocked",
			Title: "The init scripts of a database cannot start",
			Summary: "The scripts in spec.initScripts cannot run. A script may be missing, be in a Secret without " +
				"the label kubectl-mssql.io/usable, or have a line that init scripts do not allow. The operator then " +
				"does not create the database, and checks again every 15 seconds. Or the database exists already, " +
				"because spec.databases of the group has created it. Init scripts run only in a new database.",
			Steps: []Step{
				byHand("Correct the script, or its ConfigMap or Secret. The scripts then start by themselves",
					inOwnSystems),
				do("If the database exists already, run the scripts in it yourself, and remove spec.initScripts",
					kubectl("edit", "sqldb", atObject)),
			},
			Look:    []string{status},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3591",
			Name:  "InitFailed",
			Title: "An init script has failed or was interrupted",
			Summary: "The init scripts have not finished, so the database is incomplete and not Ready. It exists on " +
				"one replica only. No script runs again by itself. The message has the script, the line and the " +
				"number of SQL Server's error. It leaves out the error's text, which can quote the script.",
			Steps: []Step{
				do("Correct the script. Then drop the unfinished database, and run all scripts again",
					plugin("database", "init", atServer, atDatabase, "--again")),
				do("To use the database as it is, remove spec.initScripts", kubectl("edit", "sqldb", atObject)),
			},
			Look:    []string{status},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
	}
}
