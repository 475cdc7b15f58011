package cutover

import (
	"cmp"
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// whyNotOpening says what keeps a standby from opening for a request, or returns "". The error is for a
// request that was replaced.
func whyNotOpening(s backups.Server, id string) (string, error) {
	if q := server.Request(s); q == nil || q.ID != id {
		return "", exit.Errorf(exit.Conflict, "run the command again", "the request %s was canceled or replaced", id)
	}

	if s.Restore.Standby.Request != id {
		if s.Restore.Reason == v1alpha1.ReasonStandby {
			return "waiting for the operator to accept the request", nil
		}

		return "waiting for the standby: " + s.Restore.Message, nil
	}

	return backups.Printable(s.Restore.Standby.Waiting), nil
}

// waitUntilOpen waits until the standby is open and whole. closed is when the source was closed, or zero.
func (o *options) waitUntilOpen(ctx context.Context, r *change.Result, t *change.Progress, closed time.Time) error {
	return backups.Follow(ctx, &o.Call, t, func(s backups.Server) (bool, error) {
		restore := s.Restore
		switch {
		case !restore.Standby.Opened:
			why, err := whyNotOpening(s, r.RequestID)
			t.Step("%s", cmp.Or(why, "opening the databases"))

			return false, err
		case restore.Reason == v1alpha1.ReasonRestoreIncomplete, restore.Reason == v1alpha1.ReasonServerRestoreBlocked:
			return true, exit.Errorf(
				exit.Unexpected, "see "+o.Command("status", o.Name), "%s stays closed: %s", o.Name, restore.Message,
			)
		case !o.Wait:
			r.Result = change.ResultRunning
			t.Done("the databases are opening; the operator continues in the background")

			return true, nil
		case v1alpha1.Restoring(s.Spec.RestoreFrom, restore):
			t.Step("%s", restore.Message)
			return false, nil
		}

		if restore.Standby.Closure != "" {
			t.Done("recovered %s with the last backups of the source",
				humanize.Count(int(restore.RestoredDatabases), "database"))
		} else {
			t.Done("recovered %s with the data of %s",
				humanize.Count(int(restore.RestoredDatabases), "database"),
				backups.InZone(restore.RestoredTo, o.Factory.Clock().Now()))
		}

		if !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionAvailable) {
			t.Step("waiting for %s to accept clients", o.Name)
			return false, nil
		}

		if !closed.IsZero() && r.WritesDown == 0 {
			down := o.Factory.Clock().Since(closed).Round(time.Second)
			r.WritesDown = max(down.Seconds(), 1)
			t.Done("%s accepts clients, %s after the source was closed", o.Name, humanize.Age(down))
		}

		if restore.Phase != v1alpha1.ServerRestoreDone {
			t.Step("the databases are joining the group")
			return false, nil
		}

		for _, note := range restore.Notes {
			t.Warn("%s", backups.Printable(note))
		}

		r.Result = change.ResultDone
		r.Message = o.Name + " is open; point the applications to it"
		t.Done("%s", r.Message)

		return true, nil
	})
}
