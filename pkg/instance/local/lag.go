//go:build linux

package local

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// summarizeLag returns how far each connected replica, other than the local one, is behind. copies has a row for each
// database on each replica. Names of replicas are in lower case, in connected and in the result.
func summarizeLag(copies mssql.Result, connected map[string]bool) lease.LagReading {
	reading := lease.LagReading{Replicas: map[string]lease.ReplicaLag{}}
	for _, row := range copies.All() {
		replica := strings.ToLower(row.Text("replica_server_name"))
		reading.Databases = append(reading.Databases, row.Text("database_name"))

		if row.Bool("is_local") || !connected[replica] {
			continue
		}

		lag := reading.Replicas[replica]
		syncState := mssql.EnumValue(row, "synchronization_state", ag.SyncStates)

		switch {
		case syncState == ag.SyncNotSynchronizing, row.Bool("is_suspended"):
			// The copy stands still, and its lag is unknown: the server reports 0 for a suspended copy.
			lag.ReceivesNoChanges = true
		case syncState == ag.SyncSynchronized: // The copy has no lag.
		case syncState != ag.SyncSynchronizing:
			// The replica lacks a usable copy: newer transaction log alone cannot bring this one up to date.
			lag.LacksDatabase = true
		case row.Null("secondary_lag_seconds"): // The lag is unknown here too.
			lag.ReceivesNoChanges = true
		default:
			lag.Behind = true
			lag.Seconds = max(lag.Seconds, row.Int("secondary_lag_seconds"))
		}

		reading.Replicas[replica] = lag
	}

	slices.Sort(reading.Databases)
	reading.Databases = slices.Compact(reading.Databases)

	return reading
}
