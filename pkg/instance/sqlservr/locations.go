//go:build linux

package sqlservr

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// dropEphemeralLocations removes the settings and variables that send databases or backups to a place that is lost with
// the pod. Existing databases keep their files, because master has their paths. It returns the configuration and the
// environment to start with, and a message for each removal.
func dropEphemeralLocations(
	mounts config.Mounts,
	cfg config.Config,
	environ []string,
) (config.Config, []string, []string) {
	cfg.MSSQLConf = maps.Clone(cfg.MSSQLConf)
	environ = slices.Clone(environ)

	var ignored []string
	reportIgnored := func(source, path string) {
		ignored = append(ignored, fmt.Sprintf("%s is ignored: %s is on no persistent volume, "+
			"so its files are lost with the pod. Remove it, or name a place on a volume", source, path))
	}

	for _, location := range config.Locations() {
		if path := cfg.MSSQLConf[location.Setting]; mustDropLocation(mounts, location, path) {
			reportIgnored("mssqlConf: "+location.Setting, path)
			delete(cfg.MSSQLConf, location.Setting)
		}

		if location.Variable == "" {
			continue
		}

		environ = slices.DeleteFunc(environ, func(entry string) bool {
			path, isLocationVariable := strings.CutPrefix(entry, location.Variable+"=")
			if !isLocationVariable || !mustDropLocation(mounts, location, path) {
				return false
			}

			reportIgnored("the variable "+location.Variable, path)

			return true
		})
	}

	return cfg, environ, ignored
}

// mustDropLocation reports whether a setting that points SQL Server at path must be ignored, because files there are
// lost with the pod. A setting that names an existing file, such as master.mdf, is kept: the server needs that file to
// start.
func mustDropLocation(mounts config.Mounts, location config.Location, path string) bool {
	_, err := os.Stat(path)
	isExistingFile := location.IsFile && err == nil

	return mounts.IsLostWithPod(path) && !isExistingFile
}
