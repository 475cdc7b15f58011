package group

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// CatchUpLimit is how long evictions are blocked for a replica that is catching up. It is shorter than the time after which
// managed clusters abort the upgrade of a node that does not drain: 15 minutes on EKS, 30 on AKS.
const CatchUpLimit = 10 * time.Minute

// budgets records, by group, when the operator began to block evictions.
type budgets struct {
	mu    sync.Mutex
	since map[types.UID]time.Time
}

// hold reports whether all evictions must be blocked now. CatchUpLimit runs only while all pods are ready, because otherwise
// the disruption budget allows no eviction anyway.
func (b *budgets) hold(group types.UID, behind, ready bool, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !behind {
		delete(b.since, group)
		return false
	}
	if b.since == nil {
		b.since = map[types.UID]time.Time{}
	}
	if !ready || b.since[group].IsZero() {
		b.since[group] = now
	}
	return now.Sub(b.since[group]) < CatchUpLimit
}

func (b *budgets) forget(group types.UID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.since, group)
}

// keepBudget applies the PodDisruptionBudget. It allows one eviction at a time, and none while a synchronous replica is
// catching up. Readiness alone is not enough: a pod is ready as soon as SQL Server accepts logins, so a node upgrade would
// evict the primary before any replica can take over.
func (r *Reconciler) keepBudget(ctx context.Context, sc *scope.Scope, group *v1alpha1.SQLServerAvailabilityGroup, report *agops.Report) error {
	budget := sc.Server.PodDisruptionBudget()
	if budget == nil || sc.Paused {
		return nil
	}
	if (status.GroupFacts{Group: group, Report: report}).Initialized() {
		if report == nil || !slices.ContainsFunc(report.Snapshot.Replicas, func(x ag.Replica) bool { return x.Remote != nil }) {
			return nil // no primary reports the state of the secondaries, so the budget stays as it is
		}
		var behind []string
		for _, x := range report.Snapshot.Replicas {
			if catchesUp(x) {
				behind = append(behind, x.Name)
			}
		}
		if r.budgets.hold(group.UID, len(behind) > 0, sc.ReadyPods() == len(sc.Server.Replicas), r.Clock.Now()) {
			budget.Spec.MinAvailable = ptr.To(intstr.FromInt(len(sc.Server.Replicas)))
			metav1.SetMetaDataAnnotation(&budget.ObjectMeta, v1alpha1.AnnotationEvictionsHeld, fmt.Sprintf(
				"the operator holds evictions until %s can take over, for at most %.0f minutes after all pods are ready", strings.Join(behind, " and "), CatchUpLimit.Minutes()))
		}
	}
	return r.ApplyOrReport(ctx, sc, budget, false)
}

// catchesUp reports whether a synchronous, unfenced secondary is disconnected or not yet synchronized.
func catchesUp(r ag.Replica) bool {
	if r.Mode != ag.ModeSynchronous || r.Fenced || r.Remote == nil {
		return false
	}
	return !r.Remote.Connected || slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool { return !status.DatabaseCaughtUp(&r, d) })
}
