package reasons

// rebuildEntries explains the reasons of spec.backup.ifArchiveExists. Codes from 3700 to 3709.
func rebuildEntries() []Entry {
	look := []string{"kubectl mssql status NAME", "See what the store has: kubectl mssql backup list --store URL"}

	return []Entry{
		{
			Code:  "MSSQL3700",
			Name:  "StartedEmpty",
			Title: "The server runs without its earlier data",
			Summary: "The store has backups of an earlier server with this namespace and name, and this server lacks " +
				"their databases. That happens when a manifest is applied again after the volumes were lost. " +
				"Applications can write, but they do not find their data.",
			Look: look,
			Do: []string{
				"To get databases, logins and jobs back, stop the applications, and set " +
					"spec.backup.ifArchiveExists to Restore in the manifest. Save this server's recovery key, and " +
					"add the earlier server's key as a second line of its Secret. Then delete the resource and its " +
					"PVCs, and apply the manifest again. What was written since the empty start is then only in " +
					"its backups.",
				"To get only a database back, restore it, with --replace if an empty one has its name. Once the " +
					"server has all databases again, only spec.restoreFrom brings the earlier logins and jobs back. " +
					"To restore: kubectl mssql restore NAME --database DATABASE --archive ARCHIVE",
				"If the earlier databases are not wanted, confirm the empty start: " +
					"kubectl annotate sqlag NAME kubectl-mssql.io/confirm-empty-start=ARCHIVE",
			},
		},
		{
			Code:  "MSSQL3701",
			Name:  "ArchiveExists",
			Title: "The store has earlier backups of this server",
			Summary: "The server is new, and the store has backups of a server with the same namespace and name. " +
				"spec.backup.ifArchiveExists is Wait, so the server stays closed until you change that field.",
			Look: look,
			Do: []string{
				"To restore the backups, set spec.backup.ifArchiveExists to Restore.",
				"To start without the earlier data, set it to StartEmpty. The backups stay in the store.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3702",
			Name:  "ArchiveInUse",
			Title: "The earlier server may still run",
			Summary: "A server with this namespace and name has written to the store within the last two log " +
				"intervals. If it still runs, applications could write to both servers. The restore begins by " +
				"itself once the store has had nothing new for that long.",
			Look: look,
			Do: []string{
				"If the earlier server is lost, wait. The message says until when.",
				"If it runs and is to be replaced, stop it.",
				"If this is another server, as in a second cluster, give it another prefix in spec.backup.store.",
			},
		},
		{
			Code:  "MSSQL3703",
			Name:  "SeveralArchives",
			Title: "Several archives could be restored",
			Summary: "The store has several archives of this server, and nothing shows that the newest one has " +
				"replaced the others. Its server may have started empty by mistake. The message lists each archive " +
				"with its time, size and databases.",
			Look: look,
			Do: []string{
				"Choose the archive to restore: kubectl annotate sqlag NAME kubectl-mssql.io/restore-archive=ARCHIVE",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3704",
			Name:  "NothingToRestore",
			Title: "There was nothing to restore",
			Summary: "spec.backup.ifArchiveExists has restored nothing. The store had no earlier backups of this " +
				"server, the volumes had data already, or you changed the field while the server waited.",
			Look: look[:1],
			Do:   []string{"Nothing is needed."},
		},
	}
}
