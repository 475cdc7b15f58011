package login

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/passwordflaw"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// passwordState is the state of a login's password in its Secrets.
type passwordState struct {
	// wanted is the password that the login must have.
	wanted ag.Password
	// earlier are the passwords that the login may still have.
	earlier []ag.Password
	// flaw is nil unless wanted has an invisible character.
	flaw *passwordflaw.Flaw
	// rotating is true if wanted is a new password from a rotate request.
	rotating bool
	// secretVersion is the resourceVersion of the Secret that holds wanted.
	secretVersion string
	// originSecret names the user's Secret that wanted has come from. It is empty for a generated password.
	originSecret string
	// copyTimedOut is true once the replicas have had loginCopyTimeout to copy the login.
	copyTimedOut bool
	// passwordSecret is the Secret with the password if the operator created it, and otherwise nil.
	passwordSecret *corev1.Secret
	// connection is the Secret that applications mount, or nil.
	connection *corev1.Secret
}

// isPublished reports whether the connection Secret already has the wanted password.
func (p passwordState) isPublished() bool {
	return p.connection != nil && string(p.connection.Data[keyPassword]) == string(p.wanted)
}

// publishedSID returns the SID of the login that applications use, or "" if it is unknown. A Windows login has the same
// SID on every server, so its SID counts only if the connection Secret is for this server.
func (p passwordState) publishedSID(login *v1alpha1.SQLServerLogin, server declared.Server) string {
	if p.connection == nil ||
		(login.IsWindows() && p.connection.Annotations[v1alpha1.AnnotationLoginServer] != server.Key.Name) {
		return ""
	}

	return p.connection.Annotations[v1alpha1.AnnotationLoginSID]
}

// mustWaitFor reports whether a new password must be kept from applications because the given replicas have not copied
// it yet. The wait ends after a timeout.
func (p passwordState) mustWaitFor(replicas []string) bool {
	return len(replicas) > 0 && !p.isPublished() && !p.copyTimedOut
}

// loadPasswords reads the login's Secrets. It creates the one with the password if necessary, and stores the new
// password for a rotate request. A non-nil problem is the condition Ready for a fault that a user must fix.
func (r *Reconciler) loadPasswords(
	ctx context.Context,
	from client.Reader,
	login *v1alpha1.SQLServerLogin,
	request *v1alpha1.Request,
) (passwords passwordState, problem *metav1.Condition, err error) {
	passwords.connection, problem, err = r.loadConnectionSecret(ctx, from, login)
	if err != nil || problem != nil || login.IsWindows() {
		return passwords, problem, err
	}

	secret, problem, err := r.loadPasswordSecret(ctx, from, login, passwords.connection)
	if err != nil || problem != nil {
		return passwords, problem, err
	}

	if err := r.forgetRestoredPassword(ctx, login); err != nil {
		return passwords, nil, err
	}

	// The origin is the user's Secret that the password has come from, if there is one.
	passwords.originSecret = passwordOrigin(login, secret)
	if why := whyNotSharable(login, secret); why != "" {
		return passwords, newProblem(v1alpha1.ReasonSecretRefused, "%s", why), nil
	}

	name, key, isGenerated := login.PasswordSecret()

	password := textfile.SharedPassword(secret.Data[key])
	if len(password) == 0 {
		return passwords, newProblem(v1alpha1.ReasonSecretKeyMissing,
			"Secret %s has no key %s with the password of login %s",
			name, key, login.LoginName()), nil
	}

	passwords.flaw = passwordflaw.InSecret(login.Namespace, name, key, secret.Data[key])
	if !isText(password) {
		return passwords, newProblem(v1alpha1.ReasonPasswordNotText,
			"the password in the key %s of Secret %s is not text: it %s. "+
				"The login gets the password when you correct the Secret. %s",
			key, name, passwords.flaw.Cause, passwords.flaw.Remedy()), nil
	}

	if isGenerated {
		if secret, err = r.beginRotationIfRequested(ctx, login, secret, request); err != nil {
			return passwords, nil, err
		}

		passwords.passwordSecret = secret
	}

	return passwords.withWanted(ag.Password(password), secret, isGenerated), nil, nil
}

// withWanted returns the state with the password that the login must get, and those that it may still have. The wanted
// password is the current one from the Secret, unless the Secret is generated and holds a newer one from a rotation.
func (p passwordState) withWanted(current ag.Password, secret *corev1.Secret, isGenerated bool) passwordState {
	p.wanted = current
	p.secretVersion = secret.ResourceVersion

	if next := secret.Data[keyNext]; isGenerated && len(next) > 0 {
		p.earlier = []ag.Password{p.wanted}
		p.wanted = ag.Password(next)
		p.rotating = true
		p.originSecret = ""
		p.flaw = nil
	}

	if p.connection != nil {
		// The login may still have the password that applications use now.
		inUse := ag.Password(p.connection.Data[keyPassword])
		if inUse != "" && inUse != p.wanted && !slices.Contains(p.earlier, inUse) {
			p.earlier = append(p.earlier, inUse)
		}
	}

	return p
}

// loadPasswordSecret returns the Secret with the password, and creates it unless the spec names a user's Secret. A
// non-nil problem says why the login cannot use it. connection can be nil.
func (r *Reconciler) loadPasswordSecret(
	ctx context.Context,
	from client.Reader,
	login *v1alpha1.SQLServerLogin,
	connection *corev1.Secret,
) (secret *corev1.Secret, problem *metav1.Condition, err error) {
	name, _, isGenerated := login.PasswordSecret()

	secret, err = readSecret(ctx, from, login, name)
	switch {
	case err != nil:
		return nil, nil, err
	case secret != nil:
		return secret, checkPasswordSecret(login, secret), nil
	case !isGenerated:
		return nil, newProblem(v1alpha1.ReasonSecretMissing, "Secret %s in spec.passwordSecretRef does not exist",
			name), nil
	}

	password, err := r.firstPassword(ctx, login, connection)
	if err != nil {
		return nil, nil, err
	}

	data := map[string][]byte{keyPassword: password}
	inheritOrigin := func(meta *metav1.ObjectMeta) { setPasswordOrigin(meta, passwordOrigin(login, connection)) }
	secret, err = r.ensureSecret(ctx, login, nil, name, corev1.SecretTypeOpaque, data, inheritOrigin)

	return secret, nil, err
}

// checkPasswordSecret returns a false condition Ready if the login must not take its password from this Secret, or nil.
// Applications can read that password in the connection Secret, so it must not be a secret that serves another purpose.
func checkPasswordSecret(login *v1alpha1.SQLServerLogin, secret *corev1.Secret) *metav1.Condition {
	name, key, isGenerated := login.PasswordSecret()
	switch {
	case secret.Labels[v1alpha1.LabelUsable] == v1alpha1.UsableAsAuthority:
		return newProblem(v1alpha1.ReasonSecretRefused,
			"Secret %s holds a certificate authority. Name another Secret in spec.passwordSecretRef", name)
	case declared.IsRecoveryKey(secret.Data[key]):
		return newProblem(v1alpha1.ReasonSecretRefused,
			"the key %s of Secret %s holds a recovery key. Name another Secret in spec.passwordSecretRef", key, name)
	// A database can take its master key's password only from a Secret with this label.
	case key == v1alpha1.MasterKeyPasswordKey && secret.Labels[v1alpha1.LabelUsable] != "":
		return newProblem(v1alpha1.ReasonSecretRefused,
			"the key %s of Secret %s holds the password of a master key. Name another Secret in spec.passwordSecretRef",
			key, name)
	case !isGenerated && isOtherOperatorSecret(login, secret, key):
		return newProblem(v1alpha1.ReasonSecretRefused,
			"the operator has created Secret %s, and its key %s is not the password of this login. "+
				"Name a Secret of your own in spec.passwordSecretRef", name, key)
	case isGenerated && !ownsSecret(login, secret):
		return newProblem(v1alpha1.ReasonNameTaken,
			"Secret %s exists and does not belong to this login: name it in spec.passwordSecretRef if it has the "+
				"password%s", name, deletionAdvice(secret))
	}

	return nil
}

// secretsHaveSamePassword reports whether the cache has both Secrets of a login with the same password, and no rotation
// is in progress. It is false for a password in a user's Secret, which the cache does not have.
func (r *Reconciler) secretsHaveSamePassword(ctx context.Context, login *v1alpha1.SQLServerLogin) bool {
	name, key, isGenerated := login.PasswordSecret()
	if !isGenerated {
		return false
	}

	var password corev1.Secret
	if r.Get(ctx, client.ObjectKey{Namespace: login.Namespace, Name: name}, &password) != nil {
		return false
	}

	var connection corev1.Secret
	if r.Get(ctx, client.ObjectKey{
		Namespace: login.Namespace,
		Name:      login.ConnectionSecretName(),
	}, &connection) != nil {
		return false
	}

	isRotating := len(password.Data[keyNext]) > 0

	return !isRotating && bytes.Equal(password.Data[key], connection.Data[keyPassword])
}

// firstPassword returns the password for a new password Secret. If the connection Secret has one, the password Secret
// was lost and gets that password back. Otherwise it is the one that a recovery has brought back, or a random one.
func (r *Reconciler) firstPassword(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	connection *corev1.Secret,
) ([]byte, error) {
	if connection != nil && len(connection.Data[keyPassword]) > 0 {
		return connection.Data[keyPassword], nil
	}

	restored, err := readRestoredPasswords(ctx, r.Live, login)
	if err != nil {
		return nil, err
	}

	if password := restored.Data[login.Name]; len(password) > 0 {
		return password, nil
	}

	fresh, err := r.NewPassword()

	return []byte(fresh), err
}

// isText reports whether a password can be sent to SQL Server and put into a variable.
func isText(password string) bool {
	return utf8.ValidString(password) && !strings.ContainsRune(password, 0)
}
