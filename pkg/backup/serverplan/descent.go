package serverplan

import (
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
	// userDatabases are its user databases, and isGroupSystemDatabase counts the system databases of a contained group.
	userDatabases        []archive.Listed
	groupSystemDatabases int
	// hasFirstBackups is true if it still has its first backups.
	hasFirstBackups bool
}

// readContents lists the databases of an archive. A server set that is refused, as one of a newer format is, counts as
// absent.
func readContents(ctx context.Context, s store.Store, summary archive.Summary) (archiveContents, error) {
	contents := archiveContents{Summary: summary}
	opened, err := archive.Open(ctx, s, summary.ID)
	if err != nil {
		return contents, err
	}

	listed, _, err := opened.Databases(ctx)
	var objects Objects
	if err == nil {
		objects, err = ObjectsAt(ctx, opened, time.Time{}, nil)
	}

	if _, unreadable := errors.AsType[*Refusal](err); unreadable {
		err = nil
	}

	for _, l := range listed {
		contents.hasFirstBackups = contents.hasFirstBackups || l.First.Sub(summary.Created) <= firstBackupWithin
		if objects.Containment().System(l.Name) {
			contents.groupSystemDatabases++
		} else if !l.IsSystem() {
			contents.userDatabases = append(contents.userDatabases, l)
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

func (c archiveContents) String() string {
	var names []string
	var bytes int64
	for _, l := range slices.Backward(c.userDatabases) {
		if !l.Staged && l.RenamedTo == "" && !slices.Contains(names, l.Name) {
			names = append(names, l.Name)
			bytes += max(l.Newest.DatabaseBytes, l.Newest.RawBytes)
		}
	}

	slices.Sort(names)

	return fmt.Sprintf(
		"%s (%s to %s, %s: %s)",
		c.ID,
		humanize.Exact(c.Created.Truncate(time.Second)),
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
	isOfServer := func(a archive.Summary) bool { return a.Name == server.Name && a.Namespace == server.Namespace }

	for _, summary := range archivesWithUserData(all, isOfServer) {
		contents, err := readContents(ctx, s, summary)
		if err != nil {
			return nil, err
		}

		found = append(found, contents)
	}

	return found, nil
}

// checkDescent refuses the chosen archive if it has no database in common with the server's previous archive, unless
// the request names it. That protects against restoring a server that was recreated empty. It returns the server's
// later archives that are known to have begun without the databases of the chosen one.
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

	if request.Archive == "" &&
		chosenIndex+1 < len(archives) &&
		!archives[chosenIndex].sharesFamilyWith(archives[chosenIndex+1]) {
		var texts []string
		for _, c := range archives[chosenIndex:] {
			texts = append(texts, c.String())
		}

		return nil, newRefusal(backup.ObstacleArchive,
			fmt.Sprintf(
				"archive %s has none of the databases of the earlier archive %s, as when %s was created again empty",
				chosen.ID, archives[chosenIndex+1].ID, chosen.Name,
			),
			"choose one with --restore-archive or restoreFrom.archive: "+ListNames(texts))
	}

	for _, c := range archives[:chosenIndex] {
		if c.hasFirstBackups && !c.sharesFamilyWith(archives[chosenIndex]) {
			unrelated = append(unrelated, c)
		}
	}

	return unrelated, nil
}

// DescribeUnrestoredArchives describes the earlier archives under a server's name whose databases the server has not
// got back. own is the server's archive, and families are those of its databases. The result is empty if another
// archive has one of these families, or if there is no earlier archive.
func DescribeUnrestoredArchives(
	ctx context.Context,
	s store.Store,
	own archive.Info,
	families []string,
) (string, error) {
	idPrefix := own.ID[:strings.LastIndex(own.ID, "-")+1]

	all, err := archive.ListSome(ctx, s, func(id string) bool {
		return id != own.ID && strings.HasPrefix(id, idPrefix)
	})
	if err != nil {
		return "", err
	}

	found, err := readArchivesOfServer(ctx, s, all, own)
	var texts []string
	for _, c := range found {
		if slices.ContainsFunc(families, c.hasFamily) {
			return "", nil
		}

		if len(c.userDatabases) > 0 && c.Created.Before(own.Created) {
			texts = append(texts, c.String())
		}
	}

	return ListNames(texts), err
}
