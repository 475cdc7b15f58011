package database

import (
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

const (
	// annotationUpload holds the ID of the upload, by which the same command finds its import again.
	annotationUpload = v1alpha1.Group + "/import-upload"
	// cleanupTimeout bounds the removal of what a failed import has left.
	cleanupTimeout = 30 * time.Second
)

// findByDatabaseName returns the object of the database with that name in any case, or nil.
func findByDatabaseName(objects []v1alpha1.SQLServerDatabase, name string) *v1alpha1.SQLServerDatabase {
	for i := range objects {
		if strings.EqualFold(objects[i].DatabaseName(), name) {
			return &objects[i]
		}
	}

	return nil
}

// isImportRunningOrDone reports whether an object has an import that is running or has succeeded.
func isImportRunningOrDone(object *v1alpha1.SQLServerDatabase) bool {
	phase := importPhase(object)
	return phase == v1alpha1.RestoreRunning || phase == v1alpha1.RestoreDone
}

// importPhase returns the phase of an object's import, or "" if it has none. An import that the operator has not
// started yet counts as running.
func importPhase(object *v1alpha1.SQLServerDatabase) v1alpha1.RestorePhase {
	switch {
	case object.Spec.ImportFrom == nil:
		return ""
	case object.ImportAsked():
		return v1alpha1.RestoreRunning
	}

	return object.Status.Restore.Phase
}

// isDisposable reports whether the plugin may delete an object by itself: this command has created it, so that no work
// of the user is lost, and its deletion drops no database.
func isDisposable(object *v1alpha1.SQLServerDatabase) bool {
	return metav1.HasAnnotation(object.ObjectMeta, v1alpha1.AnnotationImportReason) &&
		object.Spec.DeletionPolicy != v1alpha1.DeletionDelete
}

// declareDatabase shows the plan, and creates the database's object or reuses the one that waits for this import. It
// returns nil after a dry run. beforeWrite runs once the plan is accepted.
func (im *importer) declareDatabase(
	ctx context.Context,
	name string,
	plan *change.Plan,
	beforeWrite func() error,
) (*v1alpha1.SQLServerDatabase, error) {
	seen := findByDatabaseName(im.objects, name)

	want, err := im.desiredObject(ctx, seen, name)
	if err != nil {
		return nil, err
	}

	return im.applyObject(ctx, plan, seen, want, beforeWrite)
}

// applyObject shows the plan and, once it is accepted, calls beforeWrite and writes want. seen is the
// database's present object, or nil. If want has no UID, it is created, and seen is deleted first.
// applyObject returns nil if nothing was applied.
func (im *importer) applyObject(
	ctx context.Context, plan *change.Plan, seen, want *v1alpha1.SQLServerDatabase, beforeWrite func() error,
) (_ *v1alpha1.SQLServerDatabase, err error) {
	var addsCertificates bool
	if want.UID != "" {
		addsCertificates, err = im.planMoreCertificates(plan, seen, want)
		if err != nil {
			return nil, err
		}
	}

	replacesFailed := seen != nil && want.UID == ""
	im.recordInResult(want)

	if want.UID == "" {
		plan.Detail("object", "%s is created, of the kind SQLServerDatabase", want.Name)
	} else {
		plan.Detail("object", "%s declares it", want.Name)
	}

	im.progress.Stop()
	im.result.Plan = plan.Lines

	applied, err := im.Apply(im.result, plan, "", func() error {
		if replacesFailed && !im.Dry() {
			if err := removeObject(ctx, &im.Call, im.progress, seen); err != nil {
				return err
			}
		}

		if err := beforeWrite(); err != nil {
			return err
		}

		switch {
		case replacesFailed && im.Dry():
			// A dry run has not deleted the failed object, so its name is still taken.
			return nil
		case want.UID == "":
			return im.createObject(ctx, want)
		case addsCertificates, want.Annotations[annotationUpload] != seen.Annotations[annotationUpload]:
			if err := im.PatchObject(ctx, want, seen); err != nil {
				return err
			}

			return im.checkSecretsAreKept(want.Spec.ImportFrom)
		}

		return nil
	})
	if !applied {
		return nil, err
	}

	return want, nil
}

// desiredObject returns the database's object as it must be. The result has no UID if it must be created, which may be
// in the place of a failed import's object. seen is the present object, or nil.
func (im *importer) desiredObject(
	ctx context.Context,
	seen *v1alpha1.SQLServerDatabase,
	name string,
) (*v1alpha1.SQLServerDatabase, error) {
	want := &v1alpha1.SQLServerDatabase{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:   im.Namespace,
			Annotations: map[string]string{v1alpha1.AnnotationImportReason: im.Reason},
		},
		Spec: v1alpha1.SQLServerDatabaseSpec{ServerRef: v1alpha1.ServerReference{Name: im.Name}, ImportFrom: &im.from},
	}
	if im.from.TrustNames {
		want.Annotations[v1alpha1.AnnotationTrustNames] = "true"
	}

	var err error

	printed := backups.Printable(name)

	switch {
	case seen == nil:
		want.Name, want.Spec.Name, err = declared.NewName(ctx, &im.Call, &v1alpha1.SQLServerDatabaseList{}, name)
	case seen.DeletionTimestamp != nil:
		err = exit.Errorf(exit.Conflict, "run the command again when it is gone",
			"cannot import %s: its object %s is being deleted", printed, seen.Name)
	case importPhase(seen) == v1alpha1.RestoreFailed && isDisposable(seen):
		want.Name = seen.Name
		want.Spec.Name = name
	case im.isSameImport(seen):
		want = seen.DeepCopy()
	case importPhase(seen) == v1alpha1.RestoreRunning, importPhase(seen) == v1alpha1.RestoreFailed:
		err = exit.Errorf(exit.Conflict,
			"use --new-name, or cancel that one: "+im.Command("database cancel", im.Name, name),
			"cannot import %s: its object %s has another import, of other files or with other flags",
			printed, seen.Name)
	default:
		err = exit.Errorf(exit.Refused, "choose another name with --new-name",
			"cannot import %s: %s has a database of that name, and an import never replaces one", printed, im.Name)
	}

	if im.uploader != nil {
		metav1.SetMetaDataAnnotation(&want.ObjectMeta, annotationUpload, im.uploader.sender.ID)
	}

	return want, err
}

// isSameImport reports whether an object has the import that this call asks for, so that the call can continue it.
func (im *importer) isSameImport(object *v1alpha1.SQLServerDatabase) bool {
	existing := object.Spec.ImportFrom
	isFromSource := im.uploader == nil

	switch {
	case !isImportRunningOrDone(object),
		im.from.EnableBroker && !existing.EnableBroker,
		isFromSource && im.from.ReadAll && !existing.ReadAll:
		return false
	case importPhase(object) == v1alpha1.RestoreDone && len(im.secretsMissingIn(existing)) > 0:
		return false
	case isFromSource:
		// Certificates can be added to a running import, so they do not tell imports apart.
		asked := im.from
		asked.CertificateSecretRef = existing.CertificateSecretRef

		return existing.Same(&asked)
	default:
		// An object from Git names the database and the certificate itself, and waits for files. An object that has
		// received other files never takes those of this call.
		waitsForAnyFiles := existing.Upload != nil && awaitsFiles(object) && object.Annotations[annotationUpload] == ""

		return waitsForAnyFiles && (im.from.Database == "" || im.from.Database == existing.Database)
	}
}

// createObject creates the object, after a dry run has shown that the API server keeps its fields. An older CRD drops
// importFrom, and its operator would then create an empty database.
func (im *importer) createObject(ctx context.Context, object *v1alpha1.SQLServerDatabase) error {
	trial := object.DeepCopy()
	if im.Client.Create(ctx, trial, client.DryRunAll) == nil && trial.Spec.ImportFrom == nil {
		return exit.Errorf(exit.Incompatible, im.Factory.Program().CommandWithoutNamespace("upgrade"),
			"the operator in this cluster is older, and cannot import databases")
	}

	if from := trial.Spec.ImportFrom; im.from.EnableBroker && from != nil && !from.EnableBroker {
		return exit.Errorf(exit.Incompatible, im.Factory.Program().CommandWithoutNamespace("upgrade"),
			"the operator in this cluster is older, and does not know --enable-broker")
	}

	if err := im.checkSecretsAreKept(trial.Spec.ImportFrom); err != nil {
		return err
	}

	im.created = true

	err := im.Create(ctx, object)
	if exit.Of(err) == exit.Conflict {
		return exit.Errorf(exit.Conflict, "run the command again",
			"cannot create the object %s: another command has just created it", object.Name)
	}

	return err
}

// removeObject deletes an object, and waits until the operator has removed what its import has left on the server.
func removeObject(
	ctx context.Context,
	call *change.Call,
	progress *change.Progress,
	object *v1alpha1.SQLServerDatabase,
) error {
	err := call.Client.Delete(ctx, object, client.Preconditions{UID: &object.UID})
	if err == nil {
		err = change.FollowObject(ctx, call, progress, object, func(*v1alpha1.SQLServerDatabase) (bool, error) {
			progress.Step("waiting for the operator to remove the object %s and its files", object.Name)
			return false, nil
		})
	}

	if err == nil || exit.Of(err) == exit.NotFound {
		return nil
	}

	return fmt.Errorf("delete the object %s: %w", object.Name, err)
}
