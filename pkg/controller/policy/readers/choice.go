// Package readers chooses the pods that the read-only Service routes to. It neither reads nor writes objects: the
// caller sets the labels by which the Service selects.
package readers

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ReturnsAfter is how long a secondary must be able to serve reads again before the Service routes to it again.
const ReturnsAfter = 10 * time.Second

// facts holds the inputs of chooseReaders.
type facts struct {
	Replicas []replica
	// Fallback is true if the primary serves reads when no secondary can.
	Fallback bool
	// Limited is true if the spec sets maxLagSeconds.
	Limited bool
	Now     time.Time
}

// replica is the state of one replica that matters for routing reads.
type replica struct {
	Name string
	// Ready is true if the pod is ready and not stopping. Primary and Readable come from its labels; at
	// most one is true.
	Ready, Primary, Readable bool
	Copies                   copyState
	// Serves is true if the Service routes to the replica now.
	Serves bool
	// Unfit is when the replica was last seen unable to serve reads, or zero.
	Unfit time.Time
}

// copyState is the state of a secondary's databases, as the primary reports it.
type copyState int

const (
	copiesUnknown copyState = iota // no primary has reported
	copiesCurrent
	copiesStale
)

// canServeReads reports whether the replica is a ready, readable secondary with current databases. Without a primary, a
// replica that already serves continues, because no writes occur that it could miss.
func (r replica) canServeReads() bool {
	isCurrent := r.Copies == copiesCurrent || (r.Copies == copiesUnknown && r.Serves)
	return r.Ready && r.Readable && isCurrent
}

// chooseReaders returns the replicas that the read-only Service must route to, or nil. It tries four choices in order,
// and takes the first that has a replica.
func chooseReaders(f facts) map[string]bool {
	// A secondary that cannot serve reads is removed at once, and added again only after ReturnsAfter.
	isStable := func(r replica) bool { return r.canServeReads() && (r.Serves || f.Now.Sub(r.Unfit) >= ReturnsAfter) }
	isFallbackPrimary := func(r replica) bool { return f.Fallback && r.Ready && r.Primary }
	// If no other replica serves, a secondary need not wait for ReturnsAfter.
	isRecovered := replica.canServeReads
	// Without a limit on the lag, secondaries that are behind are the last resort, as in release 0.1.0.
	isLastResort := func(r replica) bool { return !f.Limited && r.Ready && r.Readable }

	for _, qualifies := range []func(replica) bool{isStable, isFallbackPrimary, isRecovered, isLastResort} {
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

// copiesOf returns the state of a secondary's databases from the primary's report. It skips a database that is still
// joining, because the others can be read meanwhile. A connected secondary without databases is current.
func copiesOf(remote *ag.Remote, maxLag *int32) copyState {
	if remote == nil {
		return copiesUnknown
	}

	if !remote.Connected {
		return copiesStale
	}

	for _, db := range remote.Databases {
		receivesLog := !db.Suspended && (db.Sync == ag.SyncSynchronized || db.Sync == ag.SyncSynchronizing)
		lagsTooMuch := maxLag != nil && (db.LagUnknown || db.LagSeconds > int64(*maxLag))
		if db.Joined && (!receivesLog || lagsTooMuch) {
			return copiesStale
		}
	}

	return copiesCurrent
}
