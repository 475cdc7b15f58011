// Package imagepush builds the operator's image from the plugin's own program, and brings it to the nodes of a cluster:
// through a registry, or with the tool of kind, k3d or minikube. Begin with [Pusher.PushOperator].
package imagepush

import (
	"context"
	"os"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/operatorimage"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// Options say what goes into the image, and where the image goes.
type Options struct {
	// Registry, with its path, gets the image. It is empty for a cluster of kind, k3d or minikube.
	Registry string
	// PullSecret names the Secret that gets the user's login; empty if none is to be written.
	PullSecret string
	// Architectures of the image, as Go names them; empty for those of the nodes.
	Architectures []string
	// BuildFrom are the paths of Linux binaries, release archives, or one checkout.
	BuildFrom []string
	// DryRun is empty, client or server. A dry run builds the image, because its name contains its digest, and delivers
	// nothing. That of the client does not contact the registry.
	DryRun string
	// WithFlag returns the user's command with one flag set to other values, or without the flag if there are none.
	WithFlag func(flag string, values ...string) string
}

// Repository validates the options, and returns the name of the image without a tag. Its errors never quote a
// password.
func (o Options) Repository() (string, error) {
	if err := validatePullSecretName(o.PullSecret); err != nil {
		return "", err
	}

	if o.Registry == "" {
		if o.PullSecret != "" {
			return "", exit.Errorf(exit.Usage, o.WithFlag("registry", cmdline.RegistryPlaceholder),
				"a pull Secret needs a registry")
		}

		return manifests.LoadedRepository, nil
	}

	imageRegistry, err := newRegistry(o.Registry)
	if err != nil {
		return "", err
	}

	return imageRegistry.repository, nil
}

// Pusher brings images to the nodes of one cluster.
type Pusher struct {
	Options
	factory  factory.Factory
	streams  *iostreams.IOStreams
	progress *ui.Progress
	plugin   plugin

	// One of these is set.
	registry *registry
	local    *localCluster
}

// New checks that the registry accepts the user's login, or that the cluster needs no registry. It changes nothing.
func New(
	ctx context.Context,
	options Options,
	f factory.Factory,
	streams *iostreams.IOStreams,
	progress *ui.Progress,
) (*Pusher, error) {
	_, err := options.Repository()
	if err != nil {
		return nil, err
	}

	p := &Pusher{Options: options, factory: f, streams: streams, progress: progress, plugin: runningPlugin()}
	if options.Registry == "" {
		p.local, err = p.findLocalCluster(ctx)
		return p, err
	}

	if p.registry, err = newRegistry(options.Registry); err != nil || options.DryRun == "client" {
		return p, err
	}

	progress.Step("checking that you can push to %s", p.registry.repository)
	home, _ := os.UserHomeDir() // without a home, the logins are those that the environment names

	return p, p.registry.checkPushAccess(ctx, findLoginFiles(os.Getenv, home))
}

// PushOperator builds and delivers the image for an installation, stores the pull Secret, and returns the image as
// pods name it. It finds the user's mistakes first, so that they are reported within seconds and leave nothing behind.
func (p *Pusher) PushOperator(ctx context.Context, installation manifests.Options) (manifests.BuiltImage, error) {
	secrets, err := p.planPullSecrets(ctx, installation.Namespace, p.factory.Context().Namespace)
	if err != nil {
		return manifests.BuiltImage{}, err
	}

	architectures, err := p.chooseArchitectures(ctx, installation.NodeSelector)
	if err != nil {
		return manifests.BuiltImage{}, err
	}

	programs, err := p.choosePrograms(ctx, architectures, installation.NodeSelector)
	if err != nil {
		return manifests.BuiltImage{}, err
	}

	p.progress.Step("building the image")

	reference, err := p.deliverPrograms(ctx, programs)
	if err != nil {
		return manifests.BuiltImage{}, err
	}

	return manifests.BuiltImage{Name: reference, Architectures: architectures}, p.storePullSecrets(ctx, secrets)
}

// deliverPrograms builds the operator's image from one program for each architecture, and delivers it.
func (p *Pusher) deliverPrograms(ctx context.Context, programs map[string][]byte) (string, error) {
	tagPrefix := version.Get().Version

	if p.local != nil {
		image, err := operatorimage.Of(programs[p.local.architecture], p.local.architecture)
		if err != nil {
			return "", err
		}

		return p.loadImage(ctx, tagPrefix, image)
	}

	index, err := operatorimage.Index(programs)
	if err != nil {
		return "", err
	}

	return p.pushManifest(ctx, tagPrefix, index)
}

// Deliver pushes any image to the registry, or loads it into the nodes, and returns the reference that pods use. All
// images share the operator's repository and differ in tagPrefix, because some registries require each repository to be
// created first.
func (p *Pusher) Deliver(ctx context.Context, tagPrefix string, image v1.Image) (string, error) {
	if p.local != nil {
		return p.loadImage(ctx, tagPrefix, image)
	}

	return p.pushManifest(ctx, tagPrefix, image)
}

// StorePullSecret stores the user's login in one namespace, if the options name a pull Secret.
func (p *Pusher) StorePullSecret(ctx context.Context, namespace string) error {
	secrets, err := p.planPullSecrets(ctx, namespace, namespace)
	if err != nil {
		return err
	}

	return p.storePullSecrets(ctx, secrets)
}
