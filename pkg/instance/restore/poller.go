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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// PollInterval is the pause between two polls of a restore that follows its backups.
	PollInterval = 30 * time.Second
	// costlyRetryInterval is the pause before costly work is repeated: a plan from a full backup, or a
	// statement that has failed.
	costlyRetryInterval = 5 * time.Minute
)

// errDroppedOrOpened is the failure of a restore whose database a user has dropped or opened.
var errDroppedOrOpened = errors.New("before its restore had ended")

// poller is the state of a job that follows its backups. Each poll reads the backups once, and applies what is new.
type poller struct {
	*job
	source Followed
	conn   mssql.Conn
	// stopAt is [Follow.StopAt], and hasStopped is true once the database is known to have reached it.
	stopAt     string
	hasStopped bool
	// lastContinuation is what the last poll has found, including the newer backups that it could not reach.
	lastContinuation chain.Continuation
	// logRejected is true if SQL Server has refused a set of a continuation because it does not fit the database.
	logRejected bool
	// plannedAt is when a plan from a full backup last failed to lead further than the database. plannedForNewer was
	// lastContinuation.Newer then.
	plannedForNewer, plannedAt time.Time
}

// followBackups is the loop of a log-shipping restore: it polls for new backups, and applies them. It returns nil when
// the caller asks for the database to be recovered, and an error if the restore cannot continue.
func (j *job) followBackups(ctx context.Context) error {
	poll := &poller{job: j}
	for {
		request, _ := j.follower.readState()
		poll.source = request.Backups
		poll.stopAt = request.StopAt
		j.backups = request.Backups

		began := j.now()
		err := poll.pollOnce(ctx)

		// When the instance manager stops, the downloads stay, so that its next run can resume them.
		// A cancellation ends ctx too, but then the downloads are deleted.
		if imported := j.foreignBackups(); imported != nil && (ctx.Err() == nil || j.canceled.Err() != nil) {
			imported.RemoveDownloads()
		}

		if ctx.Err() != nil {
			return ctx.Err()
		}

		if poll.isFatal(err) {
			return err
		}

		// Tell the caller how far the database has come, and which of its requests (Round) this poll has served.
		status := poll.statusAfter(err)
		status.PolledAt = began
		status.Round = request.Round

		// An import updates its own report when it is asked. That comes first, so that no caller sees this poll's
		// result beside the report of an earlier one.
		shouldRecover := status.Usable && request.ShouldRecover(status)
		j.follower.publishStatus(status)

		if shouldRecover {
			err = j.markFollowingComplete(request)
			if err == nil {
				return nil
			}
		}

		if imported := j.foreignBackups(); imported != nil {
			// An import fails here if it can no longer get all the backups that it needs.
			if err := imported.CheckCanFinish(status); err != nil {
				return err
			}
		}

		if !j.follower.waitForNextPoll(ctx, poll.announcePause(err)) {
			return ctx.Err()
		}
	}
}

// markFollowingComplete ends log shipping. It saves on the disk that the database takes no more backups, so that the
// job recovers it next, even after a restart.
func (j *job) markFollowingComplete(request Follow) error {
	completed := j.note
	completed.Complete = true
	if request.EnableBroker {
		completed.Broker = new(true)
	}

	if imported := j.foreignBackups(); imported != nil {
		// An import adds its own details to the final report.
		imported.Record(&completed.Report)
	}

	if err := j.saveNote(completed); err != nil {
		return err
	}

	j.note = completed

	return nil
}

// isFatal reports whether the error of a poll ends the job. Once the database has had a full backup, every error is
// retried, unless a user has dropped or opened the database.
func (p *poller) isFatal(err error) bool {
	if errors.Is(err, errDroppedOrOpened) {
		return true
	}

	// Position is set once the full backup is applied. A restart from a newer full backup clears it again.
	hadFullBackup := p.note.Following.Position != nil || p.note.Following.Restarts > 0
	if err == nil || hadFullBackup {
		return false
	}

	if _, refused := errors.AsType[refusal](err); refused {
		// A refusal is final only before the restore has first passed its checks.
		return !p.checksPassed.Load()
	}

	return !isServerUnreachable(err) && !isStoreUnreachable(err)
}

// statusAfter returns the status of a log-shipping restore after a poll that ended with err.
func (p *poller) statusAfter(err error) FollowStatus {
	following := p.note.Following
	// The database can be recovered if it has its full backup (Position), and no set is partly applied (Applying).
	status := FollowStatus{
		Usable:     following.Position != nil && following.Applying == nil,
		HasStopped: p.hasStopped,
		// These describe newer backups that do not continue the database, if there are any.
		Newer:  p.lastContinuation.Newer,
		Reason: p.lastContinuation.Reason,
		Lack:   p.lastContinuation.Lack,
	}
	if following.Position != nil {
		status.Last = following.Position.Last
	}

	if err != nil {
		status.Problem = withRemedy(err, p.meter.isForeign)
	}

	return status
}

// announcePause returns how long to wait before the next poll, and shows the user what the job waits for. err is the
// result of the last poll.
func (p *poller) announcePause(err error) time.Duration {
	// A waiting job reserves no disk space, and shows no steps.
	p.reservedSpace.Store(nil)
	p.meter.startAttempt(p.note.Report, nil, 0)

	if err == nil {
		p.meter.clearRetries()
		p.meter.showActivity("waiting for the next backup")

		return PollInterval
	}

	pause := p.pauseBeforeRetry(err)
	p.meter.recordRetry(err, pause)

	return pause
}

// pauseBeforeRetry returns how long to wait after a poll that has failed.
func (p *poller) pauseBeforeRetry(err error) time.Duration {
	if isServerUnreachable(err) {
		return 2 * minRetryPause
	}

	// It is costly to repeat the full backup (no Position yet) or a partly applied set (Applying).
	_, stepFailed := errors.AsType[*stepError](err)
	if stepFailed && (p.note.Following.Position == nil || p.note.Following.Applying != nil) {
		return costlyRetryInterval
	}

	return PollInterval
}

// pollOnce opens a session and applies the new backups. When a set is unusable, it tries again without that set.
func (p *poller) pollOnce(ctx context.Context) (err error) {
	if p.conn, err = p.DialSysadmin(ctx); err != nil {
		return err
	}

	defer func() { _ = p.conn.Close() }()

	for range maxRefusedSets {
		err = p.applyNewBackups(ctx)
		if asBadSetError(err) == nil || ctx.Err() != nil {
			break
		}
	}

	return err
}

// applyNewBackups creates the database if it has no full backup yet. Otherwise it applies the backups that continue
// the database, and considers starting again if there are newer backups that do not.
func (p *poller) applyNewBackups(ctx context.Context) error {
	// Position is how far the database has come, or nil before its full backup. Applying is a set whose
	// statement was interrupted.
	following := &p.note.Following

	db, err := findCreatedDatabase(ctx, p.conn, p.note)
	switch {
	case err != nil:
		return err
	case db == nil && following.Position != nil:
		return fmt.Errorf("database %s %w %w", p.task.Name, errDropped, errDroppedOrOpened)
	case db != nil && db.state == ag.DatabaseOnline:
		return fmt.Errorf("database %s was opened %w, so it lacks data", db.name, errDroppedOrOpened)
	case following.Position == nil:
		return p.checkAndCreate(ctx)
	}

	if following.Applying != nil {
		if err := p.repeatInterruptedStep(ctx); err != nil {
			return err
		}
	}

	if p.hasStopped, err = p.isStoppedInsideLog(ctx); p.hasStopped || err != nil {
		return err
	}

	next, err := p.source.Next(ctx, *following.Position, p.refusedSets)
	if err != nil {
		return err
	}

	// SQL Server has refused this chain before. So apply nothing, and report the new backups as unreachable.
	if p.logRejected && len(next.Steps) > 0 {
		next = chain.Continuation{
			Head:   following.Position.Last,
			Newer:  next.Head.RestorableUntil(),
			Reason: chain.BrokenLine,
		}
	}

	p.lastContinuation = next
	if len(next.Steps) > 0 {
		if err := p.checkAndApply(ctx, next.Steps); err != nil {
			return err
		}
	}

	// Head is the newest backup that the database now contains.
	if err := p.savePosition(next.Head); err != nil {
		return err
	}

	// Newer is set if there are later backups that do not continue the database.
	if next.Newer.IsZero() {
		return nil
	}

	return p.restartIfFurther(ctx)
}

// isStoppedInsideLog reports whether STOPAT has ended the restore before the end of its last log backup. It asks the
// server, so that the answer also holds after a restart.
func (p *poller) isStoppedInsideLog(ctx context.Context) (bool, error) {
	last := &p.note.Following.Position.Last
	if p.stopAt == "" || last.Kind != chain.Log {
		return false, nil
	}

	db, err := findCreatedDatabase(ctx, p.conn, p.note)

	return db != nil && db.redoStart.Less(last.LastLSN), err
}

// checkAndCreate begins a log-shipping database: it plans from a full backup to the latest time, and restores that
// plan. If the name is taken or no plan exists, it returns a refusal with all obstacles instead.
func (p *poller) checkAndCreate(ctx context.Context) error {
	assessed := &assessment{}
	// Once the restore has started, the database of that name can be the job's own.
	if !p.checksPassed.Load() {
		if err := p.checkName(ctx, p.conn, assessed, p.task); err != nil {
			return err
		}
	}

	plan, err := p.source.Plan(ctx, time.Time{}, p.refusedSets)
	if _, noPlan := errors.AsType[*archive.PlanError](err); noPlan {
		assessed.addObstacle(backup.ObstacleTime, "", "%v", err)
	} else if obstacles, refused := errors.AsType[refusal](err); refused {
		assessed.Obstacles = append(assessed.Obstacles, obstacles...)
	} else if err != nil {
		return err
	}

	if len(assessed.Obstacles) > 0 {
		// Report the obstacles of the steps too, so that the user sees all at once.
		includeSpace := len(plan.Steps) > 0
		more, _ := errors.AsType[refusal](p.checkSteps(ctx, plan.Steps, includeSpace))

		return append(refusal(assessed.Obstacles), more...)
	}

	return p.createFromPlan(ctx, plan)
}

// createFromPlan drops whatever the job has restored so far, and restores the plan from its full backup.
func (p *poller) createFromPlan(ctx context.Context, plan archive.Plan) error {
	// The first attempt starts the note, the job's record on the disk.
	if !p.checksPassed.Load() {
		p.note = volume.RestoreNote{
			Identity: p.task.Identity,
			Name:     p.task.Name,
			Outcome:  p.task.Outcome,
			Source:   p.task.Source.Database,
		}
	}

	if err := p.dropUnfinished(ctx, p.conn); err != nil {
		return err
	}

	// plan.Newer is set if the archive has later backups that a gap in the log chain keeps out of reach.
	p.lastContinuation = chain.Continuation{Newer: plan.Newer, Reason: chain.MissingLog}
	if lost := plan.Shortfall; lost != nil && lost.UploadedAt.IsZero() {
		p.lastContinuation.Newer = lost.Until
		p.lastContinuation.Lack = lost.String()
	}

	p.logRejected = false
	if err := p.checkAndApply(ctx, plan.Steps); err != nil {
		return err
	}

	return p.saveNote(p.note)
}

// repeatInterruptedStep restores the backup set again whose RESTORE statement was interrupted (Following.Applying).
// Only that set can make the database consistent. If the set is unusable, the next poll starts again from a full
// backup.
func (p *poller) repeatInterruptedStep(ctx context.Context) error {
	err := p.checkAndApply(ctx, []chain.Step{{Set: *p.note.Following.Applying}})
	if asBadSetError(err) != nil {
		return errors.Join(err, p.resetPosition("the restore of a backup was interrupted, and could not be repeated"))
	}

	return errors.Join(err, p.saveNote(p.note))
}

// restartIfFurther handles newer backups that do not continue the database. If a plan from a full backup reaches a
// later time than the database has, it drops the database and restores that plan.
func (p *poller) restartIfFurther(ctx context.Context) error {
	// Planning is costly, so a fruitless search is repeated only after a pause, or when a newer backup appears.
	plannedRecently := p.plannedForNewer.Equal(p.lastContinuation.Newer) &&
		p.now().Sub(p.plannedAt) < costlyRetryInterval
	if plannedRecently {
		return nil
	}

	plan, err := p.source.Plan(ctx, time.Time{}, p.refusedSets)
	if _, noPlan := errors.AsType[*archive.PlanError](err); err != nil && !noPlan {
		return err
	}

	position := *p.note.Following.Position
	if err != nil || !plan.Until.After(position.Last.RestorableUntil()) {
		p.plannedForNewer = p.lastContinuation.Newer
		p.plannedAt = p.now()

		return nil //nolint:nilerr // no full backup leads further
	}

	// The set that was missing can have arrived just before the plan. Then the next poll applies it.
	next, err := p.source.Next(ctx, position, p.refusedSets)
	if err != nil {
		return err
	}

	if !p.logRejected && len(next.Steps) > 0 {
		return nil
	}

	// The space is checked later, when the present database has been dropped.
	const includeSpace = false
	if err := p.checkSteps(ctx, plan.Steps, includeSpace); err != nil {
		return err
	}

	if err := p.resetPosition(describeRestartReason(
		p.lastContinuation.Reason, position.Last.RestorableUntil(),
	)); err != nil {
		return err
	}

	return p.createFromPlan(ctx, plan)
}

// describeRestartReason tells the user why log shipping must start again from a full backup. lastBackupTime is the time
// of the newest backup that the database contains.
func describeRestartReason(reason chain.Reason, lastBackupTime time.Time) string {
	switch reason { //nolint:exhaustive // a continuation has only three reasons
	case chain.BrokenLine:
		return "after a failover or a restore, the source did not continue the backup of " +
			humanize.Exact(lastBackupTime)
	case chain.NoLogs:
		return "the source takes no log backups of it"
	}

	return "a log backup after " + humanize.Exact(lastBackupTime) + " is missing"
}

// resetPosition forgets how far the log-shipping database is restored, so that it is recreated from a full backup. The
// reason goes into the report and the log.
func (p *poller) resetPosition(reason string) error {
	note := p.note

	note.Following = volume.Following{Restarts: note.Following.Restarts + 1}
	note.Report.Notes = []string{
		fmt.Sprintf("%s started again from a full backup at %s, because %s",
			note.Name, humanize.Exact(p.now().Truncate(time.Second)), reason),
	}
	if err := p.saveNote(note); err != nil {
		return err
	}

	p.note = note
	// The empty status tells the caller that the database cannot be recovered now.
	p.follower.publishStatus(FollowStatus{})
	p.Log.Warn("Restore starts again from a full backup", "database", note.Name, "reason", reason)

	return nil
}

// checkSteps returns a refusal with the obstacles that keep the server from restoring steps, or nil if there are none.
// A lack of space counts only with includeSpace.
func (p *poller) checkSteps(ctx context.Context, steps []chain.Step, includeSpace bool) error {
	target, err := p.readTarget(ctx, p.conn, p.task.Identity)
	if err != nil {
		return err
	}

	target.Foreign = p.foreignBackups() != nil
	if len(steps) > 0 && p.pathInSpool(steps[0].Set.Files[0]) != "" {
		target.Pending = new(int64) // The files are in the spool already, and need no more space.
	}

	obstacles := slices.DeleteFunc(Check(steps, target), func(o backup.Obstacle) bool {
		return !includeSpace && o.Reason == backup.ObstacleSpace
	})
	if len(obstacles) > 0 {
		return refusal(obstacles)
	}

	return nil
}

// checkAndApply checks that the server can restore the steps, and applies them to the log-shipping database. If a
// backup set makes a step fail, later polls avoid that set.
func (p *poller) checkAndApply(ctx context.Context, steps []chain.Step) error {
	createsDatabase := steps[0].Set.Kind == chain.Full

	steps, tooLate := foreign.StopAt(steps, p.stopAt)
	if len(tooLate) > 0 {
		return refusal(tooLate)
	}

	// Free space is checked only if the steps create the database.
	err := p.checkSteps(ctx, steps, createsDatabase)
	obstacles, _ := errors.AsType[refusal](err)
	if p.awaitGrowth(ctx, obstacles) {
		// The job has waited for larger volumes, so check again.
		return p.checkAndApply(ctx, steps)
	}

	if err != nil {
		return err
	}

	p.checksPassed.Store(true)

	p.backups = p.source
	if createsDatabase {
		p.note.Report.TotalBytes = chain.Restore{Steps: steps}.Bytes()
		p.reservedSpace.Store(new(spaceForFiles(steps)))

		// Only full backups need a slot, so that log backups do not wait for the full backups of other databases.
		release, err := p.takeSlot(ctx)
		if err != nil {
			return err
		}

		defer release()
	} else {
		// The database can already be recovered, so an unreachable store must not block the job.
		p.backups = failFastBackups{p.source}
	}

	err = p.applySteps(ctx, p.conn, steps, 0)
	if failure := asBadSetError(err); failure != nil {
		p.Log.Warn("Backup cannot be used", "database", p.task.Name, "err", err.Error())

		// Avoid this set from now on, and remember only the most recent bad sets.
		if createsDatabase || isObjectUnusable(err) {
			p.refusedSets = p.refusedSets[max(len(p.refusedSets)-maxRefusedSets, 0):]
			p.refusedSets = append(p.refusedSets, steps[failure.index].Set.ID)
		} else {
			// The file is intact, but SQL Server says that it does not continue the database.
			p.logRejected = true
		}
	}

	return err
}

// savePosition saves on the disk that newestSet is the newest backup in the database, unless nothing has changed. The
// set can be new even if the poll has restored nothing, because a log backup that adds no commits is skipped.
func (p *poller) savePosition(newestSet chain.Set) error {
	if len(p.lastContinuation.Steps) == 0 && newestSet.ID == p.note.Following.Position.Last.ID {
		return nil
	}

	p.advancePosition(&newestSet)

	return p.saveNote(p.note)
}

// failFastBackups are Backups whose downloads do not wait for an unreachable store, so that a database can be recovered
// without the store.
type failFastBackups struct{ Backups }

// Fetch implements [Backups]. It hides the type of a store's error, because the fetcher would retry that forever.
func (b failFastBackups) Fetch(ctx context.Context, file chain.File, path string, progress store.Progress) error {
	err := b.Backups.Fetch(ctx, file, path, progress)
	if isStoreUnreachable(err) {
		return errors.New(err.Error())
	}

	return err
}
