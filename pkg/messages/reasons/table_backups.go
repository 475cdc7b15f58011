package reasons

// backupEntries explains the problems with taking backups, and with their store. Codes from 3060 to 3079.
func backupEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL3060",
			Name:  "BackupsMissing",
			Title: "No log backups are taken",
			Summary: "A database is in the FULL recovery model, and no tool has backed up its transaction log for 24 " +
				"hours. The transaction log grows until the volume is full, and writes then fail with Msg 9002. " +
				"The operator takes no backups here, because spec.backup is not set or its mode is not Managed.",
			Look: []string{"See how full the transaction log is: kubectl mssql status NAME"},
			Do: []string{
				"To let the operator take the backups, set spec.backup.store. That restarts nothing.",
				"If other software takes the backups, find out why it has stopped.",
				"If the data needs no backups, set spec.backup.mode to DiscardLog.",
			},
		},
		{
			Code:  "MSSQL3061",
			Name:  "BackupsFailing",
			Title: "Backups are not reaching the store",
			Summary: "A database has changes that are not in the store after two log intervals and two minutes, " +
				"its full backup is overdue by a day, or no backups can be taken at all. If the cluster is lost now, " +
				"those changes are lost. Writes continue while the volume has space. " +
				"The message names each cause and its remedy.",
			Look: []string{
				"kubectl mssql status NAME",
				"See to which times each database can be restored: kubectl mssql backup list NAME",
			},
			Do: []string{
				"If the store refuses the key, correct the Secret in credentialsSecretRef. " +
					"The instance managers get it within a minute, without a restart.",
				"If the store is unreachable or full, repair it. " +
					"Log backups wait on the data volume and are uploaded afterwards.",
				"If the volume has no space for a full backup, enlarge it: kubectl mssql resize NAME --storage SIZE",
				"If a transaction log is damaged, take the steps that status prints, in their order. " +
					"They keep the commits, which a restore would lose.",
				"If the primary runs an older instance manager: kubectl mssql restart NAME",
			},
			Meaning: Meaning{
				AsEffect: "Backups fail meanwhile.",
			},
		},
		{
			Code:  "MSSQL3062",
			Name:  "BackupConflict",
			Title: "Something else takes backups too",
			Summary: "Another tool takes log or differential backups of the same databases, " +
				"or another cluster writes to the same archive, as a cluster does that was cloned with its etcd. " +
				"A log backup of another tool leaves a hole in the archive. For a second cluster, " +
				"the operator has started a new archive with a full backup. " +
				"The condition clears 24 hours after the last conflict, or 14 days after another tool's last " +
				"differential backup.",
			Look: []string{"The message names the other job or the archive: kubectl mssql status NAME"},
			Do: []string{
				"Stop the other tool's log and differential backups, or let it take copy-only backups.",
				"To leave the backups to the other tool, set spec.backup.mode to External, or list its databases in " +
					"spec.backup.excludedDatabases.",
				"After cloning a cluster, nothing is needed. Earlier times can be restored from the archives in " +
					"status.backup.earlierArchives.",
			},
		},
		{
			Code:  "MSSQL3063",
			Name:  "RestoreUnproven",
			Title: "No recent restore test",
			Summary: "A restore test has failed, or none has succeeded for two periods of " +
				"spec.backup.restoreTest.schedule. A failed test names the database and the step. " +
				"Otherwise the backups may be intact, but that is not proven.",
			Look: []string{
				"kubectl mssql status NAME",
				"kubectl get events --field-selector involvedObject.name=NAME",
			},
			Do: []string{
				"Solve what the last test reports. A test needs memory for one more server, " +
					"and a volume for the databases that it restores.",
				"If DBCC CHECKDB has found damage, run it on the primary too. " +
					"If that is intact, take a new full backup: kubectl mssql backup create NAME",
				"Run the test again: kubectl mssql backup test NAME",
			},
		},
		{
			Code:  "MSSQL3064",
			Name:  "FirstBackupPending",
			Title: "Waiting for the first full backup",
			Summary: "A database has no full backup in the store yet, so it cannot be restored. " +
				"This is usual for a new database, a new store and a new archive. Its full backup starts at once, " +
				"whatever the schedule says.",
			Look: []string{"See the progress: kubectl mssql status NAME"},
			Do: []string{
				"Wait until the backup is in the store. If it fails, the reason changes to BackupsFailing.",
			},
		},
		{
			Code:  "MSSQL3065",
			Name:  "ManagerTooOld",
			Title: "Instance manager is too old for the backup policy",
			Summary: "A pod still runs an older instance manager, because an upgrade of the operator restarts no " +
				"pod. While that replica is the primary, it takes no backups, or ignores spec.backup.keep.",
			Look: []string{"kubectl mssql version"},
			Do: []string{
				"Restart the replica in the message: kubectl mssql restart NAME REPLICA",
				"Or restart all of them, one at a time: kubectl mssql restart NAME",
			},
		},
		{
			Code:  "MSSQL3066",
			Name:  "BackupsNotManaged",
			Title: "No store for backups",
			Summary: "A backup was requested, but the operator has no store for this server: spec.backup is not set, " +
				"its mode is not Managed, or it cannot be used.",
			Look: []string{"The condition Configured says why a spec cannot be used: kubectl mssql status NAME"},
			Do:   []string{"Set or correct spec.backup.store, and request the backup again."},
		},
		{
			Code:  "MSSQL3067",
			Name:  "BackupFailed",
			Title: "Requested backup failed",
			Summary: "A backup that was requested outside the schedule is not in the store, " +
				"or not for every database. The message has the cause. Earlier backups are not affected.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"Remove the cause, and request it again: kubectl mssql backup create NAME"},
		},
		{
			Code:  "MSSQL3068",
			Name:  "CertificateDropped",
			Title: "Backups need a dropped certificate",
			Summary: "The server no longer has a certificate that some backups need, so it cannot restore them. " +
				"The restorable time begins with the first full backup that does not need the certificate. " +
				"If there is none, the operator takes one.",
			Look: []string{"See whether the archive has the certificate: kubectl mssql status NAME"},
			Do: []string{
				"If the archive has the certificate, follow RESTORE.txt in the archive to put it back.",
				"If you have a copy of your own, create it in master with its private key.",
				"If you do not need the older backups, wait until the retention deletes them.",
			},
		},
		{
			Code:  "MSSQL3069",
			Name:  "CertificateNotSaved",
			Title: "Certificate is not in the archive",
			Summary: "Backups need a certificate that the operator could not save in the archive. " +
				"If the server is lost now, a recovery cannot open them.",
			Look: []string{"The message names the cause: kubectl mssql status NAME"},
			Do:   []string{"Remove the cause. Until then, keep a copy with BACKUP CERTIFICATE and its private key."},
		},
		{
			Code:  "MSSQL3070",
			Name:  "BackupLost",
			Title: "A backup is gone from the store",
			Summary: "A file of the newest backups is missing, damaged or in an archive tier. " +
				"The times that need it cannot be restored. The operator takes a new backup.",
			Look: []string{"See which times are left: kubectl mssql backup list NAME"},
			Do:   []string{"Find what changes objects in the bucket, such as a lifecycle rule, and stop it."},
		},
		{
			Code:  "MSSQL3078",
			Name:  "BackupNotKept",
			Title: "A backup to keep is missing",
			Summary: "spec.backup.keep asks for a weekly, monthly or yearly backup that a database does not get. " +
				"It has no full backup from that period, only a secondary has it, or the store refuses the name. " +
				"One such database does not keep the others from being kept.",
			Look: []string{
				"The message names the cause: kubectl mssql status NAME",
				"See which backups are kept: kubectl mssql backup list NAME",
			},
			Do: []string{
				"Remove the cause, and take a full backup before the period ends: kubectl mssql backup create NAME",
				"Let spec.backup.fullSchedule take a full backup in each period.",
			},
		},
		{
			Code:  "MSSQL3079",
			Name:  "KeptBackupLost",
			Title: "A kept backup is incomplete",
			Summary: "The store lacks an object or a certificate of a weekly, monthly or yearly backup. " +
				"No new backup can replace it. Its other databases can still be restored, unless the object is in " +
				"named/. The check runs once a day, and after a start or a promotion.",
			Look: []string{"See what is missing: kubectl mssql status NAME"},
			Do: []string{
				"Put the object back from a version or a copy of the bucket.",
				"Find what changes objects in the bucket, such as a lifecycle rule, and stop it.",
				"To accept the loss, give up the whole backup with the command backup release.",
			},
		},
	}
}
