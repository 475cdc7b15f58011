package backup

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

type keyOptions struct {
	change.Call
	markSaved bool
}

// newKeyCommand returns the command `backup key`.
func newKeyCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &keyOptions{Call: change.Call{Factory: f, Streams: s}}
	cmd := &cobra.Command{
		Use:   "key NAME",
		Short: "Print the recovery key, or record that it is saved",
		Long: `Print the recovery key of a group or instance, or record that it is saved.

The key opens the logins, jobs and certificates in the store. Keep it outside the cluster, and not in the store.
Without it, encrypted backups and databases that use TDE cannot be restored, and logins lose their passwords.
Only the key goes to standard output. It can still be printed after the group or instance has been deleted.`,
		Example: fmt.Sprintf(`  %[1]s backup key demo > demo-recovery.key

  # once the file is in a safe place: status and check stop reminding you, and declared encryption begins
  %[1]s backup key demo --saved`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.run(cmd.Context())
		},
	}
	cmd.Flags().BoolVar(&o.markSaved, "saved", false,
		"Record that the key is stored outside the cluster, and do not print it")

	return cmd
}

// run prints the recovery key or, with --saved, records that it is saved.
func (o *keyOptions) run(ctx context.Context) error {
	// The Secret outlives the server, so a missing server matters only if the Secret is missing too.
	serverErr := o.LoadAny(ctx)
	if serverErr != nil && exit.Of(serverErr) != exit.NotFound {
		return serverErr
	}

	var policy *v1alpha1.BackupSpec
	if serverErr == nil {
		policy = backups.Of(&o.Call).Spec.Backup
	}

	secret := &corev1.Secret{}
	name := policy.RecoveryKeySecret(o.Name)
	err := o.Client.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: name}, secret)

	key := strings.TrimSpace(textfile.SecretASCII(secret.Data[v1alpha1.RecoveryKeyPrivate]))
	hasPublicKey := len(secret.Data[v1alpha1.RecoveryKeyPublic]) > 0
	switch {
	case err != nil && !apierrors.IsNotFound(err):
		return fmt.Errorf("cannot read Secret %s: %w", name, err)
	case o.markSaved && (len(key) > 0 || hasPublicKey):
		return o.markKeySaved(ctx, secret)
	case len(key) == 0 && hasPublicKey:
		return exit.Errorf(exit.NotFound,
			"use your copy of the key. To record that you have one: "+o.Command("backup key", o.Name, "--saved"),
			"Secret %s holds only the public half of the recovery key", name)
	case len(key) == 0 && serverErr != nil:
		return serverErr
	case len(key) == 0:
		return o.explainMissingKey(name)
	}

	if _, err := fmt.Fprintf(o.Streams.Out, "%s\n", key); err != nil {
		return fmt.Errorf("write the key: %w", err)
	}

	if serverErr == nil && o.usesUserSuppliedKey() {
		printWarning(o.Streams,
			"this key opens only earlier backups: the newer ones are encrypted for spec.backup.recoveryPublicKey")
	}

	isGenerated := policy.Effective().RecoveryKeySecretRef == nil
	if isGenerated && secret.Annotations[v1alpha1.AnnotationRecoveryKeySaved] != "true" {
		printWarning(o.Streams,
			"store the key outside the cluster, then run: "+o.Command("backup key", o.Name, "--saved"))
	}

	return nil
}

// usesUserSuppliedKey reports whether the backups are encrypted for a public key that the user has supplied.
func (o *keyOptions) usesUserSuppliedKey() bool {
	return backups.Of(&o.Call).Spec.Backup.Effective().RecoveryPublicKey != ""
}

// explainMissingKey returns the error that says why an existing server has no recovery key in its Secret.
func (o *keyOptions) explainMissingKey(secretName string) error {
	if err := backups.CheckManaged(&o.Call); err != nil {
		return err
	}

	if o.usesUserSuppliedKey() {
		return exit.Errorf(exit.NotFound, "use the private half of that key, which only you have",
			"the cluster has no recovery key of %s: spec.backup.recoveryPublicKey names your own", o.Name)
	}

	return exit.Errorf(exit.NotFound, "see whether the operator has created it: "+o.Command("status", o.Name),
		"there is no recovery key in Secret %s in namespace %s", secretName, o.Namespace)
}

// markKeySaved annotates the Secret to record that its key is stored outside the cluster.
func (o *keyOptions) markKeySaved(ctx context.Context, secret *corev1.Secret) error {
	if secret.Annotations[v1alpha1.AnnotationRecoveryKeySaved] != "true" {
		original := secret.DeepCopy()
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, v1alpha1.AnnotationRecoveryKeySaved, "true")

		err := o.Client.Patch(
			ctx,
			secret,
			client.MergeFromWithOptions(original, client.MergeFromWithOptimisticLock{}),
			client.FieldOwner(change.FieldOwner),
		)
		if err != nil {
			annotateCommand := o.Factory.Program().Kubectl("annotate secret %s -n %s %s=true",
				secret.Name, o.Namespace, v1alpha1.AnnotationRecoveryKeySaved)

			return exit.With(exit.Of(err), "an administrator can run: "+annotateCommand,
				fmt.Errorf("cannot annotate Secret %s: %w", secret.Name, err))
		}
	}

	printDone(o.Streams, "the recovery key of "+o.Name+" is recorded as saved")

	return nil
}
