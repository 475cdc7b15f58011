package serverplan

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Lineage has the archives of all servers that had one namespace and name, the newest first.
type Lineage []archiveContents

// ReadLineage reads the archives that the store has of a server, except the server's own one. An archive that does not
// say whose it is counts too if its ID fits, because it may be the one that matters.
func ReadLineage(ctx context.Context, s store.Store, server archive.Info) (Lineage, error) {
	prefix := archive.IDPrefix(server.Name)

	summaries, err := archive.ListSome(ctx, s, func(id string) bool {
		return id != server.ID && strings.HasPrefix(id, prefix)
	})
	if err != nil {
		return nil, err
	}

	var lineage Lineage
	for _, summary := range withoutDoubtfulOwners(summaries, server.Namespace, server.Name) {
		if !mayBelongTo(summary, server.Namespace, server.Name) {
			continue
		}

		if summary.Err != nil {
			return nil, newRefusal(backup.ObstacleVersion, summary.Err.Error(), remedyForNewerFormat)
		}

		contents, err := readContents(ctx, s, summary)
		if err != nil {
			return nil, err
		}

		lineage = append(lineage, contents)
	}

	slices.SortStableFunc(lineage, func(a, b archiveContents) int { return b.place().Compare(a.place()) })

	return lineage, nil
}

// place returns the time by which an archive is ordered among others. Without archive.json, its beginning is unknown.
func (c archiveContents) place() time.Time { return cmp.Or(c.Created, c.lastWrite()) }

// lastWrite returns when the archive's server has last written to it.
func (c archiveContents) lastWrite() time.Time {
	return slices.MaxFunc([]time.Time{c.Created, c.Newest, c.objects.Time}, time.Time.Compare)
}

// hadDatabases reports whether the archive's server had user databases, even if none of their backups is there.
func (c archiveContents) hadDatabases() bool {
	return c.hasUserData() || slices.ContainsFunc(c.objects.Databases, c.getsBackups)
}

// getsBackups reports whether an entry of the archive's server set is a user database that is backed up.
func (c archiveContents) getsBackups(d serverset.Database) bool {
	return !d.Excluded && !c.objects.Containment().IsSystemDatabase(d.Name)
}

// hasUserData reports whether the archive has backups of user databases, even if none of them can be used.
func (c archiveContents) hasUserData() bool { return len(c.userDatabases)+len(c.unusableFolders) > 0 }

// Candidates returns the archives that may hold the server's last data, the newest first.
func (l Lineage) Candidates() (found Lineage) {
	for i, contents := range l {
		if contents.hadDatabases() {
			found = append(found, contents)
		}

		if contents.supersedes(l[i+1:]) {
			break
		}
	}

	return found
}

// supersedes reports whether this archive is known to have replaced the older ones.
func (c archiveContents) supersedes(older Lineage) bool {
	ranBeside := func(other archiveContents) bool { return other.Newest.Sub(c.Created) > maxArchiveOverlap }
	if c.origin == "" || c.Name == "" || slices.ContainsFunc(older, ranBeside) {
		return false
	}

	// A restored server can be lost again before its first backups.
	return c.origin == backup.OriginEmpty || len(c.userDatabases) > 0
}

// IDs returns the names of the archives.
func (l Lineage) IDs() (ids []string) {
	for _, contents := range l {
		ids = append(ids, contents.ID)
	}

	return ids
}

// String describes the archives for a person who must choose.
func (l Lineage) String() string {
	var texts []string
	for _, contents := range l {
		texts = append(texts, contents.String())
	}

	return ListNames(texts)
}

// Before returns the archives that began before a moment.
func (l Lineage) Before(moment time.Time) Lineage {
	return slices.DeleteFunc(slices.Clone(l), func(c archiveContents) bool { return !c.place().Before(moment) })
}

// WithBackups returns the archives that have backups of user databases.
func (l Lineage) WithBackups() Lineage {
	return slices.DeleteFunc(slices.Clone(l), func(c archiveContents) bool { return !c.hasUserData() })
}

// Unrestored returns the archives that may hold the server's last data, and whose databases a server with these
// families lacks.
func (l Lineage) Unrestored(families []string) Lineage {
	return slices.DeleteFunc(l.Candidates(), func(c archiveContents) bool { return c.isContinuedBy(families) })
}

// isContinuedBy reports whether a server with these families has the databases that the archive's server had last.
func (c archiveContents) isContinuedBy(families []string) bool {
	// Only the server set can say which databases those without a usable manifest were.
	isLacking := func(d serverset.Database) bool {
		isItsFamily := func(family string) bool { return strings.EqualFold(family, d.Family) }
		return c.getsBackups(d) && !c.hasFamily(d.Family) && !slices.ContainsFunc(families, isItsFamily)
	}
	if len(c.unusableFolders) > 0 &&
		(len(c.objects.Databases) == 0 || slices.ContainsFunc(c.objects.Databases, isLacking)) {
		return false
	}

	var hasOne, lacksOneOutsideGroup bool

	for _, database := range c.userDatabases {
		isItsFamily := func(family string) bool { return strings.EqualFold(family, database.Family) }
		isListed := slices.ContainsFunc(c.objects.Databases, func(d serverset.Database) bool {
			return isItsFamily(d.Family) || (d.Family == "" && d.Name == database.Name)
		})

		switch {
		case slices.ContainsFunc(families, isItsFamily):
			hasOne = true
		case len(c.objects.Databases) > 0 && !isListed: // it was dropped
		case c.objects.Group != "" && database.Server != "":
			lacksOneOutsideGroup = true
		default:
			return false
		}
	}

	// A database outside the group stays with its replica, which need not be the primary again.
	return hasOne || !lacksOneOutsideGroup
}
