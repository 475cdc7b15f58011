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

// isCausedBySet reports whether the backup set is unusable or does not fit the database. Other sets may then lead to
// the same point in time.
func (e *stepError) isCausedBySet() bool {
	doesNotFit := []int32{msgLogTooRecent, msgLogTooEarly, msgOtherFork, msgOtherBase}

	return isObjectUnusable(e.err) || slices.ContainsFunc(doesNotFit, mssql.AsError(e.err).Has)
}

// asBadSetError returns the stepError in err if the step's backup set has caused it, or nil.
func asBadSetError(err error) *stepError {
	if failure, ok := errors.AsType[*stepError](err); ok && failure.isCausedBySet() {
		return failure
	}

	return nil
}

// describeError returns the text of an error. For an error of SQL Server it appends the number of the first message,
// because the last message only says that the statement has ended.
func describeError(err error) string {
	sqlErr, isSQLError := err.(*ag.Error) //nolint:errorlint // a wrapper has its own text
	if isSQLError && len(sqlErr.All) > 0 {
		return fmt.Sprintf("%s (Msg %d)", sqlErr.Message, sqlErr.All[0])
	}

	return err.Error()
}

// digestSteps returns a hash of the IDs of the steps' sets, by which a later plan is compared with this one.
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

// applySteps downloads and restores the backups in steps, beginning at the index firstStep. Downloads run ahead in the
// background, and each step's files are deleted once it is applied. The failure of a step is a *stepError.
func (j *job) applySteps(ctx context.Context, conn mssql.Conn, steps []chain.Step, firstStep int) error {
	// Only an attempt that begins with the full backup creates the database.
	databaseExists := firstStep > 0 || steps[0].Set.Kind != chain.Full

	layout, err := newLayout(ctx, conn, j.task.Name, j.tag, databaseExists)
	if err != nil {
		return err
	}

	runner := stepRunner{
		job:    j,
		conn:   conn,
		steps:  steps,
		layout: layout,
		fetcher: &fetcher{
			backups:       j.backups,
			disk:          j.deps.Site.Disk,
			folder:        j.spoolFolder(),
			steps:         steps,
			meter:         &j.meter,
			reservedBytes: j.reservedInSpool,
			pathInSpool:   j.pathInSpool,
		},
	}
	if err := runner.fetcher.prepareFolder(firstStep); err != nil {
		return fmt.Errorf("cannot prepare the spool: %w", err)
	}

	j.recordBrokerSetting(steps)
	j.meter.startAttempt(j.note.Report, steps, firstStep)

	stopDownloads := runner.fetcher.startDownloads(ctx, firstStep)
	defer stopDownloads()

	for i := firstStep; i < len(steps); i++ {
		reachedStopAt, err := runner.applyStep(ctx, i)

		isResuming := i == firstStep && i > 0
		if isResuming && mssql.AsError(err).Has(msgLogTooEarly) {
			// SQL Server says that the database is already past this log backup.
			err = nil // The set was applied just before the interruption.
		}

		if err == nil {
			err = runner.fetcher.releaseFiles(i)
		}

		if err != nil {
			return &stepError{index: i, what: runner.describeStep(i), err: err}
		}

		j.meter.clearRetries()

		// The database has reached the requested time, so later log backups must not be applied.
		if reachedStopAt {
			break
		}
	}

	// An index past the last step shows all steps as done.
	j.meter.recordStep(len(steps), phaseDownloading, 0)

	return nil
}

// describeStep names step i and its first file for an error message, as in "the full backup (shop.bak)".
func (s *stepRunner) describeStep(i int) string {
	what := stepName(s.steps, i)
	if files := s.steps[i].Set.Files; len(files) > 0 {
		what += " (" + s.fileName(files[0]) + ")"
	}

	return what
}

// applyStep waits for the files of step i and restores them. reachedStopAt is true if the requested point in time lies
// in that step, so that no later log backup may follow.
func (s *stepRunner) applyStep(ctx context.Context, i int) (reachedStopAt bool, err error) {
	step := &s.steps[i]
	s.meter.recordStep(i, phaseDownloading, 0)

	devices, err := s.fetcher.awaitFiles(ctx, i)
	if err != nil {
		return false, err
	}

	s.meter.recordStep(i, phaseApplying, 0)
	err = s.runVerifiedIfForeign(ctx, &step.Set, devices, func() (err error) {
		reachedStopAt, err = s.sendRestore(ctx, i, devices)
		return err
	})

	return reachedStopAt, err
}

// sendRestore sends the RESTORE statement of step i. devices has the paths of its backup files. reachedStopAt is true
// if the database has stopped at the requested time (STOPAT), so that the caller must skip the remaining steps.
func (s *stepRunner) sendRestore(ctx context.Context, i int, devices []string) (reachedStopAt bool, err error) {
	step := &s.steps[i]

	// Choose the paths of the database files that this backup adds.
	moves, bytes, err := s.layout.planMoves(ctx, s.conn, devices, &step.Set)
	if err != nil {
		return false, err
	}

	createsDatabase := step.Set.Kind == chain.Full
	if createsDatabase {
		if err := s.claimFiles(ctx, moves, bytes); err != nil {
			return false, err
		}
	}

	listener := restoreListener{onPercent: func(percent int) { s.meter.recordStep(i, phaseApplying, percent) }}
	batch := tsql.Restore(tsql.RestoreStep{
		Database:  s.task.Name,
		FirstFile: primaryFileName(s.note),
		Devices:   devices,
		Creates:   createsDatabase,
		Log:       step.Set.Kind == chain.Log,
		Moves:     moves,
		StopAt:    step.StopAt,
		Position:  step.Set.Position,
	})

	err = s.runTrackingPosition(&step.Set, func() error { return listener.run(ctx, s.conn, batch) })
	switch {
	case err != nil:
		return false, err
	case step.Set.Kind != chain.Log:
		s.reservedSpace.Store(nil) // The database's files exist now.
		// The note, the job's record on the disk, counts full and differential backups for a later resume.
		s.note.DataSteps = i + 1

		return false, s.saveNote(s.note)
	case step.StopAt == "" || listener.needsNextLog || i == len(s.steps)-1:
		// There is no time to stop at, or that time lies in a later backup, or no step is left to skip.
		return false, nil
	}

	// SQL Server has not asked for the next log backup. A missing message alone must not end a restore early, so the
	// database's LSN must confirm that it stopped inside this backup.
	db, err := findCreatedDatabase(ctx, s.conn, s.note)

	return db != nil && db.redoStart.Less(step.Set.LastLSN), err
}

// claimFiles checks the space again, now that the sizes of the database's files are known. Then it saves their paths in
// the note, the job's record on the disk. Later statements recognize the job's database by those paths.
func (s *stepRunner) claimFiles(ctx context.Context, moves []tsql.Move, bytes spool.Need) error {
	if len(moves) == 0 {
		return errors.New("the backup lists no files")
	}

	target, err := s.readTargetSpace(s.task.Identity)
	if err != nil {
		return err
	}

	obstacles := target.spaceObstacles(bytes)
	if s.awaitGrowth(ctx, obstacles) {
		// The job has waited for larger volumes, so check again.
		return s.claimFiles(ctx, moves, bytes)
	}

	if len(obstacles) > 0 {
		// The restore has started, so this is a failure and not a refusal.
		return errors.New(refusal(obstacles).Error())
	}

	s.note.Files = nil
	for _, move := range moves {
		s.note.Files = append(s.note.Files, move.Path)
	}

	return s.saveNote(s.note)
}
