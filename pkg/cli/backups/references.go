package backups

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Unencrypted reports whether backups travel to a store over plain HTTP.
func Unencrypted(s *v1alpha1.StoreSpec) bool {
	return s != nil &&
		((s.S3 != nil && strings.HasPrefix(s.S3.Endpoint, "http://")) ||
			(s.Azure != nil && strings.HasPrefix(s.Azure.ContainerURL, "http://")))
}

// CheckReferences refuses a store whose Secret or ConfigMap is missing from the namespace, or lacks what
// the operator needs.
// The warnings name what the user is not allowed to read, and what is unwise. It does not contact the store.
func CheckReferences(
	ctx context.Context,
	c client.Reader,
	self cmdline.Program,
	namespace string,
	s *v1alpha1.StoreSpec,
) (warnings []string, err error) {
	if s == nil {
		return nil, nil
	}

	r := referenceChecker{client: c, self: self, namespace: namespace, location: s.Location()}
	if Unencrypted(s) {
		r.addWarning("backups travel to %s unencrypted, because its URL begins with http://", r.location.Host())
	}

	secret, ca := s.References()
	if secret == nil {
		r.addWarning("no Secret is named, so the pods must have a cloud identity for %s", r.location.Host())
	} else if err := r.checkSecret(ctx, secret.Name); err != nil {
		return nil, err
	}

	if ca != nil {
		err = r.checkCertificate(ctx, ca.Name, ca.Key)
	}

	return r.warnings, err
}

type referenceChecker struct {
	client    client.Reader
	self      cmdline.Program
	namespace string
	location  backup.Location
	warnings  []string
}

func (r *referenceChecker) addWarning(format string, args ...any) {
	r.warnings = append(r.warnings, fmt.Sprintf(format, args...))
}

// readIfAllowed returns false without an error if the user is not allowed to read the object.
func (r *referenceChecker) readIfAllowed(ctx context.Context, kind, name string, into client.Object, create string) (bool, error) {
	switch err := r.client.Get(ctx, client.ObjectKey{Namespace: r.namespace, Name: name}, into); {
	case apierrors.IsForbidden(err):
		r.addWarning("%s %s is not checked: you are not allowed to read it", kind, name)
		return false, nil
	case apierrors.IsNotFound(err):
		return false, exit.Errorf(exit.NotFound, "create it: "+create, "there is no %s %s in namespace %s",
			kind, name, r.namespace)
	case err != nil:
		return false, fmt.Errorf("read %s %s: %w", kind, name, err)
	}

	return true, nil
}

func (r *referenceChecker) checkSecret(ctx context.Context, name string) error {
	files := []string{backup.KeyAccessKeyID, backup.KeySecretAccessKey}
	if r.location.Azure != nil {
		files = []string{backup.KeySASToken}
	}

	create := r.self.Kubectl("create secret generic %s -n %s --from-file=%s=FILE",
		advice.Quote(name), r.namespace, strings.Join(files, "=FILE --from-file="))
	var s corev1.Secret
	if ok, err := r.readIfAllowed(ctx, "Secret", name, &s, create); !ok {
		return err
	}

	_, err := store.CredentialsFromSecret(r.location, "Secret "+name, s.Data)

	return Explain(err)
}

func (r *referenceChecker) checkCertificate(ctx context.Context, name, key string) error {
	create := r.self.Kubectl("create configmap %s -n %s --from-file=%s=FILE",
		advice.Quote(name), r.namespace, advice.Quote(key))
	var m corev1.ConfigMap
	if ok, err := r.readIfAllowed(ctx, "ConfigMap", name, &m, create); !ok {
		return err
	}

	origin := fmt.Sprintf("key %s of ConfigMap %s", key, name)
	_, err := store.ReadCA(origin, cmp.Or(m.Data[key], string(m.BinaryData[key])))

	return Explain(err)
}

func setReferences(s *v1alpha1.StoreSpec, secret *v1alpha1.SecretReference, ca *v1alpha1.ConfigMapKeyReference) {
	if s.S3 != nil {
		s.S3.CredentialsSecretRef = secret
		s.S3.CAConfigMapRef = ca
	} else {
		s.Azure.CredentialsSecretRef = secret
		s.Azure.CAConfigMapRef = ca
	}
}

// OpenAsPods opens a store with the Secret and the ConfigMap that it names. Without a Secret that the user can read, it
// takes the keys in the environment. It sends no request.
func OpenAsPods(ctx context.Context, c client.Reader, namespace string, s *v1alpha1.StoreSpec) (store.Store, error) {
	keys, ca := s.References()
	var secret corev1.Secret
	if keys == nil || c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: keys.Name}, &secret) != nil {
		return new(Access).Open(s)
	}

	credentials, err := store.CredentialsFromSecret(s.Location(), "Secret "+keys.Name, secret.Data)
	if err != nil {
		return nil, err
	}

	var m corev1.ConfigMap
	if ca != nil && c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: ca.Name}, &m) == nil {
		credentials.CA = cmp.Or(m.Data[ca.Key], string(m.BinaryData[ca.Key]))
	}

	return cloud.Open(s.Location(), credentials)
}
