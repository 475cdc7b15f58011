//go:build linux

package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// The class lost-lease moves the primary, mostly by force, and then loses the Lease while some replicas are away. Only
// the volumes, and sometimes the status, still know which history is the current one.

// seedsBeforeBackups is the last seed without backups. Above it, two seeds in three have them.
const seedsBeforeBackups = 80_000_000_000

// lostLeasePlan draws one or two rounds of that.
func lostLeasePlan(seed uint64) plan {
	topologies := []int{threeSync, threeSync, threeSync, twoSync, withWitness, threeSyncRequired, twoSyncAndAsync}

	p := plan{
		class:                    classLostLease,
		seed:                     seed,
		topology:                 allTopologies()[topologies[seed%uint64(len(topologies))]],
		timings:                  engine.DefaultTimings(),
		failsafeHoldOffSeconds:   300,
		failoverThresholdSeconds: 30,
		needsWholeGroup:          true,
		boundsAPIRequests:        true,
	}

	if seed > seedsBeforeConsent && p.diceFor("edition").IntN(4) == 0 {
		p.topology = standardTopology()
	}

	drawLostLease(&p, p.diceFor("lost Lease").Rand)

	if seed > seedsBeforeConsent {
		drawFrozenStatus(&p, p.diceFor("frozen status"))
	}

	if seed > seedsBeforeBackups && seed%3 != 0 {
		p = withBackups(p)
	}

	return withIdlePeriods(p)
}

// drawLostLease draws the readings and the faults. Odd seeds hide the recovery fork of a restarted replica.
func drawLostLease(p *plan, r *rand.Rand) {
	d := dice{Rand: r, topology: p.topology, seed: p.seed}

	p.readings.ResolvingHidesFork = p.seed%2 == 1
	p.readings.FlatSequence = d.IntN(4) == 0
	p.readings.HardenedIsLeast = d.IntN(2) == 0

	moves := []func(*story){forceBesideIsland, forceBackFormerPrimary, forceLaggingSecondary, crashOrSwitchOver}
	if p.seed > seedsBeforeConsent {
		moves = append(moves, forceAfterReturn)
	}

	s := story{dice: d, now: settledAt}

	for range 1 + d.IntN(3)/2 {
		moves[d.IntN(len(moves))](&s)
		restartSuccessor(&s)
		loseLease(&s)
	}

	s.writeTo(p)
}

// drawFrozenStatus lets the API server refuse the status in one schedule of three, until the faults end. In half of
// those, that begins while the group is healthy.
func drawFrozenStatus(p *plan, d dice) {
	if d.IntN(3) > 0 {
		return
	}

	at := settledAt - time.Second
	if d.IntN(2) == 0 {
		at = drawDuration(d.Rand, settledAt, p.faultsEnd)
	}

	answer := d.oneOf("forbidden", "error", "no-answer")
	p.addFaults(fault{at: at, kind: refusedStatus, argument: answer, length: p.faultsEnd - at})
}

// drawSecondNomination forces a replica, which commits and is lost before it has recorded its term. The status misses
// that, and the Lease is lost. Once or twice, a person forces that replica again, and it restarts before FORCE is sent.
func drawSecondNomination(p *plan, r *rand.Rand) {
	p.topology = standardTopology()
	p.readings.ResolvingHidesFork = true
	p.boundsAPIRequests = true

	s := story{dice: dice{Rand: r, topology: p.topology, seed: p.seed}, now: settledAt}
	s.begin(fault{kind: "poweroff", target: "node:0"})
	s.wait(55, 65)
	s.add(fault{kind: "kill", target: "node:1"}) // It is promoted again, and so outranks its successor.
	s.wait(55, 65)
	s.end(10)

	s.begin(fault{kind: "poweroff", target: "node:1"})
	s.begin(fault{kind: "poweroff", target: "node:2"})
	s.wait(50, 55)
	s.add(fault{kind: refusedStatus, argument: "forbidden", length: 90 * time.Second})
	s.add(fault{kind: "order-force", target: "node:0"})
	s.wait(19, 21)
	s.add(fault{kind: refusedManagers, argument: "error", length: time.Minute})
	s.wait(21, 23)
	s.add(fault{kind: "poweroff", target: "node:0", length: 68 * time.Second})
	s.wait(35, 40)
	s.add(fault{kind: "kill-controller"})
	s.wait(10, 12)
	s.add(fault{kind: "lease-delete"})

	for range 1 + s.IntN(2) {
		s.wait(55, 60)
		s.add(fault{kind: "order-force", target: "node:0"})
		s.wait(10, 15)
		s.add(fault{kind: "kill", target: "node:0"})
		s.wait(20, 30)
	}

	s.end(10)
	s.wait(150, 180)
	s.writeTo(p)
}

// writeTo gives the plan the story's faults, and ends them now.
func (s *story) writeTo(p *plan) {
	s.end(1)

	p.settings.areDrawn = true
	p.faults = s.faults
	p.faultsEnd = s.now
	p.earliestEnd = p.faultsEnd + 30*time.Second
	p.deadline = p.faultsEnd + defaultDeadline - defaultFaultsEnd
}

// story is a schedule that is drawn from its beginning to its end.
type story struct {
	dice
	now    time.Duration
	faults []fault
	// successor is the target of a fault that selects the newest primary.
	successor string
	// lasting has the indexes of the faults that last until the Lease is lost.
	lasting []int
}

// seconds draws a duration between two numbers of seconds.
func (s *story) seconds(least, most int) time.Duration {
	return drawDuration(s.Rand, time.Duration(least)*time.Second, time.Duration(most)*time.Second)
}

func (s *story) wait(least, most int) { s.now += s.seconds(least, most) }

// add injects a fault now.
func (s *story) add(f fault) {
	f.at = s.now
	s.faults = append(s.faults, f)
}

// begin injects a fault now, and lets it last until end is called.
func (s *story) begin(f fault) {
	s.lasting = append(s.lasting, len(s.faults))
	s.add(f)
}

// end lets each lasting fault end within the given number of seconds.
func (s *story) end(within int) {
	for _, i := range s.lasting {
		s.faults[i].length = s.now - s.faults[i].at + s.seconds(0, within)
	}

	s.lasting = nil
}

// forceBesideIsland forces a replica while the primary is cut off with a peer, and so keeps its role.
func forceBesideIsland(s *story) {
	peer := "secondary:0"

	switch {
	case len(s.topology.modes) == 2:
		peer = "primary"
	case s.seed > seedsBeforeConsent && slices.Contains(s.topology.modes, witness):
		peer = "node:2"
	}

	s.begin(fault{kind: "island", target: "primary", argument: peer})
	s.wait(5, 30)
	s.add(fault{kind: "order-force", target: "outside"})
	s.successor = "forced"
	s.wait(20, 60)
}

// forceBackFormerPrimary forces the first replica after the others have continued without it, and were lost.
func forceBackFormerPrimary(s *story) {
	s.begin(fault{kind: "poweroff", target: "node:0"})
	s.wait(60, 120)
	s.end(15)

	for i := 1; i < len(s.topology.modes); i++ {
		s.begin(fault{kind: "poweroff", target: fmt.Sprintf("node:%d", i)})
	}

	s.wait(45, 60)
	s.add(fault{kind: "order-force", target: "node:0"})
	s.successor = "forced"
	s.wait(20, 90)
}

// forceLaggingSecondary forces a secondary that lacks commits, beside a primary that runs or has just been lost.
func forceLaggingSecondary(s *story) {
	s.add(fault{kind: "cast-off", target: "secondary:0", length: 50 * time.Second})
	s.wait(35, 48)
	s.add(fault{kind: "order-force", target: "secondary:0"})
	s.successor = "forced"

	if s.IntN(2) == 0 {
		s.now += time.Millisecond
		s.begin(fault{kind: "poweroff", target: "primary"})
	}

	s.wait(1, 70)
}

// crashOrSwitchOver moves the primary without a loss. The Lease may be lost before that is complete.
func crashOrSwitchOver(s *story) {
	if s.IntN(3) == 0 {
		s.add(fault{kind: "move", target: s.drawSecondary()})
	} else {
		s.begin(fault{kind: s.oneOf("poweroff", "isolate"), target: "primary"})
	}

	s.successor = "holder"
	s.wait(0, 60)
}

// restartSuccessor lets the newest primary crash and be promoted again, up to twice.
func restartSuccessor(s *story) {
	for range s.IntN(3) {
		s.add(fault{kind: "kill", target: s.successor})
		s.wait(1, 70)
	}
}

// loseLease loses the Lease, often with the status. The successor is mostly away then, and the other replicas return.
func loseLease(s *story) {
	if kind := s.oneOf("poweroff", "poweroff", "isolate", "kill", ""); kind != "" {
		s.add(fault{kind: kind, target: s.successor, length: s.seconds(10, 90)})
	}

	if s.IntN(5) == 0 {
		s.add(fault{kind: "api-away", length: s.seconds(5, 40)})
	}

	s.wait(0, 4)
	loss := s.oneOf("lease-delete", "lease-delete", "lease-delete", "lease-restore", "recreate")
	s.add(fault{kind: loss})

	// Without the status, nothing shows that a restored Lease is old while the replicas that know better are away.
	if loss == "lease-delete" && s.IntN(2) == 0 {
		s.add(fault{kind: "status-delete"})
	}

	s.end(30)
	s.wait(100, 140)
}

// withBackups gives the group a backup policy, and delays the faults until the first backups are in the store.
func withBackups(p plan) plan {
	p.backups = backupsPlanWith(p.seed).backups
	p.backups.mayLackProof = true

	for i := range p.faults {
		p.faults[i].at += firstBackupsTake
	}

	p.faultsEnd += firstBackupsTake
	p.earliestEnd += firstBackupsTake
	p.deadline += firstBackupsTake

	return p
}
