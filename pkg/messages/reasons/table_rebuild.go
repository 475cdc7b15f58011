package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// rebuildEntries explains the reasons of spec.backup.ifArchiveExists. Codes from 3700 to 3709.
func rebuildEntries() []Entry {
	const listStore = "See what the backup store has: kubectl mssql backup list --store URL"

	return []Entry{
		{
			Code:  "MSSQL3701",
			Name:  "ArchiveExists",
			Title: "The store has earlier backups of this server",
			Summary: "The server is new, and the backup store has backups of a server with the same namespace and " +
				"name. The server accepts no clients until you choose in spec.backup.ifArchiveExists, whose default " +
				"is Wait.",
			Steps: []Step{
				do("To restore the backups, set spec.backup.ifArchiveExists to Restore",
					kubectl("edit", atKind, atServer)),
				do("To start without the earlier data, set that field to StartEmpty. The backups stay in the store",
					kubectl("edit", atKind, atServer)),
			},
			Look:    []string{listStore},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3702",
			Name:  "ArchiveInUse",
			Title: "The earlier server may still run",
			Summary: "The restore waits, because the earlier server with this namespace and name may still run, and " +
				"applications could then write to both servers. That server has written to the backup store within " +
				"the last two log backup intervals (ten minutes by default). The restore begins by itself once it " +
				"has written nothing for that long.",
			Steps: []Step{
				byHand("If the earlier server still runs and is to be replaced, stop it. "+
					"Once it is stopped or lost, the restore begins by itself",
					inOwnSystems),
				do("If this is another server, as in a second cluster, give it another prefix in spec.backup.store",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{
				"The message says when the restore can begin: kubectl mssql status NAME",
				listStore,
			},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3703",
			Name:  "SeveralArchives",
			Title: "Several archives could be restored",
			Summary: "The backup store has several archives (backup folders) of servers with this name, and the " +
				"operator cannot tell which one you want. The newest may come from a server that started empty by " +
				"mistake, while an older one has your data. The message lists each archive with its time, size and " +
				"databases.",
			Steps: []Step{
				do("Choose the archive to restore",
					kubectl("annotate", atKind, atServer, "kubectl-mssql.io/restore-archive=ARCHIVE")),
			},
			Look:    []string{listStore},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3704",
			Name:  "NothingToRestore",
			Title: "There was nothing to restore",
			Summary: "The new server has opened without a restore. The backup store had no earlier backups of this " +
				"server, the volumes had data already, or you set spec.backup.ifArchiveExists to StartEmpty while " +
				"the server waited.",
			Look:    []string{"kubectl mssql status NAME"},
			Do:      []string{"Nothing is needed."},
			Meaning: Meaning{Standing: NoFinding},
		},
	}
}
