package database

import (
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestRest_CostOfAnHour(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		db := &v1alpha1.SQLServerDatabase{}
		db.Namespace = declaredtest.Namespace
		db.Name = "orders"
		db.UID = "uid-1"
		db.Generation = 1
		db.Spec.ServerRef.Name = "demo"
		c := declaredtest.Client(t, db)
		cost := &declaredtest.Meter{}
		wait, _ := declaredtest.Queue(t, &Reconciler{
			Client:   cost.Cached(c),
			Live:     cost.Live(c),
			Clock:    clock.RealClock{},
			Recorder: events.NewFakeRecorder(100),
			Tasks: &declaredtest.Checker{
				Manager: &declaredtest.Manager{Answer: ag.TaskAnswer{State: ag.TaskDone}},
				Cost:    cost,
			},
		}, "orders")
		wait(10 * time.Second)
		cost.Take()
		wait(time.Hour)

		if got, want := cost.Take(), (declaredtest.Cost{Checks: 6}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
