package archive

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Listed is a database of which an archive has backups. A name that was dropped and created again is listed twice, and
// so is a database that was renamed.
type Listed struct {
	Database
	// First and Last are the finish of its oldest and of its newest set.
	First, Last time.Time
	// Newest is the manifest of its newest full or differential set. Without one it is that of a log.
	Newest chain.Set
	// RenamedTo is the name under which its backups continue, if they do.
	RenamedTo string
	// Stale is set by [Archive.DatabasesAt] if its backups ended long before those of others. It was then dropped or
	// excluded, or its backups failed: the archive cannot tell which.
	Stale bool
	// Staged is true for the temporary name that a restored database has until it replaces another one.
	Staged bool

	// previousNameUntil is the last time at which it is known to have had its previous name, or else just before First.
	previousNameUntil time.Time
}

// folderEnds is the ends of a folder's listing.
type folderEnds struct {
	first, last       entry
	newestDataBackups []entry
}

// listAllFolderEnds lists the ends of all folders, with about three requests for each.
func (r *reader) listAllFolderEnds(ctx context.Context) ([]folderEnds, error) {
	folders, err := r.listFolders(ctx, setsFolder)
	if err != nil {
		return nil, err
	}

	all := make([]folderEnds, len(folders))
	err = forEachInParallel(ctx, folders, func(ctx context.Context, i int, folder string) (err error) {
		all[i], err = r.listFolderEnds(ctx, folder)
		return err
	})

	return slices.DeleteFunc(all, func(l folderEnds) bool { return l.last.key == "" }), err
}

func (r *reader) listFolderEnds(ctx context.Context, folder string) (l folderEnds, err error) {
	data, err := r.listDataBackups(ctx, folder)
	if err != nil {
		return l, err
	}

	for l.first, err = range r.mergeWithLogs(ctx, folder, data, "") {
		break
	}

	if err != nil {
		return l, err
	}

	l.newestDataBackups = slices.Clone(data[max(len(data)-lookAhead, 0):])
	for l.last, err = range r.mergeWithLogs(ctx, folder, l.newestDataBackups, stemAt(logsNeededFrom(data, time.Time{}))) {
		if err != nil {
			return l, err
		}
	}

	return l, nil
}

// Databases lists all databases of the archive, in the order of name and age, and the objects that could not be used.
func (a *Archive) Databases(ctx context.Context) ([]Listed, []*Problem, error) {
	r := a.newReader()

	lives, err := r.listAllFolderEnds(ctx)
	if err != nil {
		return nil, nil, err
	}

	all := make([]Listed, len(lives))

	err = forEachInParallel(ctx, lives, func(ctx context.Context, i int, l folderEnds) error {
		for _, e := range slices.Backward(append([]entry{l.first, l.last}, l.newestDataBackups...)) {
			s, err := r.readManifest(ctx, &e)
			if s != nil {
				all[i] = Listed{
					Database: DatabaseOf(*s),
					First:    l.first.finishTime(),
					Last:     l.last.finishTime(),
					Newest:   *s,
				}
				all[i].previousNameUntil = all[i].First.Add(-time.Millisecond)
			}

			if s != nil || err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return nil, nil, err
	}

	linkRenames(all, lives)
	all = slices.DeleteFunc(all, func(l Listed) bool { return l.Name == "" })
	slices.SortFunc(all, func(a, b Listed) int { return cmp.Or(cmp.Compare(a.Name, b.Name), a.First.Compare(b.First)) })

	for i, l := range all {
		m := stagedName.FindStringSubmatch(l.Name)
		all[i].Staged = m != nil && slices.ContainsFunc(all, func(o Listed) bool {
			return o.Name != l.Name && strings.HasPrefix(o.Name, m[1]) && strings.EqualFold(o.Family, l.Family)
		})
	}

	return all, r.sortedProblems(), nil
}

var stagedName = regexp.MustCompile(`(?s)^(.+)_restored_\d{8}_\d{6}$`)

// linkRenames finds the folders that continue others. A restored copy has the family of its source, but another fork.
func linkRenames(all []Listed, lives []folderEnds) {
	for i := range lives {
		next := -1
		for j := range lives {
			if lives[i].last.fork == lives[j].first.fork &&
				familyOf(lives[i].last.folder) == familyOf(lives[j].first.folder) &&
				all[j].First.After(all[i].Last) &&
				(next < 0 || all[j].First.Before(all[next].First)) {
				next = j
			}
		}

		if next >= 0 && all[i].Name != "" {
			all[i].RenamedTo, all[next].previousNameUntil = all[next].Name, all[i].Last
		}
	}
}

// A database with log backups has one at least every hour, and others usually have a full backup every week.
const (
	staleWithLogs    = 3 * time.Hour
	staleWithoutLogs = 8 * 24 * time.Hour
)

// DatabasesAt lists the databases that had backups by a time, under the name that they had then. The zero
// time means now.
// Those that may have been dropped are marked as Stale, and not left out. A database outside the group is left out
// if the group had one of its name.
func (a *Archive) DatabasesAt(ctx context.Context, at time.Time) ([]Listed, []*Problem, error) {
	all, problems, err := a.Databases(ctx)
	if err != nil {
		return nil, nil, err
	}

	var newest time.Time
	for _, l := range all {
		newest = laterOf(newest, l.Last)
	}

	all, err = a.withoutListedBesideGroup(ctx, all, at)

	if at.IsZero() || at.After(newest) {
		at = newest
	}

	var then []Listed
	for _, l := range all {
		if !at.After(l.previousNameUntil) || (l.RenamedTo != "" && at.After(l.Last)) {
			continue
		}

		l.Stale = at.Sub(l.Last) > staleWithoutLogs ||
			(l.Newest.RecoveryModel != chain.Simple && at.Sub(l.Last) > staleWithLogs)
		i := slices.IndexFunc(then, func(o Listed) bool {
			return o.Name == l.Name && (o.Server == l.Server || o.Server == "" || l.Server == "")
		})
		if i < 0 {
			then = append(then, l)
		} else if then[i].Last.Before(at) && l.Last.After(then[i].Last) {
			then[i] = l
		}
	}

	return then, problems, err
}
