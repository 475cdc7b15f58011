package archive

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// groupByFamily puts together the folders that one database has had under different names.
func groupByFamily(folders []string) (all [][]string) {
	index := map[string]int{}
	for _, folder := range folders {
		i, ok := index[familyOf(folder)]
		if !ok {
			i = len(all)
			all = append(all, nil)
			index[familyOf(folder)] = i
		}

		all[i] = append(all[i], folder)
	}

	return all
}

// readWholeOutline returns the whole backup history of a database, which has one folder for each name that it has had.
// Consecutive log backups are merged, and sets whose files are missing are left out.
func (r *reader) readWholeOutline(ctx context.Context, folders []string) (*outline, error) {
	family, err := r.listDataBackupsByFolder(ctx, folders...)
	if err != nil {
		return nil, err
	}

	return r.readOutlineFrom(ctx, family, time.Time{})
}

// Timeline returns the times to which each database can be restored, and the objects that cannot be used. A set whose
// file is missing or has another size shows as a hole. The older part of a very large archive is left out. It reads few
// manifests, so a damaged one may show only when a restore is planned.
func (a *Archive) Timeline(ctx context.Context) (backup.Timeline, []*Problem, error) {
	const allDatabases, includeOld = "", false

	return a.newReader().readTimeline(ctx, allDatabases, includeOld)
}

// TimelineOf returns the times to which the databases with a name can be restored, and the objects that cannot be used.
// It lists only the backups of those databases. The older part of a very large archive is left out.
func (a *Archive) TimelineOf(ctx context.Context, name string) (backup.Timeline, []*Problem, error) {
	const includeOld = false

	return a.newReader().readTimeline(ctx, name, includeOld)
}

// familiesPerListing is how many families an archive must have for each additional listing that runs in parallel. Each
// listing holds pages in memory.
const familiesPerListing = 16

// readTimeline returns the timeline of the databases with a name, or of all if the name is "". With includeOld, it does
// not leave out the older part of a large archive.
func (r *reader) readTimeline(ctx context.Context, name string, includeOld bool) (backup.Timeline, []*Problem, error) {
	folders, err := r.listFolders(ctx, setsFolder)
	if err != nil {
		return backup.Timeline{}, nil, err
	}

	families := groupByFamily(folders)
	byFamily := make([][]backup.DatabaseTimeline, len(families))
	hasName := func(folder string) bool { return strings.HasPrefix(folder, namePrefix(name)) }

	group, groupCtx := errgroup.WithContext(ctx)
	// Each listing holds pages in memory, so only an archive with many databases gets parallel listings.
	group.SetLimit(min(maxParallelRequests, 1+len(families)/familiesPerListing))

	for i, family := range families {
		if name != "" && !slices.ContainsFunc(family, hasName) {
			continue
		}

		group.Go(func() (err error) {
			byFamily[i], err = r.readFamilyTimelines(groupCtx, family, len(families), includeOld)
			return err
		})
	}

	if err := group.Wait(); err != nil {
		return backup.Timeline{}, nil, err
	}

	timeline := backup.Timeline{Archive: r.info.ID, Databases: []backup.DatabaseTimeline{}}
	for _, database := range slices.Concat(byFamily...) {
		// A folder without a usable set has no name.
		if database.Name != "" && (name == "" || database.Name == name) {
			timeline.Databases = append(timeline.Databases, database)
		}
	}

	if err := r.markWindowsBesideGroup(ctx, timeline, folders); err != nil {
		return backup.Timeline{}, nil, err
	}

	slices.SortStableFunc(timeline.Databases, func(a, b backup.DatabaseTimeline) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), a.LastFull.Compare(b.LastFull))
	})

	return timeline, r.sortedProblems(), nil
}

// readFamilyTimelines returns the restorable times of one database, with one timeline for each name that it has had.
// Unless includeOld is set, it leaves out the older backups of a very large archive. It estimates that size from
// familyCount, the number of databases.
func (r *reader) readFamilyTimelines(
	ctx context.Context,
	folders []string,
	familyCount int,
	includeOld bool,
) ([]backup.DatabaseTimeline, error) {
	defer r.forgetManifests(folders)

	family, err := r.listDataBackupsByFolder(ctx, folders...)
	if err != nil {
		return nil, err
	}

	var listingStart time.Time
	if !includeOld {
		if listingStart, err = r.chooseListingStart(ctx, family, familyCount); err != nil {
			return nil, err
		}
	}

	history, err := r.readOutlineFrom(ctx, family, listingStart)
	if err != nil {
		return nil, err
	}

	timelines := make([]backup.DatabaseTimeline, len(folders))
	for i, folder := range folders {
		if timelines[i], err = r.timelineOfFolder(ctx, history, folder, listingStart); err != nil {
			return nil, err
		}
	}

	// If nothing recent can be restored, the older backups are all that the database has. So list again, with them.
	// listingStart is set only for a database with one folder, so there is only one timeline.
	if !listingStart.IsZero() && len(timelines[0].Windows) == 0 {
		return r.readFamilyTimelines(ctx, folders, familyCount, true)
	}

	return timelines, nil
}

// timelineOfFolder summarizes the sets of one folder, and finds the times to which its database can be restored.
func (r *reader) timelineOfFolder(
	ctx context.Context,
	history *outline,
	folder string,
	listingStart time.Time,
) (backup.DatabaseTimeline, error) {
	timeline := backup.DatabaseTimeline{ListedFrom: listingStart}

	var newestFull *listedSet
	for i := range history.pieces {
		listed := &history.pieces[i]
		if listed.first.folder != folder {
			continue
		}

		timeline.Name = listed.set.Database
		timeline.Family = listed.set.Family
		timeline.Replica = listed.set.Server
		timeline.Bytes += listed.bytes

		switch listed.set.Kind {
		case chain.Full:
			timeline.LastFull = laterOf(timeline.LastFull, listed.set.Finish)
			timeline.Fulls = append(timeline.Fulls, listed.set.Finish)
			newestFull = &listed.first
		case chain.Differential:
			timeline.LastDifferential = laterOf(timeline.LastDifferential, listed.set.Finish)
		case chain.Log:
			timeline.LastLog = laterOf(timeline.LastLog, listed.set.End)
		}
	}

	slices.SortFunc(timeline.Fulls, time.Time.Compare)
	timeline.Fulls = timeline.Fulls[max(0, len(timeline.Fulls)-backup.MaxFulls):]
	timeline.Windows = history.windowsFrom(timeline.Name, listingStart)

	if newestFull == nil {
		return timeline, nil
	}

	// Only the manifest has the size without compression.
	manifest, err := r.readManifest(ctx, newestFull)
	if manifest != nil {
		timeline.RawBytes = manifest.RawBytes
	}

	return timeline, err
}
