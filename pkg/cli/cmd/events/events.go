// Package events is `kubectl mssql events`: the events of an availability group or instance, its
// pods, volumes, Lease and operator, in time order.
package events

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Document is the machine-readable list, oldest first.
type Document struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Namespace  string          `json:"namespace"`
	Name       string          `json:"name"`
	Items      []cluster.Event `json:"items"`
	Errors     []string        `json:"errors"`
}

// Options of one call.
type Options struct {
	Name       string
	Watch      bool
	Interval   time.Duration
	Timeout    time.Duration
	Since      time.Duration
	Warnings   bool
	NoOperator bool
	Output     *ui.Output

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Factory: f, Streams: s, Output: ui.NewOutput()}
	cmd := &cobra.Command{
		Use:   "events NAME",
		Short: "Show the events of a group or an instance in time order",
		Long: `Show the events of an availability group or instance, of its pods, volumes, Lease, Services and Secrets,
and of the operator, newest last. By default Kubernetes keeps events for an hour; role changes are kept longer:
see history.`,
		Example: fmt.Sprintf(`  # all events
  %[1]s events demo

  # keep watching for new ones
  %[1]s events demo -w

  # warnings of the last ten minutes
  %[1]s events demo --warnings --since 10m`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.Output.AddTo(cmd)
	fl := cmd.Flags()
	fl.BoolVarP(&o.Watch, "watch", "w", false, "Keep watching for new events")
	fl.DurationVar(&o.Interval, "interval", 2*time.Second, "With -w: time between two checks")
	fl.DurationVar(&o.Timeout, "timeout", 0, "With -w: stop after this time; 0 for no limit")
	fl.DurationVar(&o.Since, "since", 0, "Show only events newer than this")
	fl.BoolVar(&o.Warnings, "warnings", false, "Show only warnings")
	fl.BoolVar(&o.NoOperator, "no-operator", false, "Leave out the operator's own events")

	return cmd
}

// Run prints the events once, or keeps watching.
func (o *Options) Run(ctx context.Context) error {
	if err := o.Output.Validate(); err != nil {
		return err
	}

	switch {
	case o.Watch && o.Interval < 500*time.Millisecond:
		return exit.Errorf(exit.Usage, "use at least 500ms", "--interval %s is too short", o.Interval)
	case o.Timeout < 0 || (o.Timeout > 0 && !o.Watch):
		return exit.Errorf(exit.Usage, "use -w --timeout 5m", "--timeout %s needs -w and must not be negative",
			o.Timeout)
	}

	c, err := o.Factory.Client()
	if err != nil {
		return err
	}

	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return err
	}

	d, err := o.listEvents(ctx, c, ns)
	if err != nil {
		return err
	}

	if err := o.printEvents(d); err != nil || !o.Watch {
		return err
	}

	return o.watchEvents(ctx, c, ns, d)
}

// watchEvents prints what is new at each look; a look that fails is told once.
func (o *Options) watchEvents(ctx context.Context, c client.Client, ns string, last Document) error {
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}

	ticker := o.Factory.Clock().NewTicker(o.Interval)
	defer ticker.Stop()
	seen := map[string]int32{}
	remember := func(d Document) (fresh []cluster.Event) {
		for _, e := range d.Items {
			if n, ok := seen[e.UID]; !ok || n != e.Count {
				fresh = append(fresh, e)
			}

			seen[e.UID] = e.Count
		}

		return fresh
	}
	remember(last)

	failed := ""
	for {
		select {
		case <-ctx.Done():
			return nil // Ctrl-C, or the time that was asked for
		case <-ticker.C():
		}

		d, err := o.listEvents(ctx, c, ns)
		if err != nil {
			if ctx.Err() == nil && err.Error() != failed {
				fmt.Fprintf(o.Streams.ErrOut, "Not available  %v\n", err)
				failed = err.Error()
			}

			continue
		}

		failed = ""

		d.Errors = []string{}
		d.Items = remember(d)
		if len(d.Items) == 0 {
			continue
		}

		if err := o.printEvents(d); err != nil {
			return err
		}
	}
}

// listEvents lists the events of the namespace and of the operator's.
func (o *Options) listEvents(ctx context.Context, c client.Client, ns string) (Document, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()

	d := Document{
		APIVersion: cmdline.APIVersion,
		Kind:       "Events",
		Namespace:  ns,
		Name:       o.Name,
		Items:      []cluster.Event{},
		Errors:     []string{},
	}
	about, err := cluster.EventsOf(ctx, c, ns, o.Name)
	switch {
	case meta.IsNoMatchError(err):
		return d, exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
			"the operator is not installed in this cluster")
	case err != nil:
		return d, err
	}

	d.Items = append(d.Items, about...)
	if !o.NoOperator {
		own, unseen := cluster.OperatorEvents(ctx, c, ns)
		d.Items = append(d.Items, own...)
		d.Errors = append(d.Errors, unseen...)
	}

	now := o.Factory.Clock().Now()
	d.Items = slices.DeleteFunc(d.Items, func(e cluster.Event) bool {
		return (o.Warnings && e.Type != corev1.EventTypeWarning) || (o.Since > 0 && now.Sub(e.Time) > o.Since)
	})
	cluster.SortEvents(d.Items)

	return d, nil
}

func (o *Options) printEvents(d Document) error {
	s := o.Streams
	if !o.Output.Text() {
		var names []string
		for _, e := range d.Items {
			names = append(names, e.Object)
		}

		return o.Output.Write(s.Out, d, o.Watch, names...)
	}

	for _, e := range d.Errors {
		fmt.Fprintf(s.ErrOut, "Not available  %s\n", e)
	}

	if len(d.Items) == 0 && !o.Watch {
		fmt.Fprintf(s.ErrOut, "No events of %s in namespace %s; by default Kubernetes keeps them for an hour.\n",
			d.Name, d.Namespace)

		return nil
	}

	width := 0
	for _, e := range d.Items {
		width = max(width, len(e.Object))
	}

	var b strings.Builder
	for _, e := range d.Items {
		b.WriteString(o.formatEvent(e, width))
	}

	_, err := io.WriteString(s.Out, iostreams.Wrap(s.Plain(b.String()), s.Width, ""))

	return err
}

func (o *Options) formatEvent(e cluster.Event, width int) string {
	on := o.Streams.ColorOut()
	kind := fmt.Sprintf("%-7s", e.Type)
	if e.Type == corev1.EventTypeWarning {
		kind = iostreams.Paint(on, iostreams.StyleYellow, kind)
	}

	times := ""
	if e.Count > 1 {
		times = fmt.Sprintf(" (%d times since %s)", e.Count, humanize.RFC3339(e.First))
	}

	code := ""
	if e.Code != "" && e.Type == corev1.EventTypeWarning {
		code = " [" + e.Code + "]"
	}

	message := iostreams.EscapeLine(strings.ReplaceAll(e.Message, "\n", " "))

	return fmt.Sprintf("%s  %s  %-*s  %s: %s%s%s\n",
		iostreams.Paint(on, iostreams.StyleDim, humanize.RFC3339(e.Time)), kind, width, e.Object,
		e.Reason, message, times, code)
}
