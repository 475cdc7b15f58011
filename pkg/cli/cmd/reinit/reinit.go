// Package reinit is `kubectl mssql reinit`: delete a replica's volume and reseed the replica from
// the primary.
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// fenceReason returns the reason of the fence under which a volume is replaced, with the UID of the old PVC. A later run
// uses it to recognize and continue an interrupted one. The UID identifies the old PVC, so no clock is needed.
func fenceReason(claim, why string) string {
	text := advice.ReinitOfVolume + claim
	if why != "" {
		text += ": " + why
	}

	return text
}

// claimUIDOfFence is the UID in the reason of a fence; false when the fence is not ours.
func claimUIDOfFence(f *v1alpha1.FencedReplica) (string, bool) {
	rest, ours := strings.CutPrefix(f.Reason, advice.ReinitOfVolume)
	uid, _, _ := strings.Cut(rest, ":")

	return uid, ours && uid != ""
}

// Options of one call.
type Options struct {
	change.Call
	Target string
	// fenceHeld: the fence is there and the volume is not replaced yet.
	fenceHeld bool
	// lossAccepted was asked for: no other copy is complete, or this one may hold more.
	lossAccepted bool
	// lostBackups describes the backups that are lost with the volume, or is empty.
	lostBackups string
	// restoredDatabases are the databases that were restored on the replica alone.
	restoredDatabases []string
	// acceptedCertificateLoss is what the plan has said about the last copy of a certificate, or is empty.
	acceptedCertificateLoss string
	// oldVolumes are the PVCs that are replaced, as they were when the command began.
	oldVolumes volumes
	// wasAlreadyOut: the group did without the replica already.
	wasAlreadyOut bool
}

// New is the command.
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
	o.AddTo(cmd, 0)

	return cmd
}

// Run checks, asks, and replaces the volume step by step.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{Target: o.Target}, o.run)
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if o.Instance != nil {
		return exit.Errorf(exit.Refused, "",
			"cannot reinitialize %s: it is a standalone instance, and no other replica has its data", o.Name)
	}

	if err := o.Replica(o.Target); err != nil {
		return err
	}

	if err := o.Held(); err != nil {
		return err
	}

	f, err := o.findFence(o.Group)
	if err != nil {
		return err
	}

	ours := false
	if f != nil {
		_, ours = claimUIDOfFence(f)
	}

	if f != nil && !ours {
		return exit.Errorf(exit.Refused, o.Command("fence off", o.Name, o.Target), "cannot reinitialize %s: it is %s",
			o.Target, change.FenceText(*f))
	}

	if o.oldVolumes, err = o.readVolumes(ctx); err != nil {
		return err
	}

	if err := o.refuseRunning(o.oldVolumes); err != nil {
		return err
	}

	o.wasAlreadyOut = o.isAlreadyOut(f)
	w := change.Judge(o.Group, o.Target)
	if err := o.refuseUnsafeReinit(w); err != nil {
		return err
	}

	o.lostBackups, o.restoredDatabases = o.describeLostBackups(ctx), o.RestoredOn(ctx, o.Target)
	if f == nil {
		if err := o.Intend(ctx, running.Change{Kind: running.Fence, Replicas: []string{o.Target}}); err != nil {
			return err
		}

		done, err := o.confirmAndFence(ctx, r, w)
		if done || err != nil {
			return err
		}
	} else {
		done, err := o.resumeReinit(ctx, r, f, w)
		if done || err != nil {
			return err
		}
	}

	return o.followReinit(ctx, r)
}

// resumeReinit what another call began. While the old volume is still there it is asked again: what
// the others hold may have changed since. done after a dry run.
func (o *Options) resumeReinit(
	ctx context.Context,
	r *change.Result,
	f *v1alpha1.FencedReplica,
	w change.Without,
) (done bool, err error) {
	fmt.Fprintf(o.Streams.ErrOut, "%s already in progress: %s\n",
		o.Streams.Mark(iostreams.MarkOK), change.FenceText(*f))

	uid, _ := claimUIDOfFence(f)
	deleted := !o.oldVolumes.hasUID(uid) ||
		!slices.ContainsFunc(o.oldVolumes, func(c *corev1.PersistentVolumeClaim) bool { return c.DeletionTimestamp == nil })
	if o.Dry() {
		if !deleted {
			o.ShowDryRun(o.buildPlan(w, true), r, "")
		}

		r.Result, r.Message = change.ResultAlreadySo, "already in progress: "+change.FenceText(*f)

		return true, nil
	}

	if deleted {
		o.acceptedCertificateLoss = o.describeLastCertificate() // it was accepted with the deletion
		return false, nil
	}

	p := o.buildPlan(w, true)
	r.Plan = p.Lines
	if err := o.Ask(p); err != nil {
		return true, err
	}

	// The fence is written again. When the operator shows it in the status, that proves that the operator is running.
	return false, o.Patch(ctx, "fence a replica of", func(g *v1alpha1.SQLServerAvailabilityGroup) error {
		list, err := v1alpha1.ParseFenced(g.Annotations[v1alpha1.AnnotationFenced])
		if err != nil {
			return err
		}

		if x := change.FindFence(list, o.Target); x != nil {
			x.Since = o.Now()
		}

		return change.WriteFences(g, list)
	})
}

// findFence is the order that keeps the replica out, or nil.
func (o *Options) findFence(g *v1alpha1.SQLServerAvailabilityGroup) (*v1alpha1.FencedReplica, error) {
	list, err := v1alpha1.ParseFenced(g.Annotations[v1alpha1.AnnotationFenced])
	if err != nil {
		return nil, exit.With(
			exit.Unexpected,
			"show it: "+o.Factory.Program().Kubectl("get sqlag -n %s %s -o yaml", o.Namespace, o.Name),
			err,
		)
	}

	return change.FindFence(list, o.Target), nil
}

// refuseUnsafeReinit is the safety gate: no copy is given up while another may not be complete.
func (o *Options) refuseUnsafeReinit(w change.Without) error {
	g := o.Group
	status := o.Command("status", o.Name) + " shows every replica"
	switch {
	case !g.Status.InitializationComplete:
		return exit.Errorf(exit.Refused, status, "%s is not initialized yet", o.Name)
	case w.Primary:
		return exit.Errorf(exit.Refused, "switch over first: "+o.Command("failover", o.Name),
			"cannot reinitialize %s: it is the primary, and the others are seeded from it", o.Target)
	case w.Headless:
		return exit.Errorf(exit.Refused, status,
			"cannot reinitialize %s: there is no primary, so it is unknown which replica has all the data", o.Target)
	case o.wasAlreadyOut:
		// Neither the quorum nor the commits have it now, and only a new volume brings it back.
	case w.NoQuorum():
		return exit.Errorf(exit.Refused, status,
			"cannot reinitialize %s: only %d of %d voting replicas would remain; without quorum, "+
				"writes stop at the next configuration change", o.Target, w.Left, w.Voters)
	case w.Stalls() && w.Required:
		return exit.Errorf(exit.Refused, status, "cannot reinitialize %s: %s", o.Target, w.Describe())
	}

	return o.refuseLastCertificate()
}

// isAlreadyOut reports whether the group does without the replica for another reason than this command's
// fence f, which may be nil.
func (o *Options) isAlreadyOut(f *v1alpha1.FencedReplica) bool {
	if s := change.StatusOf(o.Group, o.Target); s == nil || s.Connected {
		return false
	}

	if f == nil {
		return true
	}

	uid, _ := claimUIDOfFence(f)

	return !o.oldVolumes.hasUID(uid) || v1alpha1.ParseLostVolume(o.oldVolumes[0].Annotations) != nil
}

// whyMayHoldMore returns why the replica may have commits that no other has, or "".
func (o *Options) whyMayHoldMore() string {
	switch a := o.Group.Status.Authority; {
	case a == nil:
	case slices.Contains(a.MayHoldMore, o.Target):
		return "was left behind by a forced failover"
	case slices.Contains(a.Stale, o.Target):
		return "is a former primary"
	}

	return ""
}

// buildPlan is what will happen. Of a group whose replica is fenced already the others are often not
// ready to take over for want of its answer: then only their copies count.
func (o *Options) buildPlan(w change.Without, fenced bool) *change.Plan {
	g := o.Group

	p := &change.Plan{
		Title: fmt.Sprintf("Reinitialize %s/%s: %s", g.Namespace, g.Name, o.Target),
		Level: change.Copy,
		Word:  o.Target,
	}
	claims := "the PVC of the data volume"
	if names := o.oldVolumes.claimNames(); len(names) != 1 ||
		names[0] != v1alpha1.VolumeKind(v1alpha1.VolumeData).ClaimName(o.Target) {
		claims = "PVC " + strings.Join(names, ", PVC ")
	}

	p.Add("effect", "SQL Server is stopped, and %s and the pod are deleted; a new volume is seeded from %s",
		claims, g.Status.PrimaryReplica)

	if g.Spec.Storage.ReclaimPolicy == corev1.PersistentVolumeReclaimDelete {
		p.Add("volume", "reclaimPolicy is Delete: the old volume and its data are deleted permanently")
	} else {
		p.Add("volume",
			"reclaimPolicy is Retain: the old volume is released and stays in the cluster until you delete it")
	}

	if names := slices.Compact(slices.Sorted(
		slices.Values(append(change.OutsideOn(g, o.Target), o.restoredDatabases...)),
	)); len(names) > 0 {
		p.Add("missing", "databases that are outside the group on %s, and not on its new volume: %s",
			o.Target, strings.Join(names, ", "))
	}

	if o.lostBackups != "" {
		p.Add("backups", "%s", o.lostBackups)
	}

	if text := w.Describe(); text != "" {
		p.Add("writes", "%s", text)
	}

	if w.Synchronized <= 0 || (!fenced && len(w.Successors) == 0) {
		p.Add("risk",
			"until reseeding finishes, no replica can take over from %[1]s; if %[1]s is lost too, the data is lost",
			g.Status.PrimaryReplica)
		p.Level = change.Loss
		p.Word = g.Name
	}

	if node := o.oldVolumes.goneNode(); node != "" {
		p.Add("risk",
			"node %s is gone, and never reported that SQL Server stopped: continue only if its machine is off", node)
	}

	if why := o.whyMayHoldMore(); why != "" {
		p.Add("risk",
			"%s %s: it may hold acknowledged commits that no other replica has; deleting its volume loses them",
			o.Target, why)
		p.Level = change.Loss
		p.Word = g.Name
	}

	o.acceptedCertificateLoss = o.describeLastCertificate()
	if o.acceptedCertificateLoss != "" {
		p.Add("risk", "%s: %s; unless you have a backup of it, what it protects cannot be opened again",
			o.Target, o.acceptedCertificateLoss)
		p.Level = change.Loss
		p.Word = g.Name
	}

	p.Add("after", "the primary cannot truncate its transaction log until the replica has caught up")
	o.lossAccepted = p.Level == change.Loss

	return p
}

// recheckBeforeDeletion judges right before a deletion, from the group as it is now: what was asked for was
// asked of another moment.
func (o *Options) recheckBeforeDeletion(done string) error {
	w := change.Judge(o.Group, o.Target)
	err := o.refuseUnsafeReinit(w)
	switch {
	case err != nil:
	case w.Synchronized <= 0 && !o.lossAccepted:
		err = exit.Errorf(exit.Refused, "", "cannot delete the volume: no other secondary is synchronized")
	case o.whyMayHoldMore() != "" && !o.lossAccepted:
		err = exit.Errorf(exit.Refused, "", "cannot delete the volume: it may hold commits that no other replica has")
	case o.describeLastCertificate() != "" && o.acceptedCertificateLoss == "":
		err = exit.Errorf(exit.Refused, "", "cannot delete the volume: %s", o.describeLastCertificate())
	default:
		return nil
	}

	return exit.With(
		exit.Refused,
		fmt.Sprintf("%s; %s stays fenced; to unfence it: %s", done, o.Target, o.Command("fence off", o.Name, o.Target)),
		err,
	)
}

// confirmAndFence asks and fences; done after a dry run.
func (o *Options) confirmAndFence(ctx context.Context, r *change.Result, w change.Without) (done bool, err error) {
	if len(o.oldVolumes) == 0 {
		return true, exit.Errorf(exit.Refused, o.Command("events", o.Name),
			"%s has no volume: the operator creates one without this command", o.Target)
	}

	claim := o.oldVolumes[0]
	dry := o.DryRun
	if dry != change.DryRunClient {
		if err := o.checkPermissions(ctx, claim); err != nil {
			return true, err
		}
	}

	p := o.buildPlan(w, false)

	r.Plan = p.Lines
	entry := v1alpha1.FencedReplica{Replica: o.Target, Reason: fenceReason(string(claim.UID), o.Reason), Since: o.Now()}
	if dry == change.DryRunNone {
		if err := o.Ask(p); err != nil {
			return true, err
		}
	}

	if dry != change.DryRunClient {
		entry.By = o.WhoAmI(ctx)

		err := o.Patch(ctx, "fence a replica of", func(g *v1alpha1.SQLServerAvailabilityGroup) error {
			list, err := v1alpha1.ParseFenced(g.Annotations[v1alpha1.AnnotationFenced])
			if err != nil {
				return err
			}

			return change.WriteFences(g, append(list, entry))
		})
		if err != nil {
			return true, err
		}
	}

	r.Request = entry
	if dry != change.DryRunNone {
		o.ShowDryRun(p, r, "")
		return true, nil
	}

	return false, nil
}

// followReinit waits for each step by checking the actual state: the server has stopped, the old PVC is gone, the replica is
// unfenced, and the new copy is synchronized.
func (o *Options) followReinit(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("reinitialization of %s requested", o.Target)
	err := o.Follow(ctx, t, func(g *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		f, err := o.findFence(g)
		if err != nil {
			return false, err
		}

		s := change.StatusOf(g, o.Target)
		if f == nil {
			o.fenceHeld = false
			return o.reportSeeding(t, r, s), nil
		}

		uid, ours := claimUIDOfFence(f)
		switch {
		case !ours:
			return false, exit.Errorf(exit.Conflict, "", "%s was fenced by someone else", o.Target)
		case g.Status.PrimaryReplica == o.Target:
			return false, exit.Errorf(exit.Refused, "unfence it: "+o.Command("fence off", o.Name, o.Target),
				"%s has just become the primary; nothing was deleted", o.Target)
		}

		o.fenceHeld = true

		if s == nil || s.Fence == nil || s.Fence.Reason != f.Reason || !s.Fence.Since.Equal(f.Since) {
			t.Step("waiting for the operator to confirm the fence before anything is deleted")
			return false, nil
		}

		fresh, err := o.replaceVolumes(ctx, t, uid, s)
		if err != nil || !fresh {
			return false, err
		}

		t.Done("new volume of %s created", o.Target)

		return false, o.unfenceWithRetries(ctx)
	})

	code := exit.Of(err)
	missing := apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)
	if !o.fenceHeld || (code != exit.Timeout && code != exit.Interrupted && !missing) {
		return err
	}

	hint := "run the same command again to continue"
	if e := (*exit.Error)(nil); r.Result != change.ResultRunning && errors.As(err, &e) {
		hint = e.Hint // it names the permission that is missing
	}

	return exit.With(
		code,
		fmt.Sprintf("%s; until then %s stays fenced; to unfence it: %s",
			hint, o.Target, o.Command("fence off", o.Name, o.Target)),
		err,
	)
}

// checkPermissions has the API server judge the deletions that follow the fence. Without the permission for them
// the replica would stay fenced.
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

	return nil // all else is told when it is done
}

// replaceVolumes deletes the PVCs and the pod once the server is stopped; fresh when another data PVC is there.
func (o *Options) replaceVolumes(
	ctx context.Context,
	t *change.Progress,
	old string,
	s *v1alpha1.ReplicaStatus,
) (fresh bool, err error) {
	v, err := o.readVolumes(ctx)
	switch {
	case err != nil:
		return false, retryUnlessForbidden(t, err)
	case !v.hasUID(old) && v.hasName(v1alpha1.VolumeKind(v1alpha1.VolumeData).ClaimName(o.Target)):
		return true, nil
	case len(v) == 0:
		t.Step("waiting for the new PVC")
		return false, nil
	case !s.Fenced || s.State != ag.StateFenced || s.Ready:
		t.Step("%s is stopping", o.Target)
		return false, nil
	case change.Operation(o.Group) != nil:
		t.Step("waiting for the current operation to finish")
		return false, nil
	case v.hasUID(old):
		if err := o.deleteVolumes(ctx, t, v); err != nil {
			return false, err
		}
	}

	return false, o.deletePod(ctx, t, s)
}

// retryUnlessForbidden keeps the wait going after a failed read, unless the user may not read.
func retryUnlessForbidden(t *change.Progress, err error) error {
	if apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) {
		return err
	}

	t.Step("cannot %v", err)

	return nil
}

// deletePod ends the pod that holds the old claim. A pod that is not on a node holds none.
func (o *Options) deletePod(ctx context.Context, t *change.Progress, s *v1alpha1.ReplicaStatus) error {
	pod := &corev1.Pod{}
	err := o.Client.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: o.Target}, pod)
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return retryUnlessForbidden(t, o.explainAPIError(err, "get", "pods"))
	case pod.DeletionTimestamp != nil && pod.DeletionTimestamp.Before(o.Now()) && s.Message != "":
		// its node does not respond, and the message has the way out
		t.Step("waiting for the pod to stop: %s", s.Message)
		return nil
	case pod.DeletionTimestamp != nil || pod.Spec.NodeName == "":
		t.Step("waiting for the pod to stop")
		return nil
	}

	if err := o.recheckBeforeDeletion("the pod was not deleted, and its volume exists until it stops"); err != nil {
		return err
	}

	if err := o.deleteObject(ctx, pod, "pods"); err != nil {
		return err
	}

	t.Done("pod %s deleted", o.Target)

	return nil
}

// deleteObject exactly the object that was looked at.
func (o *Options) deleteObject(ctx context.Context, x client.Object, resource string) error {
	uid := x.GetUID()

	err := o.Client.Delete(ctx, x, client.Preconditions{UID: &uid})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return o.explainAPIError(err, "delete", resource)
	}

	return nil
}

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

// unfenceWithRetries removes the fence. A refusal is expected: at this moment the operator takes the replica out of the commit
// rule, which changes the group's configuration.
func (o *Options) unfenceWithRetries(ctx context.Context) (err error) {
	for range unfenceTries {
		if err = o.removeFence(ctx); exit.Of(err) != exit.Refused {
			break
		}
	}

	return err
}

func (o *Options) removeFence(ctx context.Context) error {
	if err := o.Load(ctx); err != nil { // the group has changed since it was judged, by ourselves
		return err
	}

	return o.Patch(ctx, "unfence a replica of", func(g *v1alpha1.SQLServerAvailabilityGroup) error {
		list, err := v1alpha1.ParseFenced(g.Annotations[v1alpha1.AnnotationFenced])
		if err != nil {
			return err
		}

		var rest []v1alpha1.FencedReplica
		for _, f := range list {
			if f.Replica != o.Target {
				rest = append(rest, f)
			}
		}

		return change.WriteFences(g, rest)
	})
}

// reportSeeding reports whether the new copy is synchronized, or need not be waited for.
func (o *Options) reportSeeding(t *change.Progress, r *change.Result, s *v1alpha1.ReplicaStatus) bool {
	switch {
	case s == nil || s.Fenced:
		t.Step("waiting for the operator to notice")
		return false
	case change.IsSynchronized(s):
		t.Done("%s reinitialized: %s", o.Target, s.State)
		r.Result = change.ResultDone

		return true
	case !o.Wait:
		t.Done("accepted; the operator continues in the background")
		r.Result = change.ResultRunning

		return true
	}

	t.Step("%s", change.Joining(s))

	return false
}
