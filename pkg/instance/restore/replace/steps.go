//go:build linux

package replace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// executeStep carries out a step. After nil the next round follows at once.
func (j *job) executeStep(ctx context.Context, s step, why string, f facts) error {
	switch s {
	case stepRestore:
		return j.restoreStaged(ctx, f)
	case stepPrepare:
		return j.prepareStaged(ctx, f)
	case stepAwaitScan:
		return j.awaitScan(f.live, f.staged, f.kept)
	case stepAskSwap:
		return j.requestStage(ag.ReplaceSwap)
	case stepSwap:
		return j.swapDatabases(ctx, f)
	case stepSettleOld:
		return j.execBatch(ctx, j.buildStatements().SettleOld())
	case stepSettleNew:
		return j.execBatch(ctx, j.buildStatements().SettleNew())
	case stepJoin:
		return j.joinGroup(ctx, f)
	case stepFinish:
		return j.finishReplacement(ctx, f)
	case stepAbort:
		return j.recordAbort(f, why)
	case stepDiscard:
		return j.discardNewDatabase(ctx, f)
	case stepLeave:
		return j.endWithoutChanges(why)
	case stepWait:
	}

	return j.reportPending("waiting for %s to be the primary, with database %s online",
		j.Identity.Pod, j.databaseName())
}

func (j *job) restoreStaged(ctx context.Context, f facts) error {
	t := j.note.Task
	a := j.deps.Restore(ag.RestoreTask{
		Identity: j.note.Restore,
		Source:   t.Source,
		Name:     t.StagedName(),
		Outcome:  ag.RestoreOrdinary,
	})
	switch {
	case a.State == ag.TaskRunning:
		j.publishAnswer(a, "")
		return errPending
	// only this restore gives the group its database back
	case a.Error != nil && j.note.Old == "" && !f.cancel && lacksStore(a):
		return j.reportPending("waiting for the store: %s", a.Error.Message)
	case a.Error != nil:
		return j.recordAbort(f, a.Error.Message)
	}

	found, err := j.readDatabases(ctx, t.StagedName())
	switch {
	case err != nil:
		return err
	case !found[0].exists():
		return j.recordAbort(f, "the restored database "+t.StagedName()+" was dropped or renamed")
	case found[0].isStarting():
		return j.reportPending("waiting for database %s to be online", t.StagedName())
	}

	hadBroker := slices.ContainsFunc(j.Objects.Get().Restores, func(r volume.RestoreNote) bool {
		return r.Identity == j.note.Restore && r.Broker != nil && *r.Broker
	})

	return j.updateNote(func(n *volume.ReplaceNote) {
		if n.Old == "" {
			n.Broker = hadBroker
		}

		notes := slices.Concat(n.Report.Notes, a.Restore.Notes)
		n.New, n.Report = found[0].guid, *a.Restore
		n.Report.Notes = notes
	})
}

func lacksStore(a ag.TaskAnswer) bool {
	return a.Restore != nil &&
		slices.ContainsFunc(a.Restore.Obstacles, func(o backup.Obstacle) bool {
			return o.Reason == backup.ObstacleStore
		})
}

// prepareStaged gives the new database its settings and its first full backup.
func (j *job) prepareStaged(ctx context.Context, f facts) error {
	s := j.buildStatements()
	j.showStep("backing up the restored database %s", s.Staged)

	if err := j.execBatch(ctx, s.Prepare()); err != nil {
		return err
	}

	remarks, err := j.inheritOwner(ctx, f)
	if err != nil {
		return err
	}

	if err := j.backUp(ctx, s.Staged, chain.Full); err != nil {
		return err
	}

	return j.updateNote(func(n *volume.ReplaceNote) {
		if !n.Prepared {
			n.Report.Notes = slices.Concat(n.Report.Notes, remarks)
		}

		n.Prepared = true
		n.Epoch = f.epoch
	})
}

// inheritOwner gives the new database the owner of the old one, whose application can depend on that. It leaves
// TRUSTWORTHY and DB_CHAINING off, because the backup can have code that was removed since.
func (j *job) inheritOwner(ctx context.Context, f facts) (remarks []string, err error) {
	if j.note.Old == "" {
		return []string{
			"check the owner, TRUSTWORTHY and DB_CHAINING of " + j.databaseName() + ": they were not taken over",
		}, nil
	}

	if f.live.trusted {
		remarks = append(remarks,
			"the replaced database has TRUSTWORTHY or DB_CHAINING on, and the restored one has both off; "+
				"turn on what you still need")
	}

	if f.live.owner == f.staged.owner {
		return remarks, nil
	}

	triggers, err := j.SysadminRows(ctx, readTimeout, tsql.OwnerTrigger(f.staged.name))
	if err != nil {
		return nil, err
	}

	const other = "the restored database has another owner than the replaced one: "
	if len(triggers) > 0 && !triggers[0].Null(tsql.EnteredTrigger) {
		return append(remarks,
			other+"a change runs its DDL trigger "+triggers[0].Text(tsql.EnteredTrigger)+" as sysadmin"), nil
	}

	err = j.WithSysadminFor(ctx, readTimeout, func(ctx context.Context, c mssql.Conn) error {
		login, err := local.PrincipalName(ctx, c, f.live.owner)
		if err != nil {
			return err
		}

		return c.Exec(ctx, tsql.OwnDatabase(f.staged.name, login))
	})
	if err != nil && (errors.Is(err, local.ErrNoLogin) || mssql.AsError(err).Kind == ag.ErrMsg) {
		return append(remarks, other+err.Error()), nil
	}

	return remarks, err
}

// backUp stops waiting when the replacement is canceled in time, or the server no longer leads.
func (j *job) backUp(ctx context.Context, name string, kind chain.Kind) error {
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	cancelable := j.note.Old != "" && j.note.SwapUntil.IsZero()
	go func() {
		defer stop()

		for local.Sleep(waiting, j.Timing().Renew) {
			t, _ := j.latestTask()
			if now, _ := j.currentRole(); now == roleSecondary || (t.Cancel && cancelable) {
				return
			}
		}
	}()

	if _, err := j.deps.BackUp(waiting, name, kind, j.note.Task.Live.InGroup); err != nil {
		return fmt.Errorf("cannot back up database %s: %w", name, err)
	}

	return nil
}

// swapDatabases first backs up both logs, because a log backup has the name that its database has at its end.
func (j *job) swapDatabases(ctx context.Context, f facts) error {
	first := f.isOldInPlace() || j.note.SwapUntil.IsZero()
	if first {
		if err := j.checkSwapIsSafe(); err != nil && j.note.Task.Live.InGroup {
			return err
		}

		j.showStep("backing up the transaction log of %s", j.databaseName())

		for _, d := range []database{f.live, f.staged} {
			if d.logChain && !d.isLeftover {
				if err := j.backUp(ctx, d.name, chain.Log); err != nil {
					return err
				}
			}
		}
	}

	if f.live.isLeftover {
		if err := j.dropLeftover(ctx, f); err != nil {
			return err
		}
	}

	until, err := j.batchDeadline(ctx)
	if err != nil {
		return err
	}

	if t, recent := j.latestTask(); first && j.note.Old != "" && (t.Cancel || !recent) {
		return errPending
	}

	if err := j.updateNote(func(n *volume.ReplaceNote) { n.SwapUntil = j.now().Add(batchLife) }); err != nil {
		return err
	}

	j.showStep("exchanging the names of %s and %s", j.databaseName(), f.staged.name)

	return cmp.Or(j.execBatch(ctx, j.buildStatements().Swap(until)), errPending)
}

// dropLeftover drops the copy that the old database has left on this server while it was a secondary.
func (j *job) dropLeftover(ctx context.Context, f facts) error {
	entry, err := j.deps.Retire(f.live.name, f.staged.family)
	if err == nil {
		err = j.execBatch(ctx, tsql.DropLeftCopyOnPrimary(j.Config.Group, entry))
	}

	if err != nil {
		return fmt.Errorf("cannot drop the old copy of %s on %s: %w", f.live.name, j.Identity.Pod, err)
	}

	return nil
}

// joinGroup adds the new database once no old copy keeps it from being seeded.
func (j *job) joinGroup(ctx context.Context, f facts) error {
	holding, known := j.deps.Holding(ctx, f.live.name)
	if !known {
		return j.reportPending("%s is read-only until another replica responds", f.live.name)
	}

	if len(holding) > 0 {
		if _, err := j.deps.Retire(f.live.name, cmp.Or(f.kept.family, f.live.family)); err != nil {
			return err
		}

		j.blockedSince = cmp.Or(j.blockedSince, f.now)
		if f.now.Sub(j.blockedSince) < time.Minute {
			return j.reportPending("%s is read-only until its old copy on %s is dropped",
				f.live.name, strings.Join(holding, " and "))
		}

		return j.reportPending("%s is read-only until its old copy on %s is dropped; "+
			"that has taken more than a minute, "+
			"so check the copy and run: %s", f.live.name,
			strings.Join(holding, " and "),
			advice.For(j.Config.Namespace, j.Config.Name).Query(holding[0], "DROP DATABASE "+tsql.Ident(f.live.name)))
	}

	if !f.allowed.Includes(ag.ReplaceOpen) {
		return j.requestStage(ag.ReplaceOpen)
	}

	if err := errors.Join(j.deps.Restored(f.live.name, f.live.family), j.updateNote(func(n *volume.ReplaceNote) {
		n.Opened = true
	})); err != nil {
		return err
	}

	j.showStep("adding database %s to group %s", f.live.name, j.Config.Group)

	until, err := j.batchDeadline(ctx)
	if err != nil {
		return err
	}

	return j.WithSysadminFor(ctx, readTimeout, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, j.buildStatements().Join(until))
	})
}

// finishReplacement waits for a synchronized copy, and takes the first full backup under the database's own name.
func (j *job) finishReplacement(ctx context.Context, f facts) error {
	if f.live.inGroup {
		if !j.note.Joined {
			return j.updateNote(func(n *volume.ReplaceNote) { n.Joined = true })
		}

		rows, err := j.SysadminRows(ctx, readTimeout, tsql.FirstCopy(j.Config.Group, f.live.name))
		if err != nil || len(rows) == 0 {
			return cmp.Or(err, errPending)
		}

		if r := rows[0]; r.Int(tsql.CopySecondaries) > 0 && r.Int(tsql.CopySynchronized) == 0 {
			j.publishAnswer(ag.TaskAnswer{
				Step: "copying database " + f.live.name +
					" to the other replicas; the group cannot fail over until one has it",
				Percent: int(100 * r.Int(tsql.CopyCopied) / max(r.Int(tsql.CopyTotal), 1)),
			}, "")

			return errPending
		}
	}

	j.showStep("database %s is open; taking its first full backup", f.live.name)

	err := j.backUp(ctx, f.live.name, chain.Full)
	if err != nil && !j.hasFailedTooLong() {
		return err
	}

	return j.updateNote(func(n *volume.ReplaceNote) {
		if n.Broker && !f.live.broker {
			n.Report.Notes = append(slices.Clip(n.Report.Notes),
				"SQL Server has refused to turn Service Broker on in "+f.live.name+
					"; turn it off in other copies on this server, and set ENABLE_BROKER while the database "+
					"is in no group")
		}

		n.Ended = j.now()
		if err != nil {
			n.Report.Notes = append(slices.Clip(n.Report.Notes), err.Error())
		}
	})
}

// recordAbort decides that the new database is dropped. Without a cause, the task was canceled or the
// primary has changed.
func (j *job) recordAbort(f facts, why string) error {
	inGroup := j.note.Task.Live.InGroup

	return j.updateNote(func(n *volume.ReplaceNote) {
		switch {
		case why != "" && n.Old == "":
			n.Failure = why + "\nthe group has no database " + j.databaseName() + " now; " + j.recoveryAdvice(n.Task, f)
		case why != "":
			n.Failure = why + "\nthe operator has not changed database " + j.databaseName()
		case f.role == roleSecondary && (inGroup || !f.cancel):
			n.Moved = true
		default:
			n.Canceled = true
		}
	})
}

// recoveryAdvice says how the group gets a database again that an earlier primary has swapped out.
func (j *job) recoveryAdvice(t ag.ReplaceTask, f facts) string {
	c := j.Config

	name := t.Source.Database
	text := "to restore its latest state in the store, or another with --at, run: " +
		advice.For(c.Namespace, c.Name).RestoreDatabase(name)
	if f.live.isLeftover {
		text += "\nits old copy on " + j.Identity.Pod +
			" has that name, and can have newer commits than the store; if you do not need them, first run: " +
			advice.For(c.Namespace, c.Name).Query(j.Identity.Pod, "DROP DATABASE "+tsql.Ident(name))
	}

	return text + "\nthe former primary keeps the replaced database with all its commits, as " + t.KeptName()
}

// discardNewDatabase stops the restore and drops the new database. On a former primary it also frees the name for
// the group's database.
func (j *job) discardNewDatabase(ctx context.Context, f facts) error {
	j.showStep("removing the restored database")

	a := j.deps.Restore(ag.RestoreTask{Identity: j.note.Restore, Cancel: true})
	switch finished := a.State == ag.TaskDone && a.Restore != nil && !a.Restore.Finished.IsZero(); {
	case a.State == ag.TaskRunning,
		finished && f.staged.isStarting(),
		j.note.Moved && f.live.isStarting() && !f.live.inGroup:
		return errPending
	case finished && j.note.New == "" && f.staged.exists():
		return j.updateNote(func(n *volume.ReplaceNote) { n.New = f.staged.guid })
	}

	for _, d := range []database{f.staged, f.live} {
		if d.hasGUID(j.note.New) && !d.inGroup && !j.note.Opened {
			if d.hasEncryptionScan() {
				return j.awaitScan(d)
			}

			return j.execBatch(ctx, j.buildStatements().DropNew(d.name))
		}
	}

	if !j.note.SwapUntil.IsZero() &&
		j.note.Task.Live.InGroup &&
		f.live.hasGUID(j.note.Old) &&
		!f.live.inGroup &&
		!f.kept.exists() {
		return cmp.Or(j.execBatch(ctx, j.buildStatements().SetAside()), errPending)
	}

	if f.kept.hasGUID(j.note.Old) && !j.note.Keeps {
		return cmp.Or(j.execBatch(ctx, j.buildStatements().SettleOld()), errPending)
	}

	return j.updateNote(func(n *volume.ReplaceNote) { n.Ended = j.now() })
}

// endWithoutChanges ends a replacement and changes no database. Without a cause, another primary finishes it.
func (j *job) endWithoutChanges(why string) error {
	return j.updateNote(func(n *volume.ReplaceNote) {
		n.Ended = j.now()
		n.Moved = why == ""
		if why != "" {
			n.Failure = fmt.Sprintf(
				"%s, so the replacement has stopped and nothing was dropped; check the databases %s, %s and %s on %s",
				why, j.databaseName(), n.Task.StagedName(), n.Task.KeptName(), j.Identity.Pod,
			)
		}
	})
}
