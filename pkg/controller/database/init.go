package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The status names a run and its replica before that replica gets the scripts, and only that replica is
// asked about it. A task without scripts only looks, so the scripts are sent once: when the replica has
// answered that there is no such database.

const (
	// inspectionPollInterval is the delay until the result of a look is fetched.
	inspectionPollInterval = 500 * time.Millisecond
	// unreachableReplicaTimeout is how long a request waits for a former primary that has the unfinished database.
	unreachableReplicaTimeout = 2 * time.Minute
)

// isInitDue reports whether the init scripts come before the database task, which would create an empty database.
func isInitDue(db *v1alpha1.SQLServerDatabase, s declared.Server, q *v1alpha1.Request) bool {
	if _, is := outcomeIfHeldByRestore(db, s, q); is {
		return false
	}

	status := db.Status.Init

	return db.InitUnfinished() || (q != nil && q.Kind == v1alpha1.RequestInit) ||
		(len(db.Spec.InitScripts) > 0 &&
			((status == nil && !db.Status.Found && db.Status.Restore == nil) ||
				(isJoinRequest(q) && (status == nil || status.ID != q.ID))))
}

func isJoinRequest(q *v1alpha1.Request) bool { return q != nil && q.Kind == v1alpha1.RequestJoin }

// initPass is one pass over the init scripts of a database.
type initPass struct {
	reconciler *Reconciler
	db         *v1alpha1.SQLServerDatabase
	server     declared.Server
	request    *v1alpha1.Request
	// status is a copy, which becomes part of the outcome.
	status v1alpha1.DatabaseInitStatus
}

// reconcileInit takes spec.initScripts one step further.
func (r *Reconciler) reconcileInit(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
	q *v1alpha1.Request,
) (time.Duration, error) {
	p := &initPass{reconciler: r, db: db, server: s, request: q}

	o, hindered := outcomeIfBlocked(db, s)
	var err error
	switch {
	case hindered:
	case q != nil && q.Kind == v1alpha1.RequestInit:
		o, err = p.dropAndRerun(ctx)
	case !db.InitUnfinished():
		o = p.beginRun(string(db.UID))
		if isJoinRequest(q) {
			o = p.beginRun(q.ID)
		}
	case isJoinRequest(q) &&
		q.ID != db.Status.Init.ID &&
		db.Status.Init.Phase == v1alpha1.InitRunning &&
		needsPerson(storedReadyCondition(db)):
		o = p.beginRun(q.ID) // the consent to create the database
	default:
		p.status = *db.Status.Init
		o, err = p.pollRun(ctx)
	}

	if err != nil {
		return 0, err
	}

	if isJoinRequest(q) {
		o.request = joinRequestResult(q, outcome{ready: o.ready, step: o.step})
		if o.ready.Reason == v1alpha1.ReasonInitFailed || o.ready.Reason == v1alpha1.ReasonInitBlocked {
			o.request = declared.Answer(q, v1alpha1.RequestFailed, o.ready.Reason, o.ready.Message)
		}
	}

	return r.writeOutcome(ctx, db, s, o)
}

// beginRun returns the status of a run on the primary. Any other ID than the object's UID is that of a
// person's request.
func (p *initPass) beginRun(id string) outcome {
	p.status = v1alpha1.DatabaseInitStatus{ID: id, Phase: v1alpha1.InitRunning, Replica: p.server.Primary}

	return p.notReadyOutcome(v1alpha1.ReasonInitializing,
		"looking for database "+p.db.DatabaseName()+" on "+p.server.Primary,
		nextStepDelay)
}

func (p *initPass) notReadyOutcome(reason, message string, again time.Duration) outcome {
	return outcome{ready: declared.No(reason, message), init: &p.status, requeueAfter: again}
}

func (p *initPass) hasPrimaryChanged() bool { return p.status.Replica != p.server.Primary }

// sendTask sends a task to the replica of the run, or polls it.
func (p *initPass) sendTask(ctx context.Context, init ag.InitTask) (ag.TaskAnswer, error) {
	there, err := p.server.On(ctx, p.reconciler.Client, p.status.Replica)
	if err != nil {
		return ag.TaskAnswer{}, err
	}

	if there.Why != "" {
		return ag.TaskAnswer{}, errors.New(there.Why)
	}

	t := newDatabaseTask(p.db, p.server)
	t.Collation = p.db.Spec.Collation
	t.Outside = p.db.Spec.JoinMode == v1alpha1.JoinManual
	t.Seen = p.db.Status.Found
	t.Agreed = p.status.ID != string(p.db.UID)

	init.Run = p.status.ID
	kind := ag.TaskInit
	if init.MasterKey != "" {
		kind = ag.TaskInitWithKey
	}

	return there.Ask(ctx, p.reconciler.Tasks, p.db, fmt.Sprintf("/init/%s/%t", init.Run, init.Drop), ag.Task{
		Kind:     kind,
		Database: &t,
		Init:     &init,
	})
}

// pollRun asks how far the run is, and starts it if it has not begun.
func (p *initPass) pollRun(ctx context.Context) (outcome, error) {
	withdrawn := len(p.db.Spec.InitScripts) == 0
	if p.hasPrimaryChanged() &&
		p.db.Status.Found &&
		p.status.ID == string(p.db.UID) &&
		p.status.Phase == v1alpha1.InitRunning {
		// the database existed, so no script was sent; and a secondary may not be readable
		return p.beginRun(p.status.ID), nil
	}

	a, err := p.sendTask(ctx, ag.InitTask{Stop: withdrawn})
	report := cmp.Or(a.Init, &ag.InitReport{})
	switch {
	case withdrawn && (report.State != "" || tasks.TooOld(a, err) || (err != nil && p.hasPrimaryChanged())):
		return p.endRun(v1alpha1.InitSkipped, false, "spec.initScripts was removed"), nil
	case report.State == ag.InitFinished:
		o := p.endRun(v1alpha1.InitDone, true,
			fmt.Sprintf("the init scripts of database %s have ended on %s", p.db.DatabaseName(), p.status.Replica))
		if storedReadyCondition(p.db).Reason == v1alpha1.ReasonInitializing && report.Run == p.status.ID {
			o.event = event{
				kind:    corev1.EventTypeNormal,
				reason:  v1alpha1.EventDatabaseInitialized,
				message: o.ready.Message,
			}
		}

		return o, nil
	case report.State == ag.InitForeign && report.Empty && isListedInGroupSpec(p.server, p.db.DatabaseName()):
		o := p.notReadyOutcome(v1alpha1.ReasonInitBlocked,
			fmt.Sprintf("database %s is empty, and its init scripts cannot run: spec.databases of %s lists it, "+
				"so it was created before this object. Run the scripts in it yourself, or remove spec.initScripts to "+
				"use it as it is",
				p.db.DatabaseName(), p.server.Key.Name), declared.AfterFailure)
		o.found = true

		return o, nil
	case report.State == ag.InitForeign, report.State == ag.InitKept:
		return p.endRun(v1alpha1.InitSkipped, true,
			"database "+p.db.DatabaseName()+" exists, so no init script runs"), nil
	case report.State == ag.InitUnfinished:
		p.status.ID = cmp.Or(report.Run, p.status.ID)

		return p.failRun(describeInitFailure(p.db, *report,
			p.reconciler.hasScriptChanged(ctx, p.db, report, report.Started-1)) + " on " +
			p.status.Replica), nil
	case report.State == ag.InitAbsent && p.status.Phase == v1alpha1.InitFailed:
		return p.failRun(
			"the init scripts did not finish, and " + p.status.Replica + " no longer has the database",
		), nil
	case report.State == ag.InitAbsent && p.hasPrimaryChanged():
		return p.beginRun(p.status.ID), nil
	case report.State == ag.InitAbsent:
		init, why, err := p.reconciler.buildInitTask(ctx, p.db)
		if err != nil || why != "" {
			return p.notReadyOutcome(v1alpha1.ReasonInitBlocked, why, declared.AfterFailure), err
		}

		return p.outcomeWithoutReport(p.sendTask(ctx, init)), nil
	}

	return p.outcomeWithoutReport(a, err), nil
}

// outcomeWithoutReport is the outcome of an answer that has no report.
func (p *initPass) outcomeWithoutReport(a ag.TaskAnswer, err error) outcome {
	c := storedReadyCondition(p.db)
	switch {
	case tasks.TooOld(a, err):
		what := "run init scripts"
		if p.db.Spec.MasterKeyPasswordSecretRef != nil {
			what = "create a master key before init scripts"
		}

		return p.notReadyOutcome(v1alpha1.ReasonInitBlocked,
			fmt.Sprintf("%s runs an older instance manager, which cannot %s; to update it: %s",
				p.status.Replica, what, advice.For(p.db.Namespace, p.server.Key.Name).RestartReplica(p.status.Replica)),
			declared.AfterFailure)
	case err != nil && p.hasPrimaryChanged():
		return p.notReadyOutcome(v1alpha1.ReasonInitFailed,
			fmt.Sprintf("the init scripts were sent to %s, which is no longer the primary and does not respond, "+
				"so it is not known how far they came. %s",
				p.status.Replica, initFailureAdvice(p.db, p.hasPrimaryChanged())), 3*taskPollInterval)
	case err == nil && a.State == ag.TaskRunning && a.Step == ag.StepBeginning:
		// Every look starts as a running task, so keep the condition until there is a result.
		return outcome{ready: c, step: p.db.Status.Step, requeueAfter: inspectionPollInterval, stale: true}
	case err == nil && a.State == ag.TaskRunning:
		o := p.notReadyOutcome(v1alpha1.ReasonInitializing, "running the init scripts on "+p.status.Replica,
			taskPollInterval)
		o.step = a.Step
		o.percent = a.Percent

		return o
	case err == nil && a.State == ag.TaskDone: // the next look has the result
		return p.notReadyOutcome(v1alpha1.ReasonInitializing,
			"looking for database "+p.db.DatabaseName()+" on "+p.status.Replica, inspectionPollInterval)
	}

	o := databaseTaskOutcome(a, err, p.server, newDatabaseTask(p.db, p.server))
	o.found = false
	if !needsPerson(o.ready) {
		o.requeueAfter = 3 * taskPollInterval
		if o.ready.Status == metav1.ConditionFalse {
			o.ready.Reason = v1alpha1.ReasonInitializing
		}
	}

	return o
}

func (p *initPass) endRun(phase v1alpha1.InitPhase, found bool, message string) outcome {
	p.status.Phase = phase
	if isJoinRequest(p.request) {
		p.status.ID = p.request.ID // so that the request now reaches the database task
	}

	o := p.notReadyOutcome(v1alpha1.ReasonJoining, message, nextStepDelay)
	o.found = found

	return o
}

func (p *initPass) failRun(what string) outcome {
	p.status.Phase = v1alpha1.InitFailed
	o := p.notReadyOutcome(
		v1alpha1.ReasonInitFailed, what+". "+initFailureAdvice(p.db, p.hasPrimaryChanged()), declared.ForPerson,
	)
	if p.db.Status.Init.Phase != v1alpha1.InitFailed {
		o.event = event{kind: corev1.EventTypeWarning, reason: v1alpha1.ReasonInitFailed, message: o.ready.Message}
	}

	return o
}

// dropAndRerun carries out a request of the kind init.
func (p *initPass) dropAndRerun(ctx context.Context) (outcome, error) {
	q, name := p.request, p.db.DatabaseName()
	answer := func(result, message string) outcome {
		return outcome{
			ready:        storedReadyCondition(p.db),
			requeueAfter: inspectionPollInterval,
			stale:        true,
			request:      declared.Answer(q, result, "", message),
		}
	}
	if !p.db.InitUnfinished() || q.Target != p.db.Status.Init.ID || len(p.db.Spec.InitScripts) == 0 {
		return answer(v1alpha1.RequestRefused,
			"the request does not name an unfinished run of init scripts, so database "+name+" was not dropped"), nil
	}

	if _, why, err := p.reconciler.buildInitTask(ctx, p.db); err != nil || why != "" {
		return answer(v1alpha1.RequestRefused, why), err
	}

	p.status = *p.db.Status.Init

	a, err := p.sendTask(ctx, ag.InitTask{Drop: true})
	message := "the unfinished database " + name + " is gone from " + p.status.Replica
	switch {
	case err != nil &&
		p.hasPrimaryChanged() &&
		(q.At == nil || p.reconciler.Clock.Since(q.At.Time) >= unreachableReplicaTimeout):
		message = fmt.Sprintf("%s does not respond, and may still have the unfinished database %s",
			p.status.Replica, name)
	case err != nil:
		//nolint:nilerr // the answer tells it
		return answer(v1alpha1.RequestRunning, "waiting for "+p.status.Replica+" to respond"), nil
	case a.State == ag.TaskRunning, a.State == ag.TaskRefused && !tasks.TooOld(a, nil):
		return answer(v1alpha1.RequestRunning, "dropping the unfinished database "+name+" on "+p.status.Replica), nil
	case a.Error != nil:
		_, why := ag.PersonNeeded(a.Error.Error())
		return answer(v1alpha1.RequestFailed, why), nil //nolint:nilerr // the answer tells it
	// the run of this request: the cache was behind
	case a.Init == nil || (a.Init.State != ag.InitAbsent && a.Init.Run != q.ID):
		return answer(v1alpha1.RequestRefused,
			"database "+name+" is not the unfinished one any more, so it was not dropped"), nil
	}

	o := p.beginRun(q.ID)
	message += "; the init scripts start again on " + p.server.Primary
	o.request = declared.Answer(q, v1alpha1.RequestDone, "", message)
	o.event = event{kind: corev1.EventTypeNormal, reason: v1alpha1.EventDatabaseDropped, message: message}

	return o, nil
}
