package desired

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// Keys in Secrets.
const (
	KeyPassword   = "password"
	KeyTLSCert    = corev1.TLSCertKey       // tls.crt
	KeyTLSKey     = corev1.TLSPrivateKeyKey // tls.key
	KeyCA         = "ca.crt"
	KeyManager    = "manager.crt"
	KeyManagerKey = "manager.key"
)

// OperatorSecret holds the password of the login kubectl_mssql.
func (s Server) OperatorSecret(password string) *corev1.Secret {
	return s.newSecret(v1alpha1.OperatorSecretName(s.Name), s.Labels(), map[string][]byte{
		KeyPassword: []byte(password),
	})
}

// SASecret holds the generated password of sa, for a spec that names no Secret. It has no owner reference, because the
// volumes outlive the resource and are of little use without the password.
func (s Server) SASecret(password string) *corev1.Secret {
	secret := s.newSecret(v1alpha1.DefaultSAPasswordSecretName(s.Name), s.Labels(),
		map[string][]byte{v1alpha1.SAPasswordKey: []byte(password)})
	s.makeOutliveResource(&secret.ObjectMeta)

	return secret
}

// BackupSecret passes the credentials of the backup store to the instance managers.
func (s Server) BackupSecret(credentials []byte) *corev1.Secret {
	return s.newSecret(v1alpha1.BackupSecretName(s.Name), s.Labels(), map[string][]byte{
		backup.CredentialsFile: credentials,
	})
}

// RestoredPasswordsSecret passes the passwords that a recovery has brought back to the reconciler of logins.
func (s Server) RestoredPasswordsSecret(byLogin map[string][]byte) *corev1.Secret {
	return s.newSecret(v1alpha1.RestoredPasswordsSecretName(s.Name), s.Labels(), byLogin)
}

// RecoverySecret holds the recovery key. It has no owner reference, because the backups outlive the
// resource. No pod mounts it.
func (s Server) RecoverySecret(private, public string) *corev1.Secret {
	secret := s.newSecret(v1alpha1.RecoverySecretName(s.Name), s.Labels(),
		map[string][]byte{v1alpha1.RecoveryKeyPrivate: []byte(private), v1alpha1.RecoveryKeyPublic: []byte(public)})
	secret.OwnerReferences = nil
	KeepFromPruning(&secret.ObjectMeta)

	return secret
}

// CASecret holds the certificate authority. It has no owner reference, because clients keep trusting it.
func (s Server) CASecret(cert, key []byte) *corev1.Secret {
	secret := s.newSecret(v1alpha1.CASecretName(s.Name), s.Labels(),
		map[string][]byte{KeyTLSCert: cert, KeyTLSKey: key})
	s.makeOutliveResource(&secret.ObjectMeta)

	return secret
}

// ReplicaTLS holds the certificates and keys of one replica, all as PEM.
type ReplicaTLS struct {
	ServerCert, ServerKey   []byte
	ManagerCert, ManagerKey []byte
	CA                      []byte
}

// ReadReplicaTLS returns the contents of a replica's Secret.
func ReadReplicaTLS(data map[string][]byte) ReplicaTLS {
	return ReplicaTLS{
		ServerCert:  data[KeyTLSCert],
		ServerKey:   data[KeyTLSKey],
		ManagerCert: data[KeyManager],
		ManagerKey:  data[KeyManagerKey],
		CA:          data[KeyCA],
	}
}

// ReplicaTLSSecret returns the Secret with a replica's certificates and keys.
func (s Server) ReplicaTLSSecret(replica string, t ReplicaTLS) *corev1.Secret {
	return s.newSecret(v1alpha1.ReplicaTLSSecretName(replica), s.ReplicaLabels(replica), map[string][]byte{
		KeyTLSCert:    t.ServerCert,
		KeyTLSKey:     t.ServerKey,
		KeyManager:    t.ManagerCert,
		KeyManagerKey: t.ManagerKey,
		KeyCA:         t.CA,
	})
}

func (s Server) newSecret(name string, labels map[string]string, data map[string][]byte) *corev1.Secret {
	secret := &corev1.Secret{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: s.ownedObjectMeta(name),
		Type:       corev1.SecretTypeOpaque,
		Data:       data,
	}
	secret.Labels = labels

	return secret
}
