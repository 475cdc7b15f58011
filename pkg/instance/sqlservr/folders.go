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

// pointFoldersAtVolumes points SQL Server's default folders for logs and backups at the mounted volumes. It returns the
// configuration and the environment to start with, and a message for each setting and variable of the user that names
// another folder.
func pointFoldersAtVolumes(
	options config.Options,
	cfg config.Config,
	environ []string,
) (config.Config, []string, []string) {
	var ignored []string

	for _, folder := range defaultFolders() {
		if !options.Mounts(folder.kind) {
			continue
		}

		volumeDir := options.VolumeDir(folder.kind)
		reportIfDifferent := func(source, path string) {
			if path != "" && filepath.Clean(path) != volumeDir {
				ignored = append(ignored, fmt.Sprintf(
					"%s is ignored: that folder is %s, on the %s volume. Remove it", source, volumeDir, folder.kind))
			}
		}

		// Set the folder in a copy of the settings, because the caller shares the map.
		reportIfDifferent("mssqlConf: "+folder.setting, cfg.MSSQLConf[folder.setting])

		settings := map[string]string{}
		maps.Copy(settings, cfg.MSSQLConf)
		settings[folder.setting] = volumeDir
		cfg.MSSQLConf = settings

		// Remove the variable, which would override the setting.
		environ = slices.DeleteFunc(slices.Clone(environ), func(entry string) bool {
			path, isFolderVariable := strings.CutPrefix(entry, folder.variable+"=")
			if isFolderVariable {
				reportIfDifferent("the variable "+folder.variable, path)
			}

			return isFolderVariable
		})
	}

	return cfg, environ, ignored
}

// isUnusedLogVolume reports whether a folder is the log volume, and has no files of a database.
func isUnusedLogVolume(options config.Options, folder string) bool {
	if !options.Mounts(v1alpha1.VolumeLog) || folder != options.VolumeDir(v1alpha1.VolumeLog) {
		return false
	}

	used, err := mayHoldUserData(folder, "")

	return !used && err == nil
}
