package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// slowCommitThreshold is how long a commit may wait for secondaries before writes are reported as slow. Passes are
	// two seconds apart, and people must know within five.
	slowCommitThreshold = second
	// slowConfigurationThreshold is that limit for a change of the group's configuration, whose age is known only in
	// whole seconds.
	slowConfigurationThreshold = 2 * second
	// blockedWritesThreshold is how long a commit or such a change may wait before writes are reported as blocked.
	blockedWritesThreshold = 5 * second
)

// Pass is what the operator saw, decided and did in one pass over a group.
type Pass struct {
	Now      time.Time
	Policy   ag.Policy
	Snapshot ag.Snapshot
	Decision ag.Decision
	Outcomes []ag.Outcome
	// Authority and Memory are those after the pass.
	Authority ag.Authority
	Memory    ag.Memory
}

// Holder returns the replica that may write, or "". That is the holder of the Lease. For a group with clusterType NONE
// (not External) and no Lease, it is the only replica that is PRIMARY.
func (p Pass) Holder() string {
	if p.Authority.Exists || p.Policy.IsClusterTypeExternal {
		return p.Authority.Holder.Replica
	}

	if primaries := p.Snapshot.Primaries(); len(primaries) == 1 {
		return primaries[0]
	}

	return ""
}

// Writes returns whether an application can commit through the write Service after this pass, and if not, why. The
// result is only reported: no decision rests on it.
func (p Pass) Writes() ag.Writes {
	name := p.Holder()
	holder := p.Snapshot.Find(name)

	switch {
	case name == "":
		return p.outageWithoutPrimary("there is no primary")
	case holder == nil:
		return p.outageWithoutPrimary(name + " holds the primary Lease but is not in spec.replicas")
	case holder.Local.Reach != ag.ReachOK:
		return p.writesOfUnreachableHolder(holder)
	case holder.Local.Role != ag.RolePrimary:
		role := cmp.Or(string(holder.Local.Role), "unknown")
		return p.outageWithoutPrimary(name + " holds the primary Lease, but its role is " + role)
	case p.tookOffline(name):
		return p.outageWithoutPrimary("primary " + name + " was taken offline for a role change")
	}

	return p.writesOfPrimary(holder)
}

// writesOfPrimary is [Pass.Writes] for a holder that responds and is PRIMARY.
func (p Pass) writesOfPrimary(primary *ag.Replica) ag.Writes {
	name := primary.Name

	for _, db := range primary.Local.Databases {
		if !db.NotOnline() {
			continue
		}

		servesOtherDatabases := anyDatabaseOnline(primary) && p.hasPrimaryLabel(primary)
		if !servesOtherDatabases {
			return p.outageWithoutPrimary("database " + db.Name + " on primary " + name + " is " + string(db.State))
		}

		why := fmt.Sprintf("%d of %d databases on primary %s cannot be used: %s",
			len(databasesNotOnline(primary)), len(primary.Local.Databases), name, notOnlineText(primary))

		return ag.Writes{State: ag.WritesBlocked, Why: why, Since: p.Now}
	}

	waited := max(primary.Local.CommitWait, primary.Local.CommitPendingFor).Truncate(second)

	if why := p.whyCommitsAreBlocked(primary); why != "" {
		return ag.Writes{
			State: ag.WritesBlocked,
			Why:   "commits on primary " + name + " are blocked: " + why,
			Since: p.Now.Add(-waited),
		}
	}

	if !p.hasPrimaryLabel(primary) {
		return ag.Writes{
			State: ag.WritesNotRouted,
			Why:   "the pod of primary " + name + " does not have the role label that the write Service selects",
			Since: p.Now,
		}
	}

	if p.commitsAreSlow(primary) {
		return ag.Writes{
			State: ag.WritesSlow,
			Why:   "commits on primary " + name + " are waiting for secondaries. " + checkNetworkAdvice(p.Policy),
			Since: p.Now.Add(-waited),
		}
	}

	return ag.Writes{State: ag.WritesOK, Why: name + " is the primary"}
}

// outageWithoutPrimary returns the state of a group without a usable primary. The outage counts from when earlier
// passes first found no primary (HeadlessSince) or a failing one (PrimaryFailure), whichever came first.
func (p Pass) outageWithoutPrimary(why string) ag.Writes {
	signs := []time.Time{p.Memory.NoPrimarySince}
	if failure := p.Memory.PrimaryFailure; failure != nil {
		signs = append(signs, failure.Since)
	}

	since := p.Now
	for _, sign := range signs {
		if !sign.IsZero() && sign.Before(since) {
			since = sign
		}
	}

	return ag.Writes{State: ag.WritesNoPrimary, Why: why, Since: since}
}

// writesOfUnreachableHolder is [Pass.Writes] for a Lease holder that does not respond. One failed check only makes the
// state unknown. It is an outage if a role change runs, the holder is suspected to have failed, or the group is already
// known to have no primary.
func (p Pass) writesOfUnreachableHolder(holder *ag.Replica) ag.Writes {
	reach := string(holder.Local.Reach)

	// Each renewal of the Lease resets this count of readings to 1. A holder that has just renewed is alive, and
	// perhaps only the operator cannot reach it.
	justRenewed := p.Decision.Watch.Reads.Counted == 1
	isSuspected := p.Memory.PrimaryFailure != nil && !justRenewed
	hasNoPrimary := !p.Memory.NoPrimarySince.IsZero()

	if p.Authority.Operation != nil || isSuspected || hasNoPrimary {
		return p.outageWithoutPrimary("primary " + holder.Name + " does not respond (" + reach + ")")
	}

	return ag.Writes{State: ag.WritesUnknown, Why: "primary " + holder.Name + " did not respond (" + reach + ")"}
}

// tookOffline reports whether this pass may have taken the replica offline, which its snapshot does not show yet. An
// OFFLINE that timed out may have worked too.
func (p Pass) tookOffline(name string) bool {
	for _, outcome := range p.Outcomes {
		action, ok := outcome.Action.(ag.TakeOffline)

		mayHaveWorked := outcome.Err == nil || outcome.Err.Kind == ag.ErrTimeout
		if ok && action.Replica == name && mayHaveWorked {
			return true
		}
	}

	return false
}

// hasPrimaryLabel reports whether, after this pass, the replica's pod has the label that the write Service selects.
func (p Pass) hasPrimaryLabel(replica *ag.Replica) bool {
	role := replica.Pod.RoleLabel
	for _, outcome := range p.Outcomes {
		action, ok := outcome.Action.(ag.SetRoleLabel)
		if ok && action.Replica == replica.Name && outcome.Err == nil {
			role = action.Role
		}
	}

	return role == ag.RolePrimary
}

// whyCommitsAreBlocked returns why the primary acknowledges no commit, or "". It prefers a reason that the decision has
// already reported (a block). The decision does so only after a grace period, so the primary's state is checked too.
func (p Pass) whyCommitsAreBlocked(primary *ag.Replica) string {
	for _, block := range p.Decision.Blocks {
		if block.BlocksCommits() && block.Replica == primary.Name {
			return strings.TrimPrefix(block.Message, commitsBlockedPrefix)
		}
	}

	local := primary.Local
	if len(local.Databases) == 0 {
		return ""
	}

	facts, unavailable := p.commitFactsOf(primary)
	why := facts.Refusal()

	switch {
	case facts.LeaseExpired:
		// An expired write lease stops all databases whatever the secondaries do, so no details are added.
		return why
	case why != "":
		return why + affectedDatabasesText(unavailable, len(local.Databases)) +
			disconnectedText(p.Policy, p.Snapshot, primary)
	case local.CommitPendingFor >= blockedWritesThreshold && p.lacksVoter(primary):
		return "a configuration change is waiting for a quorum of replicas" +
			disconnectedText(p.Policy, p.Snapshot, primary)
	case local.CommitWait >= blockedWritesThreshold:
		return "secondaries do not acknowledge them. " + checkNetworkAdvice(p.Policy)
	}

	return ""
}

// commitFactsOf returns what decides whether the primary accepts commits, and the databases that have too few
// synchronized secondaries. facts.Synchronized is the number for the database that has the fewest.
func (p Pass) commitFactsOf(primary *ag.Replica) (facts ag.CommitFacts, unavailable []string) {
	local := primary.Local

	// Synchronized begins at an upper bound, which the loop below lowers.
	facts = ag.CommitFacts{
		Databases:    len(local.Databases),
		LeaseExpired: local.LeaseEnabled && local.LeaseRemaining == 0,
		Synchronized: len(p.Snapshot.Replicas),
	}
	if primary.Mode != ag.ModeAsynchronous { // An asynchronous primary waits for no secondary.
		facts.Required = int(local.RequiredToCommit)
	}

	for _, db := range local.Databases {
		synchronized := p.countSynchronized(db.Name)

		facts.Synchronized = min(facts.Synchronized, synchronized)
		if synchronized < facts.Required {
			unavailable = append(unavailable, db.Name)
		}
	}

	return facts, unavailable
}

// commitsAreSlow reports whether something waits on the primary that may be the beginning of an outage.
func (p Pass) commitsAreSlow(primary *ag.Replica) bool {
	commitWaits := commitIsStalled(primary, p.Decision.Watch.LogEndsAtSlowCommit) ||
		p.Decision.Watch.SlowCommitPassesLeft > 0

	pending := primary.Local.CommitPendingFor
	configurationWaits := pending >= slowConfigurationThreshold || (pending > 0 && p.lacksVoter(primary))

	// A commit that its client has canceled shows only in the locks that it keeps. Lock waits alone are normal, so they
	// count only if another replica has been promoted since.
	canceledCommitMayWait := primary.Local.LockWait >= slowCommitThreshold && p.isSuperseded(primary)

	return commitWaits || configurationWaits || canceledCommitMayWait
}

// isSuperseded reports whether another replica has the configuration of a later promotion. A primary that has learned
// of it acknowledges no commit.
func (p Pass) isSuperseded(primary *ag.Replica) bool {
	return slices.ContainsFunc(p.Snapshot.Replicas, func(r ag.Replica) bool {
		return promotionCount(r.Local.Sequence) > promotionCount(primary.Local.Sequence)
	})
}

// promotionCount returns the upper 32 bits of a configuration sequence number, which each promotion raises by one.
func promotionCount(sequence int64) int64 { return sequence >> 32 }

// countSynchronized counts the secondaries on which the database is synchronized.
func (p Pass) countSynchronized(database string) int {
	count := 0
	for i := range p.Snapshot.Replicas {
		replica := &p.Snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || !isConnectedToPrimary(replica) {
			continue
		}

		// A copy for which the primary shows no state counts too. Some versions of SQL Server hide all copies, and a
		// database that is joining has none yet.
		db := findDatabase(replica.SeenByPrimary.Databases, database)

		stateIsHidden := db == nil || (db.Sync == ag.SyncUnknown && db.Joined)
		if stateIsHidden || db.Sync == ag.SyncSynchronized {
			count++
		}
	}

	return count
}

// affectedDatabasesText continues a message with the databases that lack secondaries, unless all do. SQL Server refuses
// access to these alone (Msg 988), as it does to a new database until its first copy is synchronized.
func affectedDatabasesText(unavailable []string, total int) string {
	switch len(unavailable) {
	case total:
		return ""
	case 1:
		return " (only database " + unavailable[0] + ")"
	}

	return fmt.Sprintf(" (%d of %d databases, such as %s)", len(unavailable), total, unavailable[0])
}

// lacksVoter reports whether a replica that votes on changes of the configuration is not connected to the primary.
func (p Pass) lacksVoter(primary *ag.Replica) bool {
	for i := range p.Snapshot.Replicas {
		replica := &p.Snapshot.Replicas[i]
		if replica.Name != primary.Name && replica.Mode != ag.ModeAsynchronous && !isConnectedToPrimary(replica) {
			return true
		}
	}

	return false
}

// disconnectedText continues a message with the synchronous replicas and witnesses (the voters) whose SQL Server runs,
// but has no connection to the primary. It returns "" if there are none.
func disconnectedText(policy ag.Policy, snapshot ag.Snapshot, primary *ag.Replica) string {
	var names []string

	wrongVolumes := ""

	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]

		isRunningVoter := replica.Name != primary.Name && replica.Mode != ag.ModeAsynchronous && hasOtherRole(replica)
		isShownDisconnected := replica.SeenByPrimary != nil && !replica.SeenByPrimary.Connected

		if !isRunningVoter || !isShownDisconnected {
			continue
		}

		// The network is not to blame for a replica that has the volume of another one.
		if server := replica.Local.ServerName; server != "" && !isSameServer(server, replica.Name) {
			wrongVolumes += fmt.Sprintf(". %s has a volume of %s: correct that first", replica.Name, server)
			continue
		}

		names = append(names, replica.Name)
	}

	if len(names) == 0 {
		return wrongVolumes
	}

	return wrongVolumes + fmt.Sprintf(". SQL Server runs on %s, but has no connection to the primary. %s",
		strings.Join(names, " and "), checkNetworkAdvice(policy))
}

func checkNetworkAdvice(policy ag.Policy) string {
	return "Check the network between the pods: port " + policy.EndpointPort() + " must be open both ways"
}
