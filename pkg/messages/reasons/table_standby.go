package reasons

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// onSource returns a command of the plugin for the source of a standby, which has its own cluster, namespace and name.
func onSource(verb ...string) command {
	source := []string{"SOURCE", "--context", "CONTEXT", "-n", "NAMESPACE"}
	return kubectlForCluster(slices.Concat([]string{"mssql"}, verb, source)...)
}

// standbyEntries explains the states of a standby in another cluster, and its cutover. Codes from 3260 to 3269.
func standbyEntries() []Entry {
	status := []string{"kubectl mssql status NAME"}

	return []Entry{
		{
			Code:  "MSSQL3260",
			Name:  "Standby",
			Title: "The server is a standby",
			Summary: "This server is a standby: it restores each new backup of another server, its source, as log " +
				"shipping does. Its databases stay RESTORING, and no client is routed to it. The operator creates no " +
				"availability group, new database, new login or backup on it. This is its normal state.",
			Look: status,
			Do: []string{"Nothing. To make it take over from the source and accept clients: kubectl mssql " +
				"cutover NAME --source-context CONTEXT"},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3261",
			Name:  "StandbyBehind",
			Title: "A standby cannot take the newest backups",
			Summary: "The standby is falling behind its source. The backup store cannot be read, a backup is missing " +
				"or damaged, a database has no backup yet, or this server cannot restore a backup. The message says " +
				"which. If the source is lost now, a cutover to the standby loses every change that it has not " +
				"restored. The standby continues by itself once the cause is gone.",
			Steps: []Step{
				do("If a backup is missing or damaged, take a full backup on the source. "+
					"The standby starts again from it",
					onSource("backup", "create")),
				do("If the store refuses the credentials, correct their Secret", kubectl("edit", "secret", "SECRET")),
				do("If the volume is too small, expand it", plugin("resize", atServer, "--storage", "SIZE")),
			},
			Look:    []string{"See what the store has: kubectl mssql backup list --store URL"},
			Do:      []string{"If the source runs a newer version of SQL Server, upgrade the standby."},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3262",
			Name:  "SourceSilent",
			Title: "The source of a standby writes no backups",
			Summary: "The standby has found no new backup of a database for more than an hour, although its source " +
				"backs up even an idle database every hour. So the source is down or hibernated, its backups fail, " +
				"or it writes them to a new archive (folder in the backup store), which the standby does not read.",
			Steps: []Step{
				look("See whether the source runs and takes backups", onSource("check")),
				byHand("Bring the source and its backups back. The standby then continues by itself", dependsOnError),
			},
			Look: []string{"See what the store has: kubectl mssql backup list --store URL"},
			Do: []string{
				"If the source is lost, make the standby take over. That loses the commits after the last backups: " +
					"kubectl mssql cutover NAME --allow-data-loss",
				"If the source has a new archive, delete the standby and its volumes, and create it again.",
			},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3263",
			Name:  "CuttingOver",
			Title: "A standby is opening",
			Summary: "The standby is taking over from its source. The instance manager is restoring the logins and " +
				"bringing the databases online. That cannot be undone, and continues after a restart.",
			Look:    status,
			Do:      []string{"Wait."},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3264",
			Name:  "ClosedForCutover",
			Title: "The server is closed for a cutover",
			Summary: "The server takes no clients, so that a standby can take its place. " +
				"Its Services route to no pod, and its instance managers end the sessions of clients. " +
				"It stays closed while it has the annotation kubectl-mssql.io/closed.",
			Steps: []Step{
				do("If the cutover was interrupted, run it again in the standby's cluster, with the same flags",
					kubectlForCluster("mssql", "cutover", "STANDBY", "--source-context", "CONTEXT")),
				byHand("If a standby has taken over, point the applications to it", inOwnSystems),
			},
			Look: status,
			Do: []string{
				"To move a database that no standby has taken over, create a standby with --restore-database, and " +
					"cut over to it too: kubectl mssql cutover STANDBY --source-context CONTEXT",
				"If standbys have taken over all databases, delete this server when you no longer need it.",
				"To use this server again, first make sure that no standby takes writes. Anything that was written " +
					"on a standby is missing here. Then let clients in again: kubectl mssql reopen NAME",
			},
			Meaning: Meaning{Impact: WritesDown, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3265",
			Name:  "CutoverRefused",
			Title: "The server was not closed for a cutover",
			Summary: "A cutover from this server to its standby has not started. The primary has not confirmed that " +
				"it can take a last backup of each database that the standby restores. This server still takes " +
				"writes, and the standby keeps restoring its backups.",
			Look: []string{"The event names the database and the cause: kubectl mssql events NAME"},
			Do: []string{
				"Remove the cause, and run the cutover again.",
				"If a database is being recovered or backed up, wait for that.",
				"After a gap in the log backups, take a full backup: kubectl mssql backup create NAME",
				"To cut over without a database that is OFFLINE, RESTORING or dropped, add --without DATABASE to the " +
					"cutover.",
				"To cut over without a database whose backup fails, add it to spec.backup.excludedDatabases.",
			},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3266",
			Name:  "CutoverUnfinished",
			Title: "A cutover to this standby has not finished",
			Summary: "A planned cutover to this standby has begun. Only the cutover command continues it, not the " +
				"operator. If the command has already closed the source to clients, neither server takes writes.",
			Steps: []Step{
				do("If the cutover command has stopped, run it again with the same flags",
					plugin("cutover", atServer, "--source-context", "CONTEXT")),
				do("To give up, reopen the source, unless another standby has taken over", onSource("reopen")),
				do("Having reopened it, cancel the request on the standby", plugin("cancel", "ID")).then(),
			},
			Look: []string{
				"See the ID of the request: kubectl mssql status NAME",
				"In the source's cluster: kubectl mssql status NAME",
			},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser},
		},
	}
}
