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

// instanceName returns the name of the temporary instance. The name is the same for all tests of a source, so that
// there is never more than one instance, and a cloud identity can be granted to its ServiceAccount.
func (s source) instanceName() string {
	const maxNamePrefix = 36 // an instance's name has at most 50 characters
	sum := sha256.Sum256([]byte(s.UID))

	return fmt.Sprintf("%s-test-%x", strings.TrimRight(s.Name[:min(len(s.Name), maxNamePrefix)], "-"), sum[:4])
}

// ownsInstance reports whether a test of this source has created the instance.
func (s source) ownsInstance(instance *v1alpha1.SQLServerInstance) bool {
	return instance.IsRestoreTest() && metav1.GetControllerOfNoCopy(instance).UID == s.UID
}

// buildInstance returns the temporary instance of a test. It copies the source's settings that decide whether and where
// the databases can be restored. It omits what could route clients to the instance, such as the labels of the source's
// pods, and the rules that keep the source's replicas apart.
func (s source) buildInstance(run *v1alpha1.RestoreTestRun, priorityClass string) *v1alpha1.SQLServerInstance {
	sourceSpec := s.Spec.DeepCopy()
	label := map[string]string{v1alpha1.LabelRestoreTestOf: s.Name}
	instance := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{
		Name:            s.instanceName(),
		Namespace:       s.Namespace,
		Labels:          label,
		OwnerReferences: []metav1.OwnerReference{s.Owner()},
		Annotations:     map[string]string{v1alpha1.AnnotationRestoreTestRun: run.ID},
	}}

	instance.Spec.ServerSpec = v1alpha1.ServerSpec{
		Image:             s.AcceptedImage(),
		ImagePullPolicy:   sourceSpec.ImagePullPolicy,
		ImagePullSecrets:  sourceSpec.ImagePullSecrets,
		Edition:           sourceSpec.Edition,
		AcceptEula:        sourceSpec.AcceptEula,
		Resources:         sourceSpec.Resources,
		Timezone:          sourceSpec.Timezone,
		NodeSelector:      sourceSpec.NodeSelector,
		Tolerations:       sourceSpec.Tolerations,
		PriorityClassName: priorityClass,
		PodLabels:         maps.Clone(label),
		MSSQLConf:         withoutAgent(sourceSpec.MSSQLConf),
		AdditionalEnvVars: slices.DeleteFunc(sourceSpec.AdditionalEnvVars, func(e corev1.EnvVar) bool {
			return e.Name == "MSSQL_AGENT_ENABLED"
		}),
		Storage: v1alpha1.StorageSpec{
			DataVolumeSize:   volumeSize(run.Databases),
			StorageClassName: sourceSpec.Storage.StorageClassName,
			ReclaimPolicy:    corev1.PersistentVolumeReclaimDelete,
		},
		RestoreFrom: &v1alpha1.ServerRestoreFrom{
			Store:     *sourceSpec.Backup.Store,
			Archive:   s.backups.Archive,
			Databases: databaseNames(run.Databases),
			Jobs:      v1alpha1.JobsDisabled,
		},
	}
	copyPodSettings(&instance.Spec.ServerSpec, sourceSpec)

	if name := s.policy.ServiceAccountName; name != "" {
		instance.Annotations[desired.AnnotationTestAccount] = name
	}

	if class := s.policy.StorageClassName; class != "" {
		instance.Spec.Storage.StorageClassName = &class
	}

	if sourceSpec.Affinity != nil && sourceSpec.Affinity.NodeAffinity != nil {
		instance.Spec.Affinity = &corev1.Affinity{NodeAffinity: sourceSpec.Affinity.NodeAffinity}
	}

	// The key also brings back the passwords of logins, so only a test that needs certificates gets it.
	if slices.ContainsFunc(run.Databases, func(d v1alpha1.TestedDatabase) bool { return d.Encrypted }) {
		instance.Spec.RestoreFrom.RecoveryKeySecretRef = &v1alpha1.SecretReference{
			Name: sourceSpec.Backup.RecoveryKeySecret(s.Name),
		}
	}

	return instance
}

// copyPodSettings gives the spec of a temporary instance those pod settings of the source that are safe for a test: the
// volumes that are not shared, the label for a cloud identity, and the annotations against eviction. It changes
// sourceSpec, which must be a copy.
func copyPodSettings(spec, sourceSpec *v1alpha1.ServerSpec) {
	spec.PodSettings = podSettingsForTest(sourceSpec.PodSettings, sourceSpec.ActiveDirectory)
	if len(sourceSpec.EnvFrom) > 0 { // it may turn SQL Server Agent on
		spec.AdditionalEnvVars = append(spec.AdditionalEnvVars, corev1.EnvVar{
			Name:  "MSSQL_AGENT_ENABLED",
			Value: "false",
		})
	}

	if use, has := sourceSpec.PodLabels[labelAzureIdentity]; has {
		spec.PodLabels[labelAzureIdentity] = use
	}

	spec.PodAnnotations = sourceSpec.PodAnnotations
	maps.DeleteFunc(spec.PodAnnotations, func(key, _ string) bool {
		return key != desired.SafeToEvict && key != desired.DoNotDisrupt
	})
}

// podSettingsForTest returns the source's pod settings without what a test must not get. It removes PVCs and writable
// CSI volumes, because the test could change or block files that the source uses. It also removes every use of the
// Secret with the Active Directory keytab. directory can be nil.
func podSettingsForTest(settings v1alpha1.PodSettings, directory *v1alpha1.ActiveDirectorySpec) v1alpha1.PodSettings {
	// A log shipper or a monitoring agent would report the test as if it were the source.
	settings.Sidecars = nil

	isKeytab := func(name string) bool { return directory != nil && name == directory.KeytabSecretRef.Name }
	projectsKeytab := func(s corev1.VolumeProjection) bool { return s.Secret != nil && isKeytab(s.Secret.Name) }

	settings.EnvFrom = slices.DeleteFunc(settings.EnvFrom, func(e corev1.EnvFromSource) bool {
		return e.SecretRef != nil && isKeytab(e.SecretRef.Name)
	})

	isExcluded := func(volume v1alpha1.AdditionalVolume) bool {
		isWritableCSI := volume.CSI != nil && (volume.CSI.ReadOnly == nil || !*volume.CSI.ReadOnly)
		isKeytabSecret := volume.Secret != nil && isKeytab(volume.Secret.SecretName)
		hasProjectedKeytab := volume.Projected != nil && slices.ContainsFunc(volume.Projected.Sources, projectsKeytab)
		exposesKeytab := isKeytabSecret || hasProjectedKeytab

		return volume.PersistentVolumeClaim != nil || isWritableCSI || exposesKeytab
	}
	settings.AdditionalVolumes = slices.DeleteFunc(settings.AdditionalVolumes, isExcluded)

	lacksVolume := func(mount v1alpha1.AdditionalVolumeMount) bool {
		return !slices.ContainsFunc(settings.AdditionalVolumes, func(v v1alpha1.AdditionalVolume) bool {
			return v.Name == mount.Name
		})
	}
	settings.AdditionalVolumeMounts = slices.DeleteFunc(settings.AdditionalVolumeMounts, lacksVolume)

	return settings
}

// withoutAgent removes the settings of SQL Server Agent, which is off unless a setting turns it on.
func withoutAgent(settings map[string]string) map[string]string {
	maps.DeleteFunc(settings, func(key, _ string) bool { return strings.HasPrefix(key, "sqlagent.") })
	return settings
}

// volumeSize returns a size with room for the databases, and for the backups of the two that are restored at a time.
// It adds a quarter and 2 GiB for the space that a restore keeps free, the system databases, and DBCC CHECKDB.
func volumeSize(databases []v1alpha1.TestedDatabase) resource.Quantity {
	var total, largest, secondLargest int64
	for _, d := range databases {
		total += d.Bytes
		secondLargest = max(secondLargest, min(largest, d.Bytes))
		largest = max(largest, d.Bytes)
	}

	const (
		gib      = 1 << 30
		extraGiB = 2
	)

	neededBytes := (total + largest + secondLargest) * 5 / 4
	neededGiB := (neededBytes + gib - 1) / gib // rounded up

	return *resource.NewQuantity((neededGiB+extraGiB)*gib, resource.BinarySI)
}

func databaseNames(databases []v1alpha1.TestedDatabase) []string {
	out := make([]string, len(databases))
	for i, d := range databases {
		out[i] = d.Name
	}

	return out
}

// dependentObjects returns the PVC, the Secret of sa and the ServiceAccount that the operator would create for the
// instance. A test checks that their names are free.
func dependentObjects(
	instance *v1alpha1.SQLServerInstance,
) (*corev1.PersistentVolumeClaim, *corev1.Secret, *corev1.ServiceAccount) {
	s := desired.For(instance)
	return s.DataClaim(instance.ReplicaName()), s.SASecret(""), s.ServiceAccount()
}
