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

// RetireReplica handles what is left of a replica that the group no longer has. If gone is true, it deletes the pod and
// then the Secret with the replica's certificate. It never deletes a PVC. Instead it records on the PVC how the pod
// ended, because a volume can be used again only if its last server has provably stopped (safety rule R8).
func (s *Runner) RetireReplica(ctx context.Context, sc *scope.Scope, replica string, gone bool) error {
	// Only the cache is read, because for most names nothing exists.
	readCached := func(name string, into client.Object) bool {
		return s.Get(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, into) == nil
	}

	pod := s.cachedOwnPod(ctx, sc, replica)
	if pod != nil {
		sc.Retiring = append(sc.Retiring, pod)
	}

	if sc.Paused {
		return nil
	}

	claim := &corev1.PersistentVolumeClaim{}
	if readCached(desired.DataClaimName(replica), claim) {
		if err := s.recordPodEnd(ctx, sc, claim, pod); err != nil {
			return err
		}
	}

	if !gone {
		return nil
	}

	if pod != nil && pod.DeletionTimestamp == nil {
		sc.Requeue(scope.AfterWrite)
		return s.deleteByUID(ctx, pod)
	}

	secret := &corev1.Secret{}
	if readCached(v1alpha1.ReplicaTLSSecretName(replica), secret) && metav1.IsControlledBy(secret, sc.Resource) {
		return s.deleteByUID(ctx, secret)
	}

	return nil
}

// recordPodEnd updates the annotation in which a retained PVC records its last pod, until that says how the pod ended.
// pod is nil if the cache has none.
func (s *Runner) recordPodEnd(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	pod *corev1.Pod,
) error {
	last, err := workload.ParseLastPod(claim)
	if err != nil || last.UID == "" || last.Ended != "" {
		return nil //nolint:nilerr // an unreadable record is reported when the replica returns
	}

	facts := workload.PodFacts{Claim: claim, Last: last, Pod: pod, End: s.Ends.Of(last.UID), Hold: true}
	if facts.Node, err = s.readNodeOfPod(ctx, facts); err != nil {
		return err
	}

	plan := workload.PlanPod(facts)
	if plan.Record == nil {
		return nil
	}

	err = s.RecordPod(ctx, claim, *plan.Record)
	if apierrors.IsConflict(err) {
		sc.Requeue(scope.AfterWrite)
		return nil
	}

	return err
}

// deleteByUID deletes the object with this UID, never a newer one of the same name.
func (s *Runner) deleteByUID(ctx context.Context, object client.Object) error {
	uid := object.GetUID()

	err := s.Delete(ctx, object, client.Preconditions{UID: &uid})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete %s of a removed replica: %w", object.GetName(), err)
	}

	return nil
}

// checkReplicas reports a change of spec.replicas that the operator does not follow: a new order of the entries, or the
// removal of a replica without a confirmation.
func checkReplicas(group *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	if why := group.Reordered(); why != "" {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonReplicasReordered,
			Message: "spec.replicas has no effect, because " + why +
				". A replica belongs to its position in the list. " +
				"Restore the order, and remove entries only from the end",
		})

		return
	}

	var unconfirmed []string
	for i, name := range group.ReplicaNames() {
		if i >= len(group.Spec.Replicas) && !group.Leaves(i) {
			unconfirmed = append(unconfirmed, name)
		}
	}

	if len(unconfirmed) > 0 {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonScaleDownNotConfirmed,
			Message: fmt.Sprintf(
				"spec.replicas does not list %s, and the operator removes no replica without a confirmation. "+
					"To remove: %s. To keep: %s",
				strings.Join(unconfirmed, ", "),
				advice.For(group.Namespace, group.Name).Scale(len(group.Spec.Replicas)),
				advice.For(group.Namespace, group.Name).Scale(len(group.Spec.Replicas)+len(unconfirmed))),
		})
	}
}
