//go:build linux

package local

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// summarizeLag sums up the copies of each connected replica other than the local one. Names of replicas are
// in lower case.
func summarizeLag(copies mssql.Result, connected map[string]bool) lease.LagReading {
	reading := lease.LagReading{Replicas: map[string]lease.ReplicaLag{}}
	for _, row := range copies.All() {
		name := strings.ToLower(row.Text("replica_server_name"))
		reading.Databases = append(reading.Databases, row.Text("database_name"))
		if row.Bool("is_local") || !connected[name] {
			continue
		}

		r := reading.Replicas[name]
		switch sync := mssql.Word(row, "synchronization_state", ag.SyncStates); {
		case sync == ag.SyncNotSynchronizing, row.Bool("is_suspended"): // the lag of a suspended copy is always 0
			r.Stands = true
		case sync == ag.SyncSynchronized:
		case sync != ag.SyncSynchronizing:
			r.Lacks = true
		case row.Null("secondary_lag_seconds"):
			r.Stands = true
		default:
			r.Behind, r.Seconds = true, max(r.Seconds, row.Int("secondary_lag_seconds"))
		}

		reading.Replicas[name] = r
	}

	slices.Sort(reading.Databases)
	reading.Databases = slices.Compact(reading.Databases)

	return reading
}
