//go:build linux

package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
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
	takeOfflineAndBack
	kindsOfChange
)

const (
	instanceArchive = "spare-exam01"
	// firstName is that of the instance's database, and stays its name in the ledger.
	firstName = "solo"
	// surveyedWithin is how long the instance manager may need to see a change of the live database.
	surveyedWithin = 35 * time.Second
)

// instanceExam does nothing more after its first error.
type instanceExam struct {
	*spareInstance
	dice   dice
	ledger ledger
	// names are those that the database has had, the newest first.
	names []string
	// changedAt is when the person last changed the database.
	changedAt time.Time
	err       error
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
		e.changedAt = time.Now()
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
	case takeOfflineAndBack:
		e.execAsPerson(alter + " SET OFFLINE WITH ROLLBACK IMMEDIATE")
		e.changedAt = time.Now()
		e.sleep(drawDuration(e.dice.Rand, surveyedWithin, 3*time.Minute))
		e.checkClaim()
		e.execAsPerson(alter + " SET ONLINE")
	default: // the server refuses it while the database has no log chain
		e.execAsPerson("BEGIN TRY " + foreignLogBackup(e.names[0]) + " END TRY BEGIN CATCH END CATCH")
	}
}

// checkClaim restores to both ends of the time that the status calls restorable from the store, and to a moment in
// between. It also checks the stated loss, and what the status says of the live log.
func (e *instanceExam) checkClaim() {
	summary := e.handler.Status(e.ctx).Archive
	claims := e.loops.Restorable()

	if e.err != nil || summary == nil || !summary.Known || len(claims) != 1 || claims[0].SavedUntil.IsZero() {
		return
	}

	claim := claims[0]
	fail := func(format string, args ...any) {
		e.err = cmp.Or(e.err, fmt.Errorf("claim: the instance calls %s, but %s",
			describeClaim(claim), fmt.Sprintf(format, args...)))
	}

	e.backups.results.claims++

	// At any moment, a backup on its way can close a hole, and the pause for other software's log backups can end.
	isOfOtherSoftware := func(p backup.Problem) bool { return p.Reason == rules.ReasonForeignLogs }
	mayBePaused := !claim.LiveLog && slices.ContainsFunc(summary.Problems, isOfOtherSoftware)
	isQuiet := summary.Running == nil && summary.SpoolFiles == 0 && !mayBePaused

	isSettled := time.Since(e.changedAt) >= surveyedWithin && isQuiet
	if now := time.Now().Truncate(time.Millisecond); isSettled && claim.Limit == "" {
		if refusal := e.restoreWithLiveLog(now); (refusal == nil) != claim.LiveLog {
			fail("the error of a restore to %s is: %v", timeOfDay(now), refusal)
		}
	}

	if from := cmp.Or(claim.From, claim.Until); claim.Limit == "" {
		for _, at := range []time.Time{from, from.Add(drawDuration(e.dice.Rand, 0, claim.Until.Sub(from)+1)), claim.Until} {
			if at = at.Truncate(time.Millisecond); !e.checkRestore(at).Equal(at) {
				fail("%s is not restorable", timeOfDay(at))
			}
		}
	}

	if until := e.checkRestore(time.Time{}); e.ledger.findAcknowledgedBetween(firstName, until, claim.SavedUntil) != 0 {
		fail("the store has it until %s", timeOfDay(until))
	}
}

// restoreWithLiveLog has the running server restore its database, and checks the rows. It returns why that does not
// reach exactly the moment.
func (e *instanceExam) restoreWithLiveLog(at time.Time) error {
	rows, report, err := e.restoreFrom(backup.Source{Database: e.names[0], At: at}, ag.RestoreBeside)
	if err != nil || !report.Until.Equal(at) {
		return cmp.Or(err, fmt.Errorf("it ends at %s", timeOfDay(report.Until)))
	}

	if wrong := e.ledger.checkRows(firstName, at, rows, namedLoss{}); wrong != "" {
		e.err = fmt.Errorf("restore: %s to %s with its live log: %s", e.names[0], timeOfDay(at), wrong)
	}

	e.backups.results.present++

	return nil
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
