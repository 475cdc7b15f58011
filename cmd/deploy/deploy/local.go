package deploy

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/deploy/operatorimage"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// loadTimeout bounds the copying of the image into all nodes.
const loadTimeout = 10 * time.Minute

// local is a cluster on this machine whose own tool copies an image into its nodes.
type local struct {
	// tool and its args, which the archive's path follows.
	tool         string
	args, env    []string
	architecture string
}

// findLocal recognizes kind, k3d and minikube.
func findLocal(ctx context.Context, c cluster) (*local, error) {
	var nodes corev1.NodeList
	if err := c.client.List(ctx, &nodes); err != nil {
		return nil, fmt.Errorf("list the nodes: %w", err)
	}

	for _, node := range nodes.Items {
		loader := loaderOf(&node, c.name)
		if loader == nil {
			continue
		}

		if _, err := exec.LookPath(loader.tool); err != nil {
			return nil, exit.Errorf(exit.Usage, "install "+loader.tool+", or add REGISTRY=registry.example.com/team",
				"context %s is a cluster of %[2]s, but the program %[2]s, which loads images into it, is not in PATH",
				c.context, loader.tool)
		}

		return loader, nil
	}

	return nil, exit.Errorf(exit.Usage, "make deploy REGISTRY=registry.example.com/team",
		"the nodes of context %s need a registry to pull the image from: only kind, k3d and minikube work without one",
		c.context)
}

// loaderOf returns the tool that loads images into the node, or nil. It prefers the node's metadata to cluster, the
// name in the kubeconfig, because people rename contexts.
func loaderOf(node *corev1.Node, cluster string) *local {
	loader := &local{architecture: node.Status.NodeInfo.Architecture}
	// The provider ID of kind is kind://ENGINE/CLUSTER/NODE.
	id, isKind := strings.CutPrefix(node.Spec.ProviderID, "kind://")
	parts := strings.Split(id, "/")

	profile := node.Labels["minikube.k8s.io/name"]
	k3d, isK3d := strings.CutPrefix(cluster, "k3d-")
	switch {
	case isKind && len(parts) == 3:
		loader.tool = "kind"
		loader.args = []string{"load", "image-archive", "--name", parts[1]}
		// kind would ask Docker wherever that is installed too
		loader.env = []string{"KIND_EXPERIMENTAL_PROVIDER=" + parts[0]}
	case profile != "":
		loader.tool = "minikube"
		loader.args = []string{"image", "load", "--profile", profile}
	case isK3d && strings.HasPrefix(node.Name, cluster+"-"):
		loader.tool = "k3d"
		loader.args = []string{"image", "import", "--cluster", k3d}
	default:
		return nil
	}

	return loader
}

// deliverOperatorImage loads the image under a tag that holds its digest: a node finds a loaded image by
// its tag, not by a digest.
func (l *local) deliverOperatorImage(ctx context.Context, b builder) (string, error) {
	binary, err := b.compileWithProgress(ctx, l.architecture)
	if err != nil {
		return "", err
	}

	image, err := operatorimage.New(binary, l.architecture)
	if err != nil {
		return "", err
	}

	return l.loadImage(ctx, b, b.Version, image, filepath.Dir(binary))
}

// loadImage gives the nodes an image under a tag that begins with label.
func (l *local) loadImage(ctx context.Context, b builder, label string, image v1.Image, dir string) (string, error) {
	digest, err := image.Digest()
	if err != nil {
		return "", err
	}

	tag := manifests.LoadedRepository + ":" + manifests.BuildTag(label, digest.Hex)
	// The archive lies beside the binary, because a tool that was installed as a snap cannot read the
	// temporary directory.
	archive, err := os.Create(filepath.Join(dir, "image.tar"))
	if err != nil {
		return "", err
	}

	if err := errors.Join(operatorimage.WriteArchive(archive, tag, image), archive.Close()); err != nil {
		return "", err
	}

	b.report.Step("loading the image into the nodes with %s", l.tool)
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, l.tool, append(l.args, archive.Name())...)
	// What the tool prints is always shown: k3d and minikube report some failures there and still exit with 0.
	b.report.Stop()
	cmd.Env = append(os.Environ(), l.env...)

	cmd.Stdout = b.Streams.ErrOut
	cmd.Stderr = b.Streams.ErrOut
	if err := cmd.Run(); err != nil {
		return "", exit.Errorf(exit.Unexpected, "its messages above say why; to repeat it: "+cmd.String(),
			"%s cannot load the image: %w", l.tool, err)
	}

	return tag, nil
}
