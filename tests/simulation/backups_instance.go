//go:build linux

package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A database in a group can neither be renamed nor leave FULL recovery. So after the group's exam an instance backs up
// to the same store, and a person changes its database between writes and restores.

// databaseChange is what a person does to the database of the instance.
type databaseChange int

const (
	switchToSimpleAndBack databaseChange = iota
	renameDatabase
	takeForeignLogBackup
	kindsOfChange
)

const (
	instanceArchive = "spare-exam01"
	// firstName is that of the instance's database, and stays its name in the ledger.
	firstName = "solo"
)

// instanceExam does nothing more after its first error.
type instanceExam struct {
	*spareInstance
	dice   dice
	ledger ledger
	// names are those that the database has had, the newest first.
	names []string
	err   error
}

// examineInstance backs up a standalone instance while a person changes its database. After each change, it compares
// the instance's status and its restores with a ledger.
func (b *backups) examineInstance() error {
	policy := b.plan.policy
	policy.Archive = instanceArchive
	s, err := b.startSpare(&policy)
	defer s.stop()
	e := &instanceExam{
		spareInstance: s,
		dice:          b.cluster.faults.plan.diceFor("instance"),
		names:         []string{firstName},
		err:           err,
	}
	e.ledger = ledger{writes: map[int64]*ledgerWrite{}, terms: []ledgerTerm{{}}}
	e.execAsPerson("CREATE DATABASE " + firstName)
	e.execAsPerson("CREATE TABLE " + firstName + ".dbo.t (v bigint NOT NULL PRIMARY KEY)")
	e.writeForAWhile(firstBackupsTake, 2*firstBackupsTake)

	for _, c := range b.plan.changes {
		e.applyChange(c)
		e.writeForAWhile(time.Second, 4*time.Minute)
		e.checkClaim()
		e.checkRestore(time.Time{})
		e.checkRestore(time.Now().Add(-drawDuration(e.dice.Rand, 0, 5*time.Minute)).Truncate(time.Second))
	}

	// A name that has no backup yet is refused. Its first one must come soon.
	if _, err := b.planRestore(instanceArchive, e.names[0], time.Time{}); err != nil {
		e.writeForAWhile(firstBackupsTake, 2*firstBackupsTake)
	}

	if e.err != nil {
		return e.err
	}

	return s.restoreNow(&e.ledger, firstName, e.names[0])
}

// execAsPerson runs a batch as sa, unless an earlier step has failed.
func (e *instanceExam) execAsPerson(batch string) {
	if e.err != nil {
		return
	}

	c, err := e.dialOwnServer(e.ctx, "sa", saPassword)
	if err == nil {
		err = c.Exec(e.ctx, batch)
		_ = c.Close()
	}

	e.world.traceLine("person", "%s: %s", timeOfDay(time.Now()), batch)

	if err != nil {
		e.err = fmt.Errorf("instance: %s: %w", batch, err)
	}
}

// writeForAWhile inserts a value every few seconds for a random time, and records each in the ledger.
func (e *instanceExam) writeForAWhile(least, most time.Duration) {
	end := time.Now().Add(drawDuration(e.dice.Rand, least, most))
	for time.Now().Before(end) && e.sleep(drawDuration(e.dice.Rand, time.Second, 8*time.Second)) {
		value := int64(len(e.ledger.order) + 1)
		insert := &ledgerWrite{database: firstName, begun: time.Now()}
		e.execAsPerson(fmt.Sprintf("INSERT INTO %s.dbo.t (v) VALUES (%d)", e.names[0], value))
		insert.acknowledged = time.Now()
		e.ledger.writes[value] = insert
		e.ledger.order = append(e.ledger.order, value)
	}
}

func (e *instanceExam) applyChange(c databaseChange) {
	alter := "ALTER DATABASE " + e.names[0]
	switch c {
	case switchToSimpleAndBack:
		e.execAsPerson(alter + " SET RECOVERY SIMPLE")
		e.writeForAWhile(time.Second, time.Minute)
		e.execAsPerson(alter + " SET RECOVERY FULL")
	case renameDatabase:
		name := firstName
		if e.names[0] == name || e.dice.IntN(2) == 0 {
			name += fmt.Sprint(len(e.names))
		}

		e.execAsPerson(alter + " MODIFY NAME = " + name)
		e.names = slices.Insert(e.names, 0, name)
	default: // the server refuses it while the database has no log chain
		e.execAsPerson("BEGIN TRY " + foreignLogBackup(e.names[0]) + " END TRY BEGIN CATCH END CATCH")
	}
}

// checkClaim restores to both ends of the time that the status calls restorable, and to a moment in between. Idle time
// at its end needs no backup.
func (e *instanceExam) checkClaim() {
	summary := e.handler.Status(e.ctx).Archive
	claimsAnyTime := summary != nil && summary.Known && !summary.Until.IsZero()

	if e.err != nil || !claimsAnyTime {
		return
	}

	e.backups.results.claims++

	if summary.From.After(summary.Until) {
		e.err = fmt.Errorf("claim: the instance's time begins at %s, after its end at %s",
			timeOfDay(summary.From), timeOfDay(summary.Until))

		return
	}

	between := summary.From.Add(drawDuration(e.dice.Rand, 0, summary.Until.Sub(summary.From)+1))
	for _, at := range []time.Time{summary.From, between, summary.Until} {
		at = at.Truncate(time.Millisecond)
		if until := e.checkRestore(at); !until.Equal(at) {
			until = e.checkRestore(time.Time{})
			if until.After(at) || e.ledger.findAcknowledgedBetween(firstName, until, at) != 0 {
				e.err = cmp.Or(e.err, fmt.Errorf("claim: the instance calls %s to %s restorable, but %s is not",
					timeOfDay(summary.From), timeOfDay(summary.Until), timeOfDay(at)))
			}
		}
	}
}

// checkRestore restores from the store alone, under each name, and compares the rows with the moment that
// the restore reports.
// It returns the latest of those, or zero if all were refused.
func (e *instanceExam) checkRestore(at time.Time) (until time.Time) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(e.names))) {
		plan, err := e.backups.planRestore(instanceArchive, name, at)
		if err != nil || e.err != nil {
			continue
		}

		rows, report, err := e.restoreFrom(backup.Source{
			Store:    &e.backups.plan.policy.Store,
			Archive:  instanceArchive,
			Database: name,
			At:       at,
		}, ag.RestoreBeside)
		if at.IsZero() {
			rows = e.ledger.dropRowsJustAfter(report.Until, rows)
		}

		complete := promisedUntil(plan.Restore, report.Until, report.Notes)
		wrong := e.ledger.checkRowsBetween(firstName, complete, report.Until, rows, namedLoss{})

		if err != nil {
			e.err = fmt.Errorf("refusal: %s to %s: %w", name, timeOfDay(at), err)
		} else if wrong != "" {
			e.err = fmt.Errorf("restore: %s to %s ends at %s: %s", name, timeOfDay(at), timeOfDay(report.Until), wrong)
		}

		e.backups.results.restores++

		if report.Until.After(until) {
			until = report.Until
		}
	}

	return until
}
