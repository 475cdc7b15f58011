//go:build linux

package databases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// minFreeDataPages is the room below which a filegroup counts as full. It is 1 MB.
	minFreeDataPages = 128
	// minFreeLogPercent is that room for a transaction log, which also reserves space for rollbacks.
	minFreeLogPercent = 5
	// maxFullFiles is the maximum number of full files that are reported.
	maxFullFiles = 50
)

// fileSet is a filegroup or a transaction log. It is full only if all its files are.
type fileSet struct {
	// first is the file to report.
	first     ag.FullFile
	filegroup int64
	// pages is the size of the files, and maxPages the size that they can reach unless isUnlimited is true.
	pages, maxPages int64
	isUnlimited     bool
}

// readFileLimits stores in the view which files are full and may not grow. A file that cannot be read keeps its
// previous result, and the whole is then marked as outdated.
func (s *survey) readFileLimits(ctx context.Context) error {
	previous := cmp.Or(s.maintainer.View.Snapshot().FileLimits, &ag.FileLimits{})

	var files []mssql.Row

	conn, err := s.session.Open(ctx)
	if err == nil {
		files, err = mssql.Rows(conn.Query(ctx, tsql.FilesOfLimitedDatabases()))
	}

	if err != nil {
		outdated := ag.FileLimits{Full: previous.Full, IsOutdated: true}
		s.maintainer.View.Update(func(v *local.View) { v.FileLimits = &outdated })

		return err
	}

	var (
		limits   ag.FileLimits
		failures []error
	)

	for _, set := range fileSetsOf(files) {
		isFull, err := set.isFull(ctx, conn)
		if err != nil {
			failures = append(failures, fmt.Errorf("database %s: %w", set.first.Database, err))
			limits.IsOutdated = true
			isFull = slices.Contains(previous.Full, set.first)
		}

		if isFull && len(limits.Full) < maxFullFiles {
			limits.Full = append(limits.Full, set.first)
		}
	}

	s.maintainer.View.Update(func(v *local.View) { v.FileLimits = &limits })

	return errors.Join(failures...)
}

// fileSetsOf groups the rows of [tsql.FilesOfLimitedDatabases].
func fileSetsOf(files []mssql.Row) (sets []fileSet) {
	const typeLog, unlimited = 1, -1

	for _, row := range files {
		file := ag.FullFile{
			Database: row.Text(tsql.DatabaseName),
			Name:     row.Text("file_name"),
			IsLog:    row.Int("type") == typeLog,
			MaxBytes: max(row.Int("max_size"), 0) * pageBytes,
			IsFixed:  row.Int("growth") == 0 || row.Int("max_size") == 0,
		}
		filegroup := row.Int("data_space_id")

		i := slices.IndexFunc(sets, func(set fileSet) bool {
			return set.first.Database == file.Database && set.filegroup == filegroup
		})
		if i < 0 {
			i = len(sets)
			sets = append(sets, fileSet{first: file, filegroup: filegroup})
		}

		set := &sets[i]
		set.pages += row.Int("size")

		switch {
		case file.IsFixed:
			set.maxPages += row.Int("size")
		case row.Int("max_size") == unlimited:
			set.isUnlimited = true
		default:
			set.maxPages += max(row.Int("size"), row.Int("max_size"))
		}
	}

	return sets
}

// isFull reports whether the files have no room, and cannot get any by growing. It asks the server only if they have
// all but reached their limit.
func (set fileSet) isFull(ctx context.Context, conn mssql.Conn) (bool, error) {
	neededPages := int64(minFreeDataPages)
	if set.first.IsLog {
		neededPages = set.maxPages * minFreeLogPercent / 100
	}

	growthPages := set.maxPages - set.pages
	if set.isUnlimited || growthPages >= neededPages {
		return false, nil
	}

	freePages, err := set.readFreePages(ctx, conn)

	return growthPages+freePages < neededPages, err
}

// readFreePages returns the unused space inside the files.
func (set fileSet) readFreePages(ctx context.Context, conn mssql.Conn) (pages int64, err error) {
	query := tsql.FreePages(set.first.Database)
	if set.first.IsLog {
		query = tsql.ActiveLog(set.first.Database)
	}

	rows, err := mssql.Rows(conn.Query(ctx, query))
	if err != nil {
		return 0, err
	}

	if len(rows) == 0 || rows[0].Null("pages") {
		return 0, fmt.Errorf("the server does not show the use of file %s", set.first.Name)
	}

	if set.first.IsLog {
		return set.pages - rows[0].Int("pages"), nil
	}

	for _, row := range rows {
		if row.Int("filegroup_id") == set.filegroup {
			pages += row.Int("pages")
		}
	}

	return pages, nil
}
