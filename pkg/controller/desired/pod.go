package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Paths inside the pod that the instance manager expects.
const (
	DirData       = v1alpha1.DirData
	DirController = "/controller"
	DirConfig     = "/etc/kubectl-mssql/config"
	DirSA         = "/etc/kubectl-mssql/sa"
	DirOperator   = "/etc/kubectl-mssql/operator"
	DirTLS        = "/etc/kubectl-mssql/tls"
	DirBackup     = "/etc/kubectl-mssql/backup"
	DirProductKey = "/etc/kubectl-mssql/product-key"
	DirToken      = "/var/run/secrets/kubernetes.io/serviceaccount"

	managerPath = DirController + "/kubectl-mssql"
)

// PodOptions are the inputs of a pod that do not come from its resource's spec.
type PodOptions struct {
	// OperatorImage is the image of this program, for the init container.
	OperatorImage      string
	OperatorPullPolicy corev1.PullPolicy
	// ConfigKey is the key of the instance manager's file in the ConfigMap. ConfigDigest is a hash of the other inputs
	// whose change requires a restart.
	ConfigKey, ConfigDigest string
	// Restart is the ID of the latest restart request. It is not part of the digest.
	Restart string
	// Node pins the pod to a node; if it is empty, the scheduler chooses. It is not part of the digest.
	Node string
	// Avoid are nodes on which the pod must not run. They are not part of the digest.
	Avoid []string
	// WithoutSASecret lets the pod start while the Secret with the password of sa is missing. Normally pods require the
	// Secret, because the kubelet then keeps their copy if the Secret is deleted. It is not part of the digest.
	WithoutSASecret bool
	// ForceEncryption is the value of network.forceencryption if the spec has none. It is not part of the digest.
	ForceEncryption bool
	// PlatformUser says that the platform assigns user IDs in the namespace, as OpenShift does. It is not
	// part of the digest.
	PlatformUser bool
}

// Pod returns the pod of one replica. Its annotation v1alpha1.AnnotationDigest holds a hash of its inputs, by which an
// outdated pod is recognized.
func (s Server) Pod(replica string, options PodOptions) *corev1.Pod {
	s = s.withEditionOf(replica)

	spec := s.BasePodSpec(options.PlatformUser)
	spec.Hostname = v1alpha1.HostName(replica)
	spec.Subdomain = s.Name
	spec.ServiceAccountName = s.accountName()
	// The grace period covers a switchover, a clean shutdown of the server, and a small margin.
	spec.TerminationGracePeriodSeconds = ptr.To(s.GracePeriodSeconds())
	spec.Affinity = s.replicaAffinity()
	spec.TopologySpreadConstraints = s.Spec.TopologySpreadConstraints
	spec.DNSPolicy = s.Spec.DNSPolicy
	spec.DNSConfig = s.Spec.DNSConfig
	spec.HostAliases = s.Spec.HostAliases
	spec.RestartPolicy = corev1.RestartPolicyAlways
	spec.InitContainers = []corev1.Container{s.initContainer(options)}
	spec.Containers = []corev1.Container{s.serverContainer()}
	s.pinServerSettings(&spec.Containers[0], options)

	if s.Group.IsExpressWitness(replica) {
		spec.Containers[0].Args = append(spec.Containers[0].Args, "--express-witness")
	}

	spec.Volumes = append(s.standardVolumes(replica, options), s.userVolumes()...)
	pod := &corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Name:            replica,
			Namespace:       s.Namespace,
			Labels:          mergeMaps(s.Spec.PodLabels, s.ReplicaLabels(replica)),
			Annotations:     s.podAnnotations(),
			OwnerReferences: []metav1.OwnerReference{s.Owner()},
		},
		Spec: spec,
	}
	if d := s.AccountDigest(); d != "" {
		pod.Annotations[v1alpha1.AnnotationAccountDigest] = d
	}

	s.AnnotateForAutoscalers(&pod.ObjectMeta)
	s.mountVolumes(&pod.Spec, replica)
	s.mountMachineKey(&pod.Spec)
	s.mountDirectory(&pod.Spec)
	s.addSidecars(pod)

	pod.Annotations[v1alpha1.AnnotationDigest] = s.Digest(replica, options.ConfigDigest)
	if options.Restart != "" {
		pod.Annotations[v1alpha1.AnnotationRestart] = options.Restart
	}

	if options.Node != "" {
		requireNode(&pod.Spec, corev1.NodeSelectorOpIn, options.Node)
	}

	for _, node := range options.Avoid {
		requireNode(&pod.Spec, corev1.NodeSelectorOpNotIn, node)
		pod.Annotations[v1alpha1.AnnotationAvoids] = strings.Join(options.Avoid, ",")
	}

	return pod
}

// GracePeriodSeconds returns how long a pod may take to stop: the time for a switchover, for a clean shutdown of the
// server, and for the instance manager's own exit.
func (s Server) GracePeriodSeconds() int64 {
	const (
		managerExitSeconds       = 10
		defaultShutdownSeconds   = 60
		defaultSwitchoverSeconds = 30
	)

	shutdownSeconds := s.Spec.TerminationGracePeriodSeconds
	if shutdownSeconds == 0 {
		shutdownSeconds = defaultShutdownSeconds
	}

	if s.Group == nil {
		return shutdownSeconds + managerExitSeconds
	}

	preStop := s.Group.Spec.PreStopFailover
	if preStop.Enabled != nil && !*preStop.Enabled {
		return shutdownSeconds + managerExitSeconds
	}

	switchoverSeconds := int64(preStop.TimeoutSeconds)
	if switchoverSeconds == 0 {
		switchoverSeconds = defaultSwitchoverSeconds
	}

	return shutdownSeconds + switchoverSeconds + managerExitSeconds
}

// podAnnotations returns the annotations of a pod: the operator's defaults, overridden by spec.podAnnotations.
func (s Server) podAnnotations() map[string]string {
	// Keep the proxies of service meshes out. They break the mirroring and client protocols, which
	// negotiate TLS themselves.
	base := map[string]string{
		"sidecar.istio.io/inject":                 "false",
		"linkerd.io/inject":                       "disabled",
		"kubectl.kubernetes.io/default-container": v1alpha1.ContainerName,
	}
	if len(s.Replicas) > 1 {
		// Cluster Autoscaler does not remove a node with emptyDir volumes otherwise. The disruption
		// budget still limits its evictions.
		base[SafeToEvict] = "true"
	}

	return mergeMaps(base, s.Spec.PodAnnotations)
}

// initContainer returns the init container, which copies the instance manager's binary from the operator's image into a
// volume of the pod.
func (s Server) initContainer(options PodOptions) corev1.Container {
	return corev1.Container{
		Name:            v1alpha1.InitContainerName,
		Image:           options.OperatorImage,
		ImagePullPolicy: options.OperatorPullPolicy,
		// The image's entry point is the program itself.
		Args:            []string{"instance", "install", managerPath},
		VolumeMounts:    []corev1.VolumeMount{{Name: v1alpha1.VolumeController, MountPath: DirController}},
		Resources:       s.initResources(),
		SecurityContext: s.initSecurityContext(),
	}
}

// initResources returns the resources of the init container: the same as the server's, or small requests if the spec
// has none. The two containers never run together, so this costs nothing, and a quota or limit range that accepts one
// accepts both.
func (s Server) initResources() corev1.ResourceRequirements {
	resources := s.Spec.Resources
	if len(resources.Requests)+len(resources.Limits) > 0 {
		return corev1.ResourceRequirements{Requests: resources.Requests, Limits: resources.Limits}
	}

	return corev1.ResourceRequirements{Requests: corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("10m"),
		corev1.ResourceMemory: resource.MustParse("32Mi"),
	}}
}

// serverContainer returns the pod's main container. It runs the instance manager, which starts SQL Server.
func (s Server) serverContainer() corev1.Container {
	ports := []corev1.ContainerPort{containerPort(PortNameTDS, s.Port())}
	if s.Group != nil {
		ports = append(ports, containerPort(PortNameEndpoint, s.EndpointPort()))
	}

	ports = append(
		ports,
		containerPort(PortNameProbes, v1alpha1.PortProbes),
		containerPort(PortNameManager, v1alpha1.PortManager),
	)

	// The readiness probe queries SQL Server. Three failures take 15 s.
	readiness := httpProbe("/ready", 5, 6, 3)
	if len(s.Spec.Sidecars) > 0 {
		readiness.InitialDelaySeconds = readinessDelaySeconds
	}

	return corev1.Container{
		Name:            v1alpha1.ContainerName,
		Image:           s.Spec.Image,
		ImagePullPolicy: s.Spec.ImagePullPolicy,
		Command:         []string{managerPath},
		Args:            []string{"instance", "run", "--config", DirConfig + "/instance.json"},
		Env:             s.serverEnv(),
		EnvFrom:         s.envFrom(),
		Ports:           ports,
		Resources:       s.Spec.Resources,
		VolumeMounts:    append(standardMounts(), s.userMounts()...),
		// The numbers of a probe are its period and its timeout in seconds, and the failures that it tolerates.
		// The first start creates the system databases and may upgrade them, so allow 10 minutes.
		StartupProbe:             httpProbe("/startup", 5, 5, 120),
		LivenessProbe:            httpProbe("/live", 10, 5, 6),
		ReadinessProbe:           readiness,
		SecurityContext:          s.ServerSecurityContext(),
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
	}
}

func containerPort(name string, number int32) corev1.ContainerPort {
	return corev1.ContainerPort{Name: name, ContainerPort: number, Protocol: corev1.ProtocolTCP}
}

func httpProbe(path string, periodSeconds, timeoutSeconds, failures int32) *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{
			Path:   path,
			Port:   intstr.FromString(PortNameProbes),
			Scheme: corev1.URISchemeHTTP,
		}},
		PeriodSeconds:    periodSeconds,
		TimeoutSeconds:   timeoutSeconds,
		FailureThreshold: failures,
		SuccessThreshold: 1,
	}
}
