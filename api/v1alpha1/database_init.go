package v1alpha1

// InitScript names one T-SQL script in the namespace of the database.
// +kubebuilder:validation:XValidation:rule="has(self.configMapKeyRef) != has(self.secretKeyRef)",message="set either configMapKeyRef or secretKeyRef"
type InitScript struct {
	// Key of a ConfigMap, in data or binaryData.
	// +optional
	ConfigMapKeyRef *ScriptKey `json:"configMapKeyRef,omitempty"`
	// Key of a Secret that has the label kubectl-mssql.io/usable: "true".
	// +optional
	SecretKeyRef *ScriptKey `json:"secretKeyRef,omitempty"`
}

// ScriptKey is a key of a ConfigMap or a Secret.
type ScriptKey struct {
	// Name of the object.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
	// Key that holds the script, as UTF-8, or as UTF-16 with a byte order mark.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]+$`
	Key string `json:"key"`
}

// InitPhase is how far the init scripts of a database are.
type InitPhase string

const (
	// InitRunning means that the replica may have been told to create the database and run the scripts.
	InitRunning InitPhase = "Running"
	// InitFailed means that a script has failed or was interrupted.
	InitFailed InitPhase = "Failed"
	// InitDone means that all scripts have ended.
	InitDone InitPhase = "Done"
	// InitSkipped means that the database is used as it is, without the scripts or without some of them.
	InitSkipped InitPhase = "Skipped"
)

// DatabaseInitStatus is the newest run of spec.initScripts.
type DatabaseInitStatus struct {
	// Identifies the run. A request to run the scripts again must name it.
	ID string `json:"id"`
	// Running, Failed, Done or Skipped.
	Phase InitPhase `json:"phase"`
	// Replica on which the database is created.
	Replica string `json:"replica,omitempty"`
}

// RequestInit drops a database whose init scripts have not finished, creates it again and runs them. It is set on the
// object of the database, and its Target is status.init.id.
const RequestInit RequestKind = "init"

// Reasons of a database with init scripts.
const (
	// ReasonInitBlocked means that a script cannot be read or cannot run, or the group has created the database empty.
	ReasonInitBlocked = "InitBlocked"
	// ReasonInitFailed means that a script has failed or was interrupted. It is also the reason of an event.
	ReasonInitFailed = "InitFailed"
)

// EventDatabaseInitialized is recorded when the last init script has ended.
const EventDatabaseInitialized = "DatabaseInitialized"

// InitUnfinished reports whether a run of the init scripts has begun and not finished.
func (d *SQLServerDatabase) InitUnfinished() bool {
	initStatus := d.Status.Init
	return initStatus != nil && (initStatus.Phase == InitRunning || initStatus.Phase == InitFailed)
}

// InitPending reports whether the database must not be used yet, because its init scripts may still have to run.
func (d *SQLServerDatabase) InitPending() bool {
	// A database that the operator has already found on a server does not wait for a first run.
	awaitsFirstRun := len(d.Spec.InitScripts) > 0 && d.Status.Init == nil && !d.Status.Found

	return d.InitUnfinished() || awaitsFirstRun
}
