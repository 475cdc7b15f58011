package archive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
)

// A replica can have a database outside the group with the name of one in the group, such as the copy that a person
// has opened after a forced failover. Both are backed up, and the name then means the group's database. The end of the
// group's backups does not show that its database is gone, because they can be idle or failing.

// BesideGroup reports whether the name of a database outside the group belonged to the group's database at a moment.
// The zero time means the latest moment.
func (a *Archive) BesideGroup(ctx context.Context, d Database, at time.Time) (bool, error) {
	if d.Server == "" {
		return false, nil
	}

	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return false, err
	}

	return a.newReader().isBesideGroup(ctx, d, at, folders)
}

// isBesideGroup is [Archive.BesideGroup] with the folders of the archive.
func (r *reader) isBesideGroup(ctx context.Context, d Database, at time.Time, folders []string) (bool, error) {
	if d.Server == "" {
		return false, nil
	}

	lastInGroup, groupHasBackups, err := r.lastBackupInGroup(ctx, d, at, folders)
	if err != nil || !groupHasBackups {
		return false, err
	}

	// A server has one database of a name, so the group had none while this one was on the primary.
	if onPrimary, err := r.wasOnPrimary(ctx, d, lastInGroup, at); err != nil || onPrimary {
		return false, err
	}

	list, err := r.serverSetBetween(ctx, lastInGroup, at)
	if err != nil {
		return false, err
	}

	if list == nil {
		return !lastInGroup.IsZero(), nil
	}

	// The primary's database is outside the group for a while during a replacement.
	return slices.ContainsFunc(list.Databases, func(listed serverset.Database) bool {
		return listed.Name == d.Name && (listed.Grouped || list.Replica != d.Server)
	}), nil
}

// lastBackupInGroup returns the end of the newest backup by a moment of the group's databases with the name of d, or
// zero. found is true if they have a backup of any time.
func (r *reader) lastBackupInGroup(
	ctx context.Context,
	d Database,
	at time.Time,
	folders []string,
) (last time.Time, found bool, _ error) {
	for _, folder := range folders {
		if folder == d.Folder() || !strings.HasPrefix(folder, namePrefix(d.Name)) {
			continue
		}

		near, err := r.setsNear(ctx, folder, at)
		if err != nil {
			return last, false, err
		}

		owner, err := r.databaseOfAny(ctx, slices.Concat(near.earlier, near.next))
		if err != nil {
			return last, false, err
		}

		if owner.Name != d.Name || owner.Server != "" {
			continue
		}

		found = true

		for _, e := range near.earlier {
			last = laterOf(last, e.endTime())
		}
	}

	return last, found, nil
}

// nearSets are the sets of a folder that show when its database existed around a moment.
type nearSets struct {
	// earlier has the full and differential sets that had ended by the moment, and the newest set that had.
	earlier []entry
	// next has the first set after the moment, if there is one.
	next []entry
}

func (r *reader) setsNear(ctx context.Context, folder string, at time.Time) (near nearSets, _ error) {
	data, err := r.listDataBackups(ctx, folder)
	if err != nil {
		return near, err
	}

	isLater := func(e entry) bool { return !at.IsZero() && e.endTime().After(at) }
	var newest []entry

	for e, err := range r.mergeWithLogs(ctx, folder, data, stemAt(logsNeededFrom(data, at))) {
		if err != nil {
			return near, err
		}

		if isLater(e) {
			near.next = []entry{e}
			break
		}

		newest = append(newest[:0], e)
	}

	near.earlier = append(slices.DeleteFunc(slices.Clone(data), isLater), newest...)

	return near, nil
}

// databaseOfAny returns the database of the newest set whose manifest can be read. It is zero if there is none.
func (r *reader) databaseOfAny(ctx context.Context, sets []entry) (Database, error) {
	for _, e := range slices.Backward(sets) {
		manifest, err := r.readManifest(ctx, &e)
		if err != nil {
			return Database{}, err
		}

		if manifest != nil {
			return DatabaseOf(*manifest), nil
		}
	}

	return Database{}, nil
}

// wasOnPrimary reports whether the backups of a database outside the group show it on the primary between two moments.
func (r *reader) wasOnPrimary(ctx context.Context, d Database, after, at time.Time) (bool, error) {
	near, err := r.setsNear(ctx, d.Folder(), at)
	if err != nil {
		return false, err
	}

	witnesses := near.earlier

	// The next backup counts too if its server was already the primary at the moment.
	if len(near.next) > 0 {
		primary, err := r.primaryAt(ctx, at)
		if err != nil {
			return false, err
		}

		if primary == d.Server {
			witnesses = append(witnesses, near.next...)
		}
	}

	for _, e := range witnesses {
		if !e.endTime().After(after) {
			continue
		}

		if primary, err := r.primaryAt(ctx, e.endTime()); err != nil || primary == d.Server {
			return err == nil, err
		}
	}

	return false, nil
}

// primaryAt returns the replica of the newest term that had begun at a moment, or "" if that is unknown.
func (r *reader) primaryAt(ctx context.Context, at time.Time) (string, error) {
	names, err := r.listTermNames(ctx)

	for _, name := range slices.Backward(names) {
		if !name.since.After(at) {
			term, err := r.readTerm(ctx, name)
			return term.Replica, err
		}
	}

	return "", err
}

// serverSetBetween returns the server set that was current at a moment, if it was written after an earlier one and can
// be read. Otherwise it returns nil.
func (r *reader) serverSetBetween(ctx context.Context, after, at time.Time) (found *serverset.Set, _ error) {
	all, err := r.ServerObjects(ctx)
	if err != nil {
		return nil, err
	}

	all = slices.DeleteFunc(all, func(o ServerObject) bool {
		return !o.Time.After(after) || (!at.IsZero() && o.Time.After(at))
	})
	if len(all) == 0 {
		return found, nil
	}

	data, err := r.GetServer(ctx, all[len(all)-1])
	if err != nil && !isDamage(err) {
		return nil, err
	}

	if set, err := serverset.Decode(data); err == nil {
		found = &set
	}

	return found, nil
}

// withoutCopiesBesideGroup leaves out the attempts that must not take the place of the group's database.
func (r *reader) withoutCopiesBesideGroup(
	ctx context.Context,
	attempts []attempt,
	at time.Time,
	folders []string,
) ([]attempt, error) {
	if !slices.ContainsFunc(attempts, func(try attempt) bool { return try.database.Server == "" }) {
		return attempts, nil
	}

	var left []attempt

	for _, try := range attempts {
		beside, err := r.isBesideGroup(ctx, try.database, at, folders)
		if err != nil {
			return nil, err
		}

		if !beside {
			left = append(left, try)
		}
	}

	return left, nil
}

// markWindowsBesideGroup sets [backup.Window.BesideGroup], for which the end of a window decides.
func (r *reader) markWindowsBesideGroup(ctx context.Context, t backup.Timeline, folders []string) (err error) {
	for _, d := range t.Databases {
		owner := Database{Name: d.Name, Family: d.Family, Server: d.Replica}
		if !slices.ContainsFunc(t.Databases, func(other backup.DatabaseTimeline) bool {
			return other.Name == d.Name && other.Replica == ""
		}) {
			continue
		}

		for i, w := range d.Windows {
			if d.Windows[i].BesideGroup, err = r.isBesideGroup(ctx, owner, w.Until, folders); err != nil {
				return err
			}
		}
	}

	return nil
}

// withoutListedBesideGroup leaves out the databases whose name belonged to the group's database at a moment.
func (a *Archive) withoutListedBesideGroup(ctx context.Context, all []Listed, at time.Time) ([]Listed, error) {
	var left []Listed

	for _, l := range all {
		if slices.ContainsFunc(all, func(other Listed) bool { return other.Name == l.Name && other.Server == "" }) {
			beside, err := a.BesideGroup(ctx, l.Database, at)
			if err != nil {
				return nil, err
			}

			if beside {
				continue
			}
		}

		left = append(left, l)
	}

	return left, nil
}
