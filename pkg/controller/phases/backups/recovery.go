package backups

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// ensureRecoveryKey returns the public half of the key in the server's Secret, and whether a user has saved the private
// half. It creates the Secret <name>-recovery if the spec names none, and never changes one that exists. deliveredKey
// is the public key that the instance managers have, or "".
func (r *Reconciler) ensureRecoveryKey(
	ctx context.Context,
	sc *scope.Scope,
	deliveredKey string,
) (public string, saved bool, err error) {
	var secret corev1.Secret

	if ref := sc.Server.Spec.Backup.RecoveryKeySecretRef; ref != nil {
		if err := readReferencedObject(ctx, r.Live, sc.Server.Namespace, "Secret", ref.Name, &secret); err != nil {
			return "", false, fmt.Errorf("spec.backup.recoveryKeySecretRef: %w", err)
		}

		public, err = publicKeyOf(&secret)

		return public, err == nil, err
	}

	name := v1alpha1.RecoverySecretName(sc.Server.Name)
	switch err := r.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, &secret); {
	case err == nil:
		public, err = publicKeyOf(&secret)
		// A user who has removed the private half keeps it elsewhere.
		_, hasPrivate := secret.Data[v1alpha1.RecoveryKeyPrivate]
		saved = !hasPrivate || secret.Annotations[v1alpha1.AnnotationRecoveryKeySaved] == "true"

		return public, saved, err
	case !apierrors.IsNotFound(err):
		return "", false, fmt.Errorf("cannot read Secret %s: %w", name, err)
	}

	public, err = r.createRecoveryKey(ctx, sc, deliveredKey)

	return public, false, err // a new key has not been saved yet
}

// createRecoveryKey generates a recovery key, stores it in the Secret <name>-recovery, and returns its public half. An
// event asks the user to save it. That event is a warning if there was a key before, which earlier backups still need.
// deliveredKey is the public key that the instance managers have, or "".
func (r *Reconciler) createRecoveryKey(ctx context.Context, sc *scope.Scope, deliveredKey string) (string, error) {
	name := v1alpha1.RecoverySecretName(sc.Server.Name)

	claims, err := readClaims(ctx, r.Live, sc.Server)
	if err != nil {
		return "", err
	}

	key, err := age.GenerateX25519Identity()
	if err != nil {
		return "", fmt.Errorf("cannot create a recovery key: %w", err)
	}

	public := key.Recipient().String()

	newSecret := sc.Server.RecoverySecret(key.String(), public)
	if err := r.Create(ctx, newSecret, client.FieldOwner(kube.FieldManager)); err != nil {
		return "", fmt.Errorf("cannot create Secret %s: %w", name, err)
	}

	saveCommand := advice.For(sc.Server.Namespace, sc.Server.Name).RecoveryKey()

	hasArchive := len(history{}.withClaims(claims).ownRecords) > 0

	isFirstKey := deliveredKey == "" && !hasArchive
	if isFirstKey {
		r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventRecoveryKeyCreated, "Create",
			"created the recovery key in Secret %s. Save it outside the cluster: %s", name, saveCommand)

		return public, nil
	}

	r.RecordEvent(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventRecoveryKeyReplaced, "Create",
		// The second value reads "KEY safe", or only "safe" if the previous public key is unknown.
		"Secret %s did not exist, so a new recovery key was created. Keep your copy of the previous key %s: "+
			"earlier backups need it for "+
			"passwords, jobs and certificates, and so for databases with TDE. Save the new key too: %s",
		name, strings.TrimSpace(deliveredKey+" safe"), saveCommand)

	return public, nil
}

// publicKeyOf returns the public half of the Secret's key. A user may put a saved key back as age-keygen prints it, or
// remove the private half and keep it elsewhere.
func publicKeyOf(secret *corev1.Secret) (string, error) {
	entry := v1alpha1.RecoveryKeyPrivate
	parse := publicHalfOf

	_, hasPrivate := secret.Data[v1alpha1.RecoveryKeyPrivate]
	_, hasPublic := secret.Data[v1alpha1.RecoveryKeyPublic]

	if hasPublic && !hasPrivate {
		entry = v1alpha1.RecoveryKeyPublic
		parse = serverset.ParsePublicKey
	}

	public, err := parse(string(secret.Data[entry]))
	if err != nil {
		return "", specErrorf("Secret %s has no recovery key in its entry %q (%v), and the operator never overwrites "+
			"it; put the saved key there, or set spec.backup.recoveryPublicKey", secret.Name, entry, err)
	}

	return public, nil
}

// publicHalfOf returns the public key that belongs to a private age key.
func publicHalfOf(private string) (string, error) {
	keys, err := serverset.ParseKey(private)
	if err != nil {
		return "", err
	}

	key, ok := keys[0].(*age.X25519Identity)
	if !ok {
		return "", errors.New("it is a post-quantum key, which backups cannot use")
	}

	return key.Recipient().String(), nil
}
