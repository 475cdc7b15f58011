package observe

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// remoteView is what one server says about the other replicas of its configuration.
type remoteView struct {
	servers []string
	remotes []ag.Remote
}

func (v remoteView) findRemote(server string) (ag.Remote, bool) {
	for i, s := range v.servers {
		if isSameServer(s, server) {
			return v.remotes[i], true
		}
	}

	return ag.Remote{}, false
}

// noLeaseTicks is what write_lease_remaining_ticks shows without an external lease (FG 3.4).
const noLeaseTicks = 1<<63 - 1

// Numbers of columns that have only one value of interest.
const (
	clusterExternal = 2 // cluster_type
	allowIntent     = 1 // secondary_role_allow_connections; 0 is NO and 2 is ALL
	recoveryFull    = 1 // recovery_model
)

// parseObservation reads the result sets of tsql.Observe or tsql.ObserveRole.
func parseObservation(results []mssql.Result, self string) (ag.Local, remoteView) {
	l := ag.Local{Reach: ag.ReachOK, Role: ag.RoleNone, Endpoint: ag.EndpointMissing}
	hidden := false
	for _, row := range results[0].All() {
		l.ServerName = row.Text("server_name")
		l.Version = row.Text("product_version")
		l.At = row.Time(tsql.ServerTimeColumn)
		l.HADR = row.Bool("hadr_enabled")
		l.Express = row.Int("engine_edition") == 4
		l.CommitWait = time.Duration(row.Int("commit_wait_ms")) * time.Millisecond
		l.LockWait = time.Duration(row.Int("lock_wait_ms")) * time.Millisecond
		l.FailoverWaits = time.Duration(row.Int("alter_ms"))*time.Millisecond >= ag.LongAlter
		hidden = row.Int("hidden") > 0
	}

	for _, row := range results[1].All() {
		l.GroupID = row.Text("group_id")
		l.ReplicaID = row.Text("replica_id")
		l.External = row.Int("cluster_type") == clusterExternal
		l.Role = mssql.Word(row, "role", ag.Roles)
		l.OperationalState = mssql.Word(row, "operational_state", ag.OperationalStates)
		l.PrimaryName = row.Text("primary_replica")

		l.Sequence = row.Int("sequence_number")
		l.RequiredToCommit = int32(row.Int("required_to_commit"))
		if ticks := row.Int("lease_ticks"); !row.Null("lease_ticks") && ticks != noLeaseTicks {
			l.LeaseEnabled = true
			// FG 11 no. 5: for people, nothing is decided by it
			l.LeaseRemaining = time.Duration(max(ticks, 0)) * time.Millisecond
		}

		if !row.Null("commit_pending_seconds") {
			// A commit that began in this very second is pending too.
			l.CommitPendingFor = max(time.Duration(row.Int("commit_pending_seconds"))*time.Second, time.Millisecond)
		}
	}

	l.FailoverWaits = l.FailoverWaits && l.Role != ag.RolePrimary
	if l.Role == ag.RoleNone && hidden {
		l.Reach = ag.ReachForbidden
		l.Role = ag.RoleUnknown
		l.Err = &ag.Error{
			Kind:    ag.ErrLogin,
			Message: "the login may not see the availability group: it needs VIEW ANY DEFINITION",
		}
	}

	if len(results) == tsql.ObserveRoleSets {
		return l, remoteView{}
	}

	v := parseReplicas(results[2], &l)
	parseCopies(results[3], self, &l, &v)

	forks := parseUserDatabases(results[4], &l)
	for i := range l.Databases {
		d := &l.Databases[i]
		// Servers with a binary collation tell databases apart that are one elsewhere.
		at := slices.IndexFunc(forks, func(f databaseDetails) bool { return f.name == d.Name })
		if at < 0 {
			at = slices.IndexFunc(forks, func(f databaseDetails) bool { return strings.EqualFold(f.name, d.Name) })
		}

		if at < 0 {
			continue
		}

		l.UserDatabases[at].Name = d.Name // as the group spells it, on every replica

		d.RecoveryFork = forks[at].recoveryFork
		d.BackedUpLSN = forks[at].backedUpLSN
		if d.State == ag.DatabaseUnknown {
			d.State = forks[at].state
		}
	}

	for _, row := range results[5].All() {
		l.EndpointName = row.Text("name")
		l.Endpoint = mssql.Word(row, "state", ag.EndpointStates)
		l.EndpointCertificate = row.Text("certificate")
		l.EndpointCertExpiry = row.Time("expiry_date")
	}

	parseSeeding(results[6], &v)

	return l, v
}

func parseReplicas(r mssql.Result, l *ag.Local) remoteView {
	var v remoteView
	for _, row := range r.All() {
		server := row.Text("replica_server_name")
		l.Configured = append(l.Configured, ag.ConfiguredReplica{
			Server:     server,
			Mode:       mssql.Word(row, "availability_mode", ag.Modes),
			URL:        row.Text("endpoint_url"),
			Readable:   row.Int("secondary_allow") >= allowIntent,
			IntentOnly: row.Int("secondary_allow") == allowIntent,
		})
		if row.Bool("is_local") {
			continue
		}

		v.servers = append(v.servers, server)
		v.remotes = append(v.remotes, ag.Remote{
			Connected:        row.Bool("connected_state"),
			Role:             mssql.Word(row, "role", ag.Roles),
			Health:           mssql.Word(row, "synchronization_health", ag.Healths),
			LastConnectError: int32(row.Int("last_connect_error_number")),
			LastConnectText:  row.Text("last_connect_error_description"),
		})
	}

	return v
}

func parseCopies(r mssql.Result, self string, l *ag.Local, v *remoteView) {
	for _, row := range r.All() {
		d := ag.Database{
			Name:  row.Text("database_name"),
			State: mssql.Word(row, "database_state", ag.DatabaseStates),
			Sync:  mssql.Word(row, "synchronization_state", ag.SyncStates),
			Joined: row.Bool("is_database_joined") ||
				(row.Null("is_database_joined") && !row.Null("synchronization_state")),
			FailoverReady: row.Bool("is_failover_ready"),
			Suspended:     row.Bool("is_suspended"),
			SuspendReason: mssql.Word(row, "suspend_reason", ag.SuspendReasons),
			HardenedLSN:   row.Text("hardened_lsn"),
			SendQueueKB:   row.Int("log_send_queue_size"),
			RedoQueueKB:   row.Int("redo_queue_size"),
			RedoRateKB:    row.Int("redo_rate"),
			RedoUnknown:   row.Null("redo_queue_size"),
			LagSeconds:    row.Int("secondary_lag_seconds"),
		}
		// A server says 0 of a suspended copy, however far it is behind.
		moves := d.Sync == ag.SyncSynchronized || d.Sync == ag.SyncSynchronizing
		d.LagUnknown = row.Null("secondary_lag_seconds") || d.Suspended || !moves
		server := row.Text("replica_server_name")
		// The local replica's own rows; is_local is NULL where a copy has no state yet.
		if row.Bool("is_local") || isSameServer(server, l.ServerName) || isSameServer(server, self) {
			d.LagUnknown = false // of itself a server tells no lag
			l.Databases = append(l.Databases, d)

			continue
		}

		for i, s := range v.servers {
			if isSameServer(s, server) {
				v.remotes[i].Databases = append(v.remotes[i].Databases, d)
			}
		}
	}
}

type databaseDetails struct {
	name, recoveryFork, backedUpLSN string
	state                           ag.DatabaseState
}

func parseUserDatabases(r mssql.Result, l *ag.Local) []databaseDetails {
	var forks []databaseDetails
	for _, row := range r.All() {
		state := mssql.Word(row, "state", ag.DatabaseStates)
		l.UserDatabases = append(l.UserDatabases, ag.UserDatabase{
			Name:     row.Text("name"),
			State:    state,
			Full:     row.Int("recovery_model") == recoveryFull,
			LogChain: !row.Null("next_log"),
			Grouped:  !row.Null("replica_id"),
			// 0 is MULTI_USER; restrictions have other numbers. No group takes a database that can only be read (1466).
			MultiUser:  !row.Null("user_access") && row.Int("user_access") == 0 && !row.Bool("is_read_only"),
			AgeMinutes: row.Int("age_minutes"),
		})
		forks = append(forks, databaseDetails{
			name:         row.Text("name"),
			recoveryFork: row.Text("recovery_fork"),
			backedUpLSN:  row.Text("next_log"),
			state:        state,
		})
	}

	return forks
}

// parseSeeding marks replicas to which a database is being copied, and databases whose newest
// seeding has failed; the rows come newest first. A row without an end proves nothing: a
// failover leaves one for each copy, and so does a primary that died while it seeded.
func parseSeeding(r mssql.Result, v *remoteView) {
	type pair struct{ server, database string }
	var seen []pair
	for _, row := range r.All() {
		p := pair{server: row.Text("replica_server_name"), database: row.Text("database_name")}
		if p.server == "" || slices.Contains(seen, p) {
			continue
		}

		seen = append(seen, p)
		for i, s := range v.servers {
			if !isSameServer(s, p.server) {
				continue
			}

			state := row.Text("current_state")
			switch {
			case state == "FAILED" && p.database != "":
				v.remotes[i].SeedingFailed = append(v.remotes[i].SeedingFailed, p.database)
			case row.Null("completion_time") &&
				((!row.Null("copied_bytes") && !receivesLog(v.remotes[i], p.database)) || state == "CATCHUP"):
				v.remotes[i].Seeding = true
				v.remotes[i].SeededBytes += row.Int("copied_bytes")
				v.remotes[i].SeedingSize += row.Int("total_bytes")
			}
		}
	}
}

// receivesLog: the replica's copy of this database is there and gets the log. A stream of that database then
// goes to another replica.
func receivesLog(r ag.Remote, database string) bool {
	return slices.ContainsFunc(r.Databases, func(d ag.Database) bool {
		return d.Name == database && (d.Sync == ag.SyncSynchronized || d.Sync == ag.SyncSynchronizing)
	})
}
