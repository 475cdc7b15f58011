package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// This process has never seen the primary, mssql-0, whose last renewal says that mssql-1 is 5 s behind.
func TestANewControllerBoundsTheLossByTheReports(t *testing.T) {
	t.Parallel()
	peer := func(in *Input) *ag.ManagerStatus { return &in.Snapshot.Find("mssql-2").Manager }

	nominated := func(in *Input) { in.Authority.Epoch++ }
	const vouched, later = "may have kept writing with the confirmation of mssql-2", "another promotion has followed"
	for name, tt := range map[string]struct {
		change func(*Input)
		want   string
	}{
		"within the limit": {change: func(*Input) {}, want: ""},
		"beyond it": {
			change: func(in *Input) { in.Authority.LagReport.SecondsBehind["mssql-1"] = 7 },
			want:   "it may lack up to 31s of commits; maxReplicationLagSeconds allows 30",
		},
		"a peer has heard more": {
			change: func(in *Input) {
				r := *in.Authority.LagReport
				r.At = time.Hour
				r.SecondsBehind = map[string]int64{"mssql-1": 100}
				peer(in).Lag.Report = &r
			},
			want: "up to 124s",
		},
		"an older primary": {change: func(in *Input) { in.Authority.LagReport = nil }, want: "has not reported it"},
		"no value": {
			change: func(in *Input) { in.Authority.LagReport.SecondsBehind = nil },
			want:   "has not reported it",
		},
		"a peer has restarted": {change: func(in *Input) { peer(in).Lag.Complete = false }, want: vouched},
		"a peer is down":       {change: func(in *Input) { peer(in).Reach = ag.ReachTimeout }, want: vouched},
		"one peer of two that it needs": {
			change: func(in *Input) {
				peer(in).Reach = ag.ReachTimeout
				in.Authority.LagReport.ConfirmationsNeeded = 2
				in.Authority.CommitRule.RequiredSecondaries = 0
			},
			want: "",
		},
		"the record needs fewer": {
			change: func(in *Input) {
				peer(in).Reach = ag.ReachTimeout
				in.Authority.LagReport.ConfirmationsNeeded = 2
			},
			want: vouched,
		},
		"it needs no peer": {
			change: func(in *Input) { in.Authority.LagReport.ConfirmationsNeeded = 0 },
			want:   "without any other replica",
		},
		"no write lease":        {change: func(in *Input) { in.Authority.NoWriteLease = true }, want: "no write lease"},
		"a nominee since":       {change: nominated, want: ""},
		"another primary since": {change: func(in *Input) { in.Authority.LastPrimary = "mssql-2" }, want: later},
		"perhaps another one": {
			change: func(in *Input) { in.Authority.MaybePrimary = []string{"mssql-2"} },
			want:   later,
		},
		"itself again": {
			change: func(in *Input) { nominated(in); in.Authority.Sequences[0].Sequence++ },
			want:   later,
		},
		"perhaps itself again": {
			change: func(in *Input) {
				nominated(in)
				in.Authority.AbandonedPromotions = []ag.AbandonedPromotion{{Epoch: in.Authority.Epoch}}
			},
			want: later,
		},
	} {
		in := orphanedInput(t)
		in.Policy.MaxLag = 30 * time.Second
		in.Watch = ag.Watch{}
		in.Authority.Sequences = []ag.ReplicaSequence{{Replica: "mssql-0", Sequence: 9}}
		in.Authority.LagReport = &ag.LagReport{
			Replica:             "mssql-0",
			Epoch:               in.Authority.Epoch,
			Sequence:            9,
			Peers:               []string{"mssql-1", "mssql-2"},
			ConfirmationsNeeded: 1,
			SecondsBehind:       map[string]int64{"mssql-1": 5},
		}
		in.Snapshot.Find("mssql-1").Manager.Lag.Complete, peer(&in).Lag.Complete = true, true
		tt.change(&in)

		v := newView(in)
		if got := v.whyLossExceedsLimit(v.snapshot.Find("mssql-1")); !strings.Contains(got, tt.want) ||
			(tt.want == "" && got != "") {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
