package e2e

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// moveAndLosePrimary is a switchover, and then the new primary's pod is deleted without grace.
func (e *env) moveAndLosePrimary(t *testing.T) {
	t.Helper()
	old := e.group(t, "demo").Status.PrimaryReplica
	e.plugin(t, 3*time.Minute, "failover", "demo", "-n", namespace, "--yes").must(t, 0)
	g := e.waitGroup(t, "demo", "healthy after a switchover",
		3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) && g.Status.PrimaryReplica != old
		})
	old = g.Status.PrimaryReplica
	e.deletePod(t, old, new(int64))
	e.waitGroup(t, "demo", "healthy after the loss of the primary",
		4*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) && g.Status.PrimaryReplica != old
		})
}

// newPassword gives the application's login another one: open connections stay, and new ones are refused until the
// kubelet has changed the files of its Secret.
func (e *env) newPassword(t *testing.T, application *writer) {
	t.Helper()
	application.reset(t)
	e.plugin(t, 2*time.Minute, "rotate", "password", "demo", "web", "-n", namespace, "--yes").must(t, 0)

	if r := application.waitCount(t, 50, time.Minute); r.LongestGap > 10 {
		t.Errorf("an open connection wrote nothing for %.1f s", r.LongestGap)
	}

	begin := time.Now()
	application.reset(t)

	for len(application.waitCount(t, 5, time.Minute).Readings) == 0 { // each reading logs in anew
		if time.Since(begin) > 3*time.Minute {
			t.Fatal("the application does not log in with its new password")
		}
	}

	t.Logf("the application logs in again %s after its new password", time.Since(begin).Round(time.Second))
	e.plugin(t, 3*time.Minute, "failover", "demo", "-n", namespace, "--yes").must(t, 0)
	application.waitCount(t, 50, time.Minute)
}

// pruneByMistake deletes the login's object as GitOps tools do, with all that it owns, while the application uses the
// login and needs its Secrets. A person takes that back, and the object is applied again.
func (e *env) pruneByMistake(t *testing.T, application *writer) {
	t.Helper()
	kubectl := func(args ...string) {
		t.Helper()
		e.kubectl(t, append([]string{"-n", namespace}, args...)...).must(t, 0)
	}
	becomes := func(path, value string) {
		t.Helper()
		kubectl("wait", "sqllogin/web", "--timeout=50s", "--for=jsonpath={"+path+"}="+value)
	}
	kubectl("patch", "sqllogin", "web", "--type=merge", "-p", `{"spec":{"deletionPolicy":"Delete"}}`)
	becomes(".metadata.finalizers[0]", v1alpha1.FinalizerLogin)
	kubectl("delete", "sqllogin", "web", "--cascade=foreground", "--wait=false")
	becomes(".status.conditions[0].reason", v1alpha1.ReasonInUse)
	kubectl("patch", "sqllogin", "web", "--type=merge", "-p", `{"spec":{"deletionPolicy":"Retain"}}`)
	kubectl("wait", "sqllogin/web", "--timeout=50s", "--for=delete")
	kubectl("get", "secret", "web-password", "web-connection")
	e.plugin(t, 2*time.Minute, "login", "add", "demo", "web", "-n", namespace, "--yes", "--database", "orders",
		"--role", "db_datareader").must(t, 0)
	application.reset(t)

	if r := application.waitCount(t, 50, time.Minute); len(r.Readings) == 0 {
		t.Error("the application cannot log in any more")
	}
}
