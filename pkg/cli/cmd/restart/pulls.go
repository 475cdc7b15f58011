package restart

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/imagepull"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
)

// addMissingPullSecret warns if the next pod may be unable to pull the operator's image.
func (o *Options) addMissingPullSecret(ctx context.Context, plan *change.Plan, resource client.Object) {
	if problem, remedy := installation.AskForMissingPullSecret(
		ctx,
		o.Client,
		resource,
		o.Factory.Program(),
	); problem != "" {
		plan.Add("risk", "%s; %s", problem, remedy)
	}
}

// checkImagePulls ends the wait for a restart, with an error, if a new pod can never pull its image without the user's
// help. If the pull may still succeed, it only warns. kind is the resource's kind as kubectl spells it.
func (o *Options) checkImagePulls(
	ctx context.Context,
	progress *change.Progress,
	kind string,
	resource client.Object,
) error {
	pods := imagepull.ServerPods(ctx, o.Client, resource)
	failure, verdict := o.imagePullWatch.Observe(pods, o.Factory.Clock().Now())

	switch verdict {
	case imagepull.Hopeless:
		remedy := failure.RemedyForServer(o.Factory.Program(), kind+"/"+resource.GetName())
		return exit.With(exit.Timeout, "the operator continues the restart once the pod runs; "+remedy, failure)
	case imagepull.Retrying:
		progress.Warn("%s", failure.RetryProgressLine())
	case imagepull.Fine:
	}

	return nil
}
