//go:build linux

package sqlservr

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

// StartKind says whether a start of sqlservr is the first on its volume.
type StartKind string

const (
	// StartFirst means that there is no master database. sqlservr creates it and sets the password of sa.
	StartFirst StartKind = "first"
	// StartAfterFailed means that master exists but sa has never logged in, so its password may not be set.
	StartAfterFailed StartKind = "after an interrupted first start"
	startAgain       StartKind = "again"
)

// determineStartKind returns the kind of the next start. Before a first start, it marks that start as pending on the volume.
func determineStartKind(o config.Options, c config.Config) (StartKind, error) {
	_, err := os.Stat(masterPath(o, c))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return StartFirst, volume.MarkFirstStart(o)
	case err != nil:
		return "", err
	}

	if volume.FirstStartPending(o) {
		return StartAfterFailed, nil
	}

	return startAgain, nil
}

// masterVariables maps the environment variables for the files of master to the settings of mssql.conf
// that they override.
func masterVariables() map[string]string {
	return map[string]string{
		"MSSQL_MASTER_DATA_FILE": "filelocation.masterdatafile",
		"MSSQL_MASTER_LOG_FILE":  "filelocation.masterlogfile",
	}
}

// convertMasterVariables converts those variables into settings, so that keepMasterLocation sees where the server
// will look for the files of master. inForce is the mssql.conf of the last start. Release 0.1.0 did not
// write these settings, so if one is missing, an existing file at the variable's path counts as the one
// in use. It returns updated copies of c and inForce.
func convertMasterVariables(
	environ []string,
	c config.Config,
	inForce map[string]string,
) (config.Config, map[string]string) {
	wanted := maps.Clone(c.MSSQLConf)
	is := maps.Clone(inForce)
	for _, e := range environ {
		name, path, _ := strings.Cut(e, "=")
		setting, ok := masterVariables()[name]
		if !ok || path == "" {
			continue
		}

		if wanted == nil {
			wanted = map[string]string{}
		}

		wanted[setting] = path
		if _, told := is[setting]; told {
			continue
		}

		if _, err := os.Stat(path); err == nil {
			if is == nil {
				is = map[string]string{}
			}

			is[setting] = path
		}
	}

	c.MSSQLConf = wanted

	return c, is
}

// productID is the name under which sqlservr knows an edition. The entry script of Microsoft's image translates the two
// Developer editions of 2025, and the manager starts sqlservr without that script (FG 7.2).
func productID(edition string) string {
	switch edition {
	case "EnterpriseDeveloper":
		return "Developer"
	case "StandardDeveloper":
		return "DeveloperStandard"
	}

	return edition
}

// Environment returns the environment for sqlservr: the inherited one, with the variables that the instance manager
// controls replaced or removed. saPassword is empty except for a first start or a password reset.
func Environment(inherited []string, c config.Config, saPassword string) []string {
	owned := ownedVariables()
	env := make([]string, 0, len(inherited)+3)
	for _, e := range inherited {
		if name, _, _ := strings.Cut(e, "="); !owned[name] {
			env = append(env, e)
		}
	}

	env = append(env, "ACCEPT_EULA=Y", "MSSQL_PID="+productID(c.Edition))
	if saPassword != "" {
		env = append(env, "MSSQL_SA_PASSWORD="+saPassword)
	}

	return env
}

// ownedVariables returns the variables that the instance manager controls.
func ownedVariables() map[string]bool {
	owned := map[string]bool{
		"ACCEPT_EULA":       true,
		"MSSQL_PID":         true,
		"MSSQL_SA_PASSWORD": true,
		"SA_PASSWORD":       true,
		"MSSQL_TCP_PORT":    true,
		"MSSQL_ENABLE_HADR": true,
		"MSSQL_IP_ADDRESS":  true,
	}
	for name := range masterVariables() {
		owned[name] = true // these are set in mssql.conf instead
	}

	return owned
}
