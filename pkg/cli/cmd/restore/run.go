package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// annotationAt holds --at as it was typed, so that the same command finds its restore again although
	// "10m ago" has moved.
	annotationAt = v1alpha1.Group + "/restore-at"
	// annotationReason holds --reason.
	annotationReason = v1alpha1.Group + "/restore-reason"
)

// request is the member request of the result.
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

// restore is one run of the verb.
type restore struct {
	*options
	result  *change.Result
	request request
	moment  backups.Time
	// notBefore is the value of restoreFrom.notBefore.
	notBefore string
	leftovers leftovers
	// lastProgressKey identifies the last line of progress. See due.
	lastProgressKey string
	// objects declare the databases of the server.
	objects []v1alpha1.SQLServerDatabase
}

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
		o.at = at.PointInTime() // for annotationAt
	}

	r := &restore{options: o, result: result, moment: at}
	if err := r.loadServerAndDatabases(ctx); err != nil {
		return err
	}

	if err := r.runRestore(ctx); !errors.Is(err, errRespelled) {
		return err
	}

	return r.runRestore(ctx)
}

// errRespelled says that the database's name was corrected, so that all that follows from it must be done again.
var errRespelled = errors.New("the server spells the name of the database in another way")

func (r *restore) runRestore(ctx context.Context) error {
	if r.replace {
		return r.replaceLive(ctx)
	}

	dry := r.Dry()
	if d := r.findObject(func(d *v1alpha1.SQLServerDatabase) bool { return isRestoreInProgress(d) && r.hasSameRestore(d) }); d != nil && !dry {
		return r.followRestore(ctx, d)
	}

	name, plan, err := r.chooseNameAndPlan(ctx)
	if err != nil {
		return err
	}

	r.request.Plan, r.result.Request, r.result.Target = &plan, &r.request, name
	if d := r.findObject(func(d *v1alpha1.SQLServerDatabase) bool { return r.isAlreadyRestored(d, name, plan) }); d != nil && !dry {
		return r.followRestore(ctx, d)
	}

	return r.startRestore(ctx, name, plan)
}

func (r *restore) loadServerAndDatabases(ctx context.Context) error {
	if err := r.LoadAny(ctx); err != nil {
		return err
	}

	if r.backup != "" {
		if err := installation.RequireRequestAPI(
			ctx, r.Client, r.Namespace, r.Factory.Program(), manifests.RequestAPINamedBackup,
		); err != nil {
			return err
		}
	}

	var all v1alpha1.SQLServerDatabaseList
	if err := change.ListObjects(ctx, r.Client, r.Namespace, "databases", &all); err != nil {
		return err
	}

	r.objects = slices.DeleteFunc(all.Items, func(d v1alpha1.SQLServerDatabase) bool {
		return d.Spec.ServerRef.Name != r.Name
	})

	return errors.Join(backups.Managed(&r.Call), r.Held())
}

func (r *restore) findObject(is func(*v1alpha1.SQLServerDatabase) bool) *v1alpha1.SQLServerDatabase {
	for i := range r.objects {
		if is(&r.objects[i]) {
			return &r.objects[i]
		}
	}

	return nil
}

// isRestoreInProgress reports whether the operator is working on an object's restore, or is about to.
func isRestoreInProgress(d *v1alpha1.SQLServerDatabase) bool {
	ready := change.ReadyOf(d)

	return d.DeletionTimestamp == nil &&
		d.Spec.RestoreFrom != nil &&
		(d.RestoreAsked() || d.Restoring()) &&
		(ready == nil || ready.Reason != v1alpha1.ReasonRestoreBlocked)
}

// hasSameRestore reports whether an object has the restore that this call asks for.
func (r *restore) hasSameRestore(d *v1alpha1.SQLServerDatabase) bool {
	from := d.Spec.RestoreFrom

	return from != nil &&
		from.Database == r.database &&
		from.Archive == r.archive &&
		(r.newName == "" || r.newName == d.DatabaseName()) &&
		(from.PointInTime == r.moment.PointInTime() ||
			(strings.HasSuffix(r.at, " ago") && d.Annotations[annotationAt] == r.at) ||
			(slices.Contains([]string{"", "latest", "now"}, r.at) &&
				d.Annotations[annotationAt] == cmp.Or(r.at, "latest")))
}

// isAlreadyRestored reports whether an earlier run of this command has restored a database that still exists: the one that this run
// would create, or a dropped one that is on its way back into the group.
func (r *restore) isAlreadyRestored(d *v1alpha1.SQLServerDatabase, name string, plan backup.RestorePlan) bool {
	if !r.hasSameRestore(d) || d.RestoreAsked() || d.Status.Restore.Phase != v1alpha1.RestoreDone {
		return false
	}

	if d.DatabaseName() == name {
		return slices.ContainsFunc(plan.Obstacles, func(o backup.Obstacle) bool {
			return o.Reason == backup.ObstacleName
		})
	}

	ready := change.ReadyOf(d)

	return d.DatabaseName() == r.database &&
		plan.Live &&
		ready != nil &&
		(ready.Reason == v1alpha1.ReasonJoining || ag.NeedsPerson(ready.Reason))
}

// chooseNameAndPlan asks the primary what the restore would do, and returns the name of the new database.
func (r *restore) chooseNameAndPlan(ctx context.Context) (string, backup.RestorePlan, error) {
	now := r.Factory.Clock().Now()
	suffix := cmp.Or(
		strings.NewReplacer("-", "_", ".", "_").Replace(r.backup),
		cmp.Or(r.moment.At, now).In(now.Location()).Format("20060102_150405"),
	)

	name := cmp.Or(r.newName, fmt.Sprintf("%.56s_%s", r.database, suffix))
	plan, err := r.fetchPlan(ctx, name)
	if err == nil && r.newName == "" && !plan.Live && len(plan.Databases) == 0 {
		name = r.database
		plan, err = r.fetchPlan(ctx, name)
	}

	return name, plan, err
}

// fetchPlan returns the plan, and binds the request to the plan's moment.
func (r *restore) fetchPlan(ctx context.Context, name string) (backup.RestorePlan, error) {
	plan, err := r.askManager(ctx, name)
	switch r.notBefore = ""; {
	case err != nil:
	case plan.Database != r.database && plan.Binding:
		r.database = plan.Database
		err = errRespelled
	case plan.Until.IsZero() || plan.Until.Equal(r.moment.At):
	case plan.Binding:
		r.notBefore = backups.Exact(plan.Until.UTC())
	case plan.LogFirst && r.moment.At.IsZero():
		// An instance manager of 0.3.0 is exact only about a moment that is named.
		r.moment.At = plan.Now.Truncate(time.Millisecond)
		return r.askManager(ctx, name)
	}

	return plan, err
}

func (r *restore) askManager(ctx context.Context, name string) (backup.RestorePlan, error) {
	if r.Group != nil && r.Group.Status.PrimaryReplica == "" {
		return backup.RestorePlan{}, exit.Errorf(exit.Refused, r.Command("status", r.Name),
			"cannot restore on %s: it has no primary now", r.Name)
	}

	managers, err := backups.Managers(&r.Call)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	t := r.StartProgress(&change.Result{})
	defer t.Stop()

	if r.Streams.StderrTTY {
		t.Step("checking the backups of %s", backups.Printable(r.database))
	}

	pod := backups.Of(&r.Call).Pods[0]
	plan, err := managers.RestorePlan(ctx, r.Namespace, pod, managerapi.PlanQuery{
		Archive:  r.archive,
		Database: r.database,
		At:       r.moment.At,
		Backup:   r.backup,
		Name:     name,
	})
	if err == nil && plan.Backup != r.backup {
		err = cluster.ErrOldManager
	}

	code := exit.Unexpected
	hint := r.Command("status", r.Name)
	switch {
	case err == nil || ctx.Err() != nil:
		return plan, ctx.Err()
	case errors.Is(err, cluster.ErrManagersForbidden):
		code = exit.Forbidden
		hint = "ask an administrator for get on pods/proxy in namespace " + r.Namespace
	case errors.Is(err, cluster.ErrOldManager):
		code = exit.Incompatible
		hint = "to update it: " + r.Command("restart", r.Name)
	}

	return plan, exit.With(code, hint, fmt.Errorf("cannot plan the restore on %s: %w", pod, err))
}

// startRestore shows the plan, asks, writes the object and follows it.
func (r *restore) startRestore(ctx context.Context, name string, plan backup.RestorePlan) error {
	seen := r.findObject(func(d *v1alpha1.SQLServerDatabase) bool { return strings.EqualFold(d.DatabaseName(), name) })
	if err := r.refuseBusyObject(seen); err != nil {
		return err
	}

	if err := r.refuseObstacles(plan); err != nil {
		return err
	}

	want, err := r.desiredObject(ctx, seen, name)
	if err != nil {
		return err
	}

	r.request.Object = want.Name

	r.request.Spec = want.Spec
	p := r.describeRestore(plan, want, seen != nil)
	if len(plan.Leftovers) > 0 && want.Spec.JoinMode != v1alpha1.JoinManual {
		r.planLeftovers(ctx, p, name, plan.Leftovers)
	}

	if seen != nil {
		if err := r.PlanSpec(p, seen, want); err != nil {
			return err
		}
	}

	if err := r.refuseAmbiguousTime(plan); err != nil {
		return err
	}

	applied, err := r.Apply(r.result, p, "", func() error {
		if !r.Dry() {
			r.result.Plan = p.Lines
		} else if seen != nil && seen.Spec.RestoreFrom != nil {
			return nil
		}

		return r.writeObject(ctx, seen, want)
	})
	if !applied {
		return err
	}

	return r.followRestore(ctx, want)
}

// refuseBusyObject refuses an object that cannot take another restore now.
func (r *restore) refuseBusyObject(d *v1alpha1.SQLServerDatabase) error {
	switch {
	case d == nil:
	case d.DeletionTimestamp != nil:
		return exit.Errorf(exit.Conflict, "run the command again when it is gone",
			"cannot restore to %s: its object %s is being deleted", d.DatabaseName(), d.Name)
	case d.ImportAsked(), d.Import() != nil && d.Restoring():
		return exit.Errorf(exit.Conflict, "use another --new-name, or wait for it",
			"cannot restore to %s: its object %s has an import that has not ended", d.DatabaseName(), d.Name)
	// Without restoreFrom, an object that has no past would create an empty database.
	case isRestoreInProgress(d), d.Spec.RestoreFrom != nil && d.Status.Restore == nil && !d.Status.Found:
		return exit.Errorf(exit.Conflict, "use another --new-name, or cancel that one: "+r.cancelCommand(d),
			"cannot restore to %s: its object %s has a restore that has not ended", d.DatabaseName(), d.Name)
	}

	return nil
}

// desiredObject returns the object as it must be. One that exists keeps its joinMode.
func (r *restore) desiredObject(
	ctx context.Context,
	seen *v1alpha1.SQLServerDatabase,
	name string,
) (*v1alpha1.SQLServerDatabase, error) {
	d := seen.DeepCopy()
	if seen == nil {
		object, own, err := declared.NewName(ctx, &r.Call, &v1alpha1.SQLServerDatabaseList{}, name)
		if err != nil {
			return nil, err
		}

		d = &v1alpha1.SQLServerDatabase{
			ObjectMeta: metav1.ObjectMeta{Name: object, Namespace: r.Namespace},
			Spec:       v1alpha1.SQLServerDatabaseSpec{ServerRef: v1alpha1.ServerReference{Name: r.Name}, Name: own},
		}
		if name != r.database {
			d.Spec.JoinMode = v1alpha1.JoinManual
		}
	}

	r.setRestoreFrom(d)

	return d, nil
}

func (r *restore) setRestoreFrom(d *v1alpha1.SQLServerDatabase) {
	d.Spec.ImportFrom = nil // it has ended, and excludes restoreFrom
	d.Spec.RestoreFrom = &v1alpha1.DatabaseRestoreFrom{
		Database:    r.database,
		PointInTime: r.moment.PointInTime(),
		NotBefore:   r.notBefore,
		Archive:     r.archive,
	}
	metav1.SetMetaDataAnnotation(&d.ObjectMeta, annotationAt, cmp.Or(r.at, "latest"))

	if delete(d.Annotations, annotationReason); r.Reason != "" {
		d.Annotations[annotationReason] = r.Reason
	}
}

// writeObject creates or changes the object. restoreFrom is immutable, so an earlier one is removed first, and
// the operator must have seen that.
func (r *restore) writeObject(ctx context.Context, seen, want *v1alpha1.SQLServerDatabase) error {
	switch {
	case seen == nil:
		return r.Create(ctx, want)
	case r.DryRun == change.DryRunServer:
		return r.PatchObject(ctx, want, seen)
	}

	t := r.StartProgress(&change.Result{})
	defer t.Stop()

	return change.FollowObject(ctx, &r.Call, t, seen, func(now *v1alpha1.SQLServerDatabase) (done bool, err error) {
		next := now.DeepCopy()
		switch past := now.Status.Restore; {
		case now.Spec.RestoreFrom != nil && now.Generation != seen.Generation:
			return false, exit.Errorf(exit.Conflict, "run the command again",
				"cannot change the object %s: it has changed since it was read", now.Name)
		case now.Spec.RestoreFrom != nil:
			next.Spec.RestoreFrom = nil
		case past != nil && (past.Request != nil || now.Restoring()):
			t.Step("waiting for the operator to close the earlier restore")
			return false, nil
		default:
			r.setRestoreFrom(next)
			done = true
		}

		if err = r.PatchObject(ctx, next, now); exit.Of(err) == exit.Conflict {
			return false, nil // the operator has written the status
		}

		*want = *next

		return done, err
	})
}

func (r *restore) cancelCommand(d *v1alpha1.SQLServerDatabase) string {
	return backups.CancelRestoreCommand(r.Factory.Program(), d)
}
