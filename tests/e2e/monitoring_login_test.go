package e2e

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// TestOptionsMonitoringLogin follows the login through a rebuilt replica, a switchover, a new password and its removal.
func TestOptionsMonitoringLogin(t *testing.T) {
	e := suite(t, "options")
	top := topology{group: "watched", flags: []string{"--replicas", "2"}, secondaries: 1}
	e.ensureGroup(t, top)
	defer e.dropGroup(t, top)
	e.createForTest(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "watched-tools"},
		StringData: map[string]string{"password": "First;Passw0rd"},
	})
	patch := func(kind, name, text string) {
		e.kubectl(t, "patch", kind, name, "-n", namespace, "--type", "merge", "-p", text).must(t, 0)
	}
	replicas := []string{"watched-0", "watched-1"}
	everywhere := func(what, password string, works bool) {
		eventually(t, what, 3*time.Second, 2*time.Minute, func() bool {
			return !slices.ContainsFunc(replicas, func(replica string) bool {
				return works != (e.run(t, time.Minute, "env", "MSSQL_PASSWORD="+password,
					filepath.Join(e.bin, "kubectl-mssql"), "sql", top.group, "-n", namespace,
					"--replica", replica, "--login", "monitoring", "-Q",
					"SELECT COUNT(*) FROM sys.dm_os_performance_counters").code == 0)
			})
		})
	}
	before := e.containerID(t, replicas[0])
	patch("sqlag", top.group,
		`{"spec":{"monitoringLogin":{"passwordSecretRef":{"name":"watched-tools","key":"password"}}}}`)
	e.kubectl(t, "wait", "sqlag/"+top.group, "-n", namespace, "--for=condition="+v1alpha1.ConditionMonitoringLoginReady,
		"--timeout=50s").must(t, 0)
	everywhere("the login works", "First;Passw0rd", true)

	e.plugin(
		t, 5*time.Minute, "reinit", top.group, replicas[1], "-n", namespace, "--yes", "--confirm", top.group,
	).must(t, 0)
	e.waitGroup(t, top.group, "ready for a switchover", 3*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool { return healthy(g) && g.Status.SafeTargets == "1" })
	e.plugin(t, 3*time.Minute, "failover", top.group, "-n", namespace, "--to", replicas[1], "--yes").must(t, 0)
	everywhere("it works on the rebuilt primary", "First;Passw0rd", true)

	patch("secret", "watched-tools", `{"stringData":{"password":"Second;Passw0rd"}}`)
	everywhere("the new password works", "Second;Passw0rd", true)
	patch("sqlag", top.group, `{"spec":{"monitoringLogin":null}}`)
	e.waitGroup(t, top.group, "without the login", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionMonitoringLoginReady) == nil
	})

	if everywhere("the login is gone", "Second;Passw0rd", false); e.containerID(t, replicas[0]) != before {
		t.Error("a server has restarted")
	}
}
