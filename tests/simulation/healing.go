//go:build linux

package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// The bounds of strict healing.
const (
	// healWithin is how long after the last fault the group must have healed, including stableWritesFor.
	healWithin = 5 * time.Minute
	// stableWritesFor is for how long every database must have accepted writes, without a pause of writesPause.
	stableWritesFor = 30 * time.Second
	writesPause     = 5 * time.Second
	// recordWithin is how long the recorded k may stay below its target while every replica is synchronized and no
	// fault is in force. No failover is possible in that time.
	recordWithin = 15 * time.Second
)

// healing checks I3 in its strict form. It asks the primary's engine, not the product. Everything here
// runs with mu held.
type healing struct {
	k *checker
	// record is what the Lease holds.
	record ag.Authority
	// faultsEndAt is when the faults that have struck so far are over.
	faultsEndAt time.Duration
	// lateCrashAt is when a crash last fired after the schedule's faults had ended, or 0.
	lateCrashAt time.Duration
	// unrecordedSince is since when only the record has been missing; 0 while more is missing, or nothing.
	unrecordedSince time.Duration
	// writes has, by database, the newest stretch of commits without a pause.
	writes map[string]stretch
}

type stretch struct{ from, to time.Duration }

// recordFault records when the fault will end.
func (h *healing) recordFault(f fault) { h.faultsEndAt = max(h.faultsEndAt, h.k.c.w.now()+f.length) }

// recordExit restarts the time for healing if a server crashes after the schedule's faults have ended. The fault
// crash-at only arms a crash, which fires when the server next reaches that point, perhaps minutes later.
func (h *healing) recordExit(exit engine.Exit) {
	faults := h.k.c.faults
	if exit.Code == 0 || !faults.healed {
		return
	}

	h.lateCrashAt = h.k.c.w.now()
	faults.plan.limit = max(faults.plan.limit, h.lateCrashAt+healWithin)
}

// recordCommit extends the database's period of uninterrupted commits, or begins a new one after a pause.
func (h *healing) recordCommit(database string) {
	s := h.writes[database]
	now := h.k.c.w.now()
	if now-s.to >= writesPause {
		s.from = now
	}

	s.to = now
	h.writes[database] = s
}

// checkLoop looks at the group every second, and ends the run as soon as it has healed.
func (h *healing) checkLoop() {
	k := h.k

	now := k.c.w.now()
	schedule := k.c.faults.plan
	if k.finished {
		return
	}

	lacks, required := h.whyNotSynchronized()

	target := h.targetK()

	recorded := int(h.record.CommitRule.RequiredSecondaries)
	onlyKIsWrong := lacks == "" && (required != target || recorded != target)
	if onlyKIsWrong {
		lacks = fmt.Sprintf("k is %d on the primary and %d in the Lease, and its target is %d",
			required, h.record.CommitRule.RequiredSecondaries, target)
	}

	isDisturbed := h.record.Operation != nil || now < min(h.faultsEndAt, schedule.heal)
	shouldRaiseRecord := onlyKIsWrong && recorded < target && !isDisturbed
	switch {
	case !shouldRaiseRecord:
		h.unrecordedSince = 0
	case h.unrecordedSince == 0:
		h.unrecordedSince = now
	case now-h.unrecordedSince > recordWithin:
		k.violation("I3, commit rule: every replica has been synchronized for %s, but %s",
			(now - h.unrecordedSince).Round(time.Second), lacks)

		return
	}

	if lacks == "" {
		lacks = cmp.Or(k.c.upgrade.lacks(), k.c.lacksTiming(), h.whyNotServing())
	}

	switch {
	case now > schedule.heal && lacks == "":
		k.checkCopies()
		k.finishRun()
	case now < schedule.limit,
		k.needsManualHealing() && k.awaitsPerson(),
		k.remediesApplied > 0 && k.acceptsWrites() && now-k.lastRemedyAt < healWithin:
		// A step of the person must make the group writable soon. The replicas then get as long as after a fault.
		k.c.w.after(time.Second, h.checkLoop)
	case !k.acceptsWrites() && slices.ContainsFunc(k.c.nodes, func(n *node) bool { return n.gone }):
		k.checkWritable() // a machine that never returns may leave a block, which has to be a true one
	default:
		k.traceLastReport()
		k.violation("I3, healing: %s after all faults ended, %s",
			schedule.limit-max(schedule.heal, h.lateCrashAt), lacks)
	}
}

// targetK returns the number of secondaries that commits must wait for under durability Preferred, as far as the living
// secondaries can meet it.
func (h *healing) targetK() int {
	c := h.k.c
	if h.hasAsynchronousPrimary() {
		return 0
	}

	living := 0
	for _, n := range c.nodes {
		if !n.gone && c.has(n) && c.topology.modes[n.index] == synchronous {
			living++
		}
	}

	if c.scaling.begun { // a machine that never returns may be in the group or not
		return min(max(1, len(h.record.CommitRule.Members)/2), living-1)
	}

	return min(max(1, h.countSynchronousMembers()/2), living-1)
}

// countSynchronousMembers returns the number of replicas from which the target of k follows. A replica that loses its
// volume leaves the commit rule until it is seeded again, which is for good if its machine never returns.
func (h *healing) countSynchronousMembers() int {
	c := h.k.c

	members := 0
	for _, n := range c.nodes {
		hasLostVolume := n.doomed || n.volumes > 0
		hasLeftForGood := n.gone && hasLostVolume && !h.record.CommitRule.Has(n.name)
		if c.topology.modes[n.index] == synchronous && !hasLeftForGood {
			members++
		}
	}

	return members
}

// hasAsynchronousPrimary reports whether a person has forced an asynchronous replica. No copy becomes SYNCHRONIZED
// under such a primary.
func (h *healing) hasAsynchronousPrimary() bool {
	p := h.k.c.primary()
	return p != nil && h.k.c.topology.modes[p.index] != synchronous
}

// whyNotServing returns what clients still lack, or "".
func (h *healing) whyNotServing() string {
	c := h.k.c
	now := c.w.now()

	if op := h.record.Operation; op != nil {
		return fmt.Sprintf("the operation %s is still in phase %s", op.Kind, op.Phase)
	}

	if doomed := c.doomedVolume(); doomed != "" {
		return doomed
	}

	if primary := c.primary(); primary != c.labelledPrimary() {
		return fmt.Sprintf("the primary %s lacks its label", primary.name)
	}

	for _, name := range c.topology.written() {
		if s := h.writes[name]; now-s.to >= writesPause || s.to-max(s.from, c.faults.plan.heal) < stableWritesFor {
			return fmt.Sprintf("database %s has not accepted writes for %s on end", name, stableWritesFor)
		}
	}

	return ""
}

// whyNotSynchronized returns which living replica does not follow the primary. If all do, it returns "" and the k that
// is in force on the primary.
func (h *healing) whyNotSynchronized() (lacks string, required int) {
	c := h.k.c

	primary := c.primary()
	if primary == nil || primary.server.frozen {
		return "no replica is PRIMARY", 0
	}

	view, ok := primary.server.groupView()
	if !ok {
		return "nobody is connected to the primary " + primary.name, 0
	}

	if why := h.unscaled(view); why != "" {
		return why, 0
	}

	for _, replica := range c.nodes {
		if replica == primary || replica.gone || !c.has(replica) {
			continue
		}

		mode := c.topology.modes[replica.index]
		states, connected := view.connected[replica.name]
		if !connected || !replica.alive() || replica.terminating {
			return fmt.Sprintf("%s is not connected to the primary %s", replica.name, primary.name), 0
		}

		// Until the session timeout, the primary can still show the connection of a server that has restarted.
		if replica.server == nil || replica.server.role != "SECONDARY" {
			return fmt.Sprintf("%s is not a SECONDARY", replica.name), 0
		}

		behind := func(state string) bool {
			if state == "SYNCHRONIZED" {
				return false
			}

			mustBeSynchronized := mode == synchronous && !h.hasAsynchronousPrimary()

			return mustBeSynchronized || state != "SYNCHRONIZING"
		}
		if mode != witness && (len(states) != len(c.topology.databases()) || slices.ContainsFunc(states, behind)) {
			return fmt.Sprintf("the copies on %s are [%s]", replica.name, strings.Join(states, ", ")), 0
		}
	}

	return "", view.required
}

// groupView is what a primary's system views say.
type groupView struct {
	required int
	// asynchronous is true if that is the primary's own mode.
	asynchronous bool
	// connected has the synchronization states of the copies of each connected replica.
	connected map[string][]string
}

// groupView reads the views through a session that may see them; false means that there is none.
func (s *server) groupView() (groupView, bool) {
	defer s.apply()

	for _, id := range sortedKeys(s.conns) {
		groups := s.in.AvailabilityGroups(s.local(), id)
		replicas, err := s.in.ReplicaStates(s.local(), id)
		if err != nil || len(groups) == 0 {
			continue
		}

		view := groupView{required: groups[0].RequiredSecondariesToCommit, connected: map[string][]string{}}
		names := map[engine.GUID]string{}
		for _, r := range s.in.AvailabilityReplicas(s.local(), id) {
			names[r.ReplicaID] = strings.ToLower(r.ReplicaServerName)
			view.asynchronous = view.asynchronous ||
				(names[r.ReplicaID] == s.node.name && r.AvailabilityModeDesc == "ASYNCHRONOUS_COMMIT")
		}

		for _, r := range replicas {
			if r.ConnectedStateDesc.V == "CONNECTED" {
				view.connected[names[r.ReplicaID]] = nil
			}
		}

		copies, err := s.in.DatabaseReplicaStates(s.local(), id)
		for _, d := range copies {
			if states, ok := view.connected[names[d.ReplicaID]]; ok {
				view.connected[names[d.ReplicaID]] = append(states, d.SynchronizationStateDesc)
			}
		}

		return view, err == nil
	}

	return groupView{}, false
}
