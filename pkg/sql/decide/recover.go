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

	for _, action := range plan.Actions {
		d.addAction(action)
	}

	for _, block := range plan.Blocks {
		d.addBlock(block.Reason, block.Rule, block.Replica, "%s", block.Message)
	}

	for _, finding := range plan.Findings {
		d.reportFinding(finding.Replica, finding.Symptom, "%s", finding.Message)
	}

	d.result.Events = append(d.result.Events, plan.Events...)

	for _, wait := range plan.Waits {
		d.checkAgainIn(wait.Left, "%s", wait.For)
	}

	return tryNextRule // It is the last rule, so it need not claim the pass.
}

// groupForRepair returns the group as package repair sees it. That package does not read the Lease record, so what
// follows from the record is filled in here.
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
	}
	if v.authority.Operation == nil {
		group.Primary = v.confirmedPrimary()
	}

	// Helping allows repair steps. Without it, replicas are only diagnosed. Repairs wait until the primary serves
	// clients and every former primary is proven unable to write (none is Unfenced). They also wait if this pass
	// already has a disruptive action.
	primaryIsEstablished := group.Primary != nil && v.isServing(group.Primary) && len(v.authority.UnfencedGrants) == 0
	group.Helping = primaryIsEstablished && !d.disrupted

	for i := range v.snapshot.Replicas {
		observed := &v.snapshot.Replicas[i]

		replica := repair.Replica{Replica: withServedDatabasesOnly(observed, group.Primary)}
		if group.Helping {
			v.assessForRepair(&replica, observed, group.Primary)
		}

		group.Replicas = append(group.Replicas, replica)
	}

	return group
}

// assessForRepair fills in the fields of replica that tell package repair which steps are safe. [repair.Replica]
// explains each field.
//
// replica lists only the databases that the primary has opened. observed is the same replica with all its databases.
func (v *view) assessForRepair(replica *repair.Replica, observed, primary *ag.Replica) {
	replica.Foreign = v.whyNotThisReplica(replica.Replica).why
	replica.Stale = slices.Contains(v.authority.StaleReplicas, replica.Name)
	replica.Synchronized = v.isReportedSynchronized(replica.Replica)

	// These fields protect data, so they consider all databases.
	replica.Contested = v.isContested(observed)
	replica.MayHoldMore = v.mayHoldLostCommits(observed)
	replica.Overwritten = v.followingWouldOverwrite(observed)
	replica.Rival = v.rivalPrimary(observed, primary)

	whyNeeded := v.whyCopiesAreNeeded(observed, primary)
	if whyNeeded == "" && !allDatabasesOnline(primary) {
		whyNeeded = "it keeps its copies until all databases of the primary are ONLINE: " + notOnlineText(primary)
	}

	replica.Needed = cmp.Or(whyNeeded, v.previousMemory.Certificates.WhyUnfit(observed))
}

func (v *view) seedingProgress() []ag.SeedingSighting {
	return repair.TrackSeedings(v.snapshot, v.watchSoFar, v.input.Clock)
}

func (v *view) recoveryProgress() []ag.RecoverySighting {
	return repair.TrackRecoveries(v.snapshot, v.watchSoFar, v.input.Clock)
}

// ruleSeeding remembers, in this process only, how far each seeding and each recovery of databases has progressed.
func ruleSeeding(v *view, d *draft) {
	d.nextWatch.Seedings = v.seedingProgress()
	d.nextWatch.Recoveries = v.recoveryProgress()
}
