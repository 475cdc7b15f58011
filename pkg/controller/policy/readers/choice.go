// Package readers chooses the pods that the read-only Service routes to. It neither reads nor writes objects: the
// caller sets the labels by which the Service selects.
package readers

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ReturnsAfter is how long a secondary must be able to serve reads again before the Service routes to it again.
const ReturnsAfter = 10 * time.Second

// facts holds the inputs of chooseReaders.
type facts struct {
	Replicas []replica
	// FallsBackToPrimary is true if the primary serves reads when no secondary can.
	FallsBackToPrimary bool
	Now                time.Time
}

// replica is the state of one replica that matters for routing reads.
type replica struct {
	Name string
	// Ready is true if the pod is ready and not stopping. Primary and Readable come from its labels; at
	// most one is true.
	Ready, Primary, Readable bool
	Copies                   copyState
	// ServesReads is true if the Service routes to the replica now.
	ServesReads bool
	// ReturnsWhenReady is true if PlanReadiness has taken the replica out of the Service.
	ReturnsWhenReady bool
	// LastUnfitAt is when the replica was last seen unable to serve reads, or zero.
	LastUnfitAt time.Time
}

// copyState is the state of a secondary's databases.
type copyState int

const (
	copiesUnknown copyState = iota // no primary has reported
	copiesCurrent
	copiesStale // a copy does not follow the primary, or is damaged
)

// canServeReads reports whether the replica is a ready, readable secondary with current databases. Without a primary, a
// replica that already serves continues, because no writes occur that it could miss.
func (r replica) canServeReads() bool {
	isCurrent := r.Copies == copiesCurrent || (r.Copies == copiesUnknown && r.ServesReads)
	return r.Ready && r.Readable && isCurrent
}

// chooseReaders returns the replicas that the read-only Service must route to, or nil. It tries three choices in order,
// and takes the first that has a replica.
func chooseReaders(f facts) map[string]bool {
	// A secondary that cannot serve reads is removed at once, and added again only after ReturnsAfter.
	isStable := func(r replica) bool {
		return r.canServeReads() && (r.ServesReads || f.Now.Sub(r.LastUnfitAt) >= ReturnsAfter)
	}
	isFallbackPrimary := func(r replica) bool { return f.FallsBackToPrimary && r.Ready && r.Primary }
	// If no other replica serves, a secondary need not wait for ReturnsAfter.
	isRecovered := replica.canServeReads

	for _, qualifies := range []func(replica) bool{isStable, isFallbackPrimary, isRecovered} {
		chosen := map[string]bool{}
		for _, r := range f.Replicas {
			if qualifies(r) {
				chosen[r.Name] = true
			}
		}

		if len(chosen) > 0 {
			return chosen
		}
	}

	return nil
}

// copyStateOf returns the state of a secondary's databases from the primary's report. It skips a database that is still
// joining, because the others can be read meanwhile. A connected secondary without databases is current.
func copyStateOf(seenByPrimary *ag.Remote, maxLagSeconds *int32) copyState {
	if seenByPrimary == nil {
		return copiesUnknown
	}

	if !seenByPrimary.Connected {
		return copiesStale
	}

	for _, db := range seenByPrimary.Databases {
		receivesLog := !db.Suspended && (db.Sync == ag.SyncSynchronized || db.Sync == ag.SyncSynchronizing)
		lagsTooMuch := maxLagSeconds != nil && (db.LagUnknown || db.LagSeconds > int64(*maxLagSeconds))
		if db.Joined && (!receivesLog || lagsTooMuch) {
			return copiesStale
		}
	}

	return copiesCurrent
}

// hasDamagedCopy reports whether a replica has a database with damaged pages, or one that SQL Server has failed to
// start. The primary may still report that copy as synchronized.
func hasDamagedCopy(observed *ag.Replica) bool {
	hasNotStarted := slices.ContainsFunc(observed.Local.Databases, func(db ag.Database) bool {
		return db.State == ag.DatabaseSuspect || observed.IsPendingWhileConnected(db)
	})

	return hasNotStarted || len(observed.DatabasesWithDamagedPages()) > 0
}
