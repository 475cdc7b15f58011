package database

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// importWatch follows the object of an import until its database is where it belongs, or until a person must act.
type importWatch struct {
	call     *change.Call
	result   *change.Result
	request  importRequest
	progress *change.Progress
	// uploader is nil unless this call sends files.
	uploader *uploader
	// created is true if this call has created the object, and hopeless once the import is to be removed.
	created, needsCleanup bool
	// joinID is that of the request with which the user has agreed to the price of joining.
	joinID string
	// printedTenth is the last tenth of the restore that was printed without a terminal, counted from 1.
	printedTenth int32
}

func newImportWatch(c *change.Call, r *change.Result) *importWatch {
	w := &importWatch{call: c, result: r, progress: c.StartProgress(r), request: importRequest{Differences: []string{}}}
	r.Request = &w.request

	return w
}

// recordInResult enters an object into the result.
func (w *importWatch) recordInResult(d *v1alpha1.SQLServerDatabase) {
	w.result.Target = d.DatabaseName()

	w.request.Object = d.Name
	w.request.Spec = d.Spec
	if !d.ImportAsked() {
		w.request.Status = d.Status.Restore
	}

	if ready := change.ReadyOf(d); ready != nil {
		w.result.Reason = ready.Reason
	}
}

// awaitsFiles reports whether an upload is wanted, or is about to be.
func awaitsFiles(d *v1alpha1.SQLServerDatabase) bool {
	return d.ImportAsked() ||
		(importPhase(d) == v1alpha1.RestoreRunning &&
			(d.Import().Stage == v1alpha1.ImportWaitingForFiles || d.Import().Stage == ""))
}

var errCanceled = errors.New("was canceled")

// pollImport calls look with each state of an object that still asks for its import, and returns the last one.
func (w *importWatch) pollImport(
	ctx context.Context,
	d *v1alpha1.SQLServerDatabase,
	look func(*v1alpha1.SQLServerDatabase) (bool, error),
) (*v1alpha1.SQLServerDatabase, error) {
	w.recordInResult(d)

	err := change.FollowObject(ctx, w.call, w.progress, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		d = now
		if d.DeletionTimestamp != nil || d.Spec.ImportFrom == nil {
			return false, errCanceled
		}

		w.recordInResult(d)

		return look(d)
	})
	if errors.Is(err, errCanceled) || exit.Of(err) == exit.NotFound {
		err = exit.Errorf(exit.Refused, "", "the import of %s %w", backups.Printable(d.DatabaseName()), errCanceled)
	}

	return d, err
}

// followImport follows an import, and removes one that fails.
func (w *importWatch) followImport(ctx context.Context, d *v1alpha1.SQLServerDatabase) error {
	finished := importPhase(d) == v1alpha1.RestoreDone

	d, err := w.pollImport(ctx, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		return w.checkImport(ctx, now)
	})
	if w.uploader != nil {
		w.uploader.stopTransfer()

		w.request.Upload = w.uploader.buildReport()
		if w.needsCleanup || errors.Is(err, errCanceled) {
			w.uploader.removeUpload(ctx)
		}
	}

	e, _ := errors.AsType[*exit.Error](err)
	switch {
	case e == nil && finished && w.result.Result == change.ResultDone:
		w.result.Result = change.ResultAlreadySo
	case e == nil:
	case w.needsCleanup:
		e.Hint = joinLines(e.Hint, w.cleanUpFailedImport(ctx, d))
	case w.result.Result == change.ResultRunning && importPhase(d) == v1alpha1.RestoreRunning:
		onward := "the import continues; to follow it, run the same command again"
		if w.uploader != nil && awaitsFiles(d) && w.uploader.arrivedAt.IsZero() {
			onward = "run the same command again within a day; it continues where it stopped"
		}

		e.Hint = joinLines(onward, "to cancel the import: "+w.cancelCommand(d))
	}

	return err
}

func (w *importWatch) cancelCommand(d *v1alpha1.SQLServerDatabase) string {
	return w.call.Command("database cancel", w.call.Name, d.DatabaseName())
}

// cleanUpFailedImport deletes the object of an import that has failed. It returns a hint if the object stays.
func (w *importWatch) cleanUpFailedImport(ctx context.Context, d *v1alpha1.SQLServerDatabase) string {
	ctx, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()
	result := w.result.Result
	defer func() { w.result.Result = result }()

	if isDisposable(d) && removeObject(ctx, w.call, w.progress, d) == nil {
		return ""
	}

	return "before another attempt, remove the object " + d.Name + ": " + w.cancelCommand(d)
}

func (w *importWatch) checkImport(ctx context.Context, d *v1alpha1.SQLServerDatabase) (done bool, err error) {
	ready := change.ReadyOf(d)

	name := backups.Printable(d.DatabaseName())
	blocked := ready != nil && (ready.Reason == v1alpha1.ReasonImportBlocked || ready.Reason == v1alpha1.ReasonConflict)
	if w.uploader != nil && awaitsFiles(d) && !blocked {
		there, err := w.uploader.advanceTransfer(ctx, d)
		w.needsCleanup = exit.Of(err) == exit.Refused && w.created
		if !there {
			return false, err
		}
	} else if w.uploader != nil && importPhase(d) != v1alpha1.RestoreFailed && !blocked {
		w.uploader.finishTransfer()
	}

	switch phase := importPhase(d); {
	case ready == nil:
		w.progress.Step("waiting for the operator to start the import")
		return false, nil
	case phase == v1alpha1.RestoreDone:
		return w.checkJoin(ctx, d, ready)
	case phase != v1alpha1.RestoreRunning:
		w.needsCleanup = true

		return false, exit.Errorf(
			exit.Refused, "", "cannot import %s: %s", name, joinLines(replaceFieldsWithFlags(ready.Message)),
		)
	case blocked:
		hint := "the operator keeps trying; to cancel the import: " + w.cancelCommand(d)
		w.needsCleanup = w.created && (d.ImportAsked() || d.Status.Restore.Bytes == 0)
		if w.needsCleanup {
			hint = ""
		}

		return false, exit.Errorf(
			exit.Refused, hint, "cannot import %s: %s", name, joinLines(replaceFieldsWithFlags(ready.Message)),
		)
	case ready.Reason == v1alpha1.ReasonImportNeedsCertificate:
		hint := joinLines(
			"run the same command again with one more --certificate-secret; the import keeps what it has restored",
			"to cancel the import: "+w.cancelCommand(d),
		)

		return false, exit.Errorf(exit.Refused, hint, "%s", joinLines(replaceFieldsWithFlags(ready.Message)))
	case !d.ImportAsked() && d.Import().Stage == v1alpha1.ImportFollowing:
		w.reportFollowing(d, ready)
		return true, nil
	}

	w.showRestoreProgress(d, ready)

	if !w.call.Wait {
		w.result.Result = change.ResultRunning
	}

	return !w.call.Wait, nil
}

// showRestoreProgress draws a bar on a terminal. Elsewhere it prints a line for each tenth, and for what
// keeps the import waiting.
func (w *importWatch) showRestoreProgress(d *v1alpha1.SQLServerDatabase, ready *metav1.Condition) {
	s := d.Status.Restore
	percent := d.Status.ProgressPercent
	switch {
	case ready.Reason == v1alpha1.ReasonWaitingForUpload && w.uploader != nil:
		w.progress.Step("waiting for %s to read the files", w.uploader.pod)
	case ready.Reason != v1alpha1.ReasonImporting || d.Status.Step == "" || s == nil:
		w.progress.Step("%s", joinLines(ready.Message))
	case s.SecondsLeft == 0:
		w.progress.Step("%s", d.Status.Step)
	case w.call.Streams.StderrTTY:
		w.progress.Step(
			"%s  about %s left  %s", w.progress.Bar(int(percent)), humanize.Seconds(s.SecondsLeft), d.Status.Step,
		)
	case percent/10+1 != w.printedTenth:
		w.printedTenth = percent/10 + 1
		w.progress.Step("%d%%, %s of %s restored, about %s left",
			percent, humanize.Size(s.Bytes), humanize.Size(s.TotalBytes), humanize.Seconds(s.SecondsLeft))
	}
}

// showNotes shows what the operator has to say about the backups, unless the plan has said it.
func (w *importWatch) showNotes(d *v1alpha1.SQLServerDatabase) {
	texts := slices.Clone(d.Status.Restore.Notes)
	for _, text := range d.Import().LeftOut {
		texts = append(texts, "left out: "+text)
	}

	for _, text := range texts {
		if !slices.ContainsFunc(w.result.Plan, func(l change.Line) bool {
			return l.Text == text || l.Label+": "+l.Text == text
		}) {
			w.progress.Warn("%s", backups.Printable(text))
		}
	}
}

func (w *importWatch) reportFollowing(d *v1alpha1.SQLServerDatabase, ready *metav1.Condition) {
	w.showNotes(d)

	w.result.Result = change.ResultDone
	w.result.Message = ready.Message
	if ready.Reason == v1alpha1.ReasonFollowing {
		w.progress.Done("%s", joinLines(ready.Message))
	} else {
		w.progress.Warn("%s", joinLines(ready.Message))
	}

	w.printNextStep("watch it", w.call.Command("status", w.call.Name, "-w"))
	w.printNextStep("cut over", w.call.Command("database cutover", w.call.Name, d.DatabaseName()))
}

// checkJoin follows a database that is restored on its way into the group.
func (w *importWatch) checkJoin(
	ctx context.Context,
	d *v1alpha1.SQLServerDatabase,
	ready *metav1.Condition,
) (done bool, err error) {
	c, name, last := w.call, backups.Printable(d.DatabaseName()), d.Status.LastRequest
	w.result.Message = fmt.Sprintf("%s imported on %s", name, d.Status.Restore.Replica)
	if b := d.Import().LastBackup; b != nil {
		w.result.Message += backups.Printable(fmt.Sprintf(", up to the backup in %s of %s", b.File, b.FinishedAt))
	}

	w.progress.Done("%s", w.result.Message)
	w.showNotes(d)

	switch {
	case ready.Status == metav1.ConditionTrue:
		w.progress.Done("%s", ready.Message)
	case ready.Reason == v1alpha1.ReasonJoinNeedsConsent && w.joinID == "":
		w.progress.Stop()

		if w.joinID, err = (&addOptions{
			Call:     *c,
			database: d.DatabaseName(),
		}).requestJoin(ctx, &change.Result{}, d, ready); err != nil {
			w.result.Message = ""

			return false, exit.With(exit.Of(err), "to add it: "+c.Command("database add", c.Name, d.DatabaseName()),
				fmt.Errorf("%s is imported, but on the primary only: %w", name, err))
		}

		return false, nil
	case last != nil &&
		last.ID == w.joinID &&
		last.Result != v1alpha1.RequestRunning &&
		last.Result != v1alpha1.RequestDone,
		ready.Reason != v1alpha1.ReasonJoinNeedsConsent && (needsConsent(ready.Reason) || needsManualFix(ready.Reason)):
		w.result.Message = ""

		return false, exit.Errorf(exit.Refused, c.Factory.Name()+" explain "+ready.Reason,
			"%s was imported, and is not ready: %s", name, joinLines(ready.Message))
	case !c.Wait:
	case d.Status.Step != "" && d.Status.Step != ag.StepBeginning:
		w.progress.Step("%s", d.Status.Step)
		return false, nil
	default:
		w.progress.Step("waiting for %s to be ready", name)
		return false, nil
	}

	w.result.Result = change.ResultDone
	w.request.Differences = append(w.request.Differences, d.Status.Differences...)
	w.showNextSteps(d)

	return true, nil
}

// showNextSteps names what is left to do.
func (w *importWatch) showNextSteps(d *v1alpha1.SQLServerDatabase) {
	c := w.call
	if b := d.Status.JoinBackup; b != "" {
		w.progress.Warn("keep %s on the server until there is a newer full backup", b)
	}

	for _, text := range d.Status.Differences {
		w.progress.Warn("%s", backups.Printable(text))
	}

	w.printNextStep("query it", c.Command("sql", c.Name, "-d", d.DatabaseName()))

	if backups.Managed(c) == nil {
		w.printNextStep("backups", c.Command("backup list", c.Name))
	} else {
		w.printNextStep("back up", backups.SetUp(c.Factory.Program(), c.Name))
	}
}

func (w *importWatch) printNextStep(label, command string) {
	if w.progress.Stop(); w.call.Output.Text() {
		fmt.Fprintf(w.call.Streams.Out, "  %-9s %s\n", label, command)
	}
}
