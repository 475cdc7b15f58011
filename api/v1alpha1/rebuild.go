package v1alpha1

import "k8s.io/apimachinery/pkg/api/meta"

// IfArchiveExists says what a new server does if its store has backups of a server with the same namespace and name.
// +kubebuilder:validation:Enum=Restore;Wait;StartEmpty
type IfArchiveExists string

const (
	IfArchiveExistsRestore    IfArchiveExists = "Restore"
	IfArchiveExistsWait       IfArchiveExists = "Wait"
	IfArchiveExistsStartEmpty IfArchiveExists = "StartEmpty"
)

// Reasons of [ConditionRestored] that only spec.backup.ifArchiveExists causes.
const (
	ReasonArchiveExists    = "ArchiveExists"
	ReasonArchiveInUse     = "ArchiveInUse"
	ReasonSeveralArchives  = "SeveralArchives"
	ReasonNothingToRestore = "NothingToRestore"
)

// Names that only objects of release 0.8.0 have. The operator removes the condition, and ignores the annotation.
const (
	ConditionStartedEmpty       = "StartedEmpty"
	ReasonStartedEmpty          = "StartedEmpty"
	AnnotationConfirmEmptyStart = Group + "/confirm-empty-start"
)

// Annotations of a group or an instance. Each value names what the person has seen, so that an annotation that stays
// in Git decides nothing in the next rebuild.
const (
	// AnnotationRestoreArchive names the archive that a rebuild restores, if several could be meant.
	AnnotationRestoreArchive = Group + "/restore-archive"
	// AnnotationRestoreWithoutKey names the archive that a rebuild restores without the recovery key.
	AnnotationRestoreWithoutKey = Group + "/restore-without-key"
	// AnnotationEndRestore has the UID of the resource, and ends its rebuild with the databases that are complete.
	AnnotationEndRestore = Group + "/end-restore"
)

// LooksForArchive reports whether a new server stays closed until its store was searched for earlier backups.
func (b *BackupSpec) LooksForArchive() bool {
	return b.Managed() && b.IfArchiveExists != IfArchiveExistsStartEmpty
}

// RecoveryKeySecret returns the name of the Secret that has, or gets, the recovery key of a server.
func (b *BackupSpec) RecoveryKeySecret(server string) string {
	if b.Managed() && b.RecoveryKeySecretRef != nil {
		return b.RecoveryKeySecretRef.Name
	}

	return RecoverySecretName(server)
}

// awaitsSearch reports whether a new group has yet to begin the search that spec.backup.ifArchiveExists asks for.
func (g *SQLServerAvailabilityGroup) awaitsSearch() bool {
	return g.Spec.Backup.LooksForArchive() && g.Status.Restore == nil && !g.Status.InitializationComplete
}

// awaitsSearch reports whether a new instance has yet to begin the search that spec.backup.ifArchiveExists asks for.
func (i *SQLServerInstance) awaitsSearch() bool {
	// A closed server gets a version too. The condition shows that it has been closed since before that.
	hasOpened := i.Status.Version != "" && !meta.IsStatusConditionFalse(i.Status.Conditions, ConditionRestored)

	return i.Spec.Backup.LooksForArchive() && i.Status.Restore == nil && !hasOpened
}
