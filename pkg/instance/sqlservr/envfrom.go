//go:build linux

package sqlservr

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// WithEnvFrom returns the environment for sqlservr, with the user's variables from spec.envFrom. The pod passes those
// with a prefix, so that they cannot affect the instance manager; this function removes the prefix.
//
// They override variables of the image, but not those that the operator or the pod sets. ignored lists the names that
// were dropped for that reason.
func WithEnvFrom(containerEnviron []string) (environ, ignored []string) {
	var setByPod, fromSpec []string
	for _, entry := range containerEnviron {
		if names, ok := strings.CutPrefix(entry, v1alpha1.EnvOwnVariables+"="); ok {
			setByPod = strings.Split(names, "=") // This variable lists the names that the pod sets, separated by "=".
		} else if unprefixed, ok := strings.CutPrefix(entry, v1alpha1.EnvFromPrefix); ok {
			fromSpec = append(fromSpec, unprefixed)
		} else {
			environ = append(environ, entry)
		}
	}

	for _, entry := range fromSpec {
		name, _, _ := strings.Cut(entry, "=")
		// The schedules of backups follow the instance manager's time zone, so the server must have the same.
		if name == "TZ" || ownedVariables()[name] || slices.Contains(setByPod, name) {
			ignored = append(ignored, name)
			continue
		}

		environ = slices.DeleteFunc(environ, func(existing string) bool {
			return strings.HasPrefix(existing, name+"=")
		})
		environ = append(environ, entry)
	}

	return environ, ignored
}
