//go:build linux

package restore

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// stepError is the failure of one step.
type stepError struct {
	index int
	// what names the step and its file.
	what string
	err  error
}

func (e *stepError) Error() string { return "cannot restore " + e.what + ": " + describeError(e.err) }
func (e *stepError) Unwrap() error { return e.err }

// isCausedBySet reports whether the set is to blame, so that another way may lead to the same moment.
func (e *stepError) isCausedBySet() bool {
	return isObjectUnusable(e.err) ||
		slices.ContainsFunc([]int32{
			msgLogTooRecent, msgLogTooEarly, msgOtherFork, msgOtherBase,
		}, mssql.AsError(e.err).Has)
}

// describeError returns the text of an error. Of SQL Server's messages it gives the number of the first: the last one
// only says that the statement has ended.
func describeError(err error) string {
	if e, is := err.(*ag.Error); is && len(e.All) > 0 { //nolint:errorlint // a wrapper has its own text
		return fmt.Sprintf("%s (Msg %d)", e.Message, e.All[0])
	}

	return err.Error()
}

func digestSteps(steps []chain.Step) string {
	sum := sha256.New()
	for i := range steps {
		sum.Write([]byte(steps[i].Set.ID + "\x00"))
	}

	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// stepRunner is one attempt at the RESTORE statements of a job.
type stepRunner struct {
	*job
	conn    mssql.Conn
	steps   []chain.Step
	fetcher *fetcher
	layout  *fileLayout
}

// applySteps applies steps from one on.
func (j *job) applySteps(ctx context.Context, c mssql.Conn, steps []chain.Step, first int) error {
	places, err := newLayout(ctx, c, j.task.Name, j.tag, first > 0 || steps[0].Set.Kind != chain.Full)
	if err != nil {
		return err
	}

	s := stepRunner{
		job:    j,
		conn:   c,
		steps:  steps,
		layout: places,
		fetcher: &fetcher{
			backups:     j.backups,
			disk:        j.deps.Site.Disk,
			folder:      j.spoolFolder(),
			steps:       steps,
			meter:       &j.meter,
			reserved:    j.reservedInSpool,
			pathInSpool: j.pathInSpool,
		},
	}
	if err := s.fetcher.prepareFolder(first); err != nil {
		return fmt.Errorf("cannot prepare the spool: %w", err)
	}

	j.recordBrokerSetting(steps)
	j.meter.startAttempt(j.note.Report, steps, first)
	defer s.fetcher.startDownloads(ctx, first)()

	for i, reached := first, false; i < len(steps) && !reached; i++ {
		reached, err = s.applyStep(ctx, i)
		if i == first && i > 0 && mssql.AsError(err).Has(msgLogTooEarly) {
			err = nil // it was applied just before the interruption
		}

		if err == nil {
			err = s.fetcher.releaseFiles(i)
		}

		if err != nil {
			return &stepError{index: i, what: s.describeStep(i), err: err}
		}

		j.meter.clearRetries()
	}

	j.meter.recordStep(len(steps), false, 0)

	return nil
}

func (s *stepRunner) describeStep(i int) string {
	what := stepName(s.steps, i)
	if files := s.steps[i].Set.Files; len(files) > 0 {
		what += " (" + s.fileName(files[0]) + ")"
	}

	return what
}

// applyStep applies one set. reached is true if the moment lies in it, so that no later log may follow.
func (s *stepRunner) applyStep(ctx context.Context, i int) (reached bool, err error) {
	step := &s.steps[i]
	s.meter.recordStep(i, false, 0)

	devices, err := s.fetcher.awaitFiles(ctx, i)
	if err != nil {
		return false, err
	}

	s.meter.recordStep(i, true, 0)
	err = s.runVetted(ctx, &step.Set, devices, func() (err error) {
		reached, err = s.sendRestore(ctx, i, devices)
		return err
	})

	return reached, err
}

// sendRestore sends the statement of a step.
func (s *stepRunner) sendRestore(ctx context.Context, i int, devices []string) (reached bool, err error) {
	step := &s.steps[i]

	moves, bytes, err := s.layout.planMoves(ctx, s.conn, devices, &step.Set)
	creates := step.Set.Kind == chain.Full
	if err == nil && creates {
		err = s.claimFiles(ctx, moves, bytes)
	}

	if err != nil {
		return false, err
	}

	answer := restoreListener{onPercent: func(percent int) { s.meter.recordStep(i, true, percent) }}

	batch := tsql.Restore(tsql.RestoreStep{
		Database:  s.task.Name,
		FirstFile: firstFile(s.note),
		Devices:   devices,
		Creates:   creates,
		Log:       step.Set.Kind == chain.Log,
		Moves:     moves,
		StopAt:    step.StopAt,
		Position:  step.Set.Position,
	})
	err = s.runTrackingPosition(&step.Set, func() error { return answer.run(ctx, s.conn, batch) })
	switch {
	case err != nil:
		return false, err
	case step.Set.Kind != chain.Log:
		s.reservedSpace.Store(nil)
		s.note.DataSteps = i + 1

		return false, s.saveNote(s.note)
	case step.StopAt == "" || answer.needsNext || i == len(s.steps)-1:
		return false, nil
	}

	// A missing message alone must not end a restore early.
	d, err := findCreatedDatabase(ctx, s.conn, s.note)

	return d != nil && d.redoStart.Less(step.Set.LastLSN), err
}

// claimFiles checks the space again, now that the sizes of the files are known, and writes the note that makes
// the database ours.
func (s *stepRunner) claimFiles(ctx context.Context, moves []tsql.Move, bytes spool.Need) error {
	if len(moves) == 0 {
		return errors.New("the backup lists no files")
	}

	target, err := s.readTargetSpace(s.task.Identity)
	if err != nil {
		return err
	}

	if lacks := target.spaceObstacles(bytes); s.awaitGrowth(ctx, lacks) {
		return s.claimFiles(ctx, moves, bytes)
	} else if len(lacks) > 0 {
		return errors.New(refusal(lacks).Error())
	}

	s.note.Files = nil
	for _, m := range moves {
		s.note.Files = append(s.note.Files, m.Path)
	}

	return s.saveNote(s.note)
}
