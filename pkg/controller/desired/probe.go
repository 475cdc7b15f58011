package desired

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// ProbePod returns a short-lived pod that pulls an image and reports the version of SQL Server in it. The pod has the
// same node constraints, pull secrets and security settings as a replica, but no data, Secrets or API token. An
// annotation holds a digest of its spec, which shows when it is outdated.
func (s Server) ProbePod(image string, options PodOptions) *corev1.Pod {
	spec := s.BasePodSpec(options.PlatformUser)
	spec.PriorityClassName = "" // it must not evict other pods
	spec.ServiceAccountName = s.accountName()
	spec.RestartPolicy = corev1.RestartPolicyNever
	spec.TerminationGracePeriodSeconds = ptr.To(int64(0))
	// The gate is never opened, so that no Service that selects by spec.podLabels routes here.
	spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: v1alpha1.Group + "/never"}}
	spec.InitContainers = []corev1.Container{s.initContainer(options)}
	spec.InitContainers[0].Resources = probeResources()
	spec.Containers = []corev1.Container{{
		Name:            v1alpha1.ContainerName,
		Image:           image,
		ImagePullPolicy: s.Spec.ImagePullPolicy,
		Command:         []string{managerPath},
		Args:            []string{"instance", "probe"},
		Resources:       probeResources(),
		SecurityContext: s.ServerSecurityContext(),
		VolumeMounts: []corev1.VolumeMount{{
			Name:      v1alpha1.VolumeController,
			MountPath: DirController,
			ReadOnly:  true,
		}},
	}}
	spec.Volumes = []corev1.Volume{{
		Name:         v1alpha1.VolumeController,
		VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}},
	}}
	pod := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: s.ownedObjectMeta(v1alpha1.ProbePodName(s.Name)),
		Spec:       spec,
	}
	pod.Labels = s.probeLabels()
	pod.Annotations = s.podAnnotations()
	pod.Annotations[v1alpha1.AnnotationDigest] = DigestOf(pod.Spec)

	return pod
}

// probeLabels returns the labels of the pod that probes an image. They include spec.podLabels, which an admission
// policy may demand. The labels of replicas are removed, so that no selector takes the pod for a replica.
func (s Server) probeLabels() map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, s.Spec.PodLabels)

	for key := range s.ReplicaLabels("") { // only the keys matter
		delete(labels, key)
	}

	labels[v1alpha1.LabelManagedBy] = v1alpha1.ManagedBy
	labels[v1alpha1.LabelComponent] = v1alpha1.ComponentImageProbe

	return labels
}

// probeResources returns the resources of the probe pod. It sets limits too, because a ResourceQuota can demand them.
func probeResources() corev1.ResourceRequirements {
	size := corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("200m"),
		corev1.ResourceMemory: resource.MustParse("512Mi"),
	}

	return corev1.ResourceRequirements{Requests: size, Limits: size}
}

// AcceptedImage returns the image for new pods: the one that the status records as accepted, or else spec.image.
func (s Server) AcceptedImage() string { return s.Status().Image.AcceptedOr(s.Spec.Image) }
