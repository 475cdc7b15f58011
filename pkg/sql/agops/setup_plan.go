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

// joinLag is how many seconds of log a copy may lack when its replica becomes synchronous.
const joinLag = 5

// planGroup plans until the group is made, or found and adopted.
func planGroup(d *draftPlan, p ag.Policy, m ag.Memory, snap ag.Snapshot, auth ag.Authority, now time.Time) {
	var members, primaries []*ag.Replica
	for i := range snap.Replicas {
		r := &snap.Replicas[i]
		if r.Local.Reach != ag.ReachOK || r.Local.Role == ag.RoleNone {
			continue
		}

		members = append(members, r)
		if r.Local.Role == ag.RolePrimary {
			primaries = append(primaries, r)
		}
	}

	if why := otherContainment(p, members); why != "" && !auth.Exists {
		d.block(reasonNotInitialized, members[0].Name, "group %s exists on the volumes, and %s", p.Group, why)
		return
	}

	switch {
	case len(members) == 0 && p.Restoring:
		d.wait("the databases are being restored")
	case len(members) == 0:
		planCreation(d, p, snap, auth)
	case len(primaries) == 1:
		planConfirmation(d, p, snap, auth, primaries[0])
	case auth.Exists && !creating(auth):
		// The record says that the group was made; only the status has forgotten it.
		d.steps = append(d.steps, SetupStep{kind: stepInitialized, replica: members[0].Name})
	case len(primaries) > 1:
		d.block(reasonNoPrimary, "",
			"%s say PRIMARY of group %s and there is no record of which one it is: take all but one offline",
			names(primaries), p.Group)
	case auth.Exists && createdLongAgo(m, auth, members[0].Name, now):
		// The first primary restarted before anybody saw it PRIMARY: it is the last
		// primary by the record, and the decision promotes it again.
		next := finished(auth, auth.Holder.Replica, members[0].Local.GroupID)
		d.steps = append(d.steps, SetupStep{kind: stepConfirm, replica: auth.Holder.Replica, next: &next})
	case auth.Exists:
		d.wait("%s is coming up as the primary of the new group", auth.Holder.Replica)
	default:
		if missing := notAMember(p, snap, members); missing != "" {
			newest := slices.MaxFunc(members, fitter)
			why := "which has the newest configuration"
			if database, sides := snap.Forked(); database != "" {
				newest = snap.Find(sides[0][0])
				why = "which was forced to primary last, or " + sides[1][0] + ", which that has left behind"
			}

			d.block(reasonNoPrimary, newest.Name,
				"group %s exists on %s, no replica is PRIMARY, and there is no record of which one was; "+
					"it is adopted when all answer, but %s. "+
					"If it cannot come back, make sure that it is stopped and promote %s, %s: "+
					"what only the missing one has acknowledged is lost. "+
					"If that one was forced to primary, the commits that were given up then return. "+
					"If SQL Server refuses that (Msg 41142 or 47122), you can accept the loss of all "+
					"that %s lacks and "+
					"replace FAILOVER with FORCE_FAILOVER_ALLOW_DATA_LOSS. Run there: %s",
				p.Group, names(members), missing, newest.Name, why, newest.Name, tsql.FailoverManually(p.Group))

			return
		}

		// No replica is PRIMARY, and all that may have been say so. The record is recreated
		// without a holder, and an election among all of them follows (R4).
		d.steps = append(d.steps, SetupStep{kind: stepInitialized, replica: members[0].Name})
	}
}

// fitter compares two members as the next primary. A witness has no databases, whatever its configuration.
func fitter(a, b *ag.Replica) int {
	switch wa, wb := a.Mode == ag.ModeConfigurationOnly, b.Mode == ag.ModeConfigurationOnly; {
	case wa && !wb:
		return -1
	case wb && !wa:
		return 1
	}

	return ag.Newer(a, b)
}

// notAMember says which replica of the group does not tell what it is, or is in another group:
// of the spec's, and of those that the members know.
func notAMember(p ag.Policy, snap ag.Snapshot, members []*ag.Replica) string {
	for _, pol := range p.Replicas {
		r := snap.Find(pol.Name)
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
			if c.Mode == ag.ModeSynchronous && !slices.ContainsFunc(p.Replicas, func(r ag.ReplicaPolicy) bool {
				return strings.EqualFold(r.Name, c.Server) && r.Mode == ag.ModeSynchronous
			}) {
				return c.Server + ", which is synchronous by the configuration of " + m.Name + ", is not so in the spec"
			}
		}
	}

	return ""
}

func names(replicas []*ag.Replica) string {
	list := make([]string, len(replicas))
	for i, r := range replicas {
		list[i] = r.Name
	}

	return strings.Join(list, ", ")
}

func creating(auth ag.Authority) bool {
	return auth.Operation != nil && auth.Operation.Kind == ag.OperationBootstrap
}

func createdLongAgo(m ag.Memory, auth ag.Authority, member string, now time.Time) bool {
	if auth.Holder.Replica != member {
		return false
	}

	for _, t := range m.Setup {
		if t.Step == (SetupStep{kind: stepCreate, replica: member}).String() {
			return now.Sub(t.LastAttemptAt) >= creationGrace
		}
	}

	return true
}

// planCreation: no server has the group. All must say so themselves, because a
// replica that was not asked may hold the group and its data.
func planCreation(d *draftPlan, p ag.Policy, snap ag.Snapshot, auth ag.Authority) {
	ready := true
	for i := range snap.Replicas {
		if !serverReady(d, p, &snap.Replicas[i]) || !canContain(d, p, &snap.Replicas[i]) {
			ready = false
		}
	}

	if !ready || len(snap.Replicas) == 0 {
		return
	}

	first := &snap.Replicas[0]
	if slices.ContainsFunc(snap.Replicas, func(r ag.Replica) bool { return r.Local.Endpoint == ag.EndpointMissing }) {
		d.steps = append(d.steps, SetupStep{kind: stepEndpoints})
		return
	}

	run, ok := runOf(first)
	if !ok {
		d.wait("the instance manager of %s does not answer: %s",
			first.Name, cmp.Or(first.Manager.Error, "no answer was recorded"))

		return
	}

	if !auth.Exists || !auth.Holder.Same(run) || !creating(auth) {
		next := firstGrant(p, snap, auth, run)
		d.steps = append(d.steps, SetupStep{kind: stepGrant, replica: first.Name, next: &next})

		return
	}

	d.steps = append(d.steps, SetupStep{kind: stepCreate, replica: first.Name})
}

// serverReady tells whether a server can become a member now, and why not.
func serverReady(d *draftPlan, p ag.Policy, r *ag.Replica) bool {
	l := r.Local
	switch {
	case l.Reach == ag.ReachForbidden:
		d.block(reasonLoginFailed, r.Name, "the operator's login may not see availability groups on %s", r.Name)
	case l.Reach == ag.ReachLoginFailed:
		d.wait("the operator cannot log in to %s yet: %s", r.Name, l.Err.Error())
	case l.Reach != ag.ReachOK:
		d.wait("%s does not answer yet (%s)", r.Name, orNoAnswer(l.Reach))
	case !strings.EqualFold(l.ServerName, r.Name):
		d.block(reasonNameMismatch, r.Name,
			"the server of %s calls itself %q, and a group lists servers by their own name. %s",
			r.Name, l.ServerName, renameAdvice(p, r))
	case !l.HADR:
		d.block(reasonNotStarted, r.Name, "Always On is not enabled on %s", r.Name)
	default:
		return true
	}

	return false
}

// renameAdvice says how a server gets the name of its pod. An instance manager renames only one that is in no group.
func renameAdvice(p ag.Policy, r *ag.Replica) string {
	if r.Local.Role == ag.RoleNone {
		return "Its instance manager renames it. If that does not happen, the log says why: " + p.Commands().Logs()
	}

	return "Its volume belongs to another replica. Restore the pod's own volume, or rebuild it: " +
		p.Commands().Reinit(r.Name)
}

func orNoAnswer(r ag.Reach) string {
	if r == ag.ReachUnknown {
		return "no answer"
	}

	return string(r)
}

// runOf is the run of the manager that answers for this pod.
func runOf(r *ag.Replica) (ag.Run, bool) {
	run := decide.RunOf(r)
	return run, !run.Zero()
}

// firstGrant is the record before the group is made: the first replica alone, k = 0.
func firstGrant(p ag.Policy, snap ag.Snapshot, auth ag.Authority, run ag.Run) ag.Authority {
	epoch, rule := aboveAll(snap, auth)

	return ag.Authority{
		Exists: true,
		AGUID:  p.UID,
		Holder: run,
		Epoch:  epoch,
		Operation: &ag.Operation{
			ID:     p.UID + "/create",
			Kind:   ag.OperationBootstrap,
			Phase:  ag.PhaseCreating,
			Target: run.Replica,
		},
		Rule:  ag.CommitRule{Number: rule, Set: []ag.Member{member(snap, run.Replica)}},
		Notes: &ag.Notes{Term: ag.Term{Epoch: epoch}},
	}
}

// aboveAll is an epoch and a rule number above all that any manager or the record has seen (R4).
func aboveAll(snap ag.Snapshot, auth ag.Authority) (epoch, rule int64) {
	epoch = auth.Epoch
	rule = auth.Rule.Number
	for _, r := range snap.Replicas {
		epoch = max(epoch, r.Manager.HighestEpoch)
		rule = max(rule, r.Manager.HighestRule)
	}

	return epoch + 1, rule + 1
}

func member(snap ag.Snapshot, replica string) ag.Member {
	m := ag.Member{Replica: replica}
	if r := snap.Find(replica); r != nil {
		m.PVCUID = r.Pod.PVCUID
	}

	return m
}

// planConfirmation: exactly one server says PRIMARY.
func planConfirmation(d *draftPlan, p ag.Policy, snap ag.Snapshot, auth ag.Authority, primary *ag.Replica) {
	switch {
	case p.External != primary.Local.External:
		d.block(reasonNotInitialized, primary.Name,
			"group %s exists on %s with another cluster type than the spec's: it cannot be changed",
			p.Group, primary.Name)
	case auth.Exists && creating(auth):
		next := finished(auth, primary.Name, primary.Local.GroupID)
		d.steps = append(d.steps, SetupStep{kind: stepConfirm, replica: primary.Name, next: &next})
	case auth.Exists:
		d.steps = append(d.steps, SetupStep{kind: stepInitialized, replica: primary.Name})
	default:
		run, ok := runOf(primary)
		if !ok {
			d.wait("the instance manager of %s does not answer: %s",
				primary.Name, cmp.Or(primary.Manager.Error, "no answer was recorded"))

			return
		}

		next := adopted(p, snap, auth, primary, run)
		d.steps = append(d.steps, SetupStep{kind: stepAdopt, replica: primary.Name, next: &next})
	}
}

// finished ends the creation in the record.
func finished(auth ag.Authority, primary, groupID string) ag.Authority {
	next := auth.Clone()
	next.Operation = nil
	next.LastPrimary = primary
	next.GroupID = groupID

	return next
}

// adopted is the record of a group that was there before us (R4): the PRIMARY as it
// is, k = 0 over all synchronous replicas, everybody but the PRIMARY stale.
func adopted(p ag.Policy, snap ag.Snapshot, auth ag.Authority, primary *ag.Replica, run ag.Run) ag.Authority {
	epoch, rule := aboveAll(snap, auth)

	next := ag.Authority{
		Exists:       true,
		AGUID:        p.UID,
		Holder:       run,
		Epoch:        epoch,
		Rule:         ag.CommitRule{Number: rule},
		LastPrimary:  primary.Name,
		GroupID:      primary.Local.GroupID,
		NoWriteLease: !primary.Local.LeaseEnabled,
		// in place of those of an earlier resource, whose epoch may be the same
		Notes: &ag.Notes{Term: ag.Term{Epoch: epoch}},
	}
	for _, r := range p.Replicas {
		if r.Name != primary.Name && r.Mode != ag.ModeConfigurationOnly {
			next.Notes.Unchecked = append(next.Notes.Unchecked, r.Name)
		}
	}

	for _, c := range primary.Local.Configured {
		if c.Mode != ag.ModeSynchronous {
			continue
		}

		name := c.Server
		for _, r := range p.Replicas {
			if strings.EqualFold(r.Name, c.Server) {
				name = r.Name
			}
		}

		next.Rule.Set = append(next.Rule.Set, member(snap, name))
		if name != primary.Name {
			next.Stale = append(next.Stale, name)
		}
	}

	return next
}

// planMembers plans what is missing of members and databases. It acts only beside an
// undisputed primary that holds the record, and never while an operation runs.
func planMembers(
	d *draftPlan,
	p ag.Policy,
	m ag.Memory,
	snap ag.Snapshot,
	auth ag.Authority,
	stalled []string,
	now time.Time,
) {
	primary := undisputed(snap, auth)
	if primary == nil {
		d.wait("there is no undisputed primary now")
		return
	}

	group := scalingOf(p, m, snap, auth)
	planRemoval(d, group)

	for i := range snap.Replicas {
		r := &snap.Replicas[i]
		if r.Name != primary.Name && !planScaling(d, group, r) {
			planMember(d, p, snap, auth, primary, r)
		}

		planLeave(d, p, snap, auth, primary, r)
	}

	planPrimary(d, p, snap, primary)
	planRedial(d, m, snap, primary, now)
	planDatabases(d, p, m, snap, primary, stalled, now)

	if !p.External &&
		p.K >= 0 &&
		primary.Local.RequiredToCommit != p.K &&
		synchronized(snap, primary.Name) >= int(p.K) {
		d.steps = append(d.steps, SetupStep{kind: stepCommitRule, replica: primary.Name, k: p.K})
	}
}

// planPrimary plans the primary's own settings. A replica that was forced to primary while it was still catching up is
// asynchronous, and under it no copy becomes SYNCHRONIZED.
func planPrimary(d *draftPlan, p ag.Policy, snap ag.Snapshot, primary *ag.Replica) {
	c := configuredAs(primary, primary.Name)
	if c == nil {
		return
	}

	if c.Mode == ag.ModeAsynchronous && primary.Mode == ag.ModeSynchronous {
		if hasMajority(snap, primary, "") {
			d.steps = append(d.steps, SetupStep{kind: stepMode, replica: primary.Name, mode: ag.ModeSynchronous})
		} else {
			d.wait("the primary %s is asynchronous until most synchronous replicas are connected", primary.Name)
		}
	}

	if !admitsReaders(p, c, primary) {
		d.steps = append(d.steps, SetupStep{kind: stepReadable, replica: primary.Name})
	}
}

// admitsReaders reports whether a replica is configured for the readers that the spec asks for.
func admitsReaders(p ag.Policy, c *ag.ConfiguredReplica, r *ag.Replica) bool {
	return c.Readable == r.Readable && (!r.Readable || c.IntentOnly == p.IntentOnly)
}

// undisputed is the one replica that says PRIMARY, when the record agrees and is at rest.
func undisputed(snap ag.Snapshot, auth ag.Authority) *ag.Replica {
	primaries := snap.Primaries()
	if len(primaries) != 1 {
		return nil
	}

	primary := snap.Find(primaries[0])
	if run, ok := runOf(primary); !ok || !auth.Exists || auth.Operation != nil || !auth.Holder.Same(run) {
		return nil
	}

	return primary
}

func planMember(d *draftPlan, p ag.Policy, snap ag.Snapshot, auth ag.Authority, primary, r *ag.Replica) {
	configured := configuredAs(primary, r.Name)
	switch {
	case configured == nil && !serverReady(d, p, r):
	case configured == nil && r.Local.Endpoint == ag.EndpointMissing:
		d.steps = append(d.steps, SetupStep{kind: stepEndpoints})
	case configured == nil && r.Local.Role != ag.RoleNone && r.Local.GroupID != primary.Local.GroupID:
		d.block(reasonNotInitialized, r.Name,
			"%s holds a replica of another group with this name (group id %s): "+
				"drop it there when nothing in it is needed", r.Name, r.Local.GroupID)
	case configured == nil:
		d.steps = append(d.steps, SetupStep{kind: stepAddReplica, replica: r.Name, mode: joinsAs(p, primary, r)})
	case configured.Mode != r.Mode &&
		(configured.Mode == ag.ModeConfigurationOnly || r.Mode == ag.ModeConfigurationOnly):
		d.block(reasonNotInitialized, r.Name, "%s is %s and cannot become %s in place (Msg 47112)",
			r.Name, configured.Mode, r.Mode)
	case configured.Mode == ag.ModeSynchronous &&
		(r.Mode == ag.ModeAsynchronous || (lostCopies(p, snap, auth, primary, r) && canSpare(p, snap, primary, r))):
		d.steps = append(d.steps, SetupStep{kind: stepMode, replica: r.Name, mode: ag.ModeAsynchronous})
	case r.Local.Reach == ag.ReachOK && r.Local.Role == ag.RoleNone:
		if !serverReady(d, p, r) {
			return
		}

		if r.Local.Endpoint == ag.EndpointMissing {
			d.steps = append(d.steps, SetupStep{kind: stepEndpoints})
			return
		}

		if !d.awaitsCertificate(r) {
			d.steps = append(d.steps, SetupStep{kind: stepJoin, replica: r.Name, mode: configured.Mode})
		}
	case r.Local.Reach != ag.ReachOK && (r.Remote == nil || !r.Remote.Connected):
		d.wait("%s does not answer (%s)", r.Name, orNoAnswer(r.Local.Reach))
	case configured.Mode != r.Mode && givesUp(snap, primary, r):
		d.wait("%s is asynchronous until its volume is replaced", r.Name)
	case configured.Mode != r.Mode && p.External && !almostInStep(primary, r):
		d.wait("%s is asynchronous until its copies have caught up", r.Name)
	case configured.Mode != r.Mode:
		d.steps = append(d.steps, SetupStep{kind: stepMode, replica: r.Name, mode: r.Mode})
	case r.Mode != ag.ModeConfigurationOnly && !admitsReaders(p, configured, r):
		d.steps = append(d.steps, SetupStep{kind: stepReadable, replica: r.Name})
	default:
		d.report.Joined = append(d.report.Joined, r.Name)
	}
}

// A synchronous replica without copies is asynchronous first. In the commit rule it would have to answer
// before anybody is promoted, and can tell nothing.

// joinsAs is the mode in which a replica is added; a group without databases has nothing to copy.
func joinsAs(p ag.Policy, primary, r *ag.Replica) ag.Mode {
	if p.External && r.Mode == ag.ModeSynchronous && len(primary.Local.Databases) > 0 {
		return ag.ModeAsynchronous
	}

	return r.Mode
}

// lostCopies tells whether the replica has lost its volume, and the others can meet
// the policy without it. In a group of two, the remaining replica has no quorum.
func lostCopies(p ag.Policy, snap ag.Snapshot, auth ag.Authority, primary, r *ag.Replica) bool {
	if !p.External ||
		len(primary.Local.Databases) == 0 ||
		primary.Manager.Level < ag.LevelTasks ||
		!withoutCopies(snap, auth, primary, r) {
		return false
	}

	stay := 0
	for _, c := range primary.Local.Configured {
		if c.Mode == ag.ModeSynchronous && !strings.EqualFold(c.Server, r.Name) {
			stay++
		}
	}

	want := lease.RuleWant{K: p.K}

	return stay >= 2 && ((!p.Required && p.K < 0) || lease.TargetK(want, stay) == lease.TargetK(want, stay+1))
}

// canSpare: the others are a majority that can commit r's change of mode now, and as many as a fixed k wants.
// Else r joins as it is: several that have lost their volumes would wait for one another.
func canSpare(p ag.Policy, snap ag.Snapshot, primary, r *ag.Replica) bool {
	return hasMajority(snap, primary, r.Name) &&
		((!p.Required && p.K < 0) || synchronized(snap, primary.Name) >= int(primary.Local.RequiredToCommit))
}

// hasMajority reports whether the primary and the connected voters, without one of them, can commit a
// change of the configuration.
func hasMajority(snap ag.Snapshot, primary *ag.Replica, without string) bool {
	voters := 1
	votes := 1
	for i := range snap.Replicas {
		o := &snap.Replicas[i]
		if c := configuredAs(primary, o.Name); o.Name == primary.Name || c == nil || c.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		if o.Name != without && o.Remote != nil && o.Remote.Connected {
			votes++
		}
	}

	return votes > voters/2
}

// almostInStep: the replica has a copy of each database, and lacks less than some seconds of each.
func almostInStep(primary, r *ag.Replica) bool {
	if r.Local.Role != ag.RoleSecondary || r.Remote == nil || !r.Remote.Connected {
		return false
	}

	for _, own := range primary.Local.Databases {
		i := slices.IndexFunc(r.Remote.Databases, func(x ag.Database) bool { return x.Name == own.Name })
		if i < 0 {
			return false
		}

		c := r.Remote.Databases[i]
		if !c.Joined || c.Suspended || (c.Sync != ag.SyncSynchronizing && c.Sync != ag.SyncSynchronized) ||
			(c.SendQueueKB > 0 && (c.LagUnknown || c.LagSeconds >= joinLag)) {
			return false
		}
	}

	return true
}

// planLeave takes a replica that is not synchronous any more out of the recorded set,
// once at least k of those that remain are SYNCHRONIZED (R17).
func planLeave(d *draftPlan, p ag.Policy, snap ag.Snapshot, auth ag.Authority, primary, r *ag.Replica) {
	c := configuredAs(primary, r.Name)
	if (c == nil && !p.Leaves(r.Name)) || (c != nil && c.Mode == ag.ModeSynchronous) || !auth.Rule.Has(r.Name) {
		return
	}

	inStep := 0
	for _, m := range auth.Rule.Set {
		if other := snap.Find(m.Replica); m.Replica != r.Name &&
			m.Replica != primary.Name &&
			other != nil &&
			countsForCommits(primary, other) {
			inStep++
		}
	}

	if inStep < int(auth.Rule.K) && !d.omit.Has("R17") {
		d.wait("%s stays in the commit rule until %d of the others are SYNCHRONIZED (R17)", r.Name, auth.Rule.K)
		return
	}

	next := auth.Clone()
	next.Rule.Number++
	next.Rule.Set = slices.DeleteFunc(next.Rule.Set, func(m ag.Member) bool { return m.Replica == r.Name })
	d.steps = append(d.steps, SetupStep{kind: stepLeave, replica: r.Name, next: &next})
}

// countsForCommits: every copy there is SYNCHRONIZED. In a group without databases, a connection is enough.
func countsForCommits(primary, r *ag.Replica) bool {
	empty := len(primary.Local.Databases) == 0 &&
		!slices.ContainsFunc(primary.Local.UserDatabases, func(d ag.UserDatabase) bool { return d.Grouped })

	return inStepWithPrimary(r) || (empty && r.Remote != nil && r.Remote.Connected)
}

func configuredAs(primary *ag.Replica, server string) *ag.ConfiguredReplica {
	return primary.Lists(server)
}

// synchronized counts the secondaries all of whose databases are SYNCHRONIZED.
func synchronized(snap ag.Snapshot, primary string) int {
	n := 0
	for i := range snap.Replicas {
		if r := &snap.Replicas[i]; r.Name != primary && r.Mode == ag.ModeSynchronous && inStepWithPrimary(r) {
			n++
		}
	}

	return n
}

// inStepWithPrimary: the primary sees every copy there SYNCHRONIZED.
func inStepWithPrimary(r *ag.Replica) bool {
	if r.Remote == nil || !r.Remote.Connected || len(r.Remote.Databases) == 0 {
		return false
	}

	return !slices.ContainsFunc(r.Remote.Databases, func(x ag.Database) bool { return x.Sync != ag.SyncSynchronized })
}
