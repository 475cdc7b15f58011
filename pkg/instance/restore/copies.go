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
func (r *Restorer) Copy(ctx context.Context, c mssql.Conn, identity string) (Copy, error) {
	n, _ := r.findNote(identity)

	d, err := findCreatedDatabase(ctx, c, n)
	if d == nil {
		return Copy{}, err
	}

	return Copy{Exists: true, Grouped: d.isGrouped, Reached: d.redoStart}, err
}

// Reaches returns the last LSN to which the server's own archive restores a database. If there is no way, the error is
// an archive.PlanError. If a secondary would refuse a backup on the way, it wraps an archive.UnprovenError.
func (r *Restorer) Reaches(ctx context.Context, source backup.Source) (chain.LSN, error) {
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

// planAlongLogs continues a copy past newer full and differential backups. It keeps the newest plan, with which the
// copy starts again, only if a hole or an unproven backup separates the copy from that plan's log backups.
func (j *job) planAlongLogs(ctx context.Context, newest archive.Plan) (plan archive.Plan, err error) {
	plan = newest
	avoided := slices.Clone(j.refusedSets)
	for err == nil && !j.beginsWithAppliedSets(plan.Steps) {
		avoided = append(avoided, plan.Steps[countDataSteps(plan.Steps)-1].Set.ID)
		plan, err = j.backups.Plan(ctx, time.Time{}, avoided)
	}

	if isUnproven(err) {
		return newest, nil
	}

	last := newest.Steps[len(newest.Steps)-1].Set
	if _, noWay := errors.AsType[*archive.PlanError](err); noWay ||
		(err == nil && last.Kind == chain.Log && plan.Until.Before(last.Start)) {
		return newest, nil
	}

	return plan, err
}

// Reopen makes a finished copy unfinished, so that its task applies the log backups that the store has got since.
func (r *Restorer) Reopen(identity string) error {
	n, noted := r.findNote(identity)
	if !noted || n.Outcome != ag.RestoreCopy || n.Failure != nil || r.isActive(identity) {
		return nil //nolint:nilerr // the answer to the task has the failure
	}

	n.Complete = false
	n.Ended = time.Time{}
	n.Report.Finished = time.Time{}
	n.Tries = 0
	r.forgetEndedJob(identity)

	return r.saveNote(n)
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
	if n, noted := r.findNote(identity); (!noted || n.Failure != nil) && !r.isActive(identity) {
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
