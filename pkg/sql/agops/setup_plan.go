package agops

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// creationGrace is how long a group that was just created may still be RESOLVING on
// its first replica (FG 4.1) before a restart of the server is taken to be the reason.
const creationGrace = 30 * time.Second

// maxJoinLagSeconds is how many seconds of log a copy may lack when its replica becomes synchronous.
const maxJoinLagSeconds = 5

// planCreationOrAdoption plans the next step until the group is created, or is found on the servers and adopted.
func planCreationOrAdoption(
	draft *draftPlan,
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	authority ag.Authority,
	now time.Time,
) {
	// members are the servers that respond and already have the group.
	var members, primaries []*ag.Replica
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Local.Reach != ag.ReachOK || replica.Local.Role == ag.RoleNone {
			continue
		}

		members = append(members, replica)
		if replica.Local.Role == ag.RolePrimary {
			primaries = append(primaries, replica)
		}
	}

	// A group that is to be adopted must match spec.contained.
	if why := whyContainmentDiffers(policy, members); why != "" && !authority.Exists {
		draft.addBlock(reasonNotInitialized, members[0].Name, "group %s exists on the volumes, and %s",
			policy.GroupName, why)

		return
	}

	switch {
	case len(members) == 0 && policy.Restoring:
		draft.addWait("the databases are being restored")
	case len(members) == 0:
		planCreation(draft, policy, snapshot, authority)
	case len(primaries) == 1:
		planConfirmation(draft, policy, snapshot, authority, primaries[0])
	case authority.Exists && !isCreatingGroup(authority):
		// The record says that the group was created. Only the status has lost that fact.
		draft.addStep(SetupStep{kind: stepMarkInitialized, replica: members[0].Name})
	case len(primaries) > 1:
		draft.addBlock(reasonNoPrimary, "",
			"%s say PRIMARY of group %s and there is no record of which one it is: take all but one offline",
			joinNames(primaries), policy.GroupName)
	case authority.Exists && isCreationGraceOver(memory, authority, members[0].Name, now):
		// The first primary restarted before a pass saw it as PRIMARY. It is recorded as the last
		// primary, so that the decision promotes it again.
		next := recordAfterCreation(authority, authority.Holder.Replica, members[0].Local.GroupID)
		draft.addStep(SetupStep{kind: stepConfirmCreation, replica: authority.Holder.Replica, nextRecord: &next})
	case authority.Exists:
		draft.addWait("%s is coming up as the primary of the new group", authority.Holder.Replica)
	default:
		planAdoptionWithoutPrimary(draft, policy, snapshot, members)
	}
}

// planAdoptionWithoutPrimary plans for a group that exists on the servers, but has neither a primary nor a record.
// It is adopted only if every replica that may have been the primary responds. Otherwise a person must choose.
func planAdoptionWithoutPrimary(draft *draftPlan, policy ag.Policy, snapshot ag.Snapshot, members []*ag.Replica) {
	obstacle := whyNotAdoptable(policy, snapshot, members)
	if obstacle == "" {
		// The record is then recreated without a holder, and an election among all replicas follows (R4).
		draft.addStep(SetupStep{kind: stepMarkInitialized, replica: members[0].Name})
		return
	}

	// A member without databases would become an empty primary. Its configuration also lists undeclared ones.
	listsDatabases := func(member *ag.Replica) bool { return len(member.Local.Databases) > 0 }

	candidates := members
	if len(policy.Databases) > 0 || slices.ContainsFunc(members, listsDatabases) {
		candidates = slices.DeleteFunc(slices.Clone(members), hasNoDatabase)
	}

	if len(candidates) == 0 {
		draft.addBlock(reasonNoPrimary, "",
			"group %s exists on %s without its databases, and no replica is PRIMARY; it is adopted when all "+
				"answer, but %s. Bring that replica back, or restore from backups%s",
			policy.GroupName, joinNames(members), obstacle, decide.RemainingCopyAdvice("; ", snapshot.Replicas))

		return
	}

	candidate := slices.MaxFunc(candidates, compareAsPrimary)
	whyCandidate := "which has the newest configuration"

	// A forced failover has split the replicas into two sides. Each side lists its newest replica first.
	if database, sides := snapshot.FindForkedDatabase(); database != "" {
		candidate = snapshot.Find(sides[0][0])
		whyCandidate = "which was forced to primary last, or " + sides[1][0] + ", which that has left behind"
	}

	draft.addBlock(reasonNoPrimary, candidate.Name,
		"group %s exists on %s, no replica is PRIMARY, and there is no record of which one was; "+
			"it is adopted when all answer, but %s. "+
			"If it cannot come back, make sure that it is stopped and promote %s, %s: "+
			"what only the missing one has acknowledged is lost. "+
			"If that one was forced to primary, the commits that were given up then return. To promote %[4]s: %[6]s. "+
			"If SQL Server refuses that (Msg 41142 or 47122), you can accept the loss of all that %[4]s lacks: %[7]s",
		policy.GroupName, joinNames(members), obstacle, candidate.Name, whyCandidate,
		policy.Commands().Query(candidate.Name, tsql.FailoverManually(policy.GroupName)),
		policy.Commands().Query(candidate.Name, tsql.ForceFailoverManually(policy.GroupName)))
}

// hasNoDatabase reports whether a responding server is known to have no user database.
func hasNoDatabase(replica *ag.Replica) bool {
	local := replica.Local
	exists := func(db ag.Database) bool { return db.State != ag.DatabaseUnknown }

	return local.SlowViews == nil && len(local.UserDatabases) == 0 && !slices.ContainsFunc(local.Databases, exists)
}

// compareAsPrimary compares two replicas as candidates for primary, and is positive if a is the better one. A witness
// always loses, because it has no databases. Otherwise the replica with the newer state wins.
func compareAsPrimary(a, b *ag.Replica) int {
	aIsWitness := a.Mode == ag.ModeConfigurationOnly
	bIsWitness := b.Mode == ag.ModeConfigurationOnly

	switch {
	case aIsWitness && !bIsWitness:
		return -1
	case bIsWitness && !aIsWitness:
		return 1
	}

	return ag.CompareReplicas(a, b)
}

// whyNotAdoptable returns why a group without a primary cannot be adopted, or "". Every replica that may have been the
// primary must be accounted for: those of the spec, and those that the members' configurations list as synchronous.
func whyNotAdoptable(policy ag.Policy, snapshot ag.Snapshot, members []*ag.Replica) string {
	for _, declared := range policy.Replicas {
		if declared.Mode == ag.ModeAsynchronous {
			continue
		}

		replica := snapshot.Find(declared.Name)
		switch {
		case replica == nil || replica.Local.Reach != ag.ReachOK || replica.Local.Role == ag.RoleUnknown:
			return declared.Name + " does not answer"
		case replica.Local.Role == ag.RoleNone:
			// A server on a blank volume writes nothing, and takes no part in an election.
		case replica.Local.GroupID != members[0].Local.GroupID:
			return declared.Name + " has another group of that name"
		}
	}

	newest := slices.MaxFunc(members, ag.CompareReplicas)
	for _, member := range members {
		if newest.IsMissingFromConfiguration(member.Name) {
			continue // This replica was removed, and its volume has the configuration from before that.
		}

		for _, configured := range member.Local.ConfiguredReplicas {
			if configured.Mode == ag.ModeSynchronous && !isSynchronousInSpec(policy, configured.Server) {
				return configured.Server + ", which is synchronous by the configuration of " + member.Name +
					", is not so in the spec"
			}
		}
	}

	return ""
}

func isSynchronousInSpec(policy ag.Policy, server string) bool {
	return slices.ContainsFunc(policy.Replicas, func(declared ag.ReplicaPolicy) bool {
		return strings.EqualFold(declared.Name, server) && declared.Mode == ag.ModeSynchronous
	})
}

func joinNames(replicas []*ag.Replica) string {
	list := make([]string, len(replicas))
	for i, replica := range replicas {
		list[i] = replica.Name
	}

	return strings.Join(list, ", ")
}

func isCreatingGroup(authority ag.Authority) bool {
	return authority.Operation != nil && authority.Operation.Kind == ag.OperationBootstrap
}

// isCreationGraceOver reports whether the replica that was told to create the group should have become the primary by
// now. A new group may stay RESOLVING for creationGrace. The result is false for a replica that does not hold the
// Lease, and true if the memory does not say when it was told.
func isCreationGraceOver(memory ag.Memory, authority ag.Authority, replica string, now time.Time) bool {
	if authority.Holder.Replica != replica {
		return false
	}

	i := indexOfAttempt(memory.Setup, SetupStep{kind: stepCreate, replica: replica})

	return i < 0 || now.Sub(memory.Setup[i].LastAttemptAt) >= creationGrace
}

// planCreation plans the next step when no server has the group: first the endpoints, then the grant of the Lease,
// then CREATE. Every server must respond before that, because an unreachable one may have the group and its data.
func planCreation(draft *draftPlan, policy ag.Policy, snapshot ag.Snapshot, authority ag.Authority) {
	allReady := true
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if !checkServerReady(draft, policy, replica) || !checkContainmentSupport(draft, policy, replica) {
			allReady = false
		}
	}

	if !allReady || len(snapshot.Replicas) == 0 {
		return
	}

	lacksEndpoint := func(replica ag.Replica) bool { return replica.Local.Endpoint == ag.EndpointMissing }
	if slices.ContainsFunc(snapshot.Replicas, lacksEndpoint) {
		draft.addStep(SetupStep{kind: stepMakeEndpoints})
		return
	}

	first := &snapshot.Replicas[0]

	run, ok := runOf(first)
	if !ok {
		addWaitForManager(draft, first)
		return
	}

	isGranted := authority.Exists && authority.Holder.IsSameRun(run) && isCreatingGroup(authority)
	if !isGranted {
		next := firstGrant(policy, snapshot, authority, run)
		draft.addStep(SetupStep{kind: stepGrantLease, replica: first.Name, nextRecord: &next})

		return
	}

	draft.addStep(SetupStep{kind: stepCreate, replica: first.Name})
}

// addWaitForManager reports that the setup waits for a replica's instance manager to respond.
func addWaitForManager(draft *draftPlan, replica *ag.Replica) {
	draft.addWait("the instance manager of %s does not answer: %s",
		replica.Name, cmp.Or(replica.Manager.Error, "no answer was recorded"))
}

// checkServerReady reports whether a server can create or join the group now. If not, it adds the reason to the draft.
func checkServerReady(draft *draftPlan, policy ag.Policy, replica *ag.Replica) bool {
	server := replica.Local
	switch {
	case server.Reach == ag.ReachForbidden:
		draft.addBlock(reasonLoginFailed, replica.Name, "the operator's login may not see availability groups on %s",
			replica.Name)
	case server.Reach == ag.ReachLoginFailed:
		draft.addWait("the operator cannot log in to %s yet: %s", replica.Name, server.Err.Error())
	case server.Reach != ag.ReachOK:
		draft.addWait("%s does not answer yet (%s)", replica.Name, describeReach(server.Reach))
	case !strings.EqualFold(server.ServerName, replica.Name):
		draft.addBlock(reasonNameMismatch, replica.Name,
			"the server of %s calls itself %q, and a group lists servers by their own name. %s",
			replica.Name, server.ServerName, renameAdvice(policy, replica))
	case !server.HADR:
		draft.addBlock(reasonNotStarted, replica.Name, "Always On is not enabled on %s", replica.Name)
	default:
		return true
	}

	return false
}

// renameAdvice says how a server gets the name of its pod. An instance manager renames only one that is in no group.
func renameAdvice(policy ag.Policy, replica *ag.Replica) string {
	if replica.Local.Role == ag.RoleNone {
		return "Its instance manager renames it. If that does not happen, the log says why: " + policy.Commands().Logs()
	}

	return "Its volume belongs to another replica. Restore the pod's own volume, or rebuild it: " +
		policy.Commands().Reinit(replica.Name)
}

func describeReach(reach ag.Reach) string {
	if reach == ag.ReachUnknown {
		return "no answer"
	}

	return string(reach)
}

// runOf returns the current run of a replica. It returns false if the replica's instance manager has not reported one.
func runOf(replica *ag.Replica) (ag.Run, bool) {
	run := decide.RunOf(replica)
	return run, !run.IsEmpty()
}

// firstGrant returns the record that grants the Lease to the replica that will create the group. Its commit rule has
// that replica alone, and requires no secondary.
func firstGrant(policy ag.Policy, snapshot ag.Snapshot, authority ag.Authority, run ag.Run) ag.Authority {
	epoch, rule := nextEpochAndRule(snapshot, authority)

	return ag.Authority{
		Exists: true,
		AGUID:  policy.UID,
		Holder: run,
		Epoch:  epoch,
		Operation: &ag.Operation{
			ID:     policy.UID + "/create",
			Kind:   ag.OperationBootstrap,
			Phase:  ag.PhaseCreating,
			Target: run.Replica,
		},
		CommitRule: ag.CommitRule{Number: rule, Members: []ag.Member{ruleMemberOf(snapshot, run.Replica)}},
		Notes:      &ag.Notes{UpdatedInEpoch: ag.EpochInfo{Epoch: epoch}},
	}
}

// nextEpochAndRule returns an epoch and a commit rule number that are higher than any in the record, and than any that
// an instance manager has seen (R4).
func nextEpochAndRule(snapshot ag.Snapshot, authority ag.Authority) (epoch, rule int64) {
	epoch = authority.Epoch
	rule = authority.CommitRule.Number
	for _, replica := range snapshot.Replicas {
		epoch = max(epoch, replica.Manager.HighestEpoch)
		rule = max(rule, replica.Manager.HighestRule)
	}

	return epoch + 1, rule + 1
}

// ruleMemberOf returns a replica's entry for the commit rule, with the UID of its current PVC.
func ruleMemberOf(snapshot ag.Snapshot, name string) ag.Member {
	member := ag.Member{Replica: name}
	if replica := snapshot.Find(name); replica != nil {
		member.PVCUID = replica.Pod.PVCUID
	}

	return member
}

// planConfirmation plans the last step when exactly one server is the primary. It completes the creation in the record,
// or adopts the group if there is no record.
func planConfirmation(
	draft *draftPlan,
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary *ag.Replica,
) {
	switch {
	case policy.IsClusterTypeExternal != primary.Local.IsClusterTypeExternal:
		draft.addBlock(reasonNotInitialized, primary.Name,
			"group %s exists on %s with another cluster type than the spec's: it cannot be changed",
			policy.GroupName, primary.Name)
	case authority.Exists && isCreatingGroup(authority):
		next := recordAfterCreation(authority, primary.Name, primary.Local.GroupID)
		draft.addStep(SetupStep{kind: stepConfirmCreation, replica: primary.Name, nextRecord: &next})
	case authority.Exists:
		draft.addStep(SetupStep{kind: stepMarkInitialized, replica: primary.Name})
	default:
		run, ok := runOf(primary)
		if !ok {
			addWaitForManager(draft, primary)
			return
		}

		next := recordForAdoption(policy, snapshot, authority, primary, run)
		draft.addStep(SetupStep{kind: stepAdopt, replica: primary.Name, nextRecord: &next})
	}
}

// recordAfterCreation returns the record in which the operation that creates the group is complete.
func recordAfterCreation(authority ag.Authority, primary, groupID string) ag.Authority {
	next := authority.Clone()
	next.Operation = nil
	next.LastPrimary = primary
	next.GroupID = groupID

	return next
}

// recordForAdoption returns the first record of a group that existed before this resource (R4). The current primary
// holds the Lease. The commit rule has all synchronous replicas and requires none of them. Every synchronous secondary
// is stale, because it is unknown which commits it has.
func recordForAdoption(
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary *ag.Replica,
	run ag.Run,
) ag.Authority {
	epoch, rule := nextEpochAndRule(snapshot, authority)

	record := ag.Authority{
		Exists:       true,
		AGUID:        policy.UID,
		Holder:       run,
		Epoch:        epoch,
		CommitRule:   ag.CommitRule{Number: rule},
		LastPrimary:  primary.Name,
		GroupID:      primary.Local.GroupID,
		NoWriteLease: !primary.Local.LeaseEnabled,
		// New notes replace those of an earlier resource, whose epoch may be the same.
		Notes: &ag.Notes{UpdatedInEpoch: ag.EpochInfo{Epoch: epoch}},
	}

	// Without earlier notes, any secondary with data may have commits that a forced failover has lost. So each is
	// listed as unchecked until it has followed a primary.
	for _, declared := range policy.Replicas {
		if declared.Name != primary.Name && declared.Mode != ag.ModeConfigurationOnly {
			record.Notes.UncheckedReplicas = append(record.Notes.UncheckedReplicas, declared.Name)
		}
	}

	for _, configured := range primary.Local.ConfiguredReplicas {
		if configured.Mode != ag.ModeSynchronous {
			continue
		}

		// The record spells a name as the spec does. The server may use another case.
		name := configured.Server
		for _, declared := range policy.Replicas {
			if strings.EqualFold(declared.Name, configured.Server) {
				name = declared.Name
			}
		}

		record.CommitRule.Members = append(record.CommitRule.Members, ruleMemberOf(snapshot, name))
		if name != primary.Name {
			record.StaleReplicas = append(record.StaleReplicas, name)
		}
	}

	return record
}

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
		draft.addBlock(reasonNotInitialized, replica.Name, "%s is %s and cannot become %s in place (Msg 47112)",
			replica.Name, configured.Mode, replica.Mode)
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
			"%s holds a replica of another group with this name (group id %s): "+
				"drop it there when nothing in it is needed", replica.Name, replica.Local.GroupID)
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

// shouldBecomeAsynchronous reports whether a synchronous secondary is made asynchronous now, either because the spec
// says so or for the time of a reseed.
func shouldBecomeAsynchronous(
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary, replica *ag.Replica,
) bool {
	if replica.Mode == ag.ModeAsynchronous {
		return true
	}

	return shouldLeaveRuleForReseed(policy, snapshot, authority, primary, replica) &&
		canMakeAsynchronous(policy, snapshot, primary, replica)
}

// initialMode returns the availability mode in which a replica is added to the group. If there are databases to copy, a
// synchronous replica starts as asynchronous. Otherwise a failover would have to wait for a replica that has no data
// yet.
func initialMode(policy ag.Policy, primary, replica *ag.Replica) ag.Mode {
	if policy.IsClusterTypeExternal && replica.Mode == ag.ModeSynchronous && len(primary.Local.Databases) > 0 {
		return ag.ModeAsynchronous
	}

	return replica.Mode
}

// shouldLeaveRuleForReseed reports whether a replica that has lost its databases should leave the commit rule while it
// is seeded again. In the rule, it could hold up a failover. It leaves only if at least two synchronous replicas
// remain, and a number of required secondaries that the spec fixes stays the same.
func shouldLeaveRuleForReseed(
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary, replica *ag.Replica,
) bool {
	if !policy.IsClusterTypeExternal || len(primary.Local.Databases) == 0 || primary.Manager.Level < ag.LevelTasks {
		return false
	}

	if !isRuleMemberWithoutCopies(snapshot, authority, primary, replica) {
		return false
	}

	remaining := 0
	for _, configured := range primary.Local.ConfiguredReplicas {
		if configured.Mode == ag.ModeSynchronous && !strings.EqualFold(configured.Server, replica.Name) {
			remaining++
		}
	}

	if remaining < 2 {
		return false // In a group of two, the remaining replica has no quorum.
	}

	if !hasFixedRequiredSecondaries(policy) {
		return true
	}

	// TargetK gives the number of required secondaries. It must be the same with and without the replica.
	want := lease.RuleSpec{ExplicitK: policy.ExplicitRequiredSecondaries}

	return lease.TargetK(want, remaining) == lease.TargetK(want, remaining+1)
}

// canMakeAsynchronous reports whether the group can do without a synchronous replica right now. The other voters must
// be a majority, to accept the change. If the spec fixes the number of required secondaries, that many must be
// synchronized.
//
// If not, the replica stays synchronous and joins as it is. Otherwise several replicas that have lost their volumes
// would wait for one another.
func canMakeAsynchronous(policy ag.Policy, snapshot ag.Snapshot, primary, replica *ag.Replica) bool {
	return hasMajority(snapshot, primary, replica.Name) &&
		(!hasFixedRequiredSecondaries(policy) || hasRequiredSecondaries(snapshot, primary))
}

// hasRequiredSecondaries reports whether as many secondaries are synchronized as the primary requires for a commit.
func hasRequiredSecondaries(snapshot ag.Snapshot, primary *ag.Replica) bool {
	return countSynchronized(snapshot, primary.Name) >= int(primary.Local.RequiredToCommit)
}

// hasMajority reports whether enough voters are connected to the primary to accept a change of the group's
// configuration. excludedReplica counts as a voter that does not vote. It is "" to exclude none.
func hasMajority(snapshot ag.Snapshot, primary *ag.Replica, excludedReplica string) bool {
	// Both counts begin with the primary.
	voters := 1
	votes := 1

	for i := range snapshot.Replicas {
		other := &snapshot.Replicas[i]

		configured := configurationOf(primary, other.Name)
		if other.Name == primary.Name || configured == nil || configured.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		if other.Name != excludedReplica && isConnected(other) {
			votes++
		}
	}

	return votes > voters/2
}

// isNearlyCaughtUp reports whether a secondary has a copy of every database, and each copy receives log and lags by
// less than maxJoinLagSeconds.
func isNearlyCaughtUp(primary, replica *ag.Replica) bool {
	if replica.Local.Role != ag.RoleSecondary || !isConnected(replica) {
		return false
	}

	for _, original := range primary.Local.Databases {
		i := slices.IndexFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool {
			return db.Name == original.Name
		})
		if i < 0 {
			return false
		}

		db := replica.SeenByPrimary.Databases[i]
		isSynchronizing := db.Sync == ag.SyncSynchronizing || db.Sync == ag.SyncSynchronized
		receivesLog := db.Joined && !db.Suspended && isSynchronizing
		// A copy with an empty send queue counts as caught up, whatever lag it reports.
		lags := db.SendQueueKB > 0 && (db.LagUnknown || db.LagSeconds >= maxJoinLagSeconds)

		if !receivesLog || lags {
			return false
		}
	}

	return true
}

// planLeavingCommitRule plans to take a replica that is no longer synchronous out of the recorded commit rule. It waits
// until at least k of the remaining secondaries are synchronized, so that they have every acknowledged commit (R17).
func planLeavingCommitRule(
	draft *draftPlan,
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary, replica *ag.Replica,
) {
	configured := configurationOf(primary, replica.Name)
	isYetToBeAdded := configured == nil && !policy.IsBeingRemoved(replica.Name)
	isSynchronous := configured != nil && configured.Mode == ag.ModeSynchronous

	if isYetToBeAdded || isSynchronous || !authority.CommitRule.Has(replica.Name) {
		return
	}

	synchronized := 0
	for _, member := range authority.CommitRule.Members {
		if member.Replica == replica.Name || member.Replica == primary.Name {
			continue
		}

		if other := snapshot.Find(member.Replica); other != nil && hasEveryCommit(primary, other) {
			synchronized++
		}
	}

	if synchronized < int(authority.CommitRule.RequiredSecondaries) &&
		!draft.omittedRules.Has(ag.RuleLeaveBeforeRemoval) {
		draft.addWait("%s stays in the commit rule until %d of the others are SYNCHRONIZED (R17)",
			replica.Name, authority.CommitRule.RequiredSecondaries)

		return
	}

	next := authority.Clone()
	next.CommitRule.Number++
	next.CommitRule.Members = slices.DeleteFunc(next.CommitRule.Members, func(m ag.Member) bool {
		return m.Replica == replica.Name
	})
	draft.addStep(SetupStep{kind: stepLeaveRule, replica: replica.Name, nextRecord: &next})
}

// hasEveryCommit reports whether a secondary has every acknowledged commit: all its copies are SYNCHRONIZED. In a
// group without databases, a connection is enough.
func hasEveryCommit(primary, replica *ag.Replica) bool {
	groupIsEmpty := len(primary.Local.Databases) == 0 &&
		!slices.ContainsFunc(primary.Local.UserDatabases, func(db ag.UserDatabase) bool { return db.InGroup })

	return isSynchronized(replica) || (groupIsEmpty && isConnected(replica))
}

// configurationOf returns a server's entry in the primary's configuration of the group, or nil.
func configurationOf(primary *ag.Replica, server string) *ag.ConfiguredReplica {
	return primary.FindConfigured(server)
}

// countSynchronized counts the synchronous secondaries whose databases are all SYNCHRONIZED.
func countSynchronized(snapshot ag.Snapshot, primary string) int {
	count := 0
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Name != primary && replica.Mode == ag.ModeSynchronous && isSynchronized(replica) {
			count++
		}
	}

	return count
}

// isSynchronized reports whether the primary sees copies on a secondary, and all of them as SYNCHRONIZED.
func isSynchronized(replica *ag.Replica) bool {
	if !isConnected(replica) || len(replica.SeenByPrimary.Databases) == 0 {
		return false
	}

	return !slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool {
		return db.Sync != ag.SyncSynchronized
	})
}
