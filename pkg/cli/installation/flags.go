package installation

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// Flags holds the installation options from the command line. A flag that is not set keeps the value of the existing
// installation.
type Flags struct {
	image, registry, pullPolicy, logLevel string
	pullSecrets, watch, tolerations       []string
	nodeSelector                          map[string]string
	replicas                              int32
	networkPolicy, monitoring             bool
	patchFiles                            []string

	set *pflag.FlagSet
}

// Add binds the flags.
func (f *Flags) Add(fl *pflag.FlagSet) {
	d := manifests.Default()
	f.set = fl
	fl.StringVar(&f.image, "image", d.Image, "Image of the operator")
	fl.StringVar(&f.registry, "registry", "",
		"Registry, with path, that mirrors the image: registry.example.com/mirror")
	fl.StringVar(&f.pullPolicy, "image-pull-policy", string(d.ImagePullPolicy),
		"Pull policy of the image: Always, IfNotPresent or Never")
	fl.StringSliceVar(&f.pullSecrets, "image-pull-secret", nil, "Secret to pull the image with")
	fl.Int32Var(&f.replicas, "replicas", d.Replicas, "Number of controllers; one is active, the others stand by")
	fl.StringSliceVar(&f.watch, "watch-namespaces", nil,
		"Watch only these namespaces, with Roles instead of a ClusterRole; an empty value means all")
	fl.StringVar(&f.logLevel, "log-level", d.LogLevel, "Log level: debug, info, warn or error")
	fl.StringToStringVar(&f.nodeSelector, "node-selector", nil, "Labels of the nodes that the controllers can run on")
	fl.StringSliceVar(&f.tolerations, "tolerations", nil,
		"Taints that the controllers tolerate: key, key=value, key:Effect or key=value:Effect")
	fl.BoolVar(&f.networkPolicy, "network-policy", false,
		"Create a NetworkPolicy that allows only health checks and metrics")
	fl.BoolVar(&f.monitoring, "monitoring", false,
		"Create PodMonitors, alerts and Grafana dashboards; needs the Prometheus operator")
	fl.StringArrayVar(&f.patchFiles, "patch", nil,
		"File with strategic merge patches for the manifests; can be repeated")
}

// Given reports whether the command line has a flag.
func (f *Flags) Given(name string) bool { return f.set.Changed(name) }

// Flag is an option as the command line has it.
type Flag struct{ Name, Value string }

func (f Flag) String() string { return "--" + f.Name + "=" + f.Value }

// AsFlags returns the options that differ from their defaults. The names of the files with patches are not stored.
func AsFlags(o manifests.Options) []Flag {
	var out []Flag
	defaults := allFlags(manifests.Default())
	for i, f := range allFlags(o) {
		if f != defaults[i] {
			out = append(out, f)
		}
	}

	return out
}

func allFlags(o manifests.Options) []Flag {
	var tolerations []string
	for _, t := range o.Tolerations {
		text := strings.TrimSuffix(cmp.Or(t.Key, "*")+"="+t.Value, "=")
		tolerations = append(tolerations, strings.TrimSuffix(text+":"+string(t.Effect), ":"))
	}

	patch := ""
	if len(o.Patches) > 0 {
		patch = "FILE"
	}

	return []Flag{
		{Name: "image", Value: o.Image},
		{Name: "image-pull-policy", Value: string(o.ImagePullPolicy)},
		{Name: "image-pull-secret", Value: strings.Join(o.ImagePullSecrets, ",")},
		{Name: "replicas", Value: strconv.Itoa(int(o.Replicas))},
		{Name: "watch-namespaces", Value: strings.Join(o.WatchNamespaces, ",")},
		{Name: "log-level", Value: o.LogLevel},
		{Name: "node-selector", Value: labels.Set(o.NodeSelector).String()},
		{Name: "tolerations", Value: strings.Join(tolerations, ",")},
		{Name: "network-policy", Value: strconv.FormatBool(o.NetworkPolicy)},
		{Name: "monitoring", Value: strconv.FormatBool(o.Monitoring)},
		{Name: "patch", Value: patch},
	}
}

// Apply overwrites the options with the flags that were set.
func (f *Flags) Apply(o *manifests.Options) error {
	given := f.Given
	if given("image") {
		o.Image = f.image
	}

	if given("registry") {
		if f.registry == "" || strings.Contains(f.registry, "://") {
			return exit.Errorf(exit.Usage, "write it as registry.example.com/mirror",
				"%q is not a registry", f.registry)
		}

		o.SetRegistry(f.registry)
	}

	if given("image-pull-policy") {
		o.ImagePullPolicy = corev1.PullPolicy(f.pullPolicy)
	}

	if given("image-pull-secret") {
		o.ImagePullSecrets = f.pullSecrets
	}

	if given("replicas") {
		o.Replicas = f.replicas
	}

	if given("watch-namespaces") {
		o.WatchNamespaces = f.watch
	}

	if given("log-level") {
		o.LogLevel = f.logLevel
	}

	if given("node-selector") {
		o.NodeSelector = f.nodeSelector
	}

	if given("tolerations") {
		o.Tolerations = nil
		for _, text := range f.tolerations {
			t, err := ParseToleration(text)
			if err != nil {
				return err
			}

			o.Tolerations = append(o.Tolerations, t)
		}
	}

	if given("network-policy") {
		o.NetworkPolicy = f.networkPolicy
	}

	if given("monitoring") {
		o.Monitoring = f.monitoring
	}

	if given("patch") {
		o.Patches = nil
		for _, path := range f.patchFiles {
			b, err := os.ReadFile(path)
			if err != nil {
				return exit.With(exit.Usage, "", fmt.Errorf("read the patch: %w", err))
			}

			text, err := textfile.Decode(path, b, "")
			if err != nil {
				return exit.With(exit.Usage, "save the file as UTF-8", err)
			}

			patches, err := manifests.SplitPatches([]byte(text))
			if err != nil {
				return exit.With(exit.Usage, "", fmt.Errorf("%s: %w", path, err))
			}

			if len(patches) == 0 {
				return exit.Errorf(exit.Usage, "", "%s contains no patch", path)
			}

			o.Patches = append(o.Patches, patches...)
		}
	}

	return Validate(o)
}

// Validate refuses options that cannot work.
func Validate(o *manifests.Options) error {
	switch o.ImagePullPolicy {
	case corev1.PullAlways, corev1.PullIfNotPresent, corev1.PullNever:
	default:
		return exit.Errorf(exit.Usage, "use Always, IfNotPresent or Never",
			"unknown image pull policy %q", o.ImagePullPolicy)
	}

	switch o.LogLevel {
	case "debug", "info", "warn", "error":
	default:
		return exit.Errorf(exit.Usage, "use debug, info, warn or error", "unknown log level %q", o.LogLevel)
	}

	if o.Replicas < 1 || o.Replicas > 9 {
		return exit.Errorf(exit.Usage, "use 1 to 9", "--replicas must be 1 to 9, got %d", o.Replicas)
	}

	for _, ns := range append([]string{o.Namespace}, o.WatchNamespaces...) {
		if errs := validation.IsDNS1123Label(ns); len(errs) > 0 {
			return exit.Errorf(exit.Usage, "", "%q is not a valid namespace: %s", ns, errs[0])
		}
	}

	if _, err := manifests.Render(*o); err != nil {
		return exit.With(exit.Usage, "", err)
	}

	return nil
}

// ParseToleration reads key, key=value, key:Effect, key=value:Effect; "*" tolerates all.
func ParseToleration(text string) (corev1.Toleration, error) {
	key, effect, hasEffect := strings.Cut(text, ":")

	key, value, hasValue := strings.Cut(key, "=")
	t := corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists}
	if hasValue {
		t.Operator = corev1.TolerationOpEqual
		t.Value = value
	}

	if key == "*" && !hasValue {
		t.Key = ""
	}

	bad := func(why string) error {
		return exit.Errorf(exit.Usage, "write key, key=value, key:Effect or key=value:Effect",
			"toleration %q: %s", text, why)
	}
	if t.Key != "" {
		if errs := validation.IsQualifiedName(t.Key); len(errs) > 0 {
			return t, bad(errs[0])
		}
	} else if key != "*" || hasValue {
		return t, bad("it has no key")
	}

	if errs := validation.IsValidLabelValue(value); len(errs) > 0 {
		return t, bad(errs[0])
	}

	if hasEffect {
		switch e := corev1.TaintEffect(effect); e {
		case corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute:
			t.Effect = e
		default:
			return t, bad("the effect must be NoSchedule, PreferNoSchedule or NoExecute")
		}
	}

	return t, nil
}
