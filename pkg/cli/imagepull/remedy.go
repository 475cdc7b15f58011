package imagepull

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

const deployRemedy = "build and push the image from a checkout with make deploy REGISTRY=YOUR-REGISTRY, " +
	"or name one that the nodes can pull with --image"

const loadAgainRemedy = "the image was not loaded into this node; run make deploy again, and read what kind, " +
	"k3d or minikube prints"

// ForOperator is the remedy when the controllers' image cannot be pulled.
func (f Failure) ForOperator(program cmdline.Program) string {
	switch {
	case strings.HasPrefix(f.Image, manifests.LoadedRepository+":"):
		return loadAgainRemedy
	case strings.HasPrefix(f.Image, manifests.Repository+":") && f.Cause != Untrusted:
		// The registry asks for a login also for a version that was never published.
		return deployRemedy
	case f.Cause == Denied && len(f.Secrets) == 0:
		return "the registry needs a login: add PULL_SECRET=registry to make deploy, or add --image-pull-secret " +
			"registry after: " + f.createSecretCommand(program, "registry")
	case f.Cause == Denied:
		return f.wrongSecretRemedy(program)
	case f.Cause == Unreachable || f.Cause == Untrusted:
		return f.networkRemedy() + "; to use another registry, " + deployRemedy
	}

	return deployRemedy
}

// ForServer is the remedy when a pod of a group or instance cannot pull one of its images. The resource exists by then,
// so the remedy changes it. resource is its name for kubectl, such as sqlag/demo.
func (f Failure) ForServer(program cmdline.Program, resource string) string {
	setImage := patchCommand(program, f.Namespace, resource, `"image":"IMAGE"`)
	switch {
	case strings.HasPrefix(f.Image, manifests.LoadedRepository+":"):
		return loadAgainRemedy
	case f.Cause == Denied && len(f.Secrets) == 0:
		return "the registry needs a login, and --image-pull-secret was not given; " +
			"create a pull Secret unless it exists, and name it: " +
			f.createSecretCommand(program, "registry") + "; " + NameSecret(program, f.Namespace, resource, "registry")
	case f.Cause == Denied:
		return f.wrongSecretRemedy(program)
	case f.Init && (f.Cause == Unreachable || f.Cause == Untrusted):
		return f.networkRemedy() + "; the pods of SQL Server need the operator's image too"
	case f.Init:
		return "the pods of SQL Server need the operator's image too; run make deploy again, or: " +
			program.CommandWithoutNamespace("upgrade", "--image", "IMAGE")
	case f.Cause == Unreachable || f.Cause == Untrusted:
		return f.networkRemedy() + "; to use a mirror, correct the value of --image with: " + setImage
	}

	return "correct the value of --image with: " + setImage
}

// NameSecret is the command that gives a group or instance a pull Secret.
func NameSecret(p cmdline.Program, namespace, resource, secret string) string {
	return patchCommand(p, namespace, resource, fmt.Sprintf(`"imagePullSecrets":[{"name":%q}]`, secret))
}

func patchCommand(p cmdline.Program, namespace, resource, spec string) string {
	return p.Kubectl(`-n %s patch %s --type merge -p '{"spec":{%s}}'`, namespace, resource, spec)
}

func (f Failure) wrongSecretRemedy(p cmdline.Program) string {
	return fmt.Sprintf(
		"the Secret %s in namespace %s is missing or has no valid login for %s; delete it if it exists, then run: %s",
		strings.Join(f.Secrets, " or "), f.Namespace, f.Registry(), f.createSecretCommand(p, f.Secrets[0]),
	)
}

func (f Failure) createSecretCommand(p cmdline.Program, name string) string {
	return p.Kubectl(
		"-n %s create secret docker-registry %s --docker-server=%s --docker-username=USER --docker-password=PASSWORD",
		f.Namespace, name, f.Registry(),
	)
}

func (f Failure) networkRemedy() string {
	if f.Cause == Untrusted {
		return "make the container runtime of the nodes trust the registry " + f.Registry()
	}

	return "check the name of the registry " + f.Registry() + ", and that the nodes can reach it"
}
