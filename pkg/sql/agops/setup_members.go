package agops

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// planMembers plans the steps that bring the replicas and databases of an existing group in line with the spec. It
// plans nothing unless there is an undisputed primary.
func planMembers(
	draft *draftPlan,
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	authority ag.Authority,
	stalledReplicas []string,
	now time.Time,
) {
	primary := undisputedPrimary(snapshot, authority)
	if primary == nil {
		draft.addWait("there is no undisputed primary now")
		return
	}

	group := scalingOf(policy, memory, snapshot, authority)
	planRemoval(draft, group)

	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Name != primary.Name {
			if handled := planScaling(draft, group, replica); !handled {
				planMember(draft, policy, snapshot, authority, primary, replica)
			}
		}

		planLeavingCommitRule(draft, policy, snapshot, authority, primary, replica)
	}

	planPrimary(draft, policy, snapshot, primary)
	checkWitnessHasSecondary(draft, group)
	checkRequiredBesideWitness(draft, policy, primary)
	checkEditionFitsGroup(draft, policy, primary)
	checkFailoverAssumptions(draft, policy, snapshot, authority)
	planEndpointRestart(draft, memory, snapshot, primary, now)
	planDatabases(draft, policy, memory, snapshot, primary, stalledReplicas, now)

	// Without cluster type EXTERNAL, the setup applies the spec's number of required secondaries, once that many
	// are synchronized.
	requirementDiffers := policy.ExplicitRequiredSecondaries >= 0 &&
		primary.Local.RequiredToCommit != policy.ExplicitRequiredSecondaries
	if !policy.IsClusterTypeExternal &&
		requirementDiffers &&
		countSynchronized(snapshot, primary.Name) >= int(policy.ExplicitRequiredSecondaries) {
		draft.addStep(SetupStep{
			kind:                stepSetRequiredSecondaries,
			replica:             primary.Name,
			requiredSecondaries: policy.ExplicitRequiredSecondaries,
		})
	}
}

// planPrimary plans the steps that give the primary itself the availability mode and readability of the spec.
//
// The mode can differ after a forced failover to a replica that was still asynchronous. It must be corrected, because
// no copy becomes SYNCHRONIZED under an asynchronous primary.
func planPrimary(draft *draftPlan, policy ag.Policy, snapshot ag.Snapshot, primary *ag.Replica) {
	configured := configurationOf(primary, primary.Name)
	if configured == nil {
		return
	}

	if configured.Mode == ag.ModeAsynchronous && primary.Mode == ag.ModeSynchronous {
		const excludeNone = ""
		if hasMajority(snapshot, primary, excludeNone) {
			draft.addStep(SetupStep{kind: stepChangeMode, replica: primary.Name, mode: ag.ModeSynchronous})
		} else {
			draft.addWait("the primary %s is asynchronous until most synchronous replicas are connected", primary.Name)
		}
	}

	if !readabilityMatchesSpec(policy, configured, primary) {
		draft.addStep(SetupStep{kind: stepSetReadable, replica: primary.Name})
	}
}

// readabilityMatchesSpec reports whether a replica is configured as the spec asks: readable or not, and if readable,
// whether only for connections with read-only intent.
func readabilityMatchesSpec(policy ag.Policy, configured *ag.ConfiguredReplica, replica *ag.Replica) bool {
	return configured.Readable == replica.Readable && (!replica.Readable || configured.IntentOnly == policy.IntentOnly)
}

// undisputedPrimary returns the only replica that reports the role PRIMARY, provided that its current run holds the
// Lease and no operation is in progress. Otherwise it returns nil.
func undisputedPrimary(snapshot ag.Snapshot, authority ag.Authority) *ag.Replica {
	primaries := snapshot.Primaries()
	if len(primaries) != 1 {
		return nil
	}

	primary := snapshot.Find(primaries[0])
	run, ok := runOf(primary)

	holdsLease := ok && authority.Exists && authority.Holder.IsSameRun(run)
	if !holdsLease || authority.Operation != nil {
		return nil
	}

	return primary
}

// planMember plans the next step that brings one secondary in line with the spec: add it on the primary, join it, and
// then set its availability mode and readability. replica.Mode is the mode of the spec.
func planMember(
	draft *draftPlan,
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary, replica *ag.Replica,
) {
	configured := configurationOf(primary, replica.Name)
	if configured == nil {
		planNewReplica(draft, policy, primary, replica)
		return
	}

	modeDiffers := configured.Mode != replica.Mode
	isOrWasWitness := configured.Mode == ag.ModeConfigurationOnly || replica.Mode == ag.ModeConfigurationOnly

	switch {
	case modeDiffers && isOrWasWitness:
		draft.addBlock(reasonNotInitialized, replica.Name,
			fmt.Sprintf("it is %s and cannot become %s in place (Msg 47112)", configured.Mode, replica.Mode))
	case configured.Mode == ag.ModeSynchronous &&
		shouldBecomeAsynchronous(policy, snapshot, authority, primary, replica):
		draft.addStep(SetupStep{kind: stepChangeMode, replica: replica.Name, mode: ag.ModeAsynchronous})
	case respondsWithoutGroup(replica):
		planJoin(draft, policy, replica, configured.Mode)
	case replica.Local.Reach != ag.ReachOK && !isConnected(replica):
		draft.addWait("%s does not answer (%s)", replica.Name, describeReach(replica.Local.Reach))
	case modeDiffers && isCopyAbandoned(snapshot, primary, replica):
		draft.addWait("%s is asynchronous until its volume is replaced", replica.Name)
	case modeDiffers && policy.IsClusterTypeExternal && !isNearlyCaughtUp(primary, replica):
		draft.addWait("%s is asynchronous until its copies have caught up", replica.Name)
	case modeDiffers:
		draft.addStep(SetupStep{kind: stepChangeMode, replica: replica.Name, mode: replica.Mode})
	case replica.Mode != ag.ModeConfigurationOnly && !readabilityMatchesSpec(policy, configured, replica):
		draft.addStep(SetupStep{kind: stepSetReadable, replica: replica.Name})
	default:
		draft.report.Joined = append(draft.report.Joined, replica.Name)
	}
}

// planNewReplica plans the next step for a replica that the primary's configuration does not list yet.
func planNewReplica(draft *draftPlan, policy ag.Policy, primary, replica *ag.Replica) {
	if !checkServerReady(draft, policy, replica) {
		return
	}

	switch {
	case replica.Local.Endpoint == ag.EndpointMissing:
		draft.addStep(SetupStep{kind: stepMakeEndpoints})
	case replica.Local.Role != ag.RoleNone && replica.Local.GroupID != primary.Local.GroupID:
		draft.addBlock(reasonNotInitialized, replica.Name,
			fmt.Sprintf("it holds a replica of another group with this name (group id %s)", replica.Local.GroupID),
			advice.Do("When nothing in that group is needed, drop it on "+replica.Name, "").
				Losing("its databases there leave that group"))
	default:
		draft.addStep(SetupStep{
			kind:    stepAddReplica,
			replica: replica.Name,
			mode:    initialMode(policy, primary, replica),
		})
	}
}

// planJoin plans the next step for a replica that the primary lists, but whose server does not have the group.
func planJoin(draft *draftPlan, policy ag.Policy, replica *ag.Replica, mode ag.Mode) {
	if !checkServerReady(draft, policy, replica) {
		return
	}

	if replica.Local.Endpoint == ag.EndpointMissing {
		draft.addStep(SetupStep{kind: stepMakeEndpoints})
		return
	}

	if !draft.awaitsCertificate(replica) {
		draft.addStep(SetupStep{kind: stepJoin, replica: replica.Name, mode: mode})
	}
}

// respondsWithoutGroup reports whether a replica's server responds and does not have the group.
func respondsWithoutGroup(replica *ag.Replica) bool {
	return replica.Local.Reach == ag.ReachOK && replica.Local.Role == ag.RoleNone
}
