package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

var (
	// A manifest is written after its file, so a listing cannot tell these two causes apart.
	errNoManifest = errors.New("its manifest is lost, or is still to be uploaded")
	errRefused    = errors.New("its download or its restore has failed")
)

// Shortfall is a time after the end of a restore of which the store shows backups that cannot be used.
type Shortfall struct {
	Database    string
	From, Until time.Time
	// Problems are the objects to blame, the oldest backup first. There are none if a whole backup has vanished.
	Problems []*Problem
	// UploadedAt is set if the only evidence is files without a manifest. It is when the store got the first of them.
	UploadedAt time.Time
}

// String says what the restore lacks, and why.
func (s *Shortfall) String() string {
	why := "a backup is missing"
	if len(s.Problems) > 0 {
		why = SummarizeProblems(s.Problems)
	}

	return fmt.Sprintf("%s lacks any commits between %s and %s: %s",
		s.Database, humanize.Exact(s.From), humanize.Exact(s.Until), why)
}

// SummarizeProblems names the first of some problems, and counts the others.
func SummarizeProblems(problems []*Problem) string {
	if len(problems) == 1 {
		return problems[0].Error()
	}

	return fmt.Sprintf("%v (and %s)", problems[0], humanize.Count(len(problems)-1, "more object"))
}

// ShortfallOf returns the backups of a database that are newer than its newest manifest, or nil. That usually takes one
// request.
func (a *Archive) ShortfallOf(ctx context.Context, database Listed) (*Shortfall, error) {
	end := restoreEnd{database: database.Database, epoch: database.Newest.Epoch, until: database.Last}
	return a.newReader().findShortfall(ctx, end)
}

// restoreEnd is where a restore stops.
type restoreEnd struct {
	database Database
	epoch    int64
	until    time.Time
	// wanted is the requested moment, or zero for the latest. newer is [chain.Restore.Newer].
	wanted, newer time.Time
}

// findShortfall returns what a restore lacks, or nil. It rests on the problems that the reader has met, and on a
// listing of the later files.
func (r *reader) findShortfall(ctx context.Context, end restoreEnd) (*Shortfall, error) {
	shortfall, err := r.findShortfallAfter(ctx, end, end.until)
	if shortfall == nil || len(shortfall.Problems) > 0 {
		return shortfall, err
	}

	// The log backup that continues a full backup can have ended just before that.
	return r.findShortfallAfter(ctx, end, end.until.Add(-logOverlap))
}

// findShortfallAfter blames only backups that ended after a time.
func (r *reader) findShortfallAfter(ctx context.Context, end restoreEnd, after time.Time) (*Shortfall, error) {
	folder := end.database.Folder()

	files, err := r.listUnusableFiles(ctx, folder, after, end.wanted)
	if err != nil {
		return nil, err
	}

	shortfall := &Shortfall{Database: end.database.Name, From: end.until, Until: end.newer}
	isProven := !end.newer.IsZero()

	problems := slices.Concat(r.sortedProblems(), r.problemsOfFiles(files))
	slices.SortStableFunc(problems, func(a, b *Problem) int { return cmp.Compare(setKeyOf(a.Key), setKeyOf(b.Key)) })

	for _, problem := range problems {
		backup, ok := parseBackupKey(problem.Key)
		isWanted := backup.End.After(after) && (end.wanted.IsZero() || !backup.End.After(end.wanted))

		// A backup of an earlier epoch is that of a primary which had been replaced.
		if ok && isWanted && backup.Epoch >= end.epoch && r.FolderOf(problem.Key) == folder {
			shortfall.Problems = append(shortfall.Problems, problem)
			shortfall.Until = laterOf(shortfall.Until, backup.End)
			isProven = isProven || !errors.Is(problem, errNoManifest)
		}
	}

	if shortfall.Until.IsZero() {
		return nil, nil
	}

	if !isProven {
		shortfall.UploadedAt = files[0].Modified
	}

	return shortfall, nil
}

// parseBackupKey reads the end, the ID and the epoch of a backup from the key of its manifest or its file.
func parseBackupKey(key string) (Stray, bool) {
	fields := strings.SplitN(path.Base(key), "_", fieldEpoch+2)
	if len(fields) <= fieldEpoch {
		return Stray{}, false
	}

	fields[fieldEpoch], _, _ = strings.Cut(fields[fieldEpoch], ".")

	return parseStem(strings.Join(fields[:fieldEpoch+1], "_"))
}

// listUnusableFiles lists the files of a span of time that have no manifest, or whose sets are refused.
func (r *reader) listUnusableFiles(ctx context.Context, folder string, after, until time.Time) ([]Stray, error) {
	files, err := r.listFilesBetween(ctx, folder, after, until)
	if len(files) == 0 {
		return nil, err
	}

	// The manifests are listed after the files, so that a backup which is completed in between has its manifest.
	dataBackups, err := r.listDataBackups(ctx, folder)
	if err != nil {
		return nil, err
	}

	hasManifest := map[string]bool{}
	for set, err := range r.listLogsMergedWith(ctx, folder, dataBackups, listingStartAt(after)) {
		if err != nil {
			return nil, err
		}

		if set.endTime().After(files[len(files)-1].End) {
			break
		}

		hasManifest[set.id] = true
	}

	return slices.DeleteFunc(files, func(file Stray) bool {
		return hasManifest[file.ID] && !slices.Contains(r.refusedIDs, file.ID)
	}), nil
}

// problemsOfFiles explains the results of listUnusableFiles.
func (r *reader) problemsOfFiles(files []Stray) (problems []*Problem) {
	for _, file := range files[:min(len(files), maxProblems)] {
		cause := errNoManifest
		if slices.Contains(r.refusedIDs, file.ID) {
			cause = errRefused
		}

		problems = append(problems, r.newProblem(file.Key, cause))
	}

	return problems
}

// findFilesInTheWay returns the refused files, and those without a manifest, that may be why a database cannot be restored.
func (r *reader) findFilesInTheWay(ctx context.Context, database Database, why *chain.Unreachable) ([]*Problem, error) {
	var files []Stray
	var err error

	switch why.Reason { //nolint:exhaustive // no lost manifest causes the others
	case chain.MissingLog, chain.BrokenLine:
		files, err = r.listUnusableFiles(ctx, database.Folder(), why.Before, cmp.Or(why.After, why.At))
	case chain.NoFullBackup, chain.TooEarly:
		files, err = r.listUnusableFiles(ctx, database.Folder(), time.Time{}, why.At)
	case chain.TooLate:
		files, err = r.listUnusableFiles(ctx, database.Folder(), why.Before, time.Time{})
	}

	return r.problemsOfFiles(files), err
}

// findNamesakesWithoutManifests returns a file of each database that had the requested name after a time, and has no
// manifest at all. Such a database is not among cataloged, the folders that have manifests.
func (r *reader) findNamesakesWithoutManifests(
	ctx context.Context,
	req Request,
	cataloged []string,
	after time.Time,
) (problems []*Problem, err error) {
	folders, err := r.listFolders(ctx, dataFolder)
	if err != nil {
		return nil, err
	}

	for _, folder := range folders {
		if !strings.HasPrefix(folder, namePrefix(req.Database)) || slices.Contains(cataloged, folder) {
			continue
		}

		files, err := r.listUnusableFiles(ctx, folder, after, req.At)
		if err != nil {
			return nil, err
		}

		problems = append(problems, r.problemsOfFiles(files[:min(len(files), 1)])...)
	}

	return problems, nil
}
