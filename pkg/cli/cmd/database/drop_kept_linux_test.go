package database_test

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

const keptName = "orders_before_20261217_140000"

// formerPrimary is a group whose secondary sales-1 is a simulated server with a kept database.
type formerPrimary struct {
	replicas
	db *sql.DB
	// kept is the database as the instance manager lists it.
	kept managerapi.ListedDatabase
}

func newFormerPrimary(t *testing.T) *formerPrimary {
	t.Helper()

	if testing.Short() {
		t.Skip("starts a server")
	}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0]
	p := &formerPrimary{replicas: newReplicas(t), db: node.Open(t, nil), kept: own(keptName)}
	p.Forward("sales-1", fmt.Sprint("127.0.0.1:", node.Port))

	name, key := sales().Spec.SAPasswordSecret("sales")
	p.Add(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name},
		Data:       map[string][]byte{key: []byte(simserver.SAPassword)},
	})

	p.createReadOnly()
	p.kept.Kept = &managerapi.KeptDatabase{FormerName: "orders", RequestedAt: managersNow, HasEnded: true}
	p.scan("SELECT CONVERT(nvarchar(36), database_guid) FROM sys.database_recovery_status WHERE database_id = DB_ID("+
		tsql.Literal(keptName)+")", &p.kept.Kept.GUID)

	return p
}

func (p *formerPrimary) exec(batch string) {
	if _, err := p.db.ExecContext(p.t.Context(), batch); err != nil {
		p.t.Fatal(err)
	}
}

func (p *formerPrimary) scan(query string, into any) {
	if err := p.db.QueryRowContext(p.t.Context(), query).Scan(into); err != nil {
		p.t.Fatal(err)
	}
}

func (p *formerPrimary) createReadOnly() {
	p.exec("CREATE DATABASE " + keptName)
	p.exec("ALTER DATABASE " + keptName + " SET READ_ONLY")
}

func TestDrop_RemovesOnlyAProvenKeptDatabase(t *testing.T) {
	t.Parallel()

	const confirm = "--confirm=" + keptName

	for name, c := range map[string]struct {
		before func(*formerPrimary)
		flags  string
		code   exit.Code
		says   string
		drops  bool
	}{
		"the typed name": {flags: confirm, says: "dropped database " + keptName + " on sales-1", drops: true},
		"only a yes":     {flags: "--yes", code: exit.NotConfirmed, says: "the last commits in orders before the swap"},
		"a dry run":      {flags: confirm + " --dry-run", says: "on sales-1"},
		"a user's own database": {
			before: func(p *formerPrimary) { p.kept.Kept = nil },
			flags:  confirm, code: exit.Refused, says: "neither a restored copy nor",
		},
		"a record without a GUID": {
			before: func(p *formerPrimary) { p.kept.Kept.GUID = "" },
			flags:  confirm, code: exit.Refused, says: "no record",
		},
		"a replacement that runs on that replica": {
			before: func(p *formerPrimary) { p.kept.Kept.HasEnded = false },
			flags:  confirm, code: exit.Refused, says: "has not ended",
		},
		"a replacement that the next primary continues": {
			before: func(p *formerPrimary) {
				object := declared("orders")
				object.Status.Replacement = &v1alpha1.DatabaseReplacementStatus{
					Phase:       v1alpha1.RestoreRunning,
					RequestedAt: metav1.NewTime(managersNow),
				}
				p.Add(p.t, object)
			},
			flags: confirm, code: exit.Refused, says: "has not ended",
		},
		"one that was made writable": {
			before: func(p *formerPrimary) { p.exec("ALTER DATABASE " + keptName + " SET READ_WRITE") },
			flags:  confirm, code: exit.Refused, says: "no longer",
		},
		"another database that has taken the name": {
			before: func(p *formerPrimary) {
				p.exec(tsql.DropManually(keptName))
				p.createReadOnly()
			},
			flags: confirm, code: exit.Refused, says: "no longer",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newFormerPrimary(t)

			if c.before != nil {
				c.before(p)
			}

			p.has("sales-0", grouped("orders"))
			p.has("sales-1", grouped("orders"), p.kept)

			code, out, errOut := run(t, p.API, strings.Fields("database drop sales "+keptName+" "+c.flags)...)
			if code != c.code || !strings.Contains(oneLine(out+errOut), c.says) {
				t.Errorf("exit %d, want %d and %q\n%s%s", code, c.code, c.says, out, errOut)
			}

			var left int
			p.scan("SELECT COUNT(*) FROM sys.databases WHERE name = "+tsql.Literal(keptName), &left)

			if (left == 0) != c.drops {
				t.Errorf("%d such databases are left", left)
			}
		})
	}
}

func TestDrop_DoesNotCallADatabaseAbsentWhileAReplicaIsSilent(t *testing.T) {
	t.Parallel()
	r := newReplicas(t)
	r.has("sales-0")

	if code, _, errOut := run(t, r.API, "database", "drop", "sales", keptName); code != exit.Refused {
		t.Errorf("exit %d with a silent replica: %s", code, errOut)
	}

	r.has("sales-1")

	if code, _, errOut := run(t, r.API, "database", "drop", "sales", keptName); code != exit.NotFound {
		t.Errorf("exit %d after all have answered: %s", code, errOut)
	}
}
