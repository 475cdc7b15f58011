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

// groupByFamily groups folders by what a rename leaves.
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

// readWholeOutline outlines all that a family has in the store.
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

// familiesPerListing is for how many families one more is listed at a time. Each listing holds pages in memory.
const familiesPerListing = 16

// readTimeline reads the databases with a name, or all. whole includes the older part of a large archive.
func (r *reader) readTimeline(ctx context.Context, name string, whole bool) (backup.Timeline, []*Problem, error) {
	folders, err := r.listFolders(ctx, setsFolder)
	if err != nil {
		return backup.Timeline{}, nil, err
	}

	all := groupByFamily(folders)
	found := make([][]backup.DatabaseTimeline, len(all))
	g, listing := errgroup.WithContext(ctx)
	g.SetLimit(min(maxParallelRequests, 1+len(all)/familiesPerListing))

	for i, family := range all {
		if name == "" ||
			slices.ContainsFunc(family, func(folder string) bool {
				return strings.HasPrefix(folder, namePrefix(name))
			}) {
			g.Go(func() (err error) {
				found[i], err = r.readFamilyTimelines(listing, family, len(all), whole)
				return err
			})
		}
	}

	if err := g.Wait(); err != nil {
		return backup.Timeline{}, nil, err
	}

	t := backup.Timeline{Archive: r.info.ID, Databases: []backup.DatabaseTimeline{}}
	for _, d := range slices.Concat(found...) {
		if d.Name != "" && (name == "" || d.Name == name) {
			t.Databases = append(t.Databases, d)
		}
	}

	if err := r.markWindowsBesideGroup(ctx, t, folders); err != nil {
		return backup.Timeline{}, nil, err
	}

	slices.SortStableFunc(t.Databases, func(a, b backup.DatabaseTimeline) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), a.LastFull.Compare(b.LastFull))
	})

	return t, r.sortedProblems(), nil
}

// readFamilyTimelines reads the folders of one of so many families.
func (r *reader) readFamilyTimelines(
	ctx context.Context,
	folders []string,
	families int,
	whole bool,
) ([]backup.DatabaseTimeline, error) {
	defer r.forgetManifests(folders)

	family, err := r.listDataBackupsOf(ctx, folders...)
	var horizon time.Time
	if err == nil && !whole {
		horizon, err = r.chooseHorizon(ctx, family, families)
	}

	if err != nil {
		return nil, err
	}

	o, err := r.readOutlineFrom(ctx, family, horizon)
	all := make([]backup.DatabaseTimeline, len(folders))
	for i := 0; i < len(all) && err == nil; i++ {
		all[i], err = r.timelineOfFolder(ctx, o, folders[i], horizon)
	}

	if err == nil && !horizon.IsZero() && len(all[0].Windows) == 0 { // the older backups are all that it has
		return r.readFamilyTimelines(ctx, folders, families, true)
	}

	return all, err
}

func (r *reader) timelineOfFolder(
	ctx context.Context,
	o *outline,
	folder string,
	horizon time.Time,
) (backup.DatabaseTimeline, error) {
	d := backup.DatabaseTimeline{ListedFrom: horizon}
	var full *entry
	for i := range o.pieces {
		p := &o.pieces[i]
		if p.first.folder != folder {
			continue
		}

		d.Name = p.set.Database
		d.Family = p.set.Family

		d.Replica = p.set.Server
		d.Bytes += p.bytes
		switch p.set.Kind {
		case chain.Full:
			d.LastFull = laterOf(d.LastFull, p.set.Finish)
			full = &p.first
			d.Fulls = append(d.Fulls, p.set.Finish)
		case chain.Differential:
			d.LastDifferential = laterOf(d.LastDifferential, p.set.Finish)
		case chain.Log:
			d.LastLog = laterOf(d.LastLog, p.set.End)
		}
	}

	slices.SortFunc(d.Fulls, time.Time.Compare)

	d.Fulls = d.Fulls[max(0, len(d.Fulls)-backup.MaxFulls):]
	d.Windows = o.windowsFrom(d.Name, horizon)
	if full == nil {
		return d, nil
	}

	manifest, err := r.readManifest(ctx, full)
	if manifest != nil {
		d.RawBytes = manifest.RawBytes
	}

	return d, err
}
