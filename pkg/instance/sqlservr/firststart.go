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
	// maxInterruptedFolders limits the number of those folders, so that a server that never starts does not fill its volume.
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

// moveInterruptedFirstStart prepares a new first start if the last one was interrupted. sqlservr copies its system
// databases only if master is missing, and cannot start with an incomplete set. moveInterruptedFirstStart renames the
// data folder and returns its new path. If the volume may hold user data, it moves nothing and returns
// "". confs are the settings of the last start and of this one.
func moveInterruptedFirstStart(o config.Options, confs ...map[string]string) (string, error) {
	if !volume.FirstStartPending(o) {
		return "", nil
	}

	if _, err := os.Lstat(filepath.Join(o.StateDir(), volume.LoginFileName)); !errors.Is(err, fs.ErrNotExist) {
		return "", err // the manager has logged in to a server on this volume
	}

	for _, conf := range confs {
		for key, place := range conf {
			if slices.Contains(databaseLocationSettings(), strings.ToLower(key)) && !isUnusedLogVolume(o, place) {
				return "", nil
			}
		}
	}

	data := filepath.Join(o.DataDir, "data")
	if _, err := os.Lstat(filepath.Join(data, "master.mdf")); err != nil {
		return "", ignoreNotExist(err)
	}

	if foreign, err := mayHoldUserData(o.DataDir, data); foreign || err != nil {
		return "", err
	}

	for n := 1; n <= maxInterruptedFolders; n++ {
		to := filepath.Join(o.DataDir, fmt.Sprint(interruptedFolderPrefix, n))
		if _, err := os.Lstat(to); err == nil {
			continue
		}

		if err := os.Rename(data, to); err != nil {
			return "", err
		}

		return to, volume.SyncDir(o.DataDir)
	}

	return "", fmt.Errorf("%d first starts were interrupted before. If %s has no data, delete the folders %s* on it",
		maxInterruptedFolders, o.DataDir, interruptedFolderPrefix)
}

// mayHoldUserData reports whether the data folder has anything besides firstStartFiles, or the rest of the volume
// has database files.
// The files of tempdb count too, because they show that a server has run.
func mayHoldUserData(volume, data string) (bool, error) {
	foreign := false
	err := filepath.WalkDir(volume, func(path string, e fs.DirEntry, err error) error {
		switch {
		case e != nil &&
			e.IsDir() &&
			filepath.Dir(path) == volume &&
			(e.Name() == "lost+found" || strings.HasPrefix(e.Name(), interruptedFolderPrefix)):
			return fs.SkipDir
		case err != nil:
			return err
		case path == data:
			foreign = !e.IsDir()
		case filepath.Dir(path) == data:
			foreign = !e.Type().IsRegular() || !slices.Contains(firstStartFiles(), e.Name())
		default:
			foreign = slices.Contains([]string{".mdf", ".ndf", ".ldf"}, strings.ToLower(filepath.Ext(path)))
		}

		if foreign {
			return fs.SkipAll
		}

		return nil
	})

	return foreign, err
}

// recoverInterruptedFirstStart calls moveInterruptedFirstStart and logs the result.
func recoverInterruptedFirstStart(o config.Options, log *slog.Logger, confs ...map[string]string) {
	switch old, err := moveInterruptedFirstStart(o, confs...); {
	case err != nil:
		log.Warn("Cannot begin the interrupted first start again", "err", err.Error())
	case old != "":
		log.Warn("The first start was interrupted before SQL Server was up, and begins again", "previousFiles", old)
	}
}

func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	return err
}
