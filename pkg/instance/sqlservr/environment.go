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

// StartKind is what sqlservr finds on the volume.
type StartKind string

const (
	// StartFirst means that there is no master database. sqlservr creates it and sets the password of sa.
	StartFirst StartKind = "first"
	// StartAfterFailed means that master exists but sa has never logged in, so its password may not be set.
	StartAfterFailed StartKind = "after an interrupted first start"
	startAgain       StartKind = "again"
)

// kindOfStart looks at the volume, and leaves the mark before a first start.
func kindOfStart(o config.Options, c config.Config) (StartKind, error) {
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

// masterVariables are variables of sqlservr that stand for settings of mssql.conf, and win over them.
func masterVariables() map[string]string {
	return map[string]string{"MSSQL_MASTER_DATA_FILE": "filelocation.masterdatafile", "MSSQL_MASTER_LOG_FILE": "filelocation.masterlogfile"}
}

// masterFromVariables makes settings of them, so that keepMaster sees where the server would look for the files of
// master. inForce is the mssql.conf of the last start. It lacks the setting where release 0.1.0 has written it: then a
// file that lies where the variable says is the one in use.
func masterFromVariables(environ []string, c config.Config, inForce map[string]string) (config.Config, map[string]string) {
	wanted, is := maps.Clone(c.MSSQLConf), maps.Clone(inForce)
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

// Environment is what sqlservr is started with: the container's own
// environment, under the variables that the manager owns. saPassword is
// empty but for the first start.
func Environment(inherited []string, c config.Config, saPassword string) []string {
	owned := map[string]bool{
		"ACCEPT_EULA": true, "MSSQL_PID": true, "MSSQL_SA_PASSWORD": true, "SA_PASSWORD": true,
		"MSSQL_TCP_PORT": true, "MSSQL_ENABLE_HADR": true, "MSSQL_IP_ADDRESS": true,
	}
	for name := range masterVariables() {
		owned[name] = true // mssql.conf has them
	}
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
