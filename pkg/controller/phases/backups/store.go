package backups

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// SpecError is a fault in a spec, or in an object that it names, which a person must correct. The text says how.
type SpecError string

func (e SpecError) Error() string { return string(e) }

func specErrorf(format string, args ...any) error { return SpecError(fmt.Sprintf(format, args...)) }

// ResolveStore checks the spec of a backup store, and returns its location with the credentials from the user's Secret
// and ConfigMap. liveReader must bypass the cache, which lacks users' objects. Each error begins with fieldName, such
// as "spec.backup.store". It is a [SpecError] unless the API server has failed.
func ResolveStore(
	ctx context.Context,
	liveReader client.Reader,
	namespace, fieldName string,
	spec *v1alpha1.StoreSpec,
) (backup.Credentials, error) {
	credentials, err := resolveStore(ctx, liveReader, namespace, spec)
	var fault *store.Error
	switch {
	case errors.As(err, &fault):
		return backup.Credentials{}, specErrorf("%s: %s", fieldName, withRemedy(fault.Message, fault.Remedy))
	case err != nil:
		return backup.Credentials{}, fmt.Errorf("%s: %w", fieldName, err)
	}

	return credentials, nil
}

// resolveStore returns the location of a store, with the keys from the Secret and the certificate authority from the
// ConfigMap that its spec names. Both are optional.
func resolveStore(
	ctx context.Context,
	live client.Reader,
	namespace string,
	spec *v1alpha1.StoreSpec,
) (backup.Credentials, error) {
	credentials := backup.Credentials{For: spec.Location()}
	if err := checkLocation(credentials.For); err != nil {
		return credentials, err
	}

	keys, ca := spec.References()
	var err error
	if keys != nil {
		var secret corev1.Secret
		if err := readReferencedObject(ctx, live, namespace, "Secret", keys.Name, &secret); err != nil {
			return credentials, err
		}

		if credentials, err = store.CredentialsFromSecret(
			credentials.For, "Secret "+keys.Name, secret.Data,
		); err != nil {
			return credentials, err
		}
	}

	if ca != nil {
		credentials.CA, err = readCA(ctx, live, namespace, *ca)
	}

	return credentials, err
}

// checkLocation returns an error unless the location is in S3 or Azure and has a valid prefix.
func checkLocation(location backup.Location) error {
	var err error
	switch {
	case location.S3 != nil:
		_, err = store.CleanPrefix(location.S3.Prefix)
	case location.Azure != nil:
		_, err = store.CleanPrefix(location.Azure.Prefix)
	default:
		err = SpecError("it must have one of s3 and azure")
	}

	return err
}

// readCA returns the certificates of the store's authority from a user's ConfigMap.
func readCA(
	ctx context.Context,
	live client.Reader,
	namespace string,
	ref v1alpha1.ConfigMapKeyReference,
) (string, error) {
	var configMap corev1.ConfigMap
	if err := readReferencedObject(ctx, live, namespace, "ConfigMap", ref.Name, &configMap); err != nil {
		return "", err
	}

	pem, ok := configMap.Data[ref.Key]
	if binary, has := configMap.BinaryData[ref.Key]; has {
		pem = string(binary)
		ok = true
	}

	if !ok {
		return "", specErrorf("ConfigMap %s has no key %s; add it, or name another key in caConfigMapRef",
			ref.Name, ref.Key)
	}

	return store.ReadCA("key "+ref.Key+" of ConfigMap "+ref.Name, pem)
}

// readReferencedObject reads an object that the spec names into obj. A missing object is a [SpecError].
func readReferencedObject(
	ctx context.Context,
	live client.Reader,
	namespace, kind, name string,
	obj client.Object,
) error {
	err := live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, obj)
	switch {
	case apierrors.IsNotFound(err):
		return specErrorf("%s %s does not exist; create it in namespace %s", kind, name, namespace)
	case err != nil:
		return fmt.Errorf("cannot read %s %s: %w", kind, name, err)
	}

	return nil
}

// withRemedy joins a message and its remedy, which can be empty.
func withRemedy(message, remedy string) string {
	if remedy == "" {
		return message
	}

	return message + "; " + remedy
}
