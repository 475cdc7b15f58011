// Package upgrade is `kubectl mssql upgrade`: it brings the operator to the plugin's
// version with the options of the last install. Begin with Options.Run.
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

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// Options holds the flags of upgrade.
type Options struct {
	Namespace      string
	DryRun         string
	Wait           bool
	Timeout        time.Duration
	ForceConflicts bool
	Prune          bool
	Record         string
	Quiet          bool

	Factory factory.Factory
	Streams *iostreams.IOStreams

	flags installation.Flags
}

// New returns the upgrade command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Namespace: manifests.DefaultNamespace, Factory: f, Streams: s}
	cmd := &cobra.Command{
		Use:   "upgrade",
		Short: "Upgrade the operator to the version of the plugin",
		Long: `Upgrade the operator to the version of the plugin.

The options of the last installation are used again; a flag changes one of them. CRDs are updated first, then
roles and the Deployment. When the new controllers are ready, objects that the new version no longer needs are
removed. SQL Server is not restarted: pods keep the old instance manager until you run restart.
To update SQL Server itself, use patch.

--push builds the new image as install does. Without --registry, it goes where the last one was pushed.

The upgrade is refused while pods from before 0.8.0 run: upgrade to 0.8.0 first, and restart them. Also refused are
a downgrade, CRDs that would lose stored objects, and an operator that Helm, OLM, Argo CD or Flux manages.

With --dry-run the difference is printed and nothing is changed. The exit status is then 0 if nothing would
change, 1 if something would, and 2 or more for an error.`,
		Example: fmt.Sprintf(`  # show what would change
  %[1]s upgrade --dry-run=server

  # build and push the image of this version, and upgrade
  %[1]s upgrade --registry registry.example.com/team --push

  # upgrade to an image that the registry has
  %[1]s upgrade

  # upgrade, and watch one more namespace
  %[1]s upgrade --watch-namespaces sales,crm,billing`, f.Name()),
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}

			return exit.Errorf(exit.Usage,
				"to update SQL Server: "+f.Program().Command("patch", args[0], "--image", "IMAGE"),
				"upgrade takes no name, because it upgrades the operator")
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if ns := cmd.Flag("namespace"); ns != nil && ns.Changed {
				o.Namespace = ns.Value.String()
			}

			return o.Run(cmd.Context())
		},
	}
	flagSet := cmd.Flags()
	o.flags.Add(cmd, f)
	flagSet.StringVar(&o.DryRun, "dry-run", "",
		"Print the difference and change nothing. client: compare locally; server: as the API server would apply it")
	flagSet.BoolVar(&o.Wait, "wait", true, "Wait until the controllers are ready")
	flagSet.DurationVar(&o.Timeout, "timeout", 5*time.Minute, "Time to wait for the controllers")
	flagSet.BoolVar(&o.ForceConflicts, "force-conflicts", false, "Take over fields that another tool owns")
	flagSet.BoolVar(&o.Prune, "prune", true, "Remove objects that the new version no longer needs")
	flagSet.StringVar(&o.Record, "record", "", "Write the applied manifests to this file")
	flagSet.BoolVarP(&o.Quiet, "quiet", "q", false, "Suppress progress output")

	return cmd
}

// Run upgrades the operator or, with --dry-run, prints the difference.
func (o *Options) Run(ctx context.Context) error {
	switch o.DryRun {
	case "":
		return o.planAndUpgrade(ctx)
	case "client", "server":
		err := o.planAndUpgrade(ctx)
		if err != nil && !exit.IsSilent(err) && exit.Of(err) == exit.Unexpected {
			hint := ""
			var exitErr *exit.Error
			if errors.As(err, &exitErr) {
				hint = exitErr.Hint
			}

			// In a dry run, exit code 1 means that something would change, so an error must not use it.
			return exit.With(exit.Usage, hint, err)
		}

		return err
	}

	return exit.Errorf(exit.Usage, "use --dry-run=client or --dry-run=server",
		"--dry-run must be client or server, got %q", o.DryRun)
}

// planAndUpgrade renders the new manifests and checks that they are safe to apply. It then applies them, or prints the
// difference in a dry run.
func (o *Options) planAndUpgrade(ctx context.Context) error {
	kube, err := o.Factory.Client()
	if err != nil {
		return err
	}

	installed, err := o.findInstallation(ctx, kube)
	if err != nil {
		return err
	}

	next, newVersion, err := o.nextOptions(installed)
	if err != nil {
		return err
	}

	if err := o.checkUpgrade(ctx, kube, installed, next, newVersion); err != nil {
		return err
	}

	err = o.flags.ProvideImage(ctx, &next, installation.ImageRun{
		Installed:      installed,
		DryRun:         o.DryRun,
		ForceConflicts: o.ForceConflicts,
		Streams:        o.Streams,
		Progress:       ui.NewProgress(o.Streams, o.Factory.Clock(), o.Quiet),
	})
	if err != nil {
		return err
	}

	objects, err := manifests.Render(next)
	if err != nil {
		return exit.With(exit.Usage, "", err)
	}

	leftovers, skipped, err := o.findLeftovers(ctx, kube, objects)
	if err != nil {
		return err
	}

	for _, unreadable := range skipped {
		fmt.Fprintf(o.Streams.ErrOut, "cannot be read, so nothing of it is removed: %s\n", unreadable)
	}

	if next.Image != installed.Image && !o.Quiet {
		fmt.Fprintln(o.Streams.ErrOut, describeEffectOnServers(ctx, kube, next.WatchNamespaces, newVersion))
	}

	if o.DryRun != "" {
		return o.showDiff(ctx, kube, objects, leftovers)
	}

	// A pinned image names one build, so keeping it keeps the version.
	if next.Image == installed.Image && manifests.IsPinned(next.Image) {
		newVersion = installed.Version
	}

	return o.applyUpgrade(ctx, kube, installed, next, newVersion, objects, leftovers)
}

// findInstallation returns the operator to upgrade. It fails if the namespace has none, or if another tool manages it
// and --force-conflicts is not set.
func (o *Options) findInstallation(ctx context.Context, kube client.Client) (*installation.Installation, error) {
	installed, err := installation.Get(ctx, kube, o.Namespace)
	if err != nil {
		return nil, installation.Explain(err)
	}

	if installed == nil {
		return nil, exit.Errorf(exit.NotFound,
			o.Factory.Program().Install()+"; if the operator is in another namespace, add -n",
			"no operator is installed in namespace %s", o.Namespace)
	}

	if !o.ForceConflicts {
		if err := installation.RefuseForeign(installed); err != nil {
			return nil, err
		}
	}

	return installed, nil
}

// checkUpgrade refuses an upgrade that is unsafe or cannot work, such as a downgrade, or new CRDs that lack a version
// in which objects are stored.
func (o *Options) checkUpgrade(
	ctx context.Context,
	kube client.Client,
	installed *installation.Installation,
	next manifests.Options,
	newVersion string,
) error {
	if err := installation.RefuseDowngrade(installed, newVersion); err != nil {
		return err
	}

	if err := installation.RefuseOldPods(ctx, o.Factory, installed, next.WatchNamespaces); err != nil {
		return err
	}

	if err := installation.RefuseOlderCRDs(ctx, kube, o.Namespace); err != nil {
		return err
	}

	objects, err := manifests.Render(next)
	if err != nil {
		return exit.With(exit.Usage, "", err)
	}

	if err := installation.RequireMonitoringKinds(kube, next); err != nil {
		return err
	}

	return installation.Explain(checkStoredVersions(ctx, kube, objects))
}

// nextOptions returns the options for the upgraded installation, and the operator version that they install. They are
// the options of the last installation, with the next image and the user's flags applied.
func (o *Options) nextOptions(installed *installation.Installation) (manifests.Options, string, error) {
	if installed.Settings == nil {
		fmt.Fprintln(o.Streams.ErrOut, installed.UnknownOptions())
	}

	options := installed.Options()

	image, keepsImage := installation.NextImage(options.Image)
	options.Image = image
	if err := o.flags.Apply(&options); err != nil {
		return options, "", err
	}

	newVersion := manifests.ImageVersion(options.Image)
	// An image whose tag is no version, or that names one build, is kept unless the user gives another.
	if keepsImage && options.Image == image {
		noticeFormat := "the tag of image %s is not a version: the image is kept; use --image for another one\n"
		if manifests.IsPinned(image) {
			noticeFormat = "image %s names one build: it is kept, and so is the operator's version; " +
				"to upgrade the operator, use --push or --image\n"
		}

		if !o.flags.Given("image") {
			fmt.Fprintf(o.Streams.ErrOut, noticeFormat, image)
		}

		// The CRDs and the other manifests still come from this plugin, so its version counts.
		newVersion = version.Get().Version
	}

	return options, newVersion, nil
}

// findLeftovers returns the objects that the new version no longer needs, and what could not be read. It returns
// nothing with --prune=false.
func (o *Options) findLeftovers(
	ctx context.Context,
	kube client.Client,
	objects []*unstructured.Unstructured,
) (leftovers []*unstructured.Unstructured, skipped []string, err error) {
	if !o.Prune {
		return nil, nil, nil
	}

	return installation.Leftovers(ctx, kube, o.Namespace, objects)
}

// showDiff prints what the upgrade would change.
func (o *Options) showDiff(
	ctx context.Context,
	kube client.Client,
	objects, leftovers []*unstructured.Unstructured,
) error {
	var changes []change
	var err error
	if o.DryRun == "client" {
		changes, err = compareLocally(ctx, kube, objects)
	} else {
		changes, err = compareOnServer(ctx, kube, objects, o.ForceConflicts)
	}

	if err != nil {
		return installation.Explain(err)
	}

	differs := len(leftovers) > 0
	for _, compared := range changes {
		name := manifests.Describe(compared.object)
		if text := unifiedDiff(name, compared.before, compared.after); text != "" {
			differs = true

			if _, err := fmt.Fprint(o.Streams.Out, o.colorDiff(text)); err != nil {
				return fmt.Errorf("print the difference: %w", err)
			}
		}
	}

	for _, leftover := range leftovers {
		fmt.Fprintf(o.Streams.Out, "%s\n", o.colorDiff("--- "+manifests.Describe(leftover)+" (would be removed)"))
	}

	if !differs {
		fmt.Fprintln(o.Streams.ErrOut, "nothing would change")
		return nil
	}

	return exit.Silent(exitDifferences)
}

// exitDifferences is the exit code if the upgrade would change something. The program diff uses the same code.
const exitDifferences exit.Code = 1

// colorDiff colors the lines of a unified diff, if standard output has colors.
func (o *Options) colorDiff(text string) string {
	if !o.Streams.ColorOut() {
		return text
	}

	rows := strings.Split(text, "\n")
	for i, row := range rows {
		switch {
		case strings.HasPrefix(row, "---"), strings.HasPrefix(row, "+++"):
			rows[i] = iostreams.Paint(true, iostreams.StyleBold, row)
		case strings.HasPrefix(row, "-"):
			rows[i] = iostreams.Paint(true, iostreams.StyleRed, row)
		case strings.HasPrefix(row, "+"):
			rows[i] = iostreams.Paint(true, iostreams.StyleGreen, row)
		case strings.HasPrefix(row, "@@"):
			rows[i] = iostreams.Paint(true, iostreams.StyleDim, row)
		}
	}

	return strings.Join(rows, "\n")
}

// applyUpgrade applies the objects, waits for the new controllers, and only then removes the leftovers, because the old
// controllers may need them while the new ones start.
func (o *Options) applyUpgrade(
	ctx context.Context,
	kube client.Client,
	installed *installation.Installation,
	next manifests.Options,
	newVersion string,
	objects, leftovers []*unstructured.Unstructured,
) error {
	progress := ui.NewProgress(o.Streams, o.Factory.Clock(), o.Quiet)
	defer progress.Stop()

	changed := 0

	_, err := manifests.Apply(ctx, kube, objects, manifests.ApplyOptions{
		ForceConflicts: o.ForceConflicts,
		Report: func(applied manifests.Applied) {
			if hasChanged := installation.PrintApplied(o.Streams.Out, progress, applied); hasChanged {
				changed++
			}
		},
	})
	if err != nil {
		return installation.Explain(err)
	}

	if err := installation.Record(o.Record, objects); err != nil {
		return err
	}

	installation.WarnOfPullSecrets(ctx, kube, next, o.Factory.Program(), progress)

	if !o.Wait {
		for _, leftover := range leftovers {
			fmt.Fprint(o.Streams.Out,
				installation.Line(leftover, "no longer needed; the next upgrade that waits removes it"))
		}

		progress.Done("manifests applied; the controllers are starting in namespace %s", o.Namespace)

		return nil
	}

	if err := installation.Wait(ctx, kube, o.Factory, o.Namespace, o.Timeout, progress); err != nil {
		return err
	}

	reportRemoval := func(object *unstructured.Unstructured, result string) {
		changed++
		fmt.Fprint(o.Streams.Out, installation.Line(object, result))
	}
	if err := installation.Remove(ctx, kube, leftovers, reportRemoval); err != nil {
		return errors.Join(
			fmt.Errorf("the operator is upgraded, but some old objects could not be removed"),
			installation.Explain(err),
		)
	}

	if changed == 0 {
		progress.Done("unchanged: the operator in namespace %s already has version %s", o.Namespace, newVersion)
		return nil
	}

	o.reportUpgrade(progress, installed, newVersion)

	return nil
}

// reportUpgrade prints the result of an upgrade that has changed objects. If the operator's version has changed, it
// also says how to update the instance managers.
func (o *Options) reportUpgrade(progress *ui.Progress, installed *installation.Installation, newVersion string) {
	oldVersion := installed.Version
	if oldVersion == "" {
		oldVersion = "an unknown version"
	}

	if newVersion == installed.Version {
		progress.Done("operator in namespace %s updated; its version is still %s", o.Namespace, oldVersion)
		return
	}

	progress.Done("operator in namespace %s upgraded: %s -> %s", o.Namespace, oldVersion, newVersion)

	if !o.Quiet {
		program := o.Factory.Program()
		fmt.Fprintf(o.Streams.ErrOut,
			"\nSQL Server was not restarted; pods keep the old instance manager until you restart them.\n"+
				"Next\n  %s\n  %s\n", program.CommandWithoutNamespace("check"),
			program.CommandWithoutNamespace("restart", "NAME"))
	}
}
