//go:build linux

package instance

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// keys returns what a manager reports after a new reading.
func (g *databaseGroup) keys(i int) ag.Keys {
	g.t.Helper()

	m := g.managers[i]
	if err := m.WithSysadmin(g.t.Context(), func(c mssql.Conn) error {
		return m.keys.MarkNeeded(g.t.Context(), c, "")
	}); err != nil {
		g.t.Fatal(err)
	}

	return *m.buildStatus().Keys
}

func (g *databaseGroup) send(i int, t ag.Task) ag.TaskAnswer {
	g.t.Helper()

	t.ID, t.AGUID, t.Epoch = "test", g.managers[i].Config.UID, g.epoch()
	a, err := handler{g.managers[i]}.Task(g.t.Context(), t)
	if err != nil {
		g.t.Fatal(err)
	}

	return a
}

func (g *databaseGroup) export(i int, certificate string) ag.TaskAnswer {
	g.t.Helper()
	thumbprint := g.ask(i,
		"SELECT CONVERT(varchar(40), thumbprint, 2) FROM sys.certificates WHERE name = "+tsql.Literal(certificate))

	return g.send(i, ag.Task{Kind: ag.TaskExportCertificate, Export: &ag.ExportTask{Thumbprint: thumbprint}})
}

func TestKeys_ACertificateNamesEveryDatabaseOfTheGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 1, true)
		g.run(0, "CREATE CERTIFICATE tde WITH SUBJECT = 'TDE'")

		for _, name := range []string{"aside", "crm", "orders"} {
			if g.run(0, "CREATE DATABASE "+name); name != "aside" {
				g.declared(0, name)
			}

			g.run(0,
				"USE "+name+"; CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER "+
					"CERTIFICATE tde")
		}

		if n := g.keys(0).Needed; len(n) != 1 || !strings.HasSuffix(n[0].String(), " of databases crm, orders") {
			t.Errorf("got %+v", n)
		}
	})
}

func TestKeys_AnEncryptedDatabaseJoinsWhenItsCertificateHasArrived(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 2, true)
		g.run(0, "CREATE CERTIFICATE tde WITH SUBJECT = 'TDE'", "CREATE DATABASE orders",
			"USE orders; CREATE DATABASE ENCRYPTION KEY WITH ALGORITHM = AES_256 ENCRYPTION BY SERVER CERTIFICATE "+
				"tde; ALTER DATABASE orders SET ENCRYPTION ON")
		g.run(1, "CREATE CERTIFICATE tde WITH SUBJECT = 'Another one of that name'")

		needed, other := g.keys(0).Needed, g.keys(1)
		if len(needed) != 1 {
			t.Fatalf("the primary needs %+v, want one certificate", needed)
		}

		if needed[0].Database != "orders" {
			t.Fatalf("the certificate is not needed for orders: %+v", needed)
		}

		if !other.Lacks(needed[0].Thumbprint) {
			t.Fatalf("the secondary does not lack %+v: %+v", needed, other)
		}

		if len(other.Needed) > 0 {
			t.Fatalf("the secondary needs certificates itself: %+v", other)
		}

		impatient, cancel := context.WithTimeout(t.Context(), local.LoginTimeout/5)
		defer cancel()

		if _, err := g.managers[0].databases.Join(
			impatient, ag.DatabaseTask{Group: "ag1", Name: "orders"}, func(string, int) {},
		); err == nil || g.ask(0, "SELECT COUNT(*) FROM msdb.dbo.backupset") != "0" {
			t.Fatalf("it has begun to join without the certificate: %v", err)
		}

		answer := g.export(0, "tde")
		key := answer.Certificate
		if a := g.send(1, ag.Task{Kind: ag.TaskCertificate, Certificate: key}); a.State != ag.TaskDone {
			t.Fatalf("got %+v after the export %+v", a, answer)
		}

		if now := g.managers[1].buildStatus().Keys; len(now.Held) != 2 ||
			len(now.Needed) != 1 ||
			now.Needed[0].Thumbprint != needed[0].Thumbprint {
			t.Errorf("after the copy the secondary says %+v", now)
		}

		g.declared(0, "orders")
		g.synchronized(0)

		secrets := []string{
			string(key.Password),
			string(key.PrivateKey),
			base64.StdEncoding.EncodeToString(key.PrivateKey),
			tsql.Binary(key.PrivateKey)[2:],
		}
		search := func(where string, text []byte) {
			if slices.ContainsFunc(secrets, func(s string) bool { return bytes.Contains(text, []byte(s)) }) {
				t.Errorf("%s has the key or its password", where)
			}
		}
		search("a printed answer", fmt.Appendf(nil, "%v %+v %#v", answer, key, key))

		for i, m := range g.managers {
			status, _ := json.Marshal(m.buildStatus())
			search("the status", status)

			for _, dir := range []string{m.Options.DataDir, g.cluster.Nodes[i].Dir} {
				_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
					text, _ := os.ReadFile(path) // a folder has none
					search(path, text)

					return nil
				})
			}
		}

		endpoint := g.ask(0,
			"SELECT c.name FROM sys.certificates AS c JOIN sys.database_mirroring_endpoints AS e ON e.certificate_id "+
				"= c.certificate_id")
		if a := g.export(0, endpoint); a.State != ag.TaskFailed || a.Certificate != nil {
			t.Errorf("the key of the endpoint is exported: %+v", a)
		}
	})
}

func TestKeys_AMasterKeyOpensAfterAFailoverWithTheAdvisedStatement(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 2, true)
		g.declared(0, "orders")
		const use = "USE orders; CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'"
		g.run(0, "USE orders; CREATE MASTER KEY ENCRYPTION BY PASSWORD = 'Key;Passw0rd'", use)

		keys := g.keys(0).MasterKeys
		if len(keys) != 1 || keys[0].Database != "orders" || len(g.keys(1).FamiliesWithCredential) > 0 {
			t.Fatalf("the primary reports %+v, and the secondary %+v", keys, g.keys(1))
		}

		g.failover(0, 1)
		g.until("Msg 15581", func() bool { return mssql.AsError(g.try(1, use)).Has(15581) })
		g.run(1, strings.Replace(tsql.StoreMasterKeyPasswordManually("orders"), "N'PASSWORD'", "N'Key;Passw0rd'", 1))
		g.works("the master key", func() error { return g.try(1, use) })

		if has := g.keys(1).FamiliesWithCredential; !slices.Equal(has, []string{keys[0].Family}) {
			t.Errorf("the passwords are those of %q, want %s", has, keys[0].Family)
		}
	})
}
