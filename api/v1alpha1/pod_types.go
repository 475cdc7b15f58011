package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Settings that fit the pods into a cluster and its policies.
// +kubebuilder:validation:XValidation:rule="!has(self.additionalVolumeMounts) || self.additionalVolumeMounts.all(m, has(self.additionalVolumes) && self.additionalVolumes.exists(v, v.name == m.name))",message="additionalVolumeMounts can only name volumes of additionalVolumes"
// +kubebuilder:validation:XValidation:rule="!has(self.sidecars) || self.sidecars.all(s, !has(s.volumeMounts) || s.volumeMounts.all(m, has(self.additionalVolumes) && self.additionalVolumes.exists(v, v.name == m.name)))",message="a sidecar can only mount volumes of additionalVolumes, and the error logs through logsMountPath"
// +kubebuilder:validation:XValidation:rule="!has(self.dnsPolicy) || self.dnsPolicy != 'None' || has(self.dnsConfig)",message="dnsPolicy None needs dnsConfig"
type PodSettings struct {
	// Scheduler that places the pods. If it is not set, the cluster's default scheduler does.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	SchedulerName string `json:"schedulerName,omitempty"`
	// RuntimeClass of the pods.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	RuntimeClassName string `json:"runtimeClassName,omitempty"`
	// How the pods resolve names: ClusterFirst, Default or None. If it is not set, ClusterFirst applies. The replicas of a
	// group must be able to resolve the names of the cluster.
	// +optional
	// +kubebuilder:validation:Enum=ClusterFirst;Default;None
	DNSPolicy corev1.DNSPolicy `json:"dnsPolicy,omitempty"`
	// Name servers, search domains and resolver options of the pods, in addition to those of dnsPolicy.
	// +optional
	DNSConfig *corev1.PodDNSConfig `json:"dnsConfig,omitempty"`
	// Additional entries in /etc/hosts of the pods.
	// +optional
	// +kubebuilder:validation:MaxItems=64
	HostAliases []corev1.HostAlias `json:"hostAliases,omitempty"`
	// ConfigMaps and Secrets whose keys become environment variables of SQL Server. The instance manager does not use them.
	// Variables that the operator sets and those of additionalEnvVars win. SQL Server gets changed values when its pod restarts.
	// +optional
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:XValidation:rule="self.all(e, has(e.configMapRef) != has(e.secretRef))",message="each entry of envFrom needs either configMapRef or secretRef"
	EnvFrom []corev1.EnvFromSource `json:"envFrom,omitempty"`
	// Security settings of the pods. Each field that you set replaces the operator's: user and fsGroup 10001, and the seccomp
	// profile RuntimeDefault. On OpenShift, the platform chooses user and fsGroup unless you set runAsUser.
	// +optional
	// +kubebuilder:validation:XValidation:rule="(!has(self.runAsUser) || self.runAsUser > 0) && (!has(self.runAsNonRoot) || self.runAsNonRoot)",message="podSecurityContext must not ask for privileges: SQL Server does not need to run as root"
	// +kubebuilder:validation:XValidation:rule="(!has(self.seccompProfile) || self.seccompProfile.type != 'Unconfined') && (!has(self.appArmorProfile) || self.appArmorProfile.type != 'Unconfined') && !has(self.windowsOptions)",message="podSecurityContext must not ask for privileges: SQL Server needs no Unconfined profile and no windowsOptions"
	// +kubebuilder:validation:XValidation:rule="!has(self.seLinuxOptions) || (!has(self.seLinuxOptions.user) && !has(self.seLinuxOptions.role) && (!has(self.seLinuxOptions.type) || self.seLinuxOptions.type == 'container_t' || self.seLinuxOptions.type == 'container_kvm_t'))",message="podSecurityContext must not ask for privileges: seLinuxOptions can only set level, and the type container_t or container_kvm_t"
	PodSecurityContext *corev1.PodSecurityContext `json:"podSecurityContext,omitempty"`
	// Security settings of the containers. Each field that you set replaces the operator's, except capabilities: the
	// containers always drop all of them, and SQL Server keeps NET_BIND_SERVICE, without which it cannot start.
	// +optional
	// +kubebuilder:validation:XValidation:rule="(!has(self.privileged) || !self.privileged) && (!has(self.allowPrivilegeEscalation) || !self.allowPrivilegeEscalation) && (!has(self.runAsUser) || self.runAsUser > 0) && (!has(self.runAsNonRoot) || self.runAsNonRoot)",message="securityContext must not ask for privileges: SQL Server needs none"
	// +kubebuilder:validation:XValidation:rule="!has(self.capabilities) || !has(self.capabilities.add) || size(self.capabilities.add) == 0 || (size(self.capabilities.add) == 1 && self.capabilities.add[0] == 'NET_BIND_SERVICE')",message="securityContext must not ask for privileges: SQL Server needs no capability but NET_BIND_SERVICE"
	// +kubebuilder:validation:XValidation:rule="(!has(self.seccompProfile) || self.seccompProfile.type != 'Unconfined') && (!has(self.appArmorProfile) || self.appArmorProfile.type != 'Unconfined') && (!has(self.procMount) || self.procMount == 'Default') && !has(self.windowsOptions)",message="securityContext must not ask for privileges: SQL Server needs no Unconfined profile, no procMount and no windowsOptions"
	// +kubebuilder:validation:XValidation:rule="!has(self.seLinuxOptions) || (!has(self.seLinuxOptions.user) && !has(self.seLinuxOptions.role) && (!has(self.seLinuxOptions.type) || self.seLinuxOptions.type == 'container_t' || self.seLinuxOptions.type == 'container_kvm_t'))",message="securityContext must not ask for privileges: seLinuxOptions can only set level, and the type container_t or container_kvm_t"
	SecurityContext *corev1.SecurityContext `json:"securityContext,omitempty"`
	// Metadata of the pods' ServiceAccount, for example for a cloud identity. A change restarts no pod.
	// +optional
	ServiceAccount *ServiceAccountSpec `json:"serviceAccount,omitempty"`
	// Volumes in addition to the operator's, for example for a file share. They cannot use the operator's own
	// Secrets or the volume of a server.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	AdditionalVolumes []AdditionalVolume `json:"additionalVolumes,omitempty"`
	// Where the SQL Server container mounts the volumes of additionalVolumes.
	// +optional
	// +listType=map
	// +listMapKey=mountPath
	// +kubebuilder:validation:MaxItems=32
	AdditionalVolumeMounts []AdditionalVolumeMount `json:"additionalVolumeMounts,omitempty"`
	// Containers that run beside SQL Server, such as log shippers. They get neither the pod's token nor the data files.
	// A change restarts the servers.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	Sidecars []Sidecar `json:"sidecars,omitempty"`
}

// Metadata of a ServiceAccount.
type ServiceAccountSpec struct {
	// Annotations of the ServiceAccount. One that you remove here is removed there.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
	// Labels of the ServiceAccount. The operator's own labels win.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Labels map[string]string `json:"labels,omitempty"`
}

// A volume of the pods, with exactly one source.
// +kubebuilder:validation:XValidation:rule="[has(self.configMap), has(self.secret), has(self.projected), has(self.persistentVolumeClaim), has(self.emptyDir), has(self.csi)].exists_one(x, x)",message="an additional volume needs exactly one of configMap, secret, projected, persistentVolumeClaim, emptyDir and csi"
type AdditionalVolume struct {
	// Name by which additionalVolumeMounts refers to the volume.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="!(self in ['data','log','backup','tempdb','controller','config','sa-password','operator-password','product-key','tls','backup-store','tmp','token'])",message="the operator has a volume of this name: choose another name"
	Name string `json:"name"`
	// Files from a ConfigMap.
	// +optional
	ConfigMap *corev1.ConfigMapVolumeSource `json:"configMap,omitempty"`
	// Files from a Secret.
	// +optional
	Secret *corev1.SecretVolumeSource `json:"secret,omitempty"`
	// Files from several sources, for example a token for a cloud identity.
	// +optional
	Projected *corev1.ProjectedVolumeSource `json:"projected,omitempty"`
	// An existing PVC. All replicas of a group mount the same one, so it needs the access mode ReadWriteMany or ReadOnlyMany.
	// +optional
	PersistentVolumeClaim *corev1.PersistentVolumeClaimVolumeSource `json:"persistentVolumeClaim,omitempty"`
	// An empty directory that lives as long as the pod.
	// +optional
	EmptyDir *corev1.EmptyDirVolumeSource `json:"emptyDir,omitempty"`
	// A volume that a CSI driver provides for each pod.
	// +optional
	CSI *corev1.CSIVolumeSource `json:"csi,omitempty"`
}

// A mount in the SQL Server container.
type AdditionalVolumeMount struct {
	// Name of a volume in additionalVolumes.
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// Absolute path in the container. It cannot be inside or above a directory that the operator mounts.
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self.matches('^(/[^/:]+)+$') && !self.matches('/[.][.]?(/|$)')",message="mountPath must be an absolute path without a colon, . or .., and without a double or final slash"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^/(var/opt/mssql(-volumes)?|controller|tmp|etc/kubectl-mssql|(var/)?run/secrets/kubernetes[.]io)(/|$)') && !self.matches('^/(var|var/opt|etc|(var/)?run(/secrets)?)$')",message="mountPath must not overlap /var/opt/mssql, /var/opt/mssql-volumes, /controller, /tmp, /etc/kubectl-mssql or the ServiceAccount token"
	MountPath string `json:"mountPath"`
	// File or directory of the volume to mount instead of all of it. Such a mount does not follow changes of a ConfigMap or Secret.
	// +optional
	// +kubebuilder:validation:MaxLength=255
	SubPath string `json:"subPath,omitempty"`
	// Whether the mount is read-only.
	// +optional
	ReadOnly bool `json:"readOnly,omitempty"`
}

// A key of a Secret in the resource's namespace.
type SecretKeyRef struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Key in the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Key string `json:"key"`
}

// A rotation of the password of the operator's login that has not reached every server.
type PasswordRotationStatus struct {
	// When the new password was written to the Secret.
	Since metav1.Time `json:"since"`
	// Servers that have not accepted the new password yet.
	// +optional
	// +listType=set
	WaitingFor []string `json:"waitingFor,omitempty"`
}

// RequestRotatePassword gives the operator's login of a group or an instance a new random password.
const RequestRotatePassword RequestKind = "rotate-password"

// PreviousPasswordKey is the key of the operator's Secret that holds the old password until every server
// has the new one.
const PreviousPasswordKey = "previous"

const (
	// AnnotationRotatedAt is on the operator's Secret: when its password was last rotated, in RFC 3339.
	AnnotationRotatedAt = Group + "/rotated-at"
	// AnnotationAccountDigest is on a pod: the digest of its ServiceAccount's cloud identity when it was
	// created, if there was one.
	AnnotationAccountDigest = Group + "/account-digest"
)

// Reasons of [ConditionConfigured].
const (
	// ReasonPodRefused says that the API server does not accept the pod that the spec describes.
	ReasonPodRefused = "PodRefused"
	// ReasonObjectMissing says that a ConfigMap or PVC that the pods need does not exist.
	ReasonObjectMissing = "ObjectMissing"
)

// ReasonRotationRefused says that a request to rotate the operator's password was not carried out.
const ReasonRotationRefused = "RotationRefused"

// EventPasswordRotated says that every server has accepted the new password of the operator's login.
const EventPasswordRotated = "PasswordRotated"

// These pass spec.envFrom through the instance manager to SQL Server.
const (
	// EnvFromPrefix starts the name of each variable from spec.envFrom in the container.
	EnvFromPrefix = "FOR_SQLSERVR_"
	// EnvOwnVariables is the variable that lists those that win over spec.envFrom, separated by "=",
	// which no name can contain.
	EnvOwnVariables = "KUBECTL_MSSQL_OWN_VARIABLES"
)
