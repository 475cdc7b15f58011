package repair

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// seedingCheckInterval is how soon a replica that is being seeded is checked again.
const seedingCheckInterval = 10 * time.Second

// repairReplicas reports the replicas that are being seeded, and plans the next step for the unhealthy ones. They are
// reattached together. Any later step is taken for one replica at a time.
func (p *pass) repairReplicas() {
	for i := range p.Replicas {
		replica := &p.Replicas[i]
		if p.isBeingSeeded(replica) {
			p.addFinding(replica.Name, ag.SymptomSeeding,
				"a database is being seeded: its role and endpoint, and the primary's, are not touched")
			p.addWait(seedingCheckInterval, "the next check of the seeding of %s", replica.Name)
		}
	}

	var ordinary []unhealthy

	for i := range p.Recoveries {
		recovery := &p.Recoveries[i]
		if replica := p.findReplica(recovery.Replica); !p.handleSpecialCase(replica, recovery) {
			ordinary = append(ordinary, unhealthy{Replica: replica, recovery: recovery})
		}
	}

	if p.reattachReplicas(ordinary) {
		return
	}

	takeStepIfDue := p.takeNextStepIfDue
	if p.OnlyReseat {
		takeStepIfDue = p.reseatIfDue
	}

	for _, replica := range ordinary {
		if p.isMakingItsWay(replica) {
			p.addWait(followTimeout-p.timeSince(replica.recovery.LastAttemptAt), "%s to receive log", replica.Name)
		} else if takeStepIfDue(replica.Replica, replica.recovery) {
			return
		}
	}
}

// handleSpecialCase reports whether an unhealthy replica must not get the usual repair steps, and plans what it gets
// instead.
func (p *pass) handleSpecialCase(replica *Replica, recovery *ag.Recovery) bool {
	symptom, known := p.findSymptom(replica)
	if !known || symptom == ag.SymptomNone {
		return true
	}

	// Leave alone a replica that a person has chosen as primary, that is being seeded, or that awaits its upgrade.
	if replica.IsChosenByPerson || p.isBeingSeeded(replica) || p.hasOlderVersion(replica) {
		return true
	}

	if p.OnlyReseat && symptom != ag.SymptomResolving && symptom != ag.SymptomNotSynchronizing {
		return true
	}

	if replica.WhyForeign != "" {
		// The server is not the expected one, for example because it runs on another volume. Its copies may hold
		// commits that a forced failover has lost.
		p.blockRepair(recovery, newHindrance(replica.WhyForeign,
			advice.Do("Give it its own volume back. It is not repaired before", ""),
			p.Policy.Commands().Rebuild(replica.Name)))

		return true
	}

	if recovery.Symptom == ag.SymptomSuspended {
		p.resumeCopies(replica, recovery)
		return true
	}

	if p.isBeingSalvaged(replica) {
		return true
	}

	// Following the primary would undo commits that perhaps only this replica has.
	if replica.WouldLoseCommitsByFollowing {
		p.blockRepair(recovery, newHindrance(
			"it may be the only replica with commits that a forced failover has lost, and following "+
				p.Primary.Name+" would undo them",
			advice.Do("Save what you need from "+replica.Name+", or force it to primary to keep its history", ""),
			p.Policy.Commands().Rebuild(replica.Name)))

		return true
	}

	// SQL Server is working on the copies, and must not be interrupted.
	if recovery.Symptom == ag.SymptomRecovering || replica.Reverting() {
		p.reportStalledRevert(replica)
		return true
	}

	if !p.OnlyReseat && p.needsManualReseed(replica) {
		return true
	}

	if !p.OnlyReseat && p.hasOutdatedVolume(replica) {
		p.reseedOutdated(replica, recovery)
		return true
	}

	// If a step has not helped and the primary is unreachable, the cause is the network. A replica that could follow
	// an earlier primary (RivalPrimary) is handled when its step is taken.
	needsNetwork := recovery.Attempts > 0 && replica.RivalPrimary == "" && IsCutOff(replica.Replica, p.Primary)
	if needsNetwork && !p.Omit.Has(ag.RuleRepairsAreLimited) {
		p.awaitNetwork(replica, recovery)
		return true
	}

	return false
}

// reseatIfDue takes the first repair step, and repeats it in place of the later ones. It reports whether it has taken a
// step.
func (p *pass) reseatIfDue(replica *Replica, recovery *ag.Recovery) bool {
	if isConnectedSecondary(replica.Replica) {
		return false // It can get no log before the primary has opened a database.
	}

	if retry, ok := p.stepAfterRefusedReseat(recovery); ok {
		return p.timeSince(recovery.LastAttemptAt) >= refusedReseatPause && p.takeStep(replica, recovery, retry)
	}

	isRecent := recovery.Attempts > 0 && p.timeSince(recovery.LastAttemptAt) < firstReseatPause
	if isRecent || p.remainingWaitBeforeFirstStep(replica, recovery) > 0 {
		return false
	}

	if !p.takeStep(replica, recovery, step{kind: ag.RungReseat, pause: firstReseatPause}) {
		return false
	}

	if recovery.Attempts == 0 {
		p.recordAttempt(recovery, 1)
	}

	return true
}

// takeNextStepIfDue takes the replica's next repair step, unless a pause is still running or no permitted step is left.
// It reports whether it has taken a step.
func (p *pass) takeNextStepIfDue(replica *Replica, recovery *ag.Recovery) bool {
	if left := p.remainingWaitBeforeFirstStep(replica, recovery); left > 0 {
		p.addWait(left, "recovery of %s to start", replica.Name)
		return false
	}

	// A refused first re-seat is retried outside the sequence of steps.
	if retry, ok := p.stepAfterRefusedReseat(recovery); ok {
		if left := refusedReseatPause - p.timeSince(recovery.LastAttemptAt); left > 0 {
			p.addWait(left, "the next re-seat of %s", replica.Name)
			return false
		}

		return p.takeStep(replica, recovery, retry)
	}

	steps, nextIndex := p.chooseSteps(replica, recovery)
	if p.Omit.Has(ag.RuleRepairsAreLimited) {
		// Only tests turn the limits off. The steps then repeat forever, without pauses.
		recovery.Attempts++
		return p.takeStep(replica, recovery, steps[int(nextIndex)%len(steps)])
	}

	// Give the previous step time to take effect.
	if taken := int(recovery.Attempts); taken > 0 && taken <= len(steps) {
		pause := steps[taken-1].pause
		if skipsStepsAfterRefusal(recovery, nextIndex) {
			pause = min(pause, refusedReseatPause) // A refused step has no effect to wait for.
		}

		waited := min(p.timeSince(recovery.LastAttemptAt), p.timeSince(recovery.Since))
		if left := pause - waited; left > 0 {
			p.addWait(left, "%s to rejoin as a secondary", replica.Name)
			p.reportLongPause(replica, recovery, pause)

			return false
		}
	}

	if int(nextIndex) >= len(steps) {
		p.blockRepair(recovery, newHindrance("no repair step is left",
			advice.Look("See why it does not follow the primary", p.Policy.Commands().ErrorLog(replica.Name)),
			p.fence(replica), p.Policy.Commands().Rebuild(replica.Name)))

		return false
	}

	nextStep := steps[nextIndex]
	mayDiscardCopies := nextStep.kind == ag.RungRejoin || nextStep.kind == ag.RungReseed
	if mayDiscardCopies && !p.allowDiscardOrReportWhyNot(replica, recovery, nextStep.kind) {
		return false
	}

	if !p.takeStep(replica, recovery, nextStep) {
		return false
	}

	p.recordAttempt(recovery, nextIndex+1)

	return true
}

// reportLongPause tells a person how to end a pause of more than a minute between two repair steps. Such pauses follow
// the steps that disturb the other replicas too.
func (p *pass) reportLongPause(replica *Replica, recovery *ag.Recovery, pause time.Duration) {
	if pause <= time.Minute {
		return
	}

	commands := p.Policy.Commands()

	p.addBlock(ag.ReasonAttemptsUsedUp, replica.Name, newHindrance(
		symptomText(recovery.Symptom)+": the first repair steps have not helped, and the next are minutes apart",
		advice.Look("See why it does not follow the primary", commands.ErrorLog(replica.Name)),
		advice.Do("Remove the cause. To start the repair over at once", commands.RestartReplica(replica.Name))))
}

// skipsStepsAfterRefusal reports whether SQL Server has refused the last step with Msg 41104, and milder steps are
// passed over.
func skipsStepsAfterRefusal(recovery *ag.Recovery, nextIndex int32) bool {
	return nextIndex > recovery.Attempts && recovery.LastMsg == ag.MsgResourcePreviousError
}

// allowDiscardOrReportWhyNot reports whether a step that can discard the replica's copies may be taken now. stepKind is
// a rejoin or a reseed. If the step must not be taken, a block or a wait in the plan explains why.
func (p *pass) allowDiscardOrReportWhyNot(replica *Replica, recovery *ag.Recovery, stepKind ag.RepairStep) bool {
	why := p.whyNotRejoin(replica)
	if stepKind == ag.RungReseed {
		why = p.whyNotReseed(replica)
	}

	if why.exists() {
		p.blockRepair(recovery, why)
		return false
	}

	if other := p.otherRejoiningReplica(replica.Name); other != "" {
		p.addWait(settleTime, "%s to be back before %s is rejoined", other, replica.Name)
		return false
	}

	return true
}

// recordAttempt stores how far the repair has come: attempt is 1 after the first step. Every later step is also
// reported as an event.
func (p *pass) recordAttempt(recovery *ag.Recovery, attempt int32) {
	if recovery.Attempts == 0 {
		recovery.Since = p.Now // The timeouts of the repair count from its first step.
	}

	recovery.Attempts = attempt
	if recovery.Attempts > 1 {
		p.addEvent(ag.EventRecoveryStep, "%s: %s; repair attempt %d: %s",
			recovery.Replica, symptomText(recovery.Symptom), recovery.Attempts, recovery.Rung.Text())
	}
}

// blockRepair marks the repair of a replica as blocked, and adds a block that tells a person what to do.
func (p *pass) blockRepair(recovery *ag.Recovery, why hindrance) {
	recovery.Rung = ag.RungBlocked

	history := ""
	if recovery.Attempts > 0 {
		history = fmt.Sprintf(" after %d repair steps", recovery.Attempts)
	}

	if recovery.LastMsg != 0 {
		history += fmt.Sprintf(" (last Msg %d)", recovery.LastMsg)
	}

	why.Sentence = symptomText(recovery.Symptom) + history + ": " + why.Sentence
	p.addBlock(ag.ReasonAttemptsUsedUp, recovery.Replica, why)
}

// remainingWaitBeforeFirstStep returns how long the first repair step must still wait. Zero or less means no wait. A
// former primary must give the new primary time to open its endpoint. A replica that is merely disconnected gets time
// to reconnect by itself.
func (p *pass) remainingWaitBeforeFirstStep(replica *Replica, recovery *ag.Recovery) time.Duration {
	if recovery.Attempts > 0 {
		return 0
	}

	// Waiting is useless for a replica that will not find the primary by itself.
	needsReseat := recovery.Symptom == ag.SymptomResolving ||
		(recovery.Symptom == ag.SymptomNotSynchronizing && p.isPrimaryNew())

	var wait time.Duration

	switch {
	case !needsReseat:
		wait = reconnectWait
	case HasLeftUnnoticed(*replica.Replica):
		wait = oldSessionWait
	}

	left := wait - p.timeSince(recovery.Since)
	if !mayBeFormerPrimary(replica) {
		return left
	}

	// Unless commits may be waiting for it, it also gets that time after its own return.
	waited := p.timeSince(p.Memory.LastRoleChangeAt)
	if !p.areCommitsBlocked() && p.Primary.Local.CommitWait == 0 {
		waited = min(waited, p.timeSince(recovery.Since))
	}

	return max(left, formerPrimaryWait-waited)
}

// mayBeFormerPrimary reports whether the replica may have been the primary, and has not followed another since.
func mayBeFormerPrimary(replica *Replica) bool {
	return replica.Stale && replica.Local.Role == ag.RoleResolving
}

// takeStep adds the action of a repair step to the plan, and notes the step in the replica's recovery. It reports false
// if the step cannot be taken in this pass.
func (p *pass) takeStep(replica *Replica, recovery *ag.Recovery, nextStep step) bool {
	// RivalPrimary names an earlier primary, which the replica might follow instead of the present one.
	if replica.RivalPrimary != "" && nextStep.makesReplicaFollow() {
		p.blockUntilPrimaryIsReachable(replica, recovery)
		return false
	}

	// The action runs only if the replica still has this role.
	guard := ag.Guard{Role: replica.Local.Role}

	var action ag.Action
	switch nextStep.kind {
	case ag.RungReseat, ag.RungReseatAgain:
		action = ag.Reseat{Replica: replica.Name, Guard: guard}
	case ag.RungOffline:
		action = ag.TakeOffline{Replica: replica.Name, Why: symptomText(recovery.Symptom), Guard: guard}
	case ag.RungEndpointOne:
		action = ag.RestartEndpoints{Replicas: []string{replica.Name}}
	case ag.RungBoth:
		action = ag.RestartEndpoints{Replicas: []string{replica.Name}}
		if p.mayRestartPrimaryEndpoint() {
			action = p.restartOfAllEndpoints(replica)
		}
	case ag.RungRejoin:
		action = ag.Rejoin{Replica: replica.Name, Guard: guard}
	case ag.RungReseed:
		var databases []string
		for _, db := range p.Primary.Local.Databases {
			databases = append(databases, db.Name)
		}

		action = ag.Reseed{Replica: replica.Name, Databases: databases, Guard: guard}
	case ag.RungWait, ag.RungEarlyReseat, ag.RungResume, ag.RungBlocked:
		return false // These kinds have no action here.
	}

	if !p.addAction(action) {
		return false
	}

	recovery.Rung = nextStep.kind
	if nextStep.kind == ag.RungReseat {
		recovery.Rung = reseatKind(replica)
	}

	recovery.LastAttemptAt = p.Now
	p.addWait(nextStep.pause, "%s to rejoin as a secondary", replica.Name)

	return true
}

// blockUntilPrimaryIsReachable keeps a replica offline that cannot reach the primary, and tells a person why. If it
// came online, it might follow an earlier primary (Rival). The repair later continues with the same step.
func (p *pass) blockUntilPrimaryIsReachable(replica *Replica, recovery *ag.Recovery) {
	why := newHindrance(fmt.Sprintf(
		"it has no connection to %s, and stays offline so that it does not follow %s instead",
		p.Primary.Name, replica.RivalPrimary), p.checkNetwork())

	p.addWait(time.Second, "%s to reach %s", replica.Name, p.Primary.Name)
	p.blockRepair(recovery, why)
}

// mayRestartPrimaryEndpoint reports whether a restart of the primary's endpoint does no harm. The restart disconnects
// all secondaries for seconds, the healthy ones too.
func (p *pass) mayRestartPrimaryEndpoint() bool {
	for i := range p.Replicas {
		replica := &p.Replicas[i]
		if p.isBeingSeeded(replica) || replica.Reverting() {
			return false // The seeding or the revert would start over.
		}
	}

	for i := range p.Recoveries {
		replica := unhealthy{Replica: p.findReplica(p.Recoveries[i].Replica), recovery: &p.Recoveries[i]}
		if p.isMakingItsWay(replica) {
			return false
		}
	}

	// The restart would block commits, unless they need no secondary or are blocked already.
	return p.Primary.Local.RequiredToCommit == 0 || p.areCommitsBlocked()
}

// areCommitsBlocked reports whether fewer secondaries are synchronized than commits need. The databases are then
// unavailable, so every pause between repair steps prolongs an outage.
func (p *pass) areCommitsBlocked() bool {
	synchronized := int32(0)
	for i := range p.Replicas {
		replica := &p.Replicas[i]
		if replica.Name != p.Primary.Name && replica.Mode == ag.ModeSynchronous && replica.Synchronized {
			synchronized++
		}
	}

	return synchronized < p.Primary.Local.RequiredToCommit
}
