package install

import (
	"context"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// keepEarlierOptions copies three options of an earlier installation into o.Render, unless a flag sets them: the image,
// the pull Secrets and the watched namespaces. Without them the operator would not start, or would get more rights. It
// tells the user which options it keeps and which it drops.
func (o *Options) keepEarlierOptions(
	ctx context.Context,
	kube client.Reader,
	installed *installation.Installation,
	progress *ui.Progress,
) error {
	program := o.Factory.Program()

	earlier, err := installation.EarlierOptions(ctx, kube, o.Render.Namespace, installed, program)
	if earlier == nil {
		return err // nil if this is the first installation
	}

	if installed != nil && installed.Settings == nil {
		progress.Warn("%s", installed.UnknownOptions())
	}

	// This has an effect only if the image stays the same.
	o.Render.Built = earlier.Built

	// Keep the registry of the earlier image, but move to this plugin's version.
	earlier.Image, _ = installation.NextImage(earlier.Image)
	var kept, dropped []string
	for _, option := range installation.AsFlags(*earlier) {
		if o.flags.Sets(option.Name) {
			continue
		}

		switch option.Name {
		case "image":
			o.Render.Image = earlier.Image
			if manifests.ImageVersion(earlier.Image) != version.Get().Version {
				progress.Warn("the operator is not upgraded, because its image names one build; for another one, " +
					"use --push or --image")
			}
		case "image-pull-secret":
			o.Render.ImagePullSecrets = earlier.ImagePullSecrets
		case "watch-namespaces":
			o.Render.WatchNamespaces = earlier.WatchNamespaces
		default:
			dropped = append(dropped, option.String())
			continue
		}

		kept = append(kept, option.String())
	}

	if len(kept) > 0 {
		progress.Done("kept from the last installation: %s", strings.Join(kept, " "))
	}

	if len(dropped) > 0 {
		progress.Warn("install drops these options of the last installation, which upgrade would keep: %s",
			strings.Join(dropped, " "))
	}

	if dropsNamespace(o.Render.WatchNamespaces, earlier.WatchNamespaces) {
		progress.Warn("install leaves the operator its rights in the namespaces that it no longer watches; "+
			"to remove them afterwards: %s", program.Command("upgrade"))
	}

	return nil
}

// dropsNamespace reports whether the operator stops watching a namespace when its list of watched namespaces changes.
// An empty list means all namespaces.
func dropsNamespace(newNamespaces, oldNamespaces []string) bool {
	if len(newNamespaces) == 0 {
		return false
	}

	isDropped := func(namespace string) bool { return !slices.Contains(newNamespaces, namespace) }

	return len(oldNamespaces) == 0 || slices.ContainsFunc(oldNamespaces, isDropped)
}
