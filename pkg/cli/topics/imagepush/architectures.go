package imagepush

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// serverArchitecture is the only one that SQL Server runs on.
const serverArchitecture = "amd64"

func isSupported(architecture string) bool { return architecture == "amd64" || architecture == "arm64" }

// chooseArchitectures returns the architectures of the image: those that the user has named, or else those of the nodes
// that can get a pod with the image. An image in a registry also has that of SQL Server, whose pods run it, because an
// autoscaler may add their nodes only when the first such pod waits.
func (p *Pusher) chooseArchitectures(ctx context.Context, nodeSelector map[string]string) ([]string, error) {
	if p.local != nil {
		if len(p.Architectures) > 0 && !slices.Contains(p.Architectures, p.local.architecture) {
			return nil, p.noNodeFitsError([]string{p.local.architecture})
		}

		return []string{p.local.architecture}, nil
	}

	choose := p.checkNodeArchitectures
	if len(p.Architectures) > 0 {
		choose = p.checkNamedArchitectures
	}

	chosen, err := choose(ctx, nodeSelector)
	if err != nil {
		return nil, err
	}

	return withServerArchitecture(chosen), nil
}

// withServerArchitecture returns the sorted architectures, with that of SQL Server.
func withServerArchitecture(architectures []string) []string {
	all := append([]string{serverArchitecture}, architectures...)
	slices.Sort(all)

	return slices.Compact(all)
}

// checkNodeArchitectures returns the architectures of the nodes, unless the operator is not built for one of them.
func (p *Pusher) checkNodeArchitectures(ctx context.Context, nodeSelector map[string]string) ([]string, error) {
	needed, err := p.nodeArchitectures(ctx, nodeSelector)
	if err != nil {
		return nil, exit.With(exit.Of(err), "name them: "+p.WithFlag("architectures", serverArchitecture),
			fmt.Errorf("cannot tell the architectures of the nodes: %w", err))
	}

	for _, architecture := range needed {
		if !isSupported(architecture) {
			return nil, exit.Errorf(exit.Usage, p.avoidNodesHint(nodeSelector),
				"the cluster has %s nodes, for which the operator is not built", architecture)
		}
	}

	return needed, nil
}

// checkNamedArchitectures returns the architectures that the user has named, unless no node has any of them. They are
// also the way to build an image while the nodes cannot be listed.
func (p *Pusher) checkNamedArchitectures(ctx context.Context, nodeSelector map[string]string) ([]string, error) {
	for _, architecture := range p.Architectures {
		if !isSupported(architecture) {
			return nil, exit.Errorf(exit.Usage, "name amd64, arm64 or both: "+p.WithFlag("architectures", "amd64"),
				"the operator is not built for the architecture %q", architecture)
		}
	}

	named := slices.Compact(slices.Sorted(slices.Values(p.Architectures)))
	if p.DryRun == "client" {
		return named, nil
	}

	needed, err := p.nodeArchitectures(ctx, nodeSelector)
	built := withServerArchitecture(named)
	missing := slices.DeleteFunc(slices.Clone(needed), func(a string) bool { return slices.Contains(built, a) })
	fitsSomeNode := slices.ContainsFunc(needed, func(a string) bool { return slices.Contains(named, a) })

	switch {
	case err != nil:
		p.progress.Warn("cannot tell whether the image fits the nodes: %v", err)
	case !fitsSomeNode:
		return nil, p.noNodeFitsError(needed)
	case len(missing) > 0:
		p.progress.Warn("the image cannot start on the %s nodes", humanize.Names(missing))
	}

	return named, nil
}

func (p *Pusher) noNodeFitsError(ofNodes []string) error {
	return exit.Errorf(exit.Usage, p.WithFlag("architectures"),
		"an image for %s cannot start on the nodes, which are %s",
		strings.Join(p.Architectures, ", "), humanize.Names(ofNodes))
}

// nodeArchitectures returns the sorted architectures of the Linux nodes that can run the image: those that the
// operator's selector allows, and those that can run SQL Server, whose pods use the image too.
func (p *Pusher) nodeArchitectures(ctx context.Context, nodeSelector map[string]string) ([]string, error) {
	nodes, err := p.listNodes(ctx)
	if err != nil {
		return nil, err
	}

	found := map[string]bool{}
	for _, node := range nodes {
		info := node.Status.NodeInfo
		canRunOperator := labels.SelectorFromSet(nodeSelector).Matches(labels.Set(node.Labels))
		if info.OperatingSystem == string(corev1.Linux) && (canRunOperator || info.Architecture == serverArchitecture) {
			found[info.Architecture] = true
		}
	}

	if len(found) == 0 {
		return nil, fmt.Errorf("context %s has no Linux node for the operator", p.factory.Context().Name)
	}

	// The operator's nodes may not exist yet.
	if selected := nodeSelector[corev1.LabelArchStable]; selected != "" {
		found[selected] = true
	}

	return slices.Sorted(maps.Keys(found)), nil
}

func (p *Pusher) listNodes(ctx context.Context) ([]corev1.Node, error) {
	kube, err := p.factory.Client()
	if err != nil {
		return nil, err
	}

	var nodes corev1.NodeList
	if err := kube.List(ctx, &nodes); err != nil {
		return nil, fmt.Errorf("list the nodes: %w", err)
	}

	return nodes.Items, nil
}

// avoidNodesHint returns the advice to run the operator only on the architecture of SQL Server.
func (p *Pusher) avoidNodesHint(nodeSelector map[string]string) string {
	narrower := labels.Merge(nodeSelector, labels.Set{corev1.LabelArchStable: serverArchitecture})
	return "keep the operator off those nodes: " + p.WithFlag("node-selector", narrower.String())
}
