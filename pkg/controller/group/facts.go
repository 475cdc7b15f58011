package group

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// collectFacts combines the engine's report of this pass with the result of the latest upkeep. If that upkeep is from an
// earlier pass, the status describes the generation that it used, together with the current pods.
func (r *Reconciler) collectFacts(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
	stepErr error,
	last *upkeepResult,
	fresh bool,
) status.GroupFacts {
	f := status.GroupFacts{Report: report, Err: stepErr, Now: r.Clock.Now(), Unchecked: last == nil}
	if last == nil {
		f.Group = group.DeepCopy()
		f.Group.Generation = max(group.Status.ObservedGeneration, 0) // a new group has -1, which no condition may have
		f.Scope = scope.New(desired.For(f.Group), f.Group)
	} else {
		sc := *last.scope
		sc.Problems = slices.Clone(sc.Problems)
		f.Group, f.Scope, f.Err = withStatus(last.group, group.Status), &sc, errors.Join(last.err, stepErr)
	}

	if !fresh {
		f.Scope.Pods = r.cachedPods(ctx, group)
	}

	if report != nil {
		f.Scope.NoteManagers(report.Snapshot)

		if f.AnyOutside() {
			f.Databases, _ = r.Phases.Databases(ctx, f.Scope) // without them, only a reason is less exact
		}
	}

	f.CutOff = r.checkRoute(ctx, f)
	f.Backups = r.Phases.Backups.Observe(ctx, f.Scope, desired.For(group), backupView(f))

	return f
}

// cachedPods returns the group's pods by replica name. It reads only the cache.
func (r *Reconciler) cachedPods(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
) map[string]*corev1.Pod {
	pods := map[string]*corev1.Pod{}
	for _, name := range group.ReplicaNames() {
		pod := &corev1.Pod{}
		if r.Get(ctx, client.ObjectKey{Namespace: group.Namespace, Name: name}, pod) == nil &&
			metav1.IsControlledBy(pod, group) {
			pods[name] = pod
		}
	}

	return pods
}
