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
	// NextLSN is where its next log must continue.
	NextLSN chain.LSN
}

// Copy returns the state of the database that the restore with this identity has created. The result is the zero value
// if there is no such database.
func (r *Restorer) Copy(ctx context.Context, conn mssql.Conn, identity string) (Copy, error) {
	note, _ := r.findNote(identity)

	db, err := findCreatedDatabase(ctx, conn, note)
	if db == nil {
		return Copy{}, err
	}

	return Copy{Exists: true, Grouped: db.isGrouped, NextLSN: db.redoStart}, err
}

// LastRestorableLSN returns the last LSN to which a secondary can restore a database from the server's own archive. If
// no chain of backups exists, the error is an archive.PlanError. If a backup in the chain cannot be authenticated, the
// error wraps an archive.UnprovenError.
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

// planAlongLogs returns a plan that continues a secondary's partly restored copy with log backups, so that its work is
// not lost. newestPlan is the archive's plan for the latest time, which can begin with a newer full or differential
// backup. It is the fallback if log backups cannot continue the copy.
func (j *job) planAlongLogs(ctx context.Context, newestPlan archive.Plan) (plan archive.Plan, err error) {
	plan = newestPlan
	avoidedSetIDs := slices.Clone(j.refusedSets)
	// Exclude one full or differential backup after another, until the plan begins with the sets that the copy has.
	for err == nil && !j.beginsWithAppliedSets(plan.Steps) {
		lastDataSet := plan.Steps[countDataSteps(plan.Steps)-1].Set
		avoidedSetIDs = append(avoidedSetIDs, lastDataSet.ID)
		plan, err = j.backups.Plan(ctx, time.Time{}, avoidedSetIDs)
	}

	// The older plan needs a set that anyone with access to the store can have written.
	if isUnauthenticated(err) {
		return newestPlan, nil
	}

	// Fall back too if there is no such plan, or if a gap in the log chain ends it before the newest log backup.
	newestSet := newestPlan.Steps[len(newestPlan.Steps)-1].Set

	_, noPlan := errors.AsType[*archive.PlanError](err)
	endsAtGap := err == nil && newestSet.Kind == chain.Log && plan.Until.Before(newestSet.Start)
	if noPlan || endsAtGap {
		return newestPlan, nil
	}

	return plan, err
}

// Reopen marks the finished restore of a secondary's copy as unfinished. The next [Restorer.Ask] then applies the log
// backups that have reached the store since. Reopen does nothing for another kind of restore, or for one that is
// running or has failed.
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

// Release forgets a restore: it removes its job and its stored record, and leaves its database as it is. While the
// restore is running, Release does nothing and done is false.
func (r *Restorer) Release(identity string) (done bool, err error) {
	if r.isActive(identity) {
		return false, nil
	}

	r.forgetEndedJob(identity)

	return true, r.deleteNote(identity)
}

// Discard drops a secondary's copy that has not joined the group, and forgets its restore. That happens in the
// background, so call Discard until done is true.
func (r *Restorer) Discard(identity string) (done bool, err error) {
	// The note is the stored record of the restore. A failed restore has already cleaned up after itself.
	note, noted := r.findNote(identity)
	nothingToDrop := !noted || note.Failure != nil
	if nothingToDrop && !r.isActive(identity) {
		return r.Release(identity)
	}

	// Only an unfinished restore can be canceled, and the cancellation drops its database.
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
