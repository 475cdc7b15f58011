// Package declared holds the code that the verbs database and login share: their subcommands list and add, and the
// lookup of logins. "Declared" means that a SQLServerDatabase or SQLServerLogin object describes the item.
package declared

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/selection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
)

// New returns a verb that only groups its subcommands.
func New(verb, summary string, subcommands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:   verb,
		Short: summary,
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(subcommands...)

	return cmd
}

// List describes the subcommand list.
type List[T any] struct {
	// Noun is the noun for an item, Kind is the kind of the document, and Short is the help line.
	Noun, Kind, Short string
	Items             func(context.Context, *change.Call) ([]T, error)
	// Long is the help text. It can be empty.
	Long   string
	NameOf func(T) string
	// Header holds the column titles, and Rows returns the cells for the items of one server.
	Header []string
	Rows   func([]T) [][]string
	// FoldedRows is like Rows, but may give equal items one row. If it is set, Rows is used only with --verbose.
	FoldedRows func([]T) [][]string
	// EmptyMessage is printed after the server's name if it has no items.
	EmptyMessage string
	// OwnerOf returns the place where an item names its server.
	OwnerOf func(*T) *Owner

	// verbose is the value of the flag.
	verbose bool
}

// Owner is the group or instance of an item. It is set only in a list without the name of a server.
type Owner struct {
	Namespace string `json:"namespace,omitempty"`
	Server    string `json:"server,omitempty"`
}

// document is the machine-readable output of list.
type document[T any] struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Items      []T    `json:"items"`
}

// Command returns the subcommand list.
func (l List[T]) Command(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	call := &change.Call{Factory: f, Streams: s, Verb: l.Noun + " list"}
	output := ui.NewOutput()
	selected := &selection.Flags{}
	cmd := &cobra.Command{
		Use:   "list [NAME]",
		Short: l.Short,
		Long:  l.Long,
		Example: fmt.Sprintf(`  %[1]s %[2]s list demo

  # of all groups and instances
  %[1]s %[2]s list -A -o json`, f.Name(), l.Noun),
		Args: arguments.Between(0, 1, "group or instance name"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := output.Validate(); err != nil {
				return err
			}

			if len(args) == 0 {
				return l.printItemsOfServers(cmd.Context(), call, selected, output)
			}

			call.Name = args[0]
			if err := selected.Validate(call.Name); err != nil {
				return err
			}

			return l.printItemsOfServer(cmd.Context(), call, output)
		},
	}
	output.AddTo(cmd)
	selected.AddTo(cmd)

	if l.FoldedRows != nil {
		cmd.Flags().BoolVarP(&l.verbose, "verbose", "v", false, "Give each "+l.Noun+" its own row")
	}

	return cmd
}

// printItemsOfServer prints the databases or logins of the call's server.
func (l List[T]) printItemsOfServer(ctx context.Context, call *change.Call, output *ui.Output) error {
	if err := call.LoadAny(ctx); err != nil {
		return err
	}

	items, err := l.Items(ctx, call)
	if err != nil {
		return err
	}

	switch {
	case !output.IsText():
		return l.writeDocument(call.Streams.Out, output, items)
	case len(items) == 0:
		fmt.Fprintf(call.Streams.ErrOut, "%s %s\n", call.Name, l.EmptyMessage)
		return nil
	}

	rows, isFolded := l.tabulate(items)

	return writeTable(call.Streams, l.Header, rows, isFolded)
}

// tabulate returns the rows for the items of one server, and whether some of them stand for several items.
func (l List[T]) tabulate(items []T) (rows [][]string, isFolded bool) {
	rows = l.Rows(items)
	if l.FoldedRows == nil || l.verbose {
		return rows, false
	}

	folded := l.FoldedRows(items)

	return folded, len(folded) < len(rows)
}

// writeTable prints a table, and says how to unfold it if it is folded.
func writeTable(streams *iostreams.IOStreams, header []string, rows [][]string, isFolded bool) error {
	if err := ui.WriteTable(streams.Out, header, rows); err != nil {
		return err
	}

	if isFolded {
		fmt.Fprintln(streams.ErrOut, "Equal rows are folded; -v lists each.")
	}

	return nil
}

// writeDocument prints the items in the format that -o selects.
func (l List[T]) writeDocument(w io.Writer, output *ui.Output, items []T) error {
	const compact = false

	names := make([]string, 0, len(items))
	for _, item := range items {
		names = append(names, l.Noun+"/"+l.NameOf(item))
	}

	return output.Write(w, document[T]{APIVersion: cmdline.APIVersion, Kind: l.Kind, Items: items}, compact, names...)
}
