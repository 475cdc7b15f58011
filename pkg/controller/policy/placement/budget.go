package placement

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// HoldLimit is how long evictions are blocked for one cause, or after the last progress of a [Rebuild].
// It is shorter than the time after which managed clusters abort the upgrade of a node that does not drain:
// 15 minutes on EKS, 30 on AKS.
const HoldLimit = 10 * time.Minute

// BudgetFacts holds the inputs of a group's disruption budget.
type BudgetFacts struct {
	Replicas int
	// Missing lists the replicas without a ready pod, and Behind the synchronous ones that cannot take over.
	Missing, Behind []string
	// Operation names the switchover or failover in progress, or is "".
	Operation string
	// SecondariesUnknown is true if no primary reports the state of the secondaries.
	SecondariesUnknown bool
	// HasPodOnDrainingNode is true if a ready pod is on a node that is being drained. LastSynchronizedAtRisk is true if
	// the next eviction can take the last replica that is synchronized.
	HasPodOnDrainingNode, LastSynchronizedAtRisk bool
	// Rebuild is set while only one replica is synchronized.
	Rebuild Rebuild
}

// Budget is what the PodDisruptionBudget of a group must say.
type Budget struct {
	MinAvailable int
	// Keep is true if the budget must stay as it is. MinAvailable is then not valid.
	Keep bool
	// WhyAllEvictionsBlocked is why the operator blocks all evictions, or "".
	WhyAllEvictionsBlocked string
	// WhyBlocked is why no ready pod can be evicted now, or "" if one can.
	WhyBlocked string
}

// Timers holds what the budget of one group remembers between passes. A new process starts with the zero value.
type Timers struct {
	// evictionsBlockedSince is when the time limit for blocking all evictions last started, or zero.
	evictionsBlockedSince time.Time
	// drainBlockedSince is since when missingCount missing replicas have blocked a drain, or zero.
	drainBlockedSince time.Time
	missingCount      int
	// lastRebuildPosition is the last Rebuild.Position.
	lastRebuildPosition string
}

// Budget returns the group's disruption budget, and updates the timers. Usually one pod may be evicted at a time, but
// none during a role change or while a synchronous replica catches up. Pod readiness alone would not do: a pod is ready
// before its replica can take over, so a node upgrade would evict the primary too early.
func (t *Timers) Budget(f BudgetFacts, now time.Time) Budget {
	// Both calls advance their timers, so both are always made.
	blockEvictions := t.shouldBlockEvictions(f, now)
	allowExtraEviction := t.shouldAllowExtraEviction(f, now)

	// Missing replicas have blocked a drain for HoldLimit, so one more pod may go.
	if allowExtraEviction {
		return Budget{MinAvailable: f.Replicas - len(f.Missing) - 1}
	}

	budget := Budget{MinAvailable: f.Replicas - 1}
	if blockEvictions {
		budget = blockingBudget(f)
	}

	if len(f.Missing) > 0 {
		budget.WhyBlocked = missingReplicasText(f)
	} else if budget.WhyAllEvictionsBlocked != "" {
		budget.WhyBlocked = budget.WhyAllEvictionsBlocked
	}

	return budget
}

// blockingBudget returns the disruption budget that allows no eviction, with the explanation. If the state of the
// secondaries is unknown and no operation is in progress, it asks to keep the existing budget instead.
func blockingBudget(f BudgetFacts) Budget {
	var why string
	switch {
	case f.Operation != "":
		why = "the operator holds evictions during the " + f.Operation
	case f.SecondariesUnknown:
		return Budget{
			MinAvailable: f.Replicas - 1,
			Keep:         true,
			WhyBlocked:   "no primary reports the state of the replicas, so the disruption budget stays as it is",
		}
	case len(f.Rebuild.Replicas) > 0:
		why = fmt.Sprintf("only one replica is synchronized: the operator holds evictions for the copies on %s, "+
			"until they catch up or make no progress for %s",
			humanize.Names(f.Rebuild.Replicas), humanize.Duration(HoldLimit))
	default:
		why = fmt.Sprintf(
			"the operator holds evictions until %s can take over, for at most %s after all pods are ready",
			humanize.Names(f.Behind), humanize.Age(HoldLimit),
		)
	}

	return Budget{MinAvailable: f.Replicas, WhyAllEvictionsBlocked: why}
}

// shouldBlockEvictions reports whether to block all evictions, and updates the timer for that. Evictions are blocked
// during an operation, while a secondary catches up, and while the state of the secondaries is unknown, but for at most
// HoldLimit.
func (t *Timers) shouldBlockEvictions(f BudgetFacts, now time.Time) bool {
	if len(f.Behind)+len(f.Rebuild.Replicas) == 0 && f.Operation == "" && !f.SecondariesUnknown {
		t.evictionsBlockedSince = time.Time{}
		return false
	}

	// Each progress of a rebuild starts the time again.
	if position := f.Rebuild.Position; position != "" && position != t.lastRebuildPosition {
		t.evictionsBlockedSince = now
		t.lastRebuildPosition = position
	}

	// The time does not run while a rebuild is busy, or while a missing pod blocks evictions anyway.
	if len(f.Missing) > 0 || t.evictionsBlockedSince.IsZero() || f.Rebuild.Busy {
		t.evictionsBlockedSince = now
	}

	return now.Sub(t.evictionsBlockedSince) < HoldLimit
}

// shouldAllowExtraEviction reports whether to allow an eviction although replicas are missing, and updates the timer
// for that. It allows one when they have blocked a drain for HoldLimit. Each further missing replica starts the time
// again, so that a drain cannot take one pod after the other.
func (t *Timers) shouldAllowExtraEviction(f BudgetFacts, now time.Time) bool {
	if !f.HasPodOnDrainingNode || len(f.Missing) == 0 || !f.canSpareReplica() {
		t.drainBlockedSince = time.Time{}
		return false
	}

	if t.drainBlockedSince.IsZero() || len(f.Missing) > t.missingCount {
		t.drainBlockedSince = now
	}

	t.missingCount = len(f.Missing)

	return now.Sub(t.drainBlockedSince) >= HoldLimit && f.Operation == ""
}

// canSpareReplica reports whether a synchronized replica still runs after one more eviction.
func (f BudgetFacts) canSpareReplica() bool {
	return !f.LastSynchronizedAtRisk && f.Replicas-len(f.Missing) > 1
}

// missingReplicasText explains that missing replicas block evictions, and whether that ends by itself.
func missingReplicasText(f BudgetFacts) string {
	text := humanize.Names(f.Missing) + " is not ready"
	if len(f.Missing) > 1 {
		text = humanize.Names(f.Missing) + " are not ready"
	}

	if !f.canSpareReplica() {
		return text + ", and the operator never allows the eviction of the last synchronized replica"
	}

	return fmt.Sprintf("%s; the operator allows another eviction after %s", text, humanize.Age(HoldLimit))
}
