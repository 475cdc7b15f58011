package change

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Demand is what a change asks for in addition, under the names that a ResourceQuota has for it.
type Demand corev1.ResourceList

// Add adds an amount to the demand under each of the names that a ResourceQuota can limit, such as requests.memory.
func (d Demand) Add(amount resource.Quantity, names ...corev1.ResourceName) {
	for _, name := range names {
		sum := amount.DeepCopy()
		sum.Add(d[name])
		d[name] = sum
	}
}

// AddStorage adds disk space to the demand, both to the namespace's total and to that of the StorageClass.
func (d Demand) AddStorage(size resource.Quantity, class string) {
	d.Add(size, corev1.ResourceRequestsStorage,
		corev1.ResourceName(class)+".storageclass.storage.k8s.io/requests.storage")
}

// Shortage is a limit of a ResourceQuota that a demand exceeds. Total is Used and Need together.
type Shortage struct {
	Quota                   string
	Name                    corev1.ResourceName
	Need, Used, Hard, Total resource.Quantity
}

// FindQuotaShortage returns the first limit of the namespace that a demand exceeds, or nil. If the user may not read
// the quotas, it says so in the plan.
func (c *Call) FindQuotaShortage(ctx context.Context, plan *Plan, demand Demand) (*Shortage, error) {
	var quotas corev1.ResourceQuotaList
	switch err := c.Client.List(ctx, &quotas, client.InNamespace(c.Namespace)); {
	case apierrors.IsForbidden(err):
		plan.Add("checks", "the quotas of the namespace were not checked: you are not allowed to read them")
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("list the quotas of namespace %s: %w", c.Namespace, err)
	}

	for i := range quotas.Items {
		quota := &quotas.Items[i]
		if quota.Spec.ScopeSelector != nil || len(quota.Spec.Scopes) > 0 {
			continue // it counts only some pods or PVCs
		}

		if shortage := findShortage(quota, demand); shortage != nil {
			return shortage, nil
		}
	}

	return nil, nil
}

// findShortage returns the first limit of a quota that the demand would exceed on top of what is used, or nil.
func findShortage(quota *corev1.ResourceQuota, demand Demand) *Shortage {
	for _, name := range slices.Sorted(maps.Keys(demand)) {
		hard, limited := quota.Spec.Hard[name]
		shortage := &Shortage{
			Quota: quota.Name,
			Name:  name,
			Need:  demand[name],
			Used:  quota.Status.Used[name],
			Hard:  hard,
			Total: demand[name].DeepCopy(),
		}
		shortage.Total.Add(shortage.Used)

		if limited && shortage.Total.Cmp(hard) > 0 {
			return shortage
		}
	}

	return nil
}
