package create

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxKeyBytes bounds the file of a recovery key.
const maxKeyBytes = 64 << 10

// RestoreLines returns the lines of spec.restoreFrom, for the template.
func (o serverOptions) RestoreLines() ([]string, error) { return marshalToLines(o.RestoreFrom) }

func (o *options) printWarning(format string, args ...any) {
	fmt.Fprintf(o.streams.ErrOut, "%s %s\n", o.streams.Mark(iostreams.MarkWarn), fmt.Sprintf(format, args...))
}

// readRestoreFlags fills in spec.restoreFrom, and reads the key file.
func (o *options) readRestoreFlags() (err error) {
	g := &o.group
	if g.RestoreFrom, err = o.restore.Spec(g.Name, o.factory.Clock().Now()); err != nil || g.RestoreFrom == nil {
		return err
	}

	g.IgnoredArchive = o.restore.IgnoredArchive
	if o.restore.KeyFile == "" {
		return nil
	}

	if o.key, err = readKey(o.restore.KeyFile); err != nil {
		return exit.With(exit.Usage, "name the file to which you saved the output of backup key",
			fmt.Errorf("cannot use --recovery-key-file: %w", err))
	}

	// The new server continues with this key, so that one key opens its old and its new backups.
	name := v1alpha1.RecoverySecretName(g.Name)
	if !cluster.HasRecoveryKey(g.Backup) {
		name = restoreKeySecretName(g.Name)
	}

	g.RestoreFrom.RecoveryKeySecretRef = &v1alpha1.SecretReference{Name: name}
	if o.dryRun == "client" {
		o.printWarning("the manifest does not have the recovery key; before you apply it: %s",
			o.factory.Program().Kubectl("create secret generic %s -n %s --from-file=%s=FILE",
				name, g.Namespace, v1alpha1.RecoveryKeyPrivate))
	}

	return nil
}

func restoreKeySecretName(server string) string { return server + "-restore-key" }

// readKey returns errors without the file's name, in case a user has passed the key in its place.
func readKey(file string) (serverset.Key, error) {
	f, err := os.Open(file) //nolint:gosec // the user names it
	var data []byte
	if err == nil {
		defer func() { _ = f.Close() }()
		data, err = io.ReadAll(io.LimitReader(f, maxKeyBytes))
	}

	if path, ok := errors.AsType[*os.PathError](err); ok {
		return nil, path.Err
	}

	return serverset.ParseKey(string(data))
}

// checkRestore refuses a restore that cannot begin, and shows its plan.
func (o *options) checkRestore(ctx context.Context, c client.Reader) error {
	from := o.group.RestoreFrom
	if from == nil {
		return nil
	}

	if backups.URL(&from.Store) != backups.URL(o.group.Backup.Effective().Store) ||
		!usesSameSecret(&from.Store, o.group.Backup.Effective().Store) {
		warnings, err := backups.CheckReferences(ctx, c, o.factory.Program(), o.group.Namespace, &from.Store)
		for _, w := range warnings {
			o.printWarning("%s", w)
		}

		if err != nil {
			return err
		}
	}

	if err := o.findKeySecret(ctx, c); err != nil {
		return err
	}

	return o.showPlan(ctx, c)
}

func usesSameSecret(a, b *v1alpha1.StoreSpec) bool {
	one, _ := a.References()
	two, _ := b.References()

	return one == two || (one != nil && two != nil && *one == *two)
}

// findKeySecret reads the Secret that a user has named, or chooses one for the key of a file. No Secret
// is ever overwritten.
func (o *options) findKeySecret(ctx context.Context, c client.Reader) error {
	ref := o.group.RestoreFrom.RecoveryKeySecretRef
	if ref == nil {
		return nil
	}

	for _, name := range []string{ref.Name, restoreKeySecretName(o.group.Name)} {
		var secret corev1.Secret

		err := c.Get(ctx, client.ObjectKey{Namespace: o.group.Namespace, Name: name}, &secret)
		has, bad := serverset.ParseKey(string(secret.Data[v1alpha1.RecoveryKeyPrivate]))
		switch ref.Name = name; {
		case o.key != nil && apierrors.IsNotFound(err):
			o.createKey = true
			return nil
		case o.key == nil && apierrors.IsForbidden(err):
			o.printWarning("Secret %s is not checked: you are not allowed to read it", name)
			return nil
		case apierrors.IsNotFound(err):
			return exit.Errorf(exit.NotFound, "use --recovery-key-file", "there is no Secret %s in namespace %s",
				name, o.group.Namespace)
		case err != nil:
			return fmt.Errorf("read Secret %s: %w", name, err)
		case o.key == nil && bad != nil:
			return exit.Errorf(exit.Usage, "use --recovery-key-file", "cannot use the entry %s of Secret %s: %v",
				v1alpha1.RecoveryKeyPrivate, name, bad)
		case o.key == nil || has.Text() == o.key.Text():
			o.key = has
			return nil
		}
	}

	return exit.Errorf(exit.Conflict,
		"if you do not need it: "+o.factory.Program().Kubectl("delete secret %s -n %s", ref.Name, o.group.Namespace),
		"Secret %s has another recovery key", ref.Name)
}

// storeKey creates the Secret for the key of a file, once the API server would accept the server.
func (o *options) storeKey(ctx context.Context, c client.Client, server client.Object) error {
	if !o.createKey || o.dryRun != "" {
		return nil
	}

	trial, _ := server.DeepCopyObject().(client.Object)
	if err := createObject(ctx, c, trial, client.FieldValidation("Strict"), client.DryRunAll); err != nil {
		return explainAPIError(err, o.factory.Program(), o.group.Name)
	}

	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:   o.group.Namespace,
			Name:        o.group.RestoreFrom.RecoveryKeySecretRef.Name,
			Annotations: map[string]string{v1alpha1.AnnotationRecoveryKeySaved: "true"},
		},
		Data: map[string][]byte{v1alpha1.RecoveryKeyPrivate: []byte(o.key.Text())},
	}
	if err := c.Create(ctx, secret, client.FieldOwner("kubectl-mssql")); err != nil {
		return fmt.Errorf("cannot store the recovery key in Secret %s: %w", secret.Name, err)
	}

	fmt.Fprintf(o.streams.Out, "secret/%s created\n", secret.Name)

	return nil
}

// reusesRecoveryKey reports whether the new server's backups use the recovery key that the user already has.
func (o *options) reusesRecoveryKey() bool {
	from := o.group.RestoreFrom

	return from != nil &&
		from.RecoveryKeySecretRef != nil &&
		from.RecoveryKeySecretRef.Name == v1alpha1.RecoverySecretName(o.group.Name)
}

// describeRestoreProgress returns the line of progress while a restore is unfinished, or the error for
// one that needs a person.
func (o *options) describeRestoreProgress(r *v1alpha1.ServerRestoreStatus) (step string, err error) {
	name, self := o.group.Name, o.factory.Program()
	switch {
	case r == nil:
		return "", nil
	case r.Phase == v1alpha1.ServerRestoreSkipped:
		return "", exit.Errorf(exit.Conflict,
			"it starts with the data that it has; to restore all the same, choose another name",
			"nothing is restored: %s", r.Message)
	case r.Reason == v1alpha1.ReasonStandby:
		return "", nil
	case r.Reason != v1alpha1.ReasonRestoringServer && r.Reason != v1alpha1.ReasonServerRestored:
		return "", exit.Errorf(exit.Refused,
			"the operator keeps checking; to watch: "+self.Command("status", name, "-w"),
			"%s is not restored: %s", name, r.Message)
	case r.Phase == v1alpha1.ServerRestoreRunning:
		return backups.RestoreProgress(r), nil
	case r.Phase == v1alpha1.ServerRestoreJoining && !o.isInstance:
		return "the data is back; the databases are joining the group", nil
	}

	return "", nil
}

// reportRestored says what a finished restore has brought back.
func (o *options) reportRestored(report *ui.Progress, r *v1alpha1.ServerRestoreStatus) {
	report.Done("restored %s from archive %s to %s",
		humanize.Count(int(r.RestoredDatabases), "database"), r.Archive,
		backups.InZone(r.RestoredTo, o.factory.Clock().Now()))

	for _, note := range o.takeNewNotes(r.Notes) {
		report.Warn("%s", backups.Printable(note))
	}
}

// takeNewNotes returns the notes that were not printed yet, each once. The result of a restore repeats its plan's.
func (o *options) takeNewNotes(notes []string) []string {
	shown := len(o.shownNotes)

	for _, note := range notes {
		if !slices.Contains(o.shownNotes, note) {
			o.shownNotes = append(o.shownNotes, note)
		}
	}

	return o.shownNotes[shown:]
}
