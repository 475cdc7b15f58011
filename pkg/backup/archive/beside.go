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

// IsBesideGroup reports whether the name of a database outside the group belonged to the group's database at a moment.
// The zero time means the latest moment.
func (a *Archive) IsBesideGroup(ctx context.Context, d Database, at time.Time) (bool, error) {
	if d.Server == "" {
		return false, nil
	}

	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return false, err
	}

	return a.newReader().isBesideGroup(ctx, d, at, folders)
}

// isBesideGroup is [Archive.IsBesideGroup] for a caller that has listed the folders of the archive already.
func (r *reader) isBesideGroup(ctx context.Context, outside Database, at time.Time, folders []string) (bool, error) {
	if outside.Server == "" {
		return false, nil
	}

	lastInGroup, groupHasBackups, err := r.lastBackupInGroup(ctx, outside, at, folders)
	if err != nil || !groupHasBackups {
		return false, err
	}

	// A server has one database of a name, so the group had none while this one was on the primary.
	if onPrimary, err := r.wasOnPrimary(ctx, outside, lastInGroup, at); err != nil || onPrimary {
		return false, err
	}

	// The primary's list of its databases shows whether the group still had one of that name after its last backup.
	serverSet, err := r.serverSetBetween(ctx, lastInGroup, at)
	if err != nil {
		return false, err
	}

	if serverSet == nil {
		return !lastInGroup.IsZero(), nil
	}

	// A database on another server counts even if it is not grouped, because the primary's database is outside the
	// group for a while during a replacement.
	return slices.ContainsFunc(serverSet.Databases, func(listed serverset.Database) bool {
		return listed.Name == outside.Name && (listed.Grouped || serverSet.Replica != outside.Server)
	}), nil
}

// lastBackupInGroup looks at the group's databases that have the name of d. It returns the end of their newest backup
// that is not after a moment, or zero. The result found is true if they have any backup, even a later one.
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

// setsNear lists the sets of a folder up to a moment and the first one after it. The zero time means the latest moment.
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

// wasOnPrimary reports whether a database outside the group has a backup between two moments that was taken while its
// server was the primary.
func (r *reader) wasOnPrimary(ctx context.Context, outside Database, after, at time.Time) (bool, error) {
	near, err := r.setsNear(ctx, outside.Folder(), at)
	if err != nil {
		return false, err
	}

	backups := near.earlier

	// The next backup counts too if its server was already the primary at the moment.
	if len(near.next) > 0 {
		primary, err := r.primaryAt(ctx, at)
		if err != nil {
			return false, err
		}

		if primary == outside.Server {
			backups = append(backups, near.next...)
		}
	}

	for _, set := range backups {
		if !set.endTime().After(after) {
			continue
		}

		primary, err := r.primaryAt(ctx, set.endTime())
		if err != nil {
			return false, err
		}

		if primary == outside.Server {
			return true, nil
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

// withoutCopiesBesideGroup leaves out the attempts for databases outside the group whose name belonged to the group's
// database at a moment, so that a restore does not take such a copy by mistake.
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

// markWindowsBesideGroup sets [backup.Window.BesideGroup] in each window of a timeline, by the state at
// the window's end.
func (r *reader) markWindowsBesideGroup(ctx context.Context, timeline backup.Timeline, folders []string) error {
	for _, listed := range timeline.Databases {
		groupHasName := slices.ContainsFunc(timeline.Databases, func(other backup.DatabaseTimeline) bool {
			return other.Name == listed.Name && other.Replica == ""
		})
		if !groupHasName {
			continue
		}

		database := Database{Name: listed.Name, Family: listed.Family, Server: listed.Replica}
		for i, window := range listed.Windows {
			beside, err := r.isBesideGroup(ctx, database, window.Until, folders)
			if err != nil {
				return err
			}

			listed.Windows[i].BesideGroup = beside
		}
	}

	return nil
}

// withoutListedBesideGroup leaves out the databases whose name belonged to the group's database at a moment.
func (a *Archive) withoutListedBesideGroup(ctx context.Context, all []Listed, at time.Time) ([]Listed, error) {
	var left []Listed

	for _, l := range all {
		if slices.ContainsFunc(all, func(other Listed) bool { return other.Name == l.Name && other.Server == "" }) {
			beside, err := a.IsBesideGroup(ctx, l.Database, at)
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
