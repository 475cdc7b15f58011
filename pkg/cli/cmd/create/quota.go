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

// addCPULimitForQuota gives the servers a CPU limit if a ResourceQuota of the namespace requires one, because
// Kubernetes would reject their pods. The limit is minCores, or the CPU request if that is higher. Without such a quota
// it sets none, because a limit slows SQL Server down even on an idle node.
func (o *options) addCPULimitForQuota(ctx context.Context, kube client.Client) error {
	settings := &o.settings
	if settings.CPULimit != "" {
		return nil
	}

	quotaName, err := findQuotaRequiringCPULimit(ctx, kube, settings.Namespace)
	if apierrors.IsForbidden(err) {
		return nil // If a limit is needed, the server's status will say so.
	}

	if err != nil || quotaName == "" {
		return err
	}

	settings.CPULimit = minCores
	if cpu := resource.MustParse(settings.CPU); cpu.Cmp(resource.MustParse(minCores)) > 0 {
		settings.CPULimit = settings.CPU
	}

	if !o.quiet {
		fmt.Fprintf(o.streams.ErrOut,
			"each server gets a CPU limit of %s, because ResourceQuota %s requires one; --cpu-limit sets another\n",
			settings.CPULimit, quotaName)
	}

	return nil
}

// findQuotaRequiringCPULimit returns the name of a ResourceQuota that rejects pods without a CPU limit. It returns ""
// if there is none, or if a LimitRange fills in the limit.
func findQuotaRequiringCPULimit(ctx context.Context, kube client.Client, namespace string) (string, error) {
	var quotas corev1.ResourceQuotaList
	if err := kube.List(ctx, &quotas, client.InNamespace(namespace)); err != nil {
		return "", err
	}

	name := ""
	for _, quota := range quotas.Items {
		// A scope selector is for pods of certain priority classes.
		if _, limited := quota.Spec.Hard[corev1.ResourceLimitsCPU]; limited && quota.Spec.ScopeSelector == nil {
			name = quota.Name
		}
	}

	if name == "" {
		return "", nil
	}

	var ranges corev1.LimitRangeList
	if err := kube.List(ctx, &ranges, client.InNamespace(namespace)); err != nil {
		return "", err
	}

	for _, limitRange := range ranges.Items {
		for _, limit := range limitRange.Spec.Limits {
			if _, filled := limit.Default[corev1.ResourceCPU]; filled && limit.Type == corev1.LimitTypeContainer {
				return "", nil
			}
		}
	}

	return name, nil
}
