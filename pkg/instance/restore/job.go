//go:build linux

package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

const (
	// maxRefused bounds the sets that a restore goes around.
	maxRefused = 8
	// folderPrefix begins the folder of a job in the spool.
	folderPrefix = "restore-"
)

// job is one restore in this run of the instance manager.
type job struct {
	*Restorer
	task ag.RestoreTask
	tag  string
	// canceled ends when the restore is withdrawn.
	canceled context.Context
	cancel   context.CancelFunc
	meter    meter
	// reserve is the size of the database until its files exist.
	reserve atomic.Pointer[spool.Need]
	// started is true once the checks have passed.
	started atomic.Bool
	// follower is set for a [Follow].
	follower *follower

	// The other members belong to the job's goroutine.
	backups Backups
	// note is on the disk if it has files.
	note volume.RestoreNote
	// refused has the sets to avoid. remarks say why, and what else has happened on the way.
	refused, remarks []string
	lastFull         fullAttempt
}

func (j *job) folder() string { return folderPrefix + j.tag }

// refusal is the error of a restore that cannot start.
type refusal []backup.Obstacle

func (r refusal) Error() string {
	texts := make([]string, len(r))
	for i, o := range r {
		texts[i] = o.String()
	}

	return strings.Join(texts, "\n")
}

// run carries out the job. When ctx ends first, the job stays as it is on the disk, and the answer is not final.
func (j *job) run(ctx context.Context) ag.TaskAnswer {
	if n, noted := j.noteOf(j.task.Identity); noted {
		j.note = n
		j.started.Store(true)
	}

	var err error
	if !j.note.Complete {
		err = j.load(ctx)
	}

	if obstacles, refused := errors.AsType[refusal](err); refused {
		return ag.TaskAnswer{
			State:   ag.TaskRefused,
			Error:   &ag.Error{Kind: ag.ErrConflict, Message: err.Error()},
			Restore: &backup.RestoreReport{Obstacles: obstacles},
		}
	}

	if err == nil {
		j.meter.progressed()

		if err = j.persist(ctx, j.finish); err == nil {
			return result(j.note)
		}

		if j.follower != nil {
			err = fmt.Errorf("%w: %w", errKept, err) // it can be the only copy that is left
		}
	}

	if ctx.Err() != nil {
		return j.meter.answer()
	}

	return j.abandon(ctx, err)
}

// load applies all backups, unless the job is canceled.
func (j *job) load(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(j.canceled, cancel)()

	if err := j.canceled.Err(); err != nil {
		return err
	}

	if j.follower != nil {
		return j.follow(ctx)
	}

	release, err := j.takeSlot(ctx)
	if err != nil {
		return err
	}
	defer release()

	for {
		err := j.persist(ctx, j.attempt)
		failure, ofStep := errors.AsType[*stepError](err)
		if !ofStep ||
			!failure.avoidable() ||
			len(j.refused) > maxRefused ||
			j.task.Source.Backup != "" ||
			ctx.Err() != nil {
			return err
		}

		j.remarks = append(j.remarks, failure.Error())
	}
}

func (j *job) takeSlot(ctx context.Context) (release func(), err error) {
	j.meter.say("waiting for other restores to end")

	select {
	case j.slots <- struct{}{}:
		return func() { <-j.slots }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// persist calls work with a new session, and again for as long as the server or the store is away.
func (j *job) persist(ctx context.Context, work func(context.Context, mssql.Conn) error) error {
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		c, err := j.DialSysadmin(ctx)
		if err == nil {
			err = work(ctx, c)
			_ = c.Close()

			if !serverAway(err) && !storeAway(err) {
				return err
			}
		}

		j.meter.retrying(err, pause)

		if !local.Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

// attempt plans, and applies what the database does not have yet.
func (j *job) attempt(ctx context.Context, c mssql.Conn) error {
	var steps []chain.Step
	var err error
	if j.started.Load() {
		steps, err = j.planAgain(ctx)
	} else {
		steps, err = j.plan(ctx, c)
	}

	if err != nil {
		return err
	}

	first, err := j.position(ctx, c, steps)
	if err != nil {
		return err
	}

	if first == 0 {
		j.reserve.Store(new(filesOf(steps)))
	}

	err = j.apply(ctx, c, steps, first)
	if failure, ofStep := errors.AsType[*stepError](err); ofStep && failure.avoidable() {
		j.refused = append(j.refused, steps[failure.index].Set.ID)
		j.note.Steps, j.note.Digest, j.note.Tries = failure.index, digest(steps[:failure.index]), 0
	}

	if err != nil {
		return err
	}

	next := j.note
	next.Complete = true
	if err = j.save(next); err == nil {
		j.note = next
	}

	return err
}

// plan makes the checks before the first byte, and backs up the live database if the moment needs that.
func (j *job) plan(ctx context.Context, c mssql.Conn) ([]chain.Step, error) {
	j.meter.say("checking the backups")

	a, err := j.assess(ctx, c, j.task, true)
	if err == nil && j.awaitGrowth(ctx, a.Obstacles) {
		return j.plan(ctx, c)
	}

	if err == nil && a.LogFirst && len(a.Obstacles) == 0 {
		a, err = j.catchUp(ctx, c, a)
	}

	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, err
	case len(a.Obstacles) > 0:
		return nil, refusal(a.Obstacles)
	}

	j.backups = a.backups
	j.note = volume.RestoreNote{
		Identity: j.task.Identity,
		Name:     j.task.Name,
		Outcome:  j.task.Outcome,
		Source:   a.Database,
	}
	j.note.Report.Archive = a.Archive
	j.adopt(a.steps, a.Until, a.Notes)
	j.started.Store(true)

	return a.steps, nil
}

func (j *job) awaitGrowth(ctx context.Context, all []backup.Obstacle) bool {
	return j.deps.Site.AwaitGrowth(ctx, all, func(activity string) { j.meter.say("%s", activity) })
}

// planAgain plans after an interruption, or without the refused sets. It keeps the moment of the first plan; only a
// secondary's copy goes further.
func (j *job) planAgain(ctx context.Context) ([]chain.Step, error) {
	j.meter.say("checking the backups")

	if j.backups == nil {
		source := j.task.Source
		source.Archive = j.note.Report.Archive
		source.Database = j.note.Source

		backups, err := j.openFor(ctx, source, j.task.Outcome)
		if err != nil {
			return nil, err
		}

		j.backups = backups
	}

	until := j.note.Report.Until

	plan, err := j.backups.Plan(ctx, j.task.Source.At, j.refused)
	later := plan.Until.After(until) && j.task.Outcome != ag.RestoreCopy
	switch {
	case err != nil:
	case j.task.Source.Backup != "" && !plan.Until.Equal(until):
		err = fmt.Errorf("the name %s was given to another backup during the restore", j.task.Source.Backup)
	case later && j.note.Steps > 0 && j.continues(plan.Steps) && plan.Steps[j.note.Steps-1].Set.Reach().Equal(until):
		plan = archive.Plan{Restore: chain.Restore{Steps: plan.Steps[:j.note.Steps], Until: until}}
	case later:
		plan, err = j.backups.Plan(ctx, until, j.refused)
	case j.task.Outcome == ag.RestoreCopy:
		plan, err = j.alongLogs(ctx, plan)
	case j.task.Source.At.IsZero() && !j.continues(plan.Steps):
		// A newer full or differential backup is no reason to start again.
		if same, e := j.backups.Plan(ctx, until, j.refused); e == nil && j.continues(same.Steps) {
			plan = same
		}
	}

	if err == nil && plan.Until.Before(until) {
		err = &archive.PlanError{
			Problems: plan.Problems,
			Unreachable: &chain.Unreachable{
				Database: j.note.Source,
				At:       until,
				Reason:   chain.MissingLog,
				Before:   plan.Until,
			},
		}
	}

	if err != nil {
		return nil, err
	}

	j.adopt(plan.Steps, plan.Until, notesOf(plan))

	return plan.Steps, nil
}

func (j *job) adopt(steps []chain.Step, until time.Time, notes []string) {
	r := &j.note.Report
	r.Until, r.TotalBytes = until, chain.Restore{Steps: steps}.Bytes()
	for _, text := range slices.Concat(notes, j.remarks) {
		if !slices.Contains(r.Notes, text) {
			r.Notes = append(slices.Clip(r.Notes), text)
		}
	}

	j.note.Simple = steps[len(steps)-1].Set.RecoveryModel == chain.Simple
}

// continues reports whether steps begin with all sets that the database can contain.
func (j *job) continues(steps []chain.Step) bool {
	return len(steps) >= j.note.Steps && digest(steps[:j.note.Steps]) == j.note.Digest
}

// position returns the first step that the database does not have. It drops a database that cannot continue with steps.
func (j *job) position(ctx context.Context, c mssql.Conn, steps []chain.Step) (first int, err error) {
	d, err := created(ctx, c, j.note)
	switch {
	case err != nil:
		return 0, err
	case d == nil && j.note.DataSteps > 0:
		return 0, fmt.Errorf("database %s was dropped while it was being restored", j.task.Name)
	case d != nil && d.state == ag.DatabaseOnline:
		return 0, fmt.Errorf("database %s was opened before its restore had ended, so it lacks data", d.name)
	case d != nil && j.note.DataSteps > 0 && !d.redo.IsZero() && j.continues(steps):
		first = j.note.DataSteps
		for first >= dataSteps(steps) && first < len(steps) && !d.redo.Less(steps[first].Set.LastLSN) {
			first++
		}
	default:
		if err := j.discard(ctx, c); err != nil {
			return 0, err
		}
	}

	n := &j.note
	if n.Position != first {
		n.Position = first
		n.Tries = 0
	}

	// A statement that makes the server crash must not be repeated forever.
	if n.Tries++; n.Tries > maxTries {
		return 0, fmt.Errorf("the restore was interrupted %d times at %s; see the log of %s",
			maxTries, stepName(steps, min(first, len(steps)-1)), j.Identity.Pod)
	}

	n.Steps, n.Digest = len(steps), digest(steps)
	if len(n.Files) == 0 {
		return first, nil
	}

	return first, j.save(*n)
}
