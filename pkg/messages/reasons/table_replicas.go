package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// replicaEntries explains the problems of a single replica and of its copies of the databases.
func replicaEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL3001",
			Name:  "AttemptsUsedUp",
			Title: "Recovery attempts exhausted",
			Summary: "The operator could not bring the replica back. It has stopped trying, " +
				"or it waits until the replica can connect to the primary again. " +
				"After three failures, a join is tried again every 30 seconds, and a seeding every 10 minutes.",
			Look: []string{"kubectl mssql logs NAME REPLICA"},
			Do: []string{
				"Follow the message first: it names the rule that ended the recovery.",
				"If a seeding has failed, the replica's error log has the cause. " +
					"Free disk space there, or remove a database of the same name.",
				"Check that port 5022 is open between all pods.",
				"Then restart the replica: kubectl mssql restart NAME REPLICA",
				"If the replica's databases cannot continue from their current state and you need nothing in them, " +
					"set spec.automaticReseed: true, or rebuild the replica: kubectl mssql reinit NAME REPLICA",
				"If the message says that the replica may have been promoted manually, save the data that only this " +
					"replica has, then drop the group there.",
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
			Summary: "SQL Server could not seed a database to a replica. The message has the reason.",
			Look:    []string{"kubectl mssql logs NAME REPLICA --level error"},
			Do: []string{
				"Free disk space on that replica, or remove a database of the same name there. " +
					"The operator then retries.",
			},
			Meaning: Meaning{
				Explains: []string{"LogHeld"},
			},
		},
		{
			Code:    "MSSQL3003",
			Name:    "ReplicaInTrouble",
			Title:   "Replica not working",
			Summary: "A replica does not work as it should. The message says why.",
			Look:    []string{"kubectl mssql logs NAME REPLICA"},
			Do:      []string{"Follow the message."},
			Meaning: Meaning{
				Role: Symptom,
			},
		},
		{
			Code:  "MSSQL3004",
			Name:  "LogHeld",
			Title: "Log truncation blocked",
			Summary: "The primary cannot truncate the transaction log of a database, " +
				"because a replica is disconnected, suspended, fenced or being seeded (log_reuse_wait_desc = " +
				"AVAILABILITY_REPLICA). The log grows until that replica is back.",
			Look: []string{"See which replica is behind, and by how much, in SEND Q: kubectl mssql status NAME"},
			Do: []string{
				"Bring that replica back, or unfence it: kubectl mssql fence off NAME REPLICA",
				"If it will be away for long, grow the volumes before the log fills them (Msg 9002): " +
					"kubectl mssql resize NAME --storage SIZE",
			},
			Meaning: Meaning{
				Role:     Consequence,
				AsEffect: "The primary's transaction log grows, because it cannot be truncated.",
			},
		},
		{
			Code:  "MSSQL3005",
			Name:  "CopySuspended",
			Title: "Data movement suspended",
			Summary: "A secondary database is suspended, by a person or after a forced failover. " +
				"Resuming it deletes commits that only this replica has.",
			Look: nil,
			Do: []string{
				"If SQL Server suspended the database because of an error, the operator resumes it up to five times. " +
					"The server's error log has the cause.",
				"After a restart SQL Server shows SUSPEND_FROM_RESTART instead of the earlier reason. " +
					"A person may have suspended the database, so the operator leaves it to you.",
				"After a forced failover, first save the lost commits: docs/troubleshooting/README.md has the commands.",
				"If the copy has nothing that you need, run on that replica: ALTER DATABASE … SET HADR RESUME",
				"If only the primary shows the database as suspended, as after a forced failover, " +
					"run SET HADR SUSPEND on the replica before SET HADR RESUME.",
				"If the database is suspended on the primary too, resume it there first: " +
					"until then the primary sends nothing. " +
					"That can resume the secondaries too, so after a forced failover save their data before.",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicRepair,
			},
		},
		{
			Code:    "MSSQL3006",
			Name:    "DatabasesMissing",
			Title:   "Databases missing on replicas",
			Summary: "A database in spec.databases is not in the group on every replica yet.",
			Look:    []string{"See the progress of seeding: kubectl mssql status NAME"},
			Do:      []string{"Follow the message."},
			Meaning: Meaning{
				Role: Consequence,
			},
		},
		{
			Code:    "MSSQL3007",
			Name:    "ReplicasMissing",
			Title:   "Replica missing",
			Summary: "A replica has no pod, or does not respond.",
			Look:    []string{"kubectl mssql status NAME -w", "kubectl mssql events NAME"},
			Do:      []string{"Follow the message. Often the replica is still starting."},
			Meaning: Meaning{
				Role: Symptom,
			},
		},
		{
			Code:  "MSSQL3008",
			Name:  "ReplicasBehind",
			Title: "Replica not synchronized",
			Summary: "A replica responds, but its databases are not synchronized yet, or it gets no readers because " +
				"it is further behind than readOnlyListener.maxLagSeconds.",
			Look: []string{"kubectl mssql status NAME -w"},
			Do: []string{
				"If status names another cause, follow its steps: the replica does not catch up before.",
				"Otherwise it catches up by itself. If it stays behind, check its network, disk and processors.",
			},
			Meaning: Meaning{
				Role: Symptom,
			},
		},
		{
			Code:  "MSSQL3030",
			Name:  "AsynchronousPrimary",
			Title: "The primary is asynchronous",
			Summary: "A failover was forced to a replica with AsynchronousCommit. No secondary becomes synchronized " +
				"under it, so none can take over without force. The operator does not change the spec for you.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"Set its availabilityMode to SynchronousCommit, with the patch that status prints or in your manifest.",
				"When the group is healthy, you can switch over and undo that change.",
			},
			Meaning: Meaning{
				Explains: []string{"ReplicasBehind", "NotFailoverReady"},
			},
		},
		{
			Code:  "MSSQL3031",
			Name:  "ModeChangeWaits",
			Title: "The primary stays synchronous",
			Summary: "The spec makes the primary asynchronous. That takes effect when it is a secondary, " +
				"because no replica could take over from an asynchronous primary.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"Undo the change, or switch over: kubectl mssql failover NAME"},
		},
		{
			Code:    "MSSQL3032",
			Name:    "RebuildingReplica",
			Title:   "A replica is being rebuilt",
			Summary: "reinit or resize gives a replica new volumes, and the replica gets its databases again.",
			Look:    []string{"kubectl mssql status NAME -w"},
			Do:      []string{"Wait. If the command was interrupted while the replica is fenced, run it again."},
		},
		{
			Code:  "MSSQL3009",
			Name:  "ReplicaFenced",
			Title: "Replica fenced",
			Summary: "A user fenced the replica: its server is stopped and cannot be promoted, " +
				"and the primary cannot truncate its transaction log until the replica is back.",
			Look: nil,
			Do: []string{
				"Unfence the replica: kubectl mssql fence off NAME REPLICA",
				"If an interrupted reinit or resize has left the fence, run that command again instead.",
			},
		},
		{
			Code:  "MSSQL3010",
			Name:  "DatabaseUnusable",
			Title: "Database not usable",
			Summary: "A database on a primary or an instance is SUSPECT, RECOVERY_PENDING or EMERGENCY, " +
				"or one of a group is OFFLINE.",
			Look: []string{"kubectl mssql logs NAME REPLICA --errorlog"},
			Do: []string{
				"Find the cause in SQL Server's error log: a full disk, a missing file, a damaged page.",
				"If a volume is full, expand it and restart. If a secondary has an intact copy, fail over to it.",
				"Otherwise restore it: kubectl mssql restore NAME --database DATABASE --replace",
			},
			Meaning: Meaning{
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
			Summary: "A database in spec.databases is larger than 1 GiB. While it is seeded, " +
				"the whole group cannot fail over without data loss, so a person must start it.",
			Look: []string{"See its size and how long seeding takes: kubectl mssql status NAME"},
			Do: []string{
				"At a quiet time, run the statement in the message on the primary.",
				"To leave the database outside the group, remove it from spec.databases.",
			},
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
			Summary: "A replica already has another database of that name outside the group, " +
				"so the group's database cannot be seeded there.",
			Look: []string{
				"Look at that database on the replica in the message: kubectl mssql sql NAME --replica REPLICA",
			},
			Do: []string{
				"If you need nothing in it, run DROP DATABASE on that replica. Seeding then starts by itself.",
				"If you need it, rename it there with ALTER DATABASE … MODIFY NAME = …",
				"If a forced failover lost commits that may be in it, save what you need from it, " +
					"then rebuild the replica: kubectl mssql reinit NAME REPLICA",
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
			Summary: "A database on the primary is not in the group: after a failover it is missing. " +
				"A switchover waits, or needs your consent.",
			Look: []string{"kubectl mssql database list NAME"},
			Do: []string{
				"Add it to the group: kubectl mssql database add NAME DATABASE",
				"A group on Standard edition takes no second database: kubectl mssql explain OneDatabaseOnly",
				"If it belongs on one server only, add its name to spec.ignoredDatabases.",
				"To add such databases automatically, set spec.undeclaredDatabases to Join.",
				"To switch over and leave it behind: kubectl mssql failover NAME --without DATABASE",
			},
		},
		{
			Code:    "MSSQL3014",
			Name:    "Joining",
			Title:   "Database joining the group",
			Summary: "A database is being added to the group, or copied to a replica.",
			Look:    []string{"kubectl mssql status NAME -w"},
			Do:      []string{"No action is needed: it finishes by itself."},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:    "MSSQL3015",
			Name:    "Removed",
			Title:   "Database removed from the group",
			Summary: "A person removed the database from the group. It stays outside until a person adds it.",
			Look:    []string{"kubectl mssql database list NAME"},
			Do: []string{
				"To add it again: kubectl mssql database add NAME DATABASE",
				"If it belongs on one server only, add its name to spec.ignoredDatabases.",
			},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
			},
		},
		{
			Code:  "MSSQL3016",
			Name:  "Dropped",
			Title: "Database or login dropped",
			Summary: "A database in the spec existed and is not on the primary now: a person dropped it, " +
				"or it was outside the group when the primary changed. The operator does not create an empty one in " +
				"its place. The same goes for a login.",
			Look: []string{
				"kubectl mssql database list NAME",
				"Look for it on the other replicas: kubectl mssql sql NAME --replica REPLICA",
			},
			Do: []string{
				"If it is not needed, remove it from the spec, or delete its SQLServerDatabase.",
				"If it is on another replica, back it up there and restore it on the primary.",
				"If the operator takes the backups, bring it back: kubectl mssql restore NAME --database DATABASE",
				"To create it again, empty: kubectl mssql database add NAME DATABASE",
				`To create a login again, with a new password: kubectl mssql rotate password NAME LOGIN`,
			},
			Meaning: Meaning{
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
				"login. The older one counts.",
			Look: []string{"kubectl get sqldb,sqllogin"},
			Do:   []string{"Delete one of them. The database or login stays."},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3018",
			Name:  "InUse",
			Title: "Database or login in use",
			Summary: "A database or login is to be dropped, but sessions still use it, " +
				"the database has an encryption scan, " +
				"or the login owns a database.",
			Look: []string{"kubectl mssql sql NAME -Q sp_who2"},
			Do: []string{
				"Stop the applications that use it; then it is dropped.",
				"To keep it, set deletionPolicy to Retain: kubectl patch sqldb DATABASE --type merge -p " +
					"'{\"spec\":{\"deletionPolicy\":\"Retain\"}}'",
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
			Look:    []string{"kubectl mssql status NAME"},
			Do:      []string{"Follow the status. The operator continues when the server responds."},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:  "MSSQL3020",
			Name:  "HistoryUnknown",
			Title: "Database history unknown",
			Summary: "A declared database is not on the primary, and a replica does not respond that may have it " +
				"outside the group, or may know that a person dropped it. " +
				"Or the database existed before and the servers have no record of it, because they were recreated on " +
				"empty volumes.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"Bring that replica back: then the database is created.",
				"On new servers, restore the database from a backup.",
				"To create it now: kubectl mssql database add NAME DATABASE",
			},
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
				"the group. It was probably created while that replica was the primary. " +
				"The operator creates no empty one beside it.",
			Look: []string{"Look at it on the replica in the message: kubectl mssql sql NAME --replica REPLICA"},
			Do: []string{
				"To keep it, make that replica the primary: kubectl mssql failover NAME --to REPLICA",
				"Then, if the group has no database yet or is not on Standard edition, add it: " +
					"kubectl mssql database add NAME DATABASE",
				"A group on Standard edition holds one database. To move a second one to a group of its own: " +
					"kubectl mssql explain OneDatabaseOnly",
				"If you do not need it, run DROP DATABASE on that replica, or rename it there with ALTER DATABASE … " +
					"MODIFY NAME = … The new database is then created within a minute.",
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
			Look: []string{"See the volumes: kubectl mssql status NAME -v"},
			Do: []string{
				"Grow the volumes: kubectl mssql resize NAME --storage SIZE",
				"Or take a full backup of the database to another place, not COPY_ONLY. " +
					"The operator then needs no backup of its own.",
			},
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
				"(log_reuse_wait_desc = LOG_BACKUP). When the volume is full, writes fail (Msg 9002). " +
				"The percentage is what was written since the last log backup, of the volume.",
			Look: []string{
				"See the latest backups: kubectl mssql sql NAME -Q \"SELECT database_name, type, " +
					"MAX(backup_finish_date) FROM msdb.dbo.backupset GROUP BY database_name, type\"",
			},
			Do: []string{
				"If the operator takes the backups, fix what `kubectl mssql status NAME` says about them. " +
					"A BACKUP LOG of your own would leave a hole in them.",
				"Otherwise schedule log backups to a place outside the volume, and take one now with BACKUP LOG.",
				"If there is no time for that, grow the volumes first: kubectl mssql resize NAME --storage SIZE",
				"If you never want to restore the database to a point in time: on a standalone instance, " +
					"run ALTER DATABASE … SET RECOVERY SIMPLE. In a group you still need log backups, " +
					"because it takes no database in that model.",
			},
		},
	}
}
