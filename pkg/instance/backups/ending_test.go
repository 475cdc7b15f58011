//go:build linux

package backups

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func (n *node) shows(reason string) bool {
	return slices.ContainsFunc(n.summary().Problems, func(p backup.Problem) bool { return p.Reason == reason })
}

// awaitEndOf waits until the node knows the state of its backups, and has no problem with the reason.
func (n *node) awaitEndOf(reason string, limit time.Duration) {
	n.w.t.Helper()
	n.w.until("the end of "+reason, limit, func() bool { return n.summary().Known && !n.shows(reason) })
}

// rememberedReasons returns the reasons that the code of this package passes to recordProblem.
func rememberedReasons(t *testing.T) (reasons []string) {
	t.Helper()

	files, _ := filepath.Glob("*.go")
	shared, _ := filepath.Glob("../../backup/*.go") // It has some of the constants.
	files = append(files, shared...)

	var code []byte

	for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		code = append(code, content...)
	}

	for _, call := range regexp.MustCompile(`\.recordProblem\(\s*("\w+"|\w+),`).FindAllSubmatch(code, -1) {
		literal := call[1]
		for literal[0] != '"' {
			literal = regexp.MustCompile(`\b` + string(literal) + ` += (?:backup\.)?("?\w+"?)`).FindSubmatch(code)[1]
		}

		reasons = append(reasons, strings.Trim(string(literal), `"`))
	}

	if len(reasons) < 10 {
		t.Fatalf("the search has found only %q", reasons)
	}

	return reasons
}

func TestProblems_EachEndsOnceItsCauseIsGone(t *testing.T) {
	// The causes of these stop all backups, so neither can arise beside a schedule and a term that work.
	reasons := slices.DeleteFunc(rememberedReasons(t), func(reason string) bool {
		return reason == reasonInvalidSchedule || reason == reasonTermUnknown
	})

	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		remember := func(reason string) {
			n.postToLoop(func() {
				n.archiver.recordProblem(reason, backup.SeverityNote, "a fault", "", os.ErrInvalid)
				n.archiver.reporter.publishReport()
			})
		}

		for _, reason := range reasons {
			if reason != reasonOtherArchive { // Its check would end other problems too.
				remember(reason)
			}
		}

		time.Sleep(oneDay + time.Hour)
		w.noProblem()

		remember(reasonOtherArchive)
		time.Sleep(2 * time.Minute)
		w.noProblem()
	})
}

func TestProblems_AFailedLogBackupOfAnIdleDatabaseEnds(t *testing.T) {
	for name, repair := range map[string][]string{
		"the cause is gone":   nil,
		"it needs no backups": {"ALTER DATABASE orders SET RECOVERY SIMPLE"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				time.Sleep(11 * time.Minute)

				// As when a restore asks for the end of the log just before the database goes offline.
				n.fault("N'refuse', @text = N'BACKUP LOG'")
				n.task(ag.BackupTask{Log: true})
				w.problem(10*time.Second, backup.SeverityNote, backup.ReasonBackupFailed)

				n.fault("N'refuse', @on = N'0'")
				n.sql(repair...)
				w.until("the failure ends", 2*time.Minute, func() bool {
					isFailing := make(chan bool, 1)
					n.postToLoop(func() {
						isFailing <- slices.ContainsFunc(n.archiver.inventory.databases,
							func(db *database) bool { return db.LogFailure.Failing() })
					})

					return !<-isFailing && !n.shows(backup.ReasonBackupFailed)
				})
			})
		})
	}
}

func TestProblems_AFailedFullBackupEnds(t *testing.T) {
	for name, end := range map[string]func(*world){
		"repaired": func(w *world) { w.primary().fault("'damage', @database = 'orders', @on = 0") },
		"dropped":  func(w *world) { w.primary().sql("DROP DATABASE orders") },
		"excluded": func(w *world) { w.change(func() { w.policy.Excluded = []string{"orders"} }) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				n.fault("'damage', @database = 'orders', @on = 1")
				w.skipTo(2, 2)
				w.problem(time.Minute, backup.SeverityFailing, rules.ReasonDamagedPages)

				end(w)
				n.awaitEndOf(rules.ReasonDamagedPages, rules.LongestPause)
			})
		})
	}
}

func TestProblems_AnInvalidScheduleEnds(t *testing.T) {
	for name, end := range map[string]func(*world){
		"corrected":       func(w *world) { w.policy.Full = "0 1 * * 0" },
		"backups are off": func(w *world) { w.policy = nil },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				w.change(func() { w.policy.Full = "sometimes" })
				w.problem(time.Minute, backup.SeverityFailing, reasonInvalidSchedule)

				w.change(func() { end(w) })
				n.awaitEndOf(reasonInvalidSchedule, time.Minute)
			})
		})
	}
}

func TestProblems_AFailedHookEnds(t *testing.T) {
	for name, end := range map[string]func(*world, *atomic.Bool){
		"repaired":        func(_ *world, works *atomic.Bool) { works.Store(true) },
		"backups are off": func(w *world, _ *atomic.Bool) { w.change(func() { w.policy = nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				var works atomic.Bool
				w.nodes[0].hook = func(context.Context, spool.OwnStore) error {
					if works.Load() {
						return nil
					}

					return os.ErrInvalid
				}
				n := w.ready("orders")
				w.problem(time.Minute, backup.SeverityNote, "HookFailed")

				end(w, &works)
				n.awaitEndOf("HookFailed", maxHookInterval)
			})
		})
	}
}

func TestProblems_AnUnknownTermEndsWithTheRole(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.create("orders")
		former := w.primary()
		former.fault("N'refuse', @text = N'PromotionPoints'")
		w.begin()
		w.problem(time.Minute, backup.SeverityNote, reasonTermUnknown)

		w.failOver(w.nodes[1], 1, false)
		former.awaitEndOf(reasonTermUnknown, time.Minute)
	})
}

func TestProblems_OfAnEarlierRetentionDoNotReturnWithTheRole(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		first := w.ready("orders")
		first.postToLoop(func() {
			for _, reason := range []string{reasonRetentionFailed, reasonRetentionHeld} {
				first.archiver.recordProblem(reason, backup.SeverityNote, "a fault", "", os.ErrInvalid)
			}
		})

		w.failOver(w.nodes[1], 1, false)
		time.Sleep(time.Hour)
		w.failOver(first, 1, false)
		w.caughtUp(2 * time.Minute)
		w.noProblem()
	})
}

func TestProblems_AFailedEncryptionEndsWithItsDatabase(t *testing.T) {
	inEncryptingWorld(t, 0, func(w *encryptingWorld) {
		w.declared.Databases = []string{"*"}
		w.create("failing")
		w.primary().sql(tsql.SetTrustworthy("failing", true), createNotingTrigger("failing"))
		n := w.ready("orders")
		w.approve()
		w.pending("failing", "TRUSTWORTHY", true)

		n.sql("DROP DATABASE failing")
		w.until("nothing is pending", 10*time.Minute, func() bool { return len(w.progress().Pending) == 0 })
	})
}
