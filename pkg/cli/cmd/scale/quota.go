package scale

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// addQuota says in the plan that a quota has no room for the new replicas. It does not refuse: they wait,
// and harm nothing.
func (o *Options) addQuota(ctx context.Context, p *change.Plan) error {
	var claims corev1.PersistentVolumeClaimList
	if err := o.Client.List(ctx, &claims, client.InNamespace(o.Namespace), client.MatchingLabels{
		v1alpha1.LabelInstance: o.Name,
	}); err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("list the PVCs of %s: %w", o.Name, err)
	}

	s, err := o.Shortage(ctx, p, o.quotaDemand(claims.Items))
	if s != nil {
		p.Add("quota",
			"the new replicas need %s more of %s, and ResourceQuota %s allows %s, of which %s are used: "+
				"not all can start until it is raised to %s",
			&s.Need, s.Name, s.Quota, &s.Hard, &s.Used, &s.Total)
	}

	return err
}

// quotaDemand is the least that the new replicas need. PVCs that were kept from a removal are counted already.
func (o *Options) quotaDemand(claims []corev1.PersistentVolumeClaim) change.Demand {
	g, demand, one := o.Group, change.Demand{}, *resource.NewQuantity(1, resource.DecimalSI)
	for i := len(g.Replicas()); i < o.Replicas; i++ {
		demand.Add(one, corev1.ResourcePods)

		for name, q := range g.Spec.Resources.Requests {
			demand.Add(q, name, "requests."+name)
		}

		for name, q := range g.Spec.Resources.Limits {
			demand.Add(q, "limits."+name)
		}

		for _, v := range grownVolumes(g) {
			if slices.ContainsFunc(claims, func(c corev1.PersistentVolumeClaim) bool {
				return c.Name == v.Kind.ClaimName(g.ReplicaName(i))
			}) {
				continue
			}

			demand.Add(one, corev1.ResourcePersistentVolumeClaims)
			demand.AddStorage(v.Size, ptr.Deref(v.StorageClassName, ""))
		}
	}

	return demand
}
