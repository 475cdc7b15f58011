package reasons

// calm: nothing is wrong, or a change is in progress.
func calm() []Entry {
	follow := []string{"kubectl mssql status NAME -w"}
	nothing := []string{"No action needed."}
	wait := []string{"No action needed: the operator continues by itself."}
	return []Entry{
		{
			"MSSQL0001", "AllGood", "All replicas healthy",
			"Every replica is synchronized, and another one can take over if the primary is lost.", nil, nothing,
		},
		{"MSSQL0002", "AsExpected", "As expected", "The state matches the spec.", nil, nothing},
		{"MSSQL0003", "NotBlocked", "Nothing is blocked", "No failover and no recovery of a replica is blocked.", nil, nothing},
		{"MSSQL0004", "ResizeComplete", "Volumes resized", "Every volume has at least the size that the spec asks for. The message names larger ones, and the PVCs of removed volumes.", nil, nothing},
		{"MSSQL0011", "Initializing", "Creating the group", "The operator is creating the availability group.", follow, wait},
		{"MSSQL0012", "NotInitialized", "Not created yet", "The availability group does not exist yet.", follow, wait},
		{"MSSQL0013", "Starting", "Servers starting", "The servers are starting.", follow, wait},
		{
			"MSSQL0014", "ResizeInProgress", "Volumes growing", "Data volumes are growing. The message names each one and what it is waiting for.",
			[]string{"kubectl describe pvc data-REPLICA"},
			[]string{
				"No action needed: the operator continues by itself.",
				"Some CSI drivers grow the file system only when the volume is mounted. The operator then replaces the pod after three minutes, secondaries first.",
				"If the message quotes an error of the CSI driver, fix its cause. A driver that cannot expand a volume in use needs a new group on another StorageClass.",
			},
		},
		{
			"MSSQL0015", "Paused", "Paused",
			"The annotation kubectl-mssql.io/paused stops all changes by the operator. The servers keep running.",
			[]string{"kubectl mssql status NAME"},
			[]string{
				"Resume when the work is done: kubectl mssql resume NAME",
				"Until then there is no failover and no repair, and pods that terminate are not recreated.",
			},
		},
		{
			"MSSQL0016", "RolloutInProgress", "Rollout in progress",
			"The operator is replacing pods one at a time: secondaries first, the primary last.", follow, wait,
		},
		{
			"MSSQL0017", "RolloutWaits", "Rollout waiting", "Some pods are outdated, and the message says why the next one cannot be replaced yet.", follow,
			[]string{"Remove the cause in the message. To correct a bad change, change the spec again."},
		},
		{
			"MSSQL0019", "RestartScheduled", "Restart waits for its window",
			"A change of an instance needs a restart, and is not applied until spec.restartWindow opens. The server runs with its previous settings.", follow,
			[]string{"Wait, or apply the change now with the restart command in the message. The server is down while it restarts."},
		},
		{"MSSQL0018", "RolloutComplete", "Rollout complete", "Every pod is up to date with the spec.", nil, nothing},
		{
			"MSSQL0041", "NodeDraining", "Node is being drained",
			"A pod is on a node that is cordoned, or that an autoscaler is about to remove. The operator moves the primary to a replica on a node that stays.", follow, nothing,
		},
		{
			"MSSQL0042", "DrainWaits", "Drain blocked",
			"The primary cannot leave a node that is being drained, or the disruption budget allows no eviction. The message says why. No data is at risk. The operator blocks evictions for at most 10 minutes for one cause, but always protects the last synchronized replica.",
			[]string{"kubectl mssql status NAME -v", "kubectl describe pdb NAME"},
			[]string{
				"Wait, or fix the replica that the message names.",
				"If the primary moves only on request: kubectl mssql failover NAME --to REPLICA",
				"To call off the drain: kubectl uncordon NODE",
				"To take the pod off its node at once, even if writes stop: kubectl delete pod REPLICA",
			},
		},
	}
}

// nodeGone is for clouds that delete the Node with the machine: there is nothing left to taint.
const nodeGone = "If the Node no longer exists and its machine is certainly gone: kubectl annotate pvc data-REPLICA kubectl-mssql.io/last-pod-"

// environment: the spec, its Secrets, the cluster around it.
func environment() []Entry {
	status := []string{"kubectl mssql status NAME -v"}
	return []Entry{
		{
			"MSSQL1001", "NotConfigured", "Configuration incomplete", "An object or setting in the spec is missing or cannot be used.", status,
			[]string{"Correct what the message names. Its reason has a code of its own."},
		},
		{
			"MSSQL1002", "BootstrapAttemptsUsedUp", "Group could not be created",
			"A step of creating the availability group failed three times. The message names the step and the error.",
			[]string{"kubectl mssql logs NAME --level error"},
			[]string{
				"Remove the cause.",
				`Then start again: kubectl annotate sqlag NAME kubectl-mssql.io/request='{"id":"again-1","kind":"rebootstrap"}' --overwrite`,
			},
		},
		{
			"MSSQL1088", "ReplicaNotJoined", "Secondary does not join",
			"The availability group exists, but SQL Server has refused three times to let a secondary join. The message has its last error. The operator keeps trying, at least every 10 minutes.",
			[]string{"kubectl mssql logs NAME --level error"},
			[]string{
				"Remove the cause. Msg 47106 and 41158 usually mean that the replicas cannot reach each other's spec.endpointPort: check NetworkPolicies and DNS.",
				`To try again at once: kubectl annotate sqlag NAME kubectl-mssql.io/request='{"id":"again-1","kind":"rebootstrap"}' --overwrite`,
			},
		},
		{"MSSQL1003", "InvalidSpec", "Invalid spec", "The operator cannot apply the spec. The message names the field.", status, []string{"Correct the field."}},
		{
			"MSSQL1004", "InvalidAnnotation", "Invalid annotation", "An annotation of the resource cannot be read. The message names it.", status,
			[]string{"Correct the annotation, or remove it: kubectl annotate sqlag NAME KEY-"},
		},
		{
			"MSSQL1005", "SecretMissing", "Secret missing",
			"A Secret that the spec refers to, or the Secret with the password of sa, does not exist. Servers that have a password keep it.", []string{"kubectl get secrets"},
			[]string{
				"For a new group or instance, create the Secret, or leave the field out: the operator then creates one.",
				"Otherwise restore the Secret, or create it again. The login gets the password that you put into it.",
				"A pod that has been running since before the loss still has the password of sa: kubectl exec REPLICA -c mssql -- cat /etc/kubectl-mssql/sa/password",
			},
		},
		{
			"MSSQL1006", "SecretKeyMissing", "Secret key missing", "A Secret exists, but does not have the key that the spec refers to.",
			[]string{"kubectl describe secret SECRET"},
			[]string{"Add the key to the Secret, or correct the key in the spec."},
		},
		{
			"MSSQL1007", "WeakPassword", "Password too weak",
			"SQL Server does not accept the password of sa or of a login. It needs 8 to 128 characters from three of these classes: uppercase letters, lowercase letters, digits, symbols.",
			nil,
			[]string{"Change the password in the Secret."},
		},
		{
			"MSSQL1025", "InvisibleCharacter", "Invisible character in a password",
			"The password of sa or of a login has a byte order mark, a space at one end, or another character that " +
				"an editor does not show. SQL Server has it as part of the password, so the password fails when a " +
				"person types it. The operator does not remove it, because applications read the same Secret.",
			nil,
			[]string{
				"Run the command in the message, or write the password into the Secret again as one line of UTF-8. " +
					"If Git or a vault has the Secret, correct it there.",
				"The login then gets the corrected password. Restart applications that have read the old one.",
			},
		},
		{
			"MSSQL1008", "ImagePullFailed", "Image cannot be pulled", "The node cannot pull the container image.", []string{"kubectl describe pod REPLICA"},
			[]string{"Correct spec.image, or name a pull secret in spec.imagePullSecrets that exists in the group's namespace. The operator then replaces the pod."},
		},
		{
			"MSSQL1009", "ContainerConfigError", "Container cannot be created",
			"The kubelet cannot create the container, usually because a Secret or ConfigMap is missing.",
			[]string{"kubectl describe pod REPLICA"},
			[]string{"Create the object that the message names."},
		},
		{
			"MSSQL1010", "Unschedulable", "No suitable node", "The scheduler found no node for the pod.",
			[]string{"The message quotes the scheduler: too little memory, no amd64 node, a taint, or a volume in another zone."},
			[]string{"Add a suitable node, lower the resource requests, or correct spec.nodeSelector, spec.tolerations or spec.affinity."},
		},
		{
			"MSSQL1011", "VolumePending", "Volume not ready", "The data volume is not bound yet.", []string{"kubectl describe pvc data-REPLICA"},
			[]string{
				"Check that the StorageClass exists and can provision volumes where the pod may run.",
				"If the PVC has no StorageClass, make one the cluster's default, or create the group again with spec.storage.storageClassName.",
				"If the PVC has the wrong StorageClass, create the group again with the right one, then delete the PVC while it is Pending: kubectl delete pvc data-REPLICA",
			},
		},
		{
			"MSSQL1012", "ExpansionUnsupported", "Volumes cannot be resized",
			"The StorageClass does not allow volume expansion, or a quota refuses the larger size. The operator tries again until the cause is gone.",
			[]string{"kubectl get storageclass", "kubectl describe resourcequota"},
			[]string{
				`If the CSI driver supports expansion, allow it: kubectl patch storageclass CLASS -p '{"allowVolumeExpansion":true}'`,
				"If a quota refuses the size, have its requests.storage raised. The operator tries again within five minutes.",
				"If the volume is a directory of the node, as with the provisioner local-path, free space on that node.",
				"Otherwise create a new group on another StorageClass and move the data.",
			},
		},
		{
			"MSSQL1013", "NameTaken", "Name already in use", "An object with a name that the operator needs exists and belongs to another owner.", status,
			[]string{"Remove that object, or choose another name."},
		},
		{
			"MSSQL1090", "Moving", "Instance is leaving a lost node",
			"The instance's node is lost. The operator deletes the pod, and starts another when Kubernetes has detached the volumes. That takes about eight minutes.",
			[]string{"kubectl get nodes", "kubectl get volumeattachments"},
			[]string{
				"Wait. Never remove the finalizer of a VolumeAttachment: two servers could destroy the volume.",
				"If the machine is certainly powered off, the message has the command that ends the wait.",
			},
		},
		{
			"MSSQL1091", "MoveBlocked", "Instance cannot leave a lost node",
			"spec.nodeLoss.action is Move, but the instance would stay down. A move needs another node, and volumes whose detach cuts the old node off.",
			[]string{"kubectl describe storageclasses", "kubectl get volumeattachments"},
			[]string{"Remove the cause that the message names.", "If the storage cannot move, set spec.nodeLoss.action to Wait, and keep a standby."},
		},
		{
			"MSSQL1014", "PreviousPodEndNotProven", "Previous pod not confirmed stopped",
			"The replica's previous pod is gone, but nothing confirms that SQL Server stopped. The operator starts no second server on the volume: it would corrupt the databases.",
			[]string{"kubectl get nodes"},
			[]string{
				"Bring the node of the previous pod back.",
				"If that node is certainly powered off: kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
				nodeGone,
			},
		},
		{
			"MSSQL1015", "ServerDoesNotStart", "SQL Server does not start", "SQL Server exits at startup. The message quotes its last lines.",
			[]string{"kubectl mssql logs NAME REPLICA --previous"},
			[]string{"Fix the cause in the message: memory, disk, or a setting in spec.mssqlConf."},
		},
		{
			"MSSQL1016", "ServerNameMismatch", "Wrong server name",
			"The server's name differs from the pod's name, usually because the volume comes from another pod.",
			[]string{"kubectl mssql logs NAME REPLICA"},
			[]string{
				"Wait: the instance manager corrects the name and restarts SQL Server. It needs its sysadmin login for that.",
				"It cannot if the server is in a group under the other name. Restore the pod's own volume, or run: kubectl mssql reinit NAME REPLICA",
			},
		},
		{
			"MSSQL1017", "LoginFailed", "Operator cannot log in", "A replica rejects the operator's login.", nil,
			[]string{
				"Restart the pod, the instance manager then sets the login's password again: kubectl delete pod REPLICA",
				"Do not change the Secret NAME-operator yourself.",
			},
		},
		{
			"MSSQL1018", "CertificateFailed", "Certificate error", "A certificate cannot be created or read. The message names it.", nil,
			[]string{"Delete the Secret, the operator then creates a new certificate: kubectl delete secret REPLICA-tls"},
		},
		{
			"MSSQL1019", "ControllerError", "Operator error", "The operator could not complete all changes. It retries automatically.",
			[]string{"kubectl mssql logs NAME --level error"},
			[]string{"If the error persists, check the operator's permissions and the cluster: kubectl mssql check"},
		},
		{
			"MSSQL1020", "ServerHindered", "Server restricted by its node or settings",
			"A server runs, but its node or a setting keeps it from working as the spec asks. The message names the cause.", status,
			[]string{"Follow the message, then restart the server: kubectl mssql restart NAME REPLICA"},
		},
		{
			"MSSQL1040", "FilesOutsideVolumes", "Database files outside the volumes",
			"A server has files of databases in a place that is lost with its pod, such as /tmp. The operator does not replace that pod by itself, but a drain or the loss of the node does. The message names the files.", status,
			[]string{
				"Back up the databases now. Then restore them with MOVE to /var/opt/mssql/data, or drop them if they are not needed.",
				"Remove the setting of mssqlConf or the variable that names the place.",
				"To give the files up: kubectl mssql restart NAME",
			},
		},
		{
			"MSSQL1021", "SettingsIgnored", "Settings without effect",
			"The spec has settings that do nothing in this group, or less than they say. The message names them and why.", status,
			[]string{"Remove these settings, or change the one that leaves them without effect. The group works either way."},
		},
	}
}
