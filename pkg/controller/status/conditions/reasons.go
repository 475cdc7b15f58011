package conditions

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// onlyIfReason returns the cause if it has one of the reasons, or else the zero cause.
func (c cause) onlyIfReason(reasons ...string) cause {
	if slices.Contains(reasons, c.reason) {
		return c
	}

	return cause{}
}

// unlessReason returns the cause if it has none of the reasons, or else the zero cause.
func (c cause) unlessReason(reasons ...string) cause {
	if c.onlyIfReason(reasons...).isSet() {
		return cause{}
	}

	return c
}

// dependencyReasons returns the reasons for something that a new resource commonly waits for, because another
// controller or a later part of the same manifests provides it.
func dependencyReasons() []string {
	return []string{
		v1alpha1.ReasonSecretMissing, v1alpha1.ReasonSecretKeyMissing, v1alpha1.ReasonObjectMissing,
		v1alpha1.ReasonVolumePending,
		v1alpha1.ReasonUnschedulable,
	}
}

// inProgressReasons returns the reasons with which a database or a login is on its way to Ready.
func inProgressReasons() []string {
	return append(dependencyReasons(),
		v1alpha1.ReasonServerUnavailable, v1alpha1.ReasonJoining, v1alpha1.ReasonRestoring, v1alpha1.ReasonReplacing,
		v1alpha1.ReasonInitializing,
		v1alpha1.ReasonWaitingForUpload, v1alpha1.ReasonImporting, v1alpha1.ReasonFollowing,
		v1alpha1.ReasonWaitingForLastBackup,
		v1alpha1.ReasonLoginInProgress, v1alpha1.ReasonWaitingForDatabase, v1alpha1.ReasonDatabaseRecovering)
}

// onlyIfPermanent returns the cause if waiting does not end it, or else the zero cause. Flux stops waiting for such a
// resource, and may roll a Helm release back, so a reason that is not listed here counts as temporary, at
// least for a grace period.
func (c cause) onlyIfPermanent() cause {
	return c.onlyIfReason(
		v1alpha1.ReasonInvalidSpec, v1alpha1.ReasonWeakPassword, v1alpha1.ReasonNameTaken,
		v1alpha1.ReasonScaleDownNotConfirmed,
		v1alpha1.ReasonReplicasReordered, v1alpha1.ReasonDowngrade, v1alpha1.ReasonNotSQLServer,
		v1alpha1.ReasonExpansionUnsupported,
		v1alpha1.ReasonServerDoesNotStart, v1alpha1.ReasonNewerArchive, v1alpha1.ReasonRestoreIncomplete,
		v1alpha1.ReasonEditionNotInVersion,
		v1alpha1.ReasonConflict, v1alpha1.ReasonCopyInTheWay, v1alpha1.ReasonJoinNeedsConsent,
		v1alpha1.ReasonDatabaseExists, v1alpha1.ReasonDropped,
		v1alpha1.ReasonRestoreFailed, v1alpha1.ReasonImportFailed, v1alpha1.ReasonInitFailed,
		v1alpha1.ReasonLoginRefused, v1alpha1.ReasonSecretRefused, v1alpha1.ReasonRoleRefused,
		v1alpha1.ReasonDatabaseUnsafe, v1alpha1.ReasonPasswordDiffers,
		v1alpha1.ReasonArchiveExists, v1alpha1.ReasonSeveralArchives)
}
