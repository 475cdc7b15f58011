// Package history is `kubectl mssql history`: the role changes of an availability group, who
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Options of one call.
type Options struct {
	Name    string
	Verbose bool
	Output  *ui.Output

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Factory: f, Streams: s, Output: ui.NewOutput("wide")}
	cmd := &cobra.Command{
		Use:   "history NAME",
		Short: "Show the role changes of an availability group: who, when, why, how long",
		Long: `Show the latest role changes of an availability group, newest last.

TOOK is the time from the start of the role change until the new primary was online. LOSS shows whether
commits may have been lost; only a forced failover can lose any, requested by a user or allowed by the spec.

Below the role changes stand the latest outages: from the first sign that commits failed until they worked
again. An outage may begin long before a role change, end after it, or have none.`,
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

// Run reads and prints.
func (o *Options) Run(ctx context.Context) error {
	if err := o.Output.Validate(); err != nil {
		return err
	}

	c, err := o.Factory.Client()
	if err != nil {
		return err
	}

	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()

	var g v1alpha1.SQLServerAvailabilityGroup
	if err := c.Get(ctx, client.ObjectKey{Namespace: ns, Name: o.Name}, &g); err != nil {
		switch {
		case meta.IsNoMatchError(err):
			return exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
				"the operator is not installed in this cluster")
		case apierrors.IsNotFound(err):
			return exit.Errorf(exit.NotFound, o.Factory.Program().Command("list")+" shows all groups and instances",
				"there is no availability group %s in namespace %s", o.Name, ns)
		}

		return fmt.Errorf("read the availability group %s: %w", o.Name, err)
	}

	d := rolechanges.Build(&g)
	if !o.Output.Text() {
		var names []string
		for _, i := range d.Items {
			names = append(names, fmt.Sprintf("%d", i.Epoch))
		}

		return o.Output.Write(o.Streams.Out, d, false, names...)
	}

	return o.printText(o.Streams.Out, d)
}

func (o *Options) printText(w io.Writer, d rolechanges.Document) error {
	s := o.Streams
	if len(d.Items)+len(d.Outages) == 0 {
		fmt.Fprintf(s.ErrOut, "No role changes of %s are recorded.\n", d.Name)
		return nil
	}

	width := s.Width
	if o.Output.Format() == "wide" {
		width = 0
	}

	paint := func(st iostreams.Style, text string) string { return iostreams.Paint(s.ColorOut(), st, text) }
	grid := ui.Table{
		Header: []string{"WHEN", "KIND", "FROM", "TO", "TOOK", "LOSS", "RESULT", "WHY"},
		Right:  []string{"TOOK"},
		Whole:  []string{"WHEN", "KIND", "FROM", "TO", "TOOK", "LOSS", "RESULT"},
		Width:  width,
		Paint: func(col, cell string, _ int) string {
			switch {
			case col == "LOSS" && cell != "none":
				return paint(iostreams.StyleRed, cell)
			case col == "RESULT" && cell == ag.ChangeAborted:
				return paint(iostreams.StyleYellow, cell)
			case col == "WHEN" || cell == "-":
				return paint(iostreams.StyleDim, cell)
			}

			return cell
		},
	}
	// The newest stands last, next to the prompt.
	for i := len(d.Items) - 1; i >= 0; i-- {
		x := d.Items[i]
		grid.Rows = append(grid.Rows, []string{
			formatChangeTime(x),
			cmp.Or(x.KindWord(), "-"),
			cmp.Or(x.From, "-"),
			cmp.Or(x.To, "-"),
			x.Took(),
			x.Loss,
			cmp.Or(x.Result, "-"),
			cmp.Or(x.Cause, "-"),
		})
	}

	var b strings.Builder
	if !o.Verbose {
		b.WriteString(grid.String())
	} else {
		for i := len(d.Items) - 1; i >= 0; i-- {
			o.writeChangeWithSteps(&b, d.Items[i], paint)
		}
	}

	if len(d.Outages) > 0 {
		b.WriteString("\n" + formatOutages(d.Outages, width))
	}

	_, err := io.WriteString(w, iostreams.Wrap(s.Plain(b.String()), width, ""))

	return err
}

// formatOutages is their table, newest last.
func formatOutages(list []rolechanges.Outage, width int) string {
	grid := ui.Table{
		Header: []string{"WRITES DOWN SINCE", "FOR", "WHY"},
		Right:  []string{"FOR"},
		Whole:  []string{"WRITES DOWN SINCE", "FOR"},
		Width:  width,
	}
	for _, o := range slices.Backward(list) {
		length := "ongoing"
		if o.Ended != nil {
			length = humanize.Age(max(0, o.Ended.Sub(o.Started)))
		}

		grid.Rows = append(grid.Rows, []string{humanize.RFC3339(o.Started), length, cmp.Or(o.Cause, "-")})
	}

	return grid.String()
}

func (o *Options) writeChangeWithSteps(b *strings.Builder, x rolechanges.Change, paint func(iostreams.Style, string) string) {
	if b.Len() > 0 {
		b.WriteString("\n")
	}

	fmt.Fprintf(
		b,
		"%s  %s  %s -> %s  %s\n",
		formatChangeTime(x),
		paint(iostreams.StyleBold, status.Kind(x.Kind)),
		cmp.Or(x.From, "none"),
		cmp.Or(x.To, "-"),
		cmp.Or(x.Result, "-"),
	)
	fmt.Fprintf(b, "  why   %s\n", cmp.Or(x.Cause, "-"))
	fmt.Fprintf(b, "  took  %s · loss %s · epoch %d\n", x.Took(), x.Loss, x.Epoch)

	for _, s := range x.Steps {
		fmt.Fprintf(
			b, "  %s %6s  %s\n", paint(iostreams.StyleGreen, "✔"), "+"+humanize.Seconds(int64(s.AfterSeconds)), s.What,
		)
	}
}

func formatChangeTime(x rolechanges.Change) string {
	t := x.Started
	if t == nil {
		t = x.Completed
	}

	if t == nil {
		return "?"
	}

	return humanize.RFC3339(*t)
}
