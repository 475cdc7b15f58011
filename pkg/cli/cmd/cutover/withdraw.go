package cutover

import (
	"context"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// withdrawRequest removes the standby's request if isOurs accepts it. It also works after the command's own timeout or
// interruption.
func withdrawRequest(ctx context.Context, standby *change.Call, isOurs func(*v1alpha1.Request) bool) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawTimeout)
	defer cancel()

	if err := standby.LoadAny(ctx); err != nil {
		return err
	}

	if request := standby.PendingRequest(); request == nil || !isOurs(request) {
		return nil
	}

	// The patch is refused if another request has been sent since.
	return standby.PatchServer(ctx, "withdraw the request of", func(view server.View) error {
		delete(view.Meta().Annotations, v1alpha1.AnnotationRequest)
		return nil
	})
}

// withdrawOwnRequest removes the request of a cutover that has ended without a closure of its own.
func (c *plannedCutover) withdrawOwnRequest(ctx context.Context) {
	isOurs := func(request *v1alpha1.Request) bool { return request.ID == c.result.RequestID }

	if err := withdrawRequest(ctx, &c.Call, isOurs); err != nil {
		c.progress.Warn("%s keeps the request: %v. To remove it: %s",
			c.Name, err, c.Command("cancel", c.result.RequestID))
	}
}

// withdrawFromStandby removes the request that belongs to the closure of a reopened source. If it cannot, it prints the
// command for that.
func (o *reopenOptions) withdrawFromStandby(ctx context.Context, closure *v1alpha1.Closure, progress *change.Progress) {
	namespace, _, isNamed := strings.Cut(closure.Standby, "/")
	if !isNamed {
		return
	}

	standby, err := callToStandby(&o.Call, *closure)
	if err == nil {
		err = withdrawRequest(ctx, standby, func(request *v1alpha1.Request) bool {
			return request.Cutover != nil && request.Cutover.Hold && request.Cutover.Closure == closure.ID
		})
	}

	if err != nil {
		onStandby := o.Factory.Program().InContext(closure.StandbyContext, namespace)
		progress.Warn("%s may keep the request of the cutover: %v. To remove it: %s",
			closure.Standby, err, onStandby.Command("cancel", closure.ID))
	}
}
