package backups

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// closureCheckInterval is how often the primary is asked for its answer to a closure.
const closureCheckInterval = 500 * time.Millisecond

// answerClosure returns the answer to the request to close the server for a cutover, or nil if there is none yet. The
// Services close once the status has an answer without a refusal. An answer is final, so that a server that was refused
// cannot close later, when the plugin no longer waits to open the standby.
func (r *Reconciler) answerClosure(sc *scope.Scope, observed facts) *v1alpha1.ClosureStatus {
	closure := v1alpha1.Closed(observed.server.Meta().Annotations)
	answer := observed.server.Status().Backup.AnswerTo(closure)

	needsAnswer := closure != nil && closure.Stage == v1alpha1.ClosureBegun && answer == nil
	if !needsAnswer || sc.Paused || sc.Server.ClosesUnchecked {
		return answer
	}

	// The next pass asks the primary again, or closes the Services.
	sc.Requeue(closureCheckInterval)

	refusal, isDecided := observed.judgeClosure(closure.ID)
	if !isDecided {
		return nil
	}

	if refusal != "" {
		r.RecordEvent(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventCutoverRefused, "Cutover",
			"%s stays open, because it cannot take its last backups: %s. "+
				"Correct that, or give the database up with --without, and cut over again with a plugin "+
				"newer than 0.4.0",
			observed.server.Name, refusal)
	}

	return &v1alpha1.ClosureStatus{ID: closure.ID, Refusal: refusal}
}

// withClosureAnswer returns a copy of status.backup with the answer to a closure. Both can be nil.
func withClosureAnswer(status *v1alpha1.BackupStatus, answer *v1alpha1.ClosureStatus) *v1alpha1.BackupStatus {
	if status == nil && answer == nil {
		return nil
	}

	updated := *cmp.Or(status, &v1alpha1.BackupStatus{})
	updated.Closure = answer

	return &updated
}

// judgeClosure returns why the server must not be closed for a cutover, or "". isDecided is false until the primary has
// checked its databases for this closure.
func (f facts) judgeClosure(closureID string) (refusal string, isDecided bool) {
	// Silence is no reason to refuse: an older instance manager would go on ending the sessions of clients.
	primary := f.respondingPrimary()
	if primary == nil || primary.Manager.Archive == nil {
		return "", false
	}

	summary := primary.Manager.Archive
	if summary.ClosureCheck == nil {
		// An older instance manager checks nothing, and ends the sessions of clients in any case.
		return "", true
	}

	return summary.ClosureCheck.Refusal, summary.ClosureCheck.Closure == closureID
}
