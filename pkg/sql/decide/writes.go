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
	// slowCommitThreshold is how long a commit may wait for secondaries before writes are in doubt. Passes are two
	// seconds apart, and people must know within five.
	slowCommitThreshold = second
	// slowConfigurationThreshold is the same for a change of the group's configuration, whose age is
	// known in whole seconds.
	slowConfigurationThreshold = 2 * second
	// blockedWritesThreshold is how long either may wait before writes count as down.
	blockedWritesThreshold = 5 * second
)

// Pass is what one pass saw, decided and did.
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

// Holder is the replica that may write, or nothing.
func (p Pass) Holder() string {
	if p.Authority.Exists || p.Policy.External {
		return p.Authority.Holder.Replica
	}

	if primaries := p.Snapshot.Primaries(); len(primaries) == 1 {
		return primaries[0]
	}

	return ""
}

// Writes tells whether an application can commit through the write Service after this pass. It is only
// reported: no decision rests on it.
func (p Pass) Writes() ag.Writes {
	holder := p.Holder()
	r := p.Snapshot.Find(holder)
	switch {
	case holder == "":
		return p.outageWithoutPrimary("there is no primary")
	case r == nil:
		return p.outageWithoutPrimary(holder + " holds the primary Lease but is not in spec.replicas")
	case r.Local.Reach != ag.ReachOK:
		return p.writesOfUnreachableHolder(r)
	case r.Local.Role != ag.RolePrimary:
		return p.outageWithoutPrimary(
			holder + " holds the primary Lease, but its role is " + cmp.Or(string(r.Local.Role), "unknown"),
		)
	case p.tookOffline(holder):
		return p.outageWithoutPrimary("primary " + holder + " was taken offline for a role change")
	}

	for _, d := range r.Local.Databases {
		if d.NotOnline() && anyDatabaseOnline(r) && p.hasPrimaryLabel(r) {
			why := fmt.Sprintf("%d of %d databases on primary %s cannot be used: %s",
				len(databasesNotOnline(r)), len(r.Local.Databases), holder, notOnlineText(r))

			return ag.Writes{State: ag.WritesBlocked, Why: why, Since: p.Now}
		}

		if d.NotOnline() {
			return p.outageWithoutPrimary("database " + d.Name + " on primary " + holder + " is " + string(d.State))
		}
	}

	waited := max(r.Local.CommitWait, r.Local.CommitPendingFor).Truncate(second)
	if why := p.whyCommitsAreBlocked(r); why != "" {
		return ag.Writes{
			State: ag.WritesBlocked,
			Why:   "commits on primary " + holder + " are blocked: " + why,
			Since: p.Now.Add(-waited),
		}
	}

	if !p.hasPrimaryLabel(r) {
		return ag.Writes{
			State: ag.WritesNotRouted,
			Why:   "the pod of primary " + holder + " does not have the role label that the write Service selects",
			Since: p.Now,
		}
	}

	if p.commitsAreSlow(r) {
		return ag.Writes{
			State: ag.WritesSlow,
			Why:   "commits on primary " + holder + " are waiting for secondaries. " + checkNetworkAdvice(p.Policy),
			Since: p.Now.Add(-waited),
		}
	}

	return ag.Writes{State: ag.WritesOK, Why: holder + " is the primary"}
}

// outageWithoutPrimary is an outage since the first sign of it that is remembered.
func (p Pass) outageWithoutPrimary(why string) ag.Writes {
	signs := []time.Time{p.Memory.HeadlessSince}
	if f := p.Memory.PrimaryFailure; f != nil {
		signs = append(signs, f.Since)
	}

	since := p.Now
	for _, t := range signs {
		if !t.IsZero() && t.Before(since) {
			since = t
		}
	}

	return ag.Writes{State: ag.WritesNoPrimary, Why: why, Since: since}
}

// writesOfUnreachableHolder is the verdict when the holder does not respond. One failed check is no outage, unless the
// holder is suspected or has exited.
func (p Pass) writesOfUnreachableHolder(r *ag.Replica) ag.Writes {
	renewed := p.Decision.Watch.Reads.Counted == 1 // a moment ago: it may be only the operator that cannot reach it
	if p.Authority.Operation != nil ||
		(p.Memory.PrimaryFailure != nil && !renewed) ||
		!p.Memory.HeadlessSince.IsZero() {
		return p.outageWithoutPrimary("primary " + r.Name + " does not respond (" + string(r.Local.Reach) + ")")
	}

	return ag.Writes{
		State: ag.WritesUnknown,
		Why:   "primary " + r.Name + " did not respond (" + string(r.Local.Reach) + ")",
	}
}

// tookOffline: the snapshot is older than this pass's own OFFLINE, which may have worked even without an answer.
func (p Pass) tookOffline(name string) bool {
	for _, o := range p.Outcomes {
		if a, ok := o.Action.(ag.TakeOffline); ok &&
			a.Replica == name &&
			(o.Err == nil || o.Err.Kind == ag.ErrTimeout) {
			return true
		}
	}

	return false
}

// hasPrimaryLabel: after this pass the pod has the label by which the write Service finds it.
func (p Pass) hasPrimaryLabel(r *ag.Replica) bool {
	role := r.Pod.RoleLabel
	for _, o := range p.Outcomes {
		if a, ok := o.Action.(ag.SetRoleLabel); ok && a.Replica == r.Name && o.Err == nil {
			role = a.Role
		}
	}

	return role == ag.RolePrimary
}

// whyCommitsAreBlocked is why the primary acknowledges nothing, or nothing.
func (p Pass) whyCommitsAreBlocked(r *ag.Replica) string {
	for _, b := range p.Decision.Blocks {
		if b.BlocksCommits() && b.Replica == r.Name {
			return strings.TrimPrefix(b.Message, commitsBlockedPrefix)
		}
	}

	l := r.Local
	facts := ag.CommitFacts{
		Databases:    len(l.Databases),
		LeaseExpired: l.LeaseEnabled && l.LeaseRemaining == 0,
		Synchronized: len(p.Snapshot.Replicas),
	}
	if r.Mode != ag.ModeAsynchronous {
		facts.Required = int(l.RequiredToCommit)
	}

	var closed []string
	for _, db := range l.Databases {
		n := p.countSynchronized(db.Name)
		facts.Synchronized = min(facts.Synchronized, n)
		if n < facts.Required {
			closed = append(closed, db.Name)
		}
	}

	switch why := facts.Refusal(); {
	case len(l.Databases) == 0:
	case facts.LeaseExpired:
		return why
	case why != "":
		return why + affectedDatabasesText(closed, len(l.Databases)) + disconnectedText(p.Policy, p.Snapshot, r)
	case l.CommitPendingFor >= blockedWritesThreshold && p.lacksVoter(r):
		return "a configuration change is waiting for a quorum of replicas" + disconnectedText(p.Policy, p.Snapshot, r)
	case l.CommitWait >= blockedWritesThreshold:
		return "secondaries do not acknowledge them. " + checkNetworkAdvice(p.Policy)
	}

	return ""
}

// commitsAreSlow: something waits that may be the beginning of an outage.
func (p Pass) commitsAreSlow(r *ag.Replica) bool {
	commitWaits := commitIsStalled(r, p.Decision.Watch.SlowLog) || p.Decision.Watch.SlowCommits > 0

	pending := r.Local.CommitPendingFor
	configurationWaits := pending >= slowConfigurationThreshold || (pending > 0 && p.lacksVoter(r))

	// A commit whose client has given up shows only in the locks that it keeps.
	canceledCommitMayWait := r.Local.LockWait >= slowCommitThreshold && p.isSuperseded(r)

	return commitWaits || configurationWaits || canceledCommitMayWait
}

// isSuperseded reports whether another replica has the configuration of a later promotion. A primary that has learned
// of it acknowledges no commit.
func (p Pass) isSuperseded(primary *ag.Replica) bool {
	return slices.ContainsFunc(p.Snapshot.Replicas, func(r ag.Replica) bool {
		return promotionCount(r.Local.Sequence) > promotionCount(primary.Local.Sequence)
	})
}

// promotionCount returns the part of a configuration sequence number that each promotion raises.
func promotionCount(sequence int64) int64 { return sequence >> 32 }

// countSynchronized counts the synchronized secondaries of a database. A copy of which the primary shows no state
// counts while its replica is connected: some versions hide all copies, and a database that joins has none yet.
func (p Pass) countSynchronized(name string) int {
	n := 0
	for _, r := range p.Snapshot.Replicas {
		if r.Mode != ag.ModeSynchronous || r.Remote == nil || !r.Remote.Connected {
			continue
		}

		if c := findDatabase(r.Remote.Databases, name); c == nil ||
			c.Sync == ag.SyncSynchronized ||
			(c.Sync == ag.SyncUnknown && c.Joined) {
			n++
		}
	}

	return n
}

// affectedDatabasesText continues a message with the databases that lack secondaries, unless all do. SQL Server refuses
// access to these alone (Msg 988), as it does to a new database until its first copy is synchronized.
func affectedDatabasesText(closed []string, all int) string {
	switch len(closed) {
	case all:
		return ""
	case 1:
		return " (only database " + closed[0] + ")"
	}

	return fmt.Sprintf(" (%d of %d databases, such as %s)", len(closed), all, closed[0])
}

// lacksVoter: a replica that votes on changes of the configuration is not connected to the primary.
func (p Pass) lacksVoter(primary *ag.Replica) bool {
	for _, r := range p.Snapshot.Replicas {
		if r.Name != primary.Name && r.Mode != ag.ModeAsynchronous && (r.Remote == nil || !r.Remote.Connected) {
			return true
		}
	}

	return false
}

// disconnectedText continues a message with the secondaries that run and yet have no connection to the
// primary, if there are any.
// The network is not to blame for one that has the volume of another pod.
func disconnectedText(policy ag.Policy, s ag.Snapshot, primary *ag.Replica) string {
	var names []string
	misplaced := ""
	for i := range s.Replicas {
		switch r := &s.Replicas[i]; {
		case r.Name == primary.Name ||
			r.Mode == ag.ModeAsynchronous ||
			!hasOtherRole(r) ||
			r.Remote == nil ||
			r.Remote.Connected:
		case r.Local.ServerName != "" && !isSameServer(r.Local.ServerName, r.Name):
			misplaced += fmt.Sprintf(". %s has a volume of %s: correct that first", r.Name, r.Local.ServerName)
		default:
			names = append(names, r.Name)
		}
	}

	if len(names) == 0 {
		return misplaced
	}

	return misplaced + fmt.Sprintf(". SQL Server runs on %s, but has no connection to the primary. %s",
		strings.Join(names, " and "), checkNetworkAdvice(policy))
}

func checkNetworkAdvice(policy ag.Policy) string {
	return "Check the network between the pods: port " + policy.EndpointPort() + " must be open both ways"
}
