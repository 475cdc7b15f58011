package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/gitops"
)

const (
	calmGroup        = "calm"
	maxProgressLines = 12
)

// progressLine matches a line of progress, which begins with its time.
var progressLine = regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\dT\S+ `)

// TestCalm checks that planned work raises no alarm.
func TestCalm(t *testing.T) {
	e := suite(t, "calm", needsVolumeDriver)
	t.Cleanup(func() {
		e.reportIfFailed(t)
		e.dropWithin(calmGroup)
	})

	verb := func(args ...string) func(*testing.T) result {
		return func(t *testing.T) result {
			t.Helper()
			return e.plugin(t, 9*time.Minute, append(args, "-n", namespace, "--timeout", "8m")...).must(t, 0)
		}
	}

	for _, operation := range []struct {
		name string
		run  func(*testing.T) result
	}{
		{
			name: "create",
			run: verb("create", "ag", calmGroup, "--replicas", "3", "--database", "orders", "--accept-eula",
				"--image", e.image, "--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m"),
		},
		{name: "switchover", run: verb("failover", calmGroup, "--to", calmGroup+"-1", "--yes")},
		{name: "restart", run: verb("restart", calmGroup, "--yes")},
		{name: "resize", run: verb("resize", calmGroup, "--memory", "2304Mi", "--storage", "2Gi", "--yes")},
		{name: "scale down", run: verb("scale", calmGroup, "--replicas", "2", "--yes", "--confirm", calmGroup)},
		{name: "scale up", run: verb("scale", calmGroup, "--replicas", "3", "--yes")},
		{name: "rotation", run: verb("rotate", "certificates", calmGroup)},
		{name: "drain", run: e.drainPrimaryOfCalmGroup},
	} {
		t.Run(operation.name, func(t *testing.T) { e.checkCalm(t, operation.run) })
	}
}

// checkCalm runs an operation, and reports each sign of an incident.
func (e *env) checkCalm(t *testing.T, operation func(*testing.T) result) {
	t.Helper()

	earlierWarnings := e.warningsOfCalmGroup(t)
	degradedMoments := e.watchForDegraded(t)

	output := operation(t)
	exitCode := e.plugin(t, time.Minute, "status", calmGroup, "-n", namespace, "--exit-code").code
	e.waitGroup(t, calmGroup, "healthy", 3*time.Minute, healthy)

	lines := len(progressLine.FindAllString(output.stdout+output.stderr, -1))
	t.Logf("%d lines of progress; status --exit-code gives %d", lines, exitCode)

	if lines > maxProgressLines || (lines == 0 && output.stdout+output.stderr != "") {
		t.Errorf("%d lines of progress, want 1 to %d", lines, maxProgressLines)
	}

	if exitCode != 0 {
		t.Errorf("status --exit-code gives %d right after", exitCode)
	}

	for _, message := range degradedMoments() {
		t.Errorf("Degraded for Argo CD: %s", message)
	}

	for uid, warning := range e.warningsOfCalmGroup(t) {
		if earlierWarnings[uid] != warning {
			t.Errorf("Warning event: %s", warning)
		}
	}
}

// warningsOfCalmGroup returns the Warning events of the group by UID. The text changes when an event is repeated.
func (e *env) warningsOfCalmGroup(t *testing.T) map[types.UID]string {
	t.Helper()

	var list corev1.EventList
	if err := e.client.List(t.Context(), &list, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}

	warnings := map[types.UID]string{}
	for _, event := range list.Items {
		if event.Type == corev1.EventTypeWarning && event.InvolvedObject.Name == calmGroup {
			warnings[event.UID] = fmt.Sprintf("%s: %s (version %s)", event.Reason, event.Message, event.ResourceVersion)
		}
	}

	return warnings
}

// watchForDegraded records each version of the group. The function that it returns ends the watch, and returns the
// messages of the versions that Argo CD calls Degraded.
func (e *env) watchForDegraded(t *testing.T) func() []string {
	t.Helper()

	// A watch without a version fails when the API server's cache is behind, as it is while no group changes.
	fromCache := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}}

	watch, err := e.quick.Watch(t.Context(), &v1alpha1.SQLServerAvailabilityGroupList{}, fromCache,
		client.InNamespace(namespace), client.MatchingFields{"metadata.name": calmGroup})
	if err != nil {
		t.Fatal(err)
	}

	recorded := make(chan []*v1alpha1.SQLServerAvailabilityGroup, 1)
	go func() {
		var versions []*v1alpha1.SQLServerAvailabilityGroup
		for event := range watch.ResultChan() {
			if group, ok := event.Object.(*v1alpha1.SQLServerAvailabilityGroup); ok {
				versions = append(versions, group)
			} else {
				t.Logf("the watch has sent %s: %+v", event.Type, event.Object)
			}
		}

		recorded <- versions
	}()

	return func() []string {
		watch.Stop()

		versions := <-recorded
		if len(versions) < 2 {
			t.Errorf("the watch saw %d versions of the group", len(versions))
		}

		// The package reads the health checks by a path from its own directory.
		t.Chdir("../integration/gitops")

		var messages []string
		for _, group := range versions {
			fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(group)
			if err != nil {
				t.Fatal(err)
			}

			object := &unstructured.Unstructured{Object: fields}
			object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SQLServerAvailabilityGroup"))

			health, message, err := gitops.Argo(object)
			if err != nil {
				t.Fatal(err)
			}

			if health == "Degraded" {
				messages = append(messages, message)
			}
		}

		return slices.Compact(messages)
	}
}

// drainPrimaryOfCalmGroup drains the primary's node, opens it again, and follows the group until it is healthy.
func (e *env) drainPrimaryOfCalmGroup(t *testing.T) result {
	t.Helper()

	var node string

	status := e.group(t, calmGroup).Status
	for _, replica := range status.ReplicaStatuses {
		if replica.Name == status.PrimaryReplica {
			node = replica.Node
		}
	}

	drained := e.run(t, 4*time.Minute, kubectlPath(t), "drain", node, "--ignore-daemonsets", "--delete-emptydir-data",
		"--pod-selector", "app.kubernetes.io/instance="+calmGroup, "--timeout", "3m")
	e.kubectl(t, "uncordon", node).must(t, 0)
	drained.must(t, 0)

	e.plugin(t, 5*time.Minute, "status", calmGroup, "-n", namespace, "-w", "--until=healthy").must(t, 0)

	return result{} // no verb of ours prints the progress of a drain
}
