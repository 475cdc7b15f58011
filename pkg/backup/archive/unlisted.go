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

// ProblemsOfUnlisted returns those of the problems that concern backups by a moment of a user database which is not
// listed. The zero time means now.
func (a *Archive) ProblemsOfUnlisted(problems []*Problem, listed []Listed, at time.Time) []*Problem {
	return slices.DeleteFunc(slices.Clone(problems), func(problem *Problem) bool {
		folder := a.FolderOf(problem.Key)
		backup, isOfBackup := parseBackupKey(problem.Key)

		// A renamed database is listed under one of its names.
		isListed := slices.ContainsFunc(listed, func(database Listed) bool {
			return familyOf(database.Folder()) == familyOf(folder)
		})
		isLater := !at.IsZero() && backup.End.After(at)

		return !isOfBackup || isListed || isLater || isSystemDatabaseFolder(folder)
	})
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

// listFilesBetween lists the files of a folder's backups that ended in a span of time, with or without a manifest. A
// zero time is no limit.
func (a *Archive) listFilesBetween(ctx context.Context, folder string, after, until time.Time) ([]Stray, error) {
	var files []Stray

	query := store.Query{Prefix: dataFolder + folder + "/"}
	if !after.IsZero() {
		query.StartAfter = dataPrefix(folder, formatTime(after.Add(time.Millisecond)))
	}

	for object, err := range a.listSorted(ctx, query) {
		if err != nil {
			return nil, err
		}

		file, ok := parseStem(stemOfFile(folder, object.Key))
		if ok && !until.IsZero() && file.End.After(until) {
			break
		}

		if ok {
			file.Key, file.Bytes, file.Modified = object.Key, object.Size, object.Modified
			files = append(files, file)
		}
	}

	return files, nil
}
