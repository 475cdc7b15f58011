package group

import (
	"context"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/placement"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// budgets holds the timers of each group's disruption budget.
type budgets struct {
	mu     sync.Mutex
	timers map[types.UID]placement.Timers
}

func (b *budgets) chooseBudget(group types.UID, f placement.BudgetFacts, now time.Time) placement.Budget {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.timers == nil {
		b.timers = map[types.UID]placement.Timers{}
	}

	timers := b.timers[group]
	budget := timers.Budget(f, now)
	b.timers[group] = timers

	return budget
}

func (b *budgets) forgetGroup(group types.UID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.timers, group)
}

// applyDisruptionBudget applies the PodDisruptionBudget that package placement chooses.
func (r *Reconciler) applyDisruptionBudget(
	ctx context.Context,
	sc *scope.Scope,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
) error {
	budget := sc.Server.PodDisruptionBudget()
	if budget == nil || sc.Paused {
		return nil
	}

	chosen := r.budgets.chooseBudget(group.UID, budgetFacts(status.GroupFacts{
		Group:  group,
		Scope:  sc,
		Report: report,
	}), r.Clock.Now())
	sc.EvictionsBlocked = chosen.Blocked
	if chosen.Keep {
		return nil
	}

	budget.Spec.MinAvailable = ptr.To(intstr.FromInt(chosen.MinAvailable))
	if chosen.Held != "" {
		metav1.SetMetaDataAnnotation(&budget.ObjectMeta, v1alpha1.AnnotationEvictionsHeld, chosen.Held)
	}

	return r.ApplyOrReport(ctx, sc, budget, false)
}

func budgetFacts(f status.GroupFacts) placement.BudgetFacts {
	out := placement.BudgetFacts{Replicas: len(f.Scope.Server.Replicas)}
	var replicas []ag.Replica
	if f.Report != nil {
		replicas = f.Report.Snapshot.Replicas
	}

	for _, name := range f.Scope.Server.Replicas {
		ready := workload.Ready(f.Scope.Pods[name])
		if !ready {
			out.Missing = append(out.Missing, name)
		}

		out.Drained = out.Drained || (ready && f.Scope.Drained(name))
	}

	out.Last = canEvictLastCandidate(f.Scope, replicas)
	if !f.Initialized() {
		return out
	}

	if op := f.Operation(); op != nil {
		out.Operation = status.OperationName(op.Kind)
	}

	out.Rebuild = rebuildProgress(f.Scope, replicas)
	out.Unknown = !slices.ContainsFunc(replicas, func(x ag.Replica) bool { return x.Remote != nil })
	for _, x := range replicas {
		if isCatchingUp(x) {
			out.Behind = append(out.Behind, x.Name)
		}
	}

	return out
}

// canBePrimary reports whether the replica is the primary or can become it.
func canBePrimary(sc *scope.Scope, r ag.Replica) bool {
	return r.Mode == ag.ModeSynchronous && !r.Fenced && !isCatchingUp(r) && workload.Ready(sc.Pods[r.Name])
}

// rebuildProgress is empty while a secondary can take over. It ignores cordons, because a drain evicts before the
// budget could follow one.
func rebuildProgress(sc *scope.Scope, replicas []ag.Replica) (out placement.Rebuild) {
	for _, r := range replicas {
		switch {
		case r.Remote == nil || r.Fenced || r.Mode == ag.ModeConfigurationOnly:
		case canBePrimary(sc, r):
			return placement.Rebuild{}
		default:
			out.Add(&r, slices.DeleteFunc(slices.Clone(r.Remote.Databases), func(d ag.Database) bool {
				return d.Suspended || status.DatabaseCaughtUp(&r, d)
			}))
		}
	}

	return out
}

// canEvictLastCandidate reports whether the next eviction can take the last replica that is the primary or can become it.
func canEvictLastCandidate(sc *scope.Scope, replicas []ag.Replica) bool {
	drained := 0
	for _, r := range replicas {
		switch {
		case !canBePrimary(sc, r):
		case sc.Drained(r.Name):
			drained++
		default:
			return false
		}
	}

	return drained < 2
}

// isCatchingUp reports whether a synchronous, unfenced secondary is disconnected or not yet synchronized.
func isCatchingUp(r ag.Replica) bool {
	if r.Mode != ag.ModeSynchronous || r.Fenced || r.Remote == nil {
		return false
	}

	return !r.Remote.Connected ||
		slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool { return !status.DatabaseCaughtUp(&r, d) })
}
