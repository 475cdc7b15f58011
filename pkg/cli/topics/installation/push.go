package installation

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/imagepush"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// addPushFlags binds --push and the flags that need it.
func (f *Flags) addPushFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.push, "push", false,
		"Build the image from this plugin and push it to --registry; kind, k3d and minikube need no registry")
	flags.StringVar(&f.pushOptions.PullSecret, "create-pull-secret", "",
		"With --push: Secret to pull the image with; gets your registry login, unless you have created it yourself")
	flags.StringArrayVar(&f.pushOptions.BuildFrom, "build-from", nil,
		"With --push: Linux binary, release archive or checkout of this version to use instead; can be repeated")
	flags.StringSliceVar(&f.pushOptions.Architectures, "architectures", nil,
		"With --push: amd64, arm64 or both; by default those of the nodes. A registry always gets amd64 too")
}

// applyPush sets the options that follow from --push. The image gets the plain version as its tag, which is enough for
// all checks, until [Flags.ProvideImage] has built it.
func (f *Flags) applyPush(options *manifests.Options) error {
	push := &f.pushOptions
	push.WithFlag = f.commandWith
	push.PullSecret = strings.TrimSpace(push.PullSecret)
	push.Architectures = strings.Fields(strings.Join(push.Architectures, " "))

	push.Registry = manifests.PushedTo(options.Image)
	if f.Given("registry") {
		push.Registry = strings.TrimSpace(f.registry)
	}

	repository, err := push.Repository()
	if err != nil {
		return err
	}

	if f.Given("image") {
		return exit.Errorf(exit.Usage, "to build the image: "+f.commandWith("image"),
			"--push builds and names the image, so it cannot be combined with --image")
	}

	options.Image = repository + ":" + version.Get().Version

	if push.PullSecret != "" && !slices.Contains(options.ImagePullSecrets, push.PullSecret) {
		options.ImagePullSecrets = append([]string{push.PullSecret}, options.ImagePullSecrets...)
	}

	// No registry has an image that is loaded into the nodes.
	if push.Registry == "" && options.ImagePullPolicy == corev1.PullAlways {
		if f.Given("image-pull-policy") {
			return exit.Errorf(exit.Usage, f.commandWith("image-pull-policy"),
				"the nodes cannot always pull an image that is in no registry")
		}

		options.ImagePullPolicy = corev1.PullIfNotPresent
	}

	return nil
}

// refuseFlagsOfPush refuses the flags that have no effect without --push.
func (f *Flags) refuseFlagsOfPush() error {
	for _, name := range []string{"create-pull-secret", "build-from", "architectures"} {
		if f.Given(name) {
			return exit.Errorf(exit.Usage, "add --push, or leave --"+name+" out", "--%s needs --push", name)
		}
	}

	return nil
}

// ImageRun holds what [Flags.ProvideImage] needs to know about one run of install or upgrade.
type ImageRun struct {
	// Installed is the operator that the namespace has, or nil.
	Installed      *Installation
	DryRun         string
	ForceConflicts bool
	Streams        *iostreams.IOStreams
	Progress       *ui.Progress
}

// ProvideImage builds and pushes the image if --push is set, and names it in the options. Without --push, it warns if
// the nodes are to get an image that may not be published.
func (f *Flags) ProvideImage(ctx context.Context, options *manifests.Options, run ImageRun) error {
	defer run.Progress.Stop()

	if !f.push {
		f.warnOfUnpublishedImage(options.Image, run)
		return nil
	}

	err := f.pushImage(ctx, options, run)
	if err != nil && ctx.Err() != nil {
		return exit.Errorf(exit.Interrupted, "run the same command again to continue",
			"interrupted before the operator was changed")
	}

	return err
}

// pushImage checks the image's destination and that the cluster takes the installation, and only then builds and
// delivers the image.
func (f *Flags) pushImage(ctx context.Context, options *manifests.Options, run ImageRun) error {
	f.pushOptions.DryRun = run.DryRun

	pusher, err := imagepush.New(ctx, f.pushOptions, f.factory, run.Streams, run.Progress)
	if err != nil {
		return err
	}

	if run.DryRun == "" {
		run.Progress.Step("checking that the cluster takes the installation")

		if err := tryApply(ctx, f.factory, *options, run.ForceConflicts); err != nil {
			return Explain(err)
		}
	}

	options.Built, err = pusher.PushOperator(ctx, *options)
	options.Image = options.Built.Name

	return err
}

// tryApply applies an installation as a dry run, which finds missing permissions, conflicts and admission policies.
func tryApply(ctx context.Context, f factory.Factory, options manifests.Options, forceConflicts bool) error {
	kube, err := f.Client()
	if err != nil {
		return err
	}

	objects, err := manifests.Render(options)
	if err != nil {
		return err
	}

	_, err = manifests.Apply(ctx, kube, objects, manifests.ApplyOptions{DryRun: true, ForceConflicts: forceConflicts})

	return err
}

// warnOfUnpublishedImage warns if a build that is no published release installs its default image. It is silent if the
// user has named that image, or if the operator already runs it.
func (f *Flags) warnOfUnpublishedImage(image string, run ImageRun) {
	isDefault := image == manifests.Default().Image && !f.Given("image")
	if version.IsPublished() || !isDefault {
		return
	}

	if run.Installed != nil && run.Installed.Image == image && run.Installed.Deployment.Status.ReadyReplicas > 0 {
		return
	}

	args := append(f.givenArguments("registry", "push", "dry-run", "output"),
		"--registry", cmdline.RegistryPlaceholder, "--push")
	run.Progress.Warn("this plugin is not a published release, so no registry may have its image %s; "+
		"to build and push one: %s", image, f.factory.Program().Command(f.cmd.Name(), args...))
}

// commandWith returns the user's command with one flag set to other values, or without the flag if there are none.
func (f *Flags) commandWith(name string, values ...string) string {
	args := f.givenArguments(name)
	for _, value := range values {
		args = append(args, "--"+name+"="+value)
	}

	return f.factory.Program().Command(f.cmd.Name(), args...)
}

// givenArguments returns the verb's own flags as the user has set them, except the named ones. It leaves out the
// connection flags, which can hold a token.
func (f *Flags) givenArguments(except ...string) []string {
	var args []string

	f.cmd.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !slices.Contains(except, flag.Name) {
			args = append(args, arguments.OfFlag(flag.Name, flag)...)
		}
	})

	return args
}
