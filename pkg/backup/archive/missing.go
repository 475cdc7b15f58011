package archive

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// This file finds the objects that a listing cannot offer because they are gone, and of which a trace is left.

// maxGapsToExplain is how many gaps of one database are searched for files without a manifest, from the newest on.
const maxGapsToExplain = 4

var errNameGone = errors.New("the object does not exist, although the index of named backups has its name")

// findLostManifests returns the first file without a manifest from each gap in a timeline. With the name of a database,
// it looks only at that one.
func (r *reader) findLostManifests(ctx context.Context, timeline backup.Timeline, name string) ([]*Problem, error) {
	folders, err := r.listFolders(ctx, dataFolder)
	if err != nil {
		return nil, err
	}

	folders = slices.DeleteFunc(folders, func(folder string) bool {
		return isSystemDatabaseFolder(folder) || (name != "" && !strings.HasPrefix(folder, namePrefix(name)))
	})

	listed := map[string]backup.DatabaseTimeline{}
	for _, database := range timeline.Databases {
		listed[Database{Name: database.Name, Family: database.Family, Server: database.Replica}.Folder()] = database
	}

	found := make([][]*Problem, len(folders))
	err = forEachInParallel(ctx, folders, func(ctx context.Context, i int, folder string) error {
		for _, gap := range newestGapsOf(listed[folder]) {
			files, err := r.listUnusableFiles(ctx, folder, gap.From, gap.Until)
			if err != nil {
				return err
			}

			found[i] = append(found[i], r.problemsOfFiles(files[:min(len(files), 1)])...)
		}

		return nil
	})

	return slices.Concat(found...), err
}

// newestGapsOf returns the times after each of a database's newest windows. The last gap has no end, and that of a
// database without windows has no beginning either.
func newestGapsOf(database backup.DatabaseTimeline) []backup.Window {
	if len(database.Windows) == 0 {
		return []backup.Window{{}}
	}

	var gaps []backup.Window
	var nextBegins time.Time

	for _, window := range slices.Backward(database.Windows[max(0, len(database.Windows)-maxGapsToExplain):]) {
		gap := backup.Window{From: window.Until, Until: nextBegins}

		// The log backup that continues a full backup can have ended just before that.
		if database.LastLog.After(window.Until) {
			gap.From = gap.From.Add(-logOverlap)
		}

		gaps = append(gaps, gap)
		nextBegins = window.From
	}

	return gaps
}

// findLostNames returns the documents of named backups that the index has, and a listing lacks.
func (a *Archive) findLostNames(ctx context.Context, listedNames []string) (problems []*Problem, err error) {
	index, err := a.readNameIndex(ctx)
	if _, isOfObject := errors.AsType[*Problem](err); err != nil && !isOfObject {
		return nil, err
	}

	for _, name := range index.Names {
		if slices.Contains(listedNames, name) {
			continue
		}

		_, err := a.store.Stat(ctx, a.Key(namedKey(name)))
		if errors.Is(err, store.ErrNotFound) {
			problems = append(problems, a.newProblem(namedKey(name), errNameGone))
		} else if err != nil {
			return nil, err
		}
	}

	return problems, nil
}
