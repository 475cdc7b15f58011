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

// sendForce sends a person's FORCE_FAILOVER_ALLOW_DATA_LOSS to a replica, and reports whether it was sent; mu is held.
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

// forceAndConfirm sends a manual FORCE, and later confirms it with a failover request without being asked; mu is held.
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

// isUnauthorizedPrimary reports whether the server is PRIMARY by a promotion that the Lease has not
// confirmed; mu is held.
func (n *node) isUnauthorizedPrimary() bool {
	return n.outlaw && n.server != nil && n.server.role == "PRIMARY"
}

// markIfUnauthorized marks a promotion that happens beside the holder of the Lease, and reports whether it did. Either
// a person's FAILOVER takes effect after its timeout or after another promotion, or SQL Server makes an old primary
// PRIMARY again when it restarts with clusterType NONE.
// Such a promotion is checked only when the replica gets the Lease, and no loss is accepted then; mu is held.
func (k *checker) markIfUnauthorized(replica *node) bool {
	sentAt := replica.failedOver
	replica.failedOver = 0

	authority, _ := kubestore.Decode(k.c.api.lease, "")
	if authority.Holder.Replica == replica.name {
		return false
	}

	promotedItself := k.c.topology.none && authority.Holder.Replica != ""
	if !promotedItself {
		isLateFailover := sentAt != 0 && (k.c.w.now()-sentAt > patienceByHand || k.promotedAt >= sentAt)
		if !isLateFailover {
			return false
		}
	}

	replica.outlaw = true
	replica.late = true

	return true
}

// recordNewHolder checks the promotion of an unauthorized primary once it gets the Lease. It counts as the primary from
// now on, even if its process has ended since a controller saw it PRIMARY. Commits that it lacks are excused only if
// the person has confirmed the FORCE; mu is held.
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

// acceptLossOfGoneReplicas records that a person accepts the loss of those commits, and only those, that exist solely
// on replicas that cannot come back; mu is held.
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
