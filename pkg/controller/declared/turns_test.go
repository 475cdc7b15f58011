package declared

import (
	"slices"
	"testing"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestTurns_UrgentAndRoutineObjectsAlternate(t *testing.T) {
	t.Parallel()

	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	t.Cleanup(queue.ShutDown)

	var turns Turns
	if err := turns.Source().Start(t.Context(), queue); err != nil {
		t.Fatal(err)
	}

	object := func(name string) reconcile.Request {
		return reconcile.Request{NamespacedName: client.ObjectKey{Name: name}}
	}
	for _, name := range []string{"r1", "r2", "r3", "r4", "r2"} {
		turns.join(object(name), ag.Key{Name: "demo"}, false)
	}

	for _, name := range []string{"u1", "r4", "u1"} {
		turns.join(object(name), ag.Key{Name: "demo"}, true)
	}

	if !turns.join(object("elsewhere"), ag.Key{Name: "single"}, false) {
		t.Error("an object waits for those of another server")
	}

	var order []string
	for turns.leave(object("r1")); queue.Len() > 0; {
		next, _ := queue.Get()
		order = append(order, next.Name)
		turns.leave(next)
	}

	if want := []string{"u1", "r2", "r4", "r3"}; !slices.Equal(order, want) {
		t.Errorf("got %v, want %v", order, want)
	}
}
