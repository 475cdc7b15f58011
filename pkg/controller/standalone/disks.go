package standalone

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// hasAutomaticGrowth reports whether one of the instance's volumes is expanded automatically.
func hasAutomaticGrowth(i *v1alpha1.SQLServerInstance) bool {
	return slices.ContainsFunc(i.Spec.Storage.AllVolumes(), func(v v1alpha1.Volume) bool { return v.MaxSize != nil })
}

// measureVolumes returns the use of the volumes before the phases run, if their size depends on it.
func (r *Reconciler) measureVolumes(ctx context.Context, sc *scope.Scope, i *v1alpha1.SQLServerInstance) ag.Snapshot {
	pod := &corev1.Pod{}
	if !hasAutomaticGrowth(i) ||
		r.Get(ctx, client.ObjectKey{Namespace: i.Namespace, Name: i.ReplicaName()}, pod) != nil ||
		!metav1.IsControlledBy(pod, i) {
		return ag.Snapshot{}
	}

	m, responds := r.fetchManagerStatus(ctx, sc, i, pod)
	if !responds {
		sc.Requeue(scope.InputRecheck) // a container on a full volume may run for moments only
	}

	return ag.Snapshot{Replicas: []ag.Replica{{Name: pod.Name, Manager: m}}}
}
