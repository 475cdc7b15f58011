package events

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RunningJobs returns status.runningJobs: the SQL Server Agent jobs that are running on the primary. While there is no
// primary, or it has not reported, the stored jobs stay, so that an event can name them as interrupted after a
// failover.
func RunningJobs(storedJobs *v1alpha1.RunningJobs, snapshot ag.Snapshot, primary string) *v1alpha1.RunningJobs {
	replica := snapshot.Find(primary)
	switch {
	case primary == "":
		return storedJobs
	case replica == nil || replica.Manager.Objects == nil:
		if storedJobs != nil && storedJobs.Replica != primary {
			return nil // the stored jobs are those of a former primary
		}

		return storedJobs
	case len(replica.Manager.Objects.RunningJobs) == 0:
		return nil
	}

	return &v1alpha1.RunningJobs{Replica: primary, Names: slices.Clone(replica.Manager.Objects.RunningJobs)}
}

// interruptedJobEvents returns the event for the jobs that were running on the old primary, once another
// replica is the primary.
func interruptedJobEvents(before, after v1alpha1.SQLServerAvailabilityGroupStatus) []Event {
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
