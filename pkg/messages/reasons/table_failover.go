package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// failoverEntries explains why a primary may not write, why a replica may not be promoted, and why a request is
// refused.
func failoverEntries() []Entry {
	const (
		force       = "kubectl mssql failover NAME --to REPLICA --allow-data-loss=unlimited"
		noneToForce = "If no replica can be forced: kubectl mssql explain NoSafeCandidate"
		taint       = "kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"
	)
	dry := []string{"See which rule refuses each replica: kubectl mssql failover NAME --dry-run -v"}

	return []Entry{
		{
			Code:    "MSSQL2001",
			Name:    "NoSafeCandidate",
			Title:   "No safe failover candidate",
			Summary: "No replica can be promoted without data loss.",
			Look:    dry,
			Do: []string{
				"Bring back the replica that is missing or behind. The operator then continues by itself.",
				"Last resort, with data loss: kubectl mssql failover NAME --to REPLICA --allow-data-loss",
				"If no replica can come back or be forced, make sure that the old primary stays off. " +
					"Then recover a new group from the backups, or move the copy that the message names, " +
					"which may be newer:",
				"The message may name only some databases. Look up all of them in sys.databases: " +
					"kubectl mssql sql NAME --replica REPLICA",
				"Leave alone a copy that is REVERTING or INITIALIZING in sys.dm_hadr_database_replica_states. " +
					"It may not open, so use the backups or another replica's copy.",
				"A database with a replica_id is still in the group. Take it out: " +
					`kubectl mssql sql NAME --replica REPLICA -Q "ALTER DATABASE [DB] SET HADR OFF"`,
				"If SQL Server refuses that, drop the availability group there with T-SQL, which keeps the databases.",
				`Open each one. It then never joins this group again, and one whose seeding had not ended does not open: kubectl mssql sql NAME --replica REPLICA -Q "RESTORE DATABASE [DB] WITH RECOVERY"`,
				"If several replicas have a copy, open each, and continue with the one that has the newest rows.",
				`Back it up: kubectl mssql sql NAME --replica REPLICA -Q "BACKUP DATABASE [DB] TO DISK = '/var/opt/mssql/data/DB.bak' WITH COPY_ONLY, CHECKSUM"`,
				"Fetch the file: kubectl cp -c mssql --retries 10 REPLICA:/var/opt/mssql/data/DB.bak DB.bak",
				"With TDE, also run BACKUP CERTIFICATE with the private key there, and fetch both files. " +
					"The import needs them in a Secret, which you name with --certificate-secret.",
				"Create a new group with the options of the old one, but without its databases, and import the file: " +
					"kubectl mssql database import NEW ./DB.bak",
				"The file has no logins and jobs: keep the old volume until you have copied them.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "No replica can take over without losing commits.",
			},
		},
		{
			Code:  "MSSQL2002",
			Name:  "PrimaryCutOffFromAPI",
			Title: "Primary cut off from the API server",
			Summary: "The primary cannot reach the API server, but other replicas confirm that it is running. " +
				"Clients can keep writing.",
			Look: nil,
			Do: []string{
				"Repair the network between the primary's node and the API server.",
				"If the operator cannot reach the primary either, " +
					"it fails over after spec.automaticFailover.failsafeHoldOffSeconds. To do it now: " +
					"kubectl mssql failover NAME",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicPrimary,
			},
		},
		{
			Code:  "MSSQL2050",
			Name:  "RepeatedFailovers",
			Title: "Repeated failovers",
			Summary: "The group has failed over automatically three times or more in the last ten minutes. " +
				"Each failover closes all sessions. The operator keeps failing over and repairing, " +
				"and the problem ends by itself when the failovers stop.",
			Look: []string{"kubectl mssql events NAME", "kubectl mssql logs NAME"},
			Do: []string{
				"If SQL Server crashes or runs out of memory, find the workload that follows the primary.",
				"If each new primary becomes RESOLVING within seconds, its instance manager cannot renew the Lease. " +
					"Remove the cause that its log names.",
			},
			Meaning: Meaning{
				Effect:   "Each failover closes all sessions, and interrupts writes.",
				AsEffect: "The group keeps failing over.",
			},
		},
		{
			Code:  "MSSQL2051",
			Name:  "ServiceAccountRecreated",
			Title: "The ServiceAccount was recreated",
			Summary: "The API server refuses the tokens of pods whose ServiceAccount was deleted, " +
				"until the kubelet renews them within an hour. Such a pod cannot stay primary after a failover. " +
				"The operator replaces the pods one at a time, the primary last.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"Wait for the rollout.",
				"Find out what has deleted the ServiceAccount NAME-mssql, such as a GitOps tool that prunes it.",
			},
			Meaning: Meaning{
				Explains: []string{"PrimaryCutOffFromAPI", "RepeatedFailovers"},
				Effect:   "A replica with an old token cannot stay primary after a failover.",
			},
		},
		{
			Code:  "MSSQL2003",
			Name:  "ConfigurationCommitPending",
			Title: "Configuration change without quorum",
			Summary: "Commits on the primary are blocked: SQL Server is waiting for a quorum of replicas to accept a " +
				"change of the group's configuration.",
			Look: nil,
			Do: []string{
				"Bring the secondaries back. If they run, check the network between the pods: " +
					"port 5022 (spec.endpointPort) must be open both ways.",
				"With two replicas, or if the secondaries respond but do not follow the primary, " +
					"the operator promotes the current primary again, without data loss.",
				"If most replicas are lost for longer, promote the current primary again yourself. " +
					"Nothing is lost, because it was the last primary: kubectl mssql failover NAME --to PRIMARY " +
					"--allow-data-loss=unlimited",
				"With durability Required, that alone brings no writes back. Set spec.durability to Preferred first.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicPrimary,
				Role:       Consequence,
				Explains:   []string{"CommitsWaitForSecondaries"},
				AsEffect:   "Commits wait until enough secondaries are synchronized.",
			},
		},
		{
			Code:  "MSSQL2004",
			Name:  "NotEnoughAnswers",
			Title: "No quorum for a promotion",
			Summary: "Too few synchronous replicas respond to prove that the candidate has every " +
				"acknowledged commit [R13].",
			Look: dry,
			Do: []string{
				"Bring one of the named replicas back. Its pod may be Pending (no node fits, " +
					"or the volume is still attached elsewhere), its node NotReady, or the network down.",
				"If a node is powered off for good: " + taint,
				nodeGone,
				"If the replicas cannot come back, accept data loss and force the replica that the message names: " +
					force,
				noneToForce,
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "No replica can take over safely: those that respond may lack commits.",
			},
		},
		{
			Code:    "MSSQL2005",
			Name:    "OldPrimaryNotFenced",
			Title:   "Old primary not confirmed stopped",
			Summary: "The old primary does not respond, and it is not proven yet that it can no longer write [R9].",
			Look:    nil,
			Do: []string{
				"Usually the operator waits until the old primary's write lease has expired: " +
					"up to 24 s with the timing profile Balanced, 17 s with Fast and 41 s with Tolerant. " +
					"Here waiting proves nothing, because the group has no write lease, or the old primary may be " +
					"cut off together with the replicas in the message.",
				"Bring the old primary or those replicas back. The operator then continues by itself.",
				"If the old primary's node is powered off: " + taint,
				nodeGone,
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "The failover waits for proof that the old primary has stopped.",
			},
		},
		{
			Code:    "MSSQL2006",
			Name:    "AllCandidatesUnsynchronized",
			Title:   "All candidates refused by SQL Server",
			Summary: "SQL Server refused to promote any candidate, because none has every commit (Msg 41142).",
			Look:    dry,
			Do: []string{
				"Bring the old primary back: it has every commit.",
				"If its volume is lost, restore a backup, or accept data loss: " +
					"kubectl mssql failover NAME --to REPLICA --allow-data-loss",
				noneToForce,
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "SQL Server refuses to promote the other replicas: they may lack commits.",
			},
		},
		{
			Code:  "MSSQL2007",
			Name:  "AutomaticFailoverOff",
			Title: "Automatic failover is off",
			Summary: "The operator does not fail over by itself, because spec.automaticFailover.enabled is false or " +
				"spec.clusterType is NONE.",
			Look: nil,
			Do: []string{
				"Fail over now: kubectl mssql failover NAME",
				"If that is refused, or spec.clusterType is NONE, the message names the forced failover " +
					"that is possible.",
				"Or set spec.automaticFailover.enabled: true.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "No replica takes over by itself, because automatic failover is off.",
			},
		},
		{
			Code:  "MSSQL2008",
			Name:  "WriteLeaseUnusable",
			Title: "Group without a write lease",
			Summary: "The availability group was created without a write lease (Msg 47116). " +
				"If the primary does not respond, the operator cannot wait until it stops writing; " +
				"it must confirm that the server stopped.",
			Look: nil,
			Do: []string{
				"If the primary's node is powered off: " + taint,
				nodeGone,
				"For the long term, create a new group on a newer SQL Server and move the data.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "The failover waits for proof that the old primary has stopped.",
			},
		},
		{
			Code:  "MSSQL2009",
			Name:  "ManagersNotSealed",
			Title: "Fencing quorum missing",
			Summary: "Before a promotion, enough instance managers must stop supporting the old primary; " +
				"too few responded [R22].",
			Look: nil,
			Do:   []string{"Make port 8443 of the pods reachable from the operator and from each other."},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "Too few replicas respond to agree on a failover.",
			},
		},
		{
			Code:    "MSSQL2010",
			Name:    "PromotionPending",
			Title:   "Promotion result not known yet",
			Summary: "The operator sent a promotion, and SQL Server has not confirmed it yet.",
			Look:    nil,
			Do: []string{
				"Wait: the replica recovers its databases. The operator gives the promotion up after five minutes " +
					"without progress, and gives the next attempt twice the time. " +
					"A switchover is aborted after maxSwitchoverDelaySeconds.",
				"If the message names replicas that do not respond, bring them back: SQL Server may need their votes.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForOperator,
				BlockTopic: v1alpha1.TopicFailover,
			},
		},
		{
			Code:  "MSSQL2023",
			Name:  "PromotionRefused",
			Title: "SQL Server refuses the promotion",
			Summary: "The elected replica answers FAILOVER with an error, usually because it cannot open a database. " +
				"The message has the error and the database.",
			Look: []string{"Find the cause in the replica's log: kubectl mssql logs NAME"},
			Do: []string{
				"Remove the cause, such as a full or missing volume. The operator keeps trying, " +
					"and after a minute and a half also tries any other safe replica.",
				"Or bring back the last primary.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
			},
		},
		{
			Code:    "MSSQL2011",
			Name:    "NotFailoverReady",
			Title:   "Not ready for a failover",
			Summary: "Clients can write, but if the primary is lost now, writes stop.",
			Look:    dry,
			Do:      []string{"Wait until the refused replicas are synchronized before you take anything down."},
			Meaning: Meaning{
				Role:     Consequence,
				AsEffect: "If the primary fails now, writes stop: no replica can take over safely.",
			},
		},
		{
			Code:  "MSSQL2012",
			Name:  "PromiseMissing",
			Title: "Secondaries not detached",
			Summary: "Before a promotion, enough secondaries must be detached from the old primary; " +
				"too few responded [R11].",
			Look: nil,
			Do: []string{
				"Bring back the synchronous replicas that do not respond.",
				"If they cannot come back, accept data loss and force the replica that the message names: " + force,
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "The failover waits until more secondaries stop following the old primary.",
			},
		},
		{
			Code:  "MSSQL2013",
			Name:  "AuthorityLost",
			Title: "Primary Lease lost",
			Summary: "The Lease that records the primary was deleted or restored from a backup, " +
				"and the operator cannot tell which replica is the primary.",
			Look: []string{"See which replica does not respond: kubectl mssql status NAME"},
			Do: []string{
				"Bring every synchronous replica back. The operator then recreates the Lease and promotes a replica " +
					"without data loss.",
				"If a replica cannot come back, make sure that its server is stopped. " +
					"Then accept data loss and force the replica that the message names: " + force,
				"The operator refuses every other failover request until then, because it cannot tell what the " +
					"missing replica has.",
				"If the message names no forced failover, the group has no write lease, as with spec.clusterType " +
					"NONE. Then the missing replica must respond, if need be with an empty volume.",
				"If several servers report PRIMARY, set the availability group OFFLINE with T-SQL on all but the one " +
					"that you keep.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicFailover,
			},
		},
		{
			Code:  "MSSQL2014",
			Name:  "TwoPrimaries",
			Title: "Two primaries",
			Summary: "Two servers are, or were, the primary, usually after a failover with T-SQL or a lost Lease. " +
				"Each may have commits that the other lacks. The operator deletes no data.",
			Look: []string{"See whether the group is blocked, and the message: kubectl mssql status NAME"},
			Do: []string{
				"If the group has a working primary, the operator has taken the other server offline. " +
					"Compare the data: clients may have written to that server.",
				"If the message names a replica that does not respond, bring it back. " +
					"The operator then continues by itself, if it can prove that no commit is lost.",
				"If the message asks you to choose, the operator promotes no replica until you do. " +
					"Commits that the chosen replica lacks are lost: " + force,
				"If the message asks you to take a server offline, set the availability group OFFLINE with T-SQL on " +
					"the one that you give up.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicPrimary,
			},
		},
		{
			Code:    "MSSQL2015",
			Name:    "ForcedByHand",
			Title:   "Replica forced with T-SQL",
			Summary: "A failover was forced with T-SQL, so the other replicas may have different data.",
			Look:    nil,
			Do: []string{
				"Confirm the new primary: kubectl mssql failover NAME --to REPLICA --allow-data-loss",
				"Then resume or reseed the other replicas.",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicPrimary,
			},
		},
		{
			Code:    "MSSQL2016",
			Name:    "PrimaryNotFollowed",
			Title:   "Manual failover not accepted",
			Summary: "The primary was moved with T-SQL to a replica that a safety rule refuses.",
			Look:    dry,
			Do: []string{
				"Remove the cause that the message names, for example a replica that does not respond.",
				"To keep the new primary all the same, or to choose another replica, accept that the commits it " +
					"lacks are lost: " + force,
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicPrimary,
			},
		},
		{
			Code:    "MSSQL2017",
			Name:    "NoPrimary",
			Title:   "No primary",
			Summary: "No replica is the primary, so clients cannot write.",
			Look:    nil,
			Do: []string{
				"See why: the condition FailoverBlocked, or the failover in progress, in: kubectl mssql status NAME",
				"If the resource was deleted and created again, the operator needs all its replicas to respond. " +
					"If one cannot come back, the condition names the statement that promotes another one; " +
					"commits that only the missing replica has are then lost.",
				"SQL Server refuses that statement on a replica that is asynchronous or not synchronized (Msg " +
					"41142), and with clusterType NONE (Msg 47122). The condition also says how to force it, " +
					"which loses every commit that this replica lacks.",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
				Role:       Summary,
			},
		},
		{
			Code:  "MSSQL2018",
			Name:  "ServiceLeadsElsewhere",
			Title: "Write Service not updated",
			Summary: "The Service for writes has no endpoints, or routes to another pod than the primary's. " +
				"Either the primary's pod lacks a label that the Service selects, or Kubernetes has not processed " +
				"its new label yet. After an outage of the API server that can take minutes.",
			Look: []string{
				"kubectl get endpointslices -l kubernetes.io/service-name=NAME-rw",
				"kubectl get pod REPLICA --show-labels",
			},
			Do: []string{
				"The operator restores its Services and the labels of its pods, unless the resource is paused: " +
					"kubectl mssql resume NAME",
				"If the condition Configured is False, follow its message: a policy may refuse the change.",
				"Wait a minute: after an outage, Kubernetes and kube-proxy retry with pauses of up to 60 s.",
				"The operator changes an annotation of the Service every five seconds, so that Kubernetes retries " +
					"sooner. If no operator is running: kubectl annotate service NAME-rw looked=$(date " +
					"+%s) --overwrite",
				"If it persists, restart kube-controller-manager, or kube-proxy on the clients' nodes.",
			},
		},
		{
			Code:  "MSSQL2019",
			Name:  "StatusOutdated",
			Title: "Status out of date",
			Summary: "The status of the resource is old, or the servers report something else: " +
				"the operator or the primary has not renewed its Lease for a while, or the primary no longer reports " +
				"that role. Roles and states are shown as the servers report them. " +
				"Which replica can take over is not known yet.",
			Look: []string{"kubectl mssql status NAME -w", "kubectl mssql check NAME"},
			Do: []string{
				"Wait some seconds: after an outage of the API server or the loss of a primary, " +
					"the operator has to check first.",
				"If it persists, see the operator's pods and logs. To fail over without an operator: " +
					"kubectl mssql failover NAME --direct",
			},
		},
		{
			Code:  "MSSQL2020",
			Name:  "CommitsWaitForSecondaries",
			Title: "Commits blocked, secondaries missing",
			Summary: "Commits on the primary are blocked, because fewer secondaries are synchronized than the " +
				"durability settings require. Clients, readers included, get Msg 988. No acknowledged commit is lost.",
			Look: []string{"kubectl mssql status NAME", "kubectl mssql events NAME"},
			Do: []string{
				"Bring the named secondaries back: check their pods, their network, and the condition RecoveryBlocked.",
				"If the primary is cut off from its secondaries, repair the network: " +
					"port 5022 must be open both ways between the pods. " +
					"The message says why the operator does not fail over.",
				"If writes matter more until then, set spec.durability: Preferred, " +
					"or lower spec.requiredSynchronizedSecondariesToCommit. " +
					"With clusterType NONE only the second works; " +
					"removing that field changes nothing.",
				"If status then names outdated pods, restart them, because no rollout begins while a " +
					"replica is missing: kubectl delete pod REPLICA",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicPrimary,
				Role:       Consequence,
				AsEffect:   "Commits wait until enough secondaries are synchronized.",
			},
		},
		{
			Code:  "MSSQL2021",
			Name:  "CommitsBlocked",
			Title: "Commits blocked on the primary",
			Summary: "The primary runs but acknowledges no commits: too few secondaries are synchronized, " +
				"a change of the configuration has no quorum, or its write lease has expired. " +
				"Clients wait, or get Msg 988. No acknowledged commit is lost.",
			Look: []string{"kubectl mssql status NAME", "kubectl get networkpolicies"},
			Do: []string{
				"If the secondaries run but are disconnected, check the network between the pods: " +
					"port 5022 (spec.endpointPort) must be open both ways.",
				"If secondaries are down, bring them back. With durability Preferred, commits continue without them " +
					"after spec.relaxAfterSeconds, as long as a majority of the replicas is connected.",
			},
			Meaning: Meaning{
				Role: Summary,
			},
		},
		{
			Code:  "MSSQL2022",
			Name:  "CommitsSlow",
			Title: "Commits waiting for secondaries",
			Summary: "A commit has waited for a secondary for more than a second, so the operator cannot tell " +
				"whether writes work. SQL Server waits up to ten seconds for a silent secondary before it " +
				"continues without it.",
			Look: []string{"kubectl mssql status NAME -w"},
			Do: []string{
				"If it ends within seconds, no action is needed.",
				"If it recurs, check the disks of all replicas, and the network between the pods on port 5022 " +
					"(spec.endpointPort).",
			},
			Meaning: Meaning{
				Role:     Summary,
				AsEffect: "Commits are slow, because they wait for a secondary.",
			},
		},
		{
			Code:  "MSSQL2040",
			Name:  "CrashLoopDelay",
			Title: "Waiting for the primary to restart",
			Summary: "The primary crashed soon after an automatic promotion. The operator waits for it to restart, " +
				"for spec.automaticFailover.crashLoopDelaySeconds at most. Clients cannot write meanwhile.",
			Look: []string{"See the earlier failovers and their causes: kubectl mssql history NAME"},
			Do: []string{
				"Wait: the primary takes its role again, or another replica is promoted when the delay is over.",
				"Or fail over now: kubectl mssql failover NAME",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForOperator,
				BlockTopic: v1alpha1.TopicFailover,
				Role:       Consequence,
				AsEffect:   "The operator waits for the primary to restart before it fails over.",
			},
		},
		{
			Code:  "MSSQL2101",
			Name:  "DataLossNotBounded",
			Title: "Data loss not below the limit",
			Summary: "A forced failover has a limit for data loss, --allow-data-loss=SECONDS or " +
				"spec.automaticFailover.maxReplicationLagSeconds, and the loss cannot be shown to stay below it.",
			Look: nil,
			Do: []string{
				"Wait for the old primary, or accept any loss: kubectl mssql failover NAME --to REPLICA " +
					"--allow-data-loss=unlimited",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicFailover,
			},
		},
		{
			Code:  "MSSQL2106",
			Name:  "AbandonedHistory",
			Title: "Two histories after a forced failover",
			Summary: "The primary is lost, and a replica has, or may have, a history that an earlier forced " +
				"failover abandoned. " +
				"Promoting that replica would drop every commit since then, so allowDataLoss forces no replica and " +
				"you have to choose.",
			Do: []string{
				"Bring the last primary back. That loses nothing.",
				"If that is not possible, choose a history, and run the command that the message has for it: " +
					"kubectl mssql status NAME",
			},
			Meaning: Meaning{
				Impact:     WritesDown,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicFailover,
			},
		},
		{
			Code:  "MSSQL2102",
			Name:  "StaleView",
			Title: "Request based on an old state",
			Summary: "The group has changed since the request was prepared: " +
				"it has another primary or a newer configuration, or the data loss that the request accepts is no " +
				"longer needed.",
			Look: nil,
			Do:   []string{"Check the current state, then send the request again: kubectl mssql status NAME"},
		},
		{
			Code:    "MSSQL2103",
			Name:    "UnknownReplica",
			Title:   "Unknown replica",
			Summary: "The request names a replica that the group does not have.",
			Look:    nil,
			Do:      []string{"See the names of the replicas: kubectl mssql status NAME"},
		},
		{
			Code:    "MSSQL2104",
			Name:    "AlreadyPrimary",
			Title:   "Already the primary",
			Summary: "The request names the replica that is already the primary.",
			Look:    nil,
			Do:      []string{"No action needed."},
		},
		{
			Code:    "MSSQL2105",
			Name:    "OperationInFlight",
			Title:   "Another failover in progress",
			Summary: "Another switchover or failover is in progress.",
			Look:    nil,
			Do:      []string{"Wait until it is complete, then send the request again: kubectl mssql status NAME -w"},
		},
	}
}
