package decide

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A secondary that has stepped aside has the newest configuration, and lacks what was acknowledged since. One
// that was waited for to the end lacks only what no client was told of.
func TestASecondaryThatWasLeftOutDoesNotWinBesideAManualOne(t *testing.T) {
	t.Parallel()

	for marked, winner := range map[bool]string{false: "", true: "mssql-2"} {
		in := settledInput(t)
		in.Policy.Replicas[1].AutoFailover = false
		db := &in.Snapshot.Replicas[2].Local.Databases[0]
		db.HardenedLSN = "1"

		db.FailoverReady = marked
		if b := newView(in).holdElection(electionOptions{assumeLost: []string{"mssql-0"}}); b.winner != winner {
			t.Errorf("marked as synchronized: %t; elected %q, want %q: %s", marked, b.winner, winner, b.why)
		}
	}
}

// The last primary has acknowledged alone, and may not win. Positions prove nothing,
// neither before the nomination nor after it, when it is stale.
func TestASecondaryThatWasLeftOutDoesNotWinBesideTheLastPrimary(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		change func(in *Input, last, own *ag.Database)
		winner string
	}{
		"the same position": {change: func(*Input, *ag.Database, *ag.Database) {}, winner: ""},
		"another recovery fork": {
			change: func(_ *Input, last, own *ag.Database) {
				last.RecoveryFork = "new"
				own.RecoveryFork = "old"
			},
			winner: "",
		},
		"no position": {change: func(_ *Input, last, _ *ag.Database) { last.HardenedLSN = "" }, winner: ""},
		"no position, but marked": {
			change: func(_ *Input, last, own *ag.Database) {
				last.HardenedLSN = ""
				own.FailoverReady = true
			},
			winner: "mssql-1",
		},
		"left by a FORCE": {
			change: func(in *Input, _, _ *ag.Database) {
				in.Authority.Notes = &ag.Notes{
					LostCommitHolders: []string{"mssql-1"},
					UpdatedInEpoch:    ag.EpochInfo{Epoch: in.Authority.Epoch},
				}
			},
			winner: "",
		},
	} {
		for _, stale := range [][]string{nil, {"mssql-0"}} {
			in := settledInput(t)
			r := in.Snapshot.Replicas
			in.Authority.CommitRule.RequiredSecondaries = 0
			in.Authority.StaleReplicas = stale
			r[0].Local.Role, r[0].Pod.Terminating, r[2].Pod.Terminating = ag.RoleResolving, true, true
			r[1].Local.Databases[0].FailoverReady = false
			tt.change(&in, &r[0].Local.Databases[0], &r[1].Local.Databases[0])

			if b := newView(in).holdElection(electionOptions{}); b.winner != tt.winner {
				t.Errorf("%s, stale %v: elected %q, want %q: %s", name, stale, b.winner, tt.winner, b.why)
			}
		}
	}
}
