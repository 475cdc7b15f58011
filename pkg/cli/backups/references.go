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
func Unencrypted(spec *v1alpha1.StoreSpec) bool {
	if spec == nil {
		return false
	}

	plainS3 := spec.S3 != nil && strings.HasPrefix(spec.S3.Endpoint, "http://")
	plainAzure := spec.Azure != nil && strings.HasPrefix(spec.Azure.ContainerURL, "http://")

	return plainS3 || plainAzure
}

// CheckReferences refuses a store whose Secret or ConfigMap is missing from the namespace, or lacks what
// the operator needs.
// The warnings name what the user is not allowed to read, and what is unwise. It does not contact the store.
func CheckReferences(
	ctx context.Context,
	reader client.Reader,
	self cmdline.Program,
	namespace string,
	spec *v1alpha1.StoreSpec,
) (warnings []string, err error) {
	if spec == nil {
		return nil, nil
	}

	checker := referenceChecker{client: reader, self: self, namespace: namespace, location: spec.Location()}
	if Unencrypted(spec) {
		checker.addWarning("backups travel to %s unencrypted, because its URL begins with http://",
			checker.location.Host())
	}

	secret, ca := spec.References()
	if secret == nil {
		checker.addWarning("no Secret is named, so the pods must have a cloud identity for %s", checker.location.Host())
	} else if err := checker.checkSecret(ctx, secret.Name); err != nil {
		return nil, err
	}

	if ca != nil {
		err = checker.checkCertificate(ctx, ca.Name, ca.Key)
	}

	return checker.warnings, err
}

// referenceChecker checks the Secret and the ConfigMap of one store, and collects warnings.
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

// readIfAllowed reads an object and reports whether it did. If the user is not allowed to read the object, it adds a
// warning and returns no error. createCommand is the hint for an object that is missing.
func (r *referenceChecker) readIfAllowed(
	ctx context.Context,
	kind, name string,
	into client.Object,
	createCommand string,
) (bool, error) {
	switch err := r.client.Get(ctx, client.ObjectKey{Namespace: r.namespace, Name: name}, into); {
	case apierrors.IsForbidden(err):
		r.addWarning("%s %s is not checked: you are not allowed to read it", kind, name)
		return false, nil
	case apierrors.IsNotFound(err):
		return false, exit.Errorf(exit.NotFound, "create it: "+createCommand, "there is no %s %s in namespace %s",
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

	createCommand := r.self.Kubectl("create secret generic %s -n %s --from-file=%s=FILE",
		advice.Quote(name), r.namespace, strings.Join(files, "=FILE --from-file="))
	var secret corev1.Secret
	if ok, err := r.readIfAllowed(ctx, "Secret", name, &secret, createCommand); !ok {
		return err
	}

	_, err := store.CredentialsFromSecret(r.location, "Secret "+name, secret.Data)

	return Explain(err)
}

func (r *referenceChecker) checkCertificate(ctx context.Context, name, key string) error {
	createCommand := r.self.Kubectl("create configmap %s -n %s --from-file=%s=FILE",
		advice.Quote(name), r.namespace, advice.Quote(key))
	var configMap corev1.ConfigMap
	if ok, err := r.readIfAllowed(ctx, "ConfigMap", name, &configMap, createCommand); !ok {
		return err
	}

	origin := fmt.Sprintf("key %s of ConfigMap %s", key, name)
	_, err := store.ReadCA(origin, cmp.Or(configMap.Data[key], string(configMap.BinaryData[key])))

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
func OpenAsPods(
	ctx context.Context,
	reader client.Reader,
	namespace string,
	spec *v1alpha1.StoreSpec,
) (store.Store, error) {
	secretRef, ca := spec.References()
	var secret corev1.Secret
	if secretRef == nil ||
		reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: secretRef.Name}, &secret) != nil {
		return new(Access).Open(spec)
	}

	credentials, err := store.CredentialsFromSecret(spec.Location(), "Secret "+secretRef.Name, secret.Data)
	if err != nil {
		return nil, err
	}

	var configMap corev1.ConfigMap
	if ca != nil && reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: ca.Name}, &configMap) == nil {
		credentials.CA = cmp.Or(configMap.Data[ca.Key], string(configMap.BinaryData[ca.Key]))
	}

	return cloud.Open(spec.Location(), credentials)
}
