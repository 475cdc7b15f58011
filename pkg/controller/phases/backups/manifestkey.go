package backups

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

// readOrCreateManifestKey returns the manifest key from the Secret <name>-backup, or a new random one if there is none
// yet. The key is not derived from a password or certificate, so that rotating those does not change it.
func (r *Reconciler) readOrCreateManifestKey(ctx context.Context, server desired.Server) (backup.ManifestKey, error) {
	name := client.ObjectKey{Namespace: server.Namespace, Name: v1alpha1.BackupSecretName(server.Name)}

	// The cache may not show a key that the last pass has written.
	for _, reader := range []client.Reader{r.Client, r.Live} {
		var secret corev1.Secret
		if err := reader.Get(ctx, name, &secret); client.IgnoreNotFound(err) != nil {
			return "", fmt.Errorf("read Secret %s: %w", name.Name, err)
		}

		var delivered backup.Credentials
		if json.Unmarshal(secret.Data[backup.CredentialsFile], &delivered) == nil && delivered.ManifestKey != "" {
			return delivered.ManifestKey, nil
		}
	}

	return backup.NewManifestKey(), nil
}
