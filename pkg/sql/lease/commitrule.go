package lease

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The kinds of steps that change the commit rule.
const (
	// StepRecord writes Rule to the Lease, by a compare-and-swap from a fresh read. It counts only when the API server
	// has confirmed it (R18), and is sent even if it changes nothing.
	StepRecord StepKind = "Record"
	// StepAlter sets REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT to K on the local server.
	StepAlter StepKind = "Alter"
)

// StepKind says whether a [RuleStep] changes the Lease or the server.
type StepKind string

// RuleStep is one step of a plan that changes the commit rule. The steps run in order. The first failure ends the plan,
// and the next plan starts from fresh readings.
type RuleStep struct {
	Kind StepKind
	Rule ag.CommitRule
	K    int32
	Why  string
}

// String returns one line for logs.
func (s RuleStep) String() string {
	if s.Kind == StepAlter {
		return fmt.Sprintf("alter k=%d: %s", s.K, s.Why)
	}

	return fmt.Sprintf("record k=%d of [%s]: %s", s.Rule.RequiredSecondaries, strings.Join(s.Rule.Names(), " "), s.Why)
}

// RuleSpec is what the spec says about the commit rule.
type RuleSpec struct {
	// Required is true if k must not be lowered for missing secondaries.
	Required bool
	// K is the explicit number of required secondaries, or −1.
	K int32
	// RelaxAfter is how long a secondary can be missing before k is lowered.
	RelaxAfter time.Duration
	// Omit turns safety rules off. It is empty except in tests that show why a rule is needed.
	Omit ag.Omit
}

// RuleObservation is the input of one plan. The primary's instance manager has just read all of it: Record and Stale
// from the Lease, and the state of the replicas from its own server.
type RuleObservation struct {
	Record ag.CommitRule
	// ServerK is the k that the server applies.
	ServerK int32
	// Self is the name of this replica.
	Self string
	// Configured are the replicas that the server lists.
	Configured []ag.ConfiguredReplica
	// Synchronized are the synchronous secondaries whose databases the primary sees all as SYNCHRONIZED.
	Synchronized []string
	// Disconnected are the replicas without a connection to this server. Stale are the replicas that the Lease excludes
	// from elections.
	Disconnected, Stale []string
	// Pending is true while a change of the group's configuration waits for its quorum.
	Pending bool
	// Aside are the secondaries that are about to stop or leave, so commits must not depend on them. Leaving are those
	// among them that will no longer be synchronous.
	Aside, Leaving []string
	// PromotedAt is when this server became PRIMARY. PromotedKnown is false if that was before this run.
	PromotedAt    time.Duration
	PromotedKnown bool
}

// CommitRuleMemory is what [CommitRuleMemory.Plan] remembers from one call to the next.
type CommitRuleMemory struct {
	// Counting is true while fewer secondaries are SYNCHRONIZED than k requires, and Short is when that began.
	Counting bool
	Short    time.Duration
	// Met is true if enough secondaries were SYNCHRONIZED at some time since the promotion at PromotedAt.
	Met        bool
	PromotedAt time.Duration
	// Leaving has the names of the recorded replicas that the server does not list, joined by spaces. LeavingSince is
	// when that list last changed.
	Leaving      string
	LeavingSince time.Duration
}

const (
	// secondariesGracePeriod is how long a new primary waits for its secondaries before it continues without them. They
	// may take minutes to return (FG 4.6), and until k is met no client can read or write (Msg 988).
	secondariesGracePeriod = 500 * time.Millisecond
	// joinGracePeriod is how long a replica that is recorded, but not listed by the server, counts as joining, because
	// the controller records a replica before it adds it (R16). After that time it counts as having left.
	joinGracePeriod = 60 * time.Second
)

// TargetK returns how many secondaries must have each commit (k) in a healthy group. synchronousCount includes the
// primary. The result is the spec's number, or half of synchronousCount if the spec has none (want.K is -1): 1 for two
// or three replicas, 2 for four or five. It never exceeds the number of secondaries.
func TargetK(want RuleSpec, synchronousCount int) int32 {
	secondaries := int32(max(synchronousCount-1, 0))
	if want.K >= 0 {
		return min(want.K, secondaries)
	}

	half := int32(synchronousCount / 2)

	return min(max(1, half), secondaries)
}

// Plan returns the updated memory, and the steps that bring the commit rule closer to the spec. The commit rule is k
// and the list of synchronous replicas. The server applies it (seen.ServerK), and the Lease has a record of it
// (seen.Record). Plan returns no steps if nothing can or must change now. Only the primary that holds the Lease calls
// it.
//
// A failover relies on the record, so the record must never claim more copies of a commit than exist (R14–R19). That is
// why k is lowered first in the Lease, but raised first on the server.
func (m CommitRuleMemory) Plan(want RuleSpec, seen RuleObservation, now time.Duration) (CommitRuleMemory, []RuleStep) {
	members, unlisted := seen.compareWithRecord()
	targetK := TargetK(want, seen.countRemainingSynchronous())
	synchronized := seen.countStayingSynchronized()

	hasShortage := synchronized < max(targetK, seen.ServerK)
	m = m.trackShortage(seen, hasShortage, now)
	m = m.trackUnlisted(unlisted, now)

	// A synchronous replica must be recorded before it joins (R16). If the server has one that is not, record it now.
	if len(members) > len(seen.Record.Members) && !want.Omit.Has(ag.RuleRecordBeforeJoining) {
		return m, []RuleStep{
			newRecordStep(seen.Record, min(seen.Record.RequiredSecondaries, seen.ServerK), members,
				"R16: a synchronous replica joined"),
		}
	}

	// If a person or an old configuration has lowered the server's k, the record must follow (R19).
	if seen.ServerK < seen.Record.RequiredSecondaries && !want.Omit.Has(ag.RuleLeaseFollowsLowerK) {
		return m, []RuleStep{
			newRecordStep(seen.Record, seen.ServerK, seen.Record.Members,
				"R19: the server's value is below the record"),
		}
	}

	desiredK := m.chooseK(want, seen, targetK, now)

	switch {
	case seen.ServerK > desiredK:
		// This also lowers a k that the group can never meet, whatever the durability.
		why := fmt.Sprintf("%d of %d SYNCHRONIZED", synchronized, targetK)
		return m, planLowering(want, seen, desiredK, why)
	case seen.ServerK < desiredK && synchronized >= desiredK:
		return m, planRaising(want, seen, desiredK, fmt.Sprintf("R15: %d SYNCHRONIZED", synchronized))
	case seen.Record.RequiredSecondaries < seen.ServerK && synchronized >= seen.ServerK:
		// The record is raised only after the server has the higher k, and enough secondaries meet it (R15).
		return m, []RuleStep{newRecordStep(seen.Record, seen.ServerK, seen.Record.Members, "R15: in force and met")}
	// A recorded replica that the server has not listed for this long is not about to join. It has left.
	case len(unlisted) > 0 && now-m.LeavingSince >= joinGracePeriod:
		return m, planRemoval(want, seen, unlisted)
	}

	return m, nil
}

// chooseK returns the k that the server should have now. That is targetK, the k of a healthy group, unless too few
// secondaries are synchronized and the spec allows commits to continue without them.
func (m CommitRuleMemory) chooseK(want RuleSpec, seen RuleObservation, targetK int32, now time.Duration) int32 {
	synchronized := seen.countStayingSynchronized()

	isFixedBySpec := want.Required || want.K >= 0
	if isFixedBySpec || synchronized >= targetK {
		return targetK
	}

	// The two counts differ if a synchronized secondary has announced that it stops. Then k is lowered at once.
	isSecondaryStopping := synchronized < int32(len(seen.synchronizedAmong(seen.synchronousReplicas())))
	if isSecondaryStopping || m.mayRelax(want, seen, now) {
		return synchronized
	}

	// The missing secondaries may still return. Keep the server's k, within synchronized and targetK.
	return max(min(seen.ServerK, targetK), synchronized)
}

// planLowering returns the steps that lower k: first in the Lease's record, and then on the server (R14, R18). In the
// other order, a failover in between would count on more copies of a commit than exist. want.Omit is empty except in
// tests.
func planLowering(want RuleSpec, seen RuleObservation, k int32, why string) []RuleStep {
	if seen.isStuckInMinority() && !want.Omit.Has(ag.FeatureKeepKInMinority) {
		// This primary is cut off from most replicas, so its ALTER would only wait for a quorum. And a lower k in the
		// Lease would keep the operator from promoting one of the other replicas.
		return nil
	}

	if want.Omit.Has(ag.RuleLowerKInLeaseFirst) {
		return []RuleStep{{Kind: StepAlter, K: k, Why: "not recorded first"}}
	}

	return []RuleStep{
		newRecordStep(seen.Record, min(seen.Record.RequiredSecondaries, k), seen.Record.Members, "R14: about to lower"),
		{Kind: StepAlter, K: k, Why: why},
	}
}

// planRaising returns the step that raises k on the server. The Lease follows in a later plan, so that it never claims
// more copies of a commit than exist (R15).
func planRaising(want RuleSpec, seen RuleObservation, k int32, why string) []RuleStep {
	// Only tests take this branch, to show what the unsafe order does.
	if want.Omit.Has(ag.RuleRaiseKOnServerFirst) {
		return []RuleStep{
			newRecordStep(seen.Record, k, seen.Record.Members, "before it is in force"),
			{Kind: StepAlter, K: k, Why: "recorded before"},
		}
	}

	return []RuleStep{{Kind: StepAlter, K: k, Why: why}}
}

// planRemoval returns the step that removes from the record the replicas that have left the group. It returns nil
// until the remaining secondaries meet the recorded k by themselves (R17).
func planRemoval(want RuleSpec, seen RuleObservation, departed []string) []RuleStep {
	synchronized := int32(len(seen.synchronizedAmong(seen.synchronousReplicas())))
	if synchronized < seen.Record.RequiredSecondaries && !want.Omit.Has(ag.RuleLeaveBeforeRemoval) {
		return nil
	}

	remaining := withoutMembers(seen.Record.Members, departed)

	return []RuleStep{newRecordStep(seen.Record, seen.Record.RequiredSecondaries, remaining, "R17: a replica left")}
}

// trackShortage records since when too few secondaries are synchronized, and whether there have been enough at any
// time since the last promotion.
func (m CommitRuleMemory) trackShortage(seen RuleObservation, hasShortage bool, now time.Duration) CommitRuleMemory {
	isNewPromotion := seen.PromotedKnown && m.PromotedAt != seen.PromotedAt
	if isNewPromotion {
		m.Met = false
		m.PromotedAt = seen.PromotedAt
	}

	switch {
	case !hasShortage:
		m.Counting = false
		m.Short = 0
		m.Met = true
	case !m.Counting:
		m.Counting = true
		m.Short = now // The shortage begins now.
	}

	return m
}

// trackUnlisted remembers the replicas that the Lease records but the server does not list (m.Leaving). Any change of
// that list restarts the time after which they count as having left the group.
func (m CommitRuleMemory) trackUnlisted(unlisted []string, now time.Duration) CommitRuleMemory {
	if names := strings.Join(unlisted, " "); names != m.Leaving {
		m.Leaving = names
		m.LeavingSince = now
	}

	return m
}

// mayRelax reports whether too few secondaries have been synchronized for long enough to lower k. A new primary that
// has never had enough of them waits only briefly, because its databases are unavailable until then.
func (m CommitRuleMemory) mayRelax(want RuleSpec, seen RuleObservation, now time.Duration) bool {
	// PromotedKnown is false if the server became primary before this instance manager started.
	isUnmetSincePromotion := seen.PromotedKnown && !m.Met
	if isUnmetSincePromotion && !want.Omit.Has(ag.RuleNewPrimaryLowersKPromptly) {
		return now-seen.PromotedAt >= secondariesGracePeriod
	}

	// Counting is true during a shortage of synchronized secondaries, and Short is when that shortage began.
	return m.Counting && now-m.Short >= want.RelaxAfter
}

// newRecordStep returns a step that writes k and the synchronous replicas (members) to the Lease, in place of old.
func newRecordStep(old ag.CommitRule, k int32, members []ag.Member, why string) RuleStep {
	next := ag.CommitRule{
		Number:              old.Number,
		RequiredSecondaries: max(k, 0),
		Members:             append([]ag.Member(nil), members...),
	}
	// The rule's version number rises only if the rule changes. While an ALTER hangs, every plan repeats this step,
	// because the API server must confirm it each time (R18). A new number each time would make every other writer's
	// compare-and-swap of the Lease fail forever (R1).
	if next.RequiredSecondaries != old.RequiredSecondaries || !slices.Equal(next.Members, old.Members) {
		next.Number++
	}

	return RuleStep{Kind: StepRecord, Why: why, Rule: next}
}

// isStuckInMinority reports whether this primary is cut off from a majority that could replace it. The voters are the
// synchronous replicas and the witness. An example is a primary of three replicas that has lost both secondaries.
//
// After a forced failover, the replicas that were left behind are stale. The result is then false, so that k is lowered
// without them.
func (s RuleObservation) isStuckInMinority() bool {
	voters := 0
	connected := 1 // this server
	electors := 0  // the other voters that are not stale

	for _, replica := range s.Configured {
		if replica.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		if strings.EqualFold(replica.Server, s.Self) {
			continue
		}

		if !containsServer(s.Disconnected, replica.Server) {
			connected++
		}

		if !containsServer(s.Stale, replica.Server) {
			electors++
		}
	}

	isInMinority := connected <= voters/2
	othersCanElect := electors > voters/2

	// Pending is true while a change of the group's configuration waits for its quorum.
	return s.Pending && isInMinority && othersCanElect
}

// containsServer reports whether the list has this server. It ignores case, because SQL Server shows names in either
// case.
func containsServer(list []string, server string) bool {
	return slices.ContainsFunc(list, func(name string) bool { return strings.EqualFold(name, server) })
}

// countStayingSynchronized counts the secondaries that are SYNCHRONIZED and are not about to stop (s.Aside).
func (s RuleObservation) countStayingSynchronized() int32 {
	n := int32(0)
	for _, name := range s.synchronizedAmong(s.synchronousReplicas()) {
		if !containsServer(s.Aside, name) {
			n++
		}
	}

	return n
}

// countRemainingSynchronous counts the synchronous replicas that are not leaving, including the primary.
func (s RuleObservation) countRemainingSynchronous() int {
	return len(slices.DeleteFunc(s.synchronousReplicas(), func(name string) bool {
		return containsServer(s.Leaving, name)
	}))
}

// IsMetWithoutStopping reports whether the server's k is met without the secondaries that are about to stop.
func (s RuleObservation) IsMetWithoutStopping() bool {
	return s.ServerK <= s.countStayingSynchronized()
}

// synchronousReplicas lists the synchronous replicas of the server's configuration, the primary itself included.
func (s RuleObservation) synchronousReplicas() []string {
	var names []string
	for _, c := range s.Configured {
		if c.Mode == ag.ModeSynchronous {
			names = append(names, c.Server)
		}
	}

	return names
}

// synchronizedAmong returns those of the named replicas that are SYNCHRONIZED secondaries.
func (s RuleObservation) synchronizedAmong(names []string) []string {
	var synchronized []string
	for _, name := range names {
		if !strings.EqualFold(name, s.Self) && containsServer(s.Synchronized, name) {
			synchronized = append(synchronized, name)
		}
	}

	return synchronized
}

// compareWithRecord compares the server's synchronous replicas with those in the Lease. It returns the union of both,
// and the recorded replicas that the server does not list.
func (s RuleObservation) compareWithRecord() (union []ag.Member, unlisted []string) {
	synchronous := s.synchronousReplicas()

	union = append(union, s.Record.Members...)
	for _, name := range synchronous {
		if !slices.ContainsFunc(union, func(m ag.Member) bool { return strings.EqualFold(m.Replica, name) }) {
			union = append(union, ag.Member{Replica: strings.ToLower(name)})
		}
	}

	for _, member := range s.Record.Members {
		if !containsServer(synchronous, member.Replica) {
			unlisted = append(unlisted, member.Replica)
		}
	}

	return union, unlisted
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
