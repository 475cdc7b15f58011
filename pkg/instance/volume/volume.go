//go:build linux

package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
)

// LockFileName is the file in the state directory that is locked while a run of this volume's server is alive.
const LockFileName = "lock"

// Check makes sure, before SQL Server starts, that the data volume is mounted and writable, and creates the state
// directory on it. Its error tells the user what is wrong. A full disk is no error, because the server must start so
// that space can be freed.
func Check(options config.Options) error {
	info, err := os.Stat(options.DataDir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return exit.Errorf(exit.Volume, "the data directory %s does not exist: is the volume mounted?", options.DataDir)
	case err != nil:
		return exit.Errorf(exit.Volume, "the data directory %s: %w",
			options.DataDir, ExplainAccess(options.DataDir, err))
	case !info.IsDir():
		return exit.Errorf(exit.Volume, "the data directory %s is a file", options.DataDir)
	}

	if err := os.MkdirAll(options.StateDir(), 0o770); err != nil {
		return exit.Errorf(exit.Volume, "the data directory %s: %w",
			options.DataDir, ExplainAccess(options.DataDir, err))
	}

	probe, err := os.CreateTemp(options.StateDir(), "probe-*")
	if err != nil {
		if isVolumeFull(err) {
			return nil
		}

		return exit.Errorf(exit.Volume, "the data directory %s: %w",
			options.DataDir, ExplainAccess(options.StateDir(), err))
	}

	_ = probe.Close()
	if err := os.Remove(probe.Name()); err != nil {
		return exit.Errorf(exit.Volume, "the data directory %s: %w",
			options.DataDir, ExplainAccess(options.StateDir(), err))
	}

	return checkServerDirectories(options)
}

// checkServerDirectories returns an error if SQL Server cannot use one of its existing directories. A volume without
// fsGroup, or one that was used as root (SQL Server 2017 images), has files of another user. That must be reported
// here, because sqlservr would exit with only an error code.
func checkServerDirectories(options config.Options) error {
	for _, name := range []string{"data", "log", "secrets", ".system"} {
		path := filepath.Join(options.DataDir, name)
		err := unix.Access(path, unix.R_OK|unix.W_OK|unix.X_OK)
		if errors.Is(err, syscall.EACCES) || errors.Is(err, syscall.EROFS) {
			return exit.Errorf(exit.Volume, "the directory %s: %w", path, ExplainAccess(path, err))
		}
	}

	return nil
}

// ExplainAccess adds the likely cause and the remedy to a file system error.
func ExplainAccess(path string, err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission):
		owner := ""
		if info, statErr := os.Stat(path); statErr == nil {
			if st, ok := info.Sys().(*syscall.Stat_t); ok {
				owner = fmt.Sprintf(" it belongs to %d:%d with mode %04o;", st.Uid, st.Gid, info.Mode().Perm())
			}
		}

		return fmt.Errorf("%w: user %[2]d (group %[3]d) has no access;%[4]s set spec.podSecurityContext.fsGroup or, "+
			"if the storage ignores that, change the owner of the volume's files to %[2]d",
			err, os.Getuid(), os.Getgid(), owner)
	case errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%w: the volume is mounted read-only; check the node's log for I/O errors", err)
	case errors.Is(err, syscall.EIO):
		return fmt.Errorf("%w: the storage reports an I/O error", err)
	}

	return err
}

// Lock takes the exclusive lock on the data volume. The caller must keep the returned file open and pass it to
// sqlservr: while either process is alive, no other run on any node can start a server on this volume. A killed run
// holds the lock until its last process exits, so Lock retries every retryInterval until timeout has elapsed.
func Lock(ctx context.Context, options config.Options, timeout, retryInterval time.Duration) (*os.File, error) {
	path := filepath.Join(options.StateDir(), LockFileName)
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o660)
	if err != nil {
		return nil, exit.Errorf(exit.Volume, "open the lock %s: %w", path, ExplainAccess(path, err))
	}

	deadline := time.NewTimer(timeout)
	defer deadline.Stop()
	tick := time.NewTicker(retryInterval)
	defer tick.Stop()

	for {
		err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			return file, nil
		}

		canRetry := errors.Is(err, unix.EWOULDBLOCK) || errors.Is(err, unix.EINTR)
		if !canRetry {
			_ = file.Close()
			return nil, exit.Errorf(exit.Volume, "lock %s: %w", path, err)
		}

		select {
		case <-tick.C:
		case <-deadline.C:
			_ = file.Close()

			return nil, exit.Errorf(exit.Locked,
				"the data volume is in use: another run of this server holds the lock %s; "+
					"it must stop before this one can start", path)
		case <-ctx.Done():
			_ = file.Close()
			return nil, exit.Errorf(exit.Locked, "lock %s: %w", path, ctx.Err())
		}
	}
}

// FirstStartFileName is the marker file of a first start that has not succeeded yet. If that start is interrupted, the
// next one must set the password of sa.
const FirstStartFileName = "first-start"

// FirstStartPending reports whether the first start on this volume has begun and not yet succeeded, so that the
// password of sa may still have to be set.
func FirstStartPending(options config.Options) bool {
	_, err := os.Stat(filepath.Join(options.StateDir(), FirstStartFileName))
	return err == nil
}

// MarkFirstStartDone records that the first start on this volume has succeeded and sa has logged in. It removes the
// marker file of that start.
func MarkFirstStartDone(options config.Options) error {
	err := os.Remove(filepath.Join(options.StateDir(), FirstStartFileName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	return err
}

// MarkFirstStart writes a marker file before the first start on a new volume. If that start is interrupted, the marker
// tells the next one to set the password of sa.
func MarkFirstStart(options config.Options) error {
	return ReplaceFile(filepath.Join(options.StateDir(), FirstStartFileName), []byte("\n"), 0o640)
}
