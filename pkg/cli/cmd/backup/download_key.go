package backup

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
)

// findKey returns the recovery key that opens the backups that are sealed for recipient, or nil if that is empty. The
// key is that of --recovery-key-file, or else the one in the server's Secret.
func (o *downloadOptions) findKey(ctx context.Context, recipient string) (serverset.Key, error) {
	if recipient == "" {
		return nil, nil
	}

	key := o.keyFromFile
	hint := "add --recovery-key-file with the key whose public half is " + backups.Printable(recipient)

	if key == nil && !o.access.Given() {
		var secret corev1.Secret

		name := o.ServerSpec().Backup.RecoveryKeySecret(o.Name)

		err := o.Client.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: name}, &secret)
		if client.IgnoreNotFound(err) != nil {
			return nil, exit.With(exit.Of(err), hint, fmt.Errorf("cannot read Secret %s: %w", name, err))
		}

		key, _ = serverset.ParseKey(string(secret.Data[v1alpha1.RecoveryKeyPrivate])) // It may have no private half.
	}

	if key.Opens(recipient) {
		return key, nil
	}

	needed := "the recovery key"
	if key != nil {
		needed = "another recovery key"
	}

	return nil, exit.Errorf(exit.Refused, hint, "cannot download %s: its backup is encrypted, and needs %s",
		backups.Printable(o.request.Database), needed)
}
