package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Desired state of the instance.
// +kubebuilder:validation:XValidation:rule="self.edition == oldSelf.edition",message="edition is immutable: to change it, delete the instance and apply it again. The data stays on its volume. First read: kubectl mssql explain EditionNotForProduction"
// +kubebuilder:validation:XValidation:rule="self.port == oldSelf.port",message="port is immutable"
// +kubebuilder:validation:XValidation:rule="!has(self.restoreFrom) || has(oldSelf.restoreFrom)",message="restoreFrom cannot be added later: it acts only when the resource is created"
// +kubebuilder:validation:XValidation:rule="has(self.storage.storageClassName) == has(oldSelf.storage.storageClassName) && (!has(self.storage.storageClassName) || self.storage.storageClassName == oldSelf.storage.storageClassName)",message="storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)"
// +kubebuilder:validation:XValidation:rule="!has(self.storage.volumes) || !has(self.storage.volumes.log) || !has(oldSelf.storage.volumes) || !has(oldSelf.storage.volumes.log) || has(self.storage.volumes.log.storageClassName) == has(oldSelf.storage.volumes.log.storageClassName) && (!has(self.storage.volumes.log.storageClassName) || self.storage.volumes.log.storageClassName == oldSelf.storage.volumes.log.storageClassName)",message="storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)"
// +kubebuilder:validation:XValidation:rule="!has(self.storage.volumes) || !has(self.storage.volumes.tempdb) || !has(oldSelf.storage.volumes) || !has(oldSelf.storage.volumes.tempdb) || has(self.storage.volumes.tempdb.storageClassName) == has(oldSelf.storage.volumes.tempdb.storageClassName) && (!has(self.storage.volumes.tempdb.storageClassName) || self.storage.volumes.tempdb.storageClassName == oldSelf.storage.volumes.tempdb.storageClassName)",message="storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)"
// +kubebuilder:validation:XValidation:rule="!has(self.storage.volumes) || !has(self.storage.volumes.backup) || !has(oldSelf.storage.volumes) || !has(oldSelf.storage.volumes.backup) || has(self.storage.volumes.backup.storageClassName) == has(oldSelf.storage.volumes.backup.storageClassName) && (!has(self.storage.volumes.backup.storageClassName) || self.storage.volumes.backup.storageClassName == oldSelf.storage.volumes.backup.storageClassName)",message="storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)"
type SQLServerInstanceSpec struct {
	ServerSpec `json:",inline"`
	// Service that routes to the server. Its name is <instance>-client unless you set another one.
	// +kubebuilder:default={}
	// +kubebuilder:validation:XValidation:rule="!has(self.enabled) && !has(self.maxLagSeconds) && !has(self.fallback)",message="enabled, maxLagSeconds and fallback belong to the readOnlyListener of a group"
	Service ServiceSpec `json:"service,omitempty"`
	// Further Services for clients, for example a load balancer beside the Service inside the cluster. A Service is
	// deleted when its entry is removed.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:XValidation:rule="self.all(s, !has(s.role) || s.role != 'Secondary')",message="an instance has no secondaries: role must be Primary or Any"
	AdditionalServices []AdditionalServiceSpec `json:"additionalServices,omitempty"`
	// What happens when the instance's node is lost. A change restarts nothing.
	NodeLoss *NodeLossSpec `json:"nodeLoss,omitempty"`
	// Enabled: SQL Server is killed and started again after it has been frozen, or has reported a severe error of the
	// server, for three minutes. Disabled: the status only reports that. A change restarts nothing. Default Enabled.
	// +optional
	HealthCheck HealthCheck `json:"healthCheck,omitempty"`
	// When a change that needs a restart is applied. If it is not set, the server restarts at once. A requested restart, a
	// server that is down and a certificate that expires first do not wait.
	RestartWindow *RestartWindowSpec `json:"restartWindow,omitempty"`
}

// Observed state of the instance, written by the operator.
type SQLServerInstanceStatus struct {
	// Generation of the spec to which this status belongs. It is -1 until the operator has seen the resource.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// State in one word: Pending, Starting, Restoring, Running, Failed, Paused, Hibernating, Hibernated or
	// Waking.
	Phase Phase `json:"phase,omitempty"`
	// Why the instance is in this phase, in one sentence.
	Reason string `json:"reason,omitempty"`
	// Version of SQL Server that is running, for example 16.0.4195.2.
	Version string `json:"version,omitempty"`
	// Result of the check of spec.image.
	Image *ImageStatus `json:"image,omitempty"`
	// Address for clients inside the cluster, as host:port.
	Endpoint string `json:"endpoint,omitempty"`
	// Pods on nodes that are being drained. Empty if there are none.
	Drain *DrainStatus `json:"drain,omitempty"`
	// Step of a rollout that is in progress.
	Rollout *RolloutStatus `json:"rollout,omitempty"`
	// The latest hibernation. Empty if there was none.
	Hibernation *HibernationStatus `json:"hibernation,omitempty"`
	// State of the data volume.
	Volume *VolumeStatus `json:"volume,omitempty"`
	// State of the volumes in spec.storage.volumes.
	// +listType=map
	// +listMapKey=name
	Volumes []NamedVolumeStatus `json:"volumes,omitempty"`
	// Copies that were restored to look at, and databases that a replacement has kept.
	// +listType=atomic
	InspectionCopies []string `json:"inspectionCopies,omitempty"`
	// Databases that clients cannot open, the worst first, at most 50.
	// +listType=atomic
	UnavailableDatabases []UnavailableDatabase `json:"unavailableDatabases,omitempty"`
	// Statements of the operator that SQL Server keeps refusing, the essential ones first, at most 30.
	// +listType=atomic
	RefusedStatements []RefusedStatement `json:"refusedStatements,omitempty"`
	// Requests that the Kubernetes API server keeps refusing, at most 20.
	// +listType=atomic
	RefusedRequests []RefusedRequest `json:"refusedRequests,omitempty"`
	// Lasting record of changes, requests, crashes and restores.
	Journal *Journal `json:"journal,omitempty"`
	// Databases with the option AUTO_CLOSE, at most 50.
	// +listType=atomic
	AutoCloseDatabases []string `json:"autoCloseDatabases,omitempty"`
	// State of the backups.
	Backup *BackupStatus `json:"backup,omitempty"`
	// State of the encryption of databases and backups.
	Encryption *EncryptionStatus `json:"encryption,omitempty"`
	// Whether clients must encrypt their connections. Forced: they must. Optional: mssqlConf turns that off. Pending:
	// they must after the next kubectl mssql restart of all replicas.
	ClientEncryption ClientEncryption `json:"clientEncryption,omitempty"`
	// Token with which the plugin reads the reports of the instance managers. It gives no access to data.
	ViewToken string `json:"viewToken,omitempty"`
	// Progress and result of spec.restoreFrom.
	Restore *ServerRestoreStatus `json:"restore,omitempty"`
	// Progress of a rotation of the operator's password. It is absent when none is in progress.
	PasswordRotation *PasswordRotationStatus `json:"passwordRotation,omitempty"`
	// Keytab of spec.activeDirectory.
	ActiveDirectory *ActiveDirectoryStatus `json:"activeDirectory,omitempty"`
	// State of the restore tests.
	RestoreTest *RestoreTestStatus `json:"restoreTest,omitempty"`
	// Databases without a recent integrity check.
	Integrity *IntegrityStatus `json:"integrity,omitempty"`
	// State of the certificates.
	Certificates *CertificatesStatus `json:"certificates,omitempty"`
	// Result of the newest request in the annotation kubectl-mssql.io/request.
	LastRequest *LastRequestStatus `json:"lastRequest,omitempty"`
	// State of the instance in detail. Each condition has a reason, which kubectl mssql explain REASON explains.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// Command that the condition StoragePressure suggests.
	StorageCommand string `json:"storageCommand,omitempty"`
	// What is wrong, and what to do. Absent if nothing is.
	Diagnosis *Diagnosis `json:"diagnosis,omitempty"`
}

// A standalone server with SQL Server.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=sqli,categories=mssql
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.status.version`
// +kubebuilder:printcolumn:name="Endpoint",type=string,JSONPath=`.status.endpoint`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Problems",type=string,JSONPath=`.status.conditions[?(@.type=="ProblemFound")].message`
// +kubebuilder:printcolumn:name="Verdict",type=string,JSONPath=`.status.diagnosis.verdict`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 50",message="the name can have at most 50 characters: the names of its Service and other objects are longer, and Kubernetes allows 63"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name must start with a letter and contain only a-z, 0-9 and -"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.additionalServices) || self.spec.additionalServices.all(s, s.name != self.metadata.name && s.name != (has(self.spec.service.name) ? self.spec.service.name : self.metadata.name + '-client'))",message="additionalServices must have other names than the instance and its service"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.spec.restoreFrom) || !has(oldSelf.spec.restoreFrom.follow) || !oldSelf.spec.restoreFrom.follow || has(self.spec.restoreFrom) || has(oldSelf.status) && has(oldSelf.status.restore) && (oldSelf.status.restore.phase == 'Skipped' || has(oldSelf.status.restore.standby) && has(oldSelf.status.restore.standby.opened))",message="restoreFrom cannot be removed from a standby: open it with kubectl mssql cutover first, or delete the resource"
type SQLServerInstance struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Desired state of the instance.
	Spec SQLServerInstanceSpec `json:"spec"`
	// Observed state of the instance, written by the operator.
	// +kubebuilder:default={"observedGeneration":-1}
	Status SQLServerInstanceStatus `json:"status,omitempty"`
}

// SQLServerInstanceList is a list of instances.
// +kubebuilder:object:root=true
type SQLServerInstanceList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []SQLServerInstance `json:"items"`
}
