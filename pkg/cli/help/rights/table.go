package rights

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// needsByVerb returns the permissions of every verb. A new verb needs a row here: tests/integration/cli fails without
// one, and also when a verb sends a request that its row does not allow.
func needsByVerb() map[string]Need {
	return map[string]Need{
		"install": {
			Level: Install,
			Rules: slices.Concat(installRules("create", "patch"), preflightRules(), oldPodRules(), pushRules()),
		},
		"upgrade": {
			Level: Install,
			Rules: append(
				slices.Concat(installRules("create", "patch", "list", "delete"), oldPodRules(), pushRules()),
				optional(rule("show events about a controller that does not start", "", "events", AtOperator, "list")),
			),
		},
		"uninstall": {Level: Install, Rules: append(crdUserRules(), installRules("list", "delete")...)},
		"check":     {Level: View, Rules: append(preflightRules(), checkRules()...)},
		"report":    {Level: Data, Rules: reportRules()},
		"version": {
			Level: View,
			Rules: []Rule{
				optional(rule("find operators and their versions", apps, "deployments", InCluster, "get", "list")),
				optional(rule("read the options of their installation", "", "configmaps", AtOperator, "get")),
				optional(rule("read the stored versions of the CRDs",
					"apiextensions.k8s.io", "customresourcedefinitions", InCluster, "get")),
				optional(rule("read the SQL Server build of each group", v1alpha1.Group, groups, InCluster, "list")),
				optional(rule("read the SQL Server build of each instance",
					v1alpha1.Group, instances, InCluster, "list")),
				optional(rule("read the versions of the instance managers", "", "pods", InNamespace, "list")),
				atLevel(Install, optional(rule("the same in all namespaces", "", "pods", InCluster, "list"))),
			},
		},
		"create ag": {
			Level: Operate,
			Rules: append(slices.Concat(freeNameRules(), cpuLimitRules(), backupStoreRules(), newServerSecretRules()),
				rule("create the group", v1alpha1.Group, groups, InNamespace, "create"),
				rule("wait until it is healthy", v1alpha1.Group, groups, InNamespace, "get"),
				optional(rule("tell at once that an image cannot be pulled", "", "pods", InNamespace, "list")),
			),
		},
		"create instance": {
			Level: Operate,
			Rules: append(slices.Concat(freeNameRules(), cpuLimitRules(), backupStoreRules(), newServerSecretRules()),
				rule("create the instance", v1alpha1.Group, instances, InNamespace, "create"),
				rule("wait until it is running", v1alpha1.Group, instances, InNamespace, "get"),
				optional(rule("warn of volumes that cannot move",
					"storage.k8s.io", "storageclasses", InCluster, "list")),
				optional(rule("tell at once that an image cannot be pulled", "", "pods", InNamespace, "list")),
			),
		},
		"status": {
			Level: View,
			Rules: []Rule{
				readGroup("get", "list"),
				optional(readInstance("get", "list")),
				optional(rule("read the age of the pods, and why they are not running",
					"", "pods", InNamespace, "list")),
				optional(rule("read which replica accepts writes, and the operation in progress",
					"coordination.k8s.io", "leases", InNamespace, "get")),
				optional(rule("read queues, lag and seeding from the instance managers",
					"", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(),
				atLevel(Data, webSocketRule()),
				optional(rule("check where the write Service routes to",
					"discovery.k8s.io", "endpointslices", InNamespace, "list")),
				optional(rule("detect that no operator is running", apps, "deployments", InCluster, "list")),
				optional(rule("detect that the operator does not respond",
					"coordination.k8s.io", "leases", InCluster, "get")),
				leaseAgesRule(),
				optional(rule("name the taints that keep pods from nodes", "", "nodes", InCluster, "list")),
				atLevel(Data,
					optional(rule("see whether the recovery key is saved; only the metadata of its Secret is read",
						"", "secrets", InNamespace, "get"))),
				optional(rule("show the imports and problems of databases",
					v1alpha1.Group, databases, InNamespace, "list")),
				optional(rule("show the problems of logins", v1alpha1.Group, logins, InNamespace, "list")),
				optional(rule("-v: read how many pods can be evicted",
					"policy", "poddisruptionbudgets", InNamespace, "get")),
				optional(rule("detect that the operator cannot write the status; -vv: read events",
					"", "events", InNamespace, "list")),
			},
		},
		"dashboard": {Level: View, Rules: dashboardRules()},
		"list": {
			Level: View,
			Rules: []Rule{
				readGroup("list"),
				optional(readGroup("get")),
				optional(readInstance("get", "list")),
				optional(rule("ask the instance managers for the possible loss", "", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(),
				atLevel(Data, webSocketRule()),
				optional(rule("show the problems of databases", v1alpha1.Group, databases, InNamespace, "list")),
				statusNoticeRule(), leaseAgesRule(),
				optional(rule("show the problems of logins", v1alpha1.Group, logins, InNamespace, "list")),
				optional(rule("detect that no operator is running", apps, "deployments", InCluster, "list")),
				optional(rule("detect that the operator does not respond",
					"coordination.k8s.io", "leases", InCluster, "get")),
			},
		},
		"history": {Level: View, Rules: []Rule{readGroup("get"), optional(readInstance("get"))}},
		"events": {
			Level: View,
			Rules: []Rule{
				optional(readGroup("get", "list")),
				optional(readInstance("get", "list")),
				rule("read events", "", "events", InNamespace, "list"),
				optional(rule("find the operator", apps, "deployments", InCluster, "list")),
				optional(rule("read its events", "", "events", AtOperator, "list")),
			},
		},
		"logs": {
			Level: View,
			Rules: []Rule{
				rule("find the servers", "", "pods", InNamespace, "list"),
				rule("read their logs", "", "pods/log", InNamespace, "get"),
				optional(rule("read a group's time zone, and see whether it is hibernated",
					v1alpha1.Group, groups, InNamespace, "get")),
				optional(rule("the same for an instance", v1alpha1.Group, instances, InNamespace, "get")),
				atLevel(Install, optional(rule("find the operator's pods", "", "pods", InCluster, "list"))),
				optional(rule("without that, find the operator", apps, "deployments", InCluster, "get", "list")),
				optional(rule("read the options of its installation", "", "configmaps", AtOperator, "get")),
				optional(rule("find its pods", "", "pods", AtOperator, "list")),
				optional(rule("read its log lines about the group", "", "pods/log", AtOperator, "get")),
				atLevel(Data, optional(rule("for the logs on the volume: read the password of sa",
					"", "secrets", InNamespace, "get"))),
				atLevel(Data, optional(rule("connect to the server", "", "pods/portforward", InNamespace, "create"))),
				atLevel(Data, webSocketRule()), atLevel(Data, findSidecarsRule()), atLevel(Data, serverCARule()),
			},
		},
		"sql": {
			Level: Data,
			Rules: []Rule{
				readGroup("get"),
				readInstance("get"),
				laterPrimaryRule(),
				rule("read the password of sa; not needed with --login", "", "secrets", InNamespace, "get"),
				findSidecarsRule(), serverCARule(),
				rule("connect to the server", "", "pods/portforward", InNamespace, "create"),
				webSocketRule(),
			},
		},
		"database list": {
			Level: View,
			Rules: []Rule{
				readGroup("get"),
				optional(rule("without a name: find the groups", v1alpha1.Group, groups, InNamespace, "list")),
				optional(readInstance("get", "list")),
				rule("see which databases are declared", v1alpha1.Group, databases, InNamespace, "list"),
				optional(rule("ask the instance managers which databases they have",
					"", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
			},
		},
		"database add": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("declare the database, and ask that it joins",
					v1alpha1.Group, databases, InNamespace, "get", "list", "create", "patch"),
				atLevel(Install, optional(rule("write the scripts of --init",
					"", "configmaps", InNamespace, "get", "create", "update"))),
			},
		},
		"database init": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("ask that the scripts run again",
					v1alpha1.Group, databases, InNamespace, "get", "list", "create", "patch"),
				atLevel(Install, optional(rule("write the scripts of --init",
					"", "configmaps", InNamespace, "get", "create", "update"))),
			},
		},
		"database import": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("declare the database and follow it; remove the object if the import fails",
					v1alpha1.Group, databases, InNamespace, "get", "list", "create", "patch", "delete"),
				atLevel(Install,
					optional(rule("files: send them to the primary", "", "pods/exec", InNamespace, "get", "create"))),
				optional(rule("files: ask the primary's instance manager for the plan",
					"", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
				optional(rule("--source-url: declare the source of a group",
					v1alpha1.Group, groups, InNamespace, "patch")),
				optional(rule("--source-url: declare the source of an instance",
					v1alpha1.Group, instances, InNamespace, "patch")),
				atLevel(Data, optional(rule(
					"--source, --certificate-secret: check the Secret, and count the files of the source",
					"", "secrets", InNamespace, "get",
				))),
				atLevel(Data, optional(rule("--source: read the CA certificate of the source",
					"", "configmaps", InNamespace, "get"))),
			},
		},
		"database cutover": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("request the cutover, and follow it",
					v1alpha1.Group, databases, InNamespace, "get", "list", "patch"),
				optional(rule("see which logins are declared", v1alpha1.Group, logins, InNamespace, "list")),
			},
		},
		"database cancel": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("delete the object of the import",
					v1alpha1.Group, databases, InNamespace, "get", "list", "delete"),
				reasonRule(databases),
			},
		},
		"database drop": {
			Level: Data,
			Rules: []Rule{
				statusNoticeRule(), laterPrimaryRule(),
				readGroup("get"),
				optional(readInstance("get")),
				rule("delete the object of the copy", v1alpha1.Group, databases, InNamespace, "list", "delete"),
				reasonRule(databases), reasonRule(groups), reasonRule(instances),
				optional(rule("find a database that restore --replace has kept", "", "pods/proxy", InNamespace, "get")),
				rule("read the password of sa", "", "secrets", InNamespace, "get"),
				findSidecarsRule(), serverCARule(),
				rule("connect to the server", "", "pods/portforward", InNamespace, "create"),
				webSocketRule(),
				findOperatorRule(), operatorOptionsRule(),
			},
		},
		"restore": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("ask the primary's instance manager for the plan", "", "pods/proxy", InNamespace, "get"),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
				atLevel(Data, optional(rule("drop the copies that a dropped database has left: read the password of sa",
					"", "secrets", InNamespace, "get"))),
				atLevel(Data,
					optional(rule("the same: connect to the servers", "", "pods/portforward", InNamespace, "create"))),
				atLevel(Data, findSidecarsRule()), atLevel(Data, serverCARule()),
				rule("declare the restored database, and follow it",
					v1alpha1.Group, databases, InNamespace, "get", "list", "create", "patch"),
			},
		},
		"login list": {
			Level: View,
			Rules: []Rule{
				readGroup("get"),
				optional(rule("without a name: find the groups", v1alpha1.Group, groups, InNamespace, "list")),
				optional(readInstance("get", "list")),
				rule("see which logins are declared", v1alpha1.Group, logins, InNamespace, "list"),
			},
		},
		"login add": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("declare the login", v1alpha1.Group, logins, InNamespace, "get", "list", "create", "patch"),
				atLevel(Data,
					optional(rule("check its password for a byte order mark", "", "secrets", InNamespace, "get"))),
			},
		},
		"login import": {
			Level: Data,
			Rules: []Rule{
				laterPrimaryRule(),
				readGroup("get"),
				optional(readInstance("get")),
				reasonRule(groups), reasonRule(instances),
				rule("read the password of sa; not needed with --target-login", "", "secrets", InNamespace, "get"),
				findSidecarsRule(), serverCARule(),
				rule("connect to the servers", "", "pods/portforward", InNamespace, "create"),
				webSocketRule(),
				findOperatorRule(), operatorOptionsRule(),
			},
		},
		"rotate certificates": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("request the rotation", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("request the rotation for an instance",
					v1alpha1.Group, instances, InNamespace, "get", "patch")),
			},
		},
		"rotate encryption": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("ask for a new certificate", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("ask for a new certificate of an instance",
					v1alpha1.Group, instances, InNamespace, "get", "patch")),
			},
		},
		"rotate password": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("request the new password", v1alpha1.Group, logins, InNamespace, "get", "list", "patch"),
				optional(rule("request a new password for the operator's login of a group",
					v1alpha1.Group, groups, InNamespace, "patch")),
				optional(rule("request a new password for the operator's login of an instance",
					v1alpha1.Group, instances, InNamespace, "patch")),
			},
		},
		"backup configure": {
			Level: Operate,
			Rules: append([]Rule{
				readGroup("get"),
				rule("change the group's spec", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("change an instance's spec", v1alpha1.Group, instances, InNamespace, "get", "patch")),
				optional(rule("follow the first backups", "", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
			}, backupStoreRules()...),
		},
		"backup create": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("request the backup", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("request the backup of an instance",
					v1alpha1.Group, instances, InNamespace, "get", "patch")),
			},
		},
		"backup release": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("request the release", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("request the release on an instance",
					v1alpha1.Group, instances, InNamespace, "get", "patch")),
				optional(rule("show the backup's date and databases", "", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
			},
		},
		"backup test": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("request the restore test", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("request the restore test of an instance",
					v1alpha1.Group, instances, InNamespace, "get", "patch")),
			},
		},
		"backup list": {
			Level: View,
			Rules: []Rule{
				laterPrimaryRule(),
				rule("read the group; with --store, no permission is needed",
					v1alpha1.Group, groups, InNamespace, "get"),
				optional(readInstance("get")),
				rule("ask an instance manager what the store has", "", "pods/proxy", InNamespace, "get"),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
				atLevel(Data,
					optional(rule("during hibernation: read the store's keys", "", "secrets", InNamespace, "get"))),
				atLevel(Data,
					optional(rule("during hibernation: read the store's CA", "", "configmaps", InNamespace, "get"))),
				atLevel(Data, optional(rule("during hibernation: find a store in the cluster, in its namespace",
					"", "services", InNamespace, "get"))),
				atLevel(Data, optional(rule("find the pods of that store", "", "pods", InNamespace, "list"))),
			},
		},
		"backup download": {
			Level: Data,
			Rules: []Rule{
				laterPrimaryRule(),
				rule("read the group; with --store, no permission is needed",
					v1alpha1.Group, groups, InNamespace, "get"),
				optional(readInstance("get")),
				rule("read the store's keys, and for master and msdb the recovery key",
					"", "secrets", InNamespace, "get"),
				optional(rule("read the store's CA", "", "configmaps", InNamespace, "get")),
				optional(rule("for a store in the cluster, in its namespace: read its Service",
					"", "services", InNamespace, "get")),
				optional(rule("find the pods of that store", "", "pods", InNamespace, "list")),
				optional(rule("connect to that store", "", "pods/portforward", InNamespace, "create")),
				webSocketRule(),
			},
		},
		"backup key": {
			Level: Data,
			Rules: []Rule{
				readGroup("get"),
				optional(readInstance("get")),
				rule("read the recovery key", "", "secrets", InNamespace, "get"),
				atLevel(Install, optional(rule("--saved: annotate its Secret", "", "secrets", InNamespace, "patch"))),
				findOperatorRule(), operatorOptionsRule(),
			},
		},
		"backup delete": {
			Level: View,
			Rules: []Rule{
				optional(rule("check that no group writes to the archive", v1alpha1.Group, groups, InCluster, "list")),
				optional(rule("the same for instances", v1alpha1.Group, instances, InCluster, "list")),
				findOperatorRule(), operatorOptionsRule(),
			},
		},
		"connection-string": {Level: Data, Rules: connectRules()},
		"port-forward":      {Level: Data, Rules: connectRules()},
		"failover": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				runningDatabasesRule(), runningBackupsRule(), proxyFallbackRule(),
				rule("request the failover", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("tell that the name is an instance's", v1alpha1.Group, instances, InNamespace, "get")),
				optional(rule("--direct: check whether an operator is active; otherwise: detect an old status",
					"coordination.k8s.io", "leases", InCluster, "get")),
				optional(rule("detect that the primary does not respond",
					"coordination.k8s.io", "leases", InNamespace, "get")),
				atLevel(Data, optional(rule("--direct: update the group's Lease",
					"coordination.k8s.io", "leases", InNamespace, "get", "create", "update"))),
				atLevel(Data,
					optional(rule("--direct: read the operator's login and CA", "", "secrets", InNamespace, "get"))),
				atLevel(Data,
					optional(rule("--direct: read and label the pods", "", "pods", InNamespace, "get", "patch"))),
				atLevel(Data,
					optional(rule("--direct: read the PVCs", "", "persistentvolumeclaims", InNamespace, "get"))),
				atLevel(Data, optional(rule("--direct: read the nodes", "", "nodes", InCluster, "list"))),
				atLevel(Data, optional(rule("--direct: connect to servers and instance managers",
					"", "pods/portforward", InNamespace, "create"))),
				atLevel(Data, webSocketRule()),
				atLevel(Data, optional(rule("--direct: record the failover",
					v1alpha1.Group, groups+"/status", InNamespace, "patch"))),
			},
		},
		"restart": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				runningDatabasesRule(), runningBackupsRule(), proxyFallbackRule(), atLevel(Data, webSocketRule()),
				rule("request the restart", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("restart an instance", v1alpha1.Group, instances, InNamespace, "get", "patch")),
				optional(rule("tell at once that an image cannot be pulled", "", "pods", InNamespace, "list")),
				atLevel(Data, optional(rule("before encryption is forced: log in as sa, to name unencrypted sessions",
					"", "secrets", InNamespace, "get"))),
				atLevel(Data, findSidecarsRule()), atLevel(Data, serverCARule()),
			},
		},
		"cancel": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get", "list"),
				optional(rule("cancel a restore or an import",
					v1alpha1.Group, databases, InNamespace, "get", "list", "patch", "delete")),
				rule("cancel a request of a group", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("cancel a request of an instance",
					v1alpha1.Group, instances, InNamespace, "get", "list", "patch")),
			},
		},
		"cutover": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("request the cutover; with --source-context, also close the source",
					v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("the same for an instance", v1alpha1.Group, instances, InNamespace, "get", "patch")),
				optional(rule("find the source's operator", apps, "deployments", InCluster, "list")),
				optional(rule("check that the source's operator is active",
					"coordination.k8s.io", "leases", InCluster, "get")),
				optional(rule("read what the source's last backups wait for", "", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
			},
		},
		"reopen": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("reopen the group", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("reopen an instance", v1alpha1.Group, instances, InNamespace, "get", "patch")),
			},
		},
		"fence on": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				runningDatabasesRule(), runningBackupsRule(), proxyFallbackRule(), atLevel(Data, webSocketRule()),
				rule("fence the replica", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("fence an instance", v1alpha1.Group, instances, InNamespace, "get", "patch")),
				optional(rule("check that an operator is active, which switches over first",
					"coordination.k8s.io", "leases", InCluster, "get")),
			},
		},
		"fence off": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				rule("unfence the replica", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("unfence an instance", v1alpha1.Group, instances, InNamespace, "get", "patch")),
			},
		},
		"pause":     {Level: Operate, Rules: pauseRules("pause")},
		"resume":    {Level: Operate, Rules: pauseRules("resume")},
		"hibernate": {Level: Operate, Rules: hibernateRules()},
		"wake":      {Level: Operate, Rules: pauseRules("wake")},
		"fence list": {
			Level: View,
			Rules: []Rule{readGroup("get", "list"), optional(readInstance("get", "list"))},
		},
		"scale": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				runningDatabasesRule(), runningBackupsRule(), proxyFallbackRule(), atLevel(Data, webSocketRule()),
				rule("change the replicas in the group's spec", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("tell that the name is an instance's", v1alpha1.Group, instances, InNamespace, "get")),
				optional(rule("check whether a quota has room", "", "resourcequotas", InNamespace, "list")),
				optional(rule("check that the StorageClass exists",
					"storage.k8s.io", "storageclasses", InCluster, "get")),
				optional(rule("find volumes that were kept from a removal",
					"", "persistentvolumeclaims", InNamespace, "list")),
			},
		},
		"reinit": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				runningDatabasesRule(),
				rule("fence the replica and unfence it", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(readInstance("get")),
				optional(rule("name its backups that are not in the store yet", "", "pods/proxy", InNamespace, "get")),
				proxyFallbackRule(), atLevel(Data, webSocketRule()),
				optional(rule("check that the StorageClass exists",
					"storage.k8s.io", "storageclasses", InCluster, "get")),
				atLevel(Data, rule("delete its PVC", "", "persistentvolumeclaims", InNamespace, "list", "delete")),
				atLevel(Data, rule("delete its pod", "", "pods", InNamespace, "get", "delete")),
			},
		},
		"patch": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				runningDatabasesRule(),
				runningBackupsRule(),
				proxyFallbackRule(),
				atLevel(Data, webSocketRule()),
				rule("change the group's spec", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("change an instance's spec", v1alpha1.Group, instances, InNamespace, "get", "patch")),
			},
		},
		"resize": {
			Level: Operate,
			Rules: []Rule{
				readGroup("get"),
				runningDatabasesRule(),
				runningBackupsRule(),
				proxyFallbackRule(),
				atLevel(Data, webSocketRule()),
				rule("change the group's spec", v1alpha1.Group, groups, InNamespace, "patch"),
				optional(rule("change an instance's spec", v1alpha1.Group, instances, InNamespace, "get", "patch")),
				optional(rule("plan from the real sizes of the volumes, and confirm the new ones",
					"", "persistentvolumeclaims", InNamespace, "list")),
				optional(rule("check whether a quota has room", "", "resourcequotas", InNamespace, "list")),
				optional(rule("check whether the new CPU and memory fit a node", "", "nodes", InCluster, "list")),
				optional(rule("check whether the volumes can be expanded, and that a new StorageClass exists",
					"storage.k8s.io", "storageclasses", InCluster, "get", "list")),
				optional(atLevel(Data, rule("with --rebuild or a StorageClass: delete the PVCs",
					"", "persistentvolumeclaims", InNamespace, "delete"))),
				optional(
					atLevel(Data, rule("confirm the pods' resources; with --rebuild or a StorageClass: delete them",
						"", "pods", InNamespace, "get", "delete")),
				),
			},
		},
		"completion": {Level: View, None: "none: it works without a cluster"},
		"help":       {Level: View, None: "none: it works without a cluster"},
		"explain":    {Level: View, None: "none: it works without a cluster"},
	}
}

// connectRules returns the permissions for connecting to a server as a Service would, with an application's login.
func connectRules() []Rule {
	return []Rule{
		readGroup("get"),
		optional(readInstance("get")),
		rule("find the login of the application", v1alpha1.Group, logins, InNamespace, "list"),
		rule("read its connection Secret", "", "secrets", InNamespace, "get"),
		rule("read the Service for applications", "", "services", InNamespace, "get"),
		rule("find the pods that it leads to", "", "pods", InNamespace, "list"),
		rule("connect to the server", "", "pods/portforward", InNamespace, "create"),
		webSocketRule(),
	}
}

// pauseRules returns the permissions of pause, resume and wake. action begins the reason of each rule.
func pauseRules(action string) []Rule {
	return []Rule{
		readGroup("get"),
		rule(action+" a group", v1alpha1.Group, groups, InNamespace, "patch"),
		optional(rule(action+" an instance", v1alpha1.Group, instances, InNamespace, "get", "patch")),
	}
}

// hibernateRules returns the permissions of hibernate. All but those of a pause serve its plan.
func hibernateRules() []Rule {
	return append(pauseRules("hibernate"),
		runningDatabasesRule(),
		optional(rule("name a running backup", "", "pods/proxy", InNamespace, "get")),
		proxyFallbackRule(),
		atLevel(Data, webSocketRule()),
		optional(rule("find its volumes", "", "persistentvolumeclaims", InNamespace, "list")),
		atLevel(Install, optional(rule("warn of local volumes", "", "persistentvolumes", InCluster, "get"))),
	)
}

func laterPrimaryRule() Rule {
	return optional(rule("find the primary if the status is out of date",
		"coordination.k8s.io", "leases", InNamespace, "get"))
}

func leaseAgesRule() Rule {
	return optional(rule("in a list, detect that a status is out of date",
		"coordination.k8s.io", "leases", InNamespace, "list"))
}

func statusNoticeRule() Rule {
	return optional(rule("detect that the operator cannot write the status", "", "events", InNamespace, "list"))
}

// proxyFallbackRule returns the permission to use a port-forward if the API server's proxy fails. It must follow a rule
// for pods/proxy, to which its text refers.
func proxyFallbackRule() Rule {
	return atLevel(Data, optional(rule("the same, if the API server's proxy cannot reach the pods",
		"", "pods/portforward", InNamespace, "create")))
}

func runningDatabasesRule() Rule {
	return optional(rule("name running restores, imports and init scripts",
		v1alpha1.Group, databases, InNamespace, "list"))
}

func runningBackupsRule() Rule {
	return optional(rule("name a running backup, and estimate the outage", "", "pods/proxy", InNamespace, "get"))
}

// backupStoreRules returns the optional permissions with which a verb checks the Secret and the ConfigMap that the
// --backup-… flags name.
func backupStoreRules() []Rule {
	return []Rule{
		atLevel(Data, optional(rule(
			"--backup-secret: check that it has the keys; with encryption: see whether the recovery key is saved",
			"", "secrets", InNamespace, "get",
		))),
		atLevel(Data, optional(rule("--backup-ca-configmap: check that it has a certificate",
			"", "configmaps", InNamespace, "get"))),
	}
}

// newServerSecretRules returns the optional permissions for the Secrets of a new server: checking its pull Secrets,
// reading the store that it is restored from, and storing the recovery key.
func newServerSecretRules() []Rule {
	return []Rule{
		atLevel(Data, optional(rule("--image-pull-secret: check that it exists", "", "secrets", InNamespace, "get"))),
		atLevel(Data, optional(rule("--restore-secret, --recovery-key-secret: read the store for the plan",
			"", "secrets", InNamespace, "get"))),
		atLevel(Install,
			optional(rule("--recovery-key-file: store the key", "", "secrets", InNamespace, "get", "create"))),
	}
}

// cpuLimitRules returns the optional permissions with which a verb finds out whether the namespace requires or sets a
// CPU limit.
func cpuLimitRules() []Rule {
	return []Rule{
		optional(rule("see whether a quota requires a CPU limit", "", "resourcequotas", InNamespace, "list")),
		optional(rule("see whether the servers get one by default", "", "limitranges", InNamespace, "list")),
	}
}

// freeNameRules returns the optional permissions for checking that the names which a new server needs are free.
func freeNameRules() []Rule {
	return []Rule{
		optional(rule("check that no group uses the new names", v1alpha1.Group, groups, InNamespace, "list")),
		optional(rule("the same for instances", v1alpha1.Group, instances, InNamespace, "list")),
		atLevel(Data, optional(rule("the same for other applications", "", "services", InNamespace, "get"))),
	}
}

// installRules returns the permissions on each kind of object that the operator's installation consists of: get, and
// extraVerbs. Without create among them, the rules are those of uninstall. A user can only grant permissions that the
// user has, so in practice installing requires cluster-admin.
func installRules(extraVerbs ...string) []Rule {
	verbs := append([]string{"get"}, extraVerbs...)

	action := "apply"
	removes := !slices.Contains(extraVerbs, "create")
	if removes {
		action = "remove"
	}

	all := []Rule{
		rule(action+" the CRDs", "apiextensions.k8s.io", "customresourcedefinitions", InCluster, verbs...),
		rule(action+" the options of the installation, and the dashboards", "", "configmaps", InCluster, verbs...),
		rule(action+" the operator's ServiceAccount", "", "serviceaccounts", InCluster, verbs...),
		rule(action+" the operator's roles", rbac, "clusterroles", InCluster, verbs...),
		rule(action+" the operator's bindings", rbac, "clusterrolebindings", InCluster, verbs...),
		rule(action+" the roles of the operator's namespace", rbac, "roles", InCluster, verbs...),
		rule(action+" the bindings of the operator's namespace", rbac, "rolebindings", InCluster, verbs...),
		rule(action+" the operator", apps, "deployments", InCluster, verbs...),
		rule(action+" the quota that allows the operator's priority class", "", "resourcequotas", InCluster, verbs...),
		rule(action+" the priority class of restore tests",
			"scheduling.k8s.io", "priorityclasses", InCluster, verbs...),
		rule(action+" the operator's disruption budget", "policy", "poddisruptionbudgets", InCluster, verbs...),
		optional(rule(action+" the admission policy for deletion protection",
			"admissionregistration.k8s.io", "validatingadmissionpolicies", InCluster, verbs...)),
		optional(rule(action+" the binding of that policy",
			"admissionregistration.k8s.io", "validatingadmissionpolicybindings", InCluster, verbs...)),
		optional(rule(action+" the operator's network policy, with --network-policy",
			"networking.k8s.io", "networkpolicies", InCluster, verbs...)),
		optional(rule(action+" the PodMonitors, with --monitoring",
			"monitoring.coreos.com", "podmonitors", InCluster, verbs...)),
		optional(rule(action+" the alerts, with --monitoring",
			"monitoring.coreos.com", "prometheusrules", InCluster, verbs...)),
	}
	if removes {
		return all
	}

	namespaceRule := rule("apply the operator's namespace", "", "namespaces", InCluster, "get", "create", "patch")
	diagnosisRules := []Rule{
		optional(rule("show why a controller does not start", "", "pods", InCluster, "list")),
		optional(rule("name groups that lack a pull Secret for the operator's image",
			v1alpha1.Group, groups, InCluster, "list")),
		optional(rule("the same for instances", v1alpha1.Group, instances, InCluster, "list")),
		optional(rule("replace a controller that could not pull its image earlier", "", "pods", InCluster, "delete")),
	}

	return slices.Concat([]Rule{namespaceRule}, all, diagnosisRules)
}

// pushRules returns the permissions that install and upgrade use with --push.
func pushRules() []Rule {
	return []Rule{
		optional(rule("read the architectures of the nodes, with --push", "", "nodes", InCluster, "list")),
		optional(rule("store your registry login, with --create-pull-secret",
			"", "secrets", InCluster, "get", "create", "update")),
	}
}

// preflightRules returns the permissions for the checks of check --pre, which install also runs before it begins.
func preflightRules() []Rule {
	return []Rule{
		rule("check your permissions; every user is allowed to",
			"authorization.k8s.io", "selfsubjectaccessreviews", InCluster, "create"),
		optional(rule("find nodes that can run SQL Server", "", "nodes", InCluster, "list")),
		optional(rule("compare the nodes' clocks", "coordination.k8s.io", "leases", InCluster, "list")),
		optional(rule("find a StorageClass for the volumes", "storage.k8s.io", "storageclasses", InCluster, "list")),
		optional(rule("read the namespaces", "", "namespaces", InCluster, "get")),
		optional(rule("find other operators", apps, "deployments", InCluster, "get", "list")),
		optional(rule("show events about a controller that does not start", "", "events", AtOperator, "list")),
	}
}

// checkRules returns the permissions that check uses when the operator is installed. All are optional, because check
// reports what it cannot read.
func checkRules() []Rule {
	return []Rule{
		optional(rule("read the CRDs", "apiextensions.k8s.io", "customresourcedefinitions", InCluster, "get")),
		optional(rule("read the options of the installation", "", "configmaps", AtOperator, "get")),
		optional(rule("compare the operator's permissions with those that it needs",
			rbac, "clusterroles", InCluster, "get")),
		optional(rule("the same for its Roles", rbac, "roles", InCluster, "get")),
		optional(rule("list groups", v1alpha1.Group, groups, InNamespace, "list")),
		optional(rule("list instances", v1alpha1.Group, instances, InNamespace, "list")),
		optional(rule("read the problems of declared databases", v1alpha1.Group, databases, InNamespace, "list")),
		optional(rule("read the problems of logins", v1alpha1.Group, logins, InNamespace, "list")),
		optional(rule("read the Lease of the group and the leader Lease",
			"coordination.k8s.io", "leases", InNamespace, "get")),
		optional(rule("read the pods", "", "pods", InNamespace, "list")),
		optional(rule("read the zones, and find out-of-service taints that are left over",
			"", "nodes", InCluster, "list")),
		optional(rule("read the volumes", "", "persistentvolumeclaims", InNamespace, "list")),
		optional(rule("check whether they can be expanded", "storage.k8s.io", "storageclasses", InCluster, "get")),
		optional(rule("read the disruption budget", "policy", "poddisruptionbudgets", InNamespace, "list")),
		optional(rule("check whether the operator's alerts are installed",
			"monitoring.coreos.com", "prometheusrules", InCluster, "get")),
		optional(rule("check that deletion protection is in force",
			"admissionregistration.k8s.io", "validatingadmissionpolicies", InCluster, "list")),
		optional(rule("the same for the policy's binding",
			"admissionregistration.k8s.io", "validatingadmissionpolicybindings", InCluster, "list")),
		statusNoticeRule(),
		optional(rule("read the operator's latest dry run and the outcomes of jobs, "+
			"and have each server look up its Active Directory account",
			"", "pods/proxy", InNamespace, "get")),
		proxyFallbackRule(),
		optional(rule("read a group's token for these requests", v1alpha1.Group, groups, InNamespace, "get")),
		optional(rule("read an instance's token for these requests", v1alpha1.Group, instances, InNamespace, "get")),
		atLevel(Data, optional(rule(
			"read when certificates expire and whether the recovery key is saved; nothing else of a Secret is used",
			"", "secrets", InNamespace, "get",
		))),
	}
}

// webSocketRule returns the permission that a port-forward needs besides create if a gateway blocks SPDY.
func webSocketRule() Rule {
	return optional(rule("connect over WebSockets, where a gateway does not let SPDY pass",
		"", "pods/portforward", InNamespace, "get"))
}

// findSidecarsRule returns the permission to see sidecars that a pod still has, although its spec no longer does.
func findSidecarsRule() Rule {
	return optional(rule("see whether the server's pod has sidecars", "", "pods", InNamespace, "get"))
}

// serverCARule returns the permission that a login through a port-forward needs if the pod has sidecars.
func serverCARule() Rule {
	return optional(rule("with sidecars: read the CA, to verify the server", "", "configmaps", InNamespace, "get"))
}

// reportRules returns the permissions of report. Only reading the group or instance is required; whatever else cannot
// be read becomes a line in errors.txt. Secrets are read so that their values can be redacted from everything else.
func reportRules() []Rule {
	out := []Rule{readGroup("get"), readInstance("get")}
	for _, r := range []Rule{
		rule("remove their values from every text; they are not stored", "", "secrets", InNamespace, "get", "list"),
		rule("pods", "", "pods", InNamespace, "get", "list"),
		rule("read their logs", "", "pods/log", InNamespace, "get"),
		rule("read the reports of the instance managers", "", "pods/proxy", InNamespace, "get"),
		rule("read the state of the servers", "", "pods/portforward", InNamespace, "create"),
		webSocketRule(),
		rule("events", "", "events", InNamespace, "list"),
		rule("PVCs", "", "persistentvolumeclaims", InNamespace, "get", "list"),
		rule("Services", "", "services", InNamespace, "list"),
		rule("read their endpoints", "discovery.k8s.io", "endpointslices", InNamespace, "list"),
		rule("configuration", "", "configmaps", InNamespace, "get", "list"),
		rule("ServiceAccounts", "", "serviceaccounts", InNamespace, "list"),
		rule("Roles", rbac, "roles", InNamespace, "get", "list"),
		rule("their bindings", rbac, "rolebindings", InNamespace, "list"),
		rule("disruption budgets", "policy", "poddisruptionbudgets", InNamespace, "list"),
		rule("network policies", "networking.k8s.io", "networkpolicies", InNamespace, "list"),
		rule("the Lease of the group and the leader Lease", "coordination.k8s.io", "leases", InNamespace, "get"),
		rule("groups and instances, for their checks and versions", v1alpha1.Group, groups, InNamespace, "list"),
		rule("the same for instances", v1alpha1.Group, instances, InNamespace, "list"),
		rule("declared databases, for their problems", v1alpha1.Group, databases, InNamespace, "list"),
		rule("volumes", "", "persistentvolumes", InCluster, "get"),
		rule("nodes", "", "nodes", InCluster, "get", "list"),
		rule("StorageClasses", "storage.k8s.io", "storageclasses", InCluster, "get", "list"),
		rule("CRDs", "apiextensions.k8s.io", "customresourcedefinitions", InCluster, "get"),
		rule("operators", apps, "deployments", InCluster, "get", "list"),
		rule("their roles", rbac, "clusterroles", InCluster, "get"),
		atLevel(Install, rule("their pods", "", "pods", InCluster, "list")),
		atLevel(Install, rule("read their logs", "", "pods/log", InCluster, "get")),
		atLevel(Install, rule("their events", "", "events", InCluster, "list")),
		atLevel(Install, rule("their settings", "", "configmaps", InCluster, "list")),
		atLevel(Install, rule("remove the values of their Secrets from every text", "", "secrets", InCluster, "list")),
	} {
		out = append(out, optional(r))
	}

	return out
}

// crdUserRules returns the permissions with which uninstall lists the resources that still depend on the operator.
func crdUserRules() []Rule {
	return []Rule{
		rule("list the groups that would run without the operator", v1alpha1.Group, groups, InCluster, "list"),
		rule("list the instances that would run without the operator", v1alpha1.Group, instances, InCluster, "list"),
		rule("list the databases that only the operator can delete", v1alpha1.Group, databases, InCluster, "list"),
		rule("list the logins that only the operator can delete", v1alpha1.Group, logins, InCluster, "list"),
	}
}

// oldPodRules returns the permissions for asking the instance managers for their versions before an upgrade.
func oldPodRules() []Rule {
	return []Rule{
		optional(rule("find the pods that keep their version", "", "pods", InCluster, "list")),
		optional(rule("ask them for that version", "", "pods/proxy", InCluster, "get")),
		optional(rule("read the token for that from their group", v1alpha1.Group, groups, InCluster, "get")),
		optional(rule("the same for instances", v1alpha1.Group, instances, InCluster, "get")),
	}
}

func findOperatorRule() Rule {
	return optional(rule("see whether the operator runs, and check its version",
		apps, "deployments", InCluster, "get", "list"))
}

func operatorOptionsRule() Rule {
	return optional(rule("read the options of the operator's installation", "", "configmaps", AtOperator, "get"))
}
