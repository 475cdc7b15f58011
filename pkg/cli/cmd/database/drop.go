package database

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// dropOptions holds the arguments and flags of `database drop`.
type dropOptions struct {
	change.Call
	database string
}

// newDropCommand returns the command `database drop`.
func newDropCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &dropOptions{Call: change.Call{Factory: f, Streams: s, Verb: "database drop"}}
	cmd := &cobra.Command{
		Use:   "drop NAME DATABASE",
		Short: "Drop a restored copy of a database, or the database that restore --replace has kept",
		Long: `Drop a copy that restore has made to look at, and delete its object. Or drop the old database that restore --replace has kept. The command finds the replica that has the database. You confirm by typing its name.

Any other database is refused, also a copy that was kept with database add, and an old database that you have made writable. The command logs in as sa, as sql does.`,
		Example: fmt.Sprintf(`  %[1]s database drop demo orders_1400

  # after restore --replace
  %[1]s database drop demo orders_before_20261217_140500`, f.Name()),
		Args: arguments.Between(2, 2, "group or instance, database"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.database = args[1]

			return o.Do(cmd.Context(), &change.Result{Target: o.database}, o.run)
		},
	}
	o.AddTo(cmd, 2*time.Minute)

	return cmd
}

// run drops a restored copy, which has an object, or a database that a replacement has kept, which has none.
func (o *dropOptions) run(ctx context.Context, result *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.CheckAwake(); err != nil {
		return err
	}

	objects, err := listDatabaseObjects(ctx, &o.Call)
	if err != nil {
		return err
	}

	if object := findByDatabaseName(objects, o.database); object != nil {
		return o.dropRestoredCopy(ctx, result, object)
	}

	return o.dropKept(ctx, result, objects)
}

// checkRestoredCopy refuses a database that is not a completely restored copy.
func (o *dropOptions) checkRestoredCopy(object *v1alpha1.SQLServerDatabase) error {
	name := backups.Printable(o.database)

	switch {
	case object.Spec.RestoreFrom != nil && (object.RestoreAsked() || object.Restoring()):
		return exit.Errorf(exit.Refused,
			"to cancel it: "+backups.CancelRestoreCommand(o.Factory.Program(), object),
			"cannot drop %s: its restore has not ended", name)
	// Beside marks a copy to look at, which is on one replica only and has no backups.
	case object.Status.Restore == nil || !object.Status.Restore.Beside:
		hint := "to drop another database, set deletionPolicy: Delete in its object, and delete that"
		if o.ServerSpec().DeletionProtection {
			hint += "; it is dropped only if you first set spec.deletionProtection of " + o.Name + " to false"
		}

		return exit.Errorf(exit.Refused, hint, "cannot drop %s: it is not a restored copy", name)
	default:
		return nil
	}
}

// dropRestoredCopy asks for confirmation, drops the restored copy, and then deletes its object.
func (o *dropOptions) dropRestoredCopy(
	ctx context.Context,
	result *change.Result,
	object *v1alpha1.SQLServerDatabase,
) error {
	if err := o.checkRestoredCopy(object); err != nil {
		return err
	}

	restore := object.Status.Restore
	name := backups.Printable(object.DatabaseName())
	plan := &change.Plan{
		Title:            fmt.Sprintf("Drop database %s of %s/%s", name, o.Namespace, o.Name),
		Level:            change.Loss,
		ConfirmationText: object.DatabaseName(),
	}
	plan.Add("copy", "of %s as of %s, on %s", backups.Printable(restore.Database), restore.RestoredTo, restore.Replica)
	plan.Add("lost", "the copy and all that was written to it: it has no backups")
	plan.Add("object", "%s is deleted", object.Name)
	o.PlanDeletion(plan, object)

	admin, err := connection.AsAdmin(ctx, &o.Call)
	if err != nil {
		return err
	}

	result.Plan = plan.Lines
	if confirmed, err := o.Propose(ctx, result, plan); !confirmed {
		return err
	}

	if err := o.dropCopy(ctx, admin, restore.Replica, object.DatabaseName()); err != nil {
		return err
	}

	o.NoteReason(ctx, object)

	if err := o.Client.Delete(ctx, object, client.Preconditions{UID: &object.UID}); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("database %s is dropped, but its object %s cannot be deleted: %w", name, object.Name, err)
	}

	progress := o.StartProgress(result)
	defer progress.Stop()

	result.Result = change.ResultDone
	result.Message = fmt.Sprintf("dropped database %s on %s, and deleted its object",
		name, restore.Replica)
	progress.Done("%s", result.Message)

	return nil
}

// dropCopy drops the database on a replica, if it exists there. The statement itself checks that the database is still
// a restored copy, because the object's status can be out of date.
func (o *dropOptions) dropCopy(ctx context.Context, admin *connection.Admin, replica, name string) error {
	row, err := admin.Database(ctx, replica, name)
	if row != nil && err == nil {
		err = admin.Exec(ctx, replica, tsql.DropRestoredCopy(name))
	}

	if err == nil {
		return nil
	}

	return o.explainFailedDrop(err, replica, name, "it is in the group, or is no longer marked as a restored copy")
}

// explainFailedDrop adds a hint to the error of a statement that drops a database. whyRefused is the message for a
// refusal by the statement's guard.
func (o *dropOptions) explainFailedDrop(err error, replica, name, whyRefused string) error {
	if mssql.AsError(err).Kind == ag.ErrGuard {
		return exit.Errorf(exit.Refused, o.manualDropHint(replica, name),
			"cannot drop %s: %s", backups.Printable(name), whyRefused)
	}

	const hint = "if it is in use, close its sessions, or wait for the end of its encryption scan; " +
		"then run the command again"

	return exit.With(exit.Of(err), hint, fmt.Errorf("cannot drop %s on %s: %w", backups.Printable(name), replica, err))
}

// manualDropHint says how to drop a database that this command does not drop.
func (o *dropOptions) manualDropHint(replica, name string) string {
	args := []string{o.Name, "-Q", tsql.DropManually(name)}
	if o.Group != nil {
		args = append(args, "--replica", replica)
	}

	return "if you need nothing in it: " + o.Command("sql", args...)
}
