package lostvolumes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// NodeGracePeriod is how long a node that is gone may take to register again before its volumes are abandoned.
	NodeGracePeriod = 30 * time.Minute
	// forbiddenRetryDelay is the pause after the API server has refused to delete a PVC.
	forbiddenRetryDelay = 30 * time.Second
)

// errDeletionForbidden means that the operator may not delete PVCs. It has that right only where an
// administrator has granted it.
var errDeletionForbidden = errors.New("the operator has no right to delete PVCs")

// step is what is done for a lost volume.
type step int

const (
	stepNone step = iota
	stepDeleteClaims
	stepDeletePod
)

// RemovePod deletes a pod and records why.
type RemovePod func(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, why string) error

// Replace clears away what is left of a group's lost volumes, so that their replicas can be rebuilt. For each one it
// records what happens next. If mayAct is true, it also takes at most one step: it deletes a replica's PVCs or its pod.
// acted says whether it did.
func (r *Reconciler) Replace(
	ctx context.Context,
	sc *scope.Scope,
	report *agops.Report,
	mayAct bool,
	removePod RemovePod,
) (acted bool, err error) {
	group := sc.Server.Group
	for _, name := range slices.Backward(sc.Server.Replicas) {
		lost := sc.Lost[name]
		if lost == nil {
			continue
		}

		next := planStep(group, name, lost, report.Writes().PrimaryUp(), report.VolumeHold(name), r.Clock.Now())
		if sc.Lifecycle.KeepsServersDown() {
			hold := sc.Hold()
			lost.Next = "The operator replaces no volume during a " + hold.Noun
			lost.Steps = []advice.Step{advice.Do("End the "+hold.Noun, hold.Command)}
		}

		changesBlocked := sc.Paused || sc.BlocksPodCreation
		mayActNow := mayAct && !acted && !changesBlocked

		switch {
		case next == stepDeleteClaims && r.wasDeletionForbidden(sc):
			err = errDeletionForbidden
		case next == stepDeleteClaims && mayActNow:
			err = r.deleteClaims(ctx, sc, lost.Remains, name+" has lost its volume")
			acted = err == nil
		case next == stepDeletePod && mayActNow:
			acted = true
			err = removePod(ctx, sc, lost.Pod, "its volume is being deleted")
		}

		if errors.Is(err, errDeletionForbidden) { // a person must delete the PVCs
			lost.Blocked = true
			lost.Next = "The operator has no right to delete its PVCs"
			lost.Steps = rebuildSteps("Rebuild the replica on a new volume", group, name)
			err = nil
		}

		if err != nil {
			return acted, err
		}
	}

	return acted, nil
}

// planStep decides whether to delete the PVCs or the pod of a replica that has lost a volume, or to wait. It writes the
// explanation for the user into loss, and sets loss.Blocked if a person may have to act. hold is the engine's
// reason to keep the replica's remaining data, if it has one.
func planStep(
	group *v1alpha1.SQLServerAvailabilityGroup,
	replica string,
	loss *scope.LostVolume,
	primaryUp bool,
	hold agops.Hold,
	now time.Time,
) step {
	if hold.Why == "" {
		hold = cmp.Or(holdForOutsideDatabase(group, replica), holdForUnreplicated(group, replica, loss))
	}

	hasClaims := len(loss.Remains) > 0
	hasPod := loss.Pod != nil && loss.Pod.DeletionTimestamp == nil
	nodeGone := loss.Loss() == ag.VolumeNodeGone

	rebuildAt := loss.Since.Add(NodeGracePeriod)
	anythingLeft := hasClaims || hasPod

	loss.Blocked = (hold.NeedsPerson && anythingLeft) || nodeGone
	switch {
	case !anythingLeft:
		if loss.Next == "" && primaryUp { // a more exact message from earlier in the pass stays
			loss.Next = "It gets a new volume when its pod and its PVCs are gone"
		}
	case !primaryUp:
		loss.Next = "The operator keeps what is left of its copy, because there is no primary"
	case hold.Why == agops.LastCopy || hold.NeedsPerson:
		loss.Next, loss.Steps = adviceForHold(group, replica, hold, hasClaims)
	case nodeGone && !group.Spec.AutomaticReseed:
		loss.Steps = rebuildSteps(
			"If the node does not come back, make sure that its machine is off, and rebuild the replica",
			group,
			replica,
		)
	case nodeGone && now.Before(rebuildAt):
		loss.Next = "Unless the node is back, the operator rebuilds the replica at " + humanize.RFC3339(rebuildAt)
		loss.Steps = rebuildSteps("If its machine is off, you can do that now", group, replica)
	case hold.Why != "": // this hold ends without a person
		loss.Next = "The operator waits with its replacement, because " + hold.Why
	default:
		loss.Blocked = false
		loss.Next = "The operator is replacing the volume"

		if hasClaims {
			return stepDeleteClaims
		}

		return stepDeletePod
	}

	return stepNone
}

// adviceForHold tells the user why the operator keeps the pod or the PVCs of a replica that has lost a volume, and
// which command ends that. It is for a hold that only a person can resolve.
func adviceForHold(
	group *v1alpha1.SQLServerAvailabilityGroup,
	replica string,
	hold agops.Hold,
	hasClaims bool,
) (string, []advice.Step) {
	keepsPod := "The operator keeps its pod, because " + hold.Why

	switch {
	case hold.Why == agops.LastCopy:
		scale := advice.For(group.Namespace, group.Name).Scale(len(group.Replicas()) + 1)

		return keepsPod + ". The group loses its databases when that pod stops",
			[]advice.Step{advice.Do("Back them up now, and add a replica", scale)}
	case hasClaims:
		return "The operator keeps its PVCs, because " + hold.Why,
			rebuildSteps("If you need nothing on them", group, replica)
	default:
		step := advice.Do("If you need nothing on it", advice.On(group.Namespace, "pod", replica).Delete())
		return keepsPod, []advice.Step{step.Losing("the replica loses its data when that pod stops")}
	}
}

// holdForOutsideDatabase returns a reason to keep the volumes of a replica that has a database outside the group, which
// seeding would not bring back. It reads the status, which knows that even of a replica that does not respond.
func holdForOutsideDatabase(group *v1alpha1.SQLServerAvailabilityGroup, name string) agops.Hold {
	for _, database := range group.Status.OutsideDatabases {
		if slices.Contains(database.Replicas, name) {
			return agops.Hold{
				Why:         fmt.Sprintf("it has database %s, which is not in the group", database.Name),
				NeedsPerson: true,
			}
		}
	}

	return agops.Hold{}
}

// holdForUnreplicated returns a reason to keep what is left of a replica that may have the only copy of a database, a
// job or another server object. A pod that runs still has its volumes, even if their PVCs are being deleted.
func holdForUnreplicated(group *v1alpha1.SQLServerAvailabilityGroup, name string, loss *scope.LostVolume) agops.Hold {
	const maxNamed = 5

	podRuns := loss.Pod != nil && loss.Pod.Status.Phase == corev1.PodRunning
	if len(loss.Remains) == 0 && !podRuns {
		return agops.Hold{}
	}

	items := server.DatabasesOnlyOn(group, name)
	if entry := server.UnreplicatedOn(group, name); entry != nil {
		items = append(items, entry.Objects...)
	}

	if len(items) == 0 {
		return agops.Hold{}
	}

	return agops.Hold{Why: "only this replica has " + humanize.Some(items, maxNamed), NeedsPerson: true}
}

func rebuildSteps(action string, g *v1alpha1.SQLServerAvailabilityGroup, replica string) []advice.Step {
	step := advice.Do(action, advice.For(g.Namespace, g.Name).Reinit(replica))
	return []advice.Step{step.Losing("its volumes are deleted")}
}

// wasDeletionForbidden reports whether the API server has recently forbidden the operator to delete a PVC in the
// resource's namespace. Callers then do not try again yet.
func (r *Reconciler) wasDeletionForbidden(sc *scope.Scope) bool {
	at, _ := r.forbiddenAt.Load(sc.Server.Namespace)
	refused, ok := at.(time.Time)

	return ok && r.Clock.Since(refused) < forbiddenRetryDelay
}

// deleteClaims deletes these PVCs, unless they have changed since they were read: one that was Lost may be bound again.
func (r *Reconciler) deleteClaims(
	ctx context.Context,
	sc *scope.Scope,
	claims []*corev1.PersistentVolumeClaim,
	why string,
) error {
	// The record of a gone node outlasts a failed read, so it is no proof that the node is still gone.
	for _, claim := range claims {
		lost := v1alpha1.ParseLostVolume(claim.Annotations)
		if lost == nil || lost.Claim != claim.Name || lost.Node == "" {
			continue
		}

		if node, err := r.readGoneNode(ctx, claim.Spec.VolumeName); err != nil {
			return fmt.Errorf("check that node %s is still gone: %w", lost.Node, err)
		} else if node == "" {
			sc.Requeue(scope.AfterWrite)
			return nil
		}
	}

	for _, claim := range claims {
		unchanged := client.Preconditions{UID: &claim.UID, ResourceVersion: &claim.ResourceVersion}
		switch err := r.Delete(ctx, claim.DeepCopy(), unchanged); {
		case apierrors.IsForbidden(err):
			r.forbiddenAt.Store(sc.Server.Namespace, r.Clock.Now())
			return errDeletionForbidden
		case apierrors.IsConflict(err), apierrors.IsNotFound(err):
			sc.Requeue(scope.AfterWrite)
			return nil
		case err != nil:
			return fmt.Errorf("delete PVC %s: %w", claim.Name, err)
		}

		r.RecordEvent(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventVolumeReplaced, "Delete",
			"deleted PVC %s to replace it: %s", claim.Name, why)
	}

	sc.Requeue(scope.AfterWrite)

	return nil
}
