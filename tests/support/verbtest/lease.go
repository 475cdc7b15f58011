package verbtest

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RunOf returns a run of the replica.
func RunOf(replica string) ag.Run { return ag.Run{Replica: replica, PodUID: "pod", Nonce: "run"} }

// GroupLease returns the group's Lease with a record. It was last written age ago.
func GroupLease(
	t *testing.T,
	group *v1alpha1.SQLServerAvailabilityGroup,
	record ag.Authority,
	age time.Duration,
) *coordinationv1.Lease {
	t.Helper()

	lease := StaleLease(group.Namespace, v1alpha1.LeaseName(group.Name), age)
	encodeRecord(t, lease, group, record)

	return lease
}

// SetRecord replaces the record in the group's stored Lease, and renews the Lease.
func SetRecord(t *testing.T, api *clitest.API, group *v1alpha1.SQLServerAvailabilityGroup, record ag.Authority) {
	t.Helper()

	api.Change("leases", group.Namespace, v1alpha1.LeaseName(group.Name), func(stored *unstructured.Unstructured) {
		EditStored(t, stored, func(lease *coordinationv1.Lease) { encodeRecord(t, lease, group, record) })
	})
}

func encodeRecord(
	t *testing.T,
	lease *coordinationv1.Lease,
	group *v1alpha1.SQLServerAvailabilityGroup,
	record ag.Authority,
) {
	t.Helper()

	record.AGUID = string(group.UID)
	if err := kubestore.Encode(lease, record, time.Minute); err != nil {
		t.Error(err)
	}

	lease.Spec.RenewTime = new(metav1.NowMicro())
}
