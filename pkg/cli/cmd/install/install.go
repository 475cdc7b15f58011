// Package install is `kubectl mssql install`: it brings the operator into a cluster.
package install

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Options of install.
type Options struct {
	Render         manifests.Options
	DryRun         string
	Output         string
	Wait           bool
	Timeout        time.Duration
	ForceConflicts bool
	Preflight      bool
	Record         string
	Quiet          bool

	Factory factory.Factory
	Streams *iostreams.IOStreams

	flags installation.Flags
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Render: manifests.Default(), Factory: f, Streams: s}
	cmd := &cobra.Command{
		Use:   "install",
		Short: "Install the operator or update an installation",
		Long: `Install the operator: namespace, custom resource definitions, roles and Deployment.

The checks of check --pre run first, and a failure that would break the installation stops it before anything is
changed. A second run changes nothing and says so. Availability groups and their data are never touched. The
options are stored in the cluster, and upgrade uses them again.

To change an option, use upgrade. Over an installation, install keeps only the image, the pull Secrets and the
watched namespaces, unless a flag names them, and lists the options that it drops. --dry-run=client does not read
the cluster, so it keeps nothing.

No image of the operator is published. Name yours with --image, or run make deploy in a checkout.

A version older than the installed one is refused. To go back on purpose, uninstall first: SQL Server keeps
running, without automatic failover.`,
		Example: fmt.Sprintf(`  # into the namespace mssql-system
  %[1]s install --image IMAGE

  # print the manifests, without a cluster
  %[1]s install --image IMAGE --dry-run=client -o yaml

  # for two namespaces only, with Roles instead of a ClusterRole
  %[1]s install --image IMAGE --watch-namespaces sales,crm

  # from a mirror, on dedicated nodes
  %[1]s install --registry registry.example.com/mirror --image-pull-secret mirror \
      --node-selector pool=infra --tolerations dedicated=infra:NoSchedule`, f.Name()),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if ns := cmd.Flag("namespace"); ns != nil && ns.Changed {
				o.Render.Namespace = ns.Value.String()
			}

			if err := o.Validate(); err != nil {
				return err
			}

			if err := o.flags.Apply(&o.Render); err != nil {
				return err
			}

			return o.Run(cmd.Context())
		},
	}
	fl := cmd.Flags()
	o.flags.Add(fl)
	fl.StringVar(&o.DryRun, "dry-run", "",
		"Change nothing. client: print the manifests; server: have the API server validate them")
	fl.StringVarP(&o.Output, "output", "o", "", "Output format with --dry-run=client: yaml")
	fl.BoolVar(&o.Wait, "wait", true, "Wait until the controllers are ready")
	fl.DurationVar(&o.Timeout, "timeout", 5*time.Minute, "Time to wait for the controllers")
	fl.BoolVar(&o.ForceConflicts, "force-conflicts", false, "Take over fields that another tool owns")
	fl.BoolVar(&o.Preflight, "preflight", true, "Run the checks of check --pre first")
	fl.StringVar(&o.Record, "record", "", "Write the applied manifests to this file")
	fl.BoolVarP(&o.Quiet, "quiet", "q", false, "Suppress progress output")

	return cmd
}

// Validate refuses what cannot work, before anything is sent.
func (o *Options) Validate() error {
	switch o.DryRun {
	case "", "client", "server":
	default:
		return exit.Errorf(exit.Usage, "use --dry-run=client or --dry-run=server",
			"--dry-run must be client or server, got %q", o.DryRun)
	}

	switch {
	case o.Output != "" && o.Output != "yaml":
		return exit.Errorf(exit.Usage, "use -o yaml", "unknown output format %q", o.Output)
	case o.Output != "" && o.DryRun != "client":
		return exit.Errorf(exit.Usage, "add --dry-run=client", "-o yaml needs --dry-run=client")
	case o.Record != "" && o.DryRun != "":
		return exit.Errorf(exit.Usage, "use only one of them",
			"--record and --dry-run cannot be combined: a dry run applies nothing")
	}

	return nil
}

// Run renders, applies and waits.
func (o *Options) Run(ctx context.Context) error {
	if o.DryRun == "client" {
		objects, err := manifests.Render(o.Render)
		if err != nil {
			return err
		}

		text, err := manifests.YAML(objects)
		if err != nil {
			return err
		}

		_, err = iostreams.Verbatim(o.Streams.Out).Write(text)

		return err
	}

	c, err := o.Factory.Client()
	if err != nil {
		return err
	}

	report := ui.NewProgress(o.Streams, o.Factory.Clock(), o.Quiet)
	defer report.Stop()

	if err := o.prepareInstall(ctx, c, report); err != nil {
		return err
	}

	objects, err := manifests.Render(o.Render)
	if err != nil {
		return err
	}

	changed, err := o.applyObjects(ctx, c, objects)
	if err != nil {
		return installation.Explain(err)
	}

	if o.DryRun != "" {
		report.Done("dry run: nothing was changed")
		return nil
	}

	if err := installation.Record(o.Record, objects); err != nil {
		return err
	}

	if o.Wait {
		if err := installation.Wait(ctx, c, o.Factory, o.Render.Namespace, o.Timeout, report); err != nil {
			return err
		}
	}

	installation.WarnOfPullSecrets(ctx, c, o.Render, o.Factory.Program(), report)

	switch {
	case changed == 0:
		report.Done("unchanged: the operator is already installed in namespace %s", o.Render.Namespace)
		return nil
	case o.Wait:
		report.Done("operator installed in namespace %s", o.Render.Namespace)
	default:
		report.Done("manifests applied; the controllers are starting in namespace %s", o.Render.Namespace)
	}

	if !o.Quiet {
		p := o.Factory.Program()
		create := []string{"demo", "--replicas", "3", "--accept-eula"}
		for _, secret := range o.Render.ImagePullSecrets {
			create = append(create, "--image-pull-secret", secret)
		}

		fmt.Fprintf(o.Streams.ErrOut, "\nNext\n  %s\n  %s\n  %s\n",
			p.Elsewhere("check"), p.Elsewhere("create ag", create...), p.Elsewhere("status"))
	}

	return nil
}

// applyObjects sends the objects and prints one line for each.
func (o *Options) applyObjects(
	ctx context.Context,
	c client.Client,
	objects []*unstructured.Unstructured,
) (changed int, err error) {
	_, err = manifests.Apply(ctx, c, objects, manifests.ApplyOptions{
		ForceConflicts: o.ForceConflicts,
		DryRun:         o.DryRun == "server",
		Report: func(a manifests.Applied) {
			if a.Result != manifests.Unchanged {
				changed++
			}

			fmt.Fprint(o.Streams.Out, installation.Line(a.Object, string(a.Result)))
		},
	})

	return changed, err
}

// prepareInstall refuses to fight with another tool, keeps options of an earlier installation, and looks at what
// check --pre looks at.
func (o *Options) prepareInstall(ctx context.Context, c client.Client, report *ui.Progress) error {
	if err := installation.NeedMonitoring(c, o.Render); err != nil {
		return err
	}

	present, err := installation.Get(ctx, c, o.Render.Namespace)
	if err != nil {
		return installation.Explain(err)
	}

	if !o.ForceConflicts {
		if err := installation.RefuseForeign(present); err != nil {
			return err
		}
	}

	if err := installation.RefuseStepBack(
		present, manifests.ImageVersion(o.Render.Image), o.Factory.Program(),
	); err != nil {
		return err
	}

	// Only now: a kept image would hide that the plugin, with its CRDs, is older than the operator.
	if err := o.keepEarlierOptions(ctx, c, present, report); err != nil {
		return err
	}

	if err := installation.KeepVolumes(ctx, c, o.Render); err != nil {
		return err
	}

	if err := installation.KeepDefinitions(ctx, c, o.Render.Namespace); err != nil {
		return err
	}

	if !o.Preflight {
		return nil
	}

	config, err := o.Factory.RESTConfig()
	if err != nil {
		return err
	}

	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return err
	}

	report.Step("checking the cluster")
	ch := check.Checker{
		Client:    c,
		Server:    check.AskServer(config, o.Factory.Clock()),
		Namespace: ns,
		Self:      o.Factory.Program(),
		Render:    o.Render,
	}

	return o.reportPreflight(ch.Pre(ctx), report)
}

// reportPreflight prints what the preflight found. A missing right or another operator stops the
// installation; what only SQL Server itself will need is told, and left to the user.
func (o *Options) reportPreflight(rows []check.Row, report *ui.Progress) error {
	var stopped *check.Row
	code := exit.Refused

	for i := range rows {
		r := rows[i]
		switch {
		case r.Status == check.OK:
			continue
		case r.Status == check.Fail && blocksInstall(r.Code) && !(o.ForceConflicts && r.Code == check.CodeForeignOwner):
			report.Fail("%s: %s (%s)", r.Name, r.Message, r.Code)

			if stopped == nil {
				stopped = &rows[i]
			}
		default:
			report.Warn("%s: %s (%s)", r.Name, r.Message, r.Code)
		}

		if r.Hint != "" && !o.Quiet {
			fmt.Fprintf(o.Streams.ErrOut, "    hint: %s\n", r.Hint)
		}
	}

	if stopped == nil {
		return nil
	}

	switch stopped.Code {
	case check.CodePermission:
		code = exit.Forbidden
	case check.CodeUnreachable:
		code = exit.Unexpected
	}

	return exit.Errorf(code, "see "+o.Factory.Name()+" explain "+stopped.Code+"; --preflight=false skips these checks",
		"cannot install the operator, nothing was changed: %s: %s", stopped.Name, stopped.Message)
}

// blocksInstall tells whether a failed check makes the installation itself fail or do harm.
func blocksInstall(code string) bool {
	switch code {
	case check.CodeUnreachable, check.CodeOldKubernetes, check.CodePermission, check.CodeForeignOwner,
		check.CodeCRDConflict, check.CodeOtherOperator, check.CodeNamespaceGone:
		return true
	}

	return false
}
