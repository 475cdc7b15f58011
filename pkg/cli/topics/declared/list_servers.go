package declared

import (
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/selection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// printItemsOfServers prints the databases or logins of all selected servers, each with the name of its server.
func (l List[T]) printItemsOfServers(
	ctx context.Context,
	call *change.Call,
	selected *selection.Flags,
	output *ui.Output,
) error {
	streams := call.Streams

	servers, err := selected.List(ctx, call.Factory)
	if err != nil {
		return err
	}

	for _, warning := range servers.Warnings {
		fmt.Fprintf(streams.ErrOut, "%s %s\n", streams.Mark(iostreams.MarkWarn), warning)
	}

	var rows [][]string
	var isFolded bool

	items := []T{}
	for _, object := range servers.Items {
		found, err := l.readOwnedItems(ctx, call, object)
		if err != nil {
			return err
		}

		items = append(items, found...)

		serverRows, isServerFolded := l.tabulate(found)
		isFolded = isFolded || isServerFolded

		for _, row := range serverRows {
			rows = append(rows, append([]string{object.GetNamespace() + "/" + object.GetName()}, row...))
		}
	}

	switch {
	case !output.IsText():
		return l.writeDocument(streams.Out, output, items)
	case len(items) == 0:
		fmt.Fprintf(streams.ErrOut, "No %ss of %s.\n", l.Noun, selected.Describe(servers.Namespace))
		return nil
	}

	return writeTable(streams, append([]string{"SERVER"}, l.Header...), rows, isFolded)
}

// readOwnedItems returns the items of one of several servers, with their owner set. It prints the warnings about them
// under the server's name.
func (l List[T]) readOwnedItems(ctx context.Context, call *change.Call, object client.Object) ([]T, error) {
	kube, err := call.Factory.Client()
	if err != nil {
		return nil, err
	}

	var warnings strings.Builder
	streams := *call.Streams
	streams.ErrOut = &warnings
	owner := Owner{Namespace: object.GetNamespace(), Server: object.GetName()}

	items, err := l.Items(ctx, &change.Call{
		Factory:   call.Factory,
		Streams:   &streams,
		Verb:      call.Verb,
		Name:      owner.Server,
		Namespace: owner.Namespace,
		Client:    kube,
		View:      server.Of(object),
	})
	if warnings.Len() > 0 {
		fmt.Fprintf(call.Streams.ErrOut, "%s/%s:\n%s", owner.Namespace, owner.Server, warnings.String())
	}

	for i := range items {
		*l.OwnerOf(&items[i]) = owner
	}

	return items, err
}
