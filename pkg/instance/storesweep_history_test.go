//go:build linux && !race

package instance

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This file has the history of the group whose store the sweep harms.

const (
	olderArchive = lostArchive
	newerArchive = "ag1-b7m2q4"
	sweptName    = "release"
	sweptLogins  = "SELECT name FROM sys.server_principals WHERE name LIKE N'user%'"
	sweptRows    = "IF OBJECT_ID(N'%[1]s.dbo.ledger') IS NOT NULL SELECT v FROM %[1]s.dbo.ledger"
	// loginsInLedger takes the place of a database's name in the entry of a login.
	loginsInLedger = "the logins"
)

// sweptMidnight lies inside the history, because log backups expire by whole days.
var sweptMidnight = time.Date(2000, 1, 2, 0, 0, 0, 0, time.UTC)

// ledgerEntry is an acknowledged row of a database, or a login. It is the newest one at its moment.
type ledgerEntry struct {
	database, value string
	at              time.Time
}

type ledger []ledgerEntry

// valuesAt returns the rows that a database had at a moment.
func (l ledger) valuesAt(database string, at time.Time) (values []string) {
	for _, entry := range l {
		if entry.database == database && !entry.at.After(at) {
			values = append(values, entry.value)
		}
	}

	return values
}

// databasesAt returns the databases that had rows at a moment.
func (l ledger) databasesAt(at time.Time) (names []string) {
	for _, entry := range l {
		if entry.database != loginsInLedger && !entry.at.After(at) && !slices.Contains(names, entry.database) {
			names = append(names, entry.database)
		}
	}

	return names
}

// rowsBetween returns the rows of all databases from a span of time.
func (l ledger) rowsBetween(from, until time.Time) ledger {
	return slices.DeleteFunc(slices.Clone(l), func(entry ledgerEntry) bool {
		return entry.database == loginsInLedger || entry.at.Before(from) || entry.at.After(until)
	})
}

// sweptHistory is what a group has left in its store, and what its clients were told.
type sweptHistory struct {
	store  *storetest.Memory
	key    ag.Password
	ledger ledger
	// The older archive ends at switchedAt. The newer one has a log backup of each early database at followedAt, and
	// the named backup of namedAt.
	switchedAt, followedAt, namedAt, endedAt time.Time
}

// spanOf returns the time whose rows an archive restores.
func (h *sweptHistory) spanOf(archiveID string) (from, until time.Time) {
	if archiveID == olderArchive {
		return time.Time{}, h.switchedAt
	}

	return h.switchedAt, h.endedAt
}

// sweptGroup is the running group of a history.
type sweptGroup struct {
	*featureStory
	history   sweptHistory
	databases []string
}

// liveSweptHistory takes a group through its history. The real schedulers write every object.
func liveSweptHistory(t *testing.T) *sweptGroup {
	t.Helper()
	time.Sleep(time.Until(sweptMidnight.Add(-4 * time.Minute)))

	story := beginStory(t, feature{turnOn: func(s *featureStory) {
		s.encryptDatabases()
		s.encryption.Databases = []string{firstDatabase}
	}})
	g := &sweptGroup{featureStory: story}
	h := &g.history
	h.store = g.store
	h.key = ag.Password(g.recoveryKey.String())

	g.addDatabase(firstDatabase)
	g.addLogin()
	g.writeRound()
	h.switchedAt = time.Now()

	g.backups.Archive = newerArchive
	g.backups.Full, g.backups.Differential = "0 0 2 1 *", "1,58 * * * *"
	g.backups.Keep.Weekly = 1
	g.applyPolicies()
	g.addDatabase("stock")
	g.writeRound()
	h.followedAt = time.Now()

	g.addLogin()
	g.writeRound()

	h.namedAt = time.Now()
	g.finish(g.primary, ag.Task{Kind: ag.TaskBackup, Backup: &ag.BackupTask{
		Named: &ag.NamedBackupTask{Name: sweptName, Request: "1", KeepUntil: h.namedAt.AddDate(1, 0, 0)},
	}})
	g.writeRound()

	time.Sleep(time.Until(sweptMidnight) + 2*time.Second)
	g.addLogin()
	g.writeRound()

	logins := h.ledger.valuesAt(loginsInLedger, time.Now())
	g.expectColumn(1, "master", sweptLogins+" ORDER BY name", slices.Sorted(slices.Values(logins))...)
	g.failOver()
	g.addLogin()
	g.writeRound()
	g.writeRound()

	// The first full backup of this database follows the last but one log backup of the others.
	g.writeRows()
	g.addDatabase("crm")
	g.addLogin()
	g.writeRound()
	h.endedAt = time.Now()

	// From here on, only a repair causes a data backup.
	g.backups.Differential = backup.Never
	g.applyPolicies()

	return g
}

// addDatabase returns when each database has a full backup in the current archive.
func (g *sweptGroup) addDatabase(name string) {
	g.t.Helper()

	if name != firstDatabase {
		g.join(ag.DatabaseTask{Name: name})
	}

	g.run(g.primary, "CREATE TABLE "+name+".dbo.ledger (v int)")
	g.databases = append(g.databases, name)

	g.awaitSummary("the first full backups", func(s *backup.Summary) bool {
		return s.Archive == g.backups.Archive && s.Databases == len(g.databases) && s.Waiting == 0
	})
}

func (g *sweptGroup) awaitSummary(what string, isWanted func(*backup.Summary) bool) {
	g.t.Helper()

	g.await(what, func() error {
		if s := g.manager().backups.Summary(); s == nil || !s.Known || !isWanted(s) {
			return fmt.Errorf("the summary is %+v", s)
		}

		return nil
	})
}

func (g *sweptGroup) addLogin() {
	g.t.Helper()

	name := "user" + strconv.Itoa(len(g.history.ledger))
	g.run(g.primary, "CREATE LOGIN "+name+" WITH PASSWORD = N'"+webPassword+"'")
	g.acknowledge(loginsInLedger, name)
	g.await("saving the logins", func() error { return g.manager().saveServerObjects(g.t.Context()) })
}

func (g *sweptGroup) acknowledge(database, value string) {
	entry := ledgerEntry{database: database, value: value, at: time.Now().Truncate(time.Millisecond)}
	g.history.ledger = append(g.history.ledger, entry)

	time.Sleep(queryTime)
}

// writeRows adds a row to each database.
func (g *sweptGroup) writeRows() {
	g.t.Helper()
	time.Sleep(time.Second)

	for _, name := range g.databases {
		value := strconv.Itoa(len(g.history.ledger))
		g.run(g.primary, "INSERT INTO "+name+".dbo.ledger VALUES ("+value+")")
		g.acknowledge(name, value)
	}
}

// writeRound returns when the scheduled log backups have stored a new row of each database.
func (g *sweptGroup) writeRound() {
	g.t.Helper()
	g.writeRows()

	// The round ends at a fixed time, so that each run of the history has the same backups.
	written := time.Now()
	interval := g.backups.LogInterval()
	time.Sleep(time.Until(written.Truncate(interval).Add(interval + 2*time.Second)))

	g.awaitSummary("the log backups", func(s *backup.Summary) bool {
		return s.Until.After(written) && s.SpoolFiles == 0
	})
}
