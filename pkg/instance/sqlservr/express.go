//go:build linux

package sqlservr

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// switchToExpress returns the group's configuration and environment with the edition Express, and without the settings
// of SQL Server Agent, which Express lacks.
func switchToExpress(cfg config.Config, environ []string) (config.Config, []string) {
	cfg.Edition = string(v1alpha1.WitnessExpress)
	return WithoutAgent(cfg, environ)
}

// WithoutAgent returns copies of a configuration and an environment that leave SQL Server Agent off.
func WithoutAgent(cfg config.Config, environ []string) (config.Config, []string) {
	cfg.MSSQLConf = maps.Clone(cfg.MSSQLConf)
	maps.DeleteFunc(cfg.MSSQLConf, func(key, _ string) bool { return strings.HasPrefix(key, "sqlagent.") })

	setsAgent := func(entry string) bool { return strings.HasPrefix(entry, "MSSQL_AGENT_ENABLED=") }

	return cfg, slices.DeleteFunc(slices.Clone(environ), setsAgent)
}
