package declared

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// UsableSecret returns the data of a Secret that a database or login refers to, or why that object may not read it. The
// Secret must have the label [v1alpha1.LabelUsable]. None of keys, which the caller will read, may belong to a server
// or be the password of a master key.
//
// live must read from the API server, because the cache has only the operator's Secrets.
func UsableSecret(
	ctx context.Context,
	cached, live client.Reader,
	namespace, name string,
	keys ...string,
) (data map[string][]byte, why string, err error) {
	if slices.Contains(keys, v1alpha1.MasterKeyPasswordKey) {
		return nil, "the key " + v1alpha1.MasterKeyPasswordKey +
			" is only for the password of a master key; name another key", nil
	}

	secret, why, err := UsableSecretObject(ctx, cached, live, namespace, name, keys...)
	if secret == nil {
		return nil, why, err
	}

	return secret.Data, "", nil
}

// UsableSecretObject returns a Secret that a database or login refers to, or why that object may not read it. The
// Secret must have the label [v1alpha1.LabelUsable]. None of keys, which the caller will read, may belong to a server
// or hold a recovery key.
//
// A missing Secret gets the same message as one without the label, so that the status does not reveal which Secrets
// exist.
func UsableSecretObject(
	ctx context.Context,
	cached, live client.Reader,
	namespace, name string,
	keys ...string,
) (_ *corev1.Secret, why string, err error) {
	var secret corev1.Secret
	if err := live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &secret); err != nil &&
		!apierrors.IsNotFound(err) {
		return nil, "", fmt.Errorf("read Secret %s: %w", name, err)
	}

	if secret.Labels[v1alpha1.LabelUsable] != "true" {
		return nil, fmt.Sprintf("there is no Secret %s that databases may use; create it if it is missing, and run: %s",
			name, advice.On(namespace, "secret", name).Mark(v1alpha1.LabelUsable)), nil
	}

	reserved, err := ReservedIn(ctx, cached, namespace)
	if err != nil {
		return nil, "", err
	}

	for _, key := range keys {
		if server := reserved.Owner(name, key); server != "" {
			return nil, fmt.Sprintf(
				"the key %s of Secret %s belongs to the server %s, and no database can use it; name another Secret",
				key, name, server,
			), nil
		}

		if IsRecoveryKey(secret.Data[key]) {
			return nil, fmt.Sprintf("the key %s of Secret %s holds a recovery key; name another Secret", key, name), nil
		}
	}

	return &secret, "", nil
}
