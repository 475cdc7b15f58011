package decide

import (
	"strconv"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// stallResult is what the last of a series of passes over a primary with waiting commits has decided.
type stallResult struct {
	promotedAgain bool
	writes        ag.WriteState
	blocked       bool
}

// runStalledPasses decides every four seconds for two minutes, or until the primary is promoted again. Two passes see
// a commit wait. Later ones see only a client that waits for that commit's locks, and soon no client at all.
func runStalledPasses(in *Input, eachPass func(pass int, in *Input, primary *ag.Replica)) stallResult {
	const passes = 30

	primary := in.Snapshot.Find("mssql-0")

	var result stallResult

	for pass := range passes {
		primary.Local.CommitWait = 0
		primary.Local.LockWait = 0

		switch {
		case pass < 2:
			primary.Local.CommitWait = 2 * second
		case pass < 5:
			primary.Local.LockWait = 2 * second
		}

		eachPass(pass, in, primary)

		v := newView(*in)
		d := newDraft(v)

		if ruleSelfPromotion(v, d) == claimPass {
			return stallResult{promotedAgain: true}
		}

		ruleSlowCommits(v, d)

		decision := d.finishedDecision()
		report := Pass{Policy: in.Policy, Snapshot: in.Snapshot, Authority: in.Authority, Decision: decision}
		result = stallResult{writes: report.Writes().State, blocked: d.hasBlock(ag.ReasonCommitPending)}

		in.Watch = decision.Watch
		in.Clock = ag.Clock{Began: in.Clock.Ended + 4*time.Second, Ended: in.Clock.Ended + 4*time.Second}
	}

	return result
}

// A person has forced another replica, which told the primary of its promotion and is gone since.
func TestCommitsThatStallWithoutAVisibleCauseAreUnblockedOrReported(t *testing.T) {
	t.Parallel()

	loseSecondaries := func(in *Input) {
		in.Snapshot.Find("mssql-0").Local.RequiredToCommit = 0
		in.Authority.CommitRule.RequiredSecondaries = 0

		for _, name := range []string{"mssql-1", "mssql-2"} {
			in.Snapshot.Find(name).SeenByPrimary = &ag.Remote{}
			in.Snapshot.Find(name).Local = ag.Local{Reach: ag.ReachTimeout}
		}
	}
	keepTwoReplicas := func(in *Input) {
		loseSecondaries(in)

		in.Authority.CommitRule.Members = in.Authority.CommitRule.Members[:2]
		in.Snapshot.Find("mssql-2").Mode = ag.ModeAsynchronous
	}
	setHardenedLSN := func(in *Input, lsn string) {
		for i := range in.Snapshot.Replicas {
			replica := &in.Snapshot.Replicas[i]
			for j := range replica.Local.Databases {
				replica.Local.Databases[j].HardenedLSN = lsn
			}

			if isConnectedToPrimary(replica) {
				replica.SeenByPrimary.Databases[0].HardenedLSN = lsn
			}
		}
	}
	writeSlowly := func(pass int, in *Input, primary *ag.Replica) {
		primary.Local.CommitWait = 2 * second

		setHardenedLSN(in, strconv.Itoa(pass+1))
	}
	waitOnlyForLocks := func(pass int, _ *Input, primary *ag.Replica) {
		if pass > 0 {
			primary.Local.CommitWait = 0
			primary.Local.LockWait = time.Minute
		}
	}
	blocked := stallResult{writes: ag.WritesBlocked, blocked: true}

	tests := map[string]struct {
		prepare  func(in *Input)
		eachPass func(pass int, in *Input, primary *ag.Replica)
		want     stallResult
	}{
		"two replicas need no other vote": {prepare: keepTwoReplicas, want: stallResult{promotedAgain: true}},
		"new commits stall too": {
			prepare:  keepTwoReplicas,
			eachPass: writeSlowly,
			want:     stallResult{promotedAgain: true},
		},
		"automatic failover is off": {
			prepare: func(in *Input) {
				keepTwoReplicas(in)

				in.Policy.AutoFailover = false
			},
			want: blocked,
		},
		"a replica that was seen promoted manually is gone": {
			prepare: func(in *Input) {
				keepTwoReplicas(in)

				in.Authority.ManualPromotions = []ag.ManualPromotion{{Replica: "mssql-1"}}
			},
			want: blocked,
		},
		"no majority responds":      {prepare: loseSecondaries, want: blocked},
		"secondaries are connected": {want: blocked},
		"secondaries are only slow": {eachPass: writeSlowly, want: stallResult{writes: ag.WritesSlow}},
		"a secondary does not acknowledge": {
			prepare: func(in *Input) { in.Snapshot.Find("mssql-2").SeenByPrimary.Databases[0].HardenedLSN = "1" },
			want:    stallResult{writes: ag.WritesOK},
		},
		"the configuration still changes": {
			prepare:  keepTwoReplicas,
			eachPass: func(_ int, _ *Input, primary *ag.Replica) { primary.Local.Sequence++ },
			want:     stallResult{writes: ag.WritesOK},
		},
		"the commit is acknowledged": {
			eachPass: func(pass int, in *Input, _ *ag.Replica) {
				if pass == 3 {
					setHardenedLSN(in, "21")
				}
			},
			want: stallResult{writes: ag.WritesOK},
		},
		"the primary shows no log positions": {
			prepare: func(in *Input) { setHardenedLSN(in, "") },
			want:    stallResult{writes: ag.WritesOK},
		},
		"one slow commit, and then ordinary lock waits": {
			prepare:  keepTwoReplicas,
			eachPass: waitOnlyForLocks,
			want:     stallResult{writes: ag.WritesSlow},
		},
		"lock waits, and a secondary that no repair makes follow": {
			prepare: func(in *Input) {
				secondary := in.Snapshot.Find("mssql-1")
				resolving := secondary.Local
				resolving.Role = ag.RoleResolving

				keepTwoReplicas(in)

				secondary.Local = resolving
				in.Memory.Recoveries = []ag.Recovery{{Replica: "mssql-1", Attempts: repairStepsBeforeSelfPromotion}}
			},
			eachPass: waitOnlyForLocks,
			want:     stallResult{promotedAgain: true},
		},
		"a client retries with new rows, and is mostly seen early in its wait": {
			prepare: keepTwoReplicas,
			eachPass: func(pass int, in *Input, primary *ag.Replica) {
				writeSlowly(pass, in, primary)

				if pass%3 != 0 {
					primary.Local.CommitWait = time.Millisecond
				}
			},
			want: stallResult{promotedAgain: true},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := settledInput(t)
			setHardenedLSN(&in, "20")

			if tt.prepare != nil {
				tt.prepare(&in)
			}

			if tt.eachPass == nil {
				tt.eachPass = func(int, *Input, *ag.Replica) {}
			}

			got := runStalledPasses(&in, tt.eachPass)
			if got != tt.want {
				t.Fatalf("got %+v, want %+v", got, tt.want)
			}

			if !got.blocked {
				return
			}

			// The command that the block names must be accepted.
			in.Request = &ag.Request{ID: "r1", Kind: "failover", Target: "mssql-0", AllowDataLoss: true}
			v := newView(in)
			d := newDraft(v)
			ruleRequest(v, d)

			if result := d.nextMemory.LastResult; result != nil && result.Reason == ag.ReasonAlreadyPrimary {
				t.Errorf("the request was refused: %+v", result)
			}
		})
	}
}
