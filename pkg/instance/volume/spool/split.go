//go:build linux

package spool

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// Folders that hold notes about the server, and no backups. They stay on the data volume, and are lost
// together with it.
const (
	TermFolder     = "term"
	RecoveryFolder = "recovery"
)

// Split is the [Disk] of a pod with a backup volume. New files go to that volume, or to the data volume while the
// backup volume is leaving. An existing file stays where it is until it is removed, so no backup is lost or copied when
// the volume comes or goes.
type Split struct {
	data, backup Directory
	leaving      atomic.Bool
}

// NewSplit returns the spool of a container that has a backup volume. Its files can be on that volume or on the data
// volume.
func NewSplit(options config.Options) *Split {
	return &Split{data: OnDataVolume(options), backup: OnVolume(options.VolumeDir(v1alpha1.VolumeBackup))}
}

// SetBackupVolumeRemoved records whether the backup volume was removed from the spec. If so, new files go
// to the data volume.
func (s *Split) SetBackupVolumeRemoved(leaving bool) { s.leaving.Store(leaving) }

// OnBackupVolume returns the part of the spool that is on the backup volume.
func (s *Split) OnBackupVolume() Disk { return s.backup }

// directoriesFor returns the spool directories, one for each volume, in which a file or folder can be. New files go to
// the first. That is on the backup volume, unless that volume is being removed. Notes about the server are always on
// the data volume.
func (s *Split) directoriesFor(name string) []Directory {
	topFolder, _, _ := strings.Cut(name, "/")
	if topFolder == TermFolder || topFolder == RecoveryFolder {
		return []Directory{s.data}
	}

	if s.leaving.Load() {
		return []Directory{s.data, s.backup}
	}

	return []Directory{s.backup, s.data}
}

// directoryOf picks the volume for a file of the spool, and returns the spool directory there. It prefers the volume
// that has the file, then the one that has the file's folder, and last the one for new files.
func (s *Split) directoryOf(name string) Directory {
	directories := s.directoriesFor(name)
	for _, path := range []string{name, filepath.Dir(name)} {
		for _, directory := range directories {
			// Any other error also selects the directory: a file that cannot be examined must not look
			// like a missing one.
			if _, err := os.Lstat(directory.Path(path)); !errors.Is(err, fs.ErrNotExist) {
				return directory
			}
		}
	}

	return directories[0]
}

// Path returns the full path of a file, on the volume that has it or will get it.
func (s *Split) Path(name string) string { return s.directoryOf(name).Path(name) }

// Prepare creates a folder on the volume that takes new files.
func (s *Split) Prepare(folder string) error { return s.directoriesFor(folder)[0].Prepare(folder) }

// List returns the entries of a folder on both volumes, sorted by name. A name that is on both is listed once, from the
// volume for new files.
func (s *Split) List(folder string) ([]File, error) {
	var all []File
	for _, d := range s.directoriesFor(folder) {
		files, err := d.List(folder)
		if err != nil {
			return nil, err
		}

		all = append(all, files...)
	}

	slices.SortStableFunc(all, func(a, b File) int { return cmp.Compare(a.Name, b.Name) })

	return slices.CompactFunc(all, func(a, b File) bool { return a.Name == b.Name }), nil
}

// Read returns the content of a small file, from the volume that has it.
func (s *Split) Read(name string) ([]byte, error) { return s.directoryOf(name).Read(name) }

// Write replaces a small file durably, on the volume that has it or will get it.
func (s *Split) Write(name string, content []byte) error {
	return s.directoryOf(name).Write(name, content)
}

// Remove deletes a file or an empty folder from both volumes.
func (s *Split) Remove(name string) (err error) {
	for _, d := range s.directoriesFor(name) {
		err = errors.Join(err, d.Remove(name))
	}

	return err
}

// Space measures the volume that takes new backup files.
func (s *Split) Space() (Space, error) { return s.directoriesFor("")[0].Space() }
