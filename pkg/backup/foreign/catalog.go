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

// flawObstacle is that of a backup with a flaw. remedy is for one that has all its files.
func (b *Backup) flawObstacle(remedy string) []backup.Obstacle {
	if b.lacksStripes {
		remedy = "add the other files of that backup"
	}

	return newObstacle(backup.ObstacleFile, remedy, "%s", b.Flaw)
}

// Named returns how reports name the backup.
func (b *Backup) Named() backup.ImportedSet {
	return backup.ImportedSet{File: b.File, Finished: b.Finished, LSN: b.LastLSN.String()}
}

// Catalog is what some files hold.
type Catalog struct {
	backups   []*Backup
	histories []history
	// leftOut has a sentence for each file that gives nothing, and doubtful the files that may be newer
	// than all backups.
	leftOut  []string
	doubtful []*File
}

// stripe is a set in one file.
type stripe struct {
	file   *File
	header *Header
}

// NewCatalog joins stripes, and chooses among files that have the same set.
func NewCatalog(files []File) *Catalog {
	c := &Catalog{}

	var order []string
	parts := map[string][]stripe{}
	for i := range files {
		f := &files[i]
		if f.Problem != "" {
			c.leftOut = append(c.leftOut, f.Name+" "+f.Problem)
		}

		if f.Doubtful {
			c.doubtful = append(c.doubtful, f)
		}

		for j := range f.Headers {
			id := f.Headers[j].SetGUID
			if parts[id] == nil {
				order = append(order, id)
			}

			parts[id] = append(parts[id], stripe{file: f, header: &f.Headers[j]})
		}
	}

	for _, id := range order {
		c.addBackup(parts[id])
	}

	c.histories = groupIntoHistories(c.backups)

	return c
}

// addBackup takes, for each stripe, the largest file that SQL Server has not refused.
func (c *Catalog) addBackup(parts []stripe) {
	slices.SortStableFunc(parts, func(a, b stripe) int {
		return cmp.Or(
			cmp.Compare(a.file.Stripe, b.file.Stripe),
			cmp.Compare(a.header.Refused, b.header.Refused),
			cmp.Compare(b.file.Bytes, a.file.Bytes),
		)
	})

	var chosen []stripe
	for _, p := range parts {
		if n := len(chosen); n == 0 || chosen[n-1].file.Stripe != p.file.Stripe {
			chosen = append(chosen, p)
		} else if len(p.file.Headers) == 1 {
			c.leftOut = append(c.leftOut,
				fmt.Sprintf("%s has the same backup as %s", p.file.Name, chosen[n-1].file.Name))
		}
	}

	b := &Backup{
		Header:       *chosen[0].header,
		File:         chosen[0].file.Name,
		Flaw:         describeFlaw(chosen),
		lacksStripes: len(chosen) < chosen[0].file.Stripes,
	}

	b.ID = b.SetGUID
	b.Finished = b.Finish.Format(time.DateTime)
	for _, p := range chosen {
		b.Files = append(b.Files, chain.File{Key: p.file.Key, Bytes: p.file.Bytes})
		if p.file.Modified.After(b.Modified) {
			b.Modified = p.file.Modified
		}
	}

	c.backups = append(c.backups, b)
}

func describeFlaw(stripes []stripe) string {
	first := stripes[0].file
	h := stripes[0].header

	var names []string
	var bytes int64
	for _, p := range stripes {
		if p.header.Refused != "" {
			return fmt.Sprintf("%s cannot be restored: %s", p.file.Name, p.header.Refused)
		}

		names = append(names, p.file.Name)
		bytes = bytes + p.file.Bytes
	}

	stated := first.statedBytes(h.Position) * int64(len(stripes))
	switch {
	case h.Kind == "":
		return first.Name + " is a backup of single files or filegroups, which an import does not use"
	case h.Damaged:
		return first.Name + " was taken with CONTINUE_AFTER_ERROR, and is damaged"
	case len(stripes) < first.Stripes:
		return fmt.Sprintf("the backup in %s was written to %d files, and only %d of them can be read",
			strings.Join(names, ", "), first.Stripes, len(stripes))
	case !h.Inexact && isCutShort(bytes, stated):
		return fmt.Sprintf("%s is cut short or still being written: it has %d of about %d bytes",
			strings.Join(names, " or "), bytes, stated)
	}

	return ""
}

func isSystemDatabase(name string) bool {
	return slices.Contains([]string{"master", "model", "msdb", "tempdb"}, strings.ToLower(name))
}

// Locked returns one obstacle for each certificate that SQL Server needs to show the headers of a file.
func (c *Catalog) Locked() (all []backup.Obstacle) {
	var seen []string
	for _, f := range c.doubtful {
		if f.Locked != "" && !slices.Contains(seen, f.Locked) && len(all) < maxNamed {
			seen, all = append(seen, f.Locked), append(all, f.problemObstacle("")...)
		}
	}

	return all
}

// explainNoUserDatabase explains files that have no backup of a user database.
func (c *Catalog) explainNoUserDatabase() (all []backup.Obstacle) {
	for _, text := range c.leftOut[:min(len(c.leftOut), maxNamed)] {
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

func newObstacle(reason backup.ObstacleReason, remedy, format string, args ...any) []backup.Obstacle {
	return []backup.Obstacle{{Reason: reason, Message: fmt.Sprintf(format, args...), Remedy: remedy}}
}

// maxNamed bounds the files and the databases that a message names.
const maxNamed = 10
