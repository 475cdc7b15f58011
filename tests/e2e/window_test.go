package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// TestOptionsRestartWindow resizes an instance outside its window, and lets the operator restart it when
// the window opens.
func TestOptionsRestartWindow(t *testing.T) {
	e := suite(t, "options")
	const name = "windowed"
	daily := func(at time.Time) string { return fmt.Sprintf("%d %d * * *", at.UTC().Minute(), at.UTC().Hour()) }
	defer e.kubectl(t, "delete", "sqli", name, "-n", namespace, "--wait=false")
	e.plugin(t, 4*time.Minute, "create", "instance", name, "-n", namespace, "--accept-eula", "--image", e.image,
		"--image-pull-policy", "IfNotPresent",
		"--storage", "1Gi", "--cpu", "10m", "--restart-window", daily(time.Now().Add(12*time.Hour))).must(t, 0)
	before := e.containerID(t, name+"-0")

	resized := e.plugin(
		t, time.Minute, "resize", name, "--cpu", "20m", "--yes", "-o", "json", "-n", namespace,
	).must(t, 0)
	shown := e.plugin(t, time.Minute, "status", name, "--exit-code", "-n", namespace).must(t, 0)
	if !strings.Contains(resized.stdout, v1alpha1.ReasonRestartScheduled) ||
		!strings.Contains(shown.stdout, "not applied yet") ||
		e.containerID(t, name+"-0") != before {
		t.Fatalf("the restart does not wait, or nothing says so:\n%s\n%s", resized.stdout, shown.stdout)
	}

	opens := time.Now().Add(80 * time.Second).Truncate(time.Minute)
	e.kubectl(t, "patch", "sqli", name, "-n", namespace, "--type", "merge", "-p",
		fmt.Sprintf(`{"spec":{"restartWindow":{"schedule":%q}}}`, daily(opens))).must(t, 0)
	eventually(t, "restarted", time.Second, 4*time.Minute, func() bool {
		var i v1alpha1.SQLServerInstance

		return e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, &i) == nil &&
			meta.IsStatusConditionFalse(i.Status.Conditions, v1alpha1.ConditionRollingChange)
	})

	var pod corev1.Pod
	if err := e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name + "-0"}, &pod); err != nil {
		t.Fatal(err)
	}

	if late := pod.CreationTimestamp.Sub(opens); late < 0 ||
		late > time.Minute ||
		pod.Spec.Containers[0].Resources.Requests.Cpu().String() != "20m" {
		t.Errorf("the pod was created %s after the window opened, with %v",
			late, pod.Spec.Containers[0].Resources.Requests)
	}
}
