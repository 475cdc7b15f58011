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

// makesReplicaFollow: after this step the replica follows whichever primary it finds.
func (s step) makesReplicaFollow() bool {
	return s.rung == ag.RungReseat || s.rung == ag.RungReseatAgain || s.rung == ag.RungRejoin || s.rung == ag.RungReseed
}

const (
	// firstReseatPause and bothAfter: FG 4.7, the ladder of the field reports.
	firstReseatPause = 15 * time.Second
	settleTime       = 5 * time.Second
	// firstRoundPause, doubling up to maxRoundPause, for offlineRounds rounds.
	firstRoundPause = 30 * time.Second
	maxRoundPause   = 10 * time.Minute
	offlineRounds   = 5
	// OneRound of the ladder is a re-seat, the endpoint, and OFFLINE with both endpoints once; the
	// rejoin comes after offlineRounds of that last part.
	OneRound                = 6
	stepsThroughSecondRound = OneRound + 3
	rejoinStepIndex         = 3 + 3*offlineRounds
	// aheadRounds, the pause doubling from firstReseatPause, of the ladder of a replica whose
	// configuration is of a later promotion.
	aheadRounds = 4
	// rejoinTimeout is how long one rejoined replica keeps the next from being rejoined.
	rejoinTimeout = time.Minute
	// formerPrimaryWait: a former primary that is told SET (ROLE = SECONDARY) while the new
	// primary is only seconds old latches Msg 41104 (FG 4.7).
	formerPrimaryWait = 10 * time.Second
	// oldPrimaryRetryWindow is how long after a role change a disconnected secondary is assumed to still call
	// the old primary, which a re-seat ends. Later the network is the likely cause.
	oldPrimaryRetryWindow = time.Minute
	// refusedReseatPause and refusedReseatTimeout: Msg 41104 ends by OFFLINE and mere repetition on most servers,
	// on others not before both endpoints were restarted.
	refusedReseatPause   = 3 * time.Second
	refusedReseatTimeout = 90 * time.Second
	// refusedReseatTimeoutWhileBlocked takes its place while the databases are closed: there is no healthy primary to spare.
	refusedReseatTimeoutWhileBlocked = refusedReseatTimeout / 2
)

// stepAfterRefusedReseat is what ends Msg 41104 after the first re-seat: OFFLINE, then the re-seat once more and
// once more. It counts as that first step, so that what a step of the ladder is called by number
// stays what it was.
func (p *pass) stepAfterRefusedReseat(rec *ag.Recovery) (step, bool) {
	refused := rec.LastMsg == ag.MsgResourcePreviousError
	switch {
	case rec.Attempts != 1 || p.timeSince(rec.Since) >= refusedReseatTimeout || p.Omit.Has("caps"):
	case p.timeSince(rec.Since) >= refusedReseatTimeoutWhileBlocked && p.areCommitsBlocked():
	case rec.Rung == ag.RungReseat && refused:
		return step{rung: ag.RungOffline, pause: refusedReseatPause}, true
	case rec.Rung == ag.RungOffline, rec.Rung == ag.RungReseatAgain && refused:
		return step{rung: ag.RungReseatAgain, pause: refusedReseatPause}, true
	}

	return step{}, false
}

// chooseSteps is the ladder of one replica, and its next step there. These cases leave out what cannot help:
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
func (p *pass) chooseSteps(r *Replica, rec *ag.Recovery) (steps []step, next int32) {
	n := max(rec.Attempts, 0)
	switch {
	case rec.Symptom == ag.SymptomAhead && r.Local.Sequence>>32 > p.Primary.Local.Sequence>>32:
		return stepsForReplicaAhead(), max(n, 1)
	case rec.Symptom == ag.SymptomAhead && p.whyNotRejoin(r) == "":
		return stepsForReplicaAhead(), n
	}

	steps = standardSteps()
	latched := r.Local.Role == ag.RoleResolving && rec.LastMsg == ag.MsgResourcePreviousError && !p.mayRestartPrimaryEndpoint()

	lacksLog := hasStuckCopy(r) && (n >= stepsThroughSecondRound || (n >= OneRound && r.Mode == ag.ModeSynchronous && p.areCommitsBlocked()))
	lacksCopy := hasDroppedCopy(r.Replica) && n >= 1
	if ((latched && n >= OneRound) || lacksLog || lacksCopy) && n < rejoinStepIndex && p.whyNotRejoin(r) == "" {
		n = rejoinStepIndex
	}

	if latched && r.MayHoldMore && n >= OneRound {
		n = max(n, rejoinStepIndex)
	}

	return steps, n
}

// hasDroppedCopy: the server has no database any more of which a copy had joined there.
func hasDroppedCopy(r *ag.Replica) bool {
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

// hasStuckCopy: it follows the primary, and a copy of it does not, though it is not suspended.
func hasStuckCopy(r *Replica) bool {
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

// standardSteps is the way back of one replica, step by step (FG 4.7): re-seat,
// its endpoint, then OFFLINE and both endpoints at most five times, then rejoin, and
// where the policy allows it and nothing is lost by it, reseeding.
func standardSteps() []step {
	steps := []step{
		{rung: ag.RungReseat, pause: firstReseatPause},
		{rung: ag.RungEndpointOne, pause: settleTime},
		{rung: ag.RungReseat, pause: firstReseatPause - settleTime},
	}
	pause := firstRoundPause
	for range offlineRounds {
		steps = append(
			steps,
			step{rung: ag.RungOffline, pause: settleTime},
			step{rung: ag.RungBoth, pause: settleTime},
			step{rung: ag.RungReseat, pause: pause},
		)
		pause = min(2*pause, maxRoundPause)
	}

	return append(steps,
		step{rung: ag.RungRejoin, pause: settleTime}, step{rung: ag.RungReseat, pause: time.Minute},
		step{rung: ag.RungReseed, pause: settleTime}, step{rung: ag.RungReseat, pause: time.Minute})
}

// stepsForReplicaAhead is that of a replica that is ahead: it is rejoined as soon as a re-seat has not
// helped, as its configuration keeps it from following, and nothing but a new one can change that.
func stepsForReplicaAhead() []step {
	var steps []step
	pause := firstReseatPause
	for range aheadRounds {
		steps = append(steps, step{rung: ag.RungReseat, pause: pause}, step{rung: ag.RungRejoin, pause: settleTime})
		pause *= 2
	}

	return append(steps, step{rung: ag.RungReseat, pause: pause})
}
