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
	// seldom is the pause before costly work is repeated: a plan from a full backup, or a statement that has failed.
	seldom = 5 * time.Minute
)

// errTaken is the failure of a restore whose database a person has dropped or opened.
var errTaken = errors.New("before its restore had ended")

// look is the state of a job that follows. Its pass reads the backups once, and applies what is new.
type look struct {
	*job
	source Followed
	conn   mssql.Conn
	// left is what the last continuation could not reach. misfit is true if SQL Server has refused one of its sets.
	left   chain.Continuation
	misfit bool
	// plannedFor is left.Newer at the time plannedAt of the last plan from a full backup.
	plannedFor, plannedAt time.Time
}

// follow applies backups until the caller's rule ends that.
func (j *job) follow(ctx context.Context) error {
	l := &look{job: j}
	for {
		order, _ := j.follower.read()
		l.source = order.Backups
		j.backups = order.Backups
		began := j.now()
		err := l.pass(ctx)
		// the next run resumes the downloads
		if f := j.foreign(); f != nil && (ctx.Err() == nil || j.canceled.Err() != nil) {
			f.Tidy()
		}

		if ctx.Err() != nil {
			return ctx.Err()
		}

		if l.fatal(err) {
			return err
		}

		s := l.standing(err)
		s.Looked = began
		s.Round = order.Round
		j.follower.show(s)

		if s.Usable && order.Ends(s) {
			next := j.note
			next.Complete = true
			if order.EnableBroker {
				next.Broker = new(true)
			}

			if f := j.foreign(); f != nil {
				f.Record(&next.Report)
			}

			if err = j.save(next); err == nil {
				j.note = next
				return nil
			}
		}

		if f := j.foreign(); f != nil {
			if err := f.Hopeless(s); err != nil {
				return err
			}
		}

		if !j.follower.rest(ctx, l.pauseAfter(err)) {
			return ctx.Err()
		}
	}
}

// fatal reports whether an error ends the job.
func (l *look) fatal(err error) bool {
	begun := l.note.Following.Position != nil || l.note.Following.Restarts > 0
	_, refused := errors.AsType[refusal](err)

	return errors.Is(err, errTaken) ||
		(err != nil && !begun && ((refused && !l.started.Load()) || (!refused && !serverAway(err) && !storeAway(err))))
}

func (l *look) standing(err error) Standing {
	f := l.note.Following
	s := Standing{Usable: f.Position != nil && f.Applying == nil, Newer: l.left.Newer, Reason: l.left.Reason}
	if f.Position != nil {
		s.Last = f.Position.Last
	}

	if err != nil {
		s.Problem = withRemedy(err, l.meter.isForeign)
	}

	return s
}

// pauseAfter shows what the job waits for, and returns how long it does.
func (l *look) pauseAfter(err error) time.Duration {
	l.reserve.Store(nil)
	l.meter.start(l.note.Report, nil, 0)

	if err == nil {
		l.meter.progressed()
		l.meter.say("waiting for the next backup")

		return LookEvery
	}

	pause := l.pauseBeforeRetry(err)
	l.meter.retrying(err, pause)

	return pause
}

func (l *look) pauseBeforeRetry(err error) time.Duration {
	if serverAway(err) {
		return 2 * firstPause
	}

	if _, ofStep := errors.AsType[*stepError](err); ofStep &&
		(l.note.Following.Position == nil || l.note.Following.Applying != nil) {
		return seldom
	}

	return LookEvery
}

// pass goes around the sets that cannot be used.
func (l *look) pass(ctx context.Context) (err error) {
	if l.conn, err = l.DialSysadmin(ctx); err != nil {
		return err
	}

	defer func() { _ = l.conn.Close() }()

	for range maxRefused {
		err = l.attempt(ctx)
		if failure, ofStep := errors.AsType[*stepError](err); !ofStep || !failure.avoidable() || ctx.Err() != nil {
			break
		}
	}

	return err
}

func (l *look) attempt(ctx context.Context) error {
	f := &l.note.Following
	switch d, err := created(ctx, l.conn, l.note); {
	case err != nil:
		return err
	case d == nil && f.Position != nil:
		return fmt.Errorf("database %s was dropped %w", l.task.Name, errTaken)
	case d != nil && d.state == ag.DatabaseOnline:
		return fmt.Errorf("database %s was opened %w, so it lacks data", d.name, errTaken)
	case f.Position == nil:
		return l.begin(ctx)
	}

	if f.Applying != nil {
		if err := l.repeat(ctx); err != nil {
			return err
		}
	}

	next, err := l.source.Next(ctx, *f.Position, l.refused)
	if err != nil {
		return err
	}

	if l.misfit && len(next.Steps) > 0 {
		next = chain.Continuation{Head: f.Position.Last, Newer: next.Head.Reach(), Reason: chain.BrokenLine}
	}

	l.left = next
	if len(next.Steps) > 0 {
		if err := l.take(ctx, next.Steps); err != nil {
			return err
		}
	}

	if err := l.arrive(next.Head); err != nil || next.Newer.IsZero() {
		return err
	}

	return l.restartIfFurther(ctx)
}

// begin makes the checks before the first byte, and creates the database.
func (l *look) begin(ctx context.Context) error {
	a := &assessment{}
	if !l.started.Load() {
		if err := l.checkName(ctx, l.conn, a, l.task); err != nil {
			return err
		}
	}

	plan, err := l.source.Plan(ctx, time.Time{}, l.refused)
	if _, noWay := errors.AsType[*archive.PlanError](err); noWay {
		a.obstruct(backup.ObstacleTime, "", "%v", err)
	} else if obstacles, refused := errors.AsType[refusal](err); refused {
		a.Obstacles = append(a.Obstacles, obstacles...)
	} else if err != nil {
		return err
	}

	if len(a.Obstacles) > 0 {
		more, _ := errors.AsType[refusal](l.check(ctx, plan.Steps, len(plan.Steps) > 0))
		return append(refusal(a.Obstacles), more...)
	}

	return l.create(ctx, plan)
}

// create restores a plan in the place of whatever the job has restored so far.
func (l *look) create(ctx context.Context, plan archive.Plan) error {
	if !l.started.Load() {
		l.note = volume.RestoreNote{
			Identity: l.task.Identity,
			Name:     l.task.Name,
			Outcome:  l.task.Outcome,
			Source:   l.task.Source.Database,
		}
	}

	if err := l.discard(ctx, l.conn); err != nil {
		return err
	}

	l.left = chain.Continuation{Newer: plan.Newer, Reason: chain.MissingLog}
	l.misfit = false
	if err := l.take(ctx, plan.Steps); err != nil {
		return err
	}

	return l.save(l.note)
}

// repeat sends the statement again that was interrupted. Only that set or a full backup can make the database whole.
func (l *look) repeat(ctx context.Context) error {
	err := l.take(ctx, []chain.Step{{Set: *l.note.Following.Applying}})
	if failure, ofStep := errors.AsType[*stepError](err); ofStep && failure.avoidable() {
		return errors.Join(err, l.giveUp("the restore of a backup was interrupted, and could not be repeated"))
	}

	return errors.Join(err, l.save(l.note))
}

// restartIfFurther creates the database again if a full backup leads further than its position does.
func (l *look) restartIfFurther(ctx context.Context) error {
	if l.plannedFor.Equal(l.left.Newer) && l.now().Sub(l.plannedAt) < seldom {
		return nil
	}

	plan, err := l.source.Plan(ctx, time.Time{}, l.refused)
	if _, noWay := errors.AsType[*archive.PlanError](err); err != nil && !noWay {
		return err
	}

	at := *l.note.Following.Position
	if err != nil || !plan.Until.After(at.Last.Reach()) {
		l.plannedFor, l.plannedAt = l.left.Newer, l.now()
		return nil //nolint:nilerr // no full backup leads further
	}

	// The set that was missing can have arrived just before the plan.
	if again, err := l.source.Next(ctx, at, l.refused); err != nil || (!l.misfit && len(again.Steps) > 0) {
		return err
	}

	if err := l.check(ctx, plan.Steps, false); err != nil {
		return err
	}

	if err := l.giveUp(whyRestart(l.left.Reason, at.Last.Reach())); err != nil {
		return err
	}

	return l.create(ctx, plan)
}

func whyRestart(reason chain.Reason, at time.Time) string {
	switch reason { //nolint:exhaustive // a continuation has only three reasons
	case chain.BrokenLine:
		return "after a failover or a restore, the source did not continue the backup of " + humanize.Exact(at)
	case chain.NoLogs:
		return "the source takes no log backups of it"
	}

	return "a log backup after " + humanize.Exact(at) + " is missing"
}

// giveUp forgets the position, so that the database is created again, and says why.
func (l *look) giveUp(why string) error {
	next := l.note

	next.Following = volume.Following{Restarts: next.Following.Restarts + 1}
	next.Report.Notes = []string{
		fmt.Sprintf("%s started again from a full backup at %s, because %s",
			next.Name, humanize.Exact(l.now().Truncate(time.Second)), why),
	}
	if err := l.save(next); err != nil {
		return err
	}

	l.note = next
	l.follower.show(Standing{})
	l.Log.Warn("Restore starts again from a full backup", "database", next.Name, "reason", why)

	return nil
}

// check returns what keeps the server from restoring steps.
func (l *look) check(ctx context.Context, steps []chain.Step, space bool) error {
	target, err := l.target(ctx, l.conn, l.task.Identity)
	if err != nil {
		return err
	}

	target.Foreign = l.foreign() != nil
	if len(steps) > 0 && l.inSpool(steps[0].Set.Files[0]) != "" {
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

// take checks steps and applies them.
func (l *look) take(ctx context.Context, steps []chain.Step) error {
	creates := steps[0].Set.Kind == chain.Full
	err := l.check(ctx, steps, creates)
	if obstacles, _ := errors.AsType[refusal](err); l.awaitGrowth(ctx, obstacles) {
		return l.take(ctx, steps)
	} else if err != nil {
		return err
	}

	l.started.Store(true)

	l.backups = l.source
	if creates {
		l.note.Report.TotalBytes = chain.Restore{Steps: steps}.Bytes()
		l.reserve.Store(new(filesOf(steps)))
		// Logs need no slot, so that they do not wait for the full backups of other databases.
		release, err := l.takeSlot(ctx)
		if err != nil {
			return err
		}

		defer release()
	} else {
		l.backups = impatient{l.source}
	}

	err = l.apply(ctx, l.conn, steps, 0)
	if failure, ofStep := errors.AsType[*stepError](err); ofStep && failure.avoidable() {
		l.Log.Warn("Backup cannot be used", "database", l.task.Name, "err", err.Error())

		if creates || unusable(err) {
			l.refused = append(l.refused[max(len(l.refused)-maxRefused, 0):], steps[failure.index].Set.ID)
		} else {
			l.misfit = true
		}
	}

	return err
}

// arrive records the position at the end of a continuation.
func (l *look) arrive(head chain.Set) error {
	if len(l.left.Steps) == 0 && head.ID == l.note.Following.Position.Last.ID {
		return nil
	}

	l.moveTo(&head)

	return l.save(l.note)
}

// impatient gives up a download while the store is away, so that a database can be recovered without the store.
type impatient struct{ Backups }

func (b impatient) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	err := b.Backups.Fetch(ctx, file, path, progress)
	if storeAway(err) {
		return errors.New(err.Error())
	}

	return err
}
