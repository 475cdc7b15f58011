//go:build linux

package mounts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const pageBytes = 8192

// tempFile is a file of tempdb, as the server creates it at its next start.
type tempFile struct {
	id         int64
	isLog      bool
	name, path string
	bytes      int64
}

// fileName returns the name that a file of tempdb gets when it is moved. The name follows from the file's ID, so that
// it collides neither with another file of tempdb nor with one of a user's database.
func (f tempFile) fileName() string {
	switch {
	case f.id == 1:
		return "tempdb.mdf"
	case f.id == 2 && f.isLog:
		return "templog.ldf"
	case f.isLog:
		return fmt.Sprintf("templog_%d.ldf", f.id)
	}

	return fmt.Sprintf("tempdb_%d.ndf", f.id)
}

// readTempFiles returns the files of tempdb, with the paths and sizes that they get at the next start.
func readTempFiles(ctx context.Context, c mssql.Conn) (files []tempFile, _ error) {
	results, err := c.Query(ctx, tsql.TempDBFiles())
	if err != nil {
		return nil, err
	}

	if len(results) != 1 || len(results[0].Rows) == 0 {
		return nil, errors.New("the server lists no files of tempdb")
	}

	for _, row := range results[0].All() {
		files = append(files, tempFile{
			id:    row.Int(tsql.TempFileID),
			isLog: row.Int(tsql.TempFileIsLog) == 1,
			name:  row.Text(tsql.TempFileName),
			path:  filepath.Clean(row.Text(tsql.TempFilePath)),
			bytes: row.Int(tsql.TempFilePages) * pageBytes,
		})
	}

	return files, nil
}

// placeTempDB moves the files of tempdb, with effect from the next start. If onVolume is true, all go to the tempdb
// volume. Otherwise those on the tempdb volume go to the data volume. It returns all files with their earlier paths,
// and those that it has moved.
func (r *Reconciler) placeTempDB(
	ctx context.Context,
	conn mssql.Conn,
	onVolume bool,
) (files, moved []tempFile, err error) {
	volumeDir := r.Options.VolumeDir(v1alpha1.VolumeTempDB)

	kind := v1alpha1.VolumeTempDB
	folder := volumeDir
	if !onVolume {
		kind = v1alpha1.VolumeData
		folder = filepath.Join(r.Options.DataDir, "data")
	}

	if files, err = readTempFiles(ctx, conn); err != nil {
		return nil, nil, err
	}

	misplaced := slices.DeleteFunc(slices.Clone(files), func(f tempFile) bool {
		return isBelow(volumeDir, f.path) == onVolume
	})
	if len(misplaced) == 0 {
		return files, nil, nil
	}

	if err := r.checkRoom(misplaced, kind, folder); err != nil {
		return files, nil, err
	}

	for _, f := range misplaced {
		if err := conn.Exec(ctx, tsql.MoveTempDBFile(f.name, filepath.Join(folder, f.fileName()))); err != nil {
			return files, moved, err
		}

		moved = append(moved, f)
	}

	return files, moved, nil
}

func isBelow(dir, path string) bool {
	rest, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rest)
}

// checkRoom returns an error unless the files fit into the folder. SQL Server does not start if it cannot create them.
func (r *Reconciler) checkRoom(files []tempFile, kind v1alpha1.VolumeKind, folder string) error {
	if err := os.MkdirAll(folder, 0o770); err != nil {
		return err
	}

	space, err := spool.Directory(folder).Space()
	if err != nil {
		return err
	}

	var need int64
	for _, file := range files {
		need += file.bytes
		if existing, err := os.Stat(filepath.Join(folder, file.fileName())); err == nil {
			need -= existing.Size() // the server replaces it
		}
	}

	if need > space.Free {
		return fmt.Errorf("its files start with %s, and the %s volume has no room for them. Enlarge it: %s",
			humanize.Size(need), kind, advice.For(r.Config.Namespace, r.Config.Name).Resize(kind.SizeFlag(), "SIZE"))
	}

	return nil
}

// removeOldFiles deletes the files that tempdb had before the restart, except those that it still uses.
func (r *Reconciler) removeOldFiles(current []tempFile) {
	for _, old := range r.oldFiles {
		if slices.ContainsFunc(current, func(f tempFile) bool { return f.path == old.path }) {
			continue
		}

		if err := os.Remove(old.path); err != nil && !errors.Is(err, os.ErrNotExist) {
			r.Log.Warn("Cannot delete a former file of tempdb", "file", old.path, "err", err.Error())
		}
	}

	r.oldFiles = nil
}
