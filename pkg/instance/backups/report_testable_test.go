//go:build linux

package backups

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/restoretest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// prove runs one step of a restore test on a node, with the node's real backups.
func (n *node) prove(step ag.ProofStep, marker string, databases ...backup.Proof) (a ag.TaskAnswer) {
	n.w.t.Helper()
	p := restoretest.New(n.server, restoretest.Deps{
		Testable:     n.Testable,
		Databases:    n.UserDatabaseCount,
		Recheck:      n.ReplaceBadBackups,
		DamagedFiles: n.DamagedFiles,
		BackUpLog:    n.BackUpLog,
	})
	ctx, cancel := context.WithCancel(context.Background())
	var rounds sync.WaitGroup
	rounds.Go(func() { p.Loop(ctx) })
	defer func() { cancel(); rounds.Wait() }()
	task := ag.Task{
		ID:    "proof",
		Kind:  ag.TaskProof,
		Proof: &ag.ProofTask{Step: step, Marker: marker, Databases: databases},
	}
	n.w.until("the step "+string(step), 10*time.Minute, func() bool {
		a = p.Ask(task)
		return a.State != ag.TaskRunning
	})

	if again := p.Ask(task); a.State == ag.TaskDone &&
		(again.State != ag.TaskDone || !slices.Equal(again.Proofs, a.Proofs)) {
		n.w.t.Errorf("the answer is not repeated: %+v", again)
	}

	return a
}

// restoreLatest restores a database from the store under another name.
func (n *node) restoreLatest(database, name string) {
	w := n.w
	w.t.Helper()

	plan, err := w.plan(database, time.Time{})
	if err != nil {
		w.t.Fatal(err)
	}

	file := filepath.Join(w.t.TempDir(), "step")
	for _, step := range plan.Steps {
		data, _ := w.store.Peek(w.policy.Archive + "/" + step.Set.Files[0].Key)
		if err := os.WriteFile(file, data, 0o600); err != nil {
			w.t.Fatal(err)
		}

		statement := fmt.Sprintf("RESTORE LOG %s FROM DISK = %s WITH NORECOVERY", tsql.Ident(name), tsql.Literal(file))
		if step.Set.Kind != chain.Log {
			statement = strings.Replace(statement, "LOG", "DATABASE", 1)
			files, _ := n.try("RESTORE FILELISTONLY FROM DISK = " + tsql.Literal(file))
			for i, f := range files[0].All() {
				statement += fmt.Sprintf(", MOVE %s TO N'/var/opt/mssql/data/copy_%x_%d'",
					tsql.Literal(f.Text("LogicalName")), name, i)
			}
		}

		n.sql(statement)
	}

	n.sql("RESTORE DATABASE " + tsql.Ident(name) + " WITH RECOVERY")
}

func TestProof_PassesOnlyAnIntactCopyWithTheNewestMarker(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		const odd = "o'r]d/😀"
		w.create(odd, "simple", "frozen")
		n := w.primary()
		n.sql("ALTER DATABASE simple SET RECOVERY SIMPLE", "ALTER DATABASE frozen SET READ_ONLY")
		w.begin()
		w.caughtUp(time.Minute)
		time.Sleep(time.Minute)

		if found := n.prove(ag.ProofList, ""); len(found.Testable) != 3 ||
			found.Testable[0].Bytes == 0 ||
			found.TotalDatabases < 3 {
			w.t.Fatalf("testable: %+v", found)
		}

		all := []backup.Proof{{Name: odd}, {Name: "simple"}, {Name: "frozen"}}
		for _, marker := range []string{"first", "second"} {
			if a := n.prove(ag.ProofMark, marker, all...); !slices.Equal(a.Proofs, []backup.Proof{
				{Name: odd, Marked: true},
				all[1],
				all[2],
			}) {
				w.t.Fatalf("marks: %+v, %v", a.Proofs, a.Error)
			}

			n.restoreLatest(odd, marker+odd)
		}

		n.restoreLatest(odd, "damaged")
		n.restoreLatest("simple", "plain")
		n.fault("'damage', @database = 'damaged', @on = 1")

		a := n.prove(ag.ProofCheck, "second", backup.Proof{Name: "damaged", Marked: true}, backup.Proof{
			Name:   "first" + odd,
			Marked: true,
		},
			backup.Proof{Name: "missing"}, backup.Proof{Name: "plain", Marked: true}, backup.Proof{Name: "plain"},
			backup.Proof{Name: "second" + odd, Marked: true})
		want := []string{"DBCC CHECKDB: Msg 8928", "marker: ", "DBCC CHECKDB: Msg ", "marker: ", "", ""}
		if !slices.EqualFunc(a.Proofs, want, func(p backup.Proof, want string) bool {
			return strings.HasPrefix(p.Failure, want) && (want == "") == (p.Failure == "")
		}) {
			w.t.Errorf("checks: %+v, %v", a.Proofs, a.Error)
		}

		if a := n.prove(ag.ProofMark, "third", backup.Proof{Name: "gone"}); a.State != ag.TaskFailed ||
			!strings.HasPrefix(a.Error.Error(), "gone: marker: ") {
			w.t.Errorf("a dropped database: %+v", a)
		}
	})
}

func TestProof_OnlyThePrimaryListsDatabases(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.create("orders")
		w.begin()
		w.caughtUp(time.Minute)

		if a := w.nodes[1].prove(ag.ProofList, ""); a.State != ag.TaskFailed {
			w.t.Errorf("a secondary: %+v", a)
		}

		time.Sleep(time.Minute)

		if a := w.nodes[0].prove(ag.ProofMark, "m", backup.Proof{Name: "orders"}); len(a.Proofs) != 1 ||
			!a.Proofs[0].Marked {
			w.t.Errorf("the primary: %+v, %v", a.Proofs, a.Error)
		}
	})
}
