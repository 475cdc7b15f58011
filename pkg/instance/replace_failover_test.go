//go:build linux

package instance

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// failOverInTheSwap loses the primary after the old database has left the group. A new primary dates its
// term back by some seconds.
// Here that date is since, however slow the machine is.
func (r *replacement) failOverInTheSwap(since time.Time) *archive.Archive {
	r.t.Helper()
	r.drive(needs(ag.ReplaceOpen))
	r.stops[0]()
	r.losePrimary()

	a, err := archive.Open(r.t.Context(), r.store, r.managers[1].Config.Backup.Archive)
	if err != nil {
		r.t.Fatal(err)
	}

	var term chain.Term
	r.until("the store has the new term", func() bool {
		term, err = a.LastTerm(r.t.Context())
		return err == nil && term.Replica == r.managers[1].Identity.Pod
	})

	term.Since = since
	if err := a.PutTerm(r.t.Context(), term); err != nil {
		r.t.Fatal(err)
	}

	return a
}

func TestReplace_AFailoverSecondsAfterTheBackupKeepsThePromise(t *testing.T) {
	t.Parallel()

	for name, want := range map[string][]int{"now": {1, 2, 3}, "a moment": {1}, "the store is away": {1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				r := startReplacement(t, 3, false)
				since := r.task.Source.At
				if name == "now" {
					r.task.Source.At, r.task.Source.NotBefore = time.Time{}, r.insert(3)
				}

				if r.failOverInTheSwap(since); name == "the store is away" {
					r.store.SetFaults(storetest.Faults{Down: true})
					r.drive(func(a ag.TaskAnswer) bool { return strings.Contains(a.Step, "cannot read the backups") })
					r.store.SetFaults(storetest.Faults{})
				}

				if a := r.drive(nil); a.State != ag.TaskDone {
					t.Fatal(a.Error)
				}

				if got := r.values(1, "orders"); !slices.Equal(got, want) {
					t.Errorf("it has the rows %v, want %v", got, want)
				}
			})
		})
	}
}

func TestReplace_AFailoverWithoutTheBackupSaysHowToGetTheDatabaseBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := startReplacement(t, 3, false)
		a := r.failOverInTheSwap(time.Now())

		plan, err := a.Plan(t.Context(), archive.Request{Database: "orders", At: r.task.Source.At})
		if err != nil {
			t.Fatal(err)
		}

		r.store.Remove(a.Key(plan.Steps[len(plan.Steps)-1].Set.Files[0].Key))

		answer := r.drive(nil)
		config := r.managers[1].Config
		for _, want := range []string{
			"kubectl mssql restore " + config.Name + " --database orders -n " + config.Namespace,
			r.task.KeptName(),
		} {
			if answer.State != ag.TaskFailed || !strings.Contains(answer.Error.Message, want) {
				t.Errorf("%v lacks %q", answer.Error, want)
			}
		}
	})
}
