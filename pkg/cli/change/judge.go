package change

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/steps"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// RemovalEffect describes what happens to the group if one replica is taken away, according to the group's status.
type RemovalEffect struct {
	// IsPrimary is true if the replica is the primary. Headless is true if the group has no primary.
	IsPrimary, GroupHasNoPrimary bool
	// Successors are the other replicas that can take over without data loss.
	Successors []string
	// LastCandidate is true if no replica could take over from the primary once this one is gone.
	LastCandidate bool
	// SynchronizedLeft is the number of synchronized secondaries that would remain. K is the number that each
	// commit waits for.
	SynchronizedLeft, RequiredSecondaries int
	// Voters is the number of replicas that vote on configuration changes. Left is the number of them
	// that would remain.
	Voters, VotersLeft int
	// DurabilityIsRequired is true if the operator never lowers K.
	DurabilityIsRequired bool
	// RelaxAfterSeconds is the number of seconds that commits wait before the operator lowers K.
	RelaxAfterSeconds int32
	// Leaving are the secondaries that do not count, because they are being removed.
	Leaving []string
}

// EffectOfRemoving predicts from the group's status what happens if one replica stops or is taken out: which replicas
// could take over, and whether enough remain for commits and for the quorum.
func EffectOfRemoving(group *v1alpha1.SQLServerAvailabilityGroup, replica string) RemovalEffect {
	effect := RemovalEffect{
		GroupHasNoPrimary: group.Status.PrimaryReplica == "",
		IsPrimary:         group.Status.PrimaryReplica == replica,
		DurabilityIsRequired: group.Spec.Durability == v1alpha1.DurabilityRequired ||
			group.Spec.RequiredSynchronizedSecondariesToCommit != nil,
		RelaxAfterSeconds: group.Spec.RelaxAfterSeconds,
		Leaving:           findLeavingSecondaries(group, replica),
	}
	if group.Status.CommitRule != nil {
		effect.RequiredSecondaries = int(group.Status.CommitRule.K)
	}

	// A candidate is a replica that is the primary or can become it without data loss.
	isCandidate := effect.IsPrimary
	for i := range group.Status.ReplicaStatuses {
		status := &group.Status.ReplicaStatuses[i]
		if slices.Contains(effect.Leaving, status.Name) {
			continue
		}

		// Asynchronous replicas do not vote.
		if status.AvailabilityMode != v1alpha1.AsynchronousCommit {
			effect.Voters++

			canVote := status.Name == group.Status.PrimaryReplica || status.Connected
			if status.Name != replica && canVote {
				effect.VotersLeft++
			}
		}

		switch {
		case status.Name == replica:
			isCandidate = isCandidate || cluster.CouldTakeOver(status)
		case status.Name == group.Status.PrimaryReplica:
			// The primary is neither a successor nor a synchronized secondary.
		default:
			if cluster.CouldTakeOver(status) {
				effect.Successors = append(effect.Successors, status.Name)
			}

			synchronous := status.AvailabilityMode == v1alpha1.SynchronousCommit || status.AvailabilityMode == ""
			if IsSynchronized(status) && synchronous {
				effect.SynchronizedLeft++
			}
		}
	}

	candidatesLeft := len(effect.Successors)
	if effect.IsPrimary {
		candidatesLeft-- // one successor becomes the primary
		effect.SynchronizedLeft--
	}

	effect.LastCandidate = isCandidate && candidatesLeft <= 0

	return effect
}

// findLeavingSecondaries returns the secondaries that a scale-down in progress can remove at any moment, so that a
// change to the given replica must not rely on them. It returns none if the scale-down may itself be waiting for that
// replica.
func findLeavingSecondaries(group *v1alpha1.SQLServerAvailabilityGroup, replica string) []string {
	if mayBlockScaleDown(group, replica) {
		return nil
	}

	var leaving []string
	for i, name := range group.ReplicaNames() {
		if group.Leaves(i) && name != group.Status.PrimaryReplica {
			leaving = append(leaving, name)
		}
	}

	return leaving
}

// mayBlockScaleDown reports whether a scale-down may be waiting for this replica: the replica is unavailable, is being
// removed itself, is a secondary that is behind, or is the primary while the removal is blocked.
func mayBlockScaleDown(group *v1alpha1.SQLServerAvailabilityGroup, replica string) bool {
	status := StatusOf(group, replica)
	if status == nil || !status.Ready || status.Fenced {
		return true
	}

	if group.Leaves(slices.Index(group.ReplicaNames(), replica)) {
		return true
	}

	if replica == group.Status.PrimaryReplica {
		return Condition(group, v1alpha1.ConditionRollingChange).Reason == v1alpha1.ReasonScalingWaits
	}

	// The status lists only the databases that are behind.
	return !status.Connected || len(status.Databases) > 0
}

// IsSynchronized reports whether a replica is ready and has caught up as far as its availability mode requires. A nil
// replica has not.
func IsSynchronized(replica *v1alpha1.ReplicaStatus) bool {
	return steps.CaughtUp(replica) && !replica.Outdated
}

// Stalls reports whether commits would wait after the removal, because fewer synchronized secondaries remain than each
// commit needs (K). It is false for a group without a primary (Headless).
func (e RemovalEffect) Stalls() bool {
	return !e.GroupHasNoPrimary && e.SynchronizedLeft < e.RequiredSecondaries
}

// NoQuorum reports whether less than a majority of the voters would be left, so that the primary could not change the
// group's configuration. It is false for a group without a primary (Headless). It is also false for two voters, where
// the loss of the last failover candidate is reported instead.
func (e RemovalEffect) NoQuorum() bool {
	return !e.GroupHasNoPrimary && e.Voters > 2 && e.VotersLeft < e.Voters/2+1
}

// Describe says for how long writes would wait after the removal of the replica, and why. It returns "" if they would
// not wait.
func (e RemovalEffect) Describe() string {
	if !e.Stalls() {
		return ""
	}

	text := fmt.Sprintf("commits wait for %d synchronized %s, and only %d would remain",
		e.RequiredSecondaries, humanize.Plural(e.RequiredSecondaries, "secondary", "secondaries"),
		max(e.SynchronizedLeft, 0))
	if len(e.Leaving) > 0 {
		text += " after the removal of " + strings.Join(e.Leaving, ", ")
	}

	if e.DurabilityIsRequired {
		return text + ": with durability Required, writes stop until enough are back"
	}

	return fmt.Sprintf("%s: writes wait up to %s, until the operator lowers that number",
		text, humanize.Seconds(int64(e.RelaxAfterSeconds)))
}

// RestartOrder returns the replicas in the order of a rolling restart: the asynchronous secondaries, then the other
// secondaries, each by descending ordinal, and then the primary.
func RestartOrder(group *v1alpha1.SQLServerAvailabilityGroup) []string {
	names := group.ReplicaNames()
	var order []string
	for _, asynchronous := range []bool{true, false} {
		for i, replica := range slices.Backward(group.Replicas()) {
			if names[i] != group.Status.PrimaryReplica &&
				(replica.AvailabilityMode == v1alpha1.AsynchronousCommit) == asynchronous {
				order = append(order, names[i])
			}
		}
	}

	if group.Status.PrimaryReplica != "" {
		order = append(order, group.Status.PrimaryReplica)
	}

	return order
}

// DescribeRestartOrder returns the order of a rolling restart as a phrase, with the switchover if there is one.
func DescribeRestartOrder(group *v1alpha1.SQLServerAvailabilityGroup) string {
	order := RestartOrder(group)
	if len(order) == 1 || group.Status.PrimaryReplica == "" {
		return strings.Join(order, ", then ")
	}

	last := len(order) - 1
	// A primary that restarts in place needs no switchover.
	if group.RestartsInPlace(order[last]) != "" {
		return strings.Join(order, ", then ")
	}

	return strings.Join(order[:last], ", then ") + ", then a switchover, then " + order[last]
}

// AddFailoverGap warns in the plan that a failure of the primary during these restarts could stop writes. An automatic
// failover may need the very secondary that is restarting, unless each commit waits for at least two secondaries.
func AddFailoverGap(plan *Plan, group *v1alpha1.SQLServerAvailabilityGroup, restarts []string) {
	rule := group.Status.CommitRule
	if rule == nil || len(rule.Set) <= 1 || rule.K >= 2 {
		return
	}

	// A primary that switches over before it restarts is a synchronous secondary by then.
	restartsAsSynchronousSecondary := func(name string) bool {
		return slices.Contains(rule.Set, name) &&
			(name != group.Status.PrimaryReplica || group.RestartsInPlace(name) == "")
	}
	if slices.ContainsFunc(restarts, restartsAsSynchronousSecondary) {
		plan.Add("failover",
			"if the primary fails while a synchronous secondary restarts, writes can stop until one of them is back")
	}
}
