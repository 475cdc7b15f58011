package install

import (
	"context"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// keepEarlierOptions takes the options without which the operator would not start, or would get more rights, from an
// earlier installation. It says what it keeps and what it drops.
func (o *Options) keepEarlierOptions(
	ctx context.Context,
	c client.Reader,
	present *installation.Installation,
	report *ui.Progress,
) error {
	program := o.Factory.Program()

	last, err := installation.Earlier(ctx, c, o.Render.Namespace, present, program)
	if last == nil {
		return err
	}

	if present != nil && present.Settings == nil {
		report.Warn("%s", present.UnknownOptions())
	}

	last.Image, _ = installation.NextImage(last.Image)
	var kept, dropped []string
	for _, option := range installation.AsFlags(*last) {
		if o.flags.Given(option.Name) || (option.Name == "image" && o.flags.Given("registry")) {
			continue
		}

		switch option.Name {
		case "image":
			o.Render.Image = last.Image
			if manifests.ImageVersion(last.Image) != version.Get().Version {
				report.Warn("the operator is not upgraded, because its image names one build; for another one, " +
					"use --image or make deploy")
			}
		case "image-pull-secret":
			o.Render.ImagePullSecrets = last.ImagePullSecrets
		case "watch-namespaces":
			o.Render.WatchNamespaces = last.WatchNamespaces
		default:
			dropped = append(dropped, option.String())
			continue
		}

		kept = append(kept, option.String())
	}

	if len(kept) > 0 {
		report.Done("kept from the last installation: %s", strings.Join(kept, " "))
	}

	if len(dropped) > 0 {
		report.Warn("install drops these options of the last installation, which upgrade would keep: %s",
			strings.Join(dropped, " "))
	}

	if dropsNamespace(o.Render.WatchNamespaces, last.WatchNamespaces) {
		report.Warn("install leaves the operator its rights in the namespaces that it no longer watches; "+
			"to remove them afterwards: %s", program.Command("upgrade"))
	}

	return nil
}

// dropsNamespace reports whether a namespace is no longer watched. An empty list means all.
func dropsNamespace(now, before []string) bool {
	return len(now) > 0 &&
		(len(before) == 0 || slices.ContainsFunc(before, func(ns string) bool { return !slices.Contains(now, ns) }))
}
