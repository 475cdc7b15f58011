package decide

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// The delay for a primary that keeps crashing (docs/adr/0076-crash-loop-delay.md). It postpones an election and chooses
// among equals; who may win is not changed.

// crashLoopDelay is how much longer the election waits for the holder to restart; not positive if it does not wait.
func (v *view) crashLoopDelay(m *ag.Memory) time.Duration {
	// The proof of death is lost when the next container ends too. Only a write lease then lets time take its place.
	if !v.policy.AutoFailover || !v.canFenceByWaiting() || len(m.History) == 0 || !v.isHolderRestartingInPlace() {
		return 0
	}

	last := m.History[0]
	if last.Kind != ag.ChangeAutomatic ||
		last.RequestID != "" ||
		last.Epoch != v.authority.Epoch ||
		timeBetween(last.CompletedAt, m.HeadlessSince) >= v.policy.MinBetween {
		return 0
	}

	// a clock that was set back must not prolong it without bound
	return v.policy.CrashLoopDelay - v.now.Sub(m.HeadlessSince).Abs()
}

// isHolderRestartingInPlace: only the holder's container has ended. Its pod, volume and node are there, and it may
// be primary again.
func (v *view) isHolderRestartingInPlace() bool {
	h := v.leaseHolder()
	run := v.authority.Holder
	if h == nil ||
		v.holderState() != holderDead ||
		h.Pod.UID != run.PodUID ||
		h.Pod.Terminating ||
		h.Pod.NodeDraining ||
		h.Pod.VolumeLoss != "" {
		return false
	}

	// A node that is up refuses connections to a container that is down.
	silent := h.Local.Reach == ag.ReachTimeout && h.Manager.Reach == ag.ReachTimeout
	lost := slices.ContainsFunc(v.snapshot.Nodes, func(n ag.Node) bool {
		return n.Name == run.Node && (!n.Ready || n.Ended(run) != "")
	})

	return !silent && !lost && h.Auto && !h.Fenced && !v.policy.Leaves(h.Name) && lostDatabase(h) == ""
}

// awaitRestart nominates the holder as soon as it wins an election, and no other replica until then.
func (v *view) awaitRestart(d *draft, cause string, left time.Duration) bool {
	name, next := v.authority.Holder.Replica, ". To fail over now: "+v.commands().Failover()
	switch b := v.holdElection(electionOptions{prefer: name}); b.winner {
	case name:
		return v.startFailover(d, b, ag.OperationFailover, cause, nil)
	case "":
		v.blockOnElection(d, b)
		next = ""
	}

	d.addBlock(ag.ReasonCrashLoopDelay, "", name,
		"it crashed within %s after its promotion, and has until %s to restart and take its role again "+
			"(crashLoopDelaySeconds)%s",
		humanize.Duration(v.policy.MinBetween), humanize.RFC3339(v.now.Add(left)), next)
	d.checkAgainIn(left, "%s to restart", name)

	return true
}

// restartedNominee is the last primary if it was nominated again and the delay is on: an equal does not take its place.
func (v *view) restartedNominee(op *ag.Operation) string {
	if v.policy.CrashLoopDelay > 0 && isSelfPromotion(op) && op.Aborted == "" {
		return op.Target
	}

	return ""
}

func delaysElection(b ag.Block) bool { return b.Reason == ag.ReasonCrashLoopDelay }
