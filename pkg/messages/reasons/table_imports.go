package reasons

// importEntries explains the reasons reported while creating a database from the backup files of another server. Codes
// from 3550 to 3559, and 3740 to 3749.
func importEntries() []Entry {
	const status = "See status.restore: kubectl get sqldb OBJECT -o yaml"
	const cancel = "To cancel the import, delete the object or remove its spec.importFrom. " +
		"The unfinished database is dropped."
	const addCertificate = "For a missing certificate, export it with BACKUP CERTIFICATE, " +
		"and put it into a Secret with the label kubectl-mssql.io/usable=true. " +
		"Then run the import command again with one more --certificate-secret, " +
		"or add the Secret to spec.importFrom.additionalCertificateSecretRefs."

	return []Entry{
		{
			Code:  "MSSQL3550",
			Name:  "WaitingForUpload",
			Title: "An import waits for its files",
			Summary: "The SQLServerDatabase has spec.importFrom.upload, and the primary does not have all its files. " +
				"Only the plugin sends them. After a failover they must be sent again.",
			Look: []string{status},
			Do:   []string{"Send the files: kubectl mssql database import NAME FILE", cancel},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:  "MSSQL3551",
			Name:  "Importing",
			Title: "A database is being imported",
			Summary: "The operator is creating the database from the backup files of another server. " +
				"No other database is changed, and the source is only read. " +
				"After a failover the import starts again on the new primary.",
			Look: []string{status},
			Do:   []string{"Wait.", cancel},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:  "MSSQL3552",
			Name:  "ImportBlocked",
			Title: "An import cannot start",
			Summary: "The checks before an import have found obstacles, such as a missing file, a newer version, " +
				"a missing certificate or too little space. The message names all of them. Nothing was created, " +
				"and the operator checks again twice a minute.",
			Look: []string{
				"See the files that are left out, in status.restore.import.leftOut: kubectl get sqldb OBJECT -o yaml",
			},
			Do: []string{
				"Correct the files in the source. The import then starts by itself.",
				addCertificate,
				"To change the rest of spec.importFrom, remove it, and add it again.",
			},
		},
		{
			Code:  "MSSQL3740",
			Name:  "RestoreStalled",
			Title: "A restore or an import keeps failing",
			Summary: "A restore, an import or a replacement has started, and cannot continue for at least a minute. " +
				"The message has the last error. " +
				"The database keeps what is restored, and the instance manager tries again until it succeeds " +
				"or is canceled.",
			Look: []string{status, "kubectl mssql logs NAME"},
			Do: []string{"Correct what the message names, such as the access to the store. " +
				"The restore then continues by itself, within five minutes."},
		},
		{
			Code:  "MSSQL3741",
			Name:  "ImportNeedsCertificate",
			Title: "An import needs another certificate",
			Summary: "The next backup is encrypted with a certificate that the server lacks (Msg 33111), " +
				"usually because the source has rotated its TDE certificate. " +
				"The message names the file and the thumbprint. The database keeps what is restored, " +
				"and uploaded files stay.",
			Look: []string{"On the source, find the certificate: SELECT name, thumbprint FROM master.sys.certificates"},
			Do:   []string{addCertificate, cancel},
		},
		{
			Code:  "MSSQL3553",
			Name:  "ImportFailed",
			Title: "An import has failed",
			Summary: "An import stopped after it had started, was canceled, or its uploaded files did not pass the " +
				"checks. The unfinished database and the uploaded files were deleted. " +
				"The operator does not try again by itself, and creates no empty database.",
			Look: []string{status, "kubectl mssql logs NAME"},
			Do: []string{
				"Correct what the message names. Then remove spec.importFrom and add it again, " +
					"or run the import command again.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3554",
			Name:  "Following",
			Title: "An imported database follows its source",
			Summary: "The database is RESTORING, and takes each new backup in the source. " +
				"Applications cannot use it before the cutover. The message says how far it reaches; " +
				"that is only as new as the last backup that was copied to the source's store.",
			Look: []string{status},
			Do: []string{
				"To close the source and open this database: kubectl mssql database cutover NAME DATABASE",
				cancel,
			},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:  "MSSQL3555",
			Name:  "ImportGap",
			Title: "An imported database cannot follow its source",
			Summary: "The source has newer backups that the database cannot take, or it cannot be read. " +
				"Usually another job has taken a log backup to another place, or a file is still being copied. " +
				"The database keeps what it has.",
			Look: []string{status, "On the source, look for other backup jobs in msdb.dbo.backupset."},
			Do: []string{
				"Copy the missing file to the store, or take a differential backup and copy that.",
				"Stop other jobs that take log backups of the database.",
				addCertificate,
			},
		},
		{
			Code:  "MSSQL3556",
			Name:  "WaitingForLastBackup",
			Title: "A cutover waits for the last backup of the source",
			Summary: "The database is opened only after the log backup of the cutover's statement, " +
				"and only if that is the newest backup. That proves that the source has accepted no later commit.",
			Look: []string{"See status.restore.import.cutover: kubectl get sqldb OBJECT -o yaml"},
			Do: []string{
				"Run the statement on the source, and copy its file to the store.",
				"If the source is lost, accept the loss of its newest commits: kubectl mssql database cutover NAME " +
					"DATABASE --allow-data-loss",
				"To go back, first withdraw the cutover, and then open the source again: " +
					"kubectl annotate sqldb OBJECT kubectl-mssql.io/request-",
			},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:  "MSSQL3557",
			Name:  "NotFollowing",
			Title: "A cutover has nothing to end",
			Summary: "A cutover was requested of a database that does not follow a source: " +
				"its import has no follow, or has ended.",
			Look: []string{status},
			Do:   []string{"Nothing was changed. An import without follow opens its database by itself."},
		},
	}
}
