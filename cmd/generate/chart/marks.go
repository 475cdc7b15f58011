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
type scalar struct{ mark, expression, quoted string }

// scalars in the order in which they are replaced: the ends of names of cluster-wide
// objects come before the namespace that they hold.
var scalars = []scalar{
	{mark: "-" + markNamespace, expression: `include "kubectl-mssql.suffix" $`, quoted: ""},
	{mark: markNamespace, expression: "$.Release.Namespace", quoted: " | quote"},
	{mark: markWatched, expression: "$namespace", quoted: " | quote"},
	{mark: markImage, expression: `include "kubectl-mssql.image" $`, quoted: " | quote"},
	{mark: markPullPolicy, expression: "$.Values.image.pullPolicy", quoted: ""},
	{mark: markLogLevel, expression: "$.Values.logLevel", quoted: ""},
	{mark: markChart, expression: `include "kubectl-mssql.chart" $`, quoted: " | quote"},
	{mark: markService, expression: "$.Release.Service", quoted: ""},
	{mark: markVersion, expression: "$.Chart.AppVersion", quoted: " | quote"},
	{mark: fmt.Sprint(markReplicas), expression: "$.Values.replicas", quoted: ""},
}

// block is a key with a list, a map or a condition as its value; without the value the
// key is left out, as Render leaves it out.
type block struct {
	key   string
	value any
	mark  string
	// write gives the lines of the key at an indentation.
	write func(indent string) string
}

var blocks = []block{
	asValue("imagePullSecrets", []any{map[string]any{"name": markPullSecret}}),
	asValue("nodeSelector", map[string]any{markNodeLabel: "true"}),
	asValue("tolerations", []any{map[string]any{"key": markTaint, "operator": "Exists"}}),
	asValue("watchNamespaces", []any{markWatched}),
	{
		key:   "imagePullSecrets",
		value: []any{markPullSecret},
		mark:  markPrefix + "pull-secret-names",
		write: func(indent string) string {
			return "{{- with $.Values.imagePullSecrets }}\n" + indent + "imagePullSecrets:\n" +
				"{{- range . }}\n" + indent + "- {{ .name | quote }}\n{{- end }}\n{{- end }}\n"
		},
	},
	{
		key:   "namespaceSelector",
		value: map[string]any{"matchNames": []any{markWatched}},
		mark:  markPrefix + "namespace-selector",
		write: func(indent string) string {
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
		write: func(indent string) string {
			return "{{- if $.Values.networkPolicy }}\n" + indent + "networkPolicy: true\n{{- end }}\n"
		},
	},
	{
		key:   "monitoring",
		value: true,
		mark:  markPrefix + "monitoring",
		write: func(indent string) string {
			return "{{- if $.Values.monitoring }}\n" + indent + "monitoring: true\n{{- end }}\n"
		},
	},
}

// asValue returns the block for a key whose value is copied unchanged from the chart's value of the same name.
func asValue(key string, value any) block {
	return block{
		key:   key,
		value: value,
		mark:  markPrefix + "value-of-" + key,
		write: func(indent string) string {
			return fmt.Sprintf(
				"{{- with $.Values.%[1]s }}\n%[2]s%[1]s:\n%[2]s  {{- toYaml . | nindent %[3]d }}\n{{- end }}\n",
				key, indent, len(indent)+2,
			)
		},
	}
}

// labelManagedBy says Helm in a release, which is how install and check know whose it is.
const labelManagedBy = "app.kubernetes.io/managed-by"

// markBlocks puts the mark of a block in place of its value, wherever it stands.
func markBlocks(node any) any {
	switch n := node.(type) {
	case map[string]any:
		out := make(map[string]any, len(n))
		for k, v := range n {
			out[k] = markBlocks(v)
			if k == labelManagedBy && v == manifests.FieldManager {
				out[k] = markService
			}

			for _, b := range blocks {
				if b.key == k && reflect.DeepEqual(b.value, v) {
					out[k] = b.mark
				}
			}
		}

		return out
	case []any:
		out := make([]any, len(n))
		for i, v := range n {
			out[i] = markBlocks(v)
		}

		return out
	}

	return node
}
