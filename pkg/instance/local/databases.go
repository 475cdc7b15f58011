//go:build linux

package local

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Databases is the state of the group's databases, as the local server reported it in one query.
type Databases struct {
	// AskedAt is when the query was sent, so no field is older. It is 0 before the first response.
	AskedAt time.Duration
	// Slow is how long the query took, or 0 if that was less than slowReading.
	Slow         time.Duration
	Synchronized []string
	// Disconnected are the replicas without a connection to this server, in a primary's view.
	Disconnected []string
	// Sick lists local databases of the group that cannot be used, as "name: STATE".
	Sick []string
	// Starting lists local databases that are RECOVERY_PENDING or OFFLINE, which can be temporary on a new primary.
	Starting []string
	Count    int
	// Following lists local databases that are SYNCHRONIZED or SYNCHRONIZING.
	Following []string
	// Idle lists databases that are still SYNCHRONIZING on a synchronous replica although its log send queue is empty.
	Idle []string
	// Lag is how far the secondaries are behind, in a primary's view.
	Lag lease.LagReading
}

const slowReading = 500 * time.Millisecond

// DatabasesAge is the age after which a reading of the databases is stale.
const DatabasesAge = 45 * time.Second

// Fresh reports whether the reading is recent enough to describe the present.
func (d Databases) Fresh(now time.Duration) bool {
	return d.AskedAt > 0 && now-d.AskedAt <= DatabasesAge
}

// Unusable lists all local databases of the group that cannot be used.
func (d Databases) Unusable() []string { return slices.Concat(d.Sick, d.Starting) }

// LongestReading is the longest timeout for reading the databases. Servers with many databases have taken
// more than 90 s.
const LongestReading = 3 * time.Minute

// DatabaseReader reads the group's databases for one loop, in the background and on its own session, so that a slow
// query delays neither the renewal of the write lease nor other checks.
type DatabaseReader struct {
	session *Session
	// pending receives the result of the reading in progress. It is nil if there is none.
	pending chan databasesResult
	// timeout is the timeout of a reading. It starts at the statement timeout, and grows after each reading
	// that exceeds it.
	timeout time.Duration
}

// databasesResult is the result of a reading: the state with which it began plus the databases, or an error.
type databasesResult struct {
	state State
	err   error
}

// NewDatabaseReader returns a reader for one loop. The caller must close it.
func (srv *Server) NewDatabaseReader() *DatabaseReader {
	return &DatabaseReader{session: srv.NewSession(), timeout: srv.Timing().Q}
}

// startReading starts a background reading that adds the databases to local and records them in the view. It does nothing if a
// reading is in progress.
func (r *DatabaseReader) startReading(ctx context.Context, local State) {
	if r.pending != nil {
		return
	}

	answer := make(chan databasesResult, 1)
	r.pending = answer
	r.session.srv.databasesAskedAt.Store(int64(r.session.srv.Clock.Now().Mono))
	go func() {
		began := r.session.srv.Clock.Now().Mono
		err := r.readWithTimeout(ctx, &local)
		if err != nil {
			r.session.Close()

			if r.session.srv.Clock.Now().Mono-began >= r.timeout {
				r.timeout = min(4*r.timeout, LongestReading)
			}
		} else {
			r.session.srv.View.recordDatabases(local)
		}

		answer <- databasesResult{state: local, err: err}
	}()
}

func (r *DatabaseReader) readWithTimeout(ctx context.Context, local *State) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()

	return r.session.ReadDatabases(ctx, local)
}

// ReadDatabases queries the state of the group's databases and stores it in local.
func (s *Session) ReadDatabases(ctx context.Context, local *State) error {
	c, err := s.Open(ctx)
	if err != nil {
		return err
	}

	at := s.srv.Clock.Now().Mono

	results, err := c.Query(ctx, tsql.ManagerDatabases(s.srv.Config.Group))
	if err != nil {
		return err
	}

	if len(results) != tsql.ManagerDatabasesSets {
		return &ag.Error{
			Kind: ag.ErrUnknown,
			Message: fmt.Sprintf(
				"the server returned %d result sets instead of %d", len(results), tsql.ManagerDatabasesSets),
		}
	}

	local.parseDatabases(results[0], results[1])

	local.AskedAt = at
	local.Lag.AskedAt = at
	if took := s.srv.Clock.Now().Mono - at; took >= slowReading {
		local.Slow = took
	}

	return nil
}

// Look starts the next reading if the last one has ended, and returns that one's error. It does not wait.
func (r *DatabaseReader) Look(ctx context.Context, local State) error {
	var last databasesResult
	select {
	case last = <-r.pending:
		r.pending = nil
	default:
	}

	asked := local.AskedAt
	if asked > 0 { // after a change of the role, a reading in progress does not count
		asked = max(asked, time.Duration(r.session.srv.databasesAskedAt.Load()))
	}

	// otherwise commitrule.Keeper has just asked for them
	if r.session.srv.Clock.Now().Mono-asked > r.session.srv.Timing().Renew/2 {
		r.startReading(ctx, local)
	}

	return last.err
}

// Await adds the databases to local. If the answer takes longer than the statement timeout, it returns false and a
// later call gets it. It discards an answer that began under another role or configuration.
func (r *DatabaseReader) Await(ctx context.Context, local *State) (bool, error) {
	r.startReading(ctx, *local)
	t := time.NewTimer(r.session.srv.Timing().Q)
	defer t.Stop()

	select {
	case a := <-r.pending:
		r.pending = nil

		if a.err != nil || a.state.Role != local.Role || a.state.Sequence != local.Sequence || a.state.K != local.K {
			return false, a.err
		}

		local.Databases = a.state.Databases

		return true, nil
	case <-t.C:
		return false, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// Busy reports whether a reading has begun that no call has returned yet.
func (r *DatabaseReader) Busy() bool { return r.pending != nil }

// Rest closes the session, unless a reading is in progress.
func (r *DatabaseReader) Rest() {
	if r.pending == nil {
		r.session.Close()
	}
}

// Close waits for the reading in progress and closes the session. The caller must cancel that reading's context first.
func (r *DatabaseReader) Close() {
	if r.pending != nil {
		<-r.pending
		r.pending = nil
	}

	r.session.Close()
}

// parseDatabases fills s.Databases from the query results. A synchronous replica counts as synchronized if all its
// databases are SYNCHRONIZED.
func (s *State) parseDatabases(replicas, copies mssql.Result) {
	s.Databases = Databases{}
	connected := map[string]bool{}
	behind := map[string]bool{}
	seen := map[string]bool{}

	for _, row := range replicas.All() {
		connected[strings.ToLower(row.Text("replica_server_name"))] = row.Bool("connected_state")
	}

	s.Lag = summarizeLag(copies, connected)
	for _, row := range copies.All() {
		name := strings.ToLower(row.Text("replica_server_name"))

		seen[name] = true
		sync := mssql.Word(row, "synchronization_state", ag.SyncStates)
		if sync != ag.SyncSynchronized {
			behind[name] = true
		}

		if db := row.Text("database_name"); sync == ag.SyncSynchronizing &&
			row.Int("log_send_queue_size") == 0 &&
			s.isSynchronous(name) &&
			!slices.Contains(s.Idle, db) {
			s.Idle = append(s.Idle, db)
		}

		if !row.Bool("is_local") {
			continue
		}

		s.Count++
		if sync == ag.SyncSynchronized || sync == ag.SyncSynchronizing {
			s.Following = append(s.Following, row.Text("database_name"))
		}

		switch state := mssql.Word(row, "database_state", ag.DatabaseStates); state {
		case ag.DatabaseSuspect, ag.DatabaseEmergency:
			s.Sick = append(s.Sick, row.Text("database_name")+": "+string(state))
		case ag.DatabaseRecoveryPending, ag.DatabaseOffline:
			s.Starting = append(s.Starting, row.Text("database_name")+": "+string(state))
		case ag.DatabaseUnknown, ag.DatabaseOnline, ag.DatabaseRestoring, ag.DatabaseRecovering:
		}
	}

	for _, c := range s.Configured {
		name := strings.ToLower(c.Server)
		if !connected[name] {
			s.Disconnected = append(s.Disconnected, c.Server)
		}

		// In a group without databases, a connected replica counts as synchronized.
		ok := (seen[name] && !behind[name]) || (len(seen) == 0 && connected[name])
		if c.Mode == ag.ModeSynchronous && ok {
			s.Synchronized = append(s.Synchronized, c.Server)
		}
	}
}

func (s State) isSynchronous(server string) bool {
	return slices.ContainsFunc(s.Configured, func(c ag.ConfiguredReplica) bool {
		return strings.EqualFold(c.Server, server) && c.Mode == ag.ModeSynchronous
	})
}
