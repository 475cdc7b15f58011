package resize

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// canResizeAsleep reports whether the server is hibernated, and the flags ask only for what needs no running pod.
func (o *Options) canResizeAsleep() bool {
	_, isRequested := v1alpha1.HibernationRequested(o.Meta().Annotations)
	staysAsleep := isRequested && o.Status().Hibernation.IsAt(v1alpha1.HibernationAsleep)

	return staysAsleep && len(o.volumes) == 0 && !o.Rebuild
}

// resizeAsleep writes CPU and memory into the spec of a hibernated server. There is no pod to wait for.
func (o *Options) resizeAsleep(ctx context.Context, result *change.Result) error {
	desired := o.resizedSpec(o.View)
	outcome := change.ResultAlreadySo

	if resourcesDiffer(o.ServerSpec(), desired) {
		plan := &change.Plan{
			Title:            fmt.Sprintf("Resize %s/%s: %s", o.Namespace, o.Name, o.describeRequest()),
			Level:            change.Reversible,
			ConfirmationText: o.Name,
		}
		plan.Add("effect", "only the spec changes; whether a node has room for the pods shows at waking")
		o.planResources(ctx, plan, desired)

		if err := o.PlanServerSpec(plan, o.applyToSpec); err != nil {
			return err
		}

		if applied, err := o.confirmAndPatch(ctx, result, plan); !applied {
			return err
		}

		if err := o.ReadBack(ctx); err != nil {
			return err
		}

		outcome = change.ResultDone
	}

	result.Result = outcome
	result.Message = fmt.Sprintf("%s gets %s when it wakes", o.Name, o.describeRequest())
	fmt.Fprintf(o.Streams.ErrOut, "%s %s\n", o.Streams.Mark(iostreams.MarkOK), result.Message)

	return nil
}
