package desired

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

const volumeProductKey = "product-key"

// userVolumes returns the volumes with the user's own content: the product key and additionalVolumes.
func (s Server) userVolumes() []corev1.Volume {
	var out []corev1.Volume
	if ref := s.Spec.ProductKeySecretRef; ref != nil {
		out = append(out, corev1.Volume{
			Name: volumeProductKey,
			VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
				SecretName:  ref.Name,
				Items:       []corev1.KeyToPath{{Key: ref.Key, Path: "key"}},
				DefaultMode: ptr.To(int32(0o440)),
			}},
		})
	}

	for _, v := range s.Spec.AdditionalVolumes {
		out = append(out, corev1.Volume{
			Name: v.Name,
			VolumeSource: corev1.VolumeSource{
				ConfigMap:             v.ConfigMap,
				Secret:                v.Secret,
				Projected:             v.Projected,
				PersistentVolumeClaim: v.PersistentVolumeClaim,
				EmptyDir:              v.EmptyDir,
				CSI:                   v.CSI,
			},
		})
	}

	return out
}

// userMounts returns the mounts for the user's own content: the product key and spec.additionalVolumeMounts.
func (s Server) userMounts() []corev1.VolumeMount {
	var out []corev1.VolumeMount
	if s.Spec.ProductKeySecretRef != nil {
		out = append(out, corev1.VolumeMount{Name: volumeProductKey, MountPath: DirProductKey, ReadOnly: true})
	}

	for _, m := range s.Spec.AdditionalVolumeMounts {
		out = append(out, corev1.VolumeMount{
			Name:      m.Name,
			MountPath: m.MountPath,
			SubPath:   m.SubPath,
			ReadOnly:  m.ReadOnly,
		})
	}

	return out
}
