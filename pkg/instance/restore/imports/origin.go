//go:build linux

package imports

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/filekind"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/uploads"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const listTimeout = 5 * time.Minute

// origin is where the files of an import are: a store, or an upload.
type origin interface {
	// listFiles returns the files with their keys, names, sizes and times.
	listFiles(ctx context.Context) ([]foreign.File, error)
	// openFile makes a file, or as much of it as has arrived, readable for SQL Server. It may download it to path.
	openFile(ctx context.Context, f foreign.File, path string) (spooledFile, error)
	fetchFile(ctx context.Context, f chain.File, path string, progress store.Progress) error
	// pathInSpool returns the path of a file that needs no download, or "".
	pathInSpool(key string) string
}

// spooledFile is a file in the spool.
type spooledFile struct {
	path       string
	isComplete bool
	kind       filekind.Kind
}

// storeOrigin is a folder or one file in a store.
type storeOrigin struct {
	spool.Remote
	site *spool.Site
	path string
}

func (o storeOrigin) listFiles(ctx context.Context) ([]foreign.File, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	return foreign.List(ctx, o.Store, o.path)
}

// noRoomError says that the volume has no room for a file. A later attempt can succeed.
type noRoomError []backup.Obstacle

func (e noRoomError) Error() string { return e[0].String() }

// openFile downloads a file to path. It returns a noRoomError if the part that is not downloaded yet does not fit.
func (o storeOrigin) openFile(ctx context.Context, f foreign.File, path string) (spooledFile, error) {
	missingBytes := f.Bytes
	// Subtract what an earlier attempt has left: the complete file, or a partial download.
	for _, name := range []string{path, path + transfer.PartialSuffix} {
		if info, err := os.Stat(name); err == nil && (name != path || info.Size() == f.Bytes) {
			missingBytes = f.Bytes - info.Size()
		}
	}

	volumes, err := o.site.Volumes()
	space := volumes.SpaceFor(v1alpha1.VolumeBackup)

	// A download of at most HeadBytes is tried even on a full volume.
	if err == nil && missingBytes > max(space.Spare(), upload.HeadBytes) {
		kind := volumes.VolumeFor(v1alpha1.VolumeBackup)

		return spooledFile{}, noRoomError{
			o.site.SpaceObstacle(kind, space.SizeFor(missingBytes),
				fmt.Sprintf("the %s volume has no room for a file of %s", kind, humanize.Size(f.Bytes))),
		}
	}

	if err := o.fetchFile(ctx, chain.File{Key: f.Key, Bytes: f.Bytes}, path, nil); err != nil {
		return spooledFile{}, err
	}

	return withKind(spooledFile{path: path, isComplete: true})
}

func (o storeOrigin) fetchFile(ctx context.Context, f chain.File, path string, progress store.Progress) error {
	return o.Mover.Download(ctx, f, path, progress)
}

// pathInSpool returns "", because every file in a store needs a download.
func (storeOrigin) pathInSpool(string) string { return "" }

// uploadOrigin has the files that the plugin has sent. A key is a name in the spool.
type uploadOrigin struct {
	*uploads.Upload
	disk spool.Disk
}

func (o uploadOrigin) listFiles(context.Context) (files []foreign.File, _ error) {
	for i, f := range o.Files {
		files = append(files, foreign.File{Key: o.Name(i), Name: f.Name, Bytes: f.Bytes})
	}

	return files, nil
}

// openFile returns an uploaded file where it is. The file can be incomplete.
func (o uploadOrigin) openFile(_ context.Context, f foreign.File, _ string) (spooledFile, error) {
	file := spooledFile{path: o.disk.Path(f.Key)}
	for i := range o.Files {
		file.isComplete = file.isComplete || (o.Name(i) == f.Key && o.Files[i].Complete())
	}

	return withKind(file)
}

// withKind reads the first bytes of a file, and returns the file with its kind set, which tells whether it can be a
// backup.
func withKind(file spooledFile) (spooledFile, error) {
	in, err := os.Open(file.path)
	if err != nil {
		return file, err
	}

	defer func() { _ = in.Close() }()
	start, err := io.ReadAll(io.LimitReader(in, filekind.HeadBytes))
	file.kind = filekind.Of(start)

	return file, err
}

// fetchFile always fails. Uploaded files are already in the spool, so one that needs a download is missing.
func (uploadOrigin) fetchFile(_ context.Context, f chain.File, _ string, _ store.Progress) error {
	return store.NotFound("the upload", f.Key)
}

func (o uploadOrigin) pathInSpool(key string) string { return o.disk.Path(key) }
