package agops_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// forgotten: the custom resource was deleted, and created again over the volumes that are left.
func (b *simulatedGroup) forgotten() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.auth = ag.Authority{}
	b.memory = ag.Memory{}
	b.request = nil
}

func TestOnServersAGroupMadeAgainWithABlankVolumeWaitsForAPersonsWord(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := startSimulatedGroup(t, 3, "app")
		e := b.engine()
		b.until("the group", e, 90*time.Second, isSynchronizedUnder("ag1-0"))

		for i := range 3 {
			b.kill(i)
		}

		b.replaceVolume(0)
		b.start(1)
		b.start(2)
		b.forgotten()
		e = b.engine()

		r := b.until("the block", e, 60*time.Second, func(r agops.Report) bool { return len(r.Decision.Blocks) > 0 })
		if p := r.Snapshot.Primaries(); len(p) != 0 {
			t.Fatalf("%v was promoted, and the blank volume may have been the only one with the last commits", p)
		}

		b.mu.Lock()
		b.request = &ag.Request{ID: "go-on", Kind: "failover", Target: "ag1-1", AllowDataLoss: true}
		b.mu.Unlock()
		b.until("the group again, with a copy on the blank volume", e, 90*time.Second, func(r agops.Report) bool {
			p := r.Snapshot.Primaries()
			x := r.Snapshot.Find("ag1-0")

			return len(p) == 1 &&
				p[0] == "ag1-1" &&
				x.SeenByPrimary != nil &&
				len(x.SeenByPrimary.Databases) == 1 &&
				x.SeenByPrimary.Databases[0].Sync == ag.SyncSynchronized
		})
	})
}

func TestOnServersARequestIsAnsweredWhereTheGroupCannotBeMade(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := startSimulatedGroup(t, 2, "app")
		e := b.engine()
		b.until("the group", e, 90*time.Second, isSynchronizedUnder("ag1-0"))
		b.kill(0)
		b.kill(1)
		b.start(1)
		b.forgotten()

		b.request = &ag.Request{ID: "move", Kind: "failover", Target: "ag1-1"}
		r := b.until("an answer", b.engine(), 60*time.Second, func(r agops.Report) bool {
			return r.Memory.LastResult != nil
		})
		if got := r.Memory.LastResult; got.ID != "move" ||
			got.Result != "Refused" ||
			!strings.Contains(got.Message, "ag1-0 does not answer") {
			t.Errorf("answer %+v", got)
		}
	})
}
