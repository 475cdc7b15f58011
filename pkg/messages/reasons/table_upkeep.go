package reasons

const removeWitness = "Remove the witness. If it is the third and last entry of spec.replicas: " +
	"kubectl mssql scale NAME --replicas 2"

// upkeepEntries explains what `check` finds about SQL Server Agent jobs, zones and the layout of a group.
func upkeepEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL5260",
			Name:  "AgentJobFailed",
			Title: "Agent job failed",
			Summary: "The last run of an enabled SQL Server Agent job has failed. Each replica has its own job " +
				"history. The failure is reported, even after a failover, until the job succeeds on the primary.",
			Look: []string{"kubectl mssql check NAME"},
			Do: []string{
				"The output of check has a hint with the command that shows the job's error. Run it, and remove the " +
					"cause.",
				"Run the job again on the primary with msdb.dbo.sp_start_job, or wait for its next run.",
				"If you do not need the job any more, disable or drop it.",
			},
		},
		{
			Code:  "MSSQL5261",
			Name:  "ZoneLossBlocksFailover",
			Title: "Too many replicas in one zone",
			Summary: "So many synchronous replicas and witnesses run in one zone that the group cannot fail over if " +
				"that zone is lost together with the primary. The cluster has enough zones to spread them better.",
			Look: []string{"kubectl get pods -o wide", "kubectl get nodes -L topology.kubernetes.io/zone"},
			Do: []string{
				"Spread the pods with spec.topologySpreadConstraints. docs/tasks/pods-and-nodes.md has an example.",
				"A volume often cannot leave its zone, so a pod that must move to another zone stays Pending. " +
					"Rebuild each such replica on a new volume: kubectl mssql reinit NAME REPLICA",
			},
		},
		{
			Code:  "MSSQL5262",
			Name:  "ReaderFallbackRefused",
			Title: "Readers cannot fall back to the primary",
			Summary: "Read-only clients that use .NET or Java cannot connect to the primary, so they fail when " +
				"readOnlyListener.fallback sends them there. The cause is that the group's only secondary requires " +
				"ApplicationIntent=ReadOnly. SQL Server then announces that secondary as a database mirroring " +
				"partner at each login to the primary. These drivers refuse such a login if the connection string " +
				"has read-only intent.",
			Do: []string{
				"Set spec.secondaryConnections to All, and restart the applications that read their connection " +
					"string only once.",
				"Or add a second secondary with data to spec.replicas.",
			},
		},
		{
			Code:  "MSSQL5263",
			Name:  "WitnessWithClusterTypeNone",
			Title: "A witness with the cluster type NONE",
			Summary: "Microsoft advises against a witness (a configuration-only replica) in a group with the cluster " +
				"type NONE, and SQL Server may refuse to add it, with Msg 47114. Such a group has no automatic " +
				"failover for a witness to vote in.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{removeWitness},
		},
	}
}
