package decide

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func redoQueue(in *Input, megabytes int64, ordinals ...int) {
	for _, i := range ordinals {
		d := &in.Snapshot.Replicas[i].Local.Databases[0]
		d.RedoQueueKB = megabytes << 10
		d.RedoRateKB = 50 << 10
	}
}

// firstMove decides once a minute, and returns when a switchover begins and to which replica.
func firstMove(in Input) (after time.Duration, target string) {
	for ; after < time.Hour; after += time.Minute {
		d := Decide(in)
		for _, a := range d.Actions {
			if s, ok := a.(ag.Swap); ok && s.Next.Operation != nil {
				return after, s.Next.Operation.Target
			}
		}

		in.Now = in.Now.Add(time.Minute)
		in.Watch = d.Watch
	}

	return after, ""
}

func TestOnlyMovesThatCanWaitDoWaitForAShortOutage(t *testing.T) {
	t.Parallel()

	healthy := overdueDrain(t)
	for move, tt := range map[string]struct {
		cause func(*Input, *ag.Pod)
		wait  time.Duration
	}{
		"cordon": {cause: func(*Input, *ag.Pod) {}, wait: ag.MoveWaitLimit},
		"fail-back": {
			cause: func(in *Input, p *ag.Pod) {
				p.NodeDraining = false
				in.Policy.PreferredPrimaries = []string{"mssql-1"}
				in.Memory.LastRoleChangeAt = time.Time{}
			},
			wait: ag.MoveWaitLimit,
		},
		"eviction": {cause: func(_ *Input, p *ag.Pod) { p.Terminating = true }, wait: 0},
		"request": {
			cause: func(in *Input, _ *ag.Pod) { in.Request = &ag.Request{ID: "a", Kind: requestFailover} },
			wait:  0,
		},
	} {
		for _, megabytes := range [][2]int64{{20000, 0}, {0, 20000}, {100, 100}} {
			in := healthy
			want := tt.wait
			in.Snapshot = newView(healthy).snapshot // a copy
			tt.cause(&in, &in.Snapshot.Replicas[0].Pod)
			redoQueue(&in, megabytes[0], 1, 2)

			in.Snapshot.Replicas[0].Manager.Backlog = &ag.Backlog{
				Open: &ag.OpenTransactions{LogBytes: megabytes[1] << 20, OldestSeconds: 9000},
			}
			if megabytes[0] == 100 {
				want = 0
			}

			if after, _ := firstMove(in); after != want {
				t.Errorf("%s with redo and open log of %v MB: moves after %s, want %s", move, megabytes, after, want)
			}
		}
	}
}

func TestACordonWaitsForARollbackThatAdvances(t *testing.T) {
	t.Parallel()

	in := overdueDrain(t)
	in.Snapshot.Replicas[0].Manager.Backlog = &ag.Backlog{RollsBackOnline: true}

	if after, _ := firstMove(in); after != ag.MoveWaitLimit {
		t.Errorf("the primary moves after %s", after)
	}
}

func TestClearlyLessRedoWinsAmongEquals(t *testing.T) {
	t.Parallel()

	for megabytes, want := range map[int64]string{100: "mssql-1", 20000: "mssql-2"} {
		in := overdueDrain(t)
		in.Snapshot.Replicas[1].Pod.Container.StartedAt = in.Now
		redoQueue(&in, megabytes, 1)

		if after, to := firstMove(in); after != 0 || to != want {
			t.Errorf("%d MB: a drain moves to %s after %s", megabytes, to, after)
		}

		failover := electionOptions{assumeLost: []string{"mssql-0"}}
		if got := newView(in).holdElection(failover).winner; got != want {
			t.Errorf("%d MB: a failover elects %s", megabytes, got)
		}

		in.Snapshot.Replicas[1].Local.Databases[0].HardenedLSN = "99999999999"
		if got := newView(in).holdElection(failover).winner; got != "mssql-1" {
			t.Errorf("%d MB: %s wins with less log", megabytes, got)
		}
	}
}
