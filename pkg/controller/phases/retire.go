package phases

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// RetireReplica cleans up after a replica that was removed from the group. Once hasLeftGroup is true, it deletes the
// replica's pod, and in a later pass its certificate Secret. It keeps the PVC and records there how the pod ended,
// because a volume can be used again only if its last server has provably stopped (safety rule R8).
func (r *Runner) RetireReplica(ctx context.Context, sc *scope.Scope, replica string, hasLeftGroup bool) error {
	// Only the cache is read, because for most names nothing exists.
	readCached := func(name string, into client.Object) bool {
		return r.Get(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, into) == nil
	}

	pod := r.cachedOwnPod(ctx, sc, replica)
	if pod != nil {
		sc.Retiring = append(sc.Retiring, pod)
	}

	if sc.Paused {
		return nil
	}

	claim := &corev1.PersistentVolumeClaim{}
	if readCached(desired.DataClaimName(replica), claim) && otherOwnerOf(claim, sc.Server) == "" {
		if err := r.recordPodEnd(ctx, sc, claim, pod); err != nil {
			return err
		}
	}

	if !hasLeftGroup {
		return nil
	}

	if pod != nil && pod.DeletionTimestamp == nil {
		sc.Requeue(scope.AfterWrite)
		return r.deleteByUID(ctx, pod)
	}

	secret := &corev1.Secret{}
	if readCached(v1alpha1.ReplicaTLSSecretName(replica), secret) && metav1.IsControlledBy(secret, sc.Resource) {
		return r.deleteByUID(ctx, secret)
	}

	return nil
}

// recordPodEnd keeps a removed replica's PVC up to date with the fate of its last pod. An annotation of the PVC names
// that pod, and finally says how it ended. Only then can the volume be used again. pod is nil if the cache has none.
func (r *Runner) recordPodEnd(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	pod *corev1.Pod,
) error {
	last, err := workload.ParseLastPod(claim)
	if err != nil || last.UID == "" || last.Ended != "" {
		return nil //nolint:nilerr // an unreadable record is reported when the replica returns
	}

	facts := workload.PodFacts{Claim: claim, LastPod: last, Pod: pod, End: r.Ends.Of(last.UID), MustNotCreate: true}
	if facts.Node, err = r.readNodeOfPod(ctx, facts); err != nil {
		return err
	}

	plan := workload.PlanPod(facts)
	if plan.Record == nil {
		return nil
	}

	err = r.RecordPod(ctx, claim, *plan.Record)
	if apierrors.IsConflict(err) {
		sc.Requeue(scope.AfterWrite)
		return nil
	}

	return err
}

// deleteByUID deletes the object with this UID, never a newer one of the same name.
func (r *Runner) deleteByUID(ctx context.Context, object client.Object) error {
	uid := object.GetUID()

	err := r.Delete(ctx, object, client.Preconditions{UID: &uid})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete %s of a removed replica: %w", object.GetName(), err)
	}

	return nil
}

// reportIgnoredReplicaChanges reports a change of spec.replicas that the operator does not follow: a new order of the
// entries, or the removal of a replica without a confirmation.
func reportIgnoredReplicaChanges(group *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	if why := group.Reordered(); why != "" {
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonReplicasReordered,
			"spec.replicas has no effect, because "+why+
				". A replica belongs to its position in the list",
			advice.Do("Restore the order, and remove entries only from the end", sc.EditCommand())))

		return
	}

	if group.IgnoresListedReplicas() {
		return // The limits of a basic group are reported with the edition.
	}

	var unconfirmed []string
	for i, name := range group.ReplicaNames() {
		if i >= len(group.Spec.Replicas) && !group.Leaves(i) {
			unconfirmed = append(unconfirmed, name)
		}
	}

	if len(unconfirmed) > 0 {
		commands := advice.For(group.Namespace, group.Name)
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonScaleDownNotConfirmed,
			fmt.Sprintf(
				"spec.replicas does not list %s, and the operator removes no replica without a confirmation",
				strings.Join(unconfirmed, ", ")),
			advice.Do("To remove", commands.Scale(len(group.Spec.Replicas))),
			advice.Do("To keep", commands.Scale(len(group.Spec.Replicas)+len(unconfirmed)))))
	}
}
