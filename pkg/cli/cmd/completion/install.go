package completion

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// Install creates the link to plugin in dir. It returns the path of the link and one of "created", "replaced" and
// "unchanged". It replaces a file that does not belong to the plugin only if force is set.
func Install(dir, plugin string, force bool) (path, state string, err error) {
	info, err := os.Stat(dir)
	if err != nil {
		return "", "", exit.With(exit.Usage, "name an existing directory with --dir",
			fmt.Errorf("install the link: %w", err))
	}

	if !info.IsDir() {
		return "", "", exit.Errorf(exit.Usage, "name a directory with --dir", "%s is not a directory", dir)
	}

	path = filepath.Join(dir, LinkName+exeSuffix())
	target := plugin
	if filepath.Dir(plugin) == filepath.Clean(dir) {
		target = filepath.Base(plugin) // A relative link survives a move of the directory.
	}

	state = "created"
	if _, err := os.Lstat(path); err == nil {
		switch {
		case isSameFile(path, plugin):
			return path, "unchanged", nil
		case !belongsToPlugin(path) && !force:
			return "", "", exit.Errorf(exit.Refused, "check it; --force replaces it",
				"%s already exists and does not belong to the plugin", path)
		}

		state = "replaced"
	} else if !errors.Is(err, fs.ErrNotExist) {
		return "", "", fmt.Errorf("install the link: %w", err)
	}

	if err := createLink(path, target, plugin); err != nil {
		hint := ""
		if errors.Is(err, fs.ErrPermission) {
			hint = "run it as the owner of the directory, or choose another directory on PATH with --dir"
		}

		return "", "", exit.With(exit.Unexpected, hint, fmt.Errorf("install the link: %w", err))
	}

	return path, state, nil
}

// isSameFile reports whether path is a symbolic or hard link to the plugin.
func isSameFile(path, plugin string) bool {
	a, errA := os.Stat(path)
	b, errB := os.Stat(plugin)

	return errA == nil && errB == nil && os.SameFile(a, b)
}

// belongsToPlugin reports whether path may be replaced without --force. That is so for a link to any file named
// kubectl-mssql, even a missing one, for the shim, and on Windows for any file, which is taken for an older copy.
func belongsToPlugin(path string) bool {
	if to, err := os.Readlink(path); err == nil {
		return filepath.Base(to) == "kubectl-mssql"+exeSuffix()
	}

	if runtime.GOOS == "windows" {
		return true
	}

	b, err := os.ReadFile(path)

	return err == nil && string(b) == Shim
}

// createLink creates a symbolic link to target at path. On Windows, where that needs special rights, it
// creates a hard link to plugin or a copy. It uses a temporary name and then renames, so that the old
// link works until the new one does.
func createLink(path, target, plugin string) error {
	temp := fmt.Sprintf("%s.%d", path, os.Getpid())
	defer func() { _ = os.Remove(temp) }() // After a successful rename there is nothing to remove.

	if runtime.GOOS != "windows" {
		if err := os.Symlink(target, temp); err != nil {
			return err
		}

		return os.Rename(temp, path)
	}

	if err := os.Link(plugin, temp); err != nil {
		if err := copyFile(plugin, temp); err != nil {
			return err
		}
	}

	return os.Rename(temp, path)
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}

	defer func() { _ = in.Close() }()

	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o755)
	if err != nil {
		return err
	}

	if _, err := io.Copy(out, in); err != nil {
		_ = out.Close() // the copy's error is the one to report
		return err
	}

	return out.Close()
}
