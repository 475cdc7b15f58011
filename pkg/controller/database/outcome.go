package database

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// outcome is the result of one pass, from which the status is filled.
type outcome struct {
	ready   metav1.Condition
	found   bool
	step    string
	percent int
	backup  string
	// ended is true when the task has finished. Only then is differences valid.
	ended       bool
	differences []string
	request     *v1alpha1.LastRequestStatus
	// restore replaces status.restore unless it is nil.
	restore *v1alpha1.DatabaseRestoreStatus
	// init does the same for status.init.
	init *v1alpha1.DatabaseInitStatus
	// key does the same for what the status says about the master key.
	key *keyOutcome
	// stale: ready is the stored condition, which says nothing new about this generation.
	stale bool
	// replacement does the same for status.replacement.
	replacement  *v1alpha1.DatabaseReplacementStatus
	event        event
	requeueAfter time.Duration
}

// event is recorded when the outcome has changed the status. The zero value is none.
type event struct{ kind, reason, message string }

// storedReadyCondition returns the object's stored condition Ready.
func storedReadyCondition(db *v1alpha1.SQLServerDatabase) metav1.Condition {
	return declared.Current(db,
		declared.Unknown(v1alpha1.ReasonJoining, "the operator has not checked the database yet"))
}

// needsPerson reports whether a condition stays False until a person acts.
func needsPerson(c metav1.Condition) bool {
	return ag.NeedsPerson(c.Reason) && c.Status == metav1.ConditionFalse
}

// databaseTaskOutcome converts the instance manager's response to a task into an outcome.
func databaseTaskOutcome(a ag.TaskAnswer, err error, s declared.Server, t ag.DatabaseTask) outcome {
	switch {
	case managerapi.Unsupported(err):
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable, fmt.Sprintf(
				"%s runs an older instance manager, which does not know databases: %s",
				s.Primary, advice.For(s.Key.Namespace, s.Key.Name).RestartReplica(s.Primary))),
			requeueAfter: declared.ForPerson,
		}
	case err != nil:
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable,
				fmt.Sprintf("the instance manager of %s does not respond: %v", s.Primary, err)),
			requeueAfter: declared.AfterFailure,
		}
	case a.State == ag.TaskRunning:
		return outcome{
			ready:        declared.No(v1alpha1.ReasonJoining, "in progress on "+s.Primary),
			step:         a.Step,
			percent:      a.Percent,
			requeueAfter: taskPollInterval,
		}
	case a.State == ag.TaskDone:
		return succeededOutcome(s, t)
	case a.Error == nil:
		return outcome{
			ready:        declared.No(v1alpha1.ReasonDatabasesMissing, s.Primary+" gave no reason"),
			requeueAfter: declared.AfterFailure,
		}
	}

	reason, message := ag.PersonNeeded(a.Error.Message)
	switch {
	case reason != "":
		o := outcome{ready: declared.No(reason, message), requeueAfter: declared.ForPerson}
		switch reason {
		case v1alpha1.ReasonHistoryUnknown, v1alpha1.ReasonOnAnotherReplica:
			o.requeueAfter = declared.AfterFailure // this depends on another replica, whose state may change soon
		default:
			o.found = reason != v1alpha1.ReasonDropped
		}

		return o
	case a.State == ag.TaskRefused || a.Error.Kind == ag.ErrUnreachable:
		return outcome{ready: declared.No(v1alpha1.ReasonJoining, a.Error.Message), requeueAfter: declared.AfterFailure}
	}

	return outcome{
		ready:        declared.No(v1alpha1.ReasonDatabasesMissing, a.Error.Error()),
		requeueAfter: declared.AfterFailure,
	}
}

// succeededOutcome returns the outcome of a task that has succeeded on the primary. Other replicas may
// still lack the database.
func succeededOutcome(s declared.Server, t ag.DatabaseTask) outcome {
	o := outcome{found: true, requeueAfter: declared.AtRest}
	o.ready = declared.Yes(fmt.Sprintf("database %s is in availability group %s", t.Name, s.Key.Name))
	if t.Group == "" {
		o.ready.Message = fmt.Sprintf("database %s is on %s", t.Name, s.Primary)
	}

	for _, x := range outsideDatabases(s) {
		switch {
		case !strings.EqualFold(x.Name, t.Name):
		// Replicas are named only for a database outside the group. After a join, such an entry is out of date.
		case t.Outside && len(x.Replicas) > 0 && t.Agreed:
			o.step = "waiting for the group to report the database"
			o.ready = declared.No(v1alpha1.ReasonJoining, o.step)
			o.requeueAfter = taskPollInterval
		case t.Outside && len(x.Replicas) > 0:
			o.ready.Message = fmt.Sprintf("database %s is on %s only, as joinMode Manual says", t.Name, s.Primary)
		case x.Reason == v1alpha1.ReasonCopyInTheWay:
			o.ready = declared.No(x.Reason, x.Message)
			o.requeueAfter = declared.ForPerson
		case x.Message != "":
			o.ready = declared.No(v1alpha1.ReasonJoining, "not on every replica yet: "+x.Message)
			o.requeueAfter = taskPollInterval
		default:
			o.ready = declared.No(v1alpha1.ReasonJoining, "not on every replica yet")
			o.requeueAfter = taskPollInterval
		}
	}

	return o
}

// joinRequestResult returns the result of a join request. The request keeps running unless it has succeeded or another
// database is in the way.
func joinRequestResult(q *v1alpha1.Request, o outcome) *v1alpha1.LastRequestStatus {
	switch {
	case o.found &&
		o.step == "" &&
		(o.ready.Status == metav1.ConditionTrue || o.ready.Reason == v1alpha1.ReasonJoining):
		return declared.Answer(q, v1alpha1.RequestDone, "", "the database is in the group")
	case o.ready.Reason == v1alpha1.ReasonCopyInTheWay, o.ready.Reason == v1alpha1.ReasonOnAnotherReplica:
		return declared.Answer(q, v1alpha1.RequestFailed, o.ready.Reason, o.ready.Message)
	}

	message := o.ready.Message
	if o.step != "" {
		message = o.step
	}

	return declared.Answer(q, v1alpha1.RequestRunning, "", message)
}

// fillStatus writes the outcome into the status.
func (o outcome) fillStatus(db *v1alpha1.SQLServerDatabase, now time.Time) {
	s := &db.Status
	s.Found = s.Found || o.found

	s.Step, s.ProgressPercent = o.step, int32(min(o.percent, 100)) //nolint:gosec // at most 100
	s.JoinBackup = cmp.Or(o.backup, s.JoinBackup)
	if o.ended {
		s.Differences = o.differences
	}

	s.Restore = cmp.Or(o.restore, s.Restore)
	s.Replacement = cmp.Or(o.replacement, s.Replacement)
	if s.Restore != nil && db.Spec.RestoreFrom == nil {
		s.Restore.Request = nil // so the same request counts as a new one when it is added again
	}

	if i := db.Import(); i != nil && db.Spec.ImportFrom == nil {
		i.Request = nil
	}

	s.Init = cmp.Or(o.init, s.Init)
	fillMasterKey(db, o.key, metav1.NewTime(now))
	declared.Fill(db, o.ready, o.request, now)

	if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady); o.stale {
		c.ObservedGeneration = o.ready.ObservedGeneration
	}
}
