package cli_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// sqlServer is a simulated server behind the pod demo-0, and the environment to reach it.
func sqlServer(t *testing.T) []string {
	t.Helper()
	return behindPod(t, simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0].Port)
}

// behindPod returns the environment in which the pod demo-0 forwards to a local port.
func behindPod(t *testing.T, port int) []string {
	t.Helper()

	a := clitest.Start(t)
	text, err := os.ReadFile("testdata/objects/demo.yaml")
	if err != nil {
		t.Fatal(err)
	}

	password := base64.StdEncoding.EncodeToString([]byte(simserver.SAPassword))
	if err := a.AddYAML(strings.Replace(
		string(text), "SA_PASSWORD: UGFzc3cwcmQh", "SA_PASSWORD: "+password, 1,
	)); err != nil {
		t.Fatal(err)
	}

	a.Forward("demo-0", fmt.Sprintf("127.0.0.1:%d", port))
	home := t.TempDir()

	return []string{
		"HOME=" + home,
		"KUBECONFIG=" + a.Kubeconfig(t, home, "default"),
		"PATH=" + os.Getenv("PATH"),
		"TERM=xterm",
		"LANG=C.UTF-8",
	}
}

func runSQL(t *testing.T, env []string, args ...string) (code int, out, errOut string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, binary, append([]string{"sql", "demo"}, args...)...)
	cmd.Env = env
	var o, e bytes.Buffer
	cmd.Stdout = &o
	cmd.Stderr = &e
	code = exitCode(cmd.Run())

	return code, o.String(), e.String()
}

func TestSQL_AnswersInThreeFormatsWithTypesThatPeopleMean(t *testing.T) {
	t.Parallel()
	env := sqlServer(t)
	const query = "PRINT N'hello'; SELECT CAST(1.50 AS decimal(10,2)) AS price, CAST('2026-08-22' AS date) AS d, " +
		"0x0AFF AS b, NULL AS n, N'NULL' AS t; SELECT 2 AS two"

	code, out, errOut := runSQL(t, env, "-Q", query)
	for _, want := range []string{"hello", "1.50", "2026-08-22", "0x0AFF", "(1 row)", "two"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is not shown", want)
		}
	}

	if code != 0 || strings.Contains(out, "00:00:00") {
		t.Errorf("exit %d\n%s\n%s", code, out, errOut)
	}

	code, out, errOut = runSQL(t, env, "-Q", query, "-o", "json", "-d", "master")
	var doc struct {
		Kind    string
		Results []struct{ Rows []map[string]any }
	}
	if err := json.Unmarshal([]byte(out), &doc); err != nil || code != 0 {
		t.Fatalf("exit %d, %v\n%s\n%s", code, err, out, errOut)
	}

	switch {
	case len(doc.Results) != 2:
		t.Errorf("got %v results, want 2: %+v", len(doc.Results), doc)
	case doc.Results[0].Rows[0]["price"] != 1.5:
		t.Errorf("price is not the number 1.5: %+v", doc)
	case doc.Results[0].Rows[0]["n"] != nil:
		t.Errorf("n is not null: %+v", doc)
	case doc.Results[0].Rows[0]["d"] != "2026-08-22":
		t.Errorf("d is not the date 2026-08-22: %+v", doc)
	}

	if !strings.Contains(errOut, "hello") {
		t.Errorf("PRINT is lost: %q", errOut)
	}
}

func TestSQL_TakesEveryName(t *testing.T) {
	t.Parallel()

	env := sqlServer(t)
	const password = ` !"#$%&'()*+,-./:;<=>?@[\]^_{|}~Aa1` + "`ä"
	for name := range oddNames() {
		login := tsql.Ident(name)
		if code, _, errOut := runSQL(t, env, "-Q",
			"CREATE DATABASE "+login+"; CREATE LOGIN "+login+" WITH PASSWORD = "+tsql.Literal(password)+
				", CHECK_POLICY = OFF"); code != 0 {
			t.Fatalf("%s: %s", name, errOut)
		}

		if code, _, errOut := runSQL(t, env, "-d", name, "-Q", "CREATE USER "+login+" FOR LOGIN "+login); code != 0 {
			t.Fatalf("%s: %s", name, errOut)
		}

		code, out, errOut := runSQL(t, append(env, "MSSQL_PASSWORD="+password), "--login", name, "-d", name, "-o",
			"json", "-Q", "SELECT DB_NAME() AS db, SUSER_SNAME() AS login")

		var doc struct {
			Results []struct{ Rows []struct{ DB, Login string } }
		}
		err := json.Unmarshal([]byte(out), &doc)
		switch {
		case err != nil:
			t.Errorf("%v: the output is not JSON: %v\n%v%v", name, err, out, errOut)
		case code != 0:
			t.Errorf("%v: exit code %v\n%v%v", name, code, out, errOut)
		case doc.Results[0].Rows[0].DB != name:
			t.Errorf("%v: the session is in another database\n%v%v", name, out, errOut)
		case doc.Results[0].Rows[0].Login != name:
			t.Errorf("%v: the session has another login\n%v%v", name, out, errOut)
		}
	}
}

func TestSQL_AnErrorEndsTheScriptWithItsNumberAndAnExitStatus(t *testing.T) {
	t.Parallel()

	env := sqlServer(t)
	file := t.TempDir() + "/s.sql"
	if err := os.WriteFile(
		file, []byte("SELECT 1 AS first\nGO\nSELECT * FROM nothere\nGO\nSELECT 3 AS third\nGO\n"), 0o600,
	); err != nil {
		t.Fatal(err)
	}

	code, out, errOut := runSQL(t, env, "-i", file)
	if code != 1 || !strings.Contains(out, "first") || strings.Contains(out, "third") {
		t.Errorf("exit %d, %q", code, out)
	}

	if !strings.Contains(errOut, "Msg 208, Level 16") ||
		!strings.Contains(errOut, "error: the batch failed with Msg 208") {
		t.Errorf("stderr %q", errOut)
	}

	if code, _, _ := runSQL(t, env, "-Q", "WAITFOR DELAY '00:00:20'", "--timeout", "1s"); code != 124 {
		t.Errorf("a batch that takes too long ends with %d", code)
	}
}

func TestSQL_OnATerminalCtrlCCancelsTheQueryAndNotTheSession(t *testing.T) {
	t.Parallel()
	env := sqlServer(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()

	term, err := startTerminal(ctx, 100, t.TempDir(), env, binary, "sql", "demo")
	if err != nil {
		t.Fatal(err)
	}

	must := func(err error) {
		t.Helper()

		if err != nil {
			t.Fatalf("%v\nall: %q", err, term.text())
		}
	}
	must(term.await("demo-0> ", 0))
	must(term.send("SELECT 40 + 2 AS answer;\r"))
	must(term.await("(1 row)", 0))
	from := len(term.text())
	// The message is sent at once: when it is seen, the query is at the server.
	must(term.send("RAISERROR (N'it %s', 0, 1, N'waits') WITH NOWAIT; WAITFOR DELAY '00:01:00'\rGO\r"))
	must(term.await("it waits", from))
	must(term.send("\x03"))
	must(term.await("cancelled", from))
	from = len(term.text())
	must(term.send("SELECT 6 * 7 AS again;\r"))
	must(term.await("(1 row)", from))
	must(term.send(":q\r"))

	if code := term.wait(); code != 0 {
		t.Errorf("exit status %d", code)
	}
}

func TestSQL_RunsOnEachReplicaInTurn(t *testing.T) {
	t.Parallel()
	env := sqlServer(t) // Only demo-0 can be reached.
	both := []string{"--replica", "pod/demo-0", "--replica", "demo-1"}

	code, out, errOut := runSQL(t, env, append(both, "-Q", "SELECT 41 + 1")...)
	if code == 0 || !strings.Contains(out, "42") || !strings.Contains(errOut, "stopped on demo-1; done on demo-0") {
		t.Errorf("exit %d: %s%s", code, out, errOut)
	}

	for _, refused := range []string{"--replica=demo-9", "--replica=", "--output=json"} {
		if code, out, errOut := runSQL(t, env, append(both, refused, "-Q", "SELECT 1")...); code == 0 || out != "" {
			t.Errorf("%s: exit %d: %s%s", refused, code, out, errOut)
		}
	}
}
