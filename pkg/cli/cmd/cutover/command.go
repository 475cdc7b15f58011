// Package cutover has the commands cutover, which opens a standby, and reopen, which undoes the closing of its source.
// Begin reading at runPlanned.
//
// The plugin is the only link between the two clusters, and it remembers nothing: the annotation of the source and the
// status of the standby say which step is next.
package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// These are the values of hold in a cutover request.
const (
	holdStandby = true
	openStandby = false
)

// options holds the arguments and flags of one call of the cutover command.
type options struct {
	change.Call
	sourceContext, sourceNamespace, sourceName string
	allowDataLoss                              bool
	// abandonedDatabases are the databases that the user abandons with --without.
	abandonedDatabases []string
}

// New returns the cutover command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &options{Call: change.Call{Factory: f, Streams: s, Verb: "cutover"}}
	cmd := &cobra.Command{
		Use:   "cutover NAME",
		Short: "Open a standby, so that it takes the place of its source",
		Long: `Open a standby: recover its databases, restore the newest logins and jobs, and create the group.
With --source-context, the source is closed first, and the standby opens only when it has the source's last backups.
Standbys that follow different databases of one source can be opened one after the other in this way.
If the source is lost, use --allow-data-loss: the standby opens with the backups that the store has.
If the command is interrupted, run it again; it continues where it stopped.`,
		Example: fmt.Sprintf(`  %[1]s cutover demo --source-context east
  # the other cluster is gone
  %[1]s cutover demo --allow-data-loss`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 30*time.Minute)
	flags := cmd.Flags()
	flags.StringVar(&o.sourceContext, "source-context", "", "Context of the kubeconfig in which the source runs")
	flags.StringVar(&o.sourceNamespace, "source-namespace", "",
		"Namespace of the source; by default the one that its archive names")
	flags.StringVar(&o.sourceName, "source-name", "", "Name of the source; by default the one that its archive names")
	flags.BoolVar(&o.allowDataLoss, "allow-data-loss", false,
		"Open without the source, and lose what it has committed since its last backups")
	flags.StringArrayVar(&o.abandonedDatabases, "without", nil,
		"Database to give up, because it cannot be opened; can be repeated")

	return cmd
}

// run carries out the cutover command. It checks the flags and the standby, and then runs a planned cutover
// (--source-context) or a forced one (--allow-data-loss). Without either flag it refuses, and says how old the
// standby's data is.
func (o *options) run(ctx context.Context, result *change.Result) error {
	switch {
	case o.allowDataLoss && o.sourceContext != "":
		return exit.Errorf(exit.Usage, "leave one out",
			"--source-context loses no data, and --allow-data-loss is for a source that cannot be reached")
	case o.sourceContext == "" && (o.sourceNamespace != "" || o.sourceName != ""):
		return exit.Errorf(exit.Usage, "add --source-context",
			"--source-namespace and --source-name need the context of the source")
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	standby := backups.Of(&o.Call)
	if standby.Restore != nil && standby.Restore.Standby != nil && standby.Restore.Standby.Opened {
		return o.followEarlierCutover(ctx, result)
	}

	if err := cmp.Or(o.checkStandby(standby), o.CheckNotPaused()); err != nil {
		return err
	}

	// Only the error matters here. A pending cutover request of an earlier run is no obstacle.
	if _, err := o.FindSamePendingRequest(func(request *v1alpha1.Request) bool {
		return request.Kind == v1alpha1.RequestCutover
	}); err != nil {
		return err
	}

	switch {
	case o.sourceContext != "":
		return o.runPlanned(ctx, result)
	case o.allowDataLoss:
		return o.runForced(ctx, result)
	}

	return exit.Errorf(exit.Refused,
		"if the source still runs: "+o.Command("cutover", o.Name, "--source-context", "CONTEXT")+"; if it is lost: "+
			o.Command("cutover", o.Name, "--allow-data-loss"),
		"%s has the data of %s; the source may have committed more since",
		o.Name, o.formatTimeWithAge(standby.Restore.RestoredTo))
}

// checkStandby refuses a server that is no standby, or has a database that cannot be opened.
func (o *options) checkStandby(standby backups.Server) error {
	statusHint := "see " + o.Command("status", o.Name)
	switch {
	case !v1alpha1.Following(standby.Spec.RestoreFrom, standby.Restore):
		return exit.Errorf(exit.Refused,
			"a standby is created with spec.restoreFrom.follow, or with create --restore-follow",
			"%s is not a standby", o.Name)
	case standby.Restore == nil || standby.Restore.Standby == nil:
		return exit.Errorf(exit.Refused, statusHint, "%s has not restored anything yet", o.Name)
	}

	restored := standby.Restore.Databases
	for _, name := range o.abandonedDatabases {
		// A planned cutover can also abandon databases that only the source has; see checkAbandonedNames.
		if o.sourceContext == "" && lacksDatabase(standby, name) {
			return exit.Errorf(exit.NotFound, o.spellingHint(name, listStandbyDatabases(standby)),
				"%s has no database %s", o.Name, backups.Printable(name))
		}
	}

	for _, database := range restored {
		if database.State != string(backup.DatabaseRestored) && !slices.Contains(o.abandonedDatabases, database.Name) {
			return exit.Errorf(exit.Refused, o.hintForUnrestored(standby, database),
				"database %s cannot be opened yet: %s",
				backups.Printable(database.Name),
				backups.Printable(cmp.Or(database.Message, "its restore has not begun")))
		}
	}

	return nil
}

// hintForUnrestored says what helps if the standby cannot open a database yet.
func (o *options) hintForUnrestored(standby backups.Server, database v1alpha1.RestoredDatabase) string {
	if !lacksFirstBackup(database) {
		return "wait for it, or give it up with --without; see " + o.Command("status", o.Name)
	}

	namespace, name, _ := strings.Cut(standby.Restore.Standby.Source, "/")

	return "give it up with --without, or try again after this backup in the source's cluster: " +
		advice.For(namespace, name).BackUpDatabase(database.Name)
}

// lacksFirstBackup reports whether the standby has found no backup with which to begin the restore of a database.
func lacksFirstBackup(database v1alpha1.RestoredDatabase) bool {
	return database.State == string(backup.DatabaseWaiting) && database.Message != ""
}

// lacksDatabase reports whether it is certain that the standby does not have the database. The status may list only
// some of the databases, and then nothing is certain.
func lacksDatabase(standby backups.Server, database string) bool {
	isListComplete := len(standby.Restore.Databases) == int(standby.Restore.TotalDatabases)

	return isListComplete && !hasListedDatabase(standby, database)
}

func hasListedDatabase(standby backups.Server, database string) bool {
	return slices.Contains(listStandbyDatabases(standby), database)
}

// runForced opens the standby without its source, with the backups that the store has.
func (o *options) runForced(ctx context.Context, result *change.Result) error {
	const noClosure = "" // The source is not closed in a forced cutover.

	request, err := o.Submit(ctx, result, o.planForcedCutover(), "cutover", o.newRequest(noClosure, openStandby))
	if err != nil || request == nil {
		return err
	}

	result.Request = request
	result.RequestID = request.ID
	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("request %s sent", request.ID)

	return o.waitUntilOpen(ctx, result, progress, time.Time{})
}

// followEarlierCutover follows a cutover for which an earlier run has already opened the standby.
func (o *options) followEarlierCutover(ctx context.Context, result *change.Result) error {
	progress := o.StartProgress(result)
	defer progress.Stop()

	if o.Dry() || backups.Of(&o.Call).Restore.Phase == v1alpha1.ServerRestoreDone {
		result.Result = change.ResultAlreadySo
		result.Message = "the cutover of " + o.Name + " has already happened"
		progress.Done("%s", result.Message)

		return nil
	}

	return o.waitUntilOpen(ctx, result, progress, time.Time{})
}

// newRequest returns a cutover request for the standby. In a planned cutover, the source is closed to clients first,
// and closureID is the ID of that closure. It is "" in a forced cutover. With hold, the standby restores the source's
// last backups, but does not open yet.
func (o *options) newRequest(closureID string, hold bool) v1alpha1.Request {
	return v1alpha1.Request{
		Kind:          v1alpha1.RequestCutover,
		AllowDataLoss: o.allowDataLoss,
		Cutover: &v1alpha1.CutoverRequest{
			UID:           string(backups.Of(&o.Call).GetUID()),
			SourceContext: o.sourceContext,
			Closure:       closureID,
			Hold:          hold,
			Without:       o.abandonedDatabases,
		},
	}
}
