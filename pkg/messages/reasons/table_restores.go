package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// restoreEntries explains the reasons reported while restoring a database. Codes from 3080 to 3089.
func restoreEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL3080",
			Name:  "Restoring",
			Title: "A database is being restored",
			Summary: "The operator is creating the database from backups, as spec.restoreFrom of its " +
				"SQLServerDatabase says. No other database is changed. " +
				"After a restart of the server the restore continues where it was.",
			Look: []string{"See the step, the bytes and the time left: kubectl get sqldb OBJECT -o yaml"},
			Do: []string{
				"Wait. To watch the progress, run the restore command again.",
				"To cancel it, delete the SQLServerDatabase or remove its spec.restoreFrom. " +
					"The unfinished database is dropped.",
			},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3081",
			Name:  "RestoreBlocked",
			Title: "A restore cannot start",
			Summary: "The checks before a restore have failed, for example because no backup covers the requested " +
				"time, a file is missing, or space is short. The message names each cause. Nothing was created, and " +
				"the operator checks again twice a minute.",
			Steps: []Step{
				look("See to which times each database can be restored", plugin("backup", "list", atServer)),
				do("To restore to another time, remove spec.restoreFrom, and add it again with that time",
					kubectl("edit", "sqldb", atObject)),
				do("If space is short, expand the volumes", plugin("resize", atServer, "--storage", "SIZE")),
			},
			Look:    []string{"See the plan: kubectl mssql restore NAME --database DATABASE --dry-run"},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3082",
			Name:  "RestoreFailed",
			Title: "A restore has failed",
			Summary: "A restore stopped after it had started, or was canceled. The message names the step, the file " +
				"and the error of SQL Server. The unfinished database was dropped, and no other database was " +
				"changed. The operator does not try again by itself, and creates no empty database.",
			Steps: []Step{
				look("See why the restore has stopped", plugin("logs", atServer)),
				do("Remove the cause. To try again, remove spec.restoreFrom, and add it again",
					kubectl("edit", "sqldb", atObject)),
			},
			Look: []string{"kubectl get sqldb OBJECT -o yaml"},
			Do: []string{
				"If a file is damaged, get it back from an earlier object version or a copy of the bucket. Or " +
					"restore to a time that does not need the file.",
				"To try again with the plugin: kubectl mssql restore NAME --database DATABASE",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3083",
			Name:  "DatabaseExists",
			Title: "The name for a restore is taken",
			Summary: "A replica already has a database with the name that a restore or an import was to create. " +
				"The operator never overwrites a database. It does not start this restore later either, even if that " +
				"database is dropped.",
			Steps: []Step{
				do("To use the existing database as it is, remove spec.restoreFrom or spec.importFrom",
					kubectl("edit", "sqldb", atObject)),
			},
			Look: []string{"kubectl mssql database list NAME"},
			Do: []string{
				"To restore under another name: kubectl mssql restore NAME --database DATABASE --new-name OTHER",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3084",
			Name:  "Replacing",
			Title: "A database is being replaced from its backups",
			Summary: "For a restore with --replace, the operator restores the backups under another name, and then " +
				"swaps the names of the restored and the existing database. Until the swap, the existing database " +
				"works as before. Afterwards it is kept read-only, and the restored database joins the group.",
			Look: []string{"See status.step and status.replacement: kubectl get sqldb OBJECT -o yaml"},
			Do: []string{
				"Wait. To watch the progress, run the restore command again.",
				"To cancel it before the swap: kubectl mssql cancel ID",
			},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
	}
}
