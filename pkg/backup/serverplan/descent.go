package serverplan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// A database keeps its family through a restore, and a new one gets another. So an archive descends from an earlier one
// if the two have a family of user databases in common.

// firstBackupWithin is how soon after its creation an archive gets a backup. If its oldest one is later,
// others can have expired.
const firstBackupWithin = time.Hour

// archiveContents is what an archive has.
type archiveContents struct {
	archive.Summary
	// userDatabases are its user databases, and groupSystemDatabases counts the system databases of a contained group.
	userDatabases        []archive.Listed
	groupSystemDatabases int
	// unusableFolders are those of the user databases that have backups, but no usable manifest.
	unusableFolders []string
	// hasFirstBackups is true if it still has its first backups.
	hasFirstBackups bool
	// objects is its newest server set, without the secrets.
	objects Objects
	origin  backup.Origin
}

// readContents lists the user databases of an archive, and counts the system databases of a contained group. Only the
// archive's record of the server's objects tells the two apart. If that record is refused, as one in a newer format is,
// it counts as absent.
func readContents(ctx context.Context, s store.Store, summary archive.Summary) (archiveContents, error) {
	contents := archiveContents{Summary: summary}
	opened, err := archive.Open(ctx, s, summary.ID)
	if err != nil {
		return contents, err
	}

	listed, _, err := opened.Databases(ctx)
	if err == nil {
		contents.origin, err = opened.Origin(ctx)
	}

	if err == nil {
		contents.objects, err = ObjectsAt(ctx, opened, time.Time{}, nil)
	}

	if _, unreadable := errors.AsType[*Refusal](err); unreadable {
		err = nil
	}

	contents.unusableFolders = slices.DeleteFunc(slices.Clone(summary.UserFolders), func(folder string) bool {
		return slices.ContainsFunc(listed, func(database archive.Listed) bool { return database.Folder() == folder })
	})

	for _, database := range listed {
		contents.hasFirstBackups = contents.hasFirstBackups || database.First.Sub(summary.Created) <= firstBackupWithin
		if contents.objects.Containment().IsSystemDatabase(database.Name) {
			contents.groupSystemDatabases++
		} else if !database.IsSystem() {
			contents.userDatabases = append(contents.userDatabases, database)
		}
	}

	return contents, err
}

func (c archiveContents) hasFamily(family string) bool {
	return slices.ContainsFunc(c.userDatabases, func(l archive.Listed) bool {
		return strings.EqualFold(l.Family, family)
	})
}

func (c archiveContents) sharesFamilyWith(other archiveContents) bool {
	return slices.ContainsFunc(c.userDatabases, func(l archive.Listed) bool { return other.hasFamily(l.Family) })
}

// String describes the archive for a user who must choose one: its ID, its span of time, and the size and names of its
// databases.
func (c archiveContents) String() string {
	var names []string
	var bytes int64
	for _, database := range slices.Backward(c.userDatabases) {
		if !database.Staged && database.RenamedTo == "" && !slices.Contains(names, database.Name) {
			names = append(names, database.Name)
			bytes += max(database.Newest.DatabaseBytes, database.Newest.RawBytes)
		}
	}

	slices.Sort(names)

	for _, folder := range c.unusableFolders {
		names = append(names, "data/"+folder+" without a usable manifest")
	}

	if len(names) == 0 {
		return c.ID + " (no backups of user databases)"
	}

	return fmt.Sprintf(
		"%s (%s to %s, %s: %s)",
		c.ID,
		humanize.Exact(cmp.Or(c.Created, c.Oldest).Truncate(time.Second)),
		humanize.Exact(c.Newest.Truncate(time.Second)),
		humanize.Size(bytes),
		ListNames(names),
	)
}

// readArchivesOfServer returns the contents of the server's archives that have user databases, the newest first.
func readArchivesOfServer(
	ctx context.Context,
	s store.Store,
	all []archive.Summary,
	server archive.Info,
) (found []archiveContents, err error) {
	isOfServer := func(a archive.Summary) bool { return mayBelongTo(a, server.Namespace, server.Name) }
	all = withoutDoubtfulOwners(all, server.Namespace, server.Name)

	for _, summary := range archivesWithUserData(all, isOfServer) {
		contents, err := readContents(ctx, s, summary)
		if err != nil {
			return nil, err
		}

		found = append(found, contents)
	}

	return found, nil
}

// checkDescent protects against restoring from a server that was recreated empty. It refuses the chosen archive if that
// has no database in common with the server's previous archive, unless the user has named the archive. It also returns
// the server's newer archives that began without the databases of the chosen one.
func checkDescent(
	ctx context.Context,
	s store.Store,
	all []archive.Summary,
	chosen archive.Summary,
	request Request,
) (unrelated []archiveContents, err error) {
	archives, err := readArchivesOfServer(ctx, s, all, chosen.Info)
	chosenIndex := slices.IndexFunc(archives, func(c archiveContents) bool { return c.ID == chosen.ID })
	if chosenIndex < 0 {
		return nil, err
	}

	if request.Archive == "" && len(archives[chosenIndex].userDatabases) == 0 {
		return nil, newRefusal(backup.ObstacleArchive,
			fmt.Sprintf("archive %s of %s has backups of user databases, but no usable manifest of them",
				chosen.ID, chosen.Name),
			"put the manifests back into its folder catalog, or choose another archive with --restore-archive or "+
				"restoreFrom.archive: "+Lineage(archives[chosenIndex:]).String())
	}

	// The archives are sorted newest first, so the previous archive is at the next index.
	if request.Archive == "" &&
		chosenIndex+1 < len(archives) &&
		!archives[chosenIndex].sharesFamilyWith(archives[chosenIndex+1]) {
		return nil, newRefusal(backup.ObstacleArchive,
			fmt.Sprintf(
				"archive %s has none of the databases of the earlier archive %s, as when %s was created again empty",
				chosen.ID, archives[chosenIndex+1].ID, chosen.Name,
			),
			"choose one with --restore-archive or restoreFrom.archive: "+Lineage(archives[chosenIndex:]).String())
	}

	for _, c := range archives[:chosenIndex] {
		if c.hasFirstBackups && len(c.unusableFolders) == 0 && !c.sharesFamilyWith(archives[chosenIndex]) {
			unrelated = append(unrelated, c)
		}
	}

	return unrelated, nil
}

// noteNewerServersWithoutBackups names the later archives of the chosen server that had user databases, and have no
// backup of one. Either that server was lost before its first backups, or they have vanished from the store.
func (p *planner) noteNewerServersWithoutBackups(
	ctx context.Context,
	s store.Store,
	all []archive.Summary,
	chosen archive.Summary,
) error {
	for _, summary := range all {
		isLater := mayBelongTo(summary, chosen.Namespace, chosen.Name) && orderingTime(summary).After(chosen.Newest)
		if !isLater || summary.UserDatabases > 0 || !p.request.At.IsZero() {
			continue
		}

		contents, err := readContents(ctx, s, summary)
		if err != nil {
			return err
		}

		beganWithData := contents.origin == backup.OriginRestore || contents.origin == backup.OriginSameDatabases
		if contents.hadDatabases() || beganWithData {
			p.addLack("the server of the newer archive %s had databases, but the store has no backup of them, "+
				"so the restore lacks any commits that it made", summary.ID)
		}
	}

	return nil
}
