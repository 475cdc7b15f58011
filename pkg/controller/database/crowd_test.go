package database

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestCrowd_RoutineChecksLeaveAPlaceForANewDatabase(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const databases = 100

		var begun []string // on the new primary

		api := declaredtest.WithoutLists(declaredtest.Client(t))
		manager := &declaredtest.BusyManager{Places: 2, Work: func(task ag.Task) (ag.TaskAnswer, time.Duration) {
			if task.Epoch > 4 {
				begun = append(begun, task.Database.Name)
			}

			return ag.TaskAnswer{State: ag.TaskDone}, declaredtest.TaskTime
		}}
		r := &Reconciler{Client: api, Tasks: manager, Clock: clock.RealClock{}, Recorder: &events.FakeRecorder{}}
		crowd := declaredtest.NewCrowd(t, r, r.turns.Source())

		add := func(db *v1alpha1.SQLServerDatabase) {
			if err := api.Create(t.Context(), db); err != nil {
				t.Fatal(err)
			}

			crowd.Wake(db.Name)
			declaredtest.Await(t, 10*time.Minute, func() bool {
				return api.Get(t.Context(), client.ObjectKeyFromObject(db), db) == nil &&
					meta.IsStatusConditionTrue(db.Status.Conditions, v1alpha1.ConditionReady)
			})
		}

		var names []string
		for i := range databases {
			names = append(names, fmt.Sprint("db", i))
			add(database(names[i]))
		}

		<-time.After(3 * time.Minute) // A database that has just become ready is checked once more.
		declaredtest.GrantNewEpoch(t, api)
		crowd.Wake(names...)
		synctest.Wait()

		add(database("new"))
		<-time.After(10 * time.Second)
		synctest.Wait()

		if earlier := slices.Index(begun, "new"); earlier > 1 || len(begun) != databases+1 {
			t.Errorf("%d checks have begun, %d of them before that of the new database", len(begun), earlier)
		}
	})
}
