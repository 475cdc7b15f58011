//go:build linux

package simulation

import (
	"fmt"
	"maps"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// FORCE by hand. What it loses is the person's loss, and so is what clients write to a forced
// replica before it is confirmed. From there on there is one writer again, and nothing more is lost.

// confirmAfter is how long after FORCE the person confirms it with a request, as the runbook says.
const confirmAfter = 45 * time.Second

// sendForce is a person's FORCE_FAILOVER_ALLOW_DATA_LOSS on a replica; it tells whether that was sent. mu is held.
func (i *injector) sendForce(n *node) bool {
	if n.server == nil || n.server.dead || n.server.role == "PRIMARY" || n.server.role == "" {
		return false
	}

	k := &i.c.check
	n.forced = true
	sent := i.c.w.now()
	n.forcedAt = sent
	server := n.server
	patience := 20*time.Second + i.plan.timings.CopyRecovery
	var forget func()
	forget = func() { // it was refused, unless it was sent again, or the server is frozen with it
		if server.frozen {
			i.c.w.after(patience, forget)
			return
		}

		n.forced = n.forced && n.forcedAt != sent && i.plan.people.drawn
	}
	i.c.w.after(patience, forget)
	k.manuallyForced = true
	i.sql(n,
		"EXEC sp_set_session_context @key = N'external_cluster', @value = N'yes'; "+
			"ALTER AVAILABILITY GROUP [ag1] FORCE_FAILOVER_ALLOW_DATA_LOSS")

	return true
}

// forceAndConfirm is the same by a person who confirms it without being asked; mu is held.
func (i *injector) forceAndConfirm(n *node) {
	if !i.sendForce(n) {
		return
	}

	k := &i.c.check
	i.c.w.after(confirmAfter, func() {
		if p := i.c.primary(); !i.plan.people.drawn || n != p || n.outlaw { // else it lacks nothing any more
			k.chooseReplica(n)
		}

		i.moves++
		i.c.api.annotate(v1alpha1.AnnotationRequest, v1alpha1.Request{
			ID:            fmt.Sprintf("force-%d", i.moves),
			Kind:          v1alpha1.RequestFailover,
			Target:        n.name,
			AllowDataLoss: true,
			By:            "somebody",
		}.String())
	})
}

// isUnauthorizedPrimary tells whether this server's role is a FORCE that nobody has confirmed; mu is held.
func (n *node) isUnauthorizedPrimary() bool {
	return n.outlaw && n.server != nil && n.server.role == "PRIMARY"
}

// markIfUnauthorized: a FAILOVER that a person has sent takes effect after its answer has timed out, or after
// another promotion, beside the holder of the Lease; or an old primary restarts with clusterType NONE,
// where SQL Server makes it PRIMARY again.
// Until a controller gives this replica the Lease its promotion is nobody's: then it is compared like any other,
// and no loss is accepted. mu is held.
func (k *checker) markIfUnauthorized(n *node) bool {
	sent := n.failedOver
	n.failedOver = 0

	a, _ := kubestore.Decode(k.c.api.lease, "")
	byItself := k.c.topology.none && a.Holder.Replica != ""
	if a.Holder.Replica == n.name ||
		(!byItself && (sent == 0 || (k.c.w.now()-sent <= patienceByHand && k.promotedAt < sent))) {
		return false
	}

	n.outlaw = true
	n.late = true

	return true
}

// recordNewHolder hears of a new holder: a forced replica that gets the Lease is the primary from now on, with
// what it has, also where that very run has ended since a controller saw it PRIMARY. What it lacks is excused
// only if the person has confirmed it. mu is held.
func (k *checker) recordNewHolder(a ag.Authority) {
	n := k.c.node(a.Holder.Replica)
	if n == nil || (!n.isUnauthorizedPrimary() && (n.forcedRun == "" || n.forcedRun != a.Holder.Nonce)) {
		return
	}

	if n.late {
		n.late = false
		n.forcedRun = ""
		k.recordPrimary(n.server, n.disk, false)

		return
	}

	// A record that is made anew names the PRIMARY that is there: docs/reference/limitations.md.
	excused := k.lossAcceptedFor[n.name] || k.recordLost || len(a.Sequences) == 0
	if n.isUnauthorizedPrimary() && excused {
		k.lossAcceptedFor = map[string]bool{n.name: true}
	}

	disk := n.disk
	for _, o := range k.c.nodes {
		if n.forcedRun == a.Holder.Nonce && o.disk == n.forcedDisk {
			disk = o.disk // volumes may have been swapped since that run ended
		}
	}

	k.recordPrimary(n.server, disk, excused)
	n.forcedRun = ""
}

// acceptLossOfGoneReplicas: a person has been told that what only replicas have acknowledged that cannot come back is
// lost, and accepts it; nothing else. mu is held.
func (k *checker) acceptLossOfGoneReplicas() {
	kept := map[int64]bool{}
	for _, n := range k.c.nodes {
		if !n.gone {
			maps.Copy(kept, hardenedValues(n.disk))
		}
	}

	for v := range k.acked {
		if !kept[v] {
			delete(k.acked, v)
			k.recordForcedLoss(v)
			k.acceptedLosses++
		}
	}
}
