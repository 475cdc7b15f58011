//go:build linux

package uploads

import (
	"errors"
	"log/slog"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

const (
	// uploadRetention is how long an upload stays without being used.
	uploadRetention = 24 * time.Hour
	cleanupInterval = time.Minute
)

// lockUpload takes the lock of an upload's folder. The kernel releases it when the process ends.
func lockUpload(disk spool.Disk, id string) (unlock func(), _ error) {
	f, err := os.Open(disk.Path(folderName(id)))
	if err != nil {
		return nil, err
	}

	unlock = func() { _ = f.Close() }
	if err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err == nil { //nolint:gosec // a descriptor
		return unlock, nil
	}

	unlock()

	if errors.Is(err, unix.EWOULDBLOCK) {
		return nil, &upload.Refusal{
			Reason:  upload.ReasonBusy,
			Message: "another command is sending files for this import",
		}
	}

	return nil, os.NewSyscallError("flock", err)
}

func isLocked(disk spool.Disk, id string) bool {
	unlock, err := lockUpload(disk, id)
	if err == nil {
		unlock()
	}

	return err != nil
}

// removeStaleUploads deletes the uploads that were not used for a day, and each interrupted one when less than a
// twentieth of the volume is free.
// The next round repeats what fails.
func removeStaleUploads(disk spool.Disk, now time.Time, log *slog.Logger) {
	all, _ := listIDs(disk)
	for _, id := range all {
		u, err := ByID(disk, id)
		if err != nil {
			continue
		}

		why := "it was not used for a day"
		if u != nil && now.Sub(u.Used) < uploadRetention {
			if space, err := disk.Space(); err != nil ||
				space.Free >= space.Total/20 ||
				(u.Complete() && u.Owner != "") {
				continue
			}

			why = "the volume is nearly full"
		} else if u == nil {
			why = "it has no index"
		}

		if removeIdle(disk, id) == nil {
			log.Info("Upload was deleted", "why", why)
		}
	}
}
