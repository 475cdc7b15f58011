package released

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// The volumes are found by the pod's name, and SQL Server knows itself by the host name. Both are shortened from a long
// name. TestNoRestart compares the digests of these pods.
func TestLongNames_GiveTheSamePodsAndHosts(t *testing.T) {
	t.Parallel()
	CheckSince(t, "0.5.0", "long names", func(_ *testing.T, r *Release) {
		const file = "objects/resources.yaml"
		group := Object[v1alpha1.SQLServerAvailabilityGroup](r, file, desired.KindGroup, "warehouse-*")
		instance := Object[v1alpha1.SQLServerInstance](r, file, desired.KindInstance, "warehouse-*")

		for _, s := range []desired.Server{desired.For(group), desired.For(instance)} {
			for _, replica := range s.Replicas {
				then := Object[corev1.Pod](r, "objects/children.yaml", "Pod", replica).Spec.Hostname
				if now := s.Pod(replica, desired.PodOptions{}).Spec.Hostname; now != then {
					r.Broken("host name of "+replica, fmt.Sprintf("it was %s and is %s", then, now))
				}
			}
		}
	})
}

// TestNoRestart compares the digests of these pods.
func TestSidecars_AreToldFromTheServer(t *testing.T) {
	t.Parallel()
	CheckSince(t, "0.5.0", "sidecars", func(_ *testing.T, r *Release) {
		for _, name := range []string{"full-0", "single-0"} {
			pod := Object[corev1.Pod](r, "objects/children.yaml", "Pod", name)
			if !slices.Equal(podstate.Sidecars(pod), []string{"shipper"}) {
				r.Broken("annotation sidecars", "the failure of a sidecar counts as one of the server")
			}
		}
	})
}

// TestNoRestart compares the digest of the witness's pod.
func TestExpressWitness_KeepsItsEditionAndItsVolume(t *testing.T) {
	t.Parallel()
	CheckSince(t, "0.6.0", "express witness", func(_ *testing.T, r *Release) {
		const witness = "thrifty-2"
		group := Object[v1alpha1.SQLServerAvailabilityGroup](r, "objects/resources.yaml", desired.KindGroup, "thrifty")
		if !group.IsExpressWitness(witness) {
			r.Broken("the edition", "the witness gets the paid edition of its group")
		}

		const kind = "PersistentVolumeClaim"

		claim := Object[corev1.PersistentVolumeClaim](r, "objects/children.yaml", kind, "data-"+witness)
		if claim.Annotations[desired.AnnotationExpressWitness] == "" {
			r.Broken("annotation express-witness", "the volume counts as one of a paid edition")
		}
	})
}

// TestNoRestart compares the digests of these pods.
func TestStandardEdition_StaysABasicGroup(t *testing.T) {
	t.Parallel()
	CheckSince(t, "0.7.0", "standard edition", func(_ *testing.T, r *Release) {
		group := Object[v1alpha1.SQLServerAvailabilityGroup](r, "objects/resources.yaml", desired.KindGroup, "shop")
		if !group.IsBasic() || !group.IsExpressWitness("shop-2") {
			r.Broken("the group", "it counts as one that has all features, or its witness gets the paid edition")
		}
	})
}
