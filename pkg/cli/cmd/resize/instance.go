package resize

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// resizeInstance checks, confirms and applies the change for a standalone instance, and follows it. New CPU or memory
// means downtime, because no replica can take over.
func (o *Options) resizeInstance(ctx context.Context, result *change.Result) error {
	instance := o.Instance
	if err := o.refuseMissingVolume(&instance.Spec.ServerSpec); err != nil {
		return err
	}

	before := o.View.Copy()
	desired := instance.DeepCopy()
	o.applyToSpec(&desired.Spec.ServerSpec)

	replacesPod := resourcesDiffer(&instance.Spec.ServerSpec, &desired.Spec.ServerSpec)
	changesStorage := o.storageDiffers(&instance.Spec.ServerSpec)
	if !replacesPod && !changesStorage {
		if !o.Dry() && !o.isInstanceResized(instance) {
			fmt.Fprintf(o.Streams.ErrOut, "%s already in the spec; following the change\n",
				o.Streams.Mark(iostreams.MarkOK))

			return o.followInstance(ctx, result, before)
		}

		if o.warnOfChangedPods(result) {
			return nil
		}

		fmt.Fprintf(o.Streams.ErrOut, "%s the spec of %s already has these resources\n",
			o.Streams.Mark(iostreams.MarkOK), o.Name)
		result.Result = change.ResultAlreadySo
		result.Message = "no change needed"

		return nil
	}

	plan := &change.Plan{
		Title:            fmt.Sprintf("Resize %s/%s: %s", instance.Namespace, instance.Name, o.describeRequest()),
		Level:            change.Outage,
		ConfirmationText: instance.Name,
	}
	if changesStorage {
		if err := o.planStorage(ctx, plan, &instance.Spec.ServerSpec, ""); err != nil {
			return err
		}
	}

	if replacesPod {
		if err := o.DeclareChange(ctx, running.Change{Kind: running.Rollout}); err != nil {
			return err
		}

		o.planResources(ctx, plan, &desired.Spec.ServerSpec)
		o.AddRollout(ctx, plan)
	}

	if err := o.AddRestartWindow(plan, replacesPod); err != nil {
		return err
	}

	if err := o.PlanServerSpec(plan, o.applyToSpec); err != nil {
		return err
	}

	if applied, err := o.confirmAndPatch(ctx, result, plan); !applied {
		return err
	}

	return o.followInstance(ctx, result, before)
}

// isInstanceResized reports whether the operator has seen the present spec, the volumes have their sizes, and the
// server runs with the new resources.
func (o *Options) isInstanceResized(instance *v1alpha1.SQLServerInstance) bool {
	_, pending := o.describeExpansions(nil, instance)
	if instance.Status.ObservedGeneration != instance.Generation || pending != "" {
		return false
	}

	return (o.cpu == nil && o.memory == nil) || change.HasCurrentPods(server.Of(instance))
}

// followInstance prints progress until the instance is resized, or until the rest of the change waits for
// the restart window. before is the state that the user was shown.
func (o *Options) followInstance(ctx context.Context, result *change.Result, before server.View) error {
	if err := o.relyOnRequestedSpec(); err != nil {
		return err
	}

	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("%s requested", o.describeRequest())
	progress.Track(o.describeWork(before, before.ReplicaNames()), before)

	return o.FollowInstance(ctx, progress, func(instance *v1alpha1.SQLServerInstance) (bool, error) {
		if instance.Status.ObservedGeneration != instance.Generation {
			return false, nil
		}

		_, pending := o.describeExpansions(nil, instance)
		resizing := meta.FindStatusCondition(instance.Status.Conditions, v1alpha1.ConditionStorageResizing)
		if resizing != nil && pending != "" {
			if err := o.refuseUnsupportedExpansion(*resizing, instance.Generation); err != nil {
				return false, err
			}
		}

		scheduled := change.FindScheduledRestart(server.Of(instance), pending != "")
		switch {
		case scheduled != nil && !o.isInstanceResized(instance):
			progress.Postpone(scheduled.Reason, scheduled.Message)
			return true, nil
		case !o.Wait:
			progress.Done("accepted; the operator continues in the background")
			result.Result = change.ResultRunning

			return true, nil
		case o.isInstanceResized(instance):
			return o.confirmResized(ctx, progress, result, server.Of(instance))
		case pending != "":
			progress.DetailStep(pending)
		}

		return false, nil
	})
}
