package observe_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// slowServer says its role at once, and the rest after a delay, as of the start of the query.
type slowServer struct {
	blocked
	delay time.Duration
	// restarts is the time between two restarts of its instance manager.
	restarts time.Duration
	// resolves is when it stops being SECONDARY.
	resolves time.Time
}

func (s *slowServer) Connect(context.Context, ag.Key, string, ag.Pod) (mssql.Conn, error) {
	return s, nil
}

func (s *slowServer) Status(context.Context, ag.Key, string, ag.Pod) (ag.ManagerStatus, error) {
	return ag.ManagerStatus{Reach: ag.ReachOK, Nonce: time.Now().Truncate(s.restarts).String()}, nil
}

func (s *slowServer) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	role := "SECONDARY"
	if time.Now().After(s.resolves) {
		role = "RESOLVING"
	}

	if batch == tsql.ObserveRole("ag1") {
		return answer("ag1-0", role, 0)[:tsql.ObserveRoleSets], nil
	}

	select {
	case <-time.After(s.delay):
		return setsOfBatch(batch, answer("ag1-0", role, 0)), nil
	case <-ctx.Done():
		return s.blocked.Query(ctx, batch)
	}
}

// setsOfBatch returns the part of a whole observation that the batch asks for.
func setsOfBatch(batch string, whole []mssql.Result) []mssql.Result {
	switch first, second := tsql.ObserveInHalves("ag1", nil); batch {
	case first:
		return whole[:tsql.ObserveFirstHalfSets]
	case second:
		return whole[tsql.ObserveFirstHalfSets:]
	}

	return whole
}

func alwaysWait(ag.Snapshot) bool { return true }

func noDeadPrimary(ag.Snapshot) string { return "" }

func TestSlowViews_CountOnlyWhenWholeAndCurrent(t *testing.T) {
	t.Parallel()

	const s, never = time.Second, 24 * time.Hour
	for name, c := range map[string]struct {
		delay, restarts, resolves time.Duration
		// roles are those of successive passes, the last of which takes at most last.
		roles []ag.Role
		last  time.Duration
	}{
		"heard in the first pass": {
			delay:    3 * s,
			restarts: never,
			resolves: never,
			roles:    []ag.Role{ag.RoleSecondary, ag.RoleSecondary},
			last:     3*s + 50*time.Millisecond,
		},
		"the wait grows": {
			delay:    90 * s,
			restarts: never,
			resolves: never,
			roles:    []ag.Role{"", "", ag.RoleSecondary, ag.RoleSecondary},
			last:     90*s + 50*time.Millisecond,
		},
		"read again after a change": {
			delay:    5 * s,
			restarts: never,
			resolves: 3 * s,
			roles:    []ag.Role{ag.RoleResolving},
			last:     10 * s,
		},
		"the group keeps changing": {
			delay:    5 * s,
			restarts: 4 * s,
			resolves: never,
			roles:    []ag.Role{""},
			last:     15 * s,
		},
		"a hung view is left for now": {
			delay:    never,
			restarts: never,
			resolves: never,
			roles:    []ag.Role{"", "", "", ""},
			last:     2 * s,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				server := &slowServer{delay: c.delay, restarts: c.restarts, resolves: time.Now().Add(c.resolves)}
				o := observe.Observer{
					Cluster:  &fixture{pods: []ag.Pod{{UID: "p", IP: "127.0.0.1"}}},
					Servers:  server,
					Managers: server,
					Clock:    clock.RealClock{},
					Timeouts: observe.NewTimeouts(clock.RealClock{}),
					Slow:     &observe.SlowServers{},
				}

				p := ag.Policy{
					GroupName: "ag1",
					Timing:    ag.Timing{RenewInterval: 2 * s},
					Replicas:  []ag.ReplicaPolicy{{Name: "ag1-0"}},
				}
				var began time.Time
				for i, want := range c.roles {
					began = time.Now()

					seen, err := o.Observe(t.Context(), ag.Key{}, p, "")
					if err != nil || seen.Replicas[0].Local.Responded() {
						t.Fatalf("pass %d: the role alone counts as an answer, or: %v", i, err)
					}

					seen, err = o.Complete(t.Context(), ag.Key{}, p, "", seen, alwaysWait, noDeadPrimary)
					if got := seen.Replicas[0].Local.Role; err != nil || got != want {
						t.Fatalf("pass %d: got %q and %v, want %q", i, got, err, want)
					}
				}

				if took := time.Since(began); took > c.last {
					t.Errorf("the last pass took %s, want at most %s", took, c.last)
				}
			})
		})
	}
}
