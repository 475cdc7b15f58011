package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// recoveryEntries explains the reasons reported while restoring a whole group or instance. Codes from 3090 to 3099.
func recoveryEntries() []Entry {
	follow := []string{"kubectl mssql status NAME"}
	const endRebuild = "If the restore comes from spec.backup.ifArchiveExists, set the annotation " +
		"kubectl-mssql.io/end-restore to the resource's metadata.uid instead."

	return []Entry{
		{
			Code:  "MSSQL3090",
			Name:  "RestoringServer",
			Title: "A server is being restored",
			Summary: "The operator is restoring the server's logins, databases and jobs from backups, as " +
				"spec.restoreFrom or spec.backup.ifArchiveExists asks. Until that ends, clients are not routed to " +
				"the server, and the operator creates no availability group, new database, new login or backup. " +
				"After a restart of the operator or the pod the restore continues.",
			Look: follow,
			Do: []string{
				"Wait.",
				"To stop the restore, and use the databases that are already restored, remove spec.restoreFrom. " +
					endRebuild,
			},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3091",
			Name:  "ServerRestoreBlocked",
			Title: "A server cannot be restored",
			Summary: "The restore of a whole server cannot start. The operator cannot use the backup store, the " +
				"archive (the folder with the backups), the requested time or the recovery key, or the volume is too " +
				"small. The message says which. The operator checks again every 20 seconds, and starts the restore " +
				"once the cause is gone.",
			Steps: []Step{
				do("If the credentials of the store or the recovery key are wrong, correct their Secret",
					kubectl("edit", "secret", "SECRET")),
				do("If the volume is too small, expand it", plugin("resize", atServer, "--storage", "SIZE")),
				byHand("If the store is unreachable, repair it", outsideKubernetes),
			},
			Look: []string{"See what the store has: kubectl mssql backup list --store URL"},
			Do: []string{
				"If spec.restoreFrom is wrong, delete the resource and create it again. " +
					"Its volumes have no data yet, and can stay.",
				"If spec.backup.ifArchiveExists has asked for the restore, and you want an empty server, set that " +
					"field to StartEmpty.",
			},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3092",
			Name:  "NewerArchive",
			Title: "The store has newer backups of this server",
			Summary: "The operator does not start the restore, because it might restore old data by mistake. " +
				"spec.restoreFrom names an archive (a folder of backups), but a server with this name and namespace " +
				"has written a newer one. That happens when the field was left in the manifest after an earlier " +
				"restore.",
			Steps: []Step{
				look("Compare the archives", plugin("backup", "list", "--store", "URL")),
				byHand("To restore the newer archive, name it in spec.restoreFrom of your manifest. "+
					"Then delete the resource, and create it again",
					inOwnSystems),
				do("To restore the older archive, name the newer one that is to be ignored",
					kubectl("annotate", atKind, atServer, "kubectl-mssql.io/ignore-newer-archive=NEWER-ARCHIVE")),
			},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3093",
			Name:  "RestoreIncomplete",
			Title: "Some databases of a server are not restored",
			Summary: "Some databases could not be restored. The others are restored, but the server accepts no " +
				"clients until you try again or continue without the failed databases. If a database lacks only " +
				"space, a file or a certificate, its restore continues by itself once you provide that.",
			Steps: []Step{
				look("See why each database has failed, in status.restore.databases",
					kubectl("get", atKind, atServer, "-o", "yaml")),
				do("Remove the cause. To try again, delete the pod of the first replica. Restored databases are kept",
					kubectl("delete", "pod", atFirstReplica)),
			},
			Do: []string{
				"If a backup file is damaged and you have no intact copy, move the file out of the backup store " +
					"before you try again. A restore to the latest point in time then ends before that backup, and " +
					"reports what is missing.",
				"To continue without these databases, remove spec.restoreFrom. " + endRebuild +
					" No empty database is created in their place.",
			},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3094",
			Name:  "RestoreSkipped",
			Title: "Nothing was restored",
			Summary: "The volumes had data when the resource was created, or spec.restoreFrom was removed before the " +
				"restore began. The operator never restores over data.",
			Look: follow,
			Do: []string{
				"If you want the data on the volumes, nothing is needed.",
				"To restore and also keep that data, create a resource with another name.",
				"If you do not need that data, delete the resource and then its PVCs, and create the resource again. " +
					"By default the disks of deleted PVCs stay, with their data. To list the PVCs: " +
					"kubectl get pvc -l app.kubernetes.io/instance=NAME,app.kubernetes.io/name=mssql",
			},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3095",
			Name:  "ServerRestored",
			Title: "A server was restored",
			Summary: "The databases are restored from backups. status.restore has the point in time to which they " +
				"were restored, and notes on what differs from the original server.",
			Look:    follow,
			Do:      []string{"Nothing is needed. You can remove spec.restoreFrom."},
			Meaning: Meaning{Standing: NoFinding},
		},
	}
}
