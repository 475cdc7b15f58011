package change

import (
	"context"
	"fmt"
	"io"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Lease is a group's Lease as the plugin has read it.
type Lease struct {
	// Authority does not exist if the Lease is missing, invalid or unreadable.
	ag.Authority
	// Err is why the Lease could not be read, or nil. A missing Lease is no error.
	Err error
	// SilentFor is how long the holder has not renewed the Lease. It is 0 unless the renewals are known to have stopped.
	SilentFor time.Duration
}

// ReadLease reads the Lease of a group.
func ReadLease(
	ctx context.Context,
	reader client.Reader,
	clock cluster.ServerClock,
	group *v1alpha1.SQLServerAvailabilityGroup,
) Lease {
	ctx, cancel := context.WithTimeout(ctx, evidenceTimeout)
	defer cancel()

	key := client.ObjectKey{Namespace: group.Namespace, Name: v1alpha1.LeaseName(group.Name)}

	var stored coordinationv1.Lease
	if err := reader.Get(ctx, key, &stored); err != nil {
		return Lease{Err: client.IgnoreNotFound(err)}
	}

	var lease Lease
	lease.Authority, _ = kubestore.Decode(&stored, string(group.UID))

	// A is how long a renewal of the Lease proves the primary's authority.
	proofValidity := group.Spec.AutomaticFailover.Timing.Effective().A
	if age, isKnown := cluster.LeaseAge(&stored, clock); isKnown && age > 2*proofValidity {
		lease.SilentFor = age
	}

	return lease
}

// isAheadOf reports whether the group's status has missed a whole promotion.
func (l Lease) isAheadOf(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	shown := group.Status.Authority
	return shown != nil && l.Epoch > shown.Epoch && l.Operation == nil
}

// CorrectPrimary corrects the group's status, in memory only, if it has missed a whole change of the primary. That
// happens while the operator cannot write the status. It then prints a warning.
func (l Lease) CorrectPrimary(group *v1alpha1.SQLServerAvailabilityGroup, warnings io.Writer) {
	holder := l.Holder.Replica
	if !l.isAheadOf(group) || holder == "" || holder == group.Status.PrimaryReplica {
		return
	}

	SetPrimary(&group.Status, holder)
	fmt.Fprintf(warnings, "warning: the status of %s is out of date: %s is the primary now, "+
		"and the state of the other replicas is unknown\n", group.Name, holder)
}

// SetPrimary replaces the primary in a status, and forgets what was true under the earlier one. primary may be "".
func SetPrimary(status *v1alpha1.SQLServerAvailabilityGroupStatus, primary string) {
	status.PrimaryReplica = primary
	status.Elected = ""
	status.ReplicaStatuses = nil

	if primary != "" {
		status.ReplicaStatuses = []v1alpha1.ReplicaStatus{
			{Name: primary, Role: string(ag.RolePrimary), Reachable: true},
		}
	}
}
