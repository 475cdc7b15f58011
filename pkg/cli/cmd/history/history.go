// Package history implements `kubectl mssql history`, which prints what has happened to a group or an instance, who
// asked for it and why.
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

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	changeverb "github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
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
		Short: "Show changes, crashes, restores and failovers: who, when, why",
		Long: `Show what has happened to a group or an instance, newest last. The record outlives events and pods.

The first table has the changes of the spec with their old and new values, fences, pauses, requests, crashes,
starts and restores, and the plugin's changes of databases and logins. BY is the plugin's user, or else the field
manager, such as kustomize-controller. Values that may hold a secret are not recorded.

The second table has the role changes of a group. TOOK is the time until the new primary was online. LOSS shows
whether commits may have been lost; only a forced failover can lose any, requested by a user or allowed by the spec.
It covers the databases of the group. Any other stays on the old primary.

Below the role changes stand the latest outages: from when the operator noticed that commits failed until they
worked again. An outage may begin long before a role change, end after it, or have none.`,
		Example: fmt.Sprintf(`  # what happened last night
  %[1]s history demo

  # with the steps of each role change
  %[1]s history demo -v

  # how long the latest role change took
  %[1]s history demo -o jsonpath='{.items[0].tookSeconds}'`, f.Name()),
		Args: arguments.OneName("availability group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.Output.AddTo(cmd)
	cmd.Flags().BoolVarP(&o.Verbose, "verbose", "v", false, "Show the steps of each change")

	return cmd
}

// Run reads the group or instance, and prints its history.
func (o *Options) Run(ctx context.Context) error {
	if err := o.Output.Validate(); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()

	call := changeverb.Call{Factory: o.Factory, Streams: o.Streams, Name: o.Name}
	if err := call.LoadAny(ctx); err != nil {
		return err
	}

	document := rolechanges.Build(call.View)
	if !o.Output.IsText() {
		var names []string
		for _, item := range document.Items {
			names = append(names, fmt.Sprintf("%d", item.Epoch))
		}

		// false asks for an indented document. names are the lines of -o name.
		return o.Output.Write(o.Streams.Out, document, false, names...)
	}

	return o.printText(o.Streams.Out, document)
}

// printText prints the journal, the role changes, as a table or with their steps, and then the outages.
func (o *Options) printText(w io.Writer, document rolechanges.Document) error {
	streams := o.Streams
	if document.JournalSince == nil {
		fmt.Fprintf(streams.ErrOut, "Changes and crashes of %s are not recorded. That takes a running operator and "+
			"CRDs of this release.\n", document.Name)
	}

	width := streams.Width
	if o.Output.Format() == "wide" {
		width = 0 // no limit
	}

	paint := func(style iostreams.Style, text string) string {
		return iostreams.Paint(streams.ColorOut(), style, text)
	}

	var b strings.Builder
	b.WriteString(formatJournal(document, width))

	switch {
	case len(document.Items) == 0 && document.Kind == rolechanges.GroupKind:
		fmt.Fprintf(streams.ErrOut, "No role changes of %s are recorded.\n", document.Name)
	case len(document.Items) > 0 && !o.Verbose:
		if b.Len() > 0 {
			b.WriteString("\n")
		}

		b.WriteString(formatChanges(document.Items, width, paint))
	default:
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
