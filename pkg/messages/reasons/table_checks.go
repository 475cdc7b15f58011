package reasons

// checks: what `check` looks at. 50 before an installation, 51 the installation, 52 a group.
func checks() []Entry {
	return []Entry{
		{
			"MSSQL5001", "APIServerUnreachable", "API server not reachable",
			"The API server of the kubeconfig does not respond, or rejects your credentials. Nothing could be checked.",
			[]string{"kubectl cluster-info"},
			[]string{"Check the server, --context and --kubeconfig with: kubectl cluster-info"},
		},
		{
			"MSSQL5002", "KubernetesTooOld", "Kubernetes too old", "The CRDs use validation rules that this version of Kubernetes does not support.",
			nil,
			[]string{"Upgrade the cluster to the version in the message, or newer."},
		},
		{
			"MSSQL5003", "LocalClockOff", "Local clock wrong",
			"This machine's clock differs from the API server's clock. Ages on the plugin's screens are wrong by the difference, and client certificates may seem not valid yet. The operator does not depend on this clock.",
			nil,
			[]string{"Synchronize this machine's clock with NTP."},
		},
		{
			"MSSQL5004", "NodeClockOff", "Node clock wrong",
			"A node's clock differs from the API server's clock. New certificates may seem not valid yet on that node, and its log times are wrong. Failover is not affected: the operator never compares the clocks of two machines.",
			[]string{"kubectl mssql check --pre"},
			[]string{"Synchronize the node's clock with NTP."},
		},
		{
			"MSSQL5005", "NoNodeForSQLServer", "No node for SQL Server",
			"SQL Server runs on amd64 only, and the cluster has no amd64 node that is ready and schedulable.",
			nil,
			[]string{"Add an amd64 node."},
		},
		{
			"MSSQL5006", "TooLittleMemory", "Too little memory", "SQL Server needs at least 2000 MB of memory, and no amd64 node has that much allocatable memory.",
			nil,
			[]string{"Add a node with at least 2 GiB of allocatable memory for each server."},
		},
		{
			"MSSQL5007", "NoStorageClass", "No default StorageClass",
			"The cluster has no default StorageClass. Without one, every group must name a StorageClass, or its volumes stay Pending.",
			[]string{"kubectl get storageclass"},
			[]string{"Make a StorageClass the default, or name one when you create a group: kubectl mssql create ag NAME --storage-class CLASS --accept-eula"},
		},
		{
			"MSSQL5008", "ClassCannotExpand", "StorageClass without expansion",
			"The StorageClass does not allow volume expansion, so `resize --storage` is refused for servers with such volumes.",
			nil,
			[]string{"Use a StorageClass with allowVolumeExpansion: true."},
		},
		{
			"MSSQL5009", "PermissionMissing", "Permission missing", "You do not have a permission that the command needs. The message names the verb and the resource.",
			[]string{"kubectl auth can-i VERB RESOURCE -n NAMESPACE"},
			[]string{"Ask a cluster administrator for the permission, or to run the command."},
		},
		{
			"MSSQL5010", "ManagedByAnotherTool", "Managed by another tool",
			"Helm, OLM, Argo CD or Flux manages the operator, and would undo the changes of `install` and `upgrade`.",
			nil,
			[]string{"Change the operator's version with that tool. The message says how."},
		},
		{
			"MSSQL5011", "DefinitionConflict", "CRD conflict", "Another tool manages the CRDs, or they have versions that this plugin does not know.",
			nil,
			[]string{"Use the newer version of the plugin, or the tool that manages the CRDs."},
		},
		{
			"MSSQL5012", "OtherOperator", "Two operators for a namespace",
			"Another operator watches the same namespaces. Both change the same pods and undo each other's changes. The data stays safe.",
			nil,
			[]string{"Uninstall one of the operators, or give them different --watch-namespaces."},
		},
		{
			"MSSQL5013", "NamespaceMissing", "Namespace missing", "The namespace does not exist or is being deleted, so nothing can be created in it.",
			nil,
			[]string{"Create the namespace. If it is being deleted, wait until it is gone."},
		},
		{
			"MSSQL5014", "OpenShift", "OpenShift permissions missing",
			"Up to release 0.2.0, the pods of the operator and of SQL Server set their own user ID, which OpenShift rejects. Upgrade the operator; until then, their namespaces must be allowed to use the security context constraints nonroot-v2.",
			[]string{"oc adm policy who-can use scc nonroot-v2"},
			[]string{"Ask an administrator to run the command in the message, for the operator's namespace and each namespace with groups. The pods need no privileged constraints."},
		},
		{
			"MSSQL5099", "NotSeen", "Check skipped", "A check could not run, so its result is unknown. The message says what was denied.",
			nil,
			[]string{"Ask for the permission in the message, or check it yourself."},
		},
		{
			"MSSQL5101", "OperatorNotInstalled", "Operator not installed", "The cluster has no Deployment of the operator.",
			nil,
			[]string{"Run `make deploy REGISTRY=YOUR-REGISTRY` in a checkout.", "Or, with an image of the operator: kubectl mssql install --image IMAGE"},
		},
		{
			"MSSQL5102", "VersionSkew", "Plugin and operator versions differ",
			"The plugin and the operator may be one minor version apart. Beyond that, requests may be refused, and values may be missing on the screen.",
			[]string{"kubectl mssql version"},
			[]string{"If the plugin is older, install the plugin of the operator's version.", "If the operator is older: kubectl mssql upgrade"},
		},
		{
			"MSSQL5103", "DefinitionMissing", "CRD missing", "The API server does not serve availability groups or instances, because a CRD is missing or not established.",
			[]string{"kubectl describe crd sqlserveravailabilitygroups.kubectl-mssql.io"},
			[]string{"If the operator is installed, apply the CRDs again: kubectl mssql upgrade", "Otherwise see: kubectl mssql explain OperatorNotInstalled"},
		},
		{
			"MSSQL5104", "StoredVersionLost", "Stored version not defined",
			"Objects are stored in a version that the CRD does not define (status.storedVersions). The next upgrade would lose them.",
			nil,
			[]string{"Rewrite all objects, then remove the version from status.storedVersions."},
		},
		{
			"MSSQL5105", "PodsNotReady", "Operator not ready",
			"No controller of the operator is ready, so there is no automatic failover, and changes of a spec have no effect. The servers keep running.",
			[]string{"kubectl get pods -A -l app.kubernetes.io/part-of=kubectl-mssql"},
			[]string{"Fix the cause in the message. For details: kubectl -n NAMESPACE describe pods"},
		},
		{
			"MSSQL5106", "NobodyLeads", "No leader", "No controller is the leader: the leader Lease is missing, or no controller has renewed it.",
			nil,
			[]string{"Collect the controllers' logs: kubectl mssql report NAME"},
		},
		{
			"MSSQL5107", "OperatorRoleIncomplete", "Operator permissions missing",
			"The operator's role lacks permissions that this version needs, so some of its requests are denied.",
			nil,
			[]string{"Run `kubectl mssql upgrade` as a cluster administrator."},
		},
		{
			"MSSQL5108", "SettingsUnknown", "Installation options unknown", "The installation has no record of its options, so `upgrade` cannot repeat them.",
			nil,
			[]string{"Run `kubectl mssql upgrade` once with the same flags as before."},
		},
		{
			"MSSQL5109", "DeprecatedAPIVersion", "Deprecated API version", "A client writes objects in an API version that will be removed.",
			nil,
			[]string{"Change the apiVersion in your manifests and pipelines. The message names the clients."},
		},
		{
			"MSSQL5110", "DefinitionOutdated", "CRD out of date",
			"A CRD is older than the operator, and the API server drops the fields that it does not know: settings in them have no effect, and the operator cannot store its own data in them. Servers and failover work as with the older version.",
			[]string{"kubectl mssql version", "kubectl get crd sqlserveravailabilitygroups.kubectl-mssql.io --show-managed-fields -o yaml"},
			[]string{"Run `kubectl mssql upgrade`, or upgrade the installation that owns the CRDs, such as the Helm release without `crds: false`."},
		},
		{
			"MSSQL5201", "NotWell", "Unhealthy", "The operator reports a problem with a group or an instance. The message quotes it.",
			nil,
			[]string{"See the causes and the next commands: kubectl mssql status NAME"},
		},
		{
			"MSSQL5202", "NoTakeOver", "No failover candidate", "No replica can take over. If the primary is lost now, writes stop until a replica is back or a person acts.",
			nil,
			[]string{"See which rule refuses each replica: kubectl mssql failover NAME --dry-run"},
		},
		{
			"MSSQL5203", "LeaseMissing", "Primary Lease missing",
			"The Lease that records the primary is missing or unreadable. Without it the primary stops accepting writes. The operator recreates it for the replica that reports PRIMARY.",
			[]string{"kubectl get lease NAME-primary -o yaml"},
			[]string{"If the Lease does not come back, see the operator's log: kubectl mssql logs NAME --level error"},
		},
		{
			"MSSQL5204", "LeaseNotRenewed", "Primary Lease not renewed", "The primary does not renew its Lease: its instance manager cannot reach the API server, or the primary is down.",
			nil,
			[]string{"See which of the two it is: kubectl mssql status NAME"},
		},
		{
			"MSSQL5205", "NoWriteLease", "No write lease",
			"The group has no working write lease (Msg 47116). If the primary does not respond, the operator cannot wait until it stops writing; it must confirm that the server stopped.",
			nil,
			[]string{
				"If the primary's node is powered off: kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
				nodeGone,
				"For the long term, create a new group on a newer SQL Server and move the data.",
			},
		},
		{
			"MSSQL5206", "CertificateEnds", "Certificate expires soon",
			"The operator renews certificates in the last third of their life. This one is closer to its end and has not been renewed.",
			nil,
			[]string{
				"See the operator's log: kubectl mssql logs NAME --level error",
				"A server uses a new certificate for client connections after a restart: kubectl mssql restart NAME",
			},
		},
		{
			"MSSQL5207", "VolumeNotInOrder", "Volume unhealthy", "A data volume is not bound, or cannot grow.",
			nil,
			[]string{"See the cause in the events of the PVC: kubectl describe pvc data-REPLICA"},
		},
		{
			"MSSQL5208", "BudgetMissing", "Evictions not limited", "The group has no PodDisruptionBudget, so a drain may evict several replicas at once.",
			nil,
			[]string{"The operator creates the budget. If it does not, see its log: kubectl mssql logs NAME --level error"},
		},
		{
			"MSSQL5209", "ReplicasShareNode", "Replicas share a node", "Several replicas run on one node. If that node is lost, so are they, and perhaps the quorum.",
			[]string{"kubectl get pods -o wide"},
			[]string{
				"If a node is free, status names the replica that can move there: kubectl mssql restart NAME REPLICA",
				"Add nodes, or remove what keeps the scheduler from spreading the pods: affinity, a node selector, or the zones of the volumes.",
			},
		},
		{
			"MSSQL5210", "RestoreSecretMissing", "Secret for a restore missing",
			"The certificate authority and the passwords exist only in Secrets, and one of them is missing. A restored volume cannot be used without it.",
			nil,
			[]string{"Restore the Secret from a backup, and include the Secrets in the message in your backups."},
		},
		{
			"MSSQL5211", "NamespaceNotWatched", "Namespace not watched",
			"No operator watches this namespace, so there is no automatic failover, and changes of a spec have no effect.",
			nil,
			[]string{"Add the namespace to --watch-namespaces of an operator, or install an operator for it."},
		},
		{
			"MSSQL5212", "EditionNotForProduction", "Edition not for production",
			"The Developer editions are licensed for development and testing only. Evaluation expires after 180 days. Standard, Web and Express cannot run the availability groups of this operator.",
			nil,
			[]string{
				"For production, create a group with --edition Enterprise or --edition EnterpriseCore. A standalone instance can also have --edition Standard.",
				"spec.edition is immutable. To change it, delete the group or instance and apply it again with the new edition. The data stays on its volumes, and the servers are down in between.",
			},
		},
		{
			"MSSQL5213", "NoMemoryLimit", "No memory limit",
			"Without a limit, SQL Server can use 80 % of its node's memory, and its pod is among the first that the kubelet evicts.",
			nil,
			[]string{"Set a limit: kubectl mssql resize NAME --memory SIZE", "On nodes that run nothing else, you can set memory.memorylimitmb in spec.mssqlConf instead."},
		},
		{
			"MSSQL5214", "SingleReplica", "Only one replica", "The group has one replica, so it cannot fail over when that server or its node is lost.",
			nil,
			[]string{"Add replicas: kubectl mssql scale NAME --replicas 3"},
		},
		{
			"MSSQL5215", "NoAlerts", "Alerts not installed",
			"The PrometheusRule with the operator's alerts does not exist. Unless you monitor the servers in another way, no alert tells you that writes are down or that a volume is filling.",
			[]string{"kubectl get prometheusrules -A"},
			[]string{
				"Install the Prometheus operator, if the cluster does not have it.",
				"Add the alerts: kubectl mssql upgrade --monitoring",
				"If Helm manages the operator, set monitoring: true in its values instead.",
			},
		},
		{
			"MSSQL5216", "NoEvictionAllowed", "No pod can be evicted",
			"The PodDisruptionBudget allows no eviction of a ready pod now, so a drain waits. Either a pod is not ready, or a synchronous replica is catching up and could not take over. For a replica that is catching up, the operator holds evictions for at most 10 minutes after all pods are ready.",
			[]string{"kubectl mssql status NAME", "kubectl describe pdb NAME"},
			[]string{"Wait until every replica is synchronized, or fix the replica that status names."},
		},
		{
			"MSSQL5217", "LogDiscarded", "Nothing can be restored",
			"spec.backup.mode is DiscardLog. The operator takes no backups, and discards the transaction log so that it does not fill the volume. That suits data that you can create again.",
			nil,
			[]string{"To take backups: kubectl mssql backup configure NAME --backup-store s3://BUCKET/PREFIX --backup-secret SECRET"},
		},
		{
			"MSSQL5218", "RecoveryKeyNotSaved", "Recovery key not saved",
			"The recovery key opens the logins, jobs and certificates in the backup store. No user has recorded that a copy exists outside the cluster. If the key is lost with the cluster, encrypted backups and databases that use TDE cannot be restored, and logins lose their passwords. Declared encryption therefore waits, and a new server with spec.backup.encryption takes no backups.",
			nil,
			[]string{"Print the key, and store it outside the cluster and the backup store: kubectl mssql backup key NAME", "Then record that: kubectl mssql backup key NAME --saved"},
		},
		{
			"MSSQL5219", "StoreUnencrypted", "Backups travel unencrypted",
			"The URL of the backup store begins with http://. Anyone who can read the network traffic gets the contents of the databases, and an Azure SAS token too.",
			nil,
			[]string{"Give the store a certificate, and use https in its URL. If no public CA has signed the certificate, name the CA in caConfigMapRef."},
		},
		{
			"MSSQL5220", "IntegrityUnchecked", "No recent integrity check",
			"Neither a restore test nor DBCC CHECKDB on the primary has covered a database in 14 days, or the primary does not report that. Damage can stay unnoticed until the last intact backup has expired.",
			nil,
			[]string{"Run DBCC CHECKDB on the primary in a weekly job; PHYSICAL_ONLY is faster.", "Or raise spec.backup.restoreTest.maxSize, and run: kubectl mssql backup test NAME"},
		},
		{
			"MSSQL5230", "BeyondEdition", "More resources than the edition uses",
			"The servers get more CPU or memory than their edition uses. The limit for memory applies to the buffer pool, so this is reported from one and a half times that limit. Enterprise stands for the license by server and CAL, which ends at 20 cores; EnterpriseCore has no limit.",
			nil,
			[]string{"Give the servers less: kubectl mssql resize NAME --cpu CPUS --memory SIZE", "Or change to a higher edition: docs/tasks/upgrade-sql-server.md says how."},
		},
		{
			"MSSQL5231", "AutoClose", "Database with AUTO_CLOSE",
			"SQL Server closes such a database after its last session, and clears the plan cache of the whole server each time. The operator's backups open it every 30 seconds, and several checks skip it. Express gives the option to each new database; the operator turns it off in those that it creates or restores.",
			nil,
			[]string{"Run for each database: ALTER DATABASE … SET AUTO_CLOSE OFF"},
		},
		{
			"MSSQL5232", "MovingTag", "Image tag that moves",
			"A tag such as 2025-latest, the default of spec.image, names each new build. A pod on another node can " +
				"pull a newer build and upgrade the databases, and replicas can run different builds.",
			[]string{"kubectl mssql status NAME"},
			[]string{
				"Set spec.image to the tag of one cumulative update, at least as new as the newest build that runs. " +
					"This restarts the servers.",
			},
		},
		{
			"MSSQL5250", "ServicePrincipalMissing", "Name missing from the keytab",
			"A client asks Active Directory for a ticket for MSSQLSvc/HOST:PORT, with the host and port of its connection string. Windows logins fail under a name that the keytab lacks in its newest key version. Names that no client uses can stay missing.",
			[]string{"kubectl mssql check NAME"},
			[]string{"Register the name for the account of spec.activeDirectory, and for no other. Then add it to the keytab in your Secret."},
		},
		{
			"MSSQL5251", "AccountLookUpFails", "Server does not find its account",
			"The pod finds no domain controller, or SQL Server cannot look up its own account in Active Directory. It cannot create or copy Windows logins, and they may not be able to log in. SQL logins and failovers are not affected.",
			[]string{"kubectl mssql logs NAME"},
			[]string{
				"Unless the DNS of the pods has the SRV records of the domain, name the controllers in spec.activeDirectory.domainControllers. hostAliases cannot supply such records.",
				"If the short name of the domain is not the first part of the realm, set spec.activeDirectory.shortName.",
				"Check that the pod resolves the domain, its short name and the addresses of its controllers, and reaches ports 88, 389 and 3268 of those.",
				"Check that the clocks differ by less than five minutes, and that the account is not locked.",
				"If the password has changed before the keytab, add the new key version and run: kubectl mssql restart NAME",
			},
		},
	}
}
