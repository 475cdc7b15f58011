package volume

import (
	"io/fs"
	"syscall"
	"testing"
)

func TestAFullVolumeIsNotDetached(t *testing.T) {
	for errno, gone := range map[syscall.Errno]bool{
		syscall.EIO:    true,
		syscall.EROFS:  true,
		syscall.ENOSPC: false,
		syscall.EDQUOT: false,
		syscall.EMFILE: false,
	} {
		if err := ifDeviceGone(&fs.PathError{Op: "write", Err: errno}); (err != nil) != gone {
			t.Errorf("%v: %v", errno, err)
		}
	}
}
