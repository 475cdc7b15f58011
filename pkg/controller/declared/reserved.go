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

// ReservedIn returns the keys of Secrets that any server of the namespace uses. It reads all servers, because an object
// on one server must not publish the keys of another.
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
		reserved.addServer(group.Name, &group.Spec.ServerSpec, reflect.ValueOf(&group.Spec))

		if group.Spec.Contained {
			reserved.reserveKeys(group.Name, v1alpha1.MachineKeySecretName(group.Name))
		}
	}

	for i := range instances.Items {
		instance := &instances.Items[i]
		reserved.addServer(instance.Name, &instance.Spec.ServerSpec, reflect.ValueOf(&instance.Spec))
	}

	return reserved, nil
}

// Owner returns a server that uses the key, or with an empty key any part of the Secret. It returns "" if
// there is none.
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

func (r *Reserved) reserveKeys(server, secret string, keys ...string) {
	if secret != "" {
		*r = append(*r, reservation{server: server, secret: secret, keys: keys})
	}
}

// addServer reserves the Secrets that the operator creates for a server, and those that the server's spec names.
func (r *Reserved) addServer(server string, shared *v1alpha1.ServerSpec, spec reflect.Value) {
	// A person may have restored these without the operator's label.
	r.reserveKeys(server, v1alpha1.OperatorSecretName(server))
	r.reserveKeys(server, v1alpha1.CASecretName(server))
	r.reserveKeys(server, v1alpha1.RecoverySecretName(server), v1alpha1.RecoveryKeyPrivate)

	if shared.ActiveDirectory != nil {
		r.reserveKeys(server, v1alpha1.DirectorySecretName(server))
	}

	sa, key := shared.SAPasswordSecret(server)
	r.reserveKeys(server, sa, key)
	r.addFields(server, "", spec)
}

// addFields reserves the Secrets that are referenced anywhere below a field of the spec. By the conventions of
// Kubernetes such fields have "Secret" in their names, so a new one is covered without a change here.
func (r *Reserved) addFields(server, field string, v reflect.Value) {
	v = reflect.Indirect(v)

	switch {
	case !v.IsValid() || !v.CanInterface() || v.IsZero():
	case v.Kind() == reflect.Slice || v.Kind() == reflect.Map:
		for _, item := range v.Seq2() {
			r.addFields(server, field, item)
		}
	case strings.Contains(field, "Secret"):
		r.reserveKeys(server, secretName(v), usedKeys(field, v)...)
	case v.Kind() == reflect.Struct:
		for f, value := range v.Fields() {
			r.addFields(server, f.Name, value)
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

// usedKeys returns the keys of a Secret that a reference in the named field uses. For a kind of reference that it does
// not know it returns nil, which reserves the whole Secret.
func usedKeys(field string, ref reflect.Value) (keys []string) {
	switch field {
	case "CredentialsSecretRef":
		return []string{backup.KeyAccessKeyID, backup.KeySecretAccessKey, backup.KeySessionToken, backup.KeySASToken}
	case "PasswordSecretRef": // of the monitoring login, whose tools keep connection strings beside the password
		return nil
	case "KeytabSecretRef": // the account's password or another keytab may be beside it
		return nil
	case "RecoveryKeySecretRef":
		return []string{v1alpha1.RecoveryKeyPrivate}
	}

	var items []corev1.KeyToPath
	switch x := ref.Interface().(type) {
	case corev1.SecretKeySelector:
		keys = append(keys, x.Key)
	case v1alpha1.SecretKeyRef:
		keys = append(keys, x.Key)
	case corev1.SecretVolumeSource:
		items = x.Items
	case corev1.SecretProjection:
		items = x.Items
	}

	for _, item := range items {
		keys = append(keys, item.Key)
	}

	return keys
}
