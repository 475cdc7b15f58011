package readers

import (
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// LabelsSettle is how long the pods must have had the label serves-reads before a Service from an earlier
// release selects by it. Kubernetes processes pods and Services separately, so a Service that changed
// first would briefly have no endpoints.
const LabelsSettle = 5 * time.Second

// history is the routing history of one group. A new operator process has none: it keeps the replicas that serve, and
// treats the other secondaries as unfit until that moment.
type history struct {
	// unfitAt holds when each pod was last seen unable to serve reads. It is nil before the first pass.
	unfitAt map[types.UID]time.Time
	// labeledAt is when the pods first had the chosen labels, or zero.
	labeledAt time.Time
	// hasReturningSecondary is true if a secondary is fit again, and waits for ReturnsAfter.
	hasReturningSecondary bool
}

// Memory holds the routing history of all groups. The zero value is ready to use, and it is safe for concurrent use on
// different groups.
type Memory struct {
	mu     sync.Mutex
	groups map[types.UID]history
}

func (m *Memory) historyOf(group types.UID) history {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.groups[group]
}

func (m *Memory) storeHistory(group types.UID, current history) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.groups == nil {
		m.groups = map[types.UID]history{}
	}

	m.groups[group] = current
}

// Forget drops the history of a deleted group.
func (m *Memory) Forget(group types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.groups, group)
}

// Settled reports whether a group's pods have had their label serves-reads for LabelsSettle. Only then may a Service
// begin to select by that label, or it would briefly have no endpoints.
func (m *Memory) Settled(group types.UID, now time.Time) bool {
	labeledAt := m.historyOf(group).labeledAt
	return !labeledAt.IsZero() && now.Sub(labeledAt) >= LabelsSettle
}

// HasReturningSecondary reports whether a secondary can serve reads again and only waits for ReturnsAfter to pass. The
// result of PlanLabels then changes with time alone.
func (m *Memory) HasReturningSecondary(group types.UID) bool {
	return m.historyOf(group).hasReturningSecondary
}

// LabelChange is an instruction to set or remove a label on a replica's pod.
type LabelChange struct {
	Replica string
	On      bool
}

// PlanLabels returns the changes to the label serves-reads. Apply them in order: additions come first, so that the
// Service always has an endpoint. Call Led once all are applied.
func (m *Memory) PlanLabels(
	group *v1alpha1.SQLServerAvailabilityGroup,
	pods map[string]*corev1.Pod,
	snap ag.Snapshot,
	now time.Time,
) []LabelChange {
	previous := m.historyOf(group.UID)

	f := gatherFacts(group.Spec.ReadOnlyListener, pods, snap, previous, now)
	next := history{unfitAt: map[types.UID]time.Time{}, labeledAt: previous.labeledAt}
	for _, candidate := range f.Replicas {
		if !candidate.LastUnfitAt.IsZero() {
			next.unfitAt[pods[candidate.Name].UID] = candidate.LastUnfitAt
		}
	}

	chosen := chooseReaders(f)
	next.hasReturningSecondary = slices.ContainsFunc(f.Replicas, func(candidate replica) bool {
		return candidate.canServeReads() && !chosen[candidate.Name]
	})
	m.storeHistory(group.UID, next)

	// The first round adds labels, and the second removes them.
	var marks []LabelChange
	for _, on := range []bool{true, false} {
		for _, candidate := range f.Replicas {
			if chosen[candidate.Name] == on && candidate.ServesReads != on {
				marks = append(marks, LabelChange{Replica: candidate.Name, On: on})
			}
		}
	}

	return marks
}

// NoteLabelsApplied records when a group's pods first had the labels that PlanLabels chose. Later calls change nothing.
func (m *Memory) NoteLabelsApplied(group types.UID, now time.Time) {
	if current := m.historyOf(group); current.labeledAt.IsZero() {
		current.labeledAt = now
		m.storeHistory(group, current)
	}
}

// gatherFacts builds the facts for the data replicas that have a pod.
func gatherFacts(
	spec v1alpha1.ServiceSpec,
	pods map[string]*corev1.Pod,
	snap ag.Snapshot,
	previous history,
	now time.Time,
) facts {
	f := facts{
		FallsBackToPrimary: spec.Fallback == v1alpha1.ReadFallbackPrimary,
		HasLagLimit:        spec.MaxLagSeconds != nil,
		Now:                now,
	}
	for i := range snap.Replicas {
		observed := &snap.Replicas[i]
		pod := pods[observed.Name]
		if pod == nil || observed.Mode == ag.ModeConfigurationOnly {
			continue
		}

		role := pod.Labels[v1alpha1.LabelRole]

		candidate := replica{
			Name:        observed.Name,
			Ready:       workload.Ready(pod),
			Primary:     role == v1alpha1.RolePrimary,
			Readable:    role == v1alpha1.RoleSecondary && pod.Labels[v1alpha1.LabelReadable] == "true",
			Copies:      copyStateOf(observed.SeenByPrimary, spec.MaxLagSeconds),
			ServesReads: pod.Labels[v1alpha1.LabelServesReads] == "true",
			LastUnfitAt: previous.unfitAt[pod.UID],
		}
		if !candidate.Primary && !candidate.canServeReads() && candidate.Copies != copiesUnknown {
			candidate.LastUnfitAt = now
		}

		f.Replicas = append(f.Replicas, candidate)
	}

	// A new process has no history, so a secondary that does not serve waits for ReturnsAfter from now on. But if no
	// replica has the label yet, the group is new or from an earlier release, and no secondary has to wait.
	if previous.unfitAt == nil &&
		slices.ContainsFunc(f.Replicas, func(candidate replica) bool { return candidate.ServesReads }) {
		for i := range f.Replicas {
			if candidate := &f.Replicas[i]; !candidate.ServesReads && !candidate.Primary {
				candidate.LastUnfitAt = now
			}
		}
	}

	return f
}
