package database

import (
	"context"
	"fmt"
	"slices"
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

func findByDatabaseName(all []v1alpha1.SQLServerDatabase, name string) *v1alpha1.SQLServerDatabase {
	if i := slices.IndexFunc(all, func(d v1alpha1.SQLServerDatabase) bool {
		return strings.EqualFold(d.DatabaseName(), name)
	}); i >= 0 {
		return &all[i]
	}

	return nil
}

// importPhase returns the phase of the import that an object asks for, or "" if it asks for none.
func importPhase(d *v1alpha1.SQLServerDatabase) v1alpha1.RestorePhase {
	switch {
	case d.Spec.ImportFrom == nil:
		return ""
	case d.ImportAsked():
		return v1alpha1.RestoreRunning
	}

	return d.Status.Restore.Phase
}

// isDisposable reports whether deleting an object loses nothing that a person has written, and drops no database.
func isDisposable(d *v1alpha1.SQLServerDatabase) bool {
	return metav1.HasAnnotation(d.ObjectMeta, v1alpha1.AnnotationImportReason) &&
		d.Spec.DeletionPolicy != v1alpha1.DeletionDelete
}

// declareDatabase shows the plan, and creates the object for a database or takes the one that waits for this import. It
// returns nil after a dry run. before runs when the plan is accepted.
func (im *importer) declareDatabase(
	ctx context.Context,
	name string,
	p *change.Plan,
	before func() error,
) (*v1alpha1.SQLServerDatabase, error) {
	seen := findByDatabaseName(im.objects, name)

	want, err := im.desiredObject(ctx, seen, name)
	if err != nil {
		return nil, err
	}

	return im.applyObject(ctx, p, seen, want, before)
}

// applyObject is the part of declare that follows the choice of the object. seen is nil if the database has none.
func (im *importer) applyObject(
	ctx context.Context, p *change.Plan, seen, want *v1alpha1.SQLServerDatabase, before func() error,
) (_ *v1alpha1.SQLServerDatabase, err error) {
	var addsCertificates bool
	if want.UID != "" {
		addsCertificates, err = im.planMoreCertificates(p, seen, want)
		if err != nil {
			return nil, err
		}
	}

	replaced := seen != nil && want.UID == ""
	if im.recordInResult(want); want.UID == "" {
		p.Detail("object", "%s is created, of the kind SQLServerDatabase", want.Name)
	} else {
		p.Detail("object", "%s declares it", want.Name)
	}

	im.progress.Stop()
	im.result.Plan = p.Lines

	applied, err := im.Apply(im.result, p, "", func() error {
		if replaced && !im.Dry() {
			if err := removeObject(ctx, &im.Call, im.progress, seen); err != nil {
				return err
			}
		}

		switch err := before(); {
		case err != nil, replaced && im.Dry():
			return err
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

// desiredObject returns the object as it must be. It has no UID if it must be created, which may be in the place
// of a failed one.
func (im *importer) desiredObject(
	ctx context.Context,
	seen *v1alpha1.SQLServerDatabase,
	name string,
) (*v1alpha1.SQLServerDatabase, error) {
	d := &v1alpha1.SQLServerDatabase{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:   im.Namespace,
			Annotations: map[string]string{v1alpha1.AnnotationImportReason: im.Reason},
		},
		Spec: v1alpha1.SQLServerDatabaseSpec{ServerRef: v1alpha1.ServerReference{Name: im.Name}, ImportFrom: &im.from},
	}
	if im.from.TrustNames {
		d.Annotations[v1alpha1.AnnotationTrustNames] = "true"
	}

	var err error
	switch printed := backups.Printable(name); {
	case seen == nil:
		d.Name, d.Spec.Name, err = declared.NewName(ctx, &im.Call, &v1alpha1.SQLServerDatabaseList{}, name)
	case seen.DeletionTimestamp != nil:
		err = exit.Errorf(exit.Conflict, "run the command again when it is gone",
			"cannot import %s: its object %s is being deleted", printed, seen.Name)
	case importPhase(seen) == v1alpha1.RestoreFailed && isDisposable(seen):
		d.Name = seen.Name
		d.Spec.Name = name
	case im.isSameImport(seen):
		d = seen.DeepCopy()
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
		metav1.SetMetaDataAnnotation(&d.ObjectMeta, annotationUpload, im.uploader.sender.ID)
	}

	return d, err
}

// isSameImport reports whether an object has the import that this call asks for.
func (im *importer) isSameImport(d *v1alpha1.SQLServerDatabase) bool {
	switch phase, has := importPhase(d), d.Spec.ImportFrom; {
	case phase != v1alpha1.RestoreRunning && phase != v1alpha1.RestoreDone,
		im.from.EnableBroker && !has.EnableBroker,
		im.uploader == nil && im.from.ReadAll && !has.ReadAll:
		return false
	case phase == v1alpha1.RestoreDone && len(im.secretsMissingIn(has)) > 0:
		return false
	case im.uploader == nil:
		// Certificates can be added, so they do not tell imports apart.
		asked := im.from
		asked.CertificateSecretRef = has.CertificateSecretRef

		return has.Same(&asked)
	default:
		// An object from Git names the database and the certificate itself. One that has got other files
		// never takes these.
		return has.Upload != nil && awaitsFiles(d) && d.Annotations[annotationUpload] == "" &&
			(im.from.Database == "" || im.from.Database == has.Database)
	}
}

// createObject tries the object first. An older CRD drops importFrom, and its operator then creates an empty database.
func (im *importer) createObject(ctx context.Context, d *v1alpha1.SQLServerDatabase) error {
	trial := d.DeepCopy()
	if im.Client.Create(ctx, trial, client.DryRunAll) == nil && trial.Spec.ImportFrom == nil {
		return exit.Errorf(exit.Incompatible, im.Factory.Program().Elsewhere("upgrade"),
			"the operator in this cluster is older, and cannot import databases")
	}

	if from := trial.Spec.ImportFrom; im.from.EnableBroker && from != nil && !from.EnableBroker {
		return exit.Errorf(exit.Incompatible, im.Factory.Program().Elsewhere("upgrade"),
			"the operator in this cluster is older, and does not know --enable-broker")
	}

	if err := im.checkSecretsAreKept(trial.Spec.ImportFrom); err != nil {
		return err
	}

	im.created = true

	err := im.Create(ctx, d)
	if exit.Of(err) == exit.Conflict {
		return exit.Errorf(exit.Conflict, "run the command again",
			"cannot create the object %s: another command has just created it", d.Name)
	}

	return err
}

// removeObject deletes an object, and waits until the operator has removed what its import has left on the server.
func removeObject(ctx context.Context, c *change.Call, t *change.Progress, d *v1alpha1.SQLServerDatabase) error {
	err := c.Client.Delete(ctx, d, client.Preconditions{UID: &d.UID})
	if err == nil {
		err = change.FollowObject(ctx, c, t, d, func(*v1alpha1.SQLServerDatabase) (bool, error) {
			t.Step("waiting for the operator to remove the object %s and its files", d.Name)
			return false, nil
		})
	}

	if err == nil || exit.Of(err) == exit.NotFound {
		return nil
	}

	return fmt.Errorf("delete the object %s: %w", d.Name, err)
}
