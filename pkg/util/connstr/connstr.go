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
		return t.goURL(), nil
	case DotNet:
		return t.dotnetString(), nil
	case JDBC:
		return t.jdbcURL(), nil
	case ODBC:
		return t.odbcString(), nil
	case Python:
		return t.pythonURL(), nil
	case Sqlcmd:
		return t.sqlcmdCommand(), nil
	}

	return "", fmt.Errorf("unknown driver %q", d)
}

func (t Target) pathOf(name string) string {
	if t.Dir == "" {
		return ""
	}

	return strings.TrimSuffix(t.Dir, "/") + "/" + name
}

// urlPrefix is the part that both URLs begin with.
func (t Target) urlPrefix(scheme string) string {
	if t.Integrated {
		return scheme + "://" + net.JoinHostPort(t.Host, strconv.Itoa(int(t.Port)))
	}

	return fmt.Sprintf(
		"%s://%s:%s@%s",
		scheme,
		escapeForURL(t.Login),
		escapeForURL(t.Password),
		net.JoinHostPort(t.Host, strconv.Itoa(int(t.Port))),
	)
}

// ifIntegrated returns the value for an integrated login, and "" for any other.
func (t Target) ifIntegrated(value string) string {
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

func (t Target) goURL() string {
	var q pairs
	q.addIfSet("database", escapeForURL(t.goDatabase()))
	q.addIfSet("authenticator", t.ifIntegrated("krb5"))
	q.addIfSet("encrypt", "true")
	q.addIfSet("certificate", escapeForURL(t.pathOf(FileCAPEM)))
	q.addIfSet("hostnameincertificate", t.CertificateName)

	if t.ReadOnly {
		q.addIfSet("applicationintent", "ReadOnly")
	}

	return t.urlPrefix("sqlserver") + "?" + strings.Join(q, "&")
}

// pythonURL is SQLAlchemy's URL. It names the parts and not the whole ODBC string (odbc_connect), because SQLAlchemy
// before 2.1 decodes that twice, so that a + in a password becomes a blank.
func (t Target) pythonURL() string {
	var q pairs
	// without one SQLAlchemy takes the host for the name of a DSN
	q.addIfSet("database", escapeForURL(cmp.Or(t.Database, master)))
	q.addIfSet("driver", escapeForURL(odbcDriver))
	q.addIfSet("Encrypt", "yes") // without a login, SQLAlchemy adds Trusted_Connection
	q.addIfSet("HostNameInCertificate", t.CertificateName)
	q.addIfSet("ConnectRetryCount", "3")
	q.addIfSet("ConnectRetryInterval", "5")

	if t.ReadOnly {
		q.addIfSet("ApplicationIntent", "ReadOnly")
	}

	return t.urlPrefix("mssql+pyodbc") + "?" + strings.Join(q, "&")
}

// pairs joins key=value; empty values are left out.
type pairs []string

func (p *pairs) addIfSet(key, value string) {
	if value != "" {
		*p = append(*p, key+"="+value)
	}
}

func (t Target) dotnetString() string {
	var p pairs
	p.addIfSet("Server", fmt.Sprintf("tcp:%s,%d", t.Host, t.Port))
	p.addIfSet("Database", quoteForDotNet(t.Database))
	p.addIfSet("User ID", quoteForDotNet(t.Login))
	p.addIfSet("Password", quoteForDotNet(t.Password))
	p.addIfSet("Integrated Security", t.ifIntegrated("True"))
	p.addIfSet("Encrypt", "True")
	p.addIfSet("HostNameInCertificate", t.CertificateName)
	p.addIfSet("Connect Timeout", "30")
	p.addIfSet("ConnectRetryCount", "3")
	p.addIfSet("ConnectRetryInterval", "5")
	// Otherwise a pool repeats its last error for up to a minute after a failover.
	p.addIfSet("PoolBlockingPeriod", "NeverBlock")

	if t.ReadOnly {
		p.addIfSet("ApplicationIntent", "ReadOnly")
		p.addIfSet("Load Balance Timeout", "300")
	}

	return strings.Join(p, ";")
}

func (t Target) odbcString() string {
	p := pairs{"Driver=" + quoteInBraces(odbcDriver)}
	p.addIfSet("Server", fmt.Sprintf("%s,%d", t.Host, t.Port)) // FreeTDS takes tcp: for a part of the name
	p.addIfSet("Database", quoteInBraces(t.Database))
	p.addIfSet("UID", quoteInBraces(t.Login))
	p.addIfSet("PWD", quoteInBraces(t.Password))
	p.addIfSet("Trusted_Connection", t.ifIntegrated("yes"))
	p.addIfSet("Encrypt", "yes")
	p.addIfSet("HostNameInCertificate", t.CertificateName)
	p.addIfSet("ConnectRetryCount", "3")
	p.addIfSet("ConnectRetryInterval", "5")

	if t.ReadOnly {
		p.addIfSet("ApplicationIntent", "ReadOnly")
	}

	return strings.Join(p, ";")
}

func (t Target) jdbcURL() string {
	p := pairs{fmt.Sprintf("jdbc:sqlserver://%s:%d", t.Host, t.Port)}
	if !strings.ContainsAny(t.Database, "{}") { // older drivers cannot escape a brace
		p.addIfSet("databaseName", quoteInBraces(t.Database))
	}

	p.addIfSet("integratedSecurity", t.ifIntegrated("true"))
	p.addIfSet("authenticationScheme", t.ifIntegrated("JavaKerberos"))
	p.addIfSet("encrypt", "true")
	p.addIfSet("hostNameInCertificate", t.CertificateName)

	if t.Dir != "" {
		p.addIfSet("trustStore", t.pathOf(FileTrustStore))
		p.addIfSet("trustStoreType", "PKCS12")
	}

	p.addIfSet("loginTimeout", "30")
	p.addIfSet("connectRetryCount", "3")
	p.addIfSet("connectRetryInterval", "5")

	if t.ReadOnly {
		p.addIfSet("applicationIntent", "ReadOnly")
	}

	return strings.Join(p, ";")
}

func (t Target) sqlcmdCommand() string {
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

// escapeForURL is a value as any part of a URL may have it: a blank is %20, which every decoder knows.
func escapeForURL(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// quoteForDotNet is a value as .NET reads it.
func quoteForDotNet(s string) string {
	if s == "" {
		return ""
	}

	return `"` + strings.ReplaceAll(s, `"`, `""`) + `"`
}

// quoteInBraces is a value as ODBC reads it.
func quoteInBraces(s string) string {
	if s == "" {
		return ""
	}

	return "{" + strings.ReplaceAll(s, "}", "}}") + "}"
}
