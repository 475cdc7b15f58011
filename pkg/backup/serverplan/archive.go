package serverplan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxArchiveOverlap is how long an archive can still get backups after its successor was created.
const maxArchiveOverlap = 10 * time.Minute

// chooseArchive returns the archive that a request means.
func chooseArchive(all []archive.Summary, r Request) (archive.Summary, error) {
	if r.Archive == "" {
		return chooseArchiveOfServer(all, r)
	}

	i := slices.IndexFunc(all, func(s archive.Summary) bool { return s.ID == r.Archive })
	switch {
	case i < 0:
		return archive.Summary{}, newRefusal(backup.ObstacleArchive,
			"the store has no archive "+r.Archive+" under that prefix", remedyListingArchives(all))
	case all[i].Err != nil:
		return archive.Summary{}, newRefusal(backup.ObstacleArchive, all[i].Err.Error(), "update kubectl-mssql")
	}

	return all[i], nil
}

// chooseArchiveOfServer returns the newest archive that the server had by the requested time.
func chooseArchiveOfServer(all []archive.Summary, r Request) (archive.Summary, error) {
	namespace, name, qualified := strings.Cut(r.Server, "/")
	if !qualified {
		namespace, name = r.Namespace, r.Server
	}

	for _, s := range all {
		if s.Err != nil && strings.HasPrefix(s.ID, name[:min(len(name), 20)]+"-") {
			return s, newRefusal(backup.ObstacleArchive, s.Err.Error(), "update kubectl-mssql, or name another archive")
		}
	}

	found := archivesWithUserData(all, func(s archive.Summary) bool {
		return s.Name == name && s.Namespace == namespace
	})
	if len(found) == 0 && !qualified {
		found = archivesWithUserData(all, func(s archive.Summary) bool { return s.Name == name })
	}

	if len(found) == 0 {
		return archive.Summary{}, newRefusal(backup.ObstacleArchive,
			"the store has no backups of a server "+r.Server+" under that prefix", remedyListingArchives(all))
	}

	if slices.ContainsFunc(found, func(s archive.Summary) bool { return s.Namespace != found[0].Namespace }) {
		return archive.Summary{}, newRefusal(backup.ObstacleArchive, "several namespaces had a server "+name,
			remedyListingArchives(found))
	}

	i := max(slices.IndexFunc(found, func(s archive.Summary) bool {
		return r.At.IsZero() || !s.Created.After(r.At)
	}), 0)
	if !r.At.IsZero() && found[i].Created.After(r.At) {
		i = len(found) - 1 // the plan then names its earliest moment
	}

	for _, older := range found[i+1:] {
		if older.Newest.Sub(found[i].Created) > maxArchiveOverlap {
			return archive.Summary{}, newRefusal(backup.ObstacleArchive,
				"two servers with the name "+r.Server+" wrote to the store at the same time",
				remedyListingArchives([]archive.Summary{found[i], older}))
		}
	}

	return found[i], nil
}

// archivesWithUserData returns the matching archives that have backups of user databases, the newest first.
func archivesWithUserData(all []archive.Summary, match func(archive.Summary) bool) []archive.Summary {
	found := slices.DeleteFunc(slices.Clone(all), func(s archive.Summary) bool {
		return s.UserDatabases == 0 || !match(s)
	})
	slices.SortStableFunc(found, func(a, b archive.Summary) int { return b.Created.Compare(a.Created) })

	return found
}

// remedyListingArchives is the remedy that lists archives.
func remedyListingArchives(all []archive.Summary) string {
	var texts []string
	for _, s := range archivesWithUserData(all, func(archive.Summary) bool { return true }) {
		texts = append(texts, fmt.Sprintf("%s (%s/%s, until %s)", s.ID, s.Namespace, s.Name, humanize.Exact(s.Newest)))
	}

	if len(texts) == 0 {
		return "it has no backups at all there, so check the bucket and the prefix"
	}

	return "name one of these archives: " + Some(texts)
}

// checkNewer keeps a request that has stayed in Git for years from taking the server back to that old day. An unrelated
// archive has no later state of the chosen databases.
func checkNewer(all []archive.Summary, chosen archive.Summary, unrelated []archiveContents, r Request) error {
	newer := archivesWithUserData(all, func(s archive.Summary) bool {
		return s.Name == r.Name && s.Namespace == r.Namespace && s.ID != chosen.ID && s.Created.After(chosen.Created)
	})
	for len(newer) > 0 &&
		newer[0].ID != r.IgnoredArchive &&
		slices.ContainsFunc(unrelated, func(c archiveContents) bool { return c.ID == newer[0].ID }) {
		newer = newer[1:]
	}

	if len(newer) == 0 || newer[0].ID == r.IgnoredArchive {
		return nil
	}

	return &Refusal{
		Newer: newer[0].ID,
		Obstacle: backup.Obstacle{
			Reason: backup.ObstacleNewerArchive,
			Message: fmt.Sprintf(
				"%s has a newer archive than %s: %s has backups until %s",
				r.Name, chosen.ID, newer[0].ID, humanize.Exact(newer[0].Newest)),
		},
	}
}
