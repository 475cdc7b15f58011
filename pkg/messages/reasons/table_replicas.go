package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// replicaEntries explains the problems of a single replica and of its copies of the databases.
func replicaEntries() []Entry {
	renameOnSecondary := plugin("sql", atServer, "--replica", "SECONDARY", "-Q",
		"ALTER DATABASE "+atIdentifier+" MODIFY NAME = [NEW_NAME]")
	deleteObject := kubectl("delete", atObjectKind, atObject)

	return []Entry{
		{
			Code:  "MSSQL3001",
			Name:  "AttemptsUsedUp",
			Title: "Recovery attempts exhausted",
			Summary: "The operator could not bring the replica back into the group. It has stopped trying, or it " +
				"waits until the replica can connect to the primary again. Two steps are still retried after three " +
				"failures: joining the group every 30 seconds, and copying (seeding) a database every 10 minutes.",
			Steps: []Step{
				do("Remove the cause that SQL Server names, such as a full disk or another database of the same "+
					"name. To see it", plugin("logs", atServer, atReplica, "--errorlog")),
				do("Check that port 5022 is open between all pods. To see what may block it",
					kubectl("get", "networkpolicies")),
				do("Restart the replica", plugin("restart", atServer, atReplica)).then(),
			},
			Look: []string{"kubectl mssql logs NAME REPLICA"},
			Do: []string{
				"If the replica's databases cannot catch up with the primary and you need nothing in them, have them " +
					"copied again. Set spec.automaticReseed: true, or rebuild the replica: kubectl mssql reinit NAME " +
					"REPLICA",
				"If the message says that the replica may have been promoted manually, it may have commits that the " +
					"primary lacks. Save that data, then drop the availability group on that replica with T-SQL.",
			},
			Meaning: Meaning{
				Impact:      ReplicaOut,
				EndedBy:     v1alpha1.WaitsForUser,
				BlockTopic:  v1alpha1.TopicRepair,
				Explains:    []string{"ReplicaNotJoined", "SeedingFailed", "DatabasesMissing"},
				MayNeedLoss: true,
			},
		},
		{
			Code:    "MSSQL3002",
			Name:    "SeedingFailed",
			Title:   "Seeding failed",
			Summary: "SQL Server could not copy (seed) a database to a replica, or has copied nothing for minutes.",
			Steps: []Step{
				do("Remove the cause, such as a full disk or another database of the same name on that replica. "+
					"The operator then tries again. To see the cause", plugin("logs", atServer, "--errorlog")),
				do("If the disk is full, expand the volumes", plugin("resize", atServer, "--storage", "SIZE")),
			},
			Meaning: Meaning{
				Impact:   ReplicaOut,
				EndedBy:  v1alpha1.WaitsForRepair,
				Explains: []string{"LogHeld"},
			},
		},
		{
			Code:    "MSSQL3003",
			Name:    "ReplicaInTrouble",
			Title:   "Replica not working",
			Summary: "A replica does not work as it should. The message says why.",
			Steps: []Step{
				do("Remove the cause that the replica's log names. To read it", plugin("logs", atServer, atReplica)),
			},
			Look: []string{"If its pod does not start, see why: kubectl mssql events NAME"},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForRepair,
				Role:    Symptom,
			},
		},
		{
			Code:  "MSSQL3004",
			Name:  "LogHeld",
			Title: "Log truncation blocked",
			Summary: "The transaction log of a database grows on the primary, which must keep it until every replica " +
				"has received it (log_reuse_wait_desc = AVAILABILITY_REPLICA). One replica is disconnected, " +
				"suspended, stopped by a user (fenced), or still getting its first copy (seeding). The log grows " +
				"until that replica is back.",
			Steps: []Step{
				do("Bring back the replica that is behind. To see the pods and their nodes",
					kubectl("get", "pods", "-l", v1alpha1.LabelInstance+"="+atServer, "-o", "wide")),
				do("If it is fenced, unfence it", plugin("fence", "off", atServer, atReplica)),
				do("To gain time before the log fills the volume (Msg 9002), expand the volume",
					plugin("resize", atServer, atLogSizeFlag, "SIZE")),
			},
			Look: []string{"The column SEND Q shows which replica is behind, and by how much: kubectl mssql status " +
				"NAME"},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForRepair,
				Role:     Consequence,
				AsEffect: "The primary's transaction log grows, because it cannot be truncated.",
			},
		},
		{
			Code:  "MSSQL3005",
			Name:  "CopySuspended",
			Title: "Data movement suspended",
			Summary: "A database on a secondary receives no changes. A person, an error or a forced failover has " +
				"suspended it. Resuming it deletes any commits that only this replica has.",
			Steps: []Step{
				do("If an error has suspended the database, remove its cause. "+
					"The operator tries up to five times to resume it. To see the error",
					plugin("logs", atServer, atReplica, "--errorlog")),
			},
			Do: []string{
				"After a restart, SQL Server shows SUSPEND_FROM_RESTART instead of the original reason. The operator " +
					"then cannot tell whether a person suspended the database on purpose, so it does not resume the " +
					"database.",
				"After a forced failover, save the commits that only this replica has before you resume it. " +
					"docs/troubleshooting/README.md has the commands.",
				"If the copy has nothing that you need, run on that replica: ALTER DATABASE … SET HADR RESUME",
				"If only the primary shows the database as suspended, as after a forced failover, " +
					"run SET HADR SUSPEND on the replica before SET HADR RESUME.",
				"If the database is suspended on the primary too, resume it there first, because the primary sends " +
					"nothing until then. That can also resume the secondaries, so after a forced failover, first " +
					"save the commits that only they have.",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicRepair,
			},
		},
		{
			Code:  "MSSQL3006",
			Name:  "DatabasesMissing",
			Title: "Databases missing on replicas",
			Summary: "A database that you declared in the spec or in a SQLServerDatabase does not exist yet, or is " +
				"not in the group on every replica yet.",
			Steps: []Step{
				do("A database that is being copied needs only time. Otherwise remove the cause that the logs name",
					plugin("logs", atServer, "--level", "warn")),
			},
			Look: []string{"See the progress of seeding: kubectl mssql status NAME"},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForRepair,
				Role:    Consequence,
			},
		},
		{
			Code:    "MSSQL3007",
			Name:    "ReplicasMissing",
			Title:   "Replica missing",
			Summary: "A replica has no pod, or does not respond.",
			Steps: []Step{
				do("Unless the replica is still starting, repair its pod or its node. To see what has happened",
					plugin("events", atServer)),
			},
			Look: []string{"kubectl mssql status NAME -w"},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForRepair,
				Role:    Symptom,
			},
		},
		{
			Code:  "MSSQL3008",
			Name:  "ReplicasBehind",
			Title: "Replica not synchronized",
			Summary: "A replica responds, but its databases are not synchronized yet. Or it is further behind than " +
				"readOnlyListener.maxLagSeconds, so read-only connections are not routed to it.",
			Steps: []Step{
				byHand("The replica catches up by itself. If it stays behind, check its network, disk and processors",
					endsByItself),
			},
			Look: []string{"kubectl mssql status NAME -w"},
			Do: []string{
				"If status names another cause, remove that first, because the replica cannot catch up until then.",
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForOperator,
				Role:    Symptom,
			},
		},
		{
			Code:  "MSSQL3030",
			Name:  "AsynchronousPrimary",
			Title: "The primary is asynchronous",
			Summary: "A failover was forced to a replica with AsynchronousCommit. While that is the primary, no " +
				"secondary becomes synchronized, so none can take over without force. " +
				"The operator does not change the spec for you.",
			Steps: []Step{
				do("Set the primary's availabilityMode in spec.replicas to SynchronousCommit",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{"See a patch that makes this change: kubectl mssql status NAME"},
			Do: []string{
				"When the group is healthy, you can switch over to another replica, and make this one asynchronous " +
					"again.",
			},
			Meaning: Meaning{
				Impact:   NoFailover,
				EndedBy:  v1alpha1.WaitsForUser,
				Explains: []string{"ReplicasBehind", "NotFailoverReady"},
			},
		},
		{
			Code:  "MSSQL3031",
			Name:  "ModeChangeWaits",
			Title: "The primary stays synchronous",
			Summary: "The spec sets AsynchronousCommit for the replica that is the primary. The operator applies " +
				"that only when the replica has become a secondary, because no replica could take over from an " +
				"asynchronous primary.",
			Steps: []Step{
				do("Set the primary's availabilityMode in spec.replicas back to SynchronousCommit",
					kubectl("edit", atKind, atServer)),
				do("To finish the change, switch over",
					plugin("failover", atServer)).interrupting("writes stop for some seconds"),
			},
			Look: []string{"kubectl mssql status NAME"},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL3032",
			Name:  "RebuildingReplica",
			Title: "A replica is being rebuilt",
			Summary: "The command reinit or resize is giving a replica new volumes. " +
				"The replica then gets its databases again.",
			Look: []string{"kubectl mssql status NAME -w"},
			Do: []string{
				"The rebuild finishes by itself. If the command was interrupted and has left the replica stopped " +
					"(fenced), run the command again.",
			},
			Meaning: Meaning{
				Standing: NoFinding,
			},
		},
		{
			Code:  "MSSQL3009",
			Name:  "ReplicaFenced",
			Title: "Replica fenced",
			Summary: "A user has fenced the replica, so its server is stopped and cannot be promoted. Until the " +
				"replica is back, the primary keeps the transaction log for it, so that log grows.",
			Steps: []Step{
				do("Unfence the replica", plugin("fence", "off", atServer, atReplica)),
			},
			Do: []string{
				"If an interrupted reinit or resize has left the replica fenced, run that command again instead.",
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL3010",
			Name:  "DatabaseUnusable",
			Title: "Database not usable",
			Summary: "A database on a primary or an instance is SUSPECT, RECOVERY_PENDING or EMERGENCY, so clients " +
				"cannot use it. The same goes for a database of a group that is OFFLINE.",
			Steps: []Step{
				do("Remove the cause, such as a full disk or a missing file. To see it in SQL Server's error log",
					plugin("logs", atServer, "--errorlog")),
				do("In a group, fail over to an intact copy. That is refused if it would lose data",
					plugin("failover", atServer)),
			},
			Do: []string{
				"On an instance, set the database online once the cause is gone: " +
					"kubectl mssql sql NAME -Q 'ALTER DATABASE [DATABASE] SET ONLINE'",
				"If a volume is full, expand it, and then restart the replica: kubectl mssql restart NAME REPLICA",
				"If no intact copy is left, restore the database: " +
					"kubectl mssql restore NAME --database DATABASE --replace",
			},
			Meaning: Meaning{
				Impact:  DatabaseDown,
				EndedBy: v1alpha1.WaitsForRepair,
				Explains: []string{
					"CommitsBlocked", "NoPrimary", "NoSafeCandidate", "AutomaticFailoverOff", "RolloutWaits",
					"ReplicasBehind",
				},
			},
		},
		{
			Code:  "MSSQL3011",
			Name:  "JoinNeedsConsent",
			Title: "Large database waiting for approval",
			Summary: "A declared database is larger than 1 GiB. A person must start copying it to the secondaries, " +
				"because during the copy the whole group cannot fail over without data loss. This reason also " +
				"appears for a database that was just restored or created in place of one that was in the group. " +
				"That database joins when it is ten minutes old.",
			Steps: []Step{
				do("At a quiet time, add the database to the group", plugin("database", "add", atServer, atDatabase)),
			},
			Look: []string{"See its size and how long seeding takes: kubectl mssql status NAME"},
			Do:   []string{"To leave the database outside the group, remove it from spec.databases."},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
				GitOps:     StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3012",
			Name:  "CopyInTheWay",
			Title: "Database name taken on a replica",
			Summary: "A replica already has another database of that name outside the group, so the group's database " +
				"cannot be copied (seeded) there.",
			Steps: []Step{
				do("Rename the other database on the replica that has it. Seeding then starts by itself",
					renameOnSecondary),
			},
			Look: []string{
				"Look at that database on the replica in the message: kubectl mssql sql NAME --replica REPLICA",
			},
			Do: []string{
				"If you need nothing in the other database, run DROP DATABASE on that replica. Seeding then starts " +
					"by itself.",
				"After a forced failover, the other database may have the commits that were lost. Save what you need " +
					"from it, then rebuild the replica: kubectl mssql reinit NAME REPLICA",
			},
			Meaning: Meaning{
				Impact:      ChangeWaits,
				EndedBy:     v1alpha1.WaitsForUser,
				BlockTopic:  v1alpha1.TopicDatabase,
				GitOps:      StallsAtOnce,
				MayNeedLoss: true,
			},
		},
		{
			Code:  "MSSQL3013",
			Name:  "OnPrimaryOnly",
			Title: "Database on the primary only",
			Summary: "A database on the primary is not in the group, so it is missing after a failover. So a " +
				"switchover waits, or needs your consent to leave the database behind.",
			Steps: []Step{
				do("If the group can take the database (Standard edition allows only one), add it",
					plugin("database", "add", atServer, atDatabase)),
				do("If it belongs on one server only, add its name to spec.ignoredDatabases",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{"kubectl mssql database list NAME"},
			Do: []string{
				"A group on Standard edition holds one database, and refuses a second one. Move the second database " +
					"to a group of its own: kubectl mssql explain OneDatabaseOnly",
				"A new database joins by itself after ten minutes, if it is online, writable, open to all users and " +
					"in FULL recovery, unless spec.undeclaredDatabases is Report or the edition is Standard.",
				"To switch over and leave the database behind: kubectl mssql failover NAME --without DATABASE",
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForUser,
			},
		},
		{
			Code:    "MSSQL3014",
			Name:    "Joining",
			Title:   "Database joining the group",
			Summary: "A database is being added to the group, or copied to a replica.",
			Steps: []Step{
				byHand("No action is needed: the operator finishes the copy by itself", endsByItself),
			},
			Look: []string{"kubectl mssql status NAME -w"},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForOperator,
				GitOps:   InProgress,
			},
		},
		{
			Code:    "MSSQL3015",
			Name:    "Removed",
			Title:   "Database removed from the group",
			Summary: "A person removed the database from the group. It stays outside until a person adds it.",
			Steps: []Step{
				do("Add the database to the group again", plugin("database", "add", atServer, atDatabase)),
				do("If it belongs on one server only, add its name to spec.ignoredDatabases",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{"kubectl mssql database list NAME"},
			Meaning: Meaning{
				Effect:     "A failover leaves the database behind.",
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
			},
		},
		{
			Code:  "MSSQL3016",
			Name:  "Dropped",
			Title: "Database or login dropped",
			Summary: "A declared database or login existed, and is not on the primary now. A person has dropped it, " +
				"or it was outside the group when the primary changed. " +
				"The operator does not create a new one in its place.",
			Steps: []Step{
				do("If it is a database and the operator takes the backups, restore it",
					plugin("restore", atServer, "--database", atDatabase)).only(ofServer, ofDatabase),
				do("If it is a login, create it again with a new password",
					plugin("rotate", "password", atServer, atLogin)).only(ofLogin),
				do("If it is not needed, remove it from spec.databases",
					kubectl("edit", atKind, atServer)).only(ofServer),
				do("If it is not needed, delete its object", deleteObject).only(ofDatabase, ofLogin),
			},
			Look: []string{
				"kubectl mssql database list NAME",
				"Look for it on the other replicas: kubectl mssql sql NAME --replica REPLICA",
			},
			Do: []string{
				"If it is on another replica, back it up there and restore it on the primary.",
				"To create it again, empty: kubectl mssql database add NAME DATABASE",
			},
			Meaning: Meaning{
				ToDatabase: WritesDown,
				ToLogin:    WritesDown,
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
				GitOps:     StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3017",
			Name:  "Conflict",
			Title: "Defined twice",
			Summary: "Two SQLServerDatabase objects name the same database, or two SQLServerLogin objects the same " +
				"login. The operator applies only the older object. This reason also appears if an object names a " +
				"system database of a contained availability group.",
			Steps: []Step{
				do("Delete the object that has this reason. The database or login stays. To list the objects",
					kubectl("get", "sqldb,sqllogin")),
			},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3018",
			Name:  "InUse",
			Title: "Database or login in use",
			Summary: "The operator cannot drop a database or login yet. " +
				"Sessions still use it, the database has an unfinished encryption scan, or the login owns a database.",
			Steps: []Step{
				do("To let the operator drop it, stop the applications that use it. To see their sessions",
					plugin("sql", atServer, "-Q", "sp_who2")),
			},
			Do: []string{
				"If the login owns a database, give that database another owner with ALTER AUTHORIZATION.",
				"To keep the database or login, set deletionPolicy to Retain in its object. For a database: kubectl " +
					"patch sqldb OBJECT --type merge -p '{\"spec\":{\"deletionPolicy\":\"Retain\"}}'",
			},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
			},
		},
		{
			Code:    "MSSQL3019",
			Name:    "ServerUnavailable",
			Title:   "Server unavailable",
			Summary: "The server of a database or login has no primary now, or does not respond.",
			Steps: []Step{
				do("Get the server running again, and the operator continues. To see what has happened to it",
					plugin("events", atServer)),
			},
			Look: []string{"kubectl mssql status NAME"},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForRepair,
				GitOps:  InProgress,
			},
		},
		{
			Code:  "MSSQL3020",
			Name:  "HistoryUnknown",
			Title: "Database history unknown",
			Summary: "A declared database is missing on the primary. The operator does not create an empty one, " +
				"because the database may have existed before. One cause is a replica that does not respond: it may " +
				"have the database, or a record that a person dropped it. The other cause is that the servers were " +
				"recreated on empty volumes, so the earlier data is only in your backups.",
			Steps: []Step{
				do("If a replica does not respond, bring it back. To see the pods and their nodes",
					kubectl("get", "pods", "-l", v1alpha1.LabelInstance+"="+atServer, "-o", "wide")),
				do("If the servers are new and the backup store has the database, restore it",
					plugin("restore", atServer, "--database", atDatabase)),
				do("Create an empty database now", plugin("database", "add", atServer, atDatabase)),
			},
			Look: []string{"kubectl mssql status NAME"},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
			},
		},
		{
			Code:  "MSSQL3023",
			Name:  "OnAnotherReplica",
			Title: "Database on another replica only",
			Summary: "A declared database is not on the primary, and another replica has one of that name outside " +
				"the group. It was probably created while that replica was the primary. So the operator does not " +
				"create an empty database of that name on the primary.",
			Steps: []Step{
				do("If the group can take the database (Standard edition allows only one), make the replica that has "+
					"it the primary. Writes pause for some seconds", plugin("failover", atServer, "--to", "SECONDARY")),
				do("Add the database to the group", plugin("database", "add", atServer, atDatabase)).then(),
				do("To get a new, empty database instead, rename the one on that replica", renameOnSecondary),
			},
			Look: []string{"Look at it on the replica in the message: kubectl mssql sql NAME --replica REPLICA"},
			Do: []string{
				"A group on Standard edition holds one database, and refuses a second one. Move the second database " +
					"to a group of its own: kubectl mssql explain OneDatabaseOnly",
				"If you do not need the old database, run DROP DATABASE on that replica. The new database is created " +
					"within a minute after you have dropped or renamed the old one.",
			},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
			},
		},
		{
			Code:  "MSSQL3022",
			Name:  "NoSpace",
			Title: "No room for a backup",
			Summary: "A database needs a backup before it joins the group, and the data volume has no room for it. " +
				"The message has the sizes.",
			Steps: []Step{
				do("Expand the volumes", plugin("resize", atServer, "--storage", "SIZE")),
				byHand("Take a full backup of the database to another place, without COPY_ONLY. "+
					"The operator then needs no backup of its own", inOwnSystems),
			},
			Look: []string{"See the volumes: kubectl mssql status NAME -v"},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
			},
		},
		{
			Code:  "MSSQL3021",
			Name:  "LogBackupMissing",
			Title: "No log backups",
			Summary: "The transaction log of a database grows, because only a log backup truncates it " +
				"(log_reuse_wait_desc = LOG_BACKUP). When the volume is full, writes fail (Msg 9002). The percentage " +
				"in the message is the log written since the last log backup, as a share of the volume.",
			Steps: []Step{
				byHand("Unless the operator takes the backups, run BACKUP LOG now, and schedule it. "+
					"Write to a place outside the volume", inOwnSystems),
				do("To gain time, expand the volume", plugin("resize", atServer, atLogSizeFlag, "SIZE")),
			},
			Look: []string{
				"See the latest backups: kubectl mssql sql NAME -Q \"SELECT database_name, type, " +
					"MAX(backup_finish_date) FROM msdb.dbo.backupset GROUP BY database_name, type\"",
			},
			Do: []string{
				"If the operator takes the backups, fix what `kubectl mssql status NAME` says about them. Do not run " +
					"BACKUP LOG yourself, because that part of the log would be missing from the operator's backups.",
				"On a standalone instance that never needs a point-in-time restore, run ALTER DATABASE … SET " +
					"RECOVERY SIMPLE. The database then needs no log backups. That is not possible in a group, which " +
					"refuses this recovery model.",
			},
			Meaning: Meaning{
				Impact:  BackupsAtRisk,
				EndedBy: v1alpha1.WaitsForUser,
			},
		},
	}
}
