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
func chooseArchive(all []archive.Summary, request Request) (archive.Summary, error) {
	if request.Archive == "" {
		return chooseArchiveOfServer(all, request)
	}

	i := slices.IndexFunc(all, func(s archive.Summary) bool { return s.ID == request.Archive })
	switch {
	case i < 0:
		return archive.Summary{}, newRefusal(backup.ObstacleArchive,
			"the store has no archive "+request.Archive+" under that prefix", remedyListingArchives(all))
	case all[i].Err != nil:
		return archive.Summary{}, newRefusal(backup.ObstacleArchive, all[i].Err.Error(), "update kubectl-mssql")
	}

	return all[i], nil
}

// chooseArchiveOfServer returns the newest archive that the requested server had by the requested time. It refuses if
// the server's name does not identify one server.
func chooseArchiveOfServer(all []archive.Summary, request Request) (archive.Summary, error) {
	namespace, name, hasNamespace := strings.Cut(request.Server, "/")
	if !hasNamespace {
		namespace = request.Namespace
		name = request.Server
	}

	// An archive that cannot be read may be the wanted one. Only its ID, which begins with the server's
	// name, shows that.
	for _, s := range all {
		if s.Err != nil && strings.HasPrefix(s.ID, archive.IDPrefix(name)) {
			return s, newRefusal(backup.ObstacleArchive, s.Err.Error(), "update kubectl-mssql, or name another archive")
		}
	}

	found := archivesWithUserData(all, func(s archive.Summary) bool {
		return s.Name == name && s.Namespace == namespace
	})
	if len(found) == 0 && !hasNamespace {
		found = archivesWithUserData(all, func(s archive.Summary) bool { return s.Name == name })
	}

	if len(found) == 0 {
		return archive.Summary{}, newRefusal(backup.ObstacleArchive,
			"the store has no backups of a server "+request.Server+" under that prefix", remedyListingArchives(all))
	}

	if slices.ContainsFunc(found, func(s archive.Summary) bool { return s.Namespace != found[0].Namespace }) {
		return archive.Summary{}, newRefusal(backup.ObstacleArchive, "several namespaces had a server "+name,
			remedyListingArchives(found))
	}

	existedAtRequestedTime := func(s archive.Summary) bool {
		return request.At.IsZero() || !s.Created.After(request.At)
	}

	i := slices.IndexFunc(found, existedAtRequestedTime)
	if i < 0 {
		i = len(found) - 1 // With the oldest archive, the refusal of the plan names the earliest possible moment.
	}

	chosen := found[i]
	for _, older := range found[i+1:] {
		if older.Newest.Sub(chosen.Created) > maxArchiveOverlap {
			return archive.Summary{}, newRefusal(backup.ObstacleArchive,
				"two servers with the name "+request.Server+" wrote to the store at the same time",
				remedyListingArchives([]archive.Summary{chosen, older}))
		}
	}

	return chosen, nil
}

// archivesWithUserData returns the matching archives that have backups of user databases, the newest first.
func archivesWithUserData(all []archive.Summary, match func(archive.Summary) bool) []archive.Summary {
	found := slices.DeleteFunc(slices.Clone(all), func(s archive.Summary) bool {
		return s.UserDatabases == 0 || !match(s)
	})
	slices.SortStableFunc(found, func(a, b archive.Summary) int { return b.Created.Compare(a.Created) })

	return found
}

// remedyListingArchives returns the advice to name one of the given archives. If none of them has user databases, it
// advises checking the store's location instead.
func remedyListingArchives(all []archive.Summary) string {
	var texts []string
	for _, s := range archivesWithUserData(all, func(archive.Summary) bool { return true }) {
		texts = append(texts, fmt.Sprintf("%s (%s/%s, until %s)", s.ID, s.Namespace, s.Name, humanize.Exact(s.Newest)))
	}

	if len(texts) == 0 {
		return "it has no backups at all there, so check the bucket and the prefix"
	}

	return "name one of these archives: " + ListNames(texts)
}

// checkNoNewerArchive refuses the chosen archive if a server with the new server's name has written a newer one.
// Otherwise a restore request that has stayed in Git for years would take the server back to that old day. The user can
// override the check by naming the newer archive in request.IgnoredArchive.
func checkNoNewerArchive(
	all []archive.Summary,
	chosen archive.Summary,
	unrelated []archiveContents,
	request Request,
) error {
	newer := archivesWithUserData(all, func(s archive.Summary) bool {
		isOfNewServer := s.Name == request.Name && s.Namespace == request.Namespace

		return isOfNewServer && s.ID != chosen.ID && s.Created.After(chosen.Created)
	})
	// Unrelated archives are skipped, because they have no later state of the chosen databases.
	for len(newer) > 0 &&
		newer[0].ID != request.IgnoredArchive &&
		slices.ContainsFunc(unrelated, func(c archiveContents) bool { return c.ID == newer[0].ID }) {
		newer = newer[1:]
	}

	if len(newer) == 0 || newer[0].ID == request.IgnoredArchive {
		return nil
	}

	return &Refusal{
		Newer: newer[0].ID,
		Obstacle: backup.Obstacle{
			Reason: backup.ObstacleNewerArchive,
			Message: fmt.Sprintf(
				"%s has a newer archive than %s: %s has backups until %s",
				request.Name, chosen.ID, newer[0].ID, humanize.Exact(newer[0].Newest)),
		},
	}
}
