// Package connstr writes the connection strings of the drivers that applications use. The words and the quoting rules
// of each driver stand here only.
package connstr

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
)

// Driver is the client library that reads a string.
type Driver string

// The drivers.
const (
	Go     Driver = "go"
	DotNet Driver = "dotnet"
	JDBC   Driver = "jdbc"
	ODBC   Driver = "odbc"
	Python Driver = "python"
	Sqlcmd Driver = "sqlcmd"
)

// Drivers are all, in the order in which help names them.
func Drivers() []Driver { return []Driver{DotNet, JDBC, ODBC, Go, Python, Sqlcmd} }

// ParseDriver reads the name of a driver.
func ParseDriver(name string) (Driver, error) {
	names := make([]string, 0, len(Drivers()))
	for _, d := range Drivers() {
		if string(d) == name {
			return d, nil
		}

		names = append(names, string(d))
	}

	return "", fmt.Errorf("expected one of %s, got %q", strings.Join(names, ", "), name)
}

// Files that lie in a Target's Dir.
const (
	FileCA = "ca.crt"
	// FileCAPEM has the same content: Go's driver knows a certificate's format by the name of its file.
	FileCAPEM      = "ca.pem"
	FileTrustStore = "truststore.p12"
)

// odbcDriver is the name under which Microsoft's driver registers.
const odbcDriver = "ODBC Driver 18 for SQL Server"

// Target is what a string leads to.
type Target struct {
	Host     string
	Port     int32
	Database string
	Login    string
	Password string
	// Integrated logs in with the application's Kerberos ticket instead of Login and Password.
	Integrated bool
	// ReadOnly says that the application only reads. Its connections are spread over the secondaries.
	ReadOnly bool
	// Dir holds the CA's certificate where the application runs. Without it the driver trusts what its system trusts.
	Dir string
	// CertificateName is the name in the server's certificate when clients use another address.
	CertificateName string
}

// For writes the string for one driver. Java's drivers take login and password as properties, sqlcmd the password from
// the environment variable SQLCMDPASSWORD: theirs have no secret.
func (t Target) For(d Driver) (string, error) {
	if t.Integrated {
		t.Login = ""
		t.Password = ""
	}

	switch d {
	case Go:
		return t.url(), nil
	case DotNet:
		return t.dotnet(), nil
	case JDBC:
		return t.jdbc(), nil
	case ODBC:
		return t.odbc(), nil
	case Python:
		return t.python(), nil
	case Sqlcmd:
		return t.sqlcmd(), nil
	}

	return "", fmt.Errorf("unknown driver %q", d)
}

func (t Target) file(name string) string {
	if t.Dir == "" {
		return ""
	}

	return strings.TrimSuffix(t.Dir, "/") + "/" + name
}

// address is the part that both URLs begin with.
func (t Target) address(scheme string) string {
	if t.Integrated {
		return scheme + "://" + net.JoinHostPort(t.Host, strconv.Itoa(int(t.Port)))
	}

	return fmt.Sprintf(
		"%s://%s:%s@%s",
		scheme,
		escaped(t.Login),
		escaped(t.Password),
		net.JoinHostPort(t.Host, strconv.Itoa(int(t.Port))),
	)
}

// integrated returns the value for an integrated login, and "" for any other.
func (t Target) integrated(value string) string {
	if t.Integrated {
		return value
	}

	return ""
}

// master is the database that every login can open. A string names it where its driver needs a database
// and the login has none.
const master = "master"

// goDatabase is the database for Go's driver, which refuses read-only intent without one. Microsoft's
// newer sqlcmd has this driver.
func (t Target) goDatabase() string {
	if t.ReadOnly {
		return cmp.Or(t.Database, master)
	}

	return t.Database
}

func (t Target) url() string {
	var q pairs
	q.add("database", escaped(t.goDatabase()))
	q.add("authenticator", t.integrated("krb5"))
	q.add("encrypt", "true")
	q.add("certificate", escaped(t.file(FileCAPEM)))
	q.add("hostnameincertificate", t.CertificateName)

	if t.ReadOnly {
		q.add("applicationintent", "ReadOnly")
	}

	return t.address("sqlserver") + "?" + strings.Join(q, "&")
}

// python is SQLAlchemy's URL. It names the parts and not the whole ODBC string (odbc_connect), because SQLAlchemy
// before 2.1 decodes that twice, so that a + in a password becomes a blank.
func (t Target) python() string {
	var q pairs
	// without one SQLAlchemy takes the host for the name of a DSN
	q.add("database", escaped(cmp.Or(t.Database, master)))
	q.add("driver", escaped(odbcDriver))
	q.add("Encrypt", "yes") // without a login, SQLAlchemy adds Trusted_Connection
	q.add("HostNameInCertificate", t.CertificateName)
	q.add("ConnectRetryCount", "3")
	q.add("ConnectRetryInterval", "5")

	if t.ReadOnly {
		q.add("ApplicationIntent", "ReadOnly")
	}

	return t.address("mssql+pyodbc") + "?" + strings.Join(q, "&")
}

// pairs joins key=value; empty values are left out.
type pairs []string

func (p *pairs) add(key, value string) {
	if value != "" {
		*p = append(*p, key+"="+value)
	}
}

func (t Target) dotnet() string {
	var p pairs
	p.add("Server", fmt.Sprintf("tcp:%s,%d", t.Host, t.Port))
	p.add("Database", quoted(t.Database))
	p.add("User ID", quoted(t.Login))
	p.add("Password", quoted(t.Password))
	p.add("Integrated Security", t.integrated("True"))
	p.add("Encrypt", "True")
	p.add("HostNameInCertificate", t.CertificateName)
	p.add("Connect Timeout", "30")
	p.add("ConnectRetryCount", "3")
	p.add("ConnectRetryInterval", "5")
	// Otherwise a pool repeats its last error for up to a minute after a failover.
	p.add("PoolBlockingPeriod", "NeverBlock")

	if t.ReadOnly {
		p.add("ApplicationIntent", "ReadOnly")
		p.add("Load Balance Timeout", "300")
	}

	return strings.Join(p, ";")
}

func (t Target) odbc() string {
	p := pairs{"Driver=" + braced(odbcDriver)}
	p.add("Server", fmt.Sprintf("%s,%d", t.Host, t.Port)) // FreeTDS takes tcp: for a part of the name
	p.add("Database", braced(t.Database))
	p.add("UID", braced(t.Login))
	p.add("PWD", braced(t.Password))
	p.add("Trusted_Connection", t.integrated("yes"))
	p.add("Encrypt", "yes")
	p.add("HostNameInCertificate", t.CertificateName)
	p.add("ConnectRetryCount", "3")
	p.add("ConnectRetryInterval", "5")

	if t.ReadOnly {
		p.add("ApplicationIntent", "ReadOnly")
	}

	return strings.Join(p, ";")
}

func (t Target) jdbc() string {
	p := pairs{fmt.Sprintf("jdbc:sqlserver://%s:%d", t.Host, t.Port)}
	if !strings.ContainsAny(t.Database, "{}") { // older drivers cannot escape a brace
		p.add("databaseName", braced(t.Database))
	}

	p.add("integratedSecurity", t.integrated("true"))
	p.add("authenticationScheme", t.integrated("JavaKerberos"))
	p.add("encrypt", "true")
	p.add("hostNameInCertificate", t.CertificateName)

	if t.Dir != "" {
		p.add("trustStore", t.file(FileTrustStore))
		p.add("trustStoreType", "PKCS12")
	}

	p.add("loginTimeout", "30")
	p.add("connectRetryCount", "3")
	p.add("connectRetryInterval", "5")

	if t.ReadOnly {
		p.add("applicationIntent", "ReadOnly")
	}

	return strings.Join(p, ";")
}

func (t Target) sqlcmd() string {
	s := fmt.Sprintf("sqlcmd -S tcp:%s,%d -N", t.Host, t.Port)
	if t.CertificateName != "" {
		s += " -F " + t.CertificateName
	}

	for _, o := range [][2]string{{"-d", t.goDatabase()}, {"-U", t.Login}} {
		if o[1] != "" {
			s += " " + o[0] + " '" + strings.ReplaceAll(o[1], "'", `'\''`) + "'"
		}
	}

	if t.ReadOnly {
		s += " -K ReadOnly"
	}

	return s
}

// escaped is a value as any part of a URL may have it: a blank is %20, which every decoder knows.
func escaped(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// quoted is a value as .NET reads it.
func quoted(s string) string {
	if s == "" {
		return ""
	}

	return `"` + strings.ReplaceAll(s, `"`, `""`) + `"`
}

// braced is a value as ODBC reads it.
func braced(s string) string {
	if s == "" {
		return ""
	}

	return "{" + strings.ReplaceAll(s, "}", "}}") + "}"
}
