package backup

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// openArchive opens the archive that --store and the argument name, or else that of the server.
func (o *downloadOptions) openArchive(ctx context.Context) (*archive.Archive, store.Store, error) {
	if !o.access.Given() {
		return o.openArchiveOfServer(ctx)
	}

	_, opened, err := openStore(&o.access, o.Name)
	if err != nil {
		return nil, nil, err
	}

	source, err := archive.Open(ctx, opened, o.Name)
	if store.ReasonOf(err) == store.ReasonNotFound {
		err = cmp.Or(refuseServerName(ctx, opened, o.Name), o.explainUnknownArchive(err))
	}

	return source, opened, err
}

func (o *downloadOptions) openArchiveOfServer(ctx context.Context) (*archive.Archive, store.Store, error) {
	if err := o.LoadAny(ctx); err != nil {
		return nil, nil, o.explainUnknownServer(err)
	}

	if err := backups.CheckManaged(&o.Call); err != nil {
		return nil, nil, err
	}

	id := cmp.Or(o.request.Archive, backups.Of(&o.Call).Status.Archive)
	if id == "" {
		return nil, nil, exit.Errorf(exit.NotFound, o.Command("status", o.Name), "%s has no backups yet", o.Name)
	}

	source, opened, err := backups.OpenOwnArchive(ctx, &o.Call, id)
	if err == nil || ctx.Err() != nil {
		return source, opened, cmp.Or(ctx.Err(), err)
	}

	if store.ReasonOf(err) == store.ReasonNotFound {
		return nil, nil, o.explainUnknownArchive(err)
	}

	code := exit.Refused
	if exit.Of(backups.Explain(err)) == exit.Forbidden {
		code = exit.Forbidden
	}

	return nil, nil, exit.With(code, o.suggestOwnKeys(id),
		fmt.Errorf("cannot read the store of %s from here: %w", o.Name, err))
}

// suggestOwnKeys returns the hint for a store that the server's keys or address do not open from this machine.
func (o *downloadOptions) suggestOwnKeys(archiveID string) string {
	spec := o.ServerSpec().Backup.Effective().Store

	keys := "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	if spec.Azure != nil {
		keys = "AZURE_STORAGE_SAS_TOKEN"
	}

	return "on a machine that reaches the store, set your own " + keys + ", and run: " +
		backups.DownloadCommand(o.Factory.Program(), spec, archiveID, o.requestFlags()...)
}

// requestFlags returns the flags that say what to download, and where to.
func (o *downloadOptions) requestFlags() []string {
	args := []string{"--database", o.request.Database, "--to", o.to}
	if o.request.At != "" {
		args = append(args, "--at", o.request.At)
	} else if o.request.Backup != "" {
		args = append(args, "--backup", o.request.Backup)
	}

	if o.request.Replica != "" {
		args = append(args, "--replica", o.request.Replica)
	}

	return args
}

// planDownload chooses the backups for the request.
func (o *downloadOptions) planDownload(
	ctx context.Context,
	source *archive.Archive,
	moment backups.Time,
	progress *ui.Progress,
) (*download.Download, error) {
	plan, err := o.planRestore(ctx, source, moment)
	if err != nil {
		return nil, o.explainPlanError(ctx, source, o.explainReplicaError(err))
	}

	for _, problem := range plan.OtherProblems() {
		progress.Warn("%s", backups.Printable(problem.Error()))
	}

	if o.request.Backup != "" {
		o.warnOfNamesakes(ctx, source, progress)
	} else if moment.At.IsZero() && o.endsBeforeNewestBackup(plan) {
		return nil, exit.Errorf(
			exit.Refused,
			"to download it without the later commits, add --at "+backups.Exact(plan.Until.UTC()),
			"cannot download the latest state of %s: a backup after %s is missing or unusable; %s",
			backups.Printable(
				o.request.Database,
			),
			humanize.Exact(plan.Until),
			backups.Printable(plan.Shortfall.String()),
		)
	}

	planned := &download.Download{Request: o.request, Plan: plan.Restore}

	return planned, o.checkZone(moment, cmp.Or(planned.LastBackup().Zone, "UTC"), progress)
}

// endsBeforeNewestBackup reports whether a plan stops at a gap, and not just before an upload in progress.
func (o *downloadOptions) endsBeforeNewestBackup(plan archive.Plan) bool {
	// A manifest is written after its file.
	const manifestDelay = 5 * time.Minute

	return plan.Shortfall != nil && o.Factory.Clock().Now().Sub(plan.Shortfall.UploadedAt) > manifestDelay
}

func (o *downloadOptions) planRestore(
	ctx context.Context,
	source *archive.Archive,
	moment backups.Time,
) (archive.Plan, error) {
	if o.request.Backup == "" {
		request := archive.Request{Database: o.request.Database, At: moment.At, Server: o.request.Replica}

		plan, err := source.Plan(ctx, request)
		if err != nil {
			return plan, err
		}

		return plan, serverplan.CheckTermDocuments(ctx, source, moment.At, plan.Restore)
	}

	named, err := source.Named(ctx, o.request.Backup)
	if err != nil {
		return archive.Plan{}, err
	}

	return source.PlanNamed(ctx, named, o.request.Database)
}

// checkZone handles a time without an offset that means another moment on the server's clock. A person gets a warning,
// and a script an error, as with the verb restore.
func (o *downloadOptions) checkZone(moment backups.Time, serverZone string, progress *ui.Progress) error {
	inServerZone := moment.InOtherZone(serverZone)
	if inServerZone.IsZero() {
		return nil
	}

	if o.dryRun || o.Streams.CanPrompt() {
		progress.Warn("--at is read in your zone; for that time on the server's clock (%s), use --at %s",
			serverZone, backups.Exact(inServerZone))

		return nil
	}

	return exit.Errorf(exit.NotConfirmed,
		"in your zone: --at "+backups.Exact(moment.At)+"; in the server's: --at "+backups.Exact(inServerZone),
		"--at %q needs an offset without a terminal: your zone is %s, and the server's is %s",
		o.request.At, humanize.Zone(moment.At), serverZone)
}
