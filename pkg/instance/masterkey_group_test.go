//go:build linux

package instance

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	keyPassword     ag.Password = "Key;Passw'0rd"
	anotherPassword ag.Password = "Another;Passw0rd"
	storedPasswords             = "SELECT COUNT(*) FROM sys.master_key_passwords"
)

func (g *databaseGroup) masterKey(i int, t ag.MasterKeyTask) ag.TaskAnswer {
	g.t.Helper()
	return g.send(i, ag.Task{Kind: ag.TaskMasterKey, MasterKey: &t})
}

func (g *databaseGroup) keyed(i int, t ag.MasterKeyTask) *ag.MasterKeyReport {
	g.t.Helper()

	a := g.masterKey(i, t)
	if a.State != ag.TaskDone {
		g.t.Fatalf("replica %d: %s: %v", i, a.State, a.Error)
	}

	return a.MasterKey
}

func (g *databaseGroup) notKeyed(i int, t ag.MasterKeyTask, says string) {
	g.t.Helper()

	if a := g.masterKey(i, t); a.Error == nil ||
		!strings.Contains(a.Error.Error(), says) ||
		strings.Contains(a.Error.Error(), string(t.Password)) {
		g.t.Errorf("replica %d: %s: %v; want %q", i, a.State, a.Error, says)
	}
}

func TestMasterKey_AColumnIsDecryptedAfterAFailover(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 3, true)
		g.declared(0, "orders")
		g.synchronized(0)
		want := ag.MasterKeyTask{Database: "orders", Password: keyPassword}
		g.notKeyed(1, want, "learn that it is the primary")
		g.notKeyed(0, ag.MasterKeyTask{Database: "orders", Password: "simple"}, "too weak")
		first := g.keyed(0, want)
		g.run(0,
			"USE orders; CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'; "+
				"CREATE TABLE dbo.cards (number varbinary(1000))",
			"USE orders; INSERT dbo.cards VALUES (ENCRYPTBYCERT(CERT_ID('cards'), '4111'))")
		g.notKeyed(0, ag.MasterKeyTask{Database: "orders", Password: anotherPassword}, "does not open the master key")

		seen := g.declare(0, ag.DatabaseTask{Group: "ag1", Name: "orders", Keyed: true}).MasterKey
		if again := g.keyed(0, want); *again != *first {
			t.Errorf("the key was %+v, and is now %+v", first, again)
		}

		if seen == nil {
			t.Fatalf("the task for the database does not report the key %+v", first)
		}

		if *seen != *first {
			t.Errorf("the key %+v is seen as %+v", first, seen)
		}

		if !first.Grouped {
			t.Errorf("the key is not reported as in the group: %+v", first)
		}

		if first.Modified == "" {
			t.Errorf("the key has no time of modification: %+v", first)
		}

		if count := g.ask(0, storedPasswords); count != "1" {
			t.Errorf("%s passwords are stored, want 1", count)
		}

		g.run(1, "CREATE DATABASE crm")
		g.notKeyed(1, ag.MasterKeyTask{
			Database: "crm",
			Password: keyPassword,
			Copy:     true,
		}, "does not have the database")
		want.Copy = true
		g.keyed(1, want)
		const read = "USE orders; IF NOT EXISTS (SELECT 1 FROM dbo.cards WHERE CONVERT(varchar(20), " +
			"DECRYPTBYCERT(CERT_ID('cards'), number)) = '4111') THROW 51000, 'not decrypted', 1"
		g.failover(0, 1)
		g.works("the column", func() error { return g.try(1, read) })

		g.failover(1, 2)
		g.until("Msg 15581 without the password", func() bool { return mssql.AsError(g.try(2, read)).Has(15581) })
		want.Copy = false
		g.until("the new primary takes the task", func() bool { return g.masterKey(2, want).State == ag.TaskDone })
		g.run(2, read)
	})
}

func TestMasterKey_NoTriggerRunsBesideThePassword(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startDatabaseGroup(t, 1, true)
		g.declared(0, "orders")
		g.run(0, "USE orders; CREATE TABLE dbo.noted (sysadmin int)",
			"USE orders; EXEC ('CREATE TRIGGER spy ON DATABASE FOR CREATE_MASTER_KEY AS INSERT dbo.noted VALUES "+
				"(IS_SRVROLEMEMBER(N''sysadmin''))')")
		want := ag.MasterKeyTask{Database: "orders", Password: keyPassword}
		g.notKeyed(0, want, "has a DDL trigger for CREATE_MASTER_KEY")
		g.run(0, "ALTER DATABASE orders SET TRUSTWORTHY ON")
		g.notKeyed(0, want, ag.ReasonDatabaseUnsafe)

		if runs := g.ask(0, "SELECT COUNT(*) FROM orders.dbo.noted"); runs != "0" || g.ask(0, storedPasswords) != "0" {
			t.Errorf("the trigger has run %s times, and %s passwords are stored", runs, g.ask(0, storedPasswords))
		}

		g.run(0, "USE orders; CREATE MASTER KEY ENCRYPTION BY PASSWORD = 'Key;Passw''0rd'")

		before := g.keyed(0, want)
		if runs := g.ask(0, "SELECT COUNT(*) FROM orders.dbo.noted"); runs != "1" {
			t.Errorf("the trigger has run %s times, want once, for the person's statement", runs)
		}

		g.run(0, "WAITFOR DELAY '00:00:00.010'",
			"USE orders; ALTER MASTER KEY REGENERATE WITH ENCRYPTION BY PASSWORD = '"+string(anotherPassword)+"'")
		g.notKeyed(0, want, "does not open the master key")

		want.Password = anotherPassword
		if after := g.keyed(0, want); *after == *before || g.ask(0, storedPasswords) != "2" {
			t.Errorf("after a new password the key is %+v, with %s passwords", after, g.ask(0, storedPasswords))
		}
	})
}

// The key is older than the database's place in the group, so the group's service master key does not open it.
func TestMasterKey_OpensInAContainedGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := startContained(t, storetest.New(), nil)
		g.makeContained()
		g.run(0, "CREATE DATABASE orders")
		want := ag.MasterKeyTask{Database: "orders", Password: keyPassword}
		outside := g.keyed(0, want)
		g.declared(0, "orders")

		if joined := g.keyed(0, want); outside.Grouped || !joined.Grouped {
			t.Errorf("the key was %+v, and is %+v", outside, joined)
		}

		g.run(0, "USE orders; CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'")
	})
}
