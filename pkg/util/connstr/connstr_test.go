package connstr_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

func printable() string {
	var b strings.Builder
	for c := ' '; c <= '~'; c++ {
		b.WriteRune(c)
	}

	return b.String() + "äß😀"
}

func TestGoReadsWhatIsWritten(t *testing.T) {
	want := connstr.Target{
		Host:     "demo-rw.data.svc",
		Port:     1433,
		Database: "a]'" + printable(),
		Login:    "web" + printable(),
		Password: printable(),
	}

	s, err := want.For(connstr.Go)
	if err != nil {
		t.Fatal(err)
	}

	got, err := msdsn.Parse(s)
	if err != nil {
		t.Fatal(err)
	}

	if got.Port != 1433 {
		t.Errorf("the port is %d, want 1433", got.Port)
	}

	if got.Host != want.Host {
		t.Errorf("the host is %q, want %q", got.Host, want.Host)
	}

	if got.Database != want.Database {
		t.Errorf("the database is %q, want %q", got.Database, want.Database)
	}

	if got.User != want.Login {
		t.Errorf("the login is %q, want %q", got.User, want.Login)
	}

	if got.Password != want.Password {
		t.Errorf("the password is %q, want %q", got.Password, want.Password)
	}

	if got.Encryption != msdsn.EncryptionRequired {
		t.Errorf("encryption is %v", got.Encryption)
	}
}

func TestStrings(t *testing.T) {
	target := connstr.Target{
		Host:     "demo-rw.data.svc",
		Port:     1433,
		Database: "orders",
		Login:    "web",
		Password: `p}"w`,
		Dir:      "/bindings/web-connection",
	}
	for d, want := range map[connstr.Driver]string{
		connstr.Go: "sqlserver://web:p%7D%22w@demo-rw.data.svc:1433?database=orders&encrypt=true&certificate=%2Fbindings%2Fweb-connection%2Fca.pem",
		connstr.DotNet: `Server=tcp:demo-rw.data.svc,1433;Database="orders";User ID="web";Password="p}""w";Encrypt=True;` +
			"Connect Timeout=30;ConnectRetryCount=3;ConnectRetryInterval=5;PoolBlockingPeriod=NeverBlock",
		connstr.JDBC: "jdbc:sqlserver://demo-rw.data.svc:1433;databaseName={orders};encrypt=true;trustStore=/bindings/web-connection/truststore.p12;" +
			"trustStoreType=PKCS12;loginTimeout=30;connectRetryCount=3;connectRetryInterval=5",
		connstr.ODBC: `Driver={ODBC Driver 18 for SQL Server};Server=demo-rw.data.svc,1433;Database={orders};UID={web};PWD={p}}"w};Encrypt=yes;` +
			"ConnectRetryCount=3;ConnectRetryInterval=5",
		connstr.Python: "mssql+pyodbc://web:p%7D%22w@demo-rw.data.svc:1433?database=orders&driver=ODBC%20Driver%2018%20for%20SQL%20Server&Encrypt=yes&ConnectRetryCount=3&ConnectRetryInterval=5",
		connstr.Sqlcmd: "sqlcmd -S tcp:demo-rw.data.svc,1433 -N -d 'orders' -U 'web'",
	} {
		got, err := target.For(d)
		if err != nil || got != want {
			t.Errorf("%s:\n%s, %v, want\n%s", d, got, err, want)
		}
	}
}

func TestAShellReadsWhatSqlcmdGets(t *testing.T) {
	to := connstr.Target{
		Host:            "demo-rw.data.svc",
		Port:            1433,
		Database:        "o'r" + printable(),
		Login:           "web" + printable(),
		CertificateName: "x",
	}

	line, err := to.For(connstr.Sqlcmd)
	if err != nil {
		t.Fatal(err)
	}

	out, err := exec.CommandContext(t.Context(), "sh", "-c", `sqlcmd() { printf '%s\n' "$@"; }; `+line).Output()
	want := strings.Join([]string{
		"-S", "tcp:demo-rw.data.svc,1433", "-N", "-F", "x", "-d", to.Database, "-U", to.Login, "",
	}, "\n")
	if err != nil || string(out) != want {
		t.Errorf("%v\n%s, want\n%s", err, out, want)
	}
}

// A login's default database may be another one than master, so only the strings that fail without a database name it.
func TestWithoutADatabase_MasterIsNamedOnlyWhereADriverNeedsOne(t *testing.T) {
	for _, d := range connstr.Drivers() {
		for _, readOnly := range []bool{false, true} {
			s, err := connstr.Target{Host: "demo-rw.data.svc", Port: 1433, Login: "web", ReadOnly: readOnly}.For(d)
			want := d == connstr.Python || (readOnly && (d == connstr.Go || d == connstr.Sqlcmd))
			if err != nil || strings.Contains(s, "master") != want {
				t.Errorf("%s, %v; want master in it: %t", s, err, want)
			}
		}
	}
}
