package backup

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// minUnusedAge is how long an archive must be unchanged to count as unused. A server with log backups writes at least
// once an hour, and one without them takes a differential backup each day unless its schedule is changed.
const minUnusedAge = 25 * time.Hour

type deleteOptions struct {
	change.Call
	access             backups.Access
	confirm            string
	yes, quiet, dryRun bool
	ignoreRecent       bool
}

// newDeleteCommand returns the command `backup delete`.
func newDeleteCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &deleteOptions{Call: change.Call{Factory: f, Streams: s, Flags: change.Flags{Output: ui.NewOutput()}}}
	cmd := &cobra.Command{
		Use:   "delete ARCHIVE",
		Short: "Delete all backups of a group or instance that no longer exists",
		Long: `Delete an archive: all backups of a group or instance that no longer writes to it. This cannot be undone.

The operator deletes old backups of running servers by itself, and never deletes a whole archive. This command
works from this machine and needs no cluster. It refuses an archive that a server in the current cluster writes
to, and one that has changed in the last 25 hours. If it is interrupted, run it again.

` + backups.AccessHelp,
		Example: fmt.Sprintf(`  # see what it deletes
  %[1]s backup delete demo-k3v9x2 --store s3://sql-backups/prod --dry-run

  # without a prompt
  %[1]s backup delete demo-k3v9x2 --store s3://sql-backups/prod --yes --confirm=demo-k3v9x2`, f.Name()),
		Args:              arguments.OneName("archive"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.Yes = o.yes
			o.Confirm = o.confirm

			return backups.Explain(o.run(cmd.Context()))
		},
	}
	o.access.AddTo(cmd)
	flags := cmd.Flags()
	flags.BoolVarP(&o.yes, "yes", "y", false, "With --confirm: skip the confirmation prompt")
	flags.StringVar(&o.confirm, "confirm", "", "Name of the archive, instead of typing it")
	flags.BoolVarP(&o.quiet, "quiet", "q", false, "Suppress progress output")
	flags.BoolVar(&o.dryRun, "dry-run", false, "Show what would be deleted; change nothing")
	flags.BoolVar(&o.ignoreRecent, "ignore-recent-writes", false,
		"Delete an archive that has changed in the last 25 hours; you must know that its server is gone")

	return cmd
}

// archiveContents sums up the objects of an archive.
type archiveContents struct {
	objects      int
	bytes        int64
	lastModified time.Time
	// namedBackups has the names of the named backups.
	namedBackups []string
}

// run deletes the archive, after it has checked that the archive is unused and the user has confirmed.
func (o *deleteOptions) run(ctx context.Context) error {
	spec, opened, err := openStore(&o.access, o.Name)
	if err != nil {
		return err
	}

	counting := &countingStore{Store: opened}
	target, err := archive.Open(ctx, counting, o.Name)
	if store.ReasonOf(err) == store.ReasonNotFound {
		if err := refuseServerName(ctx, counting, o.Name); err != nil {
			return err
		}

		printDone(o.Streams, fmt.Sprintf("nothing to delete: %s has no archive %s", backups.Describe(spec), o.Name))

		return nil
	} else if err != nil {
		return err
	}

	contents, err := measureArchive(ctx, counting, target)
	if err != nil {
		return err
	}

	if contents.namedBackups, err = target.NamedBackupNames(ctx); err != nil {
		return err
	}

	plan, err := o.planDeletion(ctx, spec, target.Info(), contents)
	if err != nil {
		return err
	}

	if o.dryRun {
		o.ShowDryRun(plan, &change.Result{}, "")
		return nil
	}

	if err := o.Ask(ctx, plan); err != nil {
		return err
	}

	return o.deleteArchive(ctx, target, counting, contents)
}

// measureArchive lists an archive's folder, and returns the number, total size and newest change of its objects.
func measureArchive(ctx context.Context, opened store.Store, target *archive.Archive) (archiveContents, error) {
	var contents archiveContents
	for object, err := range opened.List(ctx, store.Query{Prefix: target.Key("")}) {
		if err != nil {
			return contents, err
		}

		contents.objects++
		contents.bytes += object.Size
		if object.Modified.After(contents.lastModified) {
			contents.lastModified = object.Modified
		}
	}

	return contents, nil
}

// planDeletion returns the plan to confirm. It refuses an archive that is in use, as far as the cluster
// and the store can tell.
func (o *deleteOptions) planDeletion(
	ctx context.Context,
	spec *v1alpha1.StoreSpec,
	info archive.Info,
	contents archiveContents,
) (*change.Plan, error) {
	clusterFinding, err := o.checkCluster(ctx, spec, info)
	if err != nil {
		return nil, err
	}

	age := o.Factory.Clock().Since(contents.lastModified)
	if age < minUnusedAge && !o.ignoreRecent {
		return nil, exit.Errorf(exit.Refused, "if you know that its server is gone, add --ignore-recent-writes",
			"cannot delete archive %s: it was written to %s ago, so a server may still use it",
			o.Name, humanize.Age(age))
	}

	plan := &change.Plan{
		Title:            fmt.Sprintf("Delete archive %s in %s", o.Name, backups.Describe(spec)),
		Level:            change.Copy, // The user types the name, or passes both --yes and --confirm.
		ConfirmationText: o.Name,
	}
	if info.Name != "" {
		plan.Add("server", "%s", backups.Printable(info.Namespace+"/"+info.Name))
	}

	plan.Add("content", "%s, %s; last written to %s ago",
		humanize.Count(contents.objects, "object"), humanize.Size(contents.bytes), humanize.Age(age))

	if names := contents.namedBackups; len(names) > 0 {
		plan.Add("named", "%s, whatever their dates: %s",
			humanize.Count(len(names), "named backup"), summarizeBackupNames(names))
	}

	plan.Add("cluster", "%s", clusterFinding)
	plan.Add("effect", "none of its databases can be restored any more, to any time")
	plan.Add("undo", "none, unless the store keeps versions of deleted objects")

	return plan, nil
}

// deleteArchive deletes the archive's objects, shows the progress, and warns of what is left in its folder.
func (o *deleteOptions) deleteArchive(
	ctx context.Context,
	target *archive.Archive,
	counting *countingStore,
	contents archiveContents,
) error {
	progress := ui.NewProgress(o.Streams, o.Factory.Clock(), o.quiet)
	defer progress.Stop()
	counting.onDeleted = func(deleted int64) {
		// The percentage is a multiple of 5, so that a log without a terminal stays short.
		progress.Step("deleting %s (%d%% done)",
			humanize.Count(contents.objects, "object"), deleted*20/int64(max(contents.objects, 1))*5)
	}

	objects, bytes, err := target.Delete(ctx)
	switch {
	case errors.Is(err, context.Canceled):
		return exit.Errorf(exit.Interrupted, "run the command again to delete the rest",
			"interrupted after %d of %d objects", objects, contents.objects)
	case err != nil:
		progress.Warn("%d of %d objects are deleted; run the command again to delete the rest",
			objects, contents.objects)

		return err
	}

	progress.Done("archive %s deleted: %s, %s", o.Name, humanize.Count(objects, "object"), humanize.Size(bytes))

	leftovers, err := measureArchive(ctx, counting, target)
	if leftovers.objects > 0 {
		progress.Warn("left in its folder, because they are new or are no backups: %s",
			humanize.Count(leftovers.objects, "object"))
	}

	return err
}

// countingStore reports how many objects have been deleted.
type countingStore struct {
	store.Store
	deleted   atomic.Int64
	onDeleted func(deleted int64)
}

// Delete deletes an object, and passes the number of objects deleted so far to onDeleted.
func (s *countingStore) Delete(ctx context.Context, key string) error {
	err := s.Store.Delete(ctx, key)
	if err == nil {
		s.onDeleted(s.deleted.Add(1))
	}

	return err
}
