package login

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
)

func TestReconcile_ALoginRestsDuringAHibernation(t *testing.T) {
	t.Parallel()

	w := newWorld(t, login("web", func(l *v1alpha1.SQLServerLogin) { l.Spec.DeletionPolicy = v1alpha1.DeletionDelete }))
	w.pass("web")
	declaredtest.EnterHibernationStep(t, w.Client, v1alpha1.HibernationAsleep)
	w.wants(w.pass("web"), "True", v1alpha1.ReasonHibernated, "kubectl mssql wake")

	if err := w.Delete(t.Context(), login("web")); err != nil {
		t.Fatal(err)
	}

	w.wants(w.pass("web"), "Unknown", v1alpha1.ReasonServerUnavailable, "spec.deletionPolicy to Retain")
}

func TestMonitoring_RestsDuringAHibernation(t *testing.T) {
	t.Parallel()

	for _, name := range []string{"demo", "single"} {
		w := newMonitoringWorld(t, name)
		w.declare("watcher", "tools", "password")
		declaredtest.EnterHibernationStep(t, w.Client, v1alpha1.HibernationAsleep)
		w.says("Unknown", name+" is hibernated")
	}
}
