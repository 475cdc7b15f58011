package backups

import (
	"context"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// finishedTasks stands for instance managers that have finished every task.
type finishedTasks struct{ last ag.Task }

func (f *finishedTasks) Task(_ context.Context, _ ag.Key, _ string, _ ag.Pod, task ag.Task) (ag.TaskAnswer, error) {
	f.last = task

	return ag.TaskAnswer{State: ag.TaskDone}, nil
}

func TestLastLogBackups_DoNotCountWhileAHoleIsOpen(t *testing.T) {
	t.Parallel()

	managers := &finishedTasks{}
	reconciler := &Reconciler{Tasks: managers}
	sc := &scope.Scope{Backup: &scope.Backup{Policy: &backup.Policy{Mode: backup.ModeManaged}}}

	for reason, want := range map[string]bool{backup.ReasonHole: false, backup.ReasonDeleteRefused: true} {
		summary := &backup.Summary{Known: true, Problems: []backup.Problem{{Reason: reason}}}
		primary := ag.Replica{Name: "db-0", Manager: ag.ManagerStatus{Reach: ag.ReachOK, Archive: summary}}
		view := View{Primary: primary.Name, Replicas: []ag.Replica{primary}}

		if got := reconciler.BackUpLogs(t.Context(), sc, view, time.Time{}); got.Succeeded != want {
			t.Errorf("with the problem %s: %+v", reason, got)
		}
	}

	if asked := managers.last.Backup; !asked.AwaitRestorable {
		t.Errorf("the instance manager is not asked to check its backups: %+v", asked)
	}
}
