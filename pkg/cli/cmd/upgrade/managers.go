package upgrade

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// describeEffectOnServers says what an upgrade to a version means for the servers in the watched
// namespaces; none means all.
func describeEffectOnServers(ctx context.Context, c client.Reader, watched []string, to string) string {
	const line = "databases   none restarts"

	if len(watched) == 0 {
		watched = []string{corev1.NamespaceAll}
	}

	var versions []string
	for _, namespace := range slices.Compact(slices.Sorted(slices.Values(watched))) {
		var pods corev1.PodList
		if c.List(ctx, &pods, client.InNamespace(namespace), client.MatchingLabels{
			v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
			v1alpha1.LabelName:      v1alpha1.AppName,
		}) != nil {
			return line + "; instance managers keep their version until their next restart"
		}

		for i := range pods.Items {
			if v := installation.ManagerVersion(&pods.Items[i]); v != "" && v != to {
				versions = append(versions, v)
			}
		}
	}

	n := len(versions)
	slices.Sort(versions)

	switch names := humanize.Names(slices.Compact(versions)); n {
	case 0:
		return line
	case 1:
		return fmt.Sprintf("%s; 1 instance manager stays at %s until its next restart", line, names)
	default:
		return fmt.Sprintf("%s; %d instance managers stay at %s until their next restart", line, n, names)
	}
}
