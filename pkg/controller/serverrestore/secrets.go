package serverrestore

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// keepPasswords stores the generated passwords that the restore has brought back, for the reconciler of logins. It does
// so only while the server is closed, so that they are there before a login is checked, and none returns once used.
func (p pass) keepPasswords(ctx context.Context, passwords map[string]ag.Password) error {
	if len(passwords) == 0 || !p.server.Restoring() {
		return nil
	}

	data := map[string][]byte{}
	for login, password := range passwords {
		data[login] = []byte(password)
	}

	secret := p.server.RestoredPasswordsSecret(data)

	var existing corev1.Secret

	err := p.Read(ctx, client.ObjectKeyFromObject(secret), &existing)
	if apierrors.IsNotFound(err) {
		err = p.Create(ctx, secret, client.FieldOwner(kube.FieldManager))
	} else if err == nil && !metav1.IsControlledBy(&existing, p.server.Object()) {
		return fmt.Errorf("cannot keep the passwords of the logins: Secret %s belongs to something else; delete it",
			secret.Name)
	}

	if err != nil {
		return fmt.Errorf("cannot keep the passwords of the logins in Secret %s: %w", secret.Name, err)
	}

	return nil
}

// markSavedIfSupplied records that the server's own recovery key is saved, if a user has put it there from a file. A
// Secret that the operator has generated, and a copy of one, also have the public half, and prove nothing.
func (p pass) markSavedIfSupplied(ctx context.Context, secret *corev1.Secret) {
	_, isGenerated := secret.Data[v1alpha1.RecoveryKeyPublic]
	isMarked := metav1.HasAnnotation(secret.ObjectMeta, v1alpha1.AnnotationRecoveryKeySaved)

	if secret.Name != v1alpha1.RecoverySecretName(p.server.Name) || isGenerated || isMarked {
		return
	}

	patch := client.MergeFrom(secret.DeepCopy())
	metav1.SetMetaDataAnnotation(&secret.ObjectMeta, v1alpha1.AnnotationRecoveryKeySaved, "true")

	// A failure must not hold up the restore. The next pass tries again, and else the status asks to save the key.
	_ = p.Patch(ctx, secret, patch, client.FieldOwner(kube.FieldManager))
}
