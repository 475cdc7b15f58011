//go:build linux

package restore

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// tagOf returns the text that the files of one restore have in their names. It includes the replica, because seeding
// gives the copies on other replicas the same file names.
func tagOf(replica, identity string) string {
	sum := sha256.Sum256([]byte(replica + "\x00" + identity))
	return hex.EncodeToString(sum[:6])
}

var notInFileNames = regexp.MustCompile(`[^A-Za-z0-9_-]+`)

// fileLayout gives the files of a new database their places.
type fileLayout struct {
	dataFolder, logFolder string
	namePrefix            string
	// placed has the files that the database has, or is about to get.
	placed map[fileKey]bool
}

// fileKey identifies a file of a database. The number of a file that was removed is used again.
type fileKey struct {
	id      int64
	logical string
}

func fileKeyOf(row mssql.Row) fileKey {
	return fileKey{id: row.Int(tsql.FileID), logical: row.Text(tsql.FileLogical)}
}

// newLayout reads the server's folders and, if the database is begun, its files.
func newLayout(ctx context.Context, c mssql.Conn, name, tag string, begun bool) (*fileLayout, error) {
	folders, err := queryRows(ctx, c, tsql.DefaultFolders())
	if err != nil {
		return nil, err
	}

	if len(folders) == 0 || folders[0].Text(tsql.DataFolder) == "" || folders[0].Text(tsql.LogFolder) == "" {
		return nil, errors.New("the server did not tell its folders for data and logs")
	}

	l := &fileLayout{
		dataFolder: folders[0].Text(tsql.DataFolder),
		logFolder:  folders[0].Text(tsql.LogFolder),
		namePrefix: fmt.Sprintf("%.40s_%s_", notInFileNames.ReplaceAllString(name, "_"), tag),
		placed:     map[fileKey]bool{},
	}
	if !begun {
		return l, nil
	}

	files, err := queryRows(ctx, c, tsql.DatabaseFiles(name))
	for _, row := range files {
		l.placed[fileKeyOf(row)] = true
	}

	return l, err
}

// planMoves returns places for the files that a backup adds, the database's first file first, and their size. A log
// backup adds files too, and would otherwise create them where the live database has its own.
func (l *fileLayout) planMoves(
	ctx context.Context,
	c mssql.Conn,
	devices []string,
	set *chain.Set,
) (moves []tsql.Move, bytes spool.Need, err error) {
	bytes = spool.Need{}
	files, err := queryRows(ctx, c, tsql.BackupFiles(devices, set.Position))
	for _, row := range files {
		f := fileKeyOf(row)
		if l.placed[f] || removedBefore(row, set.FirstLSN) {
			continue
		}

		l.placed[f] = true

		n, _ := strconv.ParseInt(row.Text(tsql.FileBytes), 10, 64) // a decimal column
		kind := v1alpha1.VolumeKind(v1alpha1.VolumeData)
		if row.Text(tsql.FileType) == "L" {
			kind = v1alpha1.VolumeLog
		}

		bytes[kind] += max(n, row.Int(tsql.FileBytes))

		move := tsql.Move{Logical: f.logical, Path: l.pathFor(f.id, row.Text(tsql.FileType))}
		if f.id == 1 {
			moves = append([]tsql.Move{move}, moves...)
		} else {
			moves = append(moves, move)
		}
	}

	return moves, bytes, err
}

// removedBefore reports whether a row is that of a file that the database no longer had at an LSN. A later file can
// have its number or its name. One that was removed after that LSN is still created on the way.
func removedBefore(row mssql.Row, at chain.LSN) bool {
	removed, err := chain.ParseLSN(row.Text(tsql.FileDropped))
	return err == nil && !removed.IsZero() && removed.Less(at)
}

func (l *fileLayout) pathFor(id int64, kind string) string {
	name := l.namePrefix + strconv.FormatInt(id, 10)
	switch {
	case kind == "L":
		return path.Join(l.logFolder, name+".ldf")
	case kind != "D": // a folder, such as that of memory-optimized tables
	case id == 1:
		name += ".mdf"
	default:
		name += ".ndf"
	}

	return path.Join(l.dataFolder, name)
}
