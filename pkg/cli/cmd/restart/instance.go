package restart

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// restartInstance asks the operator to restart a standalone instance, and waits for the result. If a restart is already
// in progress, it follows that one and sends no second request.
func (o *Options) restartInstance(ctx context.Context, result *change.Result) error {
	instance := o.Instance
	if o.Target != "" && o.Target != instance.ReplicaName() {
		return exit.Errorf(exit.NotFound, "leave out the second argument",
			"%s is an instance, and its only server is %s", instance.Name, instance.ReplicaName())
	}

	result.Order = []string{instance.ReplicaName()}
	requestID := runningRestartID(instance)
	if requestID == "" {
		// Overrides means that the restart cancels another pending request, and takes its place.
		intent := running.Change{Kind: running.Restart, Replicas: result.Order, WritesRequest: true, Overrides: true}
		if err := o.DeclareChange(ctx, intent); err != nil {
			return err
		}

		plan := &change.Plan{
			Title:            fmt.Sprintf("Restart %s/%s", instance.Namespace, instance.Name),
			Level:            change.Outage,
			ConfirmationText: instance.Name,
		}
		plan.Add("effect", "the server is down until it has restarted: there is no other replica")
		o.addMajorUpgrade(plan, instance.Status.Version, instance.Status.Image, instance.Status.Backup)
		o.addMissingPullSecret(ctx, plan, instance)
		o.addForcedEncryption(ctx, plan)

		request, err := o.confirmAndSend(ctx, result, plan)
		if err != nil || request == nil {
			return err
		}

		requestID = request.ID
	}

	return o.followInstanceRestart(ctx, result, requestID)
}

// runningRestartID returns the ID of the restart that the operator is performing on the instance, or "".
func runningRestartID(instance *v1alpha1.SQLServerInstance) string {
	request, err := v1alpha1.ParseRequest(instance.Annotations[v1alpha1.AnnotationRequest])
	if err != nil || request == nil || request.Kind != v1alpha1.RequestRestart {
		return ""
	}

	last := instance.Status.LastRequest
	if last == nil || last.ID != request.ID || last.Result != v1alpha1.RequestRunning {
		return ""
	}

	return request.ID
}

// followInstanceRestart prints progress until the operator has ended the request with this ID.
func (o *Options) followInstanceRestart(ctx context.Context, result *change.Result, requestID string) error {
	result.RequestID = requestID
	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("request %s sent", requestID)
	progress.Track(o.describeWork(result), o.View)

	return o.FollowInstance(ctx, progress, func(instance *v1alpha1.SQLServerInstance) (bool, error) {
		answer := instance.Status.LastRequest
		if answer == nil || answer.ID != requestID {
			return false, nil
		}

		if err := o.recordAnswer(result, answer); err != nil {
			return true, err
		}

		switch {
		case answer.Result == v1alpha1.RequestDone:
			progress.Done("%s restarted", instance.ReplicaName())
			return true, nil
		case !o.Wait:
			progress.Done("accepted; the operator continues in the background")
			return true, nil
		}

		return false, o.checkImagePulls(ctx, progress, "sqlserverinstance", instance)
	})
}
