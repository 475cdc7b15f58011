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

// Retire handles what is left of a replica that the group no longer has. If gone is true, it deletes the
// pod and the Secret.
// It never deletes a PVC, and records on it how the pod ended, so that the volume can be used again (safety rule R8).
// It reads from the cache, because for most names nothing exists.
func (s *Runner) Retire(ctx context.Context, sc *scope.Scope, replica string, gone bool) error {
	pod := &corev1.Pod{}
	secret := &corev1.Secret{}
	claim := &corev1.PersistentVolumeClaim{}

	cached := func(name string, o client.Object) bool {
		return s.Get(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, o) == nil
	}
	if !cached(replica, pod) || !metav1.IsControlledBy(pod, sc.Resource) {
		pod = nil
	} else {
		sc.Retiring = append(sc.Retiring, pod)
	}

	if sc.Paused {
		return nil
	}

	if cached(desired.DataClaimName(replica), claim) {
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

	if cached(v1alpha1.ReplicaTLSSecretName(replica), secret) && metav1.IsControlledBy(secret, sc.Resource) {
		return s.deleteByUID(ctx, secret)
	}

	return nil
}

// recordPodEnd keeps the record of a retained volume's last pod up to date. pod is nil if the cache has none.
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

	f := workload.PodFacts{Claim: claim, Last: last, Pod: pod, End: s.Ends.Of(last.UID), Hold: true}
	if f.Node, err = s.readNodeOfPod(ctx, f); err != nil {
		return err
	}

	if plan := workload.PlanPod(f); plan.Record != nil {
		if err = s.RecordPod(ctx, claim, *plan.Record); apierrors.IsConflict(err) {
			sc.Requeue(scope.AfterWrite)
			return nil
		}
	}

	return err
}

// deleteByUID deletes the object with this UID, never a newer one of the same name.
func (s *Runner) deleteByUID(ctx context.Context, o client.Object) error {
	uid := o.GetUID()
	if err := s.Delete(ctx, o, client.Preconditions{UID: &uid}); err != nil &&
		!apierrors.IsNotFound(err) &&
		!apierrors.IsConflict(err) {
		return fmt.Errorf("delete %s of a removed replica: %w", o.GetName(), err)
	}

	return nil
}

// checkReplicas reports a list of replicas in the spec that the operator does not follow.
func checkReplicas(g *v1alpha1.SQLServerAvailabilityGroup, sc *scope.Scope) {
	if why := g.Reordered(); why != "" {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonReplicasReordered,
			Message: "spec.replicas has no effect, because " + why +
				". A replica belongs to its position in the list. " +
				"Restore the order, and remove entries only from the end",
		})

		return
	}

	var kept []string
	for i, name := range g.ReplicaNames() {
		if i >= len(g.Spec.Replicas) && !g.Leaves(i) {
			kept = append(kept, name)
		}
	}

	if len(kept) > 0 {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonScaleDownNotConfirmed,
			Message: fmt.Sprintf(
				"spec.replicas does not list %s, and the operator removes no replica without a confirmation. "+
					"To remove: %s. To keep: %s",
				strings.Join(kept, ", "), advice.For(g.Namespace, g.Name).Scale(len(g.Spec.Replicas)),
				advice.For(g.Namespace, g.Name).Scale(len(g.Spec.Replicas)+len(kept))),
		})
	}
}
