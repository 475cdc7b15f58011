package images

import (
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// schedulingTimeout is how long a probe pod can wait for a node. A full cluster must not block a change.
const schedulingTimeout = time.Minute

// Finding is what a probe pod has found out about an image.
type Finding struct {
	// Pod is the name of the probe pod, or "" if none can be created now.
	Pod string
	// PullFailure is why the image cannot be pulled. The kubelet keeps trying.
	PullFailure string
	// Done is true if the probe has ended, with or without a result.
	Done bool
	// Version is that of SQL Server in the image. NoServer is true if the image has none. With neither,
	// Unchecked says why.
	Version   string
	NoServer  bool
	Unchecked string
}

var productVersion = regexp.MustCompile(`^\d+(\.\d+){3}$`)

// Read returns what the probe pod has found out so far.
func Read(pod *corev1.Pod, now time.Time) Finding {
	f := Finding{Pod: pod.Name}
	said := ""
	for _, c := range pod.Status.ContainerStatuses {
		if t := c.State.Terminated; t != nil && c.Name == v1alpha1.ContainerName {
			f.Done = true
			said = strings.TrimSpace(t.Message)
		}
	}

	trouble := workload.Diagnose(pod)
	switch {
	case productVersion.MatchString(said):
		f.Version = said
	case said == config.NoServer:
		f.NoServer = true
	case f.Done || pod.Status.Phase == corev1.PodFailed:
		f.Done = true
		f.Unchecked = "its version cannot be read"
	case trouble != nil && trouble.Reason == v1alpha1.ReasonImagePullFailed:
		f.PullFailure = trouble.Message
	case now.Sub(pod.CreationTimestamp.Time) < schedulingTimeout:
	case pod.Spec.NodeName == "":
		f.Done = true
		f.Unchecked = "no node has room for pod " + pod.Name
	case trouble != nil:
		f.Done = true
		f.Unchecked = trouble.Message
	}

	return f
}

// Of returns the image that the operator has asked for in a pod, or "" for nil.
func Of(pod *corev1.Pod) string {
	if pod == nil {
		return ""
	}

	if image := pod.Annotations[v1alpha1.AnnotationImage]; image != "" {
		return image
	}

	for _, c := range pod.Spec.Containers {
		if c.Name == v1alpha1.ContainerName {
			return c.Image
		}
	}

	return ""
}
