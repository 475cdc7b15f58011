//go:build linux

package backups

import (
	"bytes"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/serverbackup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const infoKey = archiveID + "/archive.json"

// readyWithSmallObjects starts a server whose archive has a server set, an origin and a named backup.
func (w *world) readyWithSmallObjects() *node {
	w.t.Helper()

	key, _ := age.GenerateX25519Identity()
	w.policy.Recipient = key.Recipient().String()
	w.policy.Origin = backup.OriginEmpty
	w.policy.LogIntervalSeconds = 300
	w.store.Poke("ag1-former/archive.json", []byte(`{"formatVersion":1,"created":"1999-01-01T00:00:00Z"}`))

	w.primary().prepare = func(k *Scheduler) {
		saver := serverbackup.NewSaver(k.Server, serverbackup.Deps{
			Epoch:           func() int64 { return 0 },
			LoginResourceOf: func(string) string { return "" },
			Restores:        func() (none ag.Restores) { return none },
		})
		k.deps.Hooks = append(k.deps.Hooks, Hook{Reason: "NotSaved", What: "save", Run: saver.Save})
	}

	n := w.ready("orders")
	opened, _ := archive.Open(w.t.Context(), w.store, archiveID)

	err := opened.PutNamed(w.t.Context(), "release", "now", time.Now().AddDate(1, 0, 0), w.ofKind(chain.Full))
	if err != nil {
		w.t.Fatal(err)
	}

	time.Sleep(startupDelay + 5*time.Minute)

	return n
}

// harms are the ways in which an object goes bad. A cold object is readable again once it has been replaced.
var harms = map[string]func(w *world, keys ...string){
	"deleted": func(w *world, keys ...string) {
		for _, key := range keys {
			w.store.Remove(key)
		}
	},
	"emptied": func(w *world, keys ...string) {
		for _, key := range keys {
			w.replace(key, nil)
		}
	},
	"flipped": func(w *world, keys ...string) {
		for _, key := range keys {
			w.flipBit(key, func(content []byte) int { return len(content) - 5 })
		}
	},
	"cold": func(w *world, keys ...string) {
		var wasReplaced [8]atomic.Bool

		w.store.SetFaults(storetest.Faults{
			Cold: func(key string) bool {
				i := slices.Index(keys, key)
				return i >= 0 && !wasReplaced[i].Load()
			},
			Before: func(op storetest.Op, key string) error {
				if i := slices.Index(keys, key); i >= 0 && op == storetest.OpPut {
					wasReplaced[i].Store(true)
				}

				return nil
			},
		})
	},
}

func TestRepair_WritesSmallObjectsAgainWithinAnHour(t *testing.T) {
	for name, harm := range harms {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2}, func(w *world) {
				w.readyWithSmallObjects()

				var keys []string
				wholes := map[string][]byte{}
				for _, kind := range []string{"/archive.json", "/RESTORE.txt", "/origin.json", "/terms/"} {
					key := w.keysWith(archiveID + kind)[0]
					keys = append(keys, key)
					wholes[key], _ = w.store.Peek(key)
				}

				serverSet, index := w.keysWith("/server/")[0], w.keysWith(".index")[0]
				wholeIndex, _ := w.store.Peek(index)
				harm(w, append(keys, serverSet, index)...)
				time.Sleep(time.Hour)

				for key, whole := range wholes {
					if content, err := w.store.Get(t.Context(), key, 1<<20); !bytes.Equal(content, whole) {
						t.Errorf("%s is %.300q, %v", key, content, err)
					}
				}

				if sets := w.keysWith("/server/"); len(sets) == 0 || sets[len(sets)-1] == serverSet {
					t.Errorf("the server sets are %s", sets)
				}

				indexes := append([]string{"none"}, w.keysWith(".index")...)

				content, err := w.store.Get(t.Context(), indexes[len(indexes)-1], 1<<20)
				if err != nil || !bytes.Contains(content, []byte(`"release"`)) {
					t.Errorf("the newest index is %s, %v; it was %s", content, err, wholeIndex)
				}

				w.noProblem()
				w.store.ResetRequests()
				time.Sleep(2 * time.Hour)

				if r := w.store.Requests(); r.Put != r.Upload {
					t.Errorf("more than manifests is written after the repair: %+v", r)
				}
			})
		})
	}
}

func TestRepair_KeepsTheTimeOfCreationAcrossARestart(t *testing.T) {
	for name, harm := range harms {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				whole, _ := w.store.Peek(infoKey)
				n.stop()
				time.Sleep(time.Hour)
				harm(w, infoKey, archiveID+"/RESTORE.txt")
				n.start()
				time.Sleep(time.Minute)

				if content, err := w.store.Get(t.Context(), infoKey, 1<<20); !bytes.Equal(content, whole) {
					t.Errorf("archive.json is %s, %v; want %s", content, err, whole)
				}

				w.store.ResetRequests()
			})
		})
	}
}

func TestRepair_DatesTheArchiveByItsObjectsOnANewVolume(t *testing.T) {
	for _, name := range []string{"deleted", "emptied"} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				created := time.Now()
				n := w.ready("orders")
				n.stop()
				time.Sleep(time.Hour)
				harms[name](w, infoKey)
				n.dir = t.TempDir()
				n.start()
				time.Sleep(time.Minute)

				opened, _ := archive.Open(t.Context(), w.store, archiveID)
				if got := opened.Info().Created; got.Sub(created).Abs() > 10*time.Second {
					t.Errorf("the archive was created at %s, want %s", got, created)
				}

				w.store.ResetRequests()
			})
		})
	}
}

func TestRepair_LeavesWhatOthersHaveWritten(t *testing.T) {
	for name, content := range map[string]string{
		"a newer format": `{"formatVersion":2,"id":7}`,
		"another owner": `{"formatVersion":1,"id":"ag1-test01","namespace":"other","name":"ag1",` +
			`"created":"1999-01-01T00:00:00Z"}`,
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				w.replace(infoKey, []byte(content))
				time.Sleep(time.Hour)
				n.start()
				time.Sleep(time.Minute)

				if got, _ := w.store.Peek(infoKey); string(got) != content {
					t.Errorf("archive.json is %s", got)
				}
			})
		})
	}
}

func TestRepair_TriesOnceWhereAWriteDoesNotHelp(t *testing.T) {
	for name, faults := range map[string]storetest.Faults{
		"a lock":        {RefuseOverwrites: true},
		"always cold":   {Cold: func(key string) bool { return key == infoKey }},
		"cold in Azure": {Cold: func(key string) bool { return key == infoKey }, KeepCold: true},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				w.ready("orders")
				time.Sleep(startupDelay + 5*time.Minute)
				w.replace(infoKey, nil)
				w.store.SetFaults(faults)
				w.store.ResetRequests()
				time.Sleep(4 * time.Hour)
				w.problem(time.Second, backup.SeverityNote, "ObjectNotRepaired", infoKey)

				if r := w.store.Requests(); r.Put != r.Upload+1 {
					t.Errorf("want one write besides the manifests: %+v", r)
				}

				w.store.SetFaults(storetest.Faults{})
				w.store.Remove(infoKey)
				time.Sleep(time.Hour)
				w.noProblem()
				w.store.ResetRequests()
			})
		})
	}
}

// The limits are a tenth above the requests of release 0.7.0, which repairs nothing.
func TestRepair_CostOfADayAtRest(t *testing.T) {
	for name, c := range map[string]struct {
		replicas, released int
		start              func(*world)
	}{
		"an instance": {released: 1068, start: func(w *world) { w.ready("orders") }},
		"a group with each kind of object": {
			replicas: 2, released: 1094, start: func(w *world) { w.readyWithSmallObjects() },
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: c.replicas}, func(w *world) {
				c.start(w)
				time.Sleep(2 * time.Hour)
				w.store.ResetRequests()

				var otherWrites atomic.Int64

				w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
					if op == storetest.OpPut && !strings.Contains(key, "/catalog/") &&
						!strings.Contains(key, "/clock-") {
						otherWrites.Add(1)
					}

					return nil
				}})
				time.Sleep(oneDay)

				r := w.store.Requests()
				t.Logf("%d requests a day: %+v", r.Total(), r)

				if r.Total() > c.released+c.released/10 || otherWrites.Load() > 0 {
					t.Errorf("%d requests, of which %d write a small object; release 0.7.0 sends %d",
						r.Total(), otherWrites.Load(), c.released)
				}
			})
		})
	}
}
