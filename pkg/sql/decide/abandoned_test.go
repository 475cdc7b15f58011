package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A person has forced mssql-0, which is gone now.
func TestThePolicyNeverChoosesBetweenTwoHistories(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		leftBehind  []string
		unchecked   []string
		unreachable string
		// offered are the replicas for which the block has a command. Without any, the policy forces a replica.
		offered []string
	}{
		"all have followed it": {},
		"only the abandoned history survives": {
			leftBehind: []string{"mssql-1", "mssql-2"},
			offered:    []string{"mssql-1"},
		},
		"the Lease was recreated": {
			unchecked: []string{"mssql-1", "mssql-2"},
			offered:   []string{"mssql-1"},
		},
		"both histories survive": {
			leftBehind: []string{"mssql-1"},
			offered:    []string{"mssql-2", "mssql-1"},
		},
		"only the current history is in reach": {leftBehind: []string{"mssql-1"}, unreachable: "mssql-1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			in := orphanedInput(t)
			in.Memory.BlockedSince = in.Now.Add(-time.Hour)
			in.Authority.StaleReplicas = tt.leftBehind
			in.Authority.Notes = &ag.Notes{
				LostCommitHolders: tt.leftBehind,
				UncheckedReplicas: tt.unchecked,
				UpdatedInEpoch:    ag.EpochInfo{Epoch: in.Authority.Epoch, Forced: true},
			}

			if r := in.Snapshot.Find(tt.unreachable); r != nil {
				r.Local = ag.Local{Reach: ag.ReachTimeout}
			}

			v := newView(in)
			d := newDraft(v)
			d.addBlock(ag.ReasonNotEnoughAnswers, "R13", "", "no quorum")

			if forced := v.forceIfPolicyAllows(d); forced != (len(tt.offered) == 0) {
				t.Fatalf("a replica is forced: %t; blocks: %+v", forced, d.result.Blocks)
			}

			for _, replica := range tt.offered {
				if first := d.result.Blocks[0]; first.Reason != ag.ReasonAbandonedHistory {
					t.Errorf("the first block is %+v", first)
				}

				offers := func(b ag.Block) bool {
					return b.Reason == ag.ReasonAbandonedHistory &&
						strings.Contains(b.Message, v.commands().ForceFailover(replica))
				}
				if !slices.ContainsFunc(d.result.Blocks, offers) {
					t.Errorf("no block has the command for %s: %+v", replica, d.result.Blocks)
				}
			}
		})
	}
}

// The plan of a forced failover shows this refusal, also without allowDataLoss.
func TestAReplicaThatWasLeftBehindSaysWhatItsPromotionLoses(t *testing.T) {
	t.Parallel()

	in := settledInput(t)
	in.Authority.StaleReplicas = []string{"mssql-1", "mssql-2"}
	in.Authority.Notes = &ag.Notes{
		LostCommitHolders: []string{"mssql-1"},
		UpdatedInEpoch:    ag.EpochInfo{Epoch: in.Authority.Epoch},
	}

	for _, r := range Decide(in).Readiness {
		if got, want := strings.Contains(r.Message, "left it behind"), r.Replica == "mssql-1"; got != want {
			t.Errorf("%s: %s", r.Replica, r.Message)
		}
	}
}

// Whoever has requested a forced failover may also have sent FORCE with T-SQL, for example while the API
// server was down.
func TestACanceledForcedFailoverCountsItsLostTargetAsPrimary(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		requestID string
		reach     ag.Reach
		want      bool
	}{
		"a person's target is unreachable":     {requestID: "r1", reach: ag.ReachTimeout, want: true},
		"a person's target has restarted":      {requestID: "r1", reach: ag.ReachOK},
		"the target of allowDataLoss was lost": {reach: ag.ReachTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			// The operation has no time left.
			op := &ag.Operation{
				Kind:      ag.OperationForced,
				Phase:     ag.PhaseFencing,
				Target:    "mssql-1",
				RequestID: tt.requestID,
			}

			in := settledInput(t)
			in.Authority.Holder = ag.Run{Replica: op.Target, PodUID: "gone", Nonce: "gone"}
			in.Authority.Operation = op
			in.Snapshot.Find(op.Target).Local.Reach = tt.reach

			v := newView(in)
			d := newDraft(v)
			v.continueForcedFencing(d, op)

			next := d.result.Actions[0].(ag.Swap).Next
			if next.Operation != nil {
				t.Fatalf("the operation continues: %+v", next.Operation)
			}

			if got := slices.Contains(next.MaybePrimary, op.Target); got != tt.want {
				t.Errorf("the target may have been primary: %t, want %t", got, tt.want)
			}

			if got := slices.Contains(next.StaleReplicas, "mssql-2"); got != tt.want {
				t.Errorf("the other secondary is stale: %t, want %t", got, tt.want)
			}
		})
	}
}
