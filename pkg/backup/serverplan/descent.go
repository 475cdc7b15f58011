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

func readContents(ctx context.Context, s store.Store, of archive.Summary) (archiveContents, error) {
	c := archiveContents{Summary: of}
	a, err := archive.Open(ctx, s, of.ID)
	if err != nil {
		return c, err
	}

	listed, _, err := a.Databases(ctx)
	var objects Objects
	if err == nil {
		objects, err = ObjectsAt(ctx, a, time.Time{}, nil)
	}

	if _, unreadable := errors.AsType[*Refusal](err); unreadable {
		err = nil
	}

	for _, l := range listed {
		c.hasFirstBackups = c.hasFirstBackups || l.First.Sub(of.Created) <= firstBackupWithin
		if objects.Containment().System(l.Name) {
			c.groupSystemDatabases++
		} else if !l.System() {
			c.userDatabases = append(c.userDatabases, l)
		}
	}

	return c, err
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
			bytes = bytes + max(l.Newest.DatabaseBytes, l.Newest.RawBytes)
		}
	}

	slices.Sort(names)

	return fmt.Sprintf(
		"%s (%s to %s, %s: %s)",
		c.ID,
		humanize.Exact(c.Created.Truncate(time.Second)),
		humanize.Exact(c.Newest.Truncate(time.Second)),
		humanize.Size(bytes),
		Some(names),
	)
}

// readArchivesOfServer reads the archives of one server that have user databases, the newest first.
func readArchivesOfServer(
	ctx context.Context,
	s store.Store,
	all []archive.Summary,
	of archive.Info,
) (found []archiveContents, err error) {
	for _, x := range archivesWithUserData(all, func(x archive.Summary) bool {
		return x.Name == of.Name && x.Namespace == of.Namespace
	}) {
		c, err := readContents(ctx, s, x)
		if err != nil {
			return nil, err
		}

		found = append(found, c)
	}

	return found, nil
}

// checkDescent refuses an archive that the request does not name and that does not descend from the one before. It
// returns the server's later archives that are known to have begun without the databases of the chosen one.
func checkDescent(
	ctx context.Context,
	s store.Store,
	all []archive.Summary,
	chosen archive.Summary,
	r Request,
) (unrelated []archiveContents, err error) {
	found, err := readArchivesOfServer(ctx, s, all, chosen.Info)
	i := slices.IndexFunc(found, func(c archiveContents) bool { return c.ID == chosen.ID })
	if i < 0 {
		return nil, err
	}

	if r.Archive == "" && i+1 < len(found) && !found[i].sharesFamilyWith(found[i+1]) {
		var texts []string
		for _, c := range found[i:] {
			texts = append(texts, c.String())
		}

		return nil, newRefusal(backup.ObstacleArchive,
			fmt.Sprintf(
				"archive %s has none of the databases of the earlier archive %s, as when %s was created again empty",
				chosen.ID, found[i+1].ID, chosen.Name,
			),
			"choose one with --restore-archive or restoreFrom.archive: "+Some(texts))
	}

	for _, c := range found[:i] {
		if c.hasFirstBackups && !c.sharesFamilyWith(found[i]) {
			unrelated = append(unrelated, c)
		}
	}

	return unrelated, nil
}

// Unrestored describes the earlier archives of a server's name, unless one of them has a family of the server's
// databases. own is the server's archive. The result is empty if there is nothing to tell.
func Unrestored(ctx context.Context, s store.Store, own archive.Info, families []string) (string, error) {
	stem := own.ID[:strings.LastIndex(own.ID, "-")+1]

	all, err := archive.ListSome(ctx, s, func(id string) bool { return id != own.ID && strings.HasPrefix(id, stem) })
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

	return Some(texts), err
}
