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
	// DurabilityIsRequired is true if k must not be lowered for missing secondaries.
	DurabilityIsRequired bool
	// ExplicitK is the explicit number of required secondaries, or −1.
	ExplicitK int32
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
	// NotSuspended are the replicas that have all copies, none of them suspended.
	NotSuspended []string
	// IsConfigurationChangePending is true while a change of the group's configuration waits for its quorum.
	IsConfigurationChangePending bool
	// StaysAtZero is true if the server allows no required secondary: beside its witness, or in a basic group.
	StaysAtZero bool
	// IsRecovering is true while this server recovers a database of the group.
	IsRecovering bool
	// SteppingAside are the secondaries that are about to stop or leave, so commits must not depend on them. Leaving
	// are those among them that will no longer be synchronous.
	SteppingAside, Leaving []string
	// PromotedAt is when this server became PRIMARY. PromotedKnown is false if that was before this run.
	PromotedAt    time.Duration
	PromotedKnown bool
}

// CommitRuleMemory is what [CommitRuleMemory.Plan] remembers from one call to the next.
type CommitRuleMemory struct {
	// HasShortage is true while fewer secondaries are SYNCHRONIZED than k requires, which began at ShortageSince.
	HasShortage   bool
	ShortageSince time.Duration
	// WasMetSincePromotion is true if enough secondaries were SYNCHRONIZED at some time since the
	// promotion at PromotedAt.
	WasMetSincePromotion bool
	PromotedAt           time.Duration
	// UnlistedNames has the names of the recorded replicas that the server does not list, joined by spaces.
	// UnlistedSince is when that list last changed.
	UnlistedNames string
	UnlistedSince time.Duration
}

const (
	// secondariesGracePeriod is how long a new primary waits if it expects too few secondaries, before it continues
	// without them. Until k is met no client can read or write (Msg 988).
	secondariesGracePeriod = 500 * time.Millisecond
	// votersGracePeriod is how long a recovering new primary waits for the voters that it needs. A former primary can
	// refuse the role SECONDARY for this long (Msg 41104).
	votersGracePeriod = 90 * time.Second
	// expectedSecondariesGracePeriod is how long a primary waits for secondaries that are on their way (FG 17.6).
	expectedSecondariesGracePeriod = 90 * time.Second
	// joinGracePeriod is how long a replica that is recorded, but not listed by the server, counts as joining, because
	// the controller records a replica before it adds it (R16). After that time it counts as having left.
	joinGracePeriod = 60 * time.Second
)

// TargetK returns how many secondaries must have each commit (k) in a healthy group. That is the spec's number, if it
// has one. Otherwise it is half of the synchronous replicas: 1 for two or three, 2 for four or five. It never exceeds
// the number of secondaries. synchronousCount includes the primary.
func TargetK(spec RuleSpec, synchronousCount int) int32 {
	secondaries := int32(max(synchronousCount-1, 0))
	if spec.ExplicitK >= 0 { // -1 means that the spec has no number.
		return min(spec.ExplicitK, secondaries)
	}

	half := int32(synchronousCount / 2)

	return min(max(1, half), secondaries)
}

// Plan returns the updated memory, and the next steps that bring the commit rule closer to the spec. It returns no
// steps if nothing can or must change now. Only the primary that holds the Lease calls it.
//
// The rule exists twice: the server applies it, and the Lease has a record of it. A failover relies on the record,
// which must therefore never claim more copies of a commit than exist (R14–R19). So k is lowered first in the Lease,
// but raised first on the server.
func (m CommitRuleMemory) Plan(
	spec RuleSpec,
	observed RuleObservation,
	now time.Duration,
) (CommitRuleMemory, []RuleStep) {
	allMembers, unlisted := observed.compareWithRecord()
	targetK := TargetK(spec, observed.countRemainingSynchronous())
	if observed.StaysAtZero {
		targetK = min(targetK, observed.ServerK)
	}

	synchronized := observed.countStayingSynchronized()

	hasShortage := synchronized < max(targetK, observed.ServerK)
	m = m.trackShortage(observed, hasShortage, now)
	m = m.trackUnlisted(unlisted, now)

	// A synchronous replica must be recorded before it joins (R16). If the server has one that is not, record it now.
	if len(allMembers) > len(observed.Record.Members) && !spec.Omit.Has(ag.RuleRecordBeforeJoining) {
		return m, []RuleStep{
			newRecordStep(observed.Record, min(observed.Record.RequiredSecondaries, observed.ServerK), allMembers,
				"R16: a synchronous replica joined"),
		}
	}

	// If a person or an old configuration has lowered the server's k, the record must follow (R19).
	if observed.ServerK < observed.Record.RequiredSecondaries && !spec.Omit.Has(ag.RuleLeaseFollowsLowerK) {
		return m, []RuleStep{
			newRecordStep(observed.Record, observed.ServerK, observed.Record.Members,
				"R19: the server's value is below the record"),
		}
	}

	desiredK := m.chooseK(spec, observed, targetK, now)
	// A change that waits for its quorum may be an earlier lowering, which takes effect when a secondary returns.
	isInForceAndMet := synchronized >= observed.ServerK && !observed.IsConfigurationChangePending

	switch {
	case observed.ServerK > desiredK:
		// This also lowers a k that the group can never meet, whatever the durability.
		why := fmt.Sprintf("%d of %d SYNCHRONIZED", synchronized, targetK)
		return m, planLowering(spec, observed, desiredK, why)
	case observed.ServerK < desiredK && synchronized >= desiredK:
		return m, planRaising(spec, observed, desiredK, fmt.Sprintf("R15: %d SYNCHRONIZED", synchronized))
	case observed.Record.RequiredSecondaries < observed.ServerK && isInForceAndMet:
		// The record is raised only after the server has the higher k, and enough secondaries meet it (R15).
		return m, []RuleStep{
			newRecordStep(observed.Record, observed.ServerK, observed.Record.Members, "R15: in force and met"),
		}
	// A recorded replica that the server has not listed for this long is not about to join. It has left.
	case len(unlisted) > 0 && now-m.UnlistedSince >= joinGracePeriod:
		return m, planRemoval(spec, observed, unlisted)
	}

	return m, nil
}

// chooseK returns the k that the server should have now. That is targetK, the k of a healthy group, unless too few
// secondaries are synchronized and the spec allows commits to continue without them.
func (m CommitRuleMemory) chooseK(spec RuleSpec, observed RuleObservation, targetK int32, now time.Duration) int32 {
	synchronized := observed.countStayingSynchronized()

	hasExplicitK := spec.ExplicitK >= 0

	isFixedBySpec := spec.DurabilityIsRequired || hasExplicitK
	if isFixedBySpec || synchronized >= targetK {
		return targetK
	}

	// The two counts differ if a synchronized secondary has announced that it stops. Then k is lowered at once.
	isSecondaryStopping := synchronized < int32(len(observed.synchronizedAmong(observed.synchronousReplicas())))
	if isSecondaryStopping || m.hasWaitedLongEnoughToLowerK(spec, observed, now) {
		return synchronized
	}

	// The missing secondaries may still return. Keep the server's k, within synchronized and targetK.
	return max(min(observed.ServerK, targetK), synchronized)
}

// planLowering returns the steps that lower k: first in the Lease's record, and then on the server (R14, R18). In the
// other order, a failover in between would count on more copies of a commit than exist.
func planLowering(spec RuleSpec, observed RuleObservation, k int32, why string) []RuleStep {
	if observed.isStuckInMinority() {
		// This primary is cut off from most replicas, so its ALTER would only wait for a quorum. And a lower k in the
		// Lease would keep the operator from promoting one of the other replicas.
		return nil
	}

	// Only tests take this branch, to show what the unsafe order does.
	if spec.Omit.Has(ag.RuleLowerKInLeaseFirst) {
		return []RuleStep{{Kind: StepAlter, K: k, Why: "not recorded first"}}
	}

	return []RuleStep{
		newRecordStep(observed.Record, min(observed.Record.RequiredSecondaries, k), observed.Record.Members,
			"R14: about to lower"),
		{Kind: StepAlter, K: k, Why: why},
	}
}

// planRaising returns the step that raises k on the server. The Lease follows in a later plan, so that it never claims
// more copies of a commit than exist (R15).
func planRaising(spec RuleSpec, observed RuleObservation, k int32, why string) []RuleStep {
	// Only tests take this branch, to show what the unsafe order does.
	if spec.Omit.Has(ag.RuleRaiseKOnServerFirst) {
		return []RuleStep{
			newRecordStep(observed.Record, k, observed.Record.Members, "before it is in force"),
			{Kind: StepAlter, K: k, Why: "recorded before"},
		}
	}

	return []RuleStep{{Kind: StepAlter, K: k, Why: why}}
}

// planRemoval returns the step that takes departed replicas out of the commit rule in the Lease. It returns nil until
// the remaining secondaries meet the recorded k by themselves (R17).
func planRemoval(spec RuleSpec, observed RuleObservation, departed []string) []RuleStep {
	synchronized := int32(len(observed.synchronizedAmong(observed.synchronousReplicas())))
	if synchronized < observed.Record.RequiredSecondaries && !spec.Omit.Has(ag.RuleLeaveBeforeRemoval) {
		return nil
	}

	remaining := withoutMembers(observed.Record.Members, departed)

	return []RuleStep{
		newRecordStep(observed.Record, observed.Record.RequiredSecondaries, remaining, "R17: a replica left"),
	}
}

// trackShortage records since when too few secondaries are synchronized, and whether there have been enough at any
// time since the last promotion.
func (m CommitRuleMemory) trackShortage(
	observed RuleObservation,
	hasShortage bool,
	now time.Duration,
) CommitRuleMemory {
	isNewPromotion := observed.PromotedKnown && m.PromotedAt != observed.PromotedAt
	if isNewPromotion {
		m.WasMetSincePromotion = false
		m.PromotedAt = observed.PromotedAt
	}

	switch {
	case !hasShortage:
		m.HasShortage = false
		m.ShortageSince = 0
		m.WasMetSincePromotion = true
	case !m.HasShortage:
		m.HasShortage = true
		m.ShortageSince = now // The shortage begins now.
	}

	return m
}

// trackUnlisted remembers since when the same replicas have been in the Lease's commit rule, but not in the server's
// configuration. Such a replica is either about to join or has left, and only the elapsed time tells which.
func (m CommitRuleMemory) trackUnlisted(unlisted []string, now time.Duration) CommitRuleMemory {
	if names := strings.Join(unlisted, " "); names != m.UnlistedNames {
		m.UnlistedNames = names
		m.UnlistedSince = now
	}

	return m
}

// hasWaitedLongEnoughToLowerK reports whether too few secondaries have been synchronized for long enough to lower k. A
// primary waits longest for secondaries that are on their way. Without those, a new primary waits only briefly, because
// its databases are unavailable until then.
func (m CommitRuleMemory) hasWaitedLongEnoughToLowerK(spec RuleSpec, observed RuleObservation, now time.Duration) bool {
	// PromotedKnown is false if the server became primary before this instance manager started.
	isNew := observed.PromotedKnown && !m.WasMetSincePromotion && !spec.Omit.Has(ag.RuleNewPrimaryLowersKPromptly)

	since, wait := m.ShortageSince, spec.RelaxAfter
	if isNew {
		since, wait = observed.PromotedAt, observed.gracePeriodAfterPromotion()
	}

	if observed.expectsEnoughSecondaries(isNew) {
		wait = max(wait, expectedSecondariesGracePeriod)
	}

	return (isNew || m.HasShortage) && now-since >= wait
}

// expectsEnoughSecondaries reports whether a group of three or more will meet the server's k without a replica that has
// failed. A secondary counts if it is connected, and can receive log for all databases. A new primary has yet to
// connect, so it also counts the secondaries that took part in its election.
func (s RuleObservation) expectsEnoughSecondaries(isNewPrimary bool) bool {
	const smallestGroup = 3

	synchronous := s.synchronousReplicas()
	expected := int32(0)

	for _, name := range synchronous {
		isOnItsWay := !containsServer(s.Disconnected, name) && containsServer(s.NotSuspended, name)
		isAboutToFollow := isNewPrimary && !containsServer(s.Stale, name)
		staysSecondary := !strings.EqualFold(name, s.Self) && !containsServer(s.SteppingAside, name)

		if staysSecondary && (isOnItsWay || isAboutToFollow) {
			expected++
		}
	}

	return len(synchronous) >= smallestGroup && expected >= s.ServerK
}

// newRecordStep returns a step that replaces the commit rule in the Lease with one that has this k and these members.
func newRecordStep(currentRule ag.CommitRule, k int32, members []ag.Member, why string) RuleStep {
	nextRule := ag.CommitRule{
		Number:              currentRule.Number,
		RequiredSecondaries: max(k, 0),
		Members:             append([]ag.Member(nil), members...),
	}
	// The version number rises only if the rule changes. While an ALTER hangs, this step is repeated again and again
	// (R18). A new number each time would make the compare-and-swap of every other writer fail (R1).
	if nextRule.RequiredSecondaries != currentRule.RequiredSecondaries ||
		!slices.Equal(nextRule.Members, currentRule.Members) {
		nextRule.Number++
	}

	return RuleStep{Kind: StepRecord, Why: why, Rule: nextRule}
}

// isStuckInMinority reports whether this primary waits for a quorum that it cannot get, while the other voters are
// enough to replace it. An example is a primary of three replicas that has lost both secondaries.
//
// Stale replicas cannot replace it. So the result is false after a forced failover, which makes the others stale.
func (s RuleObservation) isStuckInMinority() bool {
	voters := s.countVoters()
	othersCanElect := voters.isMajority(voters.eligibleOthers)

	return s.IsConfigurationChangePending && !voters.isMajority(voters.connected) && othersCanElect
}

// gracePeriodAfterPromotion returns how long this new primary waits for its secondaries before it lowers k.
//
// Without a majority, the ALTER can hang until the write lease expires, and a running recovery then starts over. So a
// recovering primary waits longer for voters that are expected. A stale one is not: it has just failed.
func (s RuleObservation) gracePeriodAfterPromotion() time.Duration {
	voters := s.countVoters()

	expectsMajority := !voters.isMajority(voters.connected) && voters.isMajority(voters.eligibleOthers+1)
	if s.IsRecovering && expectsMajority {
		return votersGracePeriod
	}

	return secondariesGracePeriod
}

// voterCounts counts the replicas that vote on a change of the group's configuration.
type voterCounts struct {
	// all and connected include this server.
	all, connected int
	// eligibleOthers counts the other voters that are not stale.
	eligibleOthers int
}

func (c voterCounts) isMajority(count int) bool { return count > c.all/2 }

// countVoters counts the voters in the server's configuration.
func (s RuleObservation) countVoters() voterCounts {
	voters := voterCounts{connected: 1}

	for _, replica := range s.Configured {
		if replica.Mode == ag.ModeAsynchronous {
			continue
		}

		voters.all++

		if strings.EqualFold(replica.Server, s.Self) {
			continue
		}

		if !containsServer(s.Disconnected, replica.Server) {
			voters.connected++
		}

		if !containsServer(s.Stale, replica.Server) {
			voters.eligibleOthers++
		}
	}

	return voters
}

// containsServer reports whether the list has this server. It ignores case, because SQL Server shows names in either
// case.
func containsServer(list []string, server string) bool {
	return slices.ContainsFunc(list, func(name string) bool { return strings.EqualFold(name, server) })
}

// countStayingSynchronized counts the secondaries that are SYNCHRONIZED and are not about to stop.
func (s RuleObservation) countStayingSynchronized() int32 {
	n := int32(0)
	for _, name := range s.synchronizedAmong(s.synchronousReplicas()) {
		if !containsServer(s.SteppingAside, name) {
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

// IsMetWithoutStopping reports whether enough secondaries are synchronized for the server's k, not counting those that
// are about to stop. Commits then do not stall when those stop.
func (s RuleObservation) IsMetWithoutStopping() bool {
	return s.ServerK <= s.countStayingSynchronized()
}

// synchronousReplicas lists the synchronous replicas of the server's configuration, the primary itself included.
func (s RuleObservation) synchronousReplicas() []string {
	var names []string
	for _, replica := range s.Configured {
		if replica.Mode == ag.ModeSynchronous {
			names = append(names, replica.Server)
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

// withoutMembers returns the members of a commit rule without the named replicas.
func withoutMembers(members []ag.Member, names []string) []ag.Member {
	var remaining []ag.Member
	for _, member := range members {
		if !slices.Contains(names, member.Replica) {
			remaining = append(remaining, member)
		}
	}

	return remaining
}
