package applications_test

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	_ "github.com/microsoft/go-mssqldb" // the driver of the string for Go

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/applications"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// printable is every character of ASCII that can be seen, and some beyond.
func printable(without string) string {
	text := "äß€😀"
	for c := '!'; c <= '~'; c++ {
		text += string(c)
	}

	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(without, r) {
			return -1
		}

		return r
	}, text)
}

// whoAmI is what every driver asks, and answer what it gets.
const whoAmI = "SELECT SUSER_SNAME() AS login, DB_NAME() AS db"

type answer struct{ Login, DB string }

// check compares the answer with the target. A login without a database arrives in master.
func check(t *testing.T, name string, to connstr.Target, got answer) {
	t.Helper()

	if want := (answer{Login: to.Login, DB: cmp.Or(to.Database, "master")}); got != want {
		t.Errorf("%s: logged in as %q, want %q", name, got, want)
	}
}

// variants are the targets that connection Secrets have: for writers and readers, with and without a database.
func variants(to connstr.Target) map[string]connstr.Target {
	out := map[string]connstr.Target{}
	for _, database := range []string{to.Database, ""} {
		for _, readOnly := range []bool{false, true} {
			to.Database = database
			to.ReadOnly = readOnly
			out[fmt.Sprintf("database=%t,read-only=%t", database != "", readOnly)] = to
		}
	}

	return out
}

// outside is the target at an address that the server's certificate does not have.
func outside(to connstr.Target) connstr.Target {
	to.Host = "127.0.0.1"
	to.CertificateName = applications.Host

	return to
}

// text of the target for a driver.
func text(t *testing.T, to connstr.Target, d connstr.Driver) string {
	t.Helper()

	s, err := to.For(d)
	if err != nil {
		t.Fatal(err)
	}

	return s
}

// odd has every printable character in each value. A login cannot have a backslash, and no name begins or ends with a
// blank; a password may.
func odd(without string) applications.Login {
	return applications.Login{
		Name:     "w b" + printable(`\`+without),
		Password: " " + printable(without) + " ",
		Database: "d b" + printable(without),
	}
}

func TestGo(t *testing.T) {
	t.Parallel()
	// The driver counts characters where SQL Server counts UTF-16 units, so that it cannot log in with an emoji.
	l := odd("😀")
	to := applications.Start(t, 1, l)[0]

	all := variants(to)
	all["by another address"] = outside(to)
	for name, to := range all {
		db, err := sql.Open("sqlserver", text(t, to, connstr.Go))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		defer func() { _ = db.Close() }()

		var got answer
		if err := db.QueryRowContext(t.Context(), whoAmI).Scan(&got.Login, &got.DB); err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		check(t, name, to, got)
	}

	to.Host = "127.0.0.1" // a name that the certificate does not have

	db, err := sql.Open("sqlserver", text(t, to, connstr.Go))
	if err != nil {
		t.Fatal(err)
	}

	defer func() { _ = db.Close() }()

	if err := db.PingContext(t.Context()); err == nil || !strings.Contains(err.Error(), "certificate") {
		t.Errorf("a server under a wrong name: %v", err)
	}
}

// try starts a client, and reads the row that it prints. An error has all that the client has printed.
func try(t *testing.T, env []string, input, program string, args ...string) (got answer, err error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, program, args...)
	c.Env = append(os.Environ(), env...)
	c.Stdin = strings.NewReader(input)
	var out, errs bytes.Buffer

	c.Stdout = &out
	c.Stderr = &errs
	if err = c.Run(); err == nil {
		err = json.Unmarshal(out.Bytes(), &got)
	}

	if err != nil {
		return got, fmt.Errorf("%s: %w\n%s%s", filepath.Base(program), err, out.String(), errs.String())
	}

	return got, nil
}

// run is try for a client that must end well.
func run(t *testing.T, env []string, input, program string, args ...string) answer {
	t.Helper()

	got, err := try(t, env, input, program, args...)
	if err != nil {
		t.Fatal(err)
	}

	return got
}

// client logs in to a target with the string for its driver, and asks whoAmI.
type client func(connstr.Target) (answer, error)

func (c client) check(t *testing.T, name string, to connstr.Target) {
	t.Helper()

	if got, err := c(to); err != nil {
		t.Errorf("%s: %v", name, err)
	} else {
		check(t, name, to, got)
	}
}

// powerShell returns a function that gives a connection string and a query to System.Data.SqlClient, which PowerShell
// brings.
func powerShell(t *testing.T) func(input string, env ...string) (answer, error) {
	programs := clients.Conda(t, "powershell=7.6.6")

	return func(input string, env ...string) (answer, error) {
		env = append(env, "HOME="+t.TempDir(),
			"POWERSHELL_TELEMETRY_OPTOUT=1", "POWERSHELL_UPDATECHECK=Off", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1")

		return try(t, env, input, filepath.Join(programs, "pwsh"),
			"-NoProfile", "-NonInteractive", "-File", "testdata/dotnet.ps1")
	}
}

func dotNet(t *testing.T) client {
	ask := powerShell(t)

	return func(to connstr.Target) (answer, error) {
		return ask(text(t, to, connstr.DotNet)+"\n"+whoAmI, "SSL_CERT_FILE="+filepath.Join(to.Dir, connstr.FileCA))
	}
}

func nodeModules(t *testing.T) string { return clients.NPM(t, "mssql@12.8.9", "tedious@19.2.2") }

// jdbc is Microsoft's driver for Java. It gets the properties that the manual names.
func jdbc(t *testing.T) client {
	jar := clients.JDBC(t)

	return func(to connstr.Target) (answer, error) {
		var databaseProperty string
		if strings.ContainsAny(to.Database, "{}") {
			databaseProperty = to.Database
		}

		lines := []string{text(t, to, connstr.JDBC), to.Login, to.Password, databaseProperty, whoAmI}

		return try(t, nil, strings.Join(lines, "\n"), "java", "-cp", jar, "testdata/Query.java")
	}
}

func TestDotNet(t *testing.T) {
	t.Parallel()
	connect := dotNet(t)

	for name, to := range variants(applications.Start(t, 1, odd(""))[0]) {
		connect.check(t, name, to)
	}
}

func TestJDBC(t *testing.T) {
	t.Parallel()
	connect := jdbc(t)
	to := applications.Start(t, 1, odd("{}"))[0]

	all := variants(to)
	all["by another address"] = outside(to)
	all["with braces"] = applications.Start(t, 1, odd(""))[0]

	for name, to := range all {
		connect.check(t, name, to)
	}

	wrongName, otherAuthority := to, to
	wrongName.Host, otherAuthority.Dir = "127.0.0.1", all["with braces"].Dir

	for _, to := range []connstr.Target{wrongName, otherAuthority} {
		if _, err := connect(
			to,
		); err == nil ||
			!strings.Contains(err.Error(), "could not establish a secure connection") {
			t.Errorf("a server that must not be trusted: %v", err)
		}
	}
}

func TestReadersReachAPrimaryThatNamesAPartnerOnlyWithoutTheirIntent(t *testing.T) {
	t.Parallel()

	for name, newClient := range map[string]func(*testing.T) client{".NET": dotNet, "JDBC": jdbc} {
		t.Run(name, func(t *testing.T) {
			connect := newClient(t)
			to := applications.StartPair(t)
			connect.check(t, "a writer", to)

			to.ReadOnly = true
			if _, err := connect(to); err == nil || !strings.Contains(err.Error(), "mirror") {
				t.Errorf("a reader with its intent: %v", err)
			} else {
				t.Log(err)
			}

			to.OmitsIntent = true
			connect.check(t, "a reader without its intent", to)
		})
	}
}

// The package mssql of Node reads the strings of .NET with a parser of its own.
func TestDotNet_Node(t *testing.T) {
	t.Parallel()
	modules := nodeModules(t)
	l := odd("")

	to := applications.Start(t, 1, l)[0]
	for name, to := range variants(to) {
		env := []string{"NODE_PATH=" + modules, "NODE_EXTRA_CA_CERTS=" + filepath.Join(to.Dir, connstr.FileCA)}
		check(t, name, to, run(t, env, text(t, to, connstr.DotNet)+"\n"+whoAmI, "node", "testdata/dotnet.js"))
	}

	to = outside(to)
	env := []string{
		"NODE_PATH=" + modules,
		"NODE_EXTRA_CA_CERTS=" + filepath.Join(to.Dir, connstr.FileCA),
		"SERVER_NAME=" + applications.Host,
	}
	check(t, "by another address", to,
		run(t, env, text(t, to, connstr.DotNet)+"\n"+whoAmI, "node", "testdata/dotnet.js"))
}

const python = "/usr/bin/python3" // Debian's, for which its packages are

// freeTDS returns the environment in which FreeTDS' driver has the name of Microsoft's.
func freeTDS(t *testing.T) (env []string) {
	t.Helper()

	driver, err := filepath.Glob("/usr/lib/*/odbc/libtdsodbc.so")
	if err != nil {
		t.Fatal(err)
	}

	if len(driver) == 0 {
		clients.Missing(t, "FREETDS' ODBC DRIVER", "Install tdsodbc.")
	}

	if err := exec.CommandContext(t.Context(), python, "-c", "import pyodbc, sqlalchemy").Run(); err != nil {
		clients.Missing(t, "PYODBC OR SQLALCHEMY", "Install python3-pyodbc and python3-sqlalchemy.")
	}

	dir := t.TempDir()
	registered := "[ODBC Driver 18 for SQL Server]\nDriver = " + driver[0] + "\n"
	if err := os.WriteFile(filepath.Join(dir, "odbcinst.ini"), []byte(registered), 0o600); err != nil {
		t.Fatal(err)
	}

	return []string{"ODBCSYSINI=" + dir, "ODBCINSTINI=odbcinst.ini", "LC_ALL=C.UTF-8"}
}

// FreeTDS' driver reads the strings as Microsoft's does, but for a closing brace in a value: it does not know that it
// is doubled.
func TestODBC(t *testing.T) {
	t.Parallel()
	env := freeTDS(t)
	l := odd("}")

	to := applications.Start(t, 1, l)[0]
	for _, d := range []connstr.Driver{connstr.ODBC, connstr.Python} {
		for name, to := range variants(to) {
			t.Run(string(d)+","+name, func(t *testing.T) {
				check(t, name, to, run(t, env, text(t, to, d)+"\n"+whoAmI, python, "testdata/"+string(d)+".py"))
			})
		}
	}
}

// A shell runs the printed line with Microsoft's sqlcmd, and with the two variables that connection-string names.
func TestSqlcmd(t *testing.T) {
	t.Parallel()
	programs := clients.Conda(t, clients.Sqlcmd)
	l := odd("😀") // it has the driver of TestGo
	to := applications.Start(t, 1, l)[0]
	sqlcmd := func(to connstr.Target) (string, error) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		c := exec.CommandContext(ctx, "sh", "-c", text(t, to, connstr.Sqlcmd))
		c.Env = []string{
			"PATH=" + programs,
			"HOME=" + t.TempDir(),
			"SQLCMDPASSWORD=" + to.Password,
			"SSL_CERT_FILE=" + filepath.Join(to.Dir, connstr.FileCA),
		}
		c.Stdin = strings.NewReader("PRINT SUSER_SNAME()\nPRINT DB_NAME()\nGO\n")
		out, err := c.CombinedOutput()

		return string(out), err
	}

	all := variants(to)
	all["by another address"] = outside(to)
	for name, to := range all {
		out, err := sqlcmd(to)
		if err != nil {
			t.Errorf("%s: %v\n%s", name, err, out)
			continue
		}

		login, db, _ := strings.Cut(strings.TrimSpace(out), "\n")
		check(t, name, to, answer{Login: login, DB: db})
	}

	to.Host = "127.0.0.1" // a name that the certificate does not have
	if out, err := sqlcmd(to); err == nil || !strings.Contains(out, "certificate") {
		t.Errorf("a server under a wrong name: %v\n%s", err, out)
	}
}
