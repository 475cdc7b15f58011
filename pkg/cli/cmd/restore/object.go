package restore

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// findObject returns the first SQLServerDatabase of the server that matches, or nil.
func (r *restore) findObject(matches func(*v1alpha1.SQLServerDatabase) bool) *v1alpha1.SQLServerDatabase {
	for i := range r.objects {
		if matches(&r.objects[i]) {
			return &r.objects[i]
		}
	}

	return nil
}

// isRestoreInProgress reports whether the operator is working on an object's restore, or is about to.
func isRestoreInProgress(database *v1alpha1.SQLServerDatabase) bool {
	ready := change.ReadyOf(database)

	if database.DeletionTimestamp != nil || database.Spec.RestoreFrom == nil {
		return false
	}

	blocked := ready != nil && ready.Reason == v1alpha1.ReasonRestoreBlocked

	return (database.RestoreAsked() || database.Restoring()) && !blocked
}

// hasSameRestore reports whether a SQLServerDatabase asks for the same restore as this call: the same source, new name
// and point in time.
func (r *restore) hasSameRestore(database *v1alpha1.SQLServerDatabase) bool {
	from := database.Spec.RestoreFrom

	if from == nil {
		return false
	}

	sameSource := from.Database == r.database && from.Archive == r.archive
	sameName := r.newName == "" || r.newName == database.DatabaseName()
	if !sameSource || !sameName {
		return false
	}

	if from.PointInTime == r.moment.PointInTime() {
		return true
	}

	// A relative time, such as "10m ago" or "latest", means another moment in each run, so compare it as it was typed.
	isRelative := backups.MeansAge(r.at) || backups.MeansLatest(r.at)

	return isRelative && database.Annotations[annotationTypedAt] == cmp.Or(r.at, "latest")
}

// isAlreadyRestored reports whether an earlier run of this command has finished the same restore, and the result still
// exists. The command then reports that result and restores nothing.
func (r *restore) isAlreadyRestored(
	database *v1alpha1.SQLServerDatabase,
	restoredName string,
	plan backup.RestorePlan,
) bool {
	if !r.hasSameRestore(database) || database.RestoreAsked() || database.Status.Restore.Phase != v1alpha1.RestoreDone {
		return false
	}

	// If the plan finds the name taken, the database that was restored under it still exists.
	if database.DatabaseName() == restoredName {
		return slices.ContainsFunc(plan.Obstacles, func(o backup.Obstacle) bool {
			return o.Reason == backup.ObstacleName
		})
	}

	// A dropped database was restored under its own name, and has yet to join the group. plan.Live is true if the
	// server has a database of that name now.
	ready := change.ReadyOf(database)
	isJoining := ready != nil && (ready.Reason == v1alpha1.ReasonJoining || ag.NeedsPerson(ready.Reason))

	return database.DatabaseName() == r.database && plan.Live && isJoining
}

// refuseBusyObject returns an error if the SQLServerDatabase, which may be nil, cannot take another restore now.
func (r *restore) refuseBusyObject(database *v1alpha1.SQLServerDatabase) error {
	switch {
	case database == nil:
		return nil
	case database.DeletionTimestamp != nil:
		return exit.Errorf(exit.Conflict, "run the command again when it is gone",
			"cannot restore to %s: its object %s is being deleted", database.DatabaseName(), database.Name)
	case database.ImportAsked(), database.Import() != nil && database.Restoring():
		return exit.Errorf(exit.Conflict, "use another --new-name, or wait for it",
			"cannot restore to %s: its object %s has an import that has not ended",
			database.DatabaseName(), database.Name)
	// A restore that has not begun counts too, if there is no database yet. Another restore would remove restoreFrom
	// first, and the operator would then create an empty database.
	case isRestoreInProgress(database),
		database.Spec.RestoreFrom != nil && database.Status.Restore == nil && !database.Status.Found:
		return exit.Errorf(exit.Conflict, "use another --new-name, or cancel that one: "+r.cancelCommand(database),
			"cannot restore to %s: its object %s has a restore that has not ended",
			database.DatabaseName(), database.Name)
	}

	return nil
}

// desiredObject returns the SQLServerDatabase that asks for this restore. That is a changed copy of the existing
// object, or a new object if existing is nil.
func (r *restore) desiredObject(
	ctx context.Context,
	existing *v1alpha1.SQLServerDatabase,
	restoredName string,
) (*v1alpha1.SQLServerDatabase, error) {
	database := existing.DeepCopy()
	if existing == nil {
		objectName, specName, err := declared.NewName(ctx, &r.Call, &v1alpha1.SQLServerDatabaseList{}, restoredName)
		if err != nil {
			return nil, err
		}

		database = &v1alpha1.SQLServerDatabase{
			ObjectMeta: metav1.ObjectMeta{Name: objectName, Namespace: r.Namespace},
			Spec: v1alpha1.SQLServerDatabaseSpec{
				ServerRef: v1alpha1.ServerReference{Name: r.Name},
				Name:      specName,
			},
		}
		// A copy under another name is for inspection, and stays out of the group.
		if restoredName != r.database {
			database.Spec.JoinMode = v1alpha1.JoinManual
		}
	}

	r.setRestoreFrom(database)

	return database, nil
}

// setRestoreFrom writes this call's restore into the spec, and its --at into an annotation.
func (r *restore) setRestoreFrom(database *v1alpha1.SQLServerDatabase) {
	database.Spec.ImportFrom = nil // an earlier import has ended, and the spec cannot have both
	database.Spec.RestoreFrom = &v1alpha1.DatabaseRestoreFrom{
		Database:    r.database,
		PointInTime: r.moment.PointInTime(),
		NotBefore:   r.notBefore,
		Archive:     r.archive,
	}
	metav1.SetMetaDataAnnotation(&database.ObjectMeta, annotationTypedAt, cmp.Or(r.at, "latest"))
}

// writeObject sends the restore to the API server. It creates the desired SQLServerDatabase if existing is nil, and
// otherwise changes the existing one.
func (r *restore) writeObject(ctx context.Context, existing, desired *v1alpha1.SQLServerDatabase) error {
	switch {
	case existing == nil:
		return r.Create(ctx, desired)
	case r.DryRun == change.DryRunServer:
		return r.PatchObject(ctx, desired, existing)
	}

	return r.updateExistingObject(ctx, existing, desired)
}

// updateExistingObject writes this call's restore into an existing SQLServerDatabase, and overwrites *desired with what
// it has written. spec.restoreFrom is immutable, so an earlier value is removed first, and the new one is set only
// after the operator has closed the earlier restore.
func (r *restore) updateExistingObject(ctx context.Context, existing, desired *v1alpha1.SQLServerDatabase) error {
	progress := r.StartProgress(&change.Result{})
	defer progress.Stop()

	return change.FollowObject(ctx, &r.Call, progress, existing,
		func(current *v1alpha1.SQLServerDatabase) (done bool, err error) {
			next := current.DeepCopy()
			earlierRestore := current.Status.Restore
			switch {
			case current.Spec.RestoreFrom != nil && current.Generation != existing.Generation:
				return false, exit.Errorf(exit.Conflict, "run the command again",
					"cannot change the object %s: it has changed since it was read", current.Name)
			case current.Spec.RestoreFrom != nil:
				next.Spec.RestoreFrom = nil
			case earlierRestore != nil && (earlierRestore.Request != nil || current.Restoring()):
				progress.Step("waiting for the operator to close the earlier restore")
				return false, nil
			default:
				r.setRestoreFrom(next)
				done = true
			}

			if err = r.PatchObject(ctx, next, current); exit.Of(err) == exit.Conflict {
				return false, nil // the operator has changed the object meanwhile, so try again
			}

			*desired = *next

			return done, err
		})
}
