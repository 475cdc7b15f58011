package cli_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// Each line is a result of 0.2.0 that was wrong. The verb's own tests have the cases around them.
func TestSQL_ScriptsLoseNothingSilently(t *testing.T) {
	t.Parallel()

	s := startScripts(t, map[string]string{"b.sql": "PRINT 'b'"})
	if r := s.sql("-Q", "CREATE DATABASE orders", "-Q",
		"CREATE LOGIN deploy WITH PASSWORD = 'x', CHECK_POLICY = OFF, DEFAULT_DATABASE = orders",
		"-Q", "ALTER SERVER ROLE sysadmin ADD MEMBER deploy"); r.code != 0 || len(r.batches) != 3 {
		t.Errorf("three -Q: %s", r)
	}

	env := slices.Clip(append(s.env, "AppPassword=intended"))
	var corrected []string
	for _, c := range []struct {
		// corrected is the thing in tests/released/corrected.txt.
		corrected, script, args, env string
		code, batches                int
		shows                        string
	}{
		{script: "PRINT 'a'", args: "-i b.sql", batches: 2, shows: "a\nb\n"},
		{
			corrected: "the database without -d",
			script:    "PRINT DB_NAME()",
			args:      "--login deploy",
			env:       "MSSQL_PASSWORD=x",
			batches:   1,
			shows:     "orders",
		},
		{
			corrected: "state 127",
			script:    "RAISERROR('not this server', 10, 127)\nGO\nPRINT 1",
			code:      1,
			batches:   1,
			shows:     "State 127 at s.sql, line 1",
		},
		{
			corrected: "an open transaction",
			script:    "BEGIN TRANSACTION\nGO\nPRINT 1\nGO\n",
			code:      1,
			batches:   2,
			shows:     "still open after s.sql, line 3: its changes are rolled back",
		},
		{corrected: "GO after a comment", script: "SELECT 1\n/* done */ GO\nSELECT 2", batches: 2},
		{
			corrected: "fractions of seconds",
			script:    "SELECT CAST('2026-01-02 03:04:05' AS datetime2(3)) AS a, CAST('03:04:05.1' AS time(2)) AS b",
			args:      "-o csv",
			batches:   1,
			shows:     "2026-01-02 03:04:05.000,03:04:05.10\n",
		},
		{script: "PRINT '$(AppPassword)'", batches: 1, shows: "s.sql, line 1: $(AppPassword) is sent as text"},
		{script: ":setvar A \"b\" -- note\nPRINT '$(A)'", batches: 1, shows: "b\n"},
		{
			script:  "PRINT 1\nGO\nPRINT 2\nGO\nPRINT 3\nSELECT * FROM missing",
			code:    1,
			batches: 3,
			shows:   "error: the batch failed with Msg 208 at s.sql, line 6",
		},
	} {
		s.write("s.sql", c.script)

		s.env = append(env, strings.Fields(c.env)...)
		r := s.sql(append([]string{"-i", "s.sql"}, strings.Fields(c.args)...)...)
		if r.code != c.code || len(r.batches) != c.batches || !strings.Contains(r.output, c.shows) {
			t.Errorf("%q %s: %s; want exit %d, %d batches, %q", c.script, c.args, r, c.code, c.batches, c.shows)
		} else if c.corrected != "" {
			corrected = append(corrected, c.corrected)
		}
	}

	released.Check(t, "scripts", func(_ *testing.T, r *released.Release) {
		for _, thing := range corrected {
			r.Broken(thing, "the result is another")
		}
	})
}

func TestSQL_CtrlCNamesWhereTheScriptStopped(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, binary, "sql", "demo")
	var errOut strings.Builder
	cmd.Env = sqlServer(t)
	cmd.Stderr = &errOut
	cmd.Stdin = strings.NewReader(
		"BEGIN TRANSACTION\nGO\n\nRAISERROR('waits', 0, 1) WITH NOWAIT\nWAITFOR DELAY '00:01:00'\nGO\nPRINT 3",
	)

	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	if _, err := bufio.NewReader(out).ReadString('\n'); err != nil {
		t.Error(err)
	}

	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Error(err)
	}

	code := exitCode(cmd.Wait())
	for _, want := range []string{
		"begins at standard input, line 4",
		"nothing after standard input, line 5",
		"its changes are rolled back",
	} {
		if code != 130 || !strings.Contains(errOut.String(), want) {
			t.Errorf("exit %d, and %q is expected in\n%s", code, want, &errOut)
		}
	}
}
