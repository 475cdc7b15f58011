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
type finishedTasks struct{}

func (finishedTasks) Task(context.Context, ag.Key, string, ag.Pod, ag.Task) (ag.TaskAnswer, error) {
	return ag.TaskAnswer{State: ag.TaskDone}, nil
}

func TestLastLogBackups_DoNotCountWhileAHoleIsOpen(t *testing.T) {
	t.Parallel()

	reconciler := &Reconciler{Tasks: finishedTasks{}}
	sc := &scope.Scope{Backup: &scope.Backup{Policy: &backup.Policy{Mode: backup.ModeManaged}}}

	for reason, want := range map[string]bool{backup.ReasonHole: false, backup.ReasonDeleteRefused: true} {
		summary := &backup.Summary{Known: true, Problems: []backup.Problem{{Reason: reason}}}
		primary := ag.Replica{Name: "db-0", Manager: ag.ManagerStatus{Reach: ag.ReachOK, Archive: summary}}
		view := View{Primary: primary.Name, Replicas: []ag.Replica{primary}}

		if got := reconciler.BackUpLogs(t.Context(), sc, view, time.Time{}); got.Succeeded != want {
			t.Errorf("with the problem %s: %+v", reason, got)
		}
	}
}
