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

// isLocked reports whether the lock of an upload cannot be taken, usually because a session is writing the upload.
func isLocked(disk spool.Disk, id string) bool {
	unlock, err := lockUpload(disk, id)
	if err == nil {
		unlock()
	}

	return err != nil
}

// removeStaleUploads deletes the uploads for which whyStale has a reason. The next call repeats what fails.
func removeStaleUploads(disk spool.Disk, now time.Time, log *slog.Logger) {
	ids, _ := listIDs(disk)
	for _, id := range ids {
		found, err := ByID(disk, id)
		if err != nil {
			continue
		}

		why := whyStale(disk, found, now)
		if why != "" && removeUnlessLocked(disk, id) == nil {
			log.Info("Upload was deleted", "why", why)
		}
	}
}

// whyStale returns why an upload should be deleted, or "". When less than a twentieth of the volume is free, only
// complete uploads that belong to an import stay. found is nil for a folder without an index.
func whyStale(disk spool.Disk, found *Upload, now time.Time) string {
	if found == nil {
		return "it has no index"
	}

	if now.Sub(found.Used) >= uploadRetention {
		return "it was not used for a day"
	}

	space, err := disk.Space()

	isNearlyFull := err == nil && space.Free < space.Total/20
	isBeingImported := found.Complete() && found.Owner != ""
	if isNearlyFull && !isBeingImported {
		return "the volume is nearly full"
	}

	return ""
}
