package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// importEntries explains the reasons reported while creating a database from the backup files of another server. Codes
// from 3550 to 3559, and 3740 to 3749.
func importEntries() []Entry {
	const status = "See status.restore: kubectl get sqldb OBJECT -o yaml"
	const cancel = "To cancel the import, delete the SQLServerDatabase or remove its spec.importFrom. " +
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
				"See the files that are left out, in status.restore.import.leftOut: kubectl get sqldb OBJECT -o yaml",
			},
			Do:      []string{addCertificate},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3740",
			Name:  "RestoreStalled",
			Title: "A restore or an import keeps failing",
			Summary: "A restore, an import or a replacement has started, and has made no progress for at least a " +
				"minute. The message has the last error. The database keeps what is restored. " +
				"The instance manager tries again until it succeeds or is canceled.",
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
			Summary: "The next backup is encrypted with a certificate that the server lacks (Msg 33111), " +
				"usually because the source has rotated its TDE certificate. " +
				"The message names the file and the thumbprint. The database keeps what is restored, " +
				"and uploaded files stay.",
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
				"Instead of the last step, you can run the import command again with one more --certificate-secret.",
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
				"If the plugin has started the import or sent its files, run the import command again instead.",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3554",
			Name:  "Following",
			Title: "An imported database follows its source",
			Summary: "The database is RESTORING, and the operator restores each new backup of the source server to " +
				"it, as log shipping does. Applications cannot use it before the cutover. The message says up to " +
				"which time it is restored. Backups that you have not yet copied to the store are not included.",
			Look: []string{status},
			Do: []string{
				"To close the source and open this database: kubectl mssql database cutover NAME DATABASE",
				cancel,
			},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3555",
			Name:  "ImportGap",
			Title: "An imported database cannot follow its source",
			Summary: "The source has newer backups that cannot be restored to the database, or the source cannot be " +
				"read. Usually another job has written a log backup to another place, or a file is still being " +
				"copied. The database keeps what it has.",
			Steps: []Step{
				byHand("Copy the missing log backup to the store, or take a differential backup on the source and "+
					"copy that",
					inOwnSystems),
				byHand("Stop other jobs on the source that take log backups of the database", inOwnSystems).then(),
			},
			Look: []string{status, "On the source, look for other backup jobs in msdb.dbo.backupset."},
			Do: []string{
				"If the source cannot be read, correct its entry in spec.sources of the server, or its Secret.",
				addCertificate,
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3556",
			Name:  "WaitingForLastBackup",
			Title: "A cutover waits for the last backup of the source",
			Summary: "The cutover command has printed a statement for you to run on the source. That statement takes " +
				"a last log backup, and closes the database there. The imported database opens when it has restored " +
				"that backup and the store has no newer one, because it then has every commit of the source.",
			Look: []string{"See status.restore.import.cutover: kubectl get sqldb OBJECT -o yaml"},
			Do: []string{
				"Run the statement on the source, and copy its file to the store.",
				"If the source is lost, accept the loss of its newest commits: kubectl mssql database cutover NAME " +
					"DATABASE --allow-data-loss",
				"To go back, first withdraw the cutover, and then open the source again: " +
					"kubectl annotate sqldb OBJECT kubectl-mssql.io/request-",
			},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3557",
			Name:  "NotFollowing",
			Title: "A cutover has nothing to end",
			Summary: "A cutover was requested for a database that does not follow a source. " +
				"Its import was started without --follow, or has ended.",
			Look:    []string{status},
			Do:      []string{"Nothing was changed. An import without --follow opens its database by itself."},
			Meaning: Meaning{Standing: NoFinding},
		},
	}
}
