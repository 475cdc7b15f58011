//go:build linux

package sqlservr

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// masterFile is a file of the database master: its setting and its usual name.
type masterFile struct{ setting, name string }

func masterFiles() []masterFile {
	return []masterFile{
		{setting: "filelocation.masterdatafile", name: "master.mdf"},
		{setting: "filelocation.masterlogfile", name: "mastlog.ldf"},
	}
}

// pathUnder returns the file's path under the settings conf.
func (f masterFile) pathUnder(o config.Options, conf map[string]string) string {
	if p := conf[f.setting]; p != "" {
		return p
	}

	return filepath.Join(o.DataDir, "data", f.name)
}

// masterPath returns the path of master's data file. If that file is missing, the next start is a first start.
func masterPath(o config.Options, c config.Config) string {
	return masterFiles()[0].pathUnder(o, c.MSSQLConf)
}

// keepMasterLocation overrides settings that point away from the existing files of master. Otherwise sqlservr creates a new
// master and starts without its databases, logins and certificates. inForce is the mssql.conf of the last start.
// keepMasterLocation returns the configuration to start with, and a message for each ignored setting.
func keepMasterLocation(o config.Options, c config.Config, inForce map[string]string) (config.Config, []string, error) {
	var ignored []string
	for _, f := range masterFiles() {
		wanted := f.pathUnder(o, c.MSSQLConf)
		is := f.pathUnder(o, inForce)
		if wanted == is {
			continue
		}

		_, err := os.Stat(is)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the volume is new, or the file was moved
		}

		if err != nil {
			return c, nil, err
		}

		ignored = append(ignored, fmt.Sprintf(
			"mssqlConf: %s is ignored: the file is at %s, and with %s the server would start without its databases",
			f.setting, is, wanted,
		))

		c.MSSQLConf = maps.Clone(c.MSSQLConf)
		if c.MSSQLConf == nil {
			c.MSSQLConf = map[string]string{}
		}

		c.MSSQLConf[f.setting] = is
	}

	return c, ignored, nil
}

// readConf parses an mssql.conf into a map with lowercase keys of the form section.key. It returns nil if
// the file does not exist.
func readConf(path string) (map[string]string, error) {
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	if err != nil {
		return nil, err
	}

	conf := map[string]string{}
	section := ""
	for line := range strings.Lines(string(b)) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			section = strings.Trim(line, "[] ")
			continue
		}

		if key, value, ok := strings.Cut(line, "="); ok &&
			!strings.HasPrefix(line, "#") &&
			!strings.HasPrefix(line, ";") {
			conf[strings.ToLower(section+"."+strings.TrimSpace(key))] = strings.TrimSpace(value)
		}
	}

	return conf, nil
}
