//go:build linux

package backups

import (
	"math"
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

// ofKind returns the backups of orders of one kind.
func (w *world) ofKind(kind chain.Kind) []chain.Set {
	return slices.DeleteFunc(w.sets("orders"), func(s chain.Set) bool { return s.Kind != kind })
}

// lose removes the objects of a set whose keys contain a text.
func (w *world) lose(s chain.Set, text string) {
	for _, key := range w.store.Keys() {
		if strings.Contains(key, "_"+s.ID+"_") && strings.Contains(key, text) {
			w.store.Remove(key)
		}
	}
}

// slowData gives a test five seconds to see the state before a data backup arrives.
func (w *world) slowData() {
	w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpUpload && strings.HasSuffix(key, ".bak") {
			time.Sleep(5 * time.Second)
		}

		return nil
	}})
}

// healed waits for a new chain, and restores both ends of the window.
func (w *world) healed() {
	w.t.Helper()
	w.caughtUp(2 * time.Minute)
	time.Sleep(15*time.Minute + 10*time.Second) // The write below must not fall on the instant of a log backup.

	if p := w.primary().summary().Problems; len(p) != 1 || p[0].Reason != "ObjectsLost" {
		w.t.Fatalf("%+v", p)
	}

	at := w.write("orders")
	w.caughtUp(2 * time.Minute)
	w.restorable("orders", at)

	if _, err := w.plan("orders", w.primary().summary().From); err != nil {
		w.t.Error(err)
	}
}

func TestLoss_IsFoundWithin15MinutesAndHealed(t *testing.T) {
	for name, c := range map[string]struct {
		kind          chain.Kind
		back          int
		objects, data string
	}{
		"the full's file":       {kind: chain.Full, back: 1, objects: "/data/", data: "FF"},
		"the full's manifest":   {kind: chain.Full, back: 1, objects: "/catalog/", data: "F"},
		"a log's file":          {kind: chain.Log, back: 2, objects: "/data/", data: "FD"},
		"all of a log":          {kind: chain.Log, back: 2, objects: "", data: "FD"},
		"the newest log's file": {kind: chain.Log, back: 1, objects: "/data/", data: "FD"},
		"all of the newest log": {kind: chain.Log, back: 1, objects: "", data: "FD"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				w.writeFor(startupDelay+5*time.Minute, "orders") // the daily retention has run
				time.Sleep(3 * time.Minute)
				sets := w.ofKind(c.kind)
				lost := sets[len(sets)-c.back]
				w.lose(lost, c.objects)
				w.slowData()
				w.problem(15*time.Minute, backup.SeverityFailing, "BackupLost", "orders")

				if until := n.summary().Until; !until.Before(lost.End) {
					w.t.Errorf("restorable until %s without the backup of %s", until, lost.End)
				}

				w.healed()
				w.wantData("orders", c.data)
			})
		})
	}
}

func TestLoss_IsReportedAtOnceByWhatMeetsIt(t *testing.T) {
	for name, meet := range map[string]func(*world, *node, chain.Set){
		"a list": func(w *world, n *node, full chain.Set) {
			w.lose(full, "/data/")
			n.ServeTimeline(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil))
		},
		"a plan": func(w *world, n *node, full chain.Set) {
			w.lose(full, "")
			own, _ := n.WatchedSite().OpenOwnStore()
			a, _ := archive.Open(w.t.Context(), own.Store, archiveID)
			_, _ = a.Plan(w.t.Context(), archive.Request{Database: "orders"})
		},
		"the download of a damaged file": func(w *world, n *node, full chain.Set) {
			file := full.Files[0]
			file.Key = archiveID + "/" + file.Key
			w.store.Remove(file.Key)
			w.store.Poke(file.Key, make([]byte, file.Bytes))
			own, _ := n.WatchedSite().OpenOwnStore()
			_ = own.Mover.Download(w.t.Context(), file, w.t.TempDir()+"/file", nil)
		},
		"a restore test": func(w *world, n *node, full chain.Set) {
			w.lose(full, "/data/")
			n.prove(ag.ProofRecheck, "")
		},
		"a new run": func(w *world, n *node, _ chain.Set) {
			w.lose(w.ofKind(chain.Log)[1], "/data/")
			n.start()
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				w.writeFor(startupDelay+5*time.Minute, "orders")
				time.Sleep(10 * time.Second) // The check of the last log backup must not be what meets it.
				w.slowData()
				meet(w, n, w.ofKind(chain.Full)[0])
				w.problem(2*time.Second, backup.SeverityFailing, "BackupLost")
				w.healed()
			})
		})
	}
}

func TestLoss_OfTheBaseOfADifferentialIsHealedWithinTheSameHour(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.Differential = backup.Never
		w.ready("orders")
		w.writeFor(startupDelay+5*time.Minute, "orders")
		w.slowData()

		for _, lost := range []chain.Set{w.ofKind(chain.Log)[2], w.ofKind(chain.Full)[0]} {
			w.lose(lost, "/data/")
			w.problem(15*time.Minute, backup.SeverityFailing, "BackupLost")
			w.healed()
		}

		w.wantData("orders", "FDF")
	})
}

func TestLoss_OfAnEarlierPrimarysLogIsFound(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.ready("orders")
		w.writeFor(2*time.Minute, "orders")
		w.failOver(w.nodes[1], 1, false)
		w.caughtUp(2 * time.Minute)
		w.primary().RecheckFiles()
		w.writeFor(time.Minute, "orders")
		w.noProblem()
		w.lose(w.ofKind(chain.Log)[1], "")
		w.slowData()
		w.primary().RecheckFiles()
		w.problem(2*time.Second, backup.SeverityFailing, "BackupLost")
		w.caughtUp(2 * time.Minute)
		w.wantData("orders", "FD")
	})
}

func TestStore_AnswersForEachSecret(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.store.SetFaults(storetest.Faults{RefuseDeletes: true}) // the object of the first check stays
		n := w.ready("orders")
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, _ string) error {
			if op == storetest.OpPut {
				return &store.Error{Reason: store.ReasonDenied}
			}

			return nil
		}})
		w.change(func() { w.credentials.Origin = "Secret other" })
		w.until("the answer", 10*time.Second, func() bool { return n.summary().Access.Origin == "Secret other" })

		if p := n.summary().Access.Problem; p == nil || p.Reason != string(store.ReasonDenied) {
			w.t.Errorf("%+v", p)
		}
	})
}

// The figures are in docs/reference/measurements.md.
func TestLoss_CostOfTheCheck(t *testing.T) {
	for _, names := range [][]string{{"orders"}, {"orders", "hr", "crm"}} {
		t.Run(strings.Join(names, ","), func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				w.policy.LogIntervalSeconds = 300
				w.policy.Differential = backup.Never
				w.ready(names...)
				time.Sleep(32 * time.Minute)
				w.store.ResetRequests()
				w.writeFor(time.Hour, names...)
				// A log backup takes five requests, and the search for another writer one, two for each
				// user database and one for each of the system's. The hourly check of the small objects takes four.
				r := w.store.Requests()
				n := len(names)
				search := 1 + 2*n + 3
				all := float64(r.Total()-5*r.Upload-search-4) / float64(r.Upload)
				lists := float64(r.List-search-2) / float64(r.Upload)
				w.t.Logf("each log backup: %.1f requests, %.1f of them listings", all, lists)

				if math.Round(10*all) != 42 || lists != 3 {
					w.t.Errorf("want 4.2 requests, 3 of them listings; in an hour: %+v", r)
				}

				if r.Put != r.Upload {
					w.t.Errorf("want one manifest for each upload: %+v", r)
				}

				if r.Delete != 0 {
					w.t.Errorf("want no deletion: %+v", r)
				}
			})
		})
	}
}

func TestStore_LostAnswersOfAnImmutableStoreAreHarmless(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		faults := storetest.Faults{
			RefuseOverwrites: true,
			Unordered:        true,
			LoseAnswer:       func(op storetest.Op, _ string) bool { return op != storetest.OpDelete },
		}
		n := w.ready("orders")
		var failed atomic.Bool
		faults.Before = func(op storetest.Op, _ string) error {
			if op == storetest.OpStat && !failed.Swap(true) { // so the file is sent again
				return &store.Error{Reason: store.ReasonTimeout}
			}

			return nil
		}
		w.store.SetFaults(faults)
		moments := w.writeFor(4*time.Minute, "orders")
		n.start()
		w.caughtUp(2 * time.Minute)
		w.noProblem()
		w.restorable("orders", moments...)
	})
}

func TestStore_AMissingRightToDeleteShowsAtOnce(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.store.SetFaults(storetest.Faults{RefuseDeletes: true})
		w.ready("orders")
		w.problem(time.Second, backup.SeverityNote, "DeleteRefused", "grant the right")
		w.store.SetFaults(storetest.Faults{})
		time.Sleep(time.Hour + time.Minute)
		w.noProblem()
	})
}
