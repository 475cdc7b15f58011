//go:build linux

package backups

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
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

func (w *world) openArchive() *archive.Archive {
	opened, err := archive.Open(w.t.Context(), w.store, archiveID)
	if err != nil {
		w.t.Fatal(err)
	}

	return opened
}

func (w *world) namedDocuments() (documents []archive.Named) {
	for _, key := range w.store.Keys() {
		if !strings.Contains(key, "/named/") || !strings.HasSuffix(key, ".json") {
			continue
		}

		var document archive.Named

		text, _ := w.store.Peek(key)
		if err := json.Unmarshal(text, &document); err != nil {
			w.t.Fatal(err)
		}

		documents = append(documents, document)
	}

	return documents
}

// wantNames compares the named backups with lines of the form "NAME DATABASE…", without the system databases.
func (w *world) wantNames(want ...string) {
	w.t.Helper()

	var got []string

	for _, document := range w.namedDocuments() {
		line := document.Name
		for _, set := range document.Sets {
			if !set.IsSystem() {
				line += " " + set.Name
			}
		}

		got = append(got, line)
	}

	if slices.Sort(got); !slices.Equal(got, want) {
		w.t.Fatalf("the named backups are %q, want %q", got, want)
	}
}

// keepMonthly starts the instance managers, and waits for the name of January.
func (w *world) keepMonthly(databases ...string) *node {
	w.policy.Keep.Monthly = 3
	w.policy.LogIntervalSeconds = 3600
	n := w.ready(databases...)
	time.Sleep(10 * time.Second)

	return n
}

// runOnFebruary lets the instance manager run on a day of February until the retention has run.
func (w *world) runOnFebruary(day int) {
	w.skipTo(31+day, 2)
	time.Sleep(startupDelay + 2*time.Minute)
}

func TestKeep_ADatabaseThatFailsCostsNoOtherItsBackup(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.keepMonthly("orders", "stock")
		n.fault("'damage', @database = 'stock', @on = 1")
		w.runOnFebruary(6)
		w.wantNames("monthly-2000-01 orders stock")

		w.runOnFebruary(7)
		w.wantNames("monthly-2000-01 orders stock", "monthly-2000-02 orders")
		w.problem(0, backup.SeverityFailing, reasonBackupNotKept, "monthly-2000-02 lacks stock")

		n.fault("'damage', @database = 'stock', @on = 0")
		w.ends(n.task(ag.BackupTask{}), "")
		time.Sleep(11 * time.Minute)
		w.noProblem()

		w.runOnFebruary(13)
		w.wantNames("monthly-2000-01 orders stock", "monthly-2000-02 orders", "monthly-2000-02.2 stock")
	})
}

func TestKeep_ALostBackupIsAProblemUntilItIsReleased_AndDoesNotComeBack(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.keepMonthly("orders")
		w.ends(n.task(ag.BackupTask{}), "")
		w.store.Remove(archiveID + "/" + w.ofKind(chain.Full)[0].Files[0].Key)
		w.problem(startupDelay+2*time.Minute, backup.SeverityFailing, reasonKeptBackupLost, "monthly-2000-01", ".bak")

		w.ends(n.task(ag.BackupTask{Named: &ag.NamedBackupTask{Name: "monthly-2000-01", Release: true}}), "")
		time.Sleep(5 * time.Second)

		for _, problem := range n.summary().Problems {
			if problem.Reason == reasonKeptBackupLost {
				w.t.Errorf("the problem outlasts the release: %+v", problem)
			}
		}

		w.skipTo(9, 2)
		time.Sleep(time.Minute)
		w.wantNames()
	})
}

func TestKeep_ALostBackupIsReportedAtOnceAfterARestartOrAFailover(t *testing.T) {
	for replicas, takeCharge := range map[int]func(w *world){
		0: func(w *world) { w.primary().start() },
		2: func(w *world) { w.failOver(w.nodes[1], 1, false) },
	} {
		t.Run(fmt.Sprint(replicas, " replicas"), func(t *testing.T) {
			inWorld(t, setup{replicas: replicas}, func(w *world) {
				n := w.keepMonthly("orders")
				w.ends(n.task(ag.BackupTask{}), "")
				w.store.Remove(archiveID + "/" + w.ofKind(chain.Full)[0].Files[0].Key)

				takeCharge(w)
				w.problem(30*time.Second, backup.SeverityFailing, reasonKeptBackupLost, "monthly-2000-01")
			})
		})
	}
}

func TestKeep_ALostBackupIsReportedAtOnceAfterThePolicyIsRemoved(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.keepMonthly("orders")
		w.ends(n.task(ag.BackupTask{}), "")
		w.store.Remove(archiveID + "/" + w.ofKind(chain.Full)[0].Files[0].Key)
		w.change(func() { w.policy.Keep = backup.Keep{} })

		n.start()
		w.problem(30*time.Second, backup.SeverityFailing, reasonKeptBackupLost, "monthly-2000-01")
	})
}

func TestKeep_ASearchForLostBackupsThatFailsIsShownUntilItWorks(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.keepMonthly("orders")

		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpStat && strings.HasSuffix(key, ".bak") {
				return errors.New("the disk of the store is gone")
			}

			return nil
		}})
		n.start()
		w.problem(30*time.Second, backup.SeverityNote, reasonKeptBackupsUnchecked, "the disk of the store is gone")

		w.store.SetFaults(storetest.Faults{})
		time.Sleep(2 * time.Minute)
		w.noProblem()
	})
}

func TestKeep_ACheckThatKeepsFailingMakesTheBackupsUnhealthy(t *testing.T) {
	for name, begin := range map[string]func(*node){
		"after a start":    (*node).start,
		"in the retention": func(*node) {},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.keepMonthly("orders")

				w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
					if op == storetest.OpGet && strings.Contains(key, "/named/") {
						return errors.New("the disk of the store is gone")
					}

					return nil
				}})
				begin(n)
				w.problem(2*time.Hour, backup.SeverityFailing, reasonKeptBackupsUnchecked)

				w.store.SetFaults(storetest.Faults{})
				w.until("the check works", time.Hour+time.Minute, func() bool {
					return !slices.ContainsFunc(n.summary().Problems, func(problem backup.Problem) bool {
						return problem.Reason == reasonKeptBackupsUnchecked
					})
				})
			})
		})
	}
}

// holdSearch restarts the instance manager, and returns once its search for lost backups waits for the file of the
// first full backup. The search goes on when resume is called.
func (w *world) holdSearch(n *node) (resume func()) {
	var isHeld atomic.Bool

	resumed := make(chan struct{})
	file := w.ofKind(chain.Full)[0].Files[0].Key

	w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpStat && strings.HasSuffix(key, file) {
			isHeld.Store(true)
			<-resumed
		}

		return nil
	}})
	n.start()
	w.until("the search", 30*time.Second, isHeld.Load)

	return sync.OnceFunc(func() { close(resumed) })
}

func TestKeep_TheStatusSaysThatKeptBackupsAreUncheckedDuringTheSearch(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.keepMonthly("orders")
		w.ends(n.task(ag.BackupTask{}), "")

		resume := w.holdSearch(n)
		defer resume()

		w.problem(5*time.Second, backup.SeverityNote, reasonKeptBackupsUnchecked, "not checked yet")

		resume()
		time.Sleep(5 * time.Second)
		w.noProblem()
	})
}

func TestKeep_ALostBackupThatIsReleasedDuringTheSearchIsNotReported(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.keepMonthly("orders")
		w.ends(n.task(ag.BackupTask{}), "")
		w.store.Remove(archiveID + "/" + w.ofKind(chain.Full)[0].Files[0].Key)

		resume := w.holdSearch(n)
		defer resume()

		w.ends(n.task(ag.BackupTask{Named: &ag.NamedBackupTask{Name: "monthly-2000-01", Release: true}}), "")
		resume()
		time.Sleep(5 * time.Second)

		for _, problem := range n.summary().Problems {
			if problem.Reason == reasonKeptBackupLost {
				w.t.Errorf("the problem outlasts the release: %+v", problem)
			}
		}
	})
}

func TestKeep_AFailingSearchEndsWithTheFirstRetention(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.keepMonthly("orders")

		var reads atomic.Int64

		w.store.Poke(archiveID+"/named/damaged.json", []byte("{"))
		w.store.SetFaults(storetest.Faults{Before: func(_ storetest.Op, key string) error {
			if strings.HasSuffix(key, "/named/damaged.json") {
				reads.Add(1)
			}

			return nil
		}})
		n.start()
		time.Sleep(startupDelay + 5*time.Minute)

		if reads.Swap(0) == 0 {
			w.t.Fatal("the damaged document was never read")
		}

		time.Sleep(30 * time.Minute)

		if count := reads.Load(); count > 0 {
			w.t.Errorf("the damaged document was read %d times between two runs of the retention", count)
		}
	})
}

func TestKeep_AnInvalidScheduleSaysThatNothingIsDeleted(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.keepMonthly("orders")
		w.change(func() { w.policy.Full = "sometimes" })
		w.problem(time.Minute, backup.SeverityNote, reasonBackupNotKept, "no backup is kept or deleted")
	})
}

func TestKeep_TheNextPrimaryGivesTheName(t *testing.T) {
	inWorld(t, setup{replicas: 2, contained: true}, func(w *world) {
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpPut && strings.Contains(key, "/named/") {
				return &store.Error{Reason: store.ReasonDenied, Message: "403"}
			}

			return nil
		}})
		w.keepMonthly("orders")
		w.problem(0, backup.SeverityNote, reasonBackupNotKept, "403")

		w.store.SetFaults(storetest.Faults{})
		w.failOver(w.nodes[1], 1, false)
		time.Sleep(time.Minute)
		w.wantNames("monthly-2000-01 ag1_master ag1_msdb orders")
		w.noProblem()
	})
}

func TestKeep_SaysWhatItCannotKeep(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		secondary := w.nodes[1]
		secondary.createOutside("local")
		w.policy.Full = "0 1 1 * *"
		w.policy.Keep.Weekly = 1
		w.keepMonthly("orders")
		w.problem(0, backup.SeverityNote, reasonBackupNotKept, "spec.backup.keep.weekly")

		problems := secondary.summary().Problems
		if len(problems) != 1 || problems[0].Reason != reasonBackupNotKept {
			w.t.Errorf("the secondary reports %+v", problems)
		}
	})
}

func TestKeep_OneNoteNamesAllSeriesThatTheScheduleLeavesOut(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.policy.Full = "0 1 1 1 *"
		w.policy.Keep.Weekly = 1
		w.keepMonthly("orders")
		w.problem(0, backup.SeverityNote, reasonBackupNotKept, "spec.backup.keep.weekly and monthly")
	})
}

func TestKeep_ARetentionOfOneDaySparesWhatWaitsForItsName(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.RetentionDays = 1
		w.policy.Full = backup.Never
		w.policy.Differential = backup.Never
		n := w.keepMonthly("orders", "stock")

		// Without a schedule, orders waits for stock until February ends.
		for day := 2; day <= 6; day += 2 {
			w.skipTo(31+day, 2)
			w.ends(n.task(ag.BackupTask{Database: "orders"}), "")
			time.Sleep(startupDelay + 2*time.Minute)
		}

		w.skipTo(31+29+1, 2)
		w.problem(time.Minute, backup.SeverityNote, reasonBackupNotKept, "monthly-2000-02 lacks stock")
		w.wantNames("monthly-2000-01 orders stock", "monthly-2000-02 orders")

		if taken := w.namedDocuments()[1].Taken; taken.Day() != 2 {
			w.t.Errorf("the backup of %s is kept in place of the first", taken)
		}
	})
}

func TestKeep_AHigherCountExtendsTheExistingBackups(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.keepMonthly("orders")
		w.change(func() { w.policy.Keep.Monthly = 84 })

		w.until("the backup is kept for seven years", time.Minute, func() bool {
			return slices.ContainsFunc(w.namedDocuments(), func(named archive.Named) bool {
				return named.KeepUntil.Year() == 2007
			})
		})
	})
}
