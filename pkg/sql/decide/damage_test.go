package decide

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var damagedOrders = []ag.DamagedDatabase{{Name: "orders", Pages: 1}}

// A rollout deletes the primary's pod only if there is a successor.
func TestAReplicaWithDamagedPages_IsElectedLastAndIsNoSuccessor(t *testing.T) {
	t.Parallel()

	for _, handsOver := range []bool{true, false} {
		w := newWorld(3, func(w *world) { w.policy.HandsOverOnStop = handsOver })
		w.runQuietly(10 * time.Second)
		in, _ := w.input()

		for _, step := range []struct{ alsoDamaged, elected, successor string }{
			{alsoDamaged: "mssql-1", elected: "mssql-2", successor: "mssql-2"},
			{alsoDamaged: "mssql-2", elected: "mssql-1"},
		} {
			in.Snapshot.Find(step.alsoDamaged).Manager.DamagedDatabases = damagedOrders

			if got := Decide(in); got.Elected != step.elected || got.Successor != step.successor {
				t.Errorf("%+v: %q is elected, and the successor is %q", step, got.Elected, got.Successor)
			}
		}
	}
}

func TestAReplicaWithDamagedPages_WinsIfThePromotionOfTheIntactOneHasFailed(t *testing.T) {
	t.Parallel()

	w := newWorld(3)
	w.runQuietly(10 * time.Second)
	in, _ := w.input()
	in.Snapshot.Find("mssql-2").Manager.DamagedDatabases = damagedOrders

	options := electionOptions{assumeLost: []string{"mssql-0"}, primaryIsLive: true, avoid: "mssql-1"}
	if winner := newView(in).holdElection(options).winner; winner != "mssql-2" {
		t.Errorf("%q wins", winner)
	}
}
