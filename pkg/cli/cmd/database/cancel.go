package database

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

// cancelOptions of one call.
type cancelOptions struct {
	change.Call
	database string
}

func newCancel(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &cancelOptions{Call: change.Call{Factory: f, Streams: s, Verb: "database cancel"}}
	cmd := &cobra.Command{
		Use:   "cancel NAME DATABASE",
		Short: "Cancel the import of a database",
		Long: `Cancel an import that has not finished, or has failed. Its object, the unfinished database and the files that were sent are removed.

A database whose import has finished is never dropped.`,
		Example:           fmt.Sprintf(`  %[1]s database cancel demo Sales`, f.Name()),
		Args:              arguments.Between(2, 2, "group or instance, database"),
		ValidArgsFunction: complete.Imports(f),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.database = args[1]

			return o.Do(cmd.Context(), &change.Result{Target: o.database}, o.run)
		},
	}
	o.AddTo(cmd, 2*time.Minute)

	return cmd
}

func (o *cancelOptions) run(ctx context.Context, r *change.Result) error {
	d, err := findImport(ctx, &o.Call, o.database)
	if err != nil {
		return err
	}

	w := newImportWatch(&o.Call, r)
	name := backups.Printable(d.DatabaseName())
	defer w.progress.Stop()

	switch w.recordInResult(d); {
	case importPhase(d) == v1alpha1.RestoreDone:
		return exit.Errorf(exit.Refused, o.Command("database list", o.Name),
			"cannot cancel the import of %s: it has finished", name)
	case d.Spec.DeletionPolicy == v1alpha1.DeletionDelete:
		return exit.Errorf(exit.Refused,
			"if you accept that: "+o.Factory.Program().Kubectl("delete sqldb %s -n %s", d.Name, d.Namespace),
			"cannot cancel the import of %s: its object has deletionPolicy Delete, and can drop a complete database",
			name)
	}

	p := planCancellation(&o.Call, d)
	o.PlanDeletion(p, d)
	r.Plan = p.Lines
	_, err = o.Apply(r, p, "", func() error { return o.deleteImport(ctx, w, d) })

	return err
}

func (o *cancelOptions) deleteImport(ctx context.Context, w *importWatch, d *v1alpha1.SQLServerDatabase) (err error) {
	if o.Dry() {
		return o.Client.Delete(ctx, d, client.DryRunAll)
	}

	w.result.Result = change.ResultRunning

	if !o.Wait {
		return o.Client.Delete(ctx, d, client.Preconditions{UID: &d.UID})
	}

	if err := removeObject(ctx, &o.Call, w.progress, d); err != nil {
		return err
	}

	w.result.Result, w.result.Message = change.ResultDone, "the import of "+backups.Printable(d.DatabaseName())+
		" is canceled"
	w.progress.Done("%s", w.result.Message)

	return nil
}

func planCancellation(c *change.Call, d *v1alpha1.SQLServerDatabase) *change.Plan {
	p := &change.Plan{
		Title: fmt.Sprintf("Cancel the import of database %s into %s/%s",
			backups.Printable(d.DatabaseName()), c.Namespace, c.Name),
		Level: change.Outage,
	}
	p.Add("so far", "%s", backups.Printable(status.ImportOf(d).Text()))
	p.Add("effect",
		"the object %s, the unfinished database and the files that were sent are removed; "+
			"a database that is complete by then stays", d.Name)

	if i := d.Import(); i != nil && i.Cutover != nil && i.Cutover.Undo != "" {
		p.Add("cutover", "if you have run its statement, open the database on the other server again: %s",
			backups.Printable(i.Cutover.Undo))
	}

	p.Add("undo", "import it again, from the start")

	return p
}
