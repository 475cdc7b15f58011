package desired

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

const volumeDirectory = "kubectl-mssql-directory"

// DirectorySecret returns the Secret that gives the pods their Active Directory files: the keytab and the settings of
// the domain.
func (s Server) DirectorySecret(domain *directory.Domain, keytab []byte) *corev1.Secret {
	return s.newSecret(v1alpha1.DirectorySecretName(s.Name), s.Labels(), domain.Files(keytab))
}

// mountDirectory adds the Secret for Active Directory to a pod. The keytab is mounted as part of a folder, because only
// then does the kubelet update it.
func (s Server) mountDirectory(spec *corev1.PodSpec) {
	if s.Directory == nil {
		return
	}

	spec.Volumes = append(spec.Volumes, corev1.Volume{
		Name: volumeDirectory,
		VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
			SecretName:  v1alpha1.DirectorySecretName(s.Name),
			DefaultMode: new(int32(0o440)),
		}},
	})
	container := &spec.Containers[0]
	container.VolumeMounts = append(container.VolumeMounts,
		corev1.VolumeMount{Name: volumeDirectory, MountPath: directory.Dir, ReadOnly: true},
		corev1.VolumeMount{
			Name:      volumeDirectory,
			MountPath: "/etc/krb5.conf",
			SubPath:   directory.FileKrb5,
			ReadOnly:  true,
		},
	)
	// Move Kerberos' replay cache to /tmp, because its default folder, /var/tmp, is read-only.
	if !slices.ContainsFunc(container.Env, func(e corev1.EnvVar) bool { return e.Name == "KRB5RCACHEDIR" }) {
		container.Env = append(container.Env, corev1.EnvVar{Name: "KRB5RCACHEDIR", Value: "/tmp"})
	}
}

// MountsDirectory reports whether a pod mounts the Secret for Active Directory.
func MountsDirectory(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == volumeDirectory })
}

// ServicePrincipals returns the Kerberos service principal names for which clients request tickets. Each Service has
// two, because some drivers add the cluster's domain to a host name.
func (s Server) ServicePrincipals(clusterDomain string) (names []string) {
	services := s.Services()[1:] // all but the headless Service
	add := func(host string, service *corev1.Service) {
		name := fmt.Sprintf("%s%s:%d", directory.Service, host, service.Spec.Ports[0].Port)
		if !strings.Contains(host, "*") && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, service := range services {
		add(service.Name+"."+s.Namespace+".svc", service)
		add(service.Name+"."+s.Namespace+".svc."+clusterDomain, service)
	}

	if s.Spec.TLS != nil {
		for _, host := range s.Spec.TLS.DNSNames {
			add(host, services[0]) // with the port of the read-write Service
		}
	}

	return names
}
