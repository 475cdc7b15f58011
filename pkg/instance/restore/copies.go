//go:build linux

package restore

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// A restore with the outcome Copy can be continued or undone after it has finished, because its database
// is still RESTORING.

// Copy is the database of such a restore.
type Copy struct {
	Exists, Grouped bool
	// Reached is where its next log must continue.
	Reached chain.LSN
}

// Copy reads the database that a restore has created.
func (r *Restorer) Copy(ctx context.Context, conn mssql.Conn, identity string) (Copy, error) {
	note, _ := r.findNote(identity)

	db, err := findCreatedDatabase(ctx, conn, note)
	if db == nil {
		return Copy{}, err
	}

	return Copy{Exists: true, Grouped: db.isGrouped, Reached: db.redoStart}, err
}

// LastRestorableLSN returns the last LSN to which the server's own archive restores a database. If there is no way, the
// error is an archive.PlanError. If a secondary would refuse a backup on the way, it wraps an archive.UnprovenError.
func (r *Restorer) LastRestorableLSN(ctx context.Context, source backup.Source) (chain.LSN, error) {
	backups, err := r.openBackups(ctx, source, ag.RestoreCopy)
	if err != nil {
		return chain.LSN{}, err
	}

	plan, err := backups.Plan(ctx, time.Time{}, nil)
	if err != nil {
		return chain.LSN{}, err
	}

	return plan.Steps[len(plan.Steps)-1].Set.LastLSN, nil
}

// planAlongLogs returns a plan that continues a secondary's copy with log backups, skipping newer full and differential
// backups. It returns newest, with which the copy starts again, only if a gap in the log chain or an unauthenticated
// backup separates the copy from the log backups of newest.
func (j *job) planAlongLogs(ctx context.Context, newest archive.Plan) (plan archive.Plan, err error) {
	plan = newest
	avoided := slices.Clone(j.refusedSets)
	for err == nil && !j.beginsWithAppliedSets(plan.Steps) {
		lastDataSet := plan.Steps[countDataSteps(plan.Steps)-1].Set
		avoided = append(avoided, lastDataSet.ID)
		plan, err = j.backups.Plan(ctx, time.Time{}, avoided)
	}

	if isUnproven(err) {
		return newest, nil
	}

	last := newest.Steps[len(newest.Steps)-1].Set

	_, noPlan := errors.AsType[*archive.PlanError](err)
	endsAtGap := err == nil && last.Kind == chain.Log && plan.Until.Before(last.Start)
	if noPlan || endsAtGap {
		return newest, nil
	}

	return plan, err
}

// Reopen makes a finished copy unfinished, so that its task applies the log backups that the store has got since.
func (r *Restorer) Reopen(identity string) error {
	note, noted := r.findNote(identity)
	isCopy := noted && note.Outcome == ag.RestoreCopy
	if !isCopy || note.Failure != nil || r.isActive(identity) {
		return nil //nolint:nilerr // the answer to the task has the failure
	}

	note.Complete = false
	note.Ended = time.Time{}
	note.Report.Finished = time.Time{}
	note.Tries = 0
	r.forgetEndedJob(identity)

	return r.saveNote(note)
}

// Release forgets a restore, and leaves its database as it is. done is false while the restore is running.
func (r *Restorer) Release(identity string) (done bool, err error) {
	if r.isActive(identity) {
		return false, nil
	}

	r.forgetEndedJob(identity)

	return true, r.deleteNote(identity)
}

// Discard drops a copy that has not joined a group, finished or not, and forgets its restore. Call it until it is done.
func (r *Restorer) Discard(identity string) (done bool, err error) {
	if note, noted := r.findNote(identity); (!noted || note.Failure != nil) && !r.isActive(identity) {
		return r.Release(identity)
	}

	if err = r.Reopen(identity); err == nil {
		r.Ask(ag.RestoreTask{Identity: identity, Cancel: true})
	}

	return false, err
}

// forgetEndedJob forgets the answer of a job that has ended.
func (r *Restorer) forgetEndedJob(identity string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if e := r.entries[identity]; e != nil && !e.ended.IsZero() {
		delete(r.entries, identity)
	}
}
