//go:build linux

package sqlservr

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// defaultFolder is a folder of SQL Server that a volume replaces: its setting, and the variable that
// overrides the setting.
type defaultFolder struct {
	kind              v1alpha1.VolumeKind
	setting, variable string
}

func defaultFolders() []defaultFolder {
	return []defaultFolder{
		{kind: v1alpha1.VolumeLog, setting: "filelocation.defaultlogdir", variable: "MSSQL_LOG_DIR"},
		{kind: v1alpha1.VolumeBackup, setting: "filelocation.defaultbackupdir", variable: "MSSQL_BACKUP_DIR"},
	}
}

// pointFoldersAtVolumes points the default folders at the mounted volumes. It returns the configuration and the environment to
// start with, and a message for each setting and variable of the user that names another folder.
func pointFoldersAtVolumes(o config.Options, c config.Config, environ []string) (_ config.Config, _, ignored []string) {
	for _, f := range defaultFolders() {
		if !o.Mounts(f.kind) {
			continue
		}

		dir := o.VolumeDir(f.kind)
		ignore := func(what, value string) {
			if value != "" && filepath.Clean(value) != dir {
				ignored = append(ignored,
					fmt.Sprintf("%s is ignored: that folder is %s, on the %s volume. Remove it", what, dir, f.kind))
			}
		}
		ignore("mssqlConf: "+f.setting, c.MSSQLConf[f.setting])
		settings := map[string]string{}
		maps.Copy(settings, c.MSSQLConf)
		settings[f.setting] = dir
		c.MSSQLConf = settings
		environ = slices.DeleteFunc(slices.Clone(environ), func(e string) bool {
			value, is := strings.CutPrefix(e, f.variable+"=")
			if is {
				ignore("the variable "+f.variable, value)
			}

			return is
		})
	}

	return c, environ, ignored
}

// isUnusedLogVolume reports whether a folder is the log volume, and has no files of a database.
func isUnusedLogVolume(o config.Options, folder string) bool {
	if !o.Mounts(v1alpha1.VolumeLog) || folder != o.VolumeDir(v1alpha1.VolumeLog) {
		return false
	}

	used, err := mayHoldUserData(folder, "")

	return !used && err == nil
}
