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

// UsableSecret returns the data of a Secret that has [v1alpha1.LabelUsable]. live must read from the API server,
// because the cache has only the operator's Secrets. If the Secret cannot be used, why is the text for a condition. It
// is the same for a Secret that is missing and one without the label, so that it does not tell which Secrets exist.
// keys are those that the caller will use: the label does not open a [Reserved] one.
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

// UsableSecretObject is [UsableSecret] for the whole object, and also for the password of a master key.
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

	used, err := ReservedIn(ctx, cached, namespace)
	if err != nil {
		return nil, "", err
	}

	for _, key := range keys {
		if server := used.Owner(name, key); server != "" {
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
