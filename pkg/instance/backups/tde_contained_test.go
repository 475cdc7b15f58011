//go:build linux

package backups

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// notingTrigger records, for each change of the encryption key, how many rights it has outside of its database.
const notingTrigger = "CREATE TRIGGER mine ON DATABASE " +
	"FOR CREATE_DATABASE_ENCRYPTION_KEY, ALTER_DATABASE_ENCRYPTION_KEY " +
	"AS INSERT dbo.t VALUES (IS_SRVROLEMEMBER(N'sysadmin') + HAS_PERMS_BY_NAME(NULL, NULL, N'CONTROL SERVER') + " +
	"HAS_DBACCESS(N'other'))"

func createNotingTrigger(database string) string {
	return "USE " + database + "; EXEC (" + tsql.Literal(notingTrigger) + ")"
}

func inContainedWorld(t *testing.T, openToUse bool, scenario func(w *encryptingWorld)) {
	s := setup{replicas: 2, contained: true}
	s.engine.Readings.ContainedOpenToUse = openToUse

	inEncryptingWorldWith(t, s, func(w *encryptingWorld) {
		w.declared.Databases = []string{"orders"}
		for _, n := range w.nodes {
			n.writeMachineKey()
		}

		w.ready("orders", "other")
		scenario(w)
	})
}

// writeMachineKey creates the file that the archive of a contained group needs.
func (n *node) writeMachineKey() {
	folder := filepath.Join(n.dir, "secrets")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		n.w.t.Fatal(err)
	}

	if err := os.WriteFile(filepath.Join(folder, "machine-key"), []byte("key"), 0o600); err != nil {
		n.w.t.Fatal(err)
	}
}

// dialInside logs in to the contained group as sa, in place of the login that the controller would have created.
func (n *node) dialInside(context.Context, string, string) (mssql.Conn, error) {
	c, err := n.loginWith(engine.LoginRequest{User: "sa", Password: saPassword, Database: "ag1_master"})
	if err != nil {
		return nil, err
	}

	return c, nil
}

func (n *node) wantNoted(want string) {
	n.w.t.Helper()

	if got := n.ask("SELECT CONCAT(COUNT(*), ' runs, ', SUM(v), ' rights') FROM orders.dbo.t"); got != want {
		n.w.t.Errorf("the trigger has noted %s, want %s", got, want)
	}
}

func (n *node) wantNoEncryptionRole() {
	n.w.t.Helper()

	if n.ask("SELECT COUNT(*) FROM sys.database_principals WHERE name = "+tsql.Literal(tsql.EncryptionRole)) != "0" {
		n.w.t.Errorf("%s still has the temporary role", n.name)
	}
}

func TestContainedTDE_EncryptsAndRotatesWithoutARightForTriggers(t *testing.T) {
	for _, openToUse := range []bool{false, true} {
		t.Run(fmt.Sprint("logins of the instance get in: ", openToUse), func(t *testing.T) {
			inContainedWorld(t, openToUse, func(w *encryptingWorld) {
				n := w.primary()
				n.sql(createNotingTrigger("orders"))

				w.approve()
				w.encrypted(1)
				w.rotate()
				w.encrypted(1)

				n.wantNoted("2 runs, 0 rights")
				n.wantNoEncryptionRole()

				if left := n.leftovers("orders"); left != "0" {
					w.t.Errorf("%s logins and users are left", left)
				}
			})
		})
	}
}

func TestContainedTDE_ATriggerThatAppearsAfterEveryCheckGainsNoRight(t *testing.T) {
	inContainedWorld(t, false, func(w *encryptingWorld) {
		n := w.primary()

		// The last batch before the statement is the one that confines its session.
		var hasRole, created atomic.Bool
		n.after.Store(new(func(batch string, err error) error {
			if strings.Contains(batch, "CREATE ROLE") {
				hasRole.Store(true)
			}

			if hasRole.Load() && batch == tsql.BecomeOwner() && !created.Swap(true) {
				n.sql(createNotingTrigger("orders"))
			}

			return err
		}))

		w.approve()
		w.encrypted(1)

		n.wantNoted("1 runs, 0 rights")
	})
}

func TestContainedTDE_ATriggerOfATrustworthyDatabaseIsNamed(t *testing.T) {
	inContainedWorld(t, false, func(w *encryptingWorld) {
		n := w.primary()
		n.sql(tsql.SetTrustworthy("orders", true), createNotingTrigger("orders"))

		w.approve()
		w.pending("orders", "DDL trigger mine", true)

		if rows := n.ask("SELECT COUNT(*) FROM orders.dbo.t"); rows != "0" {
			w.t.Errorf("the trigger has run %s times", rows)
		}

		n.sql(tsql.SetTrustworthy("orders", false))
		w.encrypted(1)
	})
}

func TestContainedTDE_APersonGetsTheStatementThatTheOwnerMayNotRun(t *testing.T) {
	inContainedWorld(t, false, func(w *encryptingWorld) {
		n := w.primary()
		n.sql("USE master; DENY VIEW DEFINITION TO guest")

		w.approve()
		w.pending("orders", "its owner may not use the certificate", true)
		n.wantNoEncryptionRole()

		_, advised, _ := strings.Cut(w.progress().Pending[0].Why, "sysadmin of the instance: ")
		n.sql("USE orders; " + advised)
		w.encrypted(1)
	})
}

func TestContainedTDE_APersonGetsTheStatementIfTheOwnerCannotReachMaster(t *testing.T) {
	for _, number := range []string{"916", "262"} {
		t.Run(number, func(t *testing.T) {
			inContainedWorld(t, false, func(w *encryptingWorld) {
				w.primary().fault("N'refuse', @text = N'CreateEncryptionKeyAsOwner', @number = N'" + number + "'")

				w.approve()
				w.pending("orders", "CREATE DATABASE ENCRYPTION KEY", true)
			})
		})
	}
}

func TestContainedTDE_ContinuesAfterAFailoverInAStep(t *testing.T) {
	inContainedWorld(t, false, func(w *encryptingWorld) {
		old := w.primary()
		w.approve()
		w.stopAfter("CREATE ROLE")
		w.failOver(w.nodes[1], 1, false)
		old.start()

		w.encrypted(1)
		time.Sleep(time.Minute)

		old.wantNoEncryptionRole()
		w.primary().wantNoEncryptionRole()
	})
}

func TestContainedTDE_AnOwnerThatOnlyTheGroupKnowsIsReported(t *testing.T) {
	inContainedWorld(t, false, func(w *encryptingWorld) {
		n := w.primary()
		inside, err := n.dialInside(w.t.Context(), "", "")
		if err != nil {
			w.t.Fatal(err)
		}

		defer inside.Close()

		giveToNewLogin := "CREATE LOGIN web WITH PASSWORD = 'Secret-1234'; " + tsql.OwnDatabase("orders", "web")
		if err := inside.Exec(w.t.Context(), giveToNewLogin); err != nil {
			w.t.Fatal(err)
		}

		w.approve()
		w.pending("orders", tsql.WithoutName(tsql.OwnDatabase("orders", "sa")), true)

		n.sql(tsql.OwnDatabase("orders", "sa"))
		w.encrypted(1)
	})
}
