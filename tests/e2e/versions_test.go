package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/image"
)

// build is an image of the simulated server.
type build struct {
	image, version string
	env            []string
}

var (
	sql2017   = build{image: "mssqlsim:v2017", version: "14.0.3456.2", env: nil}
	sql2019   = build{image: "mssqlsim:v2019", version: "15.0.4375.4", env: nil}
	sql2019CU = build{image: "mssqlsim:v2019-cu", version: "15.0.4430.1", env: nil}
	sql2019No = build{image: "mssqlsim:v2019-fails", version: "15.0.4435.7", env: []string{"MSSQLSIM_SCRIPT_FAILS=1"}}
	sql2022   = build{image: "mssqlsim:v2022", version: "16.0.4165.4", env: nil}
	sql2025   = build{image: "mssqlsim:v2025", version: "17.0.1000.7", env: []string{"MSSQLSIM_PASSWORD_ROUNDS=100"}}
)

// loadBuilds builds the images and loads them into the nodes. Their programs differ in size, as real ones do.
func (e *env) loadBuilds(t *testing.T, builds ...build) {
	t.Helper()

	dir := t.TempDir()
	program, err := os.ReadFile(filepath.Join(e.bin, "image", "sqlservr"))
	if err != nil {
		t.Fatal(err)
	}

	for _, b := range builds {
		program = append(program, 0)
		files := image.SimulatorFiles{
			SQLServr: filepath.Join(dir, "sqlservr"),
			SQLCmd:   "/bin/busybox",
			BusyBox:  "/bin/busybox",
		}
		if err := os.WriteFile(files.SQLServr, program, 0o600); err != nil {
			t.Fatal(err)
		}

		o := image.Simulator(files, b.image)

		o.Env = append(append(o.Env, "MSSQLSIM_VERSION="+b.version, "MSSQLSIM_SCRIPT_SECONDS=3"), b.env...)
		archive, err := os.Create(filepath.Join(dir, "mssqlsim-"+b.version+".tar"))
		if err == nil {
			err = image.Build(archive, o)
		}

		if err == nil {
			err = archive.Close()
		}

		if err == nil {
			err = e.cluster.LoadImage(t.Context(), archive.Name())
		}

		if err != nil {
			t.Fatal(err)
		}
	}
}

// upgradeScene is a group of three under a writer.
type upgradeScene struct{ *scene }

func (e *env) upgradeScene(t *testing.T, name string, from build) upgradeScene {
	t.Helper()
	// Never: no node may ask a registry for the tag that does not exist.
	top := topology{
		group:       name,
		flags:       []string{"--replicas", "3", "--image", from.image, "--image-pull-policy", "Never"},
		secondaries: 2,
	}
	e.ensureGroup(t, top)
	t.Cleanup(func() { e.removeAtEnd(t, "sqlag", name) })

	return upgradeScene{e.scene(t, top, false, false)}
}

func (e *env) removeAtEnd(t *testing.T, kind, name string) {
	var o client.Object = &v1alpha1.SQLServerAvailabilityGroup{}
	if kind == "sqli" {
		o = &v1alpha1.SQLServerInstance{}
	}

	o.SetNamespace(namespace)
	o.SetName(name)
	e.reportIfFailed(t)

	if err := e.client.Delete(context.WithoutCancel(t.Context()), o); client.IgnoreNotFound(err) != nil {
		t.Error(err)
	}
}

func (e *env) setImage(t *testing.T, kind, name, image string) {
	t.Helper()
	e.kubectl(
		t, "patch", kind, name, "-n", namespace, "--type", "merge", "-p", fmt.Sprintf(`{"spec":{"image":%q}}`, image),
	).must(t, 0)
}

// await waits until a condition of the present spec says all of these things.
func (s upgradeScene) await(t *testing.T, condition string, says ...string) *v1alpha1.SQLServerAvailabilityGroup {
	t.Helper()

	return s.e.waitGroup(t, s.group, condition+" "+strings.Join(says, ", "), 4*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			c := meta.FindStatusCondition(g.Status.Conditions, condition)
			for _, text := range says {
				if c == nil || c.ObservedGeneration != g.Generation || !strings.Contains(c.Reason+" "+c.Message, text) {
					return false
				}
			}

			return true
		})
}

// runs waits until the rollout is complete with that build on every replica.
func (s upgradeScene) runs(t *testing.T, b build) {
	t.Helper()
	s.e.waitGroup(t, s.group, "healthy with "+b.version, 4*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) &&
				meta.IsStatusConditionFalse(g.Status.Conditions, v1alpha1.ConditionRollingChange) &&
				replicasWith(g, b) == 3
		})
}

func replicasWith(g *v1alpha1.SQLServerAvailabilityGroup, b build) (n int) {
	for _, r := range g.Status.ReplicaStatuses {
		if r.Version == b.version {
			n++
		}
	}

	return n
}

// step runs a subtest, and checks the writer's rows and its longest gap afterwards.
func (s upgradeScene) step(t *testing.T, name string, longestGap time.Duration, f func(t *testing.T)) {
	t.Helper()

	if !t.Run(name, func(t *testing.T) {
		s.client.reset(t)
		f(t)
		s.client.waitCount(t, 5, time.Minute)

		if gap := s.client.check(t).LongestGap; gap > longestGap.Seconds() {
			t.Errorf("writes stopped for %.1f s, want at most %s", gap, longestGap)
		}
	}) {
		t.FailNow()
	}
}

func (s upgradeScene) pod(t *testing.T, name string) *corev1.Pod {
	t.Helper()

	pod := &corev1.Pod{}
	if err := s.e.client.Get(t.Context(), client.ObjectKey{
		Namespace: namespace,
		Name:      name,
	}, pod); apierrors.IsNotFound(err) {
		return nil
	} else if err != nil {
		t.Fatal(err)
	}

	return pod
}

func (s upgradeScene) uids(t *testing.T) (all string) {
	t.Helper()

	for _, name := range append([]string{s.primary}, s.secondaries...) {
		if pod := s.pod(t, name); pod != nil && pod.DeletionTimestamp == nil {
			all += string(pod.UID) + " "
		}
	}

	return all
}

func (s upgradeScene) shows(t *testing.T, texts ...string) {
	t.Helper()

	out := strings.Join(
		strings.Fields(s.e.plugin(t, 30*time.Second, "status", s.group, "-n", namespace, "-v").stdout), " ",
	)
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Errorf("status does not say %q", text)
		}
	}
}

// Generous bounds for a busy machine. A rollout that stops the wrong server exceeds them.
const (
	noSwitchover  = 15 * time.Second
	oneSwitchover = 30 * time.Second
	oneFailover   = 45 * time.Second
)

func TestDayTwoVersions(t *testing.T) {
	e := dayTwo(t, needsFakeVersions, needsProcesses)
	t.Run("builds", func(t *testing.T) { testBuilds(t, e) })
	t.Run("major", func(t *testing.T) { testMajorVersions(t, e) })
	t.Run("instance", func(t *testing.T) { testInstanceUpgrade(t, e) })
}

func testBuilds(t *testing.T, e *env) {
	e.loadBuilds(t, sql2017, sql2019, sql2019CU, sql2019No)
	s := e.upgradeScene(t, "builds", sql2019)
	s.step(t, "refused images", noSwitchover, func(t *testing.T) {
		before := s.uids(t)
		for _, c := range [][]string{
			{"mssqlsim:wrong", v1alpha1.ReasonImagePullFailed, "cannot be pulled"},
			{writerImage, v1alpha1.ReasonNotSQLServer, "does not contain SQL Server"},
			{sql2017.image, v1alpha1.ReasonDowngrade, "cannot open the databases of SQL Server 2019"},
		} {
			e.setImage(t, "sqlag", s.group, c[0])
			s.await(t, v1alpha1.ConditionImageReady, c[1:]...)
			s.shows(t, c[2], "Healthy")
		}

		if s.uids(t) != before {
			t.Error("a pod was replaced")
		}

		e.kubectl(t, "delete", "pod", s.secondaries[0], "-n", namespace).must(t, 0)
		e.waitGroup(t, s.group, "whole again, without the probe pod",
			2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				pod := s.pod(t, s.secondaries[0])

				return pod != nil && len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].Ready &&
					healthy(g) && replicasWith(g, sql2019) == 3 && s.pod(t, v1alpha1.ProbePodName(s.group)) == nil
			})
	})
	s.step(t, "a failing first replica", noSwitchover, func(t *testing.T) {
		primary := s.pod(t, s.primary).UID
		e.setImage(t, "sqlag", s.group, sql2019No.image)
		s.await(t, v1alpha1.ConditionRollingChange, v1alpha1.ReasonRolloutWaits, "1 of 3", "3417")
		s.shows(t, "3417")

		if s.pod(t, s.primary).UID != primary {
			t.Error("the primary was replaced")
		}
	})

	for _, b := range []build{sql2019CU, sql2019} {
		s.step(t, "to "+b.version, oneSwitchover, func(t *testing.T) {
			e.setImage(t, "sqlag", s.group, b.image)
			s.runs(t, b)
		})
	}
}

func testMajorVersions(t *testing.T, e *env) {
	e.loadBuilds(t, sql2019, sql2022, sql2025)
	s := e.upgradeScene(t, "major", sql2019)
	last := s.secondaries[1]
	s.step(t, "the old image again before the switchover", noSwitchover, func(t *testing.T) {
		e.setImage(t, "sqlag", s.group, sql2022.image)
		e.waitGroup(t, s.group, "upgrading "+last, 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return replicasWith(g, sql2022) > 0
		})
		e.setImage(t, "sqlag", s.group, sql2019.image)

		for range s.secondaries {
			g := e.waitGroup(t, s.group, "asking for reinit, or complete",
				3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
					c := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionRollingChange)

					return c.ObservedGeneration == g.Generation &&
						(c.Reason == v1alpha1.ReasonRolloutComplete || advisedReinit(g) != "")
				})
			if name := advisedReinit(g); name != "" {
				e.plugin(
					t, 4*time.Minute, "reinit", s.group, name, "-n", namespace, "--yes", "--confirm", name,
				).must(t, 0)
			}
		}

		s.runs(t, sql2019)
	})
	s.step(t, "2019 to 2025 without the controller", oneSwitchover, func(t *testing.T) {
		e.setImage(t, "sqlag", s.group, sql2025.image)
		s.await(t, v1alpha1.ConditionRollingChange, "1 of 3")
		s.killController(t)

		if g := s.await(t, v1alpha1.ConditionRollingChange,
			"kubectl mssql failover "+s.group); g.Status.Version != sql2019.version {
			t.Fatalf("the primary runs %s before a person has moved it", g.Status.Version)
		}

		s.shows(t, "not readable until the primary is upgraded")

		if r := e.plugin(t, time.Minute, "failover", s.group, "-n", namespace, "--yes"); r.code == 0 ||
			!strings.Contains(r.stderr, "cannot open the databases again") {
			t.Fatal("--yes alone was enough, or the plan does not say that there is no way back")
		}

		e.plugin(t, 3*time.Minute, "failover", s.group, "-n", namespace, "--yes", "--confirm", s.group).must(t, 0)
		s.runs(t, sql2025)
		s.shows(t, "below level 170: orders (150)")
	})
	e.removeAtEnd(t, "sqlag", s.group)
	s = e.upgradeScene(t, "mixed", sql2019)
	s.step(t, "the primary is killed while versions are mixed", oneFailover, func(t *testing.T) {
		e.setImage(t, "sqlag", s.group, sql2022.image)
		s.await(t, v1alpha1.ConditionRollingChange, "kubectl mssql failover "+s.group)
		s.signal(t, s.primary, "STOP") // a killed one could be back, and be preferred, before the election
		s.waitMoved(t)
		s.runs(t, sql2022)

		if out := e.kubectl(
			t, "get", "events", "-n", namespace, "--field-selector", "reason="+v1alpha1.EventUpgradedByFailover,
		).stdout; !strings.Contains(out, s.group) {
			t.Error("no event says that the failover has upgraded the databases")
		}
	})
}

// advisedReinit returns the replica whose rebuild the rollout is waiting for, or "".
func advisedReinit(g *v1alpha1.SQLServerAvailabilityGroup) string {
	for _, c := range g.Status.Conditions {
		if _, rest, found := strings.Cut(c.Message, "kubectl mssql reinit "+g.Name+" "); found &&
			c.Type == v1alpha1.ConditionRollingChange {
			return strings.Fields(rest)[0]
		}
	}

	return ""
}

func testInstanceUpgrade(t *testing.T, e *env) {
	const name = "single"
	e.loadBuilds(t, sql2019, sql2022)
	e.plugin(t, 4*time.Minute, "create", "instance", name, "-n", namespace, "--accept-eula", "--image", sql2019.image,
		"--image-pull-policy", "Never", "--storage", "1Gi", "--cpu", "10m").must(t, 0)
	t.Cleanup(func() { e.removeAtEnd(t, "sqli", name) })
	await := func(b build, says string) {
		t.Helper()

		i := &v1alpha1.SQLServerInstance{}
		if err := wait.PollUntilContextTimeout(t.Context(), 250*time.Millisecond, 2*time.Minute, true,
			func(ctx context.Context) (bool, error) {
				err := e.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, i)

				return i.Status.Phase == v1alpha1.PhaseRunning &&
					i.Status.Version == b.version &&
					strings.Contains(fmt.Sprint(i.Status.Conditions), says), err
			}); err != nil {
			t.Fatalf("want %s and %q: %v; status %+v", b.version, says, err, i.Status)
		}
	}
	await(sql2019, "")
	e.setImage(t, "sqli", name, sql2022.image)
	await(sql2019, "kubectl mssql restart "+name)
	e.kubectl(t, "delete", "pod", name+"-0", "-n", namespace).must(t, 0)
	e.kubectl(t, "wait", "pod", name+"-0", "-n", namespace, "--for=create").must(t, 0)

	if got := e.kubectl(
		t, "get", "pod", name+"-0", "-n", namespace, "-o", "jsonpath={.spec.containers[0].image}",
	).stdout; got != sql2019.image {
		t.Fatalf("a deleted pod came back with %s", got)
	}

	await(sql2019, "kubectl mssql restart "+name)
	e.plugin(t, 3*time.Minute, "restart", name, "-n", namespace, "--yes", "--confirm", name).must(t, 0)
	await(sql2022, v1alpha1.ReasonRolloutComplete)
	e.setImage(t, "sqli", name, sql2019.image)
	await(sql2022, v1alpha1.ReasonDowngrade)
}
