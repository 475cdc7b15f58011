//go:build linux

package local

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Databases is the state of the group's databases, as the local server reported it in one query.
type Databases struct {
	// AskedAt is when the query was sent, so no field is older. It is 0 before the first response.
	AskedAt time.Duration
	// SlowQueryTime is how long the query took, or 0 if that was less than slowReading.
	SlowQueryTime time.Duration
	// Synchronized are the synchronous replicas on which all databases are SYNCHRONIZED.
	Synchronized []string
	// Disconnected are the replicas without a connection to this server, in a primary's view.
	Disconnected []string
	// NotSuspended are the replicas whose copies are all shown as not suspended, in a primary's view.
	NotSuspended []string
	// Sick lists local databases of the group that cannot be used, as "name: STATE".
	Sick []string
	// Starting lists local databases that are RECOVERY_PENDING or OFFLINE, which can be temporary on a new primary.
	Starting []string
	// IsRecovering is true if a local database is RECOVERING. A new primary can show that as RECOVERY_PENDING.
	IsRecovering bool
	// LocalDatabaseCount is the number of the group's databases on this server.
	LocalDatabaseCount int
	// Following lists local databases that are SYNCHRONIZED or SYNCHRONIZING.
	Following []string
	// Unsuspended lists local databases that are shown as not suspended.
	Unsuspended []string
	// Idle lists databases that are still SYNCHRONIZING on a synchronous replica although its log send queue is empty.
	Idle []string
	// Lag is how far the secondaries are behind, in a primary's view.
	Lag lease.LagReading
}

// slowReading is the duration from which a reading of the databases counts as slow.
const slowReading = 500 * time.Millisecond

// MaxDatabasesAge is the age after which a reading of the databases is stale.
const MaxDatabasesAge = 45 * time.Second

// Fresh reports whether the reading is recent enough to describe the present.
func (d Databases) Fresh(now time.Duration) bool {
	return d.AskedAt > 0 && now-d.AskedAt <= MaxDatabasesAge
}

// Unusable lists all local databases of the group that cannot be used.
func (d Databases) Unusable() []string { return slices.Concat(d.Sick, d.Starting) }

// MaxReadingTimeout is the longest timeout for reading the databases. Servers with many databases have taken
// more than 90 s.
const MaxReadingTimeout = 3 * time.Minute

// DatabaseReader reads the group's databases for one loop, in the background and on its own session, so that a slow
// query delays neither the renewal of the write lease nor other checks.
type DatabaseReader struct {
	session *Session
	// pending receives the result of the reading in progress. It is nil if there is none.
	pending chan databasesResult
	// ended gets one signal when the reading in progress ends. It is nil if there is none.
	ended chan struct{}
	// timeout limits a reading. It starts at the statement timeout, grows after each reading that exceeds it, and
	// otherwise follows the last reading.
	timeout time.Duration
}

// timeoutGrowth is the factor by which the timeout of a DatabaseReader grows.
const timeoutGrowth = 4

// databasesResult is the result of a reading: the state with which it began plus the databases, or an error.
type databasesResult struct {
	state State
	err   error
}

// NewDatabaseReader returns a reader for one loop. The caller must close it.
func (srv *Server) NewDatabaseReader() *DatabaseReader {
	return &DatabaseReader{session: srv.NewSession(), timeout: srv.Timing().StatementTimeout}
}

// startReading starts to query the group's databases in the background, unless such a query is running. The result goes
// to the shared view and to r.pending, as a copy of state with the databases filled in. After a timeout, the next query
// gets more time.
func (r *DatabaseReader) startReading(ctx context.Context, state State) {
	if r.pending != nil {
		return
	}

	srv := r.session.srv
	result := make(chan databasesResult, 1)
	ended := make(chan struct{}, 1)
	r.pending, r.ended = result, ended

	srv.databasesAskedAt.Store(int64(srv.Clock.Now().Mono))

	// A loop that starts with a promotion must not spend a timeout on learning what another loop knows already.
	knownNeed := timeoutGrowth * time.Duration(srv.slowQueryTime.Load())
	r.timeout = max(r.timeout, min(knownNeed, MaxReadingTimeout))

	go func() {
		began := srv.Clock.Now().Mono

		err := r.readWithTimeout(ctx, &state)
		if err != nil {
			r.session.Close()

			if timedOut := srv.Clock.Now().Mono-began >= r.timeout; timedOut {
				r.timeout = min(timeoutGrowth*r.timeout, MaxReadingTimeout)
			}
		} else {
			r.timeout = TimeoutAfter(state.SlowQueryTime, srv.Timing().StatementTimeout)
			srv.slowQueryTime.Store(int64(state.SlowQueryTime))
			srv.View.recordDatabases(state)
		}

		result <- databasesResult{state: state, err: err}

		ended <- struct{}{}
	}()
}

// readWithTimeout fills state.Databases from the server, within the reader's current timeout.
func (r *DatabaseReader) readWithTimeout(ctx context.Context, state *State) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()

	return r.session.ReadDatabases(ctx, state)
}

// ReadDatabases queries the state of the group's databases and stores it in state.Databases.
func (s *Session) ReadDatabases(ctx context.Context, state *State) error {
	conn, err := s.Open(ctx)
	if err != nil {
		return err
	}

	askedAt := s.srv.Clock.Now().Mono

	results, err := conn.Query(ctx, tsql.ManagerDatabases(s.srv.Config.Group))
	if mssql.IsRefusal(err) {
		results, err = conn.Query(ctx, tsql.ManagerDatabasesWithoutLag(s.srv.Config.Group))
	}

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

	state.parseDatabases(results[0], results[1])

	state.AskedAt = askedAt
	state.Lag.AskedAt = askedAt
	if took := s.srv.Clock.Now().Mono - askedAt; took >= slowReading {
		state.SlowQueryTime = took
	}

	return nil
}

// RefreshInBackground keeps the databases in the view up to date without waiting. It collects a reading that has ended,
// and starts the next one if that is due. It returns the error of the collected reading.
func (r *DatabaseReader) RefreshInBackground(ctx context.Context, state State) error {
	var collected databasesResult
	select {
	case collected = <-r.pending:
		r.pending, r.ended = nil, nil
	default:
	}

	// Find out when any loop last asked for the databases, to avoid a second query right after it. AskedAt is 0
	// after a change of the role; earlier queries then do not count.
	srv := r.session.srv
	lastAskedAt := state.AskedAt
	if lastAskedAt > 0 {
		lastAskedAt = max(lastAskedAt, time.Duration(srv.databasesAskedAt.Load()))
	}

	if srv.Clock.Now().Mono-lastAskedAt > srv.Timing().RenewInterval/2 {
		r.startReading(ctx, state)
	}

	return collected.err
}

// Await queries the group's databases, stores them in state.Databases, and reports whether it did. It waits only for
// the statement timeout. A slower query continues in the background, and a later call gets its result.
func (r *DatabaseReader) Await(ctx context.Context, state *State) (bool, error) {
	r.startReading(ctx, *state)

	timer := time.NewTimer(r.session.srv.Timing().StatementTimeout)
	defer timer.Stop()

	select {
	case result := <-r.pending:
		r.pending, r.ended = nil, nil

		if result.err != nil {
			return false, result.err
		}

		// Discard a result from before a change of the role, the configuration or the commit rule.
		stateAtStart := result.state
		if stateAtStart.Role != state.Role ||
			stateAtStart.Sequence != state.Sequence ||
			stateAtStart.RequiredSecondaries != state.RequiredSecondaries {
			return false, nil
		}

		state.Databases = result.state.Databases

		return true, nil
	case <-timer.C:
		return false, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// Busy reports whether a reading has begun whose result has not been collected yet.
func (r *DatabaseReader) Busy() bool { return r.pending != nil }

// Ended returns a channel that signals once when the reading in progress ends. Without such a reading it never signals.
func (r *DatabaseReader) Ended() <-chan struct{} { return r.ended }

// CloseIfIdle closes the session, unless a reading is in progress.
func (r *DatabaseReader) CloseIfIdle() {
	if r.pending == nil {
		r.session.Close()
	}
}

// Close waits for the reading in progress and closes the session. The caller must cancel that reading's context first.
func (r *DatabaseReader) Close() {
	if r.pending != nil {
		<-r.pending
		r.pending, r.ended = nil, nil
	}

	r.session.Close()
}

// parseDatabases fills s.Databases from two query results: which replicas are disconnected or synchronized, and the
// state of the local databases. replicas has a row for each replica, and copies has one for each database on each
// replica.
func (s *State) parseDatabases(replicas, copies mssql.Result) {
	s.Databases = Databases{}

	// The keys of these sets are the names of replicas in lower case.
	connected := map[string]bool{}
	hasCopy := map[string]bool{}
	hasUnsynchronizedCopy := map[string]bool{}
	mayHaveSuspendedCopy := map[string]bool{}

	for _, row := range replicas.All() {
		connected[strings.ToLower(row.Text("replica_server_name"))] = row.Bool("connected_state")
	}

	s.Lag = summarizeLag(copies, connected)

	for _, row := range copies.All() {
		replica := strings.ToLower(row.Text("replica_server_name"))
		database := row.Text("database_name")
		syncState := mssql.EnumValue(row, "synchronization_state", ag.SyncStates)

		hasCopy[replica] = true
		if syncState != ag.SyncSynchronized {
			hasUnsynchronizedCopy[replica] = true
		}

		mayBeSuspended := row.Bool("is_suspended") || row.Null("is_suspended")
		if mayBeSuspended {
			mayHaveSuspendedCopy[replica] = true
		}

		// A copy that has all the log stays SYNCHRONIZING until more is written. Its database is listed as idle.
		waitsForNewLog := syncState == ag.SyncSynchronizing && row.Int("log_send_queue_size") == 0
		if waitsForNewLog && s.isSynchronous(replica) && !slices.Contains(s.Idle, database) {
			s.Idle = append(s.Idle, database)
		}

		if row.Bool("is_local") {
			s.addLocalCopy(database, syncState, mssql.EnumValue(row, "database_state", ag.DatabaseStates))

			if !mayBeSuspended {
				s.Unsuspended = append(s.Unsuspended, database)
			}
		}
	}

	// A synchronous replica is synchronized if all of its copies are.
	for _, configured := range s.Configured {
		replica := strings.ToLower(configured.Server)
		if !connected[replica] {
			s.Disconnected = append(s.Disconnected, configured.Server)
		}

		if hasCopy[replica] && !mayHaveSuspendedCopy[replica] {
			s.NotSuspended = append(s.NotSuspended, configured.Server)
		}

		synchronized := hasCopy[replica] && !hasUnsynchronizedCopy[replica]
		if len(hasCopy) == 0 {
			// In a group without databases, a connected replica counts as synchronized.
			synchronized = connected[replica]
		}

		if configured.Mode == ag.ModeSynchronous && synchronized {
			s.Synchronized = append(s.Synchronized, configured.Server)
		}
	}
}

// addLocalCopy counts one of the group's databases on this server. It lists the database as Following if data movement
// works, as Sick if it is damaged, and as Starting if it is not open but may still open.
func (s *State) addLocalCopy(database string, syncState ag.SyncState, state ag.DatabaseState) {
	s.LocalDatabaseCount++
	if syncState == ag.SyncSynchronized || syncState == ag.SyncSynchronizing {
		s.Following = append(s.Following, database)
	}

	switch state {
	case ag.DatabaseSuspect, ag.DatabaseEmergency:
		s.Sick = append(s.Sick, managerapi.UnusableEntry(database, string(state)))
	case ag.DatabaseRecoveryPending, ag.DatabaseOffline:
		s.Starting = append(s.Starting, managerapi.UnusableEntry(database, string(state)))
	case ag.DatabaseUnknown, ag.DatabaseOnline, ag.DatabaseRestoring, ag.DatabaseRecovering: // These need no list.
	}

	if state == ag.DatabaseRecovering || state == ag.DatabaseRecoveryPending {
		s.IsRecovering = true
	}
}

// isSynchronous reports whether the group's configuration lists this server as a synchronous replica.
func (s State) isSynchronous(server string) bool {
	return slices.ContainsFunc(s.Configured, func(c ag.ConfiguredReplica) bool {
		return strings.EqualFold(c.Server, server) && c.Mode == ag.ModeSynchronous
	})
}
