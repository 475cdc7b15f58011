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

// defaultFolders returns SQL Server's default folders that move to a volume of their own if the pod mounts one.
func defaultFolders() []defaultFolder {
	return []defaultFolder{
		{kind: v1alpha1.VolumeLog, setting: "filelocation.defaultlogdir", variable: "MSSQL_LOG_DIR"},
		{kind: v1alpha1.VolumeBackup, setting: "filelocation.defaultbackupdir", variable: "MSSQL_BACKUP_DIR"},
	}
}

// pointFoldersAtVolumes makes SQL Server put new logs and backups on the log and backup volumes, if the pod mounts
// them. It returns the adjusted configuration and environment. The third result has a message for each setting or
// variable of the user that it has overridden.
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

	const noDataFolder = ""
	used, err := mayHoldUserData(folder, noDataFolder)

	return !used && err == nil
}
