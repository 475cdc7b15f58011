package desired

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// DirMachineKey is where the instance manager expects the Secret of a contained group.
const DirMachineKey = "/etc/kubectl-mssql/machine-key"

// MachineKeySecret returns the Secret with the machine key and the password that all replicas of a contained
// availability group share. It is not deleted with the group, because the volumes are kept too, and a replica that
// joins them later needs the same key.
func (s Server) MachineKeySecret(key []byte, password string) *corev1.Secret {
	secret := s.newSecret(v1alpha1.MachineKeySecretName(s.Name), s.Labels(),
		map[string][]byte{v1alpha1.MachineKeyEntry: key, v1alpha1.MachineKeyLoginEntry: []byte(password)})
	s.makeOutliveResource(&secret.ObjectMeta)

	return secret
}

// mountMachineKey adds the Secret with the machine key to the pod of a contained group. The Secret is optional, because
// a replica whose volume already has the key does not need it.
func (s Server) mountMachineKey(spec *corev1.PodSpec) {
	if s.Group.Contained() == "" {
		return
	}

	const name = "kubectl-mssql-machine-key"
	spec.Volumes = append(spec.Volumes, corev1.Volume{
		Name: name,
		VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
			SecretName:  v1alpha1.MachineKeySecretName(s.Name),
			Optional:    ptr.To(true),
			DefaultMode: ptr.To(int32(0o440)),
		}},
	})
	container := &spec.Containers[0]
	container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{
		Name:      name,
		MountPath: DirMachineKey,
		ReadOnly:  true,
	})
}
