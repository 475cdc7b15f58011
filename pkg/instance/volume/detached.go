package volume

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// CheckAttached detects a data volume that was detached from the node, by writing one byte to it synchronously. It
// returns an error only if the device is gone. Other failures, such as a full volume, give nil.
func CheckAttached(options config.Options) error {
	f, err := os.OpenFile(filepath.Join(options.StateDir(), "attached"), os.O_WRONLY|os.O_CREATE|os.O_SYNC, 0o600)
	if err == nil {
		_, err = f.Write([]byte{'\n'})
		err = errors.Join(err, f.Close())
	}

	return ifDeviceGone(err)
}

// ifDeviceGone returns err if it means that the device is gone, and otherwise nil. EROFS counts, because ext4 turns
// read-only when it cannot write its journal. A full volume does not count.
func ifDeviceGone(err error) error {
	for _, gone := range []error{
		syscall.EIO, syscall.EROFS, syscall.ENXIO, syscall.ENODEV, syscall.ENOTCONN, syscall.ESHUTDOWN,
	} {
		if errors.Is(err, gone) {
			return err
		}
	}

	return nil
}
