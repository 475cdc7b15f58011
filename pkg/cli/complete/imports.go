package complete

import (
	"context"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

// Imports completes a server, and then its databases whose import has not succeeded.
func Imports(f factory.Factory) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) != 1 {
			return Names(f, Any)(cmd, args, prefix)
		}

		return completeFrom(cmd, prefix, func(ctx context.Context) (names []cobra.Completion, _ error) {
			c, ns, err := clientAndNamespace(f)
			if err != nil {
				return nil, err
			}

			var all v1alpha1.SQLServerDatabaseList
			err = c.List(ctx, &all, client.InNamespace(ns))
			for i := range all.Items {
				if x := status.ImportOf(&all.Items[i]); x != nil && all.Items[i].Spec.ServerRef.Name == args[0] {
					names = append(names, cobra.CompletionWithDesc(x.Database, x.Reason))
				}
			}

			return names, err
		})
	}
}
