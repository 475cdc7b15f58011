package archive

import (
	"context"
	"path"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// FoldersWithoutManifests returns the [Database.Folder] of each user database that has a backup file from before a
// moment, but no manifest from before it, as in a copy of the archive that is not complete. The zero time means now.
// The known databases are not examined.
func (a *Archive) FoldersWithoutManifests(ctx context.Context, at time.Time, known []Listed) ([]string, error) {
	folders, err := a.listFolders(ctx, dataFolder)
	if err != nil {
		return nil, err
	}

	var found []string
	for _, folder := range folders {
		isKnown := slices.ContainsFunc(known, func(database Listed) bool { return database.Folder() == folder })
		if isKnown || isSystemDatabaseFolder(folder) {
			continue
		}

		hasManifest, err := a.hasBackupBy(ctx, at, kindFolder(folder, chain.Full), kindFolder(folder, chain.Log))
		if err != nil {
			return nil, err
		}

		hasFile, err := a.hasBackupBy(ctx, at, dataFolder+folder+"/")
		if err != nil {
			return nil, err
		}

		if hasFile && !hasManifest {
			found = append(found, folder)
		}
	}

	return found, nil
}

// hasBackupBy reports whether the first object below one of the prefixes is of a backup that had ended by a moment. The
// zero time means now.
func (a *Archive) hasBackupBy(ctx context.Context, at time.Time, prefixes ...string) (bool, error) {
	for _, prefix := range prefixes {
		for oldest, err := range a.listSorted(ctx, store.Query{Prefix: prefix}) {
			if err != nil {
				return false, err
			}

			// A name begins with the end of its backup.
			if at.IsZero() || path.Base(oldest.Key) < formatTime(at.Add(time.Millisecond)) {
				return true, nil
			}

			break
		}
	}

	return false, nil
}

// listFilesAfter lists the files of a folder's backups that ended after a time, with or without a manifest. Only Key,
// Modified and the fields from a file's name are set.
func (a *Archive) listFilesAfter(ctx context.Context, folder string, after time.Time) (files []Stray, err error) {
	query := store.Query{Prefix: dataFolder + folder + "/"}
	if !after.IsZero() {
		query.StartAfter = dataPrefix(folder, formatTime(after.Add(time.Millisecond)))
	}

	for object, err := range a.listSorted(ctx, query) {
		if err != nil {
			return nil, err
		}

		if file, ok := parseStem(stemOfFile(folder, object.Key)); ok {
			file.Key, file.Modified = object.Key, object.Modified
			files = append(files, file)
		}
	}

	return files, nil
}
