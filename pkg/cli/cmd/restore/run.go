package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// annotationTypedAt holds --at as it was typed, so that the same command finds its restore again although
	// "10m ago" has moved.
	annotationTypedAt = v1alpha1.Group + "/restore-at"
)

// request is the value of the field "request" in the command's JSON or YAML result.
type request struct {
	// Object is the SQLServerDatabase that carries out the restore.
	Object string                         `json:"object"`
	Spec   v1alpha1.SQLServerDatabaseSpec `json:"spec"`
	// Plan is null when a running restore is followed, and Status until the operator has started.
	Plan   *backup.RestorePlan             `json:"plan"`
	Status *v1alpha1.DatabaseRestoreStatus `json:"status"`
	// Replacement is null unless --replace has succeeded.
	Replacement *v1alpha1.DatabaseReplacementStatus `json:"replacement"`
}

// restore holds the state of one run of the command.
type restore struct {
	*options
	result  *change.Result
	request request
	moment  backups.Time
	// notBefore is the value of restoreFrom.notBefore.
	notBefore string
	leftovers leftovers
	// lastProgressKey identifies the last line of progress. See shouldPrintStep.
	lastProgressKey string
	// objects are the SQLServerDatabases of the group or instance.
	objects []v1alpha1.SQLServerDatabase
}

// run checks the flags, reads the server and its SQLServerDatabases, and runs the restore. If the server spells the
// database's name differently than the user did, it runs the restore again with the server's spelling.
func (o *options) run(ctx context.Context, result *change.Result) error {
	if o.database == "" {
		return exit.Errorf(exit.Usage, "see what can be restored: "+o.Command("backup list", o.Name),
			"--database must name the database to restore")
	}

	if o.replace && o.newName != "" {
		return exit.Errorf(exit.Usage, "", "--replace must not be combined with --new-name")
	}

	at, err := backups.ParseTime("--at", o.at, o.Factory.Clock().Now())
	if err != nil {
		return err
	}

	at.Backup = o.backup
	if at.Backup != "" {
		o.at = at.PointInTime() // for annotationTypedAt
	}

	r := &restore{options: o, result: result, moment: at}
	if err := r.loadServerAndDatabases(ctx); err != nil {
		return err
	}

	if err := r.runRestore(ctx); !errors.Is(err, errNameCorrected) {
		return err
	}

	// The first attempt has corrected the spelling of r.database.
	return r.runRestore(ctx)
}

// errNameCorrected says that the database's name was corrected, so that all that follows from it must be done again.
var errNameCorrected = errors.New("the server spells the name of the database in another way")

// runRestore carries out the command. It is safe to repeat: if an earlier run has started or finished the same restore,
// it follows that restore and starts no other.
func (r *restore) runRestore(ctx context.Context) error {
	if r.replace {
		return r.replaceLive(ctx)
	}

	isDryRun := r.Dry()
	isSameAndRunning := func(database *v1alpha1.SQLServerDatabase) bool {
		return isRestoreInProgress(database) && r.hasSameRestore(database)
	}
	if database := r.findObject(isSameAndRunning); database != nil && !isDryRun {
		return r.followRestore(ctx, database)
	}

	name, plan, err := r.chooseNameAndPlan(ctx)
	if err != nil {
		return err
	}

	r.request.Plan = &plan
	r.result.Request = &r.request
	r.result.Target = name

	isSameAndDone := func(database *v1alpha1.SQLServerDatabase) bool {
		return r.isAlreadyRestored(database, name, plan)
	}
	if database := r.findObject(isSameAndDone); database != nil && !isDryRun {
		return r.followRestore(ctx, database)
	}

	return r.startRestore(ctx, name, plan)
}

// loadServerAndDatabases reads the group or instance and its SQLServerDatabases. It fails if the operator takes no
// backups of the server or cannot change it now.
func (r *restore) loadServerAndDatabases(ctx context.Context) error {
	if err := r.LoadAny(ctx); err != nil {
		return err
	}

	var all v1alpha1.SQLServerDatabaseList
	if err := change.ListObjects(ctx, r.Client, r.Namespace, "databases", &all); err != nil {
		return err
	}

	r.objects = slices.DeleteFunc(all.Items, func(database v1alpha1.SQLServerDatabase) bool {
		return database.Spec.ServerRef.Name != r.Name
	})

	r.LookForOperator(ctx)

	return errors.Join(backups.CheckManaged(&r.Call), r.CheckNotPaused())
}

// chooseNameAndPlan returns the name of the restored database, and the primary's plan for the restore. The name is
// --new-name if that is set. Otherwise a dropped database gets its own name back, and a copy of a live database gets a
// suffix, as in orders_20261217_140000.
func (r *restore) chooseNameAndPlan(ctx context.Context) (string, backup.RestorePlan, error) {
	now := r.Factory.Clock().Now()
	suffix := cmp.Or(
		strings.NewReplacer("-", "_", ".", "_").Replace(r.backup),
		cmp.Or(r.moment.At, now).In(now.Location()).Format("20060102_150405"),
	)

	name := cmp.Or(r.newName, fmt.Sprintf("%.56s_%s", r.database, suffix))
	plan, err := r.fetchPlan(ctx, name)

	ownNameIsFree := !plan.Live && len(plan.Databases) == 0
	if err == nil && r.newName == "" && ownNameIsFree {
		name = r.database
		plan, err = r.fetchPlan(ctx, name)
	}

	return name, plan, err
}

// fetchPlan returns the primary's plan for restoring the database as restoredName. It also records the time that the
// plan reaches, so that the restore cannot end earlier than the user was told. If the server spells the source
// database's name differently, it corrects r.database and returns errNameCorrected.
func (r *restore) fetchPlan(ctx context.Context, restoredName string) (backup.RestorePlan, error) {
	plan, err := r.requestPlanFromPrimary(ctx, r.archive, restoredName)
	if err == nil {
		plan.Notes = append(plan.Notes, r.describeNamesakes(ctx)...)
	}

	r.notBefore = ""

	switch {
	case err != nil:
		return plan, err
	case plan.Database != r.database:
		r.database = plan.Database
		err = errNameCorrected
	case plan.Until.IsZero() || plan.Until.Equal(r.moment.At):
		// The plan has no moment, or the request already names it.
	default:
		r.notBefore = backups.Exact(plan.Until.UTC())
	}

	return plan, err
}

// requestPlanFromPrimary asks the primary's instance manager how it would restore the database as restoredName. Nothing
// is restored yet.
func (r *restore) requestPlanFromPrimary(
	ctx context.Context,
	archive, restoredName string,
) (backup.RestorePlan, error) {
	pod, _ := r.PrimaryAndEpoch()
	if r.replace {
		pod = cmp.Or(pod, r.ReplicaWithUnusableDatabase())
	}

	if pod == "" {
		return backup.RestorePlan{}, r.explainMissingPrimary()
	}

	managers, err := backups.Managers(&r.Call)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	progress := r.StartProgress(&change.Result{})
	defer progress.Stop()

	if r.Streams.StderrTTY {
		progress.Step("checking the backups of %s", backups.Printable(r.database))
	}

	plan, err := managers.RestorePlan(ctx, r.Namespace, pod, managerapi.PlanQuery{
		Archive:  archive,
		Database: r.database,
		At:       r.moment.At,
		Backup:   r.backup,
		Name:     restoredName,
	})
	if err == nil || ctx.Err() != nil {
		return plan, ctx.Err()
	}

	return plan, r.explainPlanFailure(pod, err)
}

// explainMissingPrimary returns the error for a group whose status names no primary. That is also so while none of the
// group's databases opens on the primary.
func (r *restore) explainMissingPrimary() error {
	tryAgain := "try again when that has ended; to watch: " + r.Command("status", r.Name, "-w")

	unavailable := r.UnavailableDatabases() // the worst comes first
	if len(unavailable) == 0 {
		return exit.Errorf(exit.Refused, "a server may be starting, or the primary changing: "+tryAgain,
			"cannot restore on %s: it has no primary now", r.Name)
	}

	worst := unavailable[0]
	hint := r.Command("status", r.Name)

	switch {
	case worst.Reason == v1alpha1.ReasonDatabaseRecovering:
		hint = "SQL Server is still recovering it: " + tryAgain
	case ag.DatabaseState(worst.State).IsDamaged():
		hint = joinIndented(
			"to replace it: "+r.Command("restore", r.Name, "--database", worst.Name, "--replace"),
			"to leave it as it is, recover into a new group: docs/tasks/disaster-recovery.md#recover-from-backups")
	}

	return exit.Errorf(exit.Refused, hint, "cannot restore on %s while none of the group's databases opens: %s",
		r.Name, backups.Printable(worst.Message()))
}

// namesForeignArchive reports whether --archive is none of the server's own.
func (r *restore) namesForeignArchive() bool {
	own := backups.Of(&r.Call).Status
	return r.archive != "" && r.archive != own.Archive && !slices.Contains(own.EarlierArchives, r.archive)
}

// explainPlanFailure adds an exit code and a hint to the error of a request for a restore plan.
func (r *restore) explainPlanFailure(pod string, err error) error {
	code := exit.Unexpected
	hint := r.Command("status", r.Name)
	switch {
	case errors.Is(err, cluster.ErrManagersForbidden):
		code = exit.Forbidden
		hint = "ask an administrator for get on pods/proxy in namespace " + r.Namespace
	case r.namesForeignArchive():
		hint = joinIndented(
			"to copy a database of another server, download it: "+
				r.Command("backup download", "SERVER", "--database", r.database, "--to", "FOLDER"),
			"and then import it: "+r.Command("database import", r.Name, "FOLDER"))
	}

	return exit.With(code, hint, fmt.Errorf("cannot plan the restore on %s: %w", pod, err))
}

// startRestore shows the plan, asks for confirmation, writes the SQLServerDatabase and follows its restore.
func (r *restore) startRestore(ctx context.Context, name string, plan backup.RestorePlan) error {
	existing := r.findObject(func(database *v1alpha1.SQLServerDatabase) bool {
		return strings.EqualFold(database.DatabaseName(), name)
	})
	if err := r.refuseBusyObject(existing); err != nil {
		return err
	}

	if err := r.refuseObstacles(plan); err != nil {
		return err
	}

	desired, err := r.desiredObject(ctx, existing, name)
	if err != nil {
		return err
	}

	if err := r.RefuseSecondDatabase(name); err != nil && desired.Spec.JoinMode != v1alpha1.JoinManual {
		return err
	}

	r.request.Object = desired.Name
	r.request.Spec = desired.Spec

	userPlan, err := r.buildUserPlan(ctx, name, plan, existing, desired)
	if err != nil {
		return err
	}

	if err := r.refuseAmbiguousTime(plan); err != nil {
		return err
	}

	if existing == nil {
		if err := r.RefuseInvalidObject(ctx, desired, nil); err != nil {
			return err
		}
	}

	write := func() error {
		if !r.Dry() {
			r.result.Plan = userPlan.Lines
		} else if existing != nil && existing.Spec.RestoreFrom != nil {
			return nil // restoreFrom is immutable, and a dry run cannot remove the earlier one first
		}

		return r.writeObject(ctx, existing, desired)
	}
	if applied, err := r.Apply(ctx, r.result, userPlan, "", write); !applied {
		return err
	}

	return r.followRestore(ctx, desired)
}

// buildUserPlan returns the plan that the user confirms: the restore, the old copies on the secondaries if the database
// is to join the group, and the change to the existing SQLServerDatabase, which may be nil.
func (r *restore) buildUserPlan(
	ctx context.Context,
	name string,
	plan backup.RestorePlan,
	existing, desired *v1alpha1.SQLServerDatabase,
) (*change.Plan, error) {
	userPlan := r.describeRestore(plan, desired, existing != nil)
	if len(plan.Leftovers) > 0 && desired.Spec.JoinMode != v1alpha1.JoinManual {
		r.planLeftovers(ctx, userPlan, name, plan.Leftovers)
	}

	if existing != nil {
		if err := r.PlanSpec(userPlan, existing, desired); err != nil {
			return nil, err
		}
	}

	return userPlan, nil
}

func (r *restore) cancelCommand(database *v1alpha1.SQLServerDatabase) string {
	return backups.CancelRestoreCommand(r.Factory.Program(), database)
}
