//go:build linux

package sqlservr

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// WithEnvFrom returns the container's environment with the variables of spec.envFrom under their own names. The pod
// passes those variables with a prefix, so that they cannot affect the instance manager. They replace variables of the
// image, but not those that the operator controls or the pod sets itself: ignored lists the names of such attempts.
func WithEnvFrom(container []string) (environ, ignored []string) {
	var setByPod, fromSpec []string
	for _, entry := range container {
		if names, ok := strings.CutPrefix(entry, v1alpha1.EnvOwnVariables+"="); ok {
			setByPod = strings.Split(names, "=")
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
