package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxNamedFiles bounds the files that a message names.
const maxNamedFiles = 10

// importFromFiles imports files of this machine. If an earlier run has started the import of the same files, it
// continues that import.
func (im *importer) importFromFiles(ctx context.Context) error {
	files, err := im.chooseFiles(ctx)
	if err != nil {
		return err
	}

	if im.toMoment, err = findDownloadToMoment(files); err != nil {
		return err
	}

	if im.toMoment != nil {
		im.from.Upload.StopAt = im.toMoment.StopAt()
	}

	if err := im.loadAndCheck(ctx); err != nil {
		return err
	}

	if im.Group != nil && im.Group.Status.PrimaryReplica == "" {
		return exit.Errorf(exit.Refused, im.Command("status", im.Name), "cannot import into %s: it has no primary now",
			im.Name)
	}

	id := im.uploadID(files)
	if im.uploader, err = newUploader(&im.Call, im.progress, upload.NewSender(id, files)); err != nil {
		return err
	}

	// Look for an import that an earlier run has started with the same files.
	i := slices.IndexFunc(im.objects, func(object v1alpha1.SQLServerDatabase) bool {
		return object.Annotations[annotationUpload] == id &&
			object.DeletionTimestamp == nil &&
			isImportRunningOrDone(&object)
	})
	if i >= 0 {
		return im.resumeImport(ctx, &im.objects[i])
	}

	object, err := im.startImport(ctx)
	if object != nil {
		return im.followImport(ctx, object)
	}

	// No import has started, so the files are removed from the pod. They stay for the next run if the user has
	// interrupted the command, or if this is a dry run and an earlier command has sent them.
	keepsFiles := ctx.Err() != nil || (im.Dry() && im.foundEarlierUpload)
	if !keepsFiles && im.uploader.hasReachedPod() {
		im.uploader.removeUpload(ctx)
	}

	return err
}

// chooseFiles returns the files to send. It refuses files that are certainly not backups, without asking the cluster.
func (im *importer) chooseFiles(ctx context.Context) ([]upload.Local, error) {
	if err := im.checkDownloads(ctx); err != nil {
		return nil, err
	}

	choice, err := upload.Choose(im.paths)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, exit.With(exit.NotFound, "files are read from this machine; for an object store, use --source", err)
	case err != nil:
		return nil, exit.With(exit.Usage, "", err)
	case len(choice.Damaged) > 0:
		return nil, exit.Errorf(exit.Refused, "", "%s", joinLines(humanize.First(choice.Damaged, maxNamedFiles)...))
	case len(choice.Files) == 0 && len(choice.LeftOut) == 0:
		return nil, exit.Errorf(exit.NotFound, "", "there are no files in %s", joinLines(strings.Join(im.paths, ", ")))
	case len(choice.Files) == 0:
		return nil, exit.Errorf(exit.Refused, "", "%s", joinLines(humanize.First(choice.LeftOut, maxNamedFiles)...))
	}

	for _, text := range humanize.First(im.withoutFilesOfDownloads(choice.LeftOut), maxNamedFiles) {
		im.progress.Warn("left out: %s", backups.Printable(text))
	}

	return choice.Files, nil
}

// resumeImport continues the import that an earlier run of this command has started.
func (im *importer) resumeImport(ctx context.Context, object *v1alpha1.SQLServerDatabase) error {
	// The user has repeated the command with more certificates. applyObject adds them to the object.
	if importPhase(object) == v1alpha1.RestoreRunning && len(im.secretsMissingIn(object.Spec.ImportFrom)) > 0 {
		changed, err := im.applyObject(ctx, im.newPlan(object.DatabaseName()), object, object.DeepCopy(), func() error {
			return nil
		})
		if changed == nil {
			return err
		}

		return im.followImport(ctx, changed)
	}

	if !im.Dry() {
		return im.followImport(ctx, object)
	}

	im.recordInResult(object)
	plan := im.newPlan(object.DatabaseName())
	plan.Add("object", "%s has the import of these files already; the command follows it, and sends what is missing",
		object.Name)
	im.ShowDryRun(plan, im.result, "")

	return nil
}

// checkFiles has SQL Server read the headers of the backup files, and returns the restore plan. It first sends only the
// beginning of each file, and sends the whole files if that is not enough.
func (im *importer) checkFiles(ctx context.Context) (backup.RestorePlan, error) {
	im.progress.Step("checking the files on %s", im.uploader.pod)
	err := im.uploader.sendHeads(ctx)
	im.foundEarlierUpload = im.uploader.sender.Found.Load() > 0

	if err != nil {
		return backup.RestorePlan{}, err
	}

	plan, err := im.fetchRestorePlan(ctx)
	if err != nil {
		return plan, err
	}

	headersAreConclusive := plan.Database != "" || len(plan.Obstacles) > 0
	// A real import can start without the headers if a flag gives the database its name.
	canStartWithoutHeaders := !im.Dry() && (im.newName != "" || im.from.Database != "")

	if headersAreConclusive || canStartWithoutHeaders {
		return plan, nil
	}

	im.progress.Warn("SQL Server needs the whole files to read their headers, so they are sent before the plan")

	switch primaryChanged, err := im.uploader.sendAll(ctx); {
	case err != nil:
		return plan, err
	case primaryChanged:
		// Start over, because the request for a plan also tells the new primary's instance manager of the upload.
		return im.checkFiles(ctx)
	}

	return im.fetchRestorePlan(ctx)
}

// startImport checks the files, and creates the database's object. It returns nil after a dry run.
func (im *importer) startImport(ctx context.Context) (*v1alpha1.SQLServerDatabase, error) {
	plan, err := im.checkFiles(ctx)
	if err != nil {
		return nil, err
	}

	name := cmp.Or(im.newName, plan.Database, foreign.DatabaseNameIn(im.from.Database))

	im.request.Plan = &plan
	im.result.Target = name
	if err := im.refuseObstacles(plan, findByDatabaseName(im.objects, name)); err != nil {
		return nil, err
	}

	if name == "" {
		return nil, exit.Errorf(exit.Usage, "add --database with its name on the source",
			"cannot read the name of the database: the backup is encrypted, and the certificate is installed only "+
				"when the import starts")
	}

	return im.declareDatabase(ctx, name, im.planFileImport(plan, name), func() error { return nil })
}

// fetchRestorePlan asks the instance manager how it would restore the files that it has received so far.
func (im *importer) fetchRestorePlan(ctx context.Context) (backup.RestorePlan, error) {
	managers, err := backups.Managers(&im.Call)
	if err != nil {
		return backup.RestorePlan{}, err
	}

	plan, err := managers.ImportPlan(ctx, im.Namespace, im.uploader.pod, upload.PlanQuery{
		ID:       im.uploader.sender.ID,
		Name:     im.newName,
		Database: im.from.Database,
	})
	if errors.Is(err, cluster.ErrManagersForbidden) {
		return plan, exit.With(exit.Forbidden, "ask an administrator for get on pods/proxy in namespace "+im.Namespace,
			err)
	} else if err != nil {
		return plan, exit.With(cmp.Or(exit.Of(ctx.Err()), exit.Unexpected),
			"run the same command again; if the server is not ready: "+im.Command("status", im.Name),
			fmt.Errorf("cannot check the files on %s: %w", im.uploader.pod, err))
	}

	return plan, nil
}

// refuseObstacles returns one error that names all obstacles in a restore plan, with remedies in terms of this
// command's flags. It returns nil if nothing blocks the import. existing is the database's SQLServerDatabase, or nil.
func (im *importer) refuseObstacles(plan backup.RestorePlan, existing *v1alpha1.SQLServerDatabase) error {
	var messages, hints []string
	for _, obstacle := range plan.Obstacles {
		switch {
		// The operator installs the certificate when the import starts.
		case obstacle.Reason == backup.ObstacleCertificate && im.mayHaveCertificate(obstacle, existing):
			continue
		case obstacle.Reason == backup.ObstacleCertificate:
			obstacle.Remedy = "put each certificate into a Secret of its own, and add --certificate-secret for each"
		case obstacle.Reason == backup.ObstacleName && existing != nil: // desiredObject gives a more exact error.
			continue
		case obstacle.Reason == backup.ObstacleName:
			obstacle.Remedy = "an import never replaces a database; choose another name with --new-name\n" +
				"to refresh that database, first see how to drop it: " +
				im.Command("database drop", im.Name, "DATABASE")
		}

		im.result.Reason = cmp.Or(im.result.Reason, string(obstacle.Reason))
		messages = append(messages, obstacle.Message)
		hints = append(hints, replaceFieldsWithFlags(obstacle.Remedy))
	}

	if len(messages) == 0 {
		return nil
	}

	return exit.Errorf(exit.Refused, joinLines(slices.Compact(hints)...), "%s", joinLines(messages...))
}

// replaceFieldsWithFlags replaces the fields that a message of the operator names with the flags of this command.
func replaceFieldsWithFlags(message string) string {
	return strings.NewReplacer(
		"spec.importFrom.database", "--database",
		"importFrom.database", "--database",
		"importFrom.path", "--path",
		"importFrom.certificateSecretRef", "--certificate-secret",
		"importFrom.additionalCertificateSecretRefs", "--certificate-secret",
	).Replace(message)
}

// planFileImport turns the instance manager's restore plan into the plan that the user confirms.
func (im *importer) planFileImport(restorePlan backup.RestorePlan, name string) *change.Plan {
	plan := im.newPlan(name)
	sender := im.uploader.sender
	report := cmp.Or(restorePlan.Import, &backup.ImportReport{})
	plan.Add("files", "%s with %s, sent to %s and deleted there afterwards",
		humanize.Count(len(sender.Files), "file"), humanize.Size(sender.Bytes()), restorePlan.Replica)

	// Import is nil until SQL Server has read the headers. An obstacle that the caller has let pass is taken for a
	// certificate that is not installed yet.
	if restorePlan.Import == nil && len(restorePlan.Obstacles) == 0 {
		plan.Add("checks", "SQL Server reads the headers once the whole files are sent")
	} else if restorePlan.Import == nil {
		plan.Add("checks",
			"the headers are encrypted; SQL Server reads them once the certificate is installed and the files are sent")
	} else {
		plan.Add("from", "%s", backups.Printable(fmt.Sprintf(
			"database %s of %s; the newest backup that the headers show was finished at %s by its clock",
			restorePlan.Database, report.Server, report.Last.Finished,
		)))
		plan.Detail("space", "%s for the database on %s, which has %s free",
			humanize.Size(restorePlan.DatabaseBytes), restorePlan.Replica, humanize.Size(restorePlan.FreeBytes))
	}

	for _, text := range report.LeftOut {
		plan.Add("left out", "%s", backups.Printable(text))
	}

	for _, text := range restorePlan.Notes {
		plan.Add("note", "%s", backups.Printable(text))
	}

	im.addOutcomeToPlan(plan, name)

	return plan
}
