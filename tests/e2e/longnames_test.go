package e2e

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// longNameStem has 49 characters.
const longNameStem = "payments-database-of-the-european-web-shop-stage-"

// Two groups whose names of 50 characters differ only in the last one each fail over, restore and run an Agent job.
func TestPlatform_LongNames(t *testing.T) {
	e := suite(t, "platform", needsProcesses)
	e.startStore(t)

	groups := []string{longNameStem + "a", longNameStem + "b"}
	for _, group := range groups {
		e.applyGroupWithAgent(t, group)
	}

	// Registered after the groups' own cleanups, so that it runs while they still exist.
	t.Cleanup(func() { e.reportIfFailed(t) })

	var scenes []*scene
	for _, group := range groups {
		e.waitGroup(t, group, "backed up", 4*time.Minute, backedUp)
		scenes = append(scenes, e.scene(t, topology{group: group, secondaries: 1}, false, false))
	}

	var marks []mark
	for _, s := range scenes {
		marks = append(marks, s.client.mark(t))
		s.signal(t, s.primary, "KILL")
	}

	for i, s := range scenes {
		s.waitForAnotherPrimary(t)
		s.client.waitCount(t, 20, time.Minute)
		s.client.check(t)
		e.runAgentJob(t, s.group)
		s.client.restoreBeside(t, "orders_then", marks[i])
	}
}

// applyGroupWithAgent creates a group of two replicas, with backups and SQL Server Agent. It does not
// wait for the group, and removes it with its volumes when the test ends.
func (e *env) applyGroupWithAgent(t *testing.T, group string) {
	t.Helper()

	args := append([]string{
		"create", "ag", group, "-n", namespace, "--replicas", "2", "--database", "orders",
		"--accept-eula", "--image", e.image, "--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m",
		"--dry-run=client", "-o", "yaml",
	}, backupFlags()...)
	manifest := e.plugin(t, time.Minute, args...).must(t, 0).stdout

	// The manifest has the setting that turns the Agent on as a comment.
	manifest = strings.Replace(manifest, "# mssqlConf:", "mssqlConf:", 1)

	file := filepath.Join(t.TempDir(), "group.yaml")
	if err := os.WriteFile(file, []byte(manifest), 0o600); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { e.deleteGroupWithItsRemains(t, group) })
	e.kubectl(t, "apply", "-f", file).must(t, 0)
}

// deleteGroupWithItsRemains deletes a group, and the objects that would outlive it. It can run as a cleanup.
func (e *env) deleteGroupWithItsRemains(t *testing.T, name string) {
	t.Helper()

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	var databases v1alpha1.SQLServerDatabaseList
	if err := e.client.List(ctx, &databases, client.InNamespace(namespace)); err != nil {
		t.Error(err)
	}

	objects := []client.Object{
		&v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}},
	}
	for i := range databases.Items {
		if databases.Items[i].Spec.ServerRef.Name == name {
			objects = append(objects, &databases.Items[i])
		}
	}

	for _, object := range objects {
		if err := e.client.Delete(ctx, object); client.IgnoreNotFound(err) != nil {
			t.Error(err)
		}
	}

	ofGroup := client.MatchingLabels{v1alpha1.LabelInstance: name}
	for _, kind := range []client.Object{&corev1.PersistentVolumeClaim{}, &corev1.Secret{}} {
		if err := e.client.DeleteAllOf(ctx, kind, client.InNamespace(namespace), ofGroup); err != nil {
			t.Error(err)
		}
	}
}

// waitForAnotherPrimary waits for the failover after a crash of the primary. A server that restarts fast enough is
// promoted again, and then a switchover moves the role.
func (s *scene) waitForAnotherPrimary(t *testing.T) {
	t.Helper()
	s.waitGranted(t, s.epoch)

	if s.waitPublished(t) == s.primary {
		s.client.waitCount(t, 20, time.Minute)
		s.e.waitGroup(t, s.group, "healthy", 2*time.Minute, healthy)
		s.e.plugin(t, 2*time.Minute, "failover", s.group, "-n", namespace, "--yes").must(t, 0)
	}

	s.e.waitGroup(t, s.group, "healthy with another primary", 2*time.Minute,
		func(g *v1alpha1.SQLServerAvailabilityGroup) bool { return s.moved(g) && healthy(g) })
}

// runAgentJob starts a job on the primary, and waits until it has stored the name of its server. That must be the whole
// name of the pod: SQL Server cuts a longer one, and a real Agent then does not start.
func (e *env) runAgentJob(t *testing.T, group string) {
	t.Helper()

	e.query(t, group, "orders", "CREATE TABLE dbo.job_runs (server_name nvarchar(128) NOT NULL)")
	e.query(t, group, "master", "EXEC msdb.dbo.sp_add_job @job_name = N'note'; "+
		"EXEC msdb.dbo.sp_add_jobstep @job_name = N'note', @step_name = N'insert', @database_name = N'orders', "+
		"@command = N'INSERT INTO dbo.job_runs (server_name) VALUES (@@SERVERNAME)'; "+
		"EXEC msdb.dbo.sp_add_jobserver @job_name = N'note'")

	// The Agent starts a little later than its server.
	eventually(t, "started by the Agent", time.Second, time.Minute, func() bool {
		const start = "EXEC msdb.dbo.sp_start_job @job_name = N'note'"
		return e.plugin(t, time.Minute, "sql", group, "-n", namespace, "-Q", start).code == 0
	})

	primary := e.group(t, group).Status.PrimaryReplica
	eventually(t, "run on "+primary, 500*time.Millisecond, 30*time.Second, func() bool {
		servers := e.query(t, group, "orders", "SELECT server_name FROM dbo.job_runs")
		return slices.ContainsFunc(servers, func(server string) bool { return strings.EqualFold(server, primary) })
	})
}
