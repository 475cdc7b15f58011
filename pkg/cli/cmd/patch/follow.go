package patch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/steps"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// follow prints progress until every pod has the image, the image has failed, or the rest of the update has to wait.
func (o *Options) follow(ctx context.Context, result *change.Result) error {
	if err := o.RelyOn(change.SpecField("image")); err != nil {
		return err
	}

	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("image %s requested", o.Image)

	work := steps.Work{Job: steps.Resize, Restarts: o.ReplicaNames(), WayOut: "to undo: " + o.undoCommand()}
	progress.Track(work, o.before)

	return o.FollowServer(ctx, progress, func(view server.View) (bool, error) {
		if view.Status().ObservedGeneration != view.Meta().Generation {
			return false, nil
		}

		if failure := o.findImageFailure(view); failure != nil {
			result.Reason = failure.Reason

			return false, exit.Errorf(exit.Refused, "the spec keeps the new image; "+work.WayOut,
				"cannot patch %s: %s", o.Name, failure.Message)
		}

		if !o.Wait {
			progress.Done("accepted; the operator continues in the background")
			result.Result = change.ResultRunning

			return true, nil
		}

		return imageStatus(view).Accepted == o.Image && o.reportRollout(progress, result, view), nil
	})
}

// reportRollout reports the rollout of an accepted image, and whether there is nothing left to wait for.
func (o *Options) reportRollout(progress *change.Progress, result *change.Result, view server.View) (isOver bool) {
	// Without a check, the version comes from the tag, and is only a major version.
	build := imageStatus(view).Version
	if strings.Contains(build, ".") {
		progress.Done("the image has %s, build %s", ag.ProductName(build), build)
	} else {
		build = cmp.Or(view.Status().Version, "unknown")
		progress.Warn("the operator has accepted the image without reading its build")
	}

	if o.isPatched(view) {
		progress.Done("%s patched: build %s, before %s", o.Name, build, cmp.Or(o.before.Status().Version, "unknown"))
		result.Result = change.ResultDone

		if view.Group != nil {
			result.To = view.Group.Status.PrimaryReplica
		}

		return true
	}

	if scheduled := change.FindScheduledRestart(view, false); scheduled != nil {
		progress.Postpone(scheduled.Reason, scheduled.Message)
		return true
	}

	step := o.describeStepOfUser(view)
	if step != "" {
		progress.Postpone(v1alpha1.ReasonRolloutWaits, "the update is not complete: "+step)
	}

	return step != ""
}

// isPatched reports whether the operator has accepted the image, and every pod runs with it.
func (o *Options) isPatched(view server.View) bool {
	return imageStatus(view).Accepted == o.Image && change.HasCurrentPods(view)
}

// findImageFailure returns the condition that says that the operator has refused the image, or that a new pod cannot
// pull it or crashes with it. It returns nil if there is none.
func (o *Options) findImageFailure(view server.View) *metav1.Condition {
	if imageStatus(view).Accepted != o.Image {
		return findCurrentFailure(view, v1alpha1.ConditionImageReady)
	}

	// A pod that failed before says nothing about this image, which may be its repair.
	hasNewSpec := view.Meta().Generation != o.before.Meta().Generation
	if hasNewSpec && meta.IsStatusConditionFalse(o.before.Status().Conditions, v1alpha1.ConditionConfigured) {
		return nil
	}

	failure := findCurrentFailure(view, v1alpha1.ConditionConfigured)
	reasonsOfImage := []string{v1alpha1.ReasonImagePullFailed, v1alpha1.ReasonServerDoesNotStart}

	if failure == nil || !slices.Contains(reasonsOfImage, failure.Reason) {
		return nil
	}

	return failure
}

// findCurrentFailure returns a condition if it is False for the present spec, or nil.
func findCurrentFailure(view server.View, conditionType string) *metav1.Condition {
	found := meta.FindStatusCondition(view.Status().Conditions, conditionType)
	if found == nil || found.Status != metav1.ConditionFalse || found.ObservedGeneration != view.Meta().Generation {
		return nil
	}

	return found
}

// describeStepOfUser returns what the user must do for the rollout to continue, or "" if it does not wait for the user.
func (o *Options) describeStepOfUser(view server.View) string {
	rollout := meta.FindStatusCondition(view.Status().Conditions, v1alpha1.ConditionRollingChange)
	if rollout == nil || rollout.Reason != v1alpha1.ReasonRolloutWaits {
		return ""
	}

	image, upgraded := imageStatus(view), upgradedReplicas(view)

	isUpgradeGivenUp := len(upgraded) > 0 && ag.Major(image.Version) == ag.Major(view.Status().Version)
	if isUpgradeGivenUp {
		return fmt.Sprintf("the image cannot open the upgraded volumes of %s; rebuild each: %s",
			humanize.Names(upgraded), o.Command("reinit", o.Name, upgraded[0]))
	}

	if view.Group != nil && !areSecondariesPatched(view.Group) {
		return ""
	}

	primary, _ := view.PrimaryAndEpoch()
	wouldUpgrade := len(upgraded) > 0 || (image.Previous != "" && !hasSecondaries(view))

	switch command := o.commandToUpgrade(view); {
	case wouldUpgrade && command != "":
		return "an upgrade to a newer major version cannot be undone, so its last step waits for you: " + command
	case hasSecondaries(view) && primary != "" && view.Group.RestartsInPlace(primary) != "":
		return "no replica takes over automatically; move the primary, or run: " + o.Command("restart", o.Name, primary)
	}

	return ""
}

// areSecondariesPatched reports whether every secondary has its new pod, and has caught up.
func areSecondariesPatched(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	return !slices.ContainsFunc(group.Status.ReplicaStatuses, func(replica v1alpha1.ReplicaStatus) bool {
		return replica.Name != group.Status.PrimaryReplica && (replica.Outdated || !steps.CaughtUp(&replica))
	})
}
