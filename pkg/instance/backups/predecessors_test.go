//go:build linux

package backups

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// beginArchive gives the server a new archive, and waits until that has its backups.
func (w *world) beginArchive(n *node, id string) {
	w.change(func() { w.policy.Archive = id })
	w.until("the archive changes", time.Hour, func() bool { return n.summary().Archive == id })
	w.caughtUp(time.Hour)
}

// awaitPredecessors waits until the server reports the earlier archives, and checks the origin in its own one.
func (w *world) awaitPredecessors(n *node, origin backup.Origin) {
	w.t.Helper()
	w.until("the earlier archives are compared", time.Minute, func() bool { return n.summary().Predecessors != nil })

	own, err := archive.Open(w.t.Context(), w.store, n.summary().Archive)
	if err != nil {
		w.t.Fatal(err)
	}

	if got, err := own.Origin(w.t.Context()); got != origin || err != nil {
		w.t.Errorf("the origin is %q (%v), want %q", got, err, origin)
	}
}

func TestNewArchive_OnTheSameDatabasesKeepsTheEarlierOneWithinReach(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		w.awaitPredecessors(n, "")

		w.beginArchive(n, "ag1-second")
		w.awaitPredecessors(n, backup.OriginSameDatabases)
		w.noProblem()

		if got := n.summary().Predecessors.Archives; !slices.Equal(got, []string{archiveID}) {
			t.Errorf("the earlier archives are %v", got)
		}
	})
}

func TestNewArchive_ReplacesAnEarlierOneWithOtherDatabasesOnlyIfAPersonHasSaidSo(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		w.beginArchive(n, "ag1-second")
		n.sql("DROP DATABASE orders")
		w.create("orders")

		w.beginArchive(n, "ag1-third")
		w.awaitPredecessors(n, "")

		w.change(func() { w.policy.Origin = backup.OriginEmpty })
		w.beginArchive(n, "ag1-fourth")
		w.awaitPredecessors(n, backup.OriginEmpty)
		w.noProblem()
	})
}

func TestNewArchive_GivesNoAllClearWhileAnEarlierOneCannotBeRead(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		w.store.SetFaults(storetest.Faults{Before: func(_ storetest.Op, key string) error {
			if strings.HasPrefix(key, archiveID+"/") {
				return &store.Error{Reason: store.ReasonDenied, Message: "access is denied"}
			}

			return nil
		}})

		w.beginArchive(n, "ag1-second")
		w.problem(time.Minute, backup.SeverityNote, reasonPredecessorsUnread, "access is denied")

		if found := n.summary().Predecessors; found != nil {
			t.Errorf("the server reports %+v", found)
		}

		w.store.SetFaults(storetest.Faults{})
		w.until("the search is repeated", 2*time.Minute, func() bool { return n.summary().Predecessors != nil })
		w.noProblem()
	})
}
