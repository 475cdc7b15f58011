package complete

import (
	"context"
	"slices"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// listPendingRequests are the ids of those that are not answered, with what each is.
func listPendingRequests(ctx context.Context, f factory.Factory) ([]cobra.Completion, error) {
	c, ns, err := clientAndNamespace(f)
	if err != nil {
		return nil, err
	}

	var out []cobra.Completion
	add := func(x client.Object, last *v1alpha1.LastRequestStatus) {
		if q := server.Unanswered(server.Request(x), last); q != nil {
			out = append(out, cobra.CompletionWithDesc(q.ID, string(q.Kind)+" of "+x.GetName()))
		}
	}

	var groups v1alpha1.SQLServerAvailabilityGroupList
	if err := c.List(ctx, &groups, client.InNamespace(ns)); err != nil {
		return nil, err
	}

	for i := range groups.Items {
		add(&groups.Items[i], groups.Items[i].Status.LastRequest)
	}

	var instances v1alpha1.SQLServerInstanceList
	err = c.List(ctx, &instances, client.InNamespace(ns))
	for i := range instances.Items {
		add(&instances.Items[i], instances.Items[i].Status.LastRequest)
	}

	slices.Sort(out)

	return out, err
}
