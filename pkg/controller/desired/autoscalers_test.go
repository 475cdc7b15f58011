package desired

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestAnnotateForAutoscalers_FollowsTheSizeAndYieldsToTheUser(t *testing.T) {
	t.Parallel()
	sized := func(replicas int) Server {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		g.Name = "shop"
		g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, replicas)

		return For(g)
	}
	pod := sized(3).Pod("shop-0", PodOptions{})
	want := func(when string, replicas int, safeToEvict, doNotDisrupt string) {
		t.Helper()

		for range 2 {
			sized(replicas).AnnotateForAutoscalers(&pod.ObjectMeta)

			if pod.Annotations[SafeToEvict] != safeToEvict || pod.Annotations[DoNotDisrupt] != doNotDisrupt {
				t.Errorf("%s: %v", when, pod.Annotations)
			}
		}
	}
	want("shrunk", 1, "false", "true")
	want("grown", 2, "true", "")
	pod.Annotations[DoNotDisrupt] = "true"
	want("shrunk with the user's annotation", 1, "false", "true")
	want("grown with it", 3, "true", "true")

	pod = sized(1).Pod("shop-0", PodOptions{})
	pod.Annotations[SafeToEvict] = "true"
	delete(pod.Annotations, DoNotDisrupt)
	want("changed on the pod", 1, "true", "")
}

func TestAnnotateForAutoscalers_ARunningPodFollowsTheSpec(t *testing.T) {
	t.Parallel()

	server := func(replicas int, annotations map[string]string) Server {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		g.Name = "shop"
		g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, replicas)
		g.Spec.PodAnnotations = annotations

		return For(g)
	}

	var servers []Server
	for _, replicas := range []int{1, 3} {
		for _, annotations := range []map[string]string{
			nil,
			{SafeToEvict: "false"},
			{DoNotDisrupt: "true"},
			{SafeToEvict: "false", DoNotDisrupt: "true"},
			{SafeToEvict: "true", DoNotDisrupt: "false"},
		} {
			servers = append(servers, server(replicas, annotations))
		}
	}

	for _, before := range servers {
		for _, after := range servers {
			running := before.Pod("shop-0", PodOptions{})
			want := after.Pod("shop-0", PodOptions{}).Annotations
			want[v1alpha1.AnnotationDigest] = running.Annotations[v1alpha1.AnnotationDigest]

			for pass := range 2 {
				after.AnnotateForAutoscalers(&running.ObjectMeta)

				if diff := cmp.Diff(want, running.Annotations); diff != "" {
					t.Fatalf("pass %d from %d replicas with %v to %d with %v (-new pod +running pod):\n%s", pass,
						len(before.Replicas), before.Spec.PodAnnotations,
						len(after.Replicas), after.Spec.PodAnnotations, diff)
				}
			}
		}
	}
}
