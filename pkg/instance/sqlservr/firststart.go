//go:build linux

package sqlservr

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

const (
	// interruptedFolderPrefix is the prefix of the numbered folders that keep the files of interrupted first starts.
	interruptedFolderPrefix = "interrupted-first-start-"
	// maxInterruptedFolders limits the number of those folders, so that a server that never starts does
	// not fill its volume.
	maxInterruptedFolders = 3
)

// firstStartFiles returns the files that sqlservr copies, in this order, at its first start, followed by its key file.
func firstStartFiles() []string {
	return []string{
		"master.mdf", "mastlog.ldf", "model.mdf", "modellog.ldf", "msdbdata.mdf", "msdblog.ldf",
		"model_replicatedmaster.mdf", "model_replicatedmaster.ldf", "model_msdbdata.mdf", "model_msdblog.ldf",
		"Entropy.bin",
	}
}

// databaseLocationSettings returns the settings that move database files out of the default folder.
func databaseLocationSettings() []string {
	return []string{
		"filelocation.masterdatafile", "filelocation.masterlogfile", "filelocation.defaultdatadir",
		"filelocation.defaultlogdir",
	}
}

// moveInterruptedFirstStart renames the data folder that an interrupted first start has left, and returns its new path.
// sqlservr cannot start with half of its system databases, and creates them again only if master is missing.
//
// It moves nothing and returns "" if there was no such start, or if the volume may hold user data. confs are the
// settings of mssql.conf for the last start and for this one.
func moveInterruptedFirstStart(options config.Options, confs ...map[string]string) (string, error) {
	if !volume.FirstStartPending(options) {
		return "", nil
	}

	// If the login file exists, the instance manager has logged in to a server on this volume.
	loginFile := filepath.Join(options.StateDir(), volume.LoginFileName)
	if _, err := os.Lstat(loginFile); !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}

	if mayHaveDatabasesElsewhere(options, confs) {
		return "", nil
	}

	dataFolder := filepath.Join(options.DataDir, "data")
	if _, err := os.Lstat(filepath.Join(dataFolder, "master.mdf")); err != nil {
		return "", ignoreNotExist(err)
	}

	if mayHoldData, err := mayHoldUserData(options.DataDir, dataFolder); mayHoldData || err != nil {
		return "", err
	}

	// Use the first free numbered name.
	for number := 1; number <= maxInterruptedFolders; number++ {
		target := filepath.Join(options.DataDir, fmt.Sprint(interruptedFolderPrefix, number))
		if _, err := os.Lstat(target); err == nil {
			continue
		}

		if err := os.Rename(dataFolder, target); err != nil {
			return "", err
		}

		return target, volume.SyncDir(options.DataDir)
	}

	return "", fmt.Errorf("%d first starts were interrupted before. If %s has no data, delete the folders %s* on it",
		maxInterruptedFolders, options.DataDir, interruptedFolderPrefix)
}

// mayHaveDatabasesElsewhere reports whether any of the settings puts database files outside the default folder. A log
// volume without database files does not count.
func mayHaveDatabasesElsewhere(options config.Options, confs []map[string]string) bool {
	for _, conf := range confs {
		for setting, path := range conf {
			movesDatabases := slices.Contains(databaseLocationSettings(), strings.ToLower(setting))
			if movesDatabases && !isUnusedLogVolume(options, path) {
				return true
			}
		}
	}

	return false
}

// mayHoldUserData reports whether a volume has files that an interrupted first start cannot have left. In dataFolder,
// that is anything but the system databases which a first start copies. Elsewhere, it is any database file. tempdb
// counts too, because it shows that a server has run. dataFolder is empty for a volume without one.
func mayHoldUserData(volumeRoot, dataFolder string) (bool, error) {
	found := false
	err := filepath.WalkDir(volumeRoot, func(path string, entry fs.DirEntry, err error) error {
		// These folders are skipped before err is checked, because lost+found may be unreadable.
		isTopLevelFolder := entry != nil && entry.IsDir() && filepath.Dir(path) == volumeRoot
		if isTopLevelFolder &&
			(entry.Name() == "lost+found" || strings.HasPrefix(entry.Name(), interruptedFolderPrefix)) {
			return fs.SkipDir
		}

		if err != nil {
			return err
		}

		switch {
		case path == dataFolder:
			found = !entry.IsDir() // A symbolic link, for example, can lead to any files.
		case filepath.Dir(path) == dataFolder:
			found = !entry.Type().IsRegular() || !slices.Contains(firstStartFiles(), entry.Name())
		default:
			found = slices.Contains([]string{".mdf", ".ndf", ".ldf"}, strings.ToLower(filepath.Ext(path)))
		}

		if found {
			return fs.SkipAll
		}

		return nil
	})

	return found, err
}

// recoverInterruptedFirstStart moves the files of an interrupted first start away, so that the first start can begin
// again, and logs the result. A failure does not prevent the start.
func recoverInterruptedFirstStart(options config.Options, log *slog.Logger, confs ...map[string]string) {
	movedTo, err := moveInterruptedFirstStart(options, confs...)
	switch {
	case err != nil:
		log.Warn("Cannot begin the interrupted first start again", "err", err.Error())
	case movedTo != "":
		log.Warn("The first start was interrupted before SQL Server was up, and begins again", "previousFiles", movedTo)
	}
}

func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	return err
}
