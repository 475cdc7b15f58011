package reasons

import (
	"fmt"
	"strings"
)

// rules are the safety rules R1–R22 in a sentence or two; docs/internals/failover.md
// tells how they work together.
func rules() []Entry {
	text := [...]struct{ title, summary, do string }{
		{
			"Lease updates are compare-and-swap",
			"Every role change updates the Lease with compare-and-swap; on a conflict, the controller stops and re-reads it.",
			"No action needed: another controller was faster.",
		},
		{
			"Operations have a deadline",
			"Every switchover and failover has a deadline. After it, any controller can complete or cancel the operation.",
			"No action needed: another controller takes the operation over.",
		},
		{
			"A restarted server has lost its authority",
			"A server that restarted cannot write as the primary until the operator grants it the Lease again.",
			"No action needed: the operator grants it the Lease or promotes another replica.",
		},
		{
			"An outdated Lease proves nothing",
			"A Lease that is missing, older than one that the instance managers have already seen, or of another resource allows no server to write.",
			"Do not restore Leases from backups. The operator recreates the Lease when SQL Server itself reports a primary.",
		},
		{
			"Role changes expire",
			"A statement that changes a role has an expiry time, and does nothing if it arrives later.",
			"No action needed: the operator checks again.",
		},
		{
			"A clock jump ends authority",
			"If a node's clock jumps, a primary on that node must renew its Lease before it can keep writing.",
			"Check the time synchronization of that node.",
		},
		{
			"A primary without authority is stopped",
			"If a primary can no longer prove that it holds the Lease, it is stopped before another replica can be promoted.",
			"See why it lost the Lease: kubectl mssql logs NAME REPLICA",
		},
		{
			"Proof that a server has stopped",
			"A server counts as stopped only if its container is reported as terminated, a later server has locked its volume, its node has restarted, or its node has the out-of-service taint and is not Ready. No response is no proof.",
			"If a node is certainly powered off: kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute\n" + nodeGone,
		},
		{
			"Old primaries are fenced first",
			"Before a promotion, every earlier primary must be confirmed stopped or demoted, or its write lease must have expired.",
			"No action needed: the wait ends by itself, and at once when the old primary is confirmed stopped.",
		},
		{
			"The candidate is chosen twice",
			"The operator chooses the candidate before the old primary is fenced, and again right before the promotion.",
			"No action needed: the better candidate is promoted.",
		},
		{
			"Secondaries are detached first",
			"If the old primary is not confirmed stopped, enough secondaries must be detached from it before a promotion.",
			"Bring the named replica back.",
		},
		{
			"Which replica can be promoted",
			"A candidate must commit synchronously, have failoverMode Automatic, not be fenced, be on its own volume, and be synchronized with the last primary. It must have the newest configuration, and no other replica may be ahead of it in any database.",
			"Wait until the replica is synchronized, or remove the cause that excludes it. To see the cause: kubectl mssql failover NAME --dry-run",
		},
		{
			"Quorum for a promotion",
			"Enough synchronous replicas must respond to prove that the candidate has every acknowledged commit.",
			"Bring back one of the replicas that do not respond.",
		},
		{
			"Fewer required secondaries: recorded first",
			"Before commits wait for fewer secondaries, the operator records the lower number in the Lease.",
			"No action needed.",
		},
		{
			"More required secondaries: recorded last",
			"When commits must wait for more secondaries, the higher number is recorded in the Lease after SQL Server applies it.",
			"No action needed.",
		},
		{
			"New synchronous replica: recorded first",
			"A replica that becomes synchronous is recorded in the Lease before it is added to the group.",
			"No action needed.",
		},
		{
			"Removed synchronous replica: recorded last",
			"A replica that is no longer synchronous is removed from the Lease after it has left the group and enough of the others are synchronized.",
			"No action needed.",
		},
		{
			"Records count only when confirmed",
			"A change of the Lease counts only if the API server confirmed it in the same step.",
			"No action needed: the operator tries again.",
		},
		{
			"A lower number on the server is recorded",
			"If SQL Server waits for fewer secondaries than the Lease records, the record is lowered first.",
			"Do not change REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT with T-SQL. Use spec.requiredSynchronizedSecondariesToCommit.",
		},
		{
			"A switchover needs a synchronized target",
			"A switchover continues only if the target has every configuration change and every acknowledged commit.",
			"Wait until the target is synchronized, then send the request again.",
		},
		{
			"An aborted switchover fences its target",
			"When a switchover is aborted, its target is fenced before any replica is promoted, as after a failover.",
			"No action needed: the operator promotes the old primary again, or the best candidate.",
		},
		{
			"Instance managers stop supporting the old primary",
			"Before a promotion, enough instance managers must stop confirming the old primary's authority.",
			"Make port 8443 of the pods reachable from the operator.",
		},
	}
	out := make([]Entry, 0, len(text))
	for i, t := range text {
		n := i + 1
		out = append(out, Entry{Code: fmt.Sprintf("MSSQL90%02d", n), Name: fmt.Sprintf("R%d", n), Title: t.title, Summary: t.summary, Do: strings.Split(t.do, "\n")})
	}
	return out
}

// plugin: what the plugin itself could not do.
func plugin() []Entry {
	return []Entry{
		{
			"MSSQL6001", "NotMeasured", "No measurements from a replica",
			"The plugin cannot reach a replica's instance manager, so the replica's queues and lag are unknown.",
			[]string{"The message names the replica and the cause."},
			[]string{"Wait for the pod, or ask for the missing permission. All other values on the screen are valid."},
		},
		{
			"MSSQL6002", "Forbidden", "Permission denied", "You do not have a permission that the command needs. The message names the verb and the resource.",
			[]string{"kubectl auth can-i VERB RESOURCE -n NAMESPACE"},
			[]string{"Ask your cluster administrator for it. The command status needs: get and list of sqlserveravailabilitygroups and sqlserverinstances, list of pods, get of pods/proxy."},
		},
		{
			"MSSQL6003", "OperatorSilent", "Operator not responding",
			"No controller renews the operator's leader Lease. The status of the resources is out of date, and there is no automatic failover.",
			[]string{"kubectl mssql version", "kubectl get pods -A -l app.kubernetes.io/part-of=kubectl-mssql"},
			[]string{"Bring the operator back. Until then the servers keep running."},
		},
	}
}
