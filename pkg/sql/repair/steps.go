package repair

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// step is one repair step: what is done, and how long its effect is awaited before the next step.
type step struct {
	kind  ag.RepairStep
	pause time.Duration
}

// makesReplicaFollow reports whether, after this step, the replica follows whichever primary it finds.
func (s step) makesReplicaFollow() bool {
	switch s.kind {
	case ag.RungReseat, ag.RungEarlyReseat, ag.RungReseatAgain, ag.RungRejoin, ag.RungReseed:
		return true
	case ag.RungWait, ag.RungOffline, ag.RungEndpointOne, ag.RungBoth, ag.RungResume, ag.RungBlocked:
	}

	return false
}

// The standard repair has three opening steps, then several rounds of three steps each, and then the rejoin. The steps
// and their pauses come from field reports (FG 4.7). See standardSteps.
const (
	// firstReseatPause is the time between the first re-seat and the restart of the replica's endpoint.
	firstReseatPause = 15 * time.Second
	// settleTime is the pause after a step that only prepares the next re-seat.
	settleTime = 5 * time.Second
	// primaryRestartPause is how long a primary needs to connect after a restart of its endpoint (FG 17.5).
	primaryRestartPause = 10 * time.Second

	// offlineRounds is the number of rounds of OFFLINE, a restart of both endpoints, and a re-seat.
	offlineRounds = 5
	// firstRoundPause follows the first round. The pause doubles with each round, up to maxRoundPause.
	firstRoundPause = 30 * time.Second
	maxRoundPause   = 10 * time.Minute

	openingSteps  = 3
	stepsPerRound = 3
	// StepsThroughFirstRound is the number of steps up to the end of the first round, including the opening steps.
	StepsThroughFirstRound = openingSteps + stepsPerRound
	// rejoinStepIndex and reseedStepIndex are positions in standardSteps. A re-seat lies between them.
	rejoinStepIndex = openingSteps + stepsPerRound*offlineRounds
	reseedStepIndex = rejoinStepIndex + 2
)

const (
	// aheadRounds is how often a replica whose configuration is of a later promotion is rejoined.
	aheadRounds = 4
	// rejoinTimeout is how long one rejoined replica keeps the next from being rejoined.
	rejoinTimeout = time.Minute
	// formerPrimaryWait delays the first re-seat. If a former primary gets SET (ROLE = SECONDARY) while the new
	// primary is only seconds old, it fails with Msg 41104, and keeps failing so (FG 4.7).
	formerPrimaryWait = 10 * time.Second
	// oldSessionWait delays the first re-seat of a replica whose restart the primary has not noticed. Commits wait
	// then, and a re-seat can hold up its pass for seconds, so an earlier pass must report them.
	oldSessionWait = 3 * time.Second
	// reconnectWait is the time that a secondary gets to find its old primary again by itself.
	reconnectWait = 10 * time.Second
)

// Msg 41104 can mean that the primary has not connected yet, so the re-seat is repeated. It can also stay until both
// endpoints have been restarted (FG 17.7), so the repetition has a time limit.
const (
	refusedReseatPause   = 3 * time.Second
	refusedReseatTimeout = 30 * time.Second
	// shortRefusedReseatTimeout applies if the later steps disturb nothing that works.
	shortRefusedReseatTimeout = refusedReseatTimeout / 3
)

// stepAfterRefusedReseat returns the extra step for a replica that has refused its first re-seat with Msg 41104, or
// false if none applies. The replica is taken offline once. It is then re-seated until it accepts, or the time is up.
//
// These steps all count as the first attempt, so that the stored numbers of the later steps keep their meaning.
func (p *pass) stepAfterRefusedReseat(recovery *ag.Recovery) (step, bool) {
	elapsed := p.timeSince(recovery.Since)
	if recovery.Attempts != 1 || elapsed >= refusedReseatTimeout || p.Omit.Has(ag.RuleRepairsAreLimited) {
		return step{}, false
	}

	isFollowing := func(replica Replica) bool { return isConnectedSecondary(replica.Replica) }
	nothingToDisturb := p.areCommitsBlocked() || !slices.ContainsFunc(p.Replicas, isFollowing)

	if elapsed >= shortRefusedReseatTimeout && nothingToDisturb {
		return step{}, false
	}

	refused := recovery.LastMsg == ag.MsgResourcePreviousError
	switch {
	// recovery.Rung is the step that was taken last.
	case recovery.Rung == ag.RungReseat && refused:
		return step{kind: ag.RungOffline, pause: refusedReseatPause}, true
	case recovery.Rung == ag.RungOffline, recovery.Rung == ag.RungReseatAgain && refused:
		return step{kind: ag.RungReseatAgain, pause: refusedReseatPause}, true
	}

	return step{}, false
}

// chooseSteps returns the list of repair steps for a replica, and the index of its next step in that list. A replica
// with a newer configuration than the primary's gets a short list that leads to a rejoin. All others get the standard
// list.
func (p *pass) chooseSteps(replica *Replica, recovery *ag.Recovery) (steps []step, nextIndex int32) {
	stepsTaken := max(recovery.Attempts, 0)

	if recovery.Symptom == ag.SymptomAhead {
		// The upper half of a configuration sequence number counts the promotions.
		const promotionShift = 32

		sawLaterPromotion := replica.Local.Sequence>>promotionShift > p.Primary.Local.Sequence>>promotionShift
		if sawLaterPromotion {
			// The first step, a re-seat, is skipped. It would only tell the primary of the later promotion, after
			// which the primary may give up its role. The replica is rejoined at once, or not touched.
			return stepsForReplicaAhead(), max(stepsTaken, 1)
		}

		// The replica is ahead within the same promotion, or the numbers do not tell. If it must not be rejoined, it
		// gets the standard steps, of which only the last ones discard anything.
		if !p.whyNotRejoin(replica).exists() {
			return stepsForReplicaAhead(), stepsTaken
		}
	}

	return standardSteps(), p.nextStandardStep(replica, recovery, stepsTaken)
}

// nextStandardStep returns the index of the replica's next step in standardSteps. Normally that is stepsTaken. It skips
// the milder steps where they cannot help.
func (p *pass) nextStandardStep(replica *Replica, recovery *ag.Recovery, stepsTaken int32) int32 {
	if stepsTaken >= rejoinStepIndex {
		return stepsTaken
	}

	// If the primary's endpoint must not be restarted, only a rejoin is left to clear Msg 41104 (FG 4.7).
	refusesReseat := replica.Local.Role == ag.RoleResolving && recovery.LastMsg == ag.MsgResourcePreviousError
	staysRefused := refusesReseat && !p.mayRestartPrimaryEndpoint() && stepsTaken >= StepsThroughFirstRound

	// If a connected copy stays stuck, the primary most likely no longer has the log that the copy needs (Msg 1412,
	// FG 4.9). No view shows that. It is assumed when the copy has had its time after both opening re-seats, or after
	// the first if commits wait for the copy.
	isNeeded := stepsTaken >= 1 && replica.Mode == ag.ModeSynchronous && p.areCommitsBlocked()
	lacksLog := hasStuckCopy(replica) && (stepsTaken >= openingSteps || isNeeded)

	// If a joined copy was dropped, SQL Server seeds a new one only after a rejoin.
	needsNewCopy := hasDroppedCopy(replica.Replica) && stepsTaken >= 1

	onlyRejoinHelps := staysRefused || lacksLog || needsNewCopy
	if onlyRejoinHelps && !p.whyNotRejoin(replica).exists() {
		return rejoinStepIndex
	}

	// If the replica may have commits that a forced failover has lost, only a person can allow the rejoin. Skipping to
	// that step blocks the repair, so that a person is asked at once.
	if staysRefused && replica.MayHoldLostCommits {
		return rejoinStepIndex
	}

	// A restart of the replica's endpoint alone does not end Msg 41104 (FG 17.7).
	if refusesReseat && stepsTaken > 0 {
		return max(stepsTaken, openingSteps)
	}

	return stepsTaken
}

// hasDroppedCopy reports whether the replica no longer has a copy that the primary still lists as joined.
func hasDroppedCopy(replica *ag.Replica) bool {
	return replica.SeenByPrimary != nil &&
		slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool {
			return IsCopyDropped(replica, db.Name)
		})
}

// IsCopyDropped reports whether the primary still lists a joined copy of a database that the secondary no longer has.
func IsCopyDropped(replica *ag.Replica, database string) bool {
	if replica.Local.Reach != ag.ReachOK || !isConnectedSecondary(replica) {
		return false
	}

	listedByPrimary := slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool {
		return db.Name == database && db.Joined
	})
	inGroup := slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool {
		return db.Name == database && db.State != ag.DatabaseUnknown
	})

	return listedByPrimary && !inGroup && !hasUserDatabase(replica, database)
}

// HasLeftUnnoticed reports whether a replica is RESOLVING, as after a restart, while the primary still counts on it.
func HasLeftUnnoticed(replica ag.Replica) bool {
	return replica.Local.Role == ag.RoleResolving && IsCountedOn(replica)
}

// IsCountedOn reports whether the primary takes a replica for connected and synchronized.
func IsCountedOn(replica ag.Replica) bool {
	isSynchronized := func(db ag.Database) bool { return db.Sync == ag.SyncSynchronized }

	return isConnected(&replica) && slices.ContainsFunc(replica.SeenByPrimary.Databases, isSynchronized)
}

// hasStuckCopy reports whether a connected secondary has a copy that is neither synchronizing nor suspended.
func hasStuckCopy(replica *Replica) bool {
	if !isConnectedSecondary(replica.Replica) {
		return false
	}

	return slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool {
		return db.Sync == ag.SyncNotSynchronizing && !db.Suspended
	})
}

// standardSteps returns the repair steps of a replica, from the mildest to the most drastic (FG 4.7).
func standardSteps() []step {
	// The opening steps touch only the replica itself.
	steps := []step{
		{kind: ag.RungReseat, pause: firstReseatPause},
		{kind: ag.RungEndpointOne, pause: settleTime},
		{kind: ag.RungReseat, pause: firstReseatPause - settleTime},
	}

	// Each round takes the replica offline, and restarts the primary's endpoint too.
	pause := firstRoundPause
	for range offlineRounds {
		steps = append(steps,
			step{kind: ag.RungOffline, pause: settleTime},
			step{kind: ag.RungBoth, pause: primaryRestartPause},
			step{kind: ag.RungReseat, pause: pause},
		)
		pause = min(2*pause, maxRoundPause)
	}

	// The last steps are taken only if no data is lost by them. The reseed also needs the policy's permission.
	return append(steps,
		step{kind: ag.RungRejoin, pause: settleTime},
		step{kind: ag.RungReseat, pause: time.Minute},
		step{kind: ag.RungReseed, pause: settleTime},
		step{kind: ag.RungReseat, pause: time.Minute},
	)
}

// stepsForReplicaAhead returns the repair steps of a replica whose configuration is newer than the primary's. Re-seats
// alternate with rejoins, at growing intervals. The rejoin comes so early because nothing else replaces that
// configuration.
func stepsForReplicaAhead() []step {
	var steps []step

	pause := firstReseatPause
	for range aheadRounds {
		steps = append(steps, step{kind: ag.RungReseat, pause: pause}, step{kind: ag.RungRejoin, pause: settleTime})
		pause *= 2
	}

	return append(steps, step{kind: ag.RungReseat, pause: pause})
}
