package restore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// A dropped database leaves copies on the secondaries, which can have commits that no backup has. The
// operator never drops them (safety invariant I4). This command does, after the restore, with the user's
// own access to the servers and the typed name.

const (
	// annotationDropped holds when the copies were dropped. Its change makes the operator check the database at once.
	annotationDropped = v1alpha1.Group + "/copies-dropped-at"
	// dropNoticeTimeout is how long the operator can still report copies that are gone.
	dropNoticeTimeout = 2 * time.Minute
)

// leftovers are the old copies on the secondaries that the user has agreed to drop.
type leftovers struct {
	admin     *connection.Admin
	replicas  []string
	droppedAt time.Time
}

// prepareToDrop opens the administrator's connection that is needed to drop old copies of a database from the
// secondaries. It returns an error if the flags do not allow the drop. --yes alone is not enough, because the copies
// can have commits that no backup has.
func (r *restore) prepareToDrop(ctx context.Context, databaseName string) (err error) {
	switch {
	case !r.Wait:
		return errors.New("with --wait=false, this command ends before the restore does")
	case r.Yes && r.Confirm == "":
		return fmt.Errorf("to drop them, add --confirm=%s", backups.Printable(databaseName))
	}

	r.leftovers.admin, err = connection.AsAdmin(ctx, &r.Call)

	return err
}

// planLeftovers tells the user in the plan that old copies of the database are left on these replicas, and whether they
// will be dropped. If so, it records the replicas, and makes the user confirm by typing the database's name.
func (r *restore) planLeftovers(ctx context.Context, plan *change.Plan, databaseName string, replicas []string) {
	plan.Add("copies",
		"an old copy of %s is left on %s. It may be the only one with the commits since the last log backup, "+
			"and keeps the restored database out of the group",
		backups.Printable(databaseName), strings.Join(replicas, " and "))

	if err := r.prepareToDrop(ctx, databaseName); err != nil {
		plan.Add("kept", "these copies are not dropped: %v", err)
		return
	}

	plan.Add("lost", "these copies are dropped once the database is restored; if the restore fails, they stay")
	plan.Add("instead", "to open such a copy with all its commits, answer no and run: %s",
		r.Command("sql", r.Name, "--replica", replicas[0], "-Q", tsql.RecoverManually(databaseName)))
	plan.Detail("then", "to bring the opened copy back into the group, follow: %s explain Stranded", r.Factory.Name())
	plan.Level = change.Loss
	plan.ConfirmationText = databaseName
	r.leftovers.replicas = replicas
}

// dropBlockingCopies drops the old copies on the secondaries that keep a restored database out of the group, if the
// user agrees. It returns true if the copies are gone, so that it is worth waiting for the database to join.
func (f *follower) dropBlockingCopies(ctx context.Context, database *v1alpha1.SQLServerDatabase) (bool, error) {
	restoreStatus := database.Status.Restore
	name := database.DatabaseName()

	// The copies are already dropped, and the operator gets some time to notice that.
	if !f.leftovers.droppedAt.IsZero() {
		return f.Factory.Clock().Since(f.leftovers.droppedAt) < dropNoticeTimeout, nil
	}

	if f.Group == nil || restoreStatus.StartedAt == nil {
		return false, nil
	}

	keepCopies := func(why error) (bool, error) {
		f.progress.Warn("old copies are left: %v", why)
		return false, ctx.Err()
	}
	if err := f.prepareToDrop(ctx, name); err != nil {
		return keepCopies(err)
	}

	// f.leftovers.replicas has the copies that the user was asked about.
	if len(f.leftovers.replicas) == 0 {
		if err := f.askAboutLeftovers(ctx, name, restoreStatus.Replica); err != nil || len(f.leftovers.replicas) == 0 {
			return false, err
		}
	}

	if err := f.dropLeftovers(ctx, name, restoreStatus); err != nil {
		return keepCopies(err)
	}

	f.leftovers.droppedAt = f.Factory.Clock().Now()
	annotated := database.DeepCopy()
	metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, annotationDropped, backups.Exact(f.leftovers.droppedAt))
	_ = f.PatchObject(ctx, annotated, database) // this only wakes the operator, which else checks within a minute

	return true, nil
}

// askAboutLeftovers looks for old copies of the database on the replicas, and asks the user whether to drop them. This
// is needed when an earlier call has started the restore, because this call has then shown no plan that mentions the
// copies.
func (f *follower) askAboutLeftovers(ctx context.Context, databaseName, restoredOn string) error {
	if f.Confirm == "" && !f.Streams.CanPrompt() {
		return nil
	}

	var replicas []string
	for _, replica := range f.Group.ReplicaNames() {
		if row, err := f.leftovers.admin.Database(ctx, replica, databaseName); err != nil {
			f.progress.Warn("cannot look for a copy on %s: %v", replica, err)
		} else if row != nil && replica != restoredOn && !row.Bool(tsql.DatabaseGrouped) {
			replicas = append(replicas, replica)
		}
	}

	if len(replicas) == 0 {
		return nil
	}

	plan := &change.Plan{
		Title: fmt.Sprintf("Drop the old copies of database %s of %s/%s",
			backups.Printable(databaseName), f.Namespace, f.Name),
		Level: change.Reversible,
	}
	f.planLeftovers(ctx, plan, databaseName, replicas)
	f.progress.Stop()
	f.result.Plan = append(f.result.Plan, plan.Lines...)

	return f.Ask(ctx, plan)
}

// dropLeftovers drops the old copies of a database on the replicas that the user has confirmed. It first checks that
// the restored database is still online. The statement itself refuses a copy that was opened, is newer than the restore
// or belongs to another database.
func (f *follower) dropLeftovers(
	ctx context.Context,
	databaseName string,
	restoreStatus *v1alpha1.DatabaseRestoreStatus,
) error {
	restored, err := f.leftovers.admin.Database(ctx, restoreStatus.Replica, databaseName)
	if err != nil {
		return err
	}

	if restored == nil || mssql.EnumValue(*restored, tsql.DatabaseState, ag.DatabaseStates) != ag.DatabaseOnline {
		return fmt.Errorf("the restored database is no longer online on %s", restoreStatus.Replica)
	}

	guardedDrop := tsql.DropLeftCopy(f.Group.TSQLName(), ag.RecordedDatabase{
		Name:      databaseName,
		Family:    restored.Text(tsql.DatabaseFamily),
		DeletedAt: restoreStatus.StartedAt.Time,
	})
	for _, replica := range f.leftovers.replicas {
		err := f.leftovers.admin.Exec(ctx, replica, guardedDrop)
		if err != nil && mssql.AsError(err).Kind == ag.ErrGuard {
			return fmt.Errorf(
				"%s is no longer a secondary, or its copy was opened, is gone or belongs to another database", replica,
			)
		}

		if err != nil {
			return fmt.Errorf("on %s: %w", replica, err)
		}

		f.progress.Done("dropped the old copy on %s", replica)
	}

	return nil
}
