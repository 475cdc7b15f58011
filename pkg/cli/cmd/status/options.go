package status

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
)

// Options holds the arguments and flags of one run of status or list.
type Options struct {
	Name          string
	AllNamespaces bool
	Watch         bool
	Interval      time.Duration
	Until         string
	Timeout       time.Duration
	Output        *ui.Output
	Verbose       int
	ExitCode      bool

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// addFlags adds the flags of status.
func (o *Options) addFlags(cmd *cobra.Command) {
	o.addListFlags(cmd)
	cmd.Flags().CountVarP(&o.Verbose, "verbose", "v",
		"Show more. -v: every database, conditions, certificates, the disruption budget; -vv: also the Lease, "+
			"mssql.conf and events")
}

// addListFlags adds the flags that status and list share.
func (o *Options) addListFlags(cmd *cobra.Command) {
	o.Output.AddTo(cmd)
	fl := cmd.Flags()
	fl.BoolVarP(&o.AllNamespaces, "all-namespaces", "A", false, "Show the groups and instances of all namespaces")
	fl.BoolVarP(&o.Watch, "watch", "w", false, "Keep watching, and show every change")
	fl.DurationVar(&o.Interval, "interval", 2*time.Second, "With -w: time between two checks")
	fl.StringVar(&o.Until, "until", "", "With -w: stop when the state is \"healthy\"")
	fl.DurationVar(&o.Timeout, "timeout", 0, "With -w: stop after this time; 0 for no limit")
	fl.BoolVar(&o.ExitCode, "exit-code", false, "Exit with 8 if degraded, 9 if writes are down")
	complete.Flag(cmd, "until", "healthy")
}

// Run prints the status once or, with -w, until the watch stops.
func (o *Options) Run(ctx context.Context) error {
	if err := o.Output.Validate(); err != nil {
		return err
	}

	switch {
	case o.Name != "" && o.AllNamespaces:
		return exit.Errorf(exit.Usage, "use only one of them", "a name and --all-namespaces cannot be combined")
	case o.Until != "" && (o.Until != "healthy" || !o.Watch):
		return exit.Errorf(exit.Usage, "use -w --until=healthy", "--until needs -w and the value healthy, got %q",
			o.Until)
	case o.Timeout < 0 || (o.Timeout > 0 && !o.Watch):
		return exit.Errorf(exit.Usage, "use -w --timeout 5m", "--timeout %s needs -w and must not be negative",
			o.Timeout)
	case o.Watch && o.Interval < 500*time.Millisecond:
		return exit.Errorf(exit.Usage, "use at least 500ms", "--interval %s is too short", o.Interval)
	}

	c, err := status.NewCollector(o.Factory)
	if err != nil {
		return err
	}

	if o.Name == "" {
		return o.runList(ctx, c)
	}

	c.Verbose = o.Verbose
	look := func(ctx context.Context) (screen, error) {
		seen, err := c.Look(ctx, o.Name)
		if err != nil {
			return nil, err
		}

		return &serverScreen{o: o, seen: seen, now: o.Factory.Clock().Now()}, nil
	}

	return o.showScreens(ctx, look)
}

// screen is the result of one read, ready to be printed.
type screen interface {
	writeText(w io.Writer) error
	writeDocument(w io.Writer, compact bool) error
	// stateFingerprint changes when the state does, and ignores what changes only with time.
	stateFingerprint() string
	overallState() (status.Level, exit.Code, string)
	// isSpecUnprocessed reports whether the operator has not processed the current spec yet.
	isSpecUnprocessed() bool
}

// serverScreen is the screen of one group or instance.
type serverScreen struct {
	o    *Options
	seen status.Seen
	now  time.Time
}

func (x *serverScreen) textOptions() textOptions {
	width := x.o.Streams.Width
	if x.o.Output.Format() == "wide" {
		width = 0
	}

	return textOptions{
		Width:   width,
		Color:   x.o.Streams.ColorOut(),
		Verbose: x.o.Verbose,
		Now:     x.now,
		Self:    x.o.Factory.Program(),
	}
}

func (x *serverScreen) writeText(w io.Writer) error {
	if x.seen.Instance != nil {
		return writeInstanceText(w, x.o.Streams, *x.seen.Instance, x.textOptions())
	}

	return writeGroupText(w, x.o.Streams, *x.seen.Group, x.textOptions())
}

func (x *serverScreen) writeDocument(w io.Writer, compact bool) error {
	if x.seen.Instance != nil {
		return x.o.Output.Write(w, x.seen.Instance, compact, "sqlserverinstance.kubectl-mssql.io/"+x.seen.Instance.Name)
	}

	return x.o.Output.Write(w, x.seen.Group, compact, "sqlserveravailabilitygroup.kubectl-mssql.io/"+x.seen.Group.Name)
}

func (x *serverScreen) stateFingerprint() string { return x.seen.Fingerprint() }

func (x *serverScreen) isSpecUnprocessed() bool { return x.seen.Behind() }

func (x *serverScreen) overallState() (status.Level, exit.Code, string) {
	what := fmt.Sprintf("%s is %s", x.o.Name, strings.ToLower(status.PhaseWord(x.seen.Phase())))
	if g, i := x.seen.Group, x.seen.Instance; (g != nil && g.FullVolume != "") || (i != nil && i.FullVolume != "") {
		what = x.o.Name + " has a full volume, so writes may fail"
	}

	return x.seen.Level(), exit.Code(x.seen.ExitCode()), what
}

// exitError returns an error with the exit code of the state if --exit-code is set and the state is not healthy.
func (o *Options) exitError(s screen) error {
	_, code, what := s.overallState()
	if !o.ExitCode || code == exit.OK {
		return nil
	}

	return exit.Errorf(code, "", "%s", what)
}
