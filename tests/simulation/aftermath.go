//go:build linux

package simulation

import (
	"math/rand/v2"
	"slices"
	"time"
)

// The schedules of the rules for what follows a forced failover, a stop, and a promotion.

// drawAftermath gives one seed in eight such a schedule in place of its faults. Readings and times stay as drawn.
func drawAftermath(r *rand.Rand, p *plan) {
	if r.IntN(8) > 0 || p.gap > 0 || p.topology.none {
		return
	}

	aims := []struct {
		shape  func(*plan, *rand.Rand)
		places []int
	}{
		{shape: forcedRestarts, places: []int{twoSync, twoSyncAndAsync}},
		{shape: forcedDies, places: []int{twoSync, twoSyncAndAsync}},
		{shape: forcedForgotten, places: []int{twoSync, twoSyncAndAsync}},
		{shape: livesOnWithPeer, places: []int{threeSync, threeSyncRequired}},
		{shape: outvoted, places: []int{threeSync, fourSync}},
		{shape: followsFurther, places: []int{fiveSync}},
		{shape: stopsInterrupted, places: []int{twoSync, threeSync, threeSyncRequired, withWitness, fourSync}},
		{shape: withoutAutomatic, places: []int{twoSync, threeSync, threeSyncRequired, withWitness, fourSync}},
	}
	aim := aims[r.IntN(len(aims))]
	p.topology = topologies()[aim.places[r.IntN(len(aim.places))]]
	p.released = slices.DeleteFunc(p.released, func(i int) bool { return i >= len(p.topology.modes) })
	p.of020 = slices.DeleteFunc(p.of020, func(i int) bool { return i >= len(p.topology.modes) })
	p.people = people{drawn: true, reseed: p.people.reseed}
	p.faults = nil
	aim.shape(p, r)
}

// losesAlone lets the first primary acknowledge alone and takes it for that long; a person forces the
// second replica at the time returned.
func losesAlone(p *plan, r *rand.Rand, away time.Duration) time.Duration {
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

// forcedRestarts restarts the forced primary before the old one is back, on servers that remember no earlier FORCE.
func forcedRestarts(p *plan, r *rand.Rand) {
	p.readings.OnlyForceSuspends = true
	at := losesAlone(p, r, span(r, 110*time.Second, 160*time.Second))
	p.hit(fault{at: at + span(r, 45*time.Second, 70*time.Second), what: "kill", who: "node:1"})
}

// forcedDies ends the target's container between FORCE and the role PRIMARY.
func forcedDies(p *plan, r *rand.Rand) {
	at := losesAlone(p, r, span(r, 60*time.Second, 160*time.Second))
	p.hit(fault{
		at:    at,
		what:  "kill",
		who:   "node:1",
		aim:   "phase forced/promoting",
		nth:   1,
		delay: span(r, 0, 500*time.Millisecond),
	})
}

// forcedForgotten loses the Lease and the status, and with them all that tells of the FORCE.
func forcedForgotten(p *plan, r *rand.Rand) {
	at := losesAlone(p, r, span(r, 60*time.Second, 160*time.Second)) + span(r, 60*time.Second, 180*time.Second)
	p.hit(fault{at: at, what: "status-delete"}, fault{at: at, what: "lease-delete"})
}

// livesOnWithPeer cuts the primary off together with a secondary for longer than allowDataLoss waits.
func livesOnWithPeer(p *plan, r *rand.Rand) {
	p.people.drawn, p.people.lossAfter = true, time.Duration(30+r.IntN(30))*time.Second
	p.hit(fault{
		at:     quiet + span(r, 0, 20*time.Second),
		what:   "island",
		who:    "primary",
		other:  someSecondary(r, p),
		length: span(r, 170*time.Second, 210*time.Second),
	})
}

// outvoted forces a replica beside others that have gone on without it, and restarts it.
// They have its configuration by then, and suspended copies that lack its commits.
func outvoted(p *plan, r *rand.Rand) {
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

// stopsSecondary deletes the pod of a secondary: clients are not to notice.
func stopsSecondary(p *plan, r *rand.Rand) {
	p.gap = 2 * idlePace
	p.hit(fault{at: settledAt + span(r, 0, 30*time.Second), what: "delete-pod", who: someSecondary(r, p)})
}

// stopsInterrupted deletes the pods of secondaries, and ends either side while they step aside.
func stopsInterrupted(p *plan, r *rand.Rand) {
	for at := quiet + span(r, 0, 30*time.Second); at < p.heal-20*time.Second; at += span(
		r, 5*time.Second, 90*time.Second,
	) {
		who := someSecondary(r, p)
		p.hit(fault{at: at, what: "delete-pod", who: who},
			fault{at: at + span(r, 0, 2*time.Second), what: "kill", who: []string{who, who, "primary"}[r.IntN(3)]})
	}
}

// stopsNeeded deletes the pod of a secondary that commits need later.
func stopsNeeded(p *plan, r *rand.Rand) {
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

// nobodyFollows moves the primary of a pair, and loses the old one before it follows.
func nobodyFollows(p *plan, r *rand.Rand) {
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

// withoutAutomatic leaves a primary without proof until its manager takes it offline, while automatic failover is off.
func withoutAutomatic(p *plan, r *rand.Rand) {
	p.people.drawn = true
	p.people.noAutomatic = true
	for at := quiet + span(r, 0, 30*time.Second); at < p.heal-60*time.Second; at += span(
		r, 60*time.Second, 200*time.Second,
	) {
		p.hit(fault{
			at:     at,
			what:   []string{"unseen", "isolate"}[r.IntN(2)],
			who:    "node:0",
			length: span(r, 15*time.Second, 60*time.Second),
		})
	}
}

// sessionsOutlive is outOfSight on a server whose old sessions write on when its write lease has ended.
func sessionsOutlive(p *plan, r *rand.Rand) {
	p.readings.LapseSparesSessions = true
	outOfSight(p, r)
}

// followsFurther cuts a primary off with one follower, which takes configurations and log that no other gets. The
// next primary is lost when that follower is back. Numbers do not tell promotions apart.
func followsFurther(p *plan, r *rand.Rand) {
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

// wakesUp pauses the primary's machine with its clocks until after a failover, whose winner no other replica reaches.
func wakesUp(p *plan, r *rand.Rand) {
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

// sameNumber forces a replica that has missed a switchover, and restarts it before any other has heard of
// that. Another one may have its sequence number and be marked as synchronized, and lacks its commits.
func sameNumber(p *plan, r *rand.Rand) {
	p.readings.ThreeReplicasCommitAlone, p.readings.FlatSequence, p.people.drawn = true, r.IntN(2) == 0, true
	p.heal = healAt
	p.end = endAt
	p.limit = limitAt
	at := settledAt + span(r, 0, 5*time.Second)
	p.hit(fault{at: at, what: "cast-off", who: "node:2", length: span(r, 150*time.Second, 180*time.Second)},
		fault{at: at + span(r, 15*time.Second, 20*time.Second), what: "move", who: "node:1"},
		fault{at: at + span(r, 60*time.Second, 70*time.Second), what: "order-force", who: "node:2"},
		fault{at: at + span(r, 85*time.Second, 110*time.Second), what: "kill", who: "node:2"})
}

// forcedAside cuts the primary off while a secondary that has stepped aside restarts. A person forces that
// one, and it restarts again before that is confirmed.
func forcedAside(p *plan, r *rand.Rand) {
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
