package desired

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// identityEnv returns the variables that tell the instance manager which pod it runs in. Leases, fencing and the proof
// that a server has stopped depend on them.
func identityEnv() []corev1.EnvVar {
	field := func(name, path string) corev1.EnvVar {
		return corev1.EnvVar{
			Name: name,
			ValueFrom: &corev1.EnvVarSource{
				FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: path},
			},
		}
	}

	return []corev1.EnvVar{
		field("POD_NAME", "metadata.name"),
		field("POD_NAMESPACE", "metadata.namespace"),
		field("POD_UID", "metadata.uid"),
		field("POD_IP", "status.podIP"),
		field("NODE_NAME", "spec.nodeName"),
	}
}

// IsIdentity reports whether a variable is part of the pod's identity. Users cannot set those.
func IsIdentity(name string) bool {
	return slices.ContainsFunc(identityEnv(), func(e corev1.EnvVar) bool { return e.Name == name })
}

// serverEnv returns the pod's identity and the user's variables. The operator never adds a secret to them.
func (s Server) serverEnv() []corev1.EnvVar {
	env := identityEnv()
	if s.Spec.Timezone != "" {
		env = append(env, corev1.EnvVar{Name: "TZ", Value: s.Spec.Timezone})
	}

	for _, e := range s.Spec.AdditionalEnvVars {
		if !IsIdentity(e.Name) {
			env = append(env, e)
		}
	}

	if len(s.Spec.EnvFrom) > 0 {
		var names []string
		for _, e := range env {
			names = append(names, e.Name)
		}

		env = append(env, corev1.EnvVar{Name: v1alpha1.EnvOwnVariables, Value: strings.Join(names, "=")})
	}

	return env
}

// envFrom returns the user's sources of variables, each with a prefix. A source can change after the operator has
// checked it, and the prefix keeps its variables from affecting the instance manager. The instance manager removes the
// prefix for sqlservr.
func (s Server) envFrom() []corev1.EnvFromSource {
	sources := slices.Clone(s.Spec.EnvFrom)
	for i := range sources {
		sources[i].Prefix = v1alpha1.EnvFromPrefix + sources[i].Prefix
	}

	return sources
}
