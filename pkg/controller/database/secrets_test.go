package database

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestInit_TheLabelDoesNotOpenAKeyThatAServerUses(t *testing.T) {
	t.Parallel()
	w := scripted(t, map[string]string{v1alpha1.LabelUsable: "true"})
	other := &v1alpha1.SQLServerInstance{}
	other.Namespace = "data"

	other.Name = "other"
	other.Spec.ProductKeySecretRef = &v1alpha1.SecretKeyRef{Name: "s", Key: "a.sql"}
	if err := w.Create(t.Context(), other); err != nil {
		t.Fatal(err)
	}

	w.step()

	if w.wants(w.reports(ag.InitReport{State: ag.InitAbsent}), "False", "InitBlocked",
		"belongs to the server other"); w.sentScripts() {
		t.Error("the key was sent")
	}
}
