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

// dropEphemeralLocations removes the settings and variables that send databases or backups to a place that is lost
// with the pod. Existing databases keep their files, because master has their paths; so a file of master
// or a machine key that exists keeps its setting.
// It returns the configuration and the environment to start with, and a message for each removal.
func dropEphemeralLocations(mounts config.Mounts, c config.Config, environ []string) (_ config.Config, _, ignored []string) {
	c.MSSQLConf = maps.Clone(c.MSSQLConf)
	environ = slices.Clone(environ)
	for _, l := range config.Locations() {
		drop := func(what, path string) bool {
			if _, err := os.Stat(path); !mounts.Loses(path) || (l.IsFile && err == nil) {
				return false
			}

			ignored = append(ignored, fmt.Sprintf("%s is ignored: %s is on no persistent volume, "+
				"so its files are lost with the pod. Remove it, or name a place on a volume", what, path))

			return true
		}
		if drop("mssqlConf: "+l.Setting, c.MSSQLConf[l.Setting]) {
			delete(c.MSSQLConf, l.Setting)
		}

		environ = slices.DeleteFunc(environ, func(e string) bool {
			value, is := strings.CutPrefix(e, l.Variable+"=")
			return is && l.Variable != "" && drop("the variable "+l.Variable, value)
		})
	}

	return c, environ, ignored
}
