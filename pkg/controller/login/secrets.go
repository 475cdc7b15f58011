package login

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/connstr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Keys of the Secret with the password.
const (
	keyPassword = "password"
	// keyNext is a new password that not every replica has yet. After a crash the one that logs in is the present one.
	keyNext = "next-password"
)

// typeBinding is the type of the connection Secret in the Service Binding specification.
const typeBinding corev1.SecretType = "servicebinding.io/sqlserver"

// passwords are what the Secrets know of the login's password.
type passwords struct {
	wanted  ag.Password
	earlier []ag.Password
	// next: wanted is a new one that a person has asked for.
	next bool
	// version of the Secret that holds wanted.
	version string
	// late: the replicas had their time to copy the login.
	late bool
	// own is the Secret with the password if the operator made it, connection the one that applications mount; nil when
	// there is none.
	own, connection *corev1.Secret
}

// published tells whether applications have the wanted password already.
func (p passwords) published() bool {
	return p.connection != nil && string(p.connection.Data[keyPassword]) == string(p.wanted)
}

// sid is that of the login which applications use; empty when it is not known.
func (p passwords) sid() string {
	if p.connection == nil {
		return ""
	}
	return p.connection.Annotations[v1alpha1.AnnotationLoginSID]
}

// waitFor tells whether applications get the password only when these replicas have it too.
func (p passwords) waitFor(replicas []string) bool {
	return len(replicas) > 0 && !p.published() && !p.late
}

// passwords reads the Secrets, and creates the one with the password. A problem is for a person.
func (r *Reconciler) passwords(ctx context.Context, l *v1alpha1.SQLServerLogin, request *v1alpha1.Request) (p passwords, problem *metav1.Condition, err error) {
	refuse := func(reason, format string, args ...any) (passwords, *metav1.Condition, error) {
		c := declared.No(reason, fmt.Sprintf(format, args...))
		return p, &c, nil
	}
	why, err := r.namesServerSecret(ctx, l)
	if err != nil {
		return p, nil, err
	}
	if why != "" {
		return refuse(v1alpha1.ReasonSecretRefused, "%s", why)
	}
	connection, err := r.secret(ctx, l, l.ConnectionSecretName())
	if err != nil {
		return p, nil, err
	}
	if connection != nil && !owns(l, connection) {
		return refuse(v1alpha1.ReasonNameTaken, "Secret %s exists and does not belong to this login: delete it, or create the object again with another connection.secretName", connection.Name)
	}
	p.connection = connection
	name, key, ours := l.PasswordSecret()
	secret, err := r.secret(ctx, l, name)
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
		if secret, err = r.keep(ctx, l, nil, name, corev1.SecretTypeOpaque, map[string][]byte{keyPassword: password}, ""); err != nil {
			return p, nil, err
		}
	case !ours && ofOperator(l, secret, key):
		return refuse(v1alpha1.ReasonSecretRefused, "the operator has created Secret %s, and its key %s is not the password of this login. Name a Secret of your own in spec.passwordSecretRef", name, key)
	case ours && !owns(l, secret):
		return refuse(v1alpha1.ReasonNameTaken, "Secret %s exists and does not belong to this login: name it in spec.passwordSecretRef if it has the password, or delete it", name)
	}
	password := trimmed(secret.Data[key])
	if len(password) == 0 {
		return refuse(v1alpha1.ReasonSecretKeyMissing, "Secret %s has no key %s with the password of login %s", name, key, l.LoginName())
	}
	if !utf8.Valid(password) || bytes.IndexByte(password, 0) >= 0 {
		return refuse(v1alpha1.ReasonWeakPassword, "the password in the key %s of Secret %s is not text: write it again in UTF-8", key, name)
	}
	if ours {
		if secret, err = r.begin(ctx, l, secret, request); err != nil {
			return p, nil, err
		}
		p.own = secret
	}
	p.wanted, p.version = ag.Password(password), secret.ResourceVersion
	if next := secret.Data[keyNext]; ours && len(next) > 0 {
		p.wanted, p.earlier, p.next = ag.Password(next), []ag.Password{p.wanted}, true
	}
	if connection != nil {
		// What applications use now.
		if used := ag.Password(connection.Data[keyPassword]); used != "" && used != p.wanted && !slices.Contains(p.earlier, used) {
			p.earlier = append(p.earlier, used)
		}
	}
	return p, nil, nil
}

// firstPassword is for a Secret with the password that is not there. Where applications have one, the Secret was lost: the
// password stays as it is.
func (r *Reconciler) firstPassword(connection *corev1.Secret) ([]byte, error) {
	if connection != nil && len(connection.Data[keyPassword]) > 0 {
		return connection.Data[keyPassword], nil
	}
	fresh, err := r.NewPassword()
	return []byte(fresh), err
}

// begin writes down the new password of a request before anybody sets it, once for each request. A login that was never
// this object's gets none.
func (r *Reconciler) begin(ctx context.Context, l *v1alpha1.SQLServerLogin, secret *corev1.Secret, request *v1alpha1.Request) (*corev1.Secret, error) {
	data := maps.Clone(secret.Data)
	next := secret.DeepCopy()
	if request != nil && l.Status.SID != "" && !rotated(secret, request) {
		fresh, err := r.NewPassword()
		if err != nil {
			return nil, err
		}
		data[keyNext] = []byte(fresh)
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationRotation, request.ID)
	}
	return r.change(ctx, secret, next, data)
}

// rotated tells whether the new password of a request was written down.
func rotated(secret *corev1.Secret, request *v1alpha1.Request) bool {
	return secret != nil && secret.Annotations[v1alpha1.AnnotationRotation] == request.ID
}

// publish tells applications the password that every replica has, and how to connect. Then it is the present one.
func (r *Reconciler) publish(ctx context.Context, l *v1alpha1.SQLServerLogin, s declared.Server, p passwords, o *outcome) error {
	ca := &corev1.ConfigMap{}
	name := v1alpha1.CAConfigMapName(s.Key.Name)
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: l.Namespace, Name: name}, ca); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read ConfigMap %s: %w", name, err)
	}
	if ca.Data[connstr.FileCA] == "" {
		o.ready, o.again = declared.Unknown(v1alpha1.ReasonServerUnavailable, "the certificate authority of "+s.Key.Name+" does not exist yet"), declared.AfterFailure
		return nil
	}
	data, err := binding(l, s, string(p.wanted), []byte(ca.Data[connstr.FileCA]))
	if err != nil {
		return err
	}
	if _, err = r.keep(ctx, l, p.connection, l.ConnectionSecretName(), typeBinding, data, o.result.SID); err != nil {
		return err
	}
	o.published = true
	if !p.next {
		return nil
	}
	return r.settle(ctx, p.own, []byte(p.wanted))
}

// giveUp forgets a new password that the login does not get.
func (r *Reconciler) giveUp(ctx context.Context, p passwords) error {
	return r.settle(ctx, p.own, p.own.Data[keyPassword])
}

func (r *Reconciler) settle(ctx context.Context, secret *corev1.Secret, password []byte) error {
	data := maps.Clone(secret.Data)
	data[keyPassword] = password
	delete(data, keyNext)
	_, err := r.change(ctx, secret, secret.DeepCopy(), data)
	return err
}

// secret asks the API server: what the cache does not show yet must not be overwritten.
func (r *Reconciler) secret(ctx context.Context, l *v1alpha1.SQLServerLogin, name string) (*corev1.Secret, error) {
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

// owns tells whether the operator made the Secret for this object, or for an earlier one of its name.
func owns(l *v1alpha1.SQLServerLogin, secret *corev1.Secret) bool {
	return secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy && secret.Annotations[v1alpha1.AnnotationLogin] == l.Name
}

// keep creates a Secret, or changes the one that is there. sid is the login's, or empty.
func (r *Reconciler) keep(ctx context.Context, l *v1alpha1.SQLServerLogin, have *corev1.Secret, name string, kind corev1.SecretType, data map[string][]byte, sid string) (*corev1.Secret, error) {
	secret := have.DeepCopy()
	if have == nil {
		secret = &corev1.Secret{Type: kind, Data: data, ObjectMeta: metav1.ObjectMeta{
			Namespace: l.Namespace, Name: name,
			Labels:      map[string]string{v1alpha1.LabelName: v1alpha1.AppName, v1alpha1.LabelManagedBy: v1alpha1.ManagedBy},
			Annotations: map[string]string{v1alpha1.AnnotationLogin: l.Name},
		}}
	}
	if sid != "" {
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, v1alpha1.AnnotationLoginSID, sid)
	}
	if have != nil {
		return r.change(ctx, have, secret, data)
	}
	desired.KeepFromPruning(&secret.ObjectMeta)
	if err := r.Create(ctx, secret, client.FieldOwner(declared.FieldOwner)); err != nil {
		return nil, fmt.Errorf("create Secret %s: %w", name, err)
	}
	return secret, nil
}

// change writes what is new, on the version that was read.
func (r *Reconciler) change(ctx context.Context, have, next *corev1.Secret, data map[string][]byte) (*corev1.Secret, error) {
	next.Data = data
	desired.KeepFromPruning(&next.ObjectMeta)
	if equality.Semantic.DeepEqual(have, next) {
		return have, nil
	}
	err := r.Patch(ctx, next, client.MergeFromWithOptions(have, client.MergeFromWithOptimisticLock{}), client.FieldOwner(declared.FieldOwner))
	if err != nil {
		return nil, fmt.Errorf("change Secret %s: %w", have.Name, err)
	}
	return next, nil
}

// forget deletes the Secrets that the operator made for a login that is gone. They have no owner instead: Kubernetes may
// delete what an object owns while the object still waits for the end of its login.
func (r *Reconciler) forget(ctx context.Context, l *v1alpha1.SQLServerLogin) error {
	password, _, _ := l.PasswordSecret()
	for _, name := range []string{l.ConnectionSecretName(), password} {
		secret, err := r.secret(ctx, l, name)
		if err != nil {
			return err
		}
		if secret == nil || !owns(l, secret) {
			continue
		}
		if err := r.Delete(ctx, secret, client.Preconditions{UID: &secret.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete Secret %s: %w", name, err)
		}
	}
	return nil
}

// trimmed takes away one line end, which `echo … | kubectl create secret` leaves behind.
func trimmed(password []byte) []byte {
	return bytes.TrimSuffix(bytes.TrimSuffix(password, []byte("\n")), []byte("\r"))
}
