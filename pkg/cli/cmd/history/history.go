// Package history implements `kubectl mssql history`, which prints the role changes of an availability group, who
// requested them and why, how long they took, and their steps.
package history

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Options holds the flags and the dependencies of one call.
type Options struct {
	Name    string
	Verbose bool
	Output  *ui.Output

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New returns the history command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Factory: f, Streams: s, Output: ui.NewOutput("wide")}
	cmd := &cobra.Command{
		Use:   "history NAME",
		Short: "Show the role changes of an availability group: who, when, why, how long",
		Long: `Show the latest role changes of an availability group, newest last.

TOOK is the time from the start of the role change until the new primary was online. LOSS shows whether
commits may have been lost; only a forced failover can lose any, requested by a user or allowed by the spec.
It covers the databases of the group. Any other stays on the old primary.

Below the role changes stand the latest outages: from when the operator noticed that commits failed until they
worked again. An outage may begin long before a role change, end after it, or have none.`,
		Example: fmt.Sprintf(`  # the last ten changes
  %[1]s history demo

  # with the steps of each
  %[1]s history demo -v

  # how long the latest one took
  %[1]s history demo -o jsonpath='{.items[0].tookSeconds}'`, f.Name()),
		Args: arguments.OneName("availability group"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.Output.AddTo(cmd)
	cmd.Flags().BoolVarP(&o.Verbose, "verbose", "v", false, "Show the steps of each change")

	return cmd
}

// Run reads the group and prints its history.
func (o *Options) Run(ctx context.Context) error {
	if err := o.Output.Validate(); err != nil {
		return err
	}

	c, err := o.Factory.Client()
	if err != nil {
		return err
	}

	namespace, _, err := o.Factory.Namespace()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()

	var group v1alpha1.SQLServerAvailabilityGroup
	if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: o.Name}, &group); err != nil {
		switch {
		case meta.IsNoMatchError(err):
			return exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
				"the operator is not installed in this cluster")
		case apierrors.IsNotFound(err):
			return exit.Errorf(exit.NotFound, o.Factory.Program().Command("list")+" shows all groups and instances",
				"there is no availability group %s in namespace %s", o.Name, namespace)
		}

		return fmt.Errorf("read the availability group %s: %w", o.Name, err)
	}

	document := rolechanges.Build(&group)
	if !o.Output.IsText() {
		var names []string
		for _, change := range document.Items {
			names = append(names, fmt.Sprintf("%d", change.Epoch))
		}

		// false asks for an indented document. names are the lines of -o name.
		return o.Output.Write(o.Streams.Out, document, false, names...)
	}

	return o.printText(o.Streams.Out, document)
}

// printText prints the role changes, as a table or with their steps, and then the outages.
func (o *Options) printText(w io.Writer, document rolechanges.Document) error {
	streams := o.Streams
	if len(document.Items)+len(document.Outages) == 0 {
		fmt.Fprintf(streams.ErrOut, "No role changes of %s are recorded.\n", document.Name)
		return nil
	}

	width := streams.Width
	if o.Output.Format() == "wide" {
		width = 0 // no limit
	}

	paint := func(style iostreams.Style, text string) string {
		return iostreams.Paint(streams.ColorOut(), style, text)
	}

	var b strings.Builder
	if !o.Verbose {
		b.WriteString(formatChanges(document.Items, width, paint))
	} else {
		for _, change := range slices.Backward(document.Items) {
			o.writeChangeWithSteps(&b, change, paint)
		}
	}

	if len(document.Outages) > 0 {
		b.WriteString("\n" + formatOutages(document.Outages))
	}

	b.WriteString(formatHibernation(document.Hibernation))

	_, err := io.WriteString(w, iostreams.Wrap(streams.Plain(b.String()), width, ""))

	return err
}

// formatHibernation returns a paragraph about the latest hibernation, or "" if none has stopped the servers.
func formatHibernation(hibernation *v1alpha1.HibernationStatus) string {
	switch {
	case hibernation.HoldsServers():
		return "\nHibernated since " + humanize.RFC3339(hibernation.Since.Time) + ".\n"
	case hibernation != nil && hibernation.WokenAt != nil:
		return "\nLast woken from hibernation at " + humanize.RFC3339(hibernation.WokenAt.Time) + ".\n"
	}

	return ""
}

// formatChanges returns the table of the role changes, fitted to width. changes has the newest first, but the table has
// it last, next to the prompt. A loss of data is painted red, and an aborted change yellow.
func formatChanges(changes []rolechanges.Change, width int, paint func(iostreams.Style, string) string) string {
	table := ui.Table{
		Header:       []string{"WHEN", "KIND", "FROM", "TO", "TOOK", "LOSS", "RESULT", "WHY"},
		RightAligned: []string{"TOOK"},
		Paint: func(column, cell string, _ int) string {
			switch {
			case column == "LOSS" && cell != "none":
				return paint(iostreams.StyleRed, cell)
			case column == "RESULT" && cell == ag.ChangeAborted:
				return paint(iostreams.StyleYellow, cell)
			case column == "WHEN" || cell == "-":
				return paint(iostreams.StyleDim, cell)
			}

			return cell
		},
	}

	for _, change := range slices.Backward(changes) {
		table.Rows = append(table.Rows, []string{
			formatChangeTime(change),
			cmp.Or(change.DisplayKind(), "-"),
			cmp.Or(change.From, "-"),
			cmp.Or(change.To, "-"),
			change.Took(),
			change.Loss,
			cmp.Or(change.Result, "-"),
			cmp.Or(change.Cause, "-"),
		})
	}

	return table.WithLastColumnBelow(width)
}

// formatOutages returns the table of the outages, newest last.
func formatOutages(outages []rolechanges.Outage) string {
	table := ui.Table{Header: []string{"WRITES DOWN SINCE", "FOR", "WHY"}, RightAligned: []string{"FOR"}}
	for _, outage := range slices.Backward(outages) {
		length := "ongoing"
		if outage.Ended != nil {
			length = humanize.Age(max(0, outage.Ended.Sub(outage.Started)))
		}

		table.Rows = append(table.Rows, []string{humanize.RFC3339(outage.Started), length, cmp.Or(outage.Cause, "-")})
	}

	return table.String() +
		"  An outage counts from when the operator noticed it, so time without\n  an operator is missing.\n"
}

// writeChangeWithSteps writes one role change as a paragraph for --verbose: a headline, its cause and duration, and a
// line for each step.
func (o *Options) writeChangeWithSteps(
	b *strings.Builder,
	change rolechanges.Change,
	paint func(iostreams.Style, string) string,
) {
	if b.Len() > 0 {
		b.WriteString("\n")
	}

	fmt.Fprintf(
		b,
		"%s  %s  %s -> %s  %s\n",
		formatChangeTime(change),
		paint(iostreams.StyleBold, status.RoleChangeName(change.Kind, change.From, change.To, change.RequestID)),
		cmp.Or(change.From, "none"),
		cmp.Or(change.To, "-"),
		cmp.Or(change.Result, "-"),
	)
	fmt.Fprintf(b, "  why   %s\n", cmp.Or(change.Cause, "-"))
	fmt.Fprintf(b, "  took  %s · loss %s · epoch %d\n", change.Took(), change.Loss, change.Epoch)

	for _, step := range change.Steps {
		fmt.Fprintf(
			b, "  %s %6s  %s\n", paint(iostreams.StyleGreen, "✔"), "+"+humanize.Seconds(int64(step.AfterSeconds)),
			step.What,
		)
	}
}

// formatChangeTime returns the start of a role change, or else its end, or "?".
func formatChangeTime(change rolechanges.Change) string {
	t := change.Started
	if t == nil {
		t = change.Completed
	}

	if t == nil {
		return "?"
	}

	return humanize.RFC3339(*t)
}
