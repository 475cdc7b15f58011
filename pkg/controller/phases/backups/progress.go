package backups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// failureGracePeriod is how long the servers must stay as they are after a task has failed. A role change or a stop
	// cancels backups (B4), and the operator can see the failure before its cause. The next primary then starts again.
	failureGracePeriod = 10 * time.Second
	// refusalTimeout is how long a task is sent again to an instance manager that refuses it. That begins nothing, and
	// the instance manager may only be behind the operator.
	refusalTimeout = 30 * time.Second
)

// progress is how far one request has come. A new process finds it out again, because instance managers
// know tasks by their ID.
type progress struct {
	request v1alpha1.Request
	tasks   map[taskKey]taskState
	// checkedManagers has the replicas whose instance managers are known to keep named backups.
	checkedManagers []string
	// sending is true while tasks are being sent.
	sending bool
	// result is nil until the request has ended.
	result *v1alpha1.LastRequestStatus
}

// taskKey names one task on one run of an instance manager.
type taskKey struct{ replica, nonce, task string }

// taskState is the latest answer to a task, and since when it has had that state.
type taskState struct {
	answer ag.TaskAnswer
	since  time.Time
}

// taskCall is a task that must be sent.
type taskCall struct {
	key  taskKey
	pod  ag.Pod
	task ag.Task
}

// recordAnswer records an answer.
func (p *progress) recordAnswer(key taskKey, answer ag.TaskAnswer, now time.Time) {
	x := p.tasks[key]
	if x.answer.State != answer.State {
		x.since = now
	}

	x.answer = answer
	p.tasks[key] = x
}

// nextStep returns the request's state for the status, and the tasks to send next.
func (p *progress) nextStep(f facts) (v1alpha1.LastRequestStatus, []taskCall) {
	if p.result != nil {
		return *p.result, nil
	}

	if reason, why := f.whyRefused(); why != "" {
		return p.finishRequest(f, v1alpha1.RequestRefused, reason, why), nil
	}

	if reason, why := p.nameRefusal(f); why != "" {
		return p.finishRequest(f, v1alpha1.RequestRefused, reason, why), nil
	}

	if why := cmp.Or(f.whatRequestAwaits(), p.awaitedManager(f)); why != "" {
		return p.newStatus(v1alpha1.RequestRunning, "waiting "+why), nil
	}

	var calls []taskCall
	var steps, failures []string

	replicas := f.responsibleReplicas(p.request.Target)
	named := p.namedTask()
	if named != nil {
		replicas = replicas[:1] // one instance manager writes the name, when it has all backups
	}

	for _, r := range replicas {
		c := p.callFor(f, r)
		x := p.tasks[c.key]
		switch age := f.now.Sub(x.since); {
		case x.answer.State == ag.TaskDone:
		case x.answer.State == ag.TaskFailed && x.answer.Error != nil && x.answer.Error.Kind == ag.ErrGuard:
			return p.finishRequest(f, v1alpha1.RequestRefused, v1alpha1.ReasonBackupFailed, failureCause(x.answer)), nil
		case x.answer.State == ag.TaskFailed && (age < failureGracePeriod || r.Pod.Terminating):
			steps = append(steps, r.Name+": "+failureCause(x.answer))
		case x.answer.State == ag.TaskFailed, x.answer.State == ag.TaskRefused && age >= refusalTimeout:
			failures = append(failures, r.Name+": "+failureCause(x.answer))
		default:
			calls, steps = append(calls, c), append(steps, r.Name+": "+stepText(x.answer))
		}
	}

	switch {
	case len(steps) > 0:
		return p.newStatus(v1alpha1.RequestRunning, strings.Join(slices.Concat(steps, failures), "; ")), calls
	case len(failures) > 0:
		return p.finishRequest(f, v1alpha1.RequestFailed, v1alpha1.ReasonBackupFailed, strings.Join(failures, "; ")), nil
	case named != nil:
		return p.finishRequest(f, v1alpha1.RequestDone, "", namedBackupDoneText(named, p.request.Target, replicas[0].Name)), nil
	}

	return p.finishRequest(f, v1alpha1.RequestDone, "", f.doneText(p.request.Target)), nil
}

func (p *progress) newStatus(result, message string) v1alpha1.LastRequestStatus {
	return v1alpha1.LastRequestStatus{
		ID:      p.request.ID,
		Kind:    string(p.request.Kind),
		Target:  p.request.Target,
		Result:  result,
		Message: message,
	}
}

func (p *progress) finishRequest(f facts, result, reason, message string) v1alpha1.LastRequestStatus {
	a := p.newStatus(result, message)
	a.Reason, a.CompletedAt = reason, new(metav1.NewTime(f.now.Truncate(time.Second)))
	p.result = &a

	return a
}

// callFor returns the task for a replica. The primary's has the epoch in its ID, so that an answer from another role or
// grant is never taken for it.
func (p *progress) callFor(f facts, r *ag.Replica) taskCall {
	id := "backup/" + p.request.ID
	if r.Name == f.Primary {
		id = fmt.Sprintf("%s/%d", id, f.Epoch)
	}

	return taskCall{
		key: taskKey{replica: r.Name, nonce: r.Manager.Nonce, task: id},
		pod: r.Pod,
		task: ag.Task{
			ID:     id,
			Kind:   ag.TaskBackup,
			AGUID:  string(f.server.UID),
			Epoch:  f.Epoch,
			Backup: &ag.BackupTask{Database: p.request.Target, Named: p.namedTask()},
		},
	}
}

// whyRefused says why no backup can be taken until a person acts.
func (f facts) whyRefused() (reason, why string) {
	switch {
	case !f.server.Spec.Backup.Managed():
		return v1alpha1.ReasonBackupsNotManaged, "the operator takes no backups of " + f.server.Name +
			"; set spec.backup.store first"
	case !isManaged(f.Policy) && f.Rejected != "":
		return v1alpha1.ReasonBackupsNotManaged, f.Rejected
	}

	for _, r := range f.dataReplicas() {
		if message, remedy := f.describeOldManager(r); message != "" {
			return v1alpha1.ReasonManagerTooOld, withRemedy(message, remedy)
		}
	}

	return "", ""
}

// whatRequestAwaits says what the request is waiting for, or returns "".
func (f facts) whatRequestAwaits() string {
	p := f.respondingPrimary()
	switch {
	case f.paused:
		return "until " + f.server.Name + " is resumed"
	case !isManaged(f.Policy):
		return "for the backup policy to apply"
	case f.Primary == "" || f.Moving:
		return "for a primary"
	case p == nil:
		return "for " + f.Primary + " to respond"
	case f.summaryOf(p) == nil:
		return "for " + f.Primary + " to get the backup policy"
	}

	return ""
}

// responsibleReplicas returns the replicas that back up the database, or any database if it is "". If none has
// it, the primary says so.
func (f facts) responsibleReplicas(database string) []*ag.Replica {
	p := f.respondingPrimary()

	has := func(r *ag.Replica) bool {
		return slices.ContainsFunc(r.Local.UserDatabases, func(d ag.UserDatabase) bool { return d.Name == database })
	}
	var others []*ag.Replica
	for _, r := range f.dataReplicas() {
		if s := f.summaryOf(r); r != p && s != nil && s.Databases > 0 && (database == "" || has(r)) {
			others = append(others, r)
		}
	}

	switch {
	case database == "":
		return append([]*ag.Replica{p}, others...)
	case has(p) || len(others) == 0:
		return []*ag.Replica{p}
	}

	return others
}

func (f facts) doneText(database string) string {
	text := f.Policy.Store.Host() + " has a copy-only full backup of " + cmp.Or(database, "every database")
	if database != "" {
		return text
	}

	text += " that is online and not excluded"
	if unchecked := slices.DeleteFunc(f.sumSummaries().unchecked, func(name string) bool {
		return name == f.Primary
	}); len(unchecked) > 0 {
		text += ", except any outside the group on " + strings.Join(unchecked, ", ") + ", from which there is no report"
	}

	return text
}

// stepText describes a running task. Percentages are rounded, because each change is a write of the status.
func stepText(a ag.TaskAnswer) string {
	switch {
	case a.State == ag.TaskRefused:
		return "not started yet: " + failureCause(a)
	case a.Percent >= 10:
		return fmt.Sprintf("%s (%d%%)", a.Step, a.Percent/10*10)
	}

	return cmp.Or(a.Step, ag.StepBeginning)
}

func failureCause(a ag.TaskAnswer) string {
	if a.Error == nil {
		return "the cause is unknown"
	}

	return a.Error.Message
}
