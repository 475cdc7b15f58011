//go:build linux

package simulation

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// noticeWithin is how long the verdict may still be "writes OK" after commits began to fail.
const noticeWithin = 5 * time.Second

// verdictCheck compares the acting controller's verdict on writes with what clients experience. It adds no events to a
// run: each verdict is checked when the next one replaces it. Everything here runs with mu held.
type verdictCheck struct {
	// by is the process whose verdict is in force, and okSince since when that has been "writes OK"; 0 while it is not.
	by      *proc
	okSince time.Duration
	// impairedUntil is until when faults strike a machine or its network; nil stands for the control plane.
	impairedUntil map[*host]time.Duration
	// faultEnds has the end of each of those faults, which can overlap.
	faultEnds map[*host][]time.Duration
	// servedBy is the replica that last acknowledged a commit while its pod had the primary's label, at servedAt.
	servedBy *node
	servedAt time.Duration
	// routedTo is the replica whose pod has the primary's label. When the label last left a pod, commits on its replica
	// had failed since failingWhenUnrouted.
	routedTo            *node
	failingWhenUnrouted time.Duration
	// states are the verdicts in order, without repetitions, and reasons their texts.
	states  []ag.WriteState
	reasons []string
}

// forgetProcess records that a process has ended, and so can no longer replace its verdict.
func (v *verdictCheck) forgetProcess(p *proc) {
	if v.by == p {
		v.by = nil
	}
}

// recordImpairment records a fault that keeps controllers from working. A wrong verdict is excused while it lasts.
func (k *checker) recordImpairment(f fault, n *node) {
	var machine *host
	switch f.kind {
	case "api-away", "api-chaos", "stale-reads", "freeze-controller", "unreachable-group", "prune",
		refusedLeaseReads, refusedGroupReads:
	case "cut-controller", "cut-with-leader": // and the replica that shares its machine
		if l := k.cluster.faults.actingController(); l != nil {
			machine = l.host
		}
	case "isolate", "cut-control", "freeze", "stand", "island", "one-way", "only-endpoints", "only-api", "unseen",
		"cut-api":
		machine = n.host // of a controller that shares the machine
	default:
		return
	}

	history := &k.verdicts
	if history.impairedUntil == nil {
		history.impairedUntil = map[*host]time.Duration{}
		history.faultEnds = map[*host][]time.Duration{}
	}

	end := min(k.cluster.world.now()+f.length, k.cluster.faults.plan.faultsEnd)
	history.impairedUntil[machine] = max(history.impairedUntil[machine], end)
	history.faultEnds[machine] = append(history.faultEnds[machine], end)
}

// lastFaultEnd returns when a fault of the machine last ended before now, or 0.
func (v *verdictCheck) lastFaultEnd(h *host, now time.Duration) time.Duration {
	var last time.Duration

	for _, end := range v.faultEnds[h] {
		if end < now {
			last = max(last, end)
		}
	}

	return last
}

// recordServiceCommit records a commit if it came through the write Service.
func (k *checker) recordServiceCommit(n *node) {
	if n == k.cluster.labelledPrimary() {
		k.verdicts.servedBy = n
		k.verdicts.servedAt = k.cluster.world.now()
	}
}

// recordRouting records where the write Service leads after a change of labels.
func (k *checker) recordRouting() {
	before, after := k.verdicts.routedTo, k.cluster.labelledPrimary()
	if before != nil && after == nil {
		k.verdicts.failingWhenUnrouted = min(k.failingOn(before), k.cluster.world.now())
	}

	k.verdicts.routedTo = after
}

// recordLeaseRenewal records a renewal of a server's write lease. If the lease had lapsed, a client's earlier failure
// says nothing about its next write.
func (k *checker) recordLeaseRenewal(s *server) {
	now := k.cluster.world.now()
	hadLapsed := s.leaseRenewedAt > 0 && now-s.leaseRenewedAt > k.cluster.config.Timing.WriteLease.Duration
	s.leaseRenewedAt = now

	if hadLapsed && s.role == "PRIMARY" {
		s.lapseEndedAt = now
	}
}

// checkVerdict records the verdict of a pass. It fails the run if the previous verdict was "writes OK" for too long
// while commits failed.
func (k *checker) checkVerdict(by *controller, verdict ag.Writes) {
	// A client can create its table in the moment before the first database joins, and then waits for the setup.
	isSetUp := len(k.tables) >= len(k.cluster.topology.databasesWithClients()) && k.commitCount > 0
	if !k.isWatching || !isSetUp || k.finished {
		return
	}

	history := &k.verdicts
	now := k.cluster.world.now()
	if history.okSince > 0 && history.by == by.proc {
		from := max(history.okSince, k.failingSince(), history.impairedUntil[nil], history.impairedUntil[by.host])
		if now-from > noticeWithin+k.cluster.extraTimeToNotice() {
			k.reportViolation(
				"verdict: \"writes OK\" stood for %s in which no commit through the write Service succeeded",
				(now - from).Round(10*time.Millisecond),
			)
		}
	}

	switch {
	case verdict.State != ag.WritesOK:
		history.okSince = 0
	case history.okSince == 0 || history.by != by.proc:
		history.okSince = now
	}

	history.by = by.proc
	if n := len(history.states); n == 0 || history.states[n-1] != verdict.State || history.reasons[n-1] != verdict.Why {
		history.states = append(history.states, verdict.State)
		history.reasons = append(history.reasons, verdict.Why)
		k.cluster.world.traceLine(by.name, "verdict %s: %s", verdict.State, verdict.Why)
	}
}

// longestFailingWriter returns the client of a replica that has waited longest for a commit, or nil.
func (k *checker) longestFailingWriter(n *node) *writer {
	var found *writer
	for _, client := range k.cluster.writers {
		isWaiting := client.node == n && client.waitingSince > 0
		if isWaiting && (found == nil || client.waitingSince < found.waitingSince) {
			found = client
		}
	}

	return found
}

// failingSince returns when commits through the write Service began to fail, or now while they succeed. If no pod has
// the primary's label, they have failed since the newest commit on any replica. Removing the label does not turn a wait
// that was excused into a failure.
func (k *checker) failingSince() time.Duration {
	if primary := k.cluster.labelledPrimary(); primary != nil {
		return k.failingOn(primary)
	}

	return max(k.lastAck+idlePace+idlePace/4, k.verdicts.failingWhenUnrouted)
}

// failingOn returns that time for the replica to which the write Service leads.
func (k *checker) failingOn(primary *node) time.Duration {
	client := k.longestFailingWriter(primary)
	if client == nil {
		return k.cluster.world.now()
	}

	since := client.waitingSince
	faultEnd := k.verdicts.lastFaultEnd(client.node.host, k.cluster.world.now())
	if since < faultEnd {
		// nothing repeats a request that a cut has swallowed: its client waits until it gives up
		since = faultEnd + writeTimeout
	}

	if server := client.node.server; server != nil && client.refusedAt < server.lapseEndedAt {
		since = max(since, server.lapseEndedAt)
	}

	// the label has moved: what this replica refused earlier did not come through the Service
	if k.verdicts.servedBy != client.node {
		since = max(since, k.verdicts.servedAt+idlePace+idlePace/4)
	}

	return since
}
