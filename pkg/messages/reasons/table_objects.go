package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// objectEntries explains Services and pods that are not what the operator has asked for. Codes from 1110 to 1119.
func objectEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL1110",
			Name:  "LoadBalancerPending",
			Title: "No address for clients outside the cluster",
			Summary: "A Service of type LoadBalancer has had no address for a minute, so clients outside the cluster " +
				"cannot connect. Clients inside the cluster are not affected.",
			Steps: []Step{
				do("Install or repair the load balancer controller. The Service's events say what it lacks",
					kubectl("describe", "services")),
				do("If no client is outside the cluster, set serviceType to ClusterIP",
					kubectl("edit", atKind, atServer)),
			},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForRepair, Check: "load balancers"},
		},
		{
			Code:  "MSSQL1111",
			Name:  "PodResourcesDiffer",
			Title: "CPU or memory differs from the spec",
			Summary: "A pod has other CPU or memory than the operator gave it, because it was resized in place or a " +
				"webhook has changed it. SQL Server learns its memory limit only when it starts, and can be killed " +
				"if the limit shrinks later. The operator restarts nothing for this.",
			Steps: []Step{
				do("Restart the replica, so that it gets a new pod", plugin("restart", atServer, atReplica)).
					interrupting("its sessions are closed"),
				byHand("If the new pod differs too, exempt it from the autoscaler or webhook that changes it",
					inOwnSystems),
			},
			Do:      []string{"To keep the pod's current CPU and memory, put them into spec.resources."},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser, Check: "resources of the pods"},
		},
		{
			Code:  "MSSQL1112",
			Name:  "ForeignPodSelected",
			Title: "Foreign pod behind the write Service",
			Summary: "A pod that the operator has not created has the labels that the write Service selects, and so " +
				"gets some of the connections. A copy made with `kubectl debug --copy-to --keep-labels` is such a pod.",
			Steps: []Step{do("Delete that pod. To find it", kubectl("get", "pods", "--show-labels"))},
			Meaning: Meaning{
				Impact:   WritesMayFail,
				EndedBy:  v1alpha1.WaitsForUser,
				Check:    "pods behind the write Service",
				Explains: []string{"ServiceLeadsElsewhere"},
			},
		},
		{
			Code:  "MSSQL1113",
			Name:  "ServiceNodeLocal",
			Title: "Write Service serves one node only",
			Summary: "The write Service has internalTrafficPolicy Local, which the operator does not set. Only pods " +
				"on the primary's node can connect through it, and that node changes with a failover.",
			Steps:   []Step{do("Set its internalTrafficPolicy to Cluster", kubectl("edit", "service", "SERVICE"))},
			Meaning: Meaning{Impact: WritesMayFail, EndedBy: v1alpha1.WaitsForUser, Check: "traffic policy"},
		},
		{
			Code:  "MSSQL1114",
			Name:  "PodHeld",
			Title: "Finalizer holds a deleted pod",
			Summary: "A pod was deleted and its containers have exited, but Kubernetes keeps the Pod object, because " +
				"another controller has put a finalizer (a hold on deletion) on it. The new pod needs the same name, " +
				"so the operator cannot create it.",
			Steps: []Step{
				do("Repair the controller that owns the finalizer, or remove the finalizer",
					kubectl("edit", "pod", atReplica)),
			},
			Meaning: Meaning{
				Impact:   ReplicaOut,
				EndedBy:  v1alpha1.WaitsForRepair,
				Check:    "finalizers of the pods",
				Explains: []string{"Starting"},
			},
		},
	}
}
