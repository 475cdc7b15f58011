package decide

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// ruleRecover repairs the replicas that do not follow the primary. Package repair plans the steps, and this rule adds
// that plan to the decision.
func ruleRecover(v *view, d *draft) verdict {
	plan := repair.Next(v.groupForRepair(d))
	d.nextMemory.Recoveries = plan.Recoveries
	d.nextWatch.Reseats = plan.Reseats

	for _, action := range plan.Actions {
		d.addAction(action)
	}

	for _, block := range plan.Blocks {
		d.appendBlock(block)
	}

	d.result.ManualResumes = plan.ManualResumes
	d.result.AwaitsSecondaries = plan.AwaitsSecondaries

	for _, finding := range plan.Findings {
		d.reportFinding(finding.Replica, finding.Symptom, "%s", finding.Message)
	}

	d.result.Events = append(d.result.Events, plan.Events...)

	for _, wait := range plan.Waits {
		d.checkAgainIn(wait.Left, "%s", wait.For)
	}

	return tryNextRule // No rule follows, so the result makes no difference.
}

// groupForRepair builds the input for package repair, which plans how to bring back replicas that do not follow the
// primary. That package does not read the Lease record, so whatever depends on the record is worked out here.
func (v *view) groupForRepair(d *draft) repair.Group {
	group := repair.Group{
		Now:        v.now,
		Clock:      v.input.Clock,
		Policy:     v.policy,
		Memory:     v.previousMemory,
		Epoch:      v.authority.Epoch,
		Seedings:   v.seedingProgress(),
		Recovering: v.recoveryProgress(),
		Omit:       v.input.Omit,

		EarlierReseats: v.watchSoFar.Reseats,
	}

	group.OnlyReseat = v.mayAwaitSecondary()
	if v.authority.Operation == nil || group.OnlyReseat {
		group.Primary = v.confirmedPrimary()
	}

	// Repair steps are allowed only if the primary serves clients, no former primary awaits fencing, and this pass has
	// no other disruptive action. Otherwise the replicas are only diagnosed.
	primaryIsEstablished := group.Primary != nil && v.isServing(group.Primary) && len(v.authority.UnfencedGrants) == 0
	group.MayRepair = (primaryIsEstablished || group.OnlyReseat) && !d.hasDisruptiveAction

	for i := range v.snapshot.Replicas {
		observed := &v.snapshot.Replicas[i]

		replica := repair.Replica{Replica: withServedDatabasesOnly(observed, group.Primary)}
		if group.MayRepair {
			v.assessForRepair(&replica, observed, group.Primary)
		}

		group.Replicas = append(group.Replicas, replica)
	}

	return group
}

// assessForRepair fills in the facts about one replica that tell package repair which steps are safe for its data.
//
// The facts are written to replica, which lists only the databases that are ONLINE on the primary. observed is the same
// replica with all its databases.
func (v *view) assessForRepair(replica *repair.Replica, observed, primary *ag.Replica) {
	replica.WhyForeign = v.whyNotExpectedServer(replica.Replica).why
	replica.Stale = slices.Contains(v.authority.StaleReplicas, replica.Name)
	replica.Synchronized = v.isReportedSynchronized(replica.Replica)

	// The next facts say whether a repair could destroy commits, so they consider all databases.
	// IsChosenByPerson marks a manually promoted replica that may have commits which its sequence number does not show.
	replica.IsChosenByPerson = v.mayHaveHiddenCommits(observed)
	replica.MayHoldLostCommits = v.mayHoldLostCommits(observed)
	replica.WouldLoseCommitsByFollowing = v.followingWouldDiscardCommits(observed)
	replica.RivalPrimary = v.rivalPrimary(observed, primary)

	// Finally, give any reason why the replica's copies must not be dropped and reseeded.
	needed := v.whyCopiesAreNeeded(observed, primary)
	replica.StepsForCopies = needed.forPeople().Steps
	replica.ForceOffer = needed.steps.offer()

	whyKeepCopies := needed.sentence
	if whyKeepCopies == "" && !allDatabasesOnline(primary) {
		whyKeepCopies = "it keeps its copies until all databases of the primary are ONLINE: " + notOnlineText(primary)
	}

	replica.WhyCopiesAreNeeded = cmp.Or(whyKeepCopies, v.previousMemory.Certificates.WhyUnfit(observed))
}

// seedingProgress returns how far each seeding has come, compared with the earlier passes.
func (v *view) seedingProgress() []ag.SeedingSighting {
	return repair.TrackSeedings(v.snapshot, v.watchSoFar, v.input.Clock)
}

// recoveryProgress returns how far each replica has come in recovering its databases, compared with the earlier passes.
func (v *view) recoveryProgress() []ag.RecoverySighting {
	return repair.TrackRecoveries(v.snapshot, v.watchSoFar, v.input.Clock)
}

// ruleTrackProgress remembers how far each seeding and each recovery of databases has come, so that the next pass can
// tell whether they make progress.
func ruleTrackProgress(v *view, d *draft) {
	d.nextWatch.Seedings = v.seedingProgress()
	d.nextWatch.Recoveries = v.recoveryProgress()
}
