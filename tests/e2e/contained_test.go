package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const (
	containedGroup = "vault"
	containedCopy  = "vault-two"
	addJob         = "EXEC msdb.dbo.sp_add_job @job_name = N'invoices'; EXEC msdb.dbo.sp_add_jobstep @job_name = " +
		"N'invoices', @step_name = N'send', " +
		"@command = N'SELECT 1', @database_name = N'orders'; EXEC msdb.dbo.sp_add_jobserver @job_name = N'invoices'"
	// loginAndJob counts the application's login and the enabled job.
	loginAndJob = "SELECT (SELECT COUNT(*) FROM sys.sql_logins WHERE name = N'teller') + (SELECT COUNT(*) FROM " +
		"msdb.dbo.sysjobs WHERE name = N'invoices' AND enabled = 1) AS n"
)

// A contained group gets a database, a login and a job, keeps them through a failover and a rebuilt replica, and comes
// back from its backups.
func TestOptionsContained(t *testing.T) {
	e := suite(t, "options", needs2022)
	e.startStore(t)
	top := topology{
		group:       containedGroup,
		flags:       append([]string{"--replicas", "2", "--contained"}, backupFlags()...),
		secondaries: 1,
	}
	e.ensureGroup(t, top)
	defer e.showAndDrop(t, containedGroup)
	e.plugin(t, 2*time.Minute, "login", "add", containedGroup, "teller", "-n", namespace, "--yes", "--database",
		"orders",
		"--role", "db_datareader", "--role", "db_datawriter", "--role", "db_ddladmin").must(t, 0)
	e.query(t, containedGroup, "master", addJob)
	w := e.startApplication(t, containedGroup, "teller-connection")

	t.Run("the login and the job are inside, and the plugin says so", func(t *testing.T) {
		e.onlyInside(t, containedGroup)

		list := e.plugin(t, time.Minute, "database", "list", containedGroup, "-n", namespace).must(t, 0).stdout
		screen := e.plugin(t, time.Minute, "status", containedGroup, "-n", namespace).stdout
		if undeclared := e.group(t,
			containedGroup).Status.UndeclaredDatabases; strings.Count(list, "spec.contained") != 2 ||
			!strings.Contains(screen, "vault_master") ||
			len(undeclared) > 0 {
			t.Errorf("undeclared: %q\n%s%s", undeclared, list, screen)
		}
	})
	t.Run("it fails over with all three, also to a rebuilt replica", func(t *testing.T) {
		e.plugin(t, 3*time.Minute, "failover", containedGroup, "-n", namespace, "--to", "vault-1", "--yes").must(t, 0)
		e.plugin(t, 5*time.Minute, "reinit", containedGroup, "vault-0", "-n", namespace, "--yes", "--confirm",
			containedGroup).must(t, 0)
		e.waitGroup(t, containedGroup, "healthy", 3*time.Minute, healthy)
		e.plugin(t, 3*time.Minute, "failover", containedGroup, "-n", namespace, "--to", "vault-0", "--yes").must(t, 0)
		w.waitCount(t, 20, 2*time.Minute)
		w.check(t)
		e.onlyInside(t, containedGroup)
		e.query(t, containedGroup, "master",
			"CREATE CREDENTIAL mail WITH IDENTITY = N'mail', SECRET = N'needs the machine key'")
	})
	t.Run("sa has the same password inside", func(t *testing.T) {
		password := e.secretValue(t, v1alpha1.DefaultSAPasswordSecretName(containedGroup), v1alpha1.SAPasswordKey)
		const hash = "SELECT CONVERT(varchar(300), password_hash, 2) AS h FROM sys.sql_logins WHERE sid = 0x01"
		file := filepath.Join(t.TempDir(), "salt.sql")
		// a new salt
		if err := os.WriteFile(
			file, []byte("ALTER LOGIN sa WITH PASSWORD = N'"+string(password)+"'"), 0o600,
		); err != nil {
			t.Fatal(err)
		}

		before := e.query(t, containedGroup, "master", hash)
		e.plugin(t, time.Minute, "sql", containedGroup, "-n", namespace, "--outside", "-i", file).must(t, 0)
		eventually(t, "changed inside", time.Second, time.Minute, func() bool {
			now := e.query(t, containedGroup, "master", hash)

			return !slices.Equal(now, before) &&
				slices.Equal(now, e.query(t, containedGroup, "master", hash, "--outside"))
		})
	})
	t.Run("a database is restored, but not the group's master", func(t *testing.T) {
		e.waitGroup(t, containedGroup, "backed up", 3*time.Minute, backedUp)
		e.plugin(t, 3*time.Minute, "backup", "test", containedGroup, "-n", namespace).must(t, 0)
		w.restoreBeside(t, "orders_before", w.mark(t))

		if text := e.kubectl(
			t, "-n", namespace, "get", "sqldb", "orders-before", "-o", "jsonpath={.status.differences}",
		).stdout; strings.Contains(text, "teller") {
			t.Errorf("a user whose login is inside is called an orphan: %s", text)
		}

		if r := e.plugin(t, time.Minute, "restore", containedGroup, "-n", namespace, "--database", "vault_master",
			"--new-name", "peek", "--yes"); r.code == 0 ||
			!strings.Contains(r.stdout+r.stderr, "is a system database") {
			t.Errorf("exit code %d: %s%s", r.code, r.stdout, r.stderr)
		}
	})
	t.Run("a replica is added and removed", func(t *testing.T) {
		e.plugin(
			t, 4*time.Minute, "scale", containedGroup, "-n", namespace, "--replicas", "3", "--yes", "--timeout", "3m",
		).must(t, 0)

		if got := e.query(
			t, containedGroup, "vault_master", loginAndJob, "--replica", "vault-2",
		); !slices.Equal(got, []string{"2"}) {
			t.Errorf("of the login and the job, the new replica has %v", got)
		}

		e.plugin(t, 4*time.Minute, "scale", containedGroup, "-n", namespace, "--replicas", "2", "--yes", "--confirm",
			containedGroup, "--timeout", "3m").must(t, 0)
	})
	t.Run("a new group comes from its backups", func(t *testing.T) {
		const identity = "SELECT CONVERT(varchar(100), sid, 2) + CONVERT(varchar(300), password_hash, " +
			"2) AS h FROM sys.sql_logins WHERE name = N'teller'"
		was := e.query(t, containedGroup, "master", identity)
		rows, _ := w.rows(t, "orders")
		e.deletePod(t, w.name, new(int64))
		defer e.showAndDrop(t, containedCopy)
		e.plugin(t, time.Minute, "backup", "create", containedGroup, "-n", namespace).must(t, 0)
		e.plugin(t, 5*time.Minute, "create", "ag", containedCopy, "-n", namespace, "--replicas", "2", "--contained",
			"--accept-eula", "--image", e.image,
			"--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m", "--timeout", "4m",
			"--restore-from", storeURL, "--restore-endpoint", storeEndpoint,
			"--restore-secret", storeSecret, "--restore-server", containedGroup, "--recovery-key-secret",
			v1alpha1.RecoverySecretName(containedGroup), "--restore-jobs", "Enabled").must(t, 0)
		e.waitGroup(t, containedCopy, "restored", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) && g.Status.Restore.Phase == v1alpha1.ServerRestoreDone
		})
		e.onlyInside(t, containedCopy)

		if is := e.query(t, containedCopy, "master", identity); len(was) != 1 || !slices.Equal(is, was) {
			t.Error("the login has another SID or password")
		}

		if got := e.query(t, containedCopy, "orders", "SELECT n FROM dbo.written"); len(got) < len(rows) ||
			len(rows) == 0 {
			t.Errorf("%d of %d rows are back", len(got), len(rows))
		}
	})
}

// onlyInside checks that the primary has the login and the job inside the group, and neither outside.
func (e *env) onlyInside(t *testing.T, group string) {
	t.Helper()

	in := e.query(t, group, "master", loginAndJob)
	out := e.query(t, group, "master", loginAndJob, "--outside")
	if !slices.Equal(in, []string{"2"}) || !slices.Equal(out, []string{"0"}) {
		t.Errorf("of the login and the job, %s has %v inside and %v outside", group, in, out)
	}
}

func (e *env) showAndDrop(t *testing.T, group string) {
	t.Helper()
	t.Log(e.plugin(t, time.Minute, "status", group, "-n", namespace).stdout)
	e.dropGroup(t, topology{group: group})
}
