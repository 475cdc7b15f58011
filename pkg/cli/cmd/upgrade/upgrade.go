// Package upgrade is `kubectl mssql upgrade`: it brings the operator to the plugin's
// version with the options of the last install.
package upgrade

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// Options of upgrade.
type Options struct {
	Namespace      string
	DryRun         string
	Wait           bool
	Timeout        time.Duration
	ForceConflicts bool
	Prune          bool
	Record         string
	Quiet          bool

	// ImageGiven is true when Change names the image, which may be the one that runs.
	ImageGiven bool
	// Change puts options that were given over those of the last install; nil for none.
	Change  func(*manifests.Options) error
	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Namespace: manifests.DefaultNamespace, Factory: f, Streams: s}
	var flags installation.Flags
	cmd := &cobra.Command{
		Use:   "upgrade",
		Short: "Upgrade the operator to the version of the plugin",
		Long: `Upgrade the operator to the version of the plugin.

The options of the last installation are used again; a flag changes one of them. CRDs are updated first, then
roles and the Deployment. When the new controllers are ready, objects that the new version no longer needs are
removed. SQL Server is not restarted: pods keep the old instance manager until you run restart.

You can skip versions. Refused are a downgrade, CRDs that would lose stored objects, and an operator that Helm,
OLM, Argo CD or Flux manages. To go back on purpose, uninstall first: SQL Server keeps running, without
automatic failover.

With --dry-run the difference is printed and nothing is changed. The exit status is then 0 if nothing would
change, 1 if something would, and 2 or more for an error.`,
		Example: fmt.Sprintf(`  # show what would change
  %[1]s upgrade --dry-run=server

  # upgrade
  %[1]s upgrade

  # upgrade, and watch one more namespace
  %[1]s upgrade --watch-namespaces sales,crm,billing`, f.Name()),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if ns := cmd.Flag("namespace"); ns != nil && ns.Changed {
				o.Namespace = ns.Value.String()
			}

			o.Change, o.ImageGiven = flags.Apply, cmd.Flags().Changed("image")

			return o.Run(cmd.Context())
		},
	}
	fl := cmd.Flags()
	flags.Add(fl)
	fl.StringVar(&o.DryRun, "dry-run", "",
		"Print the difference and change nothing. client: compare locally; server: as the API server would apply it")
	fl.BoolVar(&o.Wait, "wait", true, "Wait until the controllers are ready")
	fl.DurationVar(&o.Timeout, "timeout", 5*time.Minute, "Time to wait for the controllers")
	fl.BoolVar(&o.ForceConflicts, "force-conflicts", false, "Take over fields that another tool owns")
	fl.BoolVar(&o.Prune, "prune", true, "Remove objects that the new version no longer needs")
	fl.StringVar(&o.Record, "record", "", "Write the applied manifests to this file")
	fl.BoolVarP(&o.Quiet, "quiet", "q", false, "Suppress progress output")

	return cmd
}

// Run is the whole upgrade.
func (o *Options) Run(ctx context.Context) error {
	switch o.DryRun {
	case "":
		return o.planAndUpgrade(ctx)
	case "client", "server":
		err := o.planAndUpgrade(ctx)
		if err != nil && !exit.IsSilent(err) && exit.Of(err) == exit.Unexpected {
			hint := ""
			var e *exit.Error
			if errors.As(err, &e) {
				hint = e.Hint
			}

			return exit.With(exit.Usage, hint, err) // 1 says that something would change
		}

		return err
	}

	return exit.Errorf(exit.Usage, "use --dry-run=client or --dry-run=server",
		"--dry-run must be client or server, got %q", o.DryRun)
}

func (o *Options) planAndUpgrade(ctx context.Context) error {
	c, err := o.Factory.Client()
	if err != nil {
		return err
	}

	present, err := installation.Get(ctx, c, o.Namespace)
	if err != nil {
		return installation.Explain(err)
	}

	if present == nil {
		return exit.Errorf(exit.NotFound,
			o.Factory.Program().Install()+"; if the operator is in another namespace, add -n",
			"no operator is installed in namespace %s", o.Namespace)
	}

	if !o.ForceConflicts {
		if err := installation.RefuseForeign(present); err != nil {
			return err
		}
	}

	next, to, err := o.nextOptions(present)
	if err != nil {
		return err
	}

	if err := installation.RefuseStepBack(present, to, o.Factory.Program()); err != nil {
		return err
	}

	if err := installation.KeepVolumes(ctx, c, next); err != nil {
		return err
	}

	if err := installation.KeepDefinitions(ctx, c, o.Namespace); err != nil {
		return err
	}

	objects, err := manifests.Render(next)
	if err != nil {
		return exit.With(exit.Usage, "", err)
	}

	if err := installation.NeedMonitoring(c, next); err != nil {
		return err
	}

	if err := checkStoredVersions(ctx, c, objects); err != nil {
		return installation.Explain(err)
	}

	left, skipped, err := o.findLeftovers(ctx, c, objects)
	if err != nil {
		return err
	}

	for _, s := range skipped {
		fmt.Fprintf(o.Streams.ErrOut, "cannot be read, so nothing of it is removed: %s\n", s)
	}

	if next.Image != present.Image && !o.Quiet {
		fmt.Fprintln(o.Streams.ErrOut, describeEffectOnServers(ctx, c, next.WatchNamespaces, to))
	}

	if o.DryRun != "" {
		return o.showDiff(ctx, c, objects, left)
	}

	if next.Image == present.Image && manifests.Pinned(next.Image) {
		to = present.Version
	}

	return o.applyUpgrade(ctx, c, present, next, to, objects, left)
}

// nextOptions are the options to be applied, and the version that they bring.
func (o *Options) nextOptions(present *installation.Installation) (manifests.Options, string, error) {
	if present.Settings == nil {
		fmt.Fprintln(o.Streams.ErrOut, present.UnknownOptions())
	}

	options := present.Options()

	image, kept := installation.NextImage(options.Image)
	options.Image = image
	if o.Change != nil {
		if err := o.Change(&options); err != nil {
			return options, "", err
		}
	}

	to := manifests.ImageVersion(options.Image)
	if kept && options.Image == image {
		why := "the tag of image %s is not a version: the image is kept; use --image for another one\n"
		if manifests.Pinned(image) {
			why = "image %s names one build: it is kept, and so is the operator's version; to upgrade the operator, " +
				"use --image or make deploy\n"
		}

		if !o.ImageGiven {
			fmt.Fprintf(o.Streams.ErrOut, why, image)
		}

		to = version.Get().Version
	}

	return options, to, nil
}

func (o *Options) findLeftovers(
	ctx context.Context,
	c client.Client,
	objects []*unstructured.Unstructured,
) (left []*unstructured.Unstructured, skipped []string, err error) {
	if !o.Prune {
		return nil, nil, nil
	}

	return installation.Leftovers(ctx, c, o.Namespace, objects)
}

// showDiff prints the difference.
func (o *Options) showDiff(ctx context.Context, c client.Client, objects, left []*unstructured.Unstructured) error {
	var changes []change
	var err error
	if o.DryRun == "client" {
		changes, err = compareLocally(ctx, c, objects)
	} else {
		changes, err = compareOnServer(ctx, c, objects, o.ForceConflicts)
	}

	if err != nil {
		return installation.Explain(err)
	}

	differs := len(left) > 0
	for _, ch := range changes {
		name := manifests.Describe(ch.object)
		if text := unifiedDiff(name, ch.before, ch.after); text != "" {
			differs = true

			if _, err := fmt.Fprint(o.Streams.Out, o.colorDiff(text)); err != nil {
				return fmt.Errorf("print the difference: %w", err)
			}
		}
	}

	for _, u := range left {
		fmt.Fprintf(o.Streams.Out, "%s\n", o.colorDiff("--- "+manifests.Describe(u)+" (would be removed)"))
	}

	if !differs {
		fmt.Fprintln(o.Streams.ErrOut, "nothing would change")
		return nil
	}

	return exit.Silent(exit.Code(1))
}

func (o *Options) colorDiff(text string) string {
	if !o.Streams.ColorOut() {
		return text
	}

	rows := strings.Split(text, "\n")
	for i, r := range rows {
		switch {
		case strings.HasPrefix(r, "---"), strings.HasPrefix(r, "+++"):
			rows[i] = iostreams.Paint(true, iostreams.StyleBold, r)
		case strings.HasPrefix(r, "-"):
			rows[i] = iostreams.Paint(true, iostreams.StyleRed, r)
		case strings.HasPrefix(r, "+"):
			rows[i] = iostreams.Paint(true, iostreams.StyleGreen, r)
		case strings.HasPrefix(r, "@@"):
			rows[i] = iostreams.Paint(true, iostreams.StyleDim, r)
		}
	}

	return strings.Join(rows, "\n")
}

// applyUpgrade applies, waits, and then removes leftovers: the old controllers may still
// need them while the new ones start.
func (o *Options) applyUpgrade(
	ctx context.Context,
	c client.Client,
	present *installation.Installation,
	next manifests.Options,
	to string,
	objects, left []*unstructured.Unstructured,
) error {
	report := ui.NewProgress(o.Streams, o.Factory.Clock(), o.Quiet)
	defer report.Stop()

	from := present.Version
	if from == "" {
		from = "an unknown version"
	}

	changed := 0

	_, err := manifests.Apply(ctx, c, objects, manifests.ApplyOptions{
		ForceConflicts: o.ForceConflicts,
		Report: func(a manifests.Applied) {
			if a.Result != manifests.Unchanged {
				changed++
			}

			fmt.Fprint(o.Streams.Out, installation.Line(a.Object, string(a.Result)))
		},
	})
	if err != nil {
		return installation.Explain(err)
	}

	if err := installation.Record(o.Record, objects); err != nil {
		return err
	}

	installation.WarnOfPullSecrets(ctx, c, next, o.Factory.Program(), report)

	if !o.Wait {
		for _, u := range left {
			fmt.Fprint(o.Streams.Out, installation.Line(u, "no longer needed; the next upgrade that waits removes it"))
		}

		report.Done("manifests applied; the controllers are starting in namespace %s", o.Namespace)

		return nil
	}

	if err := installation.Wait(ctx, c, o.Factory, o.Namespace, o.Timeout, report); err != nil {
		return err
	}

	if err := installation.Remove(ctx, c, left, func(u *unstructured.Unstructured, result string) {
		changed++
		fmt.Fprint(o.Streams.Out, installation.Line(u, result))
	}); err != nil {
		return errors.Join(
			fmt.Errorf("the operator is upgraded, but some old objects could not be removed"),
			installation.Explain(err),
		)
	}

	if changed == 0 {
		report.Done("unchanged: the operator in namespace %s already has version %s", o.Namespace, to)
		return nil
	}

	if to == present.Version {
		report.Done("operator in namespace %s updated; its version is still %s", o.Namespace, from)
		return nil
	}

	report.Done("operator in namespace %s upgraded: %s -> %s", o.Namespace, from, to)

	if !o.Quiet {
		p := o.Factory.Program()
		fmt.Fprintf(o.Streams.ErrOut,
			"\nSQL Server was not restarted; pods keep the old instance manager until you restart them.\n"+
				"Next\n  %s\n  %s\n", p.Elsewhere("check"), p.Elsewhere("restart", "NAME"))
	}

	return nil
}
