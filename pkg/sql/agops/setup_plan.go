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

// planGroup plans until the group is made, or found and adopted.
func planGroup(
	draft *draftPlan,
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	authority ag.Authority,
	now time.Time,
) {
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

	if why := whyContainmentDiffers(policy, members); why != "" && !authority.Exists {
		draft.addBlock(reasonNotInitialized, members[0].Name, "group %s exists on the volumes, and %s",
			policy.Group, why)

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
		// The record says that the group was made; only the status has forgotten it.
		draft.steps = append(draft.steps, SetupStep{kind: stepInitialized, replica: members[0].Name})
	case len(primaries) > 1:
		draft.addBlock(reasonNoPrimary, "",
			"%s say PRIMARY of group %s and there is no record of which one it is: take all but one offline",
			joinNames(primaries), policy.Group)
	case authority.Exists && isCreationGraceOver(memory, authority, members[0].Name, now):
		// The first primary restarted before anybody saw it PRIMARY: it is the last
		// primary by the record, and the decision promotes it again.
		next := recordAfterCreation(authority, authority.Holder.Replica, members[0].Local.GroupID)
		draft.steps = append(draft.steps, SetupStep{
			kind:       stepConfirm,
			replica:    authority.Holder.Replica,
			nextRecord: &next,
		})
	case authority.Exists:
		draft.addWait("%s is coming up as the primary of the new group", authority.Holder.Replica)
	default:
		if missing := whyNotAdoptable(policy, snapshot, members); missing != "" {
			newest := slices.MaxFunc(members, compareAsPrimary)
			why := "which has the newest configuration"
			if database, sides := snapshot.Forked(); database != "" {
				newest = snapshot.Find(sides[0][0])
				why = "which was forced to primary last, or " + sides[1][0] + ", which that has left behind"
			}

			draft.addBlock(reasonNoPrimary, newest.Name,
				"group %s exists on %s, no replica is PRIMARY, and there is no record of which one was; "+
					"it is adopted when all answer, but %s. "+
					"If it cannot come back, make sure that it is stopped and promote %s, %s: "+
					"what only the missing one has acknowledged is lost. "+
					"If that one was forced to primary, the commits that were given up then return. "+
					"If SQL Server refuses that (Msg 41142 or 47122), you can accept the loss of all "+
					"that %s lacks and "+
					"replace FAILOVER with FORCE_FAILOVER_ALLOW_DATA_LOSS. Run there: %s",
				policy.Group, joinNames(members), missing, newest.Name, why, newest.Name,
				tsql.FailoverManually(policy.Group))

			return
		}

		// No replica is PRIMARY, and all that may have been say so. The record is recreated
		// without a holder, and an election among all of them follows (R4).
		draft.steps = append(draft.steps, SetupStep{kind: stepInitialized, replica: members[0].Name})
	}
}

// compareAsPrimary compares two members as the next primary. A witness has no databases, whatever its configuration.
func compareAsPrimary(a, b *ag.Replica) int {
	switch wa, wb := a.Mode == ag.ModeConfigurationOnly, b.Mode == ag.ModeConfigurationOnly; {
	case wa && !wb:
		return -1
	case wb && !wa:
		return 1
	}

	return ag.Newer(a, b)
}

// whyNotAdoptable says which replica of the group does not tell what it is, or is in another group:
// of the spec's, and of those that the members know.
func whyNotAdoptable(policy ag.Policy, snapshot ag.Snapshot, members []*ag.Replica) string {
	for _, pol := range policy.Replicas {
		r := snapshot.Find(pol.Name)
		switch {
		case pol.Mode == ag.ModeAsynchronous:
		case r == nil || r.Local.Reach != ag.ReachOK || r.Local.Role == ag.RoleUnknown:
			return pol.Name + " does not answer"
		case r.Local.Role == ag.RoleNone: // a blank volume: it writes nothing, and answers in no election
		case r.Local.GroupID != members[0].Local.GroupID:
			return pol.Name + " has another group of that name"
		}
	}

	newest := slices.MaxFunc(members, ag.Newer)
	for _, m := range members {
		if newest.Omits(m.Name) {
			continue // its volume is from before its removal
		}

		for _, c := range m.Local.Configured {
			if c.Mode == ag.ModeSynchronous && !slices.ContainsFunc(policy.Replicas, func(r ag.ReplicaPolicy) bool {
				return strings.EqualFold(r.Name, c.Server) && r.Mode == ag.ModeSynchronous
			}) {
				return c.Server + ", which is synchronous by the configuration of " + m.Name + ", is not so in the spec"
			}
		}
	}

	return ""
}

func joinNames(replicas []*ag.Replica) string {
	list := make([]string, len(replicas))
	for i, r := range replicas {
		list[i] = r.Name
	}

	return strings.Join(list, ", ")
}

func isCreatingGroup(authority ag.Authority) bool {
	return authority.Operation != nil && authority.Operation.Kind == ag.OperationBootstrap
}

func isCreationGraceOver(memory ag.Memory, authority ag.Authority, member string, now time.Time) bool {
	if authority.Holder.Replica != member {
		return false
	}

	for _, attempt := range memory.Setup {
		if attempt.Step == (SetupStep{kind: stepCreate, replica: member}).String() {
			return now.Sub(attempt.LastAttemptAt) >= creationGrace
		}
	}

	return true
}

// planCreation: no server has the group. All must say so themselves, because a
// replica that was not asked may hold the group and its data.
func planCreation(draft *draftPlan, policy ag.Policy, snapshot ag.Snapshot, authority ag.Authority) {
	ready := true
	for i := range snapshot.Replicas {
		if !checkServerReady(draft, policy, &snapshot.Replicas[i]) ||
			!checkContainmentSupport(draft, policy, &snapshot.Replicas[i]) {
			ready = false
		}
	}

	if !ready || len(snapshot.Replicas) == 0 {
		return
	}

	first := &snapshot.Replicas[0]
	if slices.ContainsFunc(snapshot.Replicas, func(r ag.Replica) bool {
		return r.Local.Endpoint == ag.EndpointMissing
	}) {
		draft.steps = append(draft.steps, SetupStep{kind: stepEndpoints})
		return
	}

	run, ok := runOf(first)
	if !ok {
		draft.addWait("the instance manager of %s does not answer: %s",
			first.Name, cmp.Or(first.Manager.Error, "no answer was recorded"))

		return
	}

	if !authority.Exists || !authority.Holder.Same(run) || !isCreatingGroup(authority) {
		next := firstGrant(policy, snapshot, authority, run)
		draft.steps = append(draft.steps, SetupStep{kind: stepGrant, replica: first.Name, nextRecord: &next})

		return
	}

	draft.steps = append(draft.steps, SetupStep{kind: stepCreate, replica: first.Name})
}

// checkServerReady tells whether a server can become a member now, and why not.
func checkServerReady(draft *draftPlan, policy ag.Policy, replica *ag.Replica) bool {
	l := replica.Local
	switch {
	case l.Reach == ag.ReachForbidden:
		draft.addBlock(reasonLoginFailed, replica.Name, "the operator's login may not see availability groups on %s",
			replica.Name)
	case l.Reach == ag.ReachLoginFailed:
		draft.addWait("the operator cannot log in to %s yet: %s", replica.Name, l.Err.Error())
	case l.Reach != ag.ReachOK:
		draft.addWait("%s does not answer yet (%s)", replica.Name, describeReach(l.Reach))
	case !strings.EqualFold(l.ServerName, replica.Name):
		draft.addBlock(reasonNameMismatch, replica.Name,
			"the server of %s calls itself %q, and a group lists servers by their own name. %s",
			replica.Name, l.ServerName, renameAdvice(policy, replica))
	case !l.HADR:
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

func describeReach(r ag.Reach) string {
	if r == ag.ReachUnknown {
		return "no answer"
	}

	return string(r)
}

// runOf is the run of the manager that answers for this pod.
func runOf(replica *ag.Replica) (ag.Run, bool) {
	run := decide.RunOf(replica)
	return run, !run.Zero()
}

// firstGrant is the record before the group is made: the first replica alone, k = 0.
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
		Rule:  ag.CommitRule{Number: rule, Set: []ag.Member{ruleMemberOf(snapshot, run.Replica)}},
		Notes: &ag.Notes{Term: ag.Term{Epoch: epoch}},
	}
}

// nextEpochAndRule is an epoch and a rule number above all that any manager or the record has seen (R4).
func nextEpochAndRule(snapshot ag.Snapshot, authority ag.Authority) (epoch, rule int64) {
	epoch = authority.Epoch
	rule = authority.Rule.Number
	for _, r := range snapshot.Replicas {
		epoch = max(epoch, r.Manager.HighestEpoch)
		rule = max(rule, r.Manager.HighestRule)
	}

	return epoch + 1, rule + 1
}

func ruleMemberOf(snapshot ag.Snapshot, replica string) ag.Member {
	m := ag.Member{Replica: replica}
	if r := snapshot.Find(replica); r != nil {
		m.PVCUID = r.Pod.PVCUID
	}

	return m
}

// planConfirmation: exactly one server says PRIMARY.
func planConfirmation(
	draft *draftPlan,
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary *ag.Replica,
) {
	switch {
	case policy.External != primary.Local.External:
		draft.addBlock(reasonNotInitialized, primary.Name,
			"group %s exists on %s with another cluster type than the spec's: it cannot be changed",
			policy.Group, primary.Name)
	case authority.Exists && isCreatingGroup(authority):
		next := recordAfterCreation(authority, primary.Name, primary.Local.GroupID)
		draft.steps = append(draft.steps, SetupStep{kind: stepConfirm, replica: primary.Name, nextRecord: &next})
	case authority.Exists:
		draft.steps = append(draft.steps, SetupStep{kind: stepInitialized, replica: primary.Name})
	default:
		run, ok := runOf(primary)
		if !ok {
			draft.addWait("the instance manager of %s does not answer: %s",
				primary.Name, cmp.Or(primary.Manager.Error, "no answer was recorded"))

			return
		}

		next := recordForAdoption(policy, snapshot, authority, primary, run)
		draft.steps = append(draft.steps, SetupStep{kind: stepAdopt, replica: primary.Name, nextRecord: &next})
	}
}

// recordAfterCreation ends the creation in the record.
func recordAfterCreation(authority ag.Authority, primary, groupID string) ag.Authority {
	next := authority.Clone()
	next.Operation = nil
	next.LastPrimary = primary
	next.GroupID = groupID

	return next
}

// recordForAdoption is the record of a group that was there before us (R4): the PRIMARY as it
// is, k = 0 over all synchronous replicas, everybody but the PRIMARY stale.
func recordForAdoption(
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary *ag.Replica,
	run ag.Run,
) ag.Authority {
	epoch, rule := nextEpochAndRule(snapshot, authority)

	next := ag.Authority{
		Exists:       true,
		AGUID:        policy.UID,
		Holder:       run,
		Epoch:        epoch,
		Rule:         ag.CommitRule{Number: rule},
		LastPrimary:  primary.Name,
		GroupID:      primary.Local.GroupID,
		NoWriteLease: !primary.Local.LeaseEnabled,
		// in place of those of an earlier resource, whose epoch may be the same
		Notes: &ag.Notes{Term: ag.Term{Epoch: epoch}},
	}
	for _, r := range policy.Replicas {
		if r.Name != primary.Name && r.Mode != ag.ModeConfigurationOnly {
			next.Notes.Unchecked = append(next.Notes.Unchecked, r.Name)
		}
	}

	for _, c := range primary.Local.Configured {
		if c.Mode != ag.ModeSynchronous {
			continue
		}

		name := c.Server
		for _, r := range policy.Replicas {
			if strings.EqualFold(r.Name, c.Server) {
				name = r.Name
			}
		}

		next.Rule.Set = append(next.Rule.Set, ruleMemberOf(snapshot, name))
		if name != primary.Name {
			next.Stale = append(next.Stale, name)
		}
	}

	return next
}

// planMembers plans what is missing of members and databases. It acts only beside an
// undisputed primary that holds the record, and never while an operation runs.
func planMembers(
	draft *draftPlan,
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	authority ag.Authority,
	stalled []string,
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
		if replica.Name != primary.Name && !planScaling(draft, group, replica) {
			planMember(draft, policy, snapshot, authority, primary, replica)
		}

		planLeave(draft, policy, snapshot, authority, primary, replica)
	}

	planPrimary(draft, policy, snapshot, primary)
	planRedial(draft, memory, snapshot, primary, now)
	planDatabases(draft, policy, memory, snapshot, primary, stalled, now)

	if !policy.External &&
		policy.K >= 0 &&
		primary.Local.RequiredToCommit != policy.K &&
		countSynchronized(snapshot, primary.Name) >= int(policy.K) {
		draft.steps = append(draft.steps, SetupStep{
			kind:                stepCommitRule,
			replica:             primary.Name,
			requiredSecondaries: policy.K,
		})
	}
}

// planPrimary plans the primary's own settings. A replica that was forced to primary while it was still catching up is
// asynchronous, and under it no copy becomes SYNCHRONIZED.
func planPrimary(draft *draftPlan, policy ag.Policy, snapshot ag.Snapshot, primary *ag.Replica) {
	configured := configurationOf(primary, primary.Name)
	if configured == nil {
		return
	}

	if configured.Mode == ag.ModeAsynchronous && primary.Mode == ag.ModeSynchronous {
		if hasMajority(snapshot, primary, "") {
			draft.steps = append(draft.steps, SetupStep{
				kind:    stepMode,
				replica: primary.Name,
				mode:    ag.ModeSynchronous,
			})
		} else {
			draft.addWait("the primary %s is asynchronous until most synchronous replicas are connected", primary.Name)
		}
	}

	if !admitsReaders(policy, configured, primary) {
		draft.steps = append(draft.steps, SetupStep{kind: stepReadable, replica: primary.Name})
	}
}

// admitsReaders reports whether a replica is configured for the readers that the spec asks for.
func admitsReaders(policy ag.Policy, c *ag.ConfiguredReplica, replica *ag.Replica) bool {
	return c.Readable == replica.Readable && (!replica.Readable || c.IntentOnly == policy.IntentOnly)
}

// undisputedPrimary is the one replica that says PRIMARY, when the record agrees and is at rest.
func undisputedPrimary(snapshot ag.Snapshot, authority ag.Authority) *ag.Replica {
	primaries := snapshot.Primaries()
	if len(primaries) != 1 {
		return nil
	}

	primary := snapshot.Find(primaries[0])
	if run, ok := runOf(primary); !ok ||
		!authority.Exists ||
		authority.Operation != nil ||
		!authority.Holder.Same(run) {
		return nil
	}

	return primary
}

func planMember(
	draft *draftPlan,
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary, replica *ag.Replica,
) {
	configured := configurationOf(primary, replica.Name)
	switch {
	case configured == nil && !checkServerReady(draft, policy, replica):
	case configured == nil && replica.Local.Endpoint == ag.EndpointMissing:
		draft.steps = append(draft.steps, SetupStep{kind: stepEndpoints})
	case configured == nil && replica.Local.Role != ag.RoleNone && replica.Local.GroupID != primary.Local.GroupID:
		draft.addBlock(reasonNotInitialized, replica.Name,
			"%s holds a replica of another group with this name (group id %s): "+
				"drop it there when nothing in it is needed", replica.Name, replica.Local.GroupID)
	case configured == nil:
		draft.steps = append(draft.steps, SetupStep{
			kind:    stepAddReplica,
			replica: replica.Name,
			mode:    initialMode(policy, primary, replica),
		})
	case configured.Mode != replica.Mode &&
		(configured.Mode == ag.ModeConfigurationOnly || replica.Mode == ag.ModeConfigurationOnly):
		draft.addBlock(reasonNotInitialized, replica.Name, "%s is %s and cannot become %s in place (Msg 47112)",
			replica.Name, configured.Mode, replica.Mode)
	case configured.Mode == ag.ModeSynchronous &&
		(replica.Mode == ag.ModeAsynchronous ||
			(shouldLeaveRuleForReseed(policy, snapshot, authority, primary, replica) &&
				canSpare(policy, snapshot, primary, replica))):
		draft.steps = append(draft.steps, SetupStep{kind: stepMode, replica: replica.Name, mode: ag.ModeAsynchronous})
	case replica.Local.Reach == ag.ReachOK && replica.Local.Role == ag.RoleNone:
		if !checkServerReady(draft, policy, replica) {
			return
		}

		if replica.Local.Endpoint == ag.EndpointMissing {
			draft.steps = append(draft.steps, SetupStep{kind: stepEndpoints})
			return
		}

		if !draft.awaitsCertificate(replica) {
			draft.steps = append(draft.steps, SetupStep{kind: stepJoin, replica: replica.Name, mode: configured.Mode})
		}
	case replica.Local.Reach != ag.ReachOK && (replica.Remote == nil || !replica.Remote.Connected):
		draft.addWait("%s does not answer (%s)", replica.Name, describeReach(replica.Local.Reach))
	case configured.Mode != replica.Mode && isCopyAbandoned(snapshot, primary, replica):
		draft.addWait("%s is asynchronous until its volume is replaced", replica.Name)
	case configured.Mode != replica.Mode && policy.External && !isNearlyCaughtUp(primary, replica):
		draft.addWait("%s is asynchronous until its copies have caught up", replica.Name)
	case configured.Mode != replica.Mode:
		draft.steps = append(draft.steps, SetupStep{kind: stepMode, replica: replica.Name, mode: replica.Mode})
	case replica.Mode != ag.ModeConfigurationOnly && !admitsReaders(policy, configured, replica):
		draft.steps = append(draft.steps, SetupStep{kind: stepReadable, replica: replica.Name})
	default:
		draft.report.Joined = append(draft.report.Joined, replica.Name)
	}
}

// initialMode is the mode in which a replica is added; a group without databases has nothing to copy.
func initialMode(policy ag.Policy, primary, replica *ag.Replica) ag.Mode {
	if policy.External && replica.Mode == ag.ModeSynchronous && len(primary.Local.Databases) > 0 {
		return ag.ModeAsynchronous
	}

	return replica.Mode
}

// shouldLeaveRuleForReseed tells whether the replica has lost its volume, and the others can meet
// the policy without it. In a group of two, the remaining replica has no quorum.
func shouldLeaveRuleForReseed(
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary, replica *ag.Replica,
) bool {
	if !policy.External ||
		len(primary.Local.Databases) == 0 ||
		primary.Manager.Level < ag.LevelTasks ||
		!isRuleMemberWithoutCopies(snapshot, authority, primary, replica) {
		return false
	}

	stay := 0
	for _, c := range primary.Local.Configured {
		if c.Mode == ag.ModeSynchronous && !strings.EqualFold(c.Server, replica.Name) {
			stay++
		}
	}

	want := lease.RuleWant{K: policy.K}

	return stay >= 2 && ((!policy.Required && policy.K < 0) || lease.TargetK(want, stay) == lease.TargetK(want, stay+1))
}

// canSpare: the others are a majority that can commit r's change of mode now, and as many as a fixed k wants.
// Else r joins as it is: several that have lost their volumes would wait for one another.
func canSpare(policy ag.Policy, snapshot ag.Snapshot, primary, replica *ag.Replica) bool {
	return hasMajority(snapshot, primary, replica.Name) &&
		((!policy.Required && policy.K < 0) ||
			countSynchronized(snapshot, primary.Name) >= int(primary.Local.RequiredToCommit))
}

// hasMajority reports whether the primary and the connected voters, without one of them, can commit a
// change of the configuration.
func hasMajority(snapshot ag.Snapshot, primary *ag.Replica, without string) bool {
	voters := 1
	votes := 1
	for i := range snapshot.Replicas {
		other := &snapshot.Replicas[i]
		if configured := configurationOf(primary, other.Name); other.Name == primary.Name ||
			configured == nil ||
			configured.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		if other.Name != without && other.Remote != nil && other.Remote.Connected {
			votes++
		}
	}

	return votes > voters/2
}

// isNearlyCaughtUp: the replica has a copy of each database, and lacks less than some seconds of each.
func isNearlyCaughtUp(primary, replica *ag.Replica) bool {
	if replica.Local.Role != ag.RoleSecondary || replica.Remote == nil || !replica.Remote.Connected {
		return false
	}

	for _, own := range primary.Local.Databases {
		i := slices.IndexFunc(replica.Remote.Databases, func(x ag.Database) bool { return x.Name == own.Name })
		if i < 0 {
			return false
		}

		c := replica.Remote.Databases[i]
		if !c.Joined || c.Suspended || (c.Sync != ag.SyncSynchronizing && c.Sync != ag.SyncSynchronized) ||
			(c.SendQueueKB > 0 && (c.LagUnknown || c.LagSeconds >= maxJoinLagSeconds)) {
			return false
		}
	}

	return true
}

// planLeave takes a replica that is not synchronous any more out of the recorded set,
// once at least k of those that remain are SYNCHRONIZED (R17).
func planLeave(
	draft *draftPlan,
	policy ag.Policy,
	snapshot ag.Snapshot,
	authority ag.Authority,
	primary, replica *ag.Replica,
) {
	configured := configurationOf(primary, replica.Name)
	if (configured == nil && !policy.Leaves(replica.Name)) ||
		(configured != nil && configured.Mode == ag.ModeSynchronous) ||
		!authority.Rule.Has(replica.Name) {
		return
	}

	inStep := 0
	for _, m := range authority.Rule.Set {
		if other := snapshot.Find(m.Replica); m.Replica != replica.Name &&
			m.Replica != primary.Name &&
			other != nil &&
			countsForCommits(primary, other) {
			inStep++
		}
	}

	if inStep < int(authority.Rule.K) && !draft.omit.Has("R17") {
		draft.addWait("%s stays in the commit rule until %d of the others are SYNCHRONIZED (R17)",
			replica.Name, authority.Rule.K)

		return
	}

	next := authority.Clone()
	next.Rule.Number++
	next.Rule.Set = slices.DeleteFunc(next.Rule.Set, func(m ag.Member) bool { return m.Replica == replica.Name })
	draft.steps = append(draft.steps, SetupStep{kind: stepLeaveRule, replica: replica.Name, nextRecord: &next})
}

// countsForCommits: every copy there is SYNCHRONIZED. In a group without databases, a connection is enough.
func countsForCommits(primary, replica *ag.Replica) bool {
	empty := len(primary.Local.Databases) == 0 &&
		!slices.ContainsFunc(primary.Local.UserDatabases, func(d ag.UserDatabase) bool { return d.Grouped })

	return isSynchronized(replica) || (empty && replica.Remote != nil && replica.Remote.Connected)
}

func configurationOf(primary *ag.Replica, server string) *ag.ConfiguredReplica {
	return primary.Lists(server)
}

// countSynchronized counts the secondaries all of whose databases are SYNCHRONIZED.
func countSynchronized(snapshot ag.Snapshot, primary string) int {
	n := 0
	for i := range snapshot.Replicas {
		if replica := &snapshot.Replicas[i]; replica.Name != primary &&
			replica.Mode == ag.ModeSynchronous &&
			isSynchronized(replica) {
			n++
		}
	}

	return n
}

// isSynchronized: the primary sees every copy there SYNCHRONIZED.
func isSynchronized(replica *ag.Replica) bool {
	if replica.Remote == nil || !replica.Remote.Connected || len(replica.Remote.Databases) == 0 {
		return false
	}

	return !slices.ContainsFunc(replica.Remote.Databases, func(x ag.Database) bool {
		return x.Sync != ag.SyncSynchronized
	})
}
