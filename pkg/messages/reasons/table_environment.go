package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// healthyEntries explains the reasons that mean that nothing is wrong, or that a change is in progress.
func healthyEntries() []Entry {
	follow := []string{"kubectl mssql status NAME -w"}
	nothing := []string{"No action needed."}
	wait := []string{"No action needed: the operator continues by itself."}

	return []Entry{
		{
			Code:    "MSSQL0001",
			Name:    "AllGood",
			Title:   "All replicas healthy",
			Summary: "Every replica is synchronized, and another one can take over if the primary is lost.",
			Look:    nil,
			Do:      nothing,
		},
		{
			Code:    "MSSQL0002",
			Name:    "AsExpected",
			Title:   "As expected",
			Summary: "The state matches the spec.",
			Look:    nil,
			Do:      nothing,
		},
		{
			Code:    "MSSQL0003",
			Name:    "NotBlocked",
			Title:   "Nothing is blocked",
			Summary: "No failover and no recovery of a replica is blocked.",
			Look:    nil,
			Do:      nothing,
		},
		{
			Code:  "MSSQL0004",
			Name:  "ResizeComplete",
			Title: "Volumes resized",
			Summary: "Every volume has at least the size that the spec asks for. The message names larger ones, " +
				"and the PVCs of removed volumes.",
			Look: nil,
			Do:   nothing,
		},
		{
			Code:    "MSSQL0011",
			Name:    "Initializing",
			Title:   "Creating the group",
			Summary: "The operator is creating the availability group.",
			Look:    follow,
			Do:      wait,
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:    "MSSQL0012",
			Name:    "NotInitialized",
			Title:   "Not created yet",
			Summary: "The availability group does not exist yet, or a replica cannot join it.",
			Look:    follow,
			Do: []string{
				"If status names a cause, follow its steps. Otherwise the operator continues by itself.",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
			},
		},
		{
			Code:    "MSSQL0013",
			Name:    "Starting",
			Title:   "Servers starting",
			Summary: "The servers are starting.",
			Look:    follow,
			Do:      wait,
		},
		{
			Code:    "MSSQL0014",
			Name:    "ResizeInProgress",
			Title:   "Volumes growing",
			Summary: "Data volumes are growing. The message names each one and what it is waiting for.",
			Look:    []string{"kubectl describe pvc data-REPLICA"},
			Do: []string{
				"No action needed: the operator continues by itself.",
				"Some CSI drivers grow the file system only when the volume is mounted. " +
					"The operator then replaces the pod after three minutes, secondaries first.",
				"If the message quotes an error of the CSI driver, fix its cause. " +
					"A driver that cannot expand a volume in use needs another StorageClass: " +
					"kubectl mssql resize NAME --storage-class CLASS",
			},
		},
		{
			Code:  "MSSQL0015",
			Name:  "Paused",
			Title: "Paused",
			Summary: "The annotation kubectl-mssql.io/paused stops all changes by the operator. " +
				"The servers keep running.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"Resume when the work is done: kubectl mssql resume NAME",
				"Until then there is no failover and no repair, and pods that terminate are not recreated.",
			},
			Meaning: Meaning{
				Impact:        ReplicaOut,
				EndedBy:       v1alpha1.WaitsForUser,
				BlockTopic:    v1alpha1.TopicPause,
				Explains:      []string{"RolloutWaits", "DrainWaits", "ScalingWaits"},
				KeepsPodsAway: true,
				Effect:        "There is no failover and no repair, and pods that end are not recreated.",
			},
		},
		{
			Code:    "MSSQL0016",
			Name:    "RolloutInProgress",
			Title:   "Rollout in progress",
			Summary: "The operator is replacing pods one at a time: secondaries first, the primary last.",
			Look:    follow,
			Do:      wait,
		},
		{
			Code:    "MSSQL0017",
			Name:    "RolloutWaits",
			Title:   "Rollout waiting",
			Summary: "Some pods are outdated, and the message says why the next one cannot be replaced yet.",
			Look:    follow,
			Do:      []string{"Remove the cause in the message. To correct a bad change, change the spec again."},
			Meaning: Meaning{
				Role:     Consequence,
				AsEffect: "The rollout waits, and the remaining pods keep their settings.",
			},
		},
		{
			Code:  "MSSQL0019",
			Name:  "RestartScheduled",
			Title: "Restart waits for its window",
			Summary: "A change of an instance needs a restart, and is not applied until spec.restartWindow opens. " +
				"The server runs with its previous settings.",
			Look: follow,
			Do: []string{
				"Wait, or apply the change now with the restart command in the message. " +
					"The server is down while it restarts.",
			},
		},
		{
			Code:    "MSSQL0018",
			Name:    "RolloutComplete",
			Title:   "Rollout complete",
			Summary: "Every pod is up to date with the spec.",
			Look:    nil,
			Do:      nothing,
		},
		{
			Code:  "MSSQL0041",
			Name:  "NodeDraining",
			Title: "Node is being drained",
			Summary: "A pod is on a node that is cordoned, or that an autoscaler is about to remove. " +
				"The operator moves the primary to a replica on a node that stays.",
			Look: follow,
			Do:   nothing,
		},
		{
			Code:  "MSSQL0042",
			Name:  "DrainWaits",
			Title: "Drain blocked",
			Summary: "The primary cannot leave a node that is being drained, or the disruption budget allows no " +
				"eviction. The message says why. No data is at risk. The operator blocks evictions for at most 10 " +
				"minutes for one cause, but always protects the last synchronized replica.",
			Look: []string{"kubectl mssql status NAME -v", "kubectl describe pdb NAME"},
			Do: []string{
				"Wait, or fix the replica that the message names.",
				"If the primary moves only on request: kubectl mssql failover NAME --to REPLICA",
				"To call off the drain: kubectl uncordon NODE",
				"To take the pod off its node at once, even if writes stop: kubectl delete pod REPLICA",
			},
			Meaning: Meaning{
				Role:     Consequence,
				AsEffect: "The drain of a node waits.",
			},
		},
	}
}

// nodeGone is for clouds that delete the Node with the machine: there is nothing left to taint.
const nodeGone = "If the Node no longer exists and its machine is certainly gone: " +
	"kubectl annotate pvc data-REPLICA kubectl-mssql.io/last-pod-"

// environmentEntries explains the problems with a spec, its Secrets, and the cluster around it.
func environmentEntries() []Entry {
	status := []string{"kubectl mssql status NAME -v"}

	return []Entry{
		{
			Code:    "MSSQL1001",
			Name:    "NotConfigured",
			Title:   "Configuration incomplete",
			Summary: "An object or setting in the spec is missing or cannot be used.",
			Look:    status,
			Do:      []string{"Correct what the message names. Its reason has a code of its own."},
		},
		{
			Code:  "MSSQL1002",
			Name:  "BootstrapAttemptsUsedUp",
			Title: "Group could not be created",
			Summary: "A step of creating the availability group failed three times. " +
				"The message names the step and the error.",
			Look: []string{"kubectl mssql logs NAME --level error"},
			Do: []string{
				"Remove the cause.",
				`Then start again: kubectl annotate sqlag NAME kubectl-mssql.io/request='{"id":"again-1","kind":"rebootstrap"}' --overwrite`,
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
			},
		},
		{
			Code:  "MSSQL1088",
			Name:  "ReplicaNotJoined",
			Title: "Secondary does not join",
			Summary: "The availability group exists, but SQL Server has refused three times to let a secondary join. " +
				"The message has its last error. The operator keeps trying, every 30 seconds.",
			Look: []string{"kubectl mssql logs NAME --level error"},
			Do: []string{
				"Remove the cause. Msg 47106 and 41158 usually mean that the replicas cannot reach each other's " +
					"spec.endpointPort: check NetworkPolicies and DNS.",
				`To try again at once: kubectl annotate sqlag NAME kubectl-mssql.io/request='{"id":"again-1","kind":"rebootstrap"}' --overwrite`,
			},
		},
		{
			Code:    "MSSQL1003",
			Name:    "InvalidSpec",
			Title:   "Invalid spec",
			Summary: "The operator cannot apply the spec. The message names the field.",
			Look:    status,
			Do:      []string{"Correct the field."},
			Meaning: Meaning{
				GitOps:        StallsAtOnce,
				Explains:      []string{"RolloutWaits"},
				KeepsPodsAway: true,
			},
		},
		{
			Code:    "MSSQL1004",
			Name:    "InvalidAnnotation",
			Title:   "Invalid annotation",
			Summary: "An annotation of the resource cannot be read. The message names it.",
			Look:    status,
			Do:      []string{"Correct the annotation, or remove it: kubectl annotate sqlag NAME KEY-"},
		},
		{
			Code:  "MSSQL1005",
			Name:  "SecretMissing",
			Title: "Secret missing",
			Summary: "A Secret that the spec refers to, or the Secret with the password of sa, does not exist. " +
				"Servers that have a password keep it.",
			Look: []string{"kubectl get secrets"},
			Do: []string{
				"For a new group or instance, create the Secret, or leave the field out: " +
					"the operator then creates one.",
				"Otherwise restore the Secret, or create it again. The login gets the password that you put into it.",
				"A pod that has been running since before the loss still has the password of sa: " +
					"kubectl exec REPLICA -c mssql -- cat /etc/kubectl-mssql/sa/password",
			},
			Meaning: Meaning{
				GitOps:        AwaitsDependency,
				Explains:      []string{"RolloutWaits"},
				KeepsPodsAway: true,
			},
		},
		{
			Code:    "MSSQL1006",
			Name:    "SecretKeyMissing",
			Title:   "Secret key missing",
			Summary: "A Secret exists, but does not have the key that the spec refers to.",
			Look:    []string{"kubectl describe secret SECRET"},
			Do:      []string{"Add the key to the Secret, or correct the key in the spec."},
			Meaning: Meaning{
				GitOps:        AwaitsDependency,
				Explains:      []string{"RolloutWaits"},
				KeepsPodsAway: true,
			},
		},
		{
			Code:  "MSSQL1007",
			Name:  "WeakPassword",
			Title: "Password too weak",
			Summary: "SQL Server does not accept the password of sa or of a login. " +
				"It needs 8 to 128 characters from three of these classes: uppercase letters, lowercase letters, " +
				"digits, symbols.",
			Look: nil,
			Do:   []string{"Change the password in the Secret."},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL1025",
			Name:  "InvisibleCharacter",
			Title: "Invisible character in a password",
			Summary: "The password of sa or of a login has a byte order mark, a space at one end, " +
				"or another character that " +
				"an editor does not show. SQL Server has it as part of the password, so the password fails when a " +
				"person types it. The operator does not remove it, because applications read the same Secret.",
			Look: nil,
			Do: []string{
				"Run the command in the message, or write the password into the Secret again as one line of UTF-8. " +
					"If Git or a vault has the Secret, correct it there.",
				"The login then gets the corrected password. Restart applications that have read the old one.",
			},
		},
		{
			Code:    "MSSQL1008",
			Name:    "ImagePullFailed",
			Title:   "Image cannot be pulled",
			Summary: "The node cannot pull the container image.",
			Look:    []string{"kubectl describe pod REPLICA"},
			Do: []string{
				"Correct spec.image, or name a pull secret in spec.imagePullSecrets that exists in the group's " +
					"namespace. The operator then replaces the pod.",
			},
			Meaning: Meaning{
				GitOps:   StallsSoon,
				Pod:      PodFails,
				Explains: []string{"RolloutWaits"},
			},
		},
		{
			Code:    "MSSQL1009",
			Name:    "ContainerConfigError",
			Title:   "Container cannot be created",
			Summary: "The kubelet cannot create the container, usually because a Secret or ConfigMap is missing.",
			Look:    []string{"kubectl describe pod REPLICA"},
			Do:      []string{"Create the object that the message names."},
			Meaning: Meaning{
				GitOps: StallsSoon,
				Pod:    PodFails,
			},
		},
		{
			Code:    "MSSQL1010",
			Name:    "Unschedulable",
			Title:   "No suitable node",
			Summary: "The scheduler found no node for the pod.",
			Look: []string{
				"The message quotes the scheduler: too little memory, no amd64 node, a taint, " +
					"or a volume in another zone.",
			},
			Do: []string{
				"Add a suitable node, lower the resource requests, or correct spec.nodeSelector, " +
					"spec.tolerations or spec.affinity.",
			},
			Meaning: Meaning{
				GitOps:   AwaitsDependency,
				Pod:      PodFails,
				Explains: []string{"RolloutWaits"},
			},
		},
		{
			Code:    "MSSQL1011",
			Name:    "VolumePending",
			Title:   "Volume not ready",
			Summary: "The data volume is not bound yet.",
			Look:    []string{"kubectl describe pvc data-REPLICA"},
			Do: []string{
				"Check that the StorageClass exists and can provision volumes where the pod may run.",
				"If the PVC has no StorageClass, make one the cluster's default, or set " +
					"spec.storage.storageClassName. An instance must be created again for that.",
				"If the PVC has the wrong StorageClass, correct the spec in the same way, " +
					"then delete the PVC while it is Pending: kubectl delete pvc data-REPLICA",
			},
			Meaning: Meaning{
				GitOps: AwaitsDependency,
				Pod:    PodWaits,
			},
		},
		{
			Code:  "MSSQL1012",
			Name:  "ExpansionUnsupported",
			Title: "Volumes cannot be resized",
			Summary: "The StorageClass does not allow volume expansion, or a quota refuses the larger size. " +
				"The operator tries again until the cause is gone.",
			Look: []string{"kubectl get storageclass", "kubectl describe resourcequota"},
			Do: []string{
				`If the CSI driver supports expansion, allow it: kubectl patch storageclass CLASS -p '{"allowVolumeExpansion":true}'`,
				"If a quota refuses the size, have its requests.storage raised. " +
					"The operator tries again within a minute.",
				"If the volume is a directory of the node, as with the provisioner local-path, " +
					"free space on that node.",
				"Otherwise move a group to another StorageClass: kubectl mssql resize NAME --storage-class CLASS",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:    "MSSQL1013",
			Name:    "NameTaken",
			Title:   "Name already in use",
			Summary: "An object with a name that the operator needs exists and belongs to another owner.",
			Look:    status,
			Do: []string{
				"If Velero has restored the pods, wait until it has finished, and delete them. Their volumes stay.",
				"Otherwise choose another name.",
				"Remove that object only if nothing uses it. Never remove one that belongs to another server.",
			},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
				GitOps:     StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL1090",
			Name:  "Moving",
			Title: "Instance is leaving a lost node",
			Summary: "The instance's node is lost. The operator deletes the pod, and starts another when Kubernetes " +
				"has detached the volumes. That takes about eight minutes.",
			Look: []string{"kubectl get nodes", "kubectl get volumeattachments"},
			Do: []string{
				"Wait. Never remove the finalizer of a VolumeAttachment: two servers could destroy the volume.",
				"If the machine is certainly powered off, the message has the command that ends the wait.",
			},
		},
		{
			Code:  "MSSQL1091",
			Name:  "MoveBlocked",
			Title: "Instance cannot leave a lost node",
			Summary: "spec.nodeLoss.action is Move, but the instance would stay down. A move needs another node, " +
				"and volumes whose detach cuts the old node off.",
			Look: []string{"kubectl describe storageclasses", "kubectl get volumeattachments"},
			Do: []string{
				"Remove the cause that the message names.",
				"If the storage cannot move, set spec.nodeLoss.action to Wait, and keep a standby.",
			},
		},
		{
			Code:  "MSSQL1014",
			Name:  "PreviousPodEndNotProven",
			Title: "Previous pod not confirmed stopped",
			Summary: "The replica's previous pod is gone, but nothing confirms that SQL Server stopped. " +
				"The operator starts no second server on the volume: it would corrupt the databases.",
			Look: []string{"kubectl get nodes"},
			Do: []string{
				"Bring the node of the previous pod back.",
				"If that node is certainly powered off: " +
					"kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
				nodeGone,
			},
			Meaning: Meaning{
				Pod: PodWaits,
			},
		},
		{
			Code:    "MSSQL1015",
			Name:    "ServerDoesNotStart",
			Title:   "SQL Server does not start",
			Summary: "SQL Server exits at startup. The message quotes its last lines.",
			Look:    []string{"kubectl mssql logs NAME REPLICA --previous"},
			Do:      []string{"Fix the cause in the message: memory, disk, or a setting in spec.mssqlConf."},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
				GitOps:     StallsAtOnce,
				Pod:        PodFails,
			},
		},
		{
			Code:  "MSSQL1026",
			Name:  "WitnessNeedsZero",
			Title: "Required secondary beside a witness",
			Summary: "The spec demands that commits require a secondary, and SQL Server refuses that beside a witness " +
				"(Msg 47108). Either the witness cannot join, or the primary commits alone when its secondary is lost. " +
				"The operator never lowers that demand itself.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"If the witness cannot join, set spec.requiredSynchronizedSecondariesToCommit to 0 until it has.",
				"To keep the durability, replace the witness by a third synchronous replica. " +
					"docs/tasks/witness.md shows how to remove it.",
				"To keep the witness, set spec.durability to Preferred, " +
					"and remove spec.requiredSynchronizedSecondariesToCommit.",
			},
			Meaning: Meaning{
				Impact:     Impaired,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
			},
		},
		{
			Code:  "MSSQL1030",
			Name:  "WitnessWithoutSecondary",
			Title: "A witness without a secondary",
			Summary: "The spec has a witness and only one replica with data. Microsoft calls such a group not valid, " +
				"and it cannot fail over. The operator does not add the witness. One that has joined already stays.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"To get failovers, add a SynchronousCommit replica to spec.replicas.",
				"To remove a witness that has not joined: kubectl mssql scale NAME --replicas 1",
				"To remove one that has joined, first add a SynchronousCommit replica, because the removal needs " +
					"a second vote. When that replica is synchronized, the same command removes both.",
			},
			Meaning: Meaning{
				Impact:     Impaired,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
				Explains:   []string{"ReplicasBehind", "ReplicasMissing", "NotFailoverReady"},
			},
		},
		{
			Code:  "MSSQL1027",
			Name:  "OneDatabaseOnly",
			Title: "Second database on Standard edition",
			Summary: "A group on Standard edition is a basic availability group, which holds one database. " +
				"The operator does not create, restore, import or add another one for it.",
			Look: []string{"kubectl mssql database list NAME"},
			Do: []string{
				"For a new database or an import, create another group without --database, and add or import it there.",
				"For a database that has data and backups, create the other group with --restore-from and " +
					"--restore-database. Drop it here only after you have checked it there.",
				"Remove it from spec.databases of this group, or delete its SQLServerDatabase.",
				"To keep it on one server, outside the group, give its SQLServerDatabase the joinMode Manual, " +
					"and list it in spec.ignoredDatabases. A failover leaves it behind.",
				"For several databases on one server, use a standalone instance, or a group on Enterprise edition.",
			},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
				Explains:   []string{"DatabasesMissing", "OnPrimaryOnly"},
			},
		},
		{
			Code:  "MSSQL1028",
			Name:  "EditionMismatch",
			Title: "Edition does not fit the group",
			Summary: "The resource was created again over volumes that hold the other kind of availability group. " +
				"Standard edition has only basic groups, and other editions only full ones. " +
				"SQL Server converts neither into the other.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"Delete the resource, and apply it with its earlier edition and replicas. The data stays on its volumes.",
				"To change the edition, create a standby group with the new one, and cut over. " +
					"docs/tasks/disaster-recovery.md shows how.",
			},
			Meaning: Meaning{
				Impact:     Impaired,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
			},
		},
		{
			Code:  "MSSQL1029",
			Name:  "FailoverUnproven",
			Title: "No automatic failover on Standard edition",
			Summary: "The servers of this basic group lack something that a safe automatic failover relies on: " +
				"a write lease, or a witness that follows the primary's configuration. " +
				"The secondary still gets every commit, and switchovers and rollouts work.",
			Look: []string{"kubectl mssql failover NAME --dry-run"},
			Do: []string{
				"When the primary is lost, follow the steps that this prints: kubectl mssql status NAME",
				"If the witness does not follow, rebuild it once: kubectl mssql reinit NAME REPLICA",
				"If that stays so, report it with the version of SQL Server, and use Enterprise edition " +
					"or an instance that moves for automatic recovery.",
			},
			Meaning: Meaning{
				Impact:     Impaired,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
				Explains:   []string{"NotFailoverReady"},
			},
		},
		{
			Code:  "MSSQL1016",
			Name:  "ServerNameMismatch",
			Title: "Wrong server name",
			Summary: "The server's name differs from the pod's name, usually because the volume comes " +
				"from another pod.",
			Look: []string{"kubectl mssql logs NAME REPLICA"},
			Do: []string{
				"Wait: the instance manager corrects the name and restarts SQL Server. " +
					"It needs its sysadmin login for that.",
				"It cannot if the server is in a group under the other name. Restore the pod's own volume, or run: " +
					"kubectl mssql reinit NAME REPLICA",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicSetup,
			},
		},
		{
			Code:    "MSSQL1017",
			Name:    "LoginFailed",
			Title:   "Operator cannot log in",
			Summary: "A replica rejects the operator's login.",
			Look:    nil,
			Do: []string{
				"Restart the pod, the instance manager then sets the login's password again: " +
					"kubectl delete pod REPLICA",
				"Do not change the Secret NAME-operator yourself.",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
			},
		},
		{
			Code:    "MSSQL1018",
			Name:    "CertificateFailed",
			Title:   "Certificate error",
			Summary: "A certificate cannot be created or read. The message names it.",
			Look:    nil,
			Do: []string{
				"Delete the Secret, the operator then creates a new certificate: kubectl delete secret REPLICA-tls",
			},
		},
		{
			Code:    "MSSQL1019",
			Name:    "ControllerError",
			Title:   "Operator error",
			Summary: "The operator could not complete all changes. It retries automatically.",
			Look:    []string{"kubectl mssql logs NAME --level error"},
			Do: []string{
				"If the error persists, check the operator's permissions and the cluster: kubectl mssql check",
			},
		},
		{
			Code:  "MSSQL1020",
			Name:  "ServerHindered",
			Title: "Server restricted by its node or settings",
			Summary: "A server runs, but its node or a setting keeps it from working as the spec asks. " +
				"The message names the cause.",
			Look: status,
			Do:   []string{"Follow the message, then restart the server: kubectl mssql restart NAME REPLICA"},
		},
		{
			Code:  "MSSQL1040",
			Name:  "FilesOutsideVolumes",
			Title: "Database files outside the volumes",
			Summary: "A server has files of databases in a place that is lost with its pod, such as /tmp. " +
				"The operator does not replace that pod by itself, but a drain or the loss of the node does. " +
				"The message names the files.",
			Look: status,
			Do: []string{
				"Back up the databases now. Then restore them with MOVE to /var/opt/mssql/data, " +
					"or drop them if they are not needed.",
				"Remove the setting of mssqlConf or the variable that names the place.",
				"To give the files up: kubectl mssql restart NAME",
			},
		},
		{
			Code:  "MSSQL1021",
			Name:  "SettingsIgnored",
			Title: "Settings without effect",
			Summary: "The spec has settings that do nothing in this group, or less than they say. " +
				"The message names them and why.",
			Look: status,
			Do: []string{
				"Remove these settings, or change the one that leaves them without effect. The group works either way.",
				"If the message names deletionProtection, keep that field. A cluster administrator restores its " +
					"admission policy with the tool that has installed the operator, such as: kubectl mssql upgrade",
			},
		},
	}
}
