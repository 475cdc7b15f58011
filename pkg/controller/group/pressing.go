package group

import (
	"context"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// isUrgent reports whether the cache shows that a person or the group's clients wait for its next pass: the spec or a
// request is new, a role change is in progress, or the primary's pod is not ready. It ignores the phase in the status,
// which turns Degraded in many groups when the operator itself is slow.
func (r *Reconciler) isUrgent(ctx context.Context, g *v1alpha1.SQLServerAvailabilityGroup) bool {
	if g.Status.ObservedGeneration != g.Generation {
		return true
	}

	if q := server.Request(g); q != nil && (g.Status.LastRequest == nil || g.Status.LastRequest.ID != q.ID) {
		return true
	}

	if !g.Status.InitializationComplete { // it has no clients, and a standby stays so
		return false
	}

	lease := &coordinationv1.Lease{}
	pod := &corev1.Pod{}

	if r.Get(ctx, client.ObjectKey{Namespace: g.Namespace, Name: v1alpha1.LeaseName(g.Name)}, lease) != nil {
		return true
	}

	record, _ := kubestore.Decode(lease, string(g.UID))
	if !record.Exists || record.Operation != nil || record.Holder.Replica == "" {
		return true
	}

	return r.Get(ctx, client.ObjectKey{Namespace: g.Namespace, Name: record.Holder.Replica}, pod) != nil ||
		!workload.Ready(pod) || string(pod.UID) != record.Holder.PodUID
}
