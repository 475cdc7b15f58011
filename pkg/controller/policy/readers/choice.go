// Package readers chooses the pods that the read-only Service routes to. It neither reads nor writes objects: the
// caller sets the labels by which the Service selects.
package readers

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ReturnsAfter is how long a secondary must be able to serve reads again before the Service routes to it again.
const ReturnsAfter = 10 * time.Second

// facts holds the inputs of choose.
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

// canServeReads reports whether the replica is a secondary that can serve reads. Without a primary, a replica that already serves
// continues, because no writes occur that it could miss.
func (r replica) canServeReads() bool {
	return r.Ready && r.Readable && (r.Copies == copiesCurrent || (r.Copies == copiesUnknown && r.Serves))
}

// chooseReaders returns the replicas that the read-only Service must route to. A secondary that becomes unfit is removed at
// once. It is added again after ReturnsAfter, or earlier if no other replica serves. Without a limit on the lag, stale
// secondaries are the last resort, as in release 0.1.0.
func chooseReaders(f facts) map[string]bool {
	fit := func(r replica) bool { return r.canServeReads() }
	for _, choice := range []struct {
		allowed bool
		take    func(replica) bool
	}{
		{
			allowed: true,
			take:    func(r replica) bool { return r.canServeReads() && (r.Serves || f.Now.Sub(r.Unfit) >= ReturnsAfter) },
		},
		{allowed: f.Fallback, take: func(r replica) bool { return r.Ready && r.Primary }},
		{allowed: true, take: fit},
		{allowed: !f.Limited, take: func(r replica) bool { return r.Ready && r.Readable }},
	} {
		chosen := map[string]bool{}
		for _, r := range f.Replicas {
			if choice.allowed && choice.take(r) {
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

	for _, d := range remote.Databases {
		moves := !d.Suspended && (d.Sync == ag.SyncSynchronized || d.Sync == ag.SyncSynchronizing)
		late := maxLag != nil && (d.LagUnknown || d.LagSeconds > int64(*maxLag))
		if d.Joined && (!moves || late) {
			return copiesStale
		}
	}

	return copiesCurrent
}
