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

// readWholeOutline returns the outline of all that a family has in the store, with merged log backups and
// checked files.
func (r *reader) readWholeOutline(ctx context.Context, folders []string) (*outline, error) {
	family, err := r.listDataBackupsOf(ctx, folders...)
	if err != nil {
		return nil, err
	}

	return r.readOutlineFrom(ctx, family, time.Time{})
}

// Timeline says to which times each database can be restored, and which objects cannot be used. A set
// whose object is missing or has another size shows as a hole. It takes two requests for 1,000 sets, and
// leaves out the older part of a large archive.
// It reads few manifests, so a damaged one may show only in [Archive.Plan].
func (a *Archive) Timeline(ctx context.Context) (backup.Timeline, []*Problem, error) {
	return a.newReader().readTimeline(ctx, "", false)
}

// TimelineOf is [Archive.Timeline] for the databases that have had a name. It lists only their families.
func (a *Archive) TimelineOf(ctx context.Context, name string) (backup.Timeline, []*Problem, error) {
	return a.newReader().readTimeline(ctx, name, false)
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

// readFamilyTimelines returns a timeline for each folder of one family. Unless includeOld is set, it leaves out the
// older part if the archive is large, which it estimates with the number of families.
func (r *reader) readFamilyTimelines(
	ctx context.Context,
	folders []string,
	familyCount int,
	includeOld bool,
) ([]backup.DatabaseTimeline, error) {
	defer r.forgetManifests(folders)

	family, err := r.listDataBackupsOf(ctx, folders...)
	if err != nil {
		return nil, err
	}

	var horizon time.Time
	if !includeOld {
		if horizon, err = r.chooseHorizon(ctx, family, familyCount); err != nil {
			return nil, err
		}
	}

	history, err := r.readOutlineFrom(ctx, family, horizon)
	if err != nil {
		return nil, err
	}

	timelines := make([]backup.DatabaseTimeline, len(folders))
	for i, folder := range folders {
		if timelines[i], err = r.timelineOfFolder(ctx, history, folder, horizon); err != nil {
			return nil, err
		}
	}

	// Nothing after the horizon can be restored, so the older backups are all that the database has.
	if !horizon.IsZero() && len(timelines[0].Windows) == 0 {
		return r.readFamilyTimelines(ctx, folders, familyCount, true)
	}

	return timelines, nil
}

// timelineOfFolder summarizes the sets of one folder, and finds the times to which its database can be restored.
func (r *reader) timelineOfFolder(
	ctx context.Context,
	history *outline,
	folder string,
	horizon time.Time,
) (backup.DatabaseTimeline, error) {
	timeline := backup.DatabaseTimeline{ListedFrom: horizon}

	var newestFull *entry
	for i := range history.pieces {
		own := &history.pieces[i]
		if own.first.folder != folder {
			continue
		}

		timeline.Name = own.set.Database
		timeline.Family = own.set.Family
		timeline.Replica = own.set.Server
		timeline.Bytes += own.bytes

		switch own.set.Kind {
		case chain.Full:
			timeline.LastFull = laterOf(timeline.LastFull, own.set.Finish)
			timeline.Fulls = append(timeline.Fulls, own.set.Finish)
			newestFull = &own.first
		case chain.Differential:
			timeline.LastDifferential = laterOf(timeline.LastDifferential, own.set.Finish)
		case chain.Log:
			timeline.LastLog = laterOf(timeline.LastLog, own.set.End)
		}
	}

	slices.SortFunc(timeline.Fulls, time.Time.Compare)
	timeline.Fulls = timeline.Fulls[max(0, len(timeline.Fulls)-backup.MaxFulls):]
	timeline.Windows = history.windowsFrom(timeline.Name, horizon)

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
