//go:build linux

package restore

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// runTrackingPosition runs the statement for a set. For a job that follows, the set is on the disk first: after a crash
// the database can contain any part of it, and a later failover of the source can leave that part behind.
func (j *job) runTrackingPosition(set *chain.Set, statement func() error) error {
	if j.follower == nil {
		return statement()
	}

	f := &j.note.Following
	repeated := f.Applying != nil
	if set.Kind != chain.Full && !repeated {
		next := j.note
		next.Following.Applying = set
		if err := j.saveNote(next); err != nil {
			return err
		}

		j.note = next
	}

	err := statement()
	switch {
	case err == nil, repeated && mssql.AsError(err).Has(msgLogTooEarly):
		j.advancePosition(set)
		return nil
	case !repeated && (&stepError{err: err}).isCausedBySet():
		f.Applying = nil // SQL Server has refused the set before any change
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
