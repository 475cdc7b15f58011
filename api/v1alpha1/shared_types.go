package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Edition of SQL Server.
// +kubebuilder:validation:Enum=Developer;Express;Standard;Enterprise;EnterpriseCore;Evaluation;Web;StandardDeveloper;EnterpriseDeveloper
type Edition string

// Volumes of a server.
// +kubebuilder:validation:XValidation:rule="has(self.accessModes) == has(oldSelf.accessModes) && (!has(self.accessModes) || self.accessModes == oldSelf.accessModes)",message="accessModes is immutable"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.volumes) || !has(oldSelf.volumes.log) || has(self.volumes) && has(self.volumes.log)",message="the log volume cannot be removed: it holds the transaction logs of the databases"
// +kubebuilder:validation:XValidation:rule="!has(self.volumes) || !has(self.volumes.log) || has(oldSelf.volumes) && has(oldSelf.volumes.log)",message="the log volume cannot be added later: the operator does not move transaction logs. Create a resource of another name with restoreFrom"
// +kubebuilder:validation:XValidation:rule="!has(self.growth) || !has(self.growth.maxSize) || !has(self.dataVolumeSize) || quantity(string(self.growth.maxSize)).compareTo(quantity(string(self.dataVolumeSize))) >= 0",message="growth.maxSize must be at least dataVolumeSize"
type StorageSpec struct {
	// Size of the data volume. A volume can grow, but never shrink: a smaller value than it has changes nothing.
	// +kubebuilder:default="10Gi"
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity('1Gi')) >= 0",message="dataVolumeSize must be at least 1Gi"
	DataVolumeSize resource.Quantity `json:"dataVolumeSize,omitempty"`
	// Automatic expansion of the data volume.
	// +optional
	Growth *GrowthSpec `json:"growth,omitempty"`
	// Volumes of their own for transaction logs, tempdb and backups. What has none is on the data volume.
	// +optional
	Volumes *VolumesSpec `json:"volumes,omitempty"`
	// StorageClass of the data volume. If it is not set, the cluster's default is used. For an instance it is
	// immutable. For a group, a change applies to new PVCs: kubectl mssql resize --storage-class moves the replicas.
	// +optional
	StorageClassName *string `json:"storageClassName,omitempty"`
	// Access mode of the data volume: ReadWriteOnce or ReadWriteOncePod. Immutable.
	// +optional
	// +kubebuilder:default={"ReadWriteOnce"}
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=1
	// +kubebuilder:validation:items:Enum=ReadWriteOnce;ReadWriteOncePod
	AccessModes []corev1.PersistentVolumeAccessMode `json:"accessModes,omitempty"`
	// What happens to the data when the volume's PVC is deleted. Retain: the volume is kept. Delete: the volume is
	// deleted.
	// +kubebuilder:default=Retain
	// +kubebuilder:validation:Enum=Retain;Delete
	ReclaimPolicy corev1.PersistentVolumeReclaimPolicy `json:"reclaimPolicy,omitempty"`
}

// Certificate that SQL Server shows to clients. SQL Server reads it when it starts: after a change the servers
// restart one at a time, the primary last.
// +kubebuilder:validation:XValidation:rule="!has(self.authoritySecretName) || !has(self.secretName)",message="set either secretName or authoritySecretName"
type TLSSpec struct {
	// Further names under which clients connect, for example sql.example.com.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=20
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^([*][.])?([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])*[a-z]([-a-z0-9]*[a-z0-9])?$`
	DNSNames []string `json:"dnsNames,omitempty"`
	// Secret of the type kubernetes.io/tls with a certificate of your own for all servers. It must have the names of
	// the servers and Services and those in dnsNames, an RSA key, and be valid for at least 60 days. The key ca.crt
	// has the root. A Secret that cannot be used changes nothing, and the condition Configured says why.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	SecretName string `json:"secretName,omitempty"`
	// Secret with a CA of your own (tls.crt, tls.key, ca.crt) that signs the certificates of the servers. It needs the
	// label kubectl-mssql.io/usable=authority, and for dnsNames the annotation kubectl-mssql.io/allowed-names.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	AuthoritySecretName string `json:"authoritySecretName,omitempty"`
}

// Settings that instances and availability groups have in common.
// +kubebuilder:validation:XValidation:rule="!has(self.productKeySecretRef) || self.edition in ['Standard','Enterprise','EnterpriseCore','Web']",message="with productKeySecretRef, edition must name the edition of the key: Standard, Enterprise, EnterpriseCore or Web"
// +kubebuilder:validation:XValidation:rule="!has(self.storage.volumes) || !has(self.storage.volumes.log) || !has(self.mssqlConf) || !('filelocation.defaultlogdir' in self.mssqlConf)",message="mssqlConf must not set filelocation.defaultlogdir together with storage.volumes.log: the operator sets it to that volume"
// +kubebuilder:validation:XValidation:rule="!has(self.storage.volumes) || !has(self.storage.volumes.backup) || !has(self.mssqlConf) || !('filelocation.defaultbackupdir' in self.mssqlConf)",message="mssqlConf must not set filelocation.defaultbackupdir together with storage.volumes.backup: the operator sets it to that volume"
// +kubebuilder:validation:XValidation:rule="!has(self.encryption) || !(self.edition in ['Express','Web'])",message="the editions Express and Web cannot encrypt databases: remove encryption, or use Standard"
// +kubebuilder:validation:XValidation:rule="!has(self.backup) || !has(self.backup.encryption) || !self.backup.encryption || !(self.edition in ['Express','Web'])",message="the editions Express and Web cannot encrypt backups: remove backup.encryption, or use Standard"
// +kubebuilder:validation:XValidation:rule="!has(self.encryption) || has(self.encryption.databases) && size(self.encryption.databases) > 0 || has(self.backup) && has(self.backup.encryption) && self.backup.encryption",message="encryption has no effect without encryption.databases or backup.encryption: set one of them, or remove encryption"
// +kubebuilder:validation:XValidation:rule="!has(self.activeDirectory) || !has(self.mssqlConf) || self.mssqlConf.all(k, !k.matches('(?i)^network[.](kerberoskeytabfile|privilegedadaccount|disablesssd|enablekdcfromkrb5conf)$'))",message="with activeDirectory, mssqlConf must not set network.kerberoskeytabfile, privilegedadaccount, disablesssd or enablekdcfromkrb5conf: the operator sets them"
// +kubebuilder:validation:XValidation:rule="!has(self.activeDirectory) || !has(self.additionalVolumeMounts) || self.additionalVolumeMounts.all(m, m.mountPath != '/etc/krb5.conf')",message="with activeDirectory, additionalVolumeMounts must not mount /etc/krb5.conf: the operator writes it"
type ServerSpec struct {
	// Container image of SQL Server, as Microsoft publishes it. The default is stored when the resource is created, so
	// an upgrade of the operator does not change it.
	// +kubebuilder:default="mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04"
	// +kubebuilder:validation:MinLength=1
	Image string `json:"image,omitempty"`
	// When the node pulls the SQL Server image: Always, IfNotPresent or Never. A change applies to new pods.
	// +optional
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`
	// Secrets with registry credentials for the SQL Server image and the operator's image. A change applies to new
	// pods.
	// +optional
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`
	// Edition of SQL Server. Standard, Enterprise, EnterpriseCore and Web need a license from Microsoft.
	// Immutable.
	// +kubebuilder:default=Developer
	Edition Edition `json:"edition,omitempty"`
	// Secret and key with a product key, which SQL Server gets instead of the name of the edition. Set edition to the
	// edition of the key. SQL Server gets a changed key when its pod restarts.
	// +optional
	ProductKeySecretRef *SecretKeyRef `json:"productKeySecretRef,omitempty"`
	// Must be "Y", with the quotes in YAML: you accept Microsoft's license terms for SQL Server. Without
	// them, YAML reads Y as true, and the API server answers "must be of type string" or "expected string".
	// +kubebuilder:validation:Enum=Y
	AcceptEula string `json:"acceptEula"`
	// Whether the API server refuses to delete this resource. It can still be deleted with its namespace or its CRD.
	// While it is true, no database or login is dropped with its object.
	// +optional
	DeletionProtection bool `json:"deletionProtection,omitempty"`
	// Secret and key with the password of the login sa. If it is not set, the operator creates the Secret
	// <name>-sa with a random password.
	// +optional
	// +kubebuilder:validation:XValidation:rule="has(self.name) && size(self.name) > 0 && size(self.key) > 0",message="saPasswordSecretRef needs both name and key"
	SAPasswordSecretRef *corev1.SecretKeySelector `json:"saPasswordSecretRef,omitempty"`
	// Port on which SQL Server accepts client connections inside the pod. Immutable.
	// +kubebuilder:default=1433
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`
	// Volumes of each server.
	// +kubebuilder:default={}
	Storage StorageSpec `json:"storage,omitempty"`
	// Settings for SQL Server's configuration file mssql.conf, written as "section.key": "value", for example
	// "memory.memorylimitmb": "4096". A change restarts the servers. Settings that the operator manages are
	// rejected. "network.forceencryption" is "1" by default.
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.matches('^[a-z]+[.][A-Za-z0-9_]+$'))",message="mssqlConf keys have the form section.key"
	// +kubebuilder:validation:XValidation:rule="self.all(k, !(k in ['hadr.hadrenabled','network.tcpport','network.tlscert','network.tlskey','EULA.accepteula','eula.accepteula']))",message="mssqlConf must not set hadr.hadrenabled, network.tcpport, network.tlscert, network.tlskey or eula.accepteula: the operator manages them"
	MSSQLConf map[string]string `json:"mssqlConf,omitempty"`
	// Options of sp_configure, for example "max degree of parallelism": 4. Each server gets a new or changed value
	// without a restart. The condition SettingsIgnored names values that are not in use.
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	ServerSettings map[string]int32 `json:"serverSettings,omitempty"`
	// CPU and memory of each SQL Server container. The memory limit must be at least 2000Mi: SQL Server does not
	// start with less.
	// +optional
	// +kubebuilder:validation:XValidation:rule="!has(self.limits) || !('memory' in self.limits) || quantity(string(self.limits['memory'])).compareTo(quantity('2000Mi')) >= 0",message="resources.limits.memory must be at least 2000Mi: SQL Server does not start with less"
	Resources corev1.ResourceRequirements `json:"resources,omitempty"`
	// Certificate that SQL Server shows to clients. If it is not set, the operator's own CA signs one for each server.
	// +optional
	TLS *TLSSpec `json:"tls,omitempty"`
	// Backups of the databases. If it is not set, the operator takes none, and only watches those of other software.
	// +optional
	Backup *BackupSpec `json:"backup,omitempty"`
	// Transparent data encryption of databases. Express and Web do not have it.
	// +optional
	Encryption *EncryptionSpec `json:"encryption,omitempty"`
	// Backups from which a new server gets its databases, logins and jobs. It acts once, and never on volumes that already have
	// data. It can be removed later, but not changed or added.
	// +optional
	RestoreFrom *ServerRestoreFrom `json:"restoreFrom,omitempty"`
	// Object stores with backups of other servers, from which every SQLServerDatabase of this server can import. They are only read.
	// A change restarts nothing.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	Sources []SourceSpec `json:"sources,omitempty"`
	// Login for monitoring tools. It sees all queries and definitions, and no table. A change restarts nothing, and the login is
	// dropped when the field is removed.
	// +optional
	MonitoringLogin *MonitoringLoginSpec `json:"monitoringLogin,omitempty"`
	// Preview: lets accounts of a Windows domain log in with Kerberos. A change of realm, account or domainControllers restarts the
	// servers.
	// +optional
	ActiveDirectory *ActiveDirectorySpec `json:"activeDirectory,omitempty"`
	// Time zone of the servers, for example Europe/Berlin. If it is not set, the time zone of the image applies.
	// +optional
	Timezone string `json:"timezone,omitempty"`
	// Additional environment variables of the SQL Server container. Variables that the operator manages are
	// rejected.
	// +optional
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="self.all(e, !(e.name in ['ACCEPT_EULA','MSSQL_SA_PASSWORD','SA_PASSWORD','MSSQL_PID','MSSQL_TCP_PORT','MSSQL_ENABLE_HADR']))",message="additionalEnvVars must not set ACCEPT_EULA, MSSQL_SA_PASSWORD, SA_PASSWORD, MSSQL_PID, MSSQL_TCP_PORT or MSSQL_ENABLE_HADR: the operator manages them"
	AdditionalEnvVars []corev1.EnvVar `json:"additionalEnvVars,omitempty"`
	// Labels that a node must have to run the pods. The operator adds kubernetes.io/arch=amd64 unless you set
	// another value for it.
	// +optional
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Node taints that the pods tolerate.
	// +optional
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`
	// Scheduling rules of the pods. If it is not set, the replicas of a group prefer different nodes.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`
	// How the pods are spread over nodes and zones.
	// +optional
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`
	// PriorityClass of the pods.
	// +optional
	PriorityClassName string `json:"priorityClassName,omitempty"`
	// Additional labels of the pods. A change applies to new pods.
	// +optional
	PodLabels map[string]string `json:"podLabels,omitempty"`
	// Additional annotations of the pods. A change applies to new pods; one for autoscalers also to running pods.
	// +optional
	PodAnnotations map[string]string `json:"podAnnotations,omitempty"`
	// Seconds that SQL Server gets to stop cleanly before it is killed. For a group, the time for a switchover in
	// preStopFailover comes on top.
	// +kubebuilder:default=60
	// +kubebuilder:validation:Minimum=10
	TerminationGracePeriodSeconds int64 `json:"terminationGracePeriodSeconds,omitempty"`

	PodSettings `json:",inline"`
}
