package manifests

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// The kinds of the Prometheus operator that monitoring is made of.
const (
	monitoringGroup = "monitoring.coreos.com"
	monitoringAPI   = monitoringGroup + "/v1"
)

// MonitoringKinds are the kinds that a cluster must know for Options.Monitoring.
func MonitoringKinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		{Group: monitoringGroup, Version: "v1", Kind: "PodMonitor"},
		{Group: monitoringGroup, Version: "v1", Kind: "PrometheusRule"},
	}
}

// instancePort is the port of the instance managers' metrics (docs/internals/instance-manager.md). Their pods do not
// declare it, so the PodMonitor selects a declared port and then rewrites the address to this one.
const instancePort = 8080

// monitoringObjects returns the PodMonitors for the controllers and the instance managers, and the alerting rules.
func monitoringObjects(o Options) []*unstructured.Unstructured {
	return []*unstructured.Unstructured{controllerPodMonitor(o), serverPodMonitor(o), newPrometheusRule(o)}
}

// serverPodMonitor returns the PodMonitor with which Prometheus scrapes the instance managers. Their pods do not
// declare the metrics port, so it selects the port tds and rewrites the address.
func serverPodMonitor(o Options) *unstructured.Unstructured {
	servers := map[string]any{
		"matchLabels": map[string]any{v1alpha1.LabelName: v1alpha1.AppName},
		"matchExpressions": []any{
			map[string]any{"key": v1alpha1.LabelReplica, "operator": "Exists"},
			// The temporary server of a restore test must raise no alert.
			map[string]any{"key": v1alpha1.LabelRestoreTestOf, "operator": "DoesNotExist"},
		},
	}
	instances := newPodMonitor(o, Name+"-instances", servers, map[string]any{
		"port":     "tds",
		"path":     "/metrics",
		"interval": "15s",
		"relabelings": []any{
			relabelAddress("([^:]+)", fmt.Sprintf("${1}:%d", instancePort)),   // IPv4
			relabelAddress("(.*:.*)", fmt.Sprintf("[${1}]:%d", instancePort)), // IPv6
		},
	})
	spec, _ := instances.Object["spec"].(map[string]any)
	spec["namespaceSelector"] = watchedSelector(o)

	return instances
}

// controllerPodMonitor returns the PodMonitor with which Prometheus scrapes the operator's pods.
func controllerPodMonitor(o Options) *unstructured.Unstructured {
	controllers := map[string]any{}
	for k, v := range controllerSelector() {
		controllers[k] = v
	}

	return newPodMonitor(o, Name, map[string]any{"matchLabels": controllers}, map[string]any{
		"port":     "metrics",
		"path":     "/metrics",
		"interval": "15s",
		// The label namespace names the group's namespace. Prometheus must not replace it with the pod's.
		"honorLabels": true,
	})
}

// watchedSelector selects the namespaces of this installation, so that two installations do not scrape a server twice.
func watchedSelector(o Options) map[string]any {
	if len(o.WatchNamespaces) == 0 {
		return map[string]any{"any": true}
	}

	var names []any
	for _, ns := range o.watchedNamespaces() {
		names = append(names, ns)
	}

	return map[string]any{"matchNames": names}
}

// relabelAddress returns the rule that sets the scrape address to replacement if the pod's IP address matches regex.
func relabelAddress(regex, replacement string) map[string]any {
	return map[string]any{
		"action":       "replace",
		"sourceLabels": []any{"__meta_kubernetes_pod_ip"},
		"regex":        regex,
		"targetLabel":  "__address__",
		"replacement":  replacement,
	}
}

func monitoringObject(o Options, kind, name string, spec map[string]any) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"apiVersion": monitoringAPI, "kind": kind, "spec": spec}}
	u.SetName(name)
	u.SetNamespace(o.Namespace)
	u.SetLabels(installationLabels(o))

	return u
}

func newPodMonitor(o Options, name string, podSelector, endpoint map[string]any) *unstructured.Unstructured {
	return monitoringObject(o, "PodMonitor", name, map[string]any{
		"selector":            podSelector,
		"podMetricsEndpoints": []any{endpoint},
	})
}
