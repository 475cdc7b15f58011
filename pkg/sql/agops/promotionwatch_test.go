package agops

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// promotedServer becomes PRIMARY after a second, and opens its database at opensAfter.
type promotedServer struct {
	mssql.Conn
	began      time.Time
	databases  int64
	opensAfter time.Duration
	failure    error
}

func (s promotedServer) Connect(context.Context, ag.Key, string, ag.Pod) (mssql.Conn, error) {
	return s, s.failure
}

func (promotedServer) Close() error { return nil }

func (s promotedServer) Query(context.Context, string) ([]mssql.Result, error) {
	var role, online int64
	if time.Since(s.began) >= time.Second {
		role = 1
	}

	if time.Since(s.began) >= s.opensAfter {
		online = s.databases
	}

	columns := []string{"role", "database_count", "online_count"}

	return []mssql.Result{{Columns: columns, Rows: [][]any{{role, s.databases, online}}}}, nil
}

func promotionReport() Report {
	return Report{
		Authority: ag.Authority{
			Epoch:     2,
			Holder:    ag.Run{Replica: "db-1"},
			Operation: &ag.Operation{Phase: ag.PhasePromoting},
		},
		Snapshot: ag.Snapshot{Replicas: []ag.Replica{{Name: "db-1", Pod: ag.Pod{IP: "127.0.0.1"}}}},
	}
}

func watcherOf(t *testing.T, server promotedServer, wake func(ag.Key)) *PromotionWatcher {
	t.Helper()

	server.began = time.Now()
	inBackground := func(poll func(context.Context)) { go poll(t.Context()) }

	return &PromotionWatcher{Servers: server, Clock: clock.RealClock{}, Go: inBackground, Wake: wake}
}

func TestPromotionWatcher_WakesOnceWhenAPassIsWorthwhile(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		server promotedServer
		want   time.Duration
	}{
		"a database opens":             {promotedServer{databases: 2, opensAfter: 3 * time.Second}, 3 * time.Second},
		"it was online as a secondary": {promotedServer{databases: 2}, time.Second},
		"the group has no database":    {promotedServer{opensAfter: time.Hour}, time.Second},
		"the recovery takes long":      {promotedServer{databases: 1, opensAfter: time.Hour}, statementTimeout},
		"the server is lost":           {promotedServer{failure: errors.New("refused")}, promotionPollInterval},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				woken := make(chan time.Duration)
				watcher := watcherOf(t, c.server, func(ag.Key) { woken <- time.Since(began) })

				for range 2 {
					if !watcher.follow(promotionReport()) {
						t.Fatal("the promotion is not watched")
					}
				}

				if got := <-woken; got != c.want {
					t.Errorf("woken after %s, want %s", got, c.want)
				}

				if watcher.follow(promotionReport()) {
					t.Error("the passes still rely on a watch that has ended")
				}
			})
		})
	}
}

func TestPromotionWatcher_EndsWhenThePassWaitsForSomethingElse(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*Report){
		"the operation has ended": func(r *Report) { r.Authority.Operation = nil },
		"it is fencing again":     func(r *Report) { r.Authority.Operation.Phase = ag.PhaseFencing },
		"it is blocked":           func(r *Report) { r.Decision.Blocks = []ag.Block{{}} },
		"an action has failed":    func(r *Report) { r.Outcomes = []ag.Outcome{{Err: &ag.Error{}}} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var woken atomic.Bool
				watcher := watcherOf(t, promotedServer{}, func(ag.Key) { woken.Store(true) })
				watcher.follow(promotionReport())

				later := promotionReport()
				change(&later)
				isWatched := watcher.follow(later)

				<-time.After(time.Minute)

				if isWatched || woken.Load() {
					t.Errorf("watched: %t, woken: %t", isWatched, woken.Load())
				}
			})
		})
	}
}
