package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// summaryEntries explains the reasons that sum up the state of a server.
func summaryEntries() []Entry {
	follow := []string{"kubectl mssql status NAME -w"}

	return []Entry{
		{
			Code:  "MSSQL0081",
			Name:  "SwitchingOver",
			Title: "Switchover in progress",
			Summary: "The operator is moving the primary to another replica. Writes pause for some seconds, " +
				"and no data is lost.",
			Look: follow,
			Do:   []string{"No action is needed: the switchover finishes by itself."},
		},
		{
			Code:  "MSSQL2081",
			Name:  "FailingOver",
			Title: "Failover in progress",
			Summary: "The group has no writable primary. The operator is waiting for the primary to return, " +
				"or is promoting another replica.",
			Look: follow,
			Do: []string{
				"Let the operator finish. If no replica can be promoted, the phase turns to Blocked and names the " +
					"cause.",
			},
			Meaning: Meaning{
				Standing: NoFinding,
			},
		},
		{
			Code:  "MSSQL1022",
			Name:  "NodeNotReady",
			Title: "Node not ready",
			Summary: "The node of an instance or of a replica is not Ready. SQL Server may still be running there " +
				"and writing to its volume, so the operator starts no other pod on that volume.",
			Steps: []Step{
				do("Bring the node back, and the server continues by itself. To see the nodes",
					kubectlForCluster("get", "nodes")),
			},
			Do: []string{
				"Only if the machine is certainly powered off: " +
					"kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
				nodeGone,
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:  "MSSQL1023",
			Name:  "DatabaseRecovering",
			Title: "Database in recovery",
			Summary: "SQL Server is recovering a database, as it does after a crash. Clients cannot open it yet, " +
				"but can use the other databases.",
			Steps: []Step{
				do("Let the recovery finish: a restart would begin it again. To see the progress",
					plugin("logs", atServer, "--errorlog")),
			},
			Meaning: Meaning{
				Impact:  DatabaseDown,
				EndedBy: v1alpha1.WaitsForOperator,
				GitOps:  InProgress,
			},
		},
		{
			Code:    "MSSQL1024",
			Name:    "DatabaseOffline",
			Title:   "Database offline",
			Summary: "A person has taken a database offline. Clients cannot open it, and it is not backed up.",
			Steps: []Step{
				do("Set the database online",
					plugin("sql", atServer, "--outside", "-Q", "ALTER DATABASE "+atIdentifier+" SET ONLINE")),
			},
			Look: []string{"kubectl mssql database list NAME"},
			Do:   []string{"If it is no longer needed, drop it with DROP DATABASE."},
			Meaning: Meaning{
				Standing:   Warning,
				ToDatabase: WritesDown,
				EndedBy:    v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL1052",
			Name:  "VolumeFull",
			Title: "Volume full",
			Summary: "A volume has no space left for a file to grow. If it holds data, logs or tempdb, " +
				"writes can fail on a primary or an instance (Msg 9002 or 1105), and a secondary can stop " +
				"applying changes.",
			Steps: []Step{
				do("Expand the volume, which also works while it is full",
					plugin("resize", atServer, "--storage", "SIZE")),
			},
			Look: []string{"See which volume is full: kubectl mssql status NAME -v"},
			Do: []string{
				"The flag --storage is for the data volume. " +
					"For the others, use --log-storage, --tempdb-storage or --backup-storage.",
			},
			Meaning: Meaning{
				Impact:   WritesMayFail,
				EndedBy:  v1alpha1.WaitsForUser,
				Explains: []string{"VolumeFilling", "GrowthLimitReached"},
				Effect:   "Writes fail as soon as a file has to grow.",
			},
		},
		{
			Code:  "MSSQL1039",
			Name:  "QuotaExceeded",
			Title: "Quota exceeded",
			Summary: "A ResourceQuota of the namespace has no room for a pod, a Service or a volume of the server. " +
				"kubectl get shows this as QuotaExceeded in the column PROBLEMS. The resource's conditions show it " +
				"as InvalidSpec, or as ExpansionUnsupported for a volume that cannot grow.",
			Steps: []Step{
				do("Raise the quota. The operator tries again within a minute", kubectl("edit", "resourcequota")),
				look("See which quota is full", kubectl("describe", "resourcequota")),
			},
			Meaning: Meaning{Impact: SpecRefused, EndedBy: v1alpha1.WaitsForUser},
		},
	}
}
