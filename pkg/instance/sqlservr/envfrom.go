//go:build linux

package sqlservr

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// WithEnvFrom returns the container's environment with the variables of spec.envFrom under their own
// names, and the names of those that it ignores: what the operator controls, and what the pod sets
// itself. The others replace those of the image.
func WithEnvFrom(container []string) (environ, ignored []string) {
	var own, given []string
	for _, e := range container {
		if names, ok := strings.CutPrefix(e, v1alpha1.EnvOwnVariables+"="); ok {
			own = strings.Split(names, "=")
		} else if variable, ok := strings.CutPrefix(e, v1alpha1.EnvFromPrefix); ok {
			given = append(given, variable)
		} else {
			environ = append(environ, e)
		}
	}

	for _, variable := range given {
		name, _, _ := strings.Cut(variable, "=")
		// The schedules of backups follow the instance manager's time zone, so the server must have the same.
		if name == "TZ" || ownedVariables()[name] || slices.Contains(own, name) {
			ignored = append(ignored, name)
			continue
		}

		environ = append(slices.DeleteFunc(environ, func(e string) bool {
			return strings.HasPrefix(e, name+"=")
		}), variable)
	}

	return environ, ignored
}
