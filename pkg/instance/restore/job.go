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
	// maxRefusedSets bounds the sets that a restore goes around.
	maxRefusedSets = 8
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
	meter    progressMeter
	// reservedSpace is the size of the database until its files exist.
	reservedSpace atomic.Pointer[spool.Need]
	// started is true once the checks have passed.
	started atomic.Bool
	// follower is set for a [Follow].
	follower *follower

	// The other members belong to the job's goroutine.
	backups Backups
	// note is on the disk if it has files.
	note volume.RestoreNote
	// refusedSets has the sets to avoid. remarks say why, and what else has happened on the way.
	refusedSets, remarks []string
	lastFull             fullAttempt
}

func (j *job) spoolFolder() string { return folderPrefix + j.tag }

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
	if n, noted := j.findNote(j.task.Identity); noted {
		j.note = n
		j.started.Store(true)
	}

	var err error
	if !j.note.Complete {
		err = j.applyAllBackups(ctx)
	}

	if obstacles, refused := errors.AsType[refusal](err); refused {
		return ag.TaskAnswer{
			State:   ag.TaskRefused,
			Error:   &ag.Error{Kind: ag.ErrConflict, Message: err.Error()},
			Restore: &backup.RestoreReport{Obstacles: obstacles},
		}
	}

	if err == nil {
		j.meter.clearRetries()

		if err = j.retryWhileUnreachable(ctx, j.finishRestore); err == nil {
			return finalAnswer(j.note)
		}

		if j.follower != nil {
			err = fmt.Errorf("%w: %w", errKeepDatabase, err) // it can be the only copy that is left
		}
	}

	if ctx.Err() != nil {
		return j.meter.progressAnswer()
	}

	return j.abandonRestore(ctx, err)
}

// applyAllBackups applies all backups, unless the job is canceled.
func (j *job) applyAllBackups(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(j.canceled, cancel)()

	if err := j.canceled.Err(); err != nil {
		return err
	}

	if j.follower != nil {
		return j.followBackups(ctx)
	}

	release, err := j.takeSlot(ctx)
	if err != nil {
		return err
	}
	defer release()

	for {
		err := j.retryWhileUnreachable(ctx, j.planAndApply)
		failure, ofStep := errors.AsType[*stepError](err)
		if !ofStep ||
			!failure.isCausedBySet() ||
			len(j.refusedSets) > maxRefusedSets ||
			j.task.Source.Backup != "" ||
			ctx.Err() != nil {
			return err
		}

		j.remarks = append(j.remarks, failure.Error())
	}
}

func (j *job) takeSlot(ctx context.Context) (release func(), err error) {
	j.meter.showActivity("waiting for other restores to end")

	select {
	case j.slots <- struct{}{}:
		return func() { <-j.slots }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// retryWhileUnreachable calls work with a new session, and again for as long as the server or the store is away.
func (j *job) retryWhileUnreachable(ctx context.Context, work func(context.Context, mssql.Conn) error) error {
	for pause := minRetryPause; ; pause = min(2*pause, maxRetryPause) {
		c, err := j.DialSysadmin(ctx)
		if err == nil {
			err = work(ctx, c)
			_ = c.Close()

			if !isServerUnreachable(err) && !isStoreUnreachable(err) {
				return err
			}
		}

		j.meter.recordRetry(err, pause)

		if !local.Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

// planAndApply plans, and applies what the database does not have yet.
func (j *job) planAndApply(ctx context.Context, c mssql.Conn) error {
	var steps []chain.Step
	var err error
	if j.started.Load() {
		steps, err = j.planAgain(ctx)
	} else {
		steps, err = j.planFirstTime(ctx, c)
	}

	if err != nil {
		return err
	}

	first, err := j.prepareResume(ctx, c, steps)
	if err != nil {
		return err
	}

	if first == 0 {
		j.reservedSpace.Store(new(spaceForFiles(steps)))
	}

	err = j.applySteps(ctx, c, steps, first)
	if failure, ofStep := errors.AsType[*stepError](err); ofStep && failure.isCausedBySet() {
		j.refusedSets = append(j.refusedSets, steps[failure.index].Set.ID)
		j.note.Steps, j.note.Digest, j.note.Tries = failure.index, digestSteps(steps[:failure.index]), 0
	}

	if err != nil {
		return err
	}

	next := j.note
	next.Complete = true
	if err = j.saveNote(next); err == nil {
		j.note = next
	}

	return err
}

// planFirstTime makes the checks before the first byte, and backs up the live database if the moment needs that.
func (j *job) planFirstTime(ctx context.Context, c mssql.Conn) ([]chain.Step, error) {
	j.meter.showActivity("checking the backups")

	a, err := j.assessRestore(ctx, c, j.task, true)
	if err == nil && j.awaitGrowth(ctx, a.Obstacles) {
		return j.planFirstTime(ctx, c)
	}

	if err == nil && a.LogFirst && len(a.Obstacles) == 0 {
		a, err = j.backUpAndReassess(ctx, c, a)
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
	j.recordPlan(a.steps, a.Until, a.Notes)
	j.started.Store(true)

	return a.steps, nil
}

func (j *job) awaitGrowth(ctx context.Context, all []backup.Obstacle) bool {
	return j.deps.Site.AwaitGrowth(ctx, all, func(activity string) { j.meter.showActivity("%s", activity) })
}

// planAgain plans after an interruption, or without the refused sets. It keeps the moment of the first plan; only a
// secondary's copy goes further.
func (j *job) planAgain(ctx context.Context) ([]chain.Step, error) {
	j.meter.showActivity("checking the backups")

	if j.backups == nil {
		source := j.task.Source
		source.Archive = j.note.Report.Archive
		source.Database = j.note.Source

		backups, err := j.openBackups(ctx, source, j.task.Outcome)
		if err != nil {
			return nil, err
		}

		j.backups = backups
	}

	until := j.note.Report.Until

	plan, err := j.backups.Plan(ctx, j.task.Source.At, j.refusedSets)
	later := plan.Until.After(until) && j.task.Outcome != ag.RestoreCopy
	switch {
	case err != nil:
	case j.task.Source.Backup != "" && !plan.Until.Equal(until):
		err = fmt.Errorf("the name %s was given to another backup during the restore", j.task.Source.Backup)
	case later &&
		j.note.Steps > 0 &&
		j.beginsWithAppliedSets(plan.Steps) &&
		plan.Steps[j.note.Steps-1].Set.Reach().Equal(until):
		plan = archive.Plan{Restore: chain.Restore{Steps: plan.Steps[:j.note.Steps], Until: until}}
	case later:
		plan, err = j.backups.Plan(ctx, until, j.refusedSets)
	case j.task.Outcome == ag.RestoreCopy:
		plan, err = j.planAlongLogs(ctx, plan)
	case j.task.Source.At.IsZero() && !j.beginsWithAppliedSets(plan.Steps):
		// A newer full or differential backup is no reason to start again.
		if same, e := j.backups.Plan(ctx, until, j.refusedSets); e == nil && j.beginsWithAppliedSets(same.Steps) {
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

	j.recordPlan(plan.Steps, plan.Until, notesOf(plan))

	return plan.Steps, nil
}

func (j *job) recordPlan(steps []chain.Step, until time.Time, notes []string) {
	r := &j.note.Report
	r.Until, r.TotalBytes = until, chain.Restore{Steps: steps}.Bytes()
	for _, text := range slices.Concat(notes, j.remarks) {
		if !slices.Contains(r.Notes, text) {
			r.Notes = append(slices.Clip(r.Notes), text)
		}
	}

	j.note.Simple = steps[len(steps)-1].Set.RecoveryModel == chain.Simple
}

// beginsWithAppliedSets reports whether steps begin with all sets that the database can contain.
func (j *job) beginsWithAppliedSets(steps []chain.Step) bool {
	return len(steps) >= j.note.Steps && digestSteps(steps[:j.note.Steps]) == j.note.Digest
}

// prepareResume returns the first step that the database does not have. It drops a database that cannot
// continue with steps.
func (j *job) prepareResume(ctx context.Context, c mssql.Conn, steps []chain.Step) (first int, err error) {
	d, err := findCreatedDatabase(ctx, c, j.note)
	switch {
	case err != nil:
		return 0, err
	case d == nil && j.note.DataSteps > 0:
		return 0, fmt.Errorf("database %s was dropped while it was being restored", j.task.Name)
	case d != nil && d.state == ag.DatabaseOnline:
		return 0, fmt.Errorf("database %s was opened before its restore had ended, so it lacks data", d.name)
	case d != nil && j.note.DataSteps > 0 && !d.redoStart.IsZero() && j.beginsWithAppliedSets(steps):
		first = j.note.DataSteps
		for first >= countDataSteps(steps) && first < len(steps) && !d.redoStart.Less(steps[first].Set.LastLSN) {
			first++
		}
	default:
		if err := j.dropUnfinished(ctx, c); err != nil {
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

	n.Steps, n.Digest = len(steps), digestSteps(steps)
	if len(n.Files) == 0 {
		return first, nil
	}

	return first, j.saveNote(*n)
}
