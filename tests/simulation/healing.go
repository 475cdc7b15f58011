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

// healingCheck checks I3 in its strict form. It asks the primary's engine, not the product. Everything here
// runs with mu held.
type healingCheck struct {
	checker *checker
	// record is what the Lease holds.
	record ag.Authority
	// faultsEndAt is when the faults that have struck so far are over.
	faultsEndAt time.Duration
	// lateCrashAt is when a crash last fired after the schedule's faults had ended, or 0.
	lateCrashAt time.Duration
	// unrecordedSince is since when only the record has been missing; 0 while more is missing, or nothing.
	unrecordedSince time.Duration
	// lastUnsynchronizedAt is when a living replica was last seen not to follow the primary.
	lastUnsynchronizedAt time.Duration
	// hasRecordedZeroK is true if the Lease has had k = 0 since the setup.
	hasRecordedZeroK bool
	// writes has, by database, the newest stretch of commits without a pause.
	writes map[string]period
}

type period struct{ from, to time.Duration }

// recordFault records when the fault will end.
func (h *healingCheck) recordFault(f fault) {
	h.faultsEndAt = max(h.faultsEndAt, h.checker.cluster.world.now()+f.length)
}

// recordExit restarts the time for healing if a server crashes after the schedule's faults have ended. The fault
// crash-at only arms a crash, which fires when the server next reaches that point, perhaps minutes later.
func (h *healingCheck) recordExit(exit engine.Exit) {
	faults := h.checker.cluster.faults
	if exit.Code == 0 || !faults.haveFaultsEnded {
		return
	}

	h.lateCrashAt = h.checker.cluster.world.now()
	faults.plan.deadline = max(faults.plan.deadline, h.lateCrashAt+healWithin)
}

// recordCommit extends the database's period of uninterrupted commits, or begins a new one after a pause.
func (h *healingCheck) recordCommit(database string) {
	s := h.writes[database]
	now := h.checker.cluster.world.now()
	if now-s.to >= writesPause {
		s.from = now
	}

	s.to = now
	h.writes[database] = s
}

// checkLoop looks at the group every second, and ends the run as soon as it has healed.
func (h *healingCheck) checkLoop() {
	k := h.checker

	now := k.cluster.world.now()
	schedule := k.cluster.faults.plan
	if k.finished {
		return
	}

	problem, required := h.whyNotSynchronized()
	if problem != "" {
		h.lastUnsynchronizedAt = now
	}

	target := h.targetK()

	recorded := int(h.record.CommitRule.RequiredSecondaries)
	onlyKIsWrong := problem == "" && (required != target || recorded != target)
	if onlyKIsWrong {
		problem = fmt.Sprintf("k is %d on the primary and %d in the Lease, and its target is %d",
			required, h.record.CommitRule.RequiredSecondaries, target)
	}

	isDisturbed := h.record.Operation != nil || now < min(h.faultsEndAt, schedule.faultsEnd)
	shouldRaiseRecord := onlyKIsWrong && recorded < target && !isDisturbed
	switch {
	case !shouldRaiseRecord:
		h.unrecordedSince = 0
	case h.unrecordedSince == 0:
		h.unrecordedSince = now
	case now-h.unrecordedSince > recordWithin:
		k.reportViolation("I3, commit rule: every replica has been synchronized for %s, but %s",
			(now - h.unrecordedSince).Round(time.Second), problem)

		return
	}

	if problem == "" {
		problem = cmp.Or(k.cluster.upgrade.whyIncomplete(), k.cluster.whyTimingNotRolledOut(), h.whyNotServing())
	}

	switch {
	case now > schedule.faultsEnd && problem == "":
		k.checkCopies()
		k.finishRun()
	case now < schedule.deadline,
		k.needsManualHealing() && k.awaitsPerson(),
		k.remediesApplied > 0 && k.acceptsWrites() && now-k.lastRemedyAt < healWithin:
		// A step of the person must make the group writable soon. The replicas then get as long as after a fault.
		k.cluster.world.runAfter(time.Second, h.checkLoop)
	case !k.acceptsWrites() && slices.ContainsFunc(k.cluster.nodes, func(n *node) bool { return n.isGone }):
		k.checkWritable() // a machine that never returns may leave a block, which has to be a true one
	default:
		k.traceLastReport()
		k.reportViolation("I3, healing: %s after all faults ended, %s",
			schedule.deadline-max(schedule.faultsEnd, h.lateCrashAt), problem)
	}
}

// targetK returns the number of secondaries that commits must wait for under durability Preferred, as far as the living
// secondaries can meet it.
func (h *healingCheck) targetK() int {
	c := h.checker.cluster
	if h.hasAsynchronousPrimary() || c.staysAtZero() {
		return 0
	}

	living := 0
	for _, n := range c.nodes {
		if !n.isGone && c.hasMember(n) && c.topology.modes[n.index] == synchronous {
			living++
		}
	}

	if c.scaling.hasBegun { // a machine that never returns may be in the group or not
		return min(max(1, len(h.record.CommitRule.Members)/2), living-1)
	}

	return min(max(1, h.countSynchronousMembers()/2), living-1)
}

// countSynchronousMembers returns the number of replicas from which the target of k follows. A replica that loses its
// volume leaves the commit rule until it is seeded again, which is for good if its machine never returns.
func (h *healingCheck) countSynchronousMembers() int {
	c := h.checker.cluster

	members := 0
	for _, n := range c.nodes {
		hasLostVolume := n.isPVCTerminating || n.volumeChanges > 0
		hasLeftForGood := n.isGone && hasLostVolume && !h.record.CommitRule.Has(n.name)
		if c.topology.modes[n.index] == synchronous && !hasLeftForGood {
			members++
		}
	}

	return members
}

// hasAsynchronousPrimary reports whether a person has forced an asynchronous replica. No copy becomes SYNCHRONIZED
// under such a primary.
func (h *healingCheck) hasAsynchronousPrimary() bool {
	p := h.checker.cluster.currentPrimary()
	return p != nil && h.checker.cluster.topology.modes[p.index] != synchronous
}

// whyNotServing returns what clients still lack, or "".
func (h *healingCheck) whyNotServing() string {
	c := h.checker.cluster
	now := c.world.now()

	if op := h.record.Operation; op != nil {
		return fmt.Sprintf("the operation %s is still in phase %s", op.Kind, op.Phase)
	}

	if doomed := c.describePendingPVCDeletion(); doomed != "" {
		return doomed
	}

	if primary := c.currentPrimary(); primary != c.labelledPrimary() {
		return fmt.Sprintf("the primary %s lacks its label", primary.name)
	}

	for _, name := range c.topology.databasesWithClients() {
		if s := h.writes[name]; now-s.to >= writesPause || s.to-max(s.from, c.faults.plan.faultsEnd) < stableWritesFor {
			return fmt.Sprintf("database %s has not accepted writes for %s on end", name, stableWritesFor)
		}
	}

	return ""
}

// whyNotSynchronized returns which living replica does not follow the primary. If all do, it returns "" and the k that
// is in force on the primary.
func (h *healingCheck) whyNotSynchronized() (lacks string, required int) {
	c := h.checker.cluster

	primary := c.currentPrimary()
	if primary == nil || primary.server.frozen {
		return "no replica is PRIMARY", 0
	}

	view, ok := primary.server.readGroupView()
	if !ok {
		return "nobody is connected to the primary " + primary.name, 0
	}

	if why := h.whyNotScaled(view); why != "" {
		return why, 0
	}

	for _, replica := range c.nodes {
		if replica == primary || replica.isGone || !c.hasMember(replica) {
			continue
		}

		// A witness is added after all synchronous replicas, and a forced primary that is alone cannot become one.
		mode := c.topology.modes[replica.index]
		if mode == witness && !view.listed[replica.name] && view.isAsynchronousAndAlone() {
			continue
		}

		states, connected := view.connected[replica.name]
		if !connected || !replica.isContainerRunning() || replica.isPodTerminating {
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
		if mode != witness && (len(states) != len(c.topology.databaseNames()) || slices.ContainsFunc(states, behind)) {
			return fmt.Sprintf("the copies on %s are [%s]", replica.name, strings.Join(states, ", ")), 0
		}
	}

	return "", view.required
}

// readGroupView is what a primary's system views say.
type groupView struct {
	required int
	// asynchronous is true if that is the primary's own mode.
	asynchronous bool
	// connected has the synchronization states of the copies of each connected replica.
	connected map[string][]string
	// listed has the replicas of the primary's configuration.
	listed map[string]bool
}

func (v groupView) isAsynchronousAndAlone() bool { return v.asynchronous && len(v.connected) < 2 }

// readGroupView reads the system views through an open session that may see them. It reports false if there is none.
func (s *server) readGroupView() (groupView, bool) {
	defer s.applyEffects()

	for _, id := range sortedKeys(s.conns) {
		groups := s.instance.AvailabilityGroups(s.localTime(), id)
		replicas, err := s.instance.ReplicaStates(s.localTime(), id)
		if err != nil || len(groups) == 0 {
			continue
		}

		view := groupView{
			required:  groups[0].RequiredSecondariesToCommit,
			connected: map[string][]string{},
			listed:    map[string]bool{},
		}
		names := map[engine.GUID]string{}
		for _, r := range s.instance.AvailabilityReplicas(s.localTime(), id) {
			names[r.ReplicaID] = strings.ToLower(r.ReplicaServerName)
			view.listed[names[r.ReplicaID]] = true
			view.asynchronous = view.asynchronous ||
				(names[r.ReplicaID] == s.node.name && r.AvailabilityModeDesc == "ASYNCHRONOUS_COMMIT")
		}

		for _, r := range replicas {
			if r.ConnectedStateDesc.V == "CONNECTED" {
				view.connected[names[r.ReplicaID]] = nil
			}
		}

		copies, err := s.instance.DatabaseReplicaStates(s.localTime(), id)
		for _, d := range copies {
			if states, ok := view.connected[names[d.ReplicaID]]; ok {
				view.connected[names[d.ReplicaID]] = append(states, d.SynchronizationStateDesc)
			}
		}

		return view, err == nil
	}

	return groupView{}, false
}
