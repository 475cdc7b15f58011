package create

import (
	"cmp"
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/connection"
)

// checkSAPassword refuses a password of sa with a byte order mark. Without --sa-secret, the operator uses a Secret of
// the default name if there is one.
func (o *options) checkSAPassword(ctx context.Context, kube client.Reader) error {
	group := &o.group
	secret := client.ObjectKey{
		Namespace: group.Namespace,
		Name:      cmp.Or(group.saName(), v1alpha1.DefaultSAPasswordSecretName(group.Name)),
	}

	return connection.CheckPasswordSecret(ctx, kube, o.streams, secret, group.saKey())
}
