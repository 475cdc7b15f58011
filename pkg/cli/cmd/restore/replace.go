package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// seedingRate, in bytes a second, is that of a link of 1 Gbit/s.
const seedingRate = 125_000_000

// replaceLive carries out --replace, which puts the restored database in the place of the live one. It checks the plan,
// asks for confirmation and sends the request. If a replacement is already pending, it follows that one.
func (r *restore) replaceLive(ctx context.Context) error {
	database := r.findObject(func(database *v1alpha1.SQLServerDatabase) bool {
		return strings.EqualFold(database.DatabaseName(), r.database)
	})
	if id, running := pendingReplacement(database); running {
		return r.resumeReplacement(ctx, database, id)
	}

	if err := r.refuseBusyObject(database); err != nil {
		return err
	}

	// The task only supplies the names for the restored database before the swap, and for the old one after it.
	task := ag.ReplaceTask{Source: backup.Source{Database: r.database}, At: r.Now().Time}

	plan, err := r.fetchPlan(ctx, task.StagedName())
	if err != nil {
		return err
	}

	if database != nil && database.DatabaseName() != r.database {
		return exit.Errorf(exit.Refused, "", "cannot replace %s: its object %s spells the name as %s",
			r.database, database.Name, database.DatabaseName())
	}

	r.request.Plan = &plan
	r.result.Request = &r.request
	r.result.Target = r.database

	if err := r.checkReplaceable(plan); err != nil {
		return err
	}

	userPlan := r.describeReplacement(plan, task, database)
	if err := r.refuseAmbiguousTime(plan); err != nil {
		return err
	}

	if confirmed, err := r.Propose(ctx, r.result, userPlan); !confirmed {
		return err
	}

	r.result.Plan = userPlan.Lines

	return r.sendReplaceRequest(ctx, database, plan, task.At)
}

// pendingReplacement returns the ID of the database's replacement (restore --replace) if one is running, or is
// requested and has no answer from the operator yet. database may be nil.
func pendingReplacement(database *v1alpha1.SQLServerDatabase) (id string, pending bool) {
	if database == nil {
		return "", false
	}

	if database.Replacing() {
		return database.Status.Replacement.ID, true
	}

	replaceRequest := server.Request(database) // the operator reports an invalid one
	if replaceRequest == nil || replaceRequest.Kind != v1alpha1.RequestRestore {
		return "", false
	}

	if last := database.Status.LastRequest; last != nil && last.ID == replaceRequest.ID {
		return "", false
	}

	return replaceRequest.ID, true
}

// resumeReplacement follows the replacement that an earlier run of this command has requested, and refuses any other.
func (r *restore) resumeReplacement(ctx context.Context, database *v1alpha1.SQLServerDatabase, id string) error {
	if database.Annotations[annotationTypedAt] != r.at || r.Dry() {
		hint := cmp.Or(backups.CancelReplacementHint(r.Factory.Program(), database, id),
			"follow it: "+r.Command("status", r.Name, "-w"))

		return exit.Errorf(exit.Conflict, hint, "cannot replace %s: the replacement %s has not ended", r.database, id)
	}

	return r.followReplacement(ctx, database, id)
}

// checkReplaceable returns an error if the plan has obstacles, or if there is no online or damaged database to replace.
func (r *restore) checkReplaceable(plan backup.RestorePlan) error {
	if err := r.refuseObstacles(plan); err != nil {
		return err
	}

	const restoreBeside = "to restore beside it, run the command without --replace"

	switch {
	case !plan.Live:
		return exit.Errorf(exit.NotFound, "to bring it back, run the command without --replace",
			"cannot replace %s: %s has no such database", r.database, plan.Replica)
	case replacedDatabase(plan) != nil:
	case ag.DatabaseState(plan.LiveState).IsDamaged():
		return exit.Errorf(exit.Refused, cmp.Or(r.suggestFailover(plan), restoreBeside),
			"cannot replace %s: %s", r.database, backups.Printable(strings.Join(plan.Notes, "; ")))
	default:
		return exit.Errorf(exit.Refused, restoreBeside,
			"cannot replace %s: it is %s on %s, and must be online, SUSPECT or RECOVERY_PENDING",
			r.database, cmp.Or(plan.LiveState, "in an unknown state"), plan.Replica)
	}

	return nil
}

// describeReplacement returns the plan that the user confirms for --replace. database is nil if no SQLServerDatabase
// declares the live database yet.
func (r *restore) describeReplacement(
	plan backup.RestorePlan,
	task ag.ReplaceTask,
	database *v1alpha1.SQLServerDatabase,
) *change.Plan {
	name := backups.Printable(r.database)
	userPlan := &change.Plan{
		Title:            fmt.Sprintf("Replace database %s of %s/%s", name, r.Namespace, r.Name),
		Level:            change.Loss,
		ConfirmationText: r.database,
	}
	if failover := r.suggestFailover(plan); failover != "" {
		userPlan.Add("better", "%s", failover)
	}

	if plan.Damaged != nil {
		r.describeDamaged(userPlan, plan, task)
	} else {
		r.describeLostAndKept(userPlan, plan, task)
	}

	r.describeBetterCopies(userPlan, plan)
	r.describeSource(userPlan, plan)
	r.describeTDE(userPlan, plan, r.Group != nil && !replacedDatabase(plan).InGroup)
	userPlan.Detail("before",
		"it is restored and backed up as %s; until the swap, a failure or a cancellation changes nothing",
		backups.Printable(task.StagedName()))

	if plan.Damaged == nil {
		userPlan.Add("swap", "all sessions in %s are closed, and their open transactions are rolled back", name)
	}

	if replacedDatabase(plan).InGroup {
		userPlan.Add("group",
			"%s, for about %s over 1 Gbit/s. Writes to %s pause, "+
				"and the whole group cannot fail over "+
				"without data loss until a secondary has the new copy",
			r.describeReseeding(plan), humanize.Seconds(plan.DatabaseBytes/seedingRate+1), name)

		if plan.DatabaseBytes > change.LargeSeeding {
			r.WarnOfSeedingMemory(userPlan)
		}
	}

	if database == nil {
		userPlan.Detail("object", "a SQLServerDatabase is created for it, which carries the request")
	}

	return userPlan
}

// describeLostAndKept says what the replacement of an online database loses, and where the old one stays.
func (r *restore) describeLostAndKept(userPlan *change.Plan, plan backup.RestorePlan, task ag.ReplaceTask) {
	name := backups.Printable(r.database)
	if plan.LogFirst && r.moment.At.IsZero() {
		userPlan.Add("time", "the moment at which the restore starts")
		userPlan.Add("lost", "every commit in %s from that moment until the swap", name)
	} else {
		userPlan.Detail("time", "%s, %s ago", r.formatLocalTime(plan.Until), humanize.Age(plan.Now.Sub(plan.Until)))
		userPlan.Add("lost", "every commit in %s after %s: the last %s, and all until the swap",
			name, r.formatLocalTime(plan.Until), humanize.Age(plan.Now.Sub(plan.Until)))
		userPlan.Detail("rights", "users get the rights of that time, also those that were revoked since")
	}

	// Damage is known only once a log backup has met it.
	damage := "If its log is damaged"
	if plan.LogDamaged {
		damage = "Because its log is damaged"
	}

	userPlan.Add("kept",
		"the present database stays on %s as %s, read-only and without backups, until you drop it. "+
			"%s, no log backup of it is taken",
		plan.Replica, backups.Printable(task.KeptName()), damage)
}

// sendReplaceRequest asks the operator to replace the live database, and follows the replacement. The request is an
// annotation on the SQLServerDatabase, so that object is created first if database is nil.
func (r *restore) sendReplaceRequest(
	ctx context.Context,
	database *v1alpha1.SQLServerDatabase,
	plan backup.RestorePlan,
	requestedAt time.Time,
) (err error) {
	id := change.NewID("restore")

	if database == nil {
		if database, err = r.createObjectForLiveDatabase(ctx, plan); err != nil {
			return err
		}
	}

	replaceRequest := v1alpha1.Request{
		ID:     id,
		Kind:   v1alpha1.RequestRestore,
		Reason: r.Reason,
		At:     &metav1.Time{Time: requestedAt},
		By:     r.WhoAmI(ctx),
		Replace: v1alpha1.ReplaceRequest{
			ObjectUID:    string(database.UID),
			DatabaseGUID: replacedDatabase(plan).GUID,
			InGroup:      replacedDatabase(plan).InGroup,
			PointInTime:  r.moment.PointInTime(),
			Archive:      plan.Archive,
			NotBefore:    r.notBefore,
		},
	}

	if err := r.writeRequestAnnotation(ctx, database, replaceRequest); err != nil {
		return err
	}

	return r.followReplacement(ctx, database, id)
}

// writeRequestAnnotation writes the request for a replacement into the SQLServerDatabase, and tries again after a write
// conflict. It fails if another replacement is pending.
func (r *restore) writeRequestAnnotation(
	ctx context.Context,
	database *v1alpha1.SQLServerDatabase,
	replaceRequest v1alpha1.Request,
) error {
	progress := r.StartProgress(&change.Result{})
	err := change.FollowObject(ctx, &r.Call, progress, database,
		func(current *v1alpha1.SQLServerDatabase) (bool, error) {
			if other, pending := pendingReplacement(current); pending {
				return false, exit.Errorf(exit.Conflict, "",
					"cannot replace %s: the replacement %s was requested meanwhile", r.database, other)
			}

			next := current.DeepCopy()
			metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationRequest, replaceRequest.String())
			metav1.SetMetaDataAnnotation(&next.ObjectMeta, annotationTypedAt, r.at)

			err := r.PatchObject(ctx, next, current)
			if exit.Of(err) == exit.Conflict {
				return false, nil // the operator has changed the object meanwhile
			}

			return err == nil, err
		})
	progress.Stop()

	return err
}

// createObjectForLiveDatabase creates a SQLServerDatabase that declares the live database as it is: one
// outside the group stays outside.
func (r *restore) createObjectForLiveDatabase(
	ctx context.Context,
	plan backup.RestorePlan,
) (*v1alpha1.SQLServerDatabase, error) {
	objectName, specName, err := declared.NewName(ctx, &r.Call, &v1alpha1.SQLServerDatabaseList{}, r.database)
	if err != nil {
		return nil, err
	}

	database := &v1alpha1.SQLServerDatabase{
		ObjectMeta: metav1.ObjectMeta{Name: objectName, Namespace: r.Namespace},
		Spec:       v1alpha1.SQLServerDatabaseSpec{ServerRef: v1alpha1.ServerReference{Name: r.Name}, Name: specName},
	}
	if r.Group != nil && !replacedDatabase(plan).InGroup {
		database.Spec.JoinMode = v1alpha1.JoinManual
	}

	return database, r.Create(ctx, database)
}

// followReplacement prints the progress of the replacement with this ID until it ends.
func (r *restore) followReplacement(ctx context.Context, database *v1alpha1.SQLServerDatabase, id string) error {
	r.request.Object = database.Name
	r.request.Spec = database.Spec
	r.result.Request = &r.request
	r.result.RequestID = id
	r.result.Target = r.database

	progress := r.StartProgress(r.result)
	defer progress.Stop()

	err := change.FollowObject(ctx, &r.Call, progress, database,
		func(current *v1alpha1.SQLServerDatabase) (bool, error) {
			database = current
			last := current.Status.LastRequest
			switch {
			case last == nil || last.ID != id:
				progress.Step("waiting for the operator to start the replacement")
			case last.Result != v1alpha1.RequestRunning:
				return true, r.reportReplacement(ctx, progress, current, last)
			default:
				r.showReplacementStep(progress, current)
			}

			if !r.Wait {
				r.result.Result = change.ResultRunning
			}

			return !r.Wait, nil
		})

	// If the wait was interrupted or has timed out, the operator continues, so say how to follow or cancel.
	if exitErr, isExitErr := errors.AsType[*exit.Error](err); isExitErr && r.result.Result == change.ResultRunning {
		exitErr.Hint = "the replacement continues; to follow it, run the same command again"
		if cancel := backups.CancelReplacementHint(r.Factory.Program(), database, id); cancel != "" {
			exitErr.Hint = joinIndented(exitErr.Hint, cancel)
		}
	}

	r.checkLoginsIfDone(ctx, progress)

	return err
}

// showReplacementStep prints the current step of a running replacement, with its percentage rounded down to tens.
// Without a step, it prints the message of the condition Ready.
func (r *restore) showReplacementStep(progress *change.Progress, current *v1alpha1.SQLServerDatabase) {
	ready := change.ReadyOf(current)
	switch {
	case current.Status.ProgressPercent > 0:
		if r.shouldPrintStep(current.Status.Step, current.Status.StepReadsBackup, current.Status.ProgressPercent) {
			progress.Step(
				"%s (%d %%)", r.addClusterFlags(current.Status.Step), current.Status.ProgressPercent/10*10,
			)
		}
	case current.Status.Step != "":
		progress.Step("%s", r.addClusterFlags(current.Status.Step))
	case ready != nil:
		progress.Step("%s", ready.Message)
	}
}

// reportReplacement records and prints the outcome of a replacement that has ended. It returns an error unless the
// replacement has succeeded.
func (r *restore) reportReplacement(
	ctx context.Context,
	progress *change.Progress,
	database *v1alpha1.SQLServerDatabase,
	last *v1alpha1.LastRequestStatus,
) error {
	r.result.Reason = last.Reason
	r.result.Message = last.Message

	replacement := database.Status.Replacement
	switch {
	case last.Result == v1alpha1.RequestFailed:
		r.result.Result = change.ResultFailed

		progress.Stop()

		// The failover comes before the cause, whose own remedy may give commits up.
		summary := "the replacement of " + r.database + " has failed"
		if failover := r.suggestFailoverAfterFailure(ctx); failover != "" {
			summary = joinIndented(summary+", but "+failover, "the cause")
		}

		return exit.Errorf(exit.Unexpected, r.adviseAfterFailure(replacement),
			"%s: %s", summary, indentLines(last.Message))
	case last.Result != v1alpha1.RequestDone || replacement == nil:
		r.result.Result = change.ResultRefused
		hint := "run the command again when that has changed; to watch: " + r.Command("status", r.Name, "-w")

		return exit.Errorf(exit.Refused, hint, "cannot replace %s: %s", r.database, indentLines(last.Message))
	}

	r.result.Result = change.ResultDone
	r.request.Replacement = replacement
	progress.Done("%s", backups.Printable(last.Message))

	for _, text := range replacement.Notes {
		progress.Warn("%s", backups.Printable(text))
	}

	if replacement.KeptAs != "" {
		progress.Warn("users have the rights of the restored time")
	}

	progress.Stop()

	r.printCommandsForOldDatabase(replacement)

	return nil
}

// printCommandsForOldDatabase prints the commands that query and drop the old database, which a replacement keeps under
// another name.
func (r *restore) printCommandsForOldDatabase(replacement *v1alpha1.DatabaseReplacementStatus) {
	if r.Output.IsText() && replacement.KeptAs != "" {
		serverArgs := []string{r.Name}
		if r.Group != nil {
			serverArgs = append(serverArgs, "--replica", replacement.KeptOn)
		}

		fmt.Fprintf(r.Streams.Out, "  query the old one  %s\n",
			r.Command("sql", append(serverArgs, "-d", replacement.KeptAs)...))
		fmt.Fprintf(r.Streams.Out, "  drop the old one   %s\n", r.Command("database drop", r.Name, replacement.KeptAs))
	}
}
