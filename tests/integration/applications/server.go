// Package applications connects to a simulated server as applications do: with the strings of
// pkg/util/connstr as they are printed, and the drivers that applications use. Each driver parses the
// string itself and checks the server's certificate.
package applications

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// Names in the certificate of a server, beside localhost, that applications in the cluster use.
const (
	Host         = "demo-rw.data.svc"
	ReadOnlyHost = "demo-ro.data.svc"
)

// Login is one on the server, and the database that it may use.
type Login struct{ Name, Password, Database string }

// Start runs servers whose certificate an authority signed, each with a login that may use one database. The
// authority's certificate lies in the targets' Dir.
func Start(t testing.TB, n int, l Login) []connstr.Target {
	t.Helper()
	now := time.Now()

	certPEM, keyPEM, err := certs.NewAuthority("demo", now)
	if err != nil {
		t.Fatal(err)
	}

	ca, err := certs.ParseAuthority(certPEM, keyPEM)
	if err != nil {
		t.Fatal(err)
	}

	leaf, key, err := ca.Issue(certs.Leaf{
		CommonName: Host,
		DNSNames:   []string{Host, ReadOnlyHost, "localhost"},
		Server:     true,
		RSA:        true,
		Validity:   certs.ServerValidity,
	}, now)
	if err != nil {
		t.Fatal(err)
	}

	pair, err := tls.X509KeyPair(leaf, key)
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	for _, name := range []string{connstr.FileCA, connstr.FileCAPEM} {
		if err := os.WriteFile(filepath.Join(dir, name), ca.PEM(), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	var out []connstr.Target
	for _, node := range simserver.StartCluster(t, n, simserver.ClusterOptions{
		Name:   "demo",
		Change: func(_ int, c *simserver.Config) { c.Certificate = pair },
	}).Nodes {
		db := node.Open(t, nil)
		for _, batch := range []string{
			"CREATE DATABASE " + tsql.Ident(l.Database),
			fmt.Sprintf("CREATE LOGIN %s WITH PASSWORD = %s, CHECK_POLICY = OFF",
				tsql.Ident(l.Name), tsql.Literal(l.Password)),
			fmt.Sprintf("USE %s; CREATE USER %s FOR LOGIN %s",
				tsql.Ident(l.Database), tsql.Ident(l.Name), tsql.Ident(l.Name)),
		} {
			if _, err := db.ExecContext(t.Context(), batch); err != nil {
				t.Fatalf("%s: %v", batch, err)
			}
		}

		out = append(out, connstr.Target{
			Host:     "localhost",
			Port:     int32(node.Port),
			Database: l.Database,
			Login:    l.Name,
			Password: l.Password,
			Dir:      dir,
		})
	}

	return out
}
