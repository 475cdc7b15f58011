package serverplan

import (
	"cmp"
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
		return archive.Summary{}, newRefusal(backup.ObstacleArchive, all[i].Err.Error(), remedyForNewerFormat)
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
		if s.Err != nil && mayBelongTo(s, namespace, name) {
			return s, newRefusal(
				backup.ObstacleArchive,
				s.Err.Error(),
				remedyForNewerFormat+"; or name another archive",
			)
		}
	}

	owned := archivesWithUserData(all, func(s archive.Summary) bool {
		return s.Name == name && s.Namespace == namespace
	})
	if len(owned) == 0 && !hasNamespace {
		owned = archivesWithUserData(all, func(s archive.Summary) bool { return s.Name == name })
	}

	if slices.ContainsFunc(owned, func(s archive.Summary) bool { return s.Namespace != owned[0].Namespace }) {
		return archive.Summary{}, newRefusal(backup.ObstacleArchive, "several namespaces had a server "+name,
			remedyListingArchives(owned))
	}

	if len(owned) > 0 {
		namespace = owned[0].Namespace
	}

	found := archivesWithUserData(withoutDoubtfulOwners(all, namespace, name), func(s archive.Summary) bool {
		return mayBelongTo(s, namespace, name)
	})
	if len(found) == 0 {
		return archive.Summary{}, newRefusal(backup.ObstacleArchive,
			"the store has no backups of a server "+request.Server+" under that prefix", remedyListingArchives(all))
	}

	existedAtRequestedTime := func(s archive.Summary) bool {
		return request.At.IsZero() || !cmp.Or(s.Created, s.Oldest).After(request.At)
	}

	i := slices.IndexFunc(found, existedAtRequestedTime)
	if i < 0 {
		i = len(found) - 1 // With the oldest archive, the refusal of the plan names the earliest possible moment.
	}

	chosen := found[i]
	if chosen.Name == "" {
		return archive.Summary{}, newRefusal(backup.ObstacleArchive,
			fmt.Sprintf("archive %[1]s may have the wanted backups of %[2]s, but does not say whose it is: "+
				"%[1]s/archive.json is missing, damaged or in an archive tier", chosen.ID, request.Server),
			"with --restore-archive or restoreFrom.archive, "+remedyListingArchives(found))
	}

	for _, older := range found[i+1:] {
		if older.Newest.Sub(chosen.Created) > maxArchiveOverlap || beganAfterEndOf(older, chosen) {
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
	slices.SortStableFunc(found, func(a, b archive.Summary) int { return orderingTime(b).Compare(orderingTime(a)) })

	return found
}

// remedyListingArchives returns the advice to name one of the given archives. If none of them has user databases, it
// advises checking the store's location instead.
func remedyListingArchives(all []archive.Summary) string {
	var texts []string
	for _, s := range archivesWithUserData(all, func(archive.Summary) bool { return true }) {
		owner := s.Namespace + "/" + s.Name
		if s.Name == "" {
			owner = "no usable archive.json"
		}

		texts = append(texts, fmt.Sprintf("%s (%s, until %s)", s.ID, owner, humanize.Exact(s.Newest)))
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
	all = slices.DeleteFunc(withoutDoubtfulOwners(all, request.Namespace, request.Name), func(s archive.Summary) bool {
		return s.ID == chosen.ID || !mayBelongTo(s, request.Namespace, request.Name)
	})

	// The age of an archive in another format is unknown.
	newer := slices.DeleteFunc(slices.Clone(all), func(s archive.Summary) bool { return s.Err == nil })
	newer = append(newer, archivesWithUserData(all, func(s archive.Summary) bool {
		return orderingTime(s).After(cmp.Or(chosen.Created, chosen.Oldest)) || beganAfterEndOf(s, chosen)
	})...)

	// Unrelated archives are skipped, because they have no later state of the chosen databases.
	for len(newer) > 0 &&
		newer[0].ID != request.IgnoredArchive &&
		slices.ContainsFunc(unrelated, func(c archiveContents) bool { return c.ID == newer[0].ID }) {
		newer = newer[1:]
	}

	if len(newer) == 0 || newer[0].ID == request.IgnoredArchive {
		return nil
	}

	message := fmt.Sprintf("%s has a newer archive than %s: %s has backups until %s",
		request.Name, chosen.ID, newer[0].ID, humanize.Exact(newer[0].Newest))

	switch {
	case newer[0].Err != nil:
		message = fmt.Sprintf("%s may have a newer archive than %s: %v", request.Name, chosen.ID, newer[0].Err)
	case newer[0].Name == "":
		message = fmt.Sprintf("%s may have a newer archive than %s: %s has backups until %s, "+
			"and no usable archive.json that says whose it is",
			request.Name, chosen.ID, newer[0].ID, humanize.Exact(newer[0].Newest))
	}

	return &Refusal{
		Newer:    newer[0].ID,
		Obstacle: backup.Obstacle{Reason: backup.ObstacleNewerArchive, Message: message},
	}
}
