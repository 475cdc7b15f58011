package desired

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// Names of the volumes other than v1alpha1.VolumeData and v1alpha1.VolumeController.
const (
	volumeConfig   = "config"
	volumeSA       = "sa-password"
	volumeOperator = "operator-password"
	volumeTLS      = "tls"
	volumeBackup   = "backup-store"
	volumeTmp      = "tmp"
	volumeToken    = "token"
)

// standardMounts returns the mounts that every server container has.
func standardMounts() []corev1.VolumeMount {
	readOnly := func(name, path string) corev1.VolumeMount {
		return corev1.VolumeMount{Name: name, MountPath: path, ReadOnly: true}
	}

	return []corev1.VolumeMount{
		{Name: v1alpha1.VolumeData, MountPath: DirData},
		readOnly(v1alpha1.VolumeController, DirController),
		readOnly(volumeConfig, DirConfig),
		readOnly(volumeSA, DirSA),
		readOnly(volumeOperator, DirOperator),
		readOnly(volumeTLS, DirTLS),
		readOnly(volumeBackup, DirBackup),
		readOnly(volumeToken, DirToken),
		{Name: volumeTmp, MountPath: "/tmp"},
	}
}

// standardVolumes returns the volumes that every replica's pod has: its data, the instance manager's binary and
// configuration, the Secrets, the API token, and /tmp.
func (s Server) standardVolumes(replica string, options PodOptions) []corev1.Volume {
	saName, saKey := s.Spec.SAPasswordSecret(s.Name)
	// Besides their owner, only the pod's fsGroup can read the files.
	const mode int32 = 0o440
	secret := func(volume, name string, items ...corev1.KeyToPath) corev1.Volume {
		return corev1.Volume{
			Name: volume,
			VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
				SecretName:  name,
				Items:       items,
				DefaultMode: ptr.To(mode),
			}},
		}
	}
	empty := func(volume string) corev1.Volume {
		return corev1.Volume{Name: volume, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}
	}

	sa := secret(volumeSA, saName, corev1.KeyToPath{Key: saKey, Path: KeyPassword})
	if options.WithoutSASecret {
		sa.Secret.Optional = ptr.To(true)
	}

	// Every pod mounts the credentials of the backup store, so that backups can be turned on without a restart. Only
	// one key is mounted, so that a user's Secret of the same name is not exposed.
	store := secret(volumeBackup, v1alpha1.BackupSecretName(s.Name), corev1.KeyToPath{
		Key:  backup.CredentialsFile,
		Path: backup.CredentialsFile,
	})
	store.Secret.Optional = ptr.To(true)

	return []corev1.Volume{
		{
			Name: v1alpha1.VolumeData,
			VolumeSource: corev1.VolumeSource{
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: DataClaimName(replica)},
			},
		},
		empty(v1alpha1.VolumeController),
		{
			Name: volumeConfig,
			VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{
				LocalObjectReference: corev1.LocalObjectReference{Name: v1alpha1.ConfigMapName(s.Name)},
				Items:                []corev1.KeyToPath{{Key: options.ConfigKey, Path: "instance.json"}},
				DefaultMode:          ptr.To(mode),
			}},
		},
		sa,
		secret(volumeOperator, v1alpha1.OperatorSecretName(s.Name), corev1.KeyToPath{
			Key:  KeyPassword,
			Path: KeyPassword,
		}),
		secret(volumeTLS, v1alpha1.ReplicaTLSSecretName(replica)),
		store,
		tokenVolume(mode),
		empty(volumeTmp),
	}
}

// tokenVolume returns the service account volume that Kubernetes would otherwise add itself, readable by the pod's
// fsGroup. It is explicit so that everything that the pod can access is visible here.
func tokenVolume(mode int32) corev1.Volume {
	return corev1.Volume{
		Name: volumeToken,
		VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{
			DefaultMode: ptr.To(mode),
			Sources: []corev1.VolumeProjection{
				{
					ServiceAccountToken: &corev1.ServiceAccountTokenProjection{
						Path:              "token",
						ExpirationSeconds: ptr.To(int64(3607)), // as in the volume that Kubernetes adds
					},
				},
				{ConfigMap: &corev1.ConfigMapProjection{
					LocalObjectReference: corev1.LocalObjectReference{Name: "kube-root-ca.crt"},
					Items:                []corev1.KeyToPath{{Key: "ca.crt", Path: "ca.crt"}},
				}},
				{DownwardAPI: &corev1.DownwardAPIProjection{Items: []corev1.DownwardAPIVolumeFile{{
					Path:     "namespace",
					FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "metadata.namespace"},
				}}}},
			},
		}},
	}
}
