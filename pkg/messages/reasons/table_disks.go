package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// diskEntries explains the reasons of the condition StoragePressure.
func diskEntries() []Entry {
	releaseLog := byHand("If a transaction log takes the space, repair its log backups or the replica that lags behind",
		dependsOnError)

	return []Entry{
		{
			Code:  "MSSQL1050",
			Name:  "VolumeFilling",
			Title: "Volume almost full",
			Summary: "A volume is almost full. The warning begins at 85% and ends below 80%. " +
				"When the volume is full, writes fail (Msg 9002 or 1105). " +
				"The message estimates when that happens, and says whether the volume is being expanded.",
			Steps: []Step{
				do("Expand the volume, unless that is under way. "+
					"For a volume other than the data volume, use --log-storage, --tempdb-storage or --backup-storage",
					plugin("resize", atServer, "--storage", "SIZE")),
				releaseLog,
			},
			Do: []string{
				"An expansion also works while the volume is full.",
				"To have volumes expanded automatically, set spec.storage.growth.maxSize, or maxSize of the volume " +
					"in spec.storage.volumes.",
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:  "MSSQL1051",
			Name:  "GrowthLimitReached",
			Title: "Volume at its limit",
			Summary: "A volume is almost full, and the operator does not expand it any further, because it has " +
				"reached its maxSize. When it is full, writes fail (Msg 9002 or 1105).",
			Steps: []Step{
				do("Raise maxSize of that volume in spec.storage. It then grows without a restart",
					kubectl("edit", atKind, atServer)),
				releaseLog,
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL1053",
			Name:  "DatabaseNearLimit",
			Title: "Database near the limit of Express",
			Summary: "The data files of a database have reached 80% of the size that the Express edition allows: 10 " +
				"GB, or 50 GB from SQL Server 2025. Free space inside the files counts too. At the limit, writes " +
				"that need more space fail (Msg 1827 or 1105). A larger volume does not help.",
			Steps: []Step{
				do("Release the free space in the files with DBCC SHRINKFILE", plugin("sql", atServer)),
				do("If the version is older than 2025, upgrade spec.image to SQL Server 2025",
					kubectl("edit", atKind, atServer)).
					interrupting("the server restarts, and the upgrade cannot be undone"),
				byHand("Change to a higher edition, as docs/tasks/upgrade-sql-server.md shows",
					inOwnSystems).
					interrupting("clients are disconnected meanwhile"),
			},
			Do: []string{"DBCC SHRINKFILE releases only free space, so first delete data that you do not need."},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForUser,
			},
		},
	}
}
