//go:build linux

package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// LookEvery is the pause between two looks of a restore that follows.
	LookEvery = 30 * time.Second
	// costlyRetryInterval is the pause before costly work is repeated: a plan from a full backup, or a
	// statement that has failed.
	costlyRetryInterval = 5 * time.Minute
)

// errDroppedOrOpened is the failure of a restore whose database a person has dropped or opened.
var errDroppedOrOpened = errors.New("before its restore had ended")

// poller is the state of a job that follows. Its pass reads the backups once, and applies what is new.
type poller struct {
	*job
	source Followed
	conn   mssql.Conn
	// lastContinuation is what the last continuation could not reach. misfit is true if SQL Server has
	// refused one of its sets.
	lastContinuation chain.Continuation
	logRejected      bool
	// plannedForNewer is left.Newer at the time plannedAt of the last plan from a full backup.
	plannedForNewer, plannedAt time.Time
}

// followBackups applies backups until the caller's rule ends that.
func (j *job) followBackups(ctx context.Context) error {
	l := &poller{job: j}
	for {
		order, _ := j.follower.readState()
		l.source = order.Backups
		j.backups = order.Backups
		began := j.now()
		err := l.pollOnce(ctx)
		// the next run resumes the downloads
		if f := j.foreignBackups(); f != nil && (ctx.Err() == nil || j.canceled.Err() != nil) {
			f.Tidy()
		}

		if ctx.Err() != nil {
			return ctx.Err()
		}

		if l.isFatal(err) {
			return err
		}

		s := l.standingAfter(err)
		s.Looked = began
		s.Round = order.Round
		j.follower.publishStanding(s)

		if s.Usable && order.Ends(s) {
			next := j.note
			next.Complete = true
			if order.EnableBroker {
				next.Broker = new(true)
			}

			if f := j.foreignBackups(); f != nil {
				f.Record(&next.Report)
			}

			if err = j.saveNote(next); err == nil {
				j.note = next
				return nil
			}
		}

		if f := j.foreignBackups(); f != nil {
			if err := f.Hopeless(s); err != nil {
				return err
			}
		}

		if !j.follower.waitForNextPoll(ctx, l.announcePause(err)) {
			return ctx.Err()
		}
	}
}

// isFatal reports whether an error ends the job.
func (l *poller) isFatal(err error) bool {
	begun := l.note.Following.Position != nil || l.note.Following.Restarts > 0
	_, refused := errors.AsType[refusal](err)

	return errors.Is(err, errDroppedOrOpened) ||
		(err != nil &&
			!begun &&
			((refused && !l.started.Load()) || (!refused && !isServerUnreachable(err) && !isStoreUnreachable(err))))
}

func (l *poller) standingAfter(err error) Standing {
	f := l.note.Following
	s := Standing{
		Usable: f.Position != nil && f.Applying == nil,
		Newer:  l.lastContinuation.Newer,
		Reason: l.lastContinuation.Reason,
	}
	if f.Position != nil {
		s.Last = f.Position.Last
	}

	if err != nil {
		s.Problem = withRemedy(err, l.meter.isForeign)
	}

	return s
}

// announcePause shows what the job waits for, and returns how long it does.
func (l *poller) announcePause(err error) time.Duration {
	l.reservedSpace.Store(nil)
	l.meter.startAttempt(l.note.Report, nil, 0)

	if err == nil {
		l.meter.clearRetries()
		l.meter.showActivity("waiting for the next backup")

		return LookEvery
	}

	pause := l.pauseBeforeRetry(err)
	l.meter.recordRetry(err, pause)

	return pause
}

func (l *poller) pauseBeforeRetry(err error) time.Duration {
	if isServerUnreachable(err) {
		return 2 * minRetryPause
	}

	if _, ofStep := errors.AsType[*stepError](err); ofStep &&
		(l.note.Following.Position == nil || l.note.Following.Applying != nil) {
		return costlyRetryInterval
	}

	return LookEvery
}

// pollOnce goes around the sets that cannot be used.
func (l *poller) pollOnce(ctx context.Context) (err error) {
	if l.conn, err = l.DialSysadmin(ctx); err != nil {
		return err
	}

	defer func() { _ = l.conn.Close() }()

	for range maxRefusedSets {
		err = l.applyNewBackups(ctx)
		if failure, ofStep := errors.AsType[*stepError](err); !ofStep || !failure.isCausedBySet() || ctx.Err() != nil {
			break
		}
	}

	return err
}

func (l *poller) applyNewBackups(ctx context.Context) error {
	f := &l.note.Following
	switch d, err := findCreatedDatabase(ctx, l.conn, l.note); {
	case err != nil:
		return err
	case d == nil && f.Position != nil:
		return fmt.Errorf("database %s was dropped %w", l.task.Name, errDroppedOrOpened)
	case d != nil && d.state == ag.DatabaseOnline:
		return fmt.Errorf("database %s was opened %w, so it lacks data", d.name, errDroppedOrOpened)
	case f.Position == nil:
		return l.checkAndCreate(ctx)
	}

	if f.Applying != nil {
		if err := l.repeatInterruptedStep(ctx); err != nil {
			return err
		}
	}

	next, err := l.source.Next(ctx, *f.Position, l.refusedSets)
	if err != nil {
		return err
	}

	if l.logRejected && len(next.Steps) > 0 {
		next = chain.Continuation{Head: f.Position.Last, Newer: next.Head.Reach(), Reason: chain.BrokenLine}
	}

	l.lastContinuation = next
	if len(next.Steps) > 0 {
		if err := l.checkAndApply(ctx, next.Steps); err != nil {
			return err
		}
	}

	if err := l.savePosition(next.Head); err != nil || next.Newer.IsZero() {
		return err
	}

	return l.restartIfFurther(ctx)
}

// checkAndCreate makes the checks before the first byte, and creates the database.
func (l *poller) checkAndCreate(ctx context.Context) error {
	a := &assessment{}
	if !l.started.Load() {
		if err := l.checkName(ctx, l.conn, a, l.task); err != nil {
			return err
		}
	}

	plan, err := l.source.Plan(ctx, time.Time{}, l.refusedSets)
	if _, noWay := errors.AsType[*archive.PlanError](err); noWay {
		a.addObstacle(backup.ObstacleTime, "", "%v", err)
	} else if obstacles, refused := errors.AsType[refusal](err); refused {
		a.Obstacles = append(a.Obstacles, obstacles...)
	} else if err != nil {
		return err
	}

	if len(a.Obstacles) > 0 {
		more, _ := errors.AsType[refusal](l.checkSteps(ctx, plan.Steps, len(plan.Steps) > 0))
		return append(refusal(a.Obstacles), more...)
	}

	return l.createFromPlan(ctx, plan)
}

// createFromPlan restores a plan in the place of whatever the job has restored so far.
func (l *poller) createFromPlan(ctx context.Context, plan archive.Plan) error {
	if !l.started.Load() {
		l.note = volume.RestoreNote{
			Identity: l.task.Identity,
			Name:     l.task.Name,
			Outcome:  l.task.Outcome,
			Source:   l.task.Source.Database,
		}
	}

	if err := l.dropUnfinished(ctx, l.conn); err != nil {
		return err
	}

	l.lastContinuation = chain.Continuation{Newer: plan.Newer, Reason: chain.MissingLog}
	l.logRejected = false
	if err := l.checkAndApply(ctx, plan.Steps); err != nil {
		return err
	}

	return l.saveNote(l.note)
}

// repeatInterruptedStep sends the statement again that was interrupted. Only that set or a full backup
// can make the database whole.
func (l *poller) repeatInterruptedStep(ctx context.Context) error {
	err := l.checkAndApply(ctx, []chain.Step{{Set: *l.note.Following.Applying}})
	if failure, ofStep := errors.AsType[*stepError](err); ofStep && failure.isCausedBySet() {
		return errors.Join(err, l.resetPosition("the restore of a backup was interrupted, and could not be repeated"))
	}

	return errors.Join(err, l.saveNote(l.note))
}

// restartIfFurther creates the database again if a full backup leads further than its position does.
func (l *poller) restartIfFurther(ctx context.Context) error {
	if l.plannedForNewer.Equal(l.lastContinuation.Newer) && l.now().Sub(l.plannedAt) < costlyRetryInterval {
		return nil
	}

	plan, err := l.source.Plan(ctx, time.Time{}, l.refusedSets)
	if _, noWay := errors.AsType[*archive.PlanError](err); err != nil && !noWay {
		return err
	}

	at := *l.note.Following.Position
	if err != nil || !plan.Until.After(at.Last.Reach()) {
		l.plannedForNewer, l.plannedAt = l.lastContinuation.Newer, l.now()
		return nil //nolint:nilerr // no full backup leads further
	}

	// The set that was missing can have arrived just before the plan.
	if again, err := l.source.Next(ctx, at, l.refusedSets); err != nil || (!l.logRejected && len(again.Steps) > 0) {
		return err
	}

	if err := l.checkSteps(ctx, plan.Steps, false); err != nil {
		return err
	}

	if err := l.resetPosition(describeRestartReason(l.lastContinuation.Reason, at.Last.Reach())); err != nil {
		return err
	}

	return l.createFromPlan(ctx, plan)
}

func describeRestartReason(reason chain.Reason, at time.Time) string {
	switch reason { //nolint:exhaustive // a continuation has only three reasons
	case chain.BrokenLine:
		return "after a failover or a restore, the source did not continue the backup of " + humanize.Exact(at)
	case chain.NoLogs:
		return "the source takes no log backups of it"
	}

	return "a log backup after " + humanize.Exact(at) + " is missing"
}

// resetPosition forgets the position, so that the database is created again, and says why.
func (l *poller) resetPosition(why string) error {
	next := l.note

	next.Following = volume.Following{Restarts: next.Following.Restarts + 1}
	next.Report.Notes = []string{
		fmt.Sprintf("%s started again from a full backup at %s, because %s",
			next.Name, humanize.Exact(l.now().Truncate(time.Second)), why),
	}
	if err := l.saveNote(next); err != nil {
		return err
	}

	l.note = next
	l.follower.publishStanding(Standing{})
	l.Log.Warn("Restore starts again from a full backup", "database", next.Name, "reason", why)

	return nil
}

// checkSteps returns what keeps the server from restoring steps.
func (l *poller) checkSteps(ctx context.Context, steps []chain.Step, space bool) error {
	target, err := l.readTarget(ctx, l.conn, l.task.Identity)
	if err != nil {
		return err
	}

	target.Foreign = l.foreignBackups() != nil
	if len(steps) > 0 && l.pathInSpool(steps[0].Set.Files[0]) != "" {
		target.Pending = new(int64)
	}

	all := slices.DeleteFunc(Check(steps, target), func(o backup.Obstacle) bool {
		return !space && o.Reason == backup.ObstacleSpace
	})
	if len(all) > 0 {
		return refusal(all)
	}

	return nil
}

// checkAndApply checks steps and applies them.
func (l *poller) checkAndApply(ctx context.Context, steps []chain.Step) error {
	creates := steps[0].Set.Kind == chain.Full
	err := l.checkSteps(ctx, steps, creates)
	if obstacles, _ := errors.AsType[refusal](err); l.awaitGrowth(ctx, obstacles) {
		return l.checkAndApply(ctx, steps)
	} else if err != nil {
		return err
	}

	l.started.Store(true)

	l.backups = l.source
	if creates {
		l.note.Report.TotalBytes = chain.Restore{Steps: steps}.Bytes()
		l.reservedSpace.Store(new(spaceForFiles(steps)))
		// Logs need no slot, so that they do not wait for the full backups of other databases.
		release, err := l.takeSlot(ctx)
		if err != nil {
			return err
		}

		defer release()
	} else {
		l.backups = failFastBackups{l.source}
	}

	err = l.applySteps(ctx, l.conn, steps, 0)
	if failure, ofStep := errors.AsType[*stepError](err); ofStep && failure.isCausedBySet() {
		l.Log.Warn("Backup cannot be used", "database", l.task.Name, "err", err.Error())

		if creates || isObjectUnusable(err) {
			l.refusedSets = append(
				l.refusedSets[max(len(l.refusedSets)-maxRefusedSets, 0):], steps[failure.index].Set.ID,
			)
		} else {
			l.logRejected = true
		}
	}

	return err
}

// savePosition records the position at the end of a continuation.
func (l *poller) savePosition(head chain.Set) error {
	if len(l.lastContinuation.Steps) == 0 && head.ID == l.note.Following.Position.Last.ID {
		return nil
	}

	l.advancePosition(&head)

	return l.saveNote(l.note)
}

// failFastBackups gives up a download while the store is away, so that a database can be recovered without the store.
type failFastBackups struct{ Backups }

func (b failFastBackups) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	err := b.Backups.Fetch(ctx, file, path, progress)
	if isStoreUnreachable(err) {
		return errors.New(err.Error())
	}

	return err
}
