//go:build linux

package simulation

import (
	"math/rand/v2"
	"slices"
	"time"
)

// This file draws schedules that aim at the rules for the time after a forced failover, a stop or a promotion.

// drawAftermath replaces the faults of one seed in eight with a schedule of this file. The server's behavior and the
// timings stay as drawn.
func drawAftermath(r *rand.Rand, p *plan) {
	if r.IntN(8) > 0 || p.gap > 0 || p.topology.none {
		return
	}

	aims := []struct {
		shape  func(*plan, *rand.Rand)
		places []int
	}{
		{shape: drawForcedPrimaryRestart, places: []int{twoSync, twoSyncAndAsync}},
		{shape: drawKillDuringForce, places: []int{twoSync, twoSyncAndAsync}},
		{shape: drawRecordLossAfterForce, places: []int{twoSync, twoSyncAndAsync}},
		{shape: drawPrimaryCutOffWithPeer, places: []int{threeSync, threeSyncRequired}},
		{shape: drawForceOfStaleReplica, places: []int{threeSync, fourSync}},
		{shape: drawSecondaryAheadOfOthers, places: []int{fiveSync}},
		{shape: drawInterruptedStops, places: []int{twoSync, threeSync, threeSyncRequired, withWitness, fourSync}},
		{
			shape:  drawOfflineWithoutAutomaticFailover,
			places: []int{twoSync, threeSync, threeSyncRequired, withWitness, fourSync},
		},
	}
	aim := aims[r.IntN(len(aims))]
	p.topology = topologies()[aim.places[r.IntN(len(aim.places))]]
	p.released = slices.DeleteFunc(p.released, func(i int) bool { return i >= len(p.topology.modes) })
	p.of020 = slices.DeleteFunc(p.of020, func(i int) bool { return i >= len(p.topology.modes) })
	p.people = people{drawn: true, reseed: p.people.reseed}
	p.faults = nil
	aim.shape(p, r)
}

// drawLossAfterCommittingAlone lets the first primary acknowledge commits alone, and then powers it off for the
// duration away. It returns the time at which a person forces the second replica.
func drawLossAfterCommittingAlone(p *plan, r *rand.Rand, away time.Duration) time.Duration {
	p.recorded = true
	p.heal = healAt
	p.end = endAt
	p.limit = limitAt
	at := settledAt + span(r, 0, 5*time.Second)
	p.hit(fault{at: at, what: "cast-off", who: "node:0", length: span(r, 50*time.Second, 55*time.Second)})
	at += span(r, 35*time.Second, 48*time.Second)
	p.hit(fault{at: at, what: "poweroff", who: "node:0", length: away})
	at += span(r, 2*time.Second, 10*time.Second)
	p.hit(fault{at: at, what: "order-force", who: "node:1"})

	return at
}

// drawForcedPrimaryRestart restarts the forced primary before the old one is back, on servers that
// remember no earlier FORCE.
func drawForcedPrimaryRestart(p *plan, r *rand.Rand) {
	p.readings.OnlyForceSuspends = true
	at := drawLossAfterCommittingAlone(p, r, span(r, 110*time.Second, 160*time.Second))
	p.hit(fault{at: at + span(r, 45*time.Second, 70*time.Second), what: "kill", who: "node:1"})
}

// drawKillDuringForce ends the target's container between FORCE and the role PRIMARY.
func drawKillDuringForce(p *plan, r *rand.Rand) {
	at := drawLossAfterCommittingAlone(p, r, span(r, 60*time.Second, 160*time.Second))
	p.hit(fault{
		at:    at,
		what:  "kill",
		who:   "node:1",
		aim:   "phase forced/promoting",
		nth:   1,
		delay: span(r, 0, 500*time.Millisecond),
	})
}

// drawRecordLossAfterForce deletes the Lease and the status after a forced failover, so that no record of
// the FORCE remains.
func drawRecordLossAfterForce(p *plan, r *rand.Rand) {
	at := drawLossAfterCommittingAlone(p, r, span(r, 60*time.Second, 160*time.Second)) +
		span(r, 60*time.Second, 180*time.Second)
	p.hit(fault{at: at, what: "status-delete"}, fault{at: at, what: "lease-delete"})
}

// drawPrimaryCutOffWithPeer cuts the primary off together with a secondary for longer than allowDataLoss waits.
func drawPrimaryCutOffWithPeer(p *plan, r *rand.Rand) {
	p.people.drawn = true
	p.people.lossAfter = time.Duration(30+r.IntN(30)) * time.Second
	p.hit(fault{
		at:     quiet + span(r, 0, 20*time.Second),
		what:   "island",
		who:    "primary",
		other:  someSecondary(r, p),
		length: span(r, 170*time.Second, 210*time.Second),
	})
}

// drawForceOfStaleReplica forces a replica that was cut off while the others kept committing, and restarts it. By then
// the others have its configuration, and suspended copies that lack its commits.
func drawForceOfStaleReplica(p *plan, r *rand.Rand) {
	p.readings.FailoverIgnoresSyncMark = true
	p.people.drawn = true
	p.heal = healAt
	p.end = endAt
	p.limit = limitAt
	at := settledAt + span(r, 0, 5*time.Second)
	p.hit(fault{at: at, what: "cast-off", who: "node:2", length: span(r, 25*time.Second, 50*time.Second)},
		fault{at: at + span(r, 15*time.Second, 24*time.Second), what: "order-force", who: "node:2"},
		fault{at: at + span(r, 90*time.Second, 110*time.Second), what: "kill", who: "node:2"})
}

// drawSecondaryStop deletes the pod of a secondary. Clients must not notice that.
func drawSecondaryStop(p *plan, r *rand.Rand) {
	p.gap = 2 * idlePace
	p.hit(fault{at: settledAt + span(r, 0, 30*time.Second), what: "delete-pod", who: someSecondary(r, p)})
}

// drawInterruptedStops deletes the pods of secondaries, and kills the secondary or the primary during
// each graceful stop.
func drawInterruptedStops(p *plan, r *rand.Rand) {
	at := quiet + span(r, 0, 30*time.Second)
	for at < p.heal-20*time.Second {
		who := someSecondary(r, p)
		p.hit(fault{at: at, what: "delete-pod", who: who},
			fault{at: at + span(r, 0, 2*time.Second), what: "kill", who: []string{who, who, "primary"}[r.IntN(3)]})
		at += span(r, 5*time.Second, 90*time.Second)
	}
}

// drawStopOfNeededSecondary deletes the pod of a secondary that commits need later.
func drawStopOfNeededSecondary(p *plan, r *rand.Rand) {
	p.gap = 30 * time.Second
	at := settledAt + span(r, 0, 10*time.Second)
	p.hit(fault{at: at, what: "delete-pod", who: "node:1"},
		fault{
			at:     at + span(r, 80*time.Second, 100*time.Second),
			what:   "poweroff",
			who:    "node:2",
			length: span(r, 60*time.Second, 80*time.Second),
		})
}

// drawSwitchoverWithoutFollower switches over in a pair of replicas, and powers the old primary off
// before it follows the new one.
func drawSwitchoverWithoutFollower(p *plan, r *rand.Rand) {
	// the loss of the controller would cost more
	p.gap = 10 * time.Second
	p.colocated = false
	at := settledAt + span(r, 0, 30*time.Second)
	p.hit(fault{at: at, what: "move", who: "node:1"},
		fault{
			at:     at,
			what:   "poweroff",
			who:    "node:0",
			length: span(r, 40*time.Second, 80*time.Second),
			aim:    "role PRIMARY",
			nth:    1,
			delay:  span(r, 0, 50*time.Millisecond),
		})
}

// drawOfflineWithoutAutomaticFailover keeps a primary from proving its authority until its instance manager takes it
// offline, while automatic failover is off.
func drawOfflineWithoutAutomaticFailover(p *plan, r *rand.Rand) {
	p.people.drawn = true

	p.people.noAutomatic = true
	at := quiet + span(r, 0, 30*time.Second)
	for at < p.heal-60*time.Second {
		p.hit(fault{
			at:     at,
			what:   []string{"unseen", "isolate"}[r.IntN(2)],
			who:    "node:0",
			length: span(r, 15*time.Second, 60*time.Second),
		})
		at += span(r, 60*time.Second, 200*time.Second)
	}
}

// drawSessionsOutlivingLease is outOfSight on a server whose old sessions write on when its write lease has ended.
func drawSessionsOutlivingLease(p *plan, r *rand.Rand) {
	p.readings.LapseSparesSessions = true
	outOfSight(p, r)
}

// drawSecondaryAheadOfOthers cuts a primary off with one secondary, which receives configurations and log
// that no other replica gets. The next primary is lost when that secondary is back. The sequence numbers
// do not distinguish promotions.
func drawSecondaryAheadOfOthers(p *plan, r *rand.Rand) {
	two := int32(2)
	p.topology.k = &two
	p.readings.FlatSequence = true
	p.heal = healAt
	p.end = endAt
	p.limit = limitAt
	at := quiet + span(r, 0, 10*time.Second)
	p.hit(fault{
		at:     at,
		what:   "split",
		who:    "node:0",
		other:  "node:1",
		length: span(r, 150*time.Second, 200*time.Second),
	},
		fault{at: at + span(r, 0, 3*time.Millisecond), what: "flood", who: "node:0"})
	at += span(r, 5*time.Second, 40*time.Second)
	p.hit(
		fault{at: at, what: "poweroff", who: "node:1", length: span(r, 50*time.Second, 70*time.Second)},
		fault{at: at, what: "poweroff", who: "node:0", length: span(r, 140*time.Second, 180*time.Second)},
		fault{
			at:     at,
			what:   "poweroff",
			who:    "holder",
			length: span(r, 80*time.Second, 110*time.Second),
			aim:    "role PRIMARY",
			nth:    1,
			delay:  span(r, 3*time.Second, 20*time.Second),
		},
	)
}

// drawPausedPrimary pauses the primary's machine with its clocks until after a failover, whose winner no
// other replica reaches.
func drawPausedPrimary(p *plan, r *rand.Rand) {
	one := int32(1)
	p.topology.k = &one
	p.readings.PromotionWithoutQuorum = true
	at := quiet + span(r, 0, 10*time.Second)
	p.hit(
		fault{at: at, what: "stand", who: "primary", length: span(r, 35*time.Second, 60*time.Second)},
		fault{
			at:     at,
			what:   "cut-endpoints",
			who:    "holder",
			length: 70 * time.Second,
			aim:    "phase failover/promoting",
			nth:    1,
			delay:  span(r, 0, 300*time.Millisecond),
		},
	)
}

// drawEqualSequenceNumbers forces a replica that has missed a switchover, and restarts it before the others learn of
// the FORCE. Another replica may then have the same sequence number and be marked as synchronized, yet
// lack the forced one's commits. It counts only where the forced replica cannot lower k to 0, because an election
// would otherwise need the stale old primary too.
func drawEqualSequenceNumbers(p *plan, r *rand.Rand) {
	p.readings.ThreeReplicasCommitAlone = true
	p.readings.FlatSequence = r.IntN(2) == 0
	p.people.drawn = true
	p.heal = healAt
	p.end = endAt
	p.limit = limitAt
	at := settledAt + span(r, 0, 5*time.Second)
	p.hit(fault{at: at, what: "cast-off", who: "node:2", length: span(r, 150*time.Second, 180*time.Second)},
		fault{at: at + span(r, 15*time.Second, 20*time.Second), what: "move", who: "node:1"},
		fault{at: at + span(r, 60*time.Second, 70*time.Second), what: "order-force", who: "node:2"},
		fault{at: at + span(r, 85*time.Second, 110*time.Second), what: "kill", who: "node:2"})
}

// drawForceAfterGracefulStop cuts the primary off while a secondary restarts after a graceful stop. A person forces
// that secondary, which restarts again before the FORCE is confirmed.
func drawForceAfterGracefulStop(p *plan, r *rand.Rand) {
	p.people.drawn = true
	p.heal = healAt
	p.end = endAt
	p.limit = limitAt
	at := settledAt + span(r, 0, 5*time.Second)
	p.hit(fault{at: at, what: "delete-pod", who: "node:1"},
		fault{
			at:     at + span(r, 1500*time.Millisecond, 4*time.Second),
			what:   "island",
			who:    "node:0",
			other:  "node:2",
			length: span(r, 80*time.Second, 120*time.Second),
		})
	at += span(r, 10*time.Second, 45*time.Second)
	p.hit(fault{at: at, what: "hand-force", who: "node:1"}, fault{
		at:   at + span(r, 2*time.Second, 12*time.Second),
		what: "kill",
		who:  "node:1",
	})
}
