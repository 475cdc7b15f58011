package create

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// minCores is what Microsoft requires for SQL Server on Linux (FG 7.1).
const minCores = "2"

// addCPULimitForQuota gives the servers a CPU limit where the namespace requires one, because Kubernetes rejects their
// pods otherwise. Elsewhere they get none: a limit slows SQL Server down while the node has time to spare. Users who
// cannot read quotas see in the status what is missing.
func (o *options) addCPULimitForQuota(ctx context.Context, c client.Client) error {
	g := &o.group
	if g.CPULimit != "" {
		return nil
	}

	quota, err := findQuotaRequiringCPULimit(ctx, c, g.Namespace)
	if apierrors.IsForbidden(err) {
		return nil
	}

	if err != nil || quota == "" {
		return err
	}

	g.CPULimit = minCores
	if cpu := resource.MustParse(g.CPU); cpu.Cmp(resource.MustParse(minCores)) > 0 {
		g.CPULimit = g.CPU
	}

	if !o.quiet {
		fmt.Fprintf(o.streams.ErrOut,
			"each server gets a CPU limit of %s, because ResourceQuota %s requires one; --cpu-limit sets another\n",
			g.CPULimit, quota)
	}

	return nil
}

// findQuotaRequiringCPULimit names the ResourceQuota that rejects pods without a CPU limit; empty when there is none,
// or when a LimitRange fills in the limit.
func findQuotaRequiringCPULimit(ctx context.Context, c client.Client, namespace string) (string, error) {
	var quotas corev1.ResourceQuotaList
	if err := c.List(ctx, &quotas, client.InNamespace(namespace)); err != nil {
		return "", err
	}

	name := ""
	for _, q := range quotas.Items {
		// A scope selector is for pods of certain priority classes.
		if _, limited := q.Spec.Hard[corev1.ResourceLimitsCPU]; limited && q.Spec.ScopeSelector == nil {
			name = q.Name
		}
	}

	if name == "" {
		return "", nil
	}

	var ranges corev1.LimitRangeList
	if err := c.List(ctx, &ranges, client.InNamespace(namespace)); err != nil {
		return "", err
	}

	for _, r := range ranges.Items {
		for _, l := range r.Spec.Limits {
			if _, filled := l.Default[corev1.ResourceCPU]; filled && l.Type == corev1.LimitTypeContainer {
				return "", nil
			}
		}
	}

	return name, nil
}
