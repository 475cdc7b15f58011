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

// CatchUpLimit is how long evictions wait for a replica that is catching up. It is shorter than managed clusters
// wait for the pods of a node before they give up its upgrade: EKS 15 minutes, AKS 30.
const CatchUpLimit = 10 * time.Minute

// budgets remembers since when each group holds back evictions.
type budgets struct {
	mu    sync.Mutex
	since map[types.UID]time.Time
}

// hold tells whether no pod may be evicted now. The time counts while all pods are ready: otherwise the budget
// allows no eviction in any case.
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

// keepBudget lets evictions take one replica at a time, and none while a synchronous one is catching up. A pod is
// ready as soon as SQL Server accepts logins: an upgrade of the nodes would go on to the primary then, and no
// replica could take over from it.
func (r *Reconciler) keepBudget(ctx context.Context, sc *scope.Scope, group *v1alpha1.SQLServerAvailabilityGroup, report *agops.Report) error {
	budget := sc.Server.PodDisruptionBudget()
	if budget == nil || sc.Paused {
		return nil
	}
	if (status.GroupFacts{Group: group, Report: report}).Initialized() {
		if report == nil || !slices.ContainsFunc(report.Snapshot.Replicas, func(x ag.Replica) bool { return x.Remote != nil }) {
			return nil // no primary tells how far the others are: the budget stays as it is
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

// catchesUp tells whether a replica that is meant to be able to take over lacks commits of the primary.
func catchesUp(r ag.Replica) bool {
	if r.Mode != ag.ModeSynchronous || r.Fenced || r.Remote == nil {
		return false
	}
	return !r.Remote.Connected || slices.ContainsFunc(r.Remote.Databases, func(d ag.Database) bool { return !status.DatabaseCaughtUp(&r, d) })
}
