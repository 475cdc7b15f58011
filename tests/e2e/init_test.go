package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
)

// firstDay is a group that gets its first database or its first logins.
type firstDay struct {
	*env
	name string
}

func startFirstDay(t *testing.T, name string) firstDay {
	e := suite(t, "import")
	e.ensureGroup(t, topology{group: name, flags: []string{"--replicas", "3", "--profile", "Fast"}, secondaries: 2})
	e.deleteAtEnd(t, &v1alpha1.SQLServerAvailabilityGroup{}, name)

	return firstDay{env: e, name: name}
}

func (e *env) deleteAtEnd(t *testing.T, o client.Object, name string) {
	o.SetNamespace(namespace)
	o.SetName(name)
	t.Cleanup(func() {
		e.reportIfFailed(t)
		_ = e.client.Delete(context.Background(), o)
	})
}

func (f firstDay) verb(t *testing.T, args ...string) result {
	t.Helper()
	return f.plugin(t, 4*time.Minute, append(args, "-n", namespace)...)
}

// kill ends the processes of one program in the primary's container.
func (f firstDay) kill(t *testing.T, program string) {
	t.Helper()

	hit := 0
	for _, pid := range processesOf(t, f.containerID(t, f.group(t, f.name).Status.PrimaryReplica)) {
		if comm, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); err == nil &&
			strings.TrimSpace(string(comm)) == program &&
			syscall.Kill(pid, syscall.SIGKILL) == nil {
			hit++
		}
	}

	if hit == 0 {
		t.Fatalf("no %s took the signal", program)
	}
}

// says waits until reason, message, step and differences of a database have all parts.
func (f firstDay) says(t *testing.T, object string, parts ...string) {
	t.Helper()
	last := ""
	eventually(t, object+" says "+strings.Join(parts, ", "), 100*time.Millisecond, 2*time.Minute, func() bool {
		var db v1alpha1.SQLServerDatabase

		_ = f.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: object}, &db)
		now := ""
		if c := meta.FindStatusCondition(db.Status.Conditions, v1alpha1.ConditionReady); c != nil {
			now = fmt.Sprint(c.Reason, ": ", c.Message, " | ", db.Status.Step, db.Status.Differences)
		}

		if now != last {
			t.Logf("%s %s: %s", time.Now().Format("04:05.0"), object, now)
		}

		last = now

		return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(now, part) })
	})
}

func (f firstDay) noTemporaryLogin(t *testing.T) {
	t.Helper()

	for _, replica := range f.waitGroup(t, f.name, "healthy", 3*time.Minute, healthy).ReplicaNames() {
		eventually(t, "without a temporary login on "+replica, time.Second, time.Minute, func() bool {
			return len(f.query(t, f.name, "master",
				"SELECT name FROM sys.server_principals WHERE name LIKE N'kubectl_mssql_init%'",
				"--replica", replica)) == 0
		})
	}
}

func scriptFile(t *testing.T, name, text string) string {
	t.Helper()

	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	return path
}

// Init scripts that fail, are interrupted by kills, end at last, and are applied again.
func TestImportScripts(t *testing.T) {
	f := startFirstDay(t, "firsts")
	f.deleteAtEnd(t, &v1alpha1.SQLServerDatabase{}, "shop")
	f.deleteAtEnd(t, &v1alpha1.SQLServerLogin{}, "shopper")
	const hang = "GO\nWAITFOR DELAY '00:10:00'\n"
	texts := []string{"USE [shop]\r\nGO\r\nCREATE TABLE dbo.item (n int)\r\n", "INSERT dbo.item VALUES (1)\nGO 5\n"}
	files := func(hanging int) []string {
		all := slices.Clone(texts)
		if hanging > 0 {
			all[hanging-1] += hang
		}

		return []string{"--init", scriptFile(t, "schema.sql", all[0]), scriptFile(t, "données.sql", all[1])}
	}
	again := []string{"database", "init", f.name, "shop", "--again", "--yes"}

	r := f.verb(t, "database", "add", f.name, "shop", "--init",
		scriptFile(t, "login.sql", "SELECT 1\nGO\n\nCREATE LOGIN intruder WITH PASSWORD = 'Hidden;Passw0rd'\n"))
	if r.code == 0 ||
		!strings.Contains(r.stderr, "failed at line 4 with Msg 15247") ||
		strings.Contains(r.stderr, "Hidden") {
		t.Errorf("a script that creates a login: %+v", r)
	}

	f.verb(
		t, "login", "add", f.name, "shopper", "--database", "shop", "--role", "db_datareader", "--wait=false",
	).must(t, 0)

	t.Run("a kill interrupts a script", func(t *testing.T) {
		f.skipWithout(t, needsProcesses)

		for i, program := range []string{"sqlservr", "kubectl-mssql", "kubectl-mssql", "sqlservr"} {
			script := i%2 + 1
			f.verb(t, slices.Concat(again, []string{"--wait=false"}, files(script))...).must(t, 0)
			f.says(t, "shop", "Initializing", fmt.Sprintf("running init script %d of 2", script))
			f.kill(t, program)
			f.says(t, "shop", "InitFailed", fmt.Sprintf("init script %d (key", script), "was interrupted")
			f.noTemporaryLogin(t)
		}
	})

	if secrets := f.kubectl(
		t, "-n", namespace, "get", "secrets", "-o", "name",
	).stdout; strings.Contains(secrets, "shopper") {
		t.Errorf("the login has a Secret before the scripts have ended:\n%s", secrets)
	}

	f.verb(t, append(again, files(0)...)...).must(t, 0)
	f.kubectl(t, "-n", namespace, "wait", "sqllogin/shopper", "--for=condition=Ready", "--timeout=1m").must(t, 0)
	f.noTemporaryLogin(t)

	if r := f.verb(t, again...); r.code == 0 {
		t.Error("a finished database was dropped")
	}

	f.kubectl(t, "-n", namespace, "delete", "sqldb/shop").must(t, 0)
	texts[1] += "INSERT dbo.item VALUES (2)\n"
	f.verb(t, append([]string{"database", "add", f.name, "shop"}, files(0)...)...).must(t, 0)
	f.says(t, "shop", "AsExpected", "init script 2", "has changed since it ran")

	if got := f.query(t, f.name, "shop", "SELECT COUNT(*) AS n FROM dbo.item"); !slices.Equal(got, []string{"5"}) {
		t.Errorf("%v rows, want 5", got)
	}
}

// Logins of an older server keep their passwords, also after a failover.
func TestImportLogins(t *testing.T) {
	f := startFirstDay(t, "movers")
	old := windows.Start(t, windows.Options{})
	const password = "Web;Passw0rd"
	old.Exec("CREATE LOGIN web WITH PASSWORD = N'"+password+"'",
		"CREATE LOGIN reports WITH PASSWORD = N'Other;Passw0rd'", "ALTER SERVER ROLE sysadmin ADD MEMBER reports")

	args := []string{
		"login",
		"import",
		f.name,
		"--from",
		fmt.Sprintf("127.0.0.1,%d", old.Node.Port),
		"--password-file",
		scriptFile(t, "password", simserver.SAPassword+"\r\n"),
		"--yes",
		"web",
		"reports",
	}
	if r := f.verb(t, args...); r.code == 0 || !strings.Contains(r.stderr, "--source-ca-file") {
		t.Errorf("a certificate that is not trusted: %+v", r)
	}

	args = append(args, "--trust-source-certificate")
	if r := f.verb(t, args...).must(t, 0); !strings.Contains(r.stderr, "role sysadmin") ||
		!strings.Contains(r.stderr, "on every replica") ||
		strings.Contains(r.stderr+r.stdout, "0x02") {
		t.Errorf("the import: %+v", r)
	}

	if r := f.verb(t, args...).must(t, 0); !strings.Contains(r.stderr, "logins imported: 0, there before: 2") {
		t.Errorf("the same command again: %+v", r)
	}

	was := f.group(t, f.name).Status.PrimaryReplica
	f.verb(t, "failover", f.name, "--yes").must(t, 0)
	f.waitGroup(t, f.name, "moved", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return g.Status.PrimaryReplica != was && healthy(g)
	})

	r := f.run(t, time.Minute, "env", "MSSQL_PASSWORD="+password, filepath.Join(f.bin, "kubectl-mssql"), "sql", f.name,
		"-n", namespace, "--login", "web", "-Q", "SELECT SUSER_SNAME() AS who")
	if r.code != 0 || !strings.Contains(r.stdout, "web") {
		t.Errorf("the old password on the new primary: %+v", r)
	}

	if got := f.query(t, f.name, "master",
		"SELECT IS_SRVROLEMEMBER('sysadmin', 'reports') AS n"); !slices.Equal(got, []string{"0"}) {
		t.Errorf("reports is sysadmin: %v", got)
	}
}
