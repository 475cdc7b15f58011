//go:build linux

package restores

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

func TestPlan_UsesALogBackupThatArrivesWhileItIsMade(t *testing.T) {
	t.Parallel()

	w := newWorld(t, ".L.")

	// Each search for a way to a moment begins by listing the databases.
	var searches atomic.Int64

	w.memory.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpList && strings.HasSuffix(key, "/catalog/") && searches.Add(1) == 2 {
			w.play("L")
		}

		return nil
	}})

	plan, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", At: w.moments[1]})
	if err != nil || len(plan.Obstacles) > 0 || plan.LogFirst {
		t.Errorf("%+v, %v", plan, err)
	}
}

func TestPlan_DoesNotCountOnTheLogOfAnOfflineDatabase(t *testing.T) {
	t.Parallel()

	w := newWorld(t, ".L.")
	w.Run("ALTER DATABASE orders SET OFFLINE WITH ROLLBACK IMMEDIATE")

	for _, at := range []time.Time{{}, w.moments[1]} {
		plan, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", At: at})
		if err != nil || plan.LogFirst || len(plan.Obstacles) != 1 || !plan.Obstacles[0].Before.After(w.moments[0]) {
			t.Errorf("to %s: %+v, %v", at, plan, err)
		}
	}
}
