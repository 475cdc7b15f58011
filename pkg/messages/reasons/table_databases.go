package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// databaseEntries explains missing backups, and databases that are not where they belong. Codes from 3040 to 3059.
func databaseEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL3040",
			Name:  "FullBackupMissing",
			Title: "No recent full backup",
			Summary: "The servers' backup history has no full backup of a database from the last 8 days. Backups to " +
				"NUL, which discards the data, do not count. Nor do those in /tmp, /var/tmp or /dev/shm, which are " +
				"lost with the pod. The backup that the operator takes when it adds a database to a group does not " +
				"count either, because for a new database it goes to NUL. Until you take a real full backup, log and " +
				"differential backups succeed, but cannot be restored.",
			Look: []string{
				"See the full backups of the primary and where they went: kubectl mssql sql NAME -Q \"SELECT " +
					"b.database_name, b.backup_finish_date, m.physical_device_name FROM msdb.dbo.backupset b JOIN " +
					"msdb.dbo.backupmediafamily m ON m.media_set_id = b.media_set_id WHERE b.type = 'D'\"",
			},
			Do: []string{
				"If the operator takes the backups, take one now: kubectl mssql backup create NAME",
				"Otherwise run BACKUP DATABASE now, to a place outside the data volume. " +
					"Then schedule full backups and log backups, and try a restore.",
			},
			Meaning: Meaning{
				Standing: NoFinding,
			},
		},
		{
			Code:  "MSSQL3041",
			Name:  "BackupsUnknown",
			Title: "Backups unknown",
			Summary: "The operator cannot tell whether the databases are backed up. Either there is no user database " +
				"yet, or the operator cannot read the backup history of one replica. It needs the history of every " +
				"replica, because each records only the backups that were taken on it. The message says which cause " +
				"applies.",
			Look: []string{"kubectl mssql version"},
			Do: []string{
				"If the operator is older than the plugin: kubectl mssql upgrade",
				"If an instance manager is older than the operator: kubectl mssql restart NAME",
				"If a replica does not respond: kubectl mssql status NAME",
			},
			Meaning: Meaning{
				Standing: NoFinding,
			},
		},
		{
			Code:  "MSSQL3042",
			Name:  "Stranded",
			Title: "Database stranded on a secondary",
			Summary: "Applications cannot use a database, because it exists on a secondary, outside the group, and " +
				"not on the primary. Either it was not in the group when another replica became the primary, or it " +
				"was dropped and has left this copy behind. The copy of a dropped database cannot be opened (Msg 927 " +
				"or 983).",
			Steps: []Step{
				do("If the group can take the database (Standard edition allows only one), make the replica that has "+
					"it the primary. Writes pause for some seconds", plugin("failover", atServer, "--to", atReplica)),
				do("Add the database to the group", plugin("database", "add", atServer, atDatabase)).then(),
				do("On any edition, leave it on that replica: add its name to spec.ignoredDatabases",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{
				"kubectl mssql database list NAME",
				"Look at it on the replica in the message: kubectl mssql sql NAME --replica REPLICA",
			},
			Do: []string{
				"If the copy cannot be opened, make its replica the primary, and recover the copy before you add it " +
					"to the group: kubectl mssql sql NAME -Q 'RESTORE DATABASE [DATABASE] WITH RECOVERY'",
				"If it was dropped, you can restore it instead: kubectl mssql restore NAME --database DATABASE",
				"A group on Standard edition holds one database, and refuses a second one. Move the second database " +
					"to a group of its own: kubectl mssql explain OneDatabaseOnly",
				"If you do not need it, or it is the copy of a dropped database, run DROP DATABASE on each replica " +
					"in the message.",
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL3043",
			Name:  "OrphanedUsers",
			Title: "Database users without a login",
			Summary: "A database has a user whose login does not exist on the server. This is usual after a restore " +
				"from another server, or after a login was dropped. SQL Server matches users to logins by a security " +
				"identifier (SID), not by name. So a login with the same name but another SID does not get the " +
				"user's rights, and fails with Msg 916. The operator changes nothing, because you must decide which " +
				"login gets those rights.",
			Steps: []Step{
				do("Give the user's rights to a login",
					plugin("sql", atServer, "-d", atDatabase, "-Q",
						"ALTER USER [USER_NAME] WITH LOGIN = [LOGIN_NAME]")),
			},
			Look: []string{
				"The condition UsersHaveLogins names each user, with the statement that repairs it. " +
					"The operator checks the users once a minute.",
			},
			Do: []string{
				"If the user is not needed: kubectl mssql sql NAME -d DATABASE -Q 'DROP USER [USER_NAME]'",
			},
			Meaning: Meaning{
				AsEffect: "Some database users have no login.",
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL3044",
			Name:  "NotChecked",
			Title: "Condition not checked",
			Summary: "The operator cannot check the status condition that shows this reason. There is no primary, " +
				"the server does not respond, a query has failed, or the instance manager is too old. The message " +
				"says which.",
			Steps: []Step{
				do("Remove what keeps the operator from checking the server. To see its errors",
					plugin("logs", atServer, "--level", "warn")),
			},
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"The operator checks the condition again as soon as the server responds."},
			Meaning: Meaning{
				Impact:  Impaired,
				EndedBy: v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:  "MSSQL3045",
			Name:  "Recreated",
			Title: "A database was created again without its data",
			Summary: "A database was not in the group when another replica became the primary, and stayed on the old " +
				"one. The primary now has a new database of that name, which an application may have created. " +
				"Applications do not find their earlier data there.",
			Steps: []Step{
				do("Stop the applications, and rename the new database. The status then shows the way back to the "+
					"old one", plugin("sql", atServer, "-Q", "ALTER DATABASE "+atIdentifier+" MODIFY NAME = [NEW_NAME]")),
				do("If each server is to have its own, add its name to spec.ignoredDatabases",
					kubectl("edit", atKind, atServer)),
			},
			Look:    []string{"kubectl mssql database list NAME"},
			Do:      []string{"If you do not need the earlier data, run DROP DATABASE on the replica in the message."},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser},
		},
	}
}
