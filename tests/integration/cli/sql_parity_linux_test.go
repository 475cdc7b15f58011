package cli_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// parityCase is a script for both programs. Its arguments follow -i s.sql.
type parityCase struct {
	name, script string
	// differs is the row of docs/tasks/scripts.md that explains why the programs differ; empty if they must not.
	differs            string
	both, ours, theirs []string
	// sample: the case is also part of the short run.
	sample bool
}

var parityFiles = map[string]string{
	"part.sql":    "PRINT 'part'",
	"batches.sql": ":setvar inner 7\nPRINT 'one'\nGO\nPRINT 'two'\n",
	"nested.sql":  ":r part.sql\nGO\n",
	"a file.sql":  "PRINT 'blank'\n",
	"sub/a.sql":   ":r b.sql\n",
	"sub/b.sql":   "PRINT 'beside'\n",
}

var variablesOn = []string{"--variables=on"}

var parityCases = []parityCase{
	{
		name:   "separators and counts",
		script: "PRINT 'a'\nGO\nPRINT 'b'\n  go  3\nGO\n\nPRINT 'c'\n\nPRINT 'd'\nGo\nPRINT 'no last GO'",
		sample: true,
	},
	{name: "nothing", script: ""},
	{name: "a comment behind GO", script: "PRINT 'a'\nGO -- the first\nPRINT 'b'\n"},
	{name: "words that begin with GO", script: "SELECT 1 AS\ngood\nGOTO x\nx: PRINT 'b'\n"},
	{name: "GO in a string", script: "PRINT 'a\nGO\nit''s'\nGO\nPRINT 'c'"},
	{name: "GO in a comment", script: "PRINT 'a' /* it's\nGO\n*/\nGO\nPRINT 'c' -- it's\nGO\nPRINT 'd'"},
	{name: "GO in a name", script: "SELECT 1 AS [a\nGO\n'b]\nGO\nSELECT 2 AS \"a'\"\nGO\nPRINT 'c'"},
	{name: "an escaped bracket", script: "SELECT 1 AS [a]]'b]\nGO\nPRINT 'c'"},
	{name: "an unclosed string", script: "PRINT 'a\nGO\nPRINT 1\n"},
	{name: "line ends of Windows", script: "GO\r\nPRINT 'a'\r\nGO\r\nPRINT 'b'\r\n"},
	{name: "a byte order mark", script: "\xef\xbb\xbf:setvar a ü\nPRINT N'$(a)😀'\n"},
	{name: "UTF-16", script: "\xff\xfeP\x00R\x00I\x00N\x00T\x00 \x001\x00\n\x00G\x00O\x00"},
	{name: "a transaction over batches", script: "BEGIN TRANSACTION\nGO\nPRINT 1\nGO\nCOMMIT"},
	{name: "variables", script: ":setvar x hello\nPRINT '$(x)'\nGO\n:SetVar x \"he said \"\"hello\"\"\"\nPRINT '$(X)'"},
	{name: "a variable with quotes", script: ":setvar x \"it''s\"\nPRINT '$(x)'\nGO\nPRINT 'b'"},
	{name: "a variable in a comment", script: ":setvar x 1\nPRINT 'a' -- $(unknown)\nGO\nPRINT 'b'"},
	{
		name:   "a variable after a comment",
		script: "-- a comment\nPRINT '$(a) $(b)'\nPRINT '$(a)'",
		both:   []string{"-v", "a=1", "-v", "b=x y"},
	},
	{
		name: "the head of a deployment",
		script: "GO\n:setvar Db \"master\"\n\nGO\n:on error exit\nGO\n:setvar __On \"True\"\nGO\n" +
			"IF (DB_ID(N'$(Db)') IS NOT NULL)\nBEGIN\n  PRINT N'$(__On)'\nEND\nGO\nUSE [$(Db)]\n",
	},
	{name: "the script's value wins", script: ":setvar a 2\nPRINT $(a)", both: []string{"-v", "a=1"}},
	{name: "the environment", script: "PRINT '$(FromEnvironment) $(SQLCMDUSER)'", ours: variablesOn},
	{
		name:   "variables off",
		script: ":setvar a 1\nPRINT '$(a) $('",
		ours:   []string{"--variables=off"},
		theirs: []string{"-x"},
	},
	{name: "includes", script: "PRINT 0\n:r batches.sql\nGO\n:r nested.sql\nPRINT $(inner)"},
	{name: "an include named by a variable", script: ":setvar f part\n:r $(f).sql\nGO"},
	{name: "an include with a space in its name", script: ":setvar f \"a file\"\n:r $(f).sql\nGO"},
	{name: "several files", script: ":setvar a 1\nPRINT 'first'", both: []string{"-i", "part.sql,batches.sql"}},
	{name: "an error", script: "PRINT 'a'\nGO\nRAISERROR('no', 11, 1)\nGO\nPRINT 'b'", sample: true},
	{name: "an error in a repeated batch", script: "SELECT * FROM missing\nGO 3\n"},
	{name: "a warning", script: "RAISERROR('hm', 10, 1)\nGO\nPRINT 'b'"},
	{name: "ignored errors", script: ":on error ignore\nRAISERROR('no', 16, 1)\nGO\nPRINT 'b'"},
	{
		name:   "errors count again",
		script: ":on error ignore\nRAISERROR('no', 16, 1)\nGO\n:on error exit\nRAISERROR('no', 16, 2)\nGO\nPRINT 'b'",
	},
	{name: ":quit", script: "PRINT 'a'\nGO\nPRINT 'b'\n:quit\nPRINT 'c'"},
	{name: "QUIT", script: "PRINT 'a'\nGO\nQuit\nPRINT 'b'"},
	{name: "EXIT", script: "PRINT 'a'\nGO\nPRINT 'b'\nexit\nPRINT 'c'\nGO"},
	{name: "EXIT(query)", script: "PRINT 'a'\nGO\nEXIT(SELECT 42)\nPRINT 'c'"},
	{name: "EXIT(query) after text", script: "DECLARE @n int = 3\n:EXIT(SELECT @n)\nPRINT 'c'"},
	{name: ":reset", script: "PRINT 'a'\n:reset\nPRINT 'b'"},
	{name: "a comment behind :setvar", script: ":setvar a \"b\" -- note\nPRINT '$(a)'"},
	{name: "a comment behind :quit", script: "PRINT 1\nGO\n:QUIT --note\nPRINT 2"},

	{differs: "A faulty script", name: "a missing include", script: "PRINT 1\nGO\n:r missing.sql\n", sample: true},
	{
		differs: "A faulty script",
		name:    "an undefined variable",
		script:  "PRINT 1\nGO\nPRINT '$(missing)'",
		ours:    variablesOn,
	},
	{differs: "A faulty script", name: "GO 0", script: "PRINT 1\nGO 0\nPRINT 2"},
	{differs: "A faulty script", name: "GO;", script: "PRINT 1\nGO;\nPRINT 2"},
	{differs: "Bytes that are not UTF-8", script: "PRINT 'Z\xfcrich'"},
	{differs: "Other commands", name: ":out", script: ":out stdout\nPRINT 1"},
	{differs: "Other commands", name: ":listvar", script: ":listvar\nPRINT 1"},
	{differs: "`RESET` without a colon", script: "SELECT 1 AS\nreset\nPRINT 2"},
	{differs: "Variables of the environment", script: "PRINT '$(FromEnvironment)'"},
	{differs: "`$(` without a name", script: "PRINT '$(#id)'"},
	{differs: "`:setvar` within a batch", script: ":setvar a 1\nPRINT $(a)\n:setvar a 2\nPRINT $(a)"},
	{differs: "A variable in a `:setvar` value", script: ":setvar a 1\n:setvar b $(a)2\nPRINT '$(b)'"},
	{differs: "A comment before `GO`", script: "SELECT 1\n/* done */ GO\nSELECT 2"},
	{differs: "A tab behind `GO`", script: "PRINT 1\n\tGo\t\nPRINT 2"},
	{differs: "Nested comments", script: "/* a /* b */\nGO\n*/ PRINT 1"},
	{differs: "`:r` with double quotes", script: ":r \"a file.sql\"\n"},
	{differs: "`:r` beside the script", script: ":r sub/a.sql\n"},
	{differs: "A byte order mark within a script", script: "PRINT 1\nGO\n\xef\xbb\xbfPRINT 2\n"},
	{differs: "Line ends", name: "in a string", script: "PRINT 'a\r\nb'\r\n"},
	{differs: "Line ends", name: "of old Macs", script: "PRINT 1\rGO\rPRINT 2\r"},
	{differs: "A batch of one word", script: "RETURN\nGO\nPRINT 1"},
	{
		differs: "An error in the last batch of a file, without `GO`",
		name:    "an error in the first file",
		script:  "THROW 50001, 'no', 1",
		both:    []string{"-i", "part.sql"},
	},
	{differs: "An open transaction", script: "BEGIN TRANSACTION\nGO\nPRINT 1"},
	{differs: "State 127", name: "severity 10", script: "RAISERROR('stop', 10, 127)\nGO\nPRINT 1"},
	{differs: "State 127", name: "ignored errors", script: ":on error ignore\nRAISERROR('stop', 16, 127)\nGO\nPRINT 1"},
	{differs: "`:exit(query)` without a usable number", name: "no row", script: ":exit(SELECT 1 WHERE 1 = 0)"},
	{differs: "`:exit(query)` without a usable number", name: "256", script: ":exit(SELECT 256)"},
	{differs: "`:exit()`", script: "PRINT 'a'\n:EXIT()\nPRINT 'c'"},
}

// The server gets the same batches from both programs, and their exit codes are the same, unless the
// manual says otherwise.
func TestSlow_SQL_DoesWhatSqlcmdDoes(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, "it downloads and runs sqlcmd")

	sqlcmd := filepath.Join(clients.Conda(t, clients.Sqlcmd), "sqlcmd")

	s := startScripts(t, parityFiles)
	s.env = append(s.env, "FromEnvironment=outside", "SQLCMDPASSWORD="+simserver.SAPassword)
	for _, c := range parityCases {
		if !c.sample && !long.Run() {
			continue
		}

		s.write("s.sql", c.script)
		args := append([]string{"-i", "s.sql"}, c.both...)
		ours := s.sql(slices.Concat(args, c.ours)...)

		theirs := s.run(sqlcmd, slices.Concat(sqlcmdTo(s.port), args, c.theirs)...)
		same := ours.code == theirs.code && slices.Equal(ours.batches, theirs.batches)
		if text := fmt.Sprintf("%s %s: %q\n  plugin: %s\n  sqlcmd: %s",
			c.differs, c.name, c.script, ours, theirs); same != (c.differs == "") {
			t.Errorf("expected them to be the same: %t. %s", c.differs == "", text)
		} else if !same {
			t.Log(text)
		}
	}
}

func sqlcmdTo(port int) []string {
	return []string{"-S", fmt.Sprintf("tcp:127.0.0.1,%d", port), "-U", "sa", "-Nm", "-C", "-b"}
}

func TestSQL_TheManualListsTheDifferencesFromSqlcmd(t *testing.T) {
	t.Parallel()

	page, err := os.ReadFile("../../../docs/tasks/scripts.md")
	if err != nil {
		t.Fatal(err)
	}

	_, table, _ := strings.Cut(string(page), "| Difference |")
	var listed, tested []string
	for _, m := range regexp.MustCompile(`(?m)^\| ([^-|][^|]*) \|`).FindAllStringSubmatch(table, -1) {
		listed = append(listed, m[1])
	}

	for _, c := range parityCases {
		if c.differs != "" {
			tested = append(tested, c.differs)
		}
	}

	tested = slices.Compact(tested)
	if !slices.Equal(listed, tested) {
		t.Errorf("the manual lists\n%q\nand the cases show\n%q", listed, tested)
	}
}

// scripts is a directory with scripts, and a simulated server that records what it gets.
type scripts struct {
	t    *testing.T
	dir  string
	env  []string
	port int

	mu    sync.Mutex
	heard []string
}

func startScripts(t *testing.T, files map[string]string) *scripts {
	t.Helper()
	s := &scripts{t: t, dir: t.TempDir()}

	s.port = simserver.StartCluster(t, 1, simserver.ClusterOptions{
		Change: func(_ int, c *simserver.Config) { c.Heard = s.hear },
	}).Nodes[0].Port
	s.env = behindPod(t, s.port)
	for name, text := range files {
		s.write(name, text)
	}

	return s
}

// hear records a request without the line ends around it. Statements that the programs send for
// themselves do not count.
func (s *scripts) hear(r tds.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch text := strings.Trim(r.SQL, "\n"); {
	case r.Proc != "":
		s.heard = append(s.heard, "procedure "+r.Proc)
	case text != "" && text != tsql.OpenTransactions && text != tsql.ReleaseSession:
		s.heard = append(s.heard, text)
	}
}

func (s *scripts) write(name, text string) {
	s.t.Helper()

	path := filepath.Join(s.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		s.t.Fatal(err)
	}

	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// scriptResult is what one call of a program did.
type scriptResult struct {
	code    int
	batches []string
	output  string
}

func (r scriptResult) String() string {
	return fmt.Sprintf("exit %d, sent %q, printed %q", r.code, r.batches, r.output)
}

func (s *scripts) sql(args ...string) scriptResult {
	return s.run(binary, append([]string{"sql", "demo"}, args...)...)
}

func (s *scripts) run(program string, args ...string) scriptResult {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	var out bytes.Buffer
	cmd.Env = s.env
	cmd.Dir = s.dir
	cmd.Stdout = &out
	cmd.Stderr = &out
	code := exitCode(cmd.Run())
	s.mu.Lock()
	defer s.mu.Unlock()
	r := scriptResult{code: code, batches: s.heard, output: out.String()}
	s.heard = nil

	return r
}
