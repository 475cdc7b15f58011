package reasons

// diskEntries explains the reasons of the condition StoragePressure.
func diskEntries() []Entry {
	look := []string{"kubectl mssql status NAME"}
	const cause = "If a transaction log takes the space, bring back the replica that it waits for, " +
		"or get its log backups going again."

	return []Entry{
		{
			Code:  "MSSQL1050",
			Name:  "VolumeFilling",
			Title: "Volume almost full",
			Summary: "A volume has reached 85% and is not below 80% again. " +
				"When it is full, writes fail (Msg 9002 or 1105). The message says when that happens at the current " +
				"rate, and whether the volume is being expanded.",
			Look: look,
			Do: []string{
				"Expand the volumes, which also works while they are full: kubectl mssql resize NAME --storage SIZE",
				"To have them expanded automatically, set spec.storage.growth.maxSize, or maxSize of the volume in " +
					"spec.storage.volumes.",
				cause,
			},
		},
		{
			Code:  "MSSQL1051",
			Name:  "GrowthLimitReached",
			Title: "Volume at its limit",
			Summary: "A volume is almost full, and the operator does not expand it, because it has the size of its " +
				"maxSize. When it is full, writes fail (Msg 9002 or 1105).",
			Look: look,
			Do: []string{
				"Raise the field that the message names. The volumes then grow without a restart.",
				cause,
			},
		},
		{
			Code:  "MSSQL1053",
			Name:  "DatabaseNearLimit",
			Title: "Database near the limit of Express",
			Summary: "The data files of a database, with their free space, have at least 80% of what Express allows: " +
				"10 GB, or 50 GB from SQL Server 2025. At the limit they cannot grow, and writes that need space " +
				"fail (Msg 1827 or 1105). A larger volume does not help.",
			Look: look,
			Do: []string{
				"Delete data that you do not need, and release free space with DBCC SHRINKFILE.",
				"Or upgrade to SQL Server 2025, or change to a higher edition: " +
					"docs/tasks/upgrade-sql-server.md says how.",
			},
		},
	}
}
