package events

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RunningJobs returns the SQL Server Agent jobs that are running on the primary. If there is no primary or its instance
// manager does not respond, it returns known, so that an event can name the interrupted jobs after a failover.
func RunningJobs(known *v1alpha1.RunningJobs, snap ag.Snapshot, primary string) *v1alpha1.RunningJobs {
	replica := snap.Find(primary)
	switch {
	case primary == "":
		return known
	case replica == nil || replica.Manager.Objects == nil:
		if known != nil && known.Replica != primary {
			return nil
		}

		return known
	case len(replica.Manager.Objects.RunningJobs) == 0:
		return nil
	}

	return &v1alpha1.RunningJobs{Replica: primary, Names: slices.Clone(replica.Manager.Objects.RunningJobs)}
}

// interruptedJobs returns the event for the jobs that were running on the old primary, once another
// replica is the primary.
func interruptedJobs(before, after v1alpha1.SQLServerAvailabilityGroupStatus) []Event {
	jobs := before.RunningJobs
	if jobs == nil || after.PrimaryReplica == "" || after.PrimaryReplica == jobs.Replica {
		return nil
	}

	return []Event{{
		Kind:   corev1.EventTypeWarning,
		Reason: v1alpha1.EventJobInterrupted,
		Note: "running on " + jobs.Replica + " when " + after.PrimaryReplica +
			" became the primary: " + strings.Join(jobs.Names, ", ") + ". Check whether they must run again",
	}}
}
