package create

import (
	"context"
	"errors"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/imagepull"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/steps"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// waitUntilUp reads the status once a second and shows it, until the server is up, cannot start, or the
// time limit is reached.
func (o *options) waitUntilUp(ctx context.Context, kube client.Client, object client.Object) error {
	call := change.Call{Factory: o.factory, Streams: o.streams, Flags: change.Flags{Quiet: o.quiet, Verbose: o.verbose}}
	progress := call.StartProgress(&change.Result{})
	defer progress.Stop()

	work := steps.Work{Job: steps.Create, WayOut: "to undo: " + o.deleteCommand(object)}
	work.Program = o.factory.Program()
	tracker := steps.NewTracker(work, server.Of(object))
	clock := o.factory.Clock()
	startedAt := clock.Now()

	withoutTimeLimit := ctx
	if o.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.timeout)
		defer cancel()
	}

	ticker := clock.NewTicker(time.Second)
	defer ticker.Stop()
	statusCommand := o.factory.Program().Command("status", object.GetName())
	watchHint := "the operator continues in the background; to watch: " +
		o.factory.Program().Command("status", object.GetName(), "-w")

	var images imagepull.Watch
	for {
		// After a failed read, the loop continues with the status that object already has.
		err := kube.Get(ctx, client.ObjectKeyFromObject(object), object)
		if err != nil && ctx.Err() == nil {
			if apierrors.IsNotFound(err) {
				return exit.Errorf(exit.NotFound, "", "%s was deleted while it was being created", object.GetName())
			}

			progress.Step("cannot read the status: %v", err)
		}

		status := server.Of(object).Status()
		phase := status.Phase
		reason := status.Reason
		conditions := status.Conditions
		restore := status.Restore

		// A restore can take any time, so the default time limit does not apply to it.
		hasFoundBackups := restore != nil && (restore.Archive != "" || restore.Reason == v1alpha1.ReasonArchiveInUse)
		if (o.settings.RestoreFrom != nil || hasFoundBackups) && !o.timeoutGiven() {
			ctx = withoutTimeLimit
		}

		if err := o.checkSpecAccepted(object, phase, conditions); err != nil {
			return err
		}

		restoreProgress, err := o.describeRestoreProgress(restore)
		if err != nil {
			return err
		}

		// End the wait if the server is up, is a standby, or has failed. Otherwise note what it is doing.
		isUp := phase == v1alpha1.PhaseHealthy || phase == v1alpha1.PhaseRunning
		wasRestored := restore != nil && restore.Phase == v1alpha1.ServerRestoreDone
		hasItsData := restore == nil || wasRestored || restore.Reason == v1alpha1.ReasonNothingToRestore

		switch {
		case restoreProgress != "" && phase != v1alpha1.PhaseFailed && firstProblem(conditions) == "":
			progress.Step("%s", restoreProgress)
		case isUp && hasItsData:
			if wasRestored {
				o.reportRestored(progress, restore)
			} else if restore != nil {
				progress.Done("nothing was restored: %s", restore.Message)
			}

			progress.Done(
				"%s is %s after %s", object.GetName(), strings.ToLower(string(phase)),
				humanize.Age(clock.Since(startedAt)),
			)

			o.warnIfUnableToMove(conditions)

			return nil
		case phase == v1alpha1.PhaseStandby:
			progress.Done("%s is a standby of %s after %s; to open it: %s",
				object.GetName(), restore.Archive, humanize.Age(clock.Since(startedAt)),
				o.factory.Program().Command("cutover", object.GetName()))

			return nil
		case phase == v1alpha1.PhaseFailed:
			progress.Fail("%s", reason)
			return exit.Errorf(exit.Unexpected, "see "+statusCommand, "%s cannot start: %s", object.GetName(), reason)
		default:
			progress.Show(tracker.Observe(server.Of(object), clock.Now()))
		}

		lastStep := progress.LastStep()

		// An image that cannot be pulled shows only in the pods, not in the object's status.
		failure, verdict := images.Observe(imagepull.ServerPods(ctx, kube, object), clock.Now())
		switch verdict {
		case imagepull.Hopeless:
			return exit.With(
				exit.Timeout,
				failure.RemedyForServer(o.factory.Program(), resourceKind(o.isInstance)+"/"+object.GetName()),
				failure,
			)
		case imagepull.Retrying:
			progress.Warn("%s", failure.RetryProgressLine())
		case imagepull.Fine:
		}

		select {
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return exit.Errorf(exit.Interrupted, watchHint, "interrupted at %q", lastStep)
			}

			return exit.Errorf(
				exit.Timeout, watchHint, "not ready after %s: %s", humanize.Duration(o.timeout), lastStep,
			)
		case <-ticker.C():
		}
	}
}

// checkSpecAccepted returns an error if the new server cannot start because the operator finds its spec invalid, or has
// found its earlier volumes.
func (o *options) checkSpecAccepted(object client.Object, phase v1alpha1.Phase, conditions []metav1.Condition) error {
	configured := meta.FindStatusCondition(conditions, v1alpha1.ConditionConfigured)

	switch {
	case configured == nil || phase != v1alpha1.PhasePending:
	case configured.Reason == v1alpha1.ReasonInvalidSpec:
		return exit.Errorf(exit.Unexpected, "remove it before you create it again: "+o.deleteCommand(object),
			"%s cannot start: %s", object.GetName(), configured.Message)
	case configured.Reason == v1alpha1.ReasonVolumesRetained:
		return exit.Errorf(exit.Refused,
			"it starts once you have chosen; to watch: "+o.factory.Program().Command("status", object.GetName(), "-w"),
			"%s waits for you: %s", object.GetName(), configured.Message)
	}

	return nil
}

// deleteCommand returns the command that deletes the new group or instance.
func (o *options) deleteCommand(object client.Object) string {
	return o.factory.Program().Kubectl(
		"-n %s delete %s/%s", object.GetNamespace(), resourceKind(o.isInstance), object.GetName(),
	)
}
