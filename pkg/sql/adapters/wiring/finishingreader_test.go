package wiring

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
)

// slowConn answers after a while, unless the context ends first.
type slowConn struct {
	*mssqltest.Conn
	takes time.Duration
}

func (c slowConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	select {
	case <-time.After(c.takes):
	case <-ctx.Done():
	}

	return c.Conn.Query(ctx, batch)
}

func TestThePassEndsDuringTheLookoutsReading(t *testing.T) {
	t.Parallel()

	const pass, limit = 100 * time.Millisecond, 2 * time.Second
	for name, c := range map[string]struct {
		takes time.Duration
		kept  bool
	}{
		"a server that answers keeps its session": {takes: limit / 2, kept: true},
		"a server that hangs loses it":            {takes: time.Hour, kept: false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				sessions := newPool(serverConnector{rejections: &certificateRejections{}}, clock.RealClock{})
				conn := slowConn{Conn: mssqltest.New(), takes: c.takes}
				sessions.returnSession("ns/a-0/uid/127.0.0.1", conn)
				reader := finishingReader{observe.Observer{Servers: sessions, Timeout: limit}}
				snapshot := ag.Snapshot{Replicas: []ag.Replica{{Name: "a-0", Pod: ag.Pod{UID: "uid", IP: "127.0.0.1"}}}}

				ctx, cancel := context.WithCancel(t.Context())
				time.AfterFunc(pass, cancel)
				began := time.Now()
				reader.RereadPrimary(
					ctx, ag.Key{Namespace: "ns", Name: "a"}, ag.Policy{GroupName: "a"}, snapshot, "a-0",
				)

				if took := time.Since(began); took != pass {
					t.Errorf("the pass has waited until %s for the reading", took)
				}

				<-time.After(limit)

				if kept := sessions.takeIdleSession("ns/a-0/uid/127.0.0.1") != nil; kept != c.kept ||
					conn.Closed() == c.kept {
					t.Errorf("the session is in the pool: %t; it is closed: %t", kept, conn.Closed())
				}
			})
		})
	}
}
