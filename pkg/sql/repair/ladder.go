package repair

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// step of the way back: what is done, and how long its effect is awaited.
type step struct {
	rung  ag.Rung
	pause time.Duration
}

// follows: after this step the replica follows whichever primary it finds.
func (s step) follows() bool {
	return s.rung == ag.RungReseat || s.rung == ag.RungReseatAgain || s.rung == ag.RungRejoin || s.rung == ag.RungReseed
}

const (
	// endpointOneAfter and bothAfter: FG 4.7, the ladder of the field reports.
	endpointOneAfter = 15 * time.Second
	settleTime       = 5 * time.Second
	// bothFirst, doubling up to bothMost, for bothRounds rounds.
	bothFirst  = 30 * time.Second
	bothMost   = 10 * time.Minute
	bothRounds = 5
	// OneRound of the ladder is a re-seat, the endpoint, and OFFLINE with both endpoints once; the
	// rejoin comes after bothRounds of that last part.
	OneRound   = 6
	twoRounds  = OneRound + 3
	rejoinStep = 3 + 3*bothRounds
	// aheadRounds, the pause doubling from endpointOneAfter, of the ladder of a replica whose
	// configuration is of a later promotion.
	aheadRounds = 4
	// rejoinTimeout is how long one rejoined replica keeps the next from being rejoined.
	rejoinTimeout = time.Minute
	// formerPrimaryWait: a former primary that is told SET (ROLE = SECONDARY) while the new
	// primary is only seconds old latches Msg 41104 (FG 4.7).
	formerPrimaryWait = 10 * time.Second
	// bystanderTime is how long after a role change a disconnected secondary is assumed to still call
	// the old primary, which a re-seat ends. Later the network is the likely cause.
	bystanderTime = time.Minute
	// latchPause and latchTimeout: Msg 41104 ends by OFFLINE and mere repetition on most servers,
	// on others not before both endpoints were restarted.
	latchPause   = 3 * time.Second
	latchTimeout = 90 * time.Second
	// closedTimeout takes its place while the databases are closed: there is no healthy primary to spare.
	closedTimeout = latchTimeout / 2
)

// again is what ends Msg 41104 after the first re-seat: OFFLINE, then the re-seat once more and
// once more. It counts as that first step, so that what a step of the ladder is called by number
// stays what it was.
func (p *pass) again(rec *ag.Recovery) (step, bool) {
	refused := rec.LastMsg == ag.MsgResourcePreviousError
	switch {
	case rec.Attempts != 1 || p.since(rec.Since) >= latchTimeout || p.Omit.Has("caps"):
	case p.since(rec.Since) >= closedTimeout && p.closed():
	case rec.Rung == ag.RungReseat && refused:
		return step{rung: ag.RungOffline, pause: latchPause}, true
	case rec.Rung == ag.RungOffline, rec.Rung == ag.RungReseatAgain && refused:
		return step{rung: ag.RungReseatAgain, pause: latchPause}, true
	}

	return step{}, false
}

// way is the ladder of one replica, and its next step there. These cases leave out what cannot help:
//   - Ahead by a whole promotion: a re-seat only tells the primary of the later one, after which
//     it may not believe in its own any more. It is rejoined at once, or not touched.
//   - Ahead in the same promotion, or where numbers do not tell, and not to be rejoined: the usual
//     ladder, which discards nothing before its last rungs.
//   - Connected, and not synchronising after two rounds, or one while commits need it: neither the network nor a
//     latched error keeps this copy back. Most likely the primary's log does not reach back to its end any more (Msg
//     1412, FG 4.9), which the views do not tell.
//   - Connected, and a copy that had joined was dropped: the server seeds another one only after a rejoin.
//   - Refused with Msg 41104 after one round, and the primary's endpoint has to stay: only the rejoin
//     is left that ends this error (FG 4.7). If the replica may have commits that a forced failover lost, only a person
//     can allow that, and is asked at once.
func (p *pass) way(r *Replica, rec *ag.Recovery) (steps []step, next int32) {
	n := max(rec.Attempts, 0)
	switch {
	case rec.Symptom == ag.SymptomAhead && r.Local.Sequence>>32 > p.Primary.Local.Sequence>>32:
		return aheadLadder(), max(n, 1)
	case rec.Symptom == ag.SymptomAhead && p.notRejoined(r) == "":
		return aheadLadder(), n
	}

	steps = ladder()
	latched := r.Local.Role == ag.RoleResolving && rec.LastMsg == ag.MsgResourcePreviousError && !p.mayInterrupt()

	lacksLog := keptBack(r) && (n >= twoRounds || (n >= OneRound && r.Mode == ag.ModeSynchronous && p.closed()))
	lacksCopy := dropped(r.Replica) && n >= 1
	if ((latched && n >= OneRound) || lacksLog || lacksCopy) && n < rejoinStep && p.notRejoined(r) == "" {
		n = rejoinStep
	}

	if latched && r.MayHoldMore && n >= OneRound {
		n = max(n, rejoinStep)
	}

	return steps, n
}

// dropped: the server has no database any more of which a copy had joined there.
func dropped(r *ag.Replica) bool {
	return r.Remote != nil &&
		slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool { return CopyDropped(r, d.Name) })
}

// CopyDropped reports whether the primary still lists a joined copy of a database that the secondary no longer has.
func CopyDropped(r *ag.Replica, database string) bool {
	if r.Local.Reach != ag.ReachOK || r.Local.Role != ag.RoleSecondary || r.Remote == nil || !r.Remote.Connected {
		return false
	}

	listed := slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool {
		return d.Name == database && d.Joined
	})
	inGroup := slices.ContainsFunc(r.Local.Databases, func(d ag.Database) bool {
		return d.Name == database && d.State != ag.DatabaseUnknown
	})
	onServer := slices.ContainsFunc(r.Local.UserDatabases, func(d ag.UserDatabase) bool { return d.Name == database })

	return listed && !inGroup && !onServer
}

// keptBack: it follows the primary, and a copy of it does not, though it is not suspended.
func keptBack(r *Replica) bool {
	if r.Local.Role != ag.RoleSecondary || r.Remote == nil || !r.Remote.Connected {
		return false
	}

	for _, db := range r.Remote.Databases {
		if db.Sync == ag.SyncNotSynchronizing && !db.Suspended {
			return true
		}
	}

	return false
}

// ladder is the way back of one replica, step by step (FG 4.7): re-seat,
// its endpoint, then OFFLINE and both endpoints at most five times, then rejoin, and
// where the policy allows it and nothing is lost by it, reseeding.
func ladder() []step {
	steps := []step{
		{rung: ag.RungReseat, pause: endpointOneAfter},
		{rung: ag.RungEndpointOne, pause: settleTime},
		{rung: ag.RungReseat, pause: endpointOneAfter - settleTime},
	}
	pause := bothFirst
	for range bothRounds {
		steps = append(
			steps,
			step{rung: ag.RungOffline, pause: settleTime},
			step{rung: ag.RungBoth, pause: settleTime},
			step{rung: ag.RungReseat, pause: pause},
		)
		pause = min(2*pause, bothMost)
	}

	return append(steps,
		step{rung: ag.RungRejoin, pause: settleTime}, step{rung: ag.RungReseat, pause: time.Minute},
		step{rung: ag.RungReseed, pause: settleTime}, step{rung: ag.RungReseat, pause: time.Minute})
}

// aheadLadder is that of a replica that is ahead: it is rejoined as soon as a re-seat has not
// helped, as its configuration keeps it from following, and nothing but a new one can change that.
func aheadLadder() []step {
	var steps []step
	pause := endpointOneAfter
	for range aheadRounds {
		steps = append(steps, step{rung: ag.RungReseat, pause: pause}, step{rung: ag.RungRejoin, pause: settleTime})
		pause *= 2
	}

	return append(steps, step{rung: ag.RungReseat, pause: pause})
}
