package reasons

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// ruleEntries explains each of the safety rules R1–R22 in a sentence or two. docs/internals/failover.md tells how they
// work together.
func ruleEntries() []Entry {
	text := [...]struct{ title, summary, do string }{
		{
			title: "Lease updates are compare-and-swap",
			summary: "Every role change is recorded in the Lease, the Kubernetes object that names the primary. A " +
				"controller (a pod of the operator) can update the Lease only if it has not changed since the " +
				"controller read it. Otherwise the controller stops and reads it again.",
			do: "No action needed: another controller was faster.",
		},
		{
			title: "Operations have a deadline",
			summary: "Every switchover and failover has a deadline. After the deadline, any controller (a pod of the " +
				"operator) can complete or cancel the operation, so an interrupted one does not stay unfinished.",
			do: "No action needed: another controller takes the operation over.",
		},
		{
			title: "A restarted server has lost its authority",
			summary: "A server that restarted cannot write as the primary until the operator grants it the Lease " +
				"again. The Lease is the Kubernetes object that names the primary.",
			do: "No action needed: the operator grants it the Lease or promotes another replica.",
		},
		{
			title: "An outdated Lease proves nothing",
			summary: "The Lease is the Kubernetes object that names the primary. It allows no server to write if it " +
				"is missing, belongs to another resource, or is older than a version that the instance managers have " +
				"already seen.",
			do: "Do not restore Leases from backups. The operator recreates the Lease when SQL Server itself " +
				"reports a primary.",
		},
		{
			title: "Role changes expire",
			summary: "A T-SQL statement that changes a replica's role has an expiry time, and does nothing if it " +
				"arrives later. So a delayed failover cannot take effect after a newer one.",
			do: "No action needed: the operator checks again.",
		},
		{
			title: "A clock jump ends authority",
			summary: "If a node's clock jumps, a primary on that node can keep writing only after it has renewed its " +
				"Lease, the Kubernetes object that names the primary.",
			do: "Check the time synchronization of that node.",
		},
		{
			title: "A primary without authority is stopped",
			summary: "If a primary can no longer prove that it holds the Lease (the Kubernetes object that names the " +
				"primary), it is stopped before another replica can be promoted.",
			do: "See why it lost the Lease: kubectl mssql logs NAME REPLICA",
		},
		{
			title: "Proof that a server has stopped",
			summary: "A server that does not respond may still be writing. The operator counts it as stopped only in " +
				"four cases: its container has exited, a newer server has locked its volume, its node has restarted, " +
				"or its node is not Ready and has the out-of-service taint.",
			do: "If a node is certainly powered off: " +
				"kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute\n" + nodeGone,
		},
		{
			title: "Old primaries are fenced first",
			summary: "Before a promotion, every earlier primary must be confirmed stopped or demoted, or its write " +
				"lease must have expired. The write lease is a timer in SQL Server, without which a primary " +
				"acknowledges no commits.",
			do: "No action needed: the wait ends by itself, and at once when the old primary is " +
				"confirmed stopped.",
		},
		{
			title: "The candidate is chosen twice",
			summary: "The operator chooses the replica to promote twice: first while the old primary may still " +
				"write, and again right before the promotion. The second choice takes into account the commits that " +
				"were made in between.",
			do: "No action needed: the better candidate is promoted.",
		},
		{
			title: "Secondaries are detached first",
			summary: "If the old primary is not confirmed stopped, enough secondaries must confirm before a " +
				"promotion that they have stopped replicating from it. The old primary then cannot commit with them.",
			do: "Bring the named replica back.",
		},
		{
			title: "Which replica can be promoted",
			summary: "A replica can be promoted only if it commits synchronously, has failoverMode Automatic, is not " +
				"fenced (kept stopped), is on its own volume, and was synchronized with the last primary. It must " +
				"also have the group's newest configuration, and no other replica may be ahead of it in any database.",
			do: "Wait until the replica is synchronized, or remove the cause that excludes it. " +
				"To see the cause: kubectl mssql failover NAME --dry-run",
		},
		{
			title: "Quorum for a promotion",
			summary: "Before a promotion, enough synchronous replicas must respond to prove that the chosen replica " +
				"has every acknowledged commit. Otherwise a replica that does not respond could be the only one with " +
				"the last commits.",
			do: "Bring back one of the replicas that do not respond.",
		},
		{
			title: "Fewer required secondaries: recorded first",
			summary: "When commits are to wait for fewer secondaries, the operator first records the lower number in " +
				"the group's Kubernetes Lease, and then changes SQL Server. A failover relies on that record, so it " +
				"must never claim more copies of a commit than exist.",
			do: "No action needed.",
		},
		{
			title: "More required secondaries: recorded last",
			summary: "When commits are to wait for more secondaries, the operator first changes SQL Server, and then " +
				"records the higher number in the group's Kubernetes Lease. A failover relies on that record, so it " +
				"must never claim more copies of a commit than exist.",
			do: "No action needed.",
		},
		{
			title: "New synchronous replica: recorded first",
			summary: "A replica that becomes synchronous is recorded in the group's Kubernetes Lease before it is " +
				"added to the group. A failover reads there which replicas it must wait for.",
			do: "No action needed.",
		},
		{
			title: "Removed synchronous replica: recorded last",
			summary: "A replica that is no longer synchronous is removed from the group's Kubernetes Lease only " +
				"after it has left the group and enough of the others are synchronized. A failover reads there which " +
				"replicas it must wait for.",
			do: "No action needed.",
		},
		{
			title: "Records count only when confirmed",
			summary: "The operator acts on a change of the group's Kubernetes Lease only if the API server has " +
				"confirmed that change in the same step.",
			do: "No action needed: the operator tries again.",
		},
		{
			title: "Required secondaries lowered with T-SQL",
			summary: "The operator records in the group's Kubernetes Lease how many secondaries each commit waits " +
				"for. If SQL Server has a lower number, the operator lowers its record to match. " +
				"A failover relies on that record, so it must never claim more copies of a commit than exist.",
			do: "Do not change REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT with T-SQL. " +
				"Use spec.requiredSynchronizedSecondariesToCommit.",
		},
		{
			title: "A switchover needs a synchronized target",
			summary: "A switchover continues only if the target has every configuration change and every " +
				"acknowledged commit.",
			do: "Wait until the target is synchronized, then send the request again.",
		},
		{
			title: "An aborted switchover fences its target",
			summary: "When a switchover is aborted, its target could still become the primary late. So the operator " +
				"makes sure that the target cannot write before it promotes any replica, as it does with a failed " +
				"primary.",
			do: "No action needed: the operator promotes the old primary again, or the best candidate.",
		},
		{
			title: "Instance managers stop supporting the old primary",
			summary: "A primary that cannot reach the API server keeps writing while the instance managers of other " +
				"replicas confirm its role. So before a promotion, enough of them must promise to stop confirming " +
				"the old primary.",
			do: "Make port 8443 of the pods reachable from the operator.",
		},
	}
	out := make([]Entry, 0, len(text))
	for i, t := range text {
		n := i + 1
		out = append(out, Entry{
			Code:    fmt.Sprintf("MSSQL90%02d", n),
			Name:    fmt.Sprintf("R%d", n),
			Title:   t.title,
			Summary: t.summary,
			Do:      strings.Split(t.do, "\n"),
		})
	}

	return out
}

// pluginEntries explains what the plugin itself could not do.
func pluginEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL6001",
			Name:  "NotMeasured",
			Title: "No measurements from a replica",
			Summary: "The plugin cannot reach a replica's instance manager, so the replica's queues and " +
				"lag are unknown.",
			Look: []string{"The message names the replica and the cause."},
			Do: []string{
				"Wait until the pod runs. If you lack a permission, ask your cluster administrator for it. All other " +
					"values on the screen are valid.",
			},
		},
		{
			Code:  "MSSQL6002",
			Name:  "Forbidden",
			Title: "Permission denied",
			Summary: "You do not have a permission that the command needs. " +
				"The message names the verb and the resource.",
			Look: []string{"kubectl auth can-i VERB RESOURCE -n NAMESPACE"},
			Do: []string{
				"Ask your cluster administrator for the permission. To list all that a command needs: kubectl mssql " +
					"help status --permissions",
			},
		},
		{
			Code:  "MSSQL6003",
			Name:  "OperatorSilent",
			Title: "Operator not responding",
			Summary: "No pod of the operator is active: none renews the Kubernetes Lease that marks the leader among " +
				"them. The status of the resources is out of date, and there is no automatic failover.",
			Steps: []Step{
				do("Get the operator running again. To see what it lacks", plugin("check", atServer)),
			},
			Look: []string{
				"kubectl mssql version",
				"kubectl get pods -A -l app.kubernetes.io/part-of=kubectl-mssql",
			},
			Do: []string{
				"The servers keep running while the operator is down.",
				"If the operator's pods show Running on nodes that are down, delete those pods. Otherwise Kubernetes " +
					"replaces them only after five minutes.",
				"If the primary has failed: kubectl mssql failover NAME --direct",
			},
			Meaning: Meaning{
				Impact:   Impaired,
				EndedBy:  v1alpha1.WaitsForRepair,
				Explains: []string{"StatusOutdated"},
				Effect:   "There is no failover and no repair, and what is shown here may be out of date.",
			},
		},
	}
}
