//go:build linux

package instance

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// databases is what the own server said of the group's databases in one answer.
type databases struct {
	// askedAt is when it was asked: nothing here is older. 0 before the first answer.
	askedAt      time.Duration
	synchronized []string
	// disconnected are the replicas without a connection to this server, in a primary's view.
	disconnected []string
	// sick lists local databases of the group that cannot be used, as "name: STATE".
	sick []string
	// starting are those in a state that may pass by itself on a new primary.
	starting []string
	count    int
	// following are own copies that get the primary's log.
	following []string
	// idle are databases of which a synchronous replica has all log and is not SYNCHRONIZED.
	idle []string
}

// databasesAge is for how long an answer is shown: an older one says nothing about the present.
const databasesAge = 45 * time.Second

func (d databases) fresh(now time.Duration) bool {
	return d.askedAt > 0 && now-d.askedAt <= databasesAge
}

// unusable lists all local databases of the group that cannot be used.
func (d databases) unusable() []string { return slices.Concat(d.sick, d.starting) }

// longestReading of databases: servers with many of them were seen to take more than 90 s.
const longestReading = 3 * time.Minute

// databaseReader reads the group's databases for one loop, on a session of its own: neither the write lease nor
// another judgement may wait for a server that takes long to tell.
type databaseReader struct {
	s *localSession
	// answer brings the reading that is under way; nil when there is none.
	answer chan databasesAnswer
	// limit of a reading. It begins with q, so that one that hangs is soon repeated, and grows with each that takes longer.
	limit time.Duration
}

// databasesAnswer is the local state with which a reading began, and what it has brought.
type databasesAnswer struct {
	local localState
	err   error
}

func (srv *ownServer) newDatabaseReader() *databaseReader {
	return &databaseReader{s: srv.newSession(), limit: srv.timing().Q}
}

// begin reads what belongs to local and enters it in the view, unless a reading is under way.
func (r *databaseReader) begin(ctx context.Context, local localState) {
	if r.answer != nil {
		return
	}
	answer := make(chan databasesAnswer, 1)
	r.answer = answer
	go func() {
		began := r.s.srv.clock.Now().Mono
		err := r.read(ctx, &local)
		if err != nil {
			r.s.close()
			if r.s.srv.clock.Now().Mono-began >= r.limit {
				r.limit = min(4*r.limit, longestReading)
			}
		} else {
			r.s.srv.view.sawDatabases(local)
		}
		answer <- databasesAnswer{local, err}
	}()
}

func (r *databaseReader) read(ctx context.Context, local *localState) error {
	ctx, cancel := context.WithTimeout(ctx, r.limit)
	defer cancel()
	return r.s.readDatabases(ctx, local)
}

// readDatabases adds the group's databases to what the server has said of itself.
func (s *localSession) readDatabases(ctx context.Context, local *localState) error {
	c, err := s.open(ctx)
	if err != nil {
		return err
	}
	at := s.srv.clock.Now().Mono
	results, err := c.Query(ctx, tsql.ManagerDatabases(s.srv.cfg.Group))
	if err != nil {
		return err
	}
	if len(results) != tsql.ManagerDatabasesSets {
		return &ag.Error{Kind: ag.ErrUnknown, Message: fmt.Sprintf(
			"the server returned %d result sets instead of %d", len(results), tsql.ManagerDatabasesSets)}
	}
	local.enterDatabases(results[0], results[1])
	local.askedAt = at
	return nil
}

// look begins the next reading once the last one has ended, and waits for none.
func (r *databaseReader) look(ctx context.Context, local localState) error {
	var last databasesAnswer
	select {
	case last = <-r.answer:
		r.answer = nil
	default:
	}
	if r.s.srv.clock.Now().Mono-local.askedAt > r.s.srv.timing().Renew/2 { // else the keeper has just read them
		r.begin(ctx, local)
	}
	return last.err
}

// await adds the databases to local. It waits for q at most, and then says no until a later call finds the answer. An
// answer that began under another role or configuration is an old picture: it is dropped.
func (r *databaseReader) await(ctx context.Context, local *localState) (bool, error) {
	r.begin(ctx, *local)
	t := time.NewTimer(r.s.srv.timing().Q)
	defer t.Stop()
	select {
	case a := <-r.answer:
		r.answer = nil
		if a.err != nil || a.local.role != local.role || a.local.sequence != local.sequence || a.local.k != local.k {
			return false, a.err
		}
		local.databases = a.local.databases
		return true, nil
	case <-t.C:
		return false, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// rest ends the session, unless a reading is under way.
func (r *databaseReader) rest() {
	if r.answer == nil {
		r.s.close()
	}
}

// close waits for the reading under way, whose context has ended.
func (r *databaseReader) close() {
	if r.answer != nil {
		<-r.answer
		r.answer = nil
	}
	r.s.close()
}

// enterDatabases finds the replicas whose every database is SYNCHRONIZED in this server's view.
func (s *localState) enterDatabases(replicas, copies mssql.Result) {
	s.databases = databases{}
	connected, behind, seen := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, row := range replicas.All() {
		connected[strings.ToLower(row.Text("replica_server_name"))] = row.Bool("connected_state")
	}
	for _, row := range copies.All() {
		name := strings.ToLower(row.Text("replica_server_name"))
		seen[name] = true
		sync := mssql.Word(row, "synchronization_state", ag.SyncStates)
		if sync != ag.SyncSynchronized {
			behind[name] = true
		}
		if db := row.Text("database_name"); sync == ag.SyncSynchronizing && row.Int("log_send_queue_size") == 0 && s.synchronous(name) && !slices.Contains(s.idle, db) {
			s.idle = append(s.idle, db)
		}
		if !row.Bool("is_local") {
			continue
		}
		s.count++
		if sync == ag.SyncSynchronized || sync == ag.SyncSynchronizing {
			s.following = append(s.following, row.Text("database_name"))
		}
		switch state := mssql.Word(row, "database_state", ag.DatabaseStates); state {
		case ag.DatabaseSuspect, ag.DatabaseEmergency:
			s.sick = append(s.sick, row.Text("database_name")+": "+string(state))
		case ag.DatabaseRecoveryPending, ag.DatabaseOffline:
			s.starting = append(s.starting, row.Text("database_name")+": "+string(state))
		case ag.DatabaseUnknown, ag.DatabaseOnline, ag.DatabaseRestoring, ag.DatabaseRecovering:
		}
	}
	for _, c := range s.configured {
		name := strings.ToLower(c.Server)
		if !connected[name] {
			s.disconnected = append(s.disconnected, c.Server)
		}
		// A group without databases has nothing to lag behind with: connected is enough.
		ok := seen[name] && !behind[name] || len(seen) == 0 && connected[name]
		if c.Mode == ag.ModeSynchronous && ok {
			s.synchronized = append(s.synchronized, c.Server)
		}
	}
}

func (s localState) synchronous(server string) bool {
	return slices.ContainsFunc(s.configured, func(c ag.ConfiguredReplica) bool {
		return strings.EqualFold(c.Server, server) && c.Mode == ag.ModeSynchronous
	})
}
