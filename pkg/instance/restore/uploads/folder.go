//go:build linux

package uploads

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

const folderPrefix = "upload-"

// Upload is the content of an upload's index.
type Upload struct {
	ID string `json:"id"`
	// Owner is the UID of the SQLServerDatabase that the files are for, or empty before that exists.
	Owner string `json:"owner,omitempty"`
	Files []File `json:"files"`
	// Used is when the upload was last written to, or kept by [Keep].
	Used time.Time `json:"used"`
}

// File is a file of an upload, with the size that it has on the user's machine.
type File struct {
	upload.File
	// Mark is the part of the file that is durable.
	upload.Mark
}

// Complete reports whether all bytes of the file have arrived.
func (f File) Complete() bool { return f.Received == f.Bytes }

// Complete reports whether all files are there.
func (u *Upload) Complete() bool {
	return !slices.ContainsFunc(u.Files, func(f File) bool { return !f.Complete() })
}

// Bytes returns how much has arrived, and the size of all files.
func (u *Upload) Bytes() (received, total int64) {
	for _, f := range u.Files {
		received += f.Received
		total += f.Bytes
	}

	return received, total
}

// Name returns the name in the spool of the upload's file i, such as "upload-ID/0.bak".
func (u *Upload) Name(i int) string { return fmt.Sprintf("%s/%d.bak", folderName(u.ID), i) }

func folderName(id string) string { return folderPrefix + id }

func indexName(id string) string { return folderName(id) + "/index.json" }

// ByID reads the index of an upload. It returns nil if the ID is invalid, or if the index is missing or damaged.
func ByID(disk spool.Disk, id string) (*Upload, error) {
	if !upload.ValidID(id) {
		return nil, nil
	}

	text, err := disk.Read(indexName(id))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}

	var u Upload
	if json.Unmarshal(text, &u) != nil || u.ID != id {
		return nil, nil //nolint:nilerr // the files are sent again
	}

	return &u, nil
}

// listIDs returns the IDs of all upload folders in the spool, including folders that have no index file.
func listIDs(disk spool.Disk) (found []string, _ error) {
	entries, err := disk.List("")
	for _, e := range entries {
		if id, ok := strings.CutPrefix(e.Name, folderPrefix); ok && e.IsFolder && upload.ValidID(id) {
			found = append(found, id)
		}
	}

	return found, err
}

// findUploads returns the uploads for which wanted is true.
func findUploads(disk spool.Disk, wanted func(*Upload) bool) (found []*Upload, _ error) {
	all, err := listIDs(disk)
	for _, id := range all {
		u, failure := ByID(disk, id)
		if err = errors.Join(err, failure); u != nil && wanted(u) {
			found = append(found, u)
		}
	}

	return found, err
}

// OwnedBy returns the upload for the SQLServerDatabase with a UID, or nil if there is none. It may be incomplete.
func OwnedBy(disk spool.Disk, owner string) (*Upload, error) {
	found, err := findUploads(disk, func(u *Upload) bool { return owner != "" && u.Owner == owner })
	if len(found) == 0 {
		return nil, err
	}

	return found[0], nil
}

// RemoveOwnedBy deletes the upload for the SQLServerDatabase with a UID, if there is one.
func RemoveOwnedBy(disk spool.Disk, owner string) error {
	found, err := findUploads(disk, func(u *Upload) bool { return owner != "" && u.Owner == owner })
	for _, u := range found {
		err = errors.Join(err, removeUpload(disk, u.ID))
	}

	return err
}

// Keep marks a complete upload as used now, so that it is not deleted as stale during a long import. It rewrites the
// index at most once an hour.
func Keep(disk spool.Disk, u *Upload, now time.Time) error {
	if !u.Complete() || now.Sub(u.Used) < time.Hour {
		return nil
	}

	u.Used = now

	return saveIndex(disk, u)
}

func saveIndex(disk spool.Disk, u *Upload) error {
	text, err := json.Marshal(u)
	if err != nil {
		return err
	}

	return disk.Write(indexName(u.ID), text)
}

// removeUpload deletes an upload's folder. It deletes the index first, so that no reader sees an upload with missing
// files.
func removeUpload(disk spool.Disk, id string) error {
	if err := disk.Remove(indexName(id)); err != nil {
		return err
	}

	files, err := disk.List(folderName(id))
	for _, f := range files {
		err = errors.Join(err, disk.Remove(folderName(id)+"/"+f.Name))
	}

	return errors.Join(err, disk.Remove(folderName(id)))
}
