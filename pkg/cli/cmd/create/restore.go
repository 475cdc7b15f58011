package create

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// RestoreLines returns the lines of spec.restoreFrom, for the template.
func (o serverOptions) RestoreLines() ([]string, error) { return marshalToLines(o.RestoreFrom) }

func (o *options) printWarning(format string, args ...any) {
	fmt.Fprintf(o.streams.ErrOut, "%s %s\n", o.streams.Mark(iostreams.MarkWarn), fmt.Sprintf(format, args...))
}

// readRestoreFlags turns the --restore-* flags into spec.restoreFrom. With --recovery-key-file, it also reads the key
// and chooses the name of the Secret that will hold it.
func (o *options) readRestoreFlags() (err error) {
	settings := &o.settings

	settings.RestoreFrom, err = o.restoreFlags.Spec(settings.Name, o.factory.Clock().Now())
	if err != nil || settings.RestoreFrom == nil {
		return err
	}

	settings.IgnoredArchive = o.restoreFlags.IgnoredArchive
	if o.restoreFlags.KeyFile == "" {
		return nil
	}

	if o.recoveryKey, err = backups.ReadKeyFile(o.restoreFlags.KeyFile); err != nil {
		return err
	}

	// If the new server's own backups use a recovery key, they get this one, so that one key opens the old and the new
	// backups. Otherwise the key is stored under another name, for the restore only.
	secretName := v1alpha1.RecoverySecretName(settings.Name)
	if !cluster.HasRecoveryKey(settings.Backup) {
		secretName = restoreKeySecretName(settings.Name)
	}

	settings.RestoreFrom.RecoveryKeySecretRef = &v1alpha1.SecretReference{Name: secretName}
	if o.dryRun == "client" {
		o.printWarning("the manifest does not have the recovery key; before you apply it: %s",
			o.factory.Program().Kubectl("create secret generic %s -n %s --from-file=%s=FILE",
				secretName, settings.Namespace, v1alpha1.RecoveryKeyPrivate))
	}

	return nil
}

// restoreKeySecretName returns the name of the Secret for a recovery key that the new server needs only
// for its restore.
func restoreKeySecretName(server string) string { return server + "-restore-key" }

// checkRestore checks the store and the recovery key of a server that is created from backups, and shows the plan of
// its restore. It does nothing if there is no restore.
func (o *options) checkRestore(ctx context.Context, kube client.Reader) error {
	from := o.settings.RestoreFrom
	if from == nil {
		return nil
	}

	// checkBackup has already checked the store of the new server's own backups.
	backupStore := o.settings.Backup.Effective().Store
	if backups.URL(&from.Store) != backups.URL(backupStore) || !usesSameSecret(&from.Store, backupStore) {
		warnings, err := backups.CheckReferences(ctx, kube, o.factory.Program(), o.settings.Namespace, &from.Store)
		for _, warning := range warnings {
			o.printWarning("%s", warning)
		}

		if err != nil {
			return err
		}
	}

	if err := o.resolveKeySecret(ctx, kube); err != nil {
		return err
	}

	return o.showPlan(ctx, kube)
}

func usesSameSecret(a, b *v1alpha1.StoreSpec) bool {
	secretOfA, _ := a.References()
	secretOfB, _ := b.References()

	if secretOfA == nil || secretOfB == nil {
		return secretOfA == secretOfB
	}

	return *secretOfA == *secretOfB
}

// resolveKeySecret settles which Secret holds the recovery key for the restore. If the user has named a Secret, it
// reads the key from there into o.recoveryKey. If the key comes from a file, it tries two names, and chooses the first
// Secret that is missing or already has that key. No Secret is ever overwritten.
func (o *options) resolveKeySecret(ctx context.Context, kube client.Reader) error {
	ref := o.settings.RestoreFrom.RecoveryKeySecretRef
	if ref == nil {
		return nil
	}

	// Only a key from a file can reach the second name, if the first Secret has another key.
	for _, name := range []string{ref.Name, restoreKeySecretName(o.settings.Name)} {
		var secret corev1.Secret

		err := kube.Get(ctx, client.ObjectKey{Namespace: o.settings.Namespace, Name: name}, &secret)
		storedKey, parseErr := serverset.ParseKey(string(secret.Data[v1alpha1.RecoveryKeyPrivate]))
		ref.Name = name // This changes spec.restoreFrom of the new server.

		// o.recoveryKey is nil if the user has named a Secret, and is set if the key comes from a file.
		switch {
		case o.recoveryKey != nil && apierrors.IsNotFound(err):
			o.needsKeySecret = true
			return nil
		case o.recoveryKey == nil && apierrors.IsForbidden(err):
			o.printWarning("Secret %s is not checked: you are not allowed to read it", name)
			return nil
		case apierrors.IsNotFound(err):
			return exit.Errorf(exit.NotFound, "use --recovery-key-file", "there is no Secret %s in namespace %s",
				name, o.settings.Namespace)
		case err != nil:
			return fmt.Errorf("read Secret %s: %w", name, err)
		case o.recoveryKey == nil && parseErr != nil:
			return exit.Errorf(exit.Usage, "use --recovery-key-file", "cannot use the entry %s of Secret %s: %v",
				v1alpha1.RecoveryKeyPrivate, name, parseErr)
		case o.recoveryKey == nil || storedKey.Text() == o.recoveryKey.Text():
			o.recoveryKey = storedKey
			return nil
		}
	}

	return exit.Errorf(exit.Conflict,
		"if you do not need it: "+o.factory.Program().Kubectl("delete secret %s -n %s", ref.Name, o.settings.Namespace),
		"Secret %s has another recovery key", ref.Name)
}

// createKeySecret stores the key of --recovery-key-file in a new Secret, if none has it yet. It first creates the group
// or instance as a dry run, so that no Secret is left behind if the API server rejects that.
func (o *options) createKeySecret(ctx context.Context, kube client.Client, server client.Object) error {
	if !o.needsKeySecret || o.dryRun != "" {
		return nil
	}

	dryRunCopy, _ := server.DeepCopyObject().(client.Object)
	if err := kube.Create(ctx, dryRunCopy, client.FieldValidation("Strict"), client.DryRunAll); err != nil {
		return explainAPIError(err, o.factory.Program(), o.settings.Name)
	}

	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:   o.settings.Namespace,
			Name:        o.settings.RestoreFrom.RecoveryKeySecretRef.Name,
			Annotations: map[string]string{v1alpha1.AnnotationRecoveryKeySaved: "true"},
		},
		Data: map[string][]byte{v1alpha1.RecoveryKeyPrivate: []byte(o.recoveryKey.Text())},
	}
	if err := kube.Create(ctx, secret, client.FieldOwner("kubectl-mssql")); err != nil {
		return fmt.Errorf("cannot store the recovery key in Secret %s: %w", secret.Name, err)
	}

	fmt.Fprintf(o.streams.Out, "secret/%s created\n", secret.Name)

	return nil
}

// reusesRecoveryKey reports whether the new server's backups use the recovery key that the user already has.
func (o *options) reusesRecoveryKey() bool {
	from := o.settings.RestoreFrom

	return from != nil &&
		from.RecoveryKeySecretRef != nil &&
		from.RecoveryKeySecretRef.Name == v1alpha1.RecoverySecretName(o.settings.Name)
}

// describeRestoreProgress returns a line of progress while a restore is unfinished, and otherwise "". It returns an
// error for a restore that needs the user.
func (o *options) describeRestoreProgress(restore *v1alpha1.ServerRestoreStatus) (step string, err error) {
	name := o.settings.Name
	program := o.factory.Program()

	switch {
	case restore == nil, restore.Reason == v1alpha1.ReasonNothingToRestore:
		return "", nil
	case restore.Reason == v1alpha1.ReasonArchiveInUse: // That ends by itself if the earlier server is lost.
		return restore.Message, nil
	case restore.Phase == v1alpha1.ServerRestoreSkipped:
		return "", exit.Errorf(exit.Conflict,
			"it starts with the data that it has; to restore all the same, choose another name, "+
				"or delete it and its PVCs if you do not need that data",
			"nothing is restored: %s", restore.Message)
	case restore.Reason == v1alpha1.ReasonStandby: // A standby never finishes its restore.
		return "", nil
	case restore.Reason != v1alpha1.ReasonRestoringServer && restore.Reason != v1alpha1.ReasonServerRestored:
		return "", exit.Errorf(exit.Refused,
			"the operator keeps checking; to watch: "+program.Command("status", name, "-w"),
			"%s is not restored: %s", name, restore.Message)
	case restore.Phase == v1alpha1.ServerRestoreRunning:
		return strings.Join(append([]string{backups.RestoreProgress(restore)}, activitiesOf(restore)...), " · "), nil
	case restore.Phase == v1alpha1.ServerRestoreJoining && !o.isInstance:
		return "the data is back; the databases are joining the group", nil
	}

	return "", nil
}

// activitiesOf returns what the running restores of databases do, such as trying a store again that refuses them.
func activitiesOf(restore *v1alpha1.ServerRestoreStatus) (activities []string) {
	for _, database := range restore.Databases {
		if database.State == string(backup.DatabaseRestoring) && database.Message != "" {
			activities = append(activities, backups.Printable(database.Message))
		}
	}

	return slices.Compact(activities)
}

// reportRestored says what a finished restore has brought back.
func (o *options) reportRestored(progress *change.Progress, restore *v1alpha1.ServerRestoreStatus) {
	progress.Done("restored %s from archive %s to %s",
		humanize.Count(int(restore.RestoredDatabases), "database"), restore.Archive,
		backups.RestoredTo(restore, o.factory.Clock().Now()))

	for _, note := range o.takeNewNotes(restore.Notes) {
		progress.Warn("%s", backups.Printable(note))
	}
}

// takeNewNotes returns the notes that were not printed yet, and marks them as printed. The result of a restore repeats
// the notes of its plan.
func (o *options) takeNewNotes(notes []string) []string {
	shown := len(o.shownNotes)

	for _, note := range notes {
		if !slices.Contains(o.shownNotes, note) {
			o.shownNotes = append(o.shownNotes, note)
		}
	}

	return o.shownNotes[shown:]
}
