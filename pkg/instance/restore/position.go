//go:build linux

package restore

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// runTrackingPosition runs the statement that restores a set, and updates the position of a job that follows.
//
// Such a job first saves in its note which set it is applying. After a crash the database can contain any part of that
// set, and a later failover of the source can leave that part out of the source's history.
func (j *job) runTrackingPosition(set *chain.Set, statement func() error) error {
	if j.follower == nil {
		return statement()
	}

	isRepetition := j.note.Following.Applying != nil
	if set.Kind != chain.Full && !isRepetition {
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

// advancePosition notes in memory that the database contains a set.
func (j *job) advancePosition(set *chain.Set) {
	at := chain.Position{Last: *set, Base: set.SetGUID}
	if was := j.note.Following.Position; was != nil {
		at.Base = was.Base
	}

	j.note.Following.Position = &at
	j.note.Following.Applying = nil
	j.note.Report.Until = set.Reach()
	j.note.Simple = set.RecoveryModel == chain.Simple
}
