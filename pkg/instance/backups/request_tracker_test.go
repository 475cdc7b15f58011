//go:build linux

package backups

import (
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// withBusyDatabase starts a server that has backups of orders. It then creates the database fresh, and lets
// a task work on it for a while, as the operator's check of a declared database does.
func (w *world) withBusyDatabase(busyFor time.Duration) *node {
	w.t.Helper()

	var isDone atomic.Bool
	w.primary().prepare = func(s *Scheduler) {
		s.deps.BusyDatabases = func() []string {
			if isDone.Load() {
				return nil
			}

			return []string{"fresh"}
		}
	}

	primary := w.ready("orders")
	primary.createOutside("fresh")

	timer := time.AfterFunc(busyFor, func() { isDone.Store(true) })
	w.t.Cleanup(func() { timer.Stop() })

	return primary
}

// requestsForAll are the requests that name no database. Each returns its failure, or nil.
var requestsForAll = map[string]func(*node) error{
	"plain": func(n *node) error { return failureOf(n.task(ag.BackupTask{AsPrimary: true})) },
	"named": func(n *node) error { return failureOf(n.task(named("r1"))) },
	"hibernation": func(n *node) error {
		return failureOf(n.task(ag.BackupTask{Log: true, AwaitRestorable: true, AsPrimary: true}))
	},
	"cutover": func(n *node) error {
		_, err := n.BackUpLast(n.w.t.Context())
		return err
	},
}

func failureOf(answer ag.TaskAnswer) error {
	if answer.State == ag.TaskDone {
		return nil
	}

	return answer.Error
}

func TestRequest_WaitsForANewDatabaseThatATaskUses(t *testing.T) {
	for name, request := range requestsForAll {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				primary := w.withBusyDatabase(5 * time.Second)
				askedAt := time.Now()

				if err := request(primary); err != nil {
					w.t.Fatal(err)
				}

				if len(w.sets("fresh")) == 0 {
					w.t.Error("the request has succeeded, and the store has no backup of fresh")
				}

				if waited := time.Since(askedAt); waited > 15*time.Second {
					w.t.Errorf("the request took %s of virtual time", waited)
				}
			})
		})
	}
}

func TestRequest_FailsAndNamesADatabaseThatStaysInUse(t *testing.T) {
	for name, request := range requestsForAll {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				primary := w.withBusyDatabase(time.Hour)
				w.write("orders")
				before := len(w.sets("orders"))

				if err := request(primary); err == nil || !strings.Contains(err.Error(), "no backup of fresh: ") {
					w.t.Errorf("got %v", err)
				}

				if len(w.sets("orders")) == before {
					w.t.Error("orders got no backup")
				}
			})
		})
	}
}

func TestRequest_ForOneDatabaseWaitsForItsTask(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.withBusyDatabase(5 * time.Second)

		w.ends(primary.task(ag.BackupTask{Database: "fresh"}), "")
	})
}

func TestRequest_DoesNotUseASurveyThatBeganBeforeIt(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.ready("orders")
		hasRead, mayAnswer := make(chan struct{}), make(chan struct{})
		primary.once("SurveyForBackups", func(err error) error {
			close(hasRead)
			<-mayAnswer

			return err
		})

		<-hasRead
		primary.createOutside("fresh")
		time.AfterFunc(3*time.Second, func() { close(mayAnswer) })

		answer := primary.task(ag.BackupTask{})
		w.ends(answer, "")

		if !slices.Contains(answer.Coverage.Stored.Names, "fresh") {
			w.t.Error("the request has left out fresh")
		}
	})
}

func TestRequest_NamesEachDatabaseThatIsNotOpen(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.ready("orders")
		for name, fault := range map[string]string{"slow": "recovering", "torn": "suspect"} {
			primary.createOutside(name)
			primary.fault("'" + fault + "', @database = '" + name + "'")
		}

		w.ends(primary.task(ag.BackupTask{}), "no backup of slow, torn: ")
	})
}

func TestRequest_OfThePrimaryFailsOnASecondary(t *testing.T) {
	for name, request := range requestsForAll {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2}, func(w *world) {
				w.ready("orders")

				if err := request(w.nodes[1]); err == nil {
					w.t.Error("the request has succeeded without the databases of the group")
				}
			})
		})
	}
}

func TestRequest_WaitsForADatabaseThatIsBeingSwapped(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.ready("orders", "stock")
		setNotes := func(notes ...volume.ReplaceNote) {
			if err := primary.Objects.Update(func(o *volume.Objects) { o.Replacements = notes }); err != nil {
				w.t.Fatal(err)
			}
		}

		swap := volume.ReplaceNote{Identity: "swap", SwapUntil: time.Now().Add(time.Minute)}
		swap.Task.Source.Database = "orders"
		setNotes(swap)
		primary.sql("ALTER DATABASE orders MODIFY NAME = " + tsql.Ident(swap.Task.KeptName()))

		w.until("the task waits", time.Minute, func() bool {
			answer := primary.StartOrPollTask(ag.Task{ID: "now", Kind: ag.TaskBackup})
			if answer.State != ag.TaskRunning {
				w.t.Fatalf("the task has ended without orders: %+v", answer)
			}

			return answer.Step == "waiting for orders: it is being replaced"
		})
		primary.createOutside("orders")

		if answer := primary.task(ag.BackupTask{}); !slices.Contains(answer.Coverage.Stored.Names, "orders") {
			w.t.Errorf("%+v, %v", answer.Coverage, answer.Error)
		}
	})
}

func TestRequest_ReportsWhatIsStoredAndWhatIsLeftOut(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.Excluded = []string{"scratch"}
		w.create("scratch")
		primary := w.ready("orders")
		primary.createOutside("closed")
		primary.sql("ALTER DATABASE closed SET OFFLINE")

		want := &backup.Coverage{
			Stored: backup.DatabaseNames{Names: []string{"master", "model", "msdb", "orders"}, Count: 4},
			LeftOut: []backup.DatabaseNames{
				{Names: []string{"closed"}, Count: 1, Why: "it is OFFLINE"},
				{Names: []string{"scratch"}, Count: 1, Why: "it is in spec.backup.excludedDatabases"},
			},
		}
		for _, task := range []ag.BackupTask{{}, named("r1")} {
			if answer := primary.task(task); answer.State != ag.TaskDone || !reflect.DeepEqual(answer.Coverage, want) {
				w.t.Errorf("%+v, %v", answer.Coverage, answer.Error)
			}
		}

		if repeated := primary.task(named("r1")); !reflect.DeepEqual(repeated.Coverage.Stored, want.Stored) {
			w.t.Errorf("a repeated request reports %+v", repeated.Coverage)
		}
	})
}

func TestRequest_DoesNotReportABackupThatTheStoreRefused(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		primary := w.ready("orders")
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpUpload && strings.Contains(key, "orders") {
				return &store.Error{Reason: store.ReasonUnavailable, Message: "too large"}
			}

			return nil
		}})

		answer := primary.task(ag.BackupTask{})
		w.ends(answer, "orders: ")

		if slices.Contains(answer.Coverage.Stored.Names, "orders") {
			w.t.Errorf("%+v", answer.Coverage)
		}
	})
}

func TestReleased_ARequestSkipsNoBusyDatabase(t *testing.T) {
	var failure error

	inWorld(t, setup{}, func(w *world) { failure = requestsForAll["plain"](w.withBusyDatabase(time.Hour)) })

	released.CheckSince(t, "0.3.0", "backup create", func(_ *testing.T, r *released.Release) {
		if failure != nil {
			r.Broken("it succeeds without a database that a task works on", failure.Error())
		}
	})
}
