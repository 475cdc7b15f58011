package monitoring

import (
	"net"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// podMonitor has the fields of a PodMonitor's spec that the product sets.
type podMonitor struct {
	Selector            metav1.LabelSelector
	NamespaceSelector   struct{ Any bool }
	PodMetricsEndpoints []struct {
		Port, Path, Interval string
		HonorLabels          bool
		Relabelings          []struct {
			Action, Regex, TargetLabel, Replacement string
			SourceLabels                            []string
		}
	}
}

// Job is a scrape_config of Prometheus.
type Job struct {
	Name        string       `json:"job_name"`
	Path        string       `json:"metrics_path"`
	Interval    string       `json:"scrape_interval"`
	HonorLabels bool         `json:"honor_labels"`
	Targets     []target     `json:"static_configs"`
	Relabelings []relabeling `json:"relabel_configs"`
}

type target struct {
	Addresses []string          `json:"targets"`
	Labels    map[string]string `json:"labels"`
}

type relabeling struct {
	Action       string   `json:"action"`
	Regex        string   `json:"regex"`
	TargetLabel  string   `json:"target_label"`
	Replacement  string   `json:"replacement"`
	SourceLabels []string `json:"source_labels"`
}

// Jobs translates the PodMonitors for these pods, with the target labels that the Prometheus operator sets.
func (i Installation) Jobs(t *testing.T, pods []corev1.Pod) []Job {
	t.Helper()

	var jobs []Job
	for _, u := range i {
		if u.GetKind() != "PodMonitor" {
			continue
		}

		m := decode[podMonitor](t, specOf(t, u))
		selected, err := metav1.LabelSelectorAsSelector(&m.Selector)
		if err != nil {
			t.Fatal(err)
		}

		for _, e := range m.PodMetricsEndpoints {
			job := Job{
				Name:        u.GetNamespace() + "/" + u.GetName(),
				Path:        e.Path,
				Interval:    e.Interval,
				HonorLabels: e.HonorLabels,
			}
			for _, r := range e.Relabelings {
				job.Relabelings = append(job.Relabelings, relabeling(r))
			}

			for _, p := range pods {
				if (m.NamespaceSelector.Any || p.Namespace == u.GetNamespace()) &&
					selected.Matches(labels.Set(p.Labels)) {
					job.Targets = append(job.Targets, targetsOf(p, e.Port)...)
				}
			}

			jobs = append(jobs, job)
		}
	}

	return jobs
}

// targetsOf returns a target for each container of a pod that declares the port.
func targetsOf(p corev1.Pod, port string) []target {
	var out []target
	for _, c := range p.Spec.Containers {
		for _, declared := range c.Ports {
			if declared.Name == port && p.Status.PodIP != "" {
				out = append(out, target{
					Addresses: []string{net.JoinHostPort(p.Status.PodIP, strconv.Itoa(int(declared.ContainerPort)))},
					Labels: map[string]string{
						"namespace":                p.Namespace,
						"pod":                      p.Name,
						"container":                c.Name,
						"endpoint":                 port,
						"__meta_kubernetes_pod_ip": p.Status.PodIP,
					},
				})
			}
		}
	}

	return out
}
