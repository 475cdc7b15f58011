package cluster

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// CouldTakeOver reports whether a switchover to the replica is possible now without data loss.
// Automatic failover being off does not prevent a requested switchover.
func CouldTakeOver(replica *v1alpha1.ReplicaStatus) bool {
	return replica.FailoverReady || replica.FailoverRefusal == advice.AutomaticFailoverOff
}
