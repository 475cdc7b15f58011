package reasons

// podEntries explains what keeps the pod options from taking effect, and the rotation of the operator's password.
func podEntries() []Entry {
	status := []string{"kubectl mssql status NAME"}

	return []Entry{
		{
			Code:  "MSSQL1060",
			Name:  "PodRefused",
			Title: "New pod would be rejected",
			Summary: "The API server rejected a dry run of the new pod, for example because of a quota, " +
				"Pod Security or a missing RuntimeClass. The operator keeps the running pods.",
			Look: status,
			Do: []string{
				"Correct the spec or the policy that the message names. The rollout then continues by itself.",
			},
			Meaning: Meaning{
				Explains:      []string{"RolloutWaits"},
				KeepsPodsAway: true,
			},
		},
		{
			Code:  "MSSQL1061",
			Name:  "ObjectMissing",
			Title: "ConfigMap or PVC missing",
			Summary: "A ConfigMap, one of its keys, or a PVC in envFrom, additionalVolumes or sidecars " +
				"does not exist. The operator keeps the running pods, and creates no new ones.",
			Look: status,
			Do:   []string{"Create the object, or remove it from the spec."},
			Meaning: Meaning{
				GitOps:        AwaitsDependency,
				Explains:      []string{"RolloutWaits"},
				KeepsPodsAway: true,
			},
		},
		{
			Code:  "MSSQL1062",
			Name:  "RotationRefused",
			Title: "Password not rotated",
			Summary: "The operator did not change the password of its login, and the old one stays valid. " +
				"The message names the cause.",
			Look: status,
			Do:   []string{"Follow the message, then run the command again: kubectl mssql rotate password NAME"},
		},
		{
			Code:  "MSSQL1092",
			Name:  "StatementRefused",
			Title: "SQL Server keeps refusing a statement",
			Summary: "A statement of the operator fails again and again, or is not valid on this build of SQL Server. " +
				"The message says what does not work meanwhile. The problem ends when the statement succeeds, " +
				"or up to 15 minutes after it was last sent. If the message says that the statement is tried again " +
				"at a restart, the problem stays until then.",
			Look: []string{"kubectl mssql status NAME", "kubectl mssql logs NAME --errorlog"},
			Do: []string{
				"If the error names a permission, a trigger or a lack of space, remove that cause.",
				"If it names a column or the syntax, send a bug report. " +
					"This archive has the statement, without secrets: kubectl mssql report NAME",
			},
			Meaning: Meaning{
				Explains: []string{
					"AttemptsUsedUp", "BootstrapAttemptsUsedUp", "ReplicaNotJoined", "ReplicasBehind",
					"ScalingWaits", "DatabasesMissing", "PromotionRefused",
				},
			},
		},
		{
			Code:  "MSSQL1099",
			Name:  "APIRequestRefused",
			Title: "The API server refuses a request",
			Summary: "A request of the operator or of an instance manager fails again and again. " +
				"It costs only what needs that object: a failover needs the Lease and the labels of the pods. " +
				"The problem ends within a minute after the request is allowed.",
			Look: []string{
				"kubectl mssql check NAME",
				"kubectl get validatingadmissionpolicybindings,validatingwebhookconfigurations," +
					"mutatingwebhookconfigurations",
			},
			Do: []string{
				"If the error names a policy, a webhook or a quota, change it, or make the objects obey it.",
				"If it says that the operator lacks a permission, restore its roles with Helm, or with " +
					"`kubectl mssql upgrade`. If another tool has changed the roles, add --force-conflicts.",
				"If there is no answer, look for a webhook that is down, " +
					"or a NetworkPolicy that blocks the API server.",
			},
			Meaning: Meaning{
				Explains: []string{"ControllerError", "RolloutWaits"},
			},
		},
		{
			Code:  "MSSQL1063",
			Name:  "SidecarFailing",
			Title: "A sidecar does not run",
			Summary: "A container of spec.sidecars keeps exiting, or cannot start. SQL Server is not affected. " +
				"A rollout stops, and Kubernetes calls the pod not ready.",
			Look: []string{"kubectl mssql status NAME", "kubectl mssql logs NAME REPLICA"},
			Do:   []string{"Correct the sidecar in spec.sidecars, or remove it."},
		},
		{
			Code:  "MSSQL1066",
			Name:  "SidecarStopsRollout",
			Title: "A sidecar stops the rollout",
			Summary: "A sidecar of an updated pod keeps exiting, or cannot start. " +
				"The other pods keep their old settings until it runs. SQL Server is not affected.",
			Look: []string{"kubectl mssql status NAME", "kubectl mssql logs NAME REPLICA"},
			Do:   []string{"Correct the sidecar in spec.sidecars, or remove it."},
			Meaning: Meaning{
				Explains: []string{"RolloutWaits"},
			},
		},
		{
			Code:    "MSSQL1064",
			Name:    "SidecarsStarting",
			Title:   "Sidecars are starting",
			Summary: "Not every pod reports that its sidecars run, for example during a rollout.",
			Look:    status,
			Do:      []string{"Wait until all pods run."},
		},
		{
			Code:    "MSSQL1065",
			Name:    "SidecarsRunning",
			Title:   "Sidecars run",
			Summary: "The sidecars of all pods run.",
			Look:    nil,
			Do:      []string{"No action needed."},
		},
	}
}
