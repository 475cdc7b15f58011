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

// isUrgent reports whether the group's next pass should go before those of other groups. That is so if the spec or a
// request is new, if a role change is in progress, or if no ready primary is known.
//
// It reads only the cache. It ignores status.phase, which turns Degraded in many groups when the operator itself is
// slow.
func (r *Reconciler) isUrgent(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup) bool {
	if group.Status.ObservedGeneration != group.Generation {
		return true
	}

	request := server.Request(group)
	lastRequest := group.Status.LastRequest
	if request != nil && (lastRequest == nil || lastRequest.ID != request.ID) {
		return true
	}

	// A group that is not initialized has no clients, and a standby stays in that state.
	if !group.Status.InitializationComplete {
		return false
	}

	lease := &coordinationv1.Lease{}
	if r.Get(ctx, client.ObjectKey{Namespace: group.Namespace, Name: v1alpha1.LeaseName(group.Name)}, lease) != nil {
		return true
	}

	record, _ := kubestore.Decode(lease, string(group.UID))
	if !record.Exists || record.Operation != nil || record.Holder.Replica == "" {
		return true
	}

	primary := &corev1.Pod{}
	if r.Get(ctx, client.ObjectKey{Namespace: group.Namespace, Name: record.Holder.Replica}, primary) != nil {
		return true
	}

	return !workload.Ready(primary) || string(primary.UID) != record.Holder.PodUID
}
