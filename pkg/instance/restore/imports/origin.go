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

// origin is where the files of an import are.
type origin interface {
	// list returns the files with their keys, names, sizes and times.
	list(ctx context.Context) ([]foreign.File, error)
	// open shows SQL Server a file, or as much of it as has arrived. It may download it to a path.
	open(ctx context.Context, f foreign.File, path string) (opened, error)
	fetch(ctx context.Context, f chain.File, path string, progress store.Progress) error
	// inSpool returns the path of a file that needs no download, or "".
	inSpool(key string) string
}

// opened is a file in the spool.
type opened struct {
	path  string
	whole bool
	kind  filekind.Kind
}

// folder is a folder or one file in a store.
type folder struct {
	spool.Remote
	site *spool.Site
	path string
}

func (o folder) list(ctx context.Context) ([]foreign.File, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	return foreign.List(ctx, o.Store, o.path)
}

// noRoom is the failure to read a whole file. It can pass.
type noRoom []backup.Obstacle

func (e noRoom) Error() string { return e[0].String() }

func (o folder) open(ctx context.Context, f foreign.File, path string) (opened, error) {
	missing := f.Bytes
	for _, name := range []string{path, path + transfer.PartialSuffix} {
		if info, err := os.Stat(name); err == nil && (name != path || info.Size() == f.Bytes) {
			missing = f.Bytes - info.Size()
		}
	}

	volumes, err := o.site.Volumes()
	if space := volumes.Of(v1alpha1.VolumeBackup); err == nil && missing > max(space.Spare(), upload.HeadBytes) {
		kind := volumes.For(v1alpha1.VolumeBackup)

		return opened{}, noRoom{
			o.site.NoSpace(kind, space.SizeFor(missing),
				fmt.Sprintf("the %s volume has no room for a file of %s", kind, humanize.Size(f.Bytes))),
		}
	}

	if err := o.fetch(ctx, chain.File{Key: f.Key, Bytes: f.Bytes}, path, nil); err != nil {
		return opened{}, err
	}

	return withKind(opened{path: path, whole: true})
}

func (o folder) fetch(ctx context.Context, f chain.File, path string, progress store.Progress) error {
	return o.Mover.Download(ctx, f, path, progress)
}

func (folder) inSpool(string) string { return "" }

// uploaded are the files that the plugin has sent. A key is a name in the spool.
type uploaded struct {
	*uploads.Upload
	disk spool.Disk
}

func (o uploaded) list(context.Context) (files []foreign.File, _ error) {
	for i, f := range o.Files {
		files = append(files, foreign.File{Key: o.Name(i), Name: f.Name, Bytes: f.Bytes})
	}

	return files, nil
}

func (o uploaded) open(_ context.Context, f foreign.File, _ string) (opened, error) {
	file := opened{path: o.disk.Path(f.Key)}
	for i := range o.Files {
		file.whole = file.whole || (o.Name(i) == f.Key && o.Files[i].Complete())
	}

	return withKind(file)
}

func withKind(file opened) (opened, error) {
	in, err := os.Open(file.path)
	if err != nil {
		return file, err
	}

	defer func() { _ = in.Close() }()
	start, err := io.ReadAll(io.LimitReader(in, filekind.HeadBytes))
	file.kind = filekind.Of(start)

	return file, err
}

func (uploaded) fetch(_ context.Context, f chain.File, _ string, _ store.Progress) error {
	return store.NotFound("the upload", f.Key)
}

func (o uploaded) inSpool(key string) string { return o.disk.Path(key) }
