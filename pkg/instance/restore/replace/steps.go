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

// executeStep carries out a step. If it returns nil, the next round follows at once.
func (j *job) executeStep(ctx context.Context, next step, why string, state facts) error {
	switch next {
	case stepRestore:
		return j.restoreStaged(ctx, state)
	case stepPrepare:
		return j.prepareStaged(ctx, state)
	case stepAwaitScan:
		return j.awaitScan(state.live, state.staged, state.kept)
	case stepAskSwap:
		return j.requestStage(ag.ReplaceSwap)
	case stepSwap:
		return j.swapDatabases(ctx, state)
	case stepSettleOld:
		return j.execBatch(ctx, j.buildStatements().FinishOld())
	case stepSettleNew:
		return j.execBatch(ctx, j.buildStatements().FinishNew())
	case stepJoin:
		return j.joinGroup(ctx, state)
	case stepFinish:
		return j.finishReplacement(ctx, state)
	case stepAbort:
		return j.recordAbort(state, why)
	case stepDiscard:
		return j.discardNewDatabase(ctx, state)
	case stepLeave:
		return j.endWithoutChanges(why)
	case stepWait:
	}

	return j.reportPending("waiting for %s to be the primary, with database %s online",
		j.Identity.Pod, j.databaseName())
}

// restoreStaged starts or polls the restore under the staged name. Once that has finished, it records the new
// database's GUID in the note.
func (j *job) restoreStaged(ctx context.Context, state facts) error {
	task := j.note.Task
	answer := j.deps.Restore(ag.RestoreTask{
		Identity: j.note.Restore,
		Source:   task.Source,
		Name:     task.StagedName(),
		Outcome:  ag.RestoreOrdinary,
	})

	// If an earlier primary has swapped out the old database, only this restore gives the group its database back.
	mustNotAbort := j.note.Old == "" && !state.cancel

	switch {
	case answer.State == ag.TaskRunning:
		j.publishAnswer(answer, "")
		return errPending
	case answer.Error != nil && mustNotAbort && lacksStore(answer):
		return j.reportPending("waiting for the store: %s", answer.Error.Message)
	case answer.Error != nil:
		return j.recordAbort(state, answer.Error.Message)
	}

	found, err := j.readDatabases(ctx, task.StagedName())
	switch {
	case err != nil:
		return err
	case !found[0].exists():
		return j.recordAbort(state, "the restored database "+task.StagedName()+" was dropped or renamed")
	case found[0].isStarting():
		return j.reportPending("waiting for database %s to be online", task.StagedName())
	}

	hadBroker := slices.ContainsFunc(j.Objects.Get().Restores, func(r volume.RestoreNote) bool {
		return r.Identity == j.note.Restore && r.Broker != nil && *r.Broker
	})

	return j.updateNote(func(note *volume.ReplaceNote) {
		if note.Old == "" {
			note.Broker = hadBroker
		}

		notes := slices.Concat(note.Report.Notes, answer.Restore.Notes)
		note.New = found[0].guid
		note.Report = *answer.Restore
		note.Report.Notes = notes
	})
}

func lacksStore(answer ag.TaskAnswer) bool {
	return answer.Restore != nil &&
		slices.ContainsFunc(answer.Restore.Obstacles, func(o backup.Obstacle) bool {
			return o.Reason == backup.ObstacleStore
		})
}

// prepareStaged gives the new database its settings and its first full backup.
func (j *job) prepareStaged(ctx context.Context, state facts) error {
	statements := j.buildStatements()
	j.showStep("backing up the restored database %s", statements.Staged)

	if err := j.execBatch(ctx, statements.Prepare()); err != nil {
		return err
	}

	remarks, err := j.inheritOwner(ctx, state)
	if err != nil {
		return err
	}

	if err := j.backUp(ctx, statements.Staged, chain.Full); err != nil {
		return err
	}

	return j.updateNote(func(note *volume.ReplaceNote) {
		if !note.Prepared {
			note.Report.Notes = slices.Concat(note.Report.Notes, remarks)
		}

		note.Prepared = true
		note.Epoch = state.epoch
	})
}

// inheritOwner gives the new database the owner of the old one, whose application can depend on that. It leaves
// TRUSTWORTHY and DB_CHAINING off, because the backup can have code that was removed since.
func (j *job) inheritOwner(ctx context.Context, state facts) (remarks []string, err error) {
	if j.note.Old == "" {
		return []string{
			"check the owner, TRUSTWORTHY and DB_CHAINING of " + j.databaseName() + ": they were not taken over",
		}, nil
	}

	if state.live.trusted {
		remarks = append(remarks,
			"the replaced database has TRUSTWORTHY or DB_CHAINING on, and the restored one has both off; "+
				"turn on what you still need")
	}

	if state.live.owner == state.staged.owner {
		return remarks, nil
	}

	triggers, err := j.SysadminRows(ctx, readTimeout, tsql.OwnerTrigger(state.staged.name))
	if err != nil {
		return nil, err
	}

	const otherOwner = "the restored database has another owner than the replaced one: "
	if len(triggers) > 0 && !triggers[0].Null(tsql.EnteredTrigger) {
		return append(remarks,
			otherOwner+"a change runs its DDL trigger "+triggers[0].Text(tsql.EnteredTrigger)+" as sysadmin"), nil
	}

	err = j.WithSysadminFor(ctx, readTimeout, func(ctx context.Context, c mssql.Conn) error {
		login, err := local.PrincipalName(ctx, c, state.live.owner)
		if err != nil {
			return err
		}

		return c.Exec(ctx, tsql.OwnDatabase(state.staged.name, login))
	})
	if err != nil && (errors.Is(err, local.ErrNoLogin) || mssql.AsError(err).Kind == ag.ErrMsg) {
		return append(remarks, otherOwner+err.Error()), nil
	}

	return remarks, err
}

// backUp takes a backup and waits for it. It stops waiting when the server becomes a secondary, or when the replacement
// is canceled before its swap.
func (j *job) backUp(ctx context.Context, name string, kind chain.Kind) error {
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	cancelable := j.note.Old != "" && j.note.SwapUntil.IsZero()
	go func() {
		defer stop()

		for local.Sleep(waiting, j.Timing().RenewInterval) {
			task, _ := j.latestTask()
			if role, _ := j.currentRole(); role == roleSecondary || (task.Cancel && cancelable) {
				return
			}
		}
	}()

	if _, err := j.deps.BackUp(waiting, name, kind, j.note.Task.Live.InGroup); err != nil {
		return fmt.Errorf("cannot back up database %s: %w", name, err)
	}

	return nil
}

// swapDatabases sends the batch that gives the new database the live name. It first backs up both transaction logs,
// because a log backup is filed under the name that its database has when the backup is taken. The next round reads
// what the batch has done.
func (j *job) swapDatabases(ctx context.Context, state facts) error {
	isFirstAttempt := state.isOldInPlace() || j.note.SwapUntil.IsZero()
	if isFirstAttempt {
		if err := j.checkSwapIsSafe(); err != nil && j.note.Task.Live.InGroup {
			return err
		}

		j.showStep("backing up the transaction log of %s", j.databaseName())

		for _, db := range []database{state.live, state.staged} {
			if db.logChain && !db.isLeftover {
				if err := j.backUp(ctx, db.name, chain.Log); err != nil {
					return err
				}
			}
		}
	}

	if state.live.isLeftover {
		if err := j.dropLeftover(ctx, state); err != nil {
			return err
		}
	}

	until, err := j.batchDeadline(ctx)
	if err != nil {
		return err
	}

	// The backups can have taken long, so check again that the swap is still wanted.
	task, recent := j.latestTask()
	canStillCancel := isFirstAttempt && j.note.Old != ""
	if canStillCancel && (task.Cancel || !recent) {
		return errPending
	}

	if err := j.updateNote(func(note *volume.ReplaceNote) { note.SwapUntil = j.now().Add(batchLife) }); err != nil {
		return err
	}

	j.showStep("exchanging the names of %s and %s", j.databaseName(), state.staged.name)

	return j.execThenPause(ctx, j.buildStatements().Swap(until))
}

// dropLeftover drops the copy that the old database has left on this server while it was a secondary.
func (j *job) dropLeftover(ctx context.Context, state facts) error {
	entry, err := j.deps.Retire(state.live.name, state.staged.family)
	if err == nil {
		err = j.execBatch(ctx, tsql.DropLeftCopyOnPrimary(j.Config.Group, entry))
	}

	if err != nil {
		return fmt.Errorf("cannot drop the old copy of %s on %s: %w", state.live.name, j.Identity.Pod, err)
	}

	return nil
}

// joinGroup adds the new database once no old copy keeps it from being seeded.
func (j *job) joinGroup(ctx context.Context, state facts) error {
	holding, known := j.deps.ReplicasWithDatabase(ctx, state.live.name)
	if !known {
		return j.reportPending("%s is read-only until another replica responds", state.live.name)
	}

	if len(holding) > 0 {
		if _, err := j.deps.Retire(state.live.name, cmp.Or(state.kept.family, state.live.family)); err != nil {
			return err
		}

		j.blockedSince = cmp.Or(j.blockedSince, state.now)
		if state.now.Sub(j.blockedSince) < time.Minute {
			return j.reportPending("%s is read-only until its old copy on %s is dropped",
				state.live.name, strings.Join(holding, " and "))
		}

		return j.reportPending("%s is read-only until its old copy on %s is dropped; "+
			"that has taken more than a minute, "+
			"so check the copy and run: %s", state.live.name,
			strings.Join(holding, " and "),
			advice.For(j.Config.Namespace, j.Config.Name).Query(holding[0],
				"DROP DATABASE "+tsql.Ident(state.live.name)))
	}

	if !state.allowed.Includes(ag.ReplaceOpen) {
		return j.requestStage(ag.ReplaceOpen)
	}

	// From here on applications can write to the new database, so it must never be dropped.
	restoredErr := j.deps.Restored(state.live.name, state.live.family)
	noteErr := j.updateNote(func(note *volume.ReplaceNote) { note.Opened = true })
	if err := errors.Join(restoredErr, noteErr); err != nil {
		return err
	}

	j.showStep("adding database %s to group %s", state.live.name, j.Config.Group)

	until, err := j.batchDeadline(ctx)
	if err != nil {
		return err
	}

	return j.WithSysadminFor(ctx, readTimeout, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, j.buildStatements().Join(until))
	})
}

// finishReplacement waits for a synchronized copy, and takes the first full backup under the database's own name.
func (j *job) finishReplacement(ctx context.Context, state facts) error {
	if state.live.inGroup {
		if !j.note.Joined {
			return j.updateNote(func(note *volume.ReplaceNote) { note.Joined = true })
		}

		rows, err := j.SysadminRows(ctx, readTimeout, tsql.JoinProgress(j.Config.Group, state.live.name))
		if err != nil || len(rows) == 0 {
			return cmp.Or(err, errPending)
		}

		seeding := rows[0]
		if seeding.Int(tsql.CopySecondaries) > 0 && seeding.Int(tsql.CopySynchronized) == 0 {
			j.publishAnswer(ag.TaskAnswer{
				Step: "copying database " + state.live.name +
					" to the other replicas; the group cannot fail over until one has it",
				Percent: int(100 * seeding.Int(tsql.CopyCopied) / max(seeding.Int(tsql.CopyTotal), 1)),
			}, "")

			return errPending
		}
	}

	j.showStep("database %s is open; taking its first full backup", state.live.name)

	err := j.backUp(ctx, state.live.name, chain.Full)
	if err != nil && !j.hasFailedTooLong() {
		return err
	}

	return j.updateNote(func(note *volume.ReplaceNote) {
		if note.Broker && !state.live.broker {
			note.Report.Notes = append(slices.Clip(note.Report.Notes),
				"SQL Server has refused to turn Service Broker on in "+state.live.name+
					"; turn it off in other copies on this server, and set ENABLE_BROKER while the database "+
					"is in no group")
		}

		note.Ended = j.now()
		if err != nil {
			note.Report.Notes = append(slices.Clip(note.Report.Notes), err.Error())
		}
	})
}

// recordAbort records in the note that the replacement is aborted, so that the next round drops the new database. An
// empty why means that the task was canceled or that the primary has changed.
func (j *job) recordAbort(state facts, why string) error {
	inGroup := j.note.Task.Live.InGroup

	return j.updateNote(func(note *volume.ReplaceNote) {
		switch {
		case why != "" && note.Old == "":
			note.Failure = why + "\nthe group has no database " + j.databaseName() + " now; " +
				j.recoveryAdvice(note.Task, state)
		case why != "":
			note.Failure = why + "\nthe operator has not changed database " + j.databaseName()
		case state.role == roleSecondary && (inGroup || !state.cancel):
			note.Moved = true
		default:
			note.Canceled = true
		}
	})
}

// recoveryAdvice says how the group gets a database again that an earlier primary has swapped out.
func (j *job) recoveryAdvice(task ag.ReplaceTask, state facts) string {
	config := j.Config

	name := task.Source.Database
	text := "to restore its latest state in the store, or another with --at, run: " +
		advice.For(config.Namespace, config.Name).RestoreDatabase(name)
	if state.live.isLeftover {
		text += "\nits old copy on " + j.Identity.Pod +
			" has that name, and can have newer commits than the store; if you do not need them, first run: " +
			advice.For(config.Namespace, config.Name).Query(j.Identity.Pod, "DROP DATABASE "+tsql.Ident(name))
	}

	return text + "\nthe former primary keeps the replaced database with all its commits, as " + task.KeptName()
}

// discardNewDatabase stops the restore and drops the new database, one action in each round. On a former primary it
// also frees the live name for the group's database.
func (j *job) discardNewDatabase(ctx context.Context, state facts) error {
	j.showStep("removing the restored database")

	answer := j.deps.Restore(ag.RestoreTask{Identity: j.note.Restore, Cancel: true})
	restoreFinished := answer.State == ag.TaskDone && answer.Restore != nil && !answer.Restore.Finished.IsZero()
	switch {
	case answer.State == ag.TaskRunning,
		restoreFinished && state.staged.isStarting(),
		j.note.Moved && state.live.isStarting() && !state.live.inGroup:
		return errPending
	case restoreFinished && j.note.New == "" && state.staged.exists():
		// The restore finished before it could be canceled. Only a database with the noted GUID is dropped.
		return j.updateNote(func(note *volume.ReplaceNote) { note.New = state.staged.guid })
	}

	for _, db := range []database{state.staged, state.live} {
		if db.hasGUID(j.note.New) && !db.inGroup && !j.note.Opened {
			if db.hasEncryptionScan() {
				return j.awaitScan(db)
			}

			return j.execBatch(ctx, j.buildStatements().DropNew(db.name))
		}
	}

	// An interrupted swap can have taken the old database out of the group without renaming it.
	swapWasSentInGroup := !j.note.SwapUntil.IsZero() && j.note.Task.Live.InGroup
	oldBlocksLiveName := state.live.hasGUID(j.note.Old) && !state.live.inGroup
	if swapWasSentInGroup && oldBlocksLiveName && !state.kept.exists() {
		return j.execThenPause(ctx, j.buildStatements().SetAside())
	}

	if state.kept.hasGUID(j.note.Old) && !j.note.Keeps {
		return j.execThenPause(ctx, j.buildStatements().FinishOld())
	}

	return j.updateNote(func(note *volume.ReplaceNote) { note.Ended = j.now() })
}

// execThenPause runs a batch, and returns errPending if it succeeds, so that a pause precedes the next round.
func (j *job) execThenPause(ctx context.Context, batch string) error {
	if err := j.execBatch(ctx, batch); err != nil {
		return err
	}

	return errPending
}

// endWithoutChanges ends a replacement and changes no database. An empty why means that another primary finishes it.
func (j *job) endWithoutChanges(why string) error {
	return j.updateNote(func(note *volume.ReplaceNote) {
		note.Ended = j.now()
		note.Moved = why == ""
		if why != "" {
			note.Failure = fmt.Sprintf(
				"%s, so the replacement has stopped and nothing was dropped; check the databases %s, %s and %s on %s",
				why, j.databaseName(), note.Task.StagedName(), note.Task.KeptName(), j.Identity.Pod,
			)
		}
	})
}
