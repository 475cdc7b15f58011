package declared

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// Reserved are the keys of Secrets that the servers of a namespace use. The author of a database or login may have no
// rights on Secrets, and must not get these values through the operator.
type Reserved []reservation

type reservation struct {
	server, secret string
	// keys is empty for the whole Secret.
	keys []string
}

// ReservedIn returns the keys of Secrets that the groups and instances of a namespace use, such as the password of sa.
// Databases and logins must not read those. It covers all servers, so that an object on one server cannot get at the
// keys of another.
func ReservedIn(ctx context.Context, from client.Reader, namespace string) (Reserved, error) {
	var groups v1alpha1.SQLServerAvailabilityGroupList
	var instances v1alpha1.SQLServerInstanceList
	for _, all := range []client.ObjectList{&groups, &instances} {
		if err := from.List(ctx, all, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list the servers of namespace %s: %w", namespace, err)
		}
	}

	var reserved Reserved
	for i := range groups.Items {
		group := &groups.Items[i]
		reserved.reserveSecretsOfServer(group.Name, &group.Spec.ServerSpec, reflect.ValueOf(&group.Spec))

		if group.Spec.Contained {
			reserved.reserveKeys(group.Name, v1alpha1.MachineKeySecretName(group.Name))
		}
	}

	for i := range instances.Items {
		instance := &instances.Items[i]
		reserved.reserveSecretsOfServer(instance.Name, &instance.Spec.ServerSpec, reflect.ValueOf(&instance.Spec))
	}

	return reserved, nil
}

// Owner returns the name of a server that uses the given key of the Secret, or "" if none does. An empty key stands for
// any key of the Secret.
func (r Reserved) Owner(secret, key string) string {
	for _, reservation := range r {
		coversKey := key == "" || len(reservation.keys) == 0 || slices.Contains(reservation.keys, key)
		if reservation.secret == secret && coversKey {
			return reservation.server
		}
	}

	return ""
}

// IsRecoveryKey reports whether a value contains a private recovery key. It checks the value and not the name, because
// a recovery key outlives its server and can be kept in a Secret of any name.
func IsRecoveryKey(value []byte) bool {
	return strings.Contains(strings.ToUpper(textfile.SecretASCII(value)), "AGE-SECRET-KEY-")
}

// reserveKeys records that a server uses these keys of a Secret, or the whole Secret if no key is given.
func (r *Reserved) reserveKeys(server, secret string, keys ...string) {
	if secret != "" {
		*r = append(*r, reservation{server: server, secret: secret, keys: keys})
	}
}

// reserveSecretsOfServer reserves the Secrets that the operator creates for a server, and those that the
// server's spec names.
func (r *Reserved) reserveSecretsOfServer(server string, shared *v1alpha1.ServerSpec, spec reflect.Value) {
	// Reserve the operator's own Secrets by name, because a person may have restored them without its label.
	r.reserveKeys(server, v1alpha1.OperatorSecretName(server))
	r.reserveKeys(server, v1alpha1.CASecretName(server))
	r.reserveKeys(server, v1alpha1.RestoredPasswordsSecretName(server))
	r.reserveKeys(server, v1alpha1.RecoverySecretName(server), v1alpha1.RecoveryKeyPrivate)

	if shared.ActiveDirectory != nil {
		r.reserveKeys(server, v1alpha1.DirectorySecretName(server))
	}

	sa, key := shared.SAPasswordSecret(server)
	r.reserveKeys(server, sa, key)
	r.reserveReferencedSecrets(server, "", spec)
}

// reserveReferencedSecrets walks recursively through a field of a server's spec, and reserves each Secret that it
// refers to. It recognizes a reference by the word "Secret" in the field's name, as is the convention in Kubernetes. So
// new fields are covered automatically.
func (r *Reserved) reserveReferencedSecrets(server, fieldName string, fieldValue reflect.Value) {
	fieldValue = reflect.Indirect(fieldValue)

	switch {
	case !fieldValue.IsValid() || !fieldValue.CanInterface() || fieldValue.IsZero(): // unset or unexported
	case fieldValue.Kind() == reflect.Slice || fieldValue.Kind() == reflect.Map:
		for _, item := range fieldValue.Seq2() {
			r.reserveReferencedSecrets(server, fieldName, item)
		}
	case strings.Contains(fieldName, "Secret"):
		r.reserveKeys(server, secretName(fieldValue), usedKeys(fieldName, fieldValue)...)
	case fieldValue.Kind() == reflect.Struct:
		for f, value := range fieldValue.Fields() {
			r.reserveReferencedSecrets(server, f.Name, value)
		}
	}
}

// secretName returns the name of the Secret in a reference, which is either a string or a struct.
func secretName(ref reflect.Value) string {
	if ref.Kind() == reflect.Struct {
		ref = ref.FieldByNameFunc(func(name string) bool { return name == "Name" || name == "SecretName" })
	}

	return ref.String()
}

// usedKeys returns the keys of a Secret that a reference in a server's spec uses. field is the Go name of the
// reference's field. The result nil reserves the whole Secret, which is also the default for an unknown kind of
// reference.
func usedKeys(field string, ref reflect.Value) (keys []string) {
	switch field {
	case "CredentialsSecretRef":
		return []string{backup.KeyAccessKeyID, backup.KeySecretAccessKey, backup.KeySessionToken, backup.KeySASToken}
	case "PasswordSecretRef": // the Secret of the monitoring login may also hold connection strings
		return nil
	case "KeytabSecretRef": // the Secret may also hold the account's password or another keytab
		return nil
	case "RecoveryKeySecretRef":
		return []string{v1alpha1.RecoveryKeyPrivate}
	}

	var items []corev1.KeyToPath
	switch reference := ref.Interface().(type) {
	case corev1.SecretKeySelector:
		keys = append(keys, reference.Key)
	case v1alpha1.SecretKeyRef:
		keys = append(keys, reference.Key)
	case corev1.SecretVolumeSource:
		items = reference.Items
	case corev1.SecretProjection:
		items = reference.Items
	}

	for _, item := range items {
		keys = append(keys, item.Key)
	}

	return keys
}
