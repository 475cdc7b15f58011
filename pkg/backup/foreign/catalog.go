package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Backup is one set with its files.
type Backup struct {
	// Header has an ID, files, and times that are in the order of the LSNs.
	Header
	// File is the name of the first file, Modified the latest change of one, and Finished the time on the
	// source's clock.
	File     string
	Modified time.Time
	Finished string
	// Flaw is a sentence that says why the set cannot be restored, or empty.
	Flaw string
	// lacksStripes is true if some of its files are not there, or cannot be read.
	lacksStripes bool
}

// flawObstacle returns the reason why the backup cannot be restored as an obstacle, with the given remedy. If some of
// its files are missing, the remedy is to add them instead.
func (b *Backup) flawObstacle(remedy string) []backup.Obstacle {
	if b.lacksStripes {
		remedy = "add the other files of that backup"
	}

	return newObstacle(backup.ObstacleFile, remedy, "%s", b.Flaw)
}

// ToImportedSet returns the file, the finish time and the last LSN by which the status of an import identifies the
// backup.
func (b *Backup) ToImportedSet() backup.ImportedSet {
	return backup.ImportedSet{File: b.File, Finished: b.Finished, LSN: b.LastLSN.String()}
}

// Catalog is what some files hold.
type Catalog struct {
	backups   []*Backup
	histories []history
	// leftOut has a sentence for each file that gives nothing, and unreadableFiles the files that may be newer
	// than all backups.
	leftOut         []string
	unreadableFiles []*File
}

// stripe is the part of a backup set that one file holds.
type stripe struct {
	file   *File
	header *Header
}

// NewCatalog groups the headers of the files into backups, and the backups into histories. It joins the stripes of a
// set, and chooses one file where several have the same stripe.
func NewCatalog(files []File) *Catalog {
	catalog := &Catalog{}

	var setIDs []string
	stripesBySet := map[string][]stripe{}
	for i := range files {
		file := &files[i]
		if file.Problem != "" {
			catalog.leftOut = append(catalog.leftOut, file.Name+" "+file.Problem)
		}

		if file.Doubtful {
			catalog.unreadableFiles = append(catalog.unreadableFiles, file)
		}

		for j := range file.Headers {
			id := file.Headers[j].SetGUID
			if stripesBySet[id] == nil {
				setIDs = append(setIDs, id)
			}

			stripesBySet[id] = append(stripesBySet[id], stripe{file: file, header: &file.Headers[j]})
		}
	}

	for _, id := range setIDs {
		catalog.addBackup(stripesBySet[id])
	}

	catalog.histories = groupIntoHistories(catalog.backups)

	return catalog
}

// addBackup joins the stripes of one backup set into a backup, and adds that to the catalog. If several files have the
// same stripe, it prefers one that SQL Server has not refused, and then the largest.
func (c *Catalog) addBackup(parts []stripe) {
	slices.SortStableFunc(parts, func(a, b stripe) int {
		return cmp.Or(
			cmp.Compare(a.file.Stripe, b.file.Stripe),
			cmp.Compare(a.header.Refused, b.header.Refused),
			cmp.Compare(b.file.Bytes, a.file.Bytes),
		)
	})

	var chosen []stripe
	for _, part := range parts {
		if n := len(chosen); n == 0 || chosen[n-1].file.Stripe != part.file.Stripe {
			chosen = append(chosen, part)
		} else if len(part.file.Headers) == 1 { // A file with further backups may still be used for those.
			c.leftOut = append(c.leftOut,
				fmt.Sprintf("%s has the same backup as %s", part.file.Name, chosen[n-1].file.Name))
		}
	}

	joined := &Backup{
		Header:       *chosen[0].header,
		File:         chosen[0].file.Name,
		Flaw:         describeFlaw(chosen),
		lacksStripes: len(chosen) < chosen[0].file.Stripes,
	}

	joined.ID = joined.SetGUID
	joined.Finished = joined.Finish.Format(time.DateTime)
	for _, part := range chosen {
		joined.Files = append(joined.Files, chain.File{Key: part.file.Key, Bytes: part.file.Bytes})
		if part.file.Modified.After(joined.Modified) {
			joined.Modified = part.file.Modified
		}
	}

	c.backups = append(c.backups, joined)
}

// describeFlaw returns a sentence that says why the set with these stripes cannot be restored, or "".
func describeFlaw(stripes []stripe) string {
	first := stripes[0].file
	header := stripes[0].header

	var names []string
	var bytes int64
	for _, part := range stripes {
		if part.header.Refused != "" {
			return fmt.Sprintf("%s cannot be restored: %s", part.file.Name, part.header.Refused)
		}

		names = append(names, part.file.Name)
		bytes += part.file.Bytes
	}

	// stated is about how large the files must be, according to their headers. If header.Inexact is set, that size
	// cannot prove that a file is cut short.
	stated := first.statedBytes(header.Position) * int64(len(stripes))
	switch {
	case header.Kind == "":
		return first.Name + " is a backup of single files or filegroups, which an import does not use"
	case header.Damaged:
		return first.Name + " was taken with CONTINUE_AFTER_ERROR, and is damaged"
	case len(stripes) < first.Stripes:
		return fmt.Sprintf("the backup in %s was written to %d files, and only %d of them can be read",
			strings.Join(names, ", "), first.Stripes, len(stripes))
	case !header.Inexact && isCutShort(bytes, stated):
		return fmt.Sprintf("%s is cut short or still being written: it has %d of about %d bytes",
			strings.Join(names, " or "), bytes, stated)
	}

	return ""
}

func isSystemDatabase(name string) bool {
	return slices.Contains([]string{"master", "model", "msdb", "tempdb"}, strings.ToLower(name))
}

// CertificateObstacles returns one obstacle for each certificate that SQL Server needs to show the headers of a file.
func (c *Catalog) CertificateObstacles() (all []backup.Obstacle) {
	var seen []string
	for _, f := range c.unreadableFiles {
		if f.Locked != "" && !slices.Contains(seen, f.Locked) && len(all) < maxNamesInMessage {
			seen = append(seen, f.Locked)
			all = append(all, f.problemObstacle("")...)
		}
	}

	return all
}

// explainNoUserDatabase returns the obstacles for files among which there is no backup of a user database.
func (c *Catalog) explainNoUserDatabase() (all []backup.Obstacle) {
	for _, text := range c.leftOut[:min(len(c.leftOut), maxNamesInMessage)] {
		all = append(all, backup.Obstacle{Reason: backup.ObstacleFile, Message: text})
	}

	switch {
	case len(c.backups) > 0:
		return append(all, newObstacle(backup.ObstacleDatabase, "",
			"the files have only backups of system databases, which cannot be imported")...)
	case len(all) == 0:
		return newObstacle(backup.ObstacleFile, "check importFrom.path and the prefix of the source",
			"there are no files")
	}

	return all
}

// newObstacle returns one obstacle with a formatted message, in a slice because that is what callers return.
func newObstacle(reason backup.ObstacleReason, remedy, format string, args ...any) []backup.Obstacle {
	return []backup.Obstacle{backup.NewObstacle(reason, fmt.Sprintf(format, args...), remedy)}
}

// maxNamesInMessage bounds the files and the databases that a message names.
const maxNamesInMessage = 10

// isLogRightAfter reports whether the backup is a log backup that begins exactly where set ends.
func (b *Backup) isLogRightAfter(set *chain.Set) bool {
	return b.Kind == chain.Log && b.FirstFork == set.LastFork && b.FirstLSN == set.LastLSN
}

// isLogAcrossFork reports whether the backup is a log backup that begins on one recovery fork and ends on another.
func (b *Backup) isLogAcrossFork() bool { return b.Kind == chain.Log && b.FirstFork != b.LastFork }
