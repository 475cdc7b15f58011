package login

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/connstr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/passwordflaw"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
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

// passwordState is the state of a login's password in its Secrets.
type passwordState struct {
	wanted  ag.Password
	earlier []ag.Password
	// flaw is nil unless wanted has an invisible character.
	flaw *passwordflaw.Flaw
	// rotating is true if wanted is a new password from a rotate request.
	rotating bool
	// version is the resourceVersion of the Secret that holds wanted.
	version string
	// originSecret names the user's Secret that wanted has come from. It is empty if the operator has
	// made the password.
	originSecret string
	// copyTimedOut is true once the replicas have had the time copying to copy the login.
	copyTimedOut bool
	// passwordSecret is the Secret with the password, if the operator created it. connection is the Secret that
	// applications mount. Either may be nil.
	passwordSecret, connection *corev1.Secret
}

// isPublished reports whether the connection Secret already has the wanted password.
func (p passwordState) isPublished() bool {
	return p.connection != nil && string(p.connection.Data[keyPassword]) == string(p.wanted)
}

// publishedSID returns the SID of the login that applications use, or "" if it is unknown. A Windows login has the same
// SID on every server, so its Secret must be for this one.
func (p passwordState) publishedSID(l *v1alpha1.SQLServerLogin, s declared.Server) string {
	if p.connection == nil ||
		(l.IsWindows() && p.connection.Annotations[v1alpha1.AnnotationLoginServer] != s.Key.Name) {
		return ""
	}

	return p.connection.Annotations[v1alpha1.AnnotationLoginSID]
}

// mustWaitFor reports whether publishing the password must wait for these replicas, which have not copied it yet.
func (p passwordState) mustWaitFor(replicas []string) bool {
	return len(replicas) > 0 && !p.isPublished() && !p.copyTimedOut
}

// loadPasswords reads the login's Secrets, and creates the one with the password if necessary. A non-nil problem is the
// condition Ready for a fault that a person must fix.
func (r *Reconciler) loadPasswords(
	ctx context.Context,
	l *v1alpha1.SQLServerLogin,
	request *v1alpha1.Request,
) (p passwordState, problem *metav1.Condition, err error) {
	refuse := func(reason, format string, args ...any) (passwordState, *metav1.Condition, error) {
		c := declared.No(reason, fmt.Sprintf(format, args...))
		return p, &c, nil
	}
	if why := whyMetadataInvalid(l.Spec.Connection); why != "" {
		return refuse(v1alpha1.ReasonInvalidSpec, "%s", why)
	}

	why, err := r.whySecretReserved(ctx, l)
	if err != nil {
		return p, nil, err
	}

	if why != "" {
		return refuse(v1alpha1.ReasonSecretRefused, "%s", why)
	}

	connection, err := r.readSecret(ctx, l, l.ConnectionSecretName())
	if err != nil {
		return p, nil, err
	}

	if connection != nil && !ownsSecret(l, connection) {
		return refuse(v1alpha1.ReasonNameTaken,
			"Secret %s exists and does not belong to this login: delete it, or create the object again with another "+
				"connection.secretName", connection.Name)
	}

	p.connection = connection
	if l.IsWindows() {
		return p, nil, nil
	}

	name, key, ours := l.PasswordSecret()
	secret, err := r.readSecret(ctx, l, name)
	switch {
	case err != nil:
		return p, nil, err
	case secret == nil && !ours:
		return refuse(v1alpha1.ReasonSecretMissing, "Secret %s in spec.passwordSecretRef does not exist", name)
	case secret == nil:
		password, err := r.firstPassword(connection)
		if err != nil {
			return p, nil, err
		}

		inherit := func(o *metav1.ObjectMeta) { setPasswordOrigin(o, passwordOrigin(l, connection)) }
		if secret, err = r.ensureSecret(
			ctx, l, nil, name, corev1.SecretTypeOpaque, map[string][]byte{keyPassword: password}, inherit,
		); err != nil {
			return p, nil, err
		}
	case secret.Labels[v1alpha1.LabelUsable] == v1alpha1.UsableAsAuthority:
		return refuse(v1alpha1.ReasonSecretRefused,
			"Secret %s holds a certificate authority. Name another Secret in spec.passwordSecretRef", name)
	case declared.IsRecoveryKey(secret.Data[key]):
		return refuse(v1alpha1.ReasonSecretRefused,
			"the key %s of Secret %s holds a recovery key. Name another Secret in spec.passwordSecretRef", key, name)
	case key == v1alpha1.MasterKeyPasswordKey && secret.Labels[v1alpha1.LabelUsable] != "":
		return refuse(v1alpha1.ReasonSecretRefused,
			"the key %s of Secret %s holds the password of a master key. Name another Secret in spec.passwordSecretRef",
			key, name)
	case !ours && isOtherOperatorSecret(l, secret, key):
		return refuse(v1alpha1.ReasonSecretRefused,
			"the operator has created Secret %s, and its key %s is not the password of this login. "+
				"Name a Secret of your own in spec.passwordSecretRef", name, key)
	case ours && !ownsSecret(l, secret):
		return refuse(v1alpha1.ReasonNameTaken,
			"Secret %s exists and does not belong to this login: name it in spec.passwordSecretRef if it has the "+
				"password, or delete it", name)
	}

	p.originSecret = passwordOrigin(l, secret)
	if why := whyNotSharable(l, secret); why != "" {
		return refuse(v1alpha1.ReasonSecretRefused, "%s", why)
	}

	password := textfile.SharedPassword(secret.Data[key])
	if len(password) == 0 {
		return refuse(v1alpha1.ReasonSecretKeyMissing, "Secret %s has no key %s with the password of login %s",
			name, key, l.LoginName())
	}

	p.flaw = passwordflaw.InSecret(l.Namespace, name, key, secret.Data[key])
	if !isText(password) {
		return refuse(v1alpha1.ReasonWeakPassword, "the password in the key %s of Secret %s is not text: it %s. "+
			"The login gets the password when you correct the Secret. %s", key, name, p.flaw.Cause, p.flaw.Remedy())
	}

	if ours {
		if secret, err = r.beginRotation(ctx, l, secret, request); err != nil {
			return p, nil, err
		}

		p.passwordSecret = secret
	}

	p.wanted = ag.Password(password)
	p.version = secret.ResourceVersion
	if next := secret.Data[keyNext]; ours && len(next) > 0 {
		p.wanted, p.earlier, p.rotating, p.originSecret = ag.Password(next), []ag.Password{p.wanted}, true, ""
		p.flaw = nil
	}

	if connection != nil {
		// The login may still have the password that applications use now.
		if used := ag.Password(connection.Data[keyPassword]); used != "" &&
			used != p.wanted &&
			!slices.Contains(p.earlier, used) {
			p.earlier = append(p.earlier, used)
		}
	}

	return p, nil, nil
}

// secretsAgree reports whether the cache has both Secrets of a login with the same password, and no rotation is in
// progress. It is false for a password in a user's Secret, which the cache does not have.
func (r *Reconciler) secretsAgree(ctx context.Context, l *v1alpha1.SQLServerLogin) bool {
	name, key, ours := l.PasswordSecret()
	var own, connection corev1.Secret

	return ours &&
		r.Get(ctx, client.ObjectKey{Namespace: l.Namespace, Name: name}, &own) == nil &&
		r.Get(ctx, client.ObjectKey{Namespace: l.Namespace, Name: l.ConnectionSecretName()}, &connection) == nil &&
		len(own.Data[keyNext]) == 0 && bytes.Equal(own.Data[key], connection.Data[keyPassword])
}

// firstPassword returns the password for a new password Secret. If the connection Secret has one, the password Secret
// was lost and gets that password back. Otherwise the password is random.
func (r *Reconciler) firstPassword(connection *corev1.Secret) ([]byte, error) {
	if connection != nil && len(connection.Data[keyPassword]) > 0 {
		return connection.Data[keyPassword], nil
	}

	fresh, err := r.NewPassword()

	return []byte(fresh), err
}

// beginRotation stores the new password for a rotate request in the Secret, once for each request, before
// any server gets it.
// It stores none until the object has a login.
func (r *Reconciler) beginRotation(
	ctx context.Context,
	l *v1alpha1.SQLServerLogin,
	secret *corev1.Secret,
	request *v1alpha1.Request,
) (*corev1.Secret, error) {
	data := maps.Clone(secret.Data)
	next := secret.DeepCopy()
	if request != nil && l.Status.SID != "" && !hasRotationBegun(secret, request) {
		fresh, err := r.NewPassword()
		if err != nil {
			return nil, err
		}

		data[keyNext] = []byte(fresh)
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationRotation, request.ID)
	}

	return r.patchSecret(ctx, secret, next, data)
}

// hasRotationBegun reports whether the new password for this request was already stored.
func hasRotationBegun(secret *corev1.Secret, request *v1alpha1.Request) bool {
	return secret != nil && secret.Annotations[v1alpha1.AnnotationRotation] == request.ID
}

// publishConnection writes the password and the connection details to the connection Secret. After a rotation, it then
// makes the new password the current one in the password Secret.
func (r *Reconciler) publishConnection(
	ctx context.Context,
	l *v1alpha1.SQLServerLogin,
	s declared.Server,
	p passwordState,
	o *outcome,
) error {
	ca := &corev1.ConfigMap{}
	name := v1alpha1.CAConfigMapName(s.Key.Name)
	if err := r.Live.Get(
		ctx, client.ObjectKey{Namespace: l.Namespace, Name: name}, ca,
	); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read ConfigMap %s: %w", name, err)
	}

	if ca.Data[connstr.FileCA] == "" {
		o.ready = declared.Unknown(v1alpha1.ReasonServerUnavailable,
			"the certificate authority of "+s.Key.Name+" does not exist yet")
		o.requeueAfter = declared.AfterFailure

		return nil
	}

	data, err := connectionSecretData(l, s, string(p.wanted), []byte(ca.Data[connstr.FileCA]))
	if err != nil {
		return err
	}

	describe := func(meta *metav1.ObjectMeta) {
		if o.taskResult.SID != "" {
			metav1.SetMetaDataAnnotation(meta, v1alpha1.AnnotationLoginSID, o.taskResult.SID)
		}

		if l.IsWindows() {
			metav1.SetMetaDataAnnotation(meta, v1alpha1.AnnotationLoginServer, s.Key.Name)
		}

		setPasswordOrigin(meta, p.originSecret)
		applyDeclaredMetadata(meta, l.Spec.Connection)
	}
	if _, err = r.ensureSecret(
		ctx, l, p.connection, l.ConnectionSecretName(), typeBinding, data, describe,
	); err != nil {
		return err
	}

	o.published = true

	if !p.rotating {
		return nil
	}

	return r.endRotation(ctx, p.passwordSecret, []byte(p.wanted))
}

// abandonRotation removes the new password of a refused rotation from the Secret.
func (r *Reconciler) abandonRotation(ctx context.Context, p passwordState) error {
	return r.endRotation(ctx, p.passwordSecret, p.passwordSecret.Data[keyPassword])
}

func (r *Reconciler) endRotation(ctx context.Context, secret *corev1.Secret, password []byte) error {
	data := maps.Clone(secret.Data)
	data[keyPassword] = password
	delete(data, keyNext)

	next := secret.DeepCopy()
	if !bytes.Equal(password, secret.Data[keyPassword]) {
		setPasswordOrigin(&next.ObjectMeta, "")
	}

	_, err := r.patchSecret(ctx, secret, next, data)

	return err
}

// readSecret reads a Secret from the API server, so that one that is not yet cached is never overwritten. It
// returns nil if there is none.
func (r *Reconciler) readSecret(ctx context.Context, l *v1alpha1.SQLServerLogin, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}

	err := r.Live.Get(ctx, client.ObjectKey{Namespace: l.Namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}

	return secret, nil
}

// ownsSecret reports whether the operator created the Secret for this object, or for an earlier one of the same name.
func ownsSecret(l *v1alpha1.SQLServerLogin, secret *corev1.Secret) bool {
	return secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy &&
		secret.Annotations[v1alpha1.AnnotationLogin] == l.Name
}

// ensureSecret creates a Secret, or updates have if it is not nil. describe adds to its metadata.
func (r *Reconciler) ensureSecret(
	ctx context.Context,
	l *v1alpha1.SQLServerLogin,
	have *corev1.Secret,
	name string,
	kind corev1.SecretType,
	data map[string][]byte,
	describe func(*metav1.ObjectMeta),
) (*corev1.Secret, error) {
	secret := have.DeepCopy()
	if have == nil {
		secret = &corev1.Secret{
			Type: kind,
			Data: data,
			ObjectMeta: metav1.ObjectMeta{
				Namespace: l.Namespace,
				Name:      name,
				Labels: map[string]string{
					v1alpha1.LabelName:      v1alpha1.AppName,
					v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
				},
				Annotations: map[string]string{v1alpha1.AnnotationLogin: l.Name},
			},
		}
	}

	describe(&secret.ObjectMeta)

	if have != nil {
		return r.patchSecret(ctx, have, secret, data)
	}

	desired.KeepFromPruning(&secret.ObjectMeta)

	if err := r.Create(ctx, secret, client.FieldOwner(declared.FieldOwner)); err != nil {
		return nil, fmt.Errorf("create Secret %s: %w", name, err)
	}

	return secret, nil
}

// patchSecret patches a Secret if anything differs. The patch is conditional on the resourceVersion that was read.
func (r *Reconciler) patchSecret(
	ctx context.Context,
	have, next *corev1.Secret,
	data map[string][]byte,
) (*corev1.Secret, error) {
	next.Data = data
	desired.KeepFromPruning(&next.ObjectMeta)

	if equality.Semantic.DeepEqual(have, next) {
		return have, nil
	}

	err := r.Patch(
		ctx,
		next,
		client.MergeFromWithOptions(have, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(declared.FieldOwner),
	)
	if err != nil {
		return nil, fmt.Errorf("change Secret %s: %w", have.Name, err)
	}

	return next, nil
}

// deleteSecrets deletes the Secrets that the operator created for a login. They have no owner reference, because
// Kubernetes could then delete them while the object is still waiting for its login to be dropped.
func (r *Reconciler) deleteSecrets(ctx context.Context, l *v1alpha1.SQLServerLogin) error {
	password, _, _ := l.PasswordSecret()
	for _, name := range []string{l.ConnectionSecretName(), password} {
		secret, err := r.readSecret(ctx, l, name)
		if err != nil {
			return err
		}

		if secret == nil || !ownsSecret(l, secret) {
			continue
		}

		if err := r.Delete(ctx, secret, client.Preconditions{UID: &secret.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete Secret %s: %w", name, err)
		}
	}

	return nil
}

// isText reports whether a password can be sent to SQL Server and put into a variable.
func isText(password string) bool {
	return utf8.ValidString(password) && !strings.ContainsRune(password, 0)
}
