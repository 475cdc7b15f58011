package e2e

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// The main job, step by step on one cluster; each step needs the ones before it, and the other subtests do not.
func TestAvailabilityGroup(t *testing.T) {
	e := shared
	e.createNamespace(t)
	intact := true
	step := func(name string, f func(t *testing.T)) { intact = intact && t.Run(name, f) }

	step("install, and a second time changes nothing", func(t *testing.T) {
		e.plugin(t, 4*time.Minute, "install").must(t, 0)

		again := e.plugin(t, 2*time.Minute, "install").must(t, 0)
		for _, l := range strings.Split(strings.TrimSpace(again.stdout), "\n") {
			if !strings.HasSuffix(l, " unchanged") {
				t.Errorf("the second run changed something: %s", l)
			}
		}

		if !strings.Contains(again.stderr, "unchanged") {
			t.Error("the second run does not say unchanged")
		}
	})

	step("create a group of three and wait until it is healthy", func(t *testing.T) {
		e.plugin(t, 6*time.Minute, "create", "ag", "demo", "-n", namespace, "--replicas", "3", "--database", "orders",
			"--accept-eula",
			"--image", e.image, "--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m", "--timeout",
			"5m").must(t, 0)

		s := e.plugin(t, 20*time.Second, "status", "demo", "-n", namespace, "--exit-code").must(t, 0)
		if !strings.Contains(s.stdout, "Healthy") || !strings.Contains(s.stdout, "demo-2") {
			t.Error("the status screen does not show a healthy group")
		}
	})

	if !intact {
		return
	}

	t.Run("sqlcmd inside the container works", func(t *testing.T) {
		out := e.kubectl(
			t,
			"-n",
			namespace,
			"exec",
			"demo-0",
			"-c",
			"mssql",
			"--",
			"/bin/sh",
			"-c",
			`/opt/mssql-tools18/bin/sqlcmd -S localhost -U sa -P "$(cat /etc/kubectl-mssql/sa/password)" -C -h -1 -Q "SET NOCOUNT ON; SELECT @@SERVERNAME"`,
		).
			must(t, 0)
		if strings.TrimSpace(out.stdout) != "demo-0" {
			t.Errorf("sqlcmd printed %q", out.stdout)
		}
	})

	step("a planned failover moves the primary and loses nothing", func(t *testing.T) {
		w := e.startWriter(t, "demo", "planned", "")
		ep := e.watchEndpoints(t, "demo")
		w.reset(t)
		e.plugin(t, 3*time.Minute, "failover", "demo", "-n", namespace, "--to", "demo-1", "--yes").must(t, 0)
		w.waitCount(t, 50, time.Minute)
		g := e.waitGroup(t, "demo", "healthy with demo-0 as synchronized secondary",
			3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return healthy(g) && g.Status.PrimaryReplica == "demo-1"
			})
		ep.finish(t)
		r := w.check(t)
		t.Logf("client-seen outage of the planned failover: %.1f s", r.LongestGap)

		if st := replica(g, "demo-0"); st.Role != "SECONDARY" || st.SynchronizationState != "SYNCHRONIZED" {
			t.Errorf("demo-0 is %s, %s", st.Role, st.SynchronizationState)
		}

		again := e.plugin(t, time.Minute, "failover", "demo", "-n", namespace, "--to", "demo-1", "--yes").must(t, 0)
		if !strings.Contains(again.stderr, "already the primary") {
			t.Error("the same move again does not say that it is done already")
		}
	})

	step("a deleted secondary comes back by itself", func(t *testing.T) {
		w := e.startWriter(t, "demo", "secondary", "")
		uid := e.deletePod(t, "demo-2", nil)
		e.waitGroup(t, "demo", "healthy with a new demo-2",
			4*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return healthy(g) && e.podUID(t, "demo-2") != uid
			})
		w.waitCount(t, 20, time.Minute)
		w.check(t)
	})

	step("a deleted primary hands over and comes back by itself", func(t *testing.T) {
		w := e.startWriter(t, "demo", "primary", "")
		ep := e.watchEndpoints(t, "demo")
		w.reset(t)
		old := e.group(t, "demo").Status.PrimaryReplica
		uid := e.deletePod(t, old, nil)
		w.waitCount(t, 50, 2*time.Minute)
		e.waitGroup(t, "demo", "healthy again", 4*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) && g.Status.PrimaryReplica != old && e.podUID(t, old) != uid
		})
		ep.finish(t)
		r := w.check(t)
		t.Logf("client-seen outage of the primary's graceful deletion: %.1f s", r.LongestGap)
	})

	step("an application has nothing but the Secret of its login", func(t *testing.T) {
		e.plugin(t, 2*time.Minute, "login", "add", "demo", "web", "-n", namespace, "--yes", "--database", "orders",
			"--role", "db_datareader", "--role", "db_datawriter", "--role", "db_ddladmin").must(t, 0)

		w := e.startApplication(t, "demo", "web-connection")
		if long.Run() { // the rollout has a switchover too
			e.moveAndLosePrimary(t)
		}

		e.plugin(t, 9*time.Minute, "restart", "demo", "-n", namespace, "--yes", "--timeout", "8m").must(t, 0)
		g := e.waitGroup(t, "demo", "healthy after a rollout", 3*time.Minute, healthy)
		// A secondary that has just come back gets readers after ten seconds.
		var readings map[string]int
		for end := time.Now().Add(time.Minute); ; {
			w.reset(t)

			readings = w.waitCount(t, 50, time.Minute).Readings
			if len(readings) > 0 && readings[g.Status.PrimaryReplica] == 0 {
				break
			}

			if time.Now().After(end) {
				t.Fatalf("readers are answered by %v, and the primary is %s", readings, g.Status.PrimaryReplica)
			}
		}

		w.check(t)

		if long.Run() { // the kubelet takes a minute to change the files of a Secret
			e.newPassword(t, w)
		}

		e.pruneByMistake(t, w)
		w.check(t)
	})

	e.reportIfFailed(t)
	t.Run("backups are turned on, and the database is restored to a moment ago", func(t *testing.T) {
		top := three
		if !intact { // the failed step may have broken its group
			top = topology{group: "fresh", flags: pair.flags, secondaries: pair.secondaries}
			defer e.dropGroup(t, top)
			e.ensureGroup(t, top)
		}

		e.backUpAndRestore(t, top.group)
	})

	t.Run("bad input is refused or explained", func(t *testing.T) {
		e.plugin(t, time.Minute, "create", "ag", strings.Repeat("a", 51), "-n", namespace, "--accept-eula").must(t, 2)
		e.plugin(t, time.Minute, "create", "ag", "noeula", "-n", namespace).must(t, 2)

		for name, tc := range map[string]struct {
			change func(*v1alpha1.SQLServerAvailabilityGroup)
			want   string
		}{
			strings.Repeat("a", 51): {change: func(*v1alpha1.SQLServerAvailabilityGroup) {}, want: "50 characters"},
			"noeula": {
				change: func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Spec.AcceptEula = "N" },
				want:   "acceptEula",
			},
			"lowmem": {
				change: func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Spec.Resources.Limits = memory("1Gi") },
				want:   "2000Mi",
			},
			"ownedkey": {
				change: func(g *v1alpha1.SQLServerAvailabilityGroup) {
					g.Spec.MSSQLConf = map[string]string{"network.tcpport": "1"}
				},
				want: "the operator manages them",
			},
			"asyncfirst": {
				change: func(g *v1alpha1.SQLServerAvailabilityGroup) {
					g.Spec.Replicas[0].AvailabilityMode = v1alpha1.AsynchronousCommit
					g.Spec.Replicas[0].FailoverMode = v1alpha1.FailoverManual
				},
				want: "first replica",
			},
		} {
			g := e.bad(name)
			tc.change(g)

			err := e.client.Create(t.Context(), g)
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%s: got %v, want a refusal with %q", name, err, tc.want)
			}
		}

		for name, tc := range map[string]struct {
			change func(*v1alpha1.SQLServerAvailabilityGroup)
			reason string
		}{
			"nosecret": {
				change: func(g *v1alpha1.SQLServerAvailabilityGroup) {
					g.Spec.SAPasswordSecretRef = secretKey("missing")
				},
				reason: v1alpha1.ReasonSecretMissing,
			},
			"weak": {
				change: func(g *v1alpha1.SQLServerAvailabilityGroup) { g.Spec.SAPasswordSecretRef = secretKey("weak") },
				reason: v1alpha1.ReasonWeakPassword,
			},
			"noimage": {
				change: func(g *v1alpha1.SQLServerAvailabilityGroup) {
					g.Spec.Image = "no-such-image:1"
					g.Spec.ImagePullPolicy = corev1.PullNever
				},
				reason: v1alpha1.ReasonImagePullFailed,
			},
		} {
			t.Run(name, func(t *testing.T) {
				if name == "weak" {
					s := &corev1.Secret{
						ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "weak"},
						StringData: map[string]string{"SA_PASSWORD": "short"},
					}
					if err := e.client.Create(t.Context(), s); err != nil {
						t.Fatal(err)
					}
				}

				g := e.bad(name)
				tc.change(g)

				if err := e.client.Create(t.Context(), g); err != nil {
					t.Fatal(err)
				}

				e.waitGroup(t, name, "explained", 90*time.Second, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
					for _, c := range g.Status.Conditions {
						if c.Type == v1alpha1.ConditionConfigured &&
							c.Status == metav1.ConditionFalse &&
							c.Reason == tc.reason &&
							c.Message != "" {
							return true
						}
					}

					return false
				})

				if err := e.client.Delete(t.Context(), g); err != nil {
					t.Error(err)
				}
			})
		}
	})

	step("uninstall keeps definitions, groups, data and running servers", func(t *testing.T) {
		w := e.startWriter(t, "demo", "uninstall", "")
		e.plugin(t, time.Minute, "uninstall").must(t, 5)
		e.plugin(t, 2*time.Minute, "uninstall", "--yes").must(t, 0)
		w.waitCount(t, 50, time.Minute)

		if g := e.group(t, "demo"); g.Status.PrimaryReplica == "" {
			t.Error("the group is gone")
		}

		w.check(t)
		e.plugin(t, 4*time.Minute, "install").must(t, 0)
		e.waitGroup(t, "demo", "healthy under the new operator", 2*time.Minute, healthy)
	})
}

func replica(g *v1alpha1.SQLServerAvailabilityGroup, name string) v1alpha1.ReplicaStatus {
	for _, r := range g.Status.ReplicaStatuses {
		if r.Name == name {
			return r
		}
	}

	return v1alpha1.ReplicaStatus{}
}

// deletePod deletes a pod as a person would, and gives the UID that it had.
func (e *env) deletePod(t *testing.T, name string, grace *int64) string {
	t.Helper()
	uid := e.podUID(t, name)

	opts := []client.DeleteOption{}
	if grace != nil {
		opts = append(opts, client.GracePeriodSeconds(*grace))
	}

	if err := e.client.Delete(t.Context(), &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
	}, opts...); err != nil {
		t.Fatal(err)
	}

	return uid
}

// podUID is empty while there is no such pod.
func (e *env) podUID(t *testing.T, name string) string {
	t.Helper()

	var p corev1.Pod
	if err := e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, &p); err != nil {
		return ""
	}

	return string(p.UID)
}
