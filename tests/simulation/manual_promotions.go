//go:build linux

package simulation

import (
	"maps"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file handles a manual FORCE. The person accepts what it loses, including what clients write to the forced
// replica before it is confirmed. After the confirmation there must be one writer again, and no further loss.

// confirmAfter is how long after FORCE the person confirms it with a request, as the runbook says.
const confirmAfter = 45 * time.Second

// sendForce sends a person's FORCE_FAILOVER_ALLOW_DATA_LOSS to a replica, and reports whether it was sent; mu is held.
func (i *injector) sendForce(replica *node) bool {
	if !replica.hasRunningServer() || replica.server.role == "PRIMARY" || replica.server.role == "" {
		return false
	}

	k := &i.cluster.checker
	replica.isForcePending = true
	sent := i.cluster.world.now()
	replica.forcedAt = sent
	server := replica.server
	timeout := 20*time.Second + i.plan.timings.CopyRecovery
	var forget func()
	// A FORCE without effect after the timeout was refused, unless it was sent again or the server is frozen.
	forget = func() {
		if server.frozen {
			i.cluster.world.runAfter(timeout, forget)
			return
		}

		replica.isForcePending = replica.isForcePending && replica.forcedAt != sent && i.plan.settings.areDrawn
	}
	i.cluster.world.runAfter(timeout, forget)
	k.manuallyForced = true
	i.runSQLAsPerson(replica,
		"EXEC sp_set_session_context @key = N'external_cluster', @value = N'yes'; "+
			"ALTER AVAILABILITY GROUP [ag1] FORCE_FAILOVER_ALLOW_DATA_LOSS")

	return true
}

// forceAndConfirm sends a manual FORCE, and later confirms it with a failover request without being asked; mu is held.
func (i *injector) forceAndConfirm(replica *node) {
	if !i.sendForce(replica) {
		return
	}

	k := &i.cluster.checker
	i.cluster.world.runAfter(confirmAfter, func() {
		// A replica that is already the authorized primary has no further loss to accept.
		if p := i.cluster.currentPrimary(); !i.plan.settings.areDrawn || replica != p || replica.isUnauthorized {
			k.chooseReplica(replica)
		}

		i.cluster.api.annotateGroup(v1alpha1.AnnotationRequest, i.planForce(replica).String())
	})
}

// answerInFlight is how long the answer to a commit can be on its way to the client.
const answerInFlight = 500 * time.Millisecond

// wasJustForcedByHand reports whether a person's FORCE has promoted the replica so recently that the old primary's
// answers can still arrive. Those commits belong to the loss that the person has accepted; mu is held.
func (k *checker) wasJustForcedByHand(replica *node) bool {
	isNewestPrimary := replica.promotionNumber == k.promotionCount

	return isNewestPrimary && k.handForcedPromotion == k.promotionCount &&
		k.cluster.world.now()-k.promotedAt < answerInFlight
}

// isUnauthorizedPrimary reports whether the server is PRIMARY by a promotion that the Lease has not
// confirmed; mu is held.
func (n *node) isUnauthorizedPrimary() bool {
	return n.isUnauthorized && n.server != nil && n.server.role == "PRIMARY"
}

// markIfUnauthorized marks a promotion that happens beside the holder of the Lease, and reports whether it did. Either
// a person's FAILOVER takes effect after its timeout or after another promotion, or SQL Server makes an old primary
// PRIMARY again when it restarts with clusterType NONE.
// Such a promotion is checked only when the replica gets the Lease, and no loss is accepted then; mu is held.
func (k *checker) markIfUnauthorized(replica *node) bool {
	sentAt := replica.manualFailoverAt
	replica.manualFailoverAt = 0

	authority, _ := kubestore.Decode(k.cluster.api.lease, "")
	if authority.Holder.Replica == replica.name {
		return false
	}

	promotedItself := k.cluster.topology.isClusterTypeNone && authority.Holder.Replica != ""
	if !promotedItself {
		isLateFailover := sentAt != 0 &&
			(k.cluster.world.now()-sentAt > manualStatementTimeout || k.promotedAt >= sentAt)
		if !isLateFailover {
			return false
		}
	}

	replica.isUnauthorized = true
	replica.wasPromotedLate = true

	return true
}

// recordNewHolder checks the promotion of an unauthorized primary once it gets the Lease. It counts as the primary from
// now on, even if its process has ended since a controller saw it PRIMARY. Commits that it lacks are excused only if
// the person has confirmed the FORCE; mu is held.
func (k *checker) recordNewHolder(authority ag.Authority) {
	replica := k.cluster.nodeNamed(authority.Holder.Replica)
	if replica == nil {
		return
	}

	holderWasForced := replica.forcedRun != "" && replica.forcedRun == authority.Holder.Nonce
	if !replica.isUnauthorizedPrimary() && !holderWasForced {
		return
	}

	if replica.wasPromotedLate {
		replica.wasPromotedLate = false
		replica.forcedRun = ""
		k.recordPrimary(replica.server, replica.disk, lossNotAccepted)

		return
	}

	// A record that is created again names the existing PRIMARY: docs/reference/limitations.md.
	excused := k.lossAcceptedFor[replica.name] || k.recordLost || len(authority.Sequences) == 0
	if replica.isUnauthorizedPrimary() && excused {
		k.lossAcceptedFor = map[string]bool{replica.name: true}
	}

	disk := replica.disk
	for _, other := range k.cluster.nodes {
		if replica.forcedRun == authority.Holder.Nonce && other.disk == replica.forcedDisk {
			disk = other.disk // volumes may have been swapped since that run ended
		}
	}

	k.recordPrimary(replica.server, disk, excused)
	replica.forcedRun = ""
}

// acceptLossOfGoneReplicas records that a person accepts the loss of those commits, and only those, that exist solely
// on replicas that cannot come back; mu is held.
func (k *checker) acceptLossOfGoneReplicas() {
	kept := map[int64]bool{}
	for _, n := range k.cluster.nodes {
		if !n.isGone {
			maps.Copy(kept, hardenedValues(n.disk))
		}
	}

	for v := range k.acked {
		if !kept[v] {
			delete(k.acked, v)
			k.recordForcedLoss(v)
			k.acceptedLossCount++
		}
	}
}
