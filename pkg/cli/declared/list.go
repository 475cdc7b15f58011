// Package declared holds what verbs share about the databases and logins that objects declare for a group
// or an instance:
// the subcommands list and add, and the lookup of logins.
package declared

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
)

// New returns a verb that only groups its subcommands.
func New(what, short string, subcommands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:   what,
		Short: short,
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(subcommands...)

	return cmd
}

// List describes the subcommand list.
type List[T any] struct {
	// What is the noun for an item, Kind is the kind of the document, and Short is the help line.
	What, Kind, Short string
	Items             func(context.Context, *change.Call) ([]T, error)
	// Header holds the column titles, and Row returns the cells of an item. The first cell must be the item's name.
	Header []string
	Row    func(T) []string
	// None is printed after the server's name if it has no items.
	None string
}

// document is the machine-readable output of list.
type document[T any] struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Items      []T    `json:"items"`
}

// Command returns the subcommand list.
func (l List[T]) Command(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o, out := &change.Call{Factory: f, Streams: s, Verb: l.What + " list"}, ui.NewOutput()
	cmd := &cobra.Command{
		Use:     "list NAME",
		Short:   l.Short,
		Example: fmt.Sprintf("  %[1]s %[2]s list demo\n\n  %[1]s %[2]s list demo -o json", f.Name(), l.What),
		Args:    arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return l.printItems(cmd.Context(), o, out)
		},
	}
	out.AddTo(cmd)

	return cmd
}

func (l List[T]) printItems(ctx context.Context, o *change.Call, out *ui.Output) error {
	if err := out.Validate(); err != nil {
		return err
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	items, err := l.Items(ctx, o)
	if err != nil {
		return err
	}

	names := make([]string, 0, len(items))
	rows := make([][]string, 0, len(items))
	for _, x := range items {
		row := l.Row(x)
		names = append(names, l.What+"/"+row[0])
		rows = append(rows, row)
	}

	switch {
	case !out.Text():
		return out.Write(o.Streams.Out, document[T]{
			APIVersion: cmdline.APIVersion,
			Kind:       l.Kind,
			Items:      items,
		}, false, names...)
	case len(rows) == 0:
		fmt.Fprintf(o.Streams.ErrOut, "%s %s\n", o.Name, l.None)
		return nil
	}

	return ui.WriteTable(o.Streams.Out, l.Header, rows)
}
