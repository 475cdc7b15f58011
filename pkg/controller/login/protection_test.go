package login

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReconcile_AProtectedServerKeepsTheLoginOfADeletedObject(t *testing.T) {
	t.Parallel()

	released.CheckSince(t, "0.5.0", "protected logins", func(_ *testing.T, r *released.Release) {
		r.Broken("one is dropped with its object", "it stays")
	})

	for _, step := range []v1alpha1.HibernationStep{v1alpha1.HibernationAwake, v1alpha1.HibernationAsleep} {
		w := newWorld(t, login("web", func(l *v1alpha1.SQLServerLogin) {
			l.Spec.DeletionPolicy = v1alpha1.DeletionDelete
		}))
		w.pass("web")
		declaredtest.Protect(t, w.Client, "demo")
		declaredtest.EnterHibernationStep(t, w.Client, step)

		if err := w.Delete(t.Context(), login("web")); err != nil {
			t.Fatal(err)
		}

		if left := w.pass("web"); left != nil {
			t.Errorf("the object stays: %+v", left)
		}

		if got := w.events(); !strings.Contains(got, eventKept) || !strings.Contains(got, "DROP LOGIN [web]") {
			t.Errorf("the events are %q", got)
		}
	}
}
