package serverplan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

// Only archive.json says which server an archive belongs to. If that object is unusable, the archive has no Name, and
// counts for each server whose name fits its ID.

// remedyForNewerFormat also covers an archive.json in which only the number of the format is damaged.
const remedyForNewerFormat = "update kubectl-mssql; if no later release has written that archive.json, " +
	"it is damaged, so delete it and name the archive"

// mayBelongTo reports whether an archive is that of a server, or does not say whose it is and has an ID that fits.
func mayBelongTo(s archive.Summary, namespace, name string) bool {
	if s.Name != "" {
		return s.Name == name && s.Namespace == namespace
	}

	randomPart, hasPrefix := strings.CutPrefix(s.ID, archive.IDPrefix(name))

	return hasPrefix && !strings.Contains(randomPart, "-")
}

// orderingTime returns the time by which an archive is ordered among others. Without archive.json its beginning is
// unknown, so it counts as new as it can be.
func orderingTime(s archive.Summary) time.Time { return cmp.Or(s.Created, s.Newest) }

// beganAfterEndOf reports whether all backups of an archive are later than those of another.
func beganAfterEndOf(later, earlier archive.Summary) bool {
	return later.Newest.After(earlier.Newest) && earlier.Newest.Sub(later.Oldest) <= maxArchiveOverlap
}

// withoutDoubtfulOwners returns the archives, and takes the owner from each that seems to be the given server's with a
// flipped bit: no checksum vouches for an owner that is one bit away, and it continues that server's databases.
func withoutDoubtfulOwners(all []archive.Summary, namespace, name string) []archive.Summary {
	result := slices.Clone(all)
	for i, s := range all {
		if !s.LacksChecksum() || !archive.DifferInOneBit(s.Namespace+"/"+s.Name, namespace+"/"+name) {
			continue
		}

		isPredecessor := func(earlier archive.Summary) bool {
			sharesDatabase := slices.ContainsFunc(s.UserFolders, func(folder string) bool {
				return slices.Contains(earlier.UserFolders, folder)
			})

			return mayBelongTo(earlier, namespace, name) && sharesDatabase && beganAfterEndOf(s, earlier)
		}
		if slices.ContainsFunc(all, isPredecessor) {
			result[i].Info = archive.Info{ID: s.ID}
		}
	}

	return result
}
