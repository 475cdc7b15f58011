package podcheck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/productkey"
)

// safeSysctls are those that the Pod Security Standards allow. A kubelet rejects a pod with others only
// after it is scheduled.
var safeSysctls = []string{
	"kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_local_reserved_ports",
	"net.ipv4.ip_unprivileged_port_start",
	"net.ipv4.ping_group_range", "net.ipv4.tcp_syncookies", "net.ipv4.tcp_fin_timeout",
	"net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes",
}

// Spec returns the first reason why no pod must be created from the spec, or nil. It reads each object
// that the pod options name.
func Spec(ctx context.Context, from client.Reader, s desired.Server) (*scope.Problem, error) {
	if c := s.Spec.PodSecurityContext; c != nil {
		for _, sysctl := range c.Sysctls {
			if !slices.Contains(safeSysctls, sysctl.Name) {
				return newProblem(v1alpha1.ReasonInvalidSpec,
					"spec.podSecurityContext sets the sysctl %s, which needs privileges. Remove it", sysctl.Name), nil
			}
		}
	}

	for _, r := range listReferences(s.Spec) {
		if len(validation.IsDNS1123Subdomain(r.name)) > 0 {
			// The name is not quoted: it may be a secret that was pasted into the wrong field.
			return newProblem(v1alpha1.ReasonInvalidSpec, "%s does not have a valid name of a %s. Correct it",
				r.field, r.kind), nil
		}

		o := map[string]client.Object{
			kindSecret:    &corev1.Secret{},
			kindConfigMap: &corev1.ConfigMap{},
			kindClaim:     &corev1.PersistentVolumeClaim{},
		}[r.kind]
		switch err := from.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: r.name}, o); {
		case apierrors.IsNotFound(err):
			o = nil
		case err != nil:
			return nil, fmt.Errorf("read %s %s: %w", r.kind, r.name, err)
		}

		if p := r.checkObject(s, o); p != nil {
			return p, nil
		}
	}

	return nil, nil
}

func newProblem(reason, format string, args ...any) *scope.Problem {
	return &scope.Problem{Reason: reason, Message: productkey.Redact(fmt.Sprintf(format, args...))}
}

// checkObject returns what is wrong with the object that the reference names, or nil. o is nil if it does not exist.
func (r reference) checkObject(s desired.Server, o client.Object) *scope.Problem {
	what := fmt.Sprintf("%s %s of %s", r.kind, r.name, r.field)

	missing := v1alpha1.ReasonObjectMissing
	keyMissing := v1alpha1.ReasonObjectMissing
	if r.kind == kindSecret {
		missing = v1alpha1.ReasonSecretMissing
		keyMissing = v1alpha1.ReasonSecretKeyMissing
	}

	switch {
	case r.isReserved(s, o):
		return newProblem(v1alpha1.ReasonInvalidSpec, "%s is reserved for the operator. Name a %s of your own",
			what, r.kind)
	case r.optional:
		return nil
	case o == nil || (o.GetDeletionTimestamp() != nil && r.kind == kindClaim):
		return newProblem(missing, "%s does not exist. Create it, or remove it from the spec", what)
	}

	for _, key := range r.keys {
		value, found := valueOf(o, key)
		if !found {
			return newProblem(keyMissing, "%s does not have the key %s. Add it, or name another key", what, key)
		}

		if r.field != fieldProductKey {
			continue
		}

		if _, err := productkey.Read(value); err != nil {
			return newProblem(v1alpha1.ReasonInvalidSpec, "the key %s of %s %v. Correct the Secret", key, what, err)
		}
	}

	if claim, ok := o.(*corev1.PersistentVolumeClaim); ok &&
		len(s.Replicas) > 1 &&
		!slices.Contains(claim.Spec.AccessModes, corev1.ReadWriteMany) &&
		!slices.Contains(claim.Spec.AccessModes, corev1.ReadOnlyMany) {
		return newProblem(v1alpha1.ReasonInvalidSpec,
			"%s cannot be mounted by replicas on different nodes. Use one with ReadWriteMany or ReadOnlyMany", what)
	}

	return nil
}

// isReserved reports whether the object is a Secret of the operator or the volume of a server, of this resource or
// another. The operator's ConfigMaps hold nothing secret.
func (r reference) isReserved(s desired.Server, o client.Object) bool {
	if r.kind == kindConfigMap {
		return false
	}

	if o != nil &&
		(o.GetLabels()[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy ||
			o.GetAnnotations()[v1alpha1.AnnotationLastPod] != "") {
		return true
	}

	if r.kind == kindClaim {
		return slices.ContainsFunc(s.Replicas, func(replica string) bool {
			return r.name == desired.DataClaimName(replica)
		})
	}

	if r.name == s.Spec.AuthoritySecretName() ||
		(o != nil && o.GetLabels()[v1alpha1.LabelUsable] == v1alpha1.UsableAsAuthority) {
		return true
	}

	// A person may have restored these without their labels.
	if slices.Contains([]string{
		v1alpha1.CASecretName(s.Name),
		v1alpha1.RecoverySecretName(s.Name),
		v1alpha1.OperatorSecretName(s.Name),
		v1alpha1.MachineKeySecretName(s.Name),
	}, r.name) {
		return true
	}

	// A pod starts without an optional Secret, and would get it when the operator creates one of that name.
	return o == nil && r.optional && slices.ContainsFunc([]func(string) string{
		v1alpha1.CASecretName, v1alpha1.OperatorSecretName, v1alpha1.RecoverySecretName, v1alpha1.BackupSecretName,
		v1alpha1.DefaultSAPasswordSecretName, v1alpha1.ReplicaTLSSecretName, v1alpha1.MachineKeySecretName,
		v1alpha1.DirectorySecretName,
	}, func(name func(string) string) bool { return strings.HasSuffix(r.name, name("")) })
}

func valueOf(o client.Object, key string) (value []byte, found bool) {
	switch o := o.(type) {
	case *corev1.Secret:
		value, found = o.Data[key]
	case *corev1.ConfigMap:
		_, found = o.Data[key]
		if !found {
			_, found = o.BinaryData[key]
		}
	}

	return value, found
}
