package workload

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestPodsThatDoNotComeUpAreExplained(t *testing.T) {
	t.Parallel()
	waitingFor := func(container, reason, message string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.NodeName = "n"
			p.Spec.Containers = []corev1.Container{{Name: "mssql", Image: "example.com/mssql:nope"}}
			p.Spec.InitContainers = []corev1.Container{{Name: "controller", Image: "example.com/operator:nope"}}
			c := corev1.ContainerStatus{Name: container, RestartCount: 4, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}
			if container == "mssql" {
				p.Status.ContainerStatuses = []corev1.ContainerStatus{c}
			} else {
				p.Status.InitContainerStatuses = []corev1.ContainerStatus{c}
			}
		}
	}
	lastEnd := func(text string, exit int32, reason string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: exit, Reason: reason, Message: text}
		}
	}
	for name, c := range map[string]struct {
		pod    *corev1.Pod
		reason string
		words  []string
	}{
		"all is well":          {testPod("a", "n", running), "", nil},
		"waits for its volume": {testPod("a", ""), "", nil},
		"no node": {testPod("a", "", func(p *corev1.Pod) {
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable", Message: "0/2 nodes are available: 2 Insufficient memory."}}
		}), v1alpha1.ReasonUnschedulable, []string{"Insufficient memory", "resources"}},
		"no volume": {testPod("a", "", func(p *corev1.Pod) {
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable",
				Message: "0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims. preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling."}}
		}), v1alpha1.ReasonVolumePending, []string{"PVC data-shop-0 has no volume yet. ", "kubectl get storageclass"}},
		"one of several volumes is missing": {testPod("a", "", func(p *corev1.Pod) {
			for _, name := range []string{"data-shop-0", "log-shop-0"} {
				p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}}})
			}
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable",
				Message: "0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims."}}
		}), v1alpha1.ReasonVolumePending, []string{"one of its PVCs has no volume yet. ", "kubectl describe pvc data-shop-0 log-shop-0 -n "}},
		"image missing":            {testPod("a", "n", waitingFor("mssql", "ImagePullBackOff", "not found")), v1alpha1.ReasonImagePullFailed, []string{"example.com/mssql:nope", "not found. Check spec.image, ", "spec.imagePullSecrets names a Secret in namespace "}},
		"operator's image missing": {testPod("a", "n", waitingFor("controller", "ErrImagePull", "not found")), v1alpha1.ReasonImagePullFailed, []string{"example.com/operator:nope", "--operator-image"}},
		"configuration":            {testPod("a", "n", waitingFor("mssql", "CreateContainerConfigError", `secret "x" not found`)), v1alpha1.ReasonContainerConfigError, []string{`secret "x" not found`}},
		"server ends": {testPod("a", "n", waitingFor("mssql", "CrashLoopBackOff", "back-off"), lastEnd("line 1\nsqlservr: This program requires a machine with at least 2000 megabytes of memory.\n", 1, "Error")),
			v1alpha1.ReasonServerDoesNotStart, []string{"at least 2000 megabytes", "4 times", "exit code 1"}},
		"killed for memory": {testPod("a", "n", waitingFor("mssql", "CrashLoopBackOff", "back-off"), lastEnd("", 137, "OOMKilled")),
			v1alpha1.ReasonServerDoesNotStart, []string{"resources.limits.memory"}},
	} {
		p := Diagnose(c.pod)
		if c.reason == "" {
			if p != nil {
				t.Errorf("%s: %+v", name, p)
			}
			continue
		}
		if p == nil || p.Reason != c.reason {
			t.Errorf("%s: %+v", name, p)
			continue
		}
		for _, w := range c.words {
			if !strings.Contains(p.Message, w) {
				t.Errorf("%s: %q is missing in %q", name, w, p.Message)
			}
		}
	}
}

// After SQL Server has ended its manager still writes lines of its own, and the first line of
// what the kubelet keeps is cut.
func TestWhyAServerDoesNotStartIsShownInItsOwnWords(t *testing.T) {
	t.Parallel()
	const (
		cut     = `onent":"instance-manager","pid":12}` + "\n"
		started = `{"time":"2026-04-05T06:07:08.1Z","level":"INFO","msg":"Server started","component":"instance-manager","pid":12}` + "\n"
		ended   = `{"time":"2026-04-05T06:07:09.1Z","level":"ERROR","msg":"Server ended by itself","component":"instance-manager"}` + "\n"
		memory  = "sqlservr: This program requires a machine with at least 2000 megabytes of memory. This one has 512.\n"
	)
	for name, c := range map[string]struct {
		log         string
		want, never []string
	}{
		"too little memory": {cut + started + memory + strings.Repeat(ended, 5) + "error: sqlservr exited with code 1",
			[]string{"This one has 512.", "resources.limits.memory"}, []string{"instance-manager", "Server ended", "error:"}},
		"an unknown reason": {started + "first\nsecond\n" + ended + "error: sqlservr exited with code 1", []string{"exit code 1: first | second"}, []string{"{", "exited with"}},
		"the node lacks something": {started + "Fatal error 11\n" + ended + "error: sqlservr exited with code 1: the node has no AVX: use another one",
			[]string{"Fatal error 11. the node has no AVX: use another one"}, []string{"{", "exited with"}},
		"killed by the manager": {started + "Recovery is complete.\n" + ended + "error: sqlservr was killed: it did not stop within 1m", []string{"sqlservr was killed: it did not stop within 1m"}, []string{"Recovery"}},
		"never started":         {started + "error: lock /data: it is in use", []string{"lock /data: it is in use"}, []string{"{"}},
		"only the manager":      {started + ended, []string{"see the log of the pod"}, []string{"{"}},
	} {
		pod := testPod("a", "n", func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{
				Name: "mssql", RestartCount: 4,
				State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
				LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: c.log}},
			}}
		})
		p := Diagnose(pod)
		if p == nil {
			t.Errorf("%s: nothing is said", name)
			continue
		}
		for _, w := range c.want {
			if !strings.Contains(p.Message, w) {
				t.Errorf("%s: %q is missing in %q", name, w, p.Message)
			}
		}
		for _, w := range c.never {
			if strings.Contains(p.Message, w) {
				t.Errorf("%s: %q stands in %q", name, w, p.Message)
			}
		}
	}
}

func TestLastWordsAreShortHoweverLongTheLog(t *testing.T) {
	t.Parallel()
	if got := lastWords(strings.Repeat("a long line ü\n", 1000)); len(got) > 420 {
		t.Errorf("%d bytes", len(got))
	}
}
