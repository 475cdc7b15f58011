package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestDayTwoMorningAfter has a night with a crash, a change from Git, a resize, a restore and a patch. The events
// are then deleted, and the operator and the pods restart. history and logs must still tell the story.
func TestDayTwoMorningAfter(t *testing.T) {
	e := dayTwo(t, needsProcesses, needsFakeVersions)
	e.startStore(t)
	e.loadBuilds(t, sql2019, sql2019CU)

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

			setSpec := func(spec string) {
				t.Helper()
				e.kubectl(t, "patch", server.resource, name, "-n", namespace, "--field-manager", "kustomize-controller",
					"--type", "merge", "-p", `{"spec":`+spec+`}`).must(t, 0)
			}

			defer e.kubectl(t, "delete", server.resource, name, "-n", namespace, "--wait=false")

			plugin(slices.Concat([]string{
				"create", server.kind, name, "--accept-eula", "--image", sql2019.image,
				"--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m",
			}, backupFlags())...)
			plugin("database", "add", name, name+"-sales", "--reason", "CHG-1")
			plugin("backup", "create", name, "--reason", "CHG-2")

			crashedAt := time.Now()
			crashed := e.containerID(t, name+"-0")
			e.signalServer(t, name+"-0", syscall.SIGKILL)
			eventually(t, "back after the crash", time.Second, 3*time.Minute, func() bool {
				shown := e.plugin(t, time.Minute, "status", name, "--exit-code", "-n", namespace)

				return shown.code == 0 && strings.Contains(shown.stdout, "Crashes of the last 24 hours") &&
					e.containerID(t, name+"-0") != crashed
			})

			setSpec(`{"podLabels":{"team":"ledger"}}`)

			copied := name + "-then"
			plugin("restore", name, "--database", name+"-sales", "--new-name", copied, "--yes", "--reason", "INC-3")
			plugin("database", "drop", name, copied, "--confirm", copied, "--reason", "INC-4")
			plugin("resize", name, "--cpu", "20m", "--yes", "--reason", "CHG-5") // It replaces all pods.

			// The patch waits while the restart window is closed, and is applied once there is none.
			resized := e.podUID(t, name+"-0")
			opens := time.Now().UTC().Add(12 * time.Hour).Hour()
			setSpec(fmt.Sprintf(`{"restartWindow":{"schedule":"0 %d * * *"}}`, opens))

			result := plugin("patch", name, "--image", sql2019CU.image, "--yes", "--reason", "CHG-6", "-o", "json")
			if !strings.Contains(result, "RestartScheduled") || e.podUID(t, name+"-0") != resized {
				t.Errorf("the patch does not wait for the window: %s", result)
			}

			setSpec(`{"restartWindow":null}`)
			eventually(t, "patched", time.Second, 5*time.Minute, func() bool {
				return e.podUID(t, name+"-0") != resized && e.kubectl(t, "get", server.resource, name, "-n", namespace,
					"-o", `jsonpath={.status.version} {.status.conditions[?(@.type=="RollingChange")].status}`,
				).stdout == sql2019CU.version+" False"
			})

			e.kubectl(t, "delete", "events", "--all", "-n", namespace).must(t, 0)

			for _, controller := range e.controllers(t) {
				e.kubectl(t, "delete", "pod", controller.Name, "-n", controller.Namespace).must(t, 0)
			}

			e.freshControllers(t)

			logs := plugin("logs", name, name+"-0", "--until", crashedAt.Format(time.RFC3339), "--tail", "-1")
			if !strings.Contains(logs, "SQL Server is now ready for client connections") {
				t.Errorf("the logs lack the run that has crashed:\n%s", logs)
			}

			history := plugin("history", name, "-o", "wide")
			for _, want := range []string{
				`object +[^- ]\S* +database \S+-sales: database add \(reason: CHG-1\)`,
				`request +[^- ]\S* +backup: requested \(reason: CHG-2\)`,
				`crash +- +\S+-0: exit code 137`,
				`spec +kustomize-controller +spec.podLabels.team: \(not set\) -> ledger`,
				`object +[^- ]\S* +database \S+-then: restore \(reason: INC-3\)`,
				`restore +- +database \S+-then: restored to 2`,
				`object +[^- ]\S* +database \S+-then: database drop \(reason: INC-4\)`,
				`spec +[^- ]\S* +spec.resources.requests.cpu: 10m -> 20m \(reason: CHG-5\)`,
				`spec +[^- ]\S* +spec.image: \S+2019 -> \S+2019-cu \(reason: CHG-6\)`,
			} {
				if found := regexp.MustCompile(want).FindAllString(history, -1); len(found) != 1 {
					t.Errorf("the history has %d lines that match %s", len(found), want)
				}
			}
		})
	}
}
