package desired

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// Template holds the settings of a spec that can keep a pod from starting, and in which the pods of one group may
// differ. It is stored in status.template.proven.
type Template struct {
	Image         string                            `json:"image"`
	ProductKey    *v1alpha1.SecretKeyRef            `json:"productKeySecretRef,omitempty"`
	MSSQLConf     map[string]string                 `json:"mssqlConf,omitempty"`
	Resources     corev1.ResourceRequirements       `json:"resources"`
	Timezone      string                            `json:"timezone,omitempty"`
	Env           []corev1.EnvVar                   `json:"additionalEnvVars,omitempty"`
	NodeSelector  map[string]string                 `json:"nodeSelector,omitempty"`
	Tolerations   []corev1.Toleration               `json:"tolerations,omitempty"`
	Affinity      *corev1.Affinity                  `json:"affinity,omitempty"`
	Spread        []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`
	PriorityClass string                            `json:"priorityClassName,omitempty"`
	v1alpha1.PodSettings
}

// Template returns the template of the spec.
func (s Server) Template() Template {
	template := Template{
		Image:         s.Spec.Image,
		ProductKey:    s.Spec.ProductKeySecretRef,
		MSSQLConf:     s.Spec.MSSQLConf,
		Resources:     s.Spec.Resources,
		Timezone:      s.Spec.Timezone,
		Env:           s.Spec.AdditionalEnvVars,
		NodeSelector:  s.Spec.NodeSelector,
		Tolerations:   s.Spec.Tolerations,
		Affinity:      s.Spec.Affinity,
		Spread:        s.Spec.TopologySpreadConstraints,
		PriorityClass: s.Spec.PriorityClassName,
		PodSettings:   s.Spec.PodSettings,
	}
	template.ServiceAccount = nil // all pods share one account

	return template
}

// WithTemplate returns the server with the settings of another template in its spec.
func (s Server) WithTemplate(template Template) Server {
	spec := *s.Spec
	spec.Image = template.Image
	spec.ProductKeySecretRef = template.ProductKey
	spec.MSSQLConf = template.MSSQLConf
	spec.Resources = template.Resources
	spec.Timezone = template.Timezone
	spec.AdditionalEnvVars = template.Env
	spec.NodeSelector = template.NodeSelector
	spec.Tolerations = template.Tolerations
	spec.Affinity = template.Affinity
	spec.TopologySpreadConstraints = template.Spread
	spec.PriorityClassName = template.PriorityClass
	spec.PodSettings = template.PodSettings
	spec.ServiceAccount = s.Spec.ServiceAccount
	s.Spec = &spec

	return s
}

// PossibleTemplatesOf returns the templates that a pod may have been built from, if the spec has since changed in the
// usual ways. The pod itself does not tell, because admission changes it; only its digest confirms one of them.
func (s Server) PossibleTemplatesOf(pod *corev1.Pod) []Template {
	templates := []Template{s.Template()}

	usersSelector := maps.Clone(pod.Spec.NodeSelector)
	delete(usersSelector, corev1.LabelArchStable)

	for _, takeBack := range []func(*Template){
		func(t *Template) { t.Resources = pod.Spec.Containers[0].Resources },
		func(t *Template) { t.NodeSelector = usersSelector },
		func(t *Template) { t.Affinity = nil },
		func(t *Template) { t.EnvFrom = nil },
		func(t *Template) { t.Sidecars = nil },
	} {
		for _, template := range templates {
			takeBack(&template)
			templates = append(templates, template)
		}
	}

	return templates
}

// pinServerSettings makes a pod's server start with the settings and the memory limit of this spec. The configuration
// file, which all pods share, has those of the newest spec, which may be untried or meant for a pod of another size.
func (s Server) pinServerSettings(server *corev1.Container, options PodOptions) {
	settings, _ := config.UsableSettings(s.Spec.MSSQLConf)
	if options.ForceEncryption {
		ofSpec := settings
		settings = map[string]string{config.SettingForceEncryption: "1"}
		maps.Copy(settings, ofSpec)
	}

	text, _ := json.Marshal(settings) // A map of strings always encodes.
	// The kubelet expands $(NAME) in arguments, and reads $$ as $.
	escaped := strings.ReplaceAll(string(text), "$", "$$")

	server.Args = append(server.Args,
		"--mssql-conf", escaped, "--memory-limit-mb", strconv.FormatInt(s.MemoryLimitMB(), 10))
}

// HasEncryptionSetting reports whether a pod pins network.forceencryption, to any value.
func HasEncryptionSetting(pod *corev1.Pod) bool {
	hasSetting := func(arg string) bool { return strings.Contains(arg, `"`+config.SettingForceEncryption+`":`) }

	return slices.ContainsFunc(pod.Spec.Containers, func(container corev1.Container) bool {
		return container.Name == v1alpha1.ContainerName && slices.ContainsFunc(container.Args, hasSetting)
	})
}

// AddNameServerCheck keeps a pod from starting if it has other name servers than the proven pod, and they do not know
// the cluster. It could become a synchronized secondary without them, and fail only after the rollout's switchover.
func AddNameServerCheck(pod, proven *corev1.Pod) {
	isUnchanged := pod.Spec.DNSPolicy == proven.Spec.DNSPolicy &&
		equality.Semantic.DeepEqual(pod.Spec.DNSConfig, proven.Spec.DNSConfig)
	if isUnchanged || pod.Spec.DNSPolicy != corev1.DNSNone {
		return
	}

	// Every cluster has this Service, and its name needs the same search domain as those of the replicas.
	installer := &pod.Spec.InitContainers[0]
	installer.Args = append(installer.Args, "--resolve", "kubernetes.default.svc")
	installer.TerminationMessagePolicy = corev1.TerminationMessageFallbackToLogsOnError
}
