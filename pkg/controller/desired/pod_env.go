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

// IsPodIdentityVariable reports whether an environment variable is one that tells the instance manager which pod it
// runs in, such as POD_NAME. Users cannot set those.
func IsPodIdentityVariable(name string) bool {
	return slices.ContainsFunc(identityEnv(), func(e corev1.EnvVar) bool { return e.Name == name })
}

// serverEnv returns the environment of the server's container: the variables that identify the pod, the time zone, and
// the user's variables. The operator never adds a secret to it.
func (s Server) serverEnv() []corev1.EnvVar {
	env := identityEnv()
	if s.Spec.Timezone != "" {
		env = append(env, corev1.EnvVar{Name: "TZ", Value: s.Spec.Timezone})
	}

	env = append(env, s.dumpEnv()...)

	for _, e := range s.Spec.AdditionalEnvVars {
		if !IsPodIdentityVariable(e.Name) {
			env = append(env, e)
		}
	}

	// Tell the instance manager which variables are set explicitly, because they take precedence over spec.envFrom. "="
	// separates the names, as no name can contain it.
	if len(s.Spec.EnvFrom) > 0 {
		var names []string
		for _, e := range env {
			names = append(names, e.Name)
		}

		env = append(env, corev1.EnvVar{Name: v1alpha1.EnvOwnVariables, Value: strings.Join(names, "=")})
	}

	return env
}

// envFrom returns spec.envFrom with a prefix added to each source. The prefix keeps the user's variables from affecting
// the instance manager, even if a Secret or ConfigMap changes after the operator has checked it. The instance manager
// removes the prefix when it starts SQL Server.
func (s Server) envFrom() []corev1.EnvFromSource {
	sources := slices.Clone(s.Spec.EnvFrom)
	for i := range sources {
		sources[i].Prefix = v1alpha1.EnvFromPrefix + sources[i].Prefix
	}

	return sources
}
