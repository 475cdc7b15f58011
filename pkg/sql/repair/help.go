package repair

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// repairOneReplica helps the first replica whose turn it is.
func (p *pass) repairOneReplica() {
	for i := range p.Replicas {
		if r := &p.Replicas[i]; p.isBeingSeeded(r) {
			p.addFinding(r.Name, ag.SymptomSeeding,
				"a database is being seeded: its role and endpoint, and the primary's, are not touched")
			p.addWait(10*time.Second, "the next check of the seeding of %s", r.Name)
		}
	}

	for i := range p.Recoveries {
		if p.repairReplica(&p.Recoveries[i]) {
			return
		}
	}
}

// repairReplica takes the next step of one replica if it is due.
func (p *pass) repairReplica(rec *ag.Recovery) bool {
	r := p.findReplica(rec.Replica)
	if s, known := p.findSymptom(r); !known || s == ag.SymptomNone || r.Contested || p.isBeingSeeded(r) || p.hasOlderVersion(r) {
		return false
	}

	if r.Foreign != "" {
		// Whose copies these are is not known: they may be what a forced failover has lost.
		return p.blockRepair(rec,
			r.Foreign+": it is not helped before its own volume is back. "+
				"If that is gone, and you need nothing on this one: "+p.Policy.Commands().Reinit(r.Name))
	}

	if rec.Symptom == ag.SymptomSuspended {
		p.resumeCopies(r, rec)
		return false
	}

	if r.Overwritten {
		return p.blockRepair(rec, fmt.Sprintf("another replica was forced to primary, and what that has lost may be on %s "+
			"alone: following %s would undo it. "+
			"To keep it, force %s to primary; when nothing on it is needed: %s",
			r.Name, p.Primary.Name, r.Name, p.Policy.Commands().Reinit(r.Name)))
	}

	if rec.Symptom == ag.SymptomRecovering || r.Reverting() {
		p.reportStalledRevert(r)
		return false
	}

	if p.needsManualReseed(r) {
		return false
	}

	if p.hasOutdatedVolume(r) {
		return p.reseedOutdated(r, rec)
	}

	if rec.Attempts > 0 && r.Rival == "" && CutOff(r.Replica, p.Primary) && !p.Omit.Has("caps") {
		p.awaitNetwork(r, rec)
		return false
	}

	if left := p.remainingWaitBeforeFirstStep(r, rec); left > 0 {
		p.addWait(left, "recovery of %s to start", r.Name)
		return false
	}

	if s, ok := p.stepAfterRefusedReseat(rec); ok {
		if left := refusedReseatPause - p.timeSince(rec.LastAttemptAt); left > 0 {
			p.addWait(left, "the next re-seat of %s", r.Name)
			return false
		}

		return p.takeStep(r, rec, s)
	}

	steps, n := p.chooseSteps(r, rec)
	if p.Omit.Has("caps") {
		rec.Attempts++
		return p.takeStep(r, rec, steps[int(n)%len(steps)]) // at once, and forever
	}

	if done := int(rec.Attempts); done > 0 && done <= len(steps) {
		if left := steps[done-1].pause - min(p.timeSince(rec.LastAttemptAt), p.timeSince(rec.Since)); left > 0 {
			p.addWait(left, "%s to rejoin as a secondary", r.Name)
			return false
		}
	}

	if int(n) >= len(steps) {
		return p.blockRepair(rec, "reseed it manually, or fence it")
	}

	if steps[n].rung == ag.RungRejoin || steps[n].rung == ag.RungReseed {
		why := p.whyNotRejoin(r)
		if steps[n].rung == ag.RungReseed {
			why = p.whyNotReseed(r)
		}

		if why != "" {
			return p.blockRepair(rec, why)
		}

		if other := p.otherRejoiningReplica(r.Name); other != "" {
			p.addWait(settleTime, "%s to be back before %s is rejoined", other, r.Name)
			return false
		}
	}

	if !p.takeStep(r, rec, steps[n]) {
		return false
	}

	if rec.Attempts == 0 {
		rec.Since = p.Now // from now on its ladder counts
	}

	rec.Attempts = n + 1
	if rec.Attempts > 1 {
		p.addEvent(ag.EventRecoveryStep, "%s: %s; repair attempt %d: %s",
			r.Name, symptomText(rec.Symptom), rec.Attempts, rec.Rung.Text())
	}

	return true
}

// blockRepair: the ladder ends here, and only a person can go on.
func (p *pass) blockRepair(rec *ag.Recovery, what string) bool {
	rec.Rung = ag.RungBlocked
	after := ""
	if rec.Attempts > 0 {
		after = fmt.Sprintf(" after %d steps of the ladder", rec.Attempts)
	}

	if rec.LastMsg != 0 {
		after += fmt.Sprintf(" (last Msg %d)", rec.LastMsg)
	}

	p.addBlock(ag.ReasonAttemptsUsedUp, rec.Replica, "%s%s: %s", symptomText(rec.Symptom), after, what)

	return false
}

// remainingWaitBeforeFirstStep is how long the first step is still to wait: a former primary gives the new
// one time to open its endpoint, a replica that is merely disconnected time to connect. A
// bystander of a promotion waits for nothing: it does not follow the new primary by itself.
func (p *pass) remainingWaitBeforeFirstStep(r *Replica, rec *ag.Recovery) time.Duration {
	if rec.Attempts > 0 {
		return 0
	}

	changed := p.Memory.LastRoleChangeAt

	wait := formerPrimaryWait
	calls := rec.Symptom == ag.SymptomNotSynchronizing && p.timeSince(changed) < oldPrimaryRetryWindow
	if (rec.Symptom == ag.SymptomResolving || calls) && !r.Stale {
		wait = 0
	}

	left := wait - p.timeSince(rec.Since)
	if wait > 0 && !changed.IsZero() {
		left = max(left, wait-p.timeSince(changed))
	}

	return left
}

// takeStep takes the step.
func (p *pass) takeStep(r *Replica, rec *ag.Recovery, s step) bool {
	if r.Rival != "" && s.makesReplicaFollow() {
		return p.keepOfflineFromRival(r, rec)
	}

	guard := ag.Guard{Role: r.Local.Role}
	var a ag.Action
	switch s.rung {
	case ag.RungReseat, ag.RungReseatAgain:
		a = ag.Reseat{Replica: r.Name, Guard: guard}
	case ag.RungOffline:
		a = ag.TakeOffline{Replica: r.Name, Why: symptomText(rec.Symptom), Guard: guard}
	case ag.RungEndpointOne:
		a = ag.RestartEndpoints{Replicas: []string{r.Name}}
	case ag.RungBoth:
		both := []string{r.Name, p.Primary.Name}
		if !p.mayRestartPrimaryEndpoint() {
			both = both[:1]
		}

		a = ag.RestartEndpoints{Replicas: both}
	case ag.RungRejoin:
		a = ag.Rejoin{Replica: r.Name, Guard: guard}
	case ag.RungReseed:
		var databases []string
		for _, db := range p.Primary.Local.Databases {
			databases = append(databases, db.Name)
		}

		a = ag.Reseed{Replica: r.Name, Databases: databases, Guard: guard}
	case ag.RungWait, ag.RungResume, ag.RungBlocked:
		return false
	}

	if !p.addAction(a) {
		return false
	}

	rec.Rung = s.rung
	rec.LastAttemptAt = p.Now
	p.addWait(s.pause, "%s to rejoin as a secondary", r.Name)

	return true
}

// keepOfflineFromRival leaves a replica offline that might follow its rival. It keeps its place on the ladder.
func (p *pass) keepOfflineFromRival(r *Replica, rec *ag.Recovery) bool {
	why := fmt.Sprintf("it has no connection to the mirroring endpoint of %s, and stays offline so that it does not "+
		"follow %s instead. "+
		"Check the network and DNS between %s and %s; recovery then continues automatically",
		p.Primary.Name, r.Rival, r.Name, p.Primary.Name)
	p.addWait(time.Second, "%s to reach %s", r.Name, p.Primary.Name)

	return p.blockRepair(rec, why)
}

// mayRestartPrimaryEndpoint: the primary's endpoint may be restarted. All its secondaries lose it for
// seconds, the healthy ones too: where as many are synchronized as commits wait for, that would
// close the databases. Where fewer are, they are closed as it is. A seeding or a revert would begin again.
func (p *pass) mayRestartPrimaryEndpoint() bool {
	for i := range p.Replicas {
		if r := &p.Replicas[i]; p.isBeingSeeded(r) || r.Reverting() {
			return false
		}
	}

	return p.Primary.Local.RequiredToCommit == 0 || p.areCommitsBlocked()
}

// areCommitsBlocked: fewer secondaries are synchronized than commits wait for. Every pause of the ladder is an outage then.
func (p *pass) areCommitsBlocked() bool {
	synchronized := int32(0)
	for i := range p.Replicas {
		if r := &p.Replicas[i]; r.Name != p.Primary.Name && r.Mode == ag.ModeSynchronous && r.Synchronized {
			synchronized++
		}
	}

	return synchronized < p.Primary.Local.RequiredToCommit
}
