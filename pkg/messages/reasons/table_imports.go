package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// importEntries explains the reasons reported while creating a database from the backup files of another server. Codes
// from 3550 to 3559, and 3740 to 3749.
func importEntries() []Entry {
	const status = "See status.restore: kubectl get sqldb OBJECT -o yaml"
	const cancel = "To cancel the import, delete the SQLServerDatabase or remove its spec.importFrom. " +
		"The unfinished database is dropped."
	const addCertificate = "If a certificate is missing, export it on the source server with BACKUP CERTIFICATE, and " +
		"put it into a Secret with the label kubectl-mssql.io/usable=true. Then run the import command again with " +
		"one more --certificate-secret, or add the Secret to spec.importFrom.additionalCertificateSecretRefs."

	return []Entry{
		{
			Code:  "MSSQL3550",
			Name:  "WaitingForUpload",
			Title: "An import waits for its files",
			Summary: "The import waits for backup files that you must upload to the primary, because the " +
				"SQLServerDatabase has spec.importFrom.upload. Only the plugin can send them. After a failover you " +
				"must send them again.",
			Look:    []string{status},
			Do:      []string{"Send the files: kubectl mssql database import NAME FILE", cancel},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3551",
			Name:  "Importing",
			Title: "A database is being imported",
			Summary: "The operator is creating the database from the backup files of another server. " +
				"No other database is changed, and the source is only read. " +
				"After a failover the import starts again on the new primary.",
			Look:    []string{status},
			Do:      []string{"Wait.", cancel},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3552",
			Name:  "ImportBlocked",
			Title: "An import cannot start",
			Summary: "The checks before an import have failed. For example, a file or a certificate is missing, the " +
				"backup is from a newer SQL Server, or space is short. The message names each cause. " +
				"Nothing was created, and the operator checks again twice a minute.",
			Steps: []Step{
				byHand("If a file is missing or wrong, correct it in the source. The import then starts by itself",
					inOwnSystems),
				do("If space is short, expand the volumes", plugin("resize", atServer, "--storage", "SIZE")),
				do("If spec.importFrom is wrong, remove it, and add it again with the right values",
					kubectl("edit", "sqldb", atObject)),
			},
			Look: []string{
				"See the files that the import does not use, in status.restore.import.leftOut: kubectl get sqldb " +
					"OBJECT -o yaml",
			},
			Do:      []string{addCertificate},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3740",
			Name:  "RestoreStalled",
			Title: "A restore or an import keeps failing",
			Summary: "A restore, an import or a restore with --replace has made no progress for at least a minute. " +
				"The message has the last error. Applications cannot use the database that is being restored until " +
				"the restore ends. With --replace, the existing database works as before until the operator swaps " +
				"the two. The instance manager keeps what it has restored so far, and tries again until it succeeds " +
				"or you cancel the restore.",
			Steps: []Step{
				look("See the errors of the instance manager", plugin("logs", atServer, "--since", "30m")),
				byHand("Remove the cause, such as missing access to the store. "+
					"The restore continues within five minutes",
					dependsOnError),
			},
			Look:    []string{status},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3741",
			Name:  "ImportNeedsCertificate",
			Title: "An import needs another certificate",
			Summary: "The import cannot continue, because its next backup is encrypted with a certificate that this " +
				"server lacks (Msg 33111). Usually the source server has rotated its certificate for transparent " +
				"data encryption (TDE). The message names the file and the certificate's thumbprint. What was " +
				"restored or uploaded so far is kept.",
			Steps: []Step{
				byHand("On the source, export the certificate with BACKUP CERTIFICATE. "+
					"Put it into a Secret with the keys certificate, privateKey and password",
					outsideKubernetes),
				allowSecret("SECRET").then(),
				do("Add the Secret to spec.importFrom.additionalCertificateSecretRefs",
					kubectl("edit", "sqldb", atObject)).then(),
			},
			Look: []string{"On the source, find the certificate: SELECT name, thumbprint FROM master.sys.certificates"},
			Do: []string{
				"Instead of editing spec.importFrom, you can run the import command again with one more " +
					"--certificate-secret.",
				cancel,
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3553",
			Name:  "ImportFailed",
			Title: "An import has failed",
			Summary: "An import stopped after it had started, was canceled, or its uploaded files did not pass the " +
				"checks. The unfinished database and the uploaded files were deleted. " +
				"The operator does not try again by itself, and creates no empty database.",
			Steps: []Step{
				look("See why the import has stopped", plugin("logs", atServer)),
				do("Remove the cause. To try again, remove spec.importFrom, and add it again",
					kubectl("edit", "sqldb", atObject)),
			},
			Look: []string{status},
			Do: []string{
				"If you started the import or sent its files with the plugin, do not edit spec.importFrom. Run the " +
					"import command again.",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3554",
			Name:  "Following",
			Title: "An imported database follows its source",
			Summary: "The database is RESTORING, and the operator restores each new backup of the source server to " +
				"it, as log shipping does. Applications cannot use it until you end the import with a cutover. The " +
				"message says up to which time it is restored. The operator sees only the backups that you have " +
				"copied to the object store.",
			Look: []string{status},
			Do: []string{
				"To stop using the database on the source, and make this one available to applications: kubectl " +
					"mssql database cutover NAME DATABASE",
				cancel,
			},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3555",
			Name:  "ImportGap",
			Title: "An imported database cannot follow its source",
			Summary: "The imported database is falling behind its source server. Either the operator cannot read the " +
				"source's backups, or the newer ones cannot be restored. Usually a log backup is missing, because " +
				"another job has written it to another place, or its file is still being copied. What was restored " +
				"so far is kept.",
			Steps: []Step{
				byHand("Copy the missing log backup to the store, or take a differential backup on the source and "+
					"copy that",
					inOwnSystems),
				byHand("Stop other jobs on the source that take log backups of the database", inOwnSystems).then(),
			},
			Look: []string{status, "On the source, look for other backup jobs in msdb.dbo.backupset."},
			Do: []string{
				"If the backups cannot be read, correct their entry in spec.sources of this server, or the Secret " +
					"that the entry names.",
				addCertificate,
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3556",
			Name:  "WaitingForLastBackup",
			Title: "A cutover waits for the last backup of the source",
			Summary: "The cutover waits for you to run a statement on the source server. The cutover command has " +
				"printed it. The statement takes a last log backup, and makes the database unavailable there. The " +
				"imported database becomes available once that backup is restored and the object store has no newer " +
				"one, because it then has every commit of the source.",
			Look: []string{"See status.restore.import.cutover: kubectl get sqldb OBJECT -o yaml"},
			Do: []string{
				"Run the statement on the source, and copy the backup file to the object store.",
				"If the source is lost, accept the loss of its newest commits: kubectl mssql database cutover NAME " +
					"DATABASE --allow-data-loss",
				"To go back, withdraw the cutover. The message in status.lastRequest then has the statement that " +
					"makes the database available on the source again. To withdraw: kubectl annotate sqldb OBJECT " +
					"kubectl-mssql.io/request-",
			},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3557",
			Name:  "NotFollowing",
			Title: "A cutover has nothing to end",
			Summary: "A cutover was requested for a database that is not being fed with new backups of a source " +
				"server. Its import was started without --follow, or has ended.",
			Look: []string{status},
			Do: []string{"Nothing was changed. An import without --follow needs no cutover, and makes its " +
				"database available by itself."},
			Meaning: Meaning{Standing: NoFinding},
		},
	}
}
