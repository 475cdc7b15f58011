package rules

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Opened is what a new primary shows of a database before it takes a backup. Family and Fork are empty
// until it is open.
type Opened struct {
	Name, Family, Fork string
	// Recovery is recovery_lsn, which a real primary was seen to leave empty. NextLogBackupLSN is where the next
	// log backup begins.
	Recovery, NextLog chain.LSN
}

// Origin is what is proven about the log with which a new primary began.
type Origin struct {
	// Received returns an LSN up to which the new primary had the previous primary's log before its promotion, or zero.
	// It can be nil.
	Received func(database string) chain.LSN
	// WasPrimaryBefore is true if the new primary was also the previous one.
	WasPrimaryBefore bool
	// PreviousDatabases are the databases of the previous term, in a group without a Lease.
	PreviousDatabases []chain.TermDatabase
}

// Forked reports whether a database is on another recovery fork than under the previous primary, as after a forced
// failover.
func (o Origin) Forked(db Opened) bool {
	return slices.ContainsFunc(o.PreviousDatabases, func(previous chain.TermDatabase) bool {
		return previous.Database == db.Name && previous.Family == db.Family && previous.Fork != db.Fork
	})
}

// Databases returns, for each database, the LSN at which the new primary took over. The archive stores these entries in
// its record of the primary's term. An LSN is zero if nothing proves it.
func (o Origin) Databases(opened []Opened) []chain.TermDatabase {
	var entries []chain.TermDatabase
	for _, db := range opened {
		var start chain.LSN

		switch {
		// This is how far the new primary had received the previous primary's log.
		case o.Received != nil:
			start = o.Received(db.Name)
		case o.PreviousDatabases == nil: // Only a group without a Lease has PreviousDatabases.
			// recovery_lsn refers to the previous primary. It is not used without a Lease, because there the archive's
			// last term need not be that of the previous primary.
			start = db.Recovery
		}

		// The start of the next log backup proves nothing alone: other software can have moved it since the promotion,
		// to where an abandoned log happens to end. It counts if no log was abandoned, or if SQL Server tells the two
		// histories apart by their forks.
		if (o.WasPrimaryBefore || o.Forked(db)) && start.Less(db.NextLog) {
			start = db.NextLog
		}

		entry := chain.TermDatabase{Database: db.Name, Family: db.Family, Fork: db.Fork, StartLSN: start}
		entries = append(entries, entry)
	}

	return entries
}
