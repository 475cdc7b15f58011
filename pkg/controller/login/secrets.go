package login

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
)

// Keys of the Secret with the password.
const (
	keyPassword = "password"
	// keyNext holds a new password that not every replica has yet. After a crash, whichever of the two passwords logs
	// in is the current one.
	keyNext = "next-password"
)

// typeBinding is the type of the connection Secret in the Service Binding specification.
const typeBinding corev1.SecretType = "servicebinding.io/sqlserver"

// newProblem returns a False condition Ready with a formatted message.
func newProblem(reason, format string, args ...any) *metav1.Condition {
	return new(declared.NotReady(reason, fmt.Sprintf(format, args...)))
}

// loadConnectionSecret checks the Secret names and the metadata in the spec, and returns the connection Secret, which
// is nil if it does not exist yet. A non-nil problem says what the spec must not use.
func (r *Reconciler) loadConnectionSecret(
	ctx context.Context,
	from client.Reader,
	login *v1alpha1.SQLServerLogin,
) (connection *corev1.Secret, problem *metav1.Condition, err error) {
	if why := whyMetadataInvalid(login.Spec.Connection); why != "" {
		return nil, newProblem(v1alpha1.ReasonInvalidSpec, "%s", why), nil
	}

	why, err := r.whySecretReserved(ctx, login)
	if err != nil {
		return nil, nil, err
	}

	if why != "" {
		return nil, newProblem(v1alpha1.ReasonSecretRefused, "%s", why), nil
	}

	connection, err = readSecret(ctx, from, login, login.ConnectionSecretName())
	if err != nil {
		return nil, nil, err
	}

	if connection != nil && !ownsSecret(login, connection) {
		return nil, newProblem(v1alpha1.ReasonNameTaken,
			"Secret %s exists and does not belong to this login: create the object again with another "+
				"connection.secretName%s", connection.Name, deletionAdvice(connection)), nil
	}

	return connection, nil, nil
}

// deletionAdvice returns the end of a sentence that offers to delete a Secret that is in the way. It returns "" for a
// Secret that has an owner or that the operator has created, because a server or another login may depend on it.
func deletionAdvice(secret *corev1.Secret) string {
	if len(secret.OwnerReferences) > 0 || secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy {
		return ""
	}

	return ", or delete the Secret if nothing uses it"
}

// publishConnection writes the password and the connection details to the connection Secret. After a rotation, it then
// makes the new password the current one in the password Secret. It sets result.published, or, if the server has no CA
// certificate yet, puts that into result.ready and writes nothing.
func (r *Reconciler) publishConnection(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
	passwords passwordState,
	result *outcome,
) error {
	ca := &corev1.ConfigMap{}
	name := v1alpha1.CAConfigMapName(server.Key.Name)

	err := r.Live.Get(ctx, client.ObjectKey{Namespace: login.Namespace, Name: name}, ca)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read ConfigMap %s: %w", name, err)
	}

	if ca.Data[connstr.FileCA] == "" {
		result.ready = declared.ReadyUnknown(v1alpha1.ReasonServerUnavailable,
			"the certificate authority of "+server.Key.Name+" does not exist yet")
		result.requeueAfter = declared.RetryDelay

		return nil
	}

	data, err := connectionSecretData(login, server, string(passwords.wanted), []byte(ca.Data[connstr.FileCA]))
	if err != nil {
		return err
	}

	setMetadata := func(meta *metav1.ObjectMeta) {
		if result.taskResult.SID != "" {
			metav1.SetMetaDataAnnotation(meta, v1alpha1.AnnotationLoginSID, result.taskResult.SID)
		}

		if login.IsWindows() {
			metav1.SetMetaDataAnnotation(meta, v1alpha1.AnnotationLoginServer, server.Key.Name)
		}

		setPasswordOrigin(meta, passwords.originSecret)
		applyDeclaredMetadata(meta, login.Spec.Connection)
	}
	if _, err = r.ensureSecret(
		ctx, login, passwords.connection, login.ConnectionSecretName(), typeBinding, data, setMetadata,
	); err != nil {
		return err
	}

	result.published = true

	if !passwords.rotating {
		return nil
	}

	return r.endRotation(ctx, passwords.passwordSecret, []byte(passwords.wanted))
}

// secretReader returns the cache for a routine check of a login whose two Secrets are cached and agree. Such a check
// changes no password, and a change that the cache has yet to see triggers another pass. Every other pass reads from
// the API server, so that it never takes an old password for a new one.
func (r *Reconciler) secretReader(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
) client.Reader {
	if r.isRoutineCheck(ctx, login, server) && r.secretsHaveSamePassword(ctx, login) {
		return r.Client
	}

	return r.Live
}

// readSecret returns a Secret in the login's namespace, or nil if there is none.
func readSecret(
	ctx context.Context,
	from client.Reader,
	login *v1alpha1.SQLServerLogin,
	name string,
) (*corev1.Secret, error) {
	secret := &corev1.Secret{}

	err := from.Get(ctx, client.ObjectKey{Namespace: login.Namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}

	return secret, nil
}

// ownsSecret reports whether the operator created the Secret for this object, or for an earlier one of the same name.
func ownsSecret(login *v1alpha1.SQLServerLogin, secret *corev1.Secret) bool {
	return secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy &&
		secret.Annotations[v1alpha1.AnnotationLogin] == login.Name
}

// ensureSecret creates or updates one of the login's Secrets. existing is the Secret as it was read, or nil if there is
// none. setMetadata adds labels and annotations before the write.
func (r *Reconciler) ensureSecret(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	existing *corev1.Secret,
	name string,
	kind corev1.SecretType,
	data map[string][]byte,
	setMetadata func(*metav1.ObjectMeta),
) (*corev1.Secret, error) {
	secret := existing.DeepCopy()
	if existing == nil {
		secret = &corev1.Secret{
			Type: kind,
			Data: data,
			ObjectMeta: metav1.ObjectMeta{
				Namespace: login.Namespace,
				Name:      name,
				Labels: map[string]string{
					v1alpha1.LabelName:      v1alpha1.AppName,
					v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
				},
				Annotations: map[string]string{v1alpha1.AnnotationLogin: login.Name},
			},
		}
	}

	setMetadata(&secret.ObjectMeta)

	if existing != nil {
		return r.patchSecret(ctx, existing, secret, data)
	}

	desired.KeepFromPruning(&secret.ObjectMeta)

	if err := r.Create(ctx, secret, client.FieldOwner(declared.FieldOwner)); err != nil {
		return nil, fmt.Errorf("create Secret %s: %w", name, err)
	}

	return secret, nil
}

// patchSecret writes the data, and the metadata of the updated copy, to an existing Secret, and returns the result. It
// writes only if something differs, and fails if the Secret has changed since it was read.
func (r *Reconciler) patchSecret(
	ctx context.Context,
	existing, updated *corev1.Secret,
	data map[string][]byte,
) (*corev1.Secret, error) {
	updated.Data = data
	desired.KeepFromPruning(&updated.ObjectMeta)

	if equality.Semantic.DeepEqual(existing, updated) {
		return existing, nil
	}

	err := r.Patch(
		ctx,
		updated,
		client.MergeFromWithOptions(existing, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(declared.FieldOwner),
	)
	if err != nil {
		return nil, fmt.Errorf("change Secret %s: %w", existing.Name, err)
	}

	return updated, nil
}

// deleteSecrets deletes the Secrets that the operator created for a login. They have no owner reference, because
// Kubernetes could then delete them while the object is still waiting for its login to be dropped.
func (r *Reconciler) deleteSecrets(ctx context.Context, login *v1alpha1.SQLServerLogin) error {
	passwordSecretName, _, _ := login.PasswordSecret()
	for _, name := range []string{login.ConnectionSecretName(), passwordSecretName} {
		secret, err := readSecret(ctx, r.Live, login, name)
		if err != nil {
			return err
		}

		if secret == nil || !ownsSecret(login, secret) {
			continue
		}

		if err := r.Delete(ctx, secret, client.Preconditions{UID: &secret.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete Secret %s: %w", name, err)
		}
	}

	return nil
}
