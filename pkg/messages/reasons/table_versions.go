package reasons

// versionEntries explains the reasons reported for a new image, and during an upgrade of SQL Server.
func versionEntries() []Entry {
	image := []string{"kubectl mssql status NAME -v"}

	return []Entry{
		{
			Code:  "MSSQL1070",
			Name:  "CheckingImage",
			Title: "Image is being checked",
			Summary: "A pod without data pulls the new spec.image and reads its version. " +
				"The servers keep their image until then, and other changes that restart them wait.",
			Look: []string{"kubectl describe pod NAME-probe"},
			Do:   []string{"Wait for the pull. To take the change back, set the old image again."},
		},
		{
			Code:  "MSSQL1071",
			Name:  "Downgrade",
			Title: "Older major version",
			Summary: "spec.image has an older major version of SQL Server than the primary, " +
				"and cannot open its databases. No server was stopped. Other changes that restart servers wait.",
			Look: image,
			Do: []string{
				"Set spec.image to the image in the message, or to a newer one.",
				"To go back to an older major version, restore backups from before the upgrade on new servers.",
			},
			Meaning: Meaning{
				GitOps:   StallsAtOnce,
				Explains: []string{"RolloutWaits"},
			},
		},
		{
			Code:  "MSSQL1072",
			Name:  "NotSQLServer",
			Title: "Image without SQL Server",
			Summary: "spec.image does not contain /opt/mssql/bin/sqlservr. No server was stopped. " +
				"Other changes that restart servers wait.",
			Look: image,
			Do: []string{
				"Correct spec.image. The operator checks an image again only after spec.image has changed.",
			},
			Meaning: Meaning{
				GitOps:   StallsAtOnce,
				Explains: []string{"RolloutWaits"},
			},
		},
		{
			Code:  "MSSQL1076",
			Name:  "EditionNotInVersion",
			Title: "Version without this edition",
			Summary: "The version of SQL Server in spec.image does not have spec.edition: " +
				"Web ends with SQL Server 2022, and StandardDeveloper begins with 2025. No server was stopped. " +
				"Other changes that restart servers wait.",
			Look: image,
			Do: []string{
				"Set spec.image back.",
				"To upgrade, change to another edition first: docs/tasks/upgrade-sql-server.md says how.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL1073",
			Name:  "MajorUpgrade",
			Title: "Upgrade to a newer major version",
			Summary: "The operator upgrades the secondaries, and then the primary. " +
				"From then on the old version cannot open the databases.",
			Look: image,
			Do: []string{
				"To confirm the last step yourself, set spec.rollout.majorVersion to Manual before the " +
					"secondaries are upgraded.",
			},
		},
		{
			Code:  "MSSQL1074",
			Name:  "UpgradedByFailover",
			Title: "Upgraded by a failover",
			Summary: "The primary failed or was stopped during an upgrade, and only a replica with the newer major " +
				"version could take over without data loss. " +
				"It has upgraded the databases, which cannot be undone.",
			Look: []string{"kubectl mssql history NAME"},
			Do:   []string{"Keep the newer image in spec.image. The operator upgrades the remaining replicas."},
		},
		{
			Code:  "MSSQL1075",
			Name:  "DifferentBuilds",
			Title: "Replicas run different builds",
			Summary: "The replicas have the same image name but different builds of SQL Server. " +
				"Each node keeps what it once pulled under a tag such as 2025-latest.",
			Look: image,
			Do: []string{
				"Set spec.image to the tag of one cumulative update, at least as new as the newest build that runs.",
			},
		},
	}
}
