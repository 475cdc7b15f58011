package reasons

// scaling: the number of replicas changes, or the spec's list is not followed.
func scaling() []Entry {
	status := []string{"kubectl mssql status NAME"}
	return []Entry{
		{
			"MSSQL0031", "ScalingInProgress", "Scaling in progress", "The operator is adding or removing replicas, one at a time.",
			[]string{"kubectl mssql status NAME -w"},
			[]string{"No action needed: the operator continues by itself."},
		},
		{
			"MSSQL0032", "ScalingWaits", "Removal of a replica is blocked",
			"A replica cannot be removed yet, and the message says why. It stays a full replica of the group until then.", status,
			[]string{
				"Remove the cause in the message.",
				"To keep the replica instead, scale the group back to its former size.",
			},
		},
		{
			"MSSQL0033", "ScaleDownNotConfirmed", "Fewer replicas in the spec than in the group",
			"The spec lists fewer replicas than the group has. The others keep running with their last settings, so that an old manifest cannot shrink a group.", status,
			[]string{
				"To remove them, run the scale command in the message, or set spec.scaleDown to Allowed.",
				"To keep them, list them in spec.replicas again.",
			},
		},
		{
			"MSSQL0034", "ReplicasReordered", "Replicas changed their position in the spec",
			"An entry of spec.replicas is at another position than before. A replica belongs to its position, so the operator keeps using the previous list.", status,
			[]string{
				"Restore the order. Replicas can be added and removed only at the end of the list.",
				"To exchange two names, first give one of the entries a new name.",
			},
		},
	}
}
