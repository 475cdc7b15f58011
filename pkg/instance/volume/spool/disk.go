//go:build linux

package spool

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

// Disk is the spool. A name is relative to it and has the form "folder/file"; each user of the spool has
// folders of its own.
// An error for a file that does not exist matches [fs.ErrNotExist].
type Disk interface {
	// Path is the path under which SQL Server and a [Mover] find a file.
	Path(name string) string
	// Prepare creates a folder, unless it exists.
	Prepare(folder string) error
	// List returns the files and folders in a folder, in the order of their names. A folder that does not
	// exist is empty.
	List(folder string) ([]File, error)
	// Read returns the content of a small file.
	Read(name string) ([]byte, error)
	// Write replaces a small file. The new content is durable when it returns, and so are the names of its neighbors.
	Write(name string, content []byte) error
	// Remove deletes a file, with what its transfer has left, or an empty folder. One that does not exist
	// is no failure.
	Remove(name string) error
	// Space measures the volume.
	Space() (Space, error)
}

// File is an entry of a folder.
type File struct {
	// Name is without the folder.
	Name     string
	Bytes    int64
	IsFolder bool
}

// Space is the size of a volume and what is left of it, in bytes.
type Space struct{ Total, Free int64 }

// Spare returns how many bytes can be written before less than a tenth of the volume is free. It can be negative.
func (s Space) Spare() int64 { return s.Free - s.Total/10 }

// SizeFor returns the size to which the volume must grow so that neededBytes can be written and a tenth of it still
// stays free. Only nine tenths of the added space count, because that reserve grows with the volume.
func (s Space) SizeFor(neededBytes int64) int64 { return s.Total + (neededBytes-s.Spare())*10/9 + 1 }

// Directory is a [Disk] in the file system. It is created when the first folder is prepared.
type Directory string

// OnDataVolume returns the spool directory on the data volume.
func OnDataVolume(options config.Options) Directory { return OnVolume(options.DataDir) }

// OnVolume returns the spool on the volume that is mounted at dir.
func OnVolume(dir string) Directory { return Directory(filepath.Join(dir, "spool")) }

// Path returns the full path of a file in the spool.
func (d Directory) Path(name string) string { return filepath.Join(string(d), name) }

// Prepare creates a folder in the spool, unless it exists.
func (d Directory) Prepare(folder string) error { return os.MkdirAll(d.Path(folder), 0o770) }

// List returns the files and folders in a folder of the spool, sorted by name. A folder that does not exist is empty.
func (d Directory) List(folder string) ([]File, error) {
	entries, err := os.ReadDir(d.Path(folder))
	if err != nil {
		return nil, ignoreNotExist(err)
	}

	files := make([]File, 0, len(entries))
	for _, entry := range entries {
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue // it was removed after the folder was read
		}

		if err != nil {
			return nil, err
		}

		files = append(files, File{Name: entry.Name(), Bytes: info.Size(), IsFolder: entry.IsDir()})
	}

	return files, nil
}

// Read returns the content of a small file in the spool.
func (d Directory) Read(name string) ([]byte, error) { return os.ReadFile(d.Path(name)) }

// Write replaces a small file in the spool durably.
func (d Directory) Write(name string, content []byte) error {
	return volume.ReplaceFile(d.Path(name), content, 0o660)
}

// Remove deletes a file, and the journal and the partial file that an interrupted transfer of it may have left. A file
// that does not exist is no error.
func (d Directory) Remove(name string) error {
	remove := func(suffix string) error { return ignoreNotExist(os.Remove(d.Path(name) + suffix)) }
	return errors.Join(remove(transfer.JournalSuffix), remove(transfer.PartialSuffix), remove(""))
}

// Space returns the total and the free space of the spool's volume. If the spool does not exist yet, it measures the
// parent directory.
func (d Directory) Space() (Space, error) {
	var stat unix.Statfs_t
	err := unix.Statfs(string(d), &stat)
	if errors.Is(err, fs.ErrNotExist) {
		err = unix.Statfs(filepath.Dir(string(d)), &stat)
	}

	if err != nil {
		return Space{}, fmt.Errorf("read the size of the volume of %s: %w", d, err)
	}

	//nolint:gosec // below 8 EiB
	return Space{Total: int64(stat.Blocks) * stat.Bsize, Free: int64(stat.Bavail) * stat.Bsize}, nil
}

// ignoreNotExist returns err, or nil if err says that a file does not exist.
func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	return err
}
