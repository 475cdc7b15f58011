//go:build linux

package restore

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

// downloadRetention is how long the downloads of an earlier run of the instance manager wait for their restore.
const downloadRetention = time.Hour

// downloadedBytes returns the size of the files that a restore has downloaded, or 0 if its folder cannot be listed.
func (r *Restorer) downloadedBytes(identity string) (bytes int64) {
	files, _ := r.deps.Site.Disk.List(folderPrefix + restoreTag(r.Identity.Pod, identity))
	for _, f := range files {
		bytes += f.Bytes
	}

	return bytes
}

// clearSpool deletes the folders that restores have left in the spool before the instance manager restarted. A folder
// with a download journal stays, because that download can resume. The result names the folders that stay.
func (r *Restorer) clearSpool() (resumableFolders []string) {
	disk := r.deps.Site.Disk
	folders, err := disk.List("")
	for _, folder := range folders {
		if !folder.IsFolder || !strings.HasPrefix(folder.Name, folderPrefix) {
			continue
		}

		files, _ := disk.List(folder.Name)
		canResume := slices.ContainsFunc(files, func(file spool.File) bool {
			return strings.HasSuffix(file.Name, transfer.JournalSuffix)
		})
		if canResume {
			resumableFolders = append(resumableFolders, folder.Name)
		} else {
			err = errors.Join(err, removeFolder(disk, folder.Name))
		}
	}

	r.LogOnce("files of earlier restores", err)

	return resumableFolders
}

// removeFolderIfUnused deletes a download folder of the spool unless its restore is running, and reports whether it
// did. Only Loop may call it, so that no job starts meanwhile.
func (r *Restorer) removeFolderIfUnused(folder string) (removed bool) {
	r.mu.Lock()
	isInUse := slices.ContainsFunc(slices.Collect(maps.Values(r.entries)), func(e *entry) bool {
		return e.ended.IsZero() && strings.HasSuffix(folder, e.job.tag)
	})
	r.mu.Unlock()

	return !isInUse && removeFolder(r.deps.Site.Disk, folder) == nil
}
