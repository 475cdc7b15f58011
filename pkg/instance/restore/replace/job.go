//go:build linux

package replace

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// failureGracePeriod is how long a step may keep failing before a replacement that has changed nothing is aborted, or
// one that lacks only its last backup ends without it.
const failureGracePeriod = 5 * time.Minute

// job is one replacement in this run of the instance manager.
type job struct {
	*Replacer
	// The lock of the Replacer guards these. asked is false until this run has got the task.
	task           ag.ReplaceTask
	askedAt        time.Duration
	asked, running bool
	answer         ag.TaskAnswer

	// The others belong to the job's goroutine. The note is on the disk if it has an identity.
	note volume.ReplaceNote
	// failingSince is when the steps began to fail, or zero.
	failingSince time.Time
	// blockedSince is when old copies were first seen to keep the new database out of the group.
	blockedSince time.Time
}

// errPending is the result of a step that has to wait, and has said for what.
var errPending = errors.New("pending")

func (j *job) run(ctx context.Context) {
	t, _ := j.latestTask()
	if n, noted := j.findNote(t.Identity); noted && (n.Ended.IsZero() || !n.Moved) {
		j.note = n
	}

	for j.note.Ended.IsZero() {
		err := j.runRound(ctx)
		switch {
		case errors.Is(err, errNotAsked):
			return
		case err == nil || errors.Is(err, errPending):
			j.failingSince = time.Time{}
		case ctx.Err() == nil:
			if j.failingSince.IsZero() {
				j.failingSince = j.now()
			}

			j.LogOnce("replacement of "+t.Source.Database, err)
			j.showStep("trying again: %v", err)
		}

		if err != nil && !local.Sleep(ctx, j.Timing().Renew/4) {
			return
		}
	}

	j.Log.Info("Replacement of a database has ended",
		"database", t.Source.Database, "failure", j.note.Failure, "canceled", j.note.Canceled, "moved", j.note.Moved)
}

// errNotAsked ends a job that has begun nothing, and for which no task arrives.
var errNotAsked = errors.New("not asked for")

// latestTask returns the last task, and whether it is recent enough to allow a stage.
func (j *job) latestTask() (t ag.ReplaceTask, recent bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	t, age := j.task, j.Clock.Now().Mono-j.askedAt
	t.Cancel = t.Cancel || age > abandonAfter

	return t, j.asked && age <= taskFreshness
}

func (j *job) hasFailedTooLong() bool {
	return !j.failingSince.IsZero() && j.now().Sub(j.failingSince) >= failureGracePeriod
}

func (j *job) runRound(ctx context.Context) error {
	t, recent := j.latestTask()
	if j.note.Identity == "" && !recent {
		return errNotAsked
	}

	f, err := j.readFacts(ctx, t)
	if err != nil {
		return err
	}

	if recent {
		f.allowed = t.Allowed
	}

	if j.note.Identity == "" {
		return j.createNote(t, f)
	}

	if f.kept.hasGUID(j.note.Old) && f.kept.readOnly && f.kept.multiUser && !j.note.Keeps {
		return j.updateNote(func(n *volume.ReplaceNote) { n.Keeps = true })
	}

	s, why := chooseStep(f)
	if err = j.executeStep(ctx, s, why, f); err != nil &&
		!errors.Is(err, errPending) &&
		(s == stepPrepare || s == stepSwap) &&
		j.hasFailedTooLong() &&
		f.isOldUntouched() &&
		j.note.SwapUntil.Equal(f.note.SwapUntil) {
		return j.recordAbort(f, err.Error())
	}

	return err
}

func (j *job) readFacts(ctx context.Context, t ag.ReplaceTask) (facts, error) {
	f := facts{note: j.note, now: j.now(), cancel: t.Cancel}

	f.role, f.epoch = j.currentRole()
	found, err := j.readDatabases(ctx, t.Source.Database, t.StagedName(), t.KeptName())
	if err != nil {
		return f, err
	}

	f.live = found[0]

	f.staged = found[1]
	f.kept = found[2]
	if t.Live.InGroup && f.live.exists() && !f.live.inGroup && !f.live.hasGUID(j.note.New) {
		f.live.isLeftover, err = j.isLeftover(ctx, f.live.name)
	}

	if err == nil {
		err = j.readScans(ctx, &f.live, &f.staged, &f.kept)
	}

	return f, err
}

// createNote writes the note of a replacement that this server does not know.
func (j *job) createNote(t ag.ReplaceTask, f facts) error {
	from := originOf(t, f.live)
	name := t.Source.Database
	if f.role != rolePrimary || from == originUnknown {
		return j.reportPending("waiting for %s to be the primary, with database %s online", j.Identity.Pod, name)
	}

	n := volume.ReplaceNote{
		Identity: t.Identity,
		Task:     t,
		Restore:  fmt.Sprintf("%s/%d", t.Identity, j.now().UnixNano()),
	}

	n.Task.Allowed = ""
	n.Task.Cancel = false
	if earlier, noted := j.findNote(t.Identity); noted {
		n.Keeps = earlier.Keeps
	}

	switch from {
	case originOld:
		n.Old = f.live.guid
		n.Broker = f.live.broker
	case originSwapped:
		n.Report.Notes = []string{
			"the primary changed during the swap, so " + j.Identity.Pod + " has restored the database again",
		}
	case originJoined:
		n.New = f.live.guid
		n.Opened = true
	case originMayBeOpen:
		n.Ended, n.Failure = j.now(), fmt.Sprintf("the primary changed while the restored database %[1]s was joining "+
			"the group, and %[2]s has no copy of it. "+
			"The former primary may have it, with new commits, so it is not restored again. If that replica has it, "+
			"switch over to it, make the database "+
			"READ_WRITE and add it to the group; otherwise, %[3]s", name, j.Identity.Pod, j.recoveryAdvice(t, f))
	case originOther, originUnknown:
		n.Ended, n.Failure = j.now(), fmt.Sprintf("%s does not have the database %s that the request names, "+
			"or it is not online, so nothing was changed there", j.Identity.Pod, name)
	}

	return j.updateNote(func(note *volume.ReplaceNote) { *note = n })
}

// updateNote returns when a change of the note is on the disk.
func (j *job) updateNote(change func(*volume.ReplaceNote)) error {
	n := j.note
	change(&n)

	if err := j.storeNote(n); err != nil {
		return fmt.Errorf("cannot write to the data volume: %w", err)
	}

	j.note = n

	return nil
}

func (j *job) publishAnswer(a ag.TaskAnswer, needs ag.ReplaceStage) {
	report := j.note.Report
	if a.Restore == nil {
		a.Restore = &backup.RestoreReport{Until: report.Until, Notes: report.Notes}
	}

	a.State = ag.TaskRunning
	a.Replace = &ag.ReplaceReport{Needs: needs, Kept: j.note.Keeps}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.answer = a
}

func (j *job) showStep(format string, args ...any) {
	j.publishAnswer(ag.TaskAnswer{Step: fmt.Sprintf(format, args...)}, "")
}

func (j *job) reportPending(format string, args ...any) error {
	j.showStep(format, args...)
	return errPending
}

func (j *job) requestStage(stage ag.ReplaceStage) error {
	j.publishAnswer(ag.TaskAnswer{Step: "waiting for the operator to record the next step"}, stage)
	return errPending
}

func (j *job) databaseName() string { return j.note.Task.Source.Database }

func (j *job) buildStatements() tsql.Replacement {
	t := j.note.Task
	s := tsql.Replacement{
		Name:   j.databaseName(),
		Staged: t.StagedName(),
		Kept:   t.KeptName(),
		Old:    j.note.Old,
		New:    j.note.New,
		Broker: j.note.Broker,
	}
	if t.Live.InGroup {
		s.Group = j.Config.Group
	}

	return s
}
