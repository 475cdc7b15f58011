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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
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

// CheckSpec returns the first reason why no pod must be created from the spec, or nil. It checks the sysctls, the
// sidecars, and each Secret, ConfigMap and PVC that the spec puts into a pod.
func CheckSpec(ctx context.Context, from client.Reader, server desired.Server) (*scope.Problem, error) {
	if securityContext := server.Spec.PodSecurityContext; securityContext != nil {
		for _, sysctl := range securityContext.Sysctls {
			if !slices.Contains(safeSysctls, sysctl.Name) {
				return newProblem(v1alpha1.ReasonInvalidSpec,
					"spec.podSecurityContext sets the sysctl %s, which needs privileges. Remove it", sysctl.Name), nil
			}
		}
	}

	if problem := checkSidecars(server); problem != nil {
		return problem, nil
	}

	for _, ref := range listReferences(server.Spec) {
		if problem, err := ref.readAndCheck(ctx, from, server); problem != nil || err != nil {
			return problem, err
		}
	}

	return nil, nil
}

// readAndCheck reads the Secret, ConfigMap or PVC that the spec refers to. It returns why a pod cannot use that object,
// or nil.
func (r reference) readAndCheck(
	ctx context.Context,
	from client.Reader,
	server desired.Server,
) (*scope.Problem, error) {
	if len(validation.IsDNS1123Subdomain(r.name)) > 0 {
		// The name is not quoted: it may be a secret that was pasted into the wrong field.
		return newProblem(v1alpha1.ReasonInvalidSpec, "%s does not have a valid name of a %s. Correct it",
			r.field, r.kind), nil
	}

	object := map[string]client.Object{
		kindSecret:    &corev1.Secret{},
		kindConfigMap: &corev1.ConfigMap{},
		kindClaim:     &corev1.PersistentVolumeClaim{},
	}[r.kind]
	switch err := from.Get(ctx, client.ObjectKey{Namespace: server.Namespace, Name: r.name}, object); {
	case apierrors.IsNotFound(err):
		object = nil
	case err != nil:
		return nil, fmt.Errorf("read %s %s: %w", r.kind, r.name, err)
	}

	return r.checkObject(server, object), nil
}

// newProblem returns a problem from whose message anything that looks like a product key is removed.
func newProblem(reason, format string, args ...any) *scope.Problem {
	return new(scope.NewProblem(reason, productkey.Redact(fmt.Sprintf(format, args...))))
}

// withStep adds an instruction to a problem.
func withStep(problem *scope.Problem, action string) *scope.Problem {
	problem.Steps = []advice.Step{advice.Do(action, "")}
	return problem
}

// checkObject returns what is wrong with the object that the reference names, or nil. object is nil if it
// does not exist.
func (r reference) checkObject(server desired.Server, object client.Object) *scope.Problem {
	subject := fmt.Sprintf("%s %s of %s", r.kind, r.name, r.field)

	missingReason := v1alpha1.ReasonObjectMissing
	keyMissingReason := v1alpha1.ReasonObjectMissing
	if r.kind == kindSecret {
		missingReason = v1alpha1.ReasonSecretMissing
		keyMissingReason = v1alpha1.ReasonSecretKeyMissing
	}

	switch {
	case r.isReserved(server, object):
		return withStep(newProblem(v1alpha1.ReasonInvalidSpec, "%s is reserved for the operator", subject),
			fmt.Sprintf("Name a %s of your own", r.kind))
	case r.inSidecar && r.kind == kindSecret && slices.Contains(serverSecrets(server), r.name):
		return withStep(newProblem(v1alpha1.ReasonInvalidSpec, "%s is for SQL Server, not for a sidecar", subject),
			"Give the sidecar a Secret of its own")
	case r.optional:
		return nil
	case object == nil || (object.GetDeletionTimestamp() != nil && r.kind == kindClaim):
		return withStep(
			newProblem(missingReason, "%s does not exist", subject),
			"Create it, or remove it from the spec",
		)
	}

	for _, key := range r.keys {
		value, found := valueOf(object, key)
		if !found {
			return withStep(newProblem(keyMissingReason, "%s does not have the key %s", subject, key),
				"Add it, or name another key")
		}

		if r.field != fieldProductKey {
			continue
		}

		if _, err := productkey.Read(value); err != nil {
			return withStep(newProblem(v1alpha1.ReasonInvalidSpec, "the key %s of %s %v", key, subject, err),
				"Correct the Secret")
		}
	}

	claim, isClaim := object.(*corev1.PersistentVolumeClaim)
	if isClaim && len(server.Replicas) > 1 && !allowsSeveralNodes(claim) {
		return withStep(
			newProblem(v1alpha1.ReasonInvalidSpec, "%s cannot be mounted by replicas on different nodes", subject),
			"Use one with ReadWriteMany or ReadOnlyMany")
	}

	return nil
}

// isReserved reports whether the spec refers to a Secret or PVC that users must not put into a pod: a Secret of the
// operator, a certificate authority, or the volume of any server. object is nil if it does not exist. No ConfigMap is
// reserved, because those of the operator hold nothing secret.
func (r reference) isReserved(server desired.Server, object client.Object) bool {
	if r.kind == kindConfigMap {
		return false
	}

	if object != nil {
		belongsToOperator := object.GetLabels()[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy
		wasUsedByServer := object.GetAnnotations()[v1alpha1.AnnotationLastPod] != ""
		if belongsToOperator || wasUsedByServer {
			return true
		}
	}

	if r.kind == kindClaim {
		return slices.ContainsFunc(server.Replicas, func(replica string) bool {
			return r.name == desired.DataClaimName(replica)
		})
	}

	isMarkedAsAuthority := object != nil && object.GetLabels()[v1alpha1.LabelUsable] == v1alpha1.UsableAsAuthority
	if r.name == server.Spec.AuthoritySecretName() || isMarkedAsAuthority {
		return true
	}

	// A person may have restored these without their labels.
	ownSecrets := []string{
		v1alpha1.CASecretName(server.Name),
		v1alpha1.RecoverySecretName(server.Name),
		v1alpha1.OperatorSecretName(server.Name),
		v1alpha1.MachineKeySecretName(server.Name),
	}
	if slices.Contains(ownSecrets, r.name) {
		return true
	}

	// A pod starts without an optional Secret, and would get it when the operator creates one of that name.
	return object == nil && r.optional && hasOperatorSecretSuffix(r.name)
}

// hasOperatorSecretSuffix reports whether the operator could create a Secret of this name for some resource.
func hasOperatorSecretSuffix(name string) bool {
	// For an empty resource name, each of these functions returns only its suffix.
	suffixes := []string{
		v1alpha1.CASecretName(""),
		v1alpha1.OperatorSecretName(""),
		v1alpha1.RecoverySecretName(""),
		v1alpha1.RestoredPasswordsSecretName(""),
		v1alpha1.BackupSecretName(""),
		v1alpha1.DefaultSAPasswordSecretName(""),
		v1alpha1.ReplicaTLSSecretName(""),
		v1alpha1.MachineKeySecretName(""),
		v1alpha1.DirectorySecretName(""),
	}

	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
}

// allowsSeveralNodes reports whether pods on different nodes can mount the PVC at the same time.
func allowsSeveralNodes(claim *corev1.PersistentVolumeClaim) bool {
	modes := claim.Spec.AccessModes
	return slices.Contains(modes, corev1.ReadWriteMany) || slices.Contains(modes, corev1.ReadOnlyMany)
}

// valueOf reports whether a Secret or a ConfigMap has the key. It returns the value only for a Secret.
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
