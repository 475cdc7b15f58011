package chart

import (
	"fmt"
	"reflect"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Marks are values that nothing else has. They start alike, so that one that was
// forgotten is found.
const (
	markPrefix     = "chart-mark-"
	markNamespace  = markPrefix + "namespace"
	markImage      = markPrefix + "image"
	markPullPolicy = markPrefix + "pull-policy"
	markPullSecret = markPrefix + "pull-secret"
	markLogLevel   = markPrefix + "log-level"
	markWatched    = markPrefix + "watched"
	markNodeLabel  = markPrefix + "node-label"
	markTaint      = markPrefix + "taint"
	markChart      = markPrefix + "chart"
	markVersion    = markPrefix + "version"
	markService    = markPrefix + "service"
	markReplicas   = 918273645
)

// markedOptions returns installation options in which every value is a mark: a unique placeholder that is later
// replaced with a Helm expression.
func markedOptions() manifests.Options {
	return manifests.Options{
		Namespace:        markNamespace,
		Image:            markImage,
		ImagePullPolicy:  markPullPolicy,
		ImagePullSecrets: []string{markPullSecret},
		Replicas:         markReplicas,
		WatchNamespaces:  []string{markWatched},
		LogLevel:         markLogLevel,
		NodeSelector:     map[string]string{markNodeLabel: "true"},
		Tolerations:      []corev1.Toleration{{Key: markTaint, Operator: corev1.TolerationOpExists}},
		NetworkPolicy:    true,
		Monitoring:       true,
	}
}

// scalar is a mark within a line. An expression that is a whole value is quoted: a
// namespace may consist of digits.
type scalar struct{ mark, expression, quoteFilter string }

// scalars in the order in which they are replaced: the ends of names of cluster-wide
// objects come before the namespace that they hold.
var scalars = []scalar{
	{mark: "-" + markNamespace, expression: `include "kubectl-mssql.suffix" $`, quoteFilter: ""},
	{mark: markNamespace, expression: "$.Release.Namespace", quoteFilter: " | quote"},
	{mark: markWatched, expression: "$namespace", quoteFilter: " | quote"},
	{mark: markImage, expression: `include "kubectl-mssql.image" $`, quoteFilter: " | quote"},
	{mark: markPullPolicy, expression: "$.Values.image.pullPolicy", quoteFilter: ""},
	{mark: markLogLevel, expression: "$.Values.logLevel", quoteFilter: ""},
	{mark: markChart, expression: `include "kubectl-mssql.chart" $`, quoteFilter: " | quote"},
	{mark: markService, expression: "$.Release.Service", quoteFilter: ""},
	{mark: markVersion, expression: "$.Chart.AppVersion", quoteFilter: " | quote"},
	{mark: fmt.Sprint(markReplicas), expression: "$.Values.replicas", quoteFilter: ""},
}

// block is a key with a list, a map or a condition as its value; without the value the
// key is left out, as Render leaves it out.
type block struct {
	key   string
	value any
	mark  string
	// helmLines gives the lines of the key at an indentation.
	helmLines func(indent string) string
}

var blocks = []block{
	copiedValueBlock("imagePullSecrets", []any{map[string]any{"name": markPullSecret}}),
	copiedValueBlock("nodeSelector", map[string]any{markNodeLabel: "true"}),
	copiedValueBlock("tolerations", []any{map[string]any{"key": markTaint, "operator": "Exists"}}),
	copiedValueBlock("watchNamespaces", []any{markWatched}),
	{
		key:   "imagePullSecrets",
		value: []any{markPullSecret},
		mark:  markPrefix + "pull-secret-names",
		helmLines: func(indent string) string {
			return "{{- with $.Values.imagePullSecrets }}\n" + indent + "imagePullSecrets:\n" +
				"{{- range . }}\n" + indent + "- {{ .name | quote }}\n{{- end }}\n{{- end }}\n"
		},
	},
	{
		key:   "namespaceSelector",
		value: map[string]any{"matchNames": []any{markWatched}},
		mark:  markPrefix + "namespace-selector",
		helmLines: func(indent string) string {
			return indent + "namespaceSelector:\n{{- with $.Values.watchNamespaces }}\n" + indent + "  matchNames:\n" +
				"{{- range uniq (sortAlpha .) }}\n" + indent + "  - {{ . | quote }}\n{{- end }}\n{{- else }}\n" +
				indent +
				"  any: true\n{{- end }}\n"
		},
	},
	{
		key:   "networkPolicy",
		value: true,
		mark:  markPrefix + "network-policy",
		helmLines: func(indent string) string {
			return "{{- if $.Values.networkPolicy }}\n" + indent + "networkPolicy: true\n{{- end }}\n"
		},
	},
	{
		key:   "monitoring",
		value: true,
		mark:  markPrefix + "monitoring",
		helmLines: func(indent string) string {
			return "{{- if $.Values.monitoring }}\n" + indent + "monitoring: true\n{{- end }}\n"
		},
	},
}

// copiedValueBlock returns the rule for a YAML key that Helm fills from the chart's value of the same name, and omits
// if that is empty. value is the placeholder by which the key is recognized in the rendered manifests.
func copiedValueBlock(key string, value any) block {
	return block{
		key:   key,
		value: value,
		mark:  markPrefix + "value-of-" + key,
		helmLines: func(indent string) string {
			return fmt.Sprintf(
				"{{- with $.Values.%[1]s }}\n%[2]s%[1]s:\n%[2]s  {{- toYaml . | nindent %[3]d }}\n{{- end }}\n",
				key, indent, len(indent)+2,
			)
		},
	}
}

// labelManagedBy says Helm in a release, which is how install and check know whose it is.
const labelManagedBy = "app.kubernetes.io/managed-by"

// markBlocks returns a copy of a decoded YAML value in which placeholders (marks) replace the lists, maps and switches
// that Helm must fill in. A mark fits on one line, so that a later step can replace that line with a Helm block.
func markBlocks(node any) any {
	switch typed := node.(type) {
	case map[string]any:
		out := make(map[string]any, len(typed))
		for key, child := range typed {
			out[key] = markBlocks(child)
			// In a Helm release, this label must name Helm instead of the plugin.
			if key == labelManagedBy && child == manifests.FieldManager {
				out[key] = markService
			}

			for _, b := range blocks {
				if b.key == key && reflect.DeepEqual(b.value, child) {
					out[key] = b.mark
				}
			}
		}

		return out
	case []any:
		out := make([]any, len(typed))
		for i, child := range typed {
			out[i] = markBlocks(child)
		}

		return out
	}

	return node
}
