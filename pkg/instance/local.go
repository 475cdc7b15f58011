//go:build linux

package instance

import (
	"context"
	"crypto/tls"
	"fmt"
	"math"
	"net"
	"strconv"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// operatorLogin is the login of the controller, the plugin and this manager; sa only makes it.
const operatorLogin = "kubectl_mssql"

// saLogin is used over loopback only.
const saLogin = "sa"

// dialFunc opens a session with the server in this container.
type dialFunc func(ctx context.Context, user, password string) (mssql.Conn, error)

// loopback dials 127.0.0.1. The certificate is not verified, because nobody else can listen
// on the container's own loopback while sqlservr does; seen gets it.
func (srv *ownServer) loopback(port int32) dialFunc {
	d := &mssql.Dialer{AppName: "kubectl-mssql instance"}
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(int(port)))
	return func(ctx context.Context, user, password string) (mssql.Conn, error) {
		c, err := d.Dial(ctx, address, mssql.Login{
			User: user, Password: func(context.Context) (string, error) { return password, nil },
			TLS: &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS12, VerifyConnection: srv.certificate.show}, //nolint:gosec // see above
		})
		return c, explainTrigger(err)
	}
}

// localState is what the own server said of itself in one answer.
type localState struct {
	// serverTime was read by the server before the answer arrived at received.
	serverTime time.Time
	received   time.Duration
	// role is RoleNone when the server has no replica of the group.
	role     ag.Role
	groupID  string
	sequence int64
	k        int32
	// leaseTicks are what remains of the write lease, in the server's unit; leaseOff when the group has none.
	leaseTicks int64
	leaseKnown bool
	leaseOff   bool
	// pending is the age of a configuration commit in flight.
	pending time.Duration
	// primary is whom the server says to follow: for people and for failsafe, never proof.
	primary    string
	configured []ag.ConfiguredReplica
	// databases of the group are read apart, and may be older than the rest.
	databases
}

// readLocal asks on an open session; batch is tsql.ManagerState of the group.
func readLocal(ctx context.Context, c mssql.Conn, batch string, clock clocks) (localState, error) {
	results, err := c.Query(ctx, batch)
	received := clock.Now().Mono
	if err != nil {
		return localState{}, err
	}
	if len(results) != tsql.ManagerStateSets || len(results[0].Rows) != 1 {
		return localState{}, &ag.Error{Kind: ag.ErrUnknown, Message: fmt.Sprintf(
			"the server returned %d result sets instead of %d", len(results), tsql.ManagerStateSets)}
	}
	s := localState{received: received, role: ag.RoleNone}
	s.serverTime = results[0].Row(0).Time(tsql.ServerTimeColumn)
	if s.serverTime.IsZero() {
		return localState{}, &ag.Error{Kind: ag.ErrUnknown, Message: "the server did not report its time"}
	}
	if len(results[1].Rows) == 0 {
		return s, nil
	}
	s.readGroup(results[1].Row(0))
	s.readReplicas(results[2])
	return s, nil
}

func (s *localState) readGroup(row mssql.Row) {
	s.groupID = row.Text("group_id")
	s.sequence = row.Int("sequence_number")
	s.k = int32(row.Int("required_to_commit")) //nolint:gosec // at most eight
	s.role = mssql.Word(row, "role", ag.Roles)
	s.primary = row.Text("primary_replica")
	s.pending = time.Duration(row.Int("commit_pending_seconds")) * time.Second
	if row.Null("lease_ticks") {
		return
	}
	ticks := row.Int("lease_ticks")
	if ticks == math.MaxInt64 { // what a group without an external lease shows
		s.leaseOff = true
		return
	}
	s.leaseKnown, s.leaseTicks = true, ticks
}

func (s *localState) readReplicas(r mssql.Result) {
	for _, row := range r.All() {
		s.configured = append(s.configured, ag.ConfiguredReplica{
			Server: row.Text("replica_server_name"), Mode: mssql.Word(row, "availability_mode", ag.Modes),
		})
	}
}

// expiry is when a statement that is sent at now, and may be under way for q, must no
// longer be executed, in the server's own time (R5). The server's clock was at least
// serverTime when the answer arrived, so that the expiry is never later than q from now.
func (s localState) expiry(now, q time.Duration) time.Time {
	return s.serverTime.Add(now - s.received + q)
}
