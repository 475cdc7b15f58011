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
	trail *change.Progress
}

// follow waits until the database is restored and where it belongs, or until a person must act.
func (r *restore) follow(ctx context.Context, d *v1alpha1.SQLServerDatabase) error {
	r.request.Object, r.request.Spec, r.result.Request, r.result.Target = d.Name, d.Spec, &r.request, d.DatabaseName()
	f := &follower{restore: r, trail: r.StartProgress(r.result)}
	defer f.trail.Stop()

	finished := !d.RestoreAsked() && !d.Restoring()
	err := change.FollowObject(ctx, &r.Call, f.trail, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		d = now
		if gone := d.DeletionTimestamp != nil || d.Spec.RestoreFrom == nil; gone {
			return false, exit.Errorf(exit.Refused, "", "the restore to %s was canceled", d.DatabaseName())
		}

		return f.look(ctx, d)
	})
	if e, is := errors.AsType[*exit.Error](err); is && r.result.Result == change.ResultRunning && underWay(d) {
		e.Hint = hints("the restore continues; to follow it, run the same command again",
			"to cancel it: "+r.cancelCommand(d))
	}

	if finished && r.left.dropped.IsZero() && r.result.Result == change.ResultDone {
		r.result.Result = change.ResultAlreadySo
	}

	return err
}

func (f *follower) look(ctx context.Context, d *v1alpha1.SQLServerDatabase) (done bool, err error) {
	ready := change.ReadyOf(d)
	name := backups.Printable(d.DatabaseName())

	if ready == nil {
		f.trail.Step("waiting for the operator to start the restore")
		return false, nil
	}

	f.result.Reason = ready.Reason
	if !d.RestoreAsked() {
		f.request.Status = d.Status.Restore
	}

	switch s := f.request.Status; {
	case ready.Reason == v1alpha1.ReasonRestoreBlocked || ready.Reason == v1alpha1.ReasonConflict:
		return false, exit.Errorf(exit.Refused, "the operator keeps trying; to cancel the restore: "+f.cancelCommand(d),
			"cannot restore to %s yet: %s", name, indented(ready.Message))
	case s == nil:
		f.trail.Step("%s", ready.Message)
	case s.Phase == v1alpha1.RestoreDone:
		return f.restored(ctx, d, ready)
	case s.Phase != v1alpha1.RestoreRunning:
		f.result.Result = change.ResultFailed

		return false, exit.Errorf(exit.Unexpected,
			"no other database was changed; "+f.Factory.Name()+" explain "+ready.Reason,
			"the restore to %s has failed: %s", name, indented(ready.Message))
	case ready.Reason != v1alpha1.ReasonRestoring || d.Status.Step == "":
		f.trail.Step("%s", ready.Message)
	default:
		f.progress(d)
	}

	if !f.Wait {
		f.result.Result = change.ResultRunning
	}

	return !f.Wait, nil
}

func indented(text string) string { return hints(strings.Split(text, "\n")...) }

// progress draws a bar on a terminal. Elsewhere it prints a line for each quarter, and for what keeps the
// restore waiting.
func (f *follower) progress(d *v1alpha1.SQLServerDatabase) {
	s := d.Status.Restore
	percent := min(max(d.Status.ProgressPercent, 0), 100)
	if s.SecondsLeft == 0 {
		f.trail.Step("%s", d.Status.Step)
		return
	}

	left := "about " + humanize.Seconds(s.SecondsLeft) + " left"
	if f.Streams.StderrTTY {
		f.trail.Step("%s  %s  %s", f.trail.Bar(int(percent)), left, d.Status.Step)
	} else if f.due(d.Status.Step, percent) {
		f.trail.Step("%d%%, %s of %s restored, %s: %s",
			percent, humanize.Size(s.Bytes), humanize.Size(s.TotalBytes), left, d.Status.Step)
	}
}

// due reports whether a step is shown. Without a terminal that is once for each quarter, and all backup
// files count as one step.
func (r *restore) due(step string, percent int32) bool {
	if strings.HasPrefix(step, advice.Restoring) || strings.HasPrefix(step, advice.Downloading) {
		step = ""
	}

	last := r.printed
	r.printed = fmt.Sprint(step, percent/25)

	return r.Streams.StderrTTY || r.printed != last
}

// restored follows a database whose restore has finished on its way into the group.
func (f *follower) restored(
	ctx context.Context,
	d *v1alpha1.SQLServerDatabase,
	ready *metav1.Condition,
) (done bool, err error) {
	s, name := d.Status.Restore, backups.Printable(d.DatabaseName())
	at, _ := time.Parse(time.RFC3339, s.RestoredTo)
	f.result.Message = fmt.Sprintf("%s restored on %s, as of %s", name, s.Replica, f.shown(at))
	f.trail.Done("%s", f.result.Message)

	for _, text := range s.Notes {
		f.trail.Warn("%s", backups.Printable(text))
	}

	if ready.Reason == v1alpha1.ReasonCopyInTheWay {
		if cleared, err := f.clearWay(ctx, d); err != nil {
			return false, err
		} else if cleared {
			f.trail.Step("waiting for %s to be ready", name)
			return false, nil
		}
	}

	switch {
	case ready.Status == metav1.ConditionTrue || (s.Beside && ready.Reason == v1alpha1.ReasonOnAnotherReplica):
	case ag.NeedsPerson(ready.Reason):
		return false, exit.Errorf(exit.Refused, "then: "+f.Command("database add", f.Name, d.DatabaseName()),
			"%s is not in the group yet: %s", name, f.here(ready.Message))
	case !f.Wait:
	case d.Status.Step != "" && d.Status.Step != ag.StepBeginning:
		f.trail.Step("%s", d.Status.Step)
		return false, nil
	case ready.Reason == v1alpha1.ReasonJoining:
		f.trail.Step("waiting for %s to be ready", name)
		return false, nil
	default:
		f.trail.Step("%s", ready.Message)
		return false, nil
	}

	for _, text := range d.Status.Differences {
		f.trail.Warn("%s", text)
	}

	if !s.Beside && ready.Status == metav1.ConditionTrue {
		f.trail.Done("%s", ready.Message)
	}

	f.trail.Stop()
	f.result.Result = change.ResultDone
	f.closing(d)

	return true, nil
}

// closing prints what a person can do next.
func (f *follower) closing(d *v1alpha1.SQLServerDatabase) {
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
