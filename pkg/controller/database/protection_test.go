package database

import (
	"strings"
	"testing"

	"k8s.io/client-go/tools/events"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReconcile_AProtectedServerKeepsTheDatabaseOfADeletedObject(t *testing.T) {
	t.Parallel()

	released.CheckSince(t, "0.5.0", "protected databases", func(_ *testing.T, r *released.Release) {
		r.Broken("one is dropped with its object", "it stays")
	})

	for _, c := range []struct {
		server, statement string
		step              v1alpha1.HibernationStep
	}{
		{server: "demo", statement: "REMOVE DATABASE [orders]; END; DROP", step: v1alpha1.HibernationAwake},
		{server: "single", statement: "DROP DATABASE [orders]", step: v1alpha1.HibernationAsleep},
	} {
		w := newDatabaseFixture(t, database("orders", func(d *v1alpha1.SQLServerDatabase) {
			d.Spec.DeletionPolicy = v1alpha1.DeletionDelete
			d.Spec.ServerRef.Name = c.server
		}))
		w.pass("orders")
		declaredtest.Protect(t, w.Client, c.server)
		declaredtest.EnterHibernationStep(t, w.Client, c.step)

		recorder := events.NewFakeRecorder(10)
		w.Recorder = recorder

		if err := w.Delete(t.Context(), database("orders")); err != nil {
			t.Fatal(err)
		}

		if left := w.pass("orders"); left != nil || w.last().Delete {
			t.Fatalf("the object is %+v, and the last task %+v", left, w.last())
		}

		close(recorder.Events)

		if got := <-recorder.Events; !strings.Contains(got, "DatabaseKept") || !strings.Contains(got, c.statement) {
			t.Errorf("the event is %q", got)
		}
	}
}
