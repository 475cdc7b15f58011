package lease

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Steps of the keeper.
const (
	// StepRecord: swap the record in the Lease to Rule, from a fresh read, and count it only
	// when that swap was answered with success (R18). It is made also when it changes nothing.
	StepRecord StepKind = "Record"
	// StepAlter: ALTER … SET (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = K) on the own server.
	StepAlter StepKind = "Alter"
)

// StepKind is one kind of step of the keeper.
type StepKind string

// RuleStep is one step of the keeper. Steps of a plan run in order; the first that fails
// ends the plan, and the next plan is made from fresh readings.
type RuleStep struct {
	Kind StepKind
	Rule ag.CommitRule
	K    int32
	Why  string
}

// String is one line for logs.
func (s RuleStep) String() string {
	if s.Kind == StepAlter {
		return fmt.Sprintf("alter k=%d: %s", s.K, s.Why)
	}

	return fmt.Sprintf("record k=%d of [%s]: %s", s.Rule.K, strings.Join(s.Rule.Names(), " "), s.Why)
}

// RuleWant is the spec's side of the commit rule.
type RuleWant struct {
	// Required never lowers k; K is the explicit number, or −1.
	Required   bool
	K          int32
	RelaxAfter time.Duration
	// Omit leaves rules out: empty but in proofs that a rule is needed.
	Omit ag.Omit
}

// RuleSeen is what the primary's manager sees, all of it read in this very round: the
// record from the Lease, the rest from its own server.
type RuleSeen struct {
	Record ag.CommitRule
	// ServerK is the value in force.
	ServerK int32
	// Configured are the replicas that the server lists; Synchronized the synchronous
	// secondaries whose every database is SYNCHRONIZED in the primary's own view.
	Self         string
	Configured   []ag.ConfiguredReplica
	Synchronized []string
	// Disconnected are the replicas without a connection to this server; Stale those that the record
	// excludes from elections.
	Disconnected, Stale []string
	// Pending: a change of the group's configuration is waiting for its quorum.
	Pending bool
	// Aside are secondaries that are about to stop or to leave: commits are not to need them. Leaving are
	// those of them that will not be synchronous any more.
	Aside, Leaving []string
	// PromotedAt is when this server became PRIMARY, by the manager's monotonic clock;
	// PromotedKnown is false when that was before this run.
	PromotedAt    time.Duration
	PromotedKnown bool
}

// CommitRuleMemory is what the keeper remembers between rounds.
type CommitRuleMemory struct {
	// Short is since when fewer were SYNCHRONIZED than k asks for; Counting tells whether it runs.
	Counting bool
	Short    time.Duration
	// Met: enough were SYNCHRONIZED at some time since the promotion at PromotedAt.
	Met        bool
	PromotedAt time.Duration
	// Leaving are the recorded members that the server does not list, LeavingSince when
	// just these were seen first.
	Leaving      string
	LeavingSince time.Duration
}

const (
	// secondariesGracePeriod is how long a new primary waits for followers before it continues without them. The
	// others may take minutes to come back (FG 4.6), and until k is met no client can read or write (988).
	secondariesGracePeriod = 500 * time.Millisecond
	// joinGracePeriod: a replica is recorded before it is added (R16), by the controller. One
	// that is recorded and not listed is on its way for so long; after that it has left.
	joinGracePeriod = 60 * time.Second
)

// TargetK is k when all is well: the explicit number, else max(1, floor(Ns/2)); never
// more than Ns − 1.
func TargetK(want RuleWant, ns int) int32 {
	most := int32(max(ns-1, 0))
	if want.K >= 0 {
		return min(want.K, most)
	}

	return min(max(1, int32(ns/2)), most)
}

// Plan is one round of the keeper of the commit rule (R14–R19). It is made only by the
// manager of the PRIMARY that holds the Lease. An empty plan means that all is in order.
func (k CommitRuleMemory) Plan(want RuleWant, seen RuleSeen, now time.Duration) (CommitRuleMemory, []RuleStep) {
	set, left := seen.compareWithRecord()
	target := TargetK(want, seen.countRemainingSynchronous())
	synced := seen.countStayingSynchronized()
	k = k.trackShortage(seen, synced < max(target, seen.ServerK), now).trackUnlisted(left, now)

	// R16, late: the server has a synchronous replica that the record lacks.
	if len(set) > len(seen.Record.Set) && !want.Omit.Has("R16") {
		return k, []RuleStep{
			newRecordStep(seen.Record, min(seen.Record.K, seen.ServerK), set, "R16: a synchronous replica joined"),
		}
	}

	// R19: a hand, or an old configuration, made the server's value lower than the record.
	if seen.ServerK < seen.Record.K && !want.Omit.Has("R19") {
		return k, []RuleStep{
			newRecordStep(seen.Record, seen.ServerK, seen.Record.Set, "R19: the server's value is below the record"),
		}
	}

	desired := target
	if !want.Required && want.K < 0 && synced < target {
		if leaving := synced < int32(len(seen.synchronizedAmong(seen.synchronousReplicas()))); leaving || k.mayRelax(want, seen, now) {
			desired = synced
		} else {
			desired = max(min(seen.ServerK, target), synced)
		}
	}

	// A value above what the group can ever meet is lowered whatever the durability.
	switch {
	case seen.ServerK > desired && seen.isStuckInMinority() && !want.Omit.Has("majority"):
		// The ALTER would wait for its quorum, and the lower record would keep the others from being elected.
	case seen.ServerK > desired && want.Omit.Has("R14"):
		return k, []RuleStep{{Kind: StepAlter, K: desired, Why: "not recorded first"}}
	case seen.ServerK > desired: // R14, R18
		return k, []RuleStep{
			newRecordStep(seen.Record, min(seen.Record.K, desired), seen.Record.Set, "R14: about to lower"),
			{Kind: StepAlter, K: desired, Why: fmt.Sprintf("%d of %d SYNCHRONIZED", synced, target)},
		}
	case seen.ServerK < desired && synced >= desired && want.Omit.Has("R15"):
		return k, []RuleStep{
			newRecordStep(seen.Record, desired, seen.Record.Set, "before it is in force"),
			{Kind: StepAlter, K: desired, Why: "recorded before"},
		}
	case seen.ServerK < desired && synced >= desired: // R15, first half
		return k, []RuleStep{{Kind: StepAlter, K: desired, Why: fmt.Sprintf("R15: %d SYNCHRONIZED", synced)}}
	case seen.Record.K < seen.ServerK && synced >= seen.ServerK: // R15, second half: in force and met
		return k, []RuleStep{newRecordStep(seen.Record, seen.ServerK, seen.Record.Set, "R15: in force and met")}
	case len(left) > 0 && now-k.LeavingSince >= joinGracePeriod: // R17
		remaining := seen.synchronousReplicas()
		if int32(len(seen.synchronizedAmong(remaining))) >= seen.Record.K || want.Omit.Has("R17") {
			return k, []RuleStep{
				newRecordStep(seen.Record, seen.Record.K, withoutMembers(seen.Record.Set, left), "R17: a replica left"),
			}
		}
	}

	return k, nil
}

func (k CommitRuleMemory) trackShortage(seen RuleSeen, short bool, now time.Duration) CommitRuleMemory {
	if seen.PromotedKnown && k.PromotedAt != seen.PromotedAt {
		k.Met = false
		k.PromotedAt = seen.PromotedAt
	}

	switch {
	case !short:
		k.Counting = false
		k.Short = 0
		k.Met = true
	case !k.Counting:
		k.Counting = true
		k.Short = now
	}

	return k
}

// trackUnlisted notes since when just these recorded members are missing on the server.
func (k CommitRuleMemory) trackUnlisted(left []string, now time.Duration) CommitRuleMemory {
	if names := strings.Join(left, " "); names != k.Leaving {
		k.Leaving = names
		k.LeavingSince = now
	}

	return k
}

// mayRelax tells whether a shortage has lasted long enough to lower k.
func (k CommitRuleMemory) mayRelax(want RuleWant, seen RuleSeen, now time.Duration) bool {
	if seen.PromotedKnown && !k.Met && !want.Omit.Has("at once") {
		return now-seen.PromotedAt >= secondariesGracePeriod
	}

	return k.Counting && now-k.Short >= want.RelaxAfter
}

// newRecordStep is a step that makes the record say so. It gets the next number when it says
// something new; a step that is repeated because its ALTER hangs is written under the old
// one, so that it is answered (R18) and yet differs from the record by nothing: a new
// number every round would make every other swap of the record lose forever (R1).
func newRecordStep(old ag.CommitRule, k int32, set []ag.Member, why string) RuleStep {
	next := ag.CommitRule{Number: old.Number, K: max(k, 0), Set: append([]ag.Member(nil), set...)}
	if next.K != old.K || !slices.Equal(next.Set, old.Set) {
		next.Number++
	}

	return RuleStep{Kind: StepRecord, Why: why, Rule: next}
}

// isStuckInMinority tells whether the server waits for a quorum with fewer than a majority of the voters connected, while
// the others are enough to elect a new primary. After a forced failover neither holds, and k is lowered without them.
func (s RuleSeen) isStuckInMinority() bool {
	voters := 0

	connected := 1
	electors := 0
	for _, c := range s.Configured {
		if c.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		if strings.EqualFold(c.Server, s.Self) {
			continue
		}

		if !containsServer(s.Disconnected, c.Server) {
			connected++
		}

		if !containsServer(s.Stale, c.Server) {
			electors++
		}
	}

	return s.Pending && connected <= voters/2 && electors > voters/2
}

// containsServer tells whether the list has this server; SQL Server shows names in either case.
func containsServer(list []string, server string) bool {
	return slices.ContainsFunc(list, func(name string) bool { return strings.EqualFold(name, server) })
}

// countStayingSynchronized counts the secondaries that are SYNCHRONIZED and are not about to stop.
func (s RuleSeen) countStayingSynchronized() int32 {
	n := int32(0)
	for _, name := range s.synchronizedAmong(s.synchronousReplicas()) {
		if !containsServer(s.Aside, name) {
			n++
		}
	}

	return n
}

// countRemainingSynchronous is how many synchronous replicas there are without those that leave.
func (s RuleSeen) countRemainingSynchronous() int {
	return len(slices.DeleteFunc(s.synchronousReplicas(), func(name string) bool { return containsServer(s.Leaving, name) }))
}

// EnoughWithoutAside: the value in force is met by those that stay.
func (s RuleSeen) EnoughWithoutAside() bool { return s.ServerK <= s.countStayingSynchronized() }

// synchronousReplicas lists the synchronous replicas of the server's configuration, the primary itself included.
func (s RuleSeen) synchronousReplicas() []string {
	var names []string
	for _, c := range s.Configured {
		if c.Mode == ag.ModeSynchronous {
			names = append(names, c.Server)
		}
	}

	return names
}

// synchronizedAmong lists those of the names that are SYNCHRONIZED secondaries.
func (s RuleSeen) synchronizedAmong(names []string) []string {
	var out []string
	for _, n := range names {
		if strings.EqualFold(n, s.Self) {
			continue
		}

		if containsServer(s.Synchronized, n) {
			out = append(out, n)
		}
	}

	return out
}

// compareWithRecord is the recorded set with those that joined, and those in it that the server no longer has.
func (s RuleSeen) compareWithRecord() (union []ag.Member, left []string) {
	union = append(union, s.Record.Set...)
	sync := s.synchronousReplicas()
	for _, n := range sync {
		if !slices.ContainsFunc(union, func(m ag.Member) bool { return strings.EqualFold(m.Replica, n) }) {
			union = append(union, ag.Member{Replica: strings.ToLower(n)})
		}
	}

	for _, m := range s.Record.Set {
		if !containsServer(sync, m.Replica) {
			left = append(left, m.Replica)
		}
	}

	return union, left
}

func withoutMembers(set []ag.Member, names []string) []ag.Member {
	var out []ag.Member
	for _, m := range set {
		if !slices.Contains(names, m.Replica) {
			out = append(out, m)
		}
	}

	return out
}
