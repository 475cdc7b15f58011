package deploy

import (
	"context"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
)

// Images brings images to the nodes in the way of make deploy, and installs nothing. The demo and the
// smoke test use it.
type Images struct {
	builder builder
	cluster cluster
	// One of these is set.
	registry *registry
	local    *local
}

// NewImages checks that the registry takes the user's login, or that the cluster needs no registry. It changes nothing.
func NewImages(ctx context.Context, o Options, report *ui.Progress) (*Images, error) {
	c, err := connectToCluster(o.Args)
	if err != nil {
		return nil, err
	}

	c.userNamespace = c.operatorNamespace

	to, _, err := o.chooseDestination(ctx, c, report)
	if err != nil {
		return nil, err
	}

	i := &Images{builder: builder{Options: &o, report: report}, cluster: c}
	i.registry, _ = to.(*registry)
	i.local, _ = to.(*local)

	return i, nil
}

// Deliver returns the reference that pods use; its tag begins with label. All images share the operator's repository,
// because some registries want each repository created first. dir can get an archive.
func (i *Images) Deliver(ctx context.Context, label string, image v1.Image, dir string) (string, error) {
	if i.registry != nil {
		return i.registry.pushManifest(ctx, i.builder, label, image)
	}

	return i.local.loadImage(ctx, i.builder, label, image, dir)
}

// StorePullSecret stores the user's login in one namespace, if the options name a pull Secret.
func (i *Images) StorePullSecret(ctx context.Context, namespace string) error {
	if i.builder.PullSecret == "" {
		return nil
	}

	c := i.cluster
	c.operatorNamespace = namespace
	c.userNamespace = namespace

	secret, err := planPullSecret(ctx, c, i.builder.PullSecret, i.registry)
	if err != nil {
		return err
	}

	return secret.store(ctx, c.client, i.builder.report)
}
