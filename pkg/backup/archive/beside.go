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

// IsBesideGroup reports whether a database is outside the group, while the group had a database of the same name at a
// moment. A restore by that name then means the group's database. The zero time means the latest moment.
func (a *Archive) IsBesideGroup(ctx context.Context, database Database, at time.Time) (bool, error) {
	if database.Server == "" {
		return false, nil
	}

	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return false, err
	}

	return a.newReader().isBesideGroup(ctx, database, at, folders)
}

// isBesideGroup reports whether a database is outside the group, while the group had a database of the same name at a
// moment. The end of the group's backups does not prove that its database was gone, because they can be idle or
// failing. The caller passes all folders of the archive.
func (r *reader) isBesideGroup(ctx context.Context, database Database, at time.Time, folders []string) (bool, error) {
	if database.Server == "" {
		return false, nil
	}

	lastInGroup, groupHasBackups, err := r.lastBackupInGroup(ctx, database, at, folders)
	if err != nil || !groupHasBackups {
		return false, err
	}

	// A server has one database of a name, so the group had none while this one was on the primary.
	if onPrimary, err := r.wasOnPrimary(ctx, database, lastInGroup, at); err != nil || onPrimary {
		return false, err
	}

	// The primary's list of its databases shows whether the group still had one of that name after its last backup.
	serverSet, err := r.serverSetBetween(ctx, lastInGroup, at)
	if err != nil {
		return false, err
	}

	if serverSet == nil { // Without a newer list, assume that the group still had the database.
		return !lastInGroup.IsZero(), nil
	}

	// The primary's database of that name counts as the group's if it is in the group. If the examined database is on
	// another replica, the primary's always counts, because it is outside the group for a while during a replacement.
	return slices.ContainsFunc(serverSet.Databases, func(listed serverset.Database) bool {
		return listed.Name == database.Name && (listed.Grouped || serverSet.Replica != database.Server)
	}), nil
}

// lastBackupInGroup looks for backups of the group's databases that have the same name as a database outside the group.
// It returns the end of the newest one that is not after a moment, or zero. It also reports whether they have any
// backup, even a later one.
func (r *reader) lastBackupInGroup(
	ctx context.Context,
	outside Database,
	at time.Time,
	folders []string,
) (lastEnd time.Time, hasAnyBackup bool, _ error) {
	for _, folder := range folders {
		if folder == outside.Folder() || !strings.HasPrefix(folder, namePrefix(outside.Name)) {
			continue
		}

		near, err := r.listSetsAround(ctx, folder, at)
		if err != nil {
			return lastEnd, false, err
		}

		owner, err := r.readDatabaseOfSets(ctx, slices.Concat(near.earlier, near.next))
		if err != nil {
			return lastEnd, false, err
		}

		if owner.Name != outside.Name || owner.Server != "" {
			continue
		}

		hasAnyBackup = true

		for _, set := range near.earlier {
			lastEnd = laterOf(lastEnd, set.endTime())
		}
	}

	return lastEnd, hasAnyBackup, nil
}

// nearSets are the sets of a folder that show when its database existed around a moment.
type nearSets struct {
	// earlier has the full and differential sets that had ended by the moment, and the newest set that had.
	earlier []listedSet
	// next has the first set after the moment, if there is one.
	next []listedSet
}

// listSetsAround returns the sets of a folder that show whether its database existed around a moment. Those are the
// earlier full and differential backups, the last set before the moment, and the first set after it. The zero time
// means the latest moment.
func (r *reader) listSetsAround(ctx context.Context, folder string, at time.Time) (near nearSets, _ error) {
	dataBackups, err := r.listDataBackups(ctx, folder)
	if err != nil {
		return near, err
	}

	isLater := func(set listedSet) bool { return !at.IsZero() && set.endTime().After(at) }
	var newest []listedSet

	for set, err := range r.listLogsMergedWith(ctx, folder, dataBackups,
		listingStartAt(logsNeededFrom(dataBackups, at))) {
		if err != nil {
			return near, err
		}

		if isLater(set) {
			near.next = []listedSet{set}
			break
		}

		newest = append(newest[:0], set) // Only the last one is kept.
	}

	near.earlier = append(slices.DeleteFunc(slices.Clone(dataBackups), isLater), newest...)

	return near, nil
}

// readDatabaseOfSets returns the database to which the sets of one folder belong. It takes that from the newest
// manifest that can be read. The result is zero if none can.
func (r *reader) readDatabaseOfSets(ctx context.Context, sets []listedSet) (Database, error) {
	for _, set := range slices.Backward(sets) {
		manifest, err := r.readManifest(ctx, &set)
		if err != nil {
			return Database{}, err
		}

		if manifest != nil {
			return DatabaseOf(*manifest), nil
		}
	}

	return Database{}, nil
}

// wasOnPrimary reports whether a database outside the group was backed up between two moments while its server was the
// primary. The group cannot have had a database of the same name then.
func (r *reader) wasOnPrimary(ctx context.Context, outside Database, since, until time.Time) (bool, error) {
	near, err := r.listSetsAround(ctx, outside.Folder(), until)
	if err != nil {
		return false, err
	}

	backups := near.earlier

	// The next backup counts too if its server was already the primary at the moment.
	if len(near.next) > 0 {
		primary, err := r.primaryAt(ctx, until)
		if err != nil {
			return false, err
		}

		if primary == outside.Server {
			backups = append(backups, near.next...)
		}
	}

	for _, set := range backups {
		if !set.endTime().After(since) {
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

// serverSetBetween returns the newest saved copy of the server's logins, jobs and list of databases that was written
// between two moments. A zero until means no limit. The result is nil if there is no such copy, or if it is damaged.
func (r *reader) serverSetBetween(ctx context.Context, since, until time.Time) (found *serverset.Set, _ error) {
	all, err := r.ServerObjects(ctx)
	if err != nil {
		return nil, err
	}

	all = slices.DeleteFunc(all, func(object ServerObject) bool {
		return !object.Time.After(since) || (!until.IsZero() && object.Time.After(until))
	})
	if len(all) == 0 {
		return found, nil
	}

	data, err := r.GetServer(ctx, all[len(all)-1])
	if err != nil && !isDamage(err) {
		return nil, err
	}

	// If the object is missing or damaged, the decoding fails and found stays nil.
	if set, err := serverset.Decode(data); err == nil {
		found = &set
	}

	return found, nil
}

// withoutCopiesBesideGroup filters the candidates for a restore by name. It removes each database outside the group
// whose name belonged to one of the group's databases at the moment, so that the restore does not take such a copy by
// mistake.
func (r *reader) withoutCopiesBesideGroup(
	ctx context.Context,
	attempts []attempt,
	at time.Time,
	folders []string,
) ([]attempt, error) {
	if !slices.ContainsFunc(attempts, func(candidate attempt) bool { return candidate.database.Server == "" }) {
		return attempts, nil // No candidate is in the group.
	}

	var remaining []attempt

	for _, candidate := range attempts {
		beside, err := r.isBesideGroup(ctx, candidate.database, at, folders)
		if err != nil {
			return nil, err
		}

		if !beside {
			remaining = append(remaining, candidate)
		}
	}

	return remaining, nil
}

// markWindowsBesideGroup marks the restorable spans of each database outside the group at whose end the group had a
// database of the same name. A restore by name does not use those spans. It changes the windows of the caller's
// timeline.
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

// withoutListedBesideGroup settles which database a name means when the archive has two of that name.
//
// A replica can have a database of its own, outside the availability group, with the same name as a database of the
// group. An example is a copy that a person has opened after a forced failover. Both are backed up. If the group had
// its database at the time at, the name means that one, and the replica's own is left out of the result. All other
// databases stay. The zero time means the latest moment.
func (a *Archive) withoutListedBesideGroup(ctx context.Context, all []Listed, at time.Time) ([]Listed, error) {
	var remaining []Listed

	for _, listed := range all {
		// Server names the replica that has a database of its own, and is empty for a database of the group.
		// IsBesideGroup reads the store, so it is asked only about names that the group has had. It is false for the
		// group's database itself, which therefore stays.
		if slices.ContainsFunc(all, func(other Listed) bool {
			return other.Name == listed.Name && other.Server == ""
		}) {
			beside, err := a.IsBesideGroup(ctx, listed.Database, at)
			if err != nil {
				return nil, err
			}

			if beside {
				continue
			}
		}

		remaining = append(remaining, listed)
	}

	return remaining, nil
}
