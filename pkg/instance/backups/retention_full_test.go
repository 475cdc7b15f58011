//go:build linux

package backups

import (
	"context"
	"io"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// quotaStore refuses each write that would take its objects above a number of bytes.
type quotaStore struct {
	*storetest.Memory
	quota  atomic.Int64
	reason store.Reason
}

// limitStore puts a quota before the store, which is unlimited at first.
func (w *world) limitStore() *quotaStore {
	limited := &quotaStore{Memory: w.store, reason: store.ReasonFull}
	limited.quota.Store(math.MaxInt64)
	w.front = limited

	return limited
}

// leaveFree lowers the quota to what the store holds and so many bytes more.
func (s *quotaStore) leaveFree(bytes int64) { s.quota.Store(s.usedBytes() + bytes) }

func (s *quotaStore) usedBytes() (total int64) {
	for _, key := range s.Keys() {
		data, _ := s.Peek(key)
		total += int64(len(data))
	}

	return total
}

func (s *quotaStore) checkRoom(bytes int64) error {
	if s.usedBytes()+bytes > s.quota.Load() {
		return &store.Error{Reason: s.reason, Message: "no space left"}
	}

	return nil
}

func (s *quotaStore) Put(ctx context.Context, key string, data []byte) error {
	if err := s.checkRoom(int64(len(data))); err != nil {
		return err
	}

	return s.Memory.Put(ctx, key, data)
}

func (s *quotaStore) Upload(ctx context.Context, key string, from io.ReaderAt, size int64, p store.Progress) error {
	if err := s.checkRoom(size); err != nil {
		return err
	}

	return s.Memory.Upload(ctx, key, from, size, p)
}

// retentionRuns counts the runs that came to their last step.
func (w *world) retentionRuns() int { return w.store.Requests().Abort }

func (w *world) setRetention(days int32) { w.change(func() { w.policy.RetentionDays = days }) }

// withThreeFullBackups runs an instance until 19 January, with full backups of orders from the 1st, 9th and 16th, and
// waits for that day's retention. A retention of two days needs only the last of them.
func (w *world) withThreeFullBackups() *node {
	w.policy.Differential = backup.Never
	n := w.ready("orders")

	for _, day := range []int{9, 16, 19} {
		w.write("orders")
		w.skipTo(day, 2)
		w.caughtUp(2 * time.Minute)
	}

	time.Sleep(startupDelay + 2*time.Minute)
	w.wantData("orders", "FFF")

	return n
}

// writeBetweenBackups adds a row to orders, and returns a moment after it that only a later log backup can cover.
func (w *world) writeBetweenBackups() time.Time {
	time.Sleep(5 * time.Second)
	return w.write("orders")
}

// writeUntilRefused returns a moment whose row waits in the spool.
func (w *world) writeUntilRefused(reason store.Reason) time.Time {
	at := w.writeBetweenBackups()
	w.problem(3*time.Minute, backup.SeverityNote, string(reason))
	time.Sleep(time.Second) // The next backup must not end in the same millisecond.

	return at
}

func TestRetention_ALowerOneMakesRoomInAFullStore(t *testing.T) {
	restart := func(_ *world, n *node) { n.start() }

	for name, c := range map[string]struct {
		freeBytes int64
		reason    store.Reason
		meanwhile func(*world, *node)
	}{
		"to the last byte":           {reason: store.ReasonFull},
		"with room for its clock":    {reason: store.ReasonFull, freeBytes: 100},
		"that only reports an error": {reason: store.ReasonUnavailable},
		"after a restart":            {reason: store.ReasonFull, meanwhile: restart},
		"that cannot be opened for writing": {reason: store.ReasonFull, meanwhile: func(w *world, n *node) {
			w.store.Remove(archiveID + "/RESTORE.txt")
			w.front.(*quotaStore).leaveFree(0)
			n.start()
		}},
		"for longer than the retention": {reason: store.ReasonFull, freeBytes: 100, meanwhile: func(w *world, _ *node) {
			w.skipTo(22, 2)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				limited := w.limitStore()
				limited.reason = c.reason
				n := w.withThreeFullBackups()

				limited.leaveFree(c.freeBytes)
				refused := w.writeUntilRefused(c.reason)

				if c.meanwhile != nil {
					c.meanwhile(w, n)
				}

				last := w.writeBetweenBackups()
				time.Sleep(2 * time.Minute)
				w.wantData("orders", "FFF")

				w.setRetention(2)
				w.caughtUp(3 * time.Minute)
				w.wantData("orders", "F")
				w.restorable("orders", time.Now().Add(-47*time.Hour), refused, last)

				// What the run could not write, it makes up for.
				time.Sleep(startupDelay + 2*time.Minute)
				w.noProblem()
			})
		})
	}
}

func TestRetention_RunsOnceWhenTheStoreBecomesFull(t *testing.T) {
	for name, fill := range map[string]func(*world, *quotaStore){
		"for logs": func(w *world, limited *quotaStore) {
			limited.leaveFree(0)
			w.writeUntilRefused(store.ReasonFull)
		},
		"for data backups only": func(w *world, _ *quotaStore) {
			w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
				if op == storetest.OpUpload && strings.HasSuffix(key, ".bak") {
					return &store.Error{Reason: store.ReasonFull, Message: "no space left"}
				}

				return nil
			}})
			w.primary().task(ag.BackupTask{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				limited := w.limitStore()
				w.ready("orders")
				time.Sleep(startupDelay + 2*time.Minute)

				fill(w, limited)
				w.until("a second run", time.Minute, func() bool { return w.retentionRuns() == 2 })
				time.Sleep(3 * time.Hour)

				if runs := w.retentionRuns(); runs != 2 {
					w.t.Errorf("the retention ran %d times, want 2", runs)
				}
			})
		})
	}
}

func TestRetention_InAFullStoreHonorsDamageThatHasNoNote(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		limited := w.limitStore()
		n := w.withThreeFullBackups()
		limited.leaveFree(0)
		w.writeUntilRefused(store.ReasonFull)

		fulls := slices.DeleteFunc(w.sets("orders"), func(set chain.Set) bool { return set.Kind != chain.Full })
		w.flipBit(archiveID+"/"+fulls[2].Files[0].Key, middleByte)
		_ = n.download(fulls[2])

		w.setRetention(2)
		w.until("a deletion", 3*time.Minute, func() bool { return len(w.keysWith(fulls[0].Files[0].Key)) == 0 })
		time.Sleep(time.Minute)

		if len(w.keysWith(fulls[1].Files[0].Key)) == 0 {
			w.t.Error("the last whole full backup is deleted")
		}
	})
}

func TestRetention_RunsOnceAfterItIsLowered(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.withThreeFullBackups()
		before := w.retentionRuns()

		for _, days := range []int32{40, 2, 3} {
			w.setRetention(days)
			time.Sleep(time.Minute)
		}

		w.wantData("orders", "F")
		time.Sleep(2 * time.Hour)

		if runs := w.retentionRuns() - before; runs != 1 {
			w.t.Errorf("the retention ran %d times, want once", runs)
		}
	})
}

func TestRetention_InAFullStoreSparesWhatIsStillToGetAName(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		limited := w.limitStore()
		w.withThreeFullBackups()
		limited.leaveFree(0)
		at := w.writeUntilRefused(store.ReasonFull)

		w.change(func() {
			w.policy.Keep.Monthly = 3
			w.policy.RetentionDays = 2
		})
		w.caughtUp(3 * time.Minute)
		time.Sleep(time.Minute)

		w.wantData("orders", "FF")
		w.wantNames("monthly-2000-01 orders")
		w.restorable("orders", at)

		if first := w.sets("orders")[0]; first.Kind != chain.Full || first.Start.Day() != 1 {
			w.t.Errorf("the month's first full backup is gone, and the oldest backup is %+v", first)
		}
	})
}

// A new primary cannot write its term document to a full store.
func TestRetention_OfANewPrimaryInAFullStore(t *testing.T) {
	for name, c := range map[string]struct {
		forced bool
		doubt  func(*world)
		// held is the note that says why nothing is deleted.
		held string
	}{
		"makes room":              {},
		"after a forced failover": {forced: true, held: reasonRetentionHeld},
		"on failsafe": {held: reasonRetentionFailed, doubt: func(w *world) {
			w.change(func() { w.failsafe = true })
		}},
		"beside another writer": {held: reasonRetentionFailed, doubt: func(w *world) {
			sets := w.sets("orders")
			intruder := sets[len(sets)-1]
			intruder.ID, intruder.Run, intruder.Epoch = "clone", "clone", intruder.Epoch+5
			intruder.End, intruder.Finish = time.Now(), time.Now()
			w.put(intruder)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2}, func(w *world) {
				limited := w.limitStore()
				w.create("orders")
				family := w.primary().ask("SELECT CONVERT(nvarchar(36), " +
					"family_guid) FROM sys.database_recovery_status WHERE database_id = DB_ID(N'orders')")
				w.oldFull("orders", family, 20)
				w.oldFull("orders", family, 10)
				w.ready()

				limited.quota.Store(0)
				before := w.writeUntilRefused(store.ReasonFull)
				w.failOver(w.nodes[1], 1, c.forced)
				after := w.writeBetweenBackups()
				time.Sleep(2 * time.Minute)

				if c.doubt != nil {
					c.doubt(w)
				}

				w.setRetention(2)
				time.Sleep(3 * time.Minute)

				isOldest := func(set chain.Set) bool { return set.ID == "old20" }
				if stays := slices.ContainsFunc(w.sets("orders"), isOldest); stays != (c.held != "") {
					w.t.Fatalf("the expired backup stays: %v; %+v", stays, w.primary().summary())
				}

				if c.held != "" {
					w.problem(0, backup.SeverityNote, c.held)
					return
				}

				limited.quota.Store(math.MaxInt64)
				w.caughtUp(3 * time.Minute)
				w.restorable("orders", before, after)
			})
		})
	}
}
