package e2e

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestDayTwoMorningAfter has a night with a crash, a change from Git, a resize and a restore. The events are then
// deleted, and the operator and the pods restart. history and logs must still tell the story.
func TestDayTwoMorningAfter(t *testing.T) {
	e := dayTwo(t, needsProcesses)
	e.startStore(t)

	for _, server := range []struct{ name, kind, resource string }{
		{name: "night-one", kind: "instance", resource: "sqli"},
		{name: "night-ag", kind: "ag", resource: "sqlag"},
	} {
		t.Run(server.kind, func(t *testing.T) {
			name := server.name
			plugin := func(args ...string) string {
				t.Helper()
				return e.plugin(t, 6*time.Minute, append(args, "-n", namespace)...).must(t, 0).stdout
			}

			defer e.kubectl(t, "delete", server.resource, name, "-n", namespace, "--wait=false")

			plugin(slices.Concat([]string{
				"create", server.kind, name, "--accept-eula", "--image", e.image, "--image-pull-policy", "IfNotPresent",
				"--storage", "1Gi", "--cpu", "10m",
			}, backupFlags())...)
			plugin("database", "add", name, name+"-sales", "--reason", "CHG-1")
			plugin("backup", "create", name, "--reason", "CHG-2")

			crashed := e.containerID(t, name+"-0")
			e.signalServer(t, name+"-0", syscall.SIGKILL)
			eventually(t, "back after the crash", time.Second, 3*time.Minute, func() bool {
				shown := e.plugin(t, time.Minute, "status", name, "--exit-code", "-n", namespace)
				return shown.code == 0 && strings.Contains(shown.stdout, "Crashes of the last 24 hours") &&
					e.containerID(t, name+"-0") != crashed
			})

			e.kubectl(t, "patch", server.resource, name, "-n", namespace, "--field-manager", "kustomize-controller",
				"--type", "merge", "-p", `{"spec":{"podLabels":{"team":"ledger"}}}`).must(t, 0)
			plugin(
				"restore",
				name,
				"--database",
				name+"-sales",
				"--new-name",
				name+"-then",
				"--yes",
				"--reason",
				"INC-3",
			)
			plugin("database", "drop", name, name+"-then", "--confirm", name+"-then", "--reason", "INC-4")
			plugin("resize", name, "--cpu", "20m", "--yes", "--reason", "CHG-5") // It replaces all pods.

			e.kubectl(t, "delete", "events", "--all", "-n", namespace).must(t, 0)

			for _, controller := range e.controllers(t) {
				e.kubectl(t, "delete", "pod", controller.Name, "-n", controller.Namespace).must(t, 0)
			}

			e.freshControllers(t)

			history := plugin("history", name, "-o", "wide")
			t.Log(history)

			for _, want := range []string{
				`object +[^- ]\S* +database \S+-sales: database add \(reason: CHG-1\)`,
				`request +[^- ]\S* +backup: requested \(reason: CHG-2\)`,
				`crash +- +\S+-0: exit code 137`,
				`spec +kustomize-controller +spec.podLabels.team: \(not set\) -> ledger`,
				`object +[^- ]\S* +database \S+-then: restore \(reason: INC-3\)`,
				`restore +- +database \S+-then: restored to 2`,
				`object +[^- ]\S* +database \S+-then: database drop \(reason: INC-4\)`,
				`spec +[^- ]\S* +spec.resources.requests.cpu: 10m -> 20m \(reason: CHG-5\)`,
			} {
				if found := regexp.MustCompile(want).FindAllString(history, -1); len(found) != 1 {
					t.Errorf("the history has %d lines that match %s", len(found), want)
				}
			}
		})
	}
}
