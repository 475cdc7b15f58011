//go:build linux

package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// ReplaceFile writes content durably and atomically, unless the file has it already. On a full volume it overwrites a
// small file in place, because the server must be able to start and be promoted so that space can be freed.
func ReplaceFile(path string, content []byte, mode fs.FileMode) error {
	return writeFile(path, content, mode, writeAndRename)
}

// writeFile replaces the content of a file with writeAtomically, unless the file has that content already. If the
// volume is full, it tries to overwrite the file in place. writeAtomically is a parameter so that tests can simulate a
// full volume.
func writeFile(
	path string,
	content []byte,
	mode fs.FileMode,
	writeAtomically func(string, []byte, fs.FileMode) error,
) error {
	// Mounting the volume with fsGroup may have changed the mode of a file whose content is right.
	if hasContent(path, content) && ensureMode(path, mode) == nil {
		return nil
	}

	err := writeAtomically(path, content, mode)
	if isVolumeFull(err) && overwriteFile(path, content, mode) == nil {
		return nil
	}

	return err
}

// hasContent reports whether the file can be read and holds exactly content.
func hasContent(path string, content []byte) bool {
	old, err := os.ReadFile(path)
	return err == nil && string(old) == string(content)
}

// ensureMode sets the permissions of a file, unless it has them already.
func ensureMode(path string, mode fs.FileMode) error {
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm() == mode {
		return err
	}

	return os.Chmod(path, mode)
}

// isVolumeFull reports whether err means that the volume or its quota has no space left.
func isVolumeFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// writeAndRename replaces a file atomically: it writes a temporary file and renames it to path.
func writeAndRename(path string, content []byte, mode fs.FileMode) error {
	tmp, err := os.CreateTemp(filepath.Dir(path), ".new-*")
	if err != nil {
		return err
	}

	_, err = tmp.Write(content)
	err = errors.Join(err, tmp.Chmod(mode), tmp.Sync(), tmp.Close())
	if err == nil {
		err = os.Rename(tmp.Name(), path)
	}

	if err != nil {
		return errors.Join(err, os.Remove(tmp.Name()))
	}

	return SyncDir(filepath.Dir(path))
}

// oneBlock is the minimum space, in bytes, that common file systems allocate for a nonempty file.
const oneBlock = 4096

// overwriteFile overwrites a small file in place, which needs no free space. It is not atomic: a node crash during the
// write can leave a partial file, which the next start rewrites or treats as damaged.
func overwriteFile(path string, content []byte, mode fs.FileMode) error {
	// Only a file that already has a block, and content that fits into one, need no new space.
	if info, err := os.Stat(path); err != nil || info.Size() == 0 || len(content) > oneBlock {
		return errors.Join(err, syscall.ENOSPC)
	}

	if err := os.Chmod(path, 0o600); err != nil { // the key of a certificate is read-only
		return err
	}

	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}

	_, err = f.WriteAt(content, 0)
	if err == nil {
		err = f.Truncate(int64(len(content)))
	}

	return errors.Join(err, f.Chmod(mode), f.Sync(), f.Close())
}

// SyncDir makes the entries of a directory durable.
func SyncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}

	return errors.Join(dir.Sync(), dir.Close())
}
