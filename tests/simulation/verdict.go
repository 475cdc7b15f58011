//go:build linux

package simulation

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// noticeWithin is how long the verdict may still be "writes OK" after commits began to fail.
const noticeWithin = 5 * time.Second

// verdicts compares the acting controller's verdict on writes with what clients experience. It adds no events to a run:
// each verdict is checked when the next one replaces it. Everything here runs with mu held.
type verdicts struct {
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
	// states are the verdicts in order, without repetitions, and reasons their texts.
	states  []ag.WriteState
	reasons []string
}

// forgetProcess records that a process has ended, and so can no longer replace its verdict.
func (v *verdicts) forgetProcess(p *proc) {
	if v.by == p {
		v.by = nil
	}
}

// recordImpairment records a fault that keeps controllers from working. A wrong verdict is excused while it lasts.
func (k *checker) recordImpairment(f fault, n *node) {
	var h *host
	switch f.what {
	case "api-away", "api-chaos", "stale-reads", "freeze-controller":
	case "cut-controller": // and the replica that shares its machine
		if l := k.c.faults.leader(); l != nil {
			h = l.host
		}
	case "isolate", "cut-control", "freeze", "stand", "island", "one-way", "only-endpoints", "only-api", "unseen",
		"cut-api":
		h = n.host // of a controller that shares the machine
	default:
		return
	}

	v := &k.verdicts
	if v.impairedUntil == nil {
		v.impairedUntil = map[*host]time.Duration{}
		v.faultEnds = map[*host][]time.Duration{}
	}

	end := min(k.c.w.now()+f.length, k.c.faults.plan.heal)
	v.impairedUntil[h] = max(v.impairedUntil[h], end)
	v.faultEnds[h] = append(v.faultEnds[h], end)
}

// lastFaultEnd returns when a fault of the machine last ended before now, or 0.
func (v *verdicts) lastFaultEnd(h *host, now time.Duration) time.Duration {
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
	if n == k.c.labelledPrimary() {
		k.verdicts.servedBy, k.verdicts.servedAt = n, k.c.w.now()
	}
}

// checkVerdict records the verdict of a pass. It fails the run if the previous verdict was "writes OK" for too long
// while commits failed.
func (k *checker) checkVerdict(by *controller, w ag.Writes) {
	if !k.watched || len(k.tables) < len(k.c.topology.written()) || k.finished {
		return // clients have nothing to write to yet
	}

	v, now := &k.verdicts, k.c.w.now()
	if v.okSince > 0 && v.by == by.proc {
		from := max(v.okSince, k.failingSince(), v.impairedUntil[nil], v.impairedUntil[by.host])
		if now-from > noticeWithin+k.c.deceivedFor() {
			k.violation("verdict: \"writes OK\" stood for %s in which no commit through the write Service succeeded",
				(now - from).Round(10*time.Millisecond))
		}
	}

	switch {
	case w.State != ag.WritesOK:
		v.okSince = 0
	case v.okSince == 0 || v.by != by.proc:
		v.okSince = now
	}

	v.by = by.proc
	if n := len(v.states); n == 0 || v.states[n-1] != w.State || v.reasons[n-1] != w.Why {
		v.states = append(v.states, w.State)
		v.reasons = append(v.reasons, w.Why)
		k.c.w.say(by.name, "verdict %s: %s", w.State, w.Why)
	}
}

// longestFailing returns the client of a replica that has waited longest for a commit, or nil.
func (k *checker) longestFailing(n *node) *writer {
	var found *writer
	for _, wr := range k.c.writers {
		if wr.node == n && wr.unanswered > 0 && (found == nil || wr.unanswered < found.unanswered) {
			found = wr
		}
	}

	return found
}

// failingSince returns when commits through the write Service began to fail, or now while they succeed. If no pod has
// the primary's label, they have failed since the newest commit on any replica.
func (k *checker) failingSince() time.Duration {
	if k.c.labelledPrimary() == nil {
		return k.lastAck + idlePace + idlePace/4
	}

	wr := k.longestFailing(k.c.labelledPrimary())
	if wr == nil {
		return k.c.w.now()
	}

	since := wr.unanswered
	over := k.verdicts.lastFaultEnd(wr.node.host, k.c.w.now())
	if since < over {
		// nothing repeats a request that a cut has swallowed: its client waits until it gives up
		since = over + writeWait
	}

	// the label has moved: what this replica refused earlier did not come through the Service
	if k.verdicts.servedBy != wr.node {
		since = max(since, k.verdicts.servedAt+idlePace+idlePace/4)
	}

	return since
}
