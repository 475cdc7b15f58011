package restore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// seedingRate, in bytes a second, is that of a link of 1 Gbit/s.
const seedingRate = 125_000_000

// replaceLive puts the restored database in the place of the live one.
func (r *restore) replaceLive(ctx context.Context) error {
	d := r.findObject(func(d *v1alpha1.SQLServerDatabase) bool { return strings.EqualFold(d.DatabaseName(), r.database) })
	if id, running := pendingReplacement(d); running {
		return r.resumeReplacement(ctx, d, id)
	}

	if err := r.refuseBusyObject(d); err != nil {
		return err
	}

	names := ag.ReplaceTask{Source: backup.Source{Database: r.database}, At: r.Now().Time}

	plan, err := r.fetchPlan(ctx, names.StagedName())
	if err != nil {
		return err
	}

	if d != nil && d.DatabaseName() != r.database {
		return exit.Errorf(exit.Refused, "", "cannot replace %s: its object %s spells the name as %s",
			r.database, d.Name, d.DatabaseName())
	}

	r.request.Plan, r.result.Request, r.result.Target = &plan, &r.request, r.database
	if err := r.checkReplaceable(plan); err != nil {
		return err
	}

	p := r.describeReplacement(plan, names, d)
	if err := r.refuseAmbiguousTime(plan); err != nil {
		return err
	}

	if confirmed, err := r.Propose(r.result, p); !confirmed {
		return err
	}

	r.result.Plan = p.Lines

	return r.sendReplaceRequest(ctx, d, plan, names.At)
}

// pendingReplacement returns the ID of an object's request of the kind restore, if that has no result yet.
func pendingReplacement(d *v1alpha1.SQLServerDatabase) (id string, pending bool) {
	if d == nil {
		return "", false
	}

	if d.Replacing() {
		return d.Status.Replacement.ID, true
	}

	q := server.Request(d) // the operator reports an invalid one
	if last := d.Status.LastRequest; q == nil || q.Kind != v1alpha1.RequestRestore || (last != nil && last.ID == q.ID) {
		return "", false
	}

	return q.ID, true
}

// resumeReplacement follows the replacement that an earlier run of this command has requested, and refuses any other.
func (r *restore) resumeReplacement(ctx context.Context, d *v1alpha1.SQLServerDatabase, id string) error {
	if d.Annotations[annotationAt] != r.at || r.Dry() {
		return exit.Errorf(exit.Conflict, "to cancel it before its swap: "+r.cancelReplacementCommand(d),
			"cannot replace %s: the replacement %s has not ended", r.database, id)
	}

	return r.followReplacement(ctx, d, id)
}

func (r *restore) cancelReplacementCommand(d *v1alpha1.SQLServerDatabase) string {
	return backups.CancelReplacementCommand(r.Factory.Program(), d)
}

func (r *restore) checkReplaceable(plan backup.RestorePlan) error {
	switch err := r.refuseObstacles(plan); {
	case err != nil:
		return err
	case !plan.Live:
		return exit.Errorf(exit.NotFound, "to bring it back, run the command without --replace",
			"cannot replace %s: %s has no such database", r.database, plan.Replica)
	case plan.Replaces == nil:
		return exit.Errorf(exit.Refused, "to restore beside it, run the command without --replace",
			"cannot replace %s: it is not online on %s, so it cannot be renamed and kept", r.database, plan.Replica)
	}

	return nil
}

func (r *restore) describeReplacement(
	plan backup.RestorePlan,
	names ag.ReplaceTask,
	d *v1alpha1.SQLServerDatabase,
) *change.Plan {
	name := backups.Printable(r.database)
	p := &change.Plan{
		Title: fmt.Sprintf("Replace database %s of %s/%s", name, r.Namespace, r.Name),
		Level: change.Loss,
		Word:  r.database,
	}
	if plan.LogFirst && r.moment.At.IsZero() {
		p.Add("time", "the moment at which the restore starts")
		p.Add("lost", "every commit in %s from that moment until the swap", name)
	} else {
		p.Detail("time", "%s, %s ago", r.formatLocalTime(plan.Until), humanize.Age(plan.Now.Sub(plan.Until)))
		p.Add("lost", "every commit in %s after %s: the last %s, and all until the swap",
			name, r.formatLocalTime(plan.Until), humanize.Age(plan.Now.Sub(plan.Until)))
	}

	p.Add("kept", "the present database stays on %s as %s, read-only and without backups, until you drop it",
		plan.Replica, backups.Printable(names.KeptName()))
	r.describeSource(p, plan)
	r.describeTDE(p, plan, r.Group != nil && !plan.Replaces.InGroup)
	p.Detail("before",
		"it is restored and backed up as %s; until the swap, a failure or a cancellation changes nothing",
		backups.Printable(names.StagedName()))
	p.Add("swap", "all sessions in %s are closed, and their open transactions are rolled back", name)

	if plan.Replaces.InGroup {
		p.Add("group",
			"the secondaries drop their copies and are seeded, for about %s over 1 Gbit/s. Writes to %s pause, "+
				"and the whole group cannot fail over "+
				"without data loss until a secondary has the new copy",
			humanize.Seconds(plan.DatabaseBytes/seedingRate+1), name)
	}

	if d == nil {
		p.Detail("object", "a SQLServerDatabase is created for it, which carries the request")
	}

	return p
}

// sendReplaceRequest creates the object if there is none, and writes the request into it.
func (r *restore) sendReplaceRequest(
	ctx context.Context,
	d *v1alpha1.SQLServerDatabase,
	plan backup.RestorePlan,
	at time.Time,
) (err error) {
	id := change.NewID("restore")

	if d == nil {
		if d, err = r.createObjectForLiveDatabase(ctx, plan); err != nil {
			return err
		}
	}

	q := v1alpha1.Request{
		ID:     id,
		Kind:   v1alpha1.RequestRestore,
		Reason: r.Reason,
		At:     &metav1.Time{Time: at},
		By:     r.WhoAmI(ctx),
		Replace: v1alpha1.ReplaceRequest{
			ObjectUID:    string(d.UID),
			DatabaseGUID: plan.Replaces.GUID,
			InGroup:      plan.Replaces.InGroup,
			PointInTime:  r.moment.PointInTime(),
			Archive:      plan.Archive,
			NotBefore:    r.notBefore,
		},
	}

	t := r.StartProgress(&change.Result{})
	err = change.FollowObject(ctx, &r.Call, t, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		if other, pending := pendingReplacement(now); pending {
			return false, exit.Errorf(exit.Conflict, "",
				"cannot replace %s: the replacement %s was requested meanwhile", r.database, other)
		}

		next := now.DeepCopy()
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationRequest, q.String())
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, annotationAt, r.at)

		if err := r.PatchObject(ctx, next, now); exit.Of(err) != exit.Conflict {
			return err == nil, err
		}

		return false, nil // the operator has written the status
	})
	if t.Stop(); err != nil {
		return err
	}

	return r.followReplacement(ctx, d, id)
}

// createObjectForLiveDatabase creates an object that leaves the database where it is.
func (r *restore) createObjectForLiveDatabase(ctx context.Context, plan backup.RestorePlan) (*v1alpha1.SQLServerDatabase, error) {
	object, own, err := declared.NewName(ctx, &r.Call, &v1alpha1.SQLServerDatabaseList{}, r.database)
	if err != nil {
		return nil, err
	}

	d := &v1alpha1.SQLServerDatabase{
		ObjectMeta: metav1.ObjectMeta{Name: object, Namespace: r.Namespace},
		Spec:       v1alpha1.SQLServerDatabaseSpec{ServerRef: v1alpha1.ServerReference{Name: r.Name}, Name: own},
	}
	if r.Group != nil && !plan.Replaces.InGroup {
		d.Spec.JoinMode = v1alpha1.JoinManual
	}

	return d, r.Create(ctx, d)
}

func (r *restore) followReplacement(ctx context.Context, d *v1alpha1.SQLServerDatabase, id string) error {
	r.request.Object, r.request.Spec, r.result.Request, r.result.RequestID, r.result.Target = d.Name, d.Spec,
		&r.request, id, r.database
	t := r.StartProgress(r.result)
	defer t.Stop()

	err := change.FollowObject(ctx, &r.Call, t, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		switch last, ready := now.Status.LastRequest, change.ReadyOf(now); {
		case last == nil || last.ID != id:
			t.Step("waiting for the operator to start the replacement")
		case last.Result != v1alpha1.RequestRunning:
			return true, r.reportReplacement(t, now, last)
		case now.Status.ProgressPercent > 0:
			if r.shouldPrintStep(now.Status.Step, now.Status.ProgressPercent) {
				t.Step("%s (%d %%)", r.addClusterFlags(now.Status.Step), now.Status.ProgressPercent/10*10)
			}
		case now.Status.Step != "":
			t.Step("%s", r.addClusterFlags(now.Status.Step))
		case ready != nil:
			t.Step("%s", ready.Message)
		}

		if !r.Wait {
			r.result.Result = change.ResultRunning
		}

		return !r.Wait, nil
	})
	if e, is := errors.AsType[*exit.Error](err); is && r.result.Result == change.ResultRunning {
		e.Hint = joinIndented("the replacement continues; to follow it, run the same command again",
			"to cancel it before its swap: "+r.cancelReplacementCommand(d))
	}

	return err
}

// reportReplacement reports the end of a replacement.
func (r *restore) reportReplacement(t *change.Progress, d *v1alpha1.SQLServerDatabase, last *v1alpha1.LastRequestStatus) error {
	r.result.Reason = last.Reason

	r.result.Message = last.Message
	s := d.Status.Replacement
	switch {
	case last.Result == v1alpha1.RequestFailed:
		r.result.Result = change.ResultFailed

		return exit.Errorf(exit.Unexpected, r.Command("status", r.Name), "the replacement of %s has failed: %s",
			r.database, indentLines(last.Message))
	case last.Result != v1alpha1.RequestDone || s == nil:
		r.result.Result = change.ResultRefused
		return exit.Errorf(exit.Refused, "", "cannot replace %s: %s", r.database, indentLines(last.Message))
	}

	r.result.Result = change.ResultDone
	r.request.Replacement = s
	t.Done("%s", backups.Printable(last.Message))

	for _, text := range s.Notes {
		t.Warn("%s", backups.Printable(text))
	}

	if t.Stop(); r.Output.Text() && s.KeptAs != "" {
		there := []string{r.Name}
		if r.Group != nil {
			there = append(there, "--replica", s.KeptOn)
		}

		fmt.Fprintf(r.Streams.Out, "  query the old one  %s\n", r.Command("sql", append(there, "-d", s.KeptAs)...))
		fmt.Fprintf(r.Streams.Out, "  drop the old one   %s\n",
			r.Command("sql", append(there, "-Q", "DROP DATABASE "+tsql.Ident(s.KeptAs))...))
	}

	return nil
}
