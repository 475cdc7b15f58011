// Package deploy is make deploy: it builds the operator's image from a checkout, brings it to where the nodes of a
// cluster can get it, and lets the plugin install or upgrade the operator. It is not part of the product's binary.
package deploy

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
)

// Options of one deployment.
type Options struct {
	// Registry, with its path, gets the image. It may be empty for a cluster of kind, k3d or minikube.
	Registry string
	// PullSecret names the Secret with which the nodes pull the image; empty when they need none.
	PullSecret string
	// Architectures that are pushed, as Go names them.
	Architectures []string
	// Version of the checkout.
	Version string
	// Args are further flags of install and upgrade. Those that choose the cluster and the namespace count here too.
	Args []string

	// Compile builds the binary for Linux on one architecture and returns its path.
	Compile func(ctx context.Context, architecture string) (string, error)
	// Plugin is the path of the plugin for this machine.
	Plugin string
	// Logins are the user's logins at registries.
	Logins  LoginFiles
	Streams *iostreams.IOStreams
}

// destination is where the nodes get the image from.
type destination interface {
	// deliverOperatorImage brings the image there, and returns the reference that pods use.
	deliverOperatorImage(ctx context.Context, b builder) (string, error)
}

// builder compiles binaries and shows the progress of the work on them.
type builder struct {
	*Options
	report *ui.Progress
}

func (b builder) compileWithProgress(ctx context.Context, architecture string) (string, error) {
	b.report.Step("compiling for linux/%s; the first time takes some minutes", architecture)
	return b.Compile(ctx, architecture)
}

// Run deploys. It asks the cluster and the registry before it compiles or stores anything, so that a mistake is
// reported within seconds and leaves nothing behind.
func Run(ctx context.Context, o Options) error {
	report := ui.NewProgress(o.Streams, clock.RealClock{}, false)
	defer report.Stop()
	o.Registry = strings.TrimSpace(o.Registry)
	o.PullSecret = strings.TrimSpace(o.PullSecret)

	err := o.runSteps(ctx, report)
	if err != nil && ctx.Err() != nil && !exit.IsSilent(err) {
		return exit.Errorf(exit.Interrupted, "run the same command again to continue",
			"interrupted before the operator was changed")
	}

	return err
}

// runSteps checks the cluster and the destination, delivers the image, and then runs the plugin.
func (o *Options) runSteps(ctx context.Context, report *ui.Progress) error {
	target, err := connectToCluster(o.Args)
	if err != nil {
		return err
	}

	report.Step("looking at the cluster of context %s", target.context)

	args, err := o.pluginArgs(ctx, target)
	if err != nil {
		return err
	}

	imageDestination, secret, err := o.chooseDestination(ctx, target, report)
	if err != nil {
		return err
	}

	report.Step("checking that the cluster takes the installation")

	if err := o.dryRunPlugin(ctx, args, report); err != nil {
		return err
	}

	image, err := imageDestination.deliverOperatorImage(ctx, builder{Options: o, report: report})
	if err != nil {
		return err
	}

	imageFlags := []string{"--image", image}
	if secret != nil {
		if err := secret.store(ctx, target.client, report); err != nil {
			return err
		}

		imageFlags = append(imageFlags, "--image-pull-secret", o.PullSecret)
	}

	if o.Registry == "" {
		imageFlags = append(imageFlags, "--image-pull-policy", "IfNotPresent")
	}

	report.Stop()
	// An interrupt reaches the plugin from the terminal, and the plugin says what is left.
	return o.runPlugin(
		context.WithoutCancel(ctx), slices.Insert(args, 1, imageFlags...), o.Streams.Out, o.Streams.ErrOut,
	)
}

// pluginArgs returns the plugin's verb, followed by the user's flags. The verb is install, or upgrade if the namespace
// already has an operator, because upgrade keeps the options of the last installation.
func (o *Options) pluginArgs(ctx context.Context, c cluster) ([]string, error) {
	operators, err := installation.Find(ctx, c.client)
	if err != nil {
		return nil, exit.With(exit.Of(err),
			"check that kubectl get nodes works; to use another context, add ARGS=--context=NAME", err)
	}

	i := slices.IndexFunc(operators, func(i installation.Installation) bool {
		return i.Namespace == c.operatorNamespace
	})
	switch {
	case i < 0 && len(operators) > 0 && !c.isNamespaceExplicit:
		return nil, exit.Errorf(exit.Usage,
			fmt.Sprintf("to upgrade it, add ARGS='-n %s'; to install a second one, name its namespace in the same way",
				operators[0].Namespace),
			"the operator of this cluster is in namespace %s, not in %s", operators[0].Namespace, c.operatorNamespace)
	case i < 0:
		return append([]string{"install"}, o.Args...), nil
	}

	onlyOfInstall := func(arg string) bool { return strings.HasPrefix(arg, "--preflight") }

	upgradeFlags := slices.DeleteFunc(slices.Clone(o.Args), onlyOfInstall)

	return append([]string{"upgrade"}, upgradeFlags...),
		installation.RefuseDowngrade(&operators[i], o.Version, cmdline.Program{Name: "kubectl mssql"})
}

// dryRunPlugin runs the plugin's verb as a dry run, which finds wrong flags, missing permissions and conflicting
// operators. It shows the plugin's messages only if the dry run fails.
func (o *Options) dryRunPlugin(ctx context.Context, args []string, report *ui.Progress) error {
	const wouldChange = 1 // the exit code of upgrade --dry-run
	var stderr bytes.Buffer

	dryRunArgs := append(slices.Clone(args), "--dry-run=server", "--record=")

	err := o.runPlugin(ctx, dryRunArgs, io.Discard, &stderr)
	if err == nil {
		return nil
	}

	onlyReportsChanges := args[0] == "upgrade" && exit.IsSilent(err) && exit.Of(err) == wouldChange
	if onlyReportsChanges {
		return nil
	}

	report.Stop()
	fmt.Fprint(o.Streams.ErrOut, stderr.String())

	return err
}

// chooseDestination checks where the image is to go, and prepares the pull Secret if one is named.
func (o *Options) chooseDestination(
	ctx context.Context,
	c cluster,
	report *ui.Progress,
) (destination, *pullSecretPlan, error) {
	if o.Registry == "" {
		if o.PullSecret != "" {
			return nil, nil, exit.Errorf(exit.Usage, "add REGISTRY=registry.example.com/team",
				"PULL_SECRET needs a REGISTRY")
		}

		local, err := findLocal(ctx, c)

		return local, nil, err
	}

	imageRegistry, err := newRegistry(o.Registry, o.Architectures)
	if err != nil {
		return nil, nil, err
	}

	report.Step("checking that you can push to %s", imageRegistry.repository)

	if err := imageRegistry.checkPushAccess(ctx, o.Logins); err != nil {
		return nil, nil, err
	}

	if o.PullSecret == "" {
		return imageRegistry, nil, nil
	}

	secret, err := planPullSecret(ctx, c, o.PullSecret, imageRegistry)

	return imageRegistry, secret, err
}

// runPlugin passes the plugin's output and exit code on.
func (o *Options) runPlugin(ctx context.Context, args []string, out, errOut io.Writer) error {
	cmd := exec.CommandContext(ctx, o.Plugin, args...)
	cmd.Stdout = out

	cmd.Stderr = errOut
	err := cmd.Run()
	if err != nil && cmd.ProcessState != nil && cmd.ProcessState.ExitCode() > 0 {
		return exit.Silent(exit.Code(cmd.ProcessState.ExitCode()))
	}

	if err != nil {
		return fmt.Errorf("run %s: %w", o.Plugin, err)
	}

	return nil
}

// GoBuild returns a Compile that runs go build in the current directory and keeps the binaries below dir.
func GoBuild(dir, ldflags string) func(context.Context, string) (string, error) {
	return func(ctx context.Context, architecture string) (string, error) {
		binary := filepath.Join(dir, "linux-"+architecture, "kubectl-mssql")

		cmd := exec.CommandContext(
			ctx, "go", "build", "-trimpath", "-ldflags", ldflags, "-o", binary, "./cmd/kubectl-mssql",
		)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+architecture)
		if out, err := cmd.CombinedOutput(); err != nil {
			return "", fmt.Errorf("compile for linux/%s: %w\n%s", architecture, err, strings.TrimSpace(string(out)))
		}

		return binary, nil
	}
}
