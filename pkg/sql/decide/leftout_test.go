package decide

import "testing"

// A secondary that has stepped aside has the newest configuration, and lacks what was acknowledged since. One
// that was waited for to the end lacks only what no client was told of.
func TestASecondaryThatWasLeftOutDoesNotWinBesideAManualOne(t *testing.T) {
	t.Parallel()
	for marked, winner := range map[bool]string{false: "", true: "mssql-2"} {
		in := settledInput(t)
		in.Policy.Replicas[1].Auto = false
		db := &in.Snapshot.Replicas[2].Local.Databases[0]
		db.HardenedLSN, db.FailoverReady = "1", marked
		if b := newView(in).elect(question{without: []string{"mssql-0"}}); b.winner != winner {
			t.Errorf("marked as synchronized: %t; elected %q, want %q: %s", marked, b.winner, winner, b.why)
		}
	}
}
