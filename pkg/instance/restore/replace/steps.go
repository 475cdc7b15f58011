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

// do carries out a step. After nil the next round follows at once.
func (j *job) do(ctx context.Context, s step, why string, f facts) error {
	switch s {
	case stepRestore:
		return j.restore(ctx, f)
	case stepPrepare:
		return j.prepare(ctx, f)
	case stepAwaitScan:
		return j.awaitScan(f.live, f.staged, f.kept)
	case stepAskSwap:
		return j.need(ag.ReplaceSwap)
	case stepSwap:
		return j.swap(ctx, f)
	case stepSettleOld:
		return j.exec(ctx, j.statements().SettleOld())
	case stepSettleNew:
		return j.exec(ctx, j.statements().SettleNew())
	case stepJoin:
		return j.join(ctx, f)
	case stepFinish:
		return j.finish(ctx, f)
	case stepAbort:
		return j.abort(f, why)
	case stepDiscard:
		return j.discard(ctx, f)
	case stepLeave:
		return j.leave(why)
	case stepWait:
	}

	return j.pending("waiting for %s to be the primary, with database %s online", j.Identity.Pod, j.name())
}

func (j *job) restore(ctx context.Context, f facts) error {
	t := j.note.Task
	a := j.deps.Restore(ag.RestoreTask{
		Identity: j.note.Restore,
		Source:   t.Source,
		Name:     t.StagedName(),
		Outcome:  ag.RestoreOrdinary,
	})
	switch {
	case a.State == ag.TaskRunning:
		j.tell(a, "")
		return errPending
	// only this restore gives the group its database back
	case a.Error != nil && j.note.Old == "" && !f.cancel && lacksStore(a):
		return j.pending("waiting for the store: %s", a.Error.Message)
	case a.Error != nil:
		return j.abort(f, a.Error.Message)
	}

	found, err := j.read(ctx, t.StagedName())
	switch {
	case err != nil:
		return err
	case !found[0].exists():
		return j.abort(f, "the restored database "+t.StagedName()+" was dropped or renamed")
	case found[0].starting():
		return j.pending("waiting for database %s to be online", t.StagedName())
	}

	hadBroker := slices.ContainsFunc(j.Objects.Get().Restores, func(r volume.RestoreNote) bool {
		return r.Identity == j.note.Restore && r.Broker != nil && *r.Broker
	})

	return j.save(func(n *volume.ReplaceNote) {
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

// prepare gives the new database its settings and its first full backup.
func (j *job) prepare(ctx context.Context, f facts) error {
	s := j.statements()
	j.say("backing up the restored database %s", s.Staged)

	if err := j.exec(ctx, s.Prepare()); err != nil {
		return err
	}

	remarks, err := j.inherit(ctx, f)
	if err != nil {
		return err
	}

	if err := j.backUp(ctx, s.Staged, chain.Full); err != nil {
		return err
	}

	return j.save(func(n *volume.ReplaceNote) {
		if !n.Prepared {
			n.Report.Notes = slices.Concat(n.Report.Notes, remarks)
		}

		n.Prepared = true
		n.Epoch = f.epoch
	})
}

// inherit gives the new database the owner of the old one, whose application can depend on that. It leaves TRUSTWORTHY
// and DB_CHAINING off, because the backup can have code that was removed since.
func (j *job) inherit(ctx context.Context, f facts) (remarks []string, err error) {
	if j.note.Old == "" {
		return []string{
			"check the owner, TRUSTWORTHY and DB_CHAINING of " + j.name() + ": they were not taken over",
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
			t, _ := j.order()
			if now, _ := j.office(); now == follows || (t.Cancel && cancelable) {
				return
			}
		}
	}()

	if _, err := j.deps.BackUp(waiting, name, kind, j.note.Task.Live.InGroup); err != nil {
		return fmt.Errorf("cannot back up database %s: %w", name, err)
	}

	return nil
}

// swap first backs up both logs, because a log backup has the name that its database has at its end.
func (j *job) swap(ctx context.Context, f facts) error {
	first := f.oldInPlace() || j.note.SwapUntil.IsZero()
	if first {
		if err := j.hindrance(); err != nil && j.note.Task.Live.InGroup {
			return err
		}

		j.say("backing up the transaction log of %s", j.name())

		for _, d := range []database{f.live, f.staged} {
			if d.logChain && !d.leftover {
				if err := j.backUp(ctx, d.name, chain.Log); err != nil {
					return err
				}
			}
		}
	}

	if f.live.leftover {
		if err := j.dropLeftover(ctx, f); err != nil {
			return err
		}
	}

	until, err := j.expiry(ctx)
	if err != nil {
		return err
	}

	if t, recent := j.order(); first && j.note.Old != "" && (t.Cancel || !recent) {
		return errPending
	}

	if err := j.save(func(n *volume.ReplaceNote) { n.SwapUntil = j.now().Add(batchLife) }); err != nil {
		return err
	}

	j.say("exchanging the names of %s and %s", j.name(), f.staged.name)

	return cmp.Or(j.exec(ctx, j.statements().Swap(until)), errPending)
}

// dropLeftover drops the copy that the old database has left on this server while it was a secondary.
func (j *job) dropLeftover(ctx context.Context, f facts) error {
	entry, err := j.deps.Retire(f.live.name, f.staged.family)
	if err == nil {
		err = j.exec(ctx, tsql.DropLeftCopyOnPrimary(j.Config.Group, entry))
	}

	if err != nil {
		return fmt.Errorf("cannot drop the old copy of %s on %s: %w", f.live.name, j.Identity.Pod, err)
	}

	return nil
}

// join adds the new database once no old copy keeps it from being seeded.
func (j *job) join(ctx context.Context, f facts) error {
	holding, known := j.deps.Holding(ctx, f.live.name)
	if !known {
		return j.pending("%s is read-only until another replica responds", f.live.name)
	}

	if len(holding) > 0 {
		if _, err := j.deps.Retire(f.live.name, cmp.Or(f.kept.family, f.live.family)); err != nil {
			return err
		}

		j.heldSince = cmp.Or(j.heldSince, f.now)
		if f.now.Sub(j.heldSince) < time.Minute {
			return j.pending("%s is read-only until its old copy on %s is dropped",
				f.live.name, strings.Join(holding, " and "))
		}

		return j.pending("%s is read-only until its old copy on %s is dropped; that has taken more than a minute, "+
			"so check the copy and run: %s", f.live.name,
			strings.Join(holding, " and "),
			advice.For(j.Config.Namespace, j.Config.Name).Query(holding[0], "DROP DATABASE "+tsql.Ident(f.live.name)))
	}

	if !f.allowed.Includes(ag.ReplaceOpen) {
		return j.need(ag.ReplaceOpen)
	}

	if err := errors.Join(j.deps.Restored(f.live.name, f.live.family), j.save(func(n *volume.ReplaceNote) {
		n.Opened = true
	})); err != nil {
		return err
	}

	j.say("adding database %s to group %s", f.live.name, j.Config.Group)

	until, err := j.expiry(ctx)
	if err != nil {
		return err
	}

	return j.WithSysadminFor(ctx, readTimeout, func(ctx context.Context, c mssql.Conn) error {
		return mssql.ExecGuarded(ctx, c, j.statements().Join(until))
	})
}

// finish waits for a synchronized copy, and takes the first full backup under the database's own name.
func (j *job) finish(ctx context.Context, f facts) error {
	if f.live.grouped {
		if !j.note.Joined {
			return j.save(func(n *volume.ReplaceNote) { n.Joined = true })
		}

		rows, err := j.SysadminRows(ctx, readTimeout, tsql.FirstCopy(j.Config.Group, f.live.name))
		if err != nil || len(rows) == 0 {
			return cmp.Or(err, errPending)
		}

		if r := rows[0]; r.Int(tsql.CopySecondaries) > 0 && r.Int(tsql.CopySynchronized) == 0 {
			j.tell(ag.TaskAnswer{
				Step: "copying database " + f.live.name +
					" to the other replicas; the group cannot fail over until one has it",
				Percent: int(100 * r.Int(tsql.CopyCopied) / max(r.Int(tsql.CopyTotal), 1)),
			}, "")

			return errPending
		}
	}

	j.say("database %s is open; taking its first full backup", f.live.name)

	err := j.backUp(ctx, f.live.name, chain.Full)
	if err != nil && !j.impatient() {
		return err
	}

	return j.save(func(n *volume.ReplaceNote) {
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

// abort decides that the new database is dropped. Without a cause, the task was canceled or the primary has changed.
func (j *job) abort(f facts, why string) error {
	inGroup := j.note.Task.Live.InGroup

	return j.save(func(n *volume.ReplaceNote) {
		switch {
		case why != "" && n.Old == "":
			n.Failure = why + "\nthe group has no database " + j.name() + " now; " + j.wayBack(n.Task, f)
		case why != "":
			n.Failure = why + "\nthe operator has not changed database " + j.name()
		case f.office == follows && (inGroup || !f.cancel):
			n.Moved = true
		default:
			n.Canceled = true
		}
	})
}

// wayBack says how the group gets a database again that an earlier primary has swapped out.
func (j *job) wayBack(t ag.ReplaceTask, f facts) string {
	c := j.Config

	name := t.Source.Database
	text := "to restore its latest state in the store, or another with --at, run: " +
		advice.For(c.Namespace, c.Name).RestoreDatabase(name)
	if f.live.leftover {
		text += "\nits old copy on " + j.Identity.Pod +
			" has that name, and can have newer commits than the store; if you do not need them, first run: " +
			advice.For(c.Namespace, c.Name).Query(j.Identity.Pod, "DROP DATABASE "+tsql.Ident(name))
	}

	return text + "\nthe former primary keeps the replaced database with all its commits, as " + t.KeptName()
}

// discard stops the restore and drops the new database. On a former primary it also frees the name for
// the group's database.
func (j *job) discard(ctx context.Context, f facts) error {
	j.say("removing the restored database")

	a := j.deps.Restore(ag.RestoreTask{Identity: j.note.Restore, Cancel: true})
	switch finished := a.State == ag.TaskDone && a.Restore != nil && !a.Restore.Finished.IsZero(); {
	case a.State == ag.TaskRunning,
		finished && f.staged.starting(),
		j.note.Moved && f.live.starting() && !f.live.grouped:
		return errPending
	case finished && j.note.New == "" && f.staged.exists():
		return j.save(func(n *volume.ReplaceNote) { n.New = f.staged.guid })
	}

	for _, d := range []database{f.staged, f.live} {
		if d.is(j.note.New) && !d.grouped && !j.note.Opened {
			if d.scanning() {
				return j.awaitScan(d)
			}

			return j.exec(ctx, j.statements().DropNew(d.name))
		}
	}

	if !j.note.SwapUntil.IsZero() &&
		j.note.Task.Live.InGroup &&
		f.live.is(j.note.Old) &&
		!f.live.grouped &&
		!f.kept.exists() {
		return cmp.Or(j.exec(ctx, j.statements().SetAside()), errPending)
	}

	if f.kept.is(j.note.Old) && !j.note.Keeps {
		return cmp.Or(j.exec(ctx, j.statements().SettleOld()), errPending)
	}

	return j.save(func(n *volume.ReplaceNote) { n.Ended = j.now() })
}

// leave ends a replacement and changes no database. Without a cause, another primary finishes it.
func (j *job) leave(why string) error {
	return j.save(func(n *volume.ReplaceNote) {
		n.Ended = j.now()
		n.Moved = why == ""
		if why != "" {
			n.Failure = fmt.Sprintf(
				"%s, so the replacement has stopped and nothing was dropped; check the databases %s, %s and %s on %s",
				why, j.name(), n.Task.StagedName(), n.Task.KeptName(), j.Identity.Pod,
			)
		}
	})
}
