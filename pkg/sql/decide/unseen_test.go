package decide

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The Lease of a group of two was lost. mssql-1 has the higher sequence number, and its commits need mssql-2.
func TestWithoutALeaseAHigherNumberDoesNotOutrankAReplicaThatCommittedAlone(t *testing.T) {
	t.Parallel()

	const onePromotion = 1 << 32

	cases := map[string]struct {
		arrange    func(newest, other *ag.Local)
		wantWinner string
	}{
		"the other could commit alone": {
			arrange: func(_, other *ag.Local) { other.RequiredToCommit = 0 },
		},
		"both needed a secondary": {
			arrange:    func(_, _ *ag.Local) {},
			wantWinner: "mssql-1",
		},
		"the group never needs a secondary": {
			arrange: func(newest, other *ag.Local) {
				newest.RequiredToCommit = 0
				other.RequiredToCommit = 0
			},
			wantWinner: "mssql-1",
		},
		"the other was catching up": {
			arrange: func(_, other *ag.Local) {
				other.RequiredToCommit = 0
				other.Databases[0].FailoverReady = false
			},
			wantWinner: "mssql-1",
		},
	}

	for name, c := range cases {
		in := orphanedInput(t)
		in.Policy.Replicas = in.Policy.Replicas[1:]
		in.Snapshot.Replicas = in.Snapshot.Replicas[1:]

		newest := &in.Snapshot.Find("mssql-1").Local
		newest.Sequence += onePromotion
		c.arrange(newest, &in.Snapshot.Find("mssql-2").Local)

		v := newView(in).withRecreatedRecord()
		if winner := v.holdElection(electionOptions{}).winner; winner != c.wantWinner {
			t.Errorf("%s: the winner is %q, want %q", name, winner, c.wantWinner)
		}

		offered := v.whyPersonMustChoose(nil).forceTargets
		if c.wantWinner == "" && !slices.Contains(offered, "mssql-2") {
			t.Errorf("%s: a person is offered %v, want mssql-2", name, offered)
		}

		if c.wantWinner == "" && !v.awaitChoiceOfHistory(&draft{}) {
			t.Errorf("%s: allowDataLoss may force a replica", name)
		}
	}
}
