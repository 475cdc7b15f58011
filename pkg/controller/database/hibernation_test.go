package database

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
)

func TestReconcile_AReadyDatabaseStaysReadyThroughAHibernation(t *testing.T) {
	t.Parallel()

	w := newDatabaseFixture(t, database("orders"), database("new"))
	w.pass("orders")
	w.m.Asked = nil

	for _, step := range []v1alpha1.HibernationStep{v1alpha1.HibernationAsleep, v1alpha1.HibernationWaking} {
		declaredtest.EnterHibernationStep(t, w.Client, step)
		w.wants(w.pass("orders"), "True", v1alpha1.ReasonHibernated, "hibernat")
		w.wants(w.pass("new"), "Unknown", v1alpha1.ReasonHibernated, "hibernat")
	}

	if len(w.m.Asked) > 0 {
		t.Errorf("a hibernated server gets %+v", w.m.Asked)
	}

	declaredtest.EnterHibernationStep(t, w.Client, v1alpha1.HibernationAwake)
	w.wants(w.pass("orders"), "True", v1alpha1.ReasonAsExpected, "")
}

func TestReconcile_ADeletionDuringAHibernationNamesItsWaysOut(t *testing.T) {
	t.Parallel()

	w := newDatabaseFixture(t, database("orders", func(d *v1alpha1.SQLServerDatabase) {
		d.Spec.DeletionPolicy = v1alpha1.DeletionDelete
	}))
	w.pass("orders")
	declaredtest.EnterHibernationStep(t, w.Client, v1alpha1.HibernationAsleep)

	if err := w.Delete(t.Context(), database("orders")); err != nil {
		t.Fatal(err)
	}

	deleted := w.pass("orders")
	w.wants(deleted, "False", v1alpha1.ReasonServerUnavailable, "kubectl mssql wake")
	w.wants(deleted, "False", v1alpha1.ReasonServerUnavailable, "spec.deletionPolicy to Retain")

	deleted.Spec.DeletionPolicy = v1alpha1.DeletionRetain
	if err := w.Update(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}

	if w.pass("orders") != nil {
		t.Error("the object stays although it retains its database")
	}
}
