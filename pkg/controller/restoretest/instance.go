package restoretest

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

// labelAzureIdentity makes the webhook of Microsoft Entra Workload ID give a pod its token.
const labelAzureIdentity = "azure.workload.identity/use"

// instanceName is the same for all tests of a source, so that there is never more than one instance, and a cloud
// identity can be granted to its ServiceAccount.
func (s source) instanceName() string {
	const mostOfName = 36 // an instance's name has at most 50 characters
	sum := sha256.Sum256([]byte(s.UID))

	return fmt.Sprintf("%s-test-%x", strings.TrimRight(s.Name[:min(len(s.Name), mostOfName)], "-"), sum[:4])
}

// ownsInstance reports whether a test of this source has created the instance.
func (s source) ownsInstance(i *v1alpha1.SQLServerInstance) bool {
	return i.IsRestoreTest() && metav1.GetControllerOfNoCopy(i).UID == s.UID
}

// buildInstance returns the temporary server of a test. It has what decides whether and where the databases
// can be restored. It lacks what could lead clients to it, such as the labels of the source's pods, and
// the rules that keep the source's replicas apart.
func (s source) buildInstance(run *v1alpha1.RestoreTestRun, priorityClass string) *v1alpha1.SQLServerInstance {
	from := s.Spec.DeepCopy()
	label := map[string]string{v1alpha1.LabelRestoreTestOf: s.Name}
	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{
		Name:            s.instanceName(),
		Namespace:       s.Namespace,
		Labels:          label,
		OwnerReferences: []metav1.OwnerReference{s.Owner()},
		Annotations:     map[string]string{v1alpha1.AnnotationRestoreTestRun: run.ID},
	}}

	i.Spec.ServerSpec = v1alpha1.ServerSpec{
		Image:             s.AcceptedImage(),
		ImagePullPolicy:   from.ImagePullPolicy,
		ImagePullSecrets:  from.ImagePullSecrets,
		Edition:           from.Edition,
		AcceptEula:        from.AcceptEula,
		Resources:         from.Resources,
		Timezone:          from.Timezone,
		NodeSelector:      from.NodeSelector,
		Tolerations:       from.Tolerations,
		PriorityClassName: priorityClass,
		PodLabels:         maps.Clone(label),
		MSSQLConf:         withoutAgent(from.MSSQLConf),
		AdditionalEnvVars: slices.DeleteFunc(from.AdditionalEnvVars, func(e corev1.EnvVar) bool {
			return e.Name == "MSSQL_AGENT_ENABLED"
		}),
		Storage: v1alpha1.StorageSpec{
			DataVolumeSize:   volumeSize(run.Databases),
			StorageClassName: from.Storage.StorageClassName,
			ReclaimPolicy:    corev1.PersistentVolumeReclaimDelete,
		},
		RestoreFrom: &v1alpha1.ServerRestoreFrom{
			Store:     *from.Backup.Store,
			Archive:   s.backups.Archive,
			Databases: databaseNames(run.Databases),
			Jobs:      v1alpha1.JobsDisabled,
		},
	}
	i.Spec.PodSettings = podSettings(from.PodSettings, from.ActiveDirectory)
	if len(from.EnvFrom) > 0 { // it may turn SQL Server Agent on
		i.Spec.AdditionalEnvVars = append(i.Spec.AdditionalEnvVars, corev1.EnvVar{
			Name:  "MSSQL_AGENT_ENABLED",
			Value: "false",
		})
	}

	if use, has := from.PodLabels[labelAzureIdentity]; has {
		i.Spec.PodLabels[labelAzureIdentity] = use
	}

	i.Spec.PodAnnotations = from.PodAnnotations
	maps.DeleteFunc(i.Spec.PodAnnotations, func(key, _ string) bool {
		return key != desired.SafeToEvict && key != desired.DoNotDisrupt
	})

	if name := s.policy.ServiceAccountName; name != "" {
		i.Annotations[desired.AnnotationTestAccount] = name
	}

	if class := s.policy.StorageClassName; class != "" {
		i.Spec.Storage.StorageClassName = &class
	}

	if from.Affinity != nil && from.Affinity.NodeAffinity != nil {
		i.Spec.Affinity = &corev1.Affinity{NodeAffinity: from.Affinity.NodeAffinity}
	}

	// The key also brings back the passwords of logins, so only a test that needs certificates gets it.
	if slices.ContainsFunc(run.Databases, func(d v1alpha1.TestedDatabase) bool { return d.Encrypted }) {
		i.Spec.RestoreFrom.RecoveryKeySecretRef = &v1alpha1.SecretReference{Name: v1alpha1.RecoverySecretName(s.Name)}
	}

	return i
}

// podSettings returns the source's settings without the volumes through which a test could change files
// that the source uses, or keep them from being mounted: PVCs, and CSI volumes that can be written. It
// also leaves out the Secret with the keytab.
func podSettings(p v1alpha1.PodSettings, ad *v1alpha1.ActiveDirectorySpec) v1alpha1.PodSettings {
	keytab := func(name string) bool { return ad != nil && name == ad.KeytabSecretRef.Name }
	p.EnvFrom = slices.DeleteFunc(p.EnvFrom, func(e corev1.EnvFromSource) bool {
		return e.SecretRef != nil && keytab(e.SecretRef.Name)
	})
	p.AdditionalVolumes = slices.DeleteFunc(p.AdditionalVolumes, func(v v1alpha1.AdditionalVolume) bool {
		return v.PersistentVolumeClaim != nil ||
			(v.CSI != nil && (v.CSI.ReadOnly == nil || !*v.CSI.ReadOnly)) ||
			(v.Secret != nil && keytab(v.Secret.SecretName)) ||
			(v.Projected != nil &&
				slices.ContainsFunc(v.Projected.Sources, func(s corev1.VolumeProjection) bool {
					return s.Secret != nil && keytab(s.Secret.Name)
				}))
	})
	p.AdditionalVolumeMounts = slices.DeleteFunc(p.AdditionalVolumeMounts, func(m v1alpha1.AdditionalVolumeMount) bool {
		return !slices.ContainsFunc(p.AdditionalVolumes, func(v v1alpha1.AdditionalVolume) bool {
			return v.Name == m.Name
		})
	})

	return p
}

// withoutAgent turns SQL Server Agent off. It is off unless the settings name it.
func withoutAgent(settings map[string]string) map[string]string {
	maps.DeleteFunc(settings, func(key, _ string) bool { return strings.HasPrefix(key, "sqlagent.") })
	return settings
}

// volumeSize has room for the databases and for the backups of the two that are restored at a time. A
// quarter and 2 GiB come on top:
// for the part that a restore keeps free, the system databases, and the work of DBCC CHECKDB.
func volumeSize(databases []v1alpha1.TestedDatabase) resource.Quantity {
	var total, largest, second int64
	for _, d := range databases {
		total += d.Bytes
		largest, second = max(largest, d.Bytes), max(second, min(largest, d.Bytes))
	}

	const gib = 1 << 30
	need := (total + largest + second) * 5 / 4

	return *resource.NewQuantity(((need+gib-1)/gib+2)*gib, resource.BinarySI)
}

func databaseNames(databases []v1alpha1.TestedDatabase) []string {
	out := make([]string, len(databases))
	for i, d := range databases {
		out[i] = d.Name
	}

	return out
}

// dependentObjects returns the objects that an instance of this name would take over, or be blocked by,
// if they existed.
func dependentObjects(
	i *v1alpha1.SQLServerInstance,
) (*corev1.PersistentVolumeClaim, *corev1.Secret, *corev1.ServiceAccount) {
	s := desired.For(i)
	return s.DataClaim(i.ReplicaName()), s.SASecret(""), s.ServiceAccount()
}
