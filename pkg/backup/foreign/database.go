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

// Database is the backups of one database in a [Catalog].
type Database struct {
	// Name is the one that it was chosen by. The sets of its plans all have that name.
	Name    string
	catalog *Catalog
	// backups are in order, the newest last.
	backups []*Backup
	// ownHistory is its history, and otherHistories are those that the name fits too. selectedByUser is true if the
	// user has chosen among them.
	ownHistory     history
	otherHistories []history
	selectedByUser bool
}

// SourceName returns the name that the database had on its server at its newest backup.
func (d *Database) SourceName() string {
	if len(d.ownHistory) == 0 {
		return d.Name
	}

	return d.ownHistory.newestBackup().Database
}

// chainSet returns a backup's set under the name d.Name, because package chain knows a database by one name only.
func (d *Database) chainSet(b *Backup) chain.Set {
	s := b.Set
	s.Database = d.Name

	return s
}

// orderBackups sorts the backups, the newest last, and adjusts their times so that they rise with the LSNs. The times
// in the headers do not: the source's clock has whole seconds, and goes back when daylight saving time ends.
func (d *Database) orderBackups() {
	// logRank is 1 for a log backup and otherwise 0, so that a log sorts after a data backup with the same last LSN.
	logRank := func(b *Backup) int { return strings.Count(string(b.Kind), string(chain.Log)) }
	slices.SortStableFunc(d.backups, func(a, b *Backup) int {
		return cmp.Or(
			a.LastLSN.Compare(b.LastLSN),
			cmp.Compare(logRank(a), logRank(b)),
			a.Finish.Compare(b.Finish),
			a.FirstLSN.Compare(b.FirstLSN),
		)
	})

	lastFinishByFork := map[string]time.Time{}
	for _, b := range d.backups {
		for _, fork := range []string{b.FirstFork, b.LastFork} {
			if !b.Finish.After(lastFinishByFork[fork]) {
				b.Finish = lastFinishByFork[fork].Add(time.Millisecond)
			}
		}

		b.End = b.Finish
		lastFinishByFork[b.LastFork] = b.Finish
	}

	slices.SortStableFunc(d.backups, func(a, b *Backup) int { return a.Finish.Compare(b.Finish) })
}

// Archive returns the restorable backups as an archive, so that package chain can plan a restore from them. That
// package learns of recovery forks only from the records of forced failovers. So each log backup that crosses a fork is
// recorded as one.
func (d *Database) Archive() (archive chain.Archive) {
	forks := chain.Term{Forced: true}
	for _, b := range d.backups {
		if b.Flaw == "" {
			archive.Sets = append(archive.Sets, d.chainSet(b))
		}

		if b.isLogAcrossFork() {
			forks.Databases = append(forks.Databases, chain.TermDatabase{
				Fork:         b.LastFork,
				ParentFork:   b.FirstFork,
				ForkPointLSN: b.ForkPointLSN,
			})
		}
	}

	archive.Terms = []chain.Term{forks}

	return archive
}

// Backup returns the backup with an ID, or nil.
func (d *Database) Backup(id string) *Backup {
	if i := slices.IndexFunc(d.backups, func(b *Backup) bool { return b.ID == id }); i >= 0 {
		return d.backups[i]
	}

	return nil
}

// RefreshPosition refreshes the last restored set in an import's position from the current backups. The times of
// backups are adjusted to rise with their LSNs, so they can change as files come and go.
func (d *Database) RefreshPosition(position chain.Position) chain.Position {
	if b := d.Backup(position.Last.ID); b != nil {
		position.Last = b.Set
	}

	position.Last.Database = d.Name

	return position
}

// LeftOut returns a sentence for each file or history that the import cannot use, with the reason. Backups that are
// merely older than needed are not named.
func (d *Database) LeftOut() []string {
	var others []string
	for _, h := range d.otherHistories {
		others = append(others, h.String()+" is another history")
	}

	return slices.Concat(others, d.catalog.leftOut, d.flawsAbove(chain.LSN{}))
}

// flawsAbove returns why backups that end after an LSN cannot be restored, each reason once.
func (d *Database) flawsAbove(lsn chain.LSN) (flaws []string) {
	for _, b := range d.backups {
		if b.Flaw != "" && lsn.Less(b.LastLSN) && !slices.Contains(flaws, b.Flaw) {
			flaws = append(flaws, b.Flaw)
		}
	}

	return flaws
}

// Plan returns the steps to the newest backup that can be restored, or why there are none.
func (d *Database) Plan() (chain.Restore, []backup.Obstacle) {
	plan, err := chain.Plan(d.Archive(), d.Name, time.Time{}, nil)
	if err == nil {
		plan.Notes = nil // The notes quote times as exact, which those in another server's headers are not.
		return plan, nil
	}

	var obstacles []backup.Obstacle
	for _, b := range d.backups {
		if b.Kind == chain.Full && len(obstacles) < maxNamesInMessage {
			obstacles = append(obstacles,
				b.flawObstacle("copy all files of that backup again, or take a new full backup")...)
		}
	}

	if len(obstacles) == 0 {
		obstacles = newObstacle(backup.ObstacleTime, "add the full backup that the others continue",
			"the files have no full backup of %s", d.Name)
	}

	return plan, append(obstacles, d.unreadableFilesSince(time.Time{})...)
}

// Incomplete returns the reasons why an import that stops at lastRestored may lack data. It is for an import without a
// cutover. Besides the gaps in the backups, every unreadable file counts, however old: a file's time in the store is
// only that of its upload.
func (d *Database) Incomplete(lastRestored chain.Set) []backup.Obstacle {
	gaps := d.Gap(lastRestored)

	return append(gaps, slices.DeleteFunc(d.unreadableFilesSince(time.Time{}), func(o backup.Obstacle) bool {
		return slices.ContainsFunc(gaps, o.Equal)
	})...)
}

// Gap returns the reasons why the files have, or may have, newer data than lastRestored.
func (d *Database) Gap(lastRestored chain.Set) []backup.Obstacle {
	obstacles := d.gapInOwnHistory(lastRestored)
	// If another history has the newest backup, the source may have moved there. That counts unless the user has
	// selected this history.
	for _, other := range d.otherHistories {
		otherNewest := other.newestBackup()
		isAtLeastAsNew := func(b *Backup) bool {
			return cmp.Or(b.Modified.Compare(otherNewest.Modified), cmp.Compare(b.Finished, otherNewest.Finished)) >= 0
		}
		if !d.selectedByUser && !d.ownHistory.hasBackup(isAtLeastAsNew) {
			return append(obstacles, newObstacle(backup.ObstacleDatabase,
				"if that is a copy, take a log backup of the original; otherwise "+remedyImportInstead(other),
				"the newest backup is of another history: %s", other)...)
		}
	}

	return obstacles
}

func remedyImportInstead(h history) string {
	return "cancel the import, and start one with importFrom.database " + h.newestBackup().historySelector()
}

// lacksBaseOf reports whether b is a differential backup whose full backup is missing or incomplete.
func (d *Database) lacksBaseOf(b *Backup) bool {
	if b.Kind != chain.Differential {
		return false
	}

	base := d.Backup(b.BaseGUID)

	return base == nil || base.lacksStripes
}

// gapInOwnHistory explains why the database's backups go beyond lastRestored: for example, a later backup is damaged,
// or a log backup is missing. Unreadable files that may be newer count too. It returns nil if there is nothing newer.
func (d *Database) gapInOwnHistory(lastRestored chain.Set) (obstacles []backup.Obstacle) {
	const bridge = "take a differential backup, which bridges the gap"
	lastIndex := slices.IndexFunc(d.backups, func(b *Backup) bool { return b.ID == lastRestored.ID })

	var lastModified time.Time
	var next *Backup // This is the first backup beyond lastRestored that is not reported as flawed.
	for i, b := range d.backups {
		switch {
		case i == lastIndex:
			lastModified = b.Modified
		case b.Kind == "": // An import does not use backups of single files or filegroups.
		// The database already has this data.
		case b.LastFork == lastRestored.LastFork && !lastRestored.LastLSN.Less(b.LastLSN):
		// This is from an earlier fork.
		case b.LastFork != lastRestored.LastFork && !b.Finish.After(lastRestored.Finish):
		case b.Flaw != "" && len(obstacles) < maxNamesInMessage:
			obstacles = append(obstacles, b.flawObstacle("copy it again, or "+bridge)...)
		case next == nil:
			next = b
		}
	}

	switch {
	case next == nil || len(obstacles) > 0: // There is no gap, or the flawed backups explain it.
	case next.isLogRightAfter(&lastRestored):
		obstacles = newObstacle(backup.ObstacleTime, "", "the backup in %s is not restored yet", next.File)
	case next.Kind == chain.Differential && d.Backup(next.BaseGUID) == nil:
		obstacles = newObstacle(backup.ObstacleTime, "add that, or take a new full backup",
			"the differential backup in %s continues a full backup that is not among the files", next.File)
	case next.Kind == chain.Log && next.FirstFork == lastRestored.LastFork && lastRestored.LastLSN.Less(next.FirstLSN):
		obstacles = newObstacle(backup.ObstacleTime, "add it if another job has written it elsewhere, or "+bridge,
			"a log backup is missing: the backups reach LSN %s, and %s begins at LSN %s",
			lastRestored.LastLSN, next.File, next.FirstLSN)
	default:
		obstacles = newObstacle(backup.ObstacleTime, "take a new full backup",
			"the backup in %s does not continue the others, which reach LSN %s", next.File, lastRestored.LastLSN)
	}

	return append(obstacles, d.unreadableFilesSince(lastModified)...)
}

// unreadableFilesSince names the files that cannot be read and are not older than a time.
func (d *Database) unreadableFilesSince(since time.Time) (all []backup.Obstacle) {
	for _, f := range d.catalog.unreadableFiles {
		if !f.Modified.Before(since) && len(all) < maxNamesInMessage {
			all = append(all, f.problemObstacle("if it is not needed, remove it")...)
		}
	}

	return all
}

// MissingTailMessage returns the message of a cutover that still waits for the tail-log backup with a name.
func MissingTailMessage(name string) string {
	return "the files have no log backup named '" + name + "' yet"
}

// WhyNotReadyForCutover returns what a cutover without data loss still waits for, or "". The source must have been
// closed by a tail-log backup with the name tailName. That backup must be the newest of all, and must be restored.
func (d *Database) WhyNotReadyForCutover(tailName string, lastRestored chain.Set) string {
	isTail := func(b *Backup) bool { return b.Kind == chain.Log && b.Name == tailName }
	var tail *Backup
	for _, b := range d.backups {
		if isTail(b) {
			tail = b
		}
	}

	if tail == nil {
		if h, b := d.catalog.findBackup(isTail); h != nil {
			return fmt.Sprintf("the backup in %s is of another history, from %s; "+
				"run the statement on the server that this import follows, or %s",
				b.File, b.Source, remedyImportInstead(h))
		}

		return MissingTailMessage(tailName)
	}

	newerIndex := slices.IndexFunc(d.backups, func(b *Backup) bool {
		if b.LastFork == tail.LastFork {
			return tail.LastLSN.Less(b.LastLSN)
		}

		return b.Finish.After(tail.Finish) // LSNs of different forks cannot be compared.
	})
	switch gap := d.gapInOwnHistory(lastRestored); {
	case !tail.Offline:
		return fmt.Sprintf("the backup in %s was taken without NORECOVERY, so the source still accepts writes; "+
			"run the statement as it is", tail.File)
	case newerIndex >= 0:
		return fmt.Sprintf(
			"the source was opened again after the backup in %s, because %s is newer; run the statement again",
			tail.File, d.backups[newerIndex].File,
		)
	case len(gap) > 0:
		return gap[0].String()
	case lastRestored.LastLSN != tail.LastLSN || lastRestored.LastFork != tail.LastFork:
		return "the backup in " + tail.File + " is not restored yet"
	}

	return ""
}
