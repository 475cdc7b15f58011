package change

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Without describes what happens to the group if one replica is taken away, according to the group's status.
type Without struct {
	// Primary is true if the replica is the primary. Headless is true if the group has no primary.
	Primary, Headless bool
	// Successors are the other replicas that can take over without data loss.
	Successors []string
	// LastCandidate is true if no replica could take over from the primary once this one is gone.
	LastCandidate bool
	// Synchronized is the number of synchronized secondaries that would remain. K is the number that each
	// commit waits for.
	Synchronized, K int
	// Voters is the number of replicas that vote on configuration changes. Left is the number of them
	// that would remain.
	Voters, Left int
	// Required is true if the operator never lowers K.
	Required bool
	// RelaxAfter is the number of seconds that commits wait before the operator lowers K.
	RelaxAfter int32
	// Leaving are the secondaries that do not count, because they are being removed.
	Leaving []string
}

// Judge computes the effect of taking one replica out of the group.
func Judge(g *v1alpha1.SQLServerAvailabilityGroup, replica string) Without {
	w := Without{
		Headless: g.Status.PrimaryReplica == "",
		Primary:  g.Status.PrimaryReplica == replica,
		Required: g.Spec.Durability == v1alpha1.DurabilityRequired ||
			g.Spec.RequiredSynchronizedSecondariesToCommit != nil,
		RelaxAfter: g.Spec.RelaxAfterSeconds,
		Leaving:    findLeavingSecondaries(g, replica),
	}
	if g.Status.CommitRule != nil {
		w.K = int(g.Status.CommitRule.K)
	}

	candidate := w.Primary
	for i := range g.Status.ReplicaStatuses {
		r := &g.Status.ReplicaStatuses[i]
		if slices.Contains(w.Leaving, r.Name) {
			continue
		}

		if r.AvailabilityMode != v1alpha1.AsynchronousCommit {
			w.Voters++
			if r.Name != replica && (r.Name == g.Status.PrimaryReplica || r.Connected) {
				w.Left++
			}
		}

		switch {
		case r.Name == replica:
			candidate = candidate || cluster.CouldTakeOver(r)
		case r.Name == g.Status.PrimaryReplica:
		default:
			if cluster.CouldTakeOver(r) {
				w.Successors = append(w.Successors, r.Name)
			}

			if IsSynchronized(r) && (r.AvailabilityMode == v1alpha1.SynchronousCommit || r.AvailabilityMode == "") {
				w.Synchronized++
			}
		}
	}

	left := len(w.Successors)
	if w.Primary {
		left-- // one successor becomes the primary
		w.Synchronized--
	}

	w.LastCandidate = candidate && left <= 0

	return w
}

// findLeavingSecondaries returns the secondaries that a scale-down can remove at any moment. It returns none if the
// removal may need the change of this replica to go on: the replica leaves too, is behind, or is the
// primary while the removal is blocked.
func findLeavingSecondaries(g *v1alpha1.SQLServerAvailabilityGroup, replica string) (names []string) {
	all := g.ReplicaNames()
	primary := g.Status.PrimaryReplica
	if s := StatusOf(g, replica); s == nil || !s.Ready || s.Fenced || g.Leaves(slices.Index(all, replica)) ||
		(replica != primary && (!s.Connected || len(s.Databases) > 0)) ||
		(replica == primary && Condition(g, v1alpha1.ConditionRollingChange).Reason == v1alpha1.ReasonScalingWaits) {
		return nil
	}

	for i, name := range all {
		if g.Leaves(i) && name != primary {
			names = append(names, name)
		}
	}

	return names
}

// IsSynchronized reports whether the replica has caught up as far as its mode requires. SynchronizationState
// alone does not tell:
// it leaves out a database that the replica does not have yet. The databases in the status are those that are behind.
func IsSynchronized(r *v1alpha1.ReplicaStatus) bool {
	switch {
	case r == nil || !r.Ready || r.Fenced || r.Outdated:
		return false
	case r.Role == "PRIMARY":
		return true
	case r.Role != "SECONDARY" || !r.Connected:
		return false
	case r.AvailabilityMode == v1alpha1.ConfigurationOnly:
		return true
	case len(r.Databases) > 0:
		return false
	case r.SynchronizationState == "SYNCHRONIZING":
		return r.AvailabilityMode == v1alpha1.AsynchronousCommit
	}

	return r.SynchronizationState == "SYNCHRONIZED" || r.SynchronizationState == "" // the group has no databases
}

// Stalls reports whether commits would wait for secondaries that are missing.
func (w Without) Stalls() bool { return !w.Headless && w.Synchronized < w.K }

// NoQuorum reports whether fewer than a majority of the voters would remain, so that the
// primary could not commit changes of its configuration. One of two voters is not a majority
// either; a group of two is judged by its last candidate instead.
func (w Without) NoQuorum() bool { return !w.Headless && w.Voters > 2 && w.Left < w.Voters/2+1 }

// Describe returns a sentence about the effect on writes, or "" if there is none.
func (w Without) Describe() string {
	if !w.Stalls() {
		return ""
	}

	text := fmt.Sprintf("commits wait for %d synchronized %s, and only %d would remain",
		w.K, humanize.Plural(w.K, "secondary", "secondaries"), max(w.Synchronized, 0))
	if len(w.Leaving) > 0 {
		text += " after the removal of " + strings.Join(w.Leaving, ", ")
	}

	if w.Required {
		return text + ": with durability Required, writes stop until enough are back"
	}

	return fmt.Sprintf("%s: writes wait up to %s, until the operator lowers that number",
		text, humanize.Seconds(int64(w.RelaxAfter)))
}

// Order returns the replicas in the order of a rolling restart: the secondaries by descending ordinal,
// then the primary.
func Order(g *v1alpha1.SQLServerAvailabilityGroup) []string {
	names := g.ReplicaNames()
	var out []string
	for _, asynchronous := range []bool{true, false} {
		for i, r := range slices.Backward(g.Replicas()) {
			if names[i] != g.Status.PrimaryReplica &&
				(r.AvailabilityMode == v1alpha1.AsynchronousCommit) == asynchronous {
				out = append(out, names[i])
			}
		}
	}

	if g.Status.PrimaryReplica != "" {
		out = append(out, g.Status.PrimaryReplica)
	}

	return out
}

// OrderText is the order as a sentence.
func OrderText(g *v1alpha1.SQLServerAvailabilityGroup) string {
	order := Order(g)
	if len(order) == 1 || g.Status.PrimaryReplica == "" {
		return strings.Join(order, ", then ")
	}

	last := len(order) - 1
	if g.RestartsInPlace(order[last]) != "" {
		return strings.Join(order, ", then ")
	}

	return strings.Join(order[:last], ", then ") + ", then a switchover, then " + order[last]
}

// AddFailoverGap says that a failover needs a synchronous secondary that restarts. It does unless every commit waits
// for two secondaries. A primary that hands over before it restarts is such a secondary too.
func AddFailoverGap(p *Plan, g *v1alpha1.SQLServerAvailabilityGroup, restarts []string) {
	rule := g.Status.CommitRule
	needed := func(name string) bool {
		return slices.Contains(rule.Set, name) && (name != g.Status.PrimaryReplica || g.RestartsInPlace(name) == "")
	}
	if rule != nil && len(rule.Set) > 1 && rule.K < 2 && slices.ContainsFunc(restarts, needed) {
		p.Add("failover",
			"if the primary fails while a synchronous secondary restarts, writes can stop until one of them is back")
	}
}
