//go:build linux

package backups

import (
	"context"
	"encoding/json"
	"io"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// keysWith returns the keys that contain all the texts.
func (w *world) keysWith(texts ...string) []string {
	return slices.DeleteFunc(w.store.Keys(), func(key string) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(key, text) })
	})
}

// replace changes an object as another program would, which is no overwrite by the server.
func (w *world) replace(key string, content []byte) {
	w.store.Remove(key)
	w.store.Poke(key, content)
}

// flipBit changes one bit of an object, and returns what the object was.
func (w *world) flipBit(key string, at func(content []byte) int) (whole []byte) {
	whole, _ = w.store.Peek(key)
	flipped := slices.Clone(whole)
	flipped[at(whole)] ^= 1
	w.replace(key, flipped)

	return whole
}

func firstByte([]byte) int          { return 0 }
func middleByte(content []byte) int { return len(content) / 2 }

// download fetches the file of a set as a restore does.
func (n *node) download(set chain.Set) error {
	file := set.Files[0]
	file.Key = archiveID + "/" + file.Key
	own, _ := n.WatchedSite().OpenOwnStore()

	return own.Mover.Download(n.w.t.Context(), file, n.w.t.TempDir()+"/file", nil)
}

// planRestore plans as a restore on the node does.
func (n *node) planRestore(at time.Time) error {
	own, _ := n.WatchedSite().OpenOwnStore()

	opened, err := archive.Open(n.w.t.Context(), own.Store, archiveID)
	if err == nil {
		_, err = opened.Plan(n.w.t.Context(), archive.Request{Database: "orders", At: at})
	}

	return err
}

type servedListing struct {
	backup.Timeline
	Unusable []string
}

// listing returns what backup list gets from the node, once an earlier listing has expired.
func (n *node) listing() (listing servedListing) {
	n.w.t.Helper()
	time.Sleep(timelineMaxAge)

	n.w.until("the listing", timelineMaxAge, func() bool {
		response := httptest.NewRecorder()
		n.ServeTimeline(response, httptest.NewRequest("GET", "/?database=orders", nil))

		return json.Unmarshal(response.Body.Bytes(), &listing) == nil
	})

	return listing
}

func (l servedListing) offers(at time.Time) bool {
	return slices.ContainsFunc(l.Databases[0].Windows, func(window backup.Window) bool {
		return !at.Before(window.From) && !at.After(window.Until)
	})
}

// withDamagedLog flips a bit of a log backup in the middle of the chain. The moment needs that backup.
func (w *world) withDamagedLog() (log chain.Set, moment time.Time, mend func()) {
	w.policy.Differential = backup.Never
	w.ready("orders")
	moments := w.writeFor(startupDelay+5*time.Minute, "orders")
	log = w.ofKind(chain.Log)[3]
	key := archiveID + "/" + log.Files[0].Key
	whole := w.flipBit(key, middleByte)

	return log, moments[len(moments)/2], func() { w.replace(key, whole) }
}

// wantHoleAt checks that no reader offers a moment, and that each names the file.
func (w *world) wantHoleAt(moment time.Time, log chain.Set) {
	w.t.Helper()
	n := w.primary()

	if listing := n.listing(); listing.offers(moment) || !strings.Contains(strings.Join(listing.Unusable, ""), log.ID) {
		w.t.Errorf("the list has %+v", listing)
	}

	if err := n.planRestore(moment); err == nil || !strings.Contains(err.Error(), log.Files[0].Key) {
		w.t.Errorf("the plan ends with %v", err)
	}

	if summary := n.summary(); !summary.From.After(moment) && !summary.Until.Before(moment) {
		w.t.Errorf("the status offers %s to %s", summary.From, summary.Until)
	}

	w.problem(time.Second, backup.SeverityNote, reasonObjectsLost, log.ID)
}

func TestDamage_IsKnownToEveryReaderUntilTheFileIsWhole(t *testing.T) {
	for name, c := range map[string]struct {
		replicas  int
		interrupt func(*world)
	}{
		"the same run": {interrupt: func(*world) {}},
		"a restart":    {interrupt: func(w *world) { w.primary().start() }},
		"a failover":   {replicas: 2, interrupt: func(w *world) { w.failOver(w.nodes[1], 1, false) }},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: c.replicas}, func(w *world) {
				log, moment, mend := w.withDamagedLog()
				if err := w.primary().download(log); store.ReasonOf(err) != store.ReasonDamaged {
					t.Fatal(err)
				}

				w.writeFor(3*time.Minute, "orders")
				c.interrupt(w)
				w.writeFor(3*time.Minute, "orders")
				w.wantData("orders", "FD")
				w.wantHoleAt(moment, log)

				if _, err := w.plan("orders", moment); err == nil {
					t.Error("a reader of the store alone has a plan")
				}

				mend()
				w.restorable("orders", moment)
				time.Sleep(time.Hour)
				w.noProblem()

				if from := w.primary().summary().From; from.After(moment) {
					t.Errorf("the status begins at %s", from)
				}

				if notes := w.keysWith("/damaged/"); len(notes) > 0 {
					t.Errorf("these notes stay: %s", notes)
				}
			})
		})
	}
}

func TestDamage_CountsWhileTheStoreRefusesItsNote(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		log, moment, _ := w.withDamagedLog()
		w.store.SetFaults(storetest.Faults{ReadOnly: true})
		_ = w.primary().download(log)
		w.wantHoleAt(moment, log)

		w.store.SetFaults(storetest.Faults{})
		time.Sleep(3 * time.Minute)

		if _, err := w.plan("orders", moment); err == nil {
			t.Error("the note was not written afterward")
		}
	})
}

func TestDamage_ThatASecondaryFindsIsClosedByThePrimary(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		log, moment, _ := w.withDamagedLog()
		_ = w.nodes[1].download(log)
		time.Sleep(time.Hour)
		w.wantData("orders", "FD")
		w.wantHoleAt(moment, log)
	})
}

func TestDamage_ThatOnlyASecondarySeesCondemnsNoBackup(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		log, moment, putBack := w.withDamagedLog()
		_ = w.nodes[1].download(log)
		time.Sleep(time.Minute)

		if err := w.primary().planRestore(moment); err != nil || len(w.keysWith("/damaged/", "_suspect")) != 1 {
			t.Errorf("the notes are %s, and the plan ends with %v", w.keysWith("/damaged/"), err)
		}

		putBack()
		time.Sleep(time.Hour)
		w.wantData("orders", "F")
		w.noProblem()

		if notes := w.keysWith("/damaged/"); len(notes) > 0 {
			t.Errorf("these notes stay: %s", notes)
		}
	})
}

func TestDamage_IsForgottenWhenAPersonDeletesItsNote(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		log, moment, _ := w.withDamagedLog()
		_ = w.primary().download(log)
		w.writeFor(3*time.Minute, "orders")

		notes := w.keysWith("/damaged/")
		if err := w.primary().planRestore(moment); len(notes) != 1 || !strings.Contains(err.Error(), notes[0]) {
			t.Fatalf("the notes are %s, and the plan ends with %v", notes, err)
		}

		w.store.Remove(notes[0])

		if err := w.primary().planRestore(moment); err != nil {
			t.Error(err)
		}

		time.Sleep(time.Hour)
		w.noProblem()
	})
}

// garblingStore damages the next downloads on their way, and the object rottenKey without changing its date.
type garblingStore struct {
	store.Store
	downloadsToGarble atomic.Int32
	rottenKey         atomic.Value
}

func (s *garblingStore) Download(ctx context.Context, key string, to io.Writer, p store.Progress) (int64, error) {
	if s.downloadsToGarble.Add(-1) < 0 {
		return s.Store.Download(ctx, key, to, p)
	}

	object, _ := s.Stat(ctx, key)
	written, err := to.Write(make([]byte, object.Size))

	return int64(written), err
}

func (s *garblingStore) Get(ctx context.Context, key string, limit int64) ([]byte, error) {
	content, err := s.Store.Get(ctx, key, limit)
	if err == nil && s.rottenKey.Load() == key {
		content[0] ^= 1
	}

	return content, err
}

func TestDamage_InTransitCondemnsNoFile(t *testing.T) {
	front := &garblingStore{}
	inWorld(t, setup{front: front}, func(w *world) {
		front.Store = w.store
		n := w.ready("orders")
		w.writeFor(3*time.Minute, "orders")
		front.downloadsToGarble.Store(1)

		if err := n.download(w.ofKind(chain.Log)[1]); err != nil {
			t.Error(err)
		}

		w.writeFor(3*time.Minute, "orders")
		w.noProblem()
		w.wantData("orders", "F")
	})
}

func TestDamage_ThatASecondaryCouldNotReportCondemnsNoBackupAfterItsPromotion(t *testing.T) {
	front := &garblingStore{}
	inWorld(t, setup{replicas: 2, front: front}, func(w *world) {
		front.Store = w.store
		w.policy.Differential = backup.Never
		w.ready("orders")
		w.writeFor(3*time.Minute, "orders")

		w.store.SetFaults(storetest.Faults{ReadOnly: true})
		front.downloadsToGarble.Store(100)

		if err := w.nodes[1].download(w.ofKind(chain.Log)[1]); store.ReasonOf(err) != store.ReasonDamaged {
			t.Fatal(err)
		}

		front.downloadsToGarble.Store(0)
		time.Sleep(time.Minute)
		w.failOver(w.nodes[1], 1, false)
		w.store.SetFaults(storetest.Faults{})
		time.Sleep(time.Hour)

		w.noProblem()

		if notes := w.keysWith("/damaged/"); len(notes) > 0 {
			t.Errorf("these notes stay: %s", notes)
		}
	})
}

func TestDamage_OfAManifestThatOnlyAPlanReadsIsKnownAfterARestart(t *testing.T) {
	front := &garblingStore{}
	inWorld(t, setup{front: front}, func(w *world) {
		front.Store = w.store
		n := w.ready("orders")
		moments := w.writeFor(startupDelay+5*time.Minute, "orders")
		moment := moments[len(moments)/2]
		front.rottenKey.Store(w.keysWith("/catalog/", w.ofKind(chain.Log)[3].ID)[0])

		if n.planRestore(moment) == nil {
			t.Fatal("the plan has not met the damage")
		}

		w.writeFor(3*time.Minute, "orders")
		w.wantData("orders", "FD")
		n.start()

		if listing := n.listing(); listing.offers(moment) {
			t.Errorf("the list has %+v", listing)
		}
	})
}

func TestDamage_OfTheFullBackupsManifestIsFoundWithoutANewDate(t *testing.T) {
	front := &garblingStore{}
	inWorld(t, setup{front: front}, func(w *world) {
		front.Store = w.store
		w.policy.Differential = backup.Never
		w.ready("orders")
		time.Sleep(startupDelay + 5*time.Minute)
		front.rottenKey.Store(w.keysWith("/catalog/", w.ofKind(chain.Full)[0].ID)[0])
		time.Sleep(time.Hour)
		w.wantData("orders", "FF")
	})
}

func TestDamage_OfAListedManifestIsFoundWithin15Minutes(t *testing.T) {
	for name, harm := range map[string]func(w *world, key string){
		"emptied": func(w *world, key string) { w.replace(key, nil) },
		"flipped": func(w *world, key string) { w.flipBit(key, firstByte) },
		"cold": func(w *world, key string) {
			w.store.SetFaults(storetest.Faults{Cold: func(other string) bool { return other == key }})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				moments := w.writeFor(startupDelay+5*time.Minute, "orders")
				harm(w, w.keysWith("/catalog/", w.ofKind(chain.Log)[3].ID)[0])
				time.Sleep(15 * time.Minute)
				w.wantData("orders", "FD")

				if listing := n.listing(); listing.offers(moments[len(moments)/2]) {
					t.Errorf("the list has %+v", listing)
				}
			})
		})
	}
}

func TestDamage_ThatARestoreTestFinds_IsNotedAndReplacedByAFullBackup(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		w.writeFor(startupDelay+5*time.Minute, "orders")

		file := w.ofKind(chain.Full)[0].Files[0]
		file.Key = archiveID + "/" + file.Key
		w.flipBit(file.Key, middleByte)

		// The temporary server of a test reads the store as that of another server.
		source, _ := n.WatchedSite().Connect(backup.Location{S3: &backup.S3{Bucket: "source"}}, backup.Credentials{})
		_ = source.Mover.Download(w.t.Context(), file, w.t.TempDir()+"/file", nil)

		found := n.prove(ag.ProofCheck, "test").DamagedFiles
		n.ReplaceBadBackups(ag.ProofTask{Marker: "test", DamagedFiles: found})
		w.until("a full backup and a note", time.Minute, func() bool {
			return len(w.ofKind(chain.Full)) == 2 && len(w.keysWith("/damaged/")) == 1
		})
		w.healed()
	})
}

func TestDamage_ThatKeepsARestoreTestFromRestoring_CausesOneFullBackup(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders", "stock")

		for range 2 {
			time.Sleep(startupDelay + time.Minute)
			n.prove(ag.ProofRecheck, "test", backup.Proof{Name: "orders"})
		}

		time.Sleep(time.Minute)
		w.wantData("orders", "FF")
		w.wantData("stock", "F")
	})
}
