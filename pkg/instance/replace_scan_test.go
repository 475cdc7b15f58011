//go:build linux

package instance

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// suspendedScan is the batch that gives a database a scan which lasts until it is resumed.
func suspendedScan(database string) string {
	return "USE " + tsql.Ident(database) + "; " + tsql.CreateEncryptionKey("tde") + " USE master; " +
		tsql.TurnEncryptionOn(database) + " ALTER DATABASE " + tsql.Ident(database) + " SET ENCRYPTION SUSPEND"
}

func startReplacementWithCertificate(t *testing.T) *replacement {
	t.Helper()

	r := replacementOn(startStoreInstance(t), true)
	r.run(0, tsql.CreateMasterKey("Mast3r;Key"), tsql.CreateEncryptionCertificate("tde"))

	return r
}

// awaitsScanOf drives until the replacement names the scan of a database, with the statement that resumes it.
func (r *replacement) awaitsScanOf(database string) {
	r.t.Helper()

	a := r.drive(func(a ag.TaskAnswer) bool {
		return strings.Contains(a.Step, "encryption scan") || strings.HasPrefix(a.Step, "trying again")
	})
	if !strings.Contains(a.Step, "--outside), run: "+tsql.ResumeEncryptionManually(database)) {
		r.t.Fatalf("it does not wait for the scan of %s: %+v; the server has %q", database, a, r.databases(0))
	}
}

func TestReplace_WaitsBeforeTheSwapForAScanOfEitherDatabase(t *testing.T) {
	t.Parallel()

	for name, scanned := range map[string]func(*replacement) string{
		"old": func(*replacement) string { return "orders" },
		"new": func(r *replacement) string { return r.task.StagedName() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				r := startReplacementWithCertificate(t)
				stop := r.write("orders")
				r.drive(needs(ag.ReplaceSwap))

				r.run(0, suspendedScan(scanned(r)))
				r.awaitsScanOf(scanned(r))
				r.insert(3)

				r.run(0, tsql.ResumeEncryptionManually(scanned(r)))
				r.succeeds(stop)
			})
		})
	}
}

func TestReplace_AScanThatBeginsJustBeforeTheSwapChangesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := startReplacementWithCertificate(t)

		var begun atomic.Bool
		r.intercept.Store(new(func(batch string) error {
			if strings.Contains(batch, "MODIFY NAME") && !begun.Swap(true) {
				return r.try(0, suspendedScan("orders"))
			}

			return nil
		}))

		r.drive(func(a ag.TaskAnswer) bool { return strings.Contains(a.Step, "encryption scan") })

		if rows := r.values(0, "orders"); len(rows) != 2 {
			t.Errorf("orders has the rows %v", rows)
		}
	})
}

func TestReplace_AScanOfTheOldDatabaseDoesNotKeepTheNewOneFromItsName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := startReplacementWithCertificate(t)
		kept := r.task.KeptName()

		// An instance manager of 0.4.0 leaves this state when the scan makes its swap fail.
		r.cut("MODIFY NAME", suspendedScan("orders"), "ALTER DATABASE orders SET DISABLE_BROKER",
			"ALTER DATABASE orders MODIFY NAME = "+tsql.Ident(kept))
		r.restart(0)
		r.awaitsScanOf(kept)

		if rows := r.values(0, "orders"); len(rows) != 1 {
			t.Errorf("orders has the rows %v", rows)
		}

		r.run(0, tsql.ResumeEncryptionManually(kept))
		r.succeeds(func() []int { return nil })
	})
}

func TestReplace_ACancellationWaitsForAScanOfTheNewDatabase(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := startReplacementWithCertificate(t)
		r.drive(needs(ag.ReplaceSwap))
		r.run(0, suspendedScan(r.task.StagedName()))

		r.task.Cancel = true
		r.drive(func(a ag.TaskAnswer) bool { return r.managers[0].Objects.Get().Replacements[0].Canceled })
		r.awaitsScanOf(r.task.StagedName())

		r.run(0, tsql.ResumeEncryptionManually(r.task.StagedName()))

		if a := r.drive(nil); !a.Replace.Canceled {
			t.Errorf("it is not canceled: %+v", a)
		}

		if got := r.databases(0); len(got) != 1 {
			t.Errorf("the server has %q", got)
		}
	})
}
