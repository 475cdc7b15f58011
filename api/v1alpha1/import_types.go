package v1alpha1

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// LabelUsable must be "true" on a Secret that the spec of a database names. Otherwise anyone who may
// write a SQLServerDatabase could use any Secret of the namespace through the operator.
const LabelUsable = Group + "/usable"

// Keys of the Secret that importFrom.certificateSecretRef names.
const (
	ImportCertificateKey = "certificate"
	ImportPrivateKeyKey  = "privateKey"
	ImportPasswordKey    = "password"
)

// Object store with backups of another server. It is only read.
type SourceSpec struct {
	// Name by which a database's importFrom.source refers to it.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?$`
	Name string `json:"name"`

	StoreSpec `json:",inline"`
}

// Backup files of another server from which a database is created.
// +kubebuilder:validation:XValidation:rule="has(self.source) != has(self.upload)",message="importFrom must have exactly one of source and upload"
// +kubebuilder:validation:XValidation:rule="has(self.source) || !has(self.path) && !(has(self.follow) && self.follow)",message="importFrom.path and importFrom.follow need importFrom.source"
// +kubebuilder:validation:XValidation:rule="(has(self.source) ? self.source : \"\") == (has(oldSelf.source) ? oldSelf.source : \"\") && (has(self.path) ? self.path : \"\") == (has(oldSelf.path) ? oldSelf.path : \"\") && (has(self.database) ? self.database : \"\") == (has(oldSelf.database) ? oldSelf.database : \"\") && (has(self.follow) && self.follow) == (has(oldSelf.follow) && oldSelf.follow) && (has(self.certificateSecretRef) ? self.certificateSecretRef.name : \"\") == (has(oldSelf.certificateSecretRef) ? oldSelf.certificateSecretRef.name : \"\")",message="importFrom is immutable: remove it first, or create another object"
type DatabaseImportFrom struct {
	// Name of an entry in the server's spec.sources.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Source string `json:"source,omitempty"`
	// Folder in the source, with its subfolders, or one file. Default: the whole source.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f\\]*$`
	// +kubebuilder:validation:XValidation:rule="!self.matches('(^|/)[.][.]?(/|$)')",message="importFrom.path must not have a folder named . or .."
	Path string `json:"path,omitempty"`
	// Files come from kubectl mssql database import. The import waits until that command has sent them.
	// +optional
	Upload *ImportUpload `json:"upload,omitempty"`
	// Name of the database in the files. It is needed only if they hold several databases, and none has the new database's name.
	// If they hold a database and its copy, the import is refused and lists values of the form NAME@FORK, which choose one.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	Database string `json:"database,omitempty"`
	// Whether the database stays RESTORING and takes each new backup in the source, until kubectl mssql database cutover.
	// Default false.
	// +optional
	Follow bool `json:"follow,omitempty"`
	// Whether Service Broker is turned on before the database joins the group, which refuses that later. It can be changed until the
	// database opens. Default false.
	// +optional
	EnableBroker bool `json:"enableBroker,omitempty"`
	// Whether every file of the source is downloaded and read, also those whose names suggest an older backup or another database.
	// It can be changed until the database opens. Default false.
	// +optional
	ReadAll bool `json:"readAll,omitempty"`
	// Whether files that are named like another database's backups can stay unread although they are newer than the last backup.
	// If one of them holds this database, the import lacks its changes. Default false.
	// +optional
	TrustNames bool `json:"trustNames,omitempty"`
	// Secret for backups with TDE or backup encryption, with the keys certificate, privateKey and password, as BACKUP CERTIFICATE
	// writes them. It must have the label kubectl-mssql.io/usable: "true". The certificate is installed on every replica.
	// +optional
	CertificateSecretRef *SecretReference `json:"certificateSecretRef,omitempty"`
	// Further Secrets like that of certificateSecretRef, for backups that need several certificates, as after a rotation.
	// The list can be changed while the import runs, which then continues with what it has restored.
	// +optional
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	AdditionalCertificateSecretRefs []SecretReference `json:"additionalCertificateSecretRefs,omitempty"`
}

const (
	// AnnotationImportReason marks a SQLServerDatabase that kubectl mssql database import has created.
	// It holds --reason.
	AnnotationImportReason = Group + "/import-reason"
	// AnnotationTrustNames is "true" on such an object if a person has asked for importFrom.trustNames.
	AnnotationTrustNames = Group + "/trust-names"
)

// TrustsNames reports whether a person has asked that an import trusts the names of backup files, and so leaves newer
// files unread. The plugin of 0.4.0 set the field trustNames for every --yes. An object that the plugin has created
// therefore also needs an annotation that confirms it.
func (d *SQLServerDatabase) TrustsNames() bool {
	if d.Spec.ImportFrom == nil || !d.Spec.ImportFrom.TrustNames {
		return false
	}

	_, createdByPlugin := d.Annotations[AnnotationImportReason]

	return !createdByPlugin || d.Annotations[AnnotationTrustNames] == "true"
}

// Files that kubectl mssql database import sends.
// +kubebuilder:validation:XValidation:rule="has(self.stopAt) == has(oldSelf.stopAt) && (!has(self.stopAt) || self.stopAt == oldSelf.stopAt)",message="importFrom is immutable: remove it first, or create another object"
type ImportUpload struct {
	// Moment after which no commit is restored, by the clock of the server that wrote the log backups, such as
	// 2026-12-17T14:00:00.000. The plugin sets it for the files of backup download --at. Default: the end of the backups.
	// +optional
	// +kubebuilder:validation:MaxLength=23
	// +kubebuilder:validation:Pattern=`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}$`
	StopAt string `json:"stopAt,omitempty"`
}

// StopAt returns upload.stopAt, or "".
func (f *DatabaseImportFrom) StopAt() string {
	if f == nil || f.Upload == nil {
		return ""
	}

	return f.Upload.StopAt
}

// An import is a restore: status.restore has its ID, phase, replica, bytes and notes, and status.restore.import has the rest.
//
// The contract for uploads:
//  1. The plugin, or Git, creates the object with importFrom: {upload: {}}. The operator sets status.restore.id, names the primary
//     in status.restore.replica, and, once that replica's manager waits, sets the stage WaitingForFiles and the reason
//     WaitingForUpload, whose message has the command that sends the files. An object from Git stays like that until a person runs it.
//  2. The plugin sends the files to that replica, as an upload whose owner is the object's UID (pkg/instance/restore/uploads). The import
//     starts when that is complete; the plugin writes nothing to the API for that.
//  3. If status.restore.replica changes, the files must be sent again, to the new replica. The ID stays.
//  4. Every obstacle ends an upload: the phase is Failed, Ready says why with one line for each obstacle, and the folder is deleted.
//     A second attempt needs a new ID: remove importFrom and add it again, or create the object again. An import from a source is
//     instead Blocked, and checked again until it can start.
//  5. After the phase Done the database joins like any other. When Ready is true, status.differences and status.restore.notes say
//     what is left to do, each with its command.

// ImportStage says what a running import is doing.
type ImportStage string

const (
	// ImportWaitingForFiles means that the files of an upload have not all arrived.
	ImportWaitingForFiles ImportStage = "WaitingForFiles"
	// ImportChecking means that the headers are being read.
	ImportChecking ImportStage = "Checking"
	// ImportBlocked means that the checks have found obstacles, which Ready names. They are repeated.
	ImportBlocked ImportStage = "Blocked"
	// ImportRestoring means that the backups that were there at the start are being restored.
	ImportRestoring ImportStage = "Restoring"
	// ImportFollowing means that the copy takes each new backup, and waits for the cutover.
	ImportFollowing ImportStage = "Following"
)

// RequestCutover ends an import with follow, on the object of the database.
//
// Without AllowDataLoss the operator writes status.restore.import.cutover, with the statement for the source, and the
// request is Running until the copy has that backup and is recovered. A new request that takes the place of a running
// one keeps the statement.
// Removing the annotation withdraws the cutover, and a later one gets another statement. With AllowDataLoss the copy
// takes the backups that it can reach, and is recovered. The request is Done when the import is, and Refused if no
// import follows a source.
const RequestCutover RequestKind = "cutover"

// Reasons of a database's condition Ready while it has spec.importFrom. A name that is taken has
// [ReasonDatabaseExists].
const (
	ReasonWaitingForUpload = "WaitingForUpload"
	ReasonImporting        = "Importing"
	ReasonImportBlocked    = "ImportBlocked"
	ReasonImportFailed     = "ImportFailed"
	// ReasonImportNeedsCertificate means that an import has begun, and its next backup needs another certificate.
	ReasonImportNeedsCertificate = "ImportNeedsCertificate"
	// ReasonFollowing means that the copy has every backup in the source. ReasonImportGap means that the source has
	// newer ones that it cannot take.
	ReasonFollowing = "Following"
	ReasonImportGap = "ImportGap"
	// ReasonWaitingForLastBackup means that a cutover waits for the backup of its statement.
	ReasonWaitingForLastBackup = "WaitingForLastBackup"
	// ReasonNotFollowing is the reason of a cutover that is refused.
	ReasonNotFollowing = "NotFollowing"
)

// EventDatabaseImported is the reason of the event at the end of an import.
const EventDatabaseImported = "DatabaseImported"

// What is special about a restore that carries out spec.importFrom.
type DatabaseImportStatus struct {
	// The spec.importFrom that this import carries out. It is removed when that field is.
	Request *DatabaseImportFrom `json:"request,omitempty"`
	// While the import runs: WaitingForFiles, Checking, Blocked, Restoring or Following.
	Stage ImportStage `json:"stage,omitempty"`
	// Server that wrote the backups.
	Server string `json:"server,omitempty"`
	// Files that are not used, each with the reason.
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	LeftOut []string `json:"leftOut,omitempty"`
	// Newest backup that the database has, or is about to get.
	LastBackup *ImportedBackup `json:"lastBackup,omitempty"`
	// Why the copy cannot take the newest backups of the source, and what bridges the gap.
	Gap string `json:"gap,omitempty"`
	// Replica that did not respond after a failover, and may still have an unfinished copy. The operator removes that when it responds.
	FormerReplica string `json:"formerReplica,omitempty"`
	// Cutover that was requested.
	Cutover *ImportCutoverStatus `json:"cutover,omitempty"`
}

// One backup of another server.
type ImportedBackup struct {
	// File that has it.
	File string `json:"file"`
	// When it was finished, by the clock of the source, whose time zone most backups do not record.
	FinishedAt string `json:"finishedAt"`
	// Its last log sequence number.
	LSN string `json:"lsn"`
}

// Cutover of an import.
type ImportCutoverStatus struct {
	// NAME that the last log backup of the source must have.
	BackupName string `json:"backupName"`
	// T-SQL for the source. It ends all sessions in the database, takes that backup, and leaves the database RESTORING.
	Statement string `json:"statement"`
	// T-SQL that opens the database on the source again.
	Undo string `json:"undo"`
	// When it was requested.
	RequestedAt metav1.Time `json:"requestedAt"`
	// Whether the database was recovered after that backup, so that it has every commit of the source.
	Complete bool `json:"complete,omitempty"`
	// What the cutover waits for while the reason of the condition Ready is WaitingForLastBackup.
	WaitsFor string `json:"waitsFor,omitempty"`
}

// Same reports whether two values ask for the same import. Neither may be nil.
func (f *DatabaseImportFrom) Same(other *DatabaseImportFrom) bool {
	return f.Source == other.Source &&
		f.Path == other.Path &&
		f.Database == other.Database &&
		f.Follow == other.Follow &&
		f.StopAt() == other.StopAt() &&
		f.CertificateSecret() == other.CertificateSecret()
}

// CertificateSecret is the name in certificateSecretRef, or "".
func (f *DatabaseImportFrom) CertificateSecret() string {
	if f.CertificateSecretRef == nil {
		return ""
	}

	return f.CertificateSecretRef.Name
}

// CertificateSecrets returns the names in certificateSecretRef and additionalCertificateSecretRefs, each once.
func (f *DatabaseImportFrom) CertificateSecrets() []string {
	var names []string
	if f.CertificateSecretRef != nil {
		names = append(names, f.CertificateSecretRef.Name)
	}

	for _, ref := range f.AdditionalCertificateSecretRefs {
		if !slices.Contains(names, ref.Name) {
			names = append(names, ref.Name)
		}
	}

	return names
}

// Import returns the status of the database's import, or nil if its newest restore is not an import.
func (d *SQLServerDatabase) Import() *DatabaseImportStatus {
	if d.Status.Restore == nil {
		return nil
	}

	return d.Status.Restore.Import
}

// ImportAsked reports whether spec.importFrom asks for an import that the status does not show yet.
func (d *SQLServerDatabase) ImportAsked() bool {
	wanted := d.Spec.ImportFrom
	if wanted == nil {
		return false
	}

	status := d.Import()

	return status == nil || status.Request == nil || !status.Request.Same(wanted)
}
