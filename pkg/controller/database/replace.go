package database

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A task is built from the stored status only. So the primary hears of a stage after the status has it, and each later
// primary hears of it too.

// swapPollInterval is the delay between polls while the database may be unavailable.
const swapPollInterval = 500 * time.Millisecond

// pendingReplaceRequest returns the object's request of the kind restore if it has no final result, or nil.
func pendingReplaceRequest(db *v1alpha1.SQLServerDatabase) *v1alpha1.Request {
	if q, _ := declared.Request(db); q != nil && q.Kind == v1alpha1.RequestRestore {
		return q
	}

	return nil
}

// reconcileReplacement takes a request of the kind restore one step further.
func (r *Reconciler) reconcileReplacement(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
) (time.Duration, error) {
	if !db.Replacing() {
		return r.writeOutcome(ctx, db, s, r.acceptReplacement(db, s, pendingReplaceRequest(db)))
	}

	if s.Why != "" {
		return r.writeOutcome(ctx, db, s, outcome{
			ready:        declared.Unknown(v1alpha1.ReasonServerUnavailable, s.Why),
			requeueAfter: taskPollInterval,
		})
	}

	t, err := replaceTask(db)
	if err != nil {
		return 0, err
	}

	a, err := s.Ask(ctx, r.Tasks, db, "/replace", ag.Task{Kind: ag.TaskReplace, Replace: &t})

	return r.writeOutcome(ctx, db, s, replacementOutcome(db, s, t, a, err))
}

// acceptReplacement returns the status of a replacement that is about to start, or the refusal of its request.
func (r *Reconciler) acceptReplacement(db *v1alpha1.SQLServerDatabase, s declared.Server, q *v1alpha1.Request) outcome {
	asked := q.Replace

	var archive string
	var err error
	if !s.Gone {
		archive, err = ownArchive(s, asked.Archive)
	}

	if err == nil {
		_, err = parseSource(archive, db.DatabaseName(), asked.PointInTime, asked.NotBefore)
	}

	var why string
	switch o, hindered := outcomeIfBlocked(db, s); {
	case asked.ObjectUID != string(db.UID) || asked.DatabaseGUID == "":
		why = "the request must name the UID of this object and the GUID of its database; use " +
			advice.For(db.Namespace, db.Spec.ServerRef.Name).ReplaceDatabase(db.DatabaseName())
	case db.Status.Replacement != nil && db.Status.Replacement.ID == q.ID:
		why = "this request has been carried out before"
	case db.RestoreAsked() || db.ImportAsked() || db.Restoring():
		why = "the object has a restore that has not ended"
	case hindered:
		why = o.ready.Message
	case err != nil:
		why = err.Error()
	}

	if why != "" {
		return outcome{
			ready:        storedReadyCondition(db),
			requeueAfter: nextStepDelay,
			request:      declared.Answer(q, v1alpha1.RequestRefused, v1alpha1.ReasonRestoreBlocked, why),
		}
	}

	asked.Archive = archive
	message := "the replacement is starting on " + s.Primary

	return outcome{
		// With found, no empty database ever takes the place of one that was lost in between.
		ready:        declared.No(v1alpha1.ReasonReplacing, message),
		found:        true,
		requeueAfter: nextStepDelay,
		request:      declared.Answer(q, v1alpha1.RequestRunning, "", message),
		replacement: &v1alpha1.DatabaseReplacementStatus{
			ID:          q.ID,
			Phase:       v1alpha1.RestoreRunning,
			Request:     asked,
			RequestedAt: *cmp.Or(q.At, &metav1.Time{Time: r.Clock.Now()}),
		},
	}
}

func replaceTask(db *v1alpha1.SQLServerDatabase) (ag.ReplaceTask, error) {
	status, q := db.Status.Replacement, pendingReplaceRequest(db)
	source, err := parseSource(
		status.Request.Archive, db.DatabaseName(), status.Request.PointInTime, status.Request.NotBefore,
	)

	return ag.ReplaceTask{
		Identity: string(db.UID) + "/" + status.ID,
		At:       status.RequestedAt.Time,
		Allowed:  ag.ReplaceStage(status.Stage),
		Source:   source,
		Live:     backup.LiveDatabase{GUID: status.Request.DatabaseGUID, InGroup: status.Request.InGroup},
		Cancel:   db.DeletionTimestamp != nil || q == nil || q.ID != status.ID,
	}, err
}

// replacementOutcome converts the primary's answer into an outcome.
func replacementOutcome(
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
	t ag.ReplaceTask,
	a ag.TaskAnswer,
	err error,
) outcome {
	status := db.Status.Replacement.DeepCopy()
	name := db.DatabaseName()

	report := cmp.Or(a.Replace, &ag.ReplaceReport{})
	if r := a.Restore; r != nil && !r.Until.IsZero() {
		status.RestoredTo = r.Until.UTC().Format(time.RFC3339Nano)
		status.Notes = r.Notes[:min(len(r.Notes), 20)]
	}

	if report.Kept {
		status.KeptAs = t.KeptName()
		status.KeptOn = s.Primary
	}

	o := outcome{replacement: status, requeueAfter: taskPollInterval}
	if status.Stage != "" {
		o.requeueAfter = swapPollInterval
	}

	end := func(phase v1alpha1.RestorePhase, result, reason, message string) outcome {
		if status.KeptAs != "" {
			message += fmt.Sprintf("; the replaced database is %s on %s, read-only", status.KeptAs, status.KeptOn)
		}

		status.Phase, o.requeueAfter, o.ready = phase, nextStepDelay, declared.No(v1alpha1.ReasonJoining, message)

		o.request = declared.Answer(&v1alpha1.Request{
			ID:   status.ID,
			Kind: v1alpha1.RequestRestore,
		}, result, reason, message)
		o.event = (event{kind: corev1.EventTypeWarning, reason: v1alpha1.EventRestoreStopped, message: message})
		if phase == v1alpha1.RestoreDone {
			o.event.kind = corev1.EventTypeNormal
			o.event.reason = v1alpha1.EventDatabaseReplaced
		}

		return o
	}
	switch {
	case tasks.TooOld(a, err) && status.Stage == "":
		return end(v1alpha1.RestoreFailed, v1alpha1.RequestFailed, v1alpha1.ReasonRestoreBlocked,
			fmt.Sprintf("%s runs an older instance manager, so nothing was changed; to update it: %s",
				s.Primary, advice.For(s.Key.Namespace, s.Key.Name).RestartReplica(s.Primary)))
	case err != nil:
		o.ready = declared.Unknown(v1alpha1.ReasonServerUnavailable,
			fmt.Sprintf("the instance manager of %s does not respond: %v", s.Primary, err))
	case a.State == ag.TaskDone && report.Canceled:
		return end(v1alpha1.RestoreCanceled, v1alpha1.RequestCancelled, "",
			"the replacement was canceled, and database "+name+" was not changed")
	case a.State == ag.TaskDone:
		return end(v1alpha1.RestoreDone, v1alpha1.RequestDone, "",
			fmt.Sprintf("replaced database %s with its state of %s", name, status.RestoredTo))
	case a.State == ag.TaskFailed && a.Error != nil:
		return end(v1alpha1.RestoreFailed, v1alpha1.RequestFailed, v1alpha1.ReasonRestoreFailed, a.Error.Message)
	case a.Error != nil:
		o.ready = declared.No(v1alpha1.ReasonReplacing, a.Error.Message)
	default:
		o.ready = declared.No(v1alpha1.ReasonReplacing, "replacing database "+name+" on "+s.Primary)
		o.step = a.Step

		o.percent = a.Percent
		o.ready = unlessStalled(o.ready, a.Restore)
		if report.Needs != "" && !t.Allowed.Includes(report.Needs) {
			status.Stage = string(report.Needs)
			o.requeueAfter = nextStepDelay
		}
	}

	return o
}
