//go:build linux

package restore

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// runTrackingPosition calls statement, which restores a backup set. A log-shipping job first saves on the disk which
// set it is applying, and records the new position afterward. After a crash, the database can contain any part of that
// set, so exactly that set must be repeated.
func (j *job) runTrackingPosition(set *chain.Set, statement func() error) error {
	// Only a log-shipping job has a follower.
	if j.follower == nil {
		return statement()
	}

	// Applying is still set if an earlier statement for this set was interrupted.
	isRepetition := j.note.Following.Applying != nil
	if set.Kind != chain.Full && !isRepetition {
		// Another set may not do, as a failover of the source can leave the applied part out of its history.
		next := j.note
		next.Following.Applying = set
		if err := j.saveNote(next); err != nil {
			return err
		}

		j.note = next
	}

	err := statement()
	if err == nil || (isRepetition && mssql.AsError(err).Has(msgLogTooEarly)) {
		// The set was applied, now or just before the interruption.
		j.advancePosition(set)
		return nil
	}

	failure := &stepError{err: err}
	if !isRepetition && failure.isCausedBySet() {
		j.note.Following.Applying = nil // SQL Server has refused the set before any change.
	}

	return err
}

// advancePosition records that the database now contains a backup set. It changes the job's note only in memory, and
// the caller saves the note.
func (j *job) advancePosition(set *chain.Set) {
	position := chain.Position{Last: *set, Base: set.SetGUID}
	// Base identifies the full backup that created the database, so only the first set determines it.
	if previous := j.note.Following.Position; previous != nil {
		position.Base = previous.Base
	}

	j.note.Following.Position = &position
	j.note.Following.Applying = nil
	j.note.Report.Until = set.RestorableUntil()
	j.note.Simple = set.RecoveryModel == chain.Simple
}
