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
			Do:      nothing,
		},
		{
			Code:    "MSSQL0002",
			Name:    "AsExpected",
			Title:   "As expected",
			Summary: "The state matches the spec.",
			Do:      nothing,
		},
		{
			Code:    "MSSQL0003",
			Name:    "NotBlocked",
			Title:   "Nothing is blocked",
			Summary: "No failover and no recovery of a replica is blocked.",
			Do:      nothing,
		},
		{
			Code:  "MSSQL0004",
			Name:  "ResizeComplete",
			Title: "Volumes resized",
			Summary: "Every volume has at least the size that the spec asks for. The message names volumes that are " +
				"larger, and PVCs that remain after their volumes were removed from the spec.",
			Do: nothing,
		},
		{
			Code:    "MSSQL0011",
			Name:    "Initializing",
			Title:   "Creating the group",
			Summary: "The operator is creating the availability group.",
			Look:    follow,
			Do:      wait,
			Meaning: Meaning{
				Standing: NoFinding,
				GitOps:   InProgress,
			},
		},
		{
			Code:    "MSSQL0012",
			Name:    "NotInitialized",
			Title:   "Not created yet",
			Summary: "The availability group does not exist yet, or a replica cannot join it.",
			Steps: []Step{
				look("Find the cause in the logs", plugin("logs", atServer, "--level", "warn")),
				byHand("Remove that cause. The operator then continues by itself", dependsOnError),
			},
			Look: follow,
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
			Do: []string{
				"No action needed while the log shows progress, such as the recovery of a database.",
				"If a server has stopped accepting logins, restart it: kubectl mssql restart NAME",
			},
		},
		{
			Code:    "MSSQL0014",
			Name:    "ResizeInProgress",
			Title:   "Volumes growing",
			Summary: "Volumes are being expanded. The message names each one and what it is waiting for.",
			Look:    []string{"kubectl describe pvc data-REPLICA"},
			Do: []string{
				"No action needed: the operator continues by itself.",
				"Some CSI drivers grow the file system only when the volume is mounted. With such a driver, the " +
					"operator replaces each pod after three minutes, secondaries first.",
				"If the message quotes an error of the CSI driver, fix its cause. If the driver cannot expand a " +
					"volume that is in use, move to another StorageClass: kubectl mssql resize NAME --storage-class " +
					"CLASS",
			},
		},
		{
			Code:  "MSSQL0015",
			Name:  "Paused",
			Title: "Paused",
			Summary: "The annotation kubectl-mssql.io/paused stops all changes by the operator. " +
				"The servers keep running.",
			Steps: []Step{
				do("Resume when the work is done", plugin("resume", atServer)),
			},
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"Until you resume, there is no failover and no repair, and pods that terminate are not recreated.",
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
			Code:  "MSSQL0017",
			Name:  "RolloutWaits",
			Title: "Rollout waiting",
			Summary: "Some pods do not match the spec yet, and the operator cannot replace the next one. " +
				"The message says why.",
			Steps: []Step{
				byHand("Remove what holds the rollout up. It then continues by itself", dependsOnError),
				do("If a change of the spec is the cause, correct it or take it back",
					kubectl("edit", atKind, atServer)),
			},
			Look: follow,
			Meaning: Meaning{
				Impact:   ChangeWaits,
				EndedBy:  v1alpha1.WaitsForRepair,
				Role:     Consequence,
				AsEffect: "The rollout waits, and the remaining pods keep their settings.",
			},
		},
		{
			Code:  "MSSQL0019",
			Name:  "RestartScheduled",
			Title: "Restart waits for its window",
			Summary: "A change needs a restart, which waits until spec.restartWindow opens. " +
				"Until then the server runs with its previous settings.",
			Look: follow,
			Do: []string{
				"No action needed: the operator restarts the server in the window.",
				"To apply the change now, with an outage: kubectl mssql restart NAME",
			},
		},
		{
			Code:    "MSSQL0018",
			Name:    "RolloutComplete",
			Title:   "Rollout complete",
			Summary: "Every pod is up to date with the spec.",
			Do:      nothing,
		},
		{
			Code:  "MSSQL0041",
			Name:  "NodeDraining",
			Title: "Node is being drained",
			Summary: "A pod is on a node that is cordoned (closed to new pods, usually for maintenance), or that an " +
				"autoscaler is about to remove. The operator moves the primary to a replica on a node that stays.",
			Look: follow,
			Do:   nothing,
		},
		{
			Code:  "MSSQL0042",
			Name:  "DrainWaits",
			Title: "Drain blocked",
			Summary: "A node cannot be drained (emptied of its pods) yet. Either the primary cannot move off it, or " +
				"the group's PodDisruptionBudget allows no eviction. The message says why. No data is at risk. After " +
				"10 minutes with the same cause, the operator lets evictions continue, but never that of the last " +
				"synchronized replica.",
			Steps: []Step{
				byHand("If a replica is unhealthy, repair it. The drain then continues", dependsOnError),
				do("Give up the drain", kubectlForCluster("uncordon", "NODE")),
			},
			Look: []string{"kubectl mssql status NAME -v", "kubectl describe pdb NAME"},
			Do: []string{
				"If the operator does not move the primary by itself, switch over: kubectl mssql failover NAME --to " +
					"REPLICA",
				"To take the pod off its node at once, even if writes stop: kubectl delete pod REPLICA",
			},
			Meaning: Meaning{
				Impact:   ChangeWaits,
				EndedBy:  v1alpha1.WaitsForRepair,
				Role:     Consequence,
				AsEffect: "The drain of a node waits.",
			},
		},
	}
}

// nodeGone is for clouds that delete the Node with the machine: there is nothing left to taint.
const nodeGone = "If the Node object is deleted and its machine is certainly off, confirm that the pod has stopped: " +
	"kubectl annotate pvc data-REPLICA kubectl-mssql.io/last-pod-"

// environmentEntries explains the problems with a spec, its Secrets, and the cluster around it.
func environmentEntries() []Entry {
	retrySetup := kubectl("annotate", "sqlag", atServer,
		`kubectl-mssql.io/request={"id":"again-1","kind":"rebootstrap"}`, "--overwrite")

	return []Entry{
		{
			Code:    "MSSQL1001",
			Name:    "NotConfigured",
			Title:   "Configuration incomplete",
			Summary: "An object or a setting that the spec names is missing or cannot be used.",
			Steps: []Step{
				do("Create the missing object, or correct the setting in the spec", kubectl("edit", atKind, atServer)),
			},
			Look: []string{"kubectl mssql status NAME -v"},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL1002",
			Name:  "BootstrapAttemptsUsedUp",
			Title: "Group could not be created",
			Summary: "A step in the creation of the availability group has failed three times. " +
				"The message names the step and the error.",
			Steps: []Step{
				look("Find the cause in the logs", plugin("logs", atServer, "--level", "error")),
				do("Remove the cause, and have the operator try again", retrySetup),
			},
			Do: []string{
				"To try once more, run that command with another id, such as again-2. The operator carries out each " +
					"id only once.",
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
				"The message has the last error. The operator tries again every 30 seconds.",
			Steps: []Step{
				look("Find the cause in the logs", plugin("logs", atServer, "--level", "error")),
				do("For Msg 47106 or 41158, check that NetworkPolicies and DNS let the replicas reach each other on "+
					"spec.endpointPort",
					kubectl("describe", "networkpolicies")),
				do("When the cause is removed, have the operator try again at once", retrySetup).then(),
			},
			Do: []string{
				"To try once more, run that command with another id, such as again-2. The operator carries out each " +
					"id only once.",
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:    "MSSQL1003",
			Name:    "InvalidSpec",
			Title:   "Invalid spec",
			Summary: "The operator cannot apply the spec. The message names the field.",
			Steps: []Step{
				do("Correct the invalid field", kubectl("edit", atReporterKind, atReporter)),
			},
			Look: []string{"kubectl mssql status NAME -v"},
			Do: []string{
				"If the field belongs to a SQLServerLogin, correct that object: kubectl edit sqlserverlogin OBJECT",
			},
			Meaning: Meaning{
				Impact:        SpecRefused,
				EndedBy:       v1alpha1.WaitsForUser,
				GitOps:        StallsAtOnce,
				Explains:      []string{"RolloutWaits"},
				KeepsPodsAway: true,
			},
		},
		{
			Code:  "MSSQL1004",
			Name:  "InvalidAnnotation",
			Title: "Invalid annotation",
			Summary: "The operator cannot read an annotation, or does not support the request in it. " +
				"The message names the annotation.",
			Steps: []Step{
				do("Correct the annotation, or remove it", kubectl("edit", atReporterKind, atReporter)),
			},
			Look: []string{"kubectl mssql status NAME -v"},
			Do: []string{
				"If the annotation is on a SQLServerDatabase or a SQLServerLogin, edit that object instead.",
			},
			Meaning: Meaning{
				Impact:  SpecRefused,
				EndedBy: v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL1005",
			Name:  "SecretMissing",
			Title: "Secret missing",
			Summary: "A Secret that the spec refers to, or the Secret with the password of sa, does not exist. " +
				"A password that is already set in SQL Server stays valid.",
			Steps: []Step{
				look("Check the name against the Secrets of the namespace", kubectl("get", "secrets")),
				byHand("Restore the Secret from your copy, or create it with the expected keys", inOwnSystems),
			},
			Do: []string{
				"If you create the Secret of a password again, the login gets the password that you put into it.",
				"For a new group or instance, you can remove spec.saPasswordSecretRef instead. " +
					"The operator then generates the password of sa.",
				"A pod that started before the Secret was lost still has the password of sa: " +
					"kubectl exec REPLICA -c mssql -- cat /etc/kubectl-mssql/sa/password",
			},
			Meaning: Meaning{
				Impact:        SpecRefused,
				EndedBy:       v1alpha1.WaitsForUser,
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
			Steps: []Step{
				look("See which keys the Secret has", kubectl("describe", "secret", "SECRET")),
				do("Add the missing key to the Secret, with its value in base64", kubectl("edit", "secret", "SECRET")),
			},
			Do: []string{"If the spec names the wrong key, correct the spec instead."},
			Meaning: Meaning{
				Impact:        SpecRefused,
				EndedBy:       v1alpha1.WaitsForUser,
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
			Steps: []Step{
				do("Put a stronger password into the Secret, in base64", kubectl("edit", "secret", "SECRET")),
			},
			Meaning: Meaning{
				Impact:  SpecRefused,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL1031",
			Name:  "PasswordNotText",
			Title: "Password in a wrong encoding",
			Summary: "The password in the Secret of a login is not text in UTF-8. " +
				"An editor or a shell may have saved it as UTF-16 or in a code page of Windows.",
			Steps: []Step{
				do("Put the password into the Secret again, as UTF-8 in base64", kubectl("edit", "secret", "SECRET")),
			},
			Meaning: Meaning{
				Impact:  SpecRefused,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL1025",
			Name:  "InvisibleCharacter",
			Title: "Invisible character in a password",
			Summary: "The password of sa or of a login has a character that editors do not show, such as a byte " +
				"order mark or a space at one end. That character is part of the password in SQL Server, so a person " +
				"who types the password cannot log in. " +
				"The operator does not remove it, because applications read the same Secret.",
			Steps: []Step{
				do("Put the password into the Secret again without that character, as UTF-8 in base64",
					kubectl("edit", "secret", "SECRET")),
				byHand("Restart the applications that have read the old password, because the login gets the new one",
					inOwnSystems).then(),
			},
			Do: []string{
				"If the message has a command, that command corrects the Secret for you.",
				"If the Secret comes from Git or a vault, correct it there.",
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForUser,
			},
		},
		{
			Code:    "MSSQL1008",
			Name:    "ImagePullFailed",
			Title:   "Image cannot be pulled",
			Summary: "The node cannot pull the container image.",
			Steps: []Step{
				do("Correct spec.image, or add a pull secret of this namespace to spec.imagePullSecrets",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{"See the error of the registry: kubectl describe pod REPLICA"},
			Do:   []string{"After a change of the spec, the operator replaces the pod by itself."},
			Meaning: Meaning{
				Impact:   ReplicaOut,
				EndedBy:  v1alpha1.WaitsForUser,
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
			Steps: []Step{
				look("See what the container lacks", kubectl("describe", "pod", atReplica)),
				do("Create the missing Secret or ConfigMap, or correct its name in the spec",
					kubectl("edit", atKind, atServer)),
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsSoon,
				Pod:     PodFails,
			},
		},
		{
			Code:  "MSSQL1010",
			Name:  "Unschedulable",
			Title: "No suitable node",
			Summary: "The scheduler finds no node for the pod. " +
				"The message quotes its reason, such as too little memory, no amd64 node, a taint, or a volume in " +
				"another zone.",
			Steps: []Step{
				look("Compare the spec with the free resources, labels and taints of the nodes",
					kubectlForCluster("describe", "nodes")),
				do("Lower spec.resources, or correct spec.nodeSelector, spec.tolerations or spec.affinity",
					kubectl("edit", atKind, atServer)),
				byHand("Add a suitable node to the cluster", outsideKubernetes),
			},
			Meaning: Meaning{
				Impact:   ReplicaOut,
				EndedBy:  v1alpha1.WaitsForUser,
				GitOps:   AwaitsDependency,
				Pod:      PodFails,
				Explains: []string{"RolloutWaits"},
			},
		},
		{
			Code:    "MSSQL1011",
			Name:    "VolumePending",
			Title:   "Volume not ready",
			Summary: "A PVC of the pod is not bound to a volume yet, so the pod cannot start.",
			Steps: []Step{
				look("See what the PVC waits for", plugin("events", atServer, "--warnings")),
				do("Provide its StorageClass, with a provisioner that works where the pod may run",
					kubectlForCluster("get", "storageclass")),
			},
			Look: []string{"kubectl describe pvc data-REPLICA"},
			Do: []string{
				"If the PVC has no StorageClass, make one the cluster's default, or set " +
					"spec.storage.storageClassName. To change that field of a standalone instance, you must create " +
					"the instance again.",
				"If the PVC has the wrong StorageClass, correct the spec in the same way. " +
					"Then delete the PVC, but only while it is Pending: kubectl delete pvc data-REPLICA",
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForRepair,
				GitOps:  AwaitsDependency,
				Pod:     PodWaits,
			},
		},
		{
			Code:  "MSSQL1012",
			Name:  "ExpansionUnsupported",
			Title: "Volumes cannot be resized",
			Summary: "A volume cannot grow. Its StorageClass does not allow expansion, a quota refuses the larger " +
				"size, or the volume shares a file system with other data. The operator keeps trying, and continues " +
				"within a minute after the cause is gone.",
			Steps: []Step{
				do("If the CSI driver supports expansion, allow it in the StorageClass",
					kubectlForCluster("patch", "storageclass", "CLASS", "-p", `{"allowVolumeExpansion":true}`)),
				do("If a quota refuses the size, have its requests.storage raised",
					kubectl("describe", "resourcequota")),
				byHand("If the volume is a directory of the node, as with local-path, free space on that node",
					outsideKubernetes),
			},
			Look: []string{"kubectl get storageclass"},
			Do: []string{
				"Otherwise move a group to another StorageClass, which rebuilds its replicas one at a time: " +
					"kubectl mssql resize NAME --storage-class CLASS",
			},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForRepair,
				GitOps:  StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL1013",
			Name:  "NameTaken",
			Title: "Name already in use",
			Summary: "The operator needs a name that is already in use: " +
				"by a Kubernetes object of another owner, or by a login, a role or a system database in SQL Server.",
			Steps: []Step{
				byHand("Choose another name in your manifest, and apply it again", inOwnSystems),
				byHand("If nothing uses the other object and it belongs to no other server, remove it", dependsOnError),
			},
			Look: []string{"kubectl mssql status NAME -v"},
			Do: []string{
				"Pods that Velero has restored have no owner, so they cause this too. Wait until Velero has " +
					"finished, and then delete those pods. Their volumes stay.",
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
			Summary: "The node of the instance is lost. The operator deletes the pod, and starts a new one on " +
				"another node when Kubernetes has detached the volumes. That takes about eight minutes.",
			Steps: []Step{
				look("See whether the volumes are still attached to the lost node",
					kubectlForCluster("get", "volumeattachments")),
				byHand("Let Kubernetes detach them, which takes about eight minutes. "+
					"The server then starts on another node",
					endsByItself),
			},
			Look: []string{"kubectl get nodes"},
			Do: []string{
				"Never remove the finalizer of a VolumeAttachment to shorten the wait. Two servers could then write " +
					"to the volume at once, and destroy it.",
				"If the machine is certainly powered off, the status shows a command that shortens the wait.",
			},
			Meaning: Meaning{
				Impact:  WritesDown,
				EndedBy: v1alpha1.WaitsForOperator,
			},
		},
		{
			Code:  "MSSQL1091",
			Name:  "MoveBlocked",
			Title: "Instance cannot leave a lost node",
			Summary: "spec.nodeLoss.action is Move, but the instance would stay down if its node were lost. " +
				"A move needs another suitable node. " +
				"It also needs storage that the old node cannot write to once the volumes are detached.",
			Steps: []Step{
				byHand("Provide what the move lacks, such as a second node or storage that can be detached",
					dependsOnError),
				do("If the storage cannot move, set spec.nodeLoss.action to Wait, and keep a standby",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{"kubectl describe storageclasses", "kubectl get volumeattachments"},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:  "MSSQL1014",
			Name:  "PreviousPodEndNotProven",
			Title: "Previous pod not confirmed stopped",
			Summary: "Nothing confirms that SQL Server in the replica's previous pod has stopped. " +
				"The operator starts no second server on the same volume, because that would corrupt the databases.",
			Steps: []Step{
				look("See the state of the node on which the previous pod ran", kubectlForCluster("get", "nodes")),
				byHand("Bring that node back. If it is Ready and the problem lasts, restart it", outsideKubernetes),
			},
			Do: []string{
				"If that node is certainly powered off: " +
					"kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
				nodeGone,
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForRepair,
				Pod:     PodWaits,
			},
		},
		{
			Code:    "MSSQL1015",
			Name:    "ServerDoesNotStart",
			Title:   "SQL Server does not start",
			Summary: "SQL Server exits at startup. The message quotes the last lines of its log.",
			Steps: []Step{
				look("Read the log of the failed start", plugin("logs", atServer, atReplica, "--previous")),
				do("If it names a setting or a lack of memory, correct spec.mssqlConf or spec.resources",
					kubectl("edit", atKind, atServer)),
				do("If the data volume is full, expand it", plugin("resize", atServer, "--storage", "SIZE")),
			},
			Do: []string{"If the log shows I/O errors, repair the storage."},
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
			Summary: "The spec requires that a secondary confirms each commit, but this SQL Server allows no such " +
				"requirement in a group with a witness (Msg 47108). If the group had the requirement first, the " +
				"witness cannot join. If the witness joined first, the requirement has no effect, so the primary " +
				"commits alone when its secondary is lost. The operator never lowers the requirement by itself.",
			Steps: []Step{
				do("If the witness cannot join, set spec.requiredSynchronizedSecondariesToCommit to 0 until it has",
					kubectl("edit", atKind, atServer)),
				do("To keep a witness that has joined, set spec.durability to Preferred, and remove "+
					"spec.requiredSynchronizedSecondariesToCommit",
					kubectl("edit", atKind, atServer)),
			},
			Do: []string{
				"To keep the requirement, replace the witness with a third synchronous replica. " +
					"docs/tasks/witness.md shows how to remove a witness.",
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
			Summary: "The spec has a witness and only one replica with data. " +
				"Microsoft does not support such a group, and it cannot fail over. " +
				"The operator does not add the witness, but keeps one that has already joined.",
			Steps: []Step{
				do("Add a SynchronousCommit replica to spec.replicas", kubectl("edit", atKind, atServer)),
				do("If the witness has not joined, remove it", plugin("scale", atServer, "--replicas", "1")),
			},
			Do: []string{
				"To remove a witness that has joined, first add a SynchronousCommit replica, because a second " +
					"replica must accept the removal. When the new replica is synchronized, scale to one replica, " +
					"which removes both it and the witness.",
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
			Summary: "A group on Standard edition is a basic availability group, which holds only one database. " +
				"The operator does not create, restore, import or add a second one.",
			Steps: []Step{
				do("Create another group, and add, import or restore the database there",
					plugin("create", "ag", "NEW_NAME", "--accept-eula", "--edition", "EDITION")),
				do("Remove the database from spec.databases of this group, if it is listed there",
					kubectl("edit", atKind, atServer)).then(),
			},
			Look: []string{"kubectl mssql database list NAME"},
			Do: []string{
				"If a SQLServerDatabase declares the database for this group, delete that object.",
				"If the database has data and backups, create the other group with --restore-from and " +
					"--restore-database. Drop the database here only after you have checked it there.",
				"To keep the database on one server, outside the group, set joinMode to Manual in its " +
					"SQLServerDatabase, and list it in spec.ignoredDatabases. After a failover, the new primary does " +
					"not have it.",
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
			Summary: "The resource was created again with another edition, and its volumes hold an availability " +
				"group that this edition cannot run. Standard edition runs only basic availability groups, and the " +
				"other editions run only full ones. SQL Server cannot convert between them.",
			Steps: []Step{
				byHand("Create the resource again with its earlier edition and replicas, and keep its volumes. "+
					"Follow \"Another edition\" in docs/tasks/upgrade-sql-server.md",
					inOwnSystems).interrupting("clients are disconnected meanwhile"),
			},
			Do: []string{
				"Do not delete the PVCs. docs/tasks/upgrade-sql-server.md has the steps.",
				"To change the edition, create a standby group with the new edition, and cut over to it. " +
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
			Summary: "The operator cannot be sure that an automatic failover of this basic availability group is " +
				"safe. There are two possible causes. The group may have no write lease, the timer in SQL Server " +
				"that stops a cut-off primary from writing. Or the witness does not receive the group's " +
				"configuration from the primary. The secondary still gets every commit, and switchovers and rollouts " +
				"work.",
			Steps: []Step{
				look("Check that a switchover on request is possible", plugin("failover", atServer, "--dry-run")),
				byHand("For automatic recovery, move to a group on Enterprise edition, or to an instance with "+
					"spec.nodeLoss.action Move. docs/tasks/disaster-recovery.md shows how",
					inOwnSystems),
			},
			Do: []string{
				"If the witness does not get the configuration, first rebuild the witness once: kubectl mssql reinit " +
					"NAME REPLICA",
				"If the problem stays, send a bug report with the version of SQL Server.",
				"When the primary is lost, follow the steps that this prints: kubectl mssql status NAME",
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
			Summary: "The name of the server in SQL Server differs from the name of its pod, usually because the " +
				"volume comes from another pod. The instance manager renames the server and restarts it, unless the " +
				"server is in an availability group under the other name.",
			Steps: []Step{
				look("See whether the instance manager can rename the server", plugin("logs", atServer, atReplica)),
				byHand("If the server is in a group under the other name, restore the pod's own volume",
					outsideKubernetes),
			},
			Do: []string{
				"The instance manager needs its sysadmin login to rename the server.",
				"If the pod's own volume is lost, rebuild the replica. That deletes its current volume, and copies " +
					"the databases again: kubectl mssql reinit NAME REPLICA",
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
			Summary: "The operator's login is rejected by a replica, or lacks a permission there.",
			Steps: []Step{
				do("Restart the pod, so that its instance manager sets up the login again",
					kubectl("delete", "pod", atReplica)).interrupting("writes stop if it is the primary"),
			},
			Do: []string{"Do not change the Secret NAME-operator yourself."},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicSetup,
			},
		},
		{
			Code:  "MSSQL1018",
			Name:  "CertificateFailed",
			Title: "Certificate error",
			Summary: "The Secret NAME-ca does not hold a usable certificate authority (CA), so the operator cannot " +
				"issue certificates.",
			Steps: []Step{
				byHand("Restore the Secret of the CA from your copy", inOwnSystems),
			},
			Do: []string{
				"Without a copy, delete the Secret to get a new CA. Each server uses the new CA after its next " +
					"restart, and clients then need the new ca.crt: kubectl delete secret NAME-ca",
			},
			Meaning: Meaning{
				Impact:  SpecRefused,
				EndedBy: v1alpha1.WaitsForUser,
			},
		},
		{
			Code:    "MSSQL1019",
			Name:    "ControllerError",
			Title:   "Operator error",
			Summary: "The operator has met an error, and could not complete all changes. It tries again by itself.",
			Steps: []Step{
				look("Read the errors of the operator", plugin("logs", atServer, "--level", "error")),
				do("If the error lasts, check the operator's permissions and the cluster, and repair what fails",
					plugin("check", atServer)),
			},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForOperator,
			},
		},
		{
			Code:  "MSSQL1020",
			Name:  "ServerHindered",
			Title: "Server restricted by its node or settings",
			Summary: "SQL Server runs, but something on its node, on its volumes or in its settings keeps it from " +
				"working as the spec asks. The message names the cause.",
			Steps: []Step{
				look("Read the log of the server", plugin("logs", atServer, atReplica)),
				byHand("Correct the cause on the node, on the volume or in the settings", dependsOnError),
			},
			Do: []string{
				"If the files of SQL Server were deleted, do not restart it, because all data is lost when it stops. " +
					"Back up every database first.",
				"A correction of the node or of a setting takes effect with a restart: " +
					"kubectl mssql restart NAME REPLICA",
			},
			Meaning: Meaning{
				Impact:  Impaired,
				EndedBy: v1alpha1.WaitsForRepair,
			},
		},
		{
			Code:  "MSSQL1040",
			Name:  "FilesOutsideVolumes",
			Title: "Database files outside the volumes",
			Summary: "A server has database files in a directory that is lost with its pod, such as /tmp. The " +
				"message names the files. The operator does not replace that pod, but a drain or the loss of the " +
				"node still destroys the files.",
			Steps: []Step{
				do("Back up these databases now, and restore them with MOVE to /var/opt/mssql/data",
					plugin("sql", atServer, "--replica", atReplica)),
				do("If spec.mssqlConf or an environment variable names that directory, remove the setting",
					kubectl("edit", atKind, atServer)).then(),
			},
			Do: []string{
				"If you do not need these databases, drop them.",
				"To discard the files and lose their data, restart: kubectl mssql restart NAME",
			},
			Meaning: Meaning{
				Impact:  Impaired,
				EndedBy: v1alpha1.WaitsForUser,
			},
		},
		{
			Code:  "MSSQL1021",
			Name:  "SettingsIgnored",
			Title: "Settings without effect",
			Summary: "Some settings of the spec have no effect, or only a partial one. The message names them, and " +
				"says why. The servers work either way.",
			Steps: []Step{
				do("Remove the setting, or change the setting that overrides it. Do not remove deletionProtection",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{"kubectl mssql status NAME -v"},
			Do: []string{
				"If the message names deletionProtection, the admission policy that enforces this field is missing. " +
					"A cluster administrator restores the policy with the tool that installed the operator, such as: " +
					"kubectl mssql upgrade",
			},
			Meaning: Meaning{
				Standing: Warning,
				EndedBy:  v1alpha1.WaitsForUser,
			},
		},
	}
}
