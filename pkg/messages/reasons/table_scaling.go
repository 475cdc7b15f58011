package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// scalingEntries explains the reasons reported while replicas are added or removed, or while spec.replicas is not
// applied.
func scalingEntries() []Entry {
	status := []string{"kubectl mssql status NAME"}

	return []Entry{
		{
			Code:    "MSSQL0031",
			Name:    "ScalingInProgress",
			Title:   "Scaling in progress",
			Summary: "The operator is adding or removing replicas, one at a time.",
			Look:    []string{"kubectl mssql status NAME -w"},
			Do:      []string{"No action needed: the operator continues by itself."},
		},
		{
			Code:  "MSSQL0032",
			Name:  "ScalingWaits",
			Title: "Removal of a replica is blocked",
			Summary: "A replica cannot be removed yet, and the message says why. " +
				"It stays a full replica of the group until then.",
			Steps: []Step{
				byHand("Remove what blocks the removal. The operator then continues by itself", dependsOnError),
				do("To keep the replica, scale the group back to its former size",
					plugin("scale", atServer, "--replicas", "COUNT")),
			},
			Look: status,
			Meaning: Meaning{
				Impact:   ChangeWaits,
				EndedBy:  v1alpha1.WaitsForRepair,
				Role:     Consequence,
				AsEffect: "The change of the number of replicas waits.",
			},
		},
		{
			Code:  "MSSQL0033",
			Name:  "ScaleDownNotConfirmed",
			Title: "Fewer replicas in the spec than in the group",
			Summary: "The spec lists fewer replicas than the group has. The operator removes none without your " +
				"confirmation, so that an old manifest cannot shrink a group. " +
				"The extra replicas keep running with their last settings.",
			Steps: []Step{
				do("To keep the replicas, list them in spec.replicas again", kubectl("edit", atKind, atServer)),
				do("To remove them, confirm the smaller number", plugin("scale", atServer, "--replicas", "COUNT")),
			},
			Look: status,
			Do:   []string{"To let every manifest remove replicas, set spec.scaleDown to Allowed."},
			Meaning: Meaning{
				Impact:  SpecRefused,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL0034",
			Name:  "ReplicasReordered",
			Title: "Replicas changed their position in the spec",
			Summary: "An entry of spec.replicas is at another position than before. An entry's position decides " +
				"which replica it describes, so the operator ignores the new list and keeps using the previous one.",
			Steps: []Step{
				do("Restore the order. Replicas can be added and removed only at the end of the list",
					kubectl("edit", atKind, atServer)),
			},
			Look: status,
			Do: []string{"To swap the names of two entries, first give one of them a third name, in a separate " +
				"change."},
			Meaning: Meaning{
				Impact:  SpecRefused,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsAtOnce,
			},
		},
	}
}
