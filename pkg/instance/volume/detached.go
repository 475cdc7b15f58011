package volume

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// Detached writes one byte through to the data volume, and returns the error if it says that the device is gone.
func Detached(o config.Options) error {
	f, err := os.OpenFile(filepath.Join(o.StateDir(), "attached"), os.O_WRONLY|os.O_CREATE|os.O_SYNC, 0o600)
	if err == nil {
		_, err = f.Write([]byte{'\n'})
		err = errors.Join(err, f.Close())
	}

	return ifDeviceGone(err)
}

// ifDeviceGone includes EROFS, because ext4 turns read-only when it cannot write its journal. A full
// volume is not gone.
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
