package restart

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/imagepull"
)

// checkImagePulls ends the wait when a new pod cannot pull its image until a person changes something. kind is that of the
// resource, for kubectl.
func (o *Options) checkImagePulls(ctx context.Context, t *change.Progress, kind string, resource client.Object) error {
	switch failure, verdict := o.images.See(
		imagepull.ServerPods(ctx, o.Client, resource), o.Factory.Clock().Now(),
	); verdict {
	case imagepull.Hopeless:
		remedy := failure.ForServer(o.Factory.Program(), kind+"/"+resource.GetName())
		return exit.With(exit.Timeout, "the operator continues the restart once the pod runs; "+remedy, failure)
	case imagepull.Retrying:
		t.Warn("%s", failure.Retrying())
	case imagepull.Fine:
	}

	return nil
}
