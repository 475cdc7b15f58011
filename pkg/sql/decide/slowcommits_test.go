package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// No request waits for a secondary in these readings: the client of the commit has given up before the first one.
func TestACanceledCommitThatStillWaitsEndsWritesOK(t *testing.T) {
	t.Parallel()

	type positions struct{ primary, secondary, acknowledged string }
	stuck := positions{primary: "20", secondary: "10", acknowledged: "10"}
	for name, tt := range map[string]struct {
		first, second   positions
		apart, lockWait time.Duration
		want            ag.WriteState
	}{
		"the log does not arrive": {
			first:    stuck,
			second:   stuck,
			apart:    2 * second,
			lockWait: second,
			want:     ag.WritesSlow,
		},
		"the primary goes on writing log": {
			first:    stuck,
			second:   positions{primary: "30", secondary: "10", acknowledged: "10"},
			apart:    2 * second,
			lockWait: second,
			want:     ag.WritesSlow,
		},
		"the primary shows the least position": {
			first:    positions{primary: "10", secondary: "20", acknowledged: "10"},
			second:   positions{primary: "10", secondary: "20", acknowledged: "10"},
			apart:    2 * second,
			lockWait: second,
			want:     ag.WritesSlow,
		},
		"a busy secondary is always behind": {
			first:    stuck,
			second:   positions{primary: "30", secondary: "20", acknowledged: "20"},
			apart:    2 * second,
			lockWait: second,
			want:     ag.WritesOK,
		},
		"the first commit after an idle time": {
			first:    positions{primary: "10", secondary: "10", acknowledged: "10"},
			second:   stuck,
			apart:    time.Minute,
			lockWait: second,
			want:     ag.WritesOK,
		},
		"an open transaction blocks others": {
			first:    positions{primary: "20", secondary: "20", acknowledged: "20"},
			second:   positions{primary: "20", secondary: "20", acknowledged: "20"},
			apart:    2 * second,
			lockWait: time.Minute,
			want:     ag.WritesOK,
		},
		"the primary shows no position of them": {
			first:    positions{primary: "20", secondary: "20", acknowledged: ""},
			second:   positions{primary: "20", secondary: "20", acknowledged: ""},
			apart:    2 * second,
			lockWait: second,
			want:     ag.WritesOK,
		},
		"two passes in a row": {
			first:    stuck,
			second:   stuck,
			apart:    50 * time.Millisecond,
			lockWait: second,
			want:     ag.WritesOK,
		},
		"a short wait for a lock": {
			first:    stuck,
			second:   stuck,
			apart:    2 * second,
			lockWait: 20 * time.Millisecond,
			want:     ag.WritesOK,
		},
		"no request waits": {
			first:    stuck,
			second:   stuck,
			apart:    2 * second,
			lockWait: 0,
			want:     ag.WritesOK,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			for _, isPaused := range []bool{false, true} {
				in := settledInput(t)
				in.Policy.Paused = isPaused

				var got ag.Writes
				for _, at := range []positions{tt.first, tt.second} {
					for i := range in.Snapshot.Replicas {
						if r := &in.Snapshot.Replicas[i]; r.Name == in.Authority.Holder.Replica {
							r.Local.Databases[0].HardenedLSN = at.primary
							r.Local.LockWait = tt.lockWait
						} else {
							r.Local.Databases[0].HardenedLSN, r.SeenByPrimary.Databases[0].HardenedLSN = at.secondary,
								at.acknowledged
						}
					}

					d := Decide(in)
					got = Pass{Policy: in.Policy, Snapshot: in.Snapshot, Authority: in.Authority, Decision: d}.Writes()
					in.Watch = d.Watch
					in.Clock = ag.Clock{Began: in.Clock.Ended + tt.apart, Ended: in.Clock.Ended + tt.apart}
				}

				if got.State != tt.want {
					t.Errorf("paused %t: got %s (%s), want %s", isPaused, got.State, got.Why, tt.want)
				}
			}
		})
	}
}

// A client that times out and tries again begins a new wait for the lock.
func TestWritesStayInDoubtWhileAClientTriesAgain(t *testing.T) {
	t.Parallel()
	in := settledInput(t)

	primary := in.Snapshot.Find(in.Authority.Holder.Replica)
	primary.Local.Databases[0].HardenedLSN = "20"
	for i, wait := range []time.Duration{second, 3 * second, time.Millisecond, time.Millisecond, time.Millisecond} {
		primary.Local.LockWait = wait

		in.Snapshot.Find("mssql-2").SeenByPrimary.Databases[0].HardenedLSN = "1"
		d := Decide(in)
		if got := (Pass{
			Policy:    in.Policy,
			Snapshot:  in.Snapshot,
			Authority: in.Authority,
			Decision:  d,
		}).Writes(); i > 0 && got.State != ag.WritesSlow {
			t.Errorf("pass %d: %s", i, got.State)
		}

		in.Watch = d.Watch
		in.Clock = ag.Clock{Began: in.Clock.Ended + 2*second, Ended: in.Clock.Ended + 2*second}
	}
}

// This controller has just begun to lead, and has never seen the commit that keeps the lock.
func TestALockWaitOnASupersededPrimaryEndsWritesOK(t *testing.T) {
	t.Parallel()

	in := settledInput(t)
	in.Snapshot.Find(in.Authority.Holder.Replica).Local.LockWait = 2 * second
	in.Snapshot.Find("mssql-2").Local.Sequence += 1 << 32

	if got := (Pass{
		Policy:    in.Policy,
		Snapshot:  in.Snapshot,
		Authority: in.Authority,
	}).Writes(); got.State != ag.WritesSlow {
		t.Errorf("got %s (%s), want %s", got.State, got.Why, ag.WritesSlow)
	}
}

// A person may have promoted the silent replica before this controller began to lead. The other secondary has
// acknowledged all of the log, so nothing else shows the commit that keeps the lock.
func TestALockWaitBesideASilentReplicaEndsWritesOKUntilTheLogGrows(t *testing.T) {
	t.Parallel()

	in := settledInput(t)
	in.Watch = ag.Watch{}

	silent := in.Snapshot.Find("mssql-1")
	silent.Local = ag.Local{Reach: ag.ReachTimeout}
	silent.SeenByPrimary = &ag.Remote{}

	primary := in.Snapshot.Find("mssql-0")
	primary.Local.LockWait = 2 * second
	follower := in.Snapshot.Find("mssql-2")

	for pass, step := range []struct {
		logEnd string
		want   ag.WriteState
	}{{"10", ag.WritesSlow}, {"10", ag.WritesSlow}, {"11", ag.WritesSlow}, {"12", ag.WritesOK}} {
		primary.Local.Databases[0].HardenedLSN = step.logEnd
		follower.Local.Databases[0].HardenedLSN = step.logEnd
		follower.SeenByPrimary.Databases[0].HardenedLSN = step.logEnd

		d := Decide(in)
		got := Pass{Policy: in.Policy, Snapshot: in.Snapshot, Authority: in.Authority, Decision: d}.Writes()

		if got.State != step.want {
			t.Errorf("pass %d: got %s (%s), want %s", pass, got.State, got.Why, step.want)
		}

		in.Watch = d.Watch
		in.Clock = ag.Clock{Began: in.Clock.Ended + 2*second, Ended: in.Clock.Ended + 2*second}
	}
}

// Nobody can promote a witness, so its silence hides no later promotion.
func TestALockWaitBesideASilentWitnessKeepsWritesOK(t *testing.T) {
	t.Parallel()

	in := settledInput(t)
	in.Watch = ag.Watch{}

	witness := in.Snapshot.Find("mssql-1")
	witness.Mode = ag.ModeConfigurationOnly
	witness.Local = ag.Local{Reach: ag.ReachTimeout}
	witness.SeenByPrimary = &ag.Remote{}
	in.Snapshot.Find("mssql-0").Local.LockWait = 2 * second

	got := Pass{Policy: in.Policy, Snapshot: in.Snapshot, Authority: in.Authority, Decision: Decide(in)}.Writes()
	if got.State != ag.WritesOK {
		t.Errorf("got %s (%s), want %s", got.State, got.Why, ag.WritesOK)
	}
}

// An application's own transaction can hold the lock, so lock waits alone prove no waiting commit.
func TestOnlyACommitThatWasSeenWaitingIsStatedAsAFact(t *testing.T) {
	t.Parallel()

	for commitWait, want := range map[time.Duration]string{
		0:          "sessions on primary mssql-0 have waited for locks",
		2 * second: "commits on primary mssql-0 are waiting for secondaries",
	} {
		in := settledInput(t)
		in.Watch = ag.Watch{}

		silent := in.Snapshot.Find("mssql-1")
		silent.Local = ag.Local{Reach: ag.ReachTimeout}
		silent.SeenByPrimary = &ag.Remote{}

		primary := in.Snapshot.Find("mssql-0")
		primary.Local.LockWait = 2 * second
		primary.Local.CommitWait = commitWait

		got := Pass{Policy: in.Policy, Snapshot: in.Snapshot, Authority: in.Authority, Decision: Decide(in)}.Writes()
		if got.State != ag.WritesSlow || !strings.HasPrefix(got.Why, want) {
			t.Errorf("a commit wait of %s: got %s (%s), want %q", commitWait, got.State, got.Why, want)
		}
	}
}

func TestWritesNeedSecondariesWhileThePrimaryIsAsynchronousOnlyInTheSpec(t *testing.T) {
	t.Parallel()

	in := settledInput(t)
	in.Snapshot.Find(in.Authority.Holder.Replica).Mode = ag.ModeAsynchronous

	for _, name := range []string{"mssql-1", "mssql-2"} {
		in.Snapshot.Find(name).SeenByPrimary.Databases[0].Sync = ag.SyncSynchronizing
	}

	pass := Pass{Policy: in.Policy, Snapshot: in.Snapshot, Authority: in.Authority}
	if got := pass.Writes(); got.State != ag.WritesBlocked {
		t.Errorf("got %s (%s)", got.State, got.Why)
	}
}
