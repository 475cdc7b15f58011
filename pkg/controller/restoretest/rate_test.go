package restoretest

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestPass_MeasuresTheRestore_AndPassesPhysicalOnlyOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.edit(func(g *sqlGroup) { g.Spec.Backup.RestoreTest = &v1alpha1.RestoreTestSpec{PhysicalOnly: true} })
	w.request()
	w.after(0)

	if p, _ := (&Reconciler{Client: w.Client}).newPass(
		sourceOf(w.group("demo")),
	); !p.buildProofTask(ag.ProofCheck).PhysicalOnly {
		t.Error("the task lacks physicalOnly")
	}

	w.restored(v1alpha1.ServerRestoreStatus{
		Phase:       v1alpha1.ServerRestoreDone,
		StartedAt:   daysAgo(1),
		CompletedAt: daysAgo(0),
	})

	if s := w.after(0); s.Rate == nil ||
		*s.Rate != (v1alpha1.RestoreRate{Bytes: 3 * gib, Seconds: 86400}) ||
		s.Databases[0].Bytes != gib {
		t.Errorf("rate %+v, databases %+v", s.Rate, s.Databases)
	}
}
