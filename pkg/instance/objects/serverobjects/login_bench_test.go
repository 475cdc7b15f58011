//go:build linux

package serverobjects

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// manyLogins is the limit in the documentation.
const manyLogins = 20_000

// bigServer answers the questions about logins, and counts what it sends.
type bigServer struct {
	rows, bytes int64
	// changes is the number of passwords that were changed: that of login 0 again and again.
	changes int64
	primary *bigServer // of a secondary
}

func (s *bigServer) hash(i int) []byte {
	b := make([]byte, 70)
	binary.BigEndian.PutUint64(b, uint64(i)) //nolint:gosec // never negative

	if i == 0 {
		binary.BigEndian.PutUint64(b[8:], uint64(s.changes)) //nolint:gosec // never negative
	}

	return b
}

func (s *bigServer) Query(_ context.Context, batch string) ([]mssql.Result, error) {
	var out []mssql.Result
	switch batch {
	case tsql.LoginsDigest():
		out = []mssql.Result{
			mssqltest.Table([]string{"principals", "p1", "p2"}, []any{int64(manyLogins), s.changes, s.changes}),
		}
	case tsql.ServerLogins():
		logins := mssqltest.Table([]string{
			"principal_id", "name", "sid", "type", "is_disabled", "default_database_name", "default_language_name",
			"is_policy_checked", "is_expiration_checked", "password_hash",
		})
		roles := mssqltest.Table([]string{"member_principal_id", "name"})

		permissions := mssqltest.Table([]string{
			"grantee_principal_id", "state_desc", "permission_name", "class", "on_name", "on_type",
		})
		for i := range manyLogins {
			sid := binary.BigEndian.AppendUint64(make([]byte, 8, 16), uint64(i)+256) //nolint:gosec // never negative
			logins.Rows = append(logins.Rows, []any{
				int64(i + 300),
				fmt.Sprintf("application-%05d", i),
				sid,
				"S",
				false,
				"master",
				"us_english",
				true,
				false,
				s.hash(i),
			})
			permissions.Rows = append(permissions.Rows, []any{
				int64(i + 300),
				"GRANT",
				"CONNECT SQL",
				int64(100),
				nil,
				nil,
			})
		}

		out = []mssql.Result{
			logins,
			roles,
			permissions,
			mssqltest.Table([]string{"name", "collation", "sees_all"}, []any{
				"master",
				"SQL_Latin1_General_CP1_CI_AS",
				int64(1),
			}),
		}
	case tsql.ServerJobs():
		out = make([]mssql.Result, tsql.ServerJobsSets)
	default:
		if strings.Contains(batch, "ALTER LOGIN") {
			s.changes = s.primary.changes
		}
	}

	for _, r := range out {
		s.rows += int64(len(r.Rows))
		for _, row := range r.Rows {
			for _, v := range row {
				switch v := v.(type) {
				case string:
					s.bytes += 2 * int64(len(v)) // UTF-16
				case []byte:
					s.bytes += int64(len(v))
				default:
					s.bytes += 8
				}
			}
		}
	}

	return out, nil
}

func (s *bigServer) Exec(ctx context.Context, batch string) error {
	_, err := s.Query(ctx, batch)
	return err
}

func (*bigServer) Close() error { return nil }

// bigGroup are a primary and a secondary with their managers.
type bigGroup struct {
	managers [2]*testReplica
	servers  [2]*bigServer
	sessions [2]*local.SysadminSession
	// sent is what the managers have told each other.
	sent int64
}

func (g *bigGroup) Objects(ctx context.Context, _ managerapi.Peer, r managerapi.ObjectsRequest) ([]byte, error) {
	text, err := g.managers[0].ListFor(ctx, "ag1-1", r)
	g.sent += int64(len(text))

	return text, err
}

func newBigGroup(b *testing.B) *bigGroup {
	b.Helper()

	g := &bigGroup{}
	for i := range g.managers {
		m := newTestReplica(b)
		m.lister, m.Log = g, slog.New(slog.DiscardHandler)
		m.Identity.Pod = fmt.Sprintf("ag1-%d", i)
		m.Config.Lease = "" // nobody but the server tells who is the primary
		m.Starts.Store(1)
		g.servers[i], g.managers[i] = &bigServer{}, m
		m.Dial = func(context.Context, string, string) (mssql.Conn, error) { return g.servers[i], nil }
		g.sessions[i] = m.NewSysadminSession()
		m.View.Update(func(v *local.View) {
			v.LocalKnown = true

			v.Local.Role = ag.RoleSecondary
			v.Local.Primary = "ag1-0"
			if i == 0 {
				v.Local.Role = ag.RolePrimary
			}
		})
	}

	g.servers[1].primary = g.servers[0]
	for range 3 {
		g.round(b)
	}

	return g
}

func (g *bigGroup) round(b *testing.B) {
	b.Helper()

	for i, m := range g.managers {
		if _, err := m.runCopyRound(b.Context(), g.sessions[i], false); err != nil && i > 0 {
			b.Fatal(err)
		}
	}
}

// BenchmarkLogins_AtRest is one round of a primary's and a secondary's manager while nothing changes.
func BenchmarkLogins_AtRest(b *testing.B) {
	g := newBigGroup(b)
	for _, s := range g.servers {
		s.rows = 0
		s.bytes = 0
	}

	g.sent = 0
	b.ReportAllocs()

	n := 0
	for b.Loop() {
		g.round(b)
		n++
	}

	b.ReportMetric(float64(g.servers[0].rows+g.servers[1].rows)/float64(n), "rows/op")
	b.ReportMetric(float64(g.servers[0].bytes+g.servers[1].bytes)/float64(n), "server-B/op")
	b.ReportMetric(float64(g.sent)/float64(n), "peer-B/op")
}

// processorTime does not count what other processes take.
func processorTime(b *testing.B) time.Duration {
	b.Helper()

	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}

	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkLogins_ChangeReachesTheOthers is the work from a changed password to the same one on a secondary. The pauses
// between rounds come on top: three seconds on the primary and two on the secondary at most.
func BenchmarkLogins_ChangeReachesTheOthers(b *testing.B) {
	g := newBigGroup(b)
	b.ReportAllocs()
	n := 0
	began := processorTime(b)
	defer func() { b.ReportMetric(float64((processorTime(b)-began).Milliseconds())/float64(n), "cpu-ms/op") }()

	for b.Loop() {
		n++
		g.servers[0].changes++
		g.round(b)

		if g.servers[1].changes != g.servers[0].changes {
			b.Fatalf("the secondary has password %s", hex.EncodeToString(g.servers[1].hash(0)[8:16]))
		}
	}
}
