package download

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
)

// The files that a download has besides its backups.
const (
	ScriptName = "restore.sql"
	RecordName = "download.json"
	// stagingName is the subfolder for files that are not checked yet. An import skips it, because it is hidden.
	stagingName = ".kubectl-mssql-unfinished"
)

// OccupiedError says that a folder has something that a download would overwrite or be mixed with.
type OccupiedError struct{ Message, Remedy string }

func (e *OccupiedError) Error() string { return e.Message }

func newOccupiedError(format string, args ...any) error {
	return &OccupiedError{Message: fmt.Sprintf(format, args...), Remedy: "name a new or empty folder"}
}

// Folder is the place of one download.
type Folder struct {
	Path string
	// Recorded is the download that was begun in the folder, or nil.
	Recorded *Download
	// Key opens the backups that are sealed.
	Key serverset.Key
}

// OpenFolder reads a folder, which need not exist, and changes nothing. A folder that is neither empty nor that of a
// download gives an [*OccupiedError].
func OpenFolder(path string) (*Folder, error) {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return nil, newOccupiedError("%s is a file, not a folder", path)
	}

	folder := &Folder{Path: path, Recorded: readRecord(path)}
	if folder.Recorded != nil {
		return folder, nil
	}

	entries, err := os.ReadDir(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, entry := range entries {
		if !upload.IsHiddenOrSystemFile(entry.Name()) {
			return nil, newOccupiedError("%s is not empty: it has %s", path, entry.Name())
		}
	}

	return folder, nil
}

// readRecord returns nil unless the folder has a valid record.
func readRecord(folder string) *Download {
	text, err := os.ReadFile(filepath.Join(folder, RecordName)) //nolint:gosec // the user's own folder

	var recorded Download
	if err != nil || json.Unmarshal(text, &recorded) != nil || len(recorded.Files()) == 0 {
		return nil
	}

	return &recorded
}

// Incomplete returns the download of an earlier run with the same request, if that was interrupted, or if one of its
// files is missing or damaged. Otherwise it returns nil.
func (f *Folder) Incomplete(ctx context.Context, request Request) (*Download, error) {
	if f.Recorded == nil || f.Recorded.Request != request {
		return nil, nil
	}

	if f.needsScript() || len(f.MissingFiles()) > 0 {
		return f.Recorded, nil
	}

	damaged, err := f.DamagedFiles(ctx)
	if len(damaged) == 0 {
		return nil, err
	}

	return f.Recorded, nil
}

// CheckFreeFor returns an [*OccupiedError] if the folder holds another download.
func (f *Folder) CheckFreeFor(download *Download) error {
	if f.Recorded == nil || f.Recorded.hasSameResult(download) {
		return nil
	}

	return newOccupiedError("%s holds another download: %q with %s",
		f.Path, f.Recorded.Request.Database, f.Recorded.DescribeCommits(time.UTC))
}

// MissingFiles returns the names of the recorded backup files that the folder lacks.
func (f *Folder) MissingFiles() (names []string) {
	for _, file := range f.Recorded.Files() {
		if !f.has(file.Name) {
			names = append(names, file.Name)
		}
	}

	return names
}

// DamagedFiles reads the recorded backup files that the folder has, and returns the names of those that differ from
// the record.
func (f *Folder) DamagedFiles(ctx context.Context) ([]string, error) {
	var names []string
	for _, file := range f.Recorded.Files() {
		intact, err := f.hasIntact(ctx, file)
		if err != nil {
			return nil, err
		}

		if !intact && f.has(file.Name) {
			names = append(names, file.Name)
		}
	}

	return names, nil
}

func (f *Folder) hasIntact(ctx context.Context, file File) (bool, error) {
	intact, err := isIntact(ctx, filepath.Join(f.Path, file.Name), file)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}

	return intact, err
}

func (f *Folder) has(name string) bool {
	_, err := os.Lstat(filepath.Join(f.Path, name))
	return err == nil
}

// claim creates the folder and its record, unless it has them. Of two runs at the same time, only one succeeds.
func (f *Folder) claim(download *Download) error {
	if err := f.CheckFreeFor(download); err != nil {
		return err
	}

	if err := os.MkdirAll(filepath.Join(f.Path, stagingName), 0o700); err != nil || f.Recorded != nil {
		return err
	}

	record, err := json.Marshal(download)
	if err != nil {
		return err
	}

	if err := writeNewFile(filepath.Join(f.Path, RecordName), record); err != nil {
		return err
	}

	f.Recorded = download

	return nil
}

// writeNewFile fails if the file exists, and leaves none behind if it cannot be written whole.
func writeNewFile(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // the user's own folder
	if err != nil {
		return err
	}

	_, err = file.Write(content)
	if err == nil {
		err = file.Sync()
	}

	if err = errors.Join(err, file.Close()); err != nil {
		_ = os.Remove(path) // The first error says more.
	}

	return err
}
