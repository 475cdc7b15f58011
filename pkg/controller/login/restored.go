package login

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
)

// readRestoredPasswords returns the Secret in which the recovery of a login's server has left generated passwords. The
// result is empty if the operator has created none.
func readRestoredPasswords(
	ctx context.Context,
	from client.Reader,
	login *v1alpha1.SQLServerLogin,
) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	name := v1alpha1.RestoredPasswordsSecretName(login.Spec.ServerRef.Name)

	err := from.Get(ctx, client.ObjectKey{Namespace: login.Namespace, Name: name}, secret)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}

	if secret.Labels[v1alpha1.LabelManagedBy] != v1alpha1.ManagedBy {
		return &corev1.Secret{}, nil
	}

	return secret, nil
}

// forgetRestoredPassword removes the login's entry from that Secret once the login has a password Secret, so that a
// later object of the same name does not get a password that was replaced long ago.
func (r *Reconciler) forgetRestoredPassword(ctx context.Context, login *v1alpha1.SQLServerLogin) error {
	secret, err := readRestoredPasswords(ctx, r.Client, login)
	if err != nil || len(secret.Data[login.Name]) == 0 {
		return err
	}

	before := secret.DeepCopy()
	delete(secret.Data, login.Name)

	if err := r.Patch(ctx, secret, client.MergeFrom(before), client.FieldOwner(declared.FieldOwner)); err != nil {
		return fmt.Errorf("change Secret %s: %w", secret.Name, err)
	}

	return nil
}
