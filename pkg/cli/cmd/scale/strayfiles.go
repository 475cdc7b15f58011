package scale

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// mayRemoveOnlyCopy reports whether a replica can leave with a database that no other one has. The operator holds a
// removal up for such a database, unless that is ignored or its server does not respond.
func (o *Options) mayRemoveOnlyCopy() bool {
	isUnreachable := func(replica string) bool {
		status := change.StatusOf(o.Group, replica)

		return status == nil || !status.Reachable
	}

	return len(o.Group.Spec.IgnoredDatabases) > 0 || slices.ContainsFunc(o.leavingReplicas(), isUnreachable)
}

// needsConsentForFiles reports whether a removal that has begun can be waiting for the consent to lose files.
func (o *Options) needsConsentForFiles() bool {
	if !o.Group.Leaves(o.Replicas) || o.Group.MayLoseFiles(o.Replicas) {
		return false
	}

	configured := change.Condition(o.Group, v1alpha1.ConditionConfigured)

	return configured.Reason == v1alpha1.ReasonFilesOutsideVolumes && o.mayRemoveOnlyCopy()
}
