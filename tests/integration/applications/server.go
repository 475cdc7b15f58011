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

// Start runs servers that force encryption with a certificate that an authority signed, each with a login that may use
// one database. The authority's certificate lies in the targets' Dir.
func Start(t testing.TB, n int, l Login) []connstr.Target {
	t.Helper()
	_, targets := startCluster(t, n, l)

	return targets
}

// StartPair runs a group whose only secondary is not readable, as on Standard edition. It returns the primary.
func StartPair(t testing.TB) connstr.Target {
	t.Helper()

	const shared = "orders"

	cluster, targets := startCluster(t, 2, Login{Name: "web", Password: "Passw0rd!", Database: "own"})
	replicas := cluster.MakeGroup(t, simserver.Group{Name: "demo", Databases: []string{shared}})

	if _, err := cluster.Nodes[0].Open(t, nil).ExecContext(t.Context(), fmt.Sprintf(
		"ALTER AVAILABILITY GROUP demo MODIFY REPLICA ON %s WITH (SECONDARY_ROLE (ALLOW_CONNECTIONS = NO)); "+
			"USE %s; CREATE USER web FOR LOGIN web", tsql.Literal(replicas[1].Name), shared)); err != nil {
		t.Fatal(err)
	}

	targets[0].Database = shared

	return targets[0]
}

func startCluster(t testing.TB, n int, l Login) (*simserver.Cluster, []connstr.Target) {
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

	trustStore, err := certs.TrustStore(ca.PEM())
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	for name, content := range map[string][]byte{
		connstr.FileCA:         ca.PEM(),
		connstr.FileCAPEM:      ca.PEM(),
		connstr.FileTrustStore: trustStore,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	cluster := simserver.StartCluster(t, n, simserver.ClusterOptions{
		Name:   "demo",
		Change: func(_ int, c *simserver.Config) { c.Certificate, c.ForceEncryption = pair, true },
	})

	var out []connstr.Target
	for _, node := range cluster.Nodes {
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

	return cluster, out
}
