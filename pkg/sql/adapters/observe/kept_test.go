package observe_test

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/observe"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const viewDelay = 2 * time.Second

// dyingPrimary is a group whose primary ag1-0 refuses the operator, and commits once a millisecond until it dies. Its
// secondary ag1-1 has slow views. The times count from the start of the first pass, and 0 means never.
type dyingPrimary struct {
	start time.Time

	diesAt time.Duration
	// returnsAt is when it responds again, with the role returnsAs. As PRIMARY, it makes one more commit.
	returnsAt time.Duration
	returnsAs string
	// secondaryRestartsAt is when the instance manager of ag1-1 gets a new nonce.
	secondaryRestartsAt time.Duration
}

func (g *dyingPrimary) hasPassed(moment time.Duration) bool {
	return moment > 0 && time.Since(g.start) >= moment
}

// logPosition returns how many commits the secondary has.
func (g *dyingPrimary) logPosition() string {
	commits := min(time.Since(g.start), g.diesAt).Milliseconds()
	if g.hasPassed(g.returnsAt) && g.returnsAs == "PRIMARY" {
		commits++
	}

	return strconv.FormatInt(commits, 10)
}

func (g *dyingPrimary) Pods(context.Context, ag.Key, []string) ([]ag.Pod, []ag.Node, error) {
	primary := ag.Pod{UID: "p0", IP: "127.0.0.1"}
	if g.hasPassed(g.diesAt) {
		primary.Container.TerminatedID = "c0"
	}

	return []ag.Pod{primary, {UID: "p1", IP: "127.0.0.1"}}, nil, nil
}

func (g *dyingPrimary) Status(_ context.Context, _ ag.Key, replica string, _ ag.Pod) (ag.ManagerStatus, error) {
	restartsAt := map[string]time.Duration{"ag1-0": g.returnsAt, "ag1-1": g.secondaryRestartsAt}[replica]
	return ag.ManagerStatus{Reach: ag.ReachOK, Nonce: strconv.FormatBool(g.hasPassed(restartsAt))}, nil
}

func (g *dyingPrimary) Connect(_ context.Context, _ ag.Key, replica string, _ ag.Pod) (mssql.Conn, error) {
	if replica == "ag1-0" && !g.hasPassed(g.returnsAt) {
		return nil, &ag.Error{Kind: ag.ErrUnreachable, Message: "refused"}
	}

	return dyingPrimarySession{group: g, replica: replica}, nil
}

type dyingPrimarySession struct {
	blocked
	group   *dyingPrimary
	replica string
}

func (s dyingPrimarySession) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	if s.replica == "ag1-0" {
		return answer(s.replica, s.group.returnsAs, 0), nil
	}

	copies := table([]string{"replica_server_name", "database_name", "hardened_lsn"},
		[]any{s.replica, "app", s.group.logPosition()})
	whole := answer(s.replica, "SECONDARY", 0, table([]string{"replica_server_name"}), copies)

	if batch == tsql.ObserveRole("ag1") {
		return whole[:tsql.ObserveRoleSets], nil
	}

	select {
	case <-time.After(viewDelay):
		return setsOfBatch(batch, whole), nil
	case <-ctx.Done():
		return s.blocked.Query(ctx, batch)
	}
}

func deadByContainer(snapshot ag.Snapshot) string {
	primary := snapshot.Replicas[0]
	if primary.Pod.Container.TerminatedID == "" || primary.Local.Role == ag.RolePrimary {
		return ""
	}

	return primary.Name
}

// observeInFull takes the snapshot of one pass.
func observeInFull(t *testing.T, o observe.Observer, deadPrimary func(ag.Snapshot) string) ag.Snapshot {
	t.Helper()

	policy := ag.Policy{
		GroupName: "ag1",
		Timing:    ag.Timing{RenewInterval: 2 * time.Second},
		Replicas:  []ag.ReplicaPolicy{{Name: "ag1-0"}, {Name: "ag1-1"}},
	}

	snapshot, err := o.Observe(t.Context(), ag.Key{}, policy, "")
	if err != nil {
		t.Fatal(err)
	}

	snapshot, err = o.Complete(t.Context(), ag.Key{}, policy, "", snapshot, ag.Snapshot.IsPartial, deadPrimary)
	if err != nil {
		t.Fatal(err)
	}

	return snapshot
}

// The first pass learns in 1.9 s that the secondary is slow, and then reads it until about 4 s. The second pass begins
// a second later, and repeats the election (R10).
func TestSlowViews_OnlyAReadingFromAfterTheDeathServesTheNextPass(t *testing.T) {
	t.Parallel()

	const s = time.Second
	const betweenPasses = 4500 * time.Millisecond

	for name, c := range map[string]struct {
		group      dyingPrimary
		extraPause time.Duration
		// otherWriter is true if the Lease of the second pass names another run that may have written.
		otherWriter bool
		wantReused  bool
	}{
		"dead before the reading": {group: dyingPrimary{diesAt: s}, wantReused: true},
		"dies during the reading": {group: dyingPrimary{diesAt: 3 * s}, wantReused: true},
		"dies after the reading":  {group: dyingPrimary{diesAt: betweenPasses}},
		"returns as PRIMARY": {
			group: dyingPrimary{diesAt: s, returnsAt: betweenPasses, returnsAs: "PRIMARY"},
		},
		"the secondary restarts":       {group: dyingPrimary{diesAt: s, secondaryRestartsAt: betweenPasses}},
		"the next pass is late":        {group: dyingPrimary{diesAt: s}, extraPause: 5 * s},
		"the Lease has another writer": {group: dyingPrimary{diesAt: s}, otherWriter: true},
		"returns without its former role": {
			group:      dyingPrimary{diesAt: s, returnsAt: betweenPasses, returnsAs: "RESOLVING"},
			wantReused: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				group := &c.group
				group.start = time.Now()
				o := observe.Observer{
					Cluster:  group,
					Servers:  group,
					Managers: group,
					Clock:    clock.RealClock{},
					Slow:     &observe.SlowServers{},
				}

				observeInFull(t, o, deadByContainer)
				time.Sleep(s + c.extraPause)

				deadPrimary := deadByContainer
				if c.otherWriter {
					deadPrimary = noDeadPrimary
				}

				began := time.Now()

				copies := observeInFull(t, o, deadPrimary).Replicas[1].Local.Databases
				if len(copies) != 1 || copies[0].HardenedLSN != group.logPosition() {
					t.Errorf("the election sees %+v, but the log ends at %s", copies, group.logPosition())
				}

				if wasReused := time.Since(began) < viewDelay; wasReused != c.wantReused {
					t.Errorf("the reading was reused: %t, want %t", wasReused, c.wantReused)
				}
			})
		})
	}
}
