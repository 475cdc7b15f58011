// Package reinit is `kubectl mssql reinit`: delete a replica's volume and reseed the replica from
// the primary. The plugin fences the replica, deletes its PVCs and pod, and unfences it. Begin reading at Options.run.
package reinit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// fenceReason returns the reason that reinit writes into its fence: a fixed prefix, the UID of the PVC to replace, and
// the user's --reason. If the command is interrupted, the next call recognizes the fence by the prefix, and tells the
// old PVC from the new one by the UID.
func fenceReason(claimUID, userReason string) string {
	text := advice.ReinitOfVolume + claimUID
	if userReason != "" {
		text += ": " + userReason
	}

	return text
}

// claimUIDOfFence returns the UID of the PVC to replace, which reinit stores in the reason of its fence. The second
// result is false for a fence that reinit has not written.
func claimUIDOfFence(fence *v1alpha1.FencedReplica) (string, bool) {
	rest, ours := strings.CutPrefix(fence.Reason, advice.ReinitOfVolume)
	uid, _, _ := strings.Cut(rest, ":")

	return uid, ours && uid != ""
}

// Options holds the arguments, the flags and the state of one call of the command.
type Options struct {
	change.Call
	Target string
	// fenceHeld is true while this command's fence is in place.
	fenceHeld bool
	// lossAccepted is true if the plan has asked for consent to data loss, because no other copy is complete or the
	// target may have commits that the others lack.
	lossAccepted bool
	// lostBackups describes the backups that are lost with the volume, or is empty.
	lostBackups string
	// restoredDatabases are the databases that were restored on the replica alone.
	restoredDatabases []string
	// acceptedCertificateLoss is what the plan has said about the last copy of a certificate, or is empty.
	acceptedCertificateLoss string
	// oldVolumes are the PVCs that are replaced, as they were when the command began.
	oldVolumes volumes
	// wasAlreadyDisconnected is true if the group was already running without the replica. See
	// isDisconnectedWithoutFence.
	wasAlreadyDisconnected bool
}

// New returns the reinit command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "reinit"}}
	cmd := &cobra.Command{
		Use:   "reinit NAME REPLICA",
		Short: "Delete a replica's volume and reseed the replica from the primary",
		Long: `Delete a replica's volume and reseed the replica from the primary.

The replica is fenced first, so that it cannot become the primary. Then the PVCs of its data and log
volumes and its pod are deleted; the operator recreates them, and SQL Server seeds every database from the primary.
Finally the replica is unfenced. It also works for a replica whose pod does not start or whose volume is lost.
If the command is interrupted, run it again to continue. It is refused for the primary and for a replica that
the others need, which is checked again before each deletion. The operator must be running: nothing is deleted
until it has confirmed the fence.`,
		Example: fmt.Sprintf(`  %[1]s reinit demo demo-2 --reason "its disk lost pages"`, f.Name()),
		Args:    arguments.Between(2, 2, "group name, replica"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.Target = args[1]

			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 0) // the common flags; by default, --timeout sets no limit

	return cmd
}

// Run checks that the replica can be reseeded safely, asks for confirmation, and replaces its volume step by step.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{Target: o.Target}, o.run)
}

// run rebuilds the target replica. It checks that deleting the volume is safe, fences the replica or finds the fence of
// an interrupted call, and then replaces the volume.
func (o *Options) run(ctx context.Context, result *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if o.Instance != nil {
		return exit.Errorf(exit.Refused, "",
			"cannot reinitialize %s: it is a standalone instance, and no other replica has its data", o.Name)
	}

	if err := o.CheckReplicaExists(o.Target); err != nil {
		return err
	}

	if err := o.CheckNotPaused(); err != nil {
		return err
	}

	o.LookForOperator(ctx)

	fence, err := o.findFence(o.Group)
	if err != nil {
		return err
	}

	if fence != nil {
		if _, ours := claimUIDOfFence(fence); !ours {
			return exit.Errorf(exit.Refused, o.Command("fence off", o.Name, o.Target),
				"cannot reinitialize %s: it is %s",
				o.Target, change.FenceText(*fence))
		}
	}

	if o.oldVolumes, err = o.readVolumes(ctx); err != nil {
		return err
	}

	if err := o.refuseIfRunningOnDeletedNode(o.oldVolumes); err != nil {
		return err
	}

	o.wasAlreadyDisconnected = o.isDisconnectedWithoutFence(fence)
	impact := change.EffectOfFencing(o.Group, o.Target)
	if err := o.refuseUnsafeReinit(impact); err != nil {
		return err
	}

	o.lostBackups = o.describeLostBackups(ctx)
	o.restoredDatabases = o.InspectionCopiesOn(ctx, o.Target)

	if fence == nil {
		if err := o.DeclareChange(ctx, running.Change{Kind: running.Fence, Replicas: []string{o.Target}}); err != nil {
			return err
		}

		done, err := o.confirmAndFence(ctx, result, impact)
		if done || err != nil {
			return err
		}
	} else {
		done, err := o.resumeReinit(ctx, result, fence, impact)
		if done || err != nil {
			return err
		}
	}

	return o.followReinit(ctx, result)
}

// resumeReinit prepares to continue a reinit whose fence an interrupted call has left. While the old volume still
// exists, it asks for confirmation again, because the other replicas may have changed since. done is true if the
// command must stop here, as after a dry run.
func (o *Options) resumeReinit(
	ctx context.Context,
	result *change.Result,
	fence *v1alpha1.FencedReplica,
	impact change.StopEffect,
) (done bool, err error) {
	fmt.Fprintf(o.Streams.ErrOut, "%s already in progress: %s\n",
		o.Streams.Mark(iostreams.MarkOK), change.FenceText(*fence))

	oldClaimUID, _ := claimUIDOfFence(fence)
	oldVolumesDeleted := !o.oldVolumes.hasUID(oldClaimUID) ||
		!slices.ContainsFunc(o.oldVolumes, func(c *corev1.PersistentVolumeClaim) bool {
			return c.DeletionTimestamp == nil
		})
	if o.Dry() {
		if !oldVolumesDeleted {
			o.ShowDryRun(o.buildPlan(impact, alreadyFenced), result, "")
		}

		result.Result = change.ResultAlreadySo
		result.Message = "already in progress: " + change.FenceText(*fence)

		return true, nil
	}

	if oldVolumesDeleted {
		o.acceptedCertificateLoss = o.describeCertificateAtRisk() // the user accepted this loss with the deletion
		return false, nil
	}

	plan := o.buildPlan(impact, alreadyFenced)
	result.Plan = plan.Lines
	if err := o.Ask(plan); err != nil {
		return true, err
	}

	// The fence is written again. When the operator shows it in the status, that proves that the operator is running.
	return false, o.Patch(ctx, "fence a replica of", func(group *v1alpha1.SQLServerAvailabilityGroup) error {
		fences, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced])
		if err != nil {
			return err
		}

		if stored := change.FindFence(fences, o.Target); stored != nil {
			stored.Since = o.Now()
		}

		return change.WriteFences(group, fences)
	})
}

// findFence returns the target's fence from the group's annotation, or nil.
func (o *Options) findFence(group *v1alpha1.SQLServerAvailabilityGroup) (*v1alpha1.FencedReplica, error) {
	fences, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return nil, exit.With(
			exit.Unexpected,
			"show it: "+o.Factory.Program().Kubectl("get sqlag -n %s %s -o yaml", o.Namespace, o.Name),
			err,
		)
	}

	return change.FindFence(fences, o.Target), nil
}

// refuseUnsafeReinit returns an error if the target's copy must not be deleted, because no other copy is known to be
// complete or because writes would stop.
func (o *Options) refuseUnsafeReinit(impact change.StopEffect) error {
	group := o.Group
	statusHint := o.Command("status", o.Name) + " shows every replica"
	switch {
	case !group.Status.InitializationComplete:
		return exit.Errorf(exit.Refused, statusHint, "%s is not initialized yet", o.Name)
	case group.Status.PrimaryReplica == o.Target:
		return exit.Errorf(exit.Refused, "switch over first: "+o.Command("failover", o.Name),
			"cannot reinitialize %s: it is the primary, and the others are seeded from it", o.Target)
	case group.Status.PrimaryReplica == "" || impact.Primary == "":
		return exit.Errorf(exit.Refused, statusHint,
			"cannot reinitialize %s: there is no primary, so it is unknown which replica has all the data", o.Target)
	case o.wasAlreadyDisconnected:
		// The replica counts for neither the quorum nor the commits now, and only a new volume brings it back.
	default:
		if err := o.RefuseStopOfWrites("reinitialize "+o.Target, impact); err != nil {
			return err
		}
	}

	return o.refuseLossOfCertificate()
}

// isDisconnectedWithoutFence reports whether the target is disconnected, and would be so even without reinit's fence.
// The group then already runs without it, so the rebuild costs no vote and stalls no commit. fence is nil if reinit has
// not fenced the target yet.
func (o *Options) isDisconnectedWithoutFence(fence *v1alpha1.FencedReplica) bool {
	if replica := cluster.StatusOf(o.Group, o.Target); replica == nil || replica.Connected {
		return false
	}

	if fence == nil {
		return true
	}

	uid, _ := claimUIDOfFence(fence)

	// The fence is not the only cause if the old volume is already deleted, or is lost.
	return !o.oldVolumes.hasUID(uid) || v1alpha1.ParseLostVolume(o.oldVolumes[0].Annotations) != nil
}

// whyMayHaveUniqueCommits returns why the target may have commits that no other replica has, or "". Deleting its volume
// would lose them.
func (o *Options) whyMayHaveUniqueCommits() string {
	authority := o.Group.Status.Authority
	switch {
	case authority == nil:
		return ""
	case slices.Contains(authority.MayHoldMore, o.Target):
		return "was left behind by a forced failover"
	case slices.Contains(authority.Stale, o.Target):
		return "is a former primary"
	}

	return ""
}

// These are the values of buildPlan's parameter fenced.
const (
	alreadyFenced = true
	notFencedYet  = false
)

// buildPlan returns the plan that the user confirms before the target's volume is deleted. impact describes the group
// without the target. A risk of data loss makes the user type the group's name. buildPlan also records those risks in
// o, so that recheckBeforeDeletion can refuse a loss that the plan did not mention.
func (o *Options) buildPlan(impact change.StopEffect, fenced bool) *change.Plan {
	group := o.Group

	plan := &change.Plan{
		Title:            fmt.Sprintf("Reinitialize %s/%s: %s", group.Namespace, group.Name, o.Target),
		Level:            change.Copy,
		ConfirmationText: o.Target,
	}

	claims := "the PVC of the data volume"
	claimNames := o.oldVolumes.claimNames()
	if len(claimNames) != 1 || claimNames[0] != v1alpha1.VolumeKind(v1alpha1.VolumeData).ClaimName(o.Target) {
		claims = "PVC " + strings.Join(claimNames, ", PVC ")
	}

	plan.Add("effect", "SQL Server is stopped, and %s and the pod are deleted; a new volume is seeded from %s",
		claims, group.Status.PrimaryReplica)

	if group.Spec.Storage.ReclaimPolicy == corev1.PersistentVolumeReclaimDelete {
		plan.Add("volume", "reclaimPolicy is Delete: the old volume and its data are deleted permanently")
	} else {
		plan.Add("volume",
			"reclaimPolicy is Retain: the old volume is released and stays in the cluster until you delete it")
	}

	outside := append(change.DatabasesOutsideGroupOn(group, o.Target), o.restoredDatabases...)
	if names := slices.Compact(slices.Sorted(slices.Values(outside))); len(names) > 0 {
		plan.Add("missing", "databases that are outside the group on %s, and not on its new volume: %s",
			o.Target, strings.Join(names, ", "))
	}

	if o.lostBackups != "" {
		plan.Add("backups", "%s", o.lostBackups)
	}

	if !fenced {
		change.AddRolloutRisk(plan, group, o.Target)
	}

	if text := impact.DescribeWrites(); text != "" {
		plan.Add("writes", "%s", text)
	}

	// Successors are the replicas that can take over. Once the target is fenced, there are often none, only because the
	// target does not respond. So a synchronized secondary is enough then.
	if len(impact.Synchronized) == 0 || (!fenced && len(change.SuccessorsBesides(group, o.Target)) == 0) {
		plan.Add("risk",
			"until reseeding finishes, no replica can take over from %[1]s; if %[1]s is lost too, the data is lost",
			group.Status.PrimaryReplica)
		plan.Level = change.Loss
		plan.ConfirmationText = group.Name
	} else {
		o.AddSuccessors(plan, "until reseeding finishes,", impact.Outcome)
	}

	if node := o.oldVolumes.deletedNodeName(); node != "" {
		plan.Add("risk",
			"node %s is gone, and never reported that SQL Server stopped: continue only if its machine is off", node)
	}

	if why := o.whyMayHaveUniqueCommits(); why != "" {
		plan.Add("risk",
			"%s %s: it may hold acknowledged commits that no other replica has; deleting its volume loses them",
			o.Target, why)
		plan.Level = change.Loss
		plan.ConfirmationText = group.Name
	}

	o.acceptedCertificateLoss = o.describeCertificateAtRisk()
	if o.acceptedCertificateLoss != "" {
		plan.Add("risk", "%s: %s; unless you have a backup of it, what it protects cannot be opened again",
			o.Target, o.acceptedCertificateLoss)
		plan.Level = change.Loss
		plan.ConfirmationText = group.Name
	}

	plan.Add("after", "the primary cannot truncate its transaction log until the replica has caught up")
	o.lossAccepted = plan.Level == change.Loss

	return plan
}

// recheckBeforeDeletion repeats the safety checks just before a deletion, because the group may have changed since the
// user confirmed the plan. It refuses a loss that the plan did not mention. doneSoFar is a phrase for the error that
// says what was already deleted.
func (o *Options) recheckBeforeDeletion(doneSoFar string) error {
	impact := change.EffectOfStopping(o.Group, o.Target)
	err := o.refuseUnsafeReinit(impact)
	switch {
	case err != nil: // The error gets its hint below.
	case len(impact.Synchronized) == 0 && !o.lossAccepted:
		err = exit.Errorf(exit.Refused, "", "cannot delete the volume: no other secondary is synchronized")
	case o.whyMayHaveUniqueCommits() != "" && !o.lossAccepted:
		err = exit.Errorf(exit.Refused, "", "cannot delete the volume: it may hold commits that no other replica has")
	case o.describeCertificateAtRisk() != "" && o.acceptedCertificateLoss == "":
		err = exit.Errorf(exit.Refused, "", "cannot delete the volume: %s", o.describeCertificateAtRisk())
	default:
		return nil
	}

	return exit.With(
		exit.Refused,
		fmt.Sprintf("%s; %s stays fenced; to unfence it: %s",
			doneSoFar, o.Target, o.Command("fence off", o.Name, o.Target)),
		err,
	)
}

// confirmAndFence checks the user's permissions, asks for confirmation and fences the target. done is true if the
// command must stop here, as after a dry run.
func (o *Options) confirmAndFence(
	ctx context.Context,
	result *change.Result,
	impact change.StopEffect,
) (done bool, err error) {
	if len(o.oldVolumes) == 0 {
		return true, exit.Errorf(exit.Refused, o.Command("events", o.Name),
			"%s has no volume: the operator creates one without this command", o.Target)
	}

	// The fence records this PVC's UID, so that a repeated command can tell the old volume from the new one.
	claim := o.oldVolumes[0]
	dryRun := o.DryRun
	if dryRun != change.DryRunClient {
		if err := o.checkPermissions(ctx, claim); err != nil {
			return true, err
		}
	}

	plan := o.buildPlan(impact, notFencedYet)

	result.Plan = plan.Lines
	entry := v1alpha1.FencedReplica{Replica: o.Target, Reason: fenceReason(string(claim.UID), o.Reason), Since: o.Now()}
	if dryRun == change.DryRunNone {
		if err := o.Ask(plan); err != nil {
			return true, err
		}
	}

	if dryRun != change.DryRunClient {
		entry.By = o.WhoAmI(ctx)

		// In a server dry run, Patch only validates.
		err := o.Patch(ctx, "fence a replica of", func(group *v1alpha1.SQLServerAvailabilityGroup) error {
			fences, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced])
			if err != nil {
				return err
			}

			return change.WriteFences(group, append(fences, entry))
		})
		if err != nil {
			return true, err
		}
	}

	result.Request = entry
	if dryRun != change.DryRunNone {
		o.ShowDryRun(plan, result, "")
		return true, nil
	}

	return false, nil
}

// followReinit carries out the rebuild once the fence is written. It waits until the operator confirms the fence,
// replaces the volumes, unfences the replica, and waits until it is synchronized. Each poll derives the next step from
// the cluster's state, so an interrupted call can be continued.
func (o *Options) followReinit(ctx context.Context, result *change.Result) error {
	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("reinitialization of %s requested", o.Target)
	err := o.Follow(ctx, progress, func(group *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		fence, err := o.findFence(group)
		if err != nil {
			return false, err
		}

		replica := cluster.StatusOf(group, o.Target)
		if fence == nil {
			o.fenceHeld = false
			return o.reportSeeding(progress, result, replica), nil
		}

		oldClaimUID, isReinitFence := claimUIDOfFence(fence)
		switch {
		case !isReinitFence:
			return false, exit.Errorf(exit.Conflict, "", "%s was fenced by someone else", o.Target)
		case group.Status.PrimaryReplica == o.Target:
			return false, exit.Errorf(exit.Refused, "unfence it: "+o.Command("fence off", o.Name, o.Target),
				"%s has just become the primary; nothing was deleted", o.Target)
		}

		o.fenceHeld = true

		if !isFenceConfirmed(replica, fence) {
			progress.Step("waiting for the operator to confirm the fence before anything is deleted")
			return false, nil
		}

		replaced, err := o.replaceVolumes(ctx, progress, oldClaimUID, replica)
		if err != nil || !replaced {
			return false, err
		}

		progress.Done("new volume of %s created", o.Target)

		return false, o.unfenceWithRetries(ctx)
	})

	return o.addResumeHint(result, err)
}

// addResumeHint extends the error of a reinit that has stopped while the replica is fenced. After a timeout, an
// interrupt or denied access, it tells the user how to continue or to unfence. Any other err, or nil, is returned as it
// is.
func (o *Options) addResumeHint(result *change.Result, err error) error {
	code := exit.Of(err)

	denied := apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)
	canBeResumed := code == exit.Timeout || code == exit.Interrupted || denied
	if !o.fenceHeld || !canBeResumed {
		return err
	}

	hint := "run the same command again to continue"
	var exitErr *exit.Error
	if result.Result != change.ResultRunning && errors.As(err, &exitErr) {
		hint = exitErr.Hint // it names the permission that is missing
	}

	return exit.With(
		code,
		fmt.Sprintf("%s; until then %s stays fenced; to unfence it: %s",
			hint, o.Target, o.Command("fence off", o.Name, o.Target)),
		err,
	)
}

// isFenceConfirmed reports whether the operator has copied exactly this fence, with its reason and time, into the
// replica's status. That proves that the operator is running and has seen it. replica may be nil.
func isFenceConfirmed(replica *v1alpha1.ReplicaStatus, fence *v1alpha1.FencedReplica) bool {
	if replica == nil || replica.Fence == nil {
		return false
	}

	return replica.Fence.Reason == fence.Reason && replica.Fence.Since.Equal(fence.Since)
}

// checkPermissions checks, with dry runs, that the user may delete the PVC and the pod. It runs before the fence,
// because a reinit that fails later would leave the replica fenced.
func (o *Options) checkPermissions(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: o.Namespace, Name: o.Target}}
	if err := o.Client.Delete(ctx, claim.DeepCopy(), client.DryRunAll); apierrors.IsForbidden(err) {
		return o.explainAPIError(err, "delete", "persistentvolumeclaims")
	}

	if err := o.Client.Delete(ctx, pod, client.DryRunAll); apierrors.IsForbidden(err) {
		return o.explainAPIError(err, "delete", "pods")
	}

	if err := o.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); apierrors.IsForbidden(err) {
		return o.explainAPIError(err, "get", "pods")
	}

	return nil // other errors are reported by the real deletions
}

// replaceVolumes is called at each poll, and takes the next step toward a new volume. Once SQL Server has stopped, it
// deletes the old PVCs and the pod, which the operator then recreates. replaced is true when the PVC with oldClaimUID
// is gone and a new data PVC exists.
func (o *Options) replaceVolumes(
	ctx context.Context,
	progress *change.Progress,
	oldClaimUID string,
	replica *v1alpha1.ReplicaStatus,
) (replaced bool, err error) {
	claims, err := o.readVolumes(ctx)
	switch {
	case err != nil:
		return false, tolerateUnlessDenied(progress, err)
	case !claims.hasUID(oldClaimUID) && claims.hasName(v1alpha1.VolumeKind(v1alpha1.VolumeData).ClaimName(o.Target)):
		return true, nil
	case len(claims) == 0:
		progress.Step("waiting for the new PVC")
		return false, nil
	case !replica.Fenced || replica.State != ag.StateFenced || replica.Ready:
		progress.Step("%s is stopping", o.Target)
		return false, nil
	case change.Operation(o.Group) != nil:
		progress.Step("waiting for the current operation to finish")
		return false, nil
	case claims.hasUID(oldClaimUID):
		if err := o.deleteVolumes(ctx, progress, claims); err != nil {
			return false, err
		}
	}

	return false, o.deletePod(ctx, progress, replica)
}

// tolerateUnlessDenied handles the error of a read during a wait. It returns the error if access was denied, since
// waiting would not help. Otherwise it prints the error and returns nil, so that the caller tries again.
func tolerateUnlessDenied(progress *change.Progress, err error) error {
	if apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) {
		return err
	}

	progress.Step("cannot %v", err)

	return nil
}

// deletePod deletes the target's pod, because Kubernetes keeps a deleted PVC while a pod uses it. It leaves alone a pod
// that is already terminating, or is not on a node and so uses no volume.
func (o *Options) deletePod(ctx context.Context, progress *change.Progress, replica *v1alpha1.ReplicaStatus) error {
	pod := &corev1.Pod{}
	err := o.Client.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: o.Target}, pod)
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return tolerateUnlessDenied(progress, o.explainAPIError(err, "get", "pods"))
	case pod.DeletionTimestamp != nil && pod.DeletionTimestamp.Before(o.Now()) && replica.Message != "":
		// The pod is overdue, so its node does not respond. The replica's message says what to do.
		progress.Step("waiting for the pod to stop: %s", replica.Message)
		return nil
	case pod.DeletionTimestamp != nil || pod.Spec.NodeName == "":
		progress.Step("waiting for the pod to stop")
		return nil
	}

	if err := o.recheckBeforeDeletion("the pod was not deleted, and its volume exists until it stops"); err != nil {
		return err
	}

	if err := o.deleteObject(ctx, pod, "pods"); err != nil {
		return err
	}

	progress.Done("pod %s deleted", o.Target)

	return nil
}

// deleteObject deletes the object only if it still has the UID that was read. An object that is gone or
// replaced is no error.
func (o *Options) deleteObject(ctx context.Context, object client.Object, resource string) error {
	uid := object.GetUID()

	err := o.Client.Delete(ctx, object, client.Preconditions{UID: &uid})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return o.explainAPIError(err, "delete", resource)
	}

	return nil
}

// explainAPIError wraps an error of the API server with the verb and resource that failed. For a missing permission, it
// adds a hint that names the permission to ask for.
func (o *Options) explainAPIError(err error, verb, resource string) error {
	if apierrors.IsForbidden(err) {
		return exit.With(
			exit.Forbidden,
			fmt.Sprintf("ask an administrator for %s on %s in namespace %s, then run the same command again",
				verb, resource, o.Namespace),
			err,
		)
	}

	return fmt.Errorf("%s %s of %s: %w", verb, resource, o.Target, err)
}

// unfenceTries bounds the attempts to remove the fence.
const unfenceTries = 5

// unfenceWithRetries removes the target's fence, and tries again if the write is refused. A refusal is likely, because
// the operator changes the group's configuration at this very moment, to take the replica out of the commit rule.
func (o *Options) unfenceWithRetries(ctx context.Context) (err error) {
	for range unfenceTries {
		if err = o.removeFence(ctx); exit.Of(err) != exit.Refused {
			break
		}
	}

	return err
}

// removeFence reads the group again, and removes the target from the annotation that lists the fenced replicas.
func (o *Options) removeFence(ctx context.Context) error {
	if err := o.Load(ctx); err != nil { // this command has changed the group since it was read
		return err
	}

	return o.Patch(ctx, "unfence a replica of", func(group *v1alpha1.SQLServerAvailabilityGroup) error {
		fences, err := v1alpha1.ParseFenced(group.Annotations[v1alpha1.AnnotationFenced])
		if err != nil {
			return err
		}

		var remaining []v1alpha1.FencedReplica
		for _, f := range fences {
			if f.Replica != o.Target {
				remaining = append(remaining, f)
			}
		}

		return change.WriteFences(group, remaining)
	})
}

// reportSeeding prints the state of the unfenced replica. It reports whether the wait is over, because the replica is
// synchronized or because of --wait=false.
func (o *Options) reportSeeding(
	progress *change.Progress,
	result *change.Result,
	replica *v1alpha1.ReplicaStatus,
) bool {
	switch {
	case replica == nil || replica.Fenced:
		progress.Step("waiting for the operator to notice")
		return false
	case change.IsSynchronized(replica):
		progress.Done("%s reinitialized: %s", o.Target, replica.State)
		result.Result = change.ResultDone

		return true
	case !o.Wait:
		progress.Done("accepted; the operator continues in the background")
		result.Result = change.ResultRunning

		return true
	}

	progress.Joining(replica)

	return false
}
