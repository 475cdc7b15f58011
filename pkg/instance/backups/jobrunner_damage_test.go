//go:build linux

package backups

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// damageLog damages the log of orders on the primary, adds rows that no log backup has, and returns the advice.
func (w *world) damageLog() []advice.Step {
	w.t.Helper()
	w.write("orders")
	w.caughtUp(2 * time.Minute)
	w.primary().fault("'damagelog', @database = 'orders'")
	w.writeFor(time.Minute, "orders")

	steps := w.problem(time.Hour, backup.SeverityFailing, rules.ReasonDamagedPages).Steps
	if last := steps[len(steps)-1]; !last.LosesData() || !strings.HasSuffix(last.Command, " --replace") {
		w.t.Fatalf("the last resort is %+v", last)
	}

	return steps[:len(steps)-1]
}

// follow does what the plugin does for the command of each step.
func (w *world) follow(steps ...advice.Step) {
	w.t.Helper()

	for _, step := range steps {
		_, statement, isQuery := strings.Cut(step.Command, " -Q ")

		switch {
		case isQuery:
			w.primary().sql(strings.Trim(statement, "'"))
		case strings.Contains(step.Command, " backup create ") && strings.Contains(step.Command, "--database orders"):
			w.ends(w.primary().task(ag.BackupTask{Database: "orders"}), "")
		case strings.Contains(step.Command, " failover "):
			w.failOver(w.nodes[1], 1, false)
		default:
			w.t.Fatalf("cannot follow %+v", step)
		}
	}
}

// wantCured checks that orders has every row, that its backups work, and that they restore the latest moment.
func (w *world) wantCured() {
	w.t.Helper()

	if rows := w.primary().
		ask("SELECT COUNT(*) FROM orders.dbo.t"); rows != strconv.Itoa(
		len(w.acknowledged["orders"]),
	) {
		w.t.Fatalf("orders has %s rows, want %d", rows, len(w.acknowledged["orders"]))
	}

	w.caughtUp(3 * time.Minute)
	latest := w.write("orders")
	w.caughtUp(2 * time.Minute)
	w.noProblem()
	w.restorable("orders", latest)
}

func TestDamagedLog_TheAdviceKeepsEveryRowOutsideAGroup(t *testing.T) {
	for name, replicas := range map[string]int{"an instance": 0, "beside a group": 2} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: replicas}, func(w *world) {
				w.primary().createOutside("orders")
				w.begin()
				w.until("the first backup", 5*time.Minute, func() bool { return len(w.sets("orders")) > 0 })
				beforeDamage := w.write("orders")

				w.follow(w.damageLog()...)

				w.wantCured()
				w.restorable("orders", beforeDamage)
			})
		})
	}
}

func TestDamagedLog_TheAdviceKeepsEveryRowOfAGroup(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.ready("orders")
		steps := w.damageLog()
		duringDamage := w.write("orders")

		w.follow(slices.DeleteFunc(steps, func(step advice.Step) bool { return step.Command == "" })...)

		w.wantCured()
		w.restorable("orders", duringDamage)
	})
}

// The steps are those of the manual. The test does the work of the verb database add.
func TestDamagedLog_IsCuredOutsideTheGroupIfNoSecondaryHelps(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		primary := w.ready("orders")
		w.follow(w.damageLog()[:2]...)

		primary.sql(tsql.RemoveDatabase("ag1", "orders"), tsql.RestartLogChainManually("orders"))
		w.ends(primary.task(ag.BackupTask{Database: "orders"}), "")
		w.until("the old copy is dropped", time.Minute, func() bool {
			_, err := w.nodes[1].try("DROP DATABASE orders")
			return err == nil
		})
		w.until("orders is in the group", 2*time.Minute, func() bool {
			_, err := primary.try(tsql.AddDatabase("ag1", "orders"))
			return err == nil
		})
		w.ends(primary.task(ag.BackupTask{Database: "orders"}), "")

		w.wantCured()
	})
}

func TestDamagedPages_EachStepHasItsCommand(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.ready("orders").fault("'damage', @database = 'orders'")
		w.ends(w.primary().task(ag.BackupTask{Database: "orders"}), "damaged pages")

		steps := w.problem(5*time.Minute, backup.SeverityFailing, rules.ReasonDamagedPages).Steps
		for i, want := range []string{tsql.CheckDatabaseManually("orders"), " failover ", " --replace"} {
			if !strings.Contains(steps[i].Command, want) {
				w.t.Errorf("step %+v lacks %q", steps[i], want)
			}
		}
	})
}
