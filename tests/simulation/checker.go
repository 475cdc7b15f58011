//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// checker checks a run against the invariants I1 to I5 of docs/contributing/simulation.md.
type checker struct {
	c               *cluster
	tables          map[string]bool // databases in which the clients have made their table
	acked           map[int64]int   // value → order of the promotion that acknowledged it
	promotions      int
	promotedAt      time.Duration
	violations      []string
	finished        bool
	commits         int
	lastAck         time.Duration
	lastKept        time.Duration // of the newest acknowledged commit that may not be lost
	gap             time.Duration // longest between two acknowledgements since watched
	gapAt           time.Duration
	watched         bool
	lossAcceptedFor map[string]bool // replicas that a person forces now: losses are asked for
	lastForced      string          // target of the newest operation, if that was a FORCE
	acceptedLosses  int
	manuallyForced  bool           // a person has sent FORCE
	recordLost      bool           // the Lease or the resource was deleted
	remediesApplied int            // orders that a block has named, and a person has given
	lastRemedyAt    time.Duration  // of the newest of them
	opened          *node          // the replica on which a person has opened the last copy
	destroyedValues map[int64]bool // acknowledged values of which a fault has destroyed the only copy
	closely         closely
	salvage         salvage
	histories       histories
	verdicts        verdicts
	healing         healing
	limit           knownLimit
	lag             lagExam
	work            workExam
	outages         outages
}

// violation records a broken invariant and ends the run; mu is held.
func (k *checker) violation(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	k.c.w.fact("CHECK", "%s", text)
	k.violations = append(k.violations, text)
	k.finishRun()
}

// recordCommit records a commit that was acknowledged to a client, and checks that every newer primary
// has it (I1); mu is held.
func (k *checker) recordCommit(n *node, v int64) {
	w := k.c.w
	// the answer may come just after its end
	if n.isUnauthorizedPrimary() || ((n.outlaw || n.server.endedOutlawed) && k.c.faults.plan.people.drawn) {
		return
	}

	if k.acked == nil {
		k.acked = map[int64]int{}
	}

	k.acked[v] = n.promoted
	k.commits++
	k.recordAckTime(v)
	k.limit.recordCommit(n, v, k.healing.record.Holder.Replica)
	k.recordServiceCommit(n)

	if k.watched {
		if d := w.now() - k.lastAck; d > k.gap {
			k.gap = d
			k.gapAt = k.lastAck
		}
	}

	k.lastAck = w.now()
	for _, other := range k.c.nodes {
		if other.promoted > n.promoted && !hardenedValues(other.disk)[v] {
			if k.isToleratedSecondWriter(n) {
				delete(k.acked, v)
				k.recordForcedLoss(v)

				return
			}

			k.violation("I1: %s acknowledged %d, which the newer primary %s lacks", n.name, v, other.name)
		}
	}

	k.lastKept = w.now()
}

// checkPromotion handles a server that has become PRIMARY. A promotion without the Lease is only marked, and is checked
// later by recordNewHolder. Any other is compared with the acknowledged commits now; mu is held.
func (k *checker) checkPromotion(s *server) {
	k.limit.recordPromotion(s.node)

	if s.node.forced {
		s.node.forced = false
		k.histories.chooseHistoryOf(s.node)
		a, _ := kubestore.Decode(k.c.api.lease, "")
		// An earlier run may be the holder that the record names: this one has no authority (R3).
		if a.Holder.Replica != s.node.name || (k.c.faults.plan.people.drawn && a.Holder.Nonce != s.node.nonce()) {
			s.node.outlaw, s.node.forcedRun, s.node.forcedDisk = true, s.node.nonce(), s.node.disk
			return
		}

		if s.node.disk.Forced(database) { // and no FAILOVER of ours: what it loses is the person's loss here too
			k.recordPrimary(s, s.node.disk, true)
			return
		}
	}

	if k.markIfUnauthorized(s.node) {
		return
	}

	// What a person has forced by hand is promoted again: what its copy lacks was the person's loss.
	chosen := k.c.faults.plan.people.drawn && s.node.forcedRun != "" && s.node.forcedRun == s.node.nonce()
	k.recordPrimary(s, s.node.disk, (k.useLossAcceptance(s.node) && k.lossRecorded()) || chosen)
}

// recordPrimary makes the server the newest primary, and checks that the disk holds every acknowledged commit (I2). If
// accepted is true, a person or the policy has accepted a loss; mu is held.
func (k *checker) recordPrimary(s *server, disk *engine.Disk, accepted bool) {
	s.node.outlaw = false
	k.promotions++
	k.promotedAt = k.c.w.now()
	s.node.promoted = k.promotions
	k.c.backups.recordPromotion(s.node)

	if op := k.healing.record.Operation; op != nil && op.Kind == ag.OperationForced {
		k.histories.countForced(op.RequestID == "")
	}

	have := hardenedValues(disk)
	k.checkHistory(s.node, have)

	var missing []int64
	for v := range k.acked {
		switch {
		case have[v]:
		// faults have destroyed every copy of it, and a person has forced what is left
		case k.destroyedValues[v] && s.node.forcedRun != "":
			delete(k.acked, v)
		default:
			missing = append(missing, v)
		}
	}

	if len(missing) == 0 {
		return
	}

	loss := fmt.Sprintf("%s became PRIMARY without %d of %d acknowledged commits (%d)",
		s.node.name, len(missing), len(k.acked), slices.Max(missing))
	switch {
	case accepted:
		k.acceptedLosses += len(missing)
		k.measureLoss(s.node, missing)
	case k.c.faults.plan.tolerant && k.limit.explainsLoss(s.node, missing):
		k.limit.recordLoss(k.c.w, loss)
	default:
		k.violation("I2: %s", loss)
		return
	}

	for _, v := range missing {
		delete(k.acked, v)
		k.recordForcedLoss(v)
	}
}

// recordVolumeLoss is called before a fault reduces a volume to the values in left. It notes the acknowledged values
// whose only copy is destroyed, so that the product is not blamed for them; mu is held.
func (k *checker) recordVolumeLoss(n *node, left map[int64]bool) {
	k.abandonCopy(n)

	kept := map[int64]bool{}
	for _, o := range k.c.nodes {
		if o != n {
			for v := range hardenedValues(o.disk) {
				kept[v] = true
			}
		}
	}

	for v := range hardenedValues(n.disk) {
		if _, acked := k.acked[v]; acked && !kept[v] && !left[v] {
			if k.destroyedValues == nil {
				k.destroyedValues = map[int64]bool{}
			}

			k.destroyedValues[v] = true
		}
	}
}

// copyCheckInterval is how often the volumes are searched for what was acknowledged.
const copyCheckInterval = 30 * time.Second

// checkCopies checks periodically that each acknowledged commit is on at least one volume, unless a fault has destroyed
// its last copy (I4); mu is held.
func (k *checker) checkCopies() {
	if k.finished {
		return
	}

	k.c.w.after(copyCheckInterval, k.checkCopies)
	kept := k.valuesOnVolumes()
	k.checkSalvageable(kept)

	lost := 0
	example := int64(0)
	for v := range k.acked {
		if !kept[v] && !k.destroyedValues[v] {
			lost++
			example = max(example, v)
		}
	}

	if lost > 0 {
		k.violation("I4: no volume holds %d of %d acknowledged commits any more (%d)", lost, len(k.acked), example)
	}
}

// hardenedValues returns the clients' values that a volume holds, in its data files or its log. No value
// is written to two databases.
func hardenedValues(d *engine.Disk) map[int64]bool {
	values := map[int64]bool{}
	for _, db := range d.Databases {
		if db.Image == nil {
			continue
		}

		table := engine.ObjectID(0)
		for _, t := range db.Image.Tables {
			if t.Def.Name != "t" {
				continue
			}

			table = t.Def.ID
			for _, r := range t.Rows {
				values[r[0].Int64()] = true
			}
		}

		for _, r := range db.Log {
			for i := range r.Changes {
				ch := &r.Changes[i]
				switch {
				case ch.Op == engine.OpCreateTable && ch.Table.Name == "t":
					table = ch.Table.ID
				case ch.Op == engine.OpInsert && ch.Object == table:
					values[ch.Values[0].Int64()] = true
				}
			}
		}
	}

	return values
}

// onFaultsEnded starts the person who follows advice, and the check that the group becomes writable (I3); mu is held.
func (k *checker) onFaultsEnded() {
	k.c.w.after(adviceInterval, k.followAdviceLoop)

	if k.c.faults.plan.strict {
		return // it is watched all the time
	}

	k.c.w.after(30*time.Second, k.checkWritable)
}

// checkWritable polls until the run can end. A writable group must not have paused for longer than the plan allows
// (I5). A group that is not writable at the time limit must not be in a dead end (I3); mu is held.
func (k *checker) checkWritable() {
	w := k.c.w
	p := k.c.faults.plan
	if w.now() >= p.end && k.acceptsWrites() {
		if p.gap > 0 && k.gap > p.gap {
			k.violation("I5: no acknowledgement for %s from %s on, where a single fault may cost %s",
				k.gap.Round(10*time.Millisecond), k.gapAt.Round(10*time.Millisecond), p.gap)
		}

		k.finishRun()

		return
	}

	if w.now() >= p.limit && !k.awaitsPerson() {
		if why := k.describeDeadEnd(); why != "" {
			k.traceLastReport()
			k.violation("I3: %s", why)
		}

		k.finishRun()

		return
	}

	w.after(5*time.Second, k.checkWritable)
}

// finishRun makes the last check and stops the run. Later calls do nothing.
func (k *checker) finishRun() {
	if !k.finished {
		k.finished = true
		k.checkSalvageable(k.valuesOnVolumes())
		close(k.c.stopped)
	}
}

// acceptsWrites reports whether a commit was acknowledged in the last five seconds.
func (k *checker) acceptsWrites() bool { return k.lastAck > 0 && k.c.w.now()-k.lastAck < 5*time.Second }

// traceLastReport writes the acting controller's last observation and decision to the trace, to explain a dead end.
func (k *checker) traceLastReport() {
	l := k.c.faults.leader()
	if l == nil || !l.known {
		return
	}

	for i := range l.report.Snapshot.Replicas {
		r := &l.report.Snapshot.Replicas[i]
		k.c.w.fact("SEEN", "%s: %+v; as the primary sees it: %+v", r.Name, r.Local, r.Remote)
	}

	a := l.report.Authority
	k.c.w.fact("SEEN", "by hand %v, given up %v, sequences %v, no write lease %t, recoveries %+v",
		a.Manual, a.Abandoned, a.Sequences, a.NoWriteLease, l.report.Memory.Recoveries)
	k.c.w.fact("SEEN", "setup: %+v", l.report.Setup)

	for _, line := range strings.Split(strings.TrimSpace(decide.Explain(l.report.Decision)), "\n") {
		k.c.w.fact("SEEN", "%s", line)
	}
}
