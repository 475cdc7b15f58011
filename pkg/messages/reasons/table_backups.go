package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// backupEntries explains the problems with taking backups, and with their store. Codes from 3060 to 3079.
func backupEntries() []Entry {
	stopChangesInBucket := byHand("Find what changes files in the bucket, such as a lifecycle rule, and stop it",
		outsideKubernetes)

	return []Entry{
		{
			Code:  "MSSQL3060",
			Name:  "BackupsMissing",
			Title: "No log backups are taken",
			Summary: "A database is in the FULL recovery model, and no tool has backed up its transaction log for 24 " +
				"hours. The transaction log grows until the volume is full, and writes then fail with Msg 9002. " +
				"The operator takes no backups here, because spec.backup is not set or its mode is not Managed.",
			Steps: []Step{
				do("Let the operator take the backups. That restarts nothing",
					plugin("backup", "configure", atServer, "--backup-store", "URL", "--backup-secret", "SECRET")),
				byHand("If other software takes the backups, find out why it has stopped, and start it again",
					inOwnSystems),
			},
			Look: []string{"See how full the transaction log is: kubectl mssql status NAME"},
			Do: []string{"If the data needs no backups, set spec.backup.mode to DiscardLog. The transaction log is " +
				"then discarded, and nothing can be restored."},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3061",
			Name:  "BackupsFailing",
			Title: "Backups are not reaching the store",
			Summary: "Recent changes are not in the backup store, and are lost if the cluster is lost now. The " +
				"operator reports this when no backup can be taken, a full backup is a day overdue, or a log backup " +
				"is late by more than two log backup intervals plus two minutes. Writes continue while the volume " +
				"has space. The message names each cause and its remedy.",
			Steps: []Step{
				look("See the errors of the backups", plugin("logs", atServer, "--since", "30m")),
				do("If the store refuses the credentials, correct their Secret. No restart is needed",
					kubectl("edit", "secret", "SECRET")),
				byHand("If the store is unreachable or full, repair it. Log backups wait on the volume, and are "+
					"uploaded afterwards",
					outsideKubernetes),
			},
			Look: []string{"See to which times each database can be restored: kubectl mssql backup list NAME"},
			Do: []string{
				"The credentials are in the Secret that credentialsSecretRef names. A change of that Secret takes " +
					"effect within a minute.",
				"If the volume has no space for a full backup, expand it: kubectl mssql resize NAME --storage SIZE",
				"If a transaction log is damaged, do not restore the database, which would lose the newest " +
					"commits. Take the steps that this command prints, in their order: kubectl mssql status NAME",
			},
			Meaning: Meaning{
				Impact:   BackupsAtRisk,
				EndedBy:  v1alpha1.WaitsForRepair,
				AsEffect: "Backups fail meanwhile.",
			},
		},
		{
			Code:  "MSSQL3062",
			Name:  "BackupConflict",
			Title: "Something else takes backups too",
			Summary: "Another tool or another cluster interferes with the operator's backups. If a tool takes log or " +
				"differential backups of the same databases, each of its log backups leaves a gap in the operator's " +
				"log chain, which blocks restores to later times. If a cluster, such as a clone, writes to the same " +
				"folder of the backup store, the operator starts a new folder with a full backup. The warning ends " +
				"24 hours after the last conflict, or 14 days after the other tool's last differential backup.",
			Steps: []Step{
				byHand("Stop the other tool's log and differential backups, or let it take copy-only backups",
					inOwnSystems),
				do("To leave the backups to the other tool, turn those of the operator off",
					plugin("backup", "configure", atServer, "--backup-mode", "External")),
			},
			Look: []string{"The message names the other backup job or the shared folder: kubectl mssql status NAME"},
			Do: []string{
				"To leave only some databases to the other tool, list them in spec.backup.excludedDatabases.",
				"If a clone is the cause, nothing is needed. The older backups stay in the folders (archives) that " +
					"status.backup.earlierArchives lists.",
			},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3063",
			Name:  "RestoreUnproven",
			Title: "No recent restore test",
			Summary: "A restore test has failed, or none has succeeded for two periods of " +
				"spec.backup.restoreTest.schedule. The message of a failed test names the database and the step. The " +
				"backups may be intact, but no recent test shows that they can be restored.",
			Steps: []Step{
				look("See what the last test has reported", plugin("events", atServer)),
				do("Remove the cause, and run the test again", plugin("backup", "test", atServer)),
			},
			Do: []string{
				"A restore test needs memory for one more SQL Server, and a volume for the databases that it " +
					"restores.",
				"If the test's integrity check (DBCC CHECKDB) has found damage, run that check on the primary too. " +
					"If the primary is intact, take a new full backup: kubectl mssql backup create NAME",
			},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3064",
			Name:  "FirstBackupPending",
			Title: "Waiting for the first full backup",
			Summary: "A database has no full backup in the backup store yet, so it cannot be restored. This is usual " +
				"when the database, the store or the server's folder in it (the archive) is new. The full backup " +
				"starts at once, whatever the schedule says.",
			Look: []string{"See the progress: kubectl mssql status NAME"},
			Do: []string{
				"Wait until the backup is in the store. If it fails, the reason changes to BackupsFailing.",
			},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3065",
			Name:  "ManagerTooOld",
			Title: "Instance manager is too old for the backup policy",
			Summary: "A pod still runs an older instance manager, because an upgrade of the operator restarts no " +
				"pod. While that replica is the primary, it takes no backups, or ignores spec.backup.keep.",
			Steps: []Step{
				do("Restart the pods, one at a time", plugin("restart", atServer)).interrupting(costOfRestartingAll),
			},
			Look:    []string{"See the release of each instance manager: kubectl mssql version"},
			Do:      []string{"To restart only the replica that the message names: kubectl mssql restart NAME REPLICA"},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3066",
			Name:  "BackupsNotManaged",
			Title: "No store for backups",
			Summary: "A backup was requested, but the operator has no backup store for this server: spec.backup is " +
				"not set, its mode is not Managed, or its settings cannot be used.",
			Look:    []string{"The condition Configured says why a spec cannot be used: kubectl mssql status NAME"},
			Do:      []string{"Set or correct spec.backup.store, and request the backup again."},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3067",
			Name:  "BackupFailed",
			Title: "Requested backup failed",
			Summary: "A backup that was requested outside the schedule has not reached the backup store, for some or " +
				"all databases. The message has the cause. Earlier backups are not affected.",
			Look:    []string{"kubectl mssql status NAME"},
			Do:      []string{"Remove the cause, and request it again: kubectl mssql backup create NAME"},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3068",
			Name:  "CertificateDropped",
			Title: "Backups need a dropped certificate",
			Summary: "The server no longer has a certificate that some backups need, so it cannot restore them. " +
				"It can restore only from the first full backup that does not need the certificate. " +
				"If there is none, the operator takes one.",
			Steps: []Step{
				do("If you have a copy of the certificate, create it in master with its private key",
					plugin("sql", atServer)),
				do("If you do not need the older backups, take a new full backup. "+
					"The retention deletes the older ones later",
					plugin("backup", "create", atServer)),
			},
			Look: []string{"See whether the archive (the server's folder in the backup store) has the " +
				"certificate: kubectl mssql status NAME"},
			Do:      []string{"If the archive has the certificate, follow RESTORE.txt in the archive to put it back."},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3069",
			Name:  "CertificateNotSaved",
			Title: "Certificate is not in the archive",
			Summary: "Backups need a certificate that the operator could not save in the archive, the server's " +
				"folder in the backup store. If the server is lost now, these backups cannot be restored.",
			Steps: []Step{
				do("Save the certificate and its private key yourself, with BACKUP CERTIFICATE",
					plugin("sql", atServer)),
				byHand("Remove the cause that keeps the operator from saving it, such as a store that refuses the "+
					"upload",
					dependsOnError).then(),
			},
			Look:    []string{"The message names the cause: kubectl mssql status NAME"},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3070",
			Name:  "BackupLost",
			Title: "A backup is gone from the store",
			Summary: "A file of the newest backups is missing, damaged or in an archive (cold) storage tier. You " +
				"cannot restore to a point in time that needs this file. The operator takes a new backup.",
			Steps: []Step{
				look("See which times can still be restored", plugin("backup", "list", atServer)),
				stopChangesInBucket,
			},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForOperator},
		},
		{
			Code:  "MSSQL3078",
			Name:  "BackupNotKept",
			Title: "A backup to keep is missing",
			Summary: "A database lacks a weekly, monthly or yearly backup that spec.backup.keep asks for. Either no " +
				"full backup of it was taken in that period, or only a secondary has the database, or the backup " +
				"store has refused the record that marks the backup as kept. The backups of the other databases are " +
				"still kept.",
			Steps: []Step{
				look("See which backups are kept", plugin("backup", "list", atServer)),
				do("Remove the cause, and take a full backup before the period ends",
					plugin("backup", "create", atServer)),
			},
			Look:    []string{"The message names the cause: kubectl mssql status NAME"},
			Do:      []string{"Set spec.backup.fullSchedule so that each period has a full backup."},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3079",
			Name:  "KeptBackupLost",
			Title: "A kept backup is incomplete",
			Summary: "A file or a certificate of a weekly, monthly or yearly backup is missing from the backup " +
				"store. A new backup cannot replace it, because it would not have the data of that time. The other " +
				"databases of that backup can still be restored, unless the missing file is the backup's own record, " +
				"in the folder named/. The operator checks these backups once a day, and after each start or change " +
				"of the primary.",
			Steps: []Step{
				byHand(
					"Put the missing file back from an earlier object version or a copy of the bucket",
					outsideKubernetes,
				),
				stopChangesInBucket.then(),
			},
			Look: []string{"See what is missing: kubectl mssql status NAME"},
			Do: []string{
				"To accept the loss, give up the whole backup: kubectl mssql backup release NAME --name BACKUP",
			},
			Meaning: Meaning{Impact: BackupsAtRisk, EndedBy: v1alpha1.WaitsForUser},
		},
	}
}
