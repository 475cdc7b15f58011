package restore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// follower shows the progress of one object.
type follower struct {
	*restore
	progress_ *change.Progress
}

// followRestore waits until the database is restored and where it belongs, or until a person must act.
func (r *restore) followRestore(ctx context.Context, d *v1alpha1.SQLServerDatabase) error {
	r.request.Object, r.request.Spec, r.result.Request, r.result.Target = d.Name, d.Spec, &r.request, d.DatabaseName()
	f := &follower{restore: r, progress_: r.StartProgress(r.result)}
	defer f.progress_.Stop()

	finished := !d.RestoreAsked() && !d.Restoring()
	err := change.FollowObject(ctx, &r.Call, f.progress_, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		d = now
		if gone := d.DeletionTimestamp != nil || d.Spec.RestoreFrom == nil; gone {
			return false, exit.Errorf(exit.Refused, "", "the restore to %s was canceled", d.DatabaseName())
		}

		return f.checkProgress(ctx, d)
	})
	if e, is := errors.AsType[*exit.Error](err); is && r.result.Result == change.ResultRunning && isRestoreInProgress(d) {
		e.Hint = joinIndented("the restore continues; to follow it, run the same command again",
			"to cancel it: "+r.cancelCommand(d))
	}

	if finished && r.leftovers.droppedAt.IsZero() && r.result.Result == change.ResultDone {
		r.result.Result = change.ResultAlreadySo
	}

	return err
}

func (f *follower) checkProgress(ctx context.Context, d *v1alpha1.SQLServerDatabase) (done bool, err error) {
	ready := change.ReadyOf(d)
	name := backups.Printable(d.DatabaseName())

	if ready == nil {
		f.progress_.Step("waiting for the operator to start the restore")
		return false, nil
	}

	f.result.Reason = ready.Reason
	if !d.RestoreAsked() {
		f.request.Status = d.Status.Restore
	}

	switch s := f.request.Status; {
	case ready.Reason == v1alpha1.ReasonRestoreBlocked || ready.Reason == v1alpha1.ReasonConflict:
		return false, exit.Errorf(exit.Refused, "the operator keeps trying; to cancel the restore: "+f.cancelCommand(d),
			"cannot restore to %s yet: %s", name, indentLines(ready.Message))
	case s == nil:
		f.progress_.Step("%s", ready.Message)
	case s.Phase == v1alpha1.RestoreDone:
		return f.followJoin(ctx, d, ready)
	case s.Phase != v1alpha1.RestoreRunning:
		f.result.Result = change.ResultFailed

		return false, exit.Errorf(exit.Unexpected,
			"no other database was changed; "+f.Factory.Name()+" explain "+ready.Reason,
			"the restore to %s has failed: %s", name, indentLines(ready.Message))
	case ready.Reason != v1alpha1.ReasonRestoring || d.Status.Step == "":
		f.progress_.Step("%s", ready.Message)
	default:
		f.showProgress(d)
	}

	if !f.Wait {
		f.result.Result = change.ResultRunning
	}

	return !f.Wait, nil
}

func indentLines(text string) string { return joinIndented(strings.Split(text, "\n")...) }

// showProgress draws a bar on a terminal. Elsewhere it prints a line for each quarter, and for what keeps the
// restore waiting.
func (f *follower) showProgress(d *v1alpha1.SQLServerDatabase) {
	s := d.Status.Restore
	percent := min(max(d.Status.ProgressPercent, 0), 100)
	if s.SecondsLeft == 0 {
		f.progress_.Step("%s", d.Status.Step)
		return
	}

	left := "about " + humanize.Seconds(s.SecondsLeft) + " left"
	if f.Streams.StderrTTY {
		f.progress_.Step("%s  %s  %s", f.progress_.Bar(int(percent)), left, d.Status.Step)
	} else if f.shouldPrintStep(d.Status.Step, percent) {
		f.progress_.Step("%d%%, %s of %s restored, %s: %s",
			percent, humanize.Size(s.Bytes), humanize.Size(s.TotalBytes), left, d.Status.Step)
	}
}

// shouldPrintStep reports whether a step is shown. Without a terminal that is once for each quarter, and all backup
// files count as one step.
func (r *restore) shouldPrintStep(step string, percent int32) bool {
	if strings.HasPrefix(step, advice.Restoring) || strings.HasPrefix(step, advice.Downloading) {
		step = ""
	}

	last := r.lastProgressKey
	r.lastProgressKey = fmt.Sprint(step, percent/25)

	return r.Streams.StderrTTY || r.lastProgressKey != last
}

// followJoin follows a database whose restore has finished on its way into the group.
func (f *follower) followJoin(
	ctx context.Context,
	d *v1alpha1.SQLServerDatabase,
	ready *metav1.Condition,
) (done bool, err error) {
	s, name := d.Status.Restore, backups.Printable(d.DatabaseName())
	at, _ := time.Parse(time.RFC3339, s.RestoredTo)
	f.result.Message = fmt.Sprintf("%s restored on %s, as of %s", name, s.Replica, f.formatLocalTime(at))
	f.progress_.Done("%s", f.result.Message)

	for _, text := range s.Notes {
		f.progress_.Warn("%s", backups.Printable(text))
	}

	if ready.Reason == v1alpha1.ReasonCopyInTheWay {
		if cleared, err := f.dropBlockingCopies(ctx, d); err != nil {
			return false, err
		} else if cleared {
			f.progress_.Step("waiting for %s to be ready", name)
			return false, nil
		}
	}

	switch {
	case ready.Status == metav1.ConditionTrue || (s.Beside && ready.Reason == v1alpha1.ReasonOnAnotherReplica):
	case ag.NeedsPerson(ready.Reason):
		return false, exit.Errorf(exit.Refused, "then: "+f.Command("database add", f.Name, d.DatabaseName()),
			"%s is not in the group yet: %s", name, f.addClusterFlags(ready.Message))
	case !f.Wait:
	case d.Status.Step != "" && d.Status.Step != ag.StepBeginning:
		f.progress_.Step("%s", d.Status.Step)
		return false, nil
	case ready.Reason == v1alpha1.ReasonJoining:
		f.progress_.Step("waiting for %s to be ready", name)
		return false, nil
	default:
		f.progress_.Step("%s", ready.Message)
		return false, nil
	}

	for _, text := range d.Status.Differences {
		f.progress_.Warn("%s", text)
	}

	if !s.Beside && ready.Status == metav1.ConditionTrue {
		f.progress_.Done("%s", ready.Message)
	}

	f.progress_.Stop()
	f.result.Result = change.ResultDone
	f.printNextSteps(d)

	return true, nil
}

// printNextSteps prints what a person can do next.
func (f *follower) printNextSteps(d *v1alpha1.SQLServerDatabase) {
	if !f.Output.Text() {
		return
	}

	s, name := d.Status.Restore, d.DatabaseName()
	line := func(label, command string) { fmt.Fprintf(f.Streams.Out, "  %-9s %s\n", label, command) }
	if !s.Beside {
		line("query it", f.Command("sql", f.Name, "-d", name))
		return
	}

	there := []string{f.Name}
	if f.Group != nil {
		there = append(there, "--replica", s.Replica)
	}

	line("query it", f.Command("sql", append(there, "-d", name)...))
	line("keep it", f.Command("database add", f.Name, name))
	line("drop it", f.Command("database drop", f.Name, name))
}
