package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Backups from which a database is created.
type DatabaseRestoreFrom struct {
	// Name that the database had at that time.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Database string `json:"database"`
	// Moment to restore to, in RFC 3339 with an offset, for example 2026-12-17T14:00:00Z, or backup:NAME for a named backup.
	// Default: the latest moment.
	// +optional
	// +kubebuilder:validation:MaxLength=70
	// +kubebuilder:validation:Pattern=`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$|^backup:[a-z0-9][a-z0-9.-]*$`
	PointInTime string `json:"pointInTime,omitempty"`
	// Earliest moment that is acceptable, in RFC 3339. The restore does not start while the backups end before it.
	// +optional
	// +kubebuilder:validation:MaxLength=35
	// +kubebuilder:validation:Format=date-time
	// +kubebuilder:validation:Pattern=`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$`
	NotBefore string `json:"notBefore,omitempty"`
	// Archive to read: the server's status.backup.archive, or one of its status.backup.earlierArchives. Default: the current one.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9][a-z0-9.-]*$`
	Archive string `json:"archive,omitempty"`
}

// RestorePhase says how far a restore is.
type RestorePhase string

const (
	RestoreRunning  RestorePhase = "Running"
	RestoreDone     RestorePhase = "Done"
	RestoreFailed   RestorePhase = "Failed"
	RestoreCanceled RestorePhase = "Canceled"
)

// Reasons of a database's condition Ready while it has spec.restoreFrom.
const (
	ReasonRestoring      = "Restoring"
	ReasonRestoreBlocked = "RestoreBlocked"
	ReasonRestoreFailed  = "RestoreFailed"
	ReasonDatabaseExists = "DatabaseExists"
	// ReasonRestoreStalled means that a restore, an import or a replacement keeps failing, and is tried again.
	ReasonRestoreStalled = "RestoreStalled"
)

// Reasons of the events about a restore.
const (
	EventDatabaseRestored = "DatabaseRestored"
	EventRestoreStopped   = "RestoreStopped"
)

// Newest restore of a database.
type DatabaseRestoreStatus struct {
	// Name of the restore for the instance managers.
	ID string `json:"id"`
	// Running, Done, Failed or Canceled. Only Running changes by itself.
	Phase RestorePhase `json:"phase"`
	// The spec.restoreFrom that this restore carries out. It is removed when that field is.
	Request *DatabaseRestoreFrom `json:"request,omitempty"`
	// Replica on which the database is restored.
	Replica string `json:"replica,omitempty"`
	// Database whose backups are read.
	Database string `json:"database,omitempty"`
	// Archive that is read.
	Archive string `json:"archive,omitempty"`
	// Moment whose data the restored database has, in RFC 3339.
	RestoredTo string `json:"restoredTo,omitempty"`
	// Whether the database is a copy to look at: on one replica only, in SIMPLE recovery and without backups, until a person adds it.
	Beside bool `json:"beside,omitempty"`
	// When the restore started.
	StartedAt *metav1.Time `json:"startedAt,omitempty"`
	// When the restore ended.
	CompletedAt *metav1.Time `json:"completedAt,omitempty"`
	// Bytes of the backups that are restored so far.
	Bytes int64 `json:"bytes,omitempty"`
	// Bytes of all backups that the restore needs.
	TotalBytes int64 `json:"totalBytes,omitempty"`
	// Estimate of the seconds until the restore ends.
	SecondsLeft int64 `json:"secondsLeft,omitempty"`
	// What differs from a plain restore to the requested moment.
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	Notes []string `json:"notes,omitempty"`
	// Set if the restore carries out spec.importFrom.
	Import *DatabaseImportStatus `json:"import,omitempty"`
}

// RestoreAsked reports whether spec.restoreFrom asks for a restore that the status does not show yet.
func (d *SQLServerDatabase) RestoreAsked() bool {
	wanted := d.Spec.RestoreFrom
	if wanted == nil {
		return false
	}

	status := d.Status.Restore

	return status == nil || status.Request == nil || *status.Request != *wanted
}

// Restoring reports whether the status shows a restore that has not ended.
func (d *SQLServerDatabase) Restoring() bool {
	return d.Status.Restore != nil && d.Status.Restore.Phase == RestoreRunning
}
