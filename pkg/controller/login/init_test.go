package login

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestReconcile_ANewLoginWaitsForTheInitScriptsOfItsDatabase(t *testing.T) {
	t.Parallel()

	for phase, waits := range map[v1alpha1.InitPhase]bool{
		"":                   true,
		v1alpha1.InitRunning: true,
		v1alpha1.InitFailed:  true,
		v1alpha1.InitDone:    false,
	} {
		db := &v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "orders"}}

		db.Spec.ServerRef.Name = "demo"
		db.Spec.InitScripts = make([]v1alpha1.InitScript, 1)
		if phase != "" {
			db.Status.Init = &v1alpha1.DatabaseInitStatus{Phase: phase}
		}

		if l := newWorld(t, db, login("web")).pass("web"); (l.Status.Binding == nil) != waits {
			t.Errorf("in phase %q: %+v", phase, l.Status)
		}
	}
}
